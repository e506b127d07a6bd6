//! The load generator's runs in miniature, each against a cluster of its own: a new rule of the coordinator must not leave a figure
//! without the command that repeats it. Nothing is timed here, so a target may be missed.
//!
//! Not here, as they take half a minute at the least: `beside`, `overload` and `soak`.

#![allow(clippy::unwrap_used)]

use std::process::Command;

/// Runs it to its end, where it has to tell of something.
fn tells(line: &str, expected: &str) {
    let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
    // At idle priority, the optimiser would wait for the other tests.
    load.env("MILLPOOL_SOLVER_PRIORITY", "normal");
    let ended = load.args(line.split(' ')).output().unwrap();
    let (table, said) = (String::from_utf8_lossy(&ended.stdout), String::from_utf8_lossy(&ended.stderr));
    assert!(matches!(ended.status.code(), Some(0 | 1)), "{}: {said}", ended.status);
    assert!(table.contains(expected), "{table}");
}

/// The JSON that a subcommand prints in place of its table.
fn json_of(line: &str) -> serde_json::Value {
    let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
    let ended = load.args(line.split(' ')).args(["--json", "-"]).output().unwrap();

    assert!(matches!(ended.status.code(), Some(0 | 1)), "{}", String::from_utf8_lossy(&ended.stderr));
    serde_json::from_slice(&ended.stdout).unwrap()
}

#[test]
fn the_solver_is_measured_on_the_alliance_that_generate_writes() {
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("alliance.json");
    let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
    assert!(load.args(["generate", "--machines", "12"]).arg(&file).output().unwrap().status.success());
    let instance = millpool_solver::read_json(&std::fs::read_to_string(file).unwrap()).unwrap();

    let rows = json_of("solver --machines 5,12 --seconds 1");

    assert_eq!(rows[0]["machines"], 5);
    assert_eq!(rows[1]["orders"], instance.jobs.len());
    assert!(rows[1]["bound_fen"].as_i64().unwrap() <= rows[1]["cost_fen"].as_i64().unwrap(), "{rows}");
}

#[test]
fn a_cluster_is_measured_as_json() {
    let results = json_of("cluster --clients 2 --seconds 1 --machines 23 --solver off");

    assert_eq!(results["measurements"][0]["clients"], 2);
}

#[test]
fn bookings_are_watched_quoted_and_read() {
    tells("cluster --clients 2 --rate 50 --seconds 1 --solver off", "booking response to watch event");
}

#[test]
fn everyday_orders_are_booked_among_own_orders() {
    let results = json_of("cluster --everyday --clients 2 --seconds 2 --solver off");
    let booked = &results["measurements"][0];

    assert!(booked["count"].as_u64().unwrap() > 0);
    assert_eq!(booked["refused"], serde_json::json!({}));
}

#[test]
fn more_plants_report_than_one_member_may_have() {
    tells("agents 101 --seconds 1 --solver off", "all of them applied");
}

#[test]
fn a_year_is_settled() {
    tells("ledger 1000 --seconds 1 --solver off", "closing a month");
}

#[test]
fn a_list_is_booked() {
    tells("list 20 --machines 23 --solver off", "20 orders, shuffled");
}

#[test]
fn a_machine_fails() {
    tells("failures 1 --solver off", "machine failure to dispatch lists");
}

#[test]
fn a_leader_is_killed() {
    tells("kills 1 --solver off", "1 leaders killed");
}

/// The export of this many orders takes several messages.
#[test]
fn the_live_problem_is_exported_and_solved_offline() {
    tells(
        "live 5 --backlog 250 --seconds 1 --offline-seconds 1 --solver off",
        "live plan cost above the offline search's",
    );
}

#[test]
fn a_replay_repeats_and_stays_within_its_bounds() {
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR"));
    let (json, chart) = (folder.join("replay.json"), folder.join("replay.svg"));
    let [first, second] = [(); 2].map(|()| {
        let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
        load.args("replay 1 --machines 23 --demand 25 --effort 100".split(' '));
        let ended = load.arg("--json").arg(&json).arg("--chart").arg(&chart).output().unwrap();
        assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
        serde_json::from_slice::<serde_json::Value>(&std::fs::read(&json).unwrap()).unwrap()
    });
    assert_eq!(first, second);
    let level = &first[0];
    let of = |series: &str, measure: &str| level[series][measure].as_f64().unwrap();
    assert!(level["breakdowns"].as_u64() > Some(0), "{level}");
    for policy in ["first_come", "millpool"] {
        assert!(of(policy, "utilisation") > level["own_work"].as_f64().unwrap() + 5.0, "{level}");
        assert!(of(policy, "utilisation") <= of("bound", "utilisation"), "{level}");
        assert!(of(policy, "accepted") <= of("bound", "accepted"), "{level}");
        assert!(of(policy, "promises_kept") > 80.0, "{level}");
    }
    assert!(0.0 < of("bound", "cost") && of("bound", "cost") <= of("millpool", "cost"), "{level}");
    assert!(std::fs::read_to_string(chart).unwrap().contains("Simulation: 1-week replay"));
}

