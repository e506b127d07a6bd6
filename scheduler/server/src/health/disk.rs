//! The check of the data folder's disk: its free space, and whether the service can write to it.

use futures::future::BoxFuture;
use millpool_messages::msg;
use millpool_scheduler_service::checks::{Check, Depth, Finding, Subject};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

/// With less free space the log is about to fail, bytes.
const FREE_ERROR_BYTES: u64 = 100 << 20;
/// With less free space a snapshot or an upload may not fit, bytes.
const FREE_WARNING_BYTES: u64 = 1 << 30;
/// A disk that is nine tenths full gets a warning unless it has this much left, bytes.
const FREE_AMPLE_BYTES: u64 = 20 << 30;

/// Checks the disk of this folder.
pub(crate) struct DiskCheck(pub(crate) PathBuf);

impl Check for DiskCheck {
    fn run(&self, depth: Depth) -> BoxFuture<'_, Vec<Finding>> {
        let folder = self.0.clone();
        Box::pin(async move {
            let checked = tokio::task::spawn_blocking(move || check(&folder, depth)).await;
            vec![checked.unwrap_or_else(|panic| Err(io::Error::other(panic))).unwrap_or_else(|cause| {
                Finding::error(
                    Subject::Disks,
                    msg!(
                        "doctor-disk-unusable",
                        "The data folder {folder} cannot be used: {cause}",
                        folder = self.0.display(),
                        cause
                    ),
                    msg!(
                        "doctor-disk-unusable-remedy",
                        "Check that its disk is mounted, has space, and can be written by the service's user"
                    ),
                )
            })]
        })
    }
}

fn check(folder: &Path, depth: Depth) -> io::Result<Finding> {
    let disk = rustix::fs::statvfs(folder)?;
    if depth == Depth::Probe {
        let mut file = tempfile::tempfile_in(folder)?;
        file.write_all(&[0; 4096])?;
        file.sync_all()?;
    }
    Ok(space(disk.f_bavail.saturating_mul(disk.f_frsize), disk.f_blocks.saturating_mul(disk.f_frsize)))
}

fn space(free: u64, total: u64) -> Finding {
    let (free_mb, total_mb) = (free >> 20, total >> 20);
    if free >= FREE_AMPLE_BYTES || free >= FREE_WARNING_BYTES.max(total / 10) {
        let what = msg!(
            "doctor-disk-ok",
            "The data folder's disk has {free_mb} MB of {total_mb} MB free",
            free_mb,
            total_mb
        );
        return Finding::ok(Subject::Disks, what);
    }
    let what = msg!(
        "doctor-disk-low",
        "The data folder's disk has only {free_mb} MB of {total_mb} MB free",
        free_mb,
        total_mb
    );
    let remedy = msg!(
        "doctor-disk-low-remedy",
        "Enlarge the disk, or delete files outside the data folder. A node stops when its disk is full"
    );
    match free < FREE_ERROR_BYTES {
        true => Finding::error(Subject::Disks, what, remedy),
        false => Finding::warning(Subject::Disks, what, remedy),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_scheduler_service::checks::Level;

    #[test]
    fn free_space_is_judged_by_size_and_share() {
        for (free_mb, total_mb, level) in [
            (99, 500, Level::Error),
            (900, 2000, Level::Warning),
            (9000, 100_000, Level::Warning),
            (11_000, 100_000, Level::Ok),
            (30_000, 4_000_000, Level::Ok),
        ] {
            assert_eq!(space(free_mb << 20, total_mb << 20).level, level, "{free_mb} of {total_mb}");
        }
    }

    #[tokio::test]
    async fn only_a_probe_finds_a_folder_that_takes_no_file() {
        let level = async |depth| DiskCheck("/proc".into()).run(depth).await[0].what.id().to_owned();
        assert_ne!(level(Depth::Known).await, "doctor-disk-unusable");
        assert_eq!(level(Depth::Probe).await, "doctor-disk-unusable");
    }
}
