//! The moves of turning cycles, in their one-block and two-block forms.

use super::block::Block;
use super::control::Control;
use super::drilling::{Hole, Pecks, Style};
use super::fault::{Fault, Result};
use super::huazhong;
use super::machine::Machine;
use super::report::Dialect;
use crate::vector::{Vector, add, scale, with};
use std::collections::BTreeMap;

const X: usize = 0;
const Z: usize = 2;
/// The retraction after a pass or a peck where the program gives none, mm.
const RETRACT: f64 = 0.5;

/// What turning cycles remember between blocks.
#[derive(Default)]
pub(super) struct Turning {
    /// The first block of each two-block cycle, by G code.
    settings: BTreeMap<u32, Block>,
    /// The end point and taper of the last G90, G92 or G94.
    last_pass: Option<(Vector, f64)>,
    /// The number of starts of the last G92.
    starts: u32,
}

fn positive(value: Option<f64>) -> Result<f64> {
    value.filter(|value| *value > 0.0).ok_or(Fault::Parameters)
}

impl Turning {
    /// A cycle's block in Fanuc's form.
    pub(super) fn normalise(&mut self, dialect: Dialect, code: u32, block: &Block) -> Result<Block> {
        let mut block = block.clone();
        match (dialect, code) {
            (Dialect::Huazhong, 71..=76) => {
                let [setting, cutting] = huazhong::as_fanuc(code, &block)?;
                self.settings.insert(code, setting);
                return Ok(cutting);
            }
            // R is the run-out, and C the number of starts.
            (Dialect::Huazhong, 92) => {
                block.remove(b'R');
                self.set_starts(&block, b'C');
            }
            // I counts threads per inch, and L is the number of starts.
            (Dialect::Gsk, 76 | 92) => {
                block.remove(b'I');
                self.set_starts(&block, b'L');
            }
            _ => {}
        }
        Ok(block)
    }

    fn set_starts(&mut self, block: &Block, letter: u8) {
        let modal = if block.g.is_empty() { self.starts } else { 1 };
        self.starts = block.get(letter).map_or(modal, |starts| starts as u32);
    }

    /// Runs a block that names no contour.
    pub(super) fn run(&mut self, control: &mut Control, code: u32, block: &Block) -> Result {
        match code {
            70 => Err(Fault::Parameters),
            90.. => self.single_pass(control, code, block),
            74 | 75 if block.has_axis() => self.groove(control, code, block),
            76 if block.has_axis() => self.thread(control, block),
            _ if block.has_any(b"XZ") => Err(Fault::Parameters),
            _ => {
                self.settings.insert(code, block.clone());
                Ok(())
            }
        }
    }

    fn setting(&self, code: u32) -> Block {
        self.settings.get(&code).cloned().unwrap_or_default()
    }

    /// G90 turns, G92 threads and G94 faces.
    fn single_pass(&mut self, control: &mut Control, code: u32, block: &Block) -> Result {
        let start = control.machine.position;
        let (last, taper) = self.last_pass.unwrap_or((start, 0.0));
        let is_new = block.g.iter().any(|given| given.0 == code || matches!(given.0, 80..=82))
            && block.has_any(b"XU")
            && block.has_any(b"ZW");
        let end = std::array::from_fn(|axis| control.coordinate(block, axis).unwrap_or(last[axis]));
        let (infeed, haas_taper) = if code == 94 { (Z, b'K') } else { (X, b'I') };
        let given = control.millimetres(block, b'R').or(control.millimetres(block, haas_taper));
        let taper = given.unwrap_or(if is_new { 0.0 } else { taper });
        self.last_pass = Some((end, taper));
        let machine = &mut control.machine;
        if code == 92 {
            return (0..self.starts.max(1)).try_for_each(|_| thread_pass(machine, end, taper));
        }
        machine.rapid_along(infeed, end[infeed] + taper)?;
        machine.line(end)?;
        machine.line_along(infeed, start[infeed])?;
        machine.rapid(start)
    }

    /// G74 pecks along Z and G75 along X, stepping over along the other axis.
    fn groove(&self, control: &mut Control, code: u32, block: &Block) -> Result {
        let (start, end) = (control.machine.position, control.target(block));
        let (axis, across) = if code == 74 { (Z, X) } else { (X, Z) };
        control.check_peck_unit(block, if axis == X { b'P' } else { b'Q' }, (end[axis] - start[axis]).abs());

        let step = |fanuc, haas| {
            control.increment(block, fanuc).or(control.millimetres(block, haas)).map_or(0.0, f64::abs)
        };
        let steps = [step(b'P', b'I'), 0.0, step(b'Q', b'K')];
        let style = Style::BreakChips(control.increment(&self.setting(code), b'R').unwrap_or(RETRACT));
        let plunge =
            Hole { pecks: Pecks::even(steps[axis]), ..Hole::new(style, axis, start[axis], end[axis]) };
        let width = end[across] - start[across];
        let more = if steps[across] > 0.0 { (width.abs() / steps[across] - 1e-9).ceil() as u32 } else { 0 };
        for k in 0..=more {
            let offset = (f64::from(k) * steps[across]).min(width.abs()).copysign(width);
            control.drill_at(&plunge, with(start, across, start[across] + offset))?;
        }
        control.machine.rapid(start)
    }

