//! Shared deliveries, and promises of arrival. A delivery costs 2.00 by mass and at least 30.00, and takes four working hours.

use super::properties::{Dice, for_all_seeds};
use super::supplies::{finished_part, price, with_lists};
use super::*;
use millpool_alliance::agreement::LineKind;
use millpool_alliance::details::Details;
use millpool_alliance::supplies::Supplies;
use std::collections::BTreeSet;

/// At 17:00.
const THURSDAY: i64 = MONDAY + 3 * DAY + 9 * HOUR;

fn first() -> BookingId {
    BookingId::numbered(1)
}

fn second() -> BookingId {
    BookingId::numbered(2)
}

/// The shaft with delivery, which costs 90.00 to make at `a`.
fn line() -> Order {
    let order = Order { reference: "PO-1".into(), due: THURSDAY, ..finished_part(shaft(1)) };
    order.with_supplies(Supplies { delivery: true, ..Supplies::default() })
}

fn to_other_address() -> Order {
    Order {
        details: Some(Details { delivery_address: "Gate 2".into(), ..Default::default() }.into()),
        ..line()
    }
}

fn tuesday(hour: i64) -> i64 {
    MONDAY + DAY + (hour - 8) * HOUR
}

fn empty() -> Shop {
    with_lists(fair(CommercialTerms { cancellation_fee_bp: 0, ..TERMS }))
}

/// A line at `a` on Tuesday at 09:00, and a `second` at 11:00.
fn purchase(second: Order) -> Shop {
    let mut shop = empty();
    shop.book(line(), &[("a", tuesday(9))]);
    shop.book(second, &[("a", tuesday(11))]);
    shop
}

impl Shop {
    fn on(&mut self, id: BookingId) -> &mut Shop {
        self.id = id;
        self
    }

    fn parts_leg(&self) -> Transfer {
        self.t()
            .transfers
            .iter()
            .rfind(|leg| leg.cargo == Cargo::Parts && leg.lot == self.id)
            .unwrap()
            .clone()
    }

    fn send_parts(&mut self) {
        let leg = self.parts_leg();
        self.count(leg.from.keeper.id(), Action::Send, leg.id, 0).unwrap();
    }

    fn deliver(&mut self) {
        self.make(0);
        self.send_parts();
    }
}

#[test]
fn a_purchase_pays_one_minimum_at_a_plant() {
    let mut shop = purchase(line());
    assert_eq!(shop.lines(), [(LineKind::Machining, 9000), (LineKind::Delivery, 200)]);
    assert_eq!(shop.job("a").pay_fen, 9200);

    shop.on(first()).deliver();
    shop.on(second()).deliver();
    assert_eq!(shop.fen(["bo", "a"]), [21_200; 2]);
}

#[test]
fn sub_lots_pay_one_minimum_and_each_trip_is_paid_if_one_moves() {
    let ids = [first(), first().with_lot(1)];
    for (moved, pay) in
        [(None, [27_200, 0]), (Some(ids[0]), [15_000, 12_000]), (Some(ids[1]), [15_000, 12_000])]
    {
        let mut shop = empty();
        let order = Order { quantity: 40, machines_max: 2, ..line() }.into();
        let lots = [9, 11].into_iter().flat_map(|hour| one_lot(20, &[("c", tuesday(hour))]).lots).collect();
        let change = Change::Book { buyer: who("bo").id, order, terms: Terms::default(), hold_s: 0 };
        shop.run("bo", Command::Arrange { change, layout: Layout { lots, ..Layout::default() } }).unwrap();
        assert_eq!(shop.on(first()).signed_fen(), 27_200);

        if let Some(id) = moved {
            let (_, start, _) = shop.alliance.place(&id, 0).unwrap();
            let job = shop.t().job_of(id, 0).unwrap().id;
            shop.act("c", Action::DeclineJob, job, |_| ()).unwrap();
            shop.on(id).replan(PlanKind::Repair, "a", start).unwrap();
        }
        for id in ids {
            shop.on(id).deliver();
        }

        assert_eq!(shop.fen(["c", "a"]), pay, "{moved:?}");
        assert!(shop.fen(["bo"])[0] <= 27_200, "{moved:?}");
    }
}

