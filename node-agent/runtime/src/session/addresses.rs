//! The coordinators' addresses: the configured ones, and those learned from the cluster.
//!
//! Attempts alternate between the two, starting with a configured address, so neither a replaced node nor an address that the
//! plant cannot reach delays the other kind for long. A learned address is good only for the cluster that named it, and only
//! while the configured addresses stay as they were. The file is a cache: an agent that cannot read it learns again.
//! A configured address decides which cluster the agent serves.

use millpool_agent_core::address::HostPort;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::{os, versioned};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

/// The file's name, in the plant's folder.
const FILE: &str = "coordinators.json";
const LEARNED_MAX: usize = 32;
const ADDRESS_LENGTH_MAX: usize = 255;

/// Where to connect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Target {
    pub(super) address: String,
    /// The only cluster that is accepted there; None for a configured address.
    pub(super) cluster_id: Option<String>,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Learned {
    cluster_id: String,
    /// The configured addresses at the time.
    configured: BTreeSet<String>,
    addresses: Vec<String>,
}

pub(super) struct Addresses {
    configured: Vec<String>,
    learned: Learned,
    /// None keeps them in memory only.
    file: Option<PathBuf>,
    /// The file lacks the last change.
    is_unsaved: bool,
    configured_tried: usize,
    learned_tried: usize,
    learned_is_next: bool,
}

impl Addresses {
    pub(super) fn open(configured: Vec<String>, folder: Option<&Path>) -> Self {
        let file = folder.map(|folder| folder.join(FILE));
        let present = Learned { configured: configured.iter().cloned().collect(), ..Learned::default() };
        let stored = file.as_deref().and_then(read).filter(|stored| stored.configured == present.configured);
        Addresses {
            configured,
            learned: stored.unwrap_or(present),
            file,
            is_unsaved: false,
            configured_tried: 0,
            learned_tried: 0,
            learned_is_next: false,
        }
    }

    /// The address for the next attempt.
    pub(super) fn next_target(&mut self) -> Target {
        let is_configured = |address: &String| self.configured.iter().any(|known| bare(known) == address);
        let others: Vec<_> =
            self.learned.addresses.iter().filter(|address| !is_configured(address)).collect();
        let is_learned = self.learned_is_next && !others.is_empty();
        self.learned_is_next = !is_learned;
        if is_learned {
            let address = others[self.learned_tried % others.len()].clone();
            self.learned_tried += 1;
            return Target { address, cluster_id: Some(self.learned.cluster_id.clone()) };
        }
        let address = self.configured.get(self.configured_tried % self.configured.len().max(1));
        self.configured_tried += 1;
        Target { address: address.cloned().unwrap_or_default(), cluster_id: None }
    }

    /// Records a Welcome. The next attempt uses the same kind of address, and another cluster's addresses are forgotten.
    pub(super) fn connected(&mut self, target: &Target, cluster_id: &str) {
        self.learned_is_next = target.cluster_id.is_some();
        if self.learned.cluster_id != cluster_id {
            cluster_id.clone_into(&mut self.learned.cluster_id);
            self.is_unsaved |= !std::mem::take(&mut self.learned.addresses).is_empty();
        }
    }

    /// Replaces the learned addresses with those that the connected cluster names.
    pub(super) fn learn(&mut self, mut addresses: Vec<String>) {
        let is_local =
            self.configured.iter().filter_map(|address| host_port(address)).any(|own| own.is_loopback());
        let is_reachable = |address: HostPort| {
            !address.ip().is_some_and(|ip| ip.is_unspecified()) && (is_local || !address.is_loopback())
        };

        addresses.retain(|address| {
            address.len() <= ADDRESS_LENGTH_MAX && HostPort::parse(address).is_some_and(is_reachable)
        });
        addresses.truncate(LEARNED_MAX);
        if addresses != self.learned.addresses {
            tracing::info!(
                cluster = self.learned.cluster_id,
                ?addresses,
                "learned the coordinators' addresses"
            );
            (self.learned.addresses, self.is_unsaved) = (addresses, true);
        }
    }

    /// Writes the file if it is out of date. After a failure, the next call tries again.
    pub(super) async fn save(&mut self, environment: &Environment) {
        let Some(file) = self.file.clone().filter(|_| self.is_unsaved) else { return };
        let bytes = versioned::to_json(&self.learned);
        match environment.run(move || write(&file, &bytes)).await.flatten() {
            Ok(()) => self.is_unsaved = false,
            Err(error) => {
                tracing::warn!(%error, "cannot store {FILE}; the learned addresses last until the next restart")
            }
        }
    }
}

