//! Disaster recovery: salvage and restore, on data folders that no coordinator is using.
//!
//! - [`salvage`] writes a backup of what a lost cluster's node still has;
//! - [`restore`] makes the first node of a new cluster from a backup.
//!
//! Both say what they did, what may be missing, and what to do next.

use crate::config::{Config, Drawings};
use crate::consensus::{self, Addresses, DecodeError, StartError, StateMachine as _, Storage};
use crate::durable::write_parts;
use crate::replica::Replica;
use crate::stores::drawing_store;
use futures::future::BoxFuture;
use millpool_alliance::State;
use millpool_alliance::restoration::{RESTORATION_REASON_LENGTH_MAX, revision_restored};
use millpool_scheduler_service::drawings::referenced;
use std::fs::File;
use std::io;
use std::net::SocketAddr;
use std::path::Path;

/// Why nothing was done.
#[derive(Debug, thiserror::Error)]
pub enum Failed {
    /// The backup's file cannot be read or written.
    #[error("backup {file}: {source}")]
    File {
        /// Which.
        file: String,
        /// Why not.
        source: io::Error,
    },
    /// The file is not a whole backup.
    #[error("backup {file}: {source}")]
    Backup {
        /// Which.
        file: String,
        /// What is wrong with it.
        source: DecodeError,
    },
    /// The data folder cannot be used.
    #[error("data folder {folder}: {source}")]
    Data {
        /// Which.
        folder: String,
        /// Why not.
        source: StartError,
    },
    /// The log cannot be read, and a snapshot is there.
    #[error(
        "data folder {folder}: {source}. If no majority is left to do so, and nothing else uses the folder, restore its \
         newest snapshot, as a backup: {snapshot}. Later changes are then lost"
    )]
    Log {
        /// The data folder.
        folder: String,
        /// What is wrong with the log.
        source: StartError,
        /// The snapshot's file.
        snapshot: String,
    },
    /// What was asked for cannot be.
    #[error("{0}")]
    Asked(String),
}

/// Writes what a node's data folder has to a backup, also where its log has lost its end. No entry, vote or snapshot in
/// it is changed. Answers with what to tell.
pub fn salvage<'a>(config: &'a Config, to: &'a Path) -> BoxFuture<'a, Result<String, Failed>> {
    Box::pin(async move {
        let folder = config.data_dir.display().to_string();
        let data = |source| Failed::Data { folder: folder.clone(), source };
        let read = async {
            // Opening one that is not there would make it.
            if !Storage::is_in(&config.data_dir) {
                return Err(StartError::Storage(io::Error::new(io::ErrorKind::NotFound, "it has no log")));
            }
            let (storage, lacking) = Storage::open_for_salvage(&config.data_dir)?;
            Ok::<_, StartError>((consensus::salvage(&storage, Replica::default()).await?, lacking))
        };
        let (found, lacking) = read.await.map_err(|source| {
            let snapshot = Storage::newest_snapshot(&config.data_dir).filter(|_| may_be_damage(&source));
            match snapshot.map(|file| file.display().to_string()) {
                Some(snapshot) => Failed::Log { folder: folder.clone(), source, snapshot },
                None => data(source),
            }
        })?;
        let segments = (0..found.taken.state.segments()).map(|number| found.archive.file(number));
        write_parts(to, consensus::backup_file(&found.taken).into_iter().map(Ok).chain(segments))
            .map_err(|source| Failed::File { file: to.display().to_string(), source })?;
        let (taken, state) = (&found.taken, &found.taken.state.0);
        let doubt = match found.in_doubt {
            0 => "Everything in it is known to have been committed.".to_owned(),
            n => format!("Its last {n} entries may or may not have been acknowledged."),
        };
        let lost = lacking.map_or_else(String::new, |lacking| {
            format!("\nThe log is damaged: {lacking}. What is missing may have been acknowledged.")
        });
        Ok(format!(
            "{} has the state of cluster {:?} at term {}, revision {}, with {} bookings. {doubt}{lost}\n\
             It lacks the entries that this node never received: salvage every remaining node, and restore the backup with \
             the highest term, and among those the highest revision.",
            to.display(),
            taken.cluster_id,
            taken.term,
            taken.revision,
            state.bookings().len(),
        ))
    })
}

/// Whether a log that cannot be read has lost something. Whoever may not open it, has a full disk, or a node that still runs, can
/// help that.
fn may_be_damage(error: &StartError) -> bool {
    use io::ErrorKind::{PermissionDenied, ReadOnlyFilesystem, ResourceBusy, StorageFull};
    let StartError::Storage(error) = error else { return true };
    !matches!(error.kind(), PermissionDenied | ReadOnlyFilesystem | ResourceBusy | StorageFull)
}

