//! Retention of closed bookings and past offers.
//!
//! Bookings that are over, and offers whose time has passed, are of use for a while: to read, to recompute, to answer for.
//! [`Policy::history_keep_s`](crate::registry::Policy::history_keep_s) says how long; and as every node has the whole state
//! in memory, there is a most of each, whatever the policy says.

mod rules;

use crate::base::id::BookingId;
use crate::orders::booking::Booking;

/// Most bookings with work to come or in hand; more are refused.
pub const BOOKINGS_OPEN_MAX: usize = 100_000;
/// Most bookings that are over and known. Above it those go first that came to nothing more than
/// [`NOTHING_KEEP_S`] ago, then whatever is over for longest.
pub const BOOKINGS_OVER_MAX: usize = 300_000;
/// What came to nothing does not make room for what was made before this, seconds: who cancels can see that it is so.
pub const NOTHING_KEEP_S: i64 = 86_400;
/// Most bookings that one entry forgets, so that none takes long; the next one goes on.
pub const FORGOTTEN_MAX: usize = 256;
/// Most offers of a machine that are over, or withdrawn, and known; above it those go first that changed longest ago.
pub const OFFERS_OVER_MAX: usize = 256;
/// Shortest that a policy can ask for what is over to be known, seconds.
pub const HISTORY_KEEP_MIN_S: i64 = 60;
/// Longest, seconds.
pub const HISTORY_KEEP_MAX_S: i64 = 10 * 366 * 86_400;

/// A booking that is over, as it waits to be forgotten: what came to nothing apart from what was made, each the longest
/// over first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Over {
    was_made: bool,
    since: i64,
    id: BookingId,
}

impl Over {
    /// None while the booking is open.
    pub(crate) fn of(booking: &Booking) -> Option<Over> {
        if booking.is_open() {
            return None;
        }
        let was_made = booking.steps.iter().any(|step| step.is_finished());
        Some(Over { was_made, since: booking.over_at, id: booking.id })
    }
}
