//! Sub-lots, moves for a rush order, amendments and short deliveries, as the state machine checks them.

use crate::scenes::build::*;
use millpool_alliance::arrange::{Change, Layout, Lot};
use millpool_alliance::command::Happening;
use millpool_alliance::lots::{Delivery, Whole};
use millpool_alliance::registry::{MachineClass::Mill, Policy};
use millpool_alliance::{
    BookingId, Command, Format, Move, Operation, Order, Reason, Refusal, State, Status, Terms,
};
use std::sync::Arc;

/// Pieces of one minute, at 6.00 CNY each.
fn pieces(quantity: i64) -> Order {
    Order { quantity, machines_max: 4, ..order(vec![operation(Mill, "a", 1)]) }
}

fn arrange(
    alliance: &mut Alliance,
    change: Change,
    lots: &[(i64, &str, i64)],
    moves: Vec<Move>,
) -> Result<BookingId, Refusal> {
    let lot = |(quantity, on, start): &(i64, &str, i64)| Lot {
        quantity: *quantity,
        placement: vec![(machine_id(on), *start)],
    };
    let layout = Layout { lots: lots.iter().map(lot).collect(), moves, base_revision: alliance.revision };
    Ok(alliance.try_do(buyer("bo"), Command::Arrange { change, layout })?.lots()[0].id)
}

fn new(order: Order) -> Change {
    Change::Book { buyer: buyer("bo").id, order: Arc::new(order), terms: Terms::default(), hold_s: 0 }
}

fn amend(booking: BookingId, order: Order, keeps_lots: bool) -> Change {
    Change::Amend { booking, order: Arc::new(order), terms: Terms::default(), keeps_lots, fee_max_fen: 0 }
}

fn make(alliance: &mut Alliance, lot: BookingId, good: u32, scrapped: u32) {
    let (machine, start, end) = alliance.place(&lot, 0).unwrap();
    at(alliance, start.max(alliance.now), &machine, started(&lot, 0));
    let (pieces_good, pieces_scrapped) = (good, scrapped);
    let done = Happening::Finished {
        booking: lot,
        operation: 0,
        pieces_good,
        pieces_scrapped,
        measured_s: 0,
        energy_wh: 0,
        energy_measured: false,
        by_hand: false,
    };
    at(alliance, end.max(alliance.now), &machine, done);
}

fn standing(alliance: &Alliance, id: BookingId) -> (Status, Option<Delivery>) {
    let lots = alliance.state.lots(&id);
    let whole = Whole::of(&lots).unwrap();
    (whole.status(), whole.delivery())
}

fn delivered(pieces_good: i64, amount_due_fen: i64) -> (Status, Option<Delivery>) {
    (Status::Completed, Some(Delivery { pieces_good, amount_due_fen }))
}

#[test]
fn sub_lot_ids_have_one_spelling() {
    let second = BookingId::numbered(42).with_lot(1);
    assert_eq!((second.to_string(), BookingId::parse("b000042-2")), ("b000042-2".to_owned(), Ok(second)));
    assert!(BookingId::numbered(42) < second && second < BookingId::numbered(43));
    for text in ["b000042-1", "b000042-0", "b000042-02", "b000042-", "b000042-999"] {
        assert!(BookingId::parse(text).is_err(), "{text}");
    }
}

#[test]
fn lots_must_add_up_and_stay_within_the_limit() {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    let halves = [(50, "m1", EIGHT), (50, "m2", EIGHT)];
    for order in [
        pieces(101),
        Order { machines_max: 1, ..pieces(100) },
        Order { budget_fen: Some(60_000), ..pieces(100) },
    ] {
        assert!(arrange(&mut alliance, new(order), &halves, vec![]).is_err());
        assert_eq!(alliance.state.bookings().len(), 0);
    }
    let id = arrange(&mut alliance, new(pieces(100)), &halves, vec![]).unwrap();
    make(&mut alliance, id, 50, 0);
    assert_eq!(standing(&alliance, id), (Status::Confirmed, None));
    make(&mut alliance, id.with_lot(1), 50, 0);
    assert_eq!(standing(&alliance, id), delivered(100, 60_000 + 2 * 9000));
}

#[test]
fn a_move_that_breaks_a_promise_or_the_freeze_undoes_the_booking() {
    let mut alliance = Alliance::mills(&["m1"]);
    let other = alliance
        .try_book_on(Order { due: TEN, ..pieces(60) }, Terms::default(), &[("m1", EIGHT)], 0)
        .unwrap();
    let rush = |alliance: &mut Alliance, to| {
        let moved = move_to(&other.to_string(), 0, "m1", to);
        arrange(alliance, new(pieces(60)), &[(60, "m1", EIGHT)], vec![moved])
    };
    let refusal = rush(&mut alliance, NINE + MINUTE).unwrap_err();
    assert!(!refusal.message.english().contains(&other.to_string()), "{refusal}");
    let mut frozen = Alliance::mills(&["m1"]);
    frozen.try_book_on(Order { due: TEN, ..pieces(60) }, Terms::default(), &[("m1", EIGHT)], 0).unwrap();
    frozen.tick(EIGHT - HOUR);
    assert_eq!(rush(&mut frozen, NINE).unwrap_err().reason, Reason::PlacementConflict);
    assert_eq!((alliance.state.bookings().len(), alliance.place(&other, 0).unwrap().1), (1, EIGHT));
    rush(&mut alliance, NINE).unwrap();
    assert_eq!(alliance.place(&other, 0).unwrap().2, TEN);
}