/// Makes this node, whose data folder must be empty, the first of a new cluster. Answers with what to tell.
/// A drill copy sends no webhook, mail or remote command.
pub fn restore<'a>(
    config: &'a Config,
    from: &'a Path,
    reason: &'a str,
    now_s: i64,
    is_drill: bool,
) -> BoxFuture<'a, Result<String, Failed>> {
    Box::pin(async move {
        let file = || from.display().to_string();
        if reason.trim().is_empty() || reason.chars().count() > RESTORATION_REASON_LENGTH_MAX {
            let accepted = format!("1 to {RESTORATION_REASON_LENGTH_MAX} characters, for the record");
            return Err(Failed::Asked(format!("--reason is {reason:?}; accepted: {accepted}")));
        }
        let addresses = addresses(config)?;
        let bytes = std::fs::read(from).map_err(|source| Failed::File { file: file(), source })?;
        let bytes = bytes::Bytes::from(bytes);
        let taken = consensus::read_backup(bytes.clone(), &Replica::default())
            .map_err(|source| Failed::Backup { file: file(), source })?;
        let segments = consensus::backup_segments(bytes, |name| std::fs::read(from.with_file_name(name)))
            .map_err(|source| Failed::Backup { file: file(), source })?;
        if taken.cluster_id == config.cluster_id {
            return Err(Failed::Asked(format!(
                "cluster_id is {:?}; accepted: a name other than that of the backup's cluster, so that none of its nodes \
                 can join this one",
                config.cluster_id
            )));
        }
        let data = |source| Failed::Data { folder: config.data_dir.display().to_string(), source };
        let storage = Storage::open(&config.data_dir).map_err(|e| data(StartError::Storage(e)))?;
        let options = config.consensus_options().map_err(data)?;
        let (cluster, revision) = (taken.cluster_id, taken.revision);
        let Replica(state, reads) = taken.state;
        let (bookings, state) = (state.bookings().len(), state.restored(&cluster, now_s, reason.trim()));
        let begins = revision_restored(revision, now_s);
        let taken = consensus::ExportedState {
            cluster_id: config.cluster_id.clone(),
            revision: begins,
            term: taken.term,
            state: Replica(state, reads),
        };
        let Addresses { peers, public } = addresses.clone();
        // A drill keeps its drawings to itself, whatever store the settings name.
        let place = if is_drill { Drawings::Own } else { config.drawings.clone() };
        let drawings =
            restore_drawings(&Config { drawings: place, ..config.clone() }, from, &taken.state.0).await?;
        consensus::restore(&storage, &options, addresses, &taken, segments).await.map_err(data)?;
        // Only now is it certain that the folder was not a live node's.
        crate::drill::mark(config, is_drill).map_err(|error| {
            let folder = config.data_dir.display();
            Failed::Asked(format!(
                "cannot write to {folder} ({error}); do not start it: empty it and restore again"
            ))
        })?;
        let sends = match is_drill {
            true => {
                "This is a drill copy. It sends no webhook, mail or remote command, takes no backups, and refuses agents \
                     and further nodes. Delete its data folder afterwards."
            }
            false => {
                "WARNING: once started, this cluster sends webhooks, mail and remote commands to real companies. To test \
                      a backup, empty the data folder and restore with --drill."
            }
        };
        let next = match config.single {
            _ if is_drill => {
                "start this node with the same settings, without `restore` and its arguments".to_owned()
            }
            true => "start this node. It runs as a single node".to_owned(),
            false => format!(
                "start this node, which peers will reach at {peers} and clients at {public}; then start two more with empty \
                 data folders and the same cluster_id, without initial_cluster, and add each: millpool nodes add ID --peer \
                 HOST:PORT --public HOST:PORT"
            ),
        };
        Ok(format!(
            "Node {} starts cluster {:?} with {bookings} bookings, restored from cluster {cluster:?} at revision \
             {revision}. Anything acknowledged after that is lost.\n\
             Revisions continue from {begins}, and new booking ids are higher than all earlier ones.\n\
             {drawings}{sends}\n\
             Next: {next}",
            config.node_id, config.cluster_id,
        ))
    })
}

