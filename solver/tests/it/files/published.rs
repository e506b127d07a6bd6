//! Instances in the forms in which they are published and exported.
#![allow(clippy::unwrap_used)]

use millpool_solver::{
    Instance, JobShopFile, Layout, Plan, Solution, read_instance, read_json, solve, verify,
};
use serde_json::{Value, json};

use super::{ALLIANCE, run};

const FLEXIBLE: &str = "2 3 1\n3 1 1 3 1 2 0 1 3 2\n3 1 3 4 1 1 2 1 2 5\n";
pub const OR_LIBRARY: &str = " +++++\n\n instance two\n\n +++++\n A 2x3 instance (Table 1, instance 2)\n 2 3\n \
    0 3 1 0 2 2\n 2 4 0 2 1 5\n +++++ EOF +++++\n";
pub const TAILLARD: &str = "Nb of jobs, Nb of Machines, Time seed, Machine seed, Upper bound, Lower bound\n\
    2 3 123 456 11 11\nTimes\n3 0 2\n4 2 5\nMachines\n1 2 3\n3 1 2\n";

fn solved(instance: &Instance) -> Solution {
    solve(instance, &crate::common::counted(300), |_| ()).unwrap()
}

#[test]
fn every_layout_gives_the_same_shop() {
    let want = read_instance("shop", FLEXIBLE).unwrap();
    assert_eq!((solved(&want).cost, solved(&want).bound), (11, 11));
    for (text, first_machine) in [
        (OR_LIBRARY, "0"),
        (TAILLARD, "1"),
        ("2 3\n3 1 0 3 1 1 0 1 2 2\n3 1 2 4 1 0 2 1 1 5\n", "0"),
        ("2 3 1,0\n3 1 1 3.0 1 2 0.0\n1 3 2 3 1 3 4 1 1 2 1 2 5", "1"),
        ("#+++\n# 7 7\n2 3 # size\n0 3 1 0 2 2\n\n2 4 0 2 1 5\n", "0"),
        ("2 jobs on 3 machines\n2 3\n1 3 2 0 3 2\n3 4 1 2 2 5\n", "1"),
        ("2 3\n0 3 1 0 2 2 -1 -1\n2 4 0 2 1 5 -1 -1\n", "0"),
        ("2 3\n0 3 1 0\n2 2\n2 4 0 2\n1 5\n", "0"),
        ("2 3\n3 0 2\n4 2 5\n1 2 3\n3 1 2\n", "1"),
        ("2 3\n3 0 2\n4 2 5\n0 1 2\n2 0 1\n", "0"),
    ] {
        let windows = format!("{}\u{1a}", text.replace('\n', "\r\n"));
        for text in [text, &windows, &text.replace('\n', "\r"), &text.replace(' ', "\t")] {
            let read = read_instance("shop", text).unwrap_or_else(|error| panic!("{text:?}: {error}"));
            assert_eq!((&read.jobs, &*read.shop.machines[0].id), (&want.jobs, first_machine), "{text:?}");
        }
    }
}

#[test]
fn damaged_text_is_refused_and_not_read_as_another_layout() {
    for (text, want) in [
        ("2 3\n0 3 1 0 2 2\n", "line 2: the file ends where job 2 should be"),
        ("2 3\n0 3 1 0 2 2\n2 4 0 2 1\n", "line 3: job 2 has 5 numbers"),
        ("2 3\n0 3 1 0 2 2\n2 4 0 2\n", "line 3: the job has 2 operations, expected 3"),
        (
            "2 3\n0 3 1 0 2 2\n3 4 0 2 1 5\n",
            "line 3: operation 1 of job 2: a machine is 3, expected 0 to 2, because line 2",
        ),
        ("2 3\n0 3 1 0 2 2\nx 4 0 2 1 5\n", "line 3: operation 1 of job 2: a machine is \"x\""),
        ("2 3\n0 3 1 0 2 2\n2 4.5 0 2 1 5\n", "line 3: operation 1 of job 2: a duration is 4.5"),
        ("1 3\n0 3 1 0 2 2\n2 4 0 2 1 5\n", "line 3: \"2\" follows the last job"),
        ("2 x\n0 3 1 0 2 2\n", "line 1: the number of machines is \"x\""),
        ("2 2\n1 1 1 5\n2 1 1 3\n", "line 3: the file ends where operation 2 of job 2"),
        ("1 2\n1 2 1 5 1 6\n", "line 2: operation 1 of job 1 lists machine 1 twice"),
        ("2 3\n3 0 2\n4 2\n1 2 3\n3 1 2\n", "line 3: it has 2 numbers, expected 3"),
        ("2 2\nprocessing times :\n1 2\n3 4\n", "line 2: \"processing\" stands where"),
        ("1 2\n1 1 0 5\n", "line 1: the numbers fit two layouts"),
        ("job,machine\n1,2\n", "line 1: expected a JSON object"),
        (&TAILLARD.repeat(2), "line 10: a second instance"),
    ] {
        let error = read_instance("bad", text).expect_err(text).to_string();
        assert!(error.starts_with(want), "{text:?}: {error}");
    }
}

#[test]
fn a_given_layout_settles_an_ambiguous_text() {
    let file = JobShopFile::new("1 2\n1 1 0 5\n").unwrap();
    let makespan = |layout| solved(&file.read(0, "shop", Some(layout)).unwrap()).cost;
    assert_eq!([Layout::Flexible, Layout::JobShop].map(makespan), [5, 6]);
}

