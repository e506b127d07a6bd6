//! Asking plants for times.

use super::shop::*;
use millpool_alliance::parts::StatedTerms;
use millpool_alliance::parts::{EnquiryStage, NewEnquiry, PartCommand, PlantAnswer};
use millpool_alliance::registry::MachineClass;

fn ask(shop: &mut Shop, id: &str, plants: &[&str]) -> Result<(), Refusal> {
    let plants = plants.iter().map(|plant| PlantId::trusted(plant)).collect();
    let new = NewEnquiry { id: id.into(), order: with_drawing(shaft(0), 1).into(), plants };
    shop.run("bo", Command::Parts(PartCommand::Ask(new).into()))
}

fn respond(
    shop: &mut Shop,
    name: &str,
    plant: &str,
    work: Option<Order>,
    one_off_fen: i64,
) -> Result<(), Refusal> {
    let answer = PlantAnswer {
        enquiry: "q1".into(),
        plant: PlantId::trusted(plant),
        work: work.map(Arc::new),
        one_off_fen,
        text: "jaws".into(),
        terms: None,
    };
    shop.run(name, Command::Parts(PartCommand::Answer(answer).into()))
}

/// An enquiry to a, b and c, and the order that books the answer of a.
fn answered() -> (Shop, Order) {
    let mut shop = Shop::new();
    ask(&mut shop, "q1", &["a", "b", "c"]).unwrap();
    respond(&mut shop, "a", "a", Some(shaft(1)), 5000).unwrap();
    let order = shop.alliance.state.enquiry("q1").unwrap().plants[0].order.as_deref().cloned().unwrap();
    (shop, order)
}

fn stages(shop: &Shop) -> Vec<EnquiryStage> {
    shop.alliance.state.enquiry("q1").unwrap().plants.iter().map(|asked| asked.stage).collect()
}

fn refusal(shop: &mut Shop, order: &Order, plant: &str) -> Reason {
    let start = shop.alliance.now + DAY;
    shop.alliance.try_book_on(order.clone(), Terms::default(), &[(plant, start)], 0).unwrap_err().reason
}

#[test]
fn an_answer_is_booked_once_without_review_and_with_its_one_off_cost() {
    let (mut shop, order) = answered();
    shop.review("a", ReviewRule::All);
    respond(&mut shop, "b", "b", None, 0).unwrap();
    shop.book(order.clone(), &[("a", SOON)]);
    assert_eq!(stages(&shop), [EnquiryStage::Booked, EnquiryStage::Declined, EnquiryStage::Unanswered]);
    assert_eq!((shop.job("a").stage, shop.job("a").pay_fen), (JobStage::Accepted, 14_000));
    assert_eq!(refusal(&mut shop, &order, "a"), Reason::WrongStatus);
    assert_eq!(respond(&mut shop, "c", "c", Some(shaft(1)), 0).unwrap_err().reason, Reason::WrongStatus);
    shop.make(0);
    assert_eq!(shop.fen(["bo", "a"]), [14_000, 14_000]);
}

#[test]
fn only_the_current_answer_can_be_booked_and_only_at_its_plant() {
    let (mut shop, order) = answered();
    assert_eq!(refusal(&mut shop, &order, "b"), Reason::InvalidField);
    let quicker = Order { route: vec![operation(MachineClass::Mill, "a", 1)], ..order.clone() };
    for other in [quicker, with_drawing(order.clone(), 2), order.lot_of(21), order.lot_of(1)] {
        assert_eq!(refusal(&mut shop, &other, "a"), Reason::RevisionMismatch);
    }
    respond(&mut shop, "a", "a", Some(shaft(1)), 9000).unwrap();
    assert_eq!(refusal(&mut shop, &order, "a"), Reason::RevisionMismatch);
}

#[test]
fn a_plant_bears_an_overrun_of_its_own_times() {
    for is_answer in [false, true] {
        let (mut shop, order) = answered();
        shop.book(if is_answer { order } else { shaft(1) }, &[("a", SOON)]);
        shop.until(SOON);
        shop.report("a", started(&shop.id, 0)).unwrap();
        shop.until(SOON + 600);
        let slow = Happening::Progress {
            booking: shop.id,
            operation: 0,
            pieces_good: 1,
            expected_end: SOON + 3 * HOUR,
            left: None,
        };
        shop.report("a", slow).unwrap();
        assert_eq!((shop.job("a").counter.is_none(), shop.t().forfeits_late_credit), (is_answer, !is_answer));
    }
}

