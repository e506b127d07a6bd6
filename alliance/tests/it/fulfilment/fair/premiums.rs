//! The premium for overtime as a price line. Half an hour of it costs 30.00 at `c`.

use super::*;
use millpool_alliance::Window;
use millpool_alliance::agreement::LineKind;
use millpool_alliance::offer::Offer;
use millpool_alliance::overtime::{Claim, OvertimeTerms, Payer};
use millpool_alliance::zone::ZoneOffsets;

const TUESDAY: i64 = MONDAY + DAY;

impl Shop {
    /// Makes Tuesday's first half hour overtime, which is firm as soon as it is booked.
    pub(super) fn offer_overtime(&mut self, name: &str) -> Claim {
        let window = Window::new(TUESDAY, TUESDAY + HOUR / 2);
        let shifts = offer("shifts", name, &[(MONDAY, window.start), (window.end, MONDAY + 300 * DAY)]);
        self.withdraw_offer(name);
        self.run("op", Command::CreateOffer(shifts)).unwrap();

        let early = Offer { notice_s: DAY, ..offer("early", name, &[(window.start, window.end)]) };
        let zone = ZoneOffsets::resolve("Asia/Shanghai", None).unwrap();
        let terms = OvertimeTerms { premium_bp: 5000, for_own_orders: false };
        self.run("op", Command::lend_overtime(early, zone, terms)).unwrap();
        Claim { machine: machine_id(name), window }
    }
}

fn with_overtime(terms: CommercialTerms) -> Shop {
    let mut shop = fair(terms);
    let claim = shop.offer_overtime("c");
    let command = book(Order { due: TUESDAY, ..shaft(1) }, Terms::default(), &[("c", TUESDAY)], 0);
    shop.run("bo", command.with_overtime(vec![claim])).unwrap();
    shop
}

#[test]
fn the_premium_is_in_the_signed_maximum_and_is_paid_after_a_cancellation() {
    let mut shop = with_overtime(TERMS);
    assert_eq!(shop.lines(), [(LineKind::Machining, 12_000), (LineKind::Overtime, 3000)]);
    assert_eq!([shop.signed_fen(), shop.job("c").pay_fen], [15_000; 2]);

    shop.wait(HOUR);
    shop.cancel_as_previewed().unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [2400 + 3000; 2]);
    assert_eq!(shop.machine_income_fen("c"), 2400 + 3000);
}

#[test]
fn a_delay_returns_the_premium_in_proportion() {
    for (late_s, refund_fen) in [(0, 0), (HOUR, 125), (2 * DAY, 3000)] {
        let mut shop = with_overtime(CommercialTerms::default());
        shop.until(TUESDAY);
        shop.report("c", started(&shop.id, 0)).unwrap();
        shop.until(shop.alliance.booking(&shop.id).promise.by + late_s);
        shop.report("c", made(shop.id, 0, 20, 0)).unwrap();

        assert_eq!(shop.fen(["bo", "c"]), [15_000 - refund_fen; 2], "{late_s} s");
    }
}

#[test]
fn rejected_parts_return_their_share_of_the_premium() {
    let mut shop = with_overtime(TERMS);
    shop.make(0);
    shop.act("bo", Action::RejectParts, shop.lot(), |act| act.pieces = 20).unwrap();
    shop.answer("c", TodoKind::AnswerRejection, Action::Credit);

    assert_eq!(shop.fen(["bo", "c", "op"]), [0; 3]);
}

#[test]
fn a_plant_bears_the_overtime_in_which_its_count_did_not_rise() {
    for (later_count, payer) in [(5, Payer::Member(MemberId::trusted("c"))), (15, Payer::Buyer)] {
        let mut shop = with_overtime(TERMS);
        shop.until(TUESDAY - 15 * MINUTE);
        shop.report("c", started(&shop.id, 0)).unwrap();

        for (at, pieces_good) in [(TUESDAY, 5), (TUESDAY + 30 * MINUTE, later_count)] {
            let count = Happening::Progress {
                booking: shop.id,
                operation: 0,
                pieces_good,
                expected_end: 0,
                left: None,
            };
            shop.until(at);
            shop.report("c", count).unwrap();
        }
        assert_eq!(shop.alliance.state.overtime_of(shop.id)[0].payer, payer);
    }
}

#[test]
fn a_plant_bears_the_overtime_over_which_it_pauses_the_job() {
    let mut shop = with_overtime(TERMS);
    shop.until(TUESDAY - 30 * MINUTE);
    shop.report("c", started(&shop.id, 0)).unwrap();

    shop.wait(10 * MINUTE);
    let pause =
        Happening::Paused { booking: shop.id, operation: 0, pieces_good: 3, expected_until: TUESDAY + HOUR };
    shop.report_dated("c", pause, (0, 0), true).unwrap();
    assert_eq!(shop.alliance.state.overtime_of(shop.id)[0].payer, Payer::Member(MemberId::trusted("c")));
}

#[test]
fn withdrawn_overtime_leaves_the_plants_pay_although_no_work_moves() {
    let mut shop = with_overtime(TERMS);
    let expected_fen = |shop: &Shop| shop.alliance.state.expected_fen(&shop.t(), &account("c"));
    shop.until(TUESDAY - 2 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    assert_eq!(expected_fen(&shop), 15_000);

    shop.run("c", Command::WithdrawOffer { offer: OfferId::trusted("early"), accept_disturbance: true })
        .unwrap();
    assert_eq!(expected_fen(&shop), 12_000);
}

#[test]
fn a_repair_can_spend_the_unused_premium_on_top_of_the_policys_limit() {
    let mut shop = with_overtime(TERMS);
    shop.report("c", down(TUESDAY + DAY)).unwrap();

    let state = &shop.alliance.state;
    let limit_fen = state.overtime_limit_fen();
    assert_eq!(state.rescue_budget_fen(shop.alliance.booking(&shop.id)), Some(limit_fen + 3000));
}

#[test]
fn a_repair_can_buy_overtime_if_it_moves_the_work_that_pauses_across_it() {
    let mut shop = fair(TERMS);
    let claim = shop.offer_overtime("c");
    let mut pausing = shaft(1);
    pausing.route[0].splittable = true;
    shop.book(pausing, &[("c", TUESDAY - 30 * MINUTE)]);
    shop.book(shaft(1), &[("a", EIGHT)]);
    shop.withdraw_offer("a");

    let moves = vec![move_to("b000001", 0, "c", TUESDAY + DAY), move_to("b000002", 0, "c", TUESDAY)];
    let repair = Command::CommitPlan {
        kind: PlanKind::Repair,
        base_revision: shop.alliance.revision,
        moves,
        figures: Default::default(),
    };
    shop.run("op", repair.claiming(vec![claim], Some(shop.id))).unwrap();
    assert_eq!(shop.alliance.place(&shop.id, 0), Some(("c".into(), TUESDAY, TUESDAY + HOUR)));
}
