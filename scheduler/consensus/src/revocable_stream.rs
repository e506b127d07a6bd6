//! A request stream that its owner can revoke.
//!
//! A connection keeps a call's request stream after the call ends, and does not poll it while the peer is not reading. That
//! stream can hold the lock of openraft's log reader, which the next stream to that peer needs. The caller therefore revokes
//! the stream when the call ends.

use futures::{Stream, StreamExt as _};
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, Waker};

/// Revokes the stream when dropped.
pub(super) struct RevokeGuard<S>(Arc<Mutex<Inner<S>>>);

/// A stream that ends when it is revoked.
pub(super) struct Revocable<S>(Arc<Mutex<Inner<S>>>);

struct Inner<S> {
    /// `None` once revoked.
    stream: Option<S>,
    /// The consumer to wake on revocation.
    waker: Option<Waker>,
}

pub(super) fn revocable<S>(stream: S) -> (RevokeGuard<S>, Revocable<S>) {
    let inner = Arc::new(Mutex::new(Inner { stream: Some(stream), waker: None }));
    (RevokeGuard(inner.clone()), Revocable(inner))
}

impl<S> Drop for RevokeGuard<S> {
    fn drop(&mut self) {
        let (stream, waker) = {
            let mut inner = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            (inner.stream.take(), inner.waker.take())
        };
        drop(stream);
        waker.into_iter().for_each(Waker::wake);
    }
}

impl<S: Stream + Unpin> Stream for Revocable<S> {
    type Item = S::Item;

    fn poll_next(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<S::Item>> {
        let mut inner = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(stream) = &mut inner.stream else { return Poll::Ready(None) };
        let next = stream.poll_next_unpin(cx);
        inner.waker = next.is_pending().then(|| cx.waker().clone());
        next
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use tokio::sync::mpsc;
    use tokio_stream::wrappers::ReceiverStream;

    #[tokio::test]
    async fn a_revoked_stream_takes_no_more_items() {
        let (sender, source) = mpsc::channel(2);
        let source = Arc::new(tokio::sync::Mutex::new(source));
        let draw = |source: Arc<tokio::sync::Mutex<mpsc::Receiver<u32>>>| {
            let next = |source: Arc<tokio::sync::Mutex<mpsc::Receiver<u32>>>| async {
                let next = source.lock().await.recv().await?;
                Some((next, source))
            };
            Box::pin(futures::stream::unfold(source, next))
        };
        let (guard, mut stream) = revocable(draw(source.clone()));
        sender.send(1).await.unwrap();
        assert_eq!(stream.next().await, Some(1));
        // The connection waits for more, and holds the source's lock, when the call ends.
        let connection = tokio::spawn(async move { stream.next().await });
        tokio::task::yield_now().await;
        drop(guard);
        sender.send(2).await.unwrap();
        let next = tokio::time::timeout(Duration::from_secs(10), draw(source).next()).await;
        assert_eq!(next.unwrap(), Some(2));
        assert_eq!(connection.await.unwrap(), None);
    }

    #[tokio::test]
    async fn revoking_wakes_the_consumer() {
        let (_sender, source) = mpsc::channel::<u32>(1);
        let (guard, mut stream) = revocable(ReceiverStream::new(source));
        let connection = tokio::spawn(async move { stream.next().await });
        tokio::task::yield_now().await;
        drop(guard);
        let ended = tokio::time::timeout(Duration::from_secs(10), connection).await;
        assert_eq!(ended.unwrap().unwrap(), None);
    }
}