#[test]
fn an_enquiry_times_out_expires_and_is_purged() {
    let (mut shop, order) = answered();
    shop.until(MONDAY + 2 * DAY);
    assert_eq!(stages(&shop), [EnquiryStage::Answered, EnquiryStage::Unanswered, EnquiryStage::Unanswered]);
    assert_eq!(respond(&mut shop, "b", "b", Some(shaft(1)), 0).unwrap_err().reason, Reason::WrongStatus);
    shop.until(MONDAY + 16 * DAY);
    assert_eq!(refusal(&mut shop, &order, "a"), Reason::WrongStatus);
    shop.until(MONDAY + 46 * DAY);
    assert!(shop.alliance.state.enquiry("q1").is_none());
}

#[test]
fn plants_answers_and_open_enquiries_are_limited() {
    let (mut shop, _) = answered();
    for (plants, field) in [
        (&["a", "b", "c", "d"][..], "plant_ids (count)"),
        (&["a", "a"][..], "plant_ids[1]"),
        (&["x"][..], "plant_ids[0]"),
    ] {
        assert_eq!(ask(&mut shop, "q2", plants).unwrap_err().field, field);
    }
    for (name, plant) in [("d", "d"), ("a", "b"), ("bo", "b")] {
        assert_eq!(respond(&mut shop, name, plant, None, 0).unwrap_err().reason, Reason::UnknownId);
    }
    let turned = order(vec![operation(MachineClass::Lathe, "a", 3)]);
    assert_eq!(respond(&mut shop, "b", "b", Some(turned), 0).unwrap_err().field, "order.route[0].class_name");
    (2..=200).for_each(|n| ask(&mut shop, &format!("q{n}"), &["a"]).unwrap());
    assert!(ask(&mut shop, "q201", &["a"]).unwrap_err().message.english().contains("200 open"));
    shop.run("bo", Command::Parts(PartCommand::Close("q2".into()).into())).unwrap();
    ask(&mut shop, "q201", &["a"]).unwrap();
}

/// The buyer and plant a get their alerts by email.
fn with_email(mut shop: Shop) -> Shop {
    for name in ["bo", "a"] {
        let (secret, language, last_error) = Default::default();
        let channel = Channel {
            name: "desk".into(),
            kind: ChannelKind::Email,
            target: "desk@example.com".into(),
            secret,
            language,
            delivered: 0,
            last_error,
        };
        shop.settings(name, |company| company.channels = vec![channel]).unwrap();
    }
    shop
}

#[test]
fn people_hear_once_of_the_parts_that_were_sent_together() {
    let mut shop = with_email(Shop::new());
    for id in ["q1", "q2", "q3"] {
        ask(&mut shop, id, &["a"]).unwrap();
    }
    shop.until(shop.alliance.now + 600);
    ask(&mut shop, "q4", &["a"]).unwrap();
    shop.until(MONDAY + 17 * DAY);

    let alerted = |name| {
        Vec::from_iter(
            shop.alliance
                .state
                .alerts_after(&account(name), 0)
                .map(|it| it.enquiry.clone())
                .filter(|id| !id.is_empty()),
        )
    };
    assert_eq!(alerted("a"), ["q1", "q4"]);
    assert_eq!(alerted("bo"), ["q1", "q4"]);
}

#[test]
fn both_sides_are_alerted() {
    let mut shop = with_email(Shop::new());
    ask(&mut shop, "q1", &["a", "b"]).unwrap();
    respond(&mut shop, "a", "a", Some(shaft(1)), 0).unwrap();
    shop.until(MONDAY + 16 * DAY);
    let alerts = |name: &str| -> Vec<String> {
        shop.alliance
            .state
            .alerts_after(&account(name), 0)
            .filter(|alert| alert.enquiry == "q1")
            .map(|alert| alert.summary.id().to_owned())
            .collect()
    };
    assert_eq!(alerts("a"), ["event-enquiry-asked", "event-enquiry-closed"]);
    assert_eq!(alerts("bo"), ["event-enquiry-answered", "event-enquiry-unanswered", "event-enquiry-expired"]);
}

