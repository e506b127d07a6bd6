//! Purging closed bookings.

use super::*;
use crate::base::id::BookingId;
use crate::base::injected::{Bug, planted};
use crate::base::refusal::{Reason, Refusal};
use crate::orders::booking::Booking;
use crate::schedule::line::Use;
use crate::state::State;
use millpool_messages::msg;

impl State {
    /// How many bookings are over and known.
    pub fn over_len(&self) -> usize {
        self.orders.over.len()
    }

    /// When the next booking is to be forgotten, seconds since the Unix epoch. O(log n).
    pub(crate) fn next_forgetting(&self) -> Option<i64> {
        self.next_to_forget(BOOKINGS_OVER_MAX).map(|(due, _)| due)
    }

    /// Forgets bookings that were known for as long as the policy says, and those above `most`.
    pub(crate) fn forget_bookings(&mut self, most: usize) {
        for _ in 0..FORGOTTEN_MAX {
            let next = self.next_to_forget(most).filter(|(due, _)| *due <= self.now);
            let Some(over) = next.map(|(_, over)| over.clone()) else { break };
            self.forget_lots(&over);
        }
    }

    /// Purges a booking's lots together, once the last of them is due. Until then the others wait for it.
    fn forget_lots(&mut self, over: &Over) {
        let lots = self.lots(&over.id);
        let last = lots.iter().map(|lot| if lot.is_open() { self.now } else { lot.over_at }).max();
        let last = last.filter(|last| *last > over.since || lots.iter().any(|lot| lot.is_open()));
        match (last, self.bookings().get(&over.id)) {
            (Some(over_at), Some(lot)) => self.put_booking(Booking { over_at, ..Booking::clone(lot) }),
            _ => lots.iter().filter_map(|lot| Over::of(lot)).for_each(|over| self.forget_booking(&over)),
        }
    }

    /// Removes a lot that has no place and of which nothing was made.
    pub(crate) fn drop_lot(&mut self, id: &BookingId) {
        self.release(id, crate::orders::booking::Status::Cancelled);
        if let Some(over) = self.bookings().get(id).and_then(|lot| Over::of(lot)) {
            self.forget_booking(&over);
        }
        self.changes.bookings.remove(id);
    }

    /// When the next booking is to be forgotten, and which.
    fn next_to_forget(&self, most: usize) -> Option<(i64, &Over)> {
        let keep_s = self.policy.history_keep_s;
        let keep_s = if planted(Bug::ForgottenTooSoon) { keep_s / 2 } else { keep_s };
        let is_nothing = |over: &&Over| !over.was_made && over.since + NOTHING_KEEP_S <= self.now;
        if self.orders.over.len() > most {
            let first = self.orders.over.first().filter(is_nothing).or_else(|| self.longest_over());
            return first.map(|over| (self.now, over));
        }
        self.longest_over().filter(|_| keep_s != 0).map(|over| (over.since + keep_s, over))
    }

    fn longest_over(&self) -> Option<&Over> {
        let from = |was_made| {
            let first = Over { was_made, since: i64::MIN, id: BookingId::numbered(0) };
            self.orders.over.range(first..).next()
        };
        [from(false), from(true)].into_iter().flatten().min_by_key(|over| over.since)
    }

    fn forget_booking(&mut self, over: &Over) {
        self.orders.over.take(over);
        let Some(booking) = self.orders.bookings.take(&over.id) else { return };
        self.orders.of_buyer.take(&(booking.buyer.clone(), over.id));
        self.forget_sessions(&over.id);
        self.on_booking_purged(&over.id);
        // The last work on a line stays while a changeover counts on it, and nobody needs to know whose it was.
        for (k, step) in booking.steps.iter().enumerate() {
            let machine = step.place.as_ref().map(|place| &place.machine);
            let at = machine.and_then(|id| self.stations().get(id)?.find_begun(&over.id, k as u32, self.now));
            if let (Some(machine), Some(at)) = (machine, at)
                && let Some(station) = self.station_mut(machine)
            {
                station.line[at].purpose = Use::Tooling;
                self.changes.machines.insert(machine.clone());
            }
        }
    }

    /// Refuses a booking for which the state has no room.
    pub(crate) fn check_room(&self) -> Result<(), Refusal> {
        let open = self.orders.open.len();
        if open < BOOKINGS_OPEN_MAX {
            return Ok(());
        }
        let accepted = msg!(
            "accepted-open-bookings",
            "fewer than {bookings_open_max} in the alliance: cancel bookings that are not needed",
            bookings_open_max = BOOKINGS_OPEN_MAX
        );
        Err(Refusal::of_field(Reason::TooManyBookings, "open bookings (count)", open, accepted))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::id::OfferId;
    use crate::base::id::PrincipalId;
    use crate::base::refusal::Reason;
    use crate::capacity::registry::{MachineClass, Policy};
    use crate::command::{Command, Entry};
    use crate::orders::order::Objective;
    use crate::scenes::build::*;
    use crate::schedule::line::Phase;

    const EIGHT: i64 = MONDAY + 8 * HOUR;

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
        assert_eq!(alliance.state.over_len(), 2);
        assert_eq!(alliance.state.next_due(), Some(EIGHT + DAY), "the hold is forgotten");
        alliance.tick(EIGHT + DAY - 1);
        assert!(is_known(&alliance, &held) && is_known(&alliance, &made));
        alliance.tick(EIGHT + DAY);
        assert!(!is_known(&alliance, &held) && is_known(&alliance, &made));
        alliance.tick(EIGHT + HOUR + DAY);
        assert!(!is_known(&alliance, &made) && is_known(&alliance, &open));
        assert_eq!(
            alliance.state.bookings_of(&PrincipalId::trusted("bo"), BookingId::numbered(0)).count(),
            1
        );
        assert_eq!(alliance.state.next_due(), None);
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
            alliance.state.forget_bookings(most);
            assert_eq!((alliance.state.over_len(), is_known(&alliance, &made)), (left, true));
        }
        assert!(cancelled.iter().all(|id| !is_known(&alliance, id)));
        alliance.state.forget_bookings(0);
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
        alliance.state.forget_bookings(1);
        assert!(is_known(&alliance, &cancelled) && !is_known(&alliance, &made), "the longest over goes");
    }

    #[test]
    fn a_machine_has_a_limited_number_of_offers_that_are_withdrawn() {
        let mut alliance = mills_that_keep(0);
        for n in 0..300 {
            let far = EIGHT + 1000 * DAY;
            alliance
                .ok(operator(), Command::CreateOffer(offer(&format!("w{n:03}"), "m1", &[(far, far + HOUR)])));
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
        many.for_each(|id| alliance.state.orders.open.add(id));
        alliance.state.keep();
        let room = alliance.state.check_room();
        alliance.state.orders.open.add(BookingId::numbered(999_999));
        alliance.state.keep();
        let full = alliance.state.check_room().unwrap_err();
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
}
