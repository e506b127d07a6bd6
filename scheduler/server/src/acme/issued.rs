//! An issued certificate, and the files that keep it and failed orders across restarts.

use super::backoff::Backoff;
use super::renewal;
use crate::config::AcmeSettings;
use crate::durable::sync_name;
use crate::tls;
use anyhow::Context as _;
use instant_acme::CertificateIdentifier;
use rustls::sign::CertifiedKey;
use std::io::{self, Write as _};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A certificate with a shorter life is renewed after half of it, and others after two thirds.
const SHORT_LIFETIME_S: u64 = 10 * 86_400;

/// A certificate chain with its key.
#[derive(Clone)]
pub(super) struct Issued {
    pem: String,
    pub(super) key: Arc<CertifiedKey>,
    /// When it is due for renewal, seconds since the Unix epoch.
    pub(super) renew_at: u64,
    pub(super) expires_at: u64,
}

impl Issued {
    pub(super) fn parse(pem: String) -> anyhow::Result<Self> {
        let key = tls::certified_key(pem.as_bytes(), pem.as_bytes())?;
        let (begins_at, expires_at) =
            key.cert.first().and_then(tls::validity).context("the certificate cannot be read")?;
        let lifetime_s = expires_at.saturating_sub(begins_at);
        let renew_at = expires_at - lifetime_s / if lifetime_s < SHORT_LIFETIME_S { 2 } else { 3 };
        Ok(Issued { pem, key: Arc::new(key), renew_at, expires_at })
    }

    pub(super) fn identifier(&self) -> Option<CertificateIdentifier<'static>> {
        renewal::identifier(self.key.cert.first()?)
    }

    /// Moves the renewal to a random time in the authority's window, unless that outlasts the certificate.
    pub(super) fn apply_renewal_advice(&mut self, window: Range<u64>, random: u32) {
        if !window.contains(&self.renew_at) && window.end < self.expires_at {
            self.renew_at = window.start + u64::from(random) % (window.end - window.start);
        }
    }
}

const CERTIFICATE_FILE: &str = "certificate.pem";
const BACKOFF_FILE: &str = "backoff";

/// One file for the key and the chain, so that they are replaced together.
#[derive(Clone)]
pub(super) struct Store {
    pub(super) folder: PathBuf,
    /// Each file's first line. A certificate for another name, or from another authority, is not used.
    heading: String,
}

impl Store {
    pub(super) fn new(settings: &AcmeSettings, data_dir: &Path) -> Self {
        Store {
            folder: data_dir.join("acme"),
            heading: format!("# {} from {}\n", settings.name, settings.directory),
        }
    }

    /// None if the file is missing or damaged; a new certificate then replaces it.
    pub(super) fn read(&self) -> Option<Issued> {
        Issued::parse(self.read_file(CERTIFICATE_FILE)?).ok()
    }

    pub(super) fn write(&self, issued: &Issued) -> io::Result<()> {
        self.write_file(CERTIFICATE_FILE, &issued.pem)
    }

    pub(super) fn read_backoff(&self) -> Backoff {
        self.read_file(BACKOFF_FILE).and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
    }

    pub(super) fn write_backoff(&self, backoff: &Backoff) -> io::Result<()> {
        self.write_file(BACKOFF_FILE, &serde_json::to_string(backoff)?)
    }

    fn read_file(&self, name: &str) -> Option<String> {
        let text = millpool_files::text(&self.folder.join(name)).ok()?;
        text.strip_prefix(&self.heading).map(str::to_owned)
    }

    fn write_file(&self, name: &str, text: &str) -> io::Result<()> {
        std::fs::create_dir_all(&self.folder)?;
        let mut file = tempfile::NamedTempFile::new_in(&self.folder)?;
        write!(file, "{}{text}", self.heading)?;
        file.as_file().sync_all()?;

        let path = self.folder.join(name);
        file.persist(&path)?;
        sync_name(&path).and_then(|()| sync_name(&self.folder))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The layout of release 0.3.0. Never edit it.
    const RELEASED_BACKOFF: &str = concat!(
        "# pool.example from https://ca.example/dir\n",
        r#"{"failures":2,"failed_at":1000,"jitter_permille":125,"retry_after_s":900,"#,
        r#""validation_error":"port closed","other_error":"too many"}"#,
    );

    #[test]
    fn a_released_backoff_file_is_read_whole() {
        let settings = AcmeSettings {
            name: "pool.example".into(),
            web_url: "https://pool.example".into(),
            directory: "https://ca.example/dir".into(),
            ca: None,
            key_file: PathBuf::new(),
            listen: ([127, 0, 0, 1], 0).into(),
        };
        let data_dir = tempfile::tempdir().unwrap();
        std::fs::create_dir(data_dir.path().join("acme")).unwrap();
        std::fs::write(data_dir.path().join("acme/backoff"), RELEASED_BACKOFF).unwrap();

        let mut expected = Backoff::default().after_failure(0, 0).after_failure(1000, 125);
        expected.retry_after_s = 900;
        expected.validation_error = Some("port closed".into());
        expected.other_error = Some("too many".into());
        assert_eq!(Store::new(&settings, data_dir.path()).read_backoff(), expected);
    }
}
