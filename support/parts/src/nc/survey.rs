//! Guesses a program's dialect and machine from its first blocks.

use super::increments::Coordinates;
use super::reading::Reading;
use super::report::{Dialect, MachineKind};
use super::source::{Cursor, Source, numbered, statement};
use crate::File;
use crate::input::contains;
use millpool_messages::{Message, msg};

const BLOCKS: usize = 5000;
/// Text outside comments that only a Sinumerik program has.
const SIEMENS: [&str; 22] = [
    "%_N_",
    "CYCLE",
    "MSG",
    "DEFREAL",
    "DEFINT",
    "SUPA",
    "TRANS",
    "TRAORI",
    "TRAFOOF",
    "DIAMO",
    "LIMS=",
    "CR=",
    "T=",
    "X=",
    "Y=",
    "Z=",
    "GOTOF",
    "GOTOB",
    "MCALL",
    "G710",
    "G700",
    "WORKPIECE",
];
/// How blocks of a Heidenhain program start.
const HEIDENHAIN: [&str; 3] = ["BEGINPGM", "TOOLCALL", "CYCLDEF"];
/// Names of controls that a program's opening comments may have.
const MAKERS: [(&str, Dialect); 6] = [
    ("GSK", Dialect::Gsk),
    ("广数", Dialect::Gsk),
    ("广州数控", Dialect::Gsk),
    ("HNC", Dialect::Huazhong),
    ("HUAZHONG", Dialect::Huazhong),
    ("华中", Dialect::Huazhong),
];
/// How blocks of other languages start.
const FOREIGN: [(&str, &str); 4] =
    [("CALLO", "Okuma OSP"), ("G15H", "Okuma OSP"), ("GOTO/", "APT"), ("UNO.", "Mazatrol")];

#[derive(Clone, PartialEq)]
pub(super) struct Survey {
    pub(super) dialect: Dialect,
    pub(super) machine: MachineKind,
    /// A remark on a guessed or unsupported dialect, and the line that shows it.
    pub(super) remark: Option<(u32, Message)>,
    /// A coordinate of 1,000 or more has no decimal point, and the user has not chosen the unit.
    pub(super) may_be_micrometres: bool,
    /// The coordinates fit micrometres as well as millimetres, and the user has not chosen the unit.
    pub(super) suggests_micrometres: bool,
    /// The kind of machine is a guess that a C axis would make doubtful.
    pub(super) may_mistake_c_axis: bool,
    /// Lathe cycles count 0.0001 mm. Only a run can show this.
    pub(super) has_fine_increments: bool,
}

#[derive(Default)]
struct Signs {
    program: bool,
    siemens: bool,
    turning: bool,
    lathe_habit: bool,
    mill_habit: bool,
    /// A feed below 1, which on a mill would need G93 or G95.
    small_feed: bool,
    turret_tool: bool,
    tool_changer: bool,
    /// G98 or G99, which a mill has only with drilling cycles.
    g99: bool,
    drilling: bool,
    tool_length: bool,
    x_axis: bool,
    y_axis: bool,
    z_axis: bool,
    spindle: bool,
    /// G17, G93, A or B.
    milling: bool,
    c_axis: bool,
    /// A or B.
    tilting_axis: bool,
    /// G90 or G91, which few lathe programs start with.
    distance_mode: bool,
    bare_thousands: bool,
    coordinates: Coordinates,
    /// G95.
    feed_per_revolution: bool,
    /// The first line with a lathe cycle in a form that only this control has.
    huazhong_cycle: Option<u32>,
    gsk_thread: Option<u32>,
    /// The first line with G33 along Z, which is a tap on a GSK and a thread in Fanuc's G-code system B.
    g33: Option<u32>,
    system_b: bool,
    /// A comment or a header such as `%1234` that suggests a control.
    hint: Option<(Dialect, u32)>,
    /// A lathe code in a form that Huazhong lacks.
    fanuc_cycle: bool,
}

