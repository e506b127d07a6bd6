//! Offline detection: the leader records which plants' agents are offline or back online. The state of an offline plant's
//! machines is unknown ([`millpool_alliance::offline`]).

use super::agent_connections::{UNHEARD_MIN, Word};
use super::{Core, operator};
use crate::consensus::{Leadership, Term};
use crate::injected::{Bug, planted};
use millpool_alliance::line::{Phase, Station};
use millpool_alliance::{Command, PlantId, State};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::Instant;

/// How often the leader looks.
const LOOK_AGAIN: Duration = Duration::from_secs(1);

/// Whether time to come is lent of a machine.
pub(super) fn is_lent(station: &Station, now: i64) -> bool {
    station.open.between(now, i64::MAX).next().is_some()
}

/// Plants that lend machines or have work to do, and whose agents are not heard, or never were.
pub fn plants_silent(state: &State, now: i64) -> usize {
    let is_heard =
        |plant: &PlantId| state.agents().get(plant).is_some() && state.silences().get(plant).is_none();
    expected_plants(state, now).into_iter().filter(|plant| !is_heard(plant)).count()
}

/// Plants that lend machines or have work to do.
pub(super) fn expected_plants(state: &State, now: i64) -> BTreeSet<&PlantId> {
    let has_work = |s: &Station| s.line.iter().any(|o| o.operation().is_some() && o.phase != Phase::Done);
    state.stations().values().filter(|s| is_lent(s, now) || has_work(s)).map(|s| &s.machine.plant).collect()
}

/// The term in which this node leads, and since when: on its own clock, and on the alliance's.
#[derive(Clone, Copy)]
struct Led {
    term: Term,
    since: Instant,
    since_s: i64,
}

impl Core {
    /// Looks for silent plants until the node stops: those whose agents are away for `silent_after`. One that is away for
    /// less was cut off for a moment, or is being restarted.
    pub(super) async fn watch_for_silence(self, silent_after: Duration) {
        let mut led: Option<Led> = None;
        let watch = async {
            loop {
                tokio::time::sleep(LOOK_AGAIN).await;
                let Leadership { term, is_ready, .. } = self.consensus.leadership();
                // While another led, agents were at home there; and that may have begun and ended since the last look.
                if !is_ready || led.is_some_and(|led| led.term != term) {
                    led = None;
                    self.seats.give_over();
                }
                if is_ready {
                    let since_s = || self.applied().as_of(self.clock.now_s()).now();
                    let now = || Led { term, since: Instant::now(), since_s: since_s() };
                    self.note_silences(*led.get_or_insert_with(now), silent_after).await;
                }
            }
        };
        tokio::select! {
            _ = self.consensus.stop_reason() => {}
            () = watch => {}
        }
    }

    async fn note_silences(&self, led: Led, silent_after: Duration) {
        let state = self.applied();
        let agents =
            state.agents().iter().map(|(plant, _)| (plant, self.seats.word_if_away(plant, led.since)));
        let agents: Vec<_> = agents.collect();
        let is_away = |word: &Word, least: Duration| word.at.elapsed() >= least;
        let unheard = agents.iter().filter(|(_, word)| word.is_some_and(|word| is_away(&word, UNHEARD_MIN)));
        self.planner.set_disconnected(led.term, unheard.map(|(plant, _)| PlantId::clone(plant)).collect());
        // Whoever was not heard since then may have been missed by the last leader for almost as long as it takes to be noted.
        let before_led_s = led.since_s - self.clock.stretch_s(silent_after);
        let turns = |(plant, word): (&PlantId, Option<Word>)| {
            let noted = state.silences().get(plant).is_some();
            match word {
                None if noted && !planted(Bug::SilenceForever) => Some((plant.clone(), None)),
                Some(word) if !noted && is_away(&word, silent_after) => {
                    Some((plant.clone(), Some(word.knows_until.unwrap_or(before_led_s))))
                }
                _ => None,
            }
        };
        let turned: Vec<_> = agents.into_iter().filter_map(turns).collect();
        drop(state);
        for (plant, since) in turned {
            // To note the one before may have outlasted the term.
            if self.consensus.leadership().term != led.term {
                return;
            }
            self.note_silence(&plant, since).await;
        }
    }

    async fn note_silence(&self, plant: &PlantId, since: Option<i64>) {
        let command = Command::NoteSilence { plant: plant.clone(), since };
        match (self.planner.execute(operator(), None, command).await, since) {
            (Ok(_), Some(_)) => {
                tracing::warn!(%plant, "the plant's agent is offline; the state of its machines is unknown")
            }
            (Ok(_), None) => tracing::info!(%plant, "the plant's agent is back online"),
            // It is looked at again.
            (Err(failure), _) => {
                tracing::info!(%plant, %failure, "a plant's offline state could not be recorded")
            }
        }
    }
}
