//! Checks that this node can use the shared folders. NFS compares numeric user ids, and often ignores a pod's `fsGroup`.

use crate::config::{Config, Drawings};
use crate::failed::{Failed, unread};
use millpool_alliance::PrincipalId;
use rustix::fs::{Access, access};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// Each shared folder that this cluster writes to, with its setting.
fn configured(config: &Config) -> Vec<(&'static str, PathBuf)> {
    let mut all = Vec::new();
    if let Drawings::Folder(folder) = &config.drawings {
        all.push(("drawings", folder.clone()));
    }
    if let Some(Drawings::Folder(folder)) = config.backups.as_ref().map(|backups| &backups.place) {
        all.push(("backups", folder.join(&config.cluster_id)));
    }
    all
}

/// Checks the folders once. It creates nothing.
pub(crate) fn check(config: &Config) -> Result<(), Failed> {
    configured(config).iter().try_for_each(|(setting, folder)| {
        check_folder(folder).map_err(|error| unread(setting, folder, error))
    })
}

pub(super) fn check_folder(folder: &Path) -> io::Result<()> {
    let folder = std::path::absolute(folder)?;
    // The first write creates a missing folder.
    let existing = folder.ancestors().find(|path| path.exists()).unwrap_or(&folder);
    tempfile::tempfile_in(existing).map_err(|error| with_remedy(existing, error.kind()))?;
    if existing != folder {
        return Ok(());
    }
    for entry in fs::read_dir(&folder).map_err(|error| with_remedy(&folder, error.kind()))? {
        let entry = entry?;
        // This skips the file server's own folders, such as lost+found.
        let is_ours = entry.file_name().to_str().is_some_and(|name| PrincipalId::parse(name).is_ok());
        if is_ours && entry.path().is_dir() {
            access(entry.path(), Access::READ_OK | Access::WRITE_OK | Access::EXEC_OK)
                .map_err(|error| with_remedy(&entry.path(), error.kind()))?;
        }
    }
    Ok(())
}

fn with_remedy(folder: &Path, kind: io::ErrorKind) -> io::Error {
    let remedy = match (kind, folder.metadata()) {
        (io::ErrorKind::PermissionDenied, Ok(metadata)) => format!(
            "it belongs to uid {}, and this node runs as uid {}. Run all nodes under one uid, and give it the folder",
            metadata.uid(),
            rustix::process::geteuid().as_raw()
        ),
        (io::ErrorKind::ReadOnlyFilesystem, _) => {
            "mount it writable, and under systemd add it to ReadWritePaths".to_owned()
        }
        _ => "check the path and its mount".to_owned(),
    };
    io::Error::new(kind, format!("cannot write to {} ({kind}); {remedy}", folder.display()))
}
