//! `millpool-sim`: whole clusters with their clients in one process, on simulated time, network and disks.
//!
//! - [`world`]: what all hosts share; [`node`]: a coordinator and [`plant`]: a plant's agent, both the shipped code;
//!   [`network`]: their sockets;
//! - [`buyer`], [`operator`] and [`staff`]: what clients do, written down in [`history`]; [`quotes`]: what a leader quotes in the end;
//! - [`own`]: members' own orders, and their checks;
//! - [`storm`]: what breaks; [`echo`]: what nodes hear twice;
//! - [`run`]: one simulation from its seed; [`check`]: what must hold in the end;
//! - [`many`]: one seed after another; [`bug`]: known bugs, to see them found.
//!
//! A seed gives the same run on every machine that is not starved (docs/guarantees.md). Each has a process of its own.

mod bug;
mod buyer;
mod check;
mod echo;
mod history;
mod logging;
mod many;
mod network;
mod node;
mod operator;
mod own;
mod plant;
mod prices;
mod quotes;
mod run;
mod shown;
mod staff;
mod storm;
mod world;

use bug::Bug;
use clap::Parser;
use std::process::ExitCode;
use std::time::Duration;

/// As in a coordinator.
#[global_allocator]
static MEMORY: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Wall time after which a seed counts as hung. It allows for an unoptimised build on a busy machine.
const SEED_MAX: Duration = Duration::from_secs(900);
/// The exit code where one did not end.
const NOT_ENDED: u8 = 3;

/// Simulates one cluster under faults for each seed, and checks every response against the log.
///
/// Exit codes: 0 all seeds passed (with --bug: the bug was found), 1 a seed failed (with --bug: all passed), 2 usage
/// error, 3 a seed timed out and none failed.
#[derive(Parser)]
#[command(name = "millpool-sim", version)]
struct Arguments {
    /// Number of seeds
    #[arg(long, default_value_t = 50)]
    seeds: u64,
    /// The first seed
    #[arg(long, default_value_t = 1)]
    from: u64,
    /// Run one seed, and print its event trace
    #[arg(long, conflicts_with_all = ["seeds", "from"])]
    seed: Option<u64>,
    /// Print only the outcome, and which seeds fail and why
    #[arg(long)]
    quiet: bool,
    /// Inject a bug that a seed must find
    #[arg(long, value_enum)]
    bug: Option<Bug>,
    /// Simulations to run in parallel
    #[arg(long, default_value_t = std::thread::available_parallelism().map_or(1, usize::from))]
    at_once: usize,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    if arguments.bug.is_some() && !cfg!(feature = "injected-bugs") {
        eprintln!("--bug needs a build with `--features injected-bugs`; run `make sim-bugs`");
        return ExitCode::from(2);
    }
    match arguments.seed {
        Some(seed) => one(seed, &arguments),
        None => many::run(&arguments),
    }
}

/// One seed, here.
fn one(seed: u64, arguments: &Arguments) -> ExitCode {
    logging::start();
    if arguments.quiet {
        std::thread::spawn(move || {
            std::thread::sleep(SEED_MAX);
            eprintln!("seed {seed} has not ended after {} s", SEED_MAX.as_secs());
            std::process::exit(NOT_ENDED.into());
        });
    }
    match run::run(seed, arguments.bug, !arguments.quiet) {
        Ok(run::Summary { calls, done, revision, hash, events, silences, echoes, steps, own, reads }) => {
            let own::rules::Counts { edits, pushes, yields } = own;
            println!(
                "seed {seed}: {done} of {calls} calls done, {events} events, {silences} silences, {echoes} echoes, \
                 {steps} steps, {edits} edits, {pushes} pushes, {yields} yields, {reads} reads, \
                 revision {revision}, state {hash:016x}"
            );
            ExitCode::SUCCESS
        }
        Err((wrong, world)) => {
            println!("seed {seed} fails:");
            wrong.iter().for_each(|what| println!("  {what}"));
            if arguments.quiet {
                println!("what happened before:");
                let world = world.borrow();
                for (at, what) in world.tale.iter().rev().take(12).rev() {
                    println!("  {:9.3} s  {what}", at.as_secs_f64());
                }
            }
            ExitCode::FAILURE
        }
    }
}
