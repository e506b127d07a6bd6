//! Blocks of Heidenhain's conversational (Klartext) programs.

mod corner;
mod cycles;
mod deep_hole;
mod flow;
mod helix;
mod lead;
mod parameters;
mod path;
mod tools;
mod words;

use super::arc::{Plane, XY, YZ, ZX};
use super::block::{Block, Word};
use super::expression::{Scanner, Variable};
use super::fault::{Fault, Result};
use super::interpreter::Interpreter;
use super::machine::FeedMode;
use super::report::Tool;
use crate::Progress;
use crate::input::{contains, excerpt};
use crate::vector::{Vector, with};
use corner::Corner;
use cycles::Cycle;
use lead::{Approach, Lead};
use tools::Tools;
use words::{Words, keyword};

/// What a cycle's feed of `MAX` stands for.
const FEED_MAX: f64 = 24_000.0;
/// The `FUNCTION` blocks that take no time.
const SETTINGS: [&str; 7] =
    ["MODE MILL", "COUNT", "DCM", "LIFTOFF", "PROG PATH", "S-PULSE", "FEED DWELL RESET"];
/// The parameters in which probing cycles leave their results.
const PROBED: std::ops::RangeInclusive<u32> = 150..=199;

/// A block whose path depends on the next move.
enum Transition {
    Corner(Corner),
    Approach(Approach),
}

#[derive(Default)]
struct Heidenhain {
    pole: Vector,
    /// The plane of the axes that the last CC named.
    pole_plane: Option<Plane>,
    /// 1 under RL, and -1 under RR.
    side: Option<f64>,
    pending: Option<Transition>,
    tools: Tools,
    /// The feed of the last `TOOL CALL`, which `F AUTO` selects.
    auto_feed: f64,
    cycle: Cycle,
    /// M89 calls the cycle after every move.
    is_cycle_modal: bool,
    repeats: flow::Repeats,
}

pub(super) fn run_main(run: &mut Interpreter, progress: Progress) {
    let (mut state, mut pointed) = (Heidenhain::default(), Vec::new());
    let execute = |run: &mut Interpreter, text: &[u8]| {
        // A control may be set to write decimal commas.
        pointed.clear();
        pointed.extend(text.iter().map(|byte| if *byte == b',' { b'.' } else { *byte }));
        state.execute(run, flow::statement(&pointed))
    };
    run.run(execute, progress);

    if state.pending.is_some() {
        run.record(Fault::Transition, &[]);
    }
}

impl Heidenhain {
    fn execute(&mut self, run: &mut Interpreter, whole: Scanner) -> Result {
        let mut scanner = whole;
        match keyword(&mut scanner) {
            function @ (b"L" | b"LN" | b"LP" | b"C" | b"CP" | b"CR" | b"CT" | b"CTP") => {
                self.go(run, function, scanner)?
            }
            b"M" | b"F" | b"X" | b"Y" | b"Z" | b"IX" | b"IY" | b"IZ" => self.go(run, b"L", whole)?,
            b"APPR" => self.approach(run, scanner)?,
            b"DEP" => self.depart(run, scanner)?,
            b"RND" => self.corner(run, whole, true)?,
            b"CHF" => self.corner(run, whole, false)?,
            b"BLK" | b"QS" => {}
            b"" if matches!(scanner.peek(), None | Some(b'*' | b'%')) => {}
            b"CC" => {
                let words = Words::parse(scanner, &run.variables)?;
                self.pole = run.control.target(&path::coordinates(&words)?);
                self.pole_plane = path::named_plane(&words);
            }
            b"BEGIN" => run.control.is_inch = Some(scanner.0.ends_with(b" INCH")),
            b"END" => run.leave()?,
            b"STOP" => {
                self.go(run, b"L", Scanner(if scanner.peek().is_some() { scanner.0 } else { b"M0" }))?
            }
            b"TOOL" if scanner.eat("DEF") => self.define_tool(run, scanner),
            b"TOOL" if scanner.eat("CALL") => self.call_tool(run, scanner)?,
            b"CYCL" | b"CYCLE" if scanner.eat("DEF") => {
                self.is_cycle_modal = false;
                self.cycle.define(run, scanner)?;
                self.assign(run, inline_parameters(scanner.0))?;
            }
            b"CYCL" | b"CYCLE" if scanner.eat("CALL") => self.call_cycle(run, scanner)?,
            b"PLANE" => cycles::plane(run, scanner)?,
            b"TRANS" if scanner.eat("DATUM") => {
                cycles::shift(&mut run.control, &Words::parse(scanner, &run.variables)?)
            }
            b"FUNCTION" if contains(scanner.0, b"TCPM") => run.control.follows_tip = !scanner.eat("RESET"),
            b"FUNCTION" if SETTINGS.iter().any(|setting| scanner.eat(setting)) => {}
            b"TCH" if scanner.eat("PROBE") => {
                for number in PROBED {
                    run.variables.remove(&parameters::parameter(number));
                }
                return Err(Fault::Probing);
            }
            b"LBL" if flow::label(&mut scanner) == b"0" && run.is_in_subprogram() => run.leave()?,
            b"LBL" => {}
            b"CALL" => flow::call(run, scanner, &mut self.repeats)?,
            b"Q" | b"QL" | b"QR" => self.assign(run, whole)?,
            b"FN" => self.function(run, scanner)?,
            _ => return Err(Fault::Syntax),
        }
        Ok(())
    }

