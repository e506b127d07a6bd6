//! Pieces and minimum waits through the public interface, on cases small enough to work out by hand.

use millpool_solver::{Cost, Instance, Lines, Malformed, Plan, place, read_json, solve, verify, write_json};
use serde_json::{Value, json};

/// One machine, on which a changeover to the other family takes a tick, and promised jobs with these operations.
fn read(open: Value, jobs: &[Value]) -> Result<Instance, Malformed> {
    let job = |(j, ops): (usize, &Value)| json!({"id": format!("J{j}"), "release": 0, "due": 0, "tardiness_weight": 1, "ops": ops});
    let instance = json!({
        "format": "alliance-instance/1", "name": "pieces", "tick_seconds": 60, "horizon": 100,
        "plants": ["P"], "transport": [[0]], "transport_cost": [[0]], "setup": [[0, 1], [1, 0]],
        "machines": [{"id": "M", "plant": 0, "open": open, "setup_cost_per_tick": 0}],
        "jobs": jobs.iter().enumerate().map(job).collect::<Vec<_>>(),
    });
    read_json(&instance.to_string())
}

fn op(family: usize, duration: i64, pieces: Value, wait: i64) -> Value {
    let mode = json!({"machine": 0, "duration": duration, "cost": 0, "pieces": pieces});
    json!({"family": family, "splittable": true, "wait": wait, "modes": [mode]})
}

fn spans(plan: &Plan) -> Vec<(i64, i64)> {
    plan.assignments.iter().map(|a| (a.start, a.end)).collect()
}

#[test]
fn a_plan_keeps_pieces_whole_and_waits_between_operations() {
    let pieces = json!({"count": 3, "each": 150, "per_tick": 60, "slack": 30});
    let ops = json!([op(0, 8, pieces, 4), op(0, 1, Value::Null, 500)]);
    let instance = read(json!([[0, 4], [10, 12], [20, 30]]), &[ops]).unwrap();
    assert_eq!(read_json(&write_json(&instance)).unwrap(), instance);
    let plan = solve(&instance, &crate::common::counted(100), |_| ()).unwrap().plan;
    assert_eq!(spans(&plan), [(0, 25), (29, 30)]);

    let mut cut = plan.clone();
    cut.assignments[0].end = 22;
    assert!(verify(&instance, &cut).unwrap_err()[0].what.starts_with("J0/0: ends at 22"));
    let mut early = plan;
    (early.assignments[1].start, early.assignments[1].end) = (28, 29);
    assert_eq!(verify(&instance, &early).unwrap_err()[0].what, "J0/1: starts at 28, its part arrives at 29");
}

#[test]
fn a_job_shop_with_waits_keeps_them_in_its_makespan() {
    let mut instance = millpool_solver::read_fjs("waits", "1 1 1\n2 1 1 5 1 1 5\n").unwrap();
    instance.horizon = 100;
    instance.shop.machines[0].calendar = millpool_solver::Calendar::always(100);
    instance.jobs[0].ops[0].wait = 7;
    let solution = solve(&instance, &crate::common::counted(100), |_| ()).unwrap();
    assert_eq!((solution.cost, solution.bound), (17, 17));
}

#[test]
fn a_follower_takes_a_longer_changeover_in_the_time_its_pieces_leave_unused() {
    // From 2 on, the first window holds one piece of 5 and has 3 ticks to spare.
    let mut follower = op(0, 10, json!({"count": 2, "each": 5}), 0);
    follower["fixed"] = json!({"machine": 0, "start": 2});
    let jobs = [json!([follower]), json!([op(1, 2, Value::Null, 0)])];
    let instance = read(json!([[0, 10], [20, 40]]), &jobs).unwrap();
    let plan = solve(&instance, &crate::common::counted(100), |_| ()).unwrap().plan;
    assert_eq!(spans(&plan), [(2, 25), (0, 2)]);
    let standing = Plan { assignments: plan.assignments[..1].to_vec(), ..Plan::default() };
    let lines = Lines::from_plan(&instance, &standing).unwrap();
    assert_eq!(place(&instance.shop, &lines, &instance.jobs[1], Cost::Charge)[0].completion, 2);
}

#[test]
fn bad_pieces_and_waits_are_refused_with_their_place() {
    let refusal = |op: Value| read(json!([[0, 6], [10, 16]]), &[json!([op])]).unwrap_err().to_string();
    for (pieces, want) in [
        (json!({"count": 0, "each": 1}), "count is 0"),
        (json!({"count": 1, "each": 0}), "each is 0"),
        (json!({"count": 1, "each": 1, "per_tick": 0}), "per_tick is 0"),
        (json!({"count": 1, "each": 1, "per_tick": u32::MAX}), "per_tick is 4294967295"),
        (json!({"count": 1, "each": 1, "per_tick": 60, "slack": 60}), "slack is 60"),
        (json!({"count": 3, "each": 3}), "they need a duration of at least 9 "),
        (
            json!({"count": u32::MAX, "each": u32::MAX}),
            "they need a duration of at least 18446744065119617025 ",
        ),
    ] {
        let error = refusal(op(0, 8, pieces, 0));
        assert!(error.starts_with(&format!("jobs[0].ops[0].modes[0].pieces: {want}")), "{error}");
    }
    assert!(refusal(op(0, 8, Value::Null, -1)).starts_with("jobs[0].ops[0].wait: it is -1"));
    assert!(refusal(op(0, 8, json!({"count": 1, "each": 7}), 0)).contains("fits no open window"));
}

#[test]
fn an_instance_without_pieces_and_waits_is_written_without_their_fields() {
    let text = write_json(&read_json(include_str!("../data/six-machines.json")).unwrap());
    assert!(!text.contains("\"pieces\"") && !text.contains("\"wait\""));
}
