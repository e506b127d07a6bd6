//! Plant agent: monitors machines, stores their events and follows the dispatch list.
//!
//! ```text
//!   machines                                                        coordinators
//!   mtconnect ─┐                                                        ▲
//!   opcua     ─┤                                                        │
//!   sparkplug ─┤                                                        │
//!   manual    ─┤                                                        │
//!   simulated ─┼─ ─ events ──────► outbox (disk) ─► session ── Attach ──┘
//!              └◄──── dispatch list (disk) ◄───────────┘
//! ```
//!
//! - [`agent`]: starts and stops everything below, for one plant.
//! - [`adapter`]: machine protocols: [`adapter::mtconnect`], [`adapter::opcua`], [`adapter::sparkplug`],
//!   [`adapter::manual`], [`adapter::simulated`].
//! - [`console`]: the operator console. Manual reports go to the adapters.
//! - [`publish`]: the dispatch list and machine states on the plant's broker, as a Sparkplug B edge node.
//! - [`remote`]: remote operation.
//! - [`samples`]: raw samples, stored in the plant.
//! - [`outbox`]: numbered events on disk, until the coordinator has applied them.
//! - [`dispatch`]: the dispatch list on disk.
//! - [`versioned`]: the format version of stored data. [`checkpoint`]: holds a machine whose checkpoint is unusable.
//! - [`fault`]: named faults with their remedies. [`probe`]: reads one endpoint and prints its configuration.
//! - [`session`]: the connection to the coordinator.
//! - [`config`], [`clock`], [`health`], [`http`], [`metrics`](mod@crate::metrics), [`rng`]: supporting modules.
//! - [`environment`]: the real system or a simulation.
//! - [`replay`]: an MTConnect agent that serves a recorded day, for tests and demos. The agent itself does not use it.
//!
//! **Invariant:** adapters and the session never communicate directly. Events go through the outbox and work through the
//! dispatch list, both on disk first. So a disconnection or a restart of either side delays events but does not change them.
//!
//! **Invariant:** an adapter's state is a checkpoint in the outbox, written in the same frame as the events that led to it.
//! No other file holds a machine's state.

pub mod adapter;
pub mod agent;
pub mod checkpoint;
pub mod clock;
pub mod config;
pub mod console;
pub mod dispatch;
pub mod environment;
pub mod fault;
pub mod health;
pub mod http;
pub mod join;
pub mod metrics;
pub mod outbox;
pub mod probe;
pub mod publish;
pub mod remote;
pub mod replay;
pub mod rng;
pub mod samples;
pub mod session;
pub mod versioned;

#[doc(hidden)]
pub use self::{environment as ground, metrics as meters, rng as chance};
