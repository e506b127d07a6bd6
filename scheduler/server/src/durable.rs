//! Writing new files so that they survive a power failure.

use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;

/// Creates a file that only its owner can read, and syncs it and its folder. Fails if it exists.
pub(crate) fn write_new(path: &Path, parts: &[bytes::Bytes]) -> io::Result<()> {
    write_parts(path, parts.iter().cloned().map(Ok))
}

pub(crate) fn write_parts(
    path: &Path,
    mut parts: impl Iterator<Item = io::Result<bytes::Bytes>>,
) -> io::Result<()> {
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
    let written = parts.try_for_each(|part| file.write_all(&part?)).and_then(|()| file.sync_all());
    let written = written.and_then(|()| sync_name(path));
    if written.is_err() {
        // Half a backup is worse than none.
        let _ = std::fs::remove_file(path);
    }
    written
}

/// Lets a file's name survive a power failure.
pub(crate) fn sync_name(path: &Path) -> io::Result<()> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(folder)?.sync_all()
}
