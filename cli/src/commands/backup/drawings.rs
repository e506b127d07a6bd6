//! The drawings of a backup, stored beside it as `FILE.drawings/OWNER/SHA256`.

use super::{ATTEMPTS_MAX, is_cut, new_file, sync_parent, unfinished, vacant};
use crate::client::Client;
use crate::client::drawings::{BackupFile, Content};
use crate::failure::Failure;
use crate::output::Output;
use std::fs::DirBuilder;
use std::io::{self, Write as _};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

/// What a backup of drawings found.
#[derive(Default)]
pub(super) struct Summary {
    /// Files written.
    pub(super) saved: u64,
    /// Drawings that the object store lacks, as OWNER/SHA256.
    pub(super) missing: Vec<String>,
    /// Drawings whose content does not match their hash, as OWNER/SHA256. They are not written.
    pub(super) damaged: Vec<String>,
}

/// The folder for the drawings of the backup `file`.
pub(super) fn folder(file: &Path) -> PathBuf {
    let mut name = file.as_os_str().to_owned();
    name.push(".drawings");
    name.into()
}

/// Writes all drawings to `folder`, which appears only when it is complete and has at least one file.
pub(super) async fn save(
    client: &Client,
    folder: &Path,
    output: &mut Output<'_>,
) -> Result<Summary, Failure> {
    let staging = unfinished(folder);
    let mut attempts = 1;
    let received = loop {
        match receive(client, &staging).await {
            Err(Failure::Client(error)) if is_cut(&error) && attempts < ATTEMPTS_MAX => {
                output.notice(format!("retrying: {error}"))?;
                attempts += 1;
            }
            done => break done,
        }
    };
    let published = received.and_then(|summary| {
        if summary.saved > 0 {
            let renamed = vacant(folder).and_then(|()| std::fs::rename(&staging, folder));
            renamed.and_then(|()| sync_parent(folder)).map_err(|error| unwritable(folder, &error))?;
        }
        Ok(summary)
    });
    // After a rename, or without drawings, there is nothing to remove.
    let _ = std::fs::remove_dir_all(&staging);
    published
}

fn unwritable(path: &Path, error: &io::Error) -> Failure {
    Failure::Usage(format!("{}: {error}", path.display()))
}

async fn receive(client: &Client, staging: &Path) -> Result<Summary, Failure> {
    let (mut backup, mut summary) = (client.backup_drawings().await?, Summary::default());
    while let Some(BackupFile { owner, drawing, content }) = backup.next().await? {
        let key = format!("{owner}/{}", drawing.sha256);
        if !is_owner(&owner) || !is_sha256(&drawing.sha256) {
            return Err(
                format!("the coordinator sent a drawing with an invalid owner or hash: '{key}'").into()
            );
        }
        match content {
            Content::Verified(bytes) => {
                let folder = staging.join(&owner);
                write(&folder, &drawing.sha256, &bytes).map_err(|error| unwritable(&folder, &error))?;
                summary.saved += 1;
            }
            Content::Missing => summary.missing.push(key),
            Content::Damaged => summary.damaged.push(key),
        }
    }
    Ok(summary)
}

/// Whether a buyer's id is safe as one path component.
fn is_owner(text: &str) -> bool {
    (1..=100).contains(&text.len())
        && !text.starts_with('.')
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.@".contains(&byte))
}

fn is_sha256(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
}

/// Writes and syncs one private file. One that an earlier attempt wrote has the same content, and is kept.
fn write(folder: &Path, name: &str, content: &[u8]) -> io::Result<()> {
    let path = folder.join(name);
    if path.exists() {
        return Ok(());
    }
    DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    let mut file = new_file(&path)?;
    file.write_all(content)?;
    file.sync_all()?;
    sync_parent(&path)?;
    sync_parent(folder)
}
