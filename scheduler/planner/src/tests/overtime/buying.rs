//! Buyers' overtime.

use super::*;
use millpool_alliance::fulfilment::{Act, Action, Fulfil};

/// Three hours from Monday at 14, which need one of overtime.
fn afternoon() -> Order {
    Order { release: time(0, 14), ..milling(180, time(0, 20)) }
}

fn booked() -> (Alliance, BookingId) {
    let mut alliance = shop();
    let id = buy(&mut alliance, afternoon(), Terms::default()).unwrap();
    assert_eq!((alliance.state.agreed_overtime_fen(id), closing(&alliance, 0)), (18_000, time(0, 17)));
    (alliance, id)
}

fn claim(start: i64, end: i64) -> Claim {
    Claim { machine: machine_id("m1"), window: Window::new(start, end) }
}

#[test]
fn overtime_is_an_option_and_is_bought_only_when_it_helps() {
    let (alliance, order) = (shop(), milling(550, time(7, 0)));
    assert_eq!(closing(&alliance, 0), time(0, 16));
    assert!(purchase(&alliance, &order, &Terms::default()).is_none());
    let [found] = options(&alliance, &order).try_into().unwrap();
    assert_eq!((found.candidate.completes_at, found.premium_fen), (time(0, 17) + 10 * MINUTE, 27_000));
    assert_eq!(found.claims, [claim(time(0, 16), time(0, 17) + 30 * MINUTE)]);
}

#[test]
fn a_long_lot_buys_only_the_evenings_that_it_needs() {
    let found = purchase(&shop(), &milling(26 * 60, time(2, 20)), &Terms::default()).unwrap();
    assert_eq!((found.claims.len(), found.premium_fen), (1, 36_000));
}

#[test]
fn a_cheap_evening_beats_an_expensive_machine() {
    let mut alliance = shop();
    let mut expensive = machine("m2", "ya-1", Mill);
    expensive.rate_fen_per_hour = 72_000;
    alliance.lend(expensive, &daily(0, 24));
    let id = buy(&mut alliance, afternoon(), Terms::default()).unwrap();
    assert_eq!(alliance.place(&id, 0).unwrap().0, "m1");
}

#[test]
fn the_premium_counts_against_budget_and_credit() {
    let (mut alliance, price_fen) = (shop(), 117_000 + 18_000);
    let within = |fen| Terms { price_max_fen: Some(fen), ..Terms::default() };
    assert!(purchase(&alliance, &afternoon(), &within(price_fen - 1)).is_none());
    let claims = purchase(&alliance, &afternoon(), &within(price_fen)).unwrap().claims;
    let command =
        |fen| book(afternoon(), within(fen), &[("m1", time(0, 14))], 0).with_overtime(claims.clone());
    assert_eq!(alliance.refused(buyer("bo"), command(price_fen - 1)).reason, Reason::PriceAboveTerms);
    configure(&mut alliance, |policy| policy.commercial.credit_limit_fen = price_fen - 1);
    assert_eq!(alliance.refused(buyer("bo"), command(price_fen)).reason, Reason::CreditLimit);
    assert_eq!(closing(&alliance, 0), time(0, 16));
}

#[test]
fn wrong_claims_are_refused() {
    let (mut alliance, right) = (shop(), claim(time(0, 16), time(0, 17)));
    let command = |claims, hold_s| {
        book(afternoon(), Terms::default(), &[("m1", time(0, 14))], hold_s).with_overtime(claims)
    };
    for claims in [
        vec![claim(time(0, 16), time(0, 19))],
        vec![claim(time(0, 17), time(0, 18))],
        vec![claim(time(0, 16), time(0, 16) + MINUTE)],
        vec![claim(i64::MIN, i64::MAX)],
        vec![claim(time(0, 17), time(0, 16))],
        vec![right.clone(), right.clone()],
        vec![right.clone(), claim(time(5, 16), time(5, 17))],
    ] {
        assert_eq!(alliance.refused(buyer("bo"), command(claims, 0)).reason, Reason::PlacementConflict);
    }
    alliance.tick(time(0, 11));
    assert_eq!(
        alliance.refused(buyer("bo"), command(vec![right.clone()], 2 * HOUR)).reason,
        Reason::PlacementConflict
    );
    alliance.ok(buyer("bo"), command(vec![right.clone()], HOUR));
    alliance.tick(time(0, 13));
    assert_eq!(
        (closing(&alliance, 0), balances(&alliance)),
        (time(0, 16), [0; 4]),
        "an expired hold is free"
    );
    assert!(purchase(&alliance, &afternoon(), &Terms::default()).is_none());
    assert_eq!(alliance.refused(buyer("bo"), command(vec![right], 0)).reason, Reason::PlacementConflict);
}

#[test]
fn a_firm_evening_is_paid_even_if_the_work_ends_early() {
    for end in [15, 17] {
        let (mut alliance, id) = booked();
        at(&mut alliance, time(0, 14), "m1", started(&id, 0));
        at(&mut alliance, time(0, end), "m1", finished(&id, 0));
        assert_eq!(premium_paid_by_buyer(&alliance, id), 18_000);
        assert_eq!(balances(&alliance)[0], balances(&alliance)[1]);
    }
}

#[test]
fn cancelling_is_free_until_the_evening_is_firm() {
    for (hour, yuan, closes) in [(12, 0, 16), (13, 180, 17)] {
        let (mut alliance, id) = booked();
        alliance.tick(time(0, hour));
        assert_eq!(alliance.state.cancellation_fee_fen(&id), 100 * yuan);
        cancel(&mut alliance, id).unwrap();
        assert_eq!((balances(&alliance), closing(&alliance, 0)), ([yuan, yuan, 0, 0], time(0, closes)));
    }
}

