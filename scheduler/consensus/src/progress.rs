//! The deadline of a transfer, which counts time without progress.
//!
//! A transfer begins with its patience. Each byte earns back the time that it would take at
//! [`BYTES_PER_SECOND_MIN`], up to that patience. So a transfer of any size may go on, a frozen
//! peer is noticed after the patience, and a sender that trickles runs out of time.

use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// The slowest sender that is not cut off, 16 kbit/s.
pub const BYTES_PER_SECOND_MIN: u32 = 2000;

/// The progress of one transfer. Clones share it.
#[derive(Debug, Clone)]
pub struct Progress {
    patience: Duration,
    deadline: Arc<Mutex<Instant>>,
}

/// The transfer has stopped, or is slower than [`BYTES_PER_SECOND_MIN`].
#[derive(Debug, PartialEq, Eq)]
pub struct Stalled;

impl Progress {
    /// A transfer that begins now, and may stand still for `patience`.
    pub fn new(patience: Duration) -> Self {
        let deadline = Arc::new(Mutex::new(Instant::now() + patience));
        Self { patience, deadline }
    }

    /// Records bytes that have crossed the link.
    pub fn advance(&self, bytes: usize) {
        let earned = Duration::from_secs(bytes as u64) / BYTES_PER_SECOND_MIN;
        self.extend(earned);
    }

    /// Gives the transfer its whole patience again.
    pub(crate) fn restart(&self) {
        self.extend(self.patience);
    }

    /// Awaits a step of the transfer, unless the transfer stalls first.
    pub async fn within<T>(&self, step: impl Future<Output = T>) -> Result<T, Stalled> {
        let mut step = pin!(step);

        loop {
            let deadline = self.deadline();
            match tokio::time::timeout_at(deadline, step.as_mut()).await {
                Ok(outcome) => return Ok(outcome),
                Err(_) if self.deadline() == deadline => return Err(Stalled),
                Err(_) => {}
            }
        }
    }

    pub(crate) fn patience(&self) -> Duration {
        self.patience
    }

    pub(crate) fn deadline(&self) -> Instant {
        *self.lock()
    }

    fn extend(&self, earned: Duration) {
        let now = Instant::now();
        let mut deadline = self.lock();

        let left = deadline.saturating_duration_since(now);
        *deadline = now + (left + earned).min(self.patience);
    }

    fn lock(&self) -> MutexGuard<'_, Instant> {
        self.deadline.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PATIENCE: Duration = Duration::from_secs(30);
    const HOUR_S: u64 = 3600;

    /// The seconds after which a sender of so many bytes a second is cut off, if within an hour.
    async fn cut_off_after_s(bytes_per_second: usize) -> Option<u64> {
        let began = Instant::now();
        let progress = Progress::new(PATIENCE);

        let send = async {
            for _ in 0..HOUR_S {
                tokio::time::sleep(Duration::from_secs(1)).await;
                progress.advance(bytes_per_second);
            }
        };
        progress.within(send).await.err().map(|_| began.elapsed().as_secs())
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_sender_below_the_minimum_rate_is_cut_off() {
        assert_eq!(cut_off_after_s(0).await, Some(30));
        assert_eq!(cut_off_after_s(1).await, Some(30));
        assert_eq!(cut_off_after_s(1000).await, Some(59));
        assert_eq!(cut_off_after_s(2000).await, None);
    }

    #[tokio::test(start_paused = true)]
    async fn a_fast_start_earns_no_more_than_the_patience() {
        let began = Instant::now();
        let progress = Progress::new(PATIENCE);
        progress.advance(100 << 20);

        assert_eq!(progress.within(std::future::pending::<()>()).await, Err(Stalled));
        assert_eq!(began.elapsed(), PATIENCE);
    }
}
