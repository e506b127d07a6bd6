//! NC programs on an order: their files, and what they require of a machine.

use crate::base::refusal::{Refusal, text, within};
use crate::capacity::registry::Size;

/// The endings of a program's name, from format 17 on. It may also have none, or a number.
pub(crate) const EXTENSIONS: [&str; 14] =
    ["nc", "cnc", "ngc", "tap", "gcode", "mpf", "spf", "eia", "min", "ptp", "prg", "ncc", "h", "txt"];
/// Most programs of an order: one for each operation.
const PROGRAMS_MAX: i64 = 16;

/// What was read from the NC program of one operation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct NcProgram {
    /// The operation's index in the route.
    pub operation: u32,
    /// The name of its file.
    pub name: String,
    /// The uncalibrated estimate for one piece, ms; 0 if it is incomplete.
    pub cycle_ms: u32,
    /// The extent of its feed moves, which must fit the machine's envelope.
    pub travel: Size,
}

/// Whether a file name is one that NC programs have.
pub fn is_program_name(name: &str) -> bool {
    name.rsplit_once('.').is_none_or(|(_, ending)| {
        ending.parse::<u16>().is_ok() || EXTENSIONS.iter().any(|known| ending.eq_ignore_ascii_case(known))
    })
}

pub(crate) fn check(programs: &[NcProgram]) -> Result<(), Refusal> {
    within("order.options.programs (count)", programs.len() as i64, 0, PROGRAMS_MAX)?;
    let mut first_free = 0;
    for (k, program) in programs.iter().enumerate() {
        let field = |name| format!("order.options.programs[{k}].{name}");
        within(field("operation"), program.operation.into(), first_free, PROGRAMS_MAX - 1)?;
        first_free = i64::from(program.operation) + 1;
        text(field("name"), &program.name, 0, 150)?;
        let Size { x_mm, y_mm, z_mm } = program.travel;
        within(field("travel"), x_mm.max(y_mm).max(z_mm).into(), 0, 100_000)?;
    }
    Ok(())
}
