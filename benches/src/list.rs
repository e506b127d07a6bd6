//! Order lists: the time from the request to the last booking, by size and row order. Each run has a new cluster.

use crate::args::Setup;
use crate::report::Results;
use crate::stage::Stage;
use crate::targets;
use anyhow::ensure;
use millpool_demo::small::Orders;
use millpool_proto::v1::{BookOrderListRequest, ListedOrder, Order, PlanOrderListRequest};
use rand::{SeedableRng as _, rngs::StdRng, seq::SliceRandom as _};
use std::time::Instant;

const DAY_S: i64 = 86_400;
const LIST_ID: &str = "benchmark";

/// Rearranges rows that are sorted by due date.
type RowOrder = (&'static str, fn(&mut [ListedOrder]));

const ROW_ORDERS: [RowOrder; 3] = [
    ("earliest due date first", |_| {}),
    ("latest due date first", |rows| rows.reverse()),
    ("shuffled", |rows| rows.shuffle(&mut StdRng::seed_from_u64(1))),
];

pub(crate) async fn run(args: &Setup, count: usize) -> anyhow::Result<Results> {
    let mut results = Results::of(args);
    // One release for all runs, so that they pose the same problem.
    let release_s = (millpool_demo::clock::wall_ms() / 1000 / DAY_S + 3) * DAY_S;
    let (small_s, _) =
        measure(args, orders(args, count / 10, release_s), ROW_ORDERS[1], &mut results).await?;
    let (mut slowest_s, mut fewest, mut most) = (0.0_f64, u32::MAX, 0);
    for row_order in ROW_ORDERS {
        let (took_s, on_time) =
            measure(args, orders(args, count, release_s), row_order, &mut results).await?;
        (slowest_s, fewest, most) = (slowest_s.max(took_s), fewest.min(on_time), most.max(on_time));
    }
    results.check(&targets::LIST, slowest_s);
    results.check(&targets::LIST_GROWTH, slowest_s / small_s);
    results.check(&targets::LIST_SPREAD, f64::from(most - fewest));
    Ok(results)
}

/// Three operations of about two hours each. From the fifth day on, one order per machine is due every 30 hours.
fn orders(args: &Setup, count: usize, release_s: i64) -> Vec<ListedOrder> {
    let mut source = Orders::new(args.seed, 0, release_s, "list")
        .with_supplies(args.everyday)
        .with_operations(args.operations.or(Some(3)));
    let listed = |n: usize| {
        let due_s = release_s + 5 * DAY_S + (n * 30 * 3600 / args.machines) as i64;
        let order = Order { quantity: 55, release_s, due_s, ..source.order() };
        ListedOrder { request_id: order.reference.clone(), order: Some(order) }
    };
    (0..count).map(listed).collect()
}

/// Returns the time taken, seconds, and the orders on time.
async fn measure(
    args: &Setup,
    mut orders: Vec<ListedOrder>,
    (name, rearrange): RowOrder,
    results: &mut Results,
) -> anyhow::Result<(f64, u32)> {
    rearrange(&mut orders);
    let stage = Stage::set_up(args).await?;
    let (client, began) = (stage.client("buyer:list", 0)?, Instant::now());
    client
        .plan_order_list(PlanOrderListRequest { list_id: LIST_ID.into(), orders, ..Default::default() })
        .await?;
    let preview = client.await_order_list(LIST_ID, |_| {}).await?;
    let planned_s = began.elapsed().as_secs_f64();
    client.book_order_list(BookOrderListRequest { list_id: LIST_ID.into() }).await?;
    let list = client.await_order_list(LIST_ID, |_| {}).await?;
    let took_s = began.elapsed().as_secs_f64();
    stage.tear_down().await?;
    ensure!(
        (list.booked, list.on_time, list.price_fen)
            == (preview.on_time + preview.late, preview.on_time, preview.price_fen),
        "the bookings {list:?} differ from the preview {preview:?}"
    );
    results.note(format!(
        "{} orders, {name}: planned in {planned_s:.1} s and booked in {:.1} s; {} on time, {} late, {} refused",
        list.orders, took_s - planned_s, list.on_time, list.late, list.refused
    ));
    Ok((took_s, list.on_time))
}
