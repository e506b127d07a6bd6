//! The raise to format 21. `scheduler/store/tests` also raises every recorded log.

use super::supplies::{finished_part, price, with_lists, with_supplied_order};
use super::*;
use millpool_alliance::ledger::{Billing, Resolution};
use millpool_alliance::registry::Policy;
use millpool_alliance::{Format, State, internals};

const EVERYBODY: [&str; 5] = ["bo", "a", "b", "c", "op"];

impl Shop {
    /// In format 20, with these rules and without fair outcomes.
    fn earlier(rules: Option<Rules>) -> Shop {
        let mut shop = Shop::in_format(Format::V20, TERMS);
        let policy = Policy { fulfilment: rules.map(Arc::new), ..shop.alliance.state.policy().clone() };
        let change =
            PolicyChange { expected_revision: policy.revision, policy, switches: Default::default() };
        shop.run("op", Command::PolicyChange(change.into())).unwrap();
        shop
    }

    fn without_fair_outcomes() -> Shop {
        Shop::earlier(Some(Rules::of_format_17()))
    }

    fn raise(&mut self) {
        let (fen, promise) = (self.fen(EVERYBODY), self.promise());
        self.run("op", Command::RaiseFormat { to: Format::NEWEST }).unwrap();
        assert_eq!((self.fen(EVERYBODY), self.promise()), (fen, promise));
    }

    fn promise(&self) -> Option<millpool_alliance::Promise> {
        self.alliance.state.bookings().get(&self.id).map(|lot| lot.promise.clone())
    }
}

/// Format 18 has an operation's supplies in its charge.
fn supplied(plants: &[&str]) -> Shop {
    with_supplied_order(with_lists(Shop::in_format(Format::V18, TERMS)), plants)
}

#[test]
fn a_new_cluster_has_the_recommended_rules_and_keeps_them() {
    let mut alliance = Alliance { state: State::default(), revision: 0, ..Alliance::empty() };
    alliance.ok(operator(), Command::RaiseFormat { to: Format::NEWEST });
    let policy = alliance.state.policy().clone();
    assert_eq!(policy.fulfilment.as_deref(), Some(&Rules::recommended()));

    let switched =
        PolicyChange { policy: policy.clone(), switches: Default::default(), expected_revision: 0 };
    let without = Command::PutPolicy { policy: Policy { fulfilment: None, ..policy }, expected_revision: 0 };
    for command in [without, Command::PolicyChange(switched.into())] {
        assert_eq!(alliance.refused(operator(), command).field, "policy.fulfilment");
    }
}

#[test]
fn a_policy_keeps_its_settings() {
    let rules = Rules { review_s: 60, ..Rules::of_format_17() };
    let mut shop = Shop::earlier(Some(rules.clone()));
    shop.raise();
    assert_eq!(shop.alliance.state.fulfilment_rules(), &rules);

    let mut shop = Shop::in_format(Format::V20, TERMS);
    shop.raise();
    assert_eq!(shop.alliance.state.fulfilment_rules().overtime_limit_fen, 50_000);
}

#[test]
fn supplies_that_were_charged_with_their_operation_are_not_charged_again() {
    let mut shop = supplied(&["a", "c"]);
    shop.make(0);
    shop.answer("a", TodoKind::Send, Action::Send);
    shop.raise();

    shop.make(1);
    shop.answer("c", TodoKind::Send, Action::Send);
    assert_eq!(shop.fen(["bo", "op"]), [price(&shop), 0]);
}

#[test]
fn supplies_that_a_disagreement_withholds_are_charged_when_it_ends() {
    let paid = [false, true].map(|is_raised| {
        let mut shop = with_lists(Shop::in_format(Format::V18, TERMS));
        shop.book(finished_part(shaft(2)), &[("a", MONDAY + 6 * HOUR), ("c", MONDAY + 12 * HOUR)]);
        shop.make(0);
        shop.answer("a", TodoKind::Send, Action::Send);
        let leg = shop.subject("c", TodoKind::Receive);
        shop.count("c", Action::Receive, leg, 18).unwrap();
        shop.make_now("c", 1, 18);
        assert!(shop.alliance.state.withholds_charges(shop.id));

        if is_raised {
            shop.raise();
        }
        shop.step("a", Action::Concede, leg, None).unwrap();
        shop.answer("c", TodoKind::Send, Action::Send);
        shop.fen(["bo", "c"])
    });
    // Today the plant that lost the pieces bears their share of the delivery.
    assert_eq!(paid, [[42_300, 13_500], [42_300, 13_800]]);
}

#[test]
fn supplies_that_a_ruling_has_credited_are_not_charged_again() {
    for left_fen in [0, 700] {
        let mut shop = supplied(&["a", "c"]);
        shop.make(0);
        let ([charged_fen], entry) = (shop.fen(["bo"]), shop.entries()[0].clone());
        let ruling = Resolution {
            account: account("bo"),
            entry: entry.id,
            credit_fen: charged_fen - left_fen,
            from_alliance: false,
            remaining_fen: charged_fen,
            text: "bad".into(),
        };
        let dispute = Billing::Dispute { account: account("bo"), entry, reason: "bad".into() };
        shop.run("bo", Command::Billing(dispute.into())).unwrap();
        shop.run("op", Command::Billing(Billing::Resolve(ruling).into())).unwrap();

        shop.raise();
        internals::settle_all(&mut shop.alliance.state);
        assert!(shop.fen(["bo"])[0] <= left_fen, "{:?}", shop.fen(["bo"]));
    }
}