    /// G76: the depth grows with the square root of the pass's number.
    fn thread(&self, control: &mut Control, block: &Block) -> Result {
        control.check_thread_unit(block);

        let (setting, end) = (self.setting(76), control.target(block));
        let height = positive(control.increment(block, b'K').or(control.increment(block, b'P')))?;
        let first = positive(control.increment(block, b'D').or(control.increment(block, b'Q')))?;
        let taper = control.millimetres(block, b'R').or(control.millimetres(block, b'I')).unwrap_or(0.0);
        let least = control.increment(&setting, b'Q').unwrap_or(0.0);
        let rough = height - control.increment(&setting, b'R').unwrap_or(0.0);
        let machine = &mut control.machine;
        let outwards = (machine.position[X] - end[X]).signum();
        let (mut depth, mut pass) = (0.0, 0.0_f64);
        while depth < rough - 1e-9 {
            pass += 1.0;
            depth = (first * pass.sqrt()).max(depth + least).min(rough);
            thread_pass(machine, with(end, X, end[X] + outwards * (height - depth)), taper)?;
        }
        let finishing = setting.get(b'P').map_or(0, |digits| digits as u32 / 10_000);
        (0..finishing).try_for_each(|_| thread_pass(machine, end, taper))
    }

    /// G71 to G73: removes the stock between the machine's position and a contour.
    pub(super) fn rough(
        &self,
        control: &mut Control,
        code: u32,
        block: &Block,
        mut contour: Vec<Vector>,
    ) -> Result {
        let (setting, start) = (self.setting(code), control.machine.position);
        let given = |block: &Block, letter| control.millimetres(block, letter);
        let allowance = [given(block, b'U').unwrap_or(0.0) / 2.0, 0.0, given(block, b'W').unwrap_or(0.0)];
        contour.iter_mut().for_each(|point| *point = add(*point, allowance));
        if contour.len() < 2 {
            return Err(Fault::Parameters);
        }
        if code == 73 {
            let relief =
                |one_block, two_block| given(block, one_block).or(given(&setting, two_block)).unwrap_or(0.0);
            let relief = [relief(b'I', b'U'), 0.0, relief(b'K', b'W')];
            let passes = positive(block.get(b'D').or(setting.get(b'R')))? as u32;
            for left in (1..passes).rev() {
                trace_contour(
                    &mut control.machine,
                    &contour,
                    scale(relief, f64::from(left) / f64::from(passes - 1)),
                    start,
                )?;
            }
        } else {
            let (axes, letter) = if code == 71 { ([X, Z], b'U') } else { ([Z, X], b'W') };
            let depth = positive(control.increment(block, b'D').or(control.increment(&setting, letter)))?;
            let retract = control.increment(&setting, b'R').unwrap_or(RETRACT);
            clear(&mut control.machine, &contour, axes, depth, retract)?;
        }
        trace_contour(&mut control.machine, &contour, [0.0; 3], start)
    }
}

fn thread_pass(machine: &mut Machine, end: Vector, taper: f64) -> Result {
    let start = machine.position;
    machine.rapid_along(X, end[X] + taper)?;
    machine.thread(end)?;
    machine.rapid_along(X, start[X])?;
    machine.rapid(start)
}

fn trace_contour(machine: &mut Machine, contour: &[Vector], offset: Vector, back_to: Vector) -> Result {
    machine.rapid(add(contour[0], offset))?;
    contour[1..].iter().try_for_each(|point| machine.line(add(*point, offset)))?;
    machine.rapid(back_to)
}

/// Cuts along `along` at levels of `infeed` that are `depth` apart, wherever the contour lies deeper, so pockets are included.
fn clear(
    machine: &mut Machine,
    contour: &[Vector],
    [infeed, along]: [usize; 2],
    depth: f64,
    retract: f64,
) -> Result {
    let start = machine.position;
    let offsets = contour.iter().map(|point| point[infeed] - start[infeed]);
    let deepest =
        offsets.fold(0.0_f64, |deepest, offset| if offset.abs() > deepest.abs() { offset } else { deepest });
    let (inwards, last) = (deepest.signum(), contour[contour.len() - 1]);
    let away = with(with([0.0; 3], infeed, -inwards), along, (start[along] - last[along]).signum());
    for pass in 1..(deepest.abs() / depth - 1e-9).ceil() as u32 {
        machine.count_moves(contour.len() as u64 / 16)?;
        let level = start[infeed] + inwards * depth * f64::from(pass);
        let is_deeper = |point: Vector| (point[infeed] - level) * inwards > 0.0;
        let crossings =
            contour.windows(2).filter(|ends| is_deeper(ends[0]) != is_deeper(ends[1])).map(|ends| {
                let share = (level - ends[0][infeed]) / (ends[1][infeed] - ends[0][infeed]);
                ends[0][along] + share * (ends[1][along] - ends[0][along])
            });
        let mut ends = is_deeper(contour[0]).then_some(start[along]).into_iter().chain(crossings);
        while let Some(from) = ends.next() {
            machine.rapid_along(along, from)?;
            machine.rapid_along(infeed, level)?;
            machine.line_along(along, ends.next().unwrap_or(last[along]))?;
            machine.retract(away, retract)?;
        }
    }
    machine.rapid_along(along, start[along])
}
