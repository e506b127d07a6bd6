//! Fair scheduling of slow work that needs no planner. It runs off the threads that serve the network and elections.
//!
//! Each kind of work has a FIFO queue, in which one caller has at most as many tasks as run at once. Its other tasks wait
//! outside, so however much it requests, other callers wait for only one round of them.

use crate::consensus::Offload;
use crate::failure::Failure;
use millpool_alliance::command::Caller;
use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::{AcquireError, OwnedSemaphorePermit, Semaphore};

/// Most waiting and running tasks of one kind per caller; more fail with `Overloaded`.
pub const TURNS_MAX: usize = 1024;
/// Longest wait of a quote, the same as for the planner.
const QUOTE_WAIT_MAX: Duration = Duration::from_secs(1);
/// Longest wait of slower work.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// A queue is crowded when a new task would wait for this many tasks on each thread, about a fifth of a second of searches.
pub(crate) const CROWD: usize = 16;

/// A kind of work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Work {
    /// A quote on what this node has applied: one search.
    Quote,
    /// The same for a long route: one long search.
    LongQuote,
    /// An explanation: many searches.
    Explanation,
    /// A usage report, for up to a year.
    Report,
}

/// What a running task holds.
pub(crate) struct Turn {
    _permits: [OwnedSemaphorePermit; 3],
    _in_round: Arc<()>,
}

/// The queue for one kind of work.
struct WorkQueue {
    /// Tasks that run concurrently.
    at_once: usize,
    /// A task that has waited this long fails with `Overloaded`.
    wait_max: Duration,
    running: Arc<Semaphore>,
    /// Each task that is queued or running holds a clone.
    round: Arc<()>,
}

/// One caller's limits for one kind of work.
#[derive(Clone)]
struct CallerLimits {
    admitted: Arc<Semaphore>,
    queued: Arc<Semaphore>,
}

impl CallerLimits {
    /// Its waiting and running tasks.
    fn tasks(&self) -> usize {
        TURNS_MAX - self.admitted.available_permits()
    }
}

/// The queues, and the limits of every caller seen so far. Cheap to clone.
#[derive(Clone)]
pub struct Turns {
    /// By [`Work`].
    queues: Arc<[WorkQueue; 4]>,
    callers: Arc<Mutex<BTreeMap<(Work, Caller), CallerLimits>>>,
    offload: Offload,
}

impl Turns {
    pub(crate) fn new(offload: Offload) -> Self {
        let processors = std::thread::available_parallelism().map_or(1, NonZero::get);
        let queue = |at_once, wait_max| WorkQueue {
            at_once,
            wait_max,
            running: Arc::new(Semaphore::new(at_once)),
            round: Arc::default(),
        };
        let (quotes, long_quotes) =
            (queue(processors, QUOTE_WAIT_MAX), queue(processors.div_ceil(2), WAIT_MAX));
        let (explanations, reports) = (queue(1, WAIT_MAX), queue(1, WAIT_MAX));
        Turns {
            queues: Arc::new([quotes, long_quotes, explanations, reports]),
            callers: Arc::default(),
            offload,
        }
    }

