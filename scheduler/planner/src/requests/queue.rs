//! The planner's request queues and their scheduling. Waiting is bounded in number and in time.
//!
//! Three queues are served round robin, so a flood of bookings cannot delay confirmations or machine stops, and buyers and
//! members cannot delay plants' reports. Callers take turns within a queue. A full queue drops from the caller with the most
//! requests, so only a caller that floods it is refused. (Longest queue drop: Suter, Lakshman, Stiliadis and Choudhury, "Design
//! considerations for supporting TCP with per-flow queueing", 1998.)
//!
//! While new work has to wait, its queue holds only as much as the measured rate can serve in time. Refusing the excess at once
//! costs less than a timeout. An empty queue has its full size again.
//!
//! A search for a long route takes hundreds of times as long as other entries, so round robin alone would starve them. After a
//! search, new work therefore yields to the other queues for as long as the search took. Within new work, the caller with the
//! longest backoff yields to the other callers.

use super::request::{Intent, Task};
use crate::failure::Failure;
use millpool_alliance::command::Caller;
use millpool_alliance::registry::Role;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::Instant;

/// Most requests in each queue; more fail with `Overloaded`.
pub const QUEUE_MAX: usize = 1024;
/// A queue shrinks no further, because a long wait can also come from a single slow request.
const QUEUE_MIN: usize = 128;
/// The shortest wait from which a queue's rate is measured.
const MEASURED_WAIT_MIN: Duration = Duration::from_millis(100);
/// The expected wait in a full queue. It is below `WAIT_MAX`, because the rate varies.
const FULL_WAIT: Duration = Duration::from_millis(750);
/// Longest wait before a request fails with `Overloaded`. A retry serves the caller better than a response after its timeout.
const WAIT_MAX: Duration = Duration::from_secs(1);
/// Longest backoff. It is well below `WAIT_MAX`, because a search's measured time can include a repair that followed it.
const BACKOFF_MAX: Duration = Duration::from_millis(250);

/// Which of the queues.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    /// Quotes and bookings.
    NewWork,
    /// Other requests of buyers and members.
    Others,
    /// Requests of operators and of this node, which submits the plants' reports.
    Own,
}

const KINDS: [Kind; 3] = [Kind::NewWork, Kind::Others, Kind::Own];

/// The caller of a request; None for the optimiser.
type Requester = Option<Caller>;

impl Task {
    fn queue_key(&self) -> (Kind, Requester) {
        match self {
            Task::Quote(caller, ..) => (Kind::NewWork, Some(caller.clone())),
            Task::Write(write) => {
                let kind = match (&write.intent, write.caller.role) {
                    (Intent::Book(_), _) => Kind::NewWork,
                    (Intent::Do(_), Role::Operator) => Kind::Own,
                    (Intent::Do(_), _) => Kind::Others,
                };
                (kind, Some(write.caller.clone()))
            }
            Task::State(caller, _) => (Kind::Others, caller.clone()),
            Task::Improve(..) => (Kind::Own, None),
        }
    }

    /// Fails the request without executing it.
    fn fail(self, failure: Failure) {
        match self {
            Task::Quote(_, _, answer) => drop(answer.send(Err(failure))),
            Task::Write(write) => drop(write.answer.send(Err(failure))),
            Task::State(_, answer) => drop(answer.send(Err(failure))),
            Task::Improve(_, answer) => drop(answer.send(Err(failure))),
        }
    }
}

/// A queued request.
struct Waiting {
    task: Task,
    since: Instant,
    /// The queue's `served` at that time.
    served_before: usize,
}

/// A request that leaves its queue.
struct Turn {
    requester: Requester,
    task: Task,
    is_overdue: bool,
}

/// One of the queues.
struct Queue {
    /// Each caller's requests, oldest first; never empty.
    of: BTreeMap<Requester, VecDeque<Waiting>>,
    /// The same callers, in round-robin order.
    turns: VecDeque<Requester>,
    len: usize,
    /// The length at which it is full.
    capacity: usize,
    /// The number of requests that have left it in time.
    served: usize,
}

