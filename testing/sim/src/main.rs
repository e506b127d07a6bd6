//! `millpool-sim`: runs a cluster and its clients in one process, with simulated time, network and disks.
//!
//! The coordinators and agents are the shipped code. A seed gives the same run on any machine that is not
//! starved of CPU. Start at [`run`], which is one simulation from set-up to checks.
//!
//! | Subject | Modules |
//! |---|---|
//! | The command line and exit codes | [`args`], [`exit`] |
//! | One seed, or a process for each of many | [`single`], [`many`] |
//! | The simulated hosts | [`world`], [`node`], [`plant`], [`network`], [`link`], [`frames`] |
//! | Clients, and the responses that they got | [`buyer`], [`operator`], [`staff`], [`purchaser`], [`own`], [`history`] |
//! | Injected faults, duplicate messages and bugs | [`storm`], [`echo`], [`bug`] |
//! | Checks | [`check`], [`prices`], [`quotes`], [`shown`], [`logging`] |

mod args;
mod bug;
mod buyer;
mod check;
mod echo;
mod exit;
mod frames;
mod history;
mod link;
mod logging;
mod many;
mod network;
mod node;
mod operator;
mod own;
mod plant;
mod prices;
mod purchaser;
mod quotes;
mod run;
mod shown;
mod single;
mod staff;
mod storm;
mod world;

use args::Arguments;
use clap::Parser as _;
use std::process::ExitCode;

/// The same allocator as the coordinator's.
#[global_allocator]
static MEMORY: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    if arguments.bug.is_some() && !cfg!(feature = "injected-bugs") {
        eprintln!("--bug needs a build with `--features injected-bugs`; run `make sim-bugs`");
        return ExitCode::from(exit::USAGE);
    }

    match arguments.seed {
        Some(seed) => single::run(seed, &arguments),
        None => many::run(&arguments),
    }
}
