//! Settings for a web certificate from an ACME authority.

use super::{BadSetting, Settings, bad};
use reqwest::Url;
use std::net::SocketAddr;
use std::path::PathBuf;

const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

/// Where the web certificate comes from, and for which name.
#[derive(Clone, Debug)]
pub(crate) struct AcmeSettings {
    /// The host of `web_url`.
    pub(crate) name: String,
    pub(crate) web_url: String,
    pub(crate) directory: String,
    /// The CA of the directory's own certificate, if the system does not trust it.
    pub(crate) ca: Option<PathBuf>,
    pub(crate) key_file: PathBuf,
    pub(crate) listen: SocketAddr,
}

impl AcmeSettings {
    pub(super) fn of(s: &Settings) -> Result<Option<Self>, BadSetting> {
        let has_options = s.acme_directory.is_some()
            || s.acme_ca.is_some()
            || s.acme_key_file.is_some()
            || s.acme_listen.is_some();
        match s.acme {
            Some(true) => {}
            None if has_options => {
                return Err(bad(
                    "acme",
                    "",
                    "true or false; the other acme settings have no effect without it",
                ));
            }
            _ => return Ok(None),
        }
        let web_listen =
            s.web_listen.ok_or_else(|| bad("web_listen", "", "an address, because acme is on"))?;
        let web_url = s.web_url.as_deref().unwrap_or_default();
        let name = https_url(web_url)
            .and_then(|url| url.domain().map(|name| name.trim_end_matches('.').to_owned()))
            .ok_or_else(|| {
                bad("web_url", web_url, "https://NAME with a public DNS name, because acme is on")
            })?;
        if let Some(file) = &s.web_tls_cert {
            return Err(bad("web_tls_cert", file.display(), "nothing, because acme obtains the certificate"));
        }
        if s.web_tls == Some(false) {
            return Err(bad("web_tls", false, "true, because acme is on"));
        }
        if s.tls_cert.is_none() {
            return Err(bad("tls_cert", "", "a certificate, which is served until acme has obtained one"));
        }
        let directory = s.acme_directory.clone().unwrap_or_else(|| LETS_ENCRYPT.to_owned());
        if https_url(&directory).is_none() {
            return Err(bad("acme_directory", directory, "the https URL of an ACME directory"));
        }
        let listen = s.acme_listen.unwrap_or(SocketAddr::new(web_listen.ip(), 80));
        if listen == web_listen {
            return Err(bad("acme_listen", listen, "another address than web_listen"));
        }
        let key_file = s.acme_key_file.clone().ok_or_else(|| {
            let accepted = "a file with the same key on every node; create it with \
                            openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256";
            bad("acme_key_file", "", accepted)
        })?;
        let web_url = web_url.trim_end_matches('/').to_owned();
        Ok(Some(AcmeSettings { name, web_url, directory, ca: s.acme_ca.clone(), key_file, listen }))
    }
}

fn https_url(text: &str) -> Option<Url> {
    Url::parse(text).ok().filter(|url| url.scheme() == "https")
}
