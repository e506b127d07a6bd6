//! The running plant agent. Start at [`process`], which starts and stops one [`agent`] for each plant.
//!
//! An agent reads its machines through the [`protocols`] that its [`config`] names. Its [`session`] sends
//! their events to a coordinator and receives the dispatch list, which operators see in the [`console`].

pub mod agent;
pub mod checkpoint;
pub mod config;
pub mod console;
pub mod http;
pub mod join;
pub mod logging;
pub mod metrics;
pub mod probe;
pub mod process;
pub mod protocols;
pub mod recording;
#[cfg(windows)]
pub mod service;
pub mod session;
