//! When the next order may be placed. It is stored, because an authority's limits outlast a restart.
//!
//! Let's Encrypt allows an account five failed validations for a name, and one more every 12 minutes.
//! All nodes share that allowance.

use crate::backoff::pause_after;
use backon::ExponentialBuilder;
use serde::{Deserialize, Serialize};
use std::time::Duration;

const PAUSES: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_secs(60))
    .with_factor(4.0)
    .with_max_delay(Duration::from_secs(3600));
const VALIDATION_REFILL_S: u64 = 12 * 60;
/// The longest `Retry-After` that is obeyed. Let's Encrypt's longest limit lasts a week.
const RETRY_AFTER_MAX_S: u64 = 7 * 86_400;

/// The orders that have reached the authority and failed since the last certificate.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Backoff {
    failures: u32,
    /// Seconds since the Unix epoch.
    failed_at: u64,
    /// Up to a quarter is added to a pause. Nodes that ask at one moment may get the same order,
    /// which only one of them can finish.
    jitter_permille: u8,
    /// The pause that the authority asked for.
    pub(super) retry_after_s: u64,
    /// The last failed validation. It outlasts the rate limit that it causes.
    pub(super) validation_error: Option<String>,
    /// Why the last order failed, unless that was its validation.
    pub(super) other_error: Option<String>,
}

impl Backoff {
    /// The same after one more failure.
    pub(super) fn after_failure(&self, now: u64, random: u32) -> Backoff {
        Backoff {
            failures: self.failures.saturating_add(1),
            failed_at: now,
            jitter_permille: (random % 250) as u8,
            validation_error: self.validation_error.clone(),
            ..Backoff::default()
        }
    }

    /// Keeps a clock that was set back from lengthening the pause.
    pub(super) fn clamp_to_clock(&mut self, now: u64) {
        self.failed_at = self.failed_at.min(now);
    }

    /// The earliest time for the next order in a cluster of so many nodes.
    pub(super) fn retry_at(&self, nodes: u64) -> u64 {
        if self.failures == 0 {
            return 0;
        }

        let mut pause_s = pause_after(self.failures, PAUSES).as_secs();
        if nodes > 1 && self.validation_error.is_some() {
            pause_s = pause_s.max(nodes * VALIDATION_REFILL_S);
        }

        let jitter_s = pause_s * u64::from(self.jitter_permille) / 1000;
        self.failed_at.saturating_add(pause_s.max(self.retry_after_s.min(RETRY_AFTER_MAX_S)) + jitter_s)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn up_to_five_nodes_never_exhaust_the_failed_validations() {
        for nodes in 1..=5 {
            let mut backoff = Backoff { validation_error: Some("closed".into()), ..Backoff::default() };
            let mut allowance_s = 5 * VALIDATION_REFILL_S;
            for round in 0..50 {
                let now = backoff.retry_at(nodes);
                allowance_s = (allowance_s + now - backoff.failed_at).min(5 * VALIDATION_REFILL_S);
                assert!(allowance_s >= nodes * VALIDATION_REFILL_S, "{nodes} nodes, round {round}");

                allowance_s -= nodes * VALIDATION_REFILL_S;
                backoff = backoff.after_failure(now, 0);
            }
        }
    }

    #[test]
    fn a_pause_starts_at_a_minute_and_obeys_the_authority() {
        let first = Backoff::default().after_failure(1000, 0);
        assert_eq!(first.retry_at(1), 1060);
        assert_eq!(first.after_failure(1000, 249).retry_at(1), 1299);
        assert_eq!(Backoff { retry_after_s: 122_400, ..first.clone() }.retry_at(1), 123_400);
        assert_eq!(Backoff { retry_after_s: u64::MAX, ..first }.retry_at(1), 1000 + RETRY_AFTER_MAX_S);
    }
}
