//! The planner's request queues and their scheduling. Waiting is bounded in number and in time.
//!
//! There are three queues, served in turn. However many want to book, holds are confirmed and machines are stopped; and whatever
//! buyers and members ask, plants are heard. Within a queue callers take turns, and where it is full, whoever has most in it gives
//! way: who floods a queue is refused, and nobody else is. (Longest queue drop: Suter, Lakshman, Stiliadis and Choudhury,
//! "Design considerations for supporting TCP with per-flow queueing", 1998.)
//!
//! A search for a long route takes hundreds of times as long as an entry does, so turns alone would leave the others next to nothing.
//! After a search all new work stands back for as long as it has taken, if anything else waits; and within new work so does the
//! one caller who has longest to stand back.

use super::handle::{Ask, Failure, Intent};
use millpool_alliance::command::Caller;
use millpool_alliance::registry::Role;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::Instant;

/// Most requests that wait in each of the planner's queues; more are answered `Overloaded`.
pub const QUEUE_MAX: usize = 1024;
/// Longest that a request waits for the planner; then it is answered `Overloaded`, too. Whoever asked is served better by another
/// try than by an answer that comes when he has given up.
const WAIT_MAX: Duration = Duration::from_secs(1);
/// Longest that anybody stands back, well within that: what the planner did after a search, a repair perhaps, counts with it.
const REST_MAX: Duration = Duration::from_millis(250);

/// Which of the queues.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    /// Quotes and bookings.
    NewWork,
    /// What else buyers and members ask.
    Others,
    /// What operators ask, and this node itself, which enters what plants report.
    Own,
}

const KINDS: [Kind; 3] = [Kind::NewWork, Kind::Others, Kind::Own];

/// Whose turn something waits for. None is the planner's own optimisation.
type Asker = Option<Caller>;

impl Ask {
    fn waits(&self) -> (Kind, Asker) {
        match self {
            Ask::Quote(caller, ..) => (Kind::NewWork, Some(caller.clone())),
            Ask::Write(write) => {
                let kind = match (&write.intent, write.caller.role) {
                    (Intent::Book(_), _) => Kind::NewWork,
                    (Intent::Do(_), Role::Operator) => Kind::Own,
                    (Intent::Do(_), _) => Kind::Others,
                };
                (kind, Some(write.caller.clone()))
            }
            Ask::State(caller, _) => (Kind::Others, caller.clone()),
            Ask::Improve(..) => (Kind::Own, None),
        }
    }

    /// Answers without the planner: nothing was done.
    fn fail(self, failure: Failure) {
        match self {
            Ask::Quote(_, _, answer) => drop(answer.send(Err(failure))),
            Ask::Write(write) => drop(write.answer.send(Err(failure))),
            Ask::State(_, answer) => drop(answer.send(Err(failure))),
            Ask::Improve(_, answer) => drop(answer.send(Err(failure))),
        }
    }
}

/// Something that waits, and since when.
type Waiting = (Ask, Instant);

/// One of the queues.
#[derive(Default)]
struct Queue {
    /// What each has waiting, the oldest first; nobody is here with nothing.
    of: BTreeMap<Asker, VecDeque<Waiting>>,
    /// The same askers, whose turn it is first.
    turns: VecDeque<Asker>,
    len: usize,
}

impl Queue {
    /// Who would give way to `asker`: whoever has most waiting, if that is no less than `asker` has afterwards.
    fn gives_way_to(&mut self, asker: &Asker) -> Option<&mut VecDeque<Waiting>> {
        let own = self.of.get(asker).map_or(0, VecDeque::len);
        self.of.values_mut().max_by_key(|waiting| waiting.len()).filter(|most| most.len() > own + 1)
    }

    fn has_room_for(&mut self, asker: &Asker) -> bool {
        self.len < QUEUE_MAX || self.gives_way_to(asker).is_some()
    }

    /// Lets it wait, and answers with what has no room then: itself, or the newest of whoever gives way.
    fn push(&mut self, asker: Asker, ask: Ask) -> Option<Ask> {
        let mut left_out = None;
        if self.len < QUEUE_MAX {
            self.len += 1;
        } else {
            let Some(most) = self.gives_way_to(&asker) else { return Some(ask) };
            left_out = most.pop_back().map(|(newest, _)| newest);
        }
        let waiting = self.of.entry(asker).or_insert_with_key(|asker| {
            self.turns.push_back(asker.clone());
            VecDeque::new()
        });
        waiting.push_back((ask, Instant::now()));
        left_out
    }

    /// The oldest of him whose turn it is. Who is `resting` keeps his place, and lets the next one pass.
    fn pop(&mut self, resting: Option<&Asker>) -> Option<(Asker, Waiting)> {
        let lets_pass = self.turns.len() > 1 && self.turns.front() == resting;
        let asker = self.turns.remove(usize::from(lets_pass))?;
        let waiting = self.of.get_mut(&asker)?;
        let oldest = waiting.pop_front()?;
        match waiting.is_empty() {
            true => drop(self.of.remove(&asker)),
            false => self.turns.push_back(asker.clone()),
        }
        self.len -= 1;
        Some((asker, oldest))
    }
}

