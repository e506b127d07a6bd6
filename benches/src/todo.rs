//! To-do lists: the latency of a page among many open bookings.

use crate::args::Args;
use crate::report::{Results, p99};
use crate::stage::Stage;
use crate::targets;
use anyhow::ensure;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use millpool_cli::client::Client;
use millpool_demo::setup;
use millpool_demo::small::Orders;
use millpool_proto::v1::{ListTodosRequest, OrderOptions, Page};
use std::time::{Duration, Instant};

const PAGE_LINES: u32 = 100;
/// Bookings in flight while the pool is filled.
const AT_ONCE: usize = 16;

/// Books `count` orders and reads the lists. It is the worst case: one buyer has them all, and every job is offered at once.
pub(crate) async fn run(
    stage: &Stage,
    args: &Args,
    count: usize,
    results: &mut Results,
) -> anyhow::Result<()> {
    let (operator, buyer) = (stage.client("operator:load", 0)?, stage.client("buyer:todo", 0)?);
    setup::wait_for_format(&operator, Duration::from_secs(30)).await?;
    setup::apply_preset(&operator).await?;
    let mut orders = Orders::new(args.seed, 0, stage.alliance.blueprint.start_s, "todo")
        .with_supplies(args.everyday)
        .with_operations(args.operations);
    let bookings = stream::iter(0..count).map(|_| {
        let mut request = orders.request();
        request.order.get_or_insert_default().options =
            Some(OrderOptions { fix_plants: true, ..Default::default() });
        buyer.book(request)
    });
    bookings.buffer_unordered(AT_ONCE).map_ok(drop).try_collect::<()>().await?;

    let members = stage.alliance.members.iter().enumerate();
    let members = members.map(|(number, member)| stage.client(&format!("member:{}", member.id), number));
    let mut worst_ms: f64 = 0.0;
    for (role, clients) in [("the buyer", vec![buyer]), ("members", members.collect::<Result<_, _>>()?)] {
        let (mut took_ms, lines) = read(&clients, Duration::from_secs(args.seconds)).await?;
        ensure!(lines >= count, "{count} open bookings give {role} only {lines} lines");
        took_ms.sort_by(f64::total_cmp);
        let (pages, median_ms, p99_ms) = (took_ms.len(), took_ms[took_ms.len() / 2], p99(took_ms));
        results.note(format!(
            "{count} open bookings, {lines} lines for {role}: {pages} pages of up to {PAGE_LINES}; median {median_ms:.1} ms, p99 {p99_ms:.1} ms"
        ));
        worst_ms = worst_ms.max(p99_ms);
    }
    results.check(&targets::TODO_LIST, worst_ms);
    Ok(())
}

/// Pages through every client's list until the time is up. Returns each page's latency, and the lines of one pass.
async fn read(clients: &[Client], duration: Duration) -> anyhow::Result<(Vec<f64>, usize)> {
    let (began, mut took_ms) = (Instant::now(), Vec::new());
    loop {
        let mut lines = 0;
        for client in clients {
            let mut next = Some(String::new());
            while let Some(token) = next {
                let (page, sent) = (Some(Page { size: PAGE_LINES, token }), Instant::now());
                let list = client.list_todos(ListTodosRequest { page, ..Default::default() }).await?;
                took_ms.push(sent.elapsed().as_secs_f64() * 1000.0);
                lines += list.todos.len();
                next = Some(list.next_page_token).filter(|token| !token.is_empty());
            }
        }
        if began.elapsed() >= duration {
            return Ok((took_ms, lines));
        }
    }
}
