//! Runs one seed in this process, and prints its outcome.

use crate::args::Arguments;
use crate::run::Summary;
use crate::world::World;
use crate::{exit, logging, own};
use std::process::ExitCode;
use std::time::Duration;

/// Wall time after which a seed counts as hung. It allows for an unoptimised build on a busy machine.
const SEED_MAX: Duration = Duration::from_secs(900);
/// Number of events printed for a failed seed under `--quiet`.
const LAST_EVENTS: usize = 12;

pub fn run(seed: u64, arguments: &Arguments) -> ExitCode {
    logging::start();
    if arguments.quiet {
        start_watchdog(seed);
    }

    match crate::run::run(seed, arguments.bug, !arguments.quiet) {
        Ok(summary) => {
            print_summary(seed, summary);
            ExitCode::SUCCESS
        }
        Err((violations, world)) => {
            println!("seed {seed} fails:");
            violations.iter().for_each(|what| println!("  {what}"));
            if arguments.quiet {
                print_last_events(&world.borrow());
            }
            ExitCode::FAILURE
        }
    }
}

/// Ends the process after [`SEED_MAX`].
fn start_watchdog(seed: u64) {
    std::thread::spawn(move || {
        std::thread::sleep(SEED_MAX);
        eprintln!("seed {seed} has not ended after {} s", SEED_MAX.as_secs());
        std::process::exit(exit::TIMED_OUT.into());
    });
}

fn print_summary(seed: u64, summary: Summary) {
    let Summary { calls, done, revision, hash, events, silences, echoes, steps, own, reads } = summary;
    let own::rules::Counts { edits, pushes, yields } = own;

    println!(
        "seed {seed}: {done} of {calls} calls done, {events} events, {silences} silences, {echoes} echoes, \
         {steps} steps, {edits} edits, {pushes} pushes, {yields} yields, {reads} reads, \
         revision {revision}, state {hash:016x}"
    );
}

fn print_last_events(world: &World) {
    println!("what happened before:");
    for (at, what) in world.tale.iter().rev().take(LAST_EVENTS).rev() {
        println!("  {:9.3} s  {what}", at.as_secs_f64());
    }
}
