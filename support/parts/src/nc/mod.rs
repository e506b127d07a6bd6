//! The cycle time of an NC program for a mill or lathe.
//!
//! `source` yields blocks, and `iso`, `siemens` and `heidenhain` parse them and follow their jumps. `codes` applies a block to the
//! modal state in `control`; `drilling` and `turning` expand cycles; `machine` measures the moves, and `lookahead` times them.

mod arc;
mod block;
mod codes;
mod continuation;
mod control;
mod drilling;
mod dynamics;
mod expression;
mod fault;
mod feeds;
mod heidenhain;
mod huazhong;
mod increments;
mod interpreter;
mod iso;
mod lookahead;
mod machine;
mod plausibility;
mod reading;
mod report;
mod rotary;
mod siemens;
mod source;
mod survey;
mod system;
mod turning;

pub use reading::{Reading, Unit};
pub use report::{Dialect, Estimate, MachineKind, Times, Tool, calibration};

use crate::{File, Progress};
use control::Control;
use interpreter::Interpreter;
use millpool_messages::{Message, msg};
use survey::Survey;

/// Runs `program` without a machine. Subprograms are looked for in it and then in `library`. What `reading` leaves open is
/// guessed.
///
/// Whatever cannot be followed is skipped with a warning. It is an error only if the file is no program at all.
pub fn estimate(
    program: &File,
    library: &[File],
    reading: Reading,
    progress: Progress,
) -> Result<Estimate, Message> {
    program.check()?;
    let survey = survey::of(program, &[], reading).ok_or_else(|| {
        msg!(
            "nc-no-program",
            "this is neither an NC program nor a STEP file; use the post-processor's text output, unpacked"
        )
    })?;
    let others = library.iter().filter(|file| !std::ptr::eq(*file, program) && !file.is_step());
    let files: Vec<_> = [program].into_iter().chain(others).collect();
    let first = interpret(&files, &survey, reading, progress);

    // A subprogram or a late cycle can show that the program must be read differently from its start.
    let called = first.called_files();
    let wider = if called.is_empty() { None } else { survey::of(program, &called, reading) };
    let revised = Survey {
        has_fine_increments: first.control.has_fine_increments,
        ..wider.unwrap_or_else(|| survey.clone())
    };
    let last = if revised == survey { first } else { interpret(&files, &revised, reading, &mut |_| {}) };

    Ok(last.finish(&revised))
}

/// Runs the first file as the survey says.
fn interpret<'a>(
    files: &[&'a File],
    survey: &Survey,
    reading: Reading,
    progress: Progress,
) -> Interpreter<'a> {
    let mut control = Control::new(survey.dialect, survey.machine, reading);
    control.has_fine_increments = survey.has_fine_increments;

    let mut interpreter = Interpreter::new(files.to_vec(), control);
    if let Some((line, remark)) = survey.remark.clone() {
        interpreter.at.line = line;
        interpreter.warn(remark);
    }

    match survey.dialect {
        Dialect::Unsupported => {}
        Dialect::Siemens => interpreter.run(siemens::execute, progress),
        Dialect::Heidenhain => heidenhain::run_main(&mut interpreter, progress),
        _ => iso::run_main(&mut interpreter, progress),
    }
    interpreter
}