/// None if the file is no program.
pub(super) fn of(file: &File, subprograms: &[&File], reading: Reading) -> Option<Survey> {
    let head = file.head();
    if head.starts_with(b"%PDF")
        || head.iter().filter(|byte| matches!(byte, 1..=8)).count() > 2 + head.len() / 200
    {
        return None;
    }
    let (mut source, mut cursor, mut text) =
        (Source::new(vec![file], Dialect::Iso), Cursor::default(), Vec::new());
    let name = file.name.to_ascii_lowercase();
    let mut signs = Signs {
        siemens: name.ends_with(".mpf") || name.ends_with(".spf"),
        hint: named_maker(head),
        ..Signs::default()
    };
    for _ in 0..BLOCKS {
        let line = cursor.line;
        if source.read(&mut cursor, &mut text) != Ok(true) {
            break;
        }
        let block = statement(&text);
        let bare = &block[block.iter().take_while(|byte| byte.is_ascii_digit()).count()..];
        let starts = |start: &str| bare.starts_with(start.as_bytes());
        let other = |dialect, remark| Survey {
            dialect,
            machine: MachineKind::Mill,
            remark,
            may_be_micrometres: false,
            suggests_micrometres: false,
            may_mistake_c_axis: false,
            has_fine_increments: false,
        };
        if HEIDENHAIN.into_iter().any(starts) && !signs.program {
            return Some(other(reading.dialect.unwrap_or(Dialect::Heidenhain), None));
        }
        if let Some((_, name)) = FOREIGN.into_iter().find(|(start, _)| starts(start)) {
            let remark = msg!(
                "nc-dialect",
                "the {name} dialect is not supported; post the program for Fanuc, Siemens or Heidenhain, or enter its time yourself",
                name
            );
            return Some(other(Dialect::Unsupported, Some((line, remark))));
        }
        signs.note(block, line);
    }

    subprograms.iter().for_each(|file| signs.note_subprogram(file));
    (signs.program || reading.dialect == Some(Dialect::Heidenhain)).then(|| signs.conclude(reading))
}

fn named_maker(head: &[u8]) -> Option<(Dialect, u32)> {
    head.split(|byte| *byte == b'\n').zip(0..10).find_map(|(text, line)| {
        let text = String::from_utf8_lossy(text).to_ascii_uppercase();
        let is_named = |name: &str| {
            text.split_once(name)
                .is_some_and(|(before, _)| !before.ends_with(|c: char| c.is_ascii_alphabetic()))
        };
        MAKERS.into_iter().find(|(name, _)| is_named(name)).map(|(_, dialect)| (dialect, line))
    })
}

impl Signs {
    /// Remarks belong to the main program, so these signs count for its first line.
    fn note_subprogram(&mut self, file: &File) {
        let mut source = Source::new(vec![file], Dialect::Iso);
        let mut cursor = Cursor::default();
        let mut text = Vec::new();

        for _ in 0..BLOCKS {
            if source.read(&mut cursor, &mut text) != Ok(true) {
                break;
            }
            self.note(statement(&text), 0);
        }
    }

    fn conclude(&self, reading: Reading) -> Survey {
        let is_chinese = self.hint.is_some() || reading.dialect.is_some_and(Dialect::is_chinese);
        let is_planar = self.x_axis && self.z_axis && !(self.y_axis || self.milling || self.tool_length);
        let has_habits = self.lathe_habit
            || ((self.small_feed || is_chinese || self.huazhong_cycle.is_some()) && !self.mill_habit)
            || (self.turret_tool && !self.tool_changer)
            || (is_planar && (self.turret_tool || is_chinese))
            || (self.g99 && !self.drilling);
        let is_lathe = !self.tool_length && (self.turning || (has_habits && !self.y_axis));

        // Vertical lathes have tool changers too, but few mills feed per revolution.
        let may_turn = self.feed_per_revolution || !(self.drilling || (self.tool_changer && !self.siemens));
        let is_doubtful = is_planar && self.spindle && may_turn && !is_lathe;
        let leans_to_lathe = self.feed_per_revolution || !(self.distance_mode || self.tool_changer);
        let may_mistake_c_axis = !is_lathe && !is_doubtful && reading.machine.is_none();
        let is_lathe = is_lathe || (is_doubtful && leans_to_lathe) || self.suggests_driven_tools();
        let machine =
            reading.machine.unwrap_or(if is_lathe { MachineKind::Lathe } else { MachineKind::Mill });
        let known = reading.dialect.or(self.siemens.then_some(Dialect::Siemens));
        let guess = self.chinese_control(machine).filter(|_| known.is_none());
        let remark = guess.map(|(dialect, line)| {
            let control = if dialect == Dialect::Gsk { "GSK" } else { "Huazhong" };
            (line, msg!("nc-control-assumed", "this block suggests a {control} control, so the program is read for one; choose with --control if it is another", control))
        });
        let doubt = (is_doubtful && reading.machine.is_none()).then(|| {
            (0, msg!("nc-machine-assumed", "the program moves only X and Z, which fits a lathe or a mill; check the guess, and choose with --machine"))
        });

        let dialect = known.or(guess.map(|(dialect, _)| dialect)).unwrap_or(Dialect::Iso);
        let may_count_increments = reading.unit.is_none() && matches!(dialect, Dialect::Iso | Dialect::Gsk);
        Survey {
            dialect,
            machine,
            remark: remark.or(doubt),
            may_be_micrometres: self.bare_thousands && reading.unit.is_none() && !self.siemens,
            suggests_micrometres: may_count_increments && self.coordinates.suggest_micrometres(machine),
            may_mistake_c_axis,
            has_fine_increments: false,
        }
    }

