//! Reserves and plant changes on each path that promises or moves work.

use crate::optimise::{Optimiser, Problem};
use crate::orders::BookingRequest;
use crate::pool::Pool;
use crate::search::{self, AllowedMoves, PlacementOption, PlacementRequest};
use crate::view::View;
use crate::{orders, quote, repair};
use millpool_alliance::fulfilment::Rules;
use millpool_alliance::registry::{
    Machine,
    MachineClass::{Grinder, Mill},
    Policy,
};
use millpool_alliance::sample::*;
use millpool_alliance::{BookingId, Command, Move, Objective, Order, PlanKind, Terms};
use millpool_solver as solver;

/// Friday at 08:00, when jobs that are booked on Monday are still provisional.
const START: i64 = EIGHT + 4 * DAY;

/// The mill `m1`, open for eight hours on each of three days.
fn shop(service_level_bp: u32) -> Alliance {
    let mut alliance = Alliance::mills(&[]);
    let rules = Rules { service_level_bp, ..Rules::recommended() };
    let policy = Policy { fulfilment: Some(rules.into()), ..alliance.state.policy().clone() };
    alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });
    alliance.plant(plant("ya-2", "ya"));
    lend(&mut alliance, "m1", "ya-1", 300, 8);
    alliance
}

fn lend(alliance: &mut Alliance, id: &str, plant: &str, yuan: i64, hours: i64) {
    let days = [0, 1, 2].map(|day| (START + day * DAY, START + day * DAY + hours * HOUR));
    alliance.lend(Machine { rate_fen_per_hour: 100 * yuan, ..machine(id, plant, Mill) }, &days);
}

fn two_hours(due: i64) -> Order {
    Order { due, ..order(vec![operation(Mill, "a", 120)]) }
}

fn book_for(alliance: &mut Alliance, due: i64) -> BookingId {
    alliance.try_book_on(two_hours(due), Terms::default(), &[("m1", START)], 0).unwrap()
}

fn reserve_min(alliance: &mut Alliance, start: i64) -> i64 {
    let id = alliance.book_mill("a", 120, "m1", start);
    (alliance.booking(&id).promise.by - start - 2 * HOUR) / MINUTE
}

fn pool(alliance: &Alliance) -> Pool {
    Pool::build(&alliance.state, alliance.now)
}

fn optimised(alliance: &Alliance) -> Vec<Move> {
    let limits =
        solver::Options { iterations: Some(50), without: Some(solver::Part::Bound), ..Default::default() };
    let mut pending = Optimiser::default().search(&Problem::of(&alliance.state).unwrap(), limits).unwrap();
    pending.propose(&alliance.state, 0).map_or(Vec::new(), |found| found.moves)
}

#[test]
fn the_reserve_follows_level_calendar_and_work_ahead() {
    let [flat, low, usual, high] = [0, 8000, 9500, 9900].map(|level| reserve_min(&mut shop(level), START));
    assert!(flat == 0 && 0 < low && low < usual && usual < high, "{low} {usual} {high}");
    // The 95th percentile of the overrun alone is 77 minutes.
    assert!((70..=120).contains(&usual), "{usual}");
    assert!(reserve_min(&mut shop(9500), START + 6 * HOUR) > 16 * 60, "an overrun waits for the morning");
    let mut busy = shop(9500);
    busy.book_mill("a", 180, "m1", START);
    assert!(reserve_min(&mut busy, START + 3 * HOUR) > reserve_min(&mut shop(9500), START + 3 * HOUR));
}

#[test]
fn a_booking_is_promised_what_its_quote_showed() {
    let mut alliance = shop(9500);
    alliance.book_mill("b", 60, "m1", START);
    let order = order(vec![operation(Mill, "a", 120), operation(Mill, "b", 90)]);
    let offers = orders::plain_offers(View::of(&alliance.state), &pool(&alliance), &order, alliance.now);
    let PlacementOption { candidate, promised_by: by, forecast, .. } = offers.unwrap().options.remove(0);
    assert!(candidate.completes_at < forecast.likely_at && forecast.likely_at < by);
    assert_eq!(forecast.confidence_bp(by), 9500);
    let seats: Vec<_> = candidate.seats.iter().map(|(machine, start)| (machine.as_str(), *start)).collect();
    let id = alliance.book(order, &seats);
    assert_eq!(alliance.booking(&id).promise.by, by);
}

#[test]
fn a_deadline_cuts_the_reserve_and_the_confidence() {
    let (alliance, by) = (shop(9500), START + 2 * HOUR + 20 * MINUTE);
    let order = Order { deadline: Some(by), ..two_hours(by) };
    let terms = Terms::default();
    let request = PlacementRequest::new(&order, &terms, AllowedMoves::PLAIN);
    let best = search::plan(View::of(&alliance.state), &pool(&alliance), &request).unwrap().best();
    assert!((6000..8000).contains(&best.forecast.confidence_bp(by)));
}

