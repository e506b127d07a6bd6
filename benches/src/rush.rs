//! Rush orders: the latency of bookings that can meet their deadline only if other work moves.

use crate::args::Setup;
use crate::report::{Results, median, p99};
use crate::stage::Stage;
use crate::targets;
use anyhow::ensure;
use millpool_cli::client::{Client, ErrorKind};
use millpool_demo::small::Orders;
use millpool_proto::v1::{self, BookRequest, Order, QuoteRequest};
use std::time::{Duration, Instant};

/// Lots booked for each machine before the measurement: about a week of its lent time.
const LOTS_PER_MACHINE: usize = 30;
/// How soon a rush order is due, seconds.
const DUE_IN_S: i64 = 3 * 86_400;
/// Orders drawn for each one that is measured, at most: those that fit without moving anything are skipped.
const DRAWS_MAX: usize = 20;
/// The sub-lots that half of the late orders allow.
const SUB_LOTS: u32 = 32;
/// A late order has left the fast path after this long.
const SEARCH_BEGINS: Duration = Duration::from_millis(10);

/// Fills the first days of the pool with work that can wait, then books `count` rush orders one after another.
pub(crate) async fn run(
    stage: &Stage,
    args: &Setup,
    count: usize,
    results: &mut Results,
) -> anyhow::Result<()> {
    let (client, start_s) = (stage.client("buyer:rush", 0)?, stage.alliance.blueprint.start_s);
    let mut orders = Orders::new(args.seed, 0, start_s, "rush").with_operations(args.operations);
    // About two hours for each operation.
    let mut next = || Order { quantity: 55, ..orders.order() };
    let mut filled = 0;
    for _ in 0..LOTS_PER_MACHINE * args.machines {
        filled += usize::from(book_soonest(&client, next()).await.is_some());
    }
    let (mut took_ms, mut refused) = (Vec::new(), 0);
    for _ in 0..count * DRAWS_MAX {
        let order = Order { due_s: start_s + DUE_IN_S, deadline_s: start_s + DUE_IN_S, ..next() };
        let quoted = client.quote(QuoteRequest { order: Some(order.clone()), consistency: None }).await;
        let moves =
            |quote: &v1::QuoteResponse| quote.notes.iter().any(|note| note.code == "MOVED_OTHER_WORK");
        if quoted.is_ok_and(|quote| !moves(&quote)) {
            continue;
        }
        let began = Instant::now();
        match client.book(BookRequest { order: Some(order), ..BookRequest::default() }).await {
            Ok(_) => {}
            Err(error) if error.kind == ErrorKind::Refused => refused += 1,
            Err(error) => return Err(error.into()),
        }
        took_ms.push(began.elapsed().as_secs_f64() * 1000.0);
        if took_ms.len() == count {
            break;
        }
    }
    ensure!(
        took_ms.len() == count,
        "only {} of the generated orders needed other work to move",
        took_ms.len()
    );
    took_ms.sort_by(f64::total_cmp);
    let (median, max) = (took_ms[count / 2], took_ms[count - 1]);
    results.note(format!(
        "{count} rush orders among {filled} bookings: {} booked by moving other work, {refused} refused; \
         median {median:.1} ms, maximum {max:.1} ms",
        count - refused
    ));
    results.check(&targets::RUSH, p99(took_ms));

    let late: Vec<Order> =
        (0..count).map(|_| Order { release_s: 0, due_s: start_s + 60, ..next() }).collect();
    measure_late(stage, late, next(), results).await
}

/// Books orders that cannot be on time, every other one in sub-lots, while another buyer asks for `ordinary` quotes.
async fn measure_late(
    stage: &Stage,
    orders: Vec<Order>,
    ordinary: Order,
    results: &mut Results,
) -> anyhow::Result<()> {
    let client = stage.client("buyer:rush", 0)?;
    let bystander = stage.client("buyer:other", 0)?;
    let quote =
        || timed_ms(bystander.quote(QuoteRequest { order: Some(ordinary.clone()), consistency: None }));

    let mut alone_ms = Vec::new();
    let mut beside_ms = Vec::new();
    let mut late_ms = Vec::new();
    for (order, machines_max) in orders.into_iter().zip([1, SUB_LOTS].into_iter().cycle()) {
        alone_ms.push(quote().await?);

        let request = BookRequest { order: Some(Order { machines_max, ..order }), ..BookRequest::default() };
        let during_search = async {
            tokio::time::sleep(SEARCH_BEGINS).await;
            quote().await
        };
        let (late, beside) = tokio::try_join!(timed_ms(client.book(request)), during_search)?;
        late_ms.push(late);
        beside_ms.push(beside);
    }

    results.note(format!(
        "late orders: median {:.1} ms; another buyer's quote: p99 {:.1} ms beside them, and {:.1} ms alone",
        median(late_ms.clone()),
        p99(beside_ms),
        p99(alone_ms)
    ));
    results.check(&targets::LATE_ORDER, p99(late_ms));
    Ok(())
}

async fn timed_ms<T, E>(call: impl Future<Output = Result<T, E>>) -> Result<f64, E> {
    let began = Instant::now();
    call.await.map(|_| began.elapsed().as_secs_f64() * 1000.0)
}

/// Books an order at its soonest place, promised for its due date.
async fn book_soonest(client: &Client, order: Order) -> Option<v1::BookResponse> {
    let quote = client.quote(QuoteRequest { order: Some(order.clone()), consistency: None }).await.ok()?;
    let option = v1::Option { promised_by_s: 0, ..quote.options.into_iter().next()? };
    client.book(BookRequest { order: Some(order), option: Some(option), ..BookRequest::default() }).await.ok()
}