/// Copies the drawings in `BACKUP.drawings` that the state refers to into the configured store. Returns what to report.
async fn restore_drawings(config: &Config, backup: &Path, state: &State) -> Result<String, Failed> {
    let wanted = referenced(state);
    if wanted.is_empty() {
        return Ok(String::new());
    }
    let store = drawing_store(config).map_err(|failed| Failed::Asked(failed.to_string()))?;
    let unavailable = |_| {
        Failed::Asked("the store for drawings failed, and nothing was restored; see the log above".into())
    };
    let mut folder = backup.as_os_str().to_owned();
    folder.push(".drawings");
    let (folder, mut missing) = (Path::new(&folder), Vec::new());
    for (owner, drawing) in &wanted {
        let is_copied = match File::open(folder.join(format!("{owner}/{}", drawing.sha256))) {
            Ok(file) => store.restore(owner, drawing, file.into()).await.map_err(unavailable)?,
            Err(source) if source.kind() == io::ErrorKind::NotFound => false,
            Err(source) => return Err(Failed::File { file: folder.display().to_string(), source }),
        };
        if !is_copied && !store.has(owner, drawing).await.map_err(unavailable)? {
            missing.push(format!("  {owner}/{} {:?}\n", drawing.sha256, drawing.name));
        }
    }
    let mut report =
        format!("The store has {} of {} drawings.\n", wanted.len() - missing.len(), wanted.len());
    if !missing.is_empty() {
        report += &format!(
            "These are missing or damaged in {}; their buyers can upload them again:\n",
            folder.display()
        );
    }
    Ok(report + &missing.concat())
}

/// Where others reach this node: the new cluster has it in its log, and tells it to every node that joins.
fn addresses(config: &Config) -> Result<Addresses, Failed> {
    if let Some(me) = config.initial_cluster.iter().find(|member| member.node_id == config.node_id) {
        return Ok(me.addresses());
    }
    let own = [("peer_address", &config.peer_address), ("public_address", &config.public_address)];
    let nowhere = |address: &str| address.parse::<SocketAddr>().is_ok_and(|at| at.ip().is_unspecified());
    match own.into_iter().find(|(_, address)| nowhere(address)) {
        Some((setting, address)) => Err(Failed::Asked(format!(
            "{setting} is {address:?}, taken from the listener; accepted: HOST:PORT at which others reach this node"
        ))),
        None => Ok(Addresses { peers: config.peer_address.clone(), public: config.public_address.clone() }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Flags;
    use clap::Parser as _;

    fn config(args: &[&str]) -> Config {
        let args = std::iter::once("millpool-scheduler").chain(args.iter().copied());
        Config::load(Flags::parse_from(args)).unwrap()
    }

    #[test]
    fn a_restored_node_is_recorded_where_others_reach_it() {
        let recorded = |more: &[&str]| {
            let tls = ["--tls-cert", "x", "--tls-key", "y", "--peer-ca", "z"];
            let listens = ["--peer-listen", "0.0.0.0:7401", "--public-listen", "0.0.0.0:7400"];
            let config = config(&[&tls[..], &listens[..], more].concat());
            addresses(&config).map_err(|refused| refused.to_string())
        };
        let at = |peers: &str, public: &str| {
            Ok::<_, String>(Addresses { peers: peers.into(), public: public.into() })
        };
        assert_eq!(recorded(&["--initial-cluster", "1=a:1/a:2,2=b:1/b:2"]), at("a:1", "a:2"));
        assert!(recorded(&[]).unwrap_err().starts_with("peer_address is \"0.0.0.0:7401\""));
        let half = recorded(&["--peer-address", "a:1"]);
        assert!(half.unwrap_err().starts_with("public_address is \"0.0.0.0:7400\""));
        assert_eq!(recorded(&["--peer-address", "a:1", "--public-address", "a:2"]), at("a:1", "a:2"));
    }

    #[tokio::test]
    async fn where_the_log_cannot_be_read_the_newest_snapshot_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let (data, to) = (folder.path().join("data"), folder.path().join("left.backup"));
        drop(Storage::open(&data).unwrap());
        let snapshot = data.join("snapshots/12-1.snapshot");
        std::fs::write(&snapshot, b"").unwrap();
        let config = config(&["--single", "--data-dir", data.to_str().unwrap()]);
        let refused = salvage(&config, &to).await.unwrap_err().to_string();
        assert!(refused.contains(snapshot.to_str().unwrap()) && !to.exists(), "{refused}");
        let denied = StartError::Storage(io::ErrorKind::PermissionDenied.into());
        assert!(!may_be_damage(&denied), "whoever can help that need not lose what came after a snapshot");
    }
}
