//! Start-up and shutdown errors.

use crate::config::BadSetting;
use crate::consensus::{StartError, StopReason};
use std::io;
use std::net::SocketAddr;
use std::path::Path;

/// Why a coordinator could not start, or stopped by itself.
#[derive(Debug, thiserror::Error)]
pub enum Failed {
    /// A listener's address cannot be had.
    #[error("cannot listen on {address} ({what}): {source}; {}", listen_remedy(.what, .address, .source))]
    Listen {
        /// Which listener.
        what: &'static str,
        /// Where.
        address: SocketAddr,
        /// Why not.
        source: io::Error,
    },
    /// The data folder cannot be used.
    #[error("data folder {folder}: {source}")]
    Data {
        /// Which.
        folder: String,
        /// Why not.
        source: StartError,
    },
    /// A certificate or token file cannot be used.
    #[error("{setting} {file}: {source}")]
    File {
        /// Which setting names it.
        setting: &'static str,
        /// The file.
        file: String,
        /// Why not.
        source: io::Error,
    },
    /// A setting is wrong that could not be checked without a look at the disk.
    #[error("{0}")]
    Setting(#[from] BadSetting),
    /// TLS cannot be set up with these certificates.
    #[error("the certificates cannot be used: {0}")]
    Tls(String),
    /// The planner's thread cannot be started.
    #[error("cannot start the planner's thread: {0}")]
    Planner(io::Error),
    /// The node stopped by itself.
    #[error("{0}")]
    Stopped(StopReason),
}

pub(crate) fn unread(setting: &'static str, file: &Path, source: io::Error) -> Failed {
    Failed::File { setting, file: file.display().to_string(), source }
}

/// The content of the file that a setting names, without surrounding white space.
pub(crate) fn secret(setting: &'static str, file: &Path) -> Result<String, Failed> {
    let text = millpool_files::text(file).map_err(|source| unread(setting, file, source))?;
    Ok(text.trim().to_owned())
}

fn listen_remedy(listener: &str, address: &SocketAddr, error: &io::Error) -> String {
    let (name, port) = (if listener == "peers" { "peer" } else { listener }, address.port());
    match error.kind() {
        io::ErrorKind::AddrInUse => {
            format!("stop the program that has the port (ss -ltnp 'sport = {port}'), or change {name}_listen")
        }
        io::ErrorKind::PermissionDenied => format!(
            "give the service CAP_NET_BIND_SERVICE, as the packaged unit does, or set {name}_listen to a port above 1023"
        ),
        _ => format!("set {name}_listen to an address of this host, or to 0.0.0.0:{port}"),
    }
}
