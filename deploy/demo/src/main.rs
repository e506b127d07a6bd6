//! `millpool-demo`: starts an alliance of 23 members on this machine, runs its market, and checks the result.
//!
//! Start at [`run`], which has the steps in order.
//!
//! | Subject | Modules |
//! |---|---|
//! | The command line and exit codes | [`args`], [`exit`] |
//! | Set-up, and the clock of each phase | [`stage`], [`pace`] |
//! | Sample data | [`names`], [`drawings`], [`hourly`] |
//! | Simulated buyers and staff | [`market`], [`week`], [`staff`], [`estimators`] |
//! | The past week, and one order from booking to inspection | [`past`], [`shaft`] |
//! | Failover and optimisation | [`outage`], [`optimisation`], [`observe`] |
//! | The web address, sign-ins and tasks for a visitor | [`gateway`], [`visitor`] |
//! | Final checks and settlement | [`closing`], [`month_end`] |
//! | Output | [`screen`], [`report`] |

mod args;
mod closing;
mod drawings;
mod estimators;
mod exit;
mod gateway;
mod hourly;
mod market;
mod month_end;
mod names;
mod observe;
mod optimisation;
mod outage;
mod pace;
mod past;
mod report;
mod run;
mod screen;
mod shaft;
mod staff;
mod stage;
mod visitor;
mod week;

use anyhow::Context as _;
use clap::Parser as _;
use std::process::ExitCode;

fn main() -> ExitCode {
    let args = args::Args::parse();
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();

    let violations =
        runtime.context("starting the runtime").and_then(|runtime| runtime.block_on(run::run(args)));
    match violations {
        Ok(0) => ExitCode::SUCCESS,
        Ok(_) => ExitCode::from(exit::BROKEN),
        Err(error) => {
            eprintln!("millpool-demo: {error:#}");
            ExitCode::from(exit::FAILED)
        }
    }
}
