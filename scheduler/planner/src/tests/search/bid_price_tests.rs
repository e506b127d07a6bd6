//! Bid prices, from the demand to the next placement.

use super::*;
use crate::bid_prices::update;
use crate::tests::go_offline;
use crate::wire::snapshot;
use millpool_alliance::learning::bid_prices::{BidPrice, BidPrices};
use millpool_alliance::{Format, Reason, State};

/// A mill at 100 CNY an hour with three days of orders, and one at 130.
fn a_run_on_the_cheap_mill() -> Alliance {
    let mut alliance = plants();
    alliance.lend(rated("cheap", "ya-1", Mill, 100), &weekdays(8, 17));
    alliance.lend(rated("dear", "ya-1", Mill, 130), &weekdays(0, 24));
    fill(&mut alliance, 3);
    alliance
}

/// The same two days later, so the cheap mill has had more orders than it is lent.
fn after_a_run_on_the_cheap_mill() -> Alliance {
    let mut alliance = a_run_on_the_cheap_mill();

    assert_eq!(update(&alliance.state), None, "there is no history yet");
    alliance.tick(alliance.now + 2 * DAY);
    alliance
}

fn price_fen(alliance: &Alliance, machine: &str) -> i64 {
    alliance.state.bid_price_fen(&machine_id(machine))
}

fn put(alliance: &Alliance, machine: &str, fen_per_hour: i64) -> Command {
    let prices = vec![BidPrice { machine: machine_id(machine), fen_per_hour }];
    Command::PutBidPrices(Arc::new(BidPrices { at: alliance.now, prices }))
}

#[test]
fn a_scarce_machine_is_worth_what_it_saves_against_the_next() {
    let mut alliance = after_a_run_on_the_cheap_mill();
    alliance.ok(operator(), update(&alliance.state).unwrap());

    // Nine hours save 270 CNY, and take the machine for 20 minutes more.
    assert_eq!([price_fen(&alliance, "cheap"), price_fen(&alliance, "dear")], [2880, 0]);

    let image = snapshot::decode(&snapshot::encode(&alliance.state.image()), Format::NEWEST).unwrap();
    assert_eq!(State::from_image(image).bid_prices(), alliance.state.bid_prices());
}

#[test]
fn a_plant_that_is_briefly_offline_keeps_its_prices() {
    for (offline_s, has_prices) in [(DAY, true), (3 * DAY + 60, false)] {
        let mut alliance = a_run_on_the_cheap_mill();
        let end = alliance.now + 3 * DAY + 60;

        alliance.tick(end - offline_s);
        go_offline(&mut alliance, "ya-1");
        alliance.tick(end);

        assert_eq!(update(&alliance.state).is_some(), has_prices, "offline for {offline_s} s");
    }
}

#[test]
fn prices_end_with_the_demand_or_when_nobody_renews_them() {
    let mut alliance = after_a_run_on_the_cheap_mill();
    alliance.ok(operator(), update(&alliance.state).unwrap());
    assert_eq!(alliance.state.as_of(alliance.now + 3 * DAY).bid_prices(), None);

    let open: Vec<BookingId> = alliance.state.open_bookings().map(|lot| lot.id).collect();
    for booking in open {
        alliance.ok(operator(), Command::Cancel { booking, reason: String::new() });
    }
    alliance.ok(operator(), update(&alliance.state).unwrap());

    assert_eq!(alliance.state.bid_prices(), None);
    assert_eq!(update(&alliance.state), None);
}

#[test]
fn an_hour_that_is_about_to_be_lost_is_free_and_nobody_pays_the_price() {
    for (day, machine, yuan) in [(1, "cheap", 400), (9, "dear", 520)] {
        let mut alliance = plants();
        alliance.lend(rated("cheap", "ya-1", Mill, 100), &weekdays(8, 17));
        place(&mut alliance, &Order { release: time(21, 8), ..pieces(1, time(30, 17)) }, Objective::Cheapest);
        alliance.lend(rated("dear", "ya-1", Mill, 130), &weekdays(8, 17));
        alliance.ok(operator(), put(&alliance, "cheap", 6000));

        let order = Order { release: time(day, 8), ..pieces(4, time(30, 17)) };
        let command = wanted(&order, Objective::Cheapest).balanced_command(&alliance.state, &pool(&alliance));
        let lot = alliance.ok(buyer("bo"), command.unwrap()).lots()[0].clone();

        assert_eq!(alliance.place(&lot.id, 0).unwrap().0, machine);
        assert_eq!(lot.promise.price.processing_fen, 100 * yuan);
    }
}

#[test]
fn bid_prices_need_format_20() {
    let mut alliance = mills(&["mill"]);
    let command = put(&alliance, "mill", 100);
    let mut image = alliance.state.image();
    image.format = Format::V19;

    assert_eq!(alliance.refused(operator(), put(&alliance, "mill", -1)).reason, Reason::InvalidField);
    alliance.ok(operator(), command.clone());

    alliance.state = State::from_image(image);
    assert!(alliance.refused(operator(), command).message.english().contains("needs storage format 20"));
}
