//! The rules of each kind of price line. At `a`, the shaft costs 90.00, its steel 200.00 and its delivery 30.00.

use super::supplies::{finished_part, listed, price, supplied, with_lists};
use super::*;
use millpool_alliance::agreement::{Cancelled, Earned, Late, LineKind, Lost, by_kind};

impl Shop {
    pub(super) fn lines(&self) -> Vec<(LineKind, i64)> {
        by_kind(self.alliance.state.promised_lines(self.id), |line| line.most_fen).into_iter().collect()
    }

    /// Cancels as the buyer, who must pay what the preview says.
    pub(super) fn cancel_as_previewed(&mut self) -> Result<(), Refusal> {
        let [before] = self.fen(["bo"]);
        let previewed = self.alliance.state.cancellation_fee_fen(&self.id);
        self.cancel("bo")?;

        assert_eq!(self.fen(["bo"]), [before + previewed]);
        Ok(())
    }
}

fn manual_row(kind: LineKind) -> String {
    let rule = kind.rule();
    let name = match kind {
        LineKind::OutsideStep => "Outside step".into(),
        LineKind::OneOff => "One-off cost".into(),
        _ => format!("{kind:?}"),
    };
    let earned = match rule.earned {
        Earned::WithOperation => "Operation finished",
        Earned::WhenSent => "Pieces sent",
        Earned::WithJob => "Job finished",
    };
    let cancelled = match rule.cancelled {
        Cancelled::Free => "Free",
        Cancelled::Fee => "Cancellation fee",
        Cancelled::PaidIfSent => "Paid if sent",
        Cancelled::PaidIfBought => "Paid if the job binds, else the fee",
        Cancelled::PaidIfFirm => "Paid if firm",
        Cancelled::Paid => "Paid if the job binds",
    };
    let lost = match rule.lost {
        Lost::Share => "Good pieces' share",
        Lost::AllOrNothing => "Paid if any piece is good",
    };
    let late = match rule.late {
        Late::Counts => "Late credit",
        Late::Refunded => "Refunded over one day",
        Late::Unaffected => "No effect",
    };
    let limits = if rule.limits_stand_ins { "Yes" } else { "No" };

    format!("| {name} | {earned} | {cancelled} | {lost} | {late} | {limits} |")
}

#[test]
fn the_manual_has_the_table_of_rules() {
    let manual =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/how-it-works/money.md"))
            .unwrap();
    let table = LineKind::ALL.map(manual_row).join("\n");
    assert!(manual.contains(&table), "{table}");
}

#[test]
fn the_lines_of_a_delivered_lot_are_charged_when_it_is_sent_at_the_booked_price() {
    let mut shop = supplied(&["a"]);
    assert_eq!(
        shop.lines(),
        [(LineKind::Machining, 9000), (LineKind::Material, 20_000), (LineKind::Delivery, 3000)]
    );
    assert_eq!(shop.job("a").pay_fen, 32_000);

    shop.list("a", 1, |list| list.delivery = None).unwrap();
    shop.make(0);
    assert_eq!(shop.fen(["bo", "a"]), [0; 2]);

    shop.answer("a", TodoKind::Send, Action::Send);
    assert_eq!(shop.fen(["bo", "a"]), [32_000; 2]);
}

#[test]
fn a_late_plant_pays_no_credit_on_supplies() {
    let mut shop = listed();
    let order = finished_part(Order { due: MONDAY + HOUR, ..shaft(2) });
    shop.book(order, &[("a", MONDAY + 6 * HOUR), ("c", MONDAY + 12 * HOUR)]);
    let trip = price(&shop) - 44_000;

    shop.make(0);
    shop.answer("a", TodoKind::Send, Action::Send);
    shop.wait(6 * DAY);
    shop.make_now("c", 1, 20);
    shop.answer("c", TodoKind::Send, Action::Send);

    assert_eq!(shop.fen(["a", "c"]), [29_000 + trip, 15_000 - (21_000 + trip) / 10]);
}

#[test]
fn the_plant_that_scraps_refunds_the_lost_pieces_share_of_every_line() {
    let mut shop = supplied(&["a", "c"]);
    let trip = price(&shop) - 48_000;
    shop.make(0);
    shop.until(MONDAY + 12 * HOUR);
    shop.report("c", started(&shop.id, 1)).unwrap();
    shop.wait(HOUR);
    shop.report("c", made(shop.id, 1, 18, 2)).unwrap();
    shop.answer("c", TodoKind::Send, Action::Send);

    assert_eq!(shop.fen(["bo", "a"]), [price(&shop) * 9 / 10, 33_000 + trip]);
}

