//! The outbox for webhooks.

use millpool_alliance::command::Command;
use millpool_alliance::notifications::*;
use millpool_alliance::registry::MachineClass;
use millpool_alliance::sample::*;
use millpool_alliance::state::State;

fn topics(alliance: &Alliance) -> Vec<(u64, Topic)> {
    assert_eq!(State::from_image(alliance.state.image()).hash(), alliance.state.hash());
    alliance.state.notifications().values().map(|event| (event.seq, event.topic)).collect()
}

#[test]
fn each_stage_of_a_booking_is_stored_once() {
    let a = &mut Alliance::mills(&["m1"]);
    a.ok(operator(), Command::SetWebhooks(vec!["erp".into()]));
    let booking =
        a.hold(order(vec![operation(MachineClass::Mill, "a", 60)]), &[("m1", MONDAY + 8 * HOUR)], HOUR);
    assert_eq!(topics(a), []);
    a.ok(operator(), Command::Confirm { booking });
    a.ok(operator(), Command::Warn(vec![booking]));
    assert_eq!(topics(a), [(1, Topic::Booked)]);
    a.now = MONDAY + 10 * HOUR;
    a.ok(operator(), Command::Warn(vec![booking, booking]));
    a.happens("m1", started(&booking, 0));
    at(a, MONDAY + 11 * HOUR, "m1", finished(&booking, 0));
    assert_eq!(topics(a), [(1, Topic::Booked), (2, Topic::AtRisk), (3, Topic::Completed)]);
    assert!(a.state.image().warnings.is_empty());
}

#[test]
fn an_event_stays_until_every_webhook_has_passed_it() {
    let a = &mut Alliance::mills(&["m1"]);
    a.book_mill("a", 60, "m1", MONDAY + 8 * HOUR);
    a.ok(operator(), Command::SetWebhooks(vec!["erp".into(), "chat".into()]));
    a.book_mill("a", 60, "m1", MONDAY + 10 * HOUR);
    a.ok(operator(), Command::AdvanceCursor(Cursor { webhook: "erp".into(), seq: 99 }));
    assert_eq!(topics(a), [(1, Topic::Booked)]);
    a.ok(operator(), Command::SetWebhooks(vec!["erp".into()]));
    a.book_mill("a", 60, "m1", MONDAY + 12 * HOUR);
    assert_eq!(topics(a), [(2, Topic::Booked)]);
}