#[test]
fn a_short_delivery_is_accepted_or_remade_within_the_promised_price() {
    for remakes in [false, true] {
        let mut alliance = Alliance::mills(&["m1"]);
        let id = alliance.book(pieces(500), &[("m1", EIGHT)]);
        assert_eq!(
            alliance.refused(buyer("bo"), Command::AcceptShort { booking: id }).reason,
            Reason::WrongStatus
        );
        make(&mut alliance, id, 400, 100);
        assert_eq!(standing(&alliance, id), delivered(400, 309_000 * 4 / 5));
        assert_eq!(
            alliance.refused(buyer("li"), Command::AcceptShort { booking: id }).reason,
            Reason::UnknownId
        );
        let remake = |alliance: &mut Alliance, quantity| {
            arrange(alliance, Change::Remake { booking: id }, &[(quantity, "m1", EIGHT + DAY)], vec![])
        };
        if !remakes {
            alliance.ok(buyer("bo"), Command::AcceptShort { booking: id });
            assert_eq!(remake(&mut alliance, 100).unwrap_err().reason, Reason::WrongStatus);
            continue;
        }
        assert!(remake(&mut alliance, 101).is_err());
        remake(&mut alliance, 100).unwrap();
        assert_eq!(standing(&alliance, id), (Status::Confirmed, None));
        alliance.ok(buyer("bo"), Command::Cancel { booking: id, reason: String::new() });
        assert_eq!(standing(&alliance, id), delivered(400, 309_000 * 4 / 5), "only the remake is cancelled");
        remake(&mut alliance, 100).unwrap();
        make(&mut alliance, id.with_lot(2), 100, 0);
        assert_eq!(standing(&alliance, id), delivered(500, 309_000));
    }
}

#[test]
fn work_that_has_begun_can_only_grow_or_change_its_dates() {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    let id = alliance.book(pieces(60), &[("m1", EIGHT)]);
    at(&mut alliance, EIGHT, "m1", started(&id, 0));
    let replaced = arrange(&mut alliance, amend(id, pieces(30), false), &[(30, "m2", TEN)], vec![]);
    assert!(replaced.unwrap_err().message.english().contains("has started"));
    assert!(
        arrange(
            &mut alliance,
            amend(id, Order { material: "aluminium".into(), ..pieces(60) }, true),
            &[],
            vec![]
        )
        .is_err()
    );
    let promised = alliance.booking(&id).promise.by;
    arrange(&mut alliance, amend(id, Order { reference: "PO-2".into(), ..pieces(60) }, true), &[], vec![])
        .unwrap();
    assert_eq!(alliance.booking(&id).promise.by, promised, "a new reference is no new promise");
    arrange(&mut alliance, amend(id, pieces(90), true), &[(30, "m2", TEN)], vec![]).unwrap();
    let lots = alliance.state.lots(&id);
    assert_eq!(lots.iter().map(|lot| lot.order.quantity).collect::<Vec<_>>(), [60, 30]);
}

#[test]
fn sub_lots_are_purged_together() {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    let (known, keep_s) = (alliance.state.policy().clone(), HOUR);
    let expected_revision = known.revision;
    alliance.ok(
        operator(),
        Command::PutPolicy { policy: Policy { history_keep_s: keep_s, ..known }, expected_revision },
    );
    let id = arrange(&mut alliance, new(pieces(120)), &[(60, "m1", EIGHT), (60, "m2", EIGHT + DAY)], vec![])
        .unwrap();
    make(&mut alliance, id, 60, 0);
    make(&mut alliance, id.with_lot(1), 60, 0);
    alliance.tick(NINE + DAY + keep_s - 1);
    assert_eq!(standing(&alliance, id), delivered(120, 90_000));
    alliance.tick(NINE + DAY + keep_s);
    assert_eq!(alliance.state.bookings().len(), 0);
}

#[test]
fn a_wait_holds_between_operations_and_counts_for_the_promise() {
    let mut alliance = Alliance::mills(&["m1"]);
    let hardened = Operation { wait_s: DAY, ..operation(Mill, "a", 60) };
    let route = order(vec![hardened.clone(), hardened]);
    assert!(alliance.try_book(route.clone(), &[("m1", EIGHT), ("m1", NINE + DAY - MINUTE)]).is_err());
    let id = alliance.book(route, &[("m1", EIGHT), ("m1", NINE + DAY)]);
    assert_eq!(alliance.booking(&id).promise.by, TEN + 2 * DAY);
}

#[test]
fn format_15_refuses_what_it_cannot_store() {
    let mut alliance = Alliance::empty();
    (alliance.state, alliance.revision) = (State::default(), 0);
    alliance.ok(operator(), Command::RaiseFormat { to: Format::V15 });
    let plain = order(vec![operation(Mill, "a", 60)]);
    let op = |op| Order { route: vec![op], ..plain.clone() };
    for order in [
        pieces(10),
        Order { due: MONDAY, ..plain.clone() },
        Order { wait_before_s: 60, ..plain.clone() },
        op(operation(Mill, "", 60)),
        op(Operation { wait_s: 60, ..operation(Mill, "a", 60) }),
        op(Operation { run_s_per_lot: 60, ..operation(Mill, "a", 60) }),
        op(Operation { run_ms_per_piece: 59_500, ..operation(Mill, "a", 1) }),
        op(Operation { splittable: true, between_pieces: true, ..operation(Mill, "a", 60) }),
    ] {
        let refusal = alliance.try_book(order, &[("m1", EIGHT)]).unwrap_err();
        assert!(refusal.message.english().contains("needs storage format 16"), "{refusal}");
    }
    let refusal = arrange(&mut alliance, new(plain), &[(1, "m1", EIGHT)], vec![]).unwrap_err();
    assert!(refusal.message.english().contains("needs storage format 16"), "{refusal}");
}
