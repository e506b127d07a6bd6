//! Plant agent: monitors machines, stores their events and follows the dispatch list.
//!
//! ```text
//!   machines                                                        coordinators
//!   mtconnect ─┐                                                        ▲
//!   opcua     ─┤                                                        │
//!   sparkplug ─┤                                                        │
//!   modbus    ─┤                                                        │
//!   s7, http  ─┤                                                        │
//!   manual    ─┤                                                        │
//!   simulated ─┼─ ─ events ──────► outbox (disk) ─► session ── Attach ──┘
//!              └◄──── dispatch list (disk) ◄───────────┘
//! ```
//!
//! | Crate, after `millpool-agent-` | Contents |
//! |---|---|
//! | `core` | The `Protocol` trait, events, outbox, dispatch list, samples, health, operating-system calls |
//! | `mtconnect`, `opcua`, `mqtt`, `modbus`, `s7`, `http`, `simulator` | One protocol each |
//! | `remote` | Remote operation: guard, consent and quarantine |
//! | `runtime` | Configuration, protocol registry, coordinator session and console |
//!
//! This library keeps the released paths and types. They cannot gain fields or variants, so later settings
//! and protocols are available through `millpool_agent_runtime` only.
//!
//! **Invariant:** adapters and the session never communicate directly. Events go through the outbox and work
//! through the dispatch list, both on disk first. So a disconnection or a restart of either side delays
//! events but does not change them.
//!
//! **Invariant:** an adapter's state is a checkpoint in the outbox, written in the same frame as the events
//! that led to it. No other file holds a machine's state.

pub mod agent;
pub mod config;

pub use millpool_agent_core::{clock, dispatch, environment, fault, health, outbox, rng, samples, versioned};
pub use millpool_agent_mqtt::publish;
pub use millpool_agent_mtconnect::replay;
pub use millpool_agent_remote as remote;
pub use millpool_agent_runtime::{console, http, join, metrics, session};

/// Machine adapters: they turn protocol data into outbox events.
pub mod adapter {
    pub use millpool_agent_core::context::{self as shop, Running, Shop};
    pub use millpool_agent_core::event::{Happened, Power, Time};
    pub use millpool_agent_core::identity::{Identity, Password};
    pub use millpool_agent_core::text::cut;
    pub use millpool_agent_core::{
        downtime, history, job, manual, manual_report, manual_report as word, mapping,
    };
    pub use millpool_agent_mqtt as sparkplug;
    pub use millpool_agent_mtconnect as mtconnect;
    pub use millpool_agent_opcua as opcua;
    pub use millpool_agent_simulator as simulated;
}

/// Checkpoint validation.
pub mod checkpoint {
    pub use millpool_agent_runtime::checkpoint::{FOLDER, hold};

    use crate::agent::Machine;
    use crate::fault::Fault;
    use millpool_agent_runtime::{checkpoint, protocols};

    /// The fault that holds a machine, if its checkpoint cannot be used and has not been discarded.
    pub fn inspect(data_dir: &std::path::Path, machine: &Machine, bytes: &[u8]) -> Option<Fault> {
        let Machine { id, adapter, remote } = machine.clone();
        checkpoint::inspect(data_dir, &protocols::Machine { id, adapter: adapter.into(), remote }, bytes)
    }
}

/// Reads one endpoint and prints a configuration block for each machine there.
pub mod probe {
    pub use millpool_agent_core::probe::Flags;

    use millpool_agent_core::probe::Request;
    use std::path::PathBuf;

    /// Runs the command and returns its exit code. `folders` are the configured plants with their folders.
    pub fn run(flags: &Flags, folders: &[(String, PathBuf)]) -> u8 {
        millpool_agent_runtime::probe::run(request(flags, folders))
    }

    /// Reads the endpoint and returns the report, or why it cannot be read.
    pub async fn probe(flags: &Flags, folders: &[(String, PathBuf)]) -> Result<String, String> {
        millpool_agent_runtime::probe::probe(request(flags, folders)).await
    }

    fn request(flags: &Flags, folders: &[(String, PathBuf)]) -> Request {
        let mut request = Request::default();
        (request.flags, request.folders) = (flags.clone(), folders.to_vec());
        request
    }
}

#[doc(hidden)]
pub use self::{environment as ground, metrics as meters, rng as chance};
