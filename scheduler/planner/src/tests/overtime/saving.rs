//! Overtime that saves a promise, and who bears it.

use super::*;
use millpool_alliance::command::Happening;

/// Turning from 8 to 10 at `yb`, and milling from 12 to 16 at `ya`, promised for 20.
fn two_plants(alliance: &mut Alliance) -> BookingId {
    let order =
        Order { due: time(0, 20), ..order(vec![operation(Lathe, "a", 120), operation(Mill, "a", 240)]) };
    alliance.try_book_on(order, Terms::default(), &[("l1", EIGHT), ("m1", time(0, 12))], 0).unwrap()
}

/// The lathe reports that the part reaches the mill at this hour.
fn overrun(alliance: &mut Alliance, id: BookingId, reported_at: i64, hour: i64) -> i64 {
    let end = time(0, hour) - alliance.state.trip(&machine_id("l1"), &machine_id("m1")).seconds;
    at(alliance, EIGHT, "l1", started(&id, 0));
    at(alliance, reported_at, "l1", progress(&id, 0, end));
    repair_all(alliance);
    end
}

fn payers(alliance: &Alliance, id: BookingId) -> Vec<(Payer, i64)> {
    alliance.state.overtime_of(id).iter().map(|call| (call.payer.clone(), call.fen)).collect()
}

fn at_fault(id: &str) -> Payer {
    Payer::Member(MemberId::trusted(id))
}

#[test]
fn the_late_plant_pays_for_the_next_plants_evening() {
    let mut alliance = shop();
    let id = two_plants(&mut alliance);
    let end = overrun(&mut alliance, id, NINE, 13);
    assert_eq!(
        (alliance.booking(&id).at_risk(), payers(&alliance, id)),
        (false, vec![(at_fault("yb"), 18_000)])
    );
    at(&mut alliance, end, "l1", finished(&id, 0));
    let before = balances(&alliance);
    at(&mut alliance, time(0, 13), "m1", started(&id, 1));
    at(&mut alliance, time(0, 17), "m1", finished(&id, 1));

    // The sender has meanwhile earned the trip.
    let trip_yuan = alliance.state.trip(&machine_id("l1"), &machine_id("m1")).fen / 100;
    assert_eq!(balances(&alliance)[2..], [before[2] + trip_yuan - 180, 0]);
    assert_eq!(premium_paid_by_buyer(&alliance, id), 0);
}

#[test]
fn nothing_is_bought_above_the_limit_without_notice_or_in_vain() {
    for (limit_fen, reported_at, hour) in
        [(17_999, NINE, 13), (0, NINE, 13), (50_000, time(0, 12) + 1, 14), (50_000, NINE, 15)]
    {
        let mut alliance = shop();
        limit_overtime(&mut alliance, limit_fen);
        let id = two_plants(&mut alliance);
        overrun(&mut alliance, id, reported_at, hour);
        assert_eq!(
            (alliance.booking(&id).at_risk(), payers(&alliance, id)),
            (true, vec![]),
            "{limit_fen} {hour}"
        );
    }
}

#[test]
fn the_alliance_bears_a_breakdown_but_nobody_earns_by_its_own() {
    for (machine, until, payer) in [("l1", 11, Payer::Alliance), ("m1", 13, at_fault("ya"))] {
        let mut alliance = shop();
        let id = two_plants(&mut alliance);
        at(&mut alliance, time(0, 7), machine, down(time(0, until)));
        repair_all(&mut alliance);
        assert_eq!(
            (alliance.booking(&id).at_risk(), &payers(&alliance, id)[0].0),
            (false, &payer),
            "{machine}"
        );
    }
}

#[test]
fn running_work_gets_the_evening_that_it_needs() {
    let mut alliance = shop();
    let id = buy(&mut alliance, milling(480, time(0, 20)), Terms::default()).unwrap();
    at(&mut alliance, EIGHT, "m1", started(&id, 0));
    at(&mut alliance, TEN, "m1", progress(&id, 0, time(1, 9)));
    repair_all(&mut alliance);
    assert_eq!(
        (alliance.place(&id, 0).unwrap().2, payers(&alliance, id)),
        (time(0, 17), vec![(at_fault("ya"), 18_000)])
    );
}

#[test]
fn whoever_keeps_the_work_from_a_firm_evening_pays_for_it() {
    let mut alliance = shop();
    let order =
        Order { due: time(0, 20), ..order(vec![operation(Lathe, "a", 300), operation(Mill, "a", 180)]) };
    let id = buy(&mut alliance, order, Terms::default()).unwrap();
    let fen = alliance.state.agreed_overtime_fen(id);
    let end = overrun(&mut alliance, id, time(0, 13), 16);
    at(&mut alliance, end, "l1", finished(&id, 0));
    at(&mut alliance, time(1, 8), "m1", started(&id, 1));
    at(&mut alliance, time(1, 11), "m1", finished(&id, 1));
    assert_eq!(
        (payers(&alliance, id), premium_paid_by_buyer(&alliance, id)),
        (vec![(at_fault("yb"), fen)], 0)
    );
}

#[test]
fn a_lot_that_fits_only_with_overtime_gets_another_evening_within_its_price() {
    let mut alliance = shop();
    limit_overtime(&mut alliance, 0);
    let id = buy(&mut alliance, order(vec![operation(Mill, "a", 600)]), terms(Objective::Fastest)).unwrap();
    at(&mut alliance, time(0, 7), "m1", down(time(1, 7)));
    repair_all(&mut alliance);
    assert_eq!(
        (alliance.place(&id, 0).unwrap().2, payers(&alliance, id)),
        (time(1, 18), vec![(Payer::Buyer, 36_000)])
    );
}

#[test]
fn a_night_during_a_breakdown_is_deducted_from_pay_once() {
    let mut alliance = shop();
    let id = buy(&mut alliance, milling(600, time(7, 0)), Terms::default()).unwrap();
    at(&mut alliance, EIGHT, "m1", started(&id, 0));
    at(&mut alliance, TEN, "m1", down(time(1, 8)));
    at(&mut alliance, time(1, 8), "m1", Happening::Up);
    let mut finish = finished(&id, 0);
    if let Happening::Finished { by_hand, .. } = &mut finish {
        *by_hand = true;
    }
    at(&mut alliance, time(1, 16), "m1", finish);
    assert_eq!(balances(&alliance), [3600, 3600, 0, 0]);
}
