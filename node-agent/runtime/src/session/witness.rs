//! Witness of the alliance's audit log: keeps its signed checkpoints, and raises an alarm if a new one contradicts them.
//!
//! The files are read again for every check, so a person can move them while the agent runs. No alarm stops the plant's work.

use super::{Session, carry};
use millpool_agent_core::dispatch::replace;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::health::Health;
use millpool_audit::{Continuity, History};
use millpool_messages::Message;
use millpool_proto::v1::audit_service_client::AuditServiceClient;
use millpool_proto::v1::{GetCheckpointRequest, GetCheckpointResponse};
use std::convert::Infallible;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use tokio::time::{sleep, timeout};
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::Channel;
use tonic::{Request, Status};

/// Heartbeat intervals between checks: a minute by default.
const HEARTBEATS_PER_CHECK: u32 = 12;
const KEPT: &str = "audit-checkpoints";
/// The first contradiction: a line with the reason, then the signed note. The alarm lasts as long as this file.
const REJECTED: &str = "audit-rejected";
const INCONSISTENT: &str = "audit_log_inconsistent";
const FORKED: &str = "audit_log_forked";
const UNUSABLE: &str = "audit_checkpoints_unusable";

/// Checks the log over one connection, until it is dropped with the connection.
pub(super) async fn run(
    session: &Session,
    channel: Channel,
    bearer: Option<MetadataValue<Ascii>>,
) -> Infallible {
    let (plant, timing) = (session.options.plant_id.as_str(), &session.options.timing);
    let witness = Witness {
        plant,
        folder: session.dispatch.folder(),
        health: &session.health,
        environment: &session.environment,
    };
    let fetch = |since_size| {
        let mut request = Request::new(GetCheckpointRequest { since_size, consistency: None });
        carry(&mut request, bearer.as_ref());
        let mut client = AuditServiceClient::new(channel.clone());
        async move {
            let response = timeout(timing.connect, client.get_checkpoint(request)).await;
            Ok(response.map_err(|_| Status::deadline_exceeded("no response"))??.into_inner())
        }
    };
    loop {
        witness.check(fetch).await;
        sleep(timing.heartbeat * HEARTBEATS_PER_CHECK).await;
    }
}

struct Witness<'a> {
    plant: &'a str,
    folder: &'a Path,
    health: &'a Health,
    environment: &'a Environment,
}

impl Witness<'_> {
    async fn check<F: Future<Output = Result<GetCheckpointResponse, Status>>>(
        &self,
        fetch: impl Fn(u64) -> F,
    ) {
        let mut evidence = None;
        let unusable = self.update(fetch, &mut evidence).await.err().map(|why| {
            Fault::new(
                UNUSABLE,
                Message::verbatim(why),
                Message::verbatim(
                    "check the disk, or restore the file from a copy; move it away to start a new one",
                ),
            )
        });
        self.health.set_fault(UNUSABLE, unusable);
        let alarm = evidence.map(|evidence| {
            let reason = evidence.lines().next().unwrap_or_default();
            let remedy = format!(
                "send {KEPT} and {REJECTED} from {} to the alliance's auditor; moving both away clears this alarm",
                self.folder.display()
            );
            let message = format!("the alliance's audit log contradicts a kept checkpoint: {reason}");
            Fault::new(INCONSISTENT, Message::verbatim(message), Message::verbatim(remedy))
        });
        metrics::gauge!("millpool_agent_audit_inconsistent", "plant" => self.plant.to_owned())
            .set(u8::from(alarm.is_some()));
        self.health.set_fault(INCONSISTENT, alarm);
    }

    /// Fails if a file cannot be used. `evidence` gets the first contradiction, even if that cannot be stored.
    async fn update<F: Future<Output = Result<GetCheckpointResponse, Status>>>(
        &self,
        fetch: impl Fn(u64) -> F,
        evidence: &mut Option<String>,
    ) -> Result<(), String> {
        *evidence = self.on_file(REJECTED, read).await?;
        let parse = |text: String| History::parse(&text).map_err(|error| error.to_string());
        let mut history =
            self.on_file(KEPT, move |path| read(path)?.map_or(Ok(History::default()), parse)).await?;
        let before = history.newest().cloned();
        let updated = history.update(|since_size| {
            let response = fetch(since_size);
            async move { response.await.map(|response| (response.checkpoint, response.consistency_proof)) }
        });
        match updated.await {
            Err(status) => {
                tracing::warn!(plant = self.plant, why = status.message(), "cannot get an audit checkpoint")
            }
            Ok(Err(_)) if evidence.is_some() => {}
            Ok(Err(rejected)) => {
                self.write(
                    REJECTED,
                    evidence.insert(format!("{}\n{}", rejected.error, rejected.note)).clone(),
                )
                .await?;
            }
            Ok(Ok(continuity)) => {
                if let Continuity::Forked { lost, .. } = continuity {
                    self.report_fork(lost);
                }
                if history.newest() != before.as_ref() {
                    self.write(KEPT, history.text()).await?;
                }
            }
        }
        if let Some(kept) = history.newest().map(|signed| &signed.checkpoint) {
            metrics::gauge!("millpool_agent_audit_records", "plant" => self.plant.to_owned())
                .set(kept.size as f64);
            metrics::gauge!("millpool_agent_audit_forks", "plant" => self.plant.to_owned())
                .set(kept.forks.len() as f64);
        }
        Ok(())
    }

    fn report_fork(&self, lost: u64) {
        let message = format!(
            "the alliance was restored from a backup, and its audit log declares a fork; witnessed records lost: {lost}"
        );
        let remedy = "confirm the restore with the operator and check your statement; restarting the agent clears this notice";
        let fault = Fault::new(FORKED, Message::verbatim(message), Message::verbatim(remedy));
        self.health.set_fault(FORKED, Some(fault));
    }

    async fn write(&self, name: &str, text: String) -> Result<(), String> {
        self.on_file(name, move |path| {
            replace(&path, text.as_bytes())
                .map_err(|error| std::error::Error::source(&error).unwrap_or(&error).to_string())
        })
        .await
    }

    async fn on_file<T: Send + 'static>(
        &self,
        name: &str,
        work: impl FnOnce(PathBuf) -> Result<T, String> + Send + 'static,
    ) -> Result<T, String> {
        let path = self.folder.join(name);
        let done =
            self.environment.run(move || work(path)).await.unwrap_or_else(|error| Err(error.to_string()));
        done.map_err(|why| format!("{}: {why}", self.folder.join(name).display()))
    }
}