    fn function(&self, run: &mut Interpreter, mut scanner: Scanner) -> Result {
        let number = scanner.word(&run.variables)?.value as u32;
        scanner.expect(":")?;
        match number {
            4 => self.assign(run, Scanner(String::from_utf8_lossy(scanner.0).replace("DIV", "/").as_bytes())),
            0..=3 | 5..=7 => self.assign(run, scanner),
            9..=12 => flow::branch(run, scanner),
            // Printing, and writing system data.
            15..=17 => Ok(()),
            18 if scanner.eat("SYSREAD") => {
                run.variables.remove(&Variable::Named(scanner.name().to_vec()));
                Ok(())
            }
            _ => Err(Fault::Unknown(format!("FN {number}"))),
        }
    }

    /// Sets Q parameters. A cycle's parameters are set in the same way.
    fn assign(&self, run: &mut Interpreter, mut scanner: Scanner) -> Result {
        while scanner.peek().is_some() {
            let variable = Variable::Named(scanner.name().to_vec());
            scanner.expect("=")?;
            let feeds =
                [("AUTO", self.auto_feed), ("FAUTO", self.auto_feed), ("MAX", FEED_MAX), ("FMAX", FEED_MAX)];
            match feeds.into_iter().find(|(name, _)| scanner.eat(name)) {
                Some((_, feed)) => drop(run.variables.insert(variable, feed)),
                None => scanner.assign(variable, &mut run.variables)?,
            }
        }
        Ok(())
    }

    /// Without a radius, `TOOL DEF` only makes the next tool ready.
    fn define_tool(&mut self, run: &Interpreter, mut scanner: Scanner) {
        if let Ok(number) = scanner.word(&run.variables)
            && let Ok(words) = Words::parse(scanner, &run.variables)
            && let Some(radius) = words.get("R").filter(|radius| *radius > 0.0)
        {
            self.tools.defined.insert(number.value as u32, radius);
        }
    }

