//! Drill copies: restored data that must not act on the real alliance.
//!
//! The mark is a file in the data folder, so it holds under whatever settings the copy is started with.

use crate::config::{Config, Drawings};
use std::io;
use std::path::PathBuf;

fn file(config: &Config) -> PathBuf {
    config.data_dir.join("drill")
}

/// Whether the data folder is a drill copy's. A mark that cannot be read counts.
pub(crate) fn is_marked(config: &Config) -> bool {
    let absent =
        |error: io::Error| matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory);
    !file(config).symlink_metadata().is_err_and(absent)
}

/// Marks the data folder, or removes the mark that an earlier drill has left in it.
pub(crate) fn mark(config: &Config, is_drill: bool) -> io::Result<()> {
    let file = file(config);
    if is_drill {
        std::fs::write(
            &file,
            "This folder holds a drill copy. It sends no webhook, mail or remote command.\n",
        )?;
    } else if is_marked(config) {
        std::fs::remove_file(&file)?;
    }
    std::fs::File::open(&config.data_dir)?.sync_all()
}

/// The settings without whatever reaches other systems, so that a drill can use a live node's settings file.
pub(crate) fn muted(mut config: Config) -> Config {
    tracing::warn!("DRILL COPY: this node sends no webhook, mail or remote command, and takes no backups");
    config.smtp_file = None;
    config.webhooks_file = None;
    config.drawings = Drawings::Own;
    config.backups = None;
    config.otlp = None;
    config.initial_cluster.clear();
    config
}
