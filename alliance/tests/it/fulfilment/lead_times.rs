//! What a plant's stated lead time means once it is booked, and what older formats make of it.

use super::fair::fair;
use super::shop::*;
use millpool_alliance::Format;
use millpool_alliance::parts::StatedTerms;
use millpool_alliance::parts::terms::NewMessage;
use millpool_alliance::parts::{NewEnquiry, PartCommand, PlantAnswer};
use millpool_alliance::registry::MachineClass;

fn named_shaft() -> Order {
    let mut order = with_drawing(shaft(0), 1);
    Arc::make_mut(order.details.as_mut().unwrap()).part = "shaft".into();
    order
}

fn ask(shop: &mut Shop, id: &str, order: Order, plant: &str) -> Result<(), Refusal> {
    let new = NewEnquiry { id: id.into(), order: order.into(), plants: vec![PlantId::trusted(plant)] };
    shop.run("bo", Command::Parts(PartCommand::Ask(new).into()))
}

/// Answers `q1` at 5 CNY a piece.
fn answer(shop: &mut Shop, plant: &str, lead_days: u32) -> Result<(), Refusal> {
    let answer = PlantAnswer {
        enquiry: "q1".into(),
        plant: PlantId::trusted(plant),
        work: Some(shaft(1).into()),
        one_off_fen: 0,
        text: String::new(),
        terms: Some(StatedTerms { fen_per_piece: 500, lead_days, ..Default::default() }.into()),
    };
    shop.run(plant, Command::Parts(PartCommand::Answer(answer).into()))
}

fn answered_order(shop: &Shop, id: &str) -> Option<Order> {
    shop.alliance.state.enquiry(id).unwrap().plants[0].order.as_deref().cloned()
}

fn booked(mut shop: Shop, lead_days: u32) -> Shop {
    ask(&mut shop, "q1", named_shaft(), "a").unwrap();
    answer(&mut shop, "a", lead_days).unwrap();
    shop.book(answered_order(&shop, "q1").unwrap(), &[("a", SOON)]);
    shop
}

fn in_format_19() -> Shop {
    Shop::in_format(Format::V19, Default::default())
}

fn say(shop: &mut Shop, name: &str) -> Result<(), Refusal> {
    let message = NewMessage { enquiry: "q1".into(), plant: PlantId::trusted("a"), text: "C1?".into() };
    shop.run(name, Command::EnquiryMessage(message.into()))
}

#[test]
fn a_promise_is_never_before_the_lead_time_whatever_the_buyer_asks() {
    let mut shop = fair(Default::default());
    ask(&mut shop, "q1", named_shaft(), "a").unwrap();
    answer(&mut shop, "a", 14).unwrap();
    let order = answered_order(&shop, "q1").unwrap();

    let hurried = Terms { promised_by: Some(MONDAY + 13 * DAY), ..Terms::default() };
    let refusal = shop.alliance.try_book_on(order.clone(), hurried, &[("a", SOON)], 0).unwrap_err();
    assert_eq!(refusal.reason, Reason::LaterThanTerms);

    shop.book(order.clone(), &[("a", SOON)]);
    let promise = |shop: &Shop| shop.alliance.state.bookings().get(&shop.id).unwrap().promise.by;
    let first = promise(&shop);
    assert!((14 * DAY..15 * DAY).contains(&(first - MONDAY)));

    shop.amend(Order { due: MONDAY + 2 * DAY, ..order }, one_lot(20, &[("a", SOON)])).unwrap();
    assert_eq!(promise(&shop), first);
}

#[test]
fn a_plant_is_not_overdue_within_its_lead_time() {
    let overdue_s = |lead_days| {
        let mut shop = booked(fair(Default::default()), lead_days);
        shop.until(MONDAY + 3 * DAY);

        let record = shop.alliance.state.outcome_record(shop.id).unwrap().lot(shop.id).unwrap();
        let delays = record.delays_at(shop.alliance.now).into_iter();
        delays.filter(|delay| delay.party == account("a")).map(|delay| delay.seconds).sum::<i64>()
    };

    assert_eq!(overdue_s(4), 0);
    assert!(overdue_s(1) > DAY);
    assert!(overdue_s(0) > overdue_s(1));
}

#[test]
fn a_firm_answer_cannot_lengthen_its_lead_time() {
    let mut shop = fair(Default::default());
    ask(&mut shop, "q1", named_shaft(), "a").unwrap();
    answer(&mut shop, "a", 5).unwrap();
    shop.until(MONDAY + 2 * HOUR);

    assert_eq!(answer(&mut shop, "a", 6).unwrap_err().reason, Reason::WrongStatus);
    answer(&mut shop, "a", 4).unwrap();
}