impl Default for Queue {
    fn default() -> Queue {
        Queue { of: BTreeMap::new(), turns: VecDeque::new(), len: 0, capacity: QUEUE_MAX, served: 0 }
    }
}

impl Queue {
    /// The requests to drop from for `requester`: those of the caller with the most, if it keeps at least as many as
    /// `requester` then has.
    fn victim_for(&mut self, requester: &Requester) -> Option<&mut VecDeque<Waiting>> {
        let own = self.of.get(requester).map_or(0, VecDeque::len);
        self.of.values_mut().max_by_key(|waiting| waiting.len()).filter(|most| most.len() > own + 1)
    }

    fn has_room_for(&mut self, requester: &Requester) -> bool {
        self.len < self.capacity || self.victim_for(requester).is_some()
    }

    /// Queues a request. If the queue is full, returns the dropped one: this request, or the newest of the caller with the
    /// most.
    fn push(&mut self, requester: Requester, task: Task) -> Option<Task> {
        if self.len == 0 {
            self.capacity = QUEUE_MAX;
        }

        let mut dropped = None;
        if self.len < self.capacity {
            self.len += 1;
        } else {
            let Some(most) = self.victim_for(&requester) else { return Some(task) };
            dropped = most.pop_back().map(|newest| newest.task);
        }
        let waiting = self.of.entry(requester).or_insert_with_key(|requester| {
            self.turns.push_back(requester.clone());
            VecDeque::new()
        });
        waiting.push_back(Waiting { task, since: Instant::now(), served_before: self.served });
        dropped
    }

    /// The oldest request of the next caller. In new work, a caller that is `backing_off` keeps its position and lets one other pass.
    fn pop(&mut self, kind: Kind, backing_off: Option<&Requester>) -> Option<Turn> {
        let lets_pass = kind == Kind::NewWork && self.turns.len() > 1 && self.turns.front() == backing_off;
        let requester = self.turns.remove(usize::from(lets_pass))?;
        let waiting = self.of.get_mut(&requester)?;
        let oldest = waiting.pop_front()?;
        match waiting.is_empty() {
            true => drop(self.of.remove(&requester)),
            false => self.turns.push_back(requester.clone()),
        }
        self.len -= 1;

        let waited = oldest.since.elapsed();
        let is_overdue = waited > WAIT_MAX;
        self.served += usize::from(!is_overdue);

        if kind == Kind::NewWork && waited >= MEASURED_WAIT_MIN {
            let served_meanwhile = (self.served - oldest.served_before) as f64;
            let capacity = served_meanwhile * FULL_WAIT.div_duration_f64(waited);
            self.capacity = (capacity as usize).clamp(QUEUE_MIN, QUEUE_MAX);
        }

        Some(Turn { requester, task: oldest.task, is_overdue })
    }
}

/// The queues, by [`Kind`]. Cheap to clone.
#[derive(Clone, Default)]
struct Queues(Arc<Mutex<[Queue; KINDS.len()]>>);

impl Queues {
    fn lock(&self) -> MutexGuard<'_, [Queue; KINDS.len()]> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Fails a request that has waited too long, or would. The overload alert watches the counter.
fn refuse(task: Task) {
    metrics::counter!("millpool_planner_overdue_total").increment(1);
    task.fail(Failure::Overloaded);
}

/// Creates the queues.
pub(crate) fn open() -> (Sender, Receiver) {
    let (queues, (waker, wakeups)) = (Queues::default(), mpsc::channel(1));
    (
        Sender { queues: queues.clone(), waker },
        Receiver { queues, wakeups, served_last: Kind::Own, search: None, backoff: None },
    )
}

/// The sending side. The planner runs for as long as one exists. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Sender {
    queues: Queues,
    /// Wakes the planner.
    waker: mpsc::Sender<()>,
}

