//! Growing pauses for callers that count or store their failures, and so cannot keep an iterator.

use backon::{BackoffBuilder as _, ExponentialBuilder};
use std::time::Duration;

/// Every pause has reached its maximum after this many failures.
const FAILURES_MAX: u32 = 32;

/// The pause after so many failures in a row.
pub(crate) fn pause_after(failures: u32, pauses: ExponentialBuilder) -> Duration {
    let times = failures.min(FAILURES_MAX) as usize;
    pauses.with_max_times(times).build().last().unwrap_or_default()
}