#[test]
fn sub_lots_that_leave_a_delivery_pay_one_minimum() {
    let mut shop = empty();
    shop.book(line(), &[("c", tuesday(9))]);
    let split = |order| Order { quantity: 40, machines_max: 2, ..order };
    let lots = [11, 13].into_iter().flat_map(|hour| one_lot(20, &[("c", tuesday(hour))]).lots).collect();
    let change =
        Change::Book { buyer: who("bo").id, order: split(line()).into(), terms: Terms::default(), hold_s: 0 };
    shop.run("bo", Command::Arrange { change, layout: Layout { lots, ..Layout::default() } }).unwrap();
    assert_eq!(shop.on(second()).signed_fen(), 24_400);

    shop.amend(split(to_other_address()), Layout::default()).unwrap();

    assert_eq!(shop.signed_fen(), 27_200);
}

#[test]
fn the_lines_of_a_spreadsheet_order_are_one_purchase() {
    let details = Details { part: "底板".into(), line: "20".into(), ..Default::default() };

    for (reference, fen) in
        [("PO-1 底板", 9200), ("PO-1 底板 #20", 9200), ("PO-1 #20", 9200), ("PO-1 盖板", 12_000)]
    {
        let order = Order { reference: reference.into(), details: Some(details.clone().into()), ..line() };
        let shop = purchase(order);

        assert_eq!(price(&shop), fen, "{reference}");
        assert_eq!(shop.alliance.state.bookings_by_reference("PO-1").count(), 1);
    }
}

fn named(reference: &str, part: &str) -> Order {
    let details = Details { part: part.into(), line: "20".into(), ..Default::default() };
    Order { reference: reference.into(), details: Some(details.into()), ..line() }
}

#[test]
fn a_line_stays_in_its_purchase_however_the_sheet_spells_it() {
    for (reference, part) in [
        ("PO-1 φ20–ab", "Φ20-AB"),
        ("PO-1 42", "0042"),
        ("PO-1 ＡＢ 7", "AB 07"),
        ("PO-1 AB #2027-02-01", "AB"),
    ] {
        assert_eq!(price(&purchase(named(reference, part))), 9200, "{reference}");
    }
    assert_eq!(price(&purchase(named("PO-1 #7", ""))), 12_000);
}

#[test]
fn a_purchase_can_be_named_after_one_of_its_parts() {
    for parts in [["支架", "盖板"], ["盖板", "支架"]] {
        let mut shop = empty();
        for (part, hour) in parts.into_iter().zip([9, 11]) {
            shop.book(named("一月 支架", part), &[("a", tuesday(hour))]);
        }

        assert_eq!(price(&shop), 9200);
        let state = &shop.alliance.state;
        for lot in state.bookings().values() {
            assert_eq!(state.purchase_number(lot), "一月 支架");
            assert_eq!(state.bookings_by_purchase(&lot.order).count(), 2);
        }
    }
}

#[test]
fn another_trip_pays_its_own_minimum() {
    let next_day = Order { due: THURSDAY + DAY, ..line() };
    for order in [to_other_address(), next_day, Order { reference: "PO-2".into(), ..line() }] {
        assert_eq!(price(&purchase(order)), 12_000);
    }

    let mut shop = empty();
    for hour in [9, 11] {
        shop.book(Order { reference: " ".into(), ..line() }, &[("a", tuesday(hour))]);
    }
    assert_eq!(price(&shop), 12_000, "without a reference");

    let mut shop = purchase(line());
    let change =
        Change::Book { buyer: who("li").id, order: line().into(), terms: Terms::default(), hold_s: 0 };
    shop.run("li", Command::Arrange { change, layout: one_lot(20, &[("a", tuesday(13))]) }).unwrap();
    assert_eq!(price(shop.on(BookingId::numbered(3))), 12_000, "for another buyer");

    shop.on(first()).deliver();
    shop.book(line(), &[("a", tuesday(16))]);
    assert_eq!(price(&shop), 12_000, "after the delivery has left");
}