impl Sender {
    /// Queues a request, or fails it with `Overloaded` or `Stopped`.
    pub(crate) fn enqueue(&self, task: Task) {
        let (kind, requester) = task.queue_key();
        let mut queues = self.queues.lock();
        // Checked under the lock, because a stopping planner closes the channel and then empties the queues.
        if self.waker.is_closed() {
            return task.fail(Failure::Stopped);
        }
        let dropped = queues[kind as usize].push(requester, task);
        drop(queues);
        // A full channel means that a wake-up is already pending.
        let _ = self.waker.try_send(());
        if let Some(dropped) = dropped {
            refuse(dropped);
        }
    }

    /// Whether this caller's next quote or booking would be queued.
    pub(crate) fn has_room_for_new_work_of(&self, caller: &Caller) -> bool {
        self.queues.lock()[Kind::NewWork as usize].has_room_for(&Some(caller.clone()))
    }

    pub(crate) fn downgrade(&self) -> WeakSender {
        WeakSender { queues: self.queues.clone(), waker: self.waker.downgrade() }
    }
}

/// A sender that does not keep the planner running.
#[derive(Clone)]
pub(crate) struct WeakSender {
    queues: Queues,
    waker: mpsc::WeakSender<()>,
}

impl WeakSender {
    /// None once all senders are gone.
    pub(crate) fn upgrade(&self) -> Option<Sender> {
        Some(Sender { queues: self.queues.clone(), waker: self.waker.upgrade()? })
    }
}

/// The receiving side.
pub(crate) struct Receiver {
    queues: Queues,
    wakeups: mpsc::Receiver<()>,
    served_last: Kind,
    /// The caller and start of the current search, which lasts until the next call of `next`.
    search: Option<(Requester, Instant)>,
    /// The caller with the longest backoff, and its end.
    backoff: Option<(Requester, Instant)>,
}

impl Receiver {
    /// The next request that has not waited too long; None once all senders are gone. Cancel safe.
    pub(crate) async fn next(&mut self) -> Option<Task> {
        self.end_search();
        loop {
            // Yields to the runtime as a channel does, so that a full queue cannot starve timers.
            tokio::task::coop::consume_budget().await;
            match self.pop() {
                Some(turn) if !turn.is_overdue => return Some(turn.task),
                Some(overdue) => {
                    self.search = None;
                    refuse(overdue.task);
                }
                None => self.wakeups.recv().await?,
            }
        }
    }

    fn end_search(&mut self) {
        let Some((requester, since)) = self.search.take() else { return };
        let until = Instant::now() + since.elapsed().min(BACKOFF_MAX);
        if self.backoff.as_ref().is_none_or(|(_, longer)| *longer < until) {
            self.backoff = Some((requester, until));
        }
    }

    fn pop(&mut self) -> Option<Turn> {
        let now = Instant::now();
        let backing_off =
            self.backoff.as_ref().filter(|(_, until)| now < *until).map(|(requester, _)| requester);
        let mut in_turn = KINDS;
        in_turn.rotate_left(self.served_last as usize + 1);
        in_turn.sort_by_key(|kind| *kind == Kind::NewWork && backing_off.is_some());
        let mut queues = self.queues.lock();
        let (kind, turn) = in_turn
            .into_iter()
            .find_map(|kind| Some((kind, queues[kind as usize].pop(kind, backing_off)?)))?;
        self.served_last = kind;
        self.search = (kind == Kind::NewWork).then(|| (turn.requester.clone(), now));
        Some(turn)
    }

    /// The length of the longest queue.
    pub(crate) fn len(&self) -> usize {
        self.queues.lock().iter().map(|queue| queue.len).max().unwrap_or(0)
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        self.wakeups.close();
        while let Some(turn) = self.pop() {
            turn.task.fail(Failure::Stopped);
        }
    }
}
