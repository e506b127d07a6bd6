//! Checks that lamps are read often enough to see them blink. A slower poll can meet the same phase many times in a row,
//! and would show a blinking lamp as dark or steady.

use crate::fault::Fault;
use millpool_messages::msg;
use std::time::Duration;
use tokio::time::Instant;

/// The longest usable interval between samples, as a share of the blink period. Each phase lasts half of that period.
const INTERVAL_MAX_PERCENT: u32 = 45;
/// Late samples that are tolerated between two fully observed blinks, as when another unit times out twice.
const LATE_MAX: u32 = 2;
/// A single interval of this many blink periods is not tolerated.
const MISSED_BLINKS_MAX: u32 = 5;

/// How far a sample can be trusted.
pub(super) enum Verdict {
    /// The rate is not known yet.
    First,
    OnTime,
    /// A flash may have been missed, so the lamps must be watched for this long before they count as dark or steady.
    Late(Duration),
    TooSlow(Fault),
}

pub(super) struct Sampling {
    blink: Duration,
    last: Option<Instant>,
    /// How long the samples have been on time.
    observed: Duration,
    late: u32,
    fault: Option<Fault>,
}

impl Sampling {
    pub fn new(blink: Duration) -> Self {
        Self { blink, last: None, observed: Duration::ZERO, late: LATE_MAX, fault: None }
    }

    /// Judges a sample that was taken `now`.
    pub(crate) fn judge(&mut self, now: Instant) -> Verdict {
        let Some(last) = self.last.replace(now) else { return Verdict::First };
        let (interval, limit) = (now - last, self.blink * INTERVAL_MAX_PERCENT / 100);
        let window = self.blink + limit;
        let verdict = if interval <= limit {
            self.observed += interval;
            if self.observed >= window {
                (self.late, self.fault) = (0, None);
            }
            Verdict::OnTime
        } else {
            (self.observed, self.late) = (Duration::ZERO, self.late.saturating_add(1));
            if self.late > LATE_MAX || interval > self.blink * MISSED_BLINKS_MAX {
                self.fault.get_or_insert_with(|| too_slow(interval, limit));
            }
            Verdict::Late(window)
        };
        self.fault.clone().map_or(verdict, Verdict::TooSlow)
    }
}

fn too_slow(interval: Duration, limit: Duration) -> Fault {
    let [cycle_ms, limit_ms] = [interval, limit].map(|time| time.as_millis() as u64);
    Fault::new(
        "polling_too_slow",
        msg!(
            "agent-slow-poll",
            "the lamps were read {cycle_ms} ms apart, but seeing them blink needs {limit_ms} ms or less",
            cycle_ms,
            limit_ms
        ),
        msg!(
            "agent-slow-poll-remedy",
            "lower interval_ms, raise the baud rate or put fewer units on the bus; if no lamp ever blinks, set \
             blink_ms = 0"
        ),
    )
}
