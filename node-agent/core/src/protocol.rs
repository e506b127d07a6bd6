//! The interface between the agent and a machine protocol.

use crate::context::{AdapterContext, Running};
use crate::event::Power;
use crate::fault::Fault;
use crate::probe::{Report, Request};
use crate::replay::Player;
use crate::settings::Problems;
use crate::versioned::Unreadable;
use std::path::{Path, PathBuf};
use tokio_util::sync::CancellationToken;

/// Why a protocol's adapters cannot start.
pub type StartError = Box<dyn std::error::Error + Send + Sync>;

/// A machine protocol. A value is one machine's validated configuration.
pub trait Protocol: Sized {
    /// The table `[agent.machine.NAME]`.
    type Settings: serde::de::DeserializeOwned + Default;
    /// The keys that the table must have; `None` if it may be left out.
    const REQUIRED: Option<&'static str> = None;
    /// The URL schemes that `probe` accepts, each with the port to add if the URL has none.
    const SCHEMES: &'static [(&'static str, Option<u16>)] = &[];

    /// Validates a machine's table, whose path is `field`.
    fn configure(
        field: &str,
        settings: &Self::Settings,
        plant: &str,
        power: Option<Power>,
        problems: &mut Problems,
    ) -> Option<Self>;

    /// Starts adapters for all of a plant's machines that use this protocol, given with their ids.
    fn start(machines: Vec<(String, Self)>, host: &mut dyn Host) -> Result<(), StartError>;

    /// One fault for each setting that has no effect.
    fn ignored_settings(&self) -> Vec<Fault> {
        Vec::new()
    }

    /// Checks the protocol's own part of a JSON checkpoint.
    fn check_checkpoint(_checkpoint: &[u8]) -> Result<(), Unreadable> {
        Ok(())
    }

    /// Derives the events of a recording, without any connection.
    fn replay(
        self,
        _context: AdapterContext,
        _player: &mut Player,
    ) -> impl Future<Output = Result<(), StartError>> {
        std::future::ready(Err("this adapter has no recordings".into()))
    }

    /// Reads an endpoint whose URL has one of the `SCHEMES`, and describes its machines.
    fn probe(request: &Request, _report: &mut Report) -> impl Future<Output = Result<(), String>> + Send {
        std::future::ready(Err(format!("{} cannot be probed", request.url)))
    }
}

/// What the agent provides to a protocol that starts.
pub trait Host {
    /// The plant's id and folder.
    fn plant(&self) -> (&str, &Path);
    /// The folder of the OPC UA certificates.
    fn certificates(&self) -> PathBuf {
        self.plant().1.join("opcua")
    }
    /// The context for one adapter. It receives these machines' manual reports and, with `commands`, their remote commands.
    fn context(&mut self, machine_ids: &[&str], commands: bool) -> AdapterContext;
    /// Cancelled when adapters must stop.
    fn stop(&self) -> CancellationToken;
    /// Runs an adapter.
    fn spawn(&mut self, adapter: Running);
}

/// Groups machines with equal connection settings, so that they share a connection.
pub fn by_connection<C: PartialEq, M>(machines: impl IntoIterator<Item = (C, M)>) -> Vec<(C, Vec<M>)> {
    let mut groups: Vec<(C, Vec<M>)> = Vec::new();
    for (connection, machine) in machines {
        match groups.iter_mut().find(|(known, _)| *known == connection) {
            Some((_, machines)) => machines.push(machine),
            None => groups.push((connection, vec![machine])),
        }
    }
    groups
}

/// The ids of a group of machines.
pub fn ids<M>(machines: &[(String, M)]) -> Vec<&str> {
    machines.iter().map(|(id, _)| id.as_str()).collect()
}
