//! The week before the demo's: a quiet one, whose closed orders give the alliance a record.
//!
//! The orders are booked early in the week. Once the clock has skipped the week, the plants report their
//! work with its real times, which deviate from the plan by about 30 %. No machine has two orders,
//! because a late report of the first would reschedule the second.

use crate::market::{Appointment, Market};
use crate::names;
use anyhow::Context as _;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use millpool_cli::client::Client;
use millpool_demo::alliance::Alliance;
use millpool_demo::cluster::Cluster;
use millpool_proto::v1::report_work_request::Report;
use millpool_proto::v1::{self, ActRequest, Action, Assignment, Booking, TodoKind};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::collections::{BTreeMap, BTreeSet};

/// Orders that are handled together.
const AT_ONCE: usize = 12;
/// The standard deviation of the logarithm of actual over stated time.
const SPREAD: f64 = 0.3;

/// The booked orders of the past week, each with one operation.
pub(crate) struct PastWeek {
    bookings: Vec<Booking>,
    /// By plant id.
    plants: BTreeMap<String, Client>,
    seed: u64,
}

impl PastWeek {
    /// Books the orders, and takes their material to the plants.
    pub(crate) async fn book(
        cluster: &Cluster,
        alliance: &Alliance,
        market: &Market,
        orders: Vec<Appointment>,
    ) -> anyhow::Result<Self> {
        let mut plants = BTreeMap::new();
        for plant in &alliance.plants {
            plants.insert(plant.id.clone(), cluster.client(&format!("member:{}", plant.member_id), 0)?);
        }
        let mut week = Self { bookings: Vec::new(), plants, seed: alliance.blueprint.seed };

        let orders = at_separate_machines(alliance, orders, cluster.clock().now_s());
        let booked = stream::iter(orders).map(|order| week.book_one(market, order));
        let bookings: Vec<Option<Booking>> = booked.buffered(AT_ONCE).try_collect().await?;

        week.bookings = bookings.into_iter().flatten().collect();
        Ok(week)
    }

    /// None if the order is refused.
    async fn book_one(&self, market: &Market, past: PastOrder) -> anyhow::Result<Option<Booking>> {
        let PastOrder { buyer, number, order } = past;
        let Some(booking) = market.book_directly(buyer, number, order).await else { return Ok(None) };

        let plant = self.plant_of(&booking.assignments[0])?;
        settle(plant, &booking, TodoKind::ReviewJob, Action::AcceptJob).await?;
        settle(&market.client_of(buyer), &booking, TodoKind::Send, Action::Send).await?;
        settle(plant, &booking, TodoKind::Receive, Action::Receive).await?;
        Ok(Some(booking))
    }

    /// Reports the work that has ended by `now_s`, and delivers it. Returns how many orders that closes.
    pub(crate) async fn close(self, market: &Market, now_s: i64) -> anyhow::Result<usize> {
        let mut random = StdRng::seed_from_u64(self.seed ^ 0x7061_7374);
        let runs = self.bookings.iter().map(|booking| (booking, real_end_s(booking, &mut random)));
        let ended: Vec<_> = runs.filter(|(_, end_s)| *end_s <= now_s).collect();

        let deliveries = stream::iter(&ended).map(async |(booking, end_s)| {
            self.deliver(market, booking, *end_s).await.with_context(|| format!("closing {}", booking.id))
        });
        deliveries.buffer_unordered(AT_ONCE).try_collect::<()>().await?;
        Ok(ended.len())
    }

    async fn deliver(&self, market: &Market, booking: &Booking, end_s: i64) -> anyhow::Result<()> {
        let planned = &booking.assignments[0];
        let plant = self.plant_of(planned)?;
        let buyer = market.client_of(&booking.buyer);

        let finished = v1::OperationFinished {
            booking_id: booking.id.clone(),
            pieces_good: booking.order.as_ref().map_or(0, |order| order.quantity),
            ..Default::default()
        };
        let report = v1::ReportWorkRequest {
            machine_id: planned.machine_id.clone(),
            report: Some(Report::Finished(finished)),
            started_at_s: planned.start_s,
            at_s: end_s,
            confirmed: true,
            ..Default::default()
        };
        plant.report_work(report).await?;

        settle(plant, booking, TodoKind::Send, Action::Send).await?;
        settle(&buyer, booking, TodoKind::Receive, Action::Receive).await?;
        settle(&buyer, booking, TodoKind::InspectParts, Action::AcceptParts).await
    }

    fn plant_of(&self, place: &Assignment) -> anyhow::Result<&Client> {
        self.plants.get(&place.plant_id).with_context(|| format!("{} is not in the alliance", place.plant_id))
    }
}

struct PastOrder {
    buyer: &'static str,
    number: usize,
    order: v1::Order,
}

/// Each order's first operation, at a plant that has no other of its class. An order without one is dropped.
fn at_separate_machines(alliance: &Alliance, wanted: Vec<Appointment>, now_s: i64) -> Vec<PastOrder> {
    let mut taken = BTreeSet::new();
    let mut orders = Vec::new();

    for Appointment { wish, number, from_s, .. } in wanted {
        let mut order = wish.order(from_s, now_s);
        order.route.truncate(1);
        let class = order.route[0].class;
        let mut able =
            alliance.machines.iter().filter(|it| it.class == class && it.materials.contains(&order.material));
        let Some(machine) = able.find(|it| taken.insert((&it.plant_id, class))) else { continue };

        order.route[0].tolerance_um = 0;
        order.route[0].certificates.clear();
        order.excluded_plants.clear();
        // A deadline would pass before the late report, and take the order off its machine.
        order.deadline_s = 0;
        let mut order = names::describe(order, wish.buyer, number);
        let options = order.options.get_or_insert_default();
        options.fix_plants = true;
        options.allowed_members = vec![machine.plant_id.clone()];
        orders.push(PastOrder { buyer: wish.buyer, number, order });
    }
    orders
}

fn real_end_s(booking: &Booking, random: &mut StdRng) -> i64 {
    let planned = &booking.assignments[0];
    let work_s = stated_s(booking).min(planned.end_s - planned.start_s);

    planned.end_s + (work_s as f64 * (time_factor(random) - 1.0)) as i64
}

fn stated_s(booking: &Booking) -> i64 {
    let of_order =
        |order: &v1::Order| order.route[0].setup_s + order.route[0].run_s_per_piece * order.quantity;
    booking.order.as_ref().map_or(0, of_order).into()
}

/// Actual over stated time, with a log-normal distribution.
fn time_factor(random: &mut StdRng) -> f64 {
    let normal = (0..12).map(|_| random.random::<f64>()).sum::<f64>() - 6.0;
    (SPREAD * normal).exp()
}

/// Takes a step, if the company's list has it for that order.
async fn settle(company: &Client, booking: &Booking, kind: TodoKind, action: Action) -> anyhow::Result<()> {
    let request = v1::GetFulfilmentRequest { booking_id: booking.id.clone(), ..Default::default() };
    let todos = company.get_fulfilment(request).await?.fulfilment.unwrap_or_default().todos;

    for todo in todos.into_iter().filter(|todo| todo.kind() == kind && !todo.is_waiting) {
        let request = ActRequest {
            booking_id: todo.booking_id,
            subject_id: todo.subject_id,
            action: action.into(),
            ..Default::default()
        };
        company.act(request).await.with_context(|| format!("{action:?}"))?;
    }
    Ok(())
}
