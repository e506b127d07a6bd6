//! Implausible, backdated and withdrawn reports.

use super::shop::*;

#[test]
fn a_finish_before_the_material_is_not_charged() {
    let mut shop = Shop::new();
    shop.book(Order { release: MONDAY + 8 * DAY, ..shaft(1) }, &[("a", SOON + 8 * DAY)]);
    shop.report_dated("a", made(shop.id, 0, 20, 0), (0, 0), true).unwrap_err();
    assert_eq!(shop.alliance.happens("a", made(shop.id, 0, 20, 0)), None);
    let held = shop.subject("bo", TodoKind::ConfirmReport);
    assert_eq!(shop.act("a", Action::ConfirmReport, held, |_| ()).unwrap_err().reason, Reason::NotAllowed);
    assert_eq!(shop.fen(["bo"]), [0]);
    shop.act("bo", Action::ConfirmReport, held, |_| ()).unwrap();
    assert_eq!(shop.fen(["bo"]), [9000]);
}

#[test]
fn a_finish_out_of_order_waits_for_the_earlier_one() {
    let mut shop = Shop::new();
    shop.book(shaft(2), &[("a", SOON), ("b", SOON + 5 * HOUR)]);
    shop.until(SOON + 5 * HOUR);
    assert_eq!(shop.report("b", started(&shop.id, 1)).unwrap_err().field, "confirmed");
    assert_eq!(shop.alliance.happens("b", started(&shop.id, 1)), None);
    at(&mut shop.alliance, SOON + 6 * HOUR, "b", made(shop.id, 1, 20, 0));
    assert_eq!((shop.fen(["bo"]), shop.todo("a")), ([0], vec![TodoKind::Start]));
    shop.report_dated("a", made(shop.id, 0, 20, 0), (SOON, SOON + HOUR), false).unwrap();
    assert_eq!((shop.fen(["bo"]), shop.alliance.booking(&shop.id).status), ([33_800], Status::Completed));
}

#[test]
fn an_impossible_duration_asks_for_the_real_start() {
    let mut shop = Shop::new();
    shop.book(shaft(1), &[("a", SOON)]);
    shop.until(SOON + HOUR - 71);
    shop.report("a", started(&shop.id, 0)).unwrap();
    shop.until(SOON + HOUR);
    let finish = made(shop.id, 0, 20, 0);
    for (times, field) in
        [((0, 0), "confirmed"), ((MONDAY - 1, 0), "started_at_s"), ((SOON, SOON + DAY), "at_s")]
    {
        assert_eq!(shop.report_dated("a", finish.clone(), times, false).unwrap_err().field, field);
    }
    shop.report_dated("a", finish, (SOON, 0), false).unwrap();
    assert_eq!(shop.fen(["a"]), [9000]);
}

#[test]
fn a_plant_that_gave_a_job_up_cannot_take_it() {
    let mut shop = Shop::new();
    shop.book(shaft(1), &[("a", SOON)]);
    shop.withdraw_offer("a");
    shop.replan(PlanKind::Repair, "c", SOON + DAY).unwrap();
    shop.until(SOON + HOUR);
    shop.report_dated("a", made(shop.id, 0, 20, 0), (0, 0), true).unwrap_err();
    assert_eq!(shop.alliance.happens("a", made(shop.id, 0, 20, 0)), None);
    assert_eq!((shop.t().held.len(), shop.fen(["a"]), shop.job("c").is_current()), (1, [0], true));
}

#[test]
fn a_late_agent_is_believed_after_the_plan_moved_its_job() {
    let mut shop = Shop::new();
    shop.book(shaft(1), &[("c", SOON + 3 * DAY)]);
    shop.replan(PlanKind::Optimisation, "a", SOON + 4 * DAY).unwrap();
    shop.until(SOON + 4 * DAY);
    assert_eq!(shop.alliance.happened("c", SOON + 3 * DAY + HOUR, made(shop.id, 0, 20, 0)), None);
    assert_eq!((shop.fen(["c"]), shop.job("a").end_cause), ([12_000], Some(EndCause::Disturbed)));
}

#[test]
fn a_withdrawn_report_takes_its_charge_and_receipt_back() {
    let mut shop = Shop::new();
    shop.book(shaft(1), &[("a", SOON)]);
    shop.make(0);
    shop.on_job("a", Action::WithdrawReport, "a").unwrap();
    assert_eq!((shop.fen(["bo"]), shop.todo("a")), ([0], vec![TodoKind::Finish]));
    assert!(shop.alliance.state.tallies().values().all(|counted| counted.tally.pieces_good == 0));
    shop.on_job("a", Action::WithdrawReport, "a").unwrap();
    assert_eq!(shop.todo("bo"), [TodoKind::Send]);
    shop.replan(PlanKind::Repair, "a", SOON + DAY).unwrap();
    shop.make(0);
    shop.answer("a", TodoKind::Send, Action::Send);
    shop.on_job("a", Action::WithdrawReport, "a").unwrap_err();
    assert_eq!(shop.fen(["bo"]), [9000]);
}

#[test]
fn a_plant_cannot_pass_its_breakdown_off_as_a_cause_that_is_nobodys_fault() {
    let mut shop = Shop::new();
    shop.book(shaft(1), &[("a", SOON)]);

    let forged = millpool_messages::Message::new("disturbance-job-declined", "");
    let down = Happening::Down {
        reason: "spindle".into(),
        typed_reason: Some(forged),
        expected_until: MONDAY + DAY,
        is_over: false,
    };
    shop.report("a", down).unwrap();
    assert_eq!(shop.alliance.booking(&shop.id).disturbances.last().unwrap().cause, None);
}
