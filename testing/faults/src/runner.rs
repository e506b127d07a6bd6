//! Runs scenarios one after another, and prints their results.

use crate::args::Args;
use crate::check::Broken;
use crate::scenarios::{ROLLING_UPGRADE, SCENARIOS, Scenario};
use crate::stage::{self, Account, Run};
use crate::{exit, machine};
use anyhow::{Context as _, ensure};
use std::path::Path;
use std::time::{Duration, Instant};

/// Maximum number of violations printed for one scenario.
const SHOWN_MAX: usize = 12;

/// Runs the scenarios that `--only` selects, and returns the exit code.
pub(crate) async fn run_all(args: &Args, folder: &Path) -> anyhow::Result<u8> {
    let only = args.only.as_deref().unwrap_or_default();
    let chosen: Vec<&Scenario> =
        SCENARIOS.iter().filter(|scenario| scenario.name.starts_with(only)).collect();
    let names: Vec<&str> = SCENARIOS.iter().map(|scenario| scenario.name).collect();
    ensure!(!chosen.is_empty(), "--only is {only:?}; accepted: the beginning of one of {}", names.join(", "));
    ensure!(!folder.exists(), "{} exists; name a new folder with --data", folder.display());

    let mut codes = Vec::new();
    for scenario in chosen {
        if scenario.name == ROLLING_UPGRADE && args.former.is_none() && args.only.is_none() {
            println!("{ROLLING_UPGRADE} is skipped, because --former is not given");
            continue;
        }
        codes.push(run_one(scenario, args, &folder.join(scenario.name)).await);
    }

    // This fails, as intended, if a scenario has kept its data.
    let _ = std::fs::remove_dir(folder);

    // A violation outranks a scenario that could not be run.
    Ok(if codes.contains(&exit::BROKEN) { exit::BROKEN } else { codes.into_iter().max().unwrap_or_default() })
}

/// Runs one scenario, prints its result, and returns its exit code.
async fn run_one(scenario: &Scenario, args: &Args, folder: &Path) -> u8 {
    println!("{}: {}", scenario.name, scenario.does);
    let began = Instant::now();
    let outcome = play(scenario, args, folder).await;
    let took = began.elapsed().as_secs_f64();

    let code = match outcome {
        Ok(account) => {
            print_result(&account);
            let held = account.verdict.faults.is_empty();
            println!("{} {} ({took:.0} s)", scenario.name, if held { "held" } else { "BROKE" });
            if held { exit::HELD } else { exit::BROKEN }
        }
        Err(error) if error.is::<Broken>() => {
            println!("  BROKEN  {error:#}\n{} BROKE ({took:.0} s)", scenario.name);
            exit::BROKEN
        }
        Err(error) => {
            eprintln!("millpool-faults: {} could not be run: {error:#}", scenario.name);
            exit::FAILED
        }
    };

    if code == exit::HELD && !args.keep {
        // A leftover folder is harmless.
        let _ = std::fs::remove_dir_all(folder);
    } else if folder.exists() {
        println!("  storage and logs are kept in {}", folder.display());
    }
    code
}

async fn play(scenario: &Scenario, args: &Args, folder: &Path) -> anyhow::Result<Account> {
    machine::require(scenario.prerequisites)?;
    std::fs::create_dir_all(folder).with_context(|| format!("creating {}", folder.display()))?;

    let rounds = args.rounds.unwrap_or(scenario.rounds);
    let run = Run { args: args.clone(), rounds, bin_dir: stage::binaries()?, folder: folder.to_owned() };
    (scenario.play)(&run).await
}

fn print_result(account: &Account) {
    let verdict = &account.verdict;
    if account.answered_max.is_zero() {
        println!("  {} faults", account.faults);
    } else {
        println!(
            "  {} faults: at most {} without a booking; {} from the end of a fault to a booking, {} until all nodes caught \
             up; then at most {} without a booking",
            account.faults,
            seconds(account.unanswered_max),
            seconds(account.answered_max),
            seconds(account.level_max),
            seconds(account.pause_max)
        );
    }
    println!(
        "  {} bookings acknowledged, {} refused, {} in doubt at first; {} retried, {} present at the end",
        verdict.acknowledged, verdict.refused, verdict.in_doubt_at_first, verdict.repeated, verdict.bookings
    );

    for note in &account.notes {
        println!("  {note}");
    }
    for fault in verdict.faults.iter().take(SHOWN_MAX) {
        println!("  BROKEN  {fault}");
    }
    if verdict.faults.len() > SHOWN_MAX {
        println!("  {} broken rules, of which {SHOWN_MAX} are shown", verdict.faults.len());
    }
}

fn seconds(time: Duration) -> String {
    format!("{:.2} s", time.as_secs_f64())
}
