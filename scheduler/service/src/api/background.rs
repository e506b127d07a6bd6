//! Work that outlives the request that starts it.

use super::Core;
use super::status::failure;
use crate::planner::Failure;
use std::time::Duration;
use tonic::Status;

pub(super) const RETRY_AFTER: Duration = Duration::from_millis(200);

/// Runs `task` until it ends or the node stops.
pub(super) fn spawn(core: &Core, task: impl Future<Output = ()> + Send + 'static) {
    let consensus = core.consensus.clone();
    let task = Box::pin(task);

    tokio::spawn(async move {
        tokio::select! {
            biased;
            _ = consensus.stop_reason() => {}
            () = task => {}
        }
    });
}

/// Finishes `work` even if the client disconnects, so that its steps are not left half done.
pub(super) async fn detached<T: Send + 'static>(
    work: impl Future<Output = T> + Send + 'static,
) -> Result<T, Status> {
    tokio::spawn(work).await.map_err(|_| failure(Failure::Unknown))
}

/// Repeats `attempt` while the node is overloaded.
pub(super) async fn patiently<T, F: Future<Output = Result<T, Failure>>>(
    attempt: impl Fn() -> F,
) -> Result<T, Failure> {
    loop {
        match attempt().await {
            Err(Failure::Overloaded) => tokio::time::sleep(RETRY_AFTER).await,
            result => return result,
        }
    }
}