#[test]
fn rising_minimums_cost_the_highest_once() {
    let mut shop = empty();
    for (hour, minimum_fen, fen) in [(9, 4000, 4000), (11, 5000, 1000), (13, 6000, 1000)] {
        shop.list("a", 1000, |list| list.delivery.as_mut().unwrap().minimum_fen = minimum_fen).unwrap();
        shop.book(line(), &[("a", tuesday(hour))]);
        assert_eq!(price(&shop), 9000 + fen);
    }

    shop.on(first()).cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [4000; 2]);
}

#[test]
fn a_raised_minimum_goes_with_the_only_order_that_has_it() {
    let mut shop = empty();
    shop.book(line(), &[("a", tuesday(9))]);
    shop.list("a", 1000, |list| list.delivery.as_mut().unwrap().minimum_fen = 6000).unwrap();
    shop.book(line(), &[("a", tuesday(11))]);

    shop.cancel_as_previewed().unwrap();
    shop.on(first()).deliver();
    assert_eq!(shop.fen(["bo", "a"]), [12_000; 2]);
}

#[test]
fn a_plant_that_scraps_the_payer_earns_the_minimum_with_the_remake() {
    let mut shop = purchase(line());
    shop.on(first()).until(tuesday(9));
    shop.report("a", started(&first(), 0)).unwrap();
    shop.wait(HOUR);
    shop.report_dated("a", made(first(), 0, 0, 20), (0, 0), true).unwrap();
    shop.on(second()).deliver();
    assert_eq!(shop.fen(["bo", "a"]), [9200; 2]);

    shop.on(first()).replan(PlanKind::Repair, "a", tuesday(9) + 2 * DAY).unwrap();
    shop.deliver();
    assert_eq!(shop.fen(["bo", "a"]), [21_200; 2]);
}

#[test]
fn no_order_waits_past_its_promise_for_another() {
    for starts in [[9, 12], [12, 9]] {
        let mut shop = empty();
        for hour in starts {
            shop.book(Order { due: tuesday(hour + 6), ..line() }, &[("a", tuesday(hour))]);
        }

        for (id, hour) in [first(), second()].into_iter().zip(starts) {
            assert_eq!(shop.on(id).parts_leg().due, tuesday(hour + 6));
            assert_eq!(price(&shop), 12_000);
        }
    }
}

#[test]
fn each_order_of_a_delivery_is_late_by_its_own_promise() {
    let mut shop = purchase(Order { due: THURSDAY - 2 * HOUR, ..line() });
    shop.on(first()).make(0);
    shop.on(second()).make(0);
    shop.until(THURSDAY - 4 * HOUR);

    for id in [first(), second()] {
        shop.on(id).send_parts();
    }
    shop.until(THURSDAY);
    for id in [first(), second()] {
        let leg = shop.on(id).parts_leg();
        shop.count("bo", Action::Receive, leg.id, 0).unwrap();
    }
    assert_eq!(shop.fen(["bo", "a"]), [21_200 - 180; 2]);
}

#[test]
fn a_trip_is_paid_while_any_of_its_orders_has_good_parts() {
    let mut shop = purchase(line());
    shop.on(first()).deliver();
    shop.on(second()).deliver();

    for (id, fen) in [(first(), 12_000), (second(), 0)] {
        let lot = shop.on(id).lot();
        shop.count("bo", Action::RejectParts, lot, 20).unwrap();
        shop.act("a", Action::Credit, shop.t().rejections[0].id, |_| ()).unwrap();
        assert_eq!(shop.fen(["bo", "a"]), [fen; 2]);
    }
}