fn read(path: PathBuf) -> Result<Option<String>, String> {
    match millpool_files::text(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        text => text.map(Some).map_err(|error| error.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_audit::{Checkpoint, Fork, MemoryTree, Signer, leaf_hash, prove_consistency, root};

    /// The fault codes of a newly started agent that sees a log with one record per byte.
    async fn faults(folder: &Path, records: &str, restored_at: Option<u64>) -> Vec<String> {
        let tree: MemoryTree = records.as_bytes().chunks(1).map(leaf_hash).collect();
        let forks = Vec::from_iter(restored_at.map(|size| Fork {
            origin: "log-0".into(),
            size,
            root: root(size, &tree).unwrap(),
        }));
        let size = tree.size();
        let head = Checkpoint {
            origin: format!("log-{}", forks.len()),
            size,
            root: root(size, &tree).unwrap(),
            forks,
        };
        let fetch = |since| {
            let proof = prove_consistency(since, size, &tree).unwrap_or_default();
            futures::future::ok(GetCheckpointResponse {
                header: None,
                checkpoint: Signer::from_seed(&[1; 32]).sign(&head),
                consistency_proof: proof.iter().map(|hash| hash.to_vec().into()).collect(),
            })
        };
        let health = Health::new("p", "a");
        Witness { plant: "p", folder, health: &health, environment: &Environment::Machine }
            .check(fetch)
            .await;
        health.report().faults.into_iter().map(|fault| fault.code).collect()
    }

    #[tokio::test]
    async fn a_changed_log_raises_an_alarm_that_lasts_until_it_is_cleared() {
        for changed in ["1x345", "1345", "21345", "12"] {
            let dir = tempfile::tempdir().unwrap();
            let folder = dir.path();
            assert!(faults(folder, "123", None).await.is_empty());
            let kept = read(folder.join(KEPT));
            assert_eq!(faults(folder, changed, None).await, [INCONSISTENT], "{changed}");
            assert_eq!(read(folder.join(KEPT)), kept);
            assert_eq!(faults(folder, "1234", None).await, [INCONSISTENT]);
            std::fs::remove_file(folder.join(REJECTED)).unwrap();
            assert!(faults(folder, "12345", None).await.is_empty());
        }
    }

    #[tokio::test]
    async fn a_restore_is_reported_as_a_fork_and_then_followed() {
        let dir = tempfile::tempdir().unwrap();
        assert!(faults(dir.path(), "1234", None).await.is_empty());
        assert_eq!(faults(dir.path(), "12x", Some(2)).await, [FORKED]);
        assert!(faults(dir.path(), "12xy", Some(2)).await.is_empty());
        assert_eq!(faults(dir.path(), "12yx", Some(2)).await, [INCONSISTENT]);
    }

    #[tokio::test]
    async fn a_file_of_a_later_release_is_left_unchanged() {
        let (dir, text) = (tempfile::tempdir().unwrap(), "millpool-checkpoints 2\n");
        std::fs::write(dir.path().join(KEPT), text).unwrap();
        assert_eq!(faults(dir.path(), "1", None).await, [UNUSABLE]);
        assert_eq!(read(dir.path().join(KEPT)), Ok(Some(text.to_owned())));
    }
}
