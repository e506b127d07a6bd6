//! Agent connections on this node, one per plant. Each is woken when something of its plant changes, and only then:
//! with hundreds of agents that report every second, looking at every list after every entry would be most of the work.

use super::Core;
use crate::consensus;
use crate::planner::Failure;
use crate::replica::Replica;
use crate::watch::{History, Revised};
use millpool_alliance::booking::Status;
use millpool_alliance::state::Agent;
use millpool_alliance::{PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;

/// An agent is heard every few seconds. One that was not for so long may be gone, and has its place back by another line.
pub(super) const UNHEARD_MIN: Duration = Duration::from_secs(8);
/// An empty place is kept for so long at most.
const KEPT_MAX: Duration = Duration::from_secs(60);

/// The agents connected to this node, by plant.
pub struct AgentConnections {
    places: Mutex<Places>,
    /// For how long an empty place is kept for the agent that had it last, once another asks for it.
    kept_for: Duration,
}

#[derive(Default)]
struct Places {
    taken: BTreeMap<PlantId, Taken>,
    /// The last word of the agent of each plant that had one here, and has none.
    left: BTreeMap<PlantId, Word>,
    /// Since when another agent than the last asks for a place that is empty.
    sought: BTreeMap<PlantId, Instant>,
}

struct Taken {
    agent: String,
    bell: watch::Sender<()>,
    heard: Heard,
    /// The last word of whoever worked from the plant's list before, until this agent has kept one. It may turn back each time
    /// before that, as one does whose outbox is an older copy.
    away: Option<Word>,
}

/// The last that was heard of a plant.
#[derive(Clone, Copy)]
pub(super) struct Word {
    /// When.
    pub(super) at: Instant,
    /// The plant has the list on its disk as it was then, seconds of the alliance's clock: of what was put there since nobody
    /// knows whether it got there. None where no list was kept here.
    pub(super) knows_until: Option<i64>,
}

impl Word {
    fn now() -> Self {
        Word { at: Instant::now(), knows_until: None }
    }

    fn is_old(&self) -> bool {
        self.at.elapsed() >= UNHEARD_MIN
    }
}

type Heard = Arc<Mutex<Word>>;

fn last_word(heard: &Heard) -> Word {
    *heard.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Whose bell is to be rung.
enum Whose {
    Everyone,
    Of(BTreeSet<PlantId>),
}

impl AgentConnections {
    /// All places are empty. An agent may be away for `silent_after`.
    pub(super) fn new(silent_after: Duration) -> Self {
        AgentConnections { places: Mutex::default(), kept_for: silent_after.min(KEPT_MAX) }
    }

    /// Rings for what this node applies, until it stops; then nobody is to wait for the bell any more.
    pub(crate) async fn attend(self: Arc<Self>, history: History, consensus: consensus::Handle<Replica>) {
        let mut seen = history.newest();
        while history.wait_after(seen).await {
            let whose = match history.after(seen) {
                Ok(revised) => {
                    seen = revised.last().map_or(seen, |(revision, _)| *revision);
                    Whose::Of(consensus.with_view(|view| plants(&view.state.0, &revised)))
                }
                Err(gap) => {
                    seen = gap.complete_after;
                    Whose::Everyone
                }
            };
            self.ring(&whose);
        }
        self.lock().taken.clear();
    }

    /// How many.
    pub fn len(&self) -> usize {
        self.lock().taken.len()
    }

    /// Whether the plant's agent is connected.
    pub(super) fn is_connected(&self, plant: &PlantId) -> bool {
        self.lock().taken.contains_key(plant)
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// A place for the plant's agent, unless another is there. One that comes back takes its own over, if nothing is heard by
    /// its former line: it may be a while until that is known to be gone. Where something is, another agent works with a copy
    /// of its data folder, and each would have the other's events taken for its own.
    ///
    /// `last` is the agent that the plant had last. Its place is kept for a while: after each cut line and each change of the
    /// leader one that was replaced, and that nobody has stopped, may ask first, and would lock it out for good.
    pub(super) fn enter(
        self: &Arc<Self>,
        plant: &PlantId,
        hello: &v1::Hello,
        last: Option<&Agent>,
    ) -> Result<AgentConnection, Refusal> {
        let mut places = self.lock();
        let comes_back = last.is_some_and(|last| is_same(last, hello));
        let is_gone = |present: &Taken| comes_back && last_word(&present.heard).is_old();
        if let Some(present) = places.taken.get(plant).filter(|present| !is_gone(present)) {
            return Err(Refusal::of_field(
                Reason::AgentAlreadyConnected,
                "agent_id",
                &hello.agent_id,
                msg!(
                    "accepted-one-agent",
                    "one agent per plant; {agent} is connected for {plant}: stop it first",
                    agent = present.agent,
                    plant
                ),
            ));
        }
        if let Some(last) = last.filter(|last| last.outbox != hello.outbox_id) {
            let asked = *places.sought.entry(plant.clone()).or_insert_with(Instant::now);
            if asked.elapsed() < self.kept_for {
                let (Agent { agent, outbox, .. }, kept_s) = (last, self.kept_for.as_secs());
                let accepted = msg!(
                    "accepted-known-outbox",
                    "{outbox}, which {agent} last used for {plant}; another outbox is admitted after it has retried for \
                     {kept_s} s, unless that agent is back by then",
                    outbox,
                    agent,
                    plant,
                    kept_s
                );
                let (reason, given) = (Reason::AgentAlreadyConnected, &hello.outbox_id);
                return Err(Refusal::of_field(reason, "outbox_id", given, accepted));
            }
        }
        let (bell, rung) = watch::channel(());
        // Whoever had the place until now was last heard before this one came.
        let former =
            places.taken.get(plant).map(|former| former.away.unwrap_or_else(|| last_word(&former.heard)));
        let away = places.left.remove(plant).or(former).or_else(|| Some(Word::now()));
        places.sought.remove(plant);
        let (agent, heard) = (hello.agent_id.clone(), Heard::new(Mutex::new(Word::now())));
        places.taken.insert(plant.clone(), Taken { agent, bell, heard: heard.clone(), away });
        metrics::gauge!("millpool_agents_connected").set(places.taken.len() as f64);
        Ok(AgentConnection { seats: self.clone(), plant: plant.clone(), rung, heard })
    }

    /// The last word of a plant's agent that is away from here, as far as this node may know: not before `earliest`. None while
    /// it is here, heard, and works from the plant's list.
    pub(super) fn word_if_away(&self, plant: &PlantId, earliest: Instant) -> Option<Word> {
        let places = self.lock();
        let away = match places.taken.get(plant) {
            Some(taken) => {
                // It may be a while until it is known that its line is gone.
                let away = taken.away.or_else(|| Some(last_word(&taken.heard)).filter(Word::is_old));
                Some(away?)
            }
            None => places.left.get(plant).copied(),
        };
        let known = away.filter(|word| word.at >= earliest);
        Some(known.unwrap_or(Word { at: earliest, knows_until: None }))
    }

    /// Another node leads, and who asked here has asked there since.
    pub(super) fn give_over(&self) {
        self.lock().sought.clear();
    }

    /// Wakes every connection, for a change that the state does not show.
    pub(super) fn wake_all(&self) {
        self.ring(&Whose::Everyone);
    }

    fn ring(&self, whose: &Whose) {
        let places = self.lock();
        let taken = &places.taken;
        match whose {
            Whose::Everyone => taken.values().for_each(|seat| seat.bell.send_replace(())),
            Whose::Of(plants) => {
                let seats = plants.iter().filter_map(|plant| taken.get(plant));
                seats.for_each(|seat| seat.bell.send_replace(()));
            }
        }
    }

    fn lock(&self) -> MutexGuard<'_, Places> {
        self.places.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whether it is the agent that served the plant last. An outbox that has given less than was applied is an older copy.
fn is_same(last: &Agent, hello: &v1::Hello) -> bool {
    (&last.agent, &last.outbox) == (&hello.agent_id, &hello.outbox_id) && last.applied_seq <= hello.last_seq
}

/// The plants whose dispatch list or remote sessions may have changed. A report that leaves the plan as it is changes
/// neither. That a part is under way from another plant, its agent hears with the next heartbeat.
fn plants(state: &State, revised: &[Revised]) -> BTreeSet<PlantId> {
    let of_lists = revised.iter().flat_map(|(_, changes)| {
        let stations = changes.machines.iter().filter_map(|id| state.stations().get(id));
        // Own work also moves without a change to the pool's plan.
        stations.filter(|it| changes.plan || state.own_line(it).is_some()).map(|it| &it.machine.plant)
    });
    // A hold that was confirmed is work from then on, where it stood all the time.
    let confirmed = revised.iter().flat_map(|(_, changes)| changes.bookings.values()).filter(|booking| {
        booking.status == Status::Confirmed && booking.steps.iter().all(|step| step.is_planned())
    });
    let of_confirmed = confirmed
        .flat_map(|booking| &booking.steps)
        .filter_map(|step| Some(&state.stations().get(&step.place.as_ref()?.machine)?.machine.plant));
    let operated = revised.iter().flat_map(|(_, changes)| &changes.sessions);
    let of_sessions = operated.filter_map(|id| Some(&state.sessions().get(id)?.plant));
    of_lists.chain(of_confirmed).chain(of_sessions).cloned().collect()
}

/// A connected agent's place; given up when dropped.
pub(super) struct AgentConnection {
    seats: Arc<AgentConnections>,
    plant: PlantId,
    rung: watch::Receiver<()>,
    heard: Heard,
}

impl AgentConnection {
    /// The agent is heard, which has the list on its disk as it was at `knows_until`, if that is the one that it was sent last.
    pub(super) fn hear(&self, knows_until: Option<i64>) {
        let mut heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        *heard = Word { at: Instant::now(), knows_until: knows_until.or(heard.knows_until) };
    }

    /// The agent has kept a list: at least the first one that it was sent, which was made at `first_s` of the alliance's clock.
    pub(super) fn works_from_its_list(&self, first_s: i64) {
        let mut places = self.seats.lock();
        if let Some(taken) = places.taken.get_mut(&self.plant).filter(|_| self.is_own()) {
            taken.away = None;
        }
        self.heard.lock().unwrap_or_else(PoisonError::into_inner).knows_until.get_or_insert(first_s);
    }

    /// Whether the place is still this one's: else nobody can ring here any more.
    fn is_own(&self) -> bool {
        self.rung.has_changed().is_ok()
    }

    /// For how long it was not.
    pub(super) fn silence(&self) -> Duration {
        last_word(&self.heard).at.elapsed()
    }

    /// Waits until something of the plant may have changed. Fails when the agent has the place by another line, or the node
    /// has stopped.
    pub(super) async fn rung(&mut self) -> Result<(), Failure> {
        let rung = self.rung.changed().await;
        rung.map_err(|_| match self.seats.lock().taken.contains_key(&self.plant) {
            true => Failure::Refused(Refusal::new(
                Reason::AgentAlreadyConnected,
                msg!("agent-reconnected", "the agent of {plant} has reconnected; if it has not, a second agent is running with a copy of its data \
                     folder: stop that one", plant = self.plant),
            )),
            false => Failure::Stopped,
        })
    }
}

impl Drop for AgentConnection {
    fn drop(&mut self) {
        let mut places = self.seats.lock();
        if self.is_own() {
            let away = places.taken.remove(&self.plant).and_then(|taken| taken.away);
            places.left.insert(self.plant.clone(), away.unwrap_or_else(|| last_word(&self.heard)));
        }
        metrics::gauge!("millpool_agents_connected").set(places.taken.len() as f64);
    }
}

impl Core {
    /// Begins to wake agents, and to look for those that are silent, as long as this node runs.
    pub(super) fn attend_agents(&self, silent_after: Duration) {
        tokio::spawn(self.seats.clone().attend(self.history.clone(), self.consensus.clone()));
        tokio::spawn(self.clone().watch_for_silence(silent_after));
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn what_a_plant_knows_is_what_it_had_kept_when_it_was_last_heard() {
        let (seats, plant) = (Arc::new(AgentConnections::new(KEPT_MAX)), PlantId::trusted("p-1"));
        let led_since = Instant::now();
        let knows = |earliest| seats.word_if_away(&plant, earliest).map(|word| word.knows_until);
        assert_eq!(knows(led_since), Some(None), "it may have been there until another led");
        let hello = v1::Hello { agent_id: "a".into(), outbox_id: "box".into(), ..v1::Hello::default() };
        let seat = seats.enter(&plant, &hello, None).unwrap();
        seat.works_from_its_list(90);
        assert_eq!(knows(led_since), None, "it is there");
        seat.hear(Some(100));
        // It was sent another list, and has not said that it has it.
        seat.hear(None);
        tokio::time::advance(UNHEARD_MIN).await;
        assert_eq!(knows(led_since), Some(Some(100)));
        drop(seat);
        assert_eq!(knows(led_since), Some(Some(100)));
        let turns_back = seats.enter(&plant, &hello, None).unwrap();
        assert_eq!(knows(led_since), Some(Some(100)), "it has kept none");
        drop(turns_back);
        assert_eq!(knows(Instant::now()), Some(None), "another has led since");
    }
}