#[test]
fn wrong_times_break_flat_promises_and_reserves_keep_more() {
    let json = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("promises.json");
    let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
    load.args("promises 1 --machines 23 --demand 25 --effort 20 --round-hours 12 --prove-every 0".split(' '));
    load.args("--conditions exact,shop --policies first-come,millpool --json".split(' '));
    let ended = load.arg(&json).output().unwrap();
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
    let rows: serde_json::Value = serde_json::from_slice(&std::fs::read(&json).unwrap()).unwrap();
    let broken =
        [0, 1, 2, 3].map(|row| rows[row]["accepted"].as_i64().unwrap() - rows[row]["kept"].as_i64().unwrap());
    assert_eq!(broken[..2], [0, 0], "{rows}");
    assert!(broken[3] < broken[2], "{rows}");
}

/// The rows of a small replay with heavy tails and frequent breakdowns.
fn disturbed_replay(file: &str, flags: &str) -> Vec<serde_json::Value> {
    let json = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(file);
    let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
    load.args("promises 1 --machines 23 --effort 20 --round-hours 12 --prove-every 0".split(' '));
    load.args("--conditions student-t --breakdown-days 5".split(' ')).args(flags.split(' '));
    let ended = load.arg("--json").arg(&json).output().unwrap();
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
    serde_json::from_slice(&std::fs::read(&json).unwrap()).unwrap()
}

#[test]
fn both_policies_buy_overtime_at_a_similar_lead_time() {
    let rows =
        disturbed_replay("overtime.json", "--demand 20 --paid-overtime on --policies millpool,matched");
    let [millpool, matched] = [&rows[0], &rows[1]].map(|row| {
        assert_eq!(row["lots_completed"], row["lots"], "{row}");
        assert!(row["bought_overtime"]["premium_fen"].as_i64() > Some(0), "{row}");
        row["promised_lead_s"].as_f64().unwrap() / row["accepted"].as_f64().unwrap()
    });
    assert!((matched / millpool - 1.0).abs() < 0.05, "{rows:?}");
}

#[test]
fn own_orders_continue_through_breakdowns_and_overtime() {
    let flags = "--demand 10 --paid-overtime on --policies reserves --own-work orders";
    let row = &disturbed_replay("own-overtime.json", flags)[0];
    assert_eq!(row["lots_completed"], row["lots"], "{row}");
    assert!(2 * row["own_on_time"].as_i64().unwrap() > row["own_orders"].as_i64().unwrap(), "{row}");
}

#[test]
fn orders_are_quoted_with_overtime_on_offer() {
    tells("cluster --clients 1 --machines 23 --offer-overtime --seconds 1 --solver off", "quote");
}

/// The replay itself fails if a machine does two jobs at once, or if the state machine refuses one of the planner's commands.
#[test]
fn own_orders_take_back_less_time_than_blocks_and_stay_on_time() {
    let json = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("own-work.json");
    let mut load = Command::new(env!("CARGO_BIN_EXE_millpool-load"));
    load.args("promises 1 --machines 23 --demand 15 --effort 20 --round-hours 12 --prove-every 0".split(' '));
    load.args("--conditions errors --policies millpool --own-work blocks,orders --json".split(' '));
    let ended = load.arg(&json).output().unwrap();
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
    let rows: serde_json::Value = serde_json::from_slice(&std::fs::read(&json).unwrap()).unwrap();
    let of = |row: usize, measure: &str| rows[row][measure].as_i64().unwrap();
    assert!(of(1, "taken_back") < of(0, "taken_back"), "{rows}");
    assert!(of(1, "own_orders") > 100 && of(1, "own_on_time") * 10 > of(1, "own_orders") * 8, "{rows}");
    assert_eq!(of(1, "lots_completed"), of(1, "lots"), "{rows}");
}

#[test]
fn a_large_plant_plans_its_own_orders() {
    tells("own-orders 20 --machines 23", "quote among 200 own operations");
}