#[test]
fn the_command_picks_from_a_collection_in_utf_16() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let text = format!("\u{feff}{OR_LIBRARY}instance one\n1 1\n0 7\n");
    std::fs::write(&file, text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>()).unwrap();
    let path = file.path().to_str().unwrap();
    let (_, stdout, stderr) = run(&[path, "--iterations", "1000"]);
    assert!(
        stdout.contains("\"objective\":11,") && stderr.contains("two, one; solving the first"),
        "{stderr}"
    );
    assert!(run(&[path, "--pick", "one", "--iterations", "1000"]).1.contains("\"objective\":7,"));
    assert_eq!(run(&[path, "--pick", "three"]).0, Some(3));
}

#[test]
fn every_number_may_be_a_whole_decimal() {
    fn to_floats(value: &mut Value) {
        match value {
            Value::Number(number) => *value = number.as_f64().into(),
            Value::Array(items) => items.iter_mut().for_each(to_floats),
            Value::Object(fields) => fields.values_mut().for_each(to_floats),
            _ => {}
        }
    }
    let mut value: Value = serde_json::from_str(ALLIANCE).unwrap();
    to_floats(&mut value);
    assert_eq!(read_instance("x", &value.to_string()).unwrap(), read_json(ALLIANCE).unwrap());
    value["jobs"][3]["due"] = json!(60.5);
    let text = value.to_string();
    let error = read_json(&text).unwrap_err();
    assert_eq!(error.place, format!("line 1 column {}", text.find("60.5").unwrap() + 4));
    assert_eq!(error.reason, "jobs[3].due: invalid type: floating point `60.5`, expected a whole number");
}

/// One job of one operation. The machine is open from 6 to 22 on three days, and its operator from 8 to 16.
fn shop(duration: i64, splittable: bool, operator_during: Option<&str>) -> Value {
    let needs = Vec::from_iter(operator_during.map(|during| json!({"resource": 0, "during": during})));
    json!({
        "format": "alliance-instance/1", "name": "shop", "tick_seconds": 3600, "horizon": 72,
        "plants": ["hall"], "transport": [[0]], "transport_cost": [[0]], "setup": [[0, 0], [10, 0]],
        "machines": [{"id": "m", "plant": 0, "open": [[6, 22], [30, 46], [54, 70]], "setup_cost_per_tick": 0}],
        "resources": [{"id": "operator", "open": [[8, 16], [32, 40], [56, 64]]}],
        "jobs": [{"id": "j", "release": 0, "due": 0, "tardiness_weight": 1, "rejection_cost": 1000, "ops": [{
            "family": 0, "splittable": splittable, "needs": needs,
            "modes": [{"machine": 0, "duration": duration, "cost": 0}]}]}],
    })
}

fn with_changeover(mut shop: Value) -> Value {
    shop["machines"][0]["initial_family"] = json!(1);
    shop
}

fn with(mut shop: Value, job_field: &str, value: i64) -> Value {
    shop["jobs"][0][job_field] = json!(value);
    shop
}

#[test]
fn pauses_and_zero_durations_give_the_right_times() {
    for (shop, want) in [
        (shop(12, true, Some("occupation")), (8, 36)),
        (shop(12, true, Some("setup")), (6, 18)),
        (with_changeover(shop(12, true, Some("occupation"))), (8, 62)),
        (with_changeover(shop(12, true, Some("setup"))), (8, 46)),
        (shop(0, false, None), (6, 6)),
        (with_changeover(shop(0, false, None)), (6, 16)),
    ] {
        let a = solved(&read_json(&shop.to_string()).unwrap()).plan.assignments[0];
        assert_eq!((a.start, a.end), want, "{shop}");
    }
}

#[test]
fn an_overdue_job_is_late_from_its_due_date() {
    let dir = tempfile::tempdir().unwrap();
    let [file, csv] = ["shop.json", "plan.csv"].map(|name| dir.path().join(name).display().to_string());
    std::fs::write(&file, with(with(shop(5, false, None), "due", -4), "release", -30).to_string()).unwrap();
    let (_, stdout, stderr) = run(&[&file, "--iterations", "10", "--csv", &csv, "--explain", "j"]);
    assert!(
        stdout.contains("\"objective\":15,") && stdout.contains("due on day 0, 20:00"),
        "{stdout}{stderr}"
    );
    assert!(std::fs::read_to_string(csv).unwrap().ends_with(",-4,15\r\n"));
}

#[test]
fn a_job_that_fits_nowhere_is_rejected_with_its_reason() {
    let dir = tempfile::tempdir().unwrap();
    let [file, out] = ["shop.json", "plan.json"].map(|name| dir.path().join(name).display().to_string());
    for (shop, want) in [
        (shop(17, false, None), "ops[0] takes at least 17 ticks and fits no open window"),
        (shop(999, true, None), "does not fit the open windows"),
        (shop(9, false, Some("occupation")), "within the hours of operator"),
        (with_changeover(shop(9, false, None)), "with changeovers, ops[0] takes at least 19 ticks"),
        (with(shop(5, false, None), "release", 99), "ready, at tick 99"),
        (with(shop(5, false, None), "deadline", -1), "before tick 11, and its deadline is -1"),
    ] {
        std::fs::write(&file, shop.to_string()).unwrap();
        let (code, stdout, stderr) = run(&[&file, "--iterations", "10", "--out", &out]);
        assert_eq!(code, Some(0), "{stderr}");
        let plan = std::fs::read_to_string(&out).unwrap();
        for text in [&stdout, &plan] {
            let value: Value = serde_json::from_str(text).unwrap();
            assert!(value["rejection_reasons"]["j"].as_str().unwrap().contains(want), "{text}");
        }
        let instance = read_json(&shop.to_string()).unwrap();
        assert_eq!(verify(&instance, &Plan::read_json(&instance, &plan).unwrap()).unwrap().total(), 1000);
    }
}
