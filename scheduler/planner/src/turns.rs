//! Fair scheduling of slow work that needs no planner. It runs off the threads that serve the network and elections.
//!
//! Of each kind of work there is one line, first come, first served; but a caller has only as much in it as is done at once. The rest
//! of his waits at a door of his own, so that however much he asks, others are behind one turn of his.

use super::handle::Failure;
use crate::consensus::Offload;
use millpool_alliance::command::Caller;
use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::{AcquireError, Semaphore};

/// Most that one caller has of one kind of work, waiting or in hand; more is answered `Overloaded`.
pub const TURNS_MAX: usize = 1024;
/// Longest that a quote waits: as long as it would for the planner.
const QUOTE_WAIT_MAX: Duration = Duration::from_secs(1);
/// Longest that what takes longer waits.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// What kind of work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Work {
    /// A quote on what this node has applied: one search.
    Quote,
    /// The same for a long route: one long search.
    LongQuote,
    /// Why, and what would help: many searches.
    Explanation,
    /// What machines did, up to a year of it.
    Report,
}

/// Where one kind of work waits.
struct Line {
    /// So much is done at once.
    at_once: usize,
    /// What has waited for so long is answered `Overloaded`.
    wait_max: Duration,
    in_hand: Arc<Semaphore>,
}

/// Where one caller's work of one kind waits.
#[derive(Clone)]
struct Door {
    asked: Arc<Semaphore>,
    in_line: Arc<Semaphore>,
}

/// The lines, and the doors of all who have ever asked. Cheap to clone.
#[derive(Clone)]
pub struct Turns {
    /// By [`Work`].
    lines: Arc<[Line; 4]>,
    doors: Arc<Mutex<BTreeMap<(Work, Caller), Door>>>,
    offload: Offload,
}

impl Turns {
    pub(super) fn new(offload: Offload) -> Self {
        let processors = std::thread::available_parallelism().map_or(1, NonZero::get);
        let line = |at_once, wait_max| Line { at_once, wait_max, in_hand: Arc::new(Semaphore::new(at_once)) };
        let (quotes, long_quotes) =
            (line(processors, QUOTE_WAIT_MAX), line(processors.div_ceil(2), WAIT_MAX));
        let (explanations, reports) = (line(1, WAIT_MAX), line(1, WAIT_MAX));
        Turns {
            lines: Arc::new([quotes, long_quotes, explanations, reports]),
            doors: Arc::default(),
            offload,
        }
    }

    /// Does `work` in its caller's turn.
    ///
    /// # Errors
    /// `Overloaded` where it was not begun; `Unknown` where it stumbled.
    pub async fn run<T: Send + 'static>(
        &self,
        kind: Work,
        caller: Caller,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let line = &self.lines[kind as usize];
        let door = || Door {
            asked: Arc::new(Semaphore::new(TURNS_MAX)),
            in_line: Arc::new(Semaphore::new(line.at_once)),
        };
        let Door { asked, in_line } = self.doors().entry((kind, caller)).or_insert_with(door).clone();
        let asked = asked.try_acquire_owned().map_err(|_| Failure::Overloaded)?;
        let turn = async {
            let in_line = in_line.acquire_owned().await?;
            Ok::<_, AcquireError>((line.in_hand.clone().acquire_owned().await?, in_line, asked))
        };
        let Ok(Ok(turn)) = tokio::time::timeout(line.wait_max, turn).await else {
            return Err(Failure::Overloaded);
        };
        let done = self.offload.run(move || {
            // Whoever asked may have gone, and the work goes on.
            let _turn = turn;
            work()
        });
        done.await.map_err(|_| Failure::Unknown)
    }

    /// The most that one caller has of one kind of work, waiting or in hand. O(callers who have ever asked).
    pub fn most(&self) -> usize {
        self.doors().values().map(|door| TURNS_MAX - door.asked.available_permits()).max().unwrap_or(0)
    }

    fn doors(&self) -> MutexGuard<'_, BTreeMap<(Work, Caller), Door>> {
        self.doors.lock().unwrap_or_else(PoisonError::into_inner)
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

    /// With an explanation in hand, for as long as the second is kept.
    fn busy() -> (Turns, OwnedSemaphorePermit) {
        let turns = Turns::new(Offload::Inline);
        let in_hand = turns.lines[Work::Explanation as usize].in_hand.clone().try_acquire_owned().unwrap();
        (turns, in_hand)
    }

    #[tokio::test(start_paused = true)]
    async fn callers_take_turns_however_much_each_has_waiting() {
        let ((turns, in_hand), served) = (busy(), Arc::new(Mutex::new(Vec::new())));
        let asked = ["cy", "cy", "cy", "cy", "al", "bo", "bo"].map(|by| {
            let served = served.clone();
            turns.run(Work::Explanation, buyer(by), move || served.lock().unwrap().push(by))
        });
        let mut all = join_all(asked);
        assert!((&mut all).now_or_never().is_none(), "they wait");
        drop(in_hand);
        assert!(all.await.iter().all(Result::is_ok));
        assert_eq!(served.lock().unwrap()[..3], ["cy", "al", "bo"]);
    }

    #[tokio::test(start_paused = true)]
    async fn waiting_is_bounded_in_number_for_each_caller_and_in_time_for_all() {
        let (turns, _in_hand) = busy();
        let ask = |kind, by| Box::pin(unconstrained(turns.run(kind, buyer(by), || ())));
        let mut waiting: Vec<_> = (0..TURNS_MAX).map(|_| ask(Work::Explanation, "bo")).collect();
        waiting.push(ask(Work::Explanation, "cy"));
        assert!(waiting.iter_mut().all(|asked| asked.now_or_never().is_none()), "they wait");
        assert!(matches!(ask(Work::Explanation, "bo").now_or_never(), Some(Err(Failure::Overloaded))));
        assert!(matches!(ask(Work::Report, "bo").now_or_never(), Some(Ok(()))), "it has a line of its own");
        assert_eq!(turns.most(), TURNS_MAX);
        let begun = tokio::time::Instant::now();
        assert!(join_all(waiting).await.iter().all(|answer| matches!(answer, Err(Failure::Overloaded))));
        assert_eq!((begun.elapsed(), turns.most()), (WAIT_MAX, 0));
    }
}