#[test]
fn a_plant_that_withdraws_a_firm_evening_is_not_paid() {
    let (mut alliance, id) = booked();
    alliance.tick(time(0, 13));
    let withdraw = |accept_disturbance| Command::WithdrawOffer {
        offer: OfferId::trusted("late-m1"),
        accept_disturbance,
    };
    assert_eq!(alliance.refused(operator(), withdraw(false)).reason, Reason::WouldDisturb);
    alliance.ok(operator(), withdraw(true));
    assert!(alliance.booking(&id).at_risk() && alliance.state.overtime_of(id).is_empty());
}

#[test]
fn other_work_stays_out_of_an_evening_that_may_be_dropped() {
    let mut alliance = shop();
    buy(&mut alliance, milling(490, time(0, 20)), Terms::default()).unwrap();
    let refusal =
        alliance.try_book(milling(10, time(7, 0)), &[("m1", time(0, 16) + 10 * MINUTE)]).unwrap_err();
    assert_eq!(refusal.reason, Reason::PlacementConflict);
    let next = buy(&mut alliance, milling(10, time(7, 0)), Terms::default()).unwrap();
    assert_eq!(alliance.place(&next, 0).unwrap().1, time(1, 8));
}

#[test]
fn optimisation_leaves_overtime_when_time_is_freed() {
    let mut alliance = shop();
    let ahead = alliance.book(milling(360, time(0, 14)), &[("m1", EIGHT)]);
    let id = buy(&mut alliance, milling(180, time(0, 20)), Terms::default()).unwrap();
    optimise(&mut alliance);
    assert_eq!(alliance.state.overtime_of(id).len(), 1);
    cancel(&mut alliance, ahead).unwrap();
    optimise(&mut alliance);
    assert_eq!((alliance.state.overtime_of(id), closing(&alliance, 0)), (&[][..], time(0, 16)));
}

#[test]
fn time_that_is_already_lent_is_no_overtime() {
    assert_eq!(shop().refused(operator(), evenings("l1", &daily(14, 16), false)).field, "offer.shifts");
}

#[test]
fn a_broken_promise_refunds_the_premium_over_one_day() {
    for (late_h, fen) in [(13, 18_000 * 11 / 24), (24, 0)] {
        let (mut alliance, id) = booked();
        let end = alliance.booking(&id).promise.by + late_h * HOUR;
        at(&mut alliance, time(0, 14), "m1", started(&id, 0));
        at(&mut alliance, end, "m1", finished(&id, 0));
        assert_eq!((premium_paid_by_buyer(&alliance, id), balances(&alliance)[3]), (fen, 0), "{late_h} h");
    }
}

#[test]
fn an_outage_takes_its_share_of_the_premium() {
    let (mut alliance, id) = booked();
    at(&mut alliance, time(0, 14), "m1", started(&id, 0));
    at(&mut alliance, time(0, 16) + 30 * MINUTE, "m1", down(time(0, 19)));
    assert_eq!(alliance.state.overtime_of(id).iter().map(|call| call.fen).sum::<i64>(), 9000);
}

#[test]
fn withdrawing_an_evening_delays_the_work_that_is_running() {
    let (mut alliance, id) = booked();
    at(&mut alliance, time(0, 14), "m1", started(&id, 0));
    alliance.ok(
        operator(),
        Command::WithdrawOffer { offer: OfferId::trusted("late-m1"), accept_disturbance: true },
    );
    assert_eq!((alliance.place(&id, 0).unwrap().2, causes(&alliance, &id).len()), (time(1, 9), 1));
}

#[test]
fn an_amendment_keeps_only_a_firm_premium_in_the_price() {
    for (hour, fen) in [(12, 0), (13, 18_000)] {
        let (mut alliance, id) = booked();
        alliance.tick(time(0, hour));
        let later = Order { release: time(2, 8), due: time(3, 0), ..afternoon() };
        let terms = Terms { price_max_fen: Some(117_000 + fen), ..Terms::default() };
        let proposal = crate::amendment(&alliance.state, &buyer("bo"), id, later.into(), &terms).unwrap();
        assert_eq!(alliance.state.kept_overtime_fen(&proposal.lots), fen);
        alliance.ok(buyer("bo"), proposal.command);
        assert_eq!(
            [alliance.state.agreed_overtime_fen(id), alliance.state.cancellation_fee_fen(&id)],
            [fen; 2]
        );
        cancel(&mut alliance, id).unwrap();
        assert_eq!(premium_paid_by_buyer(&alliance, id), fen);
    }
}

#[test]
fn a_declining_plant_earns_nothing_and_missing_material_costs_the_buyer() {
    for (action, yuan) in [(Action::DeclineJob, 0), (Action::ReportMaterialMissing, 180)] {
        let mut alliance = shop();
        set_rules(&mut alliance, Rules { service_level_bp: 0, ..Rules::recommended() });
        let id = buy(&mut alliance, afternoon(), Terms::default()).unwrap();
        alliance.tick(time(0, 14));
        let job = alliance.state.traveller(id).unwrap().job_of(id, 0).unwrap().id;
        let act = Act { text: "no".into(), ..Act::new(id, action, job) };
        alliance.ok(operator(), Command::Fulfil(Box::new(Fulfil::Act(act, Default::default()))));
        repair_all(&mut alliance);
        assert_eq!(alliance.state.cancellation_fee_fen(&id), 100 * yuan);
        cancel(&mut alliance, id).unwrap();
        assert_eq!(balances(&alliance), [yuan, yuan, 0, 0], "{action:?}");
    }
}
