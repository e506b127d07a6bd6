//! Purging closed bookings and past offers.

use crate::scenes::build::*;
use millpool_alliance::command::{Command, Entry};
use millpool_alliance::id::{OfferId, PrincipalId};
use millpool_alliance::line::{Phase, Use};
use millpool_alliance::order::Objective;
use millpool_alliance::refusal::Reason;
use millpool_alliance::registry::{MachineClass, Policy};
use millpool_alliance::retention::*;
use millpool_alliance::{BookingId, internals};

/// Mills where what is over is known for so long.
fn mills_that_keep(keep_s: i64) -> Alliance {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    keep(&mut alliance, keep_s);
    alliance
}

fn keep(alliance: &mut Alliance, keep_s: i64) {
    let known = alliance.state.policy().clone();
    let expected_revision = known.revision;
    let policy = Policy { history_keep_s: keep_s, ..known };
    alliance.ok(operator(), Command::PutPolicy { policy, expected_revision });
}

fn is_known(alliance: &Alliance, id: &BookingId) -> bool {
    alliance.state.bookings().get(id).is_some()
}

#[test]
fn what_is_over_is_forgotten_when_its_time_is_up_and_what_is_open_never() {
    let mut alliance = mills_that_keep(DAY);
    let made = alliance.book_mill("a", 60, "m1", EIGHT);
    let open = alliance.book_mill("b", 60, "m1", EIGHT + 2 * HOUR);
    let held = alliance.hold(order(vec![operation(MachineClass::Mill, "a", 5)]), &[("m2", EIGHT)], 600);
    assert_eq!(alliance.state.next_due(), Some(MONDAY + 600), "the hold expires");
    alliance.tick(EIGHT);
    alliance.happens("m1", started(&made, 0));
    alliance.now = EIGHT + HOUR;
    alliance.happens("m1", finished(&made, 0));
    crate::scenes::accept_parts(&mut alliance, made);
    assert_eq!(alliance.state.over_len(), 2);
    assert_eq!(alliance.state.next_due(), Some(EIGHT + DAY), "the hold is forgotten");
    alliance.tick(EIGHT + DAY - 1);
    assert!(is_known(&alliance, &held) && is_known(&alliance, &made));
    alliance.tick(EIGHT + DAY);
    assert!(!is_known(&alliance, &held) && is_known(&alliance, &made));
    alliance.tick(EIGHT + HOUR + DAY);
    assert!(!is_known(&alliance, &made) && is_known(&alliance, &open));
    assert_eq!(alliance.state.bookings_of(&PrincipalId::trusted("bo"), BookingId::numbered(0)).count(), 1);
    assert!(alliance.state.next_due() > Some(alliance.now), "nothing is left to forget");
    let gone = alliance.happens("m1", started(&made, 0)).expect("it is not known");
    assert!(gone.contains("history_keep_s"), "{gone}");
}

#[test]
fn what_turns_out_to_be_lost_is_open_again_and_not_forgotten() {
    let mut alliance = mills_that_keep(DAY);
    let id = alliance.book_mill("a", 60, "m1", EIGHT);
    alliance.now = EIGHT + HOUR;
    alliance.happens("m1", finished(&id, 0));
    assert_eq!((alliance.state.over_len(), alliance.state.next_due()), (1, Some(EIGHT + HOUR + DAY)));
    assert_eq!(alliance.happens("m1", scrapped(&id, 0)), None);
    assert_eq!((alliance.state.over_len(), alliance.state.next_due()), (0, None));
    alliance.tick(EIGHT + 3 * DAY);
    assert!(is_known(&alliance, &id));
    alliance.happens("m1", finished(&id, 0));
    assert_eq!(alliance.state.next_due(), Some(EIGHT + 4 * DAY), "from its second end on");
}

