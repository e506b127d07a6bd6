//! The subcommands. Each workload takes only the options that it reads.

use crate::args::{
    Agents, Beside, Calls, Ledger, Length, Live, Load, Overload, OwnOrders, Promises, Replay, Setup, count,
};
use crate::offline::Offline;
use clap::{Parser, value_parser};
use std::path::PathBuf;

const AFTER_HELP: &str = "\
Examples:
  millpool-load generate alliance.json --machines 60
  millpool-load solver --machines 12,60 --seconds 2
  millpool-load cluster --clients 4 --seconds 2 --json cluster.json
  millpool-load overload 10 --solver off
  millpool-load replay 8 --chart replay.svg

Latency is measured at the client and includes retries. Without --rate, each client sends its next request as soon \
as it gets a response. With --rate, latency counts from when a request was due, so a stall affects every request \
that arrives during it.

Exit codes: 0 all targets reached; 1 a target was missed; 2 the run failed.";

/// Load-test Millpool's solver and coordinators
#[derive(Parser, Debug)]
#[command(name = "millpool-load", version, max_term_width = 110, args_override_self = true, after_help = AFTER_HELP)]
pub(crate) enum Workload {
    #[command(flatten)]
    Offline(Offline),
    /// Measure bookings, quotes and reads on three coordinators
    Cluster(Calls),
    /// Compare bookings with etcd, or with and without the solver
    Beside {
        /// Compare bookings with puts into a three-node etcd cluster, or with and without the solver
        what: Beside,
        #[command(flatten)]
        load: Load,
        #[command(flatten)]
        setup: Setup,
    },
    /// Measure goodput at a multiple of the peak load
    Overload(Overload),
    /// Measure memory under a long, steady load
    Soak {
        /// Run at 70 % of the peak throughput for this long, sampling memory every minute
        #[arg(value_parser = value_parser!(u64).range(1..))]
        minutes: u64,
        #[command(flatten)]
        length: Length,
        #[command(flatten)]
        setup: Setup,
    },
    /// Measure failover when the leader is killed
    Kills {
        /// Kill the leader this many times under load, and measure failover time
        #[arg(value_name = "N", value_parser = value_parser!(u32).range(1..))]
        times: u32,
        #[command(flatten)]
        setup: Setup,
    },
    /// Measure statements and the month end
    Ledger(Ledger),
    /// Measure reports from many plants' agents
    Agents(Agents),
    /// Measure replanning after machines fail
    Failures {
        /// Fail this many machines in turn, and measure how soon plants and buyers are notified
        #[arg(value_name = "N", value_parser = count(1..))]
        failures: usize,
        #[command(flatten)]
        setup: Setup,
    },
    /// Measure rush orders that move other work
    Rush {
        /// Book this many rush orders, each of which must move other work, when the first week is full
        #[arg(value_name = "N", conflicts_with = "everyday", value_parser = count(1..))]
        orders: usize,
        #[command(flatten)]
        setup: Setup,
    },
    /// Measure the planning and booking of an order list
    List {
        /// Plan and book a list of this many orders in three row orders, and a list of a tenth of them
        #[arg(value_name = "N", value_parser = count(10..=5000))]
        orders: usize,
        #[command(flatten)]
        setup: Setup,
    },
    /// Compare the live plan with an offline search
    Live(Live),
    /// Measure the planning of a large plant's own orders
    OwnOrders(OwnOrders),
    /// Simulate weeks of orders, against first come, first served
    Replay {
        #[command(flatten)]
        replay: Replay,
        /// Write a chart to this file as SVG
        #[arg(long, value_name = "FILE")]
        chart: Option<PathBuf>,
    },
    /// Simulate weeks with wrong times, and count the promises kept
    Promises(Box<Promises>),
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory as _;
    use clap::error::ErrorKind;

    fn parse(line: &str) -> Result<Workload, ErrorKind> {
        Workload::try_parse_from(format!("millpool-load {line}").split(' ')).map_err(|error| error.kind())
    }

    #[test]
    fn the_grammar_is_consistent() {
        Workload::command().debug_assert();
    }

    /// `make bench-load LOAD=...` appends to a complete command line.
    #[test]
    fn a_later_option_overrides_an_earlier_one() {
        let Ok(Workload::Kills { times, setup }) = parse("kills 3 --machines 300 --machines 23") else {
            panic!("not parsed as kills");
        };

        assert_eq!((times, setup.machines), (3, 23));
    }

    #[test]
    fn a_subcommand_refuses_what_it_cannot_use() {
        for (line, kind) in [
            ("replay 1 --clients 4", ErrorKind::UnknownArgument),
            ("soak 1 --endpoints a:1", ErrorKind::UnknownArgument),
            ("beside etcd --rate 9", ErrorKind::UnknownArgument),
            ("promises 1", ErrorKind::MissingRequiredArgument),
            ("generate a.json --machines 4", ErrorKind::ValueValidation),
            ("cluster --endpoints a:1 --everyday", ErrorKind::ArgumentConflict),
            ("rush 1 --everyday", ErrorKind::ArgumentConflict),
        ] {
            assert_eq!(parse(line).err(), Some(kind), "{line}");
        }
    }

    #[test]
    fn a_run_of_nothing_is_refused_as_it_would_reach_its_targets() {
        for start in ["cluster --clients", "cluster --seconds", "soak", "kills", "failures", "agents"] {
            assert!(parse(&format!("{start} 1")).is_ok(), "{start}");
            assert_eq!(parse(&format!("{start} 0")).err(), Some(ErrorKind::ValueValidation), "{start}");
        }
    }
}
