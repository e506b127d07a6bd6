//! The subcommands. Each workload shows only the options that it reads.
//!
//! [`Args`] defines every option once. `kills 3` is translated to the released form `--kills 3`.

use crate::args::Args;
use crate::offline::Offline;
use clap::builder::Resettable::Reset;
use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{
    Arg, ArgMatches, Command, CommandFactory as _, FromArgMatches as _, Parser as _, Subcommand as _,
};
use std::ffi::OsString;

const PROGRAM: &str = "millpool-load";
const AFTER_HELP: &str = "\
Examples:
  millpool-load generate alliance.json --machines 60
  millpool-load solver --machines 12,60 --seconds 2
  millpool-load cluster --clients 4 --seconds 2 --json cluster.json
  millpool-load overload 10 --solver off
  millpool-load replay 8 --chart replay.svg

Without a command, it runs 'cluster'. Flags such as --kills 3 mean the command of that name.

Latency is measured at the client and includes retries. Without --rate, each client sends its next request as soon \
as it gets a response. With --rate, latency counts from when a request was due, so a stall affects every request \
that arrives during it.

Exit codes: 0 all targets reached; 1 a target was missed; 2 the run failed.";

/// Options of every workload, by their ids in [`Args`].
const COMMON: &[&str] = &["machines", "seed", "json"];
/// Options of every workload that starts a cluster.
const CLUSTER: &[&str] = &[
    "operations",
    "offer_overtime",
    "preset",
    "everyday",
    "no_fastest",
    "solver",
    "spread",
    "log",
    "data",
    "coordinator",
];
const REPLAY: &[&str] = &["demand", "effort", "breakdown_days"];
const PROMISES: &[&str] = &[
    "conditions",
    "policies",
    "reserve",
    "public_data",
    "own_work",
    "due_dates",
    "reports",
    "time_error",
    "overtime",
    "paid_overtime",
    "seeds",
    "warm_up",
    "round_hours",
    "prove_every",
    "no_plant_proofs",
    "bound",
    "service_level",
    "plant_change",
    "export",
];

const WORKLOADS: &[Workload] = &[
    Workload {
        name: "cluster",
        about: "Measure bookings, quotes and reads on three coordinators",
        value: None,
        options: &["clients", "seconds", "rate", "endpoints"],
        shared: CLUSTER,
    },
    on_cluster(
        "beside",
        "Compare bookings with etcd, or with and without the solver",
        &["clients", "seconds"],
    ),
    on_cluster(
        "overload",
        "Measure goodput at a multiple of the peak load",
        &["seconds", "yielding", "separate_cores"],
    ),
    on_cluster("soak", "Measure memory under a long, steady load", &["seconds"]),
    on_cluster("kills", "Measure failover when the leader is killed", &[]),
    on_cluster("year", "Measure snapshots and restarts with a year's bookings", &["seconds"]),
    on_cluster("ledger", "Measure statements and the month end", &["seconds", "booking_rate"]),
    on_cluster("todo", "Measure to-do lists", &["seconds"]),
    on_cluster("feeds", "Measure the latency and memory of event feeds", &[]),
    on_cluster("agents", "Measure reports from many plants' agents", &["seconds", "scale"]),
    on_cluster("failures", "Measure replanning after machines fail", &[]),
    on_cluster("rush", "Measure rush orders that move other work", &[]),
    on_cluster("late-quotes", "Check whether asking differently gets a late order a better date", &[]),
    on_cluster("baskets", "Measure the pricing of baskets", &[]),
    on_cluster("list", "Measure the planning and booking of an order list", &[]),
    on_cluster("long-lists", "Measure the refusal of oversized requests", &["baseline"]),
    on_cluster("drawing", "Measure large uploads", &["seconds", "baseline"]),
    on_cluster(
        "live",
        "Compare the live plan with an offline search",
        &["seconds", "backlog", "offline_seconds"],
    ),
    Workload {
        name: "own-orders",
        about: "Measure the planning of a large plant's own orders",
        value: Some("own-orders"),
        options: &[],
        shared: &[],
    },
    Workload {
        name: "replay",
        about: "Simulate weeks of orders, against first come, first served",
        value: Some("replay"),
        options: &["chart"],
        shared: REPLAY,
    },
    Workload {
        name: "promises",
        about: "Simulate weeks with wrong times, and count the promises kept",
        value: Some("replay"),
        options: PROMISES,
        shared: REPLAY,
    },
];

/// What the command line asks for.
#[derive(Debug)]
pub(crate) enum Invocation {
    Offline(Offline),
    Workload(Box<Args>),
}

struct Workload {
    name: &'static str,
    about: &'static str,
    /// The flag that receives its positional value.
    value: Option<&'static str>,
    options: &'static [&'static str],
    shared: &'static [&'static str],
}

