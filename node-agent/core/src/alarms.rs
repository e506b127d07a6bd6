//! Judges a machine's alarms by its part counter. No I/O.
//!
//! An alarm blocks the machine until a whole piece has been made under it. A running program alone
//! proves nothing, because some controls stay active while an alarm holds them. Nor does the piece
//! in progress, because some alarms let it finish.

use crate::fault::Fault;
use crate::job::{HiddenWork, MERGED_GAP_MS, PROMPT_MS};
use crate::text::cut;
use millpool_messages::msg;
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// How long after one count a running program may take for the next, before it is down, ms.
const NEXT_COUNT_MAX_MS: i64 = 30 * 60_000;
/// Longest list of alarms that a fault quotes, bytes.
const NAMES_BYTES_MAX: usize = 200;

/// Why a machine is signalled as blocked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blockage {
    /// The signals that say so.
    alarms: BTreeSet<String>,
    /// The state by the other signals; unknown if there are none.
    otherwise: MachineState,
}

impl Blockage {
    /// These alarms block a machine that would `otherwise` be in the given state.
    pub fn new(alarms: impl IntoIterator<Item = String>, otherwise: MachineState) -> Self {
        Self { alarms: alarms.into_iter().collect(), otherwise }
    }
}

/// The part counter before and after one moment.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Readings {
    pub before: Option<f64>,
    pub now: Option<f64>,
}

/// What a machine has done since its newest alarm began.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Trial {
    alarms: BTreeSet<String>,
    since_ms: i64,
    /// When the counter rose for the first time.
    counted_ms: Option<i64>,
    /// A run has begun from rest.
    has_restarted: bool,
    /// The last run was in setup, so a count is not a piece.
    is_in_setup: bool,
    work: Option<HiddenWork>,
    /// When a program last ran.
    ran_ms: i64,
}

/// A machine's standing alarms. They are stored in the checkpoint.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Alarms {
    /// Alarms under which the machine makes pieces. Each is disregarded until it clears.
    harmless: BTreeSet<String>,
    /// The other signals have shown production under them, and so can give the state.
    has_other_signals: bool,
    trial: Option<Trial>,
    /// The last state without regard to alarms.
    otherwise: i32,
}

impl Alarms {
    /// Notes a state that is not blocked.
    pub(crate) fn clear(&mut self, state: MachineState) {
        self.trial = None;
        self.otherwise = state.into();

        // A control that is off or unreachable does not show its alarms.
        if !matches!(state, MachineState::Unknown | MachineState::Off) {
            self.harmless.clear();
        }
    }

    /// The state of a machine that is signalled as blocked, and any work that turns out to be done.
    pub(crate) fn judge(
        &mut self,
        at_ms: i64,
        Blockage { alarms, otherwise }: Blockage,
        counter: Readings,
    ) -> (MachineState, Option<HiddenWork>) {
        let before = self.otherwise();
        self.otherwise = otherwise.into();
        self.harmless.retain(|alarm| alarms.contains(alarm));

        if otherwise == MachineState::Blocked {
            self.trial = None;
            return (MachineState::Blocked, None);
        }

        let mut work = None;
        if !alarms.is_subset(&self.harmless) {
            self.trial.take_if(|trial| !alarms.is_subset(&trial.alarms) || trial.since_ms > at_ms);
            let new = || Trial { alarms: alarms.clone(), since_ms: at_ms, ..Trial::default() };
            let trial = self.trial.get_or_insert_with(new);

            trial.note_state(at_ms, before, otherwise, counter);
            if !trial.note_count(at_ms, counter) {
                return (MachineState::Blocked, None);
            }

            work = trial.work;
            self.has_other_signals = work.is_some();
            self.harmless = alarms;
        }

        self.trial = None;
        self.has_other_signals |= otherwise == MachineState::Producing;
        (if self.has_other_signals { otherwise } else { MachineState::Unknown }, work)
    }

    /// Whether the machine is blocked, but may be cutting.
    pub(crate) fn may_hide_production(&self) -> bool {
        self.trial.is_some() && matches!(self.otherwise(), MachineState::Producing | MachineState::Unknown)
    }

    /// Whether the counter shows that the machine is not down, whatever its state.
    pub(crate) fn is_refuted(&self, now_ms: i64) -> bool {
        let Some(trial) = &self.trial else {
            return !self.harmless.is_empty()
                && !self.has_other_signals
                && self.otherwise() != MachineState::Blocked;
        };

        let is_recent = trial.counted_ms.is_some_and(|counted_ms| now_ms - counted_ms <= NEXT_COUNT_MAX_MS);
        is_recent && self.otherwise() == MachineState::Producing
    }

    /// Names the alarms that are disregarded.
    pub(crate) fn fault(&self) -> Option<Fault> {
        if self.harmless.is_empty() {
            return None;
        }

        let names = Vec::from_iter(self.harmless.iter().map(String::as_str)).join(", ");
        Some(Fault::new(
            "alarm_disregarded",
            msg!(
                "agent-alarm-disregarded",
                "the part counter rises although {alarms} reports a fault, so that fault is disregarded",
                alarms = cut(&names, NAMES_BYTES_MAX)
            ),
            msg!(
                "agent-alarm-disregarded-remedy",
                "clear the alarm; if it never stops the machine, leave it out of `conditions`, `rules` or \
                 the state's `values`"
            ),
        ))
    }

    fn otherwise(&self) -> MachineState {
        MachineState::try_from(self.otherwise).unwrap_or(MachineState::Unknown)
    }
}

impl Trial {
    fn note_state(&mut self, at_ms: i64, before: MachineState, state: MachineState, counter: Readings) {
        if before == MachineState::Producing {
            self.ran_ms = at_ms;
        }

        match state {
            MachineState::Setup | MachineState::Maintenance => self.is_in_setup = true,
            MachineState::Producing => {
                self.is_in_setup = false;
                self.has_restarted |= !matches!(before, MachineState::Producing | MachineState::Held);

                self.work.take_if(|_| at_ms - self.ran_ms > MERGED_GAP_MS);
                self.work
                    .get_or_insert(HiddenWork { since_ms: at_ms, count: counter.now.or(counter.before) });
            }
            _ => {}
        }
    }

    /// Notes the counter, and returns whether it shows a piece that was begun under the alarms.
    fn note_count(&mut self, at_ms: i64, counter: Readings) -> bool {
        let has_risen = counter.before.zip(counter.now).is_some_and(|(before, now)| now > before);
        let is_new_cycle = at_ms - self.counted_ms.unwrap_or(self.since_ms) > PROMPT_MS;
        if !has_risen || !is_new_cycle || self.is_in_setup {
            return false;
        }

        self.counted_ms.replace(at_ms).is_some() || self.has_restarted
    }
}
