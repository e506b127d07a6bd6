//! The search with all its strategies, through its callers, with the recommended settings.

mod agreements;
mod balance;
mod bid_price_tests;
mod changes;
mod combinations;
mod crowds;
mod deliveries;
mod properties;

use super::overtime::{configure, evenings, pool, repair_all, set_rules, time};
use crate::orders::{self, BookingRequest};
use crate::search::{AllowedMoves, PlacementOption};
use crate::view::View;
use millpool_alliance::fulfilment::{Handover, OrderOptions, Rules};
use millpool_alliance::lots::Whole;
use millpool_alliance::registry::MachineClass::{Lathe, Mill};
use millpool_alliance::registry::{Machine, MachineClass};
use millpool_alliance::sample::*;
use millpool_alliance::supplies::{PlantPrices, PriceList, Supplies, SupplyRate};
use millpool_alliance::{BookingId, Command, Objective, Operation, Order, PlantId, Refusal, Terms};
use std::sync::Arc;

/// What a buyer gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Deal {
    by: i64,
    fen: i64,
}

impl Deal {
    fn of(option: &PlacementOption) -> Deal {
        Deal { by: option.promised_by, fen: option.price_fen() }
    }
}

fn weekdays(from: i64, until: i64) -> Vec<(i64, i64)> {
    (0..56).filter(|day| day % 7 < 5).map(|day| (time(day, from), time(day, until))).collect()
}

/// The plants `ya-1` and `yb-1`, without machines.
fn plants() -> Alliance {
    let mut alliance = Alliance::mills(&[]);
    alliance.ok(operator(), Command::PutMember { member: member("yb"), expected_revision: 0 });
    alliance.plant(plant("yb-1", "yb"));
    set_rules(&mut alliance, Rules::recommended());
    alliance
}

fn rated(id: &str, plant: &str, class: MachineClass, yuan: i64) -> Machine {
    Machine { rate_fen_per_hour: 100 * yuan, ..machine(id, plant, class) }
}

/// Mills of `ya-1` that work from 8 to 17 on weekdays.
fn mills(ids: &[&str]) -> Alliance {
    let mut alliance = plants();
    ids.iter().for_each(|id| alliance.lend(rated(id, "ya-1", Mill, 120), &weekdays(8, 17)));
    alliance
}

fn offer_evenings(alliance: &mut Alliance, machine: &str) {
    alliance.ok(operator(), evenings(machine, &weekdays(17, 21), false));
}

fn list_supplies(alliance: &mut Alliance, plant: &str) {
    let rate = |name: &str| SupplyRate {
        name: name.into(),
        fen_per_kg: 500,
        minimum_fen: 6000,
        ..Default::default()
    };
    let list =
        PriceList { materials: vec![rate("steel")], delivery: Some(rate("town")), ..Default::default() };
    let prices = Arc::new(PlantPrices { plant: PlantId::trusted(plant), list });
    alliance.ok(operator(), Command::PutPrices(prices));
}

fn hourly(class: MachineClass, family: &str) -> Operation {
    Operation { run_s_per_piece: 3600, splittable: true, between_pieces: true, ..operation(class, family, 1) }
}

/// Milling at an hour a piece.
fn pieces(quantity: i64, due: i64) -> Order {
    Order { quantity, due, material_ids: vec!["steel".into()], ..order(vec![hourly(Mill, "a")]) }
}

fn supplied(order: Order, material: bool, delivery: bool) -> Order {
    let options =
        delivery.then(|| Arc::new(OrderOptions { handover: Some(Handover::Deliver), ..Default::default() }));
    Order { options, ..order }.with_supplies(Supplies { material, delivery, outside_steps: false })
}

fn strict(order: Order) -> Order {
    Order { deadline: Some(order.due), ..order }
}

fn wanted(order: &Order, objective: Objective) -> BookingRequest {
    BookingRequest::new(&buyer("bo"), Arc::new(order.clone()), terms(objective))
}

fn best_with(alliance: &Alliance, order: &Order, allowed: AllowedMoves) -> Result<PlacementOption, Refusal> {
    let wanted = wanted(order, Objective::Cheapest);
    let planned = orders::plan_booking(
        View::of(&alliance.state),
        &pool(alliance),
        &buyer("bo"),
        &wanted,
        wanted.placement_request(allowed),
    );
    Ok(planned.options?.remove(0))
}

fn best(alliance: &Alliance, order: &Order) -> PlacementOption {
    best_with(alliance, order, AllowedMoves::of(order)).unwrap()
}

fn place(alliance: &mut Alliance, order: &Order, objective: Objective) -> BookingId {
    let command = wanted(order, objective).best_command(&alliance.state, &pool(alliance), true).unwrap();
    alliance.ok(buyer("bo"), command).lots()[0].id
}

/// Books full days that can wait for weeks.
fn fill(alliance: &mut Alliance, days: usize) {
    for _ in 0..days {
        place(alliance, &pieces(9, time(50, 17)), Objective::Cheapest);
    }
}

fn deal(alliance: &Alliance, id: BookingId) -> Deal {
    let promise = Whole::of(&alliance.state.lots(&id)).unwrap().promise();
    assert_eq!(alliance.state.agreement(id).unwrap().promised_by, promise.by);
    Deal { by: promise.by, fen: promise.price.total_fen() + alliance.state.agreed_overtime_fen(id) }
}

/// Amends a booking with its agreed objective.
fn amend(alliance: &mut Alliance, id: BookingId, order: &Order) -> Deal {
    let terms = terms(alliance.state.agreement(id).unwrap().objective);
    let proposal =
        orders::amendment(&alliance.state, &buyer("bo"), id, Arc::new(order.clone()), &terms).unwrap();
    alliance.ok(buyer("bo"), proposal.command);
    deal(alliance, id)
}

fn copy(alliance: &Alliance) -> Alliance {
    let mut copy = Alliance::empty();
    (copy.state, copy.now, copy.revision) = (alliance.state.clone(), alliance.now, alliance.revision);
    copy
}
