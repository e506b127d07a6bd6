//! `millpool-demo`: an alliance of 23 members on this machine, from nothing to a checked result.
//!
//! - [`args`]: the command line. [`run`]: the run from start to verdict. [`stage`]: its set-up. [`closing`]: its checks.
//! - [`pace`]: the clock of each phase. [`week`]: when orders arrive. [`own`]: the members' own orders.
//! - [`market`]: the buyers. [`outage`]: the leader's death. [`optimisation`], [`observe`]: what the optimiser does.
//! - [`shaft`]: one order from booking to inspection. [`staff`]: the to-do lists. [`names`], [`drawings`]: sample data.
//! - [`visitor`]: sign-ins and prepared tasks. [`hourly`]: booking by the hour, and remote operation.
//! - [`overtime`]: the evenings that members offer at a premium.
//! - [`screen`]: progress. [`report`]: the closing table. [`month_end`]: the settlement.

mod args;
mod closing;
mod drawings;
mod hourly;
mod market;
mod month_end;
mod names;
mod observe;
mod optimisation;
mod outage;
mod overtime;
mod own;
mod pace;
mod report;
mod run;
mod screen;
mod shaft;
mod staff;
mod stage;
mod supplies;
mod visitor;
mod week;

use clap::Parser as _;
use std::process::ExitCode;

/// A promise or an invariant broke.
const EXIT_BROKEN: u8 = 1;
/// The demonstration could not be carried out.
const EXIT_FAILED: u8 = 2;

fn main() -> ExitCode {
    let args = args::Args::parse();
    let runtime = match tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("millpool-demo: starting the runtime: {error}");
            return ExitCode::from(EXIT_FAILED);
        }
    };
    match runtime.block_on(run::run(args)) {
        Ok(0) => ExitCode::SUCCESS,
        Ok(_) => ExitCode::from(EXIT_BROKEN),
        Err(error) => {
            eprintln!("millpool-demo: {error:#}");
            ExitCode::from(EXIT_FAILED)
        }
    }
}
