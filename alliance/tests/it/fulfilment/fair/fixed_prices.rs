//! Fixed prices and one-off costs in counters. By use, the shaft costs 120.00 at `c`.

use super::*;
use millpool_alliance::agreement::LineKind;
use millpool_alliance::details::Details;
use std::convert::identity;

impl Shop {
    fn propose(&mut self, name: &str, job: u32, one_off_fen: i64, fen_per_piece: i64) -> Result<(), Refusal> {
        let act =
            Act { text: "why".into(), amount_fen: one_off_fen, ..Act::new(self.id, Action::Counter, job) };
        self.run(name, Command::act(Act { fen_per_piece, ..act }))
    }

    /// Counters and approves. The signed maximum must change by what the buyer was shown.
    pub(super) fn agree_on(
        &mut self,
        name: &str,
        job: u32,
        one_off_fen: i64,
        fen_per_piece: i64,
    ) -> Result<(), Refusal> {
        let before = self.signed_fen();
        self.propose(name, job, one_off_fen, fen_per_piece)?;
        let extra_fen = self.t().job(job).unwrap().counter.as_ref().unwrap().extra_fen;
        self.act("bo", Action::ApproveCounter, job, |act| act.amount_fen = extra_fen.max(0))?;

        assert_eq!(self.signed_fen(), before + extra_fen);
        Ok(())
    }

    pub(super) fn signed_fen(&self) -> i64 {
        self.alliance.state.ledger().bills().get(&self.id).unwrap().promise.price_fen
    }
}

#[test]
fn pay_at_a_fixed_price_depends_only_on_the_good_pieces() {
    for (took_s, good) in [(8, 20), (10 * 60, 20), (40 * 60, 20), (2 * HOUR, 20), (HOUR, 17)] {
        let mut shop = booked(|order| Order { due: MONDAY + 9 * DAY, ..order }, &["c"]);
        shop.agree_on("c", shop.job("c").id, 0, 700).unwrap();
        shop.until(MONDAY + 6 * HOUR);
        shop.report("c", started(&shop.id, 0)).unwrap();
        shop.wait(took_s);
        shop.report_dated("c", made(shop.id, 0, good, 20 - good), (0, 0), true).unwrap();

        assert_eq!(shop.fen(["bo", "c"]), [700 * i64::from(good); 2], "{took_s} s");
    }
}

#[test]
fn an_approved_counter_is_in_the_signed_maximum_and_the_jobs_pay() {
    for fen_per_piece in [500, 700] {
        let mut shop = booked(identity, &["c"]);
        shop.agree_on("c", shop.job("c").id, 5000, fen_per_piece).unwrap();

        assert_eq!(shop.lines(), [(LineKind::Machining, 20 * fen_per_piece), (LineKind::OneOff, 5000)]);
        assert_eq!([shop.signed_fen(), shop.job("c").pay_fen], [20 * fen_per_piece + 5000; 2]);
    }
}

#[test]
fn a_stand_in_is_paid_by_use() {
    let mut shop = booked(|order| Order { due: MONDAY + 9 * DAY, ..order }, &["c"]);
    shop.agree_on("c", shop.job("c").id, 5000, 700).unwrap();
    shop.on_job("c", Action::DeclineJob, "c").unwrap();
    shop.repair(shop.id, 0, &["a"]);
    shop.make(0);

    assert_eq!(shop.fen(["bo", "a", "c"]), [9000, 9000, 0]);
}

#[test]
fn a_price_out_of_range_is_refused() {
    let mut shop = booked(identity, &["c"]);
    for fen in [-1, i64::MAX] {
        assert_eq!(shop.propose("c", shop.job("c").id, 0, fen).unwrap_err().field, "fen_per_piece");
    }
}

#[test]
fn an_amendment_keeps_the_price_of_the_same_work_and_asks_the_plant_about_less() {
    let mut slower = shaft(1);
    slower.route[0].setup_s = 1800;

    for (order, stage, is_fixed) in [
        (shaft(1).lot_of(22), JobStage::Accepted, true),
        (shaft(1).lot_of(2), JobStage::Offered, true),
        (slower, JobStage::Offered, false),
    ] {
        let mut shop = booked(identity, &["c"]);
        let quantity = order.quantity;
        shop.agree_on("c", shop.job("c").id, 0, 2000).unwrap();
        shop.amend(order, one_lot(quantity, &[("c", MONDAY + DAY)])).unwrap();

        assert_eq!((shop.job("c").stage, shop.job("c").pay_fen), (stage, shop.signed_fen()));
        assert_eq!(shop.signed_fen() == 2000 * quantity, is_fixed);
    }
}

#[test]
fn amended_sub_lots_get_their_mean_price() {
    let two_lots = |quantity| {
        let lots = [6, 8].into_iter().flat_map(|hour| one_lot(quantity, &[("c", MONDAY + hour * HOUR)]).lots);
        Layout { lots: lots.collect(), ..Layout::default() }
    };
    let order = Order { machines_max: 2, ..shaft(1) };
    let mut shop = booked(identity, &["c"]);
    shop.amend(order.clone(), two_lots(10)).unwrap();
    shop.agree_on("c", shop.t().jobs[0].id, 0, 2000).unwrap();

    shop.amend(Order { quantity: 18, ..order }, two_lots(9)).unwrap();
    let pay_fen: i64 = shop.t().jobs.iter().map(|job| job.pay_fen).sum();
    assert_eq!([shop.signed_fen(), pay_fen], [18 * 1300; 2]);
}

#[test]
fn interrupted_work_without_a_count_is_paid_by_use() {
    let mut shop = booked(identity, &["c"]);
    shop.agree_on("c", shop.job("c").id, 0, 700).unwrap();
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(HOUR / 2);
    shop.cancel("op").unwrap();

    assert_eq!(shop.fen(["bo", "c"]), [6000; 2]);
}

#[test]
fn a_plant_reviews_a_repeat_by_use_of_what_it_made_at_a_fixed_price() {
    let named = |order| Order {
        details: Some(Details { part: "ZX-1".into(), ..Default::default() }.into()),
        ..order
    };

    for (fen_per_piece, stage) in [(700, JobStage::Offered), (0, JobStage::Accepted)] {
        let mut shop = booked(named, &["c"]);
        shop.agree_on("c", shop.job("c").id, 5000, fen_per_piece).unwrap();
        shop.make(0);

        let repeat = named(shaft(1));
        let state = &shop.alliance.state;
        let planned = ["c", "a"]
            .map(|id| state.review_ends(&repeat, &state.stations().get(&machine_id(id)).unwrap().machine));

        shop.book(repeat, &[("c", shop.alliance.now + 6 * HOUR)]);
        assert_eq!(shop.job("c").stage, stage);
        assert_eq!(planned, [(stage == JobStage::Offered).then_some(shop.job("c").review_by), None]);
    }
}