fn answer_for(shop: &mut Shop, enquiry: &str, plant: &str, valid_days: u32) {
    let answer = PlantAnswer {
        enquiry: enquiry.into(),
        plant: PlantId::trusted(plant),
        work: Some(shaft(1).into()),
        one_off_fen: 0,
        text: String::new(),
        terms: Some(StatedTerms { fen_per_piece: 500, valid_days, ..Default::default() }.into()),
    };
    shop.run(plant, Command::Parts(PartCommand::Answer(answer).into())).unwrap();
}

fn expiry_alerts_by(shop: &mut Shop, day: i64) -> usize {
    shop.until(MONDAY + day * DAY);
    shop.alliance
        .state
        .alerts_after(&account("bo"), 0)
        .filter(|it| it.summary.id() == "event-enquiry-expired")
        .count()
}

#[test]
fn only_the_last_answer_for_a_part_alerts_when_it_expires() {
    let mut shop = with_email(super::fair::fair(Default::default()));
    for (id, plant, days) in [("q1", "a", 6), ("q2", "b", 12)] {
        ask(&mut shop, id, &[plant]).unwrap();
        answer_for(&mut shop, id, plant, days);
    }

    assert_eq!([7, 13].map(|day| expiry_alerts_by(&mut shop, day)), [0, 1]);
}

#[test]
fn an_expiry_is_reported_after_a_longer_answer_was_removed() {
    let mut shop = with_email(super::fair::fair(Default::default()));
    ask(&mut shop, "q1", &["a", "b"]).unwrap();
    answer_for(&mut shop, "q1", "a", 6);
    answer_for(&mut shop, "q1", "b", 12);
    shop.until(MONDAY + 4 * DAY);

    let Caller { role, id } = who("b");
    shop.run("op", Command::RevokePrincipal { role, id }).unwrap();

    assert_eq!([5, 7, 20].map(|day| expiry_alerts_by(&mut shop, day)), [0, 1, 1]);
}

#[test]
fn the_buyer_hears_once_when_the_answers_of_a_purchase_expire() {
    let mut shop = with_email(super::fair::fair(Default::default()));
    for id in ["q1", "q2"] {
        ask(&mut shop, id, &["a"]).unwrap();
        answer_for(&mut shop, id, "a", 5);
    }

    assert_eq!([4, 6, 20].map(|day| expiry_alerts_by(&mut shop, day)), [0, 1, 1]);
}

#[test]
fn a_revoked_or_excluded_member_leaves_its_enquiries() {
    let (mut shop, _) = answered();
    let Caller { role, id } = who("a");
    shop.run("op", Command::RevokePrincipal { role, id }).unwrap();
    assert_eq!(stages(&shop), [EnquiryStage::Unanswered, EnquiryStage::Asked, EnquiryStage::Asked]);
    shop.settings("bo", |company| company.excluded_members = vec![MemberId::trusted("b")]).unwrap();
    assert_eq!(stages(&shop)[1], EnquiryStage::Unanswered);
    assert_eq!(ask(&mut shop, "q2", &["a"]).unwrap_err().field, "plant_ids[0]");
}

#[test]
fn an_enquiry_can_leave_the_blank_to_the_plant() {
    let mut shop = Shop::new();
    let order = Order { size: Default::default(), mass_g: 0, ..with_drawing(shaft(0), 1) };
    let new = NewEnquiry { id: "q1".into(), order: order.into(), plants: vec![PlantId::trusted("a")] };
    shop.run("bo", Command::Parts(PartCommand::Ask(new).into())).unwrap();
    respond(&mut shop, "a", "a", Some(shaft(1)), 0).unwrap();

    let answered = shop.alliance.state.enquiry("q1").unwrap().plants[0].order.clone().unwrap();
    assert_eq!((answered.size, answered.mass_g), (shaft(1).size, 1000));
}

#[test]
fn an_answers_one_off_cost_counts_once_against_the_credit_limit() {
    let (mut shop, order) = answered();
    shop.limit_credit(13_999);
    assert_eq!(refusal(&mut shop, &order, "a"), Reason::CreditLimit);

    shop.limit_credit(14_000);
    shop.book(order, &[("a", SOON)]);
}