#[test]
fn work_that_stands_on_a_line_outlives_its_booking_as_tooling() {
    let mut alliance = mills_that_keep(HOUR);
    let done = alliance.book_mill("a", 60, "m1", EIGHT);
    let next = alliance.book_mill("b", 60, "m1", EIGHT + DAY);
    alliance.tick(EIGHT);
    alliance.happens("m1", started(&done, 0));
    // So late that its line has it until then.
    let end = EIGHT + HOUR + MINUTE + 1;
    alliance.now = end;
    alliance.happens("m1", finished(&done, 0));
    let before = alliance.place(&next, 0);
    assert_eq!(alliance.station("m1").line[0].operation(), Some((done, 0)));
    alliance.tick(end + HOUR);
    assert!(!is_known(&alliance, &done));
    let first = &alliance.station("m1").line[0];
    assert_eq!((first.phase, &first.purpose, &*first.family), (Phase::Done, &Use::Tooling, "a"));
    assert_eq!(alliance.place(&next, 0), before);
}

#[test]
fn there_is_a_most_of_what_is_over_and_what_came_to_nothing_goes_first() {
    let mut alliance = mills_that_keep(0);
    let made = alliance.book_mill("a", 60, "m1", EIGHT);
    let cancelled: Vec<BookingId> = (1..=3)
        .map(|n| {
            let id = alliance.book_mill("a", 5, "m2", EIGHT + n * HOUR);
            alliance.now += MINUTE;
            alliance.ok(buyer("bo"), Command::Cancel { booking: id, reason: String::new() });
            id
        })
        .collect();
    alliance.now = EIGHT;
    alliance.happens("m1", finished(&made, 0));
    alliance.tick(EIGHT + 3000 * DAY);
    assert_eq!(alliance.state.over_len(), 4, "as long as there is room");
    for (most, left) in [(3, 3), (2, 2), (1, 1)] {
        internals::forget_bookings(&mut alliance.state, most);
        assert_eq!((alliance.state.over_len(), is_known(&alliance, &made)), (left, true));
    }
    assert!(cancelled.iter().all(|id| !is_known(&alliance, id)));
    internals::forget_bookings(&mut alliance.state, 0);
    assert!(!is_known(&alliance, &made));
}

#[test]
fn in_a_full_store_what_comes_to_nothing_can_still_be_seen() {
    let mut alliance = mills_that_keep(0);
    let made = alliance.book_mill("a", 60, "m1", EIGHT);
    alliance.now = EIGHT;
    alliance.happens("m1", finished(&made, 0));
    let cancelled = alliance.book_mill("a", 5, "m2", EIGHT + HOUR);
    alliance.now += 60;
    alliance.ok(buyer("bo"), Command::Cancel { booking: cancelled, reason: String::new() });
    internals::forget_bookings(&mut alliance.state, 1);
    assert!(is_known(&alliance, &cancelled) && !is_known(&alliance, &made), "the longest over goes");
}

#[test]
fn a_machine_has_a_limited_number_of_offers_that_are_withdrawn() {
    let mut alliance = mills_that_keep(0);
    for n in 0..300 {
        let far = EIGHT + 1000 * DAY;
        alliance.ok(operator(), Command::CreateOffer(offer(&format!("w{n:03}"), "m1", &[(far, far + HOUR)])));
        let offer = OfferId::trusted(&format!("w{n:03}"));
        alliance.ok(operator(), Command::WithdrawOffer { offer, accept_disturbance: false });
    }
    let known = alliance.state.offers().len();
    assert_eq!(known, OFFERS_OVER_MAX + 3, "those of both machines that stand, and the newest");
    assert!(alliance.state.offers().get(&OfferId::trusted("w000")).is_none());
    assert!(alliance.state.offers().get(&OfferId::trusted("o-m1")).is_some());
}