#[test]
fn a_cancelled_payer_does_not_pay_a_stand_ins_minimum() {
    let mut shop = empty();
    shop.list("a", 1000, |list| list.delivery.as_mut().unwrap().minimum_fen = 6000).unwrap();
    shop.book(line(), &[("c", tuesday(9))]);
    shop.book(line(), &[("c", tuesday(11))]);
    for (id, hour) in [(first(), 9), (second(), 11)] {
        shop.on(id).on_job("c", Action::DeclineJob, "c").unwrap();
        shop.replan(PlanKind::Repair, "a", tuesday(hour)).unwrap();
    }

    shop.on(first()).cancel_as_previewed().unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [3000; 2]);
    shop.on(second()).deliver();
    assert_eq!(shop.fen(["bo", "a"]), [15_000; 2]);
}

#[test]
fn parts_leave_before_the_shift_ends() {
    let mut shop = empty();
    let mill = Machine { changeover_default_s: 0, ..machine("days", "a", MachineClass::Mill) };
    shop.alliance.lend(mill, &[(tuesday(8), tuesday(17))]);

    shop.book(Order { due: tuesday(11) + DAY + HOUR / 2, ..line() }, &[("days", tuesday(9))]);
    assert_eq!(shop.parts_leg().send_by, tuesday(17));
}

#[test]
fn a_cancelled_payer_pays_for_the_trip_as_long_as_it_is_needed() {
    let mut shop = purchase(line());
    shop.on(first()).cancel_as_previewed().unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [2800; 2]);
    shop.on(second()).cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [0; 2]);

    let mut shop = purchase(line());
    shop.on(first()).cancel("bo").unwrap();
    shop.on(second()).deliver();
    assert_eq!(shop.fen(["bo", "a"]), [12_000; 2]);
}

#[test]
fn a_move_costs_the_buyer_nothing_and_pays_each_trip() {
    // The work costs 120.00 at `c`, and 90.00 at `a`.
    for (moved, pay) in [
        (&[first()][..], [15_000, 12_000]),
        (&[second()], [15_000, 12_000]),
        (&[first(), second()], [0, 21_200]),
    ] {
        let mut shop = empty();
        shop.book(line(), &[("c", tuesday(9))]);
        shop.book(line(), &[("c", tuesday(11))]);

        for id in moved {
            let (_, start, _) = shop.alliance.place(id, 0).unwrap();
            shop.on(*id).on_job("c", Action::DeclineJob, "c").unwrap();
            shop.replan(PlanKind::Repair, "a", start).unwrap();
        }
        shop.on(first()).deliver();
        shop.on(second()).deliver();

        assert_eq!(shop.fen(["c", "a"]), pay, "{moved:?}");
        assert!(shop.fen(["bo"])[0] <= 27_200, "{moved:?}");
    }
}

#[test]
fn optimisation_keeps_a_delivery_together() {
    let later = Order { due: THURSDAY + 14 * DAY, ..line() };
    let start = tuesday(9) + 7 * DAY;
    let mut shop = empty();
    shop.book(later.clone(), &[("c", start)]);
    assert_eq!(shop.alliance.state.committed_plant(first(), 0), None);

    shop.book(later, &[("c", start + 2 * HOUR)]);
    assert_eq!(shop.alliance.state.committed_plant(first(), 0), Some(&PlantId::trusted("c")));
}

#[test]
fn an_amendment_pays_for_the_trip_that_it_adds() {
    let mut shop = purchase(line());
    shop.amend(Order { quantity: 10, ..line() }, one_lot(10, &[("a", tuesday(11))])).unwrap();
    assert_eq!(price(&shop), 4600);

    let mut shop = purchase(line());
    shop.on(first()).amend(Order { quantity: 10, ..line() }, one_lot(10, &[("a", tuesday(9))])).unwrap();
    assert_eq!(price(&shop), 7500);

    let mut shop = purchase(line());
    shop.on(first()).amend(to_other_address(), Layout::default()).unwrap();
    assert_eq!(price(&shop), 14_800);
    shop.on(second()).amend(to_other_address(), Layout::default()).unwrap();
    assert_eq!([first(), second()].map(|id| price(shop.on(id))), [12_000, 9200]);
    shop.on(first()).deliver();
    shop.on(second()).deliver();
    assert_eq!(shop.fen(["bo", "a"]), [21_200; 2]);
}