#[test]
fn a_promise_for_when_the_parts_can_leave_stays_one() {
    let mut shop = supplied(&["a"]);
    shop.raise();

    let lot = shop.alliance.booking(&shop.id);
    assert!(lot.order.supplies.delivery && !shop.alliance.state.promises_arrival(&lot.order, Some(shop.id)));
    shop.make(0);
    shop.answer("a", TodoKind::Send, Action::Send);
    assert_eq!(shop.fen(["bo", "a"]), [32_000; 2]);
}

#[test]
fn a_booking_without_a_traveller_goes_on_from_where_it_is() {
    let mut shop = Shop::earlier(None);
    shop.book(shaft(2), &[("c", SOON), ("b", MONDAY + 9 * HOUR)]);
    shop.make(0);
    shop.raise();
    assert_eq!((shop.job("c").stage, shop.job("b").stage), (JobStage::Finished, JobStage::Accepted));
    assert_eq!(shop.to_send(), ["c b 20"]);

    shop.make(1);
    assert_eq!(shop.fen(["bo", "op"]), [price(&shop), 0]);
}

#[test]
fn only_a_short_finish_from_before_the_raise_needs_no_confirmation() {
    for (took_s, held) in [(70, 0), (90, 1)] {
        let mut shop = Shop::earlier(None);
        shop.book(shaft(1), &[("c", SOON)]);
        shop.until(SOON);
        assert_eq!(shop.alliance.happens("c", started(&shop.id, 0)), None);
        shop.until(SOON + 80);
        shop.raise();

        shop.until(SOON + 100);
        assert_eq!(shop.alliance.happened("c", SOON + took_s, made(shop.id, 0, 20, 0)), None);
        assert_eq!(shop.t().held.len(), held, "after {took_s} s");
    }
}

#[test]
fn a_finished_booking_without_a_traveller_asks_nothing_of_anybody() {
    let mut shop = Shop::earlier(None);
    shop.book(shaft(1), &[("c", SOON)]);
    shop.make(0);
    shop.raise();

    assert_eq!(shop.t().todos, []);
    assert_eq!(shop.alliance.state.order_stage(shop.id), Some(OrderStage::Accepted));
}

#[test]
fn missing_material_stays_to_be_sent() {
    let mut shop = Shop::without_fair_outcomes();
    shop.book(sent_by_buyer(shaft(1)), &[("c", MONDAY + 6 * HOUR)]);
    shop.answer("bo", TodoKind::Send, Action::Send);
    shop.count("c", Action::Receive, shop.leg(Cargo::Material), 12).unwrap();

    shop.raise();
    assert_eq!(shop.to_send(), ["bo c 8"]);
}

#[test]
fn a_return_of_more_than_the_plant_has_had_is_corrected() {
    let mut shop = Shop::in_format(Format::V20, TERMS);
    shop.book(sent_by_buyer(shaft(1)), &[("c", MONDAY + 6 * HOUR)]);
    shop.act("c", Action::Receive, shop.leg(Cargo::Material), |act| act.pieces = 12).unwrap();
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.cancel("op").unwrap();
    assert_eq!(shop.legs(), ["bo C 12", "C bo 20"]);

    shop.raise();
    assert_eq!(shop.legs(), ["bo C 12", "C bo 12"]);
}

#[test]
fn a_short_receipt_can_be_corrected_afterwards() {
    let mut shop = Shop::without_fair_outcomes();
    shop.book(shaft(1), &[("c", MONDAY + 6 * HOUR)]);
    shop.make(0);
    shop.answer("c", TodoKind::Send, Action::Send);
    shop.count("bo", Action::Receive, shop.leg(Cargo::Parts), 2).unwrap();

    shop.raise();
    assert_eq!(shop.fen(["bo", "c"]), [1200; 2]);
    shop.step("bo", Action::CorrectCount, shop.leg(Cargo::Parts), Some(20)).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [12_000; 2]);
}

#[test]
fn a_channel_with_a_feishu_url_gets_its_kind() {
    let origins = Rules::recommended().webhook_origins;
    let mut shop = Shop::earlier(Some(Rules { webhook_origins: origins, ..Rules::of_format_17() }));
    let channel = Channel {
        name: "office".into(),
        kind: ChannelKind::Dingtalk,
        target: "https://open.feishu.cn/open-apis/bot/v2/hook/key".into(),
        secret: String::new(),
        language: String::new(),
        delivered: 0,
        last_error: String::new(),
    };
    let kind =
        |shop: &Shop, name| shop.alliance.state.companies().get(&account(name)).unwrap().channels[0].kind;

    shop.settings("a", |company| company.channels = vec![channel.clone()]).unwrap();
    assert_eq!(kind(&shop, "a"), ChannelKind::Dingtalk);

    shop.raise();
    shop.settings("b", |company| company.channels = vec![channel]).unwrap();
    assert_eq!([kind(&shop, "a"), kind(&shop, "b")], [ChannelKind::Feishu; 2]);
}
