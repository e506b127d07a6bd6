//! An issued certificate, and the file that keeps it across restarts.

use crate::config::AcmeSettings;
use crate::durable::sync_name;
use crate::tls;
use anyhow::Context as _;
use rustls::sign::CertifiedKey;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A certificate chain with its key.
#[derive(Clone)]
pub(super) struct Issued {
    pem: String,
    pub(super) key: Arc<CertifiedKey>,
    /// When two thirds of its lifetime have passed, seconds since the Unix epoch.
    pub(super) renew_at: u64,
    pub(super) expires_at: u64,
}

impl Issued {
    pub(super) fn parse(pem: String) -> anyhow::Result<Self> {
        let key = tls::certified_key(pem.as_bytes(), pem.as_bytes())?;
        let (begins_at, expires_at) =
            key.cert.first().and_then(tls::validity).context("the certificate cannot be read")?;
        let renew_at = expires_at - expires_at.saturating_sub(begins_at) / 3;
        Ok(Issued { pem, key: Arc::new(key), renew_at, expires_at })
    }
}

/// One file for the key and the chain, so that they are replaced together.
#[derive(Clone)]
pub(super) struct Store {
    pub(super) folder: PathBuf,
    /// The file's first line. A certificate for another name, or from another authority, is not used.
    heading: String,
}

impl Store {
    pub(super) fn new(settings: &AcmeSettings, data_dir: &Path) -> Self {
        Store {
            folder: data_dir.join("acme"),
            heading: format!("# {} from {}\n", settings.name, settings.directory),
        }
    }

    fn file(&self) -> PathBuf {
        self.folder.join("certificate.pem")
    }

    /// None if the file is missing or damaged; a new certificate then replaces it.
    pub(super) fn read(&self) -> Option<Issued> {
        let text = millpool_files::text(&self.file()).ok()?;
        Issued::parse(text.strip_prefix(&self.heading)?.to_owned()).ok()
    }

    pub(super) fn write(&self, issued: &Issued) -> io::Result<()> {
        std::fs::create_dir_all(&self.folder)?;
        let mut file = tempfile::NamedTempFile::new_in(&self.folder)?;
        write!(file, "{}{}", self.heading, issued.pem)?;
        file.as_file().sync_all()?;
        file.persist(self.file())?;
        sync_name(&self.file()).and_then(|()| sync_name(&self.folder))
    }
}