#[test]
fn only_an_answer_with_a_lead_time_repeats_and_only_for_the_same_work() {
    let mut plated = shaft(1).route.remove(0);
    plated.outside_step = "plating".into();
    plated.wait_s = DAY;

    for (lead_days, order, repeats) in [
        (5, named_shaft().lot_of(24), true),
        (0, named_shaft(), false),
        (5, named_shaft().lot_of(25), false),
        (5, Order { route: vec![plated], ..named_shaft() }, false),
        (5, Order { size: Default::default(), mass_g: 9000, ..named_shaft() }, false),
        (5, Order { details: with_drawing(named_shaft(), 2).details, ..named_shaft() }, false),
    ] {
        let mut shop = booked(fair(Default::default()), lead_days);
        ask(&mut shop, "q2", order, "a").unwrap();
        assert_eq!(answered_order(&shop, "q2").is_some(), repeats);
    }
}

#[test]
fn a_plant_that_declines_the_job_is_not_held_to_its_price_again() {
    let mut shop = booked(fair(Default::default()), 5);
    shop.on_job("a", Action::DeclineJob, "a").unwrap();

    ask(&mut shop, "q2", named_shaft(), "a").unwrap();
    assert_eq!(answered_order(&shop, "q2"), None);
}

#[test]
fn one_side_can_send_five_messages_in_a_row() {
    let mut shop = fair(Default::default());
    ask(&mut shop, "q1", named_shaft(), "a").unwrap();
    for _ in 0..5 {
        say(&mut shop, "bo").unwrap();
    }

    assert_eq!(say(&mut shop, "bo").unwrap_err().reason, Reason::WrongStatus);
    assert_eq!(say(&mut shop, "b").unwrap_err().reason, Reason::UnknownId);
    say(&mut shop, "a").unwrap();
    say(&mut shop, "bo").unwrap();
}

#[test]
fn lead_times_messages_and_last_prices_need_format_20() {
    for (mut shop, has_them) in [(in_format_19(), false), (fair(Default::default()), true)] {
        ask(&mut shop, "q1", named_shaft(), "a").unwrap();
        assert_eq!(say(&mut shop, "a").is_ok(), has_them);
        assert_eq!(answer(&mut shop, "a", 5).is_ok(), has_them);

        answer(&mut shop, "a", 0).unwrap();
        shop.book(answered_order(&shop, "q1").unwrap(), &[("a", SOON)]);
        assert_eq!(shop.alliance.state.last_price(&who("bo").id, ("shaft", "")).is_some(), has_them);
    }
}

#[test]
fn from_format_20_a_plant_can_be_asked_about_a_route_that_it_can_do_in_part() {
    for (mut shop, may_ask) in [(in_format_19(), false), (fair(Default::default()), true)] {
        shop.alliance.lend(machine("lathe", "b", MachineClass::Lathe), &[(MONDAY, MONDAY + 30 * DAY)]);
        let route = vec![operation(MachineClass::Lathe, "a", 3), operation(MachineClass::Mill, "a", 3)];

        assert_eq!(ask(&mut shop, "q1", Order { route, ..named_shaft() }, "a").is_ok(), may_ask);
    }
}

#[test]
fn the_agreed_start_is_the_last_one_that_keeps_the_lead_time_with_a_reserve() {
    let shop = booked(fair(Default::default()), 4);
    let state = &shop.alliance.state;
    let lot = state.bookings().get(&shop.id).unwrap();

    // An hour of work, 30 % of that, and eight hours.
    let end = state.lead_time_end(lot, 0).unwrap();
    assert_eq!(end - state.agreed_start(lot, 0).unwrap(), 78 * 60 + 8 * HOUR);
}

#[test]
fn a_later_release_moves_the_lead_time() {
    let mut shop = booked(fair(Default::default()), 4);
    let order =
        Order { release: MONDAY + 14 * DAY, due: MONDAY + 15 * DAY, ..answered_order(&shop, "q1").unwrap() };
    shop.amend(order, one_lot(20, &[("a", MONDAY + 14 * DAY + HOUR)])).unwrap();

    let lot = shop.alliance.state.bookings().get(&shop.id).unwrap();
    assert!(lot.promise.by > MONDAY + 18 * DAY);
    assert_eq!(shop.alliance.state.lead_time_end(lot, 0), Some(lot.promise.by));
}

#[test]
fn the_agreed_start_is_not_in_time_that_another_lot_has() {
    let mut shop = booked(fair(Default::default()), 4);
    let first = shop.id;
    shop.book(shaft(1).lot_of(2000), &[("a", SOON + 5 * HOUR)]);

    let state = &shop.alliance.state;
    assert_eq!(state.agreed_start(state.bookings().get(&first).unwrap(), 0), Some(SOON + 4 * HOUR));
}

#[test]
fn more_pieces_move_the_lead_time_to_their_planned_end() {
    let mut shop = booked(fair(Default::default()), 1);
    shop.amend(answered_order(&shop, "q1").unwrap().lot_of(2000), one_lot(2000, &[("a", SOON)])).unwrap();

    let lot = shop.alliance.state.bookings().get(&shop.id).unwrap();
    assert_eq!(shop.alliance.state.lead_time_end(lot, 0), Some(SOON + 100 * HOUR));
}