    /// Whether the C axis is more likely a lathe's spindle than a mill's only rotary axis.
    fn suggests_driven_tools(&self) -> bool {
        // G43 means a mill, and so does M6 outside a Siemens program.
        let has_turret = self.siemens || !self.tool_changer;
        let works_like_lathe = self.turret_tool || (self.x_axis && self.z_axis && !self.y_axis);
        self.c_axis && !self.tilting_axis && !self.tool_length && has_turret && works_like_lathe
    }

    fn chinese_control(&self, machine: MachineKind) -> Option<(Dialect, u32)> {
        if machine != MachineKind::Lathe {
            return self.hint;
        }
        let huazhong = self.huazhong_cycle.map(|line| (Dialect::Huazhong, line));
        let gsk = self.gsk_thread.or(self.g33.filter(|_| !self.system_b)).map(|line| (Dialect::Gsk, line));
        huazhong.or(gsk).or(self.hint.filter(|(dialect, _)| *dialect == Dialect::Gsk || !self.fanuc_cycle))
    }

    /// Notes what the form of a G code says about a lathe's control. `has` tells whether the block has one of some addresses.
    fn note_lathe_code(&mut self, code: u32, block: &[u8], line: u32, has: impl Fn(&[u8]) -> bool) {
        let codes = || (0..block.len()).filter_map(|at| numbered(b'G', &block[at..]));
        let is_pass =
            || has(b"XU") && has(b"ZW") && !codes().any(|(code, _)| matches!(code, 0..=3 | 28 | 30 | 53));
        let sign = match code {
            80 if is_pass() && !self.drilling => &mut self.huazhong_cycle,
            // A Haas lathe drills with these, usually from a plane R.
            81 | 82 if is_pass() && (has(b"E") || !(has(b"R") || self.fanuc_cycle)) => {
                &mut self.huazhong_cycle
            }
            // Off the centre line it is a thread, and R its run-out.
            82 if is_pass() && self.turret_tool && !self.fanuc_cycle && !contains(block, b"X0") => {
                &mut self.huazhong_cycle
            }
            71..=73 if has(b"P") && has(b"Q") && (has(b"XZ") || (has(b"R") && !has(b"D"))) => {
                &mut self.huazhong_cycle
            }
            76 if has(b"CV") && has(b"K") => &mut self.huazhong_cycle,
            32 | 33 | 76 | 84 | 88 | 92 if has(b"I") && has(b"ZW") && !has(b"FD") => &mut self.gsk_thread,
            92 if has(b"JL") || (has(b"P") && !has(b"FS")) => &mut self.gsk_thread,
            33 if has(b"P") && !has(b"F") => &mut self.gsk_thread,
            33 if has(b"F") && !has(b"XU") => &mut self.g33,
            _ => &mut None,
        };
        sign.get_or_insert(line);
        match code {
            50 | 70 | 98 | 99 => self.fanuc_cycle = true,
            71..=73 => self.fanuc_cycle |= !has(b"P"),
            74..=76 => self.fanuc_cycle |= !has(b"XZUW"),
            90 | 94 => self.fanuc_cycle |= is_pass() && codes().count() == 1,
            92 => self.fanuc_cycle |= has(b"F"),
            _ => {}
        }
        self.system_b |= code == 95 || (code == 92 && has(b"S"));
        self.lathe_habit |= (code <= 3 && has(b"UW") && !self.siemens)
            || (code == 50 && is_pass())
            || (matches!(code, 90 | 92 | 94) && has(b"F") && is_pass());
    }

