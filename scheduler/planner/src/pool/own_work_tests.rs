//! Own work, in the planner and the state machine together.

use super::Pool;
use crate::optimise::{Optimiser, Problem};
use crate::{quote, repair};
use millpool_alliance::fulfilment::Rules;
use millpool_alliance::offer::Offer;
use millpool_alliance::planning::{Blocking, Planning};
use millpool_alliance::registry::{MachineClass::Mill, Policy};
use millpool_alliance::sample::*;
use millpool_alliance::{BookingId, Command, Objective, Operation, Order, PlanKind, Reason, Window};

/// An hour of a day, counted from Monday.
fn on(day: i64, hour: i64) -> i64 {
    MONDAY + day * DAY + hour * HOUR
}

fn set_rule(alliance: &mut Alliance, own_work_breaks_setup: bool) {
    let rules = Rules { own_work_breaks_setup, service_level_bp: 0, ..Rules::recommended() };
    let policy = Policy { fulfilment: Some(rules.into()), ..policy() };
    let expected_revision = alliance.state.policy().revision;
    alliance.ok(operator(), Command::PutPolicy { policy, expected_revision });
}

/// `m1`, lent from 08:00 to 18:00 on days 1 to 6.
fn shop(has_rule: bool) -> Alliance {
    let mut alliance = Alliance::with(Vec::new());
    set_rule(&mut alliance, has_rule);
    alliance.lend(machine("m1", "ya-1", Mill), &Vec::from_iter((1..7).map(|day| (on(day, 8), on(day, 18)))));
    alliance
}

/// An hour of setup, and pieces of three minutes.
fn lot(quantity: i64) -> Order {
    let milled =
        Operation { setup_s: HOUR, splittable: true, between_pieces: true, ..operation(Mill, "a", 3) };
    Order { quantity, ..order(vec![milled]) }
}

fn blocking(start: i64, end: i64) -> Blocking {
    let (machines, windows) = ([machine_id("m1")].into(), vec![Window::new(start, end)]);
    Blocking { machines, windows, reason: String::new(), unblock: false, accept_disturbance: true }
}

fn command(blocking: Blocking) -> Command {
    Command::Planning(Box::new(Planning::Block(blocking)))
}

fn block(alliance: &mut Alliance, start: i64, end: i64) {
    alliance.ok(operator(), command(blocking(start, end)));
}

fn pool(alliance: &Alliance) -> Pool {
    Pool::build(&alliance.state, alliance.now)
}

fn book_soonest(alliance: &mut Alliance, order: Order) -> Option<BookingId> {
    let best = quote::best(&alliance.state, &pool(alliance), &order, &terms(Objective::Fastest)).ok()?;
    Some(alliance.try_book_on(order, terms(Objective::Cheapest), &[("m1", best.seats[0].1)], 0).unwrap())
}

fn repair_all(alliance: &mut Alliance) {
    for id in repair::backlog(&alliance.state) {
        if let Some(moves) = repair::moves(&alliance.state, &mut pool(alliance), alliance.booking(&id)) {
            alliance.plan(PlanKind::Repair, moves).unwrap();
        }
    }
}

fn times(alliance: &Alliance, id: BookingId) -> Option<(i64, i64)> {
    alliance.place(&id, 0).map(|(_, start, end)| (start, end))
}

#[test]
fn a_lot_pauses_over_night_but_not_over_own_work() {
    let mut alliance = shop(true);
    block(&mut alliance, on(1, 10), on(1, 16));
    assert_eq!(
        alliance.try_book(lot(40), &[("m1", on(1, 8))]).unwrap_err().reason,
        Reason::PlacementConflict
    );
    let id = book_soonest(&mut alliance, lot(40)).unwrap();
    assert_eq!(times(&alliance, id), Some((on(1, 16), on(2, 9))));
}

#[test]
fn an_exception_is_own_work_unless_another_offer_lends_it() {
    let mut alliance = shop(true);
    let id = book_soonest(&mut alliance, lot(40)).unwrap();
    let mut less = Offer {
        except: vec![Window::new(on(1, 10), on(1, 11))],
        ..offer("less", "m1", &[(on(1, 8), on(1, 18))])
    };
    less.expand("Asia/Shanghai").unwrap();
    alliance.ok(operator(), Command::CreateOffer(less));
    assert_eq!(times(&alliance, id), Some((on(1, 8), on(1, 11))));
    let whole = millpool_alliance::OfferId::trusted("o-m1");
    assert_eq!(alliance.state.preview_withdraw(&operator(), &whole).unwrap().len(), 1);
}

