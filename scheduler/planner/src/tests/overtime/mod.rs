//! Overtime from the offer to the ledger. Machines cost 360 CNY an hour, so an hour's premium is 180.

mod buying;
mod own_orders;
mod reserves;
mod saving;
mod stories;

use crate::optimise::{Optimiser, Problem};
use crate::pool::Pool;
use crate::quote;
use crate::repair::best as repair;
use crate::search::{self, AllowedMoves, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::fulfilment::Rules;
use millpool_alliance::ledger::Account;
use millpool_alliance::offer::Offer;
use millpool_alliance::overtime::{Claim, OvertimeTerms, Payer};
use millpool_alliance::registry::MachineClass::{Lathe, Mill};
use millpool_alliance::registry::Policy;
use millpool_alliance::sample::*;
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{
    BookingId, Command, MemberId, Objective, OfferId, Operation, Order, PlanKind, PrincipalId, Reason,
    Refusal, Terms, Window,
};

/// An hour of a day after Monday.
pub(super) fn time(day: i64, hour: i64) -> i64 {
    MONDAY + day * DAY + hour * HOUR
}

fn daily(from: i64, until: i64) -> Vec<(i64, i64)> {
    (0..14).map(|day| (time(day, from), time(day, until))).collect()
}

/// The mill `m1` of `ya` and the lathe `l1` of `yb`, lent from 8 to 16. The mill offers overtime until 18, at four hours' notice.
fn shop() -> Alliance {
    let mut alliance = Alliance::mills(&[]);
    alliance.ok(operator(), Command::PutMember { member: member("yb"), expected_revision: 0 });
    alliance.plant(plant("yb-1", "yb"));
    alliance.lend(machine("m1", "ya-1", Mill), &daily(8, 16));
    alliance.lend(machine("l1", "yb-1", Lathe), &daily(8, 16));
    alliance.ok(operator(), evenings("m1", &daily(16, 18), false));
    limit_overtime(&mut alliance, 50_000);
    alliance
}

pub(super) fn evenings(machine: &str, windows: &[(i64, i64)], for_own_orders: bool) -> Command {
    let offer = Offer { notice_s: 4 * HOUR, ..offer(&format!("late-{machine}"), machine, windows) };
    let zone = ZoneOffsets::resolve("Asia/Shanghai", None).unwrap();
    Command::lend_overtime(offer, zone, OvertimeTerms { premium_bp: 5000, for_own_orders })
}

pub(super) fn configure(alliance: &mut Alliance, edit: impl FnOnce(&mut Policy)) {
    let mut policy = alliance.state.policy().clone();
    edit(&mut policy);
    alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });
}

pub(super) fn set_rules(alliance: &mut Alliance, rules: Rules) {
    configure(alliance, |policy| policy.fulfilment = Some(rules.into()));
}

fn limit_overtime(alliance: &mut Alliance, overtime_limit_fen: u32) {
    let rules = Rules { overtime_limit_fen, ..alliance.state.fulfilment_rules().clone() };
    set_rules(alliance, rules);
}

fn with_service_level(alliance: &mut Alliance) {
    set_rules(alliance, Rules::recommended());
}

/// Milling that may pause overnight.
fn milling(minutes: i64, due: i64) -> Order {
    Order { due, ..order(vec![Operation { splittable: true, ..operation(Mill, "a", minutes) }]) }
}

pub(super) fn pool(alliance: &Alliance) -> Pool {
    Pool::build(&alliance.state, alliance.now)
}

/// The best option as one lot with nothing moved, if it has overtime.
fn purchase(alliance: &Alliance, order: &Order, terms: &Terms) -> Option<PlacementOption> {
    let found = search::plan(
        View::of(&alliance.state),
        &pool(alliance),
        &PlacementRequest::new(order, terms, AllowedMoves::QUICK),
    );
    Some(found.ok()?.best()).filter(|option| !option.claims.is_empty())
}

/// The options of a quote that have overtime.
fn options(alliance: &Alliance, order: &Order) -> Vec<PlacementOption> {
    let offers = crate::orders::fast_offers(View::of(&alliance.state), &pool(alliance), order, alliance.now);
    offers.unwrap().options.into_iter().filter(|option| !option.claims.is_empty()).collect()
}

/// Books what the planner finds, with overtime if that is better.
fn buy(alliance: &mut Alliance, order: Order, terms: Terms) -> Option<BookingId> {
    let (option, claims) = match purchase(alliance, &order, &terms) {
        Some(found) => (found.candidate, found.claims),
        None => (quote::best(&alliance.state, &pool(alliance), &order, &terms).ok()?, Vec::new()),
    };
    let seats: Vec<_> = option.seats.iter().map(|(machine, start)| (machine.as_str(), *start)).collect();
    Some(alliance.ok(buyer("bo"), book(order, terms, &seats, 0).with_overtime(claims)).lots()[0].id)
}

fn cancel(alliance: &mut Alliance, booking: BookingId) -> Result<(), Refusal> {
    alliance.try_do(buyer("bo"), Command::Cancel { booking, reason: "not needed".into() }).map(drop)
}

pub(super) fn repair_all(alliance: &mut Alliance) {
    for id in crate::repair::backlog(&alliance.state) {
        if let Some(found) = repair(&alliance.state, &mut pool(alliance), alliance.booking(&id)) {
            alliance.ok(operator(), found.command(id, alliance.revision));
        }
    }
}

fn optimise(alliance: &mut Alliance) {
    let Some(problem) = Problem::of(&alliance.state) else { return };
    assert_eq!(problem.flaws(), Vec::<String>::new());
    let limits = millpool_solver::Options {
        iterations: Some(20),
        without: Some(millpool_solver::Part::Bound),
        ..Default::default()
    };
    let mut pending = Optimiser::default().search(&problem, limits).unwrap();
    while let Some(found) = pending.propose(&alliance.state, 0) {
        alliance.plan(PlanKind::Optimisation, found.moves).unwrap();
        pending.committed(found.figures);
    }
}

/// The balances of the buyer, `ya`, `yb` and the alliance, CNY.
fn balances(alliance: &Alliance) -> [i64; 4] {
    let member = |id| Account::Member(MemberId::trusted(id));
    [Account::Buyer(PrincipalId::trusted("bo")), member("ya"), member("yb"), Account::Fee].map(|account| {
        alliance.state.ledger().totals(&account, alliance.state.open_month()).closing_fen() / 100
    })
}

/// When the mill closes on a day.
fn closing(alliance: &Alliance, day: i64) -> i64 {
    alliance.station("m1").open.between(time(day, 0), time(day + 1, 0)).last().unwrap().end
}

/// What a booking was charged beyond machining and transport, fen.
fn premium_paid_by_buyer(alliance: &Alliance, id: BookingId) -> i64 {
    let ledger = alliance.state.ledger();
    ledger.charged_fen(&id).unwrap_or(0) - ledger.bills().get(&id).map_or(0, |bill| bill.charged_fen())
}
