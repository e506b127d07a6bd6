//! Waiting for a condition, however slow the machine is.

use anyhow::Context as _;
use std::time::{Duration, Instant};

/// The limit of every wait in the demo. It only detects a hang: a step takes seconds, even on a busy machine.
pub const PATIENCE: Duration = Duration::from_secs(600);
/// The pause between two attempts.
const PAUSE: Duration = Duration::from_millis(250);

/// Repeats `step` until it succeeds. After [`PATIENCE`], it fails with the last error.
pub async fn eventually<T>(
    what: &'static str,
    step: impl AsyncFn() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let began = Instant::now();
    loop {
        match step().await {
            Err(_) if began.elapsed() < PATIENCE => tokio::time::sleep(PAUSE).await,
            result => return result.context(what),
        }
    }
}