#[test]
fn a_buyer_that_rejects_every_part_pays_nothing() {
    for (rejected, pays) in [(20, 0), (10, 16_000 + 5000)] {
        let mut shop = supplied(&["a"]);
        shop.agree_on("a", shop.job("a").id, 5000, 0).unwrap();
        shop.make(0);
        shop.answer("a", TodoKind::Send, Action::Send);

        shop.act("bo", Action::RejectParts, shop.lot(), |act| act.pieces = rejected).unwrap();
        shop.answer("a", TodoKind::AnswerRejection, Action::Credit);
        assert_eq!(shop.fen(["bo", "a", "op"]), [pays, pays, 0]);
    }
}

#[test]
fn a_remake_restores_the_promised_price() {
    let mut shop = supplied(&["a"]);
    shop.make(0);
    shop.act("bo", Action::RejectParts, shop.lot(), |act| act.pieces = 2).unwrap();
    let remake = Act::new(shop.id, Action::Remake, shop.t().rejections[0].id);
    shop.fulfil("a", Fulfil::Act(remake, one_lot(2, &[("a", MONDAY + DAY)]))).unwrap();
    assert_eq!(shop.fen(["bo"]), [28_800]);

    shop.id = shop.id.with_lot(1);
    shop.make(0);
    shop.answer("a", TodoKind::Send, Action::Send);
    assert_eq!(shop.fen(["bo", "a", "op"]), [32_000, 32_000, 0]);
}

#[test]
fn supplies_do_not_widen_the_limit_for_a_stand_in() {
    let mut shop = supplied(&["a"]);
    shop.list("d", 1000, |_| ()).unwrap();
    shop.wait(5 * HOUR);
    shop.on_job("a", Action::DeclineJob, "a").unwrap();

    let moves = [move_to(&shop.id.to_string(), 0, "d", MONDAY + DAY)];
    let excess_fen = shop.alliance.state.stand_in_excess_fen(shop.alliance.booking(&shop.id), &moves);
    assert_eq!(excess_fen, 40_000 - 9000 - 4500);
}

#[test]
fn the_plant_that_backed_out_pays_what_a_stand_ins_material_costs_more() {
    let mut shop = supplied(&["a"]);
    shop.list("c", 1050, |_| ()).unwrap();
    shop.wait(5 * HOUR);
    shop.on_job("a", Action::DeclineJob, "a").unwrap();
    shop.repair(shop.id, 0, &["c"]);
    shop.make(0);
    shop.answer("c", TodoKind::Send, Action::Send);

    assert_eq!(shop.fen(["bo", "a", "c", "op"]), [32_000, -4000, 36_000, 0]);
}

#[test]
fn material_bought_for_a_cancelled_order_is_paid_and_goes_to_the_buyer() {
    for (wait_s, pays, legs) in [(0, 1800 + 4000, vec![]), (5 * HOUR, 1800 + 20_000, vec!["a bo 20"])] {
        let mut shop = supplied(&["a"]);
        shop.wait(wait_s);
        shop.cancel_as_previewed().unwrap();

        assert_eq!(shop.fen(["bo", "a"]), [pays; 2]);
        assert_eq!(shop.to_send(), legs);
    }
}

#[test]
fn a_smaller_order_pays_for_the_bought_blanks_that_it_leaves() {
    let mut shop = listed();
    let seats = [("a", MONDAY + 3 * DAY)];
    shop.book(finished_part(shaft(1)), &seats);
    shop.wait(2 * DAY);
    shop.amend(finished_part(shaft(1)).lot_of(10), one_lot(10, &seats)).unwrap();

    assert_eq!((price(&shop), shop.fen(["a"])), (4500 + 10_000 + 3000, [900 + 10_000]));
    assert_eq!(shop.to_send(), ["a bo 10"]);
}