/// An address without its scheme.
pub(super) fn bare(address: &str) -> &str {
    address.trim_start_matches("http://").trim_start_matches("https://")
}

/// The host and port of a configured address, which may have a scheme.
pub(crate) fn host_port(address: &str) -> Option<HostPort> {
    HostPort::parse(bare(address))
}

fn read(file: &Path) -> Option<Learned> {
    let stored = match millpool_files::read(file) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
        Err(error) => Err(error.to_string()),
        Ok(bytes) => versioned::from_json(&bytes).map_err(|error| error.to_string()),
    };
    stored
        .inspect_err(|why| tracing::warn!(file = %file.display(), why, "ignoring the learned addresses"))
        .ok()
}

fn write(file: &Path, bytes: &[u8]) -> io::Result<()> {
    let partial = file.with_extension("new");
    os::busy::retry(|| std::fs::write(&partial, bytes))?;
    os::sync(&partial)?;
    os::busy::rename(&partial, file)?;
    file.parent().map_or(Ok(()), os::sync)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(text: &str) -> Vec<String> {
        text.split(' ').map(str::to_owned).collect()
    }

    /// The next attempts, each with the cluster that it expects.
    fn attempts(addresses: &mut Addresses, count: usize) -> String {
        let shown = |Target { address, cluster_id }| {
            address + &cluster_id.map(|id| format!("@{id}")).unwrap_or_default()
        };
        (0..count).map(|_| shown(addresses.next_target())).collect::<Vec<_>>().join(" ")
    }

    async fn taught(configured: &str, named: &str, folder: &Path) -> Addresses {
        let mut addresses = Addresses::open(list(configured), Some(folder));
        let target = addresses.next_target();
        addresses.connected(&target, "one");
        addresses.learn(list(named));
        addresses.save(&Environment::Machine).await;
        addresses
    }

    #[tokio::test]
    async fn learned_addresses_alternate_with_configured_ones_until_those_are_edited() {
        let folder = tempfile::tempdir().unwrap();
        let open = |configured| Addresses::open(list(configured), Some(folder.path()));
        taught("proxy:1 https://a:1", "a:1 b:1 c:1", folder.path()).await;
        let restarted = attempts(&mut open("proxy:1 https://a:1"), 6);
        assert_eq!(restarted, "proxy:1 b:1@one https://a:1 c:1@one proxy:1 b:1@one");
        assert_eq!(attempts(&mut open("proxy:1 restored:1"), 3), "proxy:1 restored:1 proxy:1");
    }

    #[tokio::test]
    async fn a_configured_address_that_leads_to_another_cluster_wins() {
        let folder = tempfile::tempdir().unwrap();
        let mut addresses = taught("a:1", "b:1", folder.path()).await;
        let target = addresses.next_target();
        assert_eq!(target.cluster_id, None, "the kind that worked comes first");
        addresses.connected(&target, "two");
        addresses.save(&Environment::Machine).await;
        assert_eq!(attempts(&mut addresses, 2), "a:1 a:1");
        assert_eq!(attempts(&mut Addresses::open(list("a:1"), Some(folder.path())), 2), "a:1 a:1");
    }

    #[tokio::test]
    async fn addresses_that_cannot_be_a_coordinator_are_not_learned() {
        let folder = tempfile::tempdir().unwrap();
        let named =
            "0.0.0.0:1 [::]:1 127.0.0.1:1 localhost:1 b :1 b:port u@b:1 b/c:1 [fd00::1]:1 b-2.example:1";
        let addresses = taught("a:1", named, folder.path()).await;
        assert_eq!(addresses.learned.addresses, ["[fd00::1]:1", "b-2.example:1"]);
    }

    #[tokio::test]
    async fn a_damaged_or_newer_file_is_ignored() {
        let folder = tempfile::tempdir().unwrap();
        let stored = r#"{"version":1,"cluster_id":"one","configured":["a:1"],"addresses":["b:1"]}"#;
        let newer = stored.replace(":1,", ":2,");
        for (text, expected) in [(stored, "a:1 b:1@one"), (&newer, "a:1 a:1"), (&stored[..30], "a:1 a:1")] {
            std::fs::write(folder.path().join(FILE), text).unwrap();
            assert_eq!(attempts(&mut Addresses::open(list("a:1"), Some(folder.path())), 2), expected);
        }
    }
}