    fn note(&mut self, block: &[u8], line: u32) {
        let starts_word = |at: &usize| !block[..*at].last().is_some_and(u8::is_ascii_alphabetic);
        let words = || (0..block.len()).filter(starts_word).map(|at| &block[at..]);
        let has = |letter: u8| {
            words().any(
                |word| matches!(word, [first, next, ..] if *first == letter && !next.is_ascii_alphabetic()),
            )
        };
        self.siemens |= words()
            .filter(|word| !word[0].is_ascii_digit())
            .any(|word| SIEMENS.iter().any(|sign| word.starts_with(sign.as_bytes())))
            || numbered(b'R', block).is_some_and(|(_, rest)| rest.starts_with(b"="));
        self.turning |= contains(block, b"DIAMON") || contains(block, b"LIMS=");
        self.turning |= words().any(|word| word.starts_with(b"TRANSMIT"));

        // A macro's arguments and a chamfer are no axes.
        if !contains(block, b"G65") && !contains(block, b"G66") {
            self.c_axis |= has(b'C') && !contains(block, b",C");
            self.tilting_axis |= has(b'A') || has(b'B');
        }

        self.coordinates.note(block);
        self.small_feed |= contains(block, b"F.");
        if !self.y_axis {
            self.x_axis |= has(b'X');
            self.y_axis |= has(b'Y');
            self.z_axis |= has(b'Z');
            self.milling |= has(b'A') || has(b'B');
        }
        self.program |=
            matches!(block, [b'G' | b'M' | b'T' | b'X' | b'Y' | b'Z', b'0'..=b'9' | b'-' | b'.' | b'=', ..]);
        if numbered(b'%', block).is_some_and(|(_, rest)| rest.is_empty()) {
            self.hint.get_or_insert((Dialect::Huazhong, line));
        }
        for word in words().filter(|word| word[0].is_ascii_uppercase()) {
            if matches!(word[0], b'U'..=b'Z') {
                let number = numbered(word[0], word).or_else(|| numbered(b'-', &word[1..]));
                self.bare_thousands |=
                    number.is_some_and(|(number, rest)| number >= 1000 && !rest.starts_with(b"."));
                continue;
            }
            let Some((number, _)) = numbered(word[0], word) else { continue };
            if word[0] == b'G' {
                self.note_lathe_code(number, block, line, |letters| {
                    letters.iter().any(|letter| block.contains(letter))
                });
            }
            match (word[0], number) {
                (b'G', 96) => self.turning = true,
                (b'G', 50 | 92) => self.turning |= has(b'S'),
                (b'G', 28) => self.turning |= has(b'U') || (has(b'H') && !has(b'Z')),
                (b'G', 112) => self.turning = true,
                (b'G', 12) => self.turning |= word.starts_with(b"G12.1"),
                (b'G', 70..=72) if has(b'P') && has(b'Q') => self.turning = true,
                // Without parameters, G71 selects millimetres.
                (b'G', 71) => self.siemens |= !b"UWPIR".iter().copied().any(has),
                (b'F', 0) => self.small_feed = true,
                (b'G', 17 | 93) => (self.mill_habit, self.milling) = (true, true),
                (b'G', 95) => {
                    self.mill_habit = true;
                    self.feed_per_revolution = true;
                }
                (b'G', 90 | 91) => self.distance_mode = true,
                (b'M', 3 | 4) => self.spindle = true,
                (b'G', 32 | 97) => self.lathe_habit = true,
                (b'G', 18) => self.lathe_habit |= contains(block, b"G95"),
                (b'G', 98 | 99) => self.g99 = true,
                (b'G', 73 | 81..=89) => self.drilling = true,
                (b'G', 43) => self.tool_length = true,
                (b'T', 100..) => self.turret_tool = true,
                (b'M', 6) => self.tool_changer = true,
                _ => {}
            }
        }
    }
}
