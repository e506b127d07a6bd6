//! A program written against the libraries of release 0.3.0. Never edit it: if it fails, fix the library.

use millpool_cli::client::{Client, ClientError, Events};
use millpool_proto::v1;
use millpool_solver::{
    Bottleneck, Calendar, CatchUp, ExtraShift, Fen, Objective, Options, Package, Problem, Remedies, Subcontract, catch_up, read_fjs,
};

/// The cost, shifts and subcontracts that finish a job which is due before its machine opens.
pub fn cheapest_remedy(shift_fen: Fen, subcontract_fen: Fen) -> Result<(Fen, Vec<usize>, Vec<usize>), String> {
    let mut instance = read_fjs("plant", "1 1\n1 1 1 60").map_err(|error| error.to_string())?;
    instance.objective = Objective::COST;
    instance.horizon = 2000;
    instance.shop.machines[0].calendar = Calendar::new(vec![(1000, 2000)]).map_err(|error| error.to_string())?;
    instance.jobs[0].due = 200;
    instance.jobs[0].tardiness_weight = 100;

    let remedies = Remedies::new(vec![ExtraShift::new(0, 0, 120, shift_fen)], vec![Subcontract::new(vec![0], 150, subcontract_fen)]);
    let options = Options { iterations: Some(200), ..Options::default() };
    let CatchUp { mut packages, bottlenecks, solver_errors, .. } =
        catch_up(&Problem::from(instance), &remedies, &options).map_err(|error| error.to_string())?;
    assert!(solver_errors.is_empty());
    assert!(bottlenecks.iter().all(|Bottleneck { machines, share, .. }| *machines == [0] && *share >= 0.0));

    let Package { cost, shifts, subcontracts, late_jobs, plan, .. } = packages.pop().ok_or("no package")?;
    assert!(late_jobs.is_empty());
    assert_eq!(plan.assignments.len() + subcontracts.len(), 1);
    Ok((cost, shifts, subcontracts))
}

/// The booking of the feed's first event, and whether the list begins with the same event.
pub async fn first_event(client: &Client) -> Result<(String, bool), ClientError> {
    let listed = client.list_events(v1::ListEventsRequest::default()).await?.events.remove(0);
    let mut feed: Events = client.watch_events(v1::WatchEventsRequest::default());
    loop {
        if let Some(event) = feed.next().await?.events.first() {
            return Ok((event.booking_id.clone(), event.cursor == listed.cursor));
        }
    }
}

/// Saves a purchase with a row for each quantity, and returns the stored quantities.
pub async fn save_and_read_purchase(client: &Client, quantities: &[u32]) -> Result<Vec<u32>, ClientError> {
    let row = |(id, &quantity)| v1::PurchaseRow { id, order: Some(v1::Order { quantity, ..Default::default() }), ..Default::default() };
    let purchase = v1::Purchase { number: "PO-1".into(), rows: (1..).zip(quantities).map(row).collect(), ..Default::default() };
    let saved = client.save_purchase(v1::SavePurchaseRequest { purchase: Some(purchase), ..Default::default() }).await?;

    let id = saved.purchase.unwrap_or_default().id;
    let stored = client.get_purchase(v1::GetPurchaseRequest { id, ..Default::default() }).await?;
    Ok(stored.purchase.unwrap_or_default().rows.into_iter().filter_map(|row| Some(row.order?.quantity)).collect())
}