#[test]
fn a_cancelled_order_pays_for_an_outside_step_only_if_the_pieces_have_left() {
    for (has_left, fen) in [(false, 29_000), (true, 33_000)] {
        let mut shop = supplied(&["a", "c"]);
        shop.make(0);
        if has_left {
            shop.answer("a", TodoKind::Send, Action::Send);
        }

        shop.cancel("op").unwrap();
        assert_eq!(shop.fen(["bo", "a"]), [fen; 2]);
    }
}

#[test]
fn an_amendment_leaves_bought_blanks_bought() {
    for (quantity, legs) in [(18, vec!["a bo 2", "a bo 18"]), (30, vec!["a bo 20"])] {
        let mut shop = with_lists(fair(CommercialTerms::default()));
        let seats = [("a", MONDAY + 3 * DAY)];
        shop.book(finished_part(shaft(1)), &seats);
        shop.wait(DAY);
        shop.amend(finished_part(shaft(1)).lot_of(quantity), one_lot(quantity, &seats)).unwrap();
        shop.cancel_as_previewed().unwrap();

        assert_eq!(shop.fen(["bo", "a"]), [20_000; 2]);
        assert_eq!(shop.to_send(), legs);
    }
}

#[test]
fn a_buyer_pays_for_no_material_of_a_lot_that_was_scrapped() {
    let mut shop = supplied(&["a"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("a", started(&shop.id, 0)).unwrap();
    shop.wait(HOUR);
    shop.report("a", made(shop.id, 0, 0, 20)).unwrap();
    shop.cancel_as_previewed().unwrap();

    assert_eq!(shop.fen(["bo", "a"]), [0; 2]);
}

#[test]
fn supplies_and_their_refunds_are_income_of_their_machine() {
    let mut shop = supplied(&["a"]);
    shop.make(0);
    shop.step("a", Action::ReportLost, shop.leg(Cargo::Parts), Some(2)).unwrap();
    shop.answer("a", TodoKind::Send, Action::Send);

    assert_eq!(shop.machine_income_fen("a"), 28_800);
}

#[test]
fn an_agreed_one_off_cost_counts_once_against_the_credit_limit() {
    for (second_fen, expected) in [(1000, Ok(())), (1001, Err(Reason::CreditLimit))] {
        let mut shop = supplied(&["a"]);
        shop.limit_credit(32_000 + 5000 + 1000);
        shop.agree_on("a", shop.job("a").id, 5000, 0).unwrap();

        let agreed = shop.agree_on("a", shop.job("a").id, second_fen, 0);
        assert_eq!(agreed.map_err(|refusal| refusal.reason), expected);
    }
}

#[test]
fn both_sides_expect_a_one_off_cost_once() {
    let mut shop = supplied(&["a"]);
    shop.agree_on("a", shop.job("a").id, 5000, 0).unwrap();

    let expected_fen = |name| shop.alliance.state.expected_fen(&shop.t(), &account(name));
    assert_eq!(["bo", "a"].map(expected_fen), [37_000; 2]);
}

#[test]
fn pieces_that_are_claimed_after_a_cancellation_are_paid_with_their_material() {
    let mut shop = supplied(&["a"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("a", started(&shop.id, 0)).unwrap();
    shop.wait(55 * MINUTE);
    shop.report("a", down(MONDAY + 30 * DAY)).unwrap();
    shop.cancel("bo").unwrap();

    let job = shop.t().jobs[0].id;
    shop.step("a", Action::CorrectCount, job, Some(10)).unwrap();
    shop.step("bo", Action::Concede, job, None).unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [4500 + 10_000; 2]);
}

#[test]
fn five_axis_hours_are_counted_without_their_supplies() {
    let mut shop = listed();
    let centre = Machine { axes: 5, changeover_default_s: 0, ..machine("five", "a", MachineClass::FiveAxis) };
    shop.alliance.lend(centre, &[(MONDAY, MONDAY + DAY)]);
    let route = vec![operation(MachineClass::FiveAxis, "a", 3)];
    shop.book(finished_part(Order { route, ..shaft(1) }), &[("five", EIGHT)]);

    at(&mut shop.alliance, EIGHT, "five", started(&shop.id, 0));
    at(&mut shop.alliance, NINE, "five", made(shop.id, 0, 20, 0));
    shop.answer("a", TodoKind::Send, Action::Send);

    let state = &shop.alliance.state;
    let totals = state.ledger().totals(&account("bo"), state.open_month());
    assert_eq!((totals.five_axis_s, totals.five_axis_fen), (HOUR, 36_000));
}