    fn call_tool(&mut self, run: &mut Interpreter, mut scanner: Scanner) -> Result {
        let tool = match scanner.peek() {
            Some(b'0'..=b'9' | b'Q') => Some(Tool::Number(scanner.word(&run.variables)?.value as u32)),
            _ => scanner.enclosed("\"", b'"').map(|name| Tool::Name(excerpt(name))),
        };
        // The oversizes DL, DR and DR2 come last.
        let words = Words::parse(Scanner(scanner.take_while(|byte| byte != b'D')), &run.variables)?;
        let oversize = scanner
            .0
            .split(|byte| *byte == b' ')
            .filter(|word| !word.starts_with(b"DR2"))
            .find_map(|word| Words::parse(Scanner(word), &run.variables).ok()?.get("DR"));
        if tool.is_some() {
            self.tools.change(run.at);
        }
        self.tools.oversize = oversize.unwrap_or(self.tools.oversize);

        let control = &mut run.control;
        if let Some((_, plane)) =
            [("X", YZ), ("Y", ZX), ("Z", XY)].into_iter().find(|(axis, _)| words.has(axis))
        {
            control.plane = plane;
        }
        let mut block = Block::default();
        if let Some(rpm) = words.get("S") {
            block.set(b'S', Word::of(rpm))?;
        }
        if let Some(feed) = words.get("F") {
            self.auto_feed = feed;
            block.set(b'F', Word::of(parameters::feed(control, feed)))?;
        }
        control.next_tool = tool;
        block.m.push(6);
        run.apply(&block).map(drop)
    }

    fn call_cycle(&mut self, run: &mut Interpreter, mut scanner: Scanner) -> Result {
        scanner.eat("POS");
        let words = Words::parse(scanner, &run.variables)?;
        let mut block = path::block(b"L", &words, self.pole, &mut run.control)?;
        let lift = block.remove(b"XYZ"[run.control.plane[2]]).unwrap_or(0.0) * run.control.unit();
        self.apply(run, block, &words)?;
        self.cycle.call(run, &mut self.tools, lift)
    }

    fn go(&mut self, run: &mut Interpreter, function: &[u8], scanner: Scanner) -> Result {
        let words = Words::parse(scanner, &run.variables)?;
        let plane = match function {
            b"C" | b"CP" | b"LP" | b"CTP" => self.pole_plane,
            b"CR" | b"CT" => path::named_plane(&words),
            _ => None,
        };

        // An arc's plane holds for its block only, and leaves the tool's axis as it is.
        let working_plane = run.control.plane;
        run.control.plane = plane.unwrap_or(working_plane);
        let moved = self.run_path_function(run, function, &words);
        run.control.plane = working_plane;

        if (moved? && self.is_cycle_modal) || words.has_m(99) || words.has_m(89) {
            self.cycle.call(run, &mut self.tools, 0.0)?;
        }
        Ok(())
    }

    /// Runs a path function, and the transition that waited for it. Returns whether it names an axis.
    fn run_path_function(&mut self, run: &mut Interpreter, function: &[u8], words: &Words) -> Result<bool> {
        let block = path::block(function, words, self.pole, &mut run.control)?;
        let moves = block.has_axis();
        let Some(transition) = self.pending.take_if(|_| moves || function == b"C") else {
            return self.apply(run, block, words).map(|()| moves);
        };

        run.control.machine.last_cut = None;
        self.apply(run, block, words)?;

        let control = &mut run.control;
        let cut = control.machine.last_cut.ok_or(Fault::Transition)?;
        match transition {
            Transition::Corner(corner) => corner.cut(&mut control.machine, &cut, control.plane)?,
            Transition::Approach(approach) => approach.count(control, cut.directions[0])?,
        }
        Ok(moves)
    }

    fn defer(&mut self, transition: Transition) -> Result {
        self.pending.replace(transition).map_or(Ok(()), |_| Err(Fault::Transition))
    }

    fn corner(&mut self, run: &mut Interpreter, whole: Scanner, is_round: bool) -> Result {
        let words = Words::parse(whole, &run.variables)?;
        let size = ["R", "RND", "CHF"].into_iter().find_map(|name| words.get(name)).ok_or(Fault::Syntax)?;
        let before = run.control.machine.last_cut.ok_or(Fault::Transition)?;

        // A feed in this block is not modal.
        let modal = run.control.machine.cutting;
        self.apply(run, Block::default(), &words)?;
        let cutting = std::mem::replace(&mut run.control.machine.cutting, modal);

        self.defer(Transition::Corner(Corner {
            is_round,
            size: size.abs() * run.control.unit(),
            cutting,
            before,
        }))
    }

