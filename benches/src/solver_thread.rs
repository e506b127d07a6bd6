//! Keeps long solves off the async runtime, so that a benchmark can be interrupted.

use anyhow::Context as _;

/// Runs solver work on a thread that Ctrl-C does not wait for.
pub(crate) async fn detached<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> anyhow::Result<T> {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    std::thread::spawn(move || {
        let result = work();
        millpool_solver::await_stragglers();
        drop(sender.send(result));
    });

    receiver.await.context("the solver panicked")
}
