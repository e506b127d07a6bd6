//! The load generator's runs in miniature, each against a cluster of its own: a new rule of the coordinator must not leave a figure
//! without the command that repeats it. Nothing is timed here, so a target may be missed.
//!
//! Not here, as they take half a minute at the least: `--beside`, `--overload`, `--year` and `--soak`.

#![allow(clippy::unwrap_used)]

use std::process::Command;

/// Runs it to its end, where it has to tell of something.
fn tells(flags: &str, expected: &str) {
    let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
    let ended = load.args(["--seconds", "1", "--solver", "off"]).args(flags.split(' ')).output().unwrap();
    let (table, said) = (String::from_utf8_lossy(&ended.stdout), String::from_utf8_lossy(&ended.stderr));
    assert!(matches!(ended.status.code(), Some(0 | 1)), "{}: {said}", ended.status);
    assert!(table.contains(expected), "{table}");
}

#[test]
fn bookings_are_watched_quoted_and_read() {
    tells("--clients 2 --rate 50", "booking response to watch event");
}

#[test]
fn more_plants_report_than_one_member_may_have() {
    tells("--agents 101", "all of them applied");
}

#[test]
fn a_year_is_settled() {
    tells("--ledger 1000", "closing a month");
}

#[test]
fn a_machine_fails() {
    tells("--failures 1", "machine failure to dispatch lists");
}

#[test]
fn a_leader_is_killed() {
    tells("--kills 1", "1 leaders killed");
}
