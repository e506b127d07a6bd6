//! Coalescing of commit-index updates with the next append.
//!
//! Messages that wait a moment for the next one, which says as much as they do.
//!
//! A follower is told how much is committed with the entries that it is sent. Where none follow at once, openraft makes a
//! message of that alone: both sides wake up for it and for its answer, just when the next entry is on its way.

use futures::stream::Fuse;
use futures::{Stream, StreamExt as _};
use std::future::Future as _;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::time::{Instant, Sleep};

/// A stream of which those items wait that say nothing by themselves; of several the last one is left.
pub(super) struct Coalesced<S: Stream> {
    input: Fuse<S>,
    says_nothing: fn(&S::Item) -> bool,
    wait: Duration,
    waiting: Option<S::Item>,
    until: Pin<Box<Sleep>>,
}

impl<S: Stream> Coalesced<S> {
    pub(super) fn of(input: S, says_nothing: fn(&S::Item) -> bool, wait: Duration) -> Self {
        let until = Box::pin(tokio::time::sleep(Duration::ZERO));
        Self { input: input.fuse(), says_nothing, wait, waiting: None, until }
    }
}

impl<S: Stream + Unpin> Stream for Coalesced<S>
where
    S::Item: Unpin,
{
    type Item = S::Item;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<S::Item>> {
        while let Poll::Ready(next) = self.input.poll_next_unpin(cx) {
            let Some(next) = next else { return Poll::Ready(self.waiting.take()) };
            if !(self.says_nothing)(&next) {
                self.waiting = None;
                return Poll::Ready(Some(next));
            }
            if self.waiting.replace(next).is_none() {
                let until = Instant::now() + self.wait;
                self.until.as_mut().reset(until);
            }
        }
        match self.waiting.is_some() && self.until.as_mut().poll(cx).is_ready() {
            true => Poll::Ready(self.waiting.take()),
            false => Poll::Pending,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::mpsc;
    use tokio_stream::wrappers::ReceiverStream;

    #[tokio::test(start_paused = true)]
    async fn what_says_nothing_waits_for_the_next_but_not_for_long() {
        let (sender, receiver) = mpsc::channel(64);
        let wait = Duration::from_millis(2);
        let mut company = Coalesced::of(ReceiverStream::new(receiver), |n: &u32| n.is_multiple_of(2), wait);
        let begun = Instant::now();
        for n in [1, 2, 4, 5, 6, 8] {
            sender.send(n).await.unwrap();
        }
        assert_eq!((company.next().await, company.next().await), (Some(1), Some(5)));
        assert_eq!(begun.elapsed(), Duration::ZERO);
        assert_eq!(company.next().await, Some(8));
        assert_eq!(begun.elapsed(), wait);
        // However many come: the first has waited long enough.
        let sends = tokio::spawn(async move {
            for n in (10..).step_by(2).take(20) {
                sender.send(n).await.unwrap();
                tokio::time::sleep(wait / 2).await;
            }
        });
        let begun = Instant::now();
        assert!(company.next().await.unwrap() < 20);
        assert!(begun.elapsed() <= wait);
        sends.await.unwrap();
        assert_eq!(company.next().await, Some(48));
        assert_eq!((company.next().await, company.next().await), (None, None));
    }
}
