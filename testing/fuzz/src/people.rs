//! Fuzz targets for user input: flags, JSON and TOML orders, coordinator settings and solver instances.

use crate::folder;
use crate::sample::{START_S, Sample, sample};
use clap::Parser as _;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use millpool_alliance::Command;
use millpool_cli::json;
use millpool_proto::v1;
use millpool_scheduler_server::config::{Config, Flags};
use millpool_scheduler_store::wire::registry;
use millpool_solver::{self as solver, Options, Plan, SolveError};
use millpool_tables::values::{self, Clock, Stretch, When};
use std::time::Duration;

fn clock() -> Clock {
    let now = Timestamp::from_second(START_S).expect("a time");
    Clock { now, zone: TimeZone::UTC }
}

/// A word of a command line, read as everything that it might be.
pub fn written(input: &[u8]) {
    let Ok(text) = std::str::from_utf8(input) else { return };
    let clock = clock();
    drop(values::duration_s(text));
    drop(values::mass_g(text));
    drop(values::tolerance_um(text));
    drop(values::size(text));
    drop(values::workpiece(text));
    drop(values::money_fen(text));
    drop(values::month(text));
    drop(values::percent_bp(text));
    drop(values::class(text));
    drop(values::role(text));
    drop(values::shift(text));
    drop(millpool_cli::read_operation(text));
    drop(millpool_cli::read_own_step(text));
    drop(When::read(text).map(|when| when.resolve_s(&clock)));
    drop(Stretch::read(text).map(|stretch| stretch.resolve_after_s(clock.now_s(), &clock)));
}

/// Each of them as it is meant.
pub fn words() -> Vec<Vec<u8>> {
    [
        "1h30m",
        "3kg",
        "20um",
        "200x120x60",
        "1200.50",
        "2027年1月",
        "2.5%",
        "five-axis",
        "buyer",
        "mon-fri 06:00-22:00",
        "five-axis family=F1 setup=20m run=6m tol=20 axes=5 cert=AS9100 splittable",
        "+5d",
        "fri 17:00",
        "2026-11-28T08:00:00+08:00",
        "now..+7d",
    ]
    .map(Into::into)
    .into()
}

/// A message as JSON: what is read can be shown, and read again.
pub fn message(input: &[u8]) {
    let Ok(value) = serde_json::from_slice::<serde_json::Value>(input) else { return };
    fn again<M: prost::Message + Default + PartialEq + std::fmt::Debug>(
        name: &str,
        value: serde_json::Value,
    ) {
        let Ok(read) = json::read::<M>(name, value, &clock()) else { return };
        let shown = json::show(name, &read).expect("what was read can be shown");
        let again = json::read::<M>(name, shown, &clock()).expect("what was shown can be read");
        assert_eq!(again, read, "a {name} is another one after it was shown and read");
    }
    again::<v1::Order>("Order", value.clone());
    again::<v1::Machine>("Machine", value.clone());
    again::<v1::Offer>("Offer", value.clone());
    again::<v1::Policy>("Policy", value);
}

/// Messages of each kind as they are shown, and an order as people write it.
pub fn messages() -> Vec<Vec<u8>> {
    let Sample { state, entries, requests } = sample();
    let orders = requests.iter().flat_map(|r| &r.order).map(|order| json::show("Order", order));
    let registered = entries.iter().filter_map(|entry| match &entry.command {
        Command::PutMachine { machine, .. } => Some(json::show("Machine", &registry::machine(machine))),
        Command::CreateOffer(offer) => Some(json::show("Offer", &registry::offer(offer))),
        _ => None,
    });
    let shown = orders.chain(registered).chain([json::show("Policy", &registry::policy(state.policy()))]);
    let mut seeds: Vec<Vec<u8>> = shown.map(|value| value.expect("a message").to_string().into()).collect();
    let by_hand = r#"{"quantity": 3, "material": "steel", "size": "200x120x60", "mass_g": "3kg", "due_s": "+5d",
        "route": [{"class": "five-axis", "setup_family": "F1", "setup_s": "20m", "run_s_per_piece": 360}]}"#;
    seeds.push(by_hand.into());
    seeds
}

/// A coordinator's settings.
pub fn config(input: &[u8]) {
    let folder = folder();
    let file = folder.path().join("scheduler.toml");
    std::fs::write(&file, input).expect("a file in a folder of our own");
    let flags = Flags::try_parse_from(["millpool-scheduler".as_ref(), "--config".as_ref(), file.as_os_str()]);
    drop(Config::load(flags.expect("flags that there are")));
}

