//! The operating-system calls on Linux.

pub use std::os::unix::net::UnixStream as BlockingLocalStream;
pub use tokio::net::{UnixListener as LocalListener, UnixStream as LocalStream};

use std::fs::{File, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{FileExt as _, MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _, fchown};
use std::path::Path;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// The configuration that the service reads.
pub const SERVICE_CONFIG: &str = "/etc/millpool/agent.toml";
/// The service's data folder.
pub const SERVICE_DATA: &str = "/var/lib/millpool-agent";
/// How a user gets the rights to both.
pub const ELEVATION: &str = "use sudo";

/// Creates a folder for the agent's files, with its parents. The umask limits access to it.
pub fn create_folder(path: &Path) -> io::Result<()> {
    std::fs::create_dir_all(path)
}

/// Whether a file of this name would be a device in any folder.
pub fn is_device_name(_name: &str) -> bool {
    false
}

/// Makes a file's content or a folder's entries durable.
pub fn sync(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}

/// Sets a file's permission bits.
pub fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    std::fs::set_permissions(path, Permissions::from_mode(mode))
}

/// Creates a new file with these permission bits. Root gives it to the owner of `like`.
pub fn create_owned(path: &Path, mode: u32, like: &Path) -> io::Result<File> {
    let file = File::options().write(true).create_new(true).mode(mode).open(path)?;
    if rustix::process::geteuid().is_root() {
        let owner = like.metadata()?;
        fchown(&file, Some(owner.uid()), Some(owner.gid()))?;
    }
    Ok(file)
}

/// Fills `buffer` from an offset, without moving the file's cursor.
pub(crate) fn read_at(file: &File, buffer: &mut [u8], offset: u64) -> io::Result<()> {
    file.read_exact_at(buffer, offset)
}

/// Syncs a file and drops it from the page cache, so that the next read comes from the disk.
pub(crate) fn drop_cache(file: &File) -> io::Result<()> {
    file.sync_all()?;
    Ok(rustix::fs::fadvise(file, 0, None, rustix::fs::Advice::DontNeed)?)
}

/// Space available to this user on a folder's file system.
pub(crate) fn free_bytes(folder: &Path) -> io::Result<u64> {
    let disk = rustix::fs::statvfs(folder)?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// Space that a file occupies, which is less than its length if it is sparse.
pub(crate) fn allocated_bytes(metadata: &Metadata) -> u64 {
    metadata.blocks() * 512
}

/// Replaces the local socket at `path`. Its owner and group may connect.
pub fn listen(path: &Path) -> io::Result<LocalListener> {
    match unlisten(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let listener = LocalListener::bind(path)?;
    set_mode(path, 0o660).map(|()| listener)
}

/// Removes a local socket.
pub fn unlisten(path: &Path) -> io::Result<()> {
    std::fs::remove_file(path)
}

/// Returns a client's user id. The socket's permissions have already admitted it.
pub async fn admit(stream: &mut LocalStream) -> io::Result<Option<u32>> {
    peer_user(stream).map(Some)
}

/// The user id at the other end of a local socket.
pub fn peer_user(stream: &LocalStream) -> io::Result<u32> {
    Ok(stream.peer_cred()?.uid())
}

/// Waits for SIGTERM or SIGINT.
pub async fn stop_requested() -> io::Result<()> {
    let (mut terminate, mut interrupt) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    tokio::select! {
        _ = terminate.recv() => Ok(()),
        _ = interrupt.recv() => Ok(()),
    }
}

/// Subscribes to SIGHUP.
pub fn hangups() -> io::Result<Signal> {
    signal(SignalKind::hangup())
}

/// Subscribes to SIGUSR1.
pub fn user_signals() -> io::Result<Signal> {
    signal(SignalKind::user_defined1())
}
