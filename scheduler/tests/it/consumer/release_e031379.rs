//! A program written against the libraries of release 0.2.0. Never edit it: if it fails, fix the library.

use millpool_cli::client::{Client, ClientError};
use millpool_proto::v1;
use millpool_solver::{Calendar, Link, Objective, Options, Overlap, Problem, Tick, read_fjs, solve_problem, verify_problem};

/// The starts of a part's two overlapping steps, and of the assembly that waits for it.
pub fn assembly_starts(lag: Tick) -> Result<Vec<Tick>, String> {
    let mut instance = read_fjs("plant", "2 3\n2 1 1 100 1 2 20\n1 1 3 10").map_err(|error| error.to_string())?;
    instance.objective = Objective::COST;
    instance.horizon = 1000;
    for machine in &mut instance.shop.machines {
        machine.calendar = Calendar::always(1000);
    }
    for job in &mut instance.jobs {
        job.due = 0;
        job.tardiness_weight = 1;
    }

    let mut problem = Problem::from(instance);
    problem.overlaps.push(Overlap::new((0, 0), 10, 5).with_setups(0, 0));
    problem.links.push(Link::new((0, 1), (1, 0), lag));

    let options = Options { iterations: Some(200), ..Options::default() };
    let solution = solve_problem(&problem, &options, |_| ()).map_err(|error| error.to_string())?;
    verify_problem(&problem, &solution.plan).map_err(|faults| faults[0].to_string())?;
    Ok(solution.plan.assignments.iter().map(|assignment| assignment.start).collect())
}

/// Plans one own order on a new saw, and returns the ids of the member's open orders.
pub async fn plan_own_order(client: &Client, plant: &str, due_s: i64) -> Result<Vec<String>, ClientError> {
    let shift = v1::Shift { weekdays: (1..=7).collect(), start_minute: 0, end_minute: 1440, ..Default::default() };
    let saw = v1::OwnMachine { plant_id: plant.into(), name: "saw".into(), shifts: vec![shift], ..Default::default() };
    let choice = v1::OwnChoice { name: "saw".into(), ..Default::default() };
    let step = v1::OwnStep { name: "cut".into(), choices: vec![choice], cycle_ms: 600_000, ..Default::default() };
    let order = v1::OwnOrder {
        reference: "WO-1".into(),
        plant_id: plant.into(),
        quantity: 10,
        due_s,
        steps: vec![step],
        ..Default::default()
    };

    let change = v1::OwnChange { machines: vec![saw], orders: vec![order], ..Default::default() };
    let mut request = v1::PlanOwnWorkRequest { change: Some(change), ..Default::default() };
    let draft = client.await_own_draft(&mut request, |_| {}).await?;
    client.apply_own_draft(v1::ApplyOwnDraftRequest { draft_id: draft.id, ..Default::default() }).await?;

    let listed = client.list_own_orders(Default::default()).await?;
    Ok(listed.orders.into_iter().map(|order| order.id).collect())
}
