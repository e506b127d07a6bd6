//! The command line.

use clap::{Parser, ValueEnum};
use std::path::PathBuf;

/// Injects faults into a cluster of three real coordinators, and checks its guarantees.
#[derive(Parser, Clone, Debug)]
#[command(
    name = "millpool-faults",
    version,
    max_term_width = 110,
    after_help = "\
Examples:
  millpool-faults                                  every scenario but rolling-upgrade
  millpool-faults --list                           describe the scenarios
  millpool-faults --only kill-one --rounds 100     kill a node 100 times under load
  millpool-faults --only kill-one --plant lose     a check that must fail

Some scenarios need root and extra commands, because they create and remove network namespaces and small \
filesystems. An error names any missing command.

Exit codes: 0 all checks passed, 1 a check failed, 2 a scenario could not run."
)]
pub(crate) struct Args {
    /// Only the scenarios whose names start with this
    #[arg(long, value_name = "NAME")]
    pub(crate) only: Option<String>,
    /// How often each fault is injected [default: as --list shows]
    #[arg(long, value_name = "N", value_parser = clap::builder::RangedU64ValueParser::<usize>::new().range(1..))]
    pub(crate) rounds: Option<usize>,
    /// Random seed for the faults; the processes' timing is not reproducible
    #[arg(long, value_name = "K", default_value_t = 1)]
    pub(crate) seed: u64,
    /// Also keep the storage and logs of scenarios that passed
    #[arg(long)]
    pub(crate) keep: bool,
    /// Describe the scenarios without running them
    #[arg(long)]
    pub(crate) list: bool,
    /// Inject a bug that the checks must find: the run must then end with exit code 1
    #[arg(long, value_name = "BUG")]
    pub(crate) plant: Option<Plant>,
    /// The previous release's millpool-scheduler, which rolling-upgrade needs
    #[arg(long, value_name = "FILE", requires = "former_cli")]
    pub(crate) former: Option<PathBuf>,
    /// The previous release's millpool, which rolling-upgrade needs: it applies the preset, and books and lists at every stage
    #[arg(long, value_name = "FILE")]
    pub(crate) former_cli: Option<PathBuf>,
    /// The previous release's millpool-node-agent, for rolling-upgrade: it reports throughout, and then completes a booking
    #[arg(long, value_name = "FILE")]
    pub(crate) former_agent: Option<PathBuf>,
    /// Folder for storage and logs [default: a new one under the system's temporary folder]
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,
}

/// Bugs that can be injected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Plant {
    /// A booking that was never made counts as acknowledged
    Lose,
    /// A node dies unexpectedly
    Die,
    /// No majority returns after the fault
    Deaf,
    /// A leader is deposed after the fault has ended (scenario `freeze-leader`)
    Depose,
    /// A damaged log is truncated before the damage, and the node cannot detect it (scenario `damage`)
    Swallow,
    /// A node's fsync calls do nothing (scenario `power-loss`)
    Unsynced,
    /// A deposed leader serves a stale read (scenario `cut-leader`)
    Stale,
}