/// The settings that are shipped as an example, the same with those that it only mentions, and those of a developer.
pub fn configs() -> Vec<Vec<u8>> {
    let example = include_str!("../../../deploy/scheduler.toml");
    let is_setting = |line: &&str| line.split_once(" = ").is_some_and(|(name, _)| !name.contains(' '));
    let all: Vec<&str> =
        example.lines().map(|line| line.trim_start_matches("# ")).filter(is_setting).collect();
    let developer = "single = true\ninsecure_dev = true\nnode_id = 4\ncluster_id = 'file'\n";
    [example, &all.join("\n"), developer].map(Into::into).into()
}

/// Largest problem that is solved, too, bytes.
const SOLVED_BYTES_MAX: usize = 4096;
/// Its machines at most: a few bytes declare a million, and to draw those takes seconds.
const SOLVED_MACHINES_MAX: usize = 4096;
/// Tries of the search for it, counted so that a finding repeats. The integer master, which goes by the clock, is not asked.
const TRIES: u64 = 20;
/// How long a job shop is worked at: the proof of its bound would take seconds, however few the tries are.
const SHOP_TIME: Duration = Duration::from_millis(5);

/// A problem as JSON and, after a zero byte, a plan to begin with: what is read is the same after it was written and read
/// again, and a small problem is solved.
pub fn instance(input: &[u8]) {
    let Ok(text) = std::str::from_utf8(input) else { return };
    let (problem, hint) = text.split_once('\0').unwrap_or((text, ""));
    let Ok(read) = solver::read_json(problem) else { return };
    let again = solver::read_json(&solver::write_json(&read)).expect("what was read can be written");
    assert_eq!(solver::write_json(&again), solver::write_json(&read));
    let hint = Plan::read_json(&read, hint).ok();
    if let Some(hint) = &hint {
        assert_eq!(Plan::read_json(&read, &hint.write_json(&read)).as_ref(), Ok(hint));
        drop(solver::verify(&read, hint));
    }
    solved(&read, problem.len(), Options { incumbent: hint, ..Options::default() });
}

/// Job shop text in any layout: a small one is solved.
pub fn fjs(input: &[u8]) {
    let Ok(text) = std::str::from_utf8(input) else { return };
    let Ok(file) = solver::JobShopFile::new(text) else { return };
    let last = file.names().len() - 1;
    for layout in [solver::Layout::Flexible, solver::Layout::JobShop, solver::Layout::Taillard] {
        drop(file.read(last, "fuzz", Some(layout)));
    }
    let Ok(read) = file.read(0, "fuzz", None) else { return };
    solved(&read, input.len(), Options { time_limit: SHOP_TIME, ..Options::default() });
}

/// A plan that keeps the rules and can be drawn; none where the problem is too large, or the solver says why there is none.
fn solved(instance: &solver::Instance, bytes: usize, options: Options) -> Option<Plan> {
    if bytes > SOLVED_BYTES_MAX || instance.shop.machines.len() > SOLVED_MACHINES_MAX {
        return None;
    }
    let options = Options { iterations: Some(TRIES), ..options };
    let plan = match solver::solve(instance, &options, |_| ()) {
        Ok(solution) => solution.plan,
        Err(SolveError::Malformed(_) | SolveError::Unkeepable { .. }) => return None,
        Err(error @ (SolveError::Broken(_) | SolveError::Cancelled { .. })) => panic!("{error}"),
    };
    solver::verify(instance, &plan).expect("the plan keeps the rules");
    drop(solver::gantt(instance, &plan));
    Some(plan)
}

/// A small problem with every field that there is, alone and with its plan, and one of the solver's own tests.
pub fn instances() -> Vec<Vec<u8>> {
    let small = include_str!("../seeds/every-field.json");
    let read = solver::read_json(small).expect("a problem");
    let plan = solved(&read, small.len(), Options::default()).expect("a small one that has a plan");
    let hinted = format!("{small}\0{}", plan.write_json(&read));
    let decimals = small.replace("0,", "0.0,");
    [small, &hinted, &decimals, include_str!("../../../solver/tests/data/six-machines.json")]
        .map(Into::into)
        .into()
}

/// A generated job shop, and a tiny one in each layout.
pub fn shops() -> Vec<Vec<u8>> {
    let tiny = b"2 2 1\n2 1 1 5 2 1 3 2 4\n1 2 1 2 2 3\n".to_vec();
    let collection =
        b"# two\ninstance a\n2 2\n0 3 1 0\n1 2.0 0 4\n+++\ninstance b\n1 1\n0 7 -1 -1\n".to_vec();
    let taillard = b"Nb of jobs\n2 2 1 1 7 7\nTimes\n3 2\n2 4\nMachines\n1 2\n2 1\n".to_vec();
    let assembly = b"3 2 2\n0 2\n1 2\n1 0 2\n2 0 3 1 1\n1 1 4\n".to_vec();
    let generated = include_bytes!("../../../solver/tests/data/ten-jobs.fjs").to_vec();
    vec![generated, tiny, collection, taillard, assembly]
}
