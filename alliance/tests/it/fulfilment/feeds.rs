//! The companies' event feeds.

use super::shop::*;

#[test]
fn a_to_do_stays_with_its_event_when_one_entry_changes_several_bookings() {
    let mut shop = Shop::new();
    shop.review("a", ReviewRule::All);
    for hour in [6, 7] {
        shop.book(shaft(1), &[("a", MONDAY + hour * HOUR)]);
    }
    shop.until(shop.job("a").review_by);

    let member = account("a");
    let events = shop.alliance.state.feed_backwards(&member);
    let asking = events.filter(|item| item.turns.iter().any(|turn| turn.kind == TodoKind::AcknowledgeEnd));
    assert_eq!(Vec::from_iter(asking.map(|item| item.summary.id())), ["event-job-unanswered"; 2]);
}
