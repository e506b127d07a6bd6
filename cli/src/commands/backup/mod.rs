//! `millpool backup`: saves the alliance's state to a file, and its drawings to a folder beside it.

mod drawings;

use super::Context;
use crate::client::{Client, ClientError, ErrorKind};
use crate::display;
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use drawings::Summary;
use millpool_proto::v1::{BackupRequest, Consistency, Header};
use serde_json::json;
use std::fs::{File, OpenOptions};
use std::io::Write as _;
use std::path::{Path, PathBuf};

/// How often a download starts before a broken stream is an error.
const ATTEMPTS_MAX: usize = 3;

/// Back up the alliance's state and drawings.
#[derive(Args, Debug)]
#[command(after_help = "\
Drawings, if there are any, go to the folder FILE.drawings; keep it beside the file. The backup contains all members' \
data and the token hashes, so only your user can read it. To restore it, run this on the first coordinator of a new \
cluster, as the user that runs the coordinator:
  millpool-scheduler restore FILE --reason TEXT --config /etc/millpool/scheduler.toml --cluster-id NEW-NAME

Example:
  millpool backup /backups/millpool-$(date +%FT%H%M).backup")]
pub(crate) struct BackupArgs {
    /// The file to write; it must not exist
    file: PathBuf,
    /// Back up this node's local state, even without a quorum [default: any node, with every acknowledged write]
    #[arg(long, value_name = "HOST:PORT")]
    at: Option<String>,
}

/// Runs it.
pub(crate) async fn run(args: &BackupArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let (client, consistency) = match &args.at {
        Some(at) => (client.at(at)?, Some(Consistency { serializable: true, min_revision: 0 })),
        None => (client, None),
    };
    let file = args.file.display().to_string();
    let unusable = |error: std::io::Error| Failure::Usage(format!("{file}: {error}"));
    vacant(&args.file).map_err(unusable)?;
    let folder = drawings::folder(&args.file);
    vacant(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let unfinished = unfinished(&args.file);
    let mut to = new_file(&unfinished).map_err(unusable)?;
    let outcome = receive(&client, consistency, &mut to, context).await;
    let kept = outcome.and_then(|told| {
        to.sync_all().map_err(unusable)?;
        // Another run may have been quicker.
        vacant(&args.file).and_then(|()| std::fs::rename(&unfinished, &args.file)).map_err(unusable)?;
        sync_parent(&args.file).map_err(unusable)?;
        Ok(told)
    });
    if kept.is_err() {
        // Half a backup is worse than none.
        let _ = std::fs::remove_file(&unfinished);
    }
    let (header, bytes) = kept?;
    let output = &mut context.output;
    // The state is worth keeping even if the object store cannot be read.
    let drawings = drawings::save(&client, &folder, output).await.inspect_err(|_| {
        let _ = output.notice(format!("{file} holds the complete state, but its drawings were not saved."));
    })?;
    report(&file, &header, bytes, (&folder, &drawings), output)?;
    if drawings.damaged.is_empty() { Ok(()) } else { Err(Failure::Refused) }
}

fn report(
    file: &str,
    header: &Header,
    bytes: u64,
    (folder, drawings): (&Path, &Summary),
    output: &mut Output,
) -> std::io::Result<()> {
    let folder = (drawings.saved > 0).then(|| folder.display().to_string());
    if output.json {
        output.value(&json!({
            "file": file, "bytes": bytes, "cluster_id": header.cluster_id, "revision": header.revision,
            "drawings": {
                "folder": folder, "saved": drawings.saved, "missing": drawings.missing, "damaged": drawings.damaged,
            },
        }))?;
    } else {
        let (revision, bytes) = (display::grouped(header.revision), display::grouped(bytes));
        output
            .line(format!("{file}: cluster {} at revision {revision}, {bytes} bytes.", header.cluster_id))?;
        if let Some(folder) = folder {
            let noun = if drawings.saved == 1 { "drawing" } else { "drawings" };
            let count = display::grouped(drawings.saved);
            output.line(format!("{folder}: {count} {noun}. Keep this folder beside the backup."))?;
        }
    }
    for key in &drawings.missing {
        output
            .notice(format!("warning: drawing {key} is missing from the object store and was not saved"))?;
    }
    for key in &drawings.damaged {
        output.error(&format!("drawing {key} does not match its SHA-256 and was not saved"))?;
    }
    Ok(())
}

/// Syncs the folder that contains `path`, so that a new name survives a crash.
fn sync_parent(path: &Path) -> std::io::Result<()> {
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    File::open(parent.unwrap_or(Path::new(".")))?.sync_all()
}

/// Refuses a name that is taken.
fn vacant(file: &Path) -> std::io::Result<()> {
    match file.exists() {
        true => {
            Err(std::io::Error::new(std::io::ErrorKind::AlreadyExists, "already exists; choose another name"))
        }
        false => Ok(()),
    }
}

/// The name until it is whole. Each run has its own, so that none writes into another's file.
fn unfinished(file: &Path) -> PathBuf {
    let mut name = file.as_os_str().to_owned();
    name.push(format!(".{:08x}.unfinished", rand::random::<u32>()));
    name.into()
}

/// A new file for its owner's eyes only.
fn new_file(file: &Path) -> std::io::Result<File> {
    let mut options = OpenOptions::new();
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.open(file)
}

/// Receives a whole backup, from another coordinator where one dies in the middle of it.
async fn receive(
    client: &Client,
    consistency: Option<Consistency>,
    to: &mut File,
    context: &mut Context<'_>,
) -> Result<(Header, u64), Failure> {
    let mut attempts = 1;
    loop {
        match receive_once(client, consistency, to).await {
            Err(Failure::Client(error)) if is_cut(&error) && attempts < ATTEMPTS_MAX => {
                context.output.notice(format!("retrying: {error}"))?;
                attempts += 1;
            }
            done => return done,
        }
    }
}

fn is_cut(error: &ClientError) -> bool {
    error.kind == ErrorKind::Unavailable
}

async fn receive_once(
    client: &Client,
    consistency: Option<Consistency>,
    mut to: &File,
) -> Result<(Header, u64), Failure> {
    use std::io::Seek as _;
    let unusable = |error: std::io::Error| Failure::Usage(format!("cannot write the backup: {error}"));
    to.set_len(0).and_then(|()| to.rewind()).map_err(unusable)?;
    let mut backup = client.backup(BackupRequest { consistency }).await?;
    while let Some(bytes) = backup.next().await? {
        to.write_all(&bytes).map_err(unusable)?;
    }
    Ok((backup.start().header.clone().unwrap_or_default(), backup.start().bytes))
}

/// A restore is not asked of a running cluster, since it makes one.
pub(crate) fn elsewhere(file: Option<&Path>) -> Failure {
    let file = file.map_or("FILE".to_owned(), |file| file.display().to_string());
    Failure::Usage(format!(
        "restoring a backup starts a new cluster. Run this on its first coordinator, as the user that \
         runs the coordinator, with an empty data folder: millpool-scheduler restore {file} --reason TEXT \
         --config /etc/millpool/scheduler.toml --cluster-id NEW-NAME"
    ))
}
