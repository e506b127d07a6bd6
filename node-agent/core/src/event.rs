//! Machine events, their time source and the power model.

use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{MachineState, PowerModel};
use serde::{Deserialize, Serialize};

/// A machine's power model, W.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Power {
    /// On, doing nothing.
    pub idle_w: u32,
    /// Being set up.
    pub setup_w: u32,
    /// Cutting.
    pub cutting_w: u32,
}

impl Default for Power {
    fn default() -> Self {
        Self { idle_w: 800, setup_w: 1_500, cutting_w: 6_000 }
    }
}

impl From<PowerModel> for Power {
    fn from(PowerModel { idle_w, setup_w, cutting_w }: PowerModel) -> Self {
        Self { idle_w, setup_w, cutting_w }
    }
}

impl Power {
    /// Power in a state, W.
    pub fn at(&self, state: MachineState) -> u32 {
        match state {
            MachineState::Producing => self.cutting_w,
            MachineState::Setup => self.setup_w,
            MachineState::Off | MachineState::Unknown => 0,
            _ => self.idle_w,
        }
    }
}

/// The source of event timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Time {
    /// The data's own.
    Source,
    /// The time at which the agent saw them.
    Arrival,
}

impl Time {
    /// The time of what came now. A clock that is ahead would hold back everything after it.
    pub fn of(self, at_ms: Option<i64>, now_ms: i64) -> i64 {
        match self {
            Self::Source => at_ms.unwrap_or(now_ms).min(now_ms),
            Self::Arrival => now_ms,
        }
    }
}

/// Something that happened.
#[derive(Clone, Debug, PartialEq)]
pub struct MachineEvent {
    /// When, ms since the Unix epoch.
    pub at_ms: i64,
    /// What.
    pub what: What,
}