/// All of them, by [`Kind`]. Cheap to clone.
#[derive(Clone, Default)]
struct Queues(Arc<Mutex<[Queue; KINDS.len()]>>);

impl Queues {
    fn lock(&self) -> MutexGuard<'_, [Queue; KINDS.len()]> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Both ends.
pub(super) fn open() -> (Entrance, Asks) {
    let (queues, (bell, rung)) = (Queues::default(), mpsc::channel(1));
    (
        Entrance { queues: queues.clone(), bell },
        Asks { queues, rung, served_last: Kind::Own, search: None, rest: None },
    )
}

/// The end of those who ask. The planner goes on for as long as there is one. Cheap to clone.
#[derive(Clone)]
pub(super) struct Entrance {
    queues: Queues,
    /// Wakes the planner.
    bell: mpsc::Sender<()>,
}

impl Entrance {
    /// Lets it wait, or answers it: `Overloaded`, or `Stopped`.
    pub(super) fn enter(&self, ask: Ask) {
        let (kind, asker) = ask.waits();
        let mut queues = self.queues.lock();
        // Under the lock: a planner that ends empties the queues once nothing more comes in.
        if self.bell.is_closed() {
            return ask.fail(Failure::Stopped);
        }
        let left_out = queues[kind as usize].push(asker, ask);
        drop(queues);
        // Where this fails, it has been rung already.
        let _ = self.bell.try_send(());
        if let Some(left_out) = left_out {
            left_out.fail(Failure::Overloaded);
        }
    }

    /// Whether a quote or a booking of this caller's would be let in now.
    pub(super) fn has_room_for_new_work_of(&self, caller: &Caller) -> bool {
        self.queues.lock()[Kind::NewWork as usize].has_room_for(&Some(caller.clone()))
    }

    pub(super) fn downgrade(&self) -> WeakEntrance {
        WeakEntrance { queues: self.queues.clone(), bell: self.bell.downgrade() }
    }
}

/// An entrance that does not keep the planner going.
#[derive(Clone)]
pub(super) struct WeakEntrance {
    queues: Queues,
    bell: mpsc::WeakSender<()>,
}

impl WeakEntrance {
    /// None when nobody can ask any more.
    pub(super) fn upgrade(&self) -> Option<Entrance> {
        Some(Entrance { queues: self.queues.clone(), bell: self.bell.upgrade()? })
    }
}

/// The planner's end.
pub(super) struct Asks {
    queues: Queues,
    rung: mpsc::Receiver<()>,
    served_last: Kind,
    /// For whom the planner searches, and since when: until it asks for the next.
    search: Option<(Asker, Instant)>,
    /// Who stands back for longest, and until when.
    rest: Option<(Asker, Instant)>,
}

impl Asks {
    /// The next one that has not waited for too long; None when nobody can ask any more. Nothing is lost where this is given up.
    pub(super) async fn next(&mut self) -> Option<Ask> {
        self.end_search();
        loop {
            // However much waits, the runtime has its turn as it has with a channel: else timers beside this would starve.
            tokio::task::coop::consume_budget().await;
            match self.pop() {
                Some((ask, since)) if since.elapsed() <= WAIT_MAX => return Some(ask),
                Some((overdue, _)) => {
                    self.search = None;
                    metrics::counter!("millpool_planner_overdue_total").increment(1);
                    overdue.fail(Failure::Overloaded);
                }
                None => self.rung.recv().await?,
            }
        }
    }

    fn end_search(&mut self) {
        let Some((asker, since)) = self.search.take() else { return };
        let until = Instant::now() + since.elapsed().min(REST_MAX);
        if self.rest.as_ref().is_none_or(|(_, longer)| *longer < until) {
            self.rest = Some((asker, until));
        }
    }

    fn pop(&mut self) -> Option<Waiting> {
        let now = Instant::now();
        let resting = self.rest.as_ref().filter(|(_, until)| now < *until).map(|(asker, _)| asker);
        let mut in_turn = KINDS;
        in_turn.rotate_left(self.served_last as usize + 1);
        in_turn.sort_by_key(|kind| *kind == Kind::NewWork && resting.is_some());
        let mut queues = self.queues.lock();
        let (kind, (asker, waiting)) = in_turn.into_iter().find_map(|kind| {
            Some((kind, queues[kind as usize].pop(resting.filter(|_| kind == Kind::NewWork))?))
        })?;
        self.served_last = kind;
        self.search = (kind == Kind::NewWork).then_some((asker, now));
        Some(waiting)
    }

    /// How many wait in the longest queue.
    pub(super) fn len(&self) -> usize {
        self.queues.lock().iter().map(|queue| queue.len).max().unwrap_or(0)
    }
}

impl Drop for Asks {
    fn drop(&mut self) {
        self.rung.close();
        while let Some((ask, _)) = self.pop() {
            ask.fail(Failure::Stopped);
        }
    }
}