    /// Runs `work` in its caller's turn.
    ///
    /// # Errors
    /// `Overloaded` if it was not started; `Unknown` if it panicked.
    pub async fn run<T: Send + 'static>(
        &self,
        kind: Work,
        caller: Caller,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let turn = self.wait_for_turn(kind, caller).await?;
        self.run_in(turn, work).await
    }

    /// Runs `work` in a turn that has come.
    pub(crate) async fn run_in<T: Send + 'static>(
        &self,
        turn: Turn,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let done = self.offload.run(move || {
            // The work holds the permits, because it continues if the caller disconnects.
            let _turn = turn;
            work()
        });
        done.await.map_err(|_| Failure::Unknown)
    }

    /// Not generic, so that it is compiled once for all callers.
    pub(crate) async fn wait_for_turn(&self, kind: Work, caller: Caller) -> Result<Turn, Failure> {
        let queue = &self.queues[kind as usize];
        let limits = || CallerLimits {
            admitted: Arc::new(Semaphore::new(TURNS_MAX)),
            queued: Arc::new(Semaphore::new(queue.at_once)),
        };
        let CallerLimits { admitted, queued } =
            self.callers().entry((kind, caller)).or_insert_with(limits).clone();
        let admitted = admitted.try_acquire_owned().map_err(|_| Failure::Overloaded)?;

        let turn = async {
            let queued = queued.acquire_owned().await?;
            let in_round = queue.round.clone();
            let running = queue.running.clone().acquire_owned().await?;
            Ok::<_, AcquireError>(Turn { _permits: [running, queued, admitted], _in_round: in_round })
        };
        let Ok(Ok(turn)) = tokio::time::timeout(queue.wait_max, turn).await else {
            return Err(Failure::Overloaded);
        };
        Ok(turn)
    }

    /// Whether this caller's next task would wait so long that optional work should be left out. Another caller's backlog
    /// does not count, because it waits outside.
    pub(crate) fn is_crowded(&self, kind: Work, caller: &Caller) -> bool {
        let queue = &self.queues[kind as usize];
        let in_round = Arc::strong_count(&queue.round) - 1;
        let backlog = self.callers().get(&(kind, caller.clone())).map_or(0, CallerLimits::tasks);
        let rounds = 1 + backlog / queue.at_once;

        in_round * rounds >= CROWD * queue.at_once
    }

    /// The most waiting and running tasks of one kind that any caller has. O(callers seen so far).
    pub fn most(&self) -> usize {
        self.callers().values().map(CallerLimits::tasks).max().unwrap_or(0)
    }

    fn callers(&self) -> MutexGuard<'_, BTreeMap<(Work, Caller), CallerLimits>> {
        self.callers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;
    use futures::future::join_all;
    use millpool_alliance::PrincipalId;
    use millpool_alliance::registry::Role;
    use tokio::sync::OwnedSemaphorePermit;
    use tokio::task::coop::unconstrained;

    fn buyer(id: &str) -> Caller {
        Caller { id: PrincipalId::trusted(id), role: Role::Buyer }
    }

    /// An explanation counts as running until the permit is dropped.
    fn busy() -> (Turns, OwnedSemaphorePermit) {
        let turns = Turns::new(Offload::Inline);
        let running = turns.queues[Work::Explanation as usize].running.clone().try_acquire_owned().unwrap();
        (turns, running)
    }

    #[tokio::test(start_paused = true)]
    async fn callers_take_turns_however_much_each_has_waiting() {
        let ((turns, running), served) = (busy(), Arc::new(Mutex::new(Vec::new())));
        let admitted = ["cy", "cy", "cy", "cy", "al", "bo", "bo"].map(|by| {
            let served = served.clone();
            turns.run(Work::Explanation, buyer(by), move || served.lock().unwrap().push(by))
        });
        let mut all = join_all(admitted);
        assert!((&mut all).now_or_never().is_none(), "they wait");
        drop(running);
        assert!(all.await.iter().all(Result::is_ok));
        assert_eq!(served.lock().unwrap()[..3], ["cy", "al", "bo"]);
    }

    #[tokio::test(start_paused = true)]
    async fn waiting_is_bounded_in_number_for_each_caller_and_in_time_for_all() {
        let (turns, _in_hand) = busy();
        let request = |kind, by| Box::pin(unconstrained(turns.run(kind, buyer(by), || ())));
        let mut waiting: Vec<_> = (0..TURNS_MAX).map(|_| request(Work::Explanation, "bo")).collect();
        waiting.push(request(Work::Explanation, "cy"));
        assert!(waiting.iter_mut().all(|admitted| admitted.now_or_never().is_none()), "they wait");
        assert!(matches!(request(Work::Explanation, "bo").now_or_never(), Some(Err(Failure::Overloaded))));
        assert!(
            matches!(request(Work::Report, "bo").now_or_never(), Some(Ok(()))),
            "it has a line of its own"
        );
        assert_eq!(turns.most(), TURNS_MAX);
        let begun = tokio::time::Instant::now();
        assert!(join_all(waiting).await.iter().all(|answer| matches!(answer, Err(Failure::Overloaded))));
        assert_eq!((begun.elapsed(), turns.most()), (WAIT_MAX, 0));
    }
}
