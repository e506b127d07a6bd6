//! Operator console: the dispatch list and manual reports, over a local socket.
//!
//! The agent listens on [`SOCKET`] in its folder, and `millpool-node-agent console` connects there. Each [`Question`] and
//! [`Answer`] is one line of JSON. The socket's owner and group act for the plant, and the log records who sent what.
//!
//! - [`serve`]: the agent's side. [`command`]: the terminal's. [`show`]: the list as people read it.
//! - [`samples`]: `millpool-node-agent samples`, which asks at the same socket, and is answered in parts.

pub mod command;
mod details;
pub mod samples;
pub mod serve;
pub mod show;

use details::OwnStep;
use millpool_agent_core::dispatch::Changeover;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::health::Line;
use millpool_agent_core::manual_report::{ManualReport, Named};
use millpool_agent_core::program::Program;
use millpool_agent_core::samples::{Question as SamplesQuestion, Row, SignalSummary};
use millpool_agent_remote::quarantine::Waiting;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The socket's name in the agent's folder.
pub const SOCKET: &str = "console.sock";
/// Longest question or answer, bytes.
pub const LINE_BYTES_MAX: usize = 8 << 20;
/// Items of a machine that are listed.
pub(crate) const ITEMS_MAX: usize = 100;

/// A console request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "ask", rename_all = "snake_case", deny_unknown_fields)]
pub enum Question {
    /// Get the plant's status.
    List,
    /// Submit a manual report.
    Say {
        /// The machine's id.
        machine: String,
        /// The report.
        word: ManualReport,
        /// The user, according to the client.
        by: String,
    },
    /// Consent to remote machine motion.
    Consent {
        /// The machine's id.
        machine: String,
        /// For this operation alone; for whatever is asked, where none is named.
        operation: Option<Named>,
        /// The duration in seconds.
        for_s: u64,
        /// The user, according to the client.
        by: String,
    },
    /// What was sampled of a machine? Answered in parts: any number of [`Answer::Rows`], then one other.
    Samples(SamplesQuestion),
    /// Withdraw consent.
    Withdraw {
        /// The machine's id.
        machine: String,
        /// The user, according to the client.
        by: String,
    },
    /// What waits in quarantine.
    Programs,
    /// Release a quarantined program.
    Release {
        /// The machine's id.
        machine: String,
        /// The program.
        program: Program,
        /// The user, according to the client.
        by: String,
    },
    /// Discard a quarantined program.
    Discard {
        /// The machine's id.
        machine: String,
        /// The program.
        program: Program,
        /// The user, according to the client.
        by: String,
    },
}

/// A console response.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "answer", rename_all = "snake_case")]
pub enum Answer {
    /// The plant's status.
    Listing(Box<Listing>),
    /// What waits in quarantine.
    Programs {
        /// By machine and age.
        waiting: Vec<Waiting>,
    },
    /// It is on disk, and follows to the coordinator.
    Done {
        /// The confirmation.
        words: String,
    },
    /// Samples; more follow.
    Rows {
        /// By signal and time; none as a heartbeat.
        rows: Vec<Row>,
    },
    /// The summary, which ends a sample response.
    Tallies {
        /// Every signal that has samples.
        tallies: Vec<SignalSummary>,
    },
    /// The request was refused, and nothing has changed.
    Refused {
        /// The reason and the remedy.
        why: String,
    },
    /// The adapter has not responded, and may still apply the request.
    Late {
        /// The description.
        why: String,
    },
}

/// A plant's status, in plant time.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Listing {
    /// The plant.
    pub plant_id: String,
    /// Now, ms since the Unix epoch.
    pub now_ms: i64,
    /// The connection to the coordinator.
    pub line: Line,
    /// Revision of the dispatch list; 0 where there is none.
    pub revision: u64,
    /// When the list came, ms since the Unix epoch.
    pub since_ms: i64,
    /// Events that the coordinator has not applied yet.
    pub unsent: u64,
    /// The last events that the coordinator refused, with its reasons.
    pub refused: Vec<String>,
    /// Faults of the plant's stored data.
    #[serde(default)]
    pub faults: Vec<Fault>,
    /// The machines, by id.
    pub machines: Vec<MachineListing>,
    /// The own orders among the items, by item name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    own_orders: BTreeMap<String, OwnStep>,
    /// The names of each item's `DispatchNotice` values, by item name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    notices: BTreeMap<String, Vec<String>>,
}

/// A machine's status.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MachineListing {
    /// Its id.
    pub id: String,
    /// Its adapter's kind.
    pub adapter: String,
    /// The state of its adapter.
    pub adapter_state: String,
    /// Its state.
    pub state: String,
    /// The current operation, `BOOKING/OPERATION`.
    pub at_hand: Option<String>,
    /// The open session of remote operation, as text.
    pub session: Option<String>,
    /// The last error.
    pub trouble: Option<String>,
    /// Its faults, with their remedies.
    #[serde(default)]
    pub faults: Vec<Fault>,
    /// Its work by start, and then what is over; at most [`ITEMS_MAX`] items.
    pub items: Vec<ItemListing>,
    /// Changeovers that belong to no operation, by start; at most [`ITEMS_MAX`].
    #[serde(default)]
    pub changeovers: Vec<Changeover>,
    /// How many more items there are.
    pub more: usize,
}

/// An operation on a machine's list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemListing {
    /// `BOOKING/OPERATION`.
    pub name: String,
    /// Start of the setup, seconds since the Unix epoch.
    pub start_s: i64,
    /// End of the work, seconds since the Unix epoch.
    pub end_s: i64,
    /// Setup, seconds.
    pub setup_s: u32,
    /// Pieces.
    pub quantity: u32,
    /// Material.
    pub material: String,
    /// Setup family.
    pub setup_family: String,
    /// Begun and not paused, as far as the coordinator knows.
    pub running: bool,
    /// Begun, and then taken off the machine.
    #[serde(default)]
    pub paused: bool,
    /// The good pieces that the coordinator knows of.
    #[serde(default)]
    pub pieces_made: u32,
    /// Paused after all its planned time, so it may lack only the report of its end.
    #[serde(default)]
    pub overtaken: bool,
    /// It will not move but for a disturbance.
    pub frozen: bool,
    /// It has ended, and is listed until the coordinator applies that.
    #[serde(default)]
    pub over: bool,
    /// Minimum wait after it, seconds.
    #[serde(default)]
    pub wait_s: u32,
    /// The outside step that follows it; empty for none.
    #[serde(default)]
    pub outside_step: String,
    /// It pauses only between pieces.
    #[serde(default)]
    pub pauses_between_pieces: bool,
}