#[test]
fn a_purchase_that_drops_its_delivery_pays_for_none() {
    let collected = || line().with_supplies(Supplies::default());
    let mut shop = purchase(line());

    shop.on(first()).amend(collected(), one_lot(20, &[("a", tuesday(9))])).unwrap();
    assert_eq!(shop.lines(), [(LineKind::Machining, 9000), (LineKind::Delivery, 2800)]);

    shop.on(second()).amend(collected(), one_lot(20, &[("a", tuesday(11))])).unwrap();
    assert_eq!([first(), second()].map(|id| price(shop.on(id))), [9000; 2]);
    shop.on(first()).deliver();
    shop.on(second()).deliver();
    assert_eq!(shop.fen(["bo", "a"]), [18_000; 2]);
}

#[test]
fn the_time_to_send_follows_from_the_promised_arrival() {
    let mut shop = purchase(Order { due: THURSDAY - 2 * HOUR, ..line() });
    for id in [first(), second()] {
        let leg = shop.on(id).parts_leg();
        assert_eq!([leg.send_by, leg.due], [THURSDAY - 6 * HOUR, THURSDAY - 2 * HOUR]);
    }

    let sunday = THURSDAY + 3 * DAY;
    shop.book(Order { due: sunday, ..line() }, &[("a", tuesday(13))]);
    assert_eq!(shop.parts_leg().send_by, tuesday(14) + 3 * DAY);

    // It is ready at 20:00, after working hours.
    shop.book(Order { due: MONDAY + HOUR, ..line() }, &[("c", tuesday(19))]);
    assert_eq!(shop.alliance.booking(&shop.id).promise.by, tuesday(12) + DAY);
    assert_eq!(shop.parts_leg().send_by, tuesday(8) + DAY);

    shop.on(first()).deliver();
    assert_eq!(shop.parts_leg().due, tuesday(14));
}

#[test]
fn parts_that_are_made_on_time_are_late_if_they_arrive_late() {
    for (early_s, is_signed_at_once, credit_fen) in
        [(4 * HOUR, false, 0), (HOUR, false, 180), (HOUR, true, 0)]
    {
        let mut shop = empty();
        shop.book(line(), &[("a", tuesday(9))]);
        shop.make(0);
        shop.until(THURSDAY - early_s);
        let late_s = shop.alliance.state.late_s(shop.alliance.booking(&first()), shop.alliance.now);
        assert_eq!(late_s, if early_s == HOUR { 17 * HOUR } else { 0 });

        shop.send_parts();
        shop.wait(if is_signed_at_once { 0 } else { 2 * DAY });
        shop.count("bo", Action::Receive, shop.parts_leg().id, 0).unwrap();
        assert_eq!(shop.fen(["bo", "a"]), [12_000 - credit_fen; 2], "{early_s} {is_signed_at_once}");
    }
}

#[test]
fn workpieces_leave_in_working_hours_and_not_before_they_have_come() {
    let mut shop = empty();
    let mill = Machine { changeover_default_s: 0, ..machine("days", "a", MachineClass::Mill) };
    shop.alliance.lend(mill, &[(MONDAY, MONDAY + 9 * HOUR)]);
    shop.book(shaft(2), &[("days", MONDAY + 6 * HOUR), ("c", tuesday(8))]);
    let leg = shop.t().transfers.iter().find(|leg| leg.cargo == Cargo::Workpieces).unwrap().clone();
    assert_eq!(leg.send_by, tuesday(18) - DAY);

    let mut shop = booked(sent_by_buyer, &["c"]);
    shop.answer("bo", TodoKind::Send, Action::Send);
    shop.on_job("c", Action::DeclineJob, "c").unwrap();
    shop.replan(PlanKind::Repair, "a", MONDAY + 4 * HOUR).unwrap();
    let t = shop.t();
    let onward = t.transfers.iter().find(|leg| leg.cargo == Cargo::Material && leg.sent_at == 0).unwrap();
    assert_eq!([t.transfers[0].due, onward.send_by], [MONDAY + 4 * HOUR; 2]);
}