const fn on_cluster(name: &'static str, about: &'static str, options: &'static [&'static str]) -> Workload {
    Workload { name, about, value: Some(name), options, shared: CLUSTER }
}

impl Workload {
    fn takes(&self, flag: &Arg) -> bool {
        let id = flag.get_id().as_str();
        flag.get_long() == self.value
            || [self.options, self.shared, COMMON].iter().any(|ids| ids.contains(&id))
    }

    fn command(&self, flags: &Command) -> Command {
        let args = flags.get_arguments().filter(|flag| self.takes(flag)).map(|flag| self.argument(flag));
        Command::new(self.name).about(self.about).args_override_self(true).args(args)
    }

    fn argument(&self, flag: &Arg) -> Arg {
        // Relations between flags are checked after the translation.
        let arg = flag.clone().group(Reset).requires(Reset).conflicts_with(Reset);

        if flag.get_long() == self.value {
            arg.long(None).required(true)
        } else {
            arg.required(flag.get_id() == "conditions")
        }
    }

    /// The command line in the form that [`Args`] reads.
    fn translate(&self, flags: &Command, given: &ArgMatches) -> Vec<OsString> {
        let mut words = vec![PROGRAM.into()];
        for flag in flags.get_arguments().filter(|flag| self.takes(flag)) {
            let id = flag.get_id().as_str();
            if given.value_source(id) != Some(ValueSource::CommandLine) {
                continue;
            }

            for value in given.get_raw(id).into_iter().flatten() {
                let mut word = OsString::from(format!("--{}", flag.get_long().unwrap_or(id)));
                if flag.get_action().takes_values() {
                    word.push("=");
                    word.push(value);
                }
                words.push(word);
            }
        }
        words
    }
}

fn grammar(flags: &Command) -> Command {
    Offline::augment_subcommands(Command::new(PROGRAM))
        .about("Load-test Millpool's solver and coordinators")
        .version(env!("CARGO_PKG_VERSION"))
        .max_term_width(110)
        .after_help(AFTER_HELP)
        .subcommands(WORKLOADS.iter().map(|workload| workload.command(flags)))
}

pub(crate) fn parse(words: Vec<OsString>) -> Result<Invocation, clap::Error> {
    let flags = Args::command();
    let has_subcommand = words.get(1).is_some_and(|word| !word.to_string_lossy().starts_with('-'));
    let matches = if has_subcommand {
        grammar(&flags).try_get_matches_from(words)?
    } else {
        match parse_flags(words) {
            Err(error) if error.kind() == ErrorKind::DisplayHelp => {
                grammar(&flags).try_get_matches_from([PROGRAM, "--help"])?
            }
            parsed => return parsed,
        }
    };

    for workload in WORKLOADS {
        if let Some(given) = matches.subcommand_matches(workload.name) {
            return parse_flags(workload.translate(&flags, given));
        }
    }
    Offline::from_arg_matches(&matches).map(Invocation::Offline)
}

fn parse_flags(words: Vec<OsString>) -> Result<Invocation, clap::Error> {
    Args::try_parse_from(words).map(Box::new).map(Invocation::Workload)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Result<String, ErrorKind> {
        let words = [PROGRAM].into_iter().chain(line.split_whitespace()).map(OsString::from).collect();
        parse(words).map(|invocation| format!("{invocation:?}")).map_err(|error| error.kind())
    }

    #[test]
    fn a_subcommand_means_the_same_as_its_released_flags() {
        for (subcommand, flags) in [
            ("cluster", ""),
            ("cluster --clients 2,8 --spread --json -", "--clients 2,8 --spread --json -"),
            ("agents --scale 10 300", "--agents 300 --scale 10"),
            ("beside etcd", "--beside etcd"),
            ("long-lists 20000 --baseline old", "--long-lists 20000 --baseline old"),
            ("promises 2 --conditions exact,shop --seeds 3", "--replay 2 --conditions exact,shop --seeds 3"),
        ] {
            assert_eq!(parsed(subcommand).unwrap(), parsed(flags).unwrap());
        }
    }

    #[test]
    fn a_subcommand_refuses_what_it_cannot_use() {
        for (line, kind) in [
            ("replay 1 --clients 4", ErrorKind::UnknownArgument),
            ("promises 1", ErrorKind::MissingRequiredArgument),
            ("kills 0", ErrorKind::ValueValidation),
            ("generate a.json --machines 4", ErrorKind::ValueValidation),
            ("cluster --endpoints a:1 --preset", ErrorKind::ArgumentConflict),
        ] {
            assert_eq!(parsed(line), Err(kind), "{line}");
        }
    }

    #[test]
    fn every_flag_belongs_to_a_subcommand() {
        let flags = Args::command();

        grammar(&flags).debug_assert();
        for flag in flags.get_arguments() {
            assert!(WORKLOADS.iter().any(|workload| workload.takes(flag)), "{}", flag.get_id());
        }
    }
}
