//! Judges a value's timestamp by when the machine was last seen. No I/O.
//!
//! A change cannot be much older than the last time at which the previous value still held. A
//! server may repeat one timestamp, and a gateway may pass on the wrong clock of a device.

use crate::fault::Fault;
use crate::text::cut;
use millpool_messages::msg;

/// Allowance for a clock's offset and for values in transit, ms of wall time.
const OLDER_MAX_MS: f64 = 60_000.0;
/// How long an old timestamp is shown, ms.
const SHOWN_MS: i64 = 3_600_000;
/// Longest name of a signal that a fault quotes, bytes.
const NAME_BYTES_MAX: usize = 100;

/// A timestamp that was not believed.
#[derive(Clone, Debug, PartialEq)]
struct Stale {
    signal: String,
    age_s: i64,
    arrival_ms: i64,
}

/// The check of one machine's timestamps.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Timestamps {
    /// The speed of the plant's clock, where a demonstration runs it faster than the wall.
    pub clock_scale: f64,
    last_stale: Option<Stale>,
}

impl Timestamps {
    /// Whether a change can date from `at_ms`, given that the machine was seen until `seen_ms`.
    pub(crate) fn check(&mut self, signal: &str, at_ms: i64, seen_ms: i64, arrival_ms: i64) -> bool {
        let older_ms = seen_ms.min(arrival_ms).saturating_sub(at_ms);
        if older_ms as f64 <= OLDER_MAX_MS * self.clock_scale.max(1.0) {
            return true;
        }

        self.last_stale = Some(Stale {
            signal: cut(signal, NAME_BYTES_MAX).to_owned(),
            age_s: arrival_ms.saturating_sub(at_ms) / 1000,
            arrival_ms,
        });
        false
    }

    /// Names the last signal with an old timestamp, for an hour.
    pub(crate) fn fault(&self, now_ms: i64) -> Option<Fault> {
        let stale = self.last_stale.as_ref().filter(|stale| now_ms - stale.arrival_ms < SHOWN_MS)?;
        Some(Fault::new(
            "stale_timestamp",
            msg!(
                "agent-stale-timestamp",
                "{signal} changed with a timestamp that is {age_s} s old, so its time of arrival is used",
                signal = stale.signal.as_str(),
                age_s = stale.age_s
            ),
            msg!(
                "agent-stale-timestamp-remedy",
                "set the clock of the control or its gateway, or set time = \"arrival\""
            ),
        ))
    }
}