#[test]
fn one_entry_forgets_so_many_and_the_next_goes_on() {
    let mut alliance = mills_that_keep(0);
    for n in 0..300 {
        let id = alliance.book_mill("a", 1, "m1", EIGHT + n * MINUTE);
        alliance.ok(buyer("bo"), Command::Cancel { booking: id, reason: String::new() });
    }
    alliance.now += DAY;
    keep(&mut alliance, 60);
    assert_eq!(alliance.state.over_len(), 300);
    alliance.tick(alliance.now);
    assert_eq!(alliance.state.over_len(), 300 - FORGOTTEN_MAX);
    assert!(alliance.state.next_due().is_some_and(|due| due <= alliance.now), "more is due");
    alliance.tick(alliance.now);
    assert_eq!((alliance.state.over_len(), alliance.state.next_due()), (0, None));
}

#[test]
fn more_open_bookings_than_there_is_room_for_are_refused() {
    let mut alliance = mills_that_keep(0);
    let id = alliance.book_mill("a", 60, "m1", EIGHT);
    let many = (1_000_000..).map(BookingId::numbered).take(BOOKINGS_OPEN_MAX - 2);
    internals::count_as_open(&mut alliance.state, many);
    let room = internals::check_room(&alliance.state);
    internals::count_as_open(&mut alliance.state, [BookingId::numbered(999_999)]);
    let full = internals::check_room(&alliance.state).unwrap_err();
    assert_eq!((room, full.reason, full.value.as_str()), (Ok(()), Reason::TooManyBookings, "100000"));
    let again = book(
        order(vec![operation(MachineClass::Mill, "a", 5)]),
        terms(Objective::Fastest),
        &[("m2", EIGHT)],
        0,
    );
    let entry = Entry { at: MONDAY, caller: buyer("bo"), request: None, command: again };
    assert_eq!(alliance.state.apply(99, &entry).result.unwrap_err(), full);
    assert!(is_known(&alliance, &id));
}

#[test]
fn offers_whose_time_has_passed_go_when_their_machine_is_offered_again() {
    let mut alliance = mills_that_keep(DAY);
    let lend = |alliance: &mut Alliance, id: &str, from: i64| {
        alliance.ok(operator(), Command::CreateOffer(offer(id, "m1", &[(from, from + HOUR)])));
    };
    let known = |alliance: &Alliance| -> Vec<String> {
        alliance.state.offers().iter().map(|(id, _)| id.to_string()).collect()
    };
    lend(&mut alliance, "o1", EIGHT + 11 * DAY);
    alliance.tick(EIGHT + 11 * DAY + HOUR + DAY - 1);
    lend(&mut alliance, "o2", EIGHT + 20 * DAY);
    assert_eq!(known(&alliance), ["o-m2", "o1", "o2"], "its first has been over for a day");
    alliance.tick(EIGHT + 12 * DAY + HOUR);
    lend(&mut alliance, "o3", EIGHT + 21 * DAY);
    assert_eq!(known(&alliance), ["o-m2", "o2", "o3"]);
}

#[test]
fn an_offer_stays_while_work_in_hand_began_before_its_end() {
    let mut alliance = mills_that_keep(60);
    let long = alliance.book_mill("a", 600, "m1", EIGHT);
    alliance.tick(EIGHT);
    alliance.happens("m1", started(&long, 0));
    alliance.tick(MONDAY + 12 * DAY);
    let next = offer("o1", "m1", &[(MONDAY + 13 * DAY, MONDAY + 14 * DAY)]);
    alliance.ok(operator(), Command::CreateOffer(next));
    assert!(alliance.state.offers().get(&OfferId::trusted("o-m1")).is_some());
}

#[test]
fn a_policy_keeps_what_is_over_for_a_time_that_can_be() {
    for (history_keep_s, fine) in
        [(0, true), (59, false), (60, true), (HISTORY_KEEP_MAX_S, true), (-60, false)]
    {
        let policy = Policy { history_keep_s, ..policy() };
        assert_eq!(policy.check().is_ok(), fine, "{history_keep_s}");
    }
    let policy = Policy { history_keep_s: HISTORY_KEEP_MAX_S + 1, ..policy() };
    let accepted = policy.check().unwrap_err().accepted;
    assert_eq!(accepted, "0, or 60 to 316224000");
}
