//! The operating-system calls on Windows 10 and later.

mod access;
mod local;
pub mod service;

pub use access::{ELEVATION, SERVICE_CONFIG, SERVICE_DATA, create_folder, create_owned, set_mode};
pub use local::{BlockingLocalStream, LocalListener, LocalStream, admit, listen, unlisten};

use std::fs::{File, Metadata};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::os::windows::fs::OpenOptionsExt as _;
use std::path::Path;
use tokio::signal::windows::{CtrlBreak, CtrlClose, ctrl_break, ctrl_close};

/// The flag without which a folder cannot be opened.
const BACKUP_SEMANTICS: u32 = 0x0200_0000;
/// The errors of file systems that cannot sync a folder, such as network shares: invalid function, access denied, not
/// supported and invalid parameter.
const NO_FOLDER_SYNC: [i32; 4] = [1, 5, 50, 87];

/// Makes a file's content or a folder's entries durable.
pub fn sync(path: &Path) -> io::Result<()> {
    let open = || File::options().write(true).custom_flags(BACKUP_SEMANTICS).open(path);
    let opened = if path.is_dir() { open() } else { super::busy::retry(open) };
    match opened.and_then(|file| file.sync_all()) {
        Err(error)
            if path.is_dir() && error.raw_os_error().is_some_and(|code| NO_FOLDER_SYNC.contains(&code)) =>
        {
            Ok(())
        }
        result => result,
    }
}

/// Whether a file of this name would be a device in any folder, such as the serial port to a machine.
pub fn is_device_name(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or(name).to_ascii_uppercase();
    match stem.strip_suffix(|last: char| last.is_ascii_digit()) {
        Some(port) => ["COM", "LPT"].contains(&port),
        None => ["CON", "PRN", "AUX", "NUL"].contains(&stem.as_str()),
    }
}

/// Fills `buffer` from an offset. Every read moves the cursor here, so it is put back for the next write.
pub(crate) fn read_at(mut file: &File, buffer: &mut [u8], offset: u64) -> io::Result<()> {
    let cursor = file.stream_position()?;
    let read = file.seek(SeekFrom::Start(offset)).and_then(|_| file.read_exact(buffer));
    file.seek(SeekFrom::Start(cursor))?;
    read
}

/// Syncs a file, so that what is read next is on the disk.
pub(crate) fn drop_cache(file: &File) -> io::Result<()> {
    file.sync_all()
}

/// Space available to this user on a folder's volume.
pub(crate) fn free_bytes(folder: &Path) -> io::Result<u64> {
    fs4::available_space(folder)
}

/// Space that a file occupies. The agent creates no sparse files here.
pub(crate) fn allocated_bytes(metadata: &Metadata) -> u64 {
    metadata.len()
}

/// Waits for Ctrl-C, or for the service to be stopped.
pub async fn stop_requested() -> io::Result<()> {
    tokio::select! {
        Ok(()) = tokio::signal::ctrl_c() => Ok(()),
        () = service::STOP.notified() => Ok(()),
    }
}

/// Subscribes to the closing of the terminal.
pub fn hangups() -> io::Result<CtrlClose> {
    ctrl_close()
}

/// Subscribes to Ctrl-Break.
pub fn user_signals() -> io::Result<CtrlBreak> {
    ctrl_break()
}