#[test]
fn booking_and_optimisation_avoid_a_slot_that_ends_at_closing_time() {
    for (level, due, takes_it) in
        [(0, START + 8 * HOUR, true), (9500, START + 8 * HOUR, false), (9500, START + 2 * DAY, true)]
    {
        let mut alliance = shop(level);
        lend(&mut alliance, "cheap", "ya-1", 240, 2);
        let best =
            quote::best(&alliance.state, &pool(&alliance), &two_hours(due), &Terms::default()).unwrap();
        assert_eq!(best.seats[0].0 == machine_id("cheap"), takes_it, "{level} {due}");
        book_for(&mut alliance, due);
        assert_eq!(optimised(&alliance).len(), usize::from(takes_it), "{level} {due}");
    }
}

#[test]
fn a_rush_order_leaves_the_reserve_of_other_work() {
    for (level, due, fits) in
        [(0, START + 12 * HOUR, true), (9500, START + 12 * HOUR, false), (9500, START + 2 * DAY, true)]
    {
        let mut alliance = shop(level);
        book_for(&mut alliance, due);
        let by = START + 6 * HOUR;
        let order = Order { due: by, deadline: Some(by), ..order(vec![operation(Mill, "a", 360)]) }.into();
        let wanted = BookingRequest {
            buyer: operator().id,
            order,
            terms: terms(Objective::Fastest),
            quoted: None,
            hold_s: 0,
        };
        assert_eq!(
            wanted.best_option(&alliance.state, &pool(&alliance), true).is_ok(),
            fits,
            "{level} {due}"
        );
    }
}

#[test]
fn amendments_and_sub_lots_get_their_reserve() {
    let mut alliance = shop(9500);
    lend(&mut alliance, "m2", "ya-1", 300, 8);
    let id = book_for(&mut alliance, START + DAY);
    let order = Order { quantity: 8, machines_max: 2, ..two_hours(START + 12 * HOUR) };
    let lots =
        orders::amendment(&alliance.state, &operator(), id, order.into(), &Terms::default()).unwrap().lots;
    assert_eq!(lots.len(), 2);
    assert!(
        lots.iter().all(|lot| lot.completes_at() == Some(START + 8 * HOUR) && lot.promise.by > START + DAY)
    );
}

#[test]
fn a_plant_change_must_save_its_charge() {
    for (yuan, changes) in [(240, false), (180, true)] {
        let mut alliance = shop(9500);
        let id = book_for(&mut alliance, START + 3 * DAY);
        lend(&mut alliance, "other", "ya-2", yuan, 8);
        assert_eq!(optimised(&alliance).len(), usize::from(changes), "optimisation at {yuan} CNY an hour");
        lend(&mut alliance, "twin", "ya-1", 300, 8);
        alliance.happens("m1", down(START + 3 * DAY));
        let moves = repair::moves(&alliance.state, &mut pool(&alliance), alliance.booking(&id)).unwrap();
        assert_eq!(moves[0].machine, machine_id(if changes { "other" } else { "twin" }));
    }
}

#[test]
fn work_with_time_to_spare_gives_way_to_displaced_work() {
    for level in [0, 9500] {
        let mut alliance = shop(level);
        lend(&mut alliance, "m2", "ya-1", 300, 8);
        let urgent = book_for(&mut alliance, START + 8 * HOUR);
        let all_day = order(vec![operation(Mill, "a", 420)]);
        let other = alliance.try_book_on(all_day, Terms::default(), &[("m2", START)], 0).unwrap();
        alliance.happens("m1", down(START + 3 * DAY));
        let moves = repair::moves(&alliance.state, &mut pool(&alliance), alliance.booking(&urgent)).unwrap();
        alliance.plan(PlanKind::Repair, moves).unwrap();
        assert_eq!([urgent, other].map(|id| alliance.booking(&id).at_risk()), [false; 2]);
    }
}

#[test]
fn displaced_work_keeps_its_turn_in_a_long_queue() {
    let mut alliance = shop(9500);
    alliance.lend(machine("g1", "ya-1", Grinder), &[(START, START + 20 * DAY)]);
    // Each of 40 jobs in a row may end ten hours later than planned, except the 30th.
    let queue = Vec::from_iter((0..40).map(|n| {
        let (start, slack_s) = (START + 2 * n * HOUR, if n == 29 { 0 } else { 10 * HOUR });
        let due = start + 2 * HOUR + slack_s;
        let order = Order { due, deadline: Some(due), ..order(vec![operation(Grinder, "a", 120)]) };
        alliance.try_book_on(order, Terms::default(), &[("g1", start)], 0).unwrap()
    }));
    let tight = alliance.place(&queue[29], 0);
    at(&mut alliance, START, "g1", started(&queue[0], 0));
    at(&mut alliance, START + HOUR, "g1", progress(&queue[0], 0, START + 4 * HOUR));
    let moves = repair::moves(&alliance.state, &mut pool(&alliance), alliance.booking(&queue[1])).unwrap();
    alliance.plan(PlanKind::Repair, moves).unwrap();
    assert!(queue.iter().all(|id| !alliance.booking(id).at_risk()));
    assert_eq!(
        (alliance.place(&queue[1], 0).unwrap().1, alliance.place(&queue[29], 0)),
        (START + 4 * HOUR, tight)
    );
}