#[test]
fn a_new_block_displaces_the_lot_around_it() {
    for (start, end) in [(on(1, 17), on(1, 18)), (on(1, 22), on(1, 23))] {
        let mut alliance = shop(true);
        let id = alliance.book(lot(40), &[("m1", on(1, 16))]);
        let unconfirmed = command(Blocking { accept_disturbance: false, ..blocking(start, end) });
        assert_eq!(alliance.refused(operator(), unconfirmed).reason, Reason::WouldDisturb);
        block(&mut alliance, start, end);
        repair_all(&mut alliance);
        assert_eq!(times(&alliance, id), Some((on(1, 8), on(1, 11))));
    }
}

#[test]
fn turning_the_rule_on_moves_nothing() {
    let mut alliance = shop(false);
    block(&mut alliance, on(1, 10), on(1, 16));
    block(&mut alliance, on(2, 9), on(2, 12));
    let old = book_soonest(&mut alliance, lot(40)).unwrap();
    assert!(alliance.station("m1").teardowns().is_empty());
    set_rule(&mut alliance, true);
    let new = book_soonest(&mut alliance, lot(40)).unwrap();
    block(&mut alliance, on(5, 9), on(5, 12));
    assert_eq!(
        [old, new].map(|id| times(&alliance, id)),
        [Some((on(1, 8), on(1, 17))), Some((on(2, 12), on(2, 15)))]
    );
    assert_eq!(Problem::of(&alliance.state).unwrap().flaws(), Vec::<String>::new());
}

#[test]
fn a_running_lot_gets_a_second_setup() {
    let mut alliance = shop(true);
    let id = book_soonest(&mut alliance, lot(40)).unwrap();
    at(&mut alliance, on(1, 8), "m1", started(&id, 0));
    block(&mut alliance, on(1, 10), on(1, 14));
    assert_eq!(times(&alliance, id), Some((on(1, 8), on(1, 16))));
    alliance.ok(operator(), command(Blocking { unblock: true, ..blocking(on(1, 10), on(1, 14)) }));
    assert_eq!(times(&alliance, id), Some((on(1, 8), on(1, 11))));
}

#[test]
fn a_late_start_into_own_work_gets_a_second_setup() {
    let mut alliance = shop(true);
    block(&mut alliance, on(1, 11), on(1, 14));
    let id = book_soonest(&mut alliance, lot(40)).unwrap();
    at(&mut alliance, on(1, 9), "m1", started(&id, 0));
    assert_eq!(times(&alliance, id), Some((on(1, 9), on(1, 16))));
}

#[test]
fn a_long_lot_becomes_sub_lots_or_its_refusal_names_own_work() {
    let mut alliance = shop(true);
    (1..7).for_each(|day| block(&mut alliance, on(day, 12), on(day, 14)));
    let arranged = |machines_max| {
        let order = Order { machines_max, ..lot(400) };
        quote::best_layout(&alliance.state, &pool(&alliance), &order, &terms(Objective::Cheapest))
    };
    assert!(arranged(1).unwrap_err().message.english().contains("own work"));
    assert_eq!(
        arranged(32).unwrap().layout.lots.len(),
        3,
        "20 hours of pieces, and at most 7 after each setup"
    );
}

#[test]
fn solver_and_state_machine_agree_among_random_blocks() {
    let mut solved = 0;
    for seed in 1..9_i64 {
        let (mut alliance, mut random) = (shop(true), seed);
        let mut below = |limit: i64| {
            random = random * 48_271 % 0x7fff_ffff;
            random % limit
        };
        for _ in 0..6 {
            let due = on(1 + below(4), 12);
            book_soonest(&mut alliance, Order { due, ..lot(10 + below(150)) });
            let start = on(1 + below(4), below(24));
            alliance.ok(
                operator(),
                command(Blocking { unblock: below(5) == 0, ..blocking(start, start + 2 * HOUR) }),
            );
            repair_all(&mut alliance);
            let Some(problem) = Problem::of(&alliance.state) else { continue };
            assert_eq!(problem.flaws(), Vec::<String>::new(), "seed {seed}");
            let limits = millpool_solver::Options { iterations: Some(50), ..Default::default() };
            let mut pending = Optimiser::default().search(&problem, limits).unwrap();
            if let Some(proposal) = pending.propose(&alliance.state, 0) {
                alliance.plan(PlanKind::Optimisation, proposal.moves).unwrap();
            }
            solved += 1;
        }
    }
    assert!(solved > 40, "{solved}");
}
