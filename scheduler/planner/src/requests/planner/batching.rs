//! When a batch of entries is submitted to the log.

use super::Planner;
use crate::requests::request::Intent;
use std::time::Duration;
use tokio::time::Instant;

/// Most entries per batch under load. Sent singly, each would cost a message to every node and an fsync on every disk.
pub(super) const BATCH_MAX: usize = 16;
/// The longest that the first entry of a batch waits for more, while requests are queued or earlier entries are in flight.
const BATCH_WAIT: Duration = Duration::from_millis(3);
/// The same for bookings behind a backlog. A search can take longer than `BATCH_WAIT`, and its entry would then be sent alone.
const BACKLOG_BATCH_WAIT: Duration = Duration::from_millis(75);
/// A batch gets one entry for this many queued requests, so it adds little to the time that they wait anyway.
const QUEUED_PER_ENTRY: usize = 8;

/// How many entries of each kind a batch has.
struct Contents {
    bookings: usize,
    /// Confirmations, stops, reports and the like, which a flood of bookings must not delay.
    others: usize,
}

impl Contents {
    fn wait(&self, queued: usize) -> Duration {
        let should_grow = self.others == 0 && self.bookings < queued / QUEUED_PER_ENTRY;
        if should_grow { BACKLOG_BATCH_WAIT } else { BATCH_WAIT }
    }
}

impl Planner {
    /// The latest time to submit the batch; None if it is empty.
    pub(super) fn batch_due(&self, queued: usize) -> Option<Instant> {
        let first = self.batch.first()?;
        let bookings = self.batch.iter().filter(|it| matches!(it.write.intent, Intent::Book(_))).count();
        let contents = Contents { bookings, others: self.batch.len() - bookings };

        Some(first.since + contents.wait(queued))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_of_bookings_grows_with_the_backlog() {
        let four = Contents { bookings: 4, others: 0 };
        assert_eq!([0, 39, 40].map(|queued| four.wait(queued)), [BATCH_WAIT, BATCH_WAIT, BACKLOG_BATCH_WAIT]);
    }

    #[test]
    fn a_backlog_delays_no_other_entry() {
        assert_eq!(Contents { bookings: 4, others: 1 }.wait(1000), BATCH_WAIT);
    }
}
