//! In-flight proposals, and the check that their outcomes match the speculative state.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;

/// Proposals in flight, numbered in order of submission.
#[derive(Default)]
pub(crate) struct InFlight {
    open: Mutex<Open>,
    on_decided: Notify,
    /// An outcome differed from the speculative state's.
    pub(crate) differs: AtomicBool,
}

#[derive(Default)]
struct Open {
    tickets: BTreeSet<u64>,
    last: u64,
    differences: u64,
}

/// The last proposal at some moment, and the number of unexpected outcomes until then.
#[derive(Clone, Copy, Default)]
pub(crate) struct Mark {
    last: u64,
    differences: u64,
}

impl InFlight {
    fn lock(&self) -> MutexGuard<'_, Open> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn begin(self: &Arc<Self>) -> Ticket {
        let mut open = self.lock();
        open.last += 1;
        let number = open.last;
        open.tickets.insert(number);
        Ticket { in_flight: self.clone(), number, as_expected: false }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lock().tickets.is_empty()
    }

    pub(crate) fn mark(&self) -> Mark {
        let open = self.lock();
        Mark { last: open.last, differences: open.differences }
    }

    /// Waits until every proposal up to `mark` is decided. Returns whether all outcomes were as expected.
    pub(crate) async fn decided(&self, mark: Mark) -> bool {
        loop {
            let on_decided = self.on_decided.notified();
            {
                let open = self.lock();
                if open.tickets.first().is_none_or(|first| *first > mark.last) {
                    return open.differences == mark.differences;
                }
            }
            on_decided.await;
        }
    }
}

/// Marks a proposal as in flight until it is dropped.
pub(crate) struct Ticket {
    in_flight: Arc<InFlight>,
    number: u64,
    pub(crate) as_expected: bool,
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let mut open = self.in_flight.lock();
        open.tickets.remove(&self.number);
        if !self.as_expected {
            open.differences += 1;
            self.in_flight.differs.store(true, Ordering::Release);
        }
        drop(open);
        self.in_flight.on_decided.notify_waiters();
    }
}
