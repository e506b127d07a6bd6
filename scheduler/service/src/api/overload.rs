//! Refuses bookings cheaply, because an overloaded node refuses thousands a second.

use super::status::failure;
use crate::planner::Failure;
use axum::body::Body;
use axum::response::Response;
use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// The longest that a refusal waits for others.
const BATCH_TIME: Duration = Duration::from_millis(50);

static RESPONSE: LazyLock<Response<()>> = LazyLock::new(|| failure(Failure::Overloaded).into_http());

/// Sends the leader's refusals in batches, so that those of one connection share a write.
#[derive(Default)]
pub(super) struct Refusals {
    batch_end: Mutex<Option<Instant>>,
}

impl Refusals {
    pub(super) async fn respond(&self) -> Response {
        metrics::counter!("millpool_planner_overdue_total").increment(1);

        tokio::time::sleep_until(self.join_batch()).await;
        RESPONSE.clone().map(|()| Body::empty())
    }

    fn join_batch(&self) -> Instant {
        let now = Instant::now();
        let mut batch_end = self.batch_end.lock().unwrap_or_else(PoisonError::into_inner);

        batch_end.take_if(|end| *end <= now);
        *batch_end.get_or_insert(now + BATCH_TIME)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn refusals_leave_together() {
        let refusals = Refusals::default();
        let began = Instant::now();
        let sent_at = async |asked_ms| {
            tokio::time::sleep(Duration::from_millis(asked_ms)).await;
            refusals.respond().await;
            began.elapsed().as_millis()
        };

        assert_eq!(tokio::join!(sent_at(0), sent_at(30), sent_at(70)), (50, 50, 120));
    }
}
