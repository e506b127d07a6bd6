//! Claims to damages, and backdated sendings.

use super::*;
use Action::*;
use std::convert::identity;

impl Shop {
    pub(super) fn for_amount(
        &mut self,
        name: &str,
        action: Action,
        subject: u32,
        fen: i64,
    ) -> Result<(), Refusal> {
        let act = Act { text: "why".into(), damages_fen: Some(fen), ..Act::new(self.id, action, subject) };
        self.run(name, Command::act(act))
    }

    fn backdate(&mut self, name: &str, subject: u32, sent_at: i64) -> Result<(), Refusal> {
        let act = Act { sent_at, ..Act::new(self.id, BackdateSending, subject) };
        self.run(name, Command::act(act))
    }
}

#[test]
fn lost_material_is_paid_once_it_is_conceded_and_a_ruling_corrects_that() {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    let leg = shop.leg(Cargo::Parts);
    assert!(shop.for_amount("bo", ClaimDamages, leg, 4000).is_err(), "nothing is lost");
    shop.step("c", ReportLost, leg, Some(2)).unwrap();

    assert_eq!(shop.for_amount("bo", ClaimDamages, leg, 0).unwrap_err().field, "amount_fen");
    shop.for_amount("bo", ClaimDamages, leg, 40_000).unwrap();
    shop.step("bo", Concede, leg, None).unwrap();
    shop.for_amount("bo", ClaimDamages, leg, 4000).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [10_800; 2]);

    shop.step("c", Concede, shop.subject("c", TodoKind::ResolveDispute), None).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [6800; 2]);
    assert!(shop.for_amount("bo", ClaimDamages, leg, 4000).is_err(), "it is paid once");

    assert_eq!(shop.for_amount("op", Rule, leg, 4001).unwrap_err().field, "award_fen");
    shop.for_amount("op", Rule, leg, 1000).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [9800; 2]);
}

#[test]
fn an_unanswered_claim_for_scrapped_material_goes_to_the_operator() {
    let mut shop = booked(identity, &["c"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(HOUR);
    shop.report("c", made(shop.id, 0, 18, 2)).unwrap();
    let job = shop.job("c").id;

    shop.for_amount("bo", ClaimDamages, job, 4000).unwrap();
    shop.wait(3 * DAY);
    assert_eq!((shop.todo("op"), shop.fen(["bo"])), (vec![TodoKind::ResolveDispute], [10_800]));

    shop.for_amount("op", Rule, job, 3000).unwrap();
    assert_eq!((shop.todo("op"), shop.fen(["bo", "c"])), (vec![], [7800; 2]));
    assert_eq!(shop.step("op", Rule, job, Some(1)).unwrap_err().field, "award_fen");
}

#[test]
fn a_sender_gets_its_cost_back_if_a_restarted_lot_turns_up_at_the_receiver() {
    let mut shop = booked(identity, &["a", "c"]);
    shop.make(0);
    let leg = shop.leg(Cargo::Workpieces);
    shop.count("a", Send, leg, 0).unwrap();
    shop.step("c", ReportNotReceived, leg, None).unwrap();
    shop.step("a", Concede, leg, None).unwrap();
    assert_eq!(shop.fen(["bo", "a", "c"]), [0; 3]);

    assert!(shop.for_amount("c", ClaimDamages, leg, 9000).is_err(), "it has borne nothing");
    shop.for_amount("a", ClaimDamages, leg, 9000).unwrap();
    shop.step("c", Concede, leg, None).unwrap();
    assert_eq!(shop.fen(["bo", "a", "c"]), [0, 9000, -9000]);
}

#[test]
fn a_confirmed_sending_costs_what_a_timely_report_would_have() {
    let play = |is_reported| {
        let mut shop = booked(identity, &["a", "c"]);
        shop.make(0);
        if is_reported {
            shop.answer("a", TodoKind::Send, Send);
        }
        shop.wait(9 * DAY);
        shop.make_now("c", 1, 20);
        shop
    };
    let all = ["bo", "a", "c", "op"];
    let timely = play(true).fen(all);
    let mut shop = play(false);
    let blamed = shop.fen(all);
    let leg = shop.leg(Cargo::Workpieces);
    assert!(blamed[1] < timely[1]);

    for impossible in [MONDAY + 6 * HOUR, shop.alliance.now] {
        assert_eq!(shop.backdate("a", leg, impossible).unwrap_err().field, "sent_at_s");
    }
    shop.backdate("a", leg, MONDAY + 7 * HOUR).unwrap();
    shop.step("op", Rule, leg, Some(0)).unwrap();
    shop.backdate("a", leg, MONDAY + 7 * HOUR).unwrap();
    assert_eq!(shop.fen(all), blamed);

    shop.step("c", Concede, leg, None).unwrap();
    assert_eq!(shop.fen(all), timely);
}

#[test]
fn a_dispatch_that_was_only_reported_late_earns_no_credit() {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    shop.wait(4 * DAY);
    let leg = shop.leg(Cargo::Parts);
    shop.count("c", Send, leg, 0).unwrap();
    assert!(shop.fen(["c"])[0] < 12_000);

    shop.backdate("c", leg, MONDAY + 8 * HOUR).unwrap();
    shop.step("bo", Concede, leg, None).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [12_000; 2]);
}

#[test]
fn the_auditor_finds_a_repeated_charge_after_damages() {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    let leg = shop.leg(Cargo::Parts);
    shop.step("c", ReportLost, leg, Some(2)).unwrap();
    shop.for_amount("bo", ClaimDamages, leg, 4000).unwrap();
    shop.step("c", Concede, leg, None).unwrap();

    let repeated = LedgerEntry { postings: Vec::new(), ..LedgerEntry::clone(&shop.entries()[0]) };
    let mut state = shop.alliance.state.clone();
    millpool_alliance::internals::log(&mut state, Body::Entry(repeated.into()));

    let fault = shop.auditor.follow(&state, &Default::default()).unwrap_err();
    assert!(fault.starts_with("charged twice"), "{fault}");
}