fn random_line(dice: &mut Dice) -> Order {
    let order = if dice.below(6) == 0 { to_other_address() } else { line() };
    let order = Order { due: THURSDAY + dice.pick(&[0, 0, -HOUR, DAY]), ..order };

    if dice.below(8) == 0 { order.with_supplies(Supplies::default()) } else { order }
}

/// Changes a booking at random. Returns whether it has only been cancelled, or left alone.
fn disturb(shop: &mut Shop, dice: &mut Dice) -> bool {
    let Some((plant, start, _)) = shop.alliance.place(&shop.id, 0) else { return true };
    let supplies = shop.alliance.booking(&shop.id).order.supplies;

    match dice.below(4) {
        0 => shop.amend(random_line(dice).with_supplies(supplies), Layout::default()).unwrap(),
        1 => shop.amend(random_line(dice), one_lot(20, &[(&plant, start)])).unwrap(),
        2 if plant == "c" && shop.on_job("c", Action::DeclineJob, "c").is_ok() => {
            shop.replan(PlanKind::Repair, "a", start).unwrap();
        }
        _ => {
            shop.cancel("bo").unwrap();
            return true;
        }
    }
    false
}

/// The auditor checks each maximum price after every entry.
#[test]
fn every_trip_of_a_purchase_earns_its_minimum() {
    for_all_seeds(|seed| {
        let mut dice = Dice(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let mut shop = empty();
        let mut is_as_booked = true;
        for count in 1..=6 {
            shop.book(random_line(&mut dice), &[(dice.pick(&["a", "c"]), tuesday(8 + count as i64))]);
            if dice.below(2) == 0 {
                shop.id = BookingId::numbered(1 + dice.below(count) as u64);
                is_as_booked &= disturb(&mut shop, &mut dice);
            }
        }

        let mut trips = BTreeSet::new();
        let mut made = Vec::new();
        for id in (1..=6).map(BookingId::numbered) {
            let Some((plant, ..)) = shop.alliance.place(&id, 0) else { continue };
            let lot = shop.alliance.booking(&id);
            if lot.order.supplies.delivery {
                trips.insert((plant.clone(), lot.order.details.is_some(), lot.promise.by > THURSDAY));
            }
            made.push(plant);
            shop.on(id).deliver();
        }

        for (plant, work_fen) in [("a", 9000), ("c", 12_000)] {
            let orders = made.iter().filter(|it| *it == plant).count() as i64;
            let least_fen = 3000 * trips.iter().filter(|trip| trip.0 == plant).count() as i64;
            let fen = shop.fen([plant])[0] - orders * work_fen;
            if fen < least_fen || is_as_booked && fen > least_fen + 200 * orders {
                return Err(format!("seed {seed}: {plant} earns {fen} for {trips:?}"));
            }
        }
        Ok(())
    });
}

#[test]
fn a_buyer_pays_no_fee_once_the_parts_cannot_arrive_in_time() {
    let mut shop = with_lists(fair(TERMS));
    shop.book(line(), &[("a", tuesday(9))]);
    assert_eq!(shop.alliance.state.cancellation_fee_fen(&shop.id), 1800);

    // The parts are now made an hour before they are promised.
    let promised_by = shop.alliance.booking(&shop.id).promise.by;
    shop.replan(PlanKind::Repair, "a", promised_by - 2 * HOUR).unwrap();
    assert_eq!(shop.alliance.state.cancellation_fee_fen(&shop.id), 0);
}