    fn approach(&mut self, run: &mut Interpreter, mut scanner: Scanner) -> Result {
        let form = keyword(&mut scanner);
        let words = Words::parse(scanner, &run.variables)?;
        let block = path::block(b"L", &words, self.pole, &mut run.control)?;
        let positioning_feed = run.control.machine.last_cut.map(|_| run.control.machine.cutting.feed);
        self.apply(run, Block::default(), &words)?;

        let control = &mut run.control;
        let contour = control.target(&block);
        let outside = std::mem::replace(&mut control.machine.position, contour);
        let lead = Lead::parse(form, &words, self.side.map(|side| -side), control.unit())?;
        let cutting = control.machine.cutting;
        self.defer(Transition::Approach(Approach { lead, outside, contour, cutting, positioning_feed }))
    }

    fn depart(&mut self, run: &mut Interpreter, mut scanner: Scanner) -> Result {
        let form = keyword(&mut scanner);
        let words = Words::parse(scanner, &run.variables)?;
        let block = path::block(b"L", &words, self.pole, &mut run.control)?;
        let side = self.side.take();
        self.apply(run, Block::default(), &words)?;

        let control = &mut run.control;
        let lead = Lead::parse(form, &words, side, control.unit())?;
        let last = control.machine.last_cut.filter(|_| self.pending.is_none()).ok_or(Fault::Transition)?;
        let outside = control.target(&block);
        lead.leave(control, last.directions[1], outside)?;

        let axis = control.plane[2];
        if matches!(lead, Lead::ArcAndLine { .. }) {
            control.machine.line(with(outside, axis, control.machine.position[axis]))?;
        }
        control.machine.line_along(axis, outside[axis])
    }

    /// Applies a move with the feed and the M functions among its words.
    fn apply(&mut self, run: &mut Interpreter, mut block: Block, words: &Words) -> Result {
        let mut feed = words.has_feed("AUTO").then_some(self.auto_feed);
        let mut is_f_taken = false;
        for &(name, value) in &words.0 {
            match (name, value) {
                (b"M", Some(code)) => {
                    is_f_taken |= matches!(code as u32, 103 | 128 | 140);
                    self.miscellaneous(run, code as u32, &mut block);
                }
                (b"RL", _) => self.side = Some(1.0),
                (b"RR", _) => self.side = Some(-1.0),
                (b"R", Some(0.0)) => self.side = None,
                // After M103, M128 or M140, F belongs to that function.
                (b"F", Some(_)) if !is_f_taken => feed = value,
                (b"FU", Some(per_turn)) => block
                    .set(b'F', Word::of(per_turn * run.control.unit() * run.control.machine.cutting.rpm))?,
                _ => {}
            }
        }
        if let Some(feed) = feed {
            block.set(b'F', Word::of(parameters::feed(&run.control, feed)))?;
        }

        run.is_compensated = self.side.is_some();
        run.apply(&block).map(drop)
    }

    fn miscellaneous(&mut self, run: &mut Interpreter, code: u32, block: &mut Block) {
        let control = &mut run.control;
        match code {
            2 | 30 => run.is_over = true,
            89 | 99 => self.is_cycle_modal = code == 89,
            91 | 92 => block.g.push((53, 0)),
            114 | 115 | 128 | 129 => control.follows_tip = matches!(code, 114 | 128),
            109..=111 => self.tools.feeds_at_edge = code != 111,
            126 | 127 => control.rotary.takes_short_way = code == 126,
            136 => control.machine.cutting.mode = FeedMode::PerRevolution,
            137 => control.machine.cutting.mode = FeedMode::PerMinute,
            140 => control.machine.home(),
            // Tool life, path behaviour and monitoring.
            101 | 102 | 107 | 108 | 112 | 113 | 117 | 120 | 124 | 141..=145 | 148 | 149 => {}
            _ => block.m.push(code),
        }
    }
}

/// The assignments that follow a cycle's name in the same line.
fn inline_parameters(text: &[u8]) -> Scanner<'_> {
    let equals = text.iter().position(|byte| *byte == b'=');
    let start = equals.and_then(|at| text[..at].iter().rposition(|byte| *byte == b'Q'));
    Scanner(&text[start.unwrap_or(text.len())..])
}
