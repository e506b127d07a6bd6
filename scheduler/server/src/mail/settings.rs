//! The file that the setting `smtp_file` names.

use super::server::{Encryption, Server};
use anyhow::{Context as _, Result, anyhow, ensure};
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::client::{Certificate, CertificateStore, TlsParameters};
use lettre::transport::smtp::{SMTP_PORT, SUBMISSION_PORT, SUBMISSIONS_PORT};
use serde::Deserialize;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    host: String,
    port: Option<u16>,
    #[serde(default)]
    security: Security,
    ca_file: Option<PathBuf>,
    user: Option<String>,
    password: Option<String>,
    from: String,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Security {
    #[default]
    Tls,
    Starttls,
    None,
}

/// Reads the file's text. A relative `ca_file` starts at `folder`.
pub(super) fn read(text: &str, folder: &Path) -> Result<Server> {
    // The parser's full message would quote the line, which may hold the password.
    let File { host, port, security, ca_file, user, password, from } =
        toml::from_str(text).map_err(|error: toml::de::Error| anyhow!("{}", error.message()))?;
    let ca_file = ca_file.map(|file| folder.join(file));
    let (encryption, default_port) = match security {
        Security::Tls => (Encryption::Tls(tls(&host, ca_file.as_deref())?), SUBMISSIONS_PORT),
        Security::Starttls => (Encryption::Starttls(tls(&host, ca_file.as_deref())?), SUBMISSION_PORT),
        Security::None => {
            let is_local = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback());
            ensure!(is_local, "security is \"none\" for {host}; use tls or starttls, except on loopback");
            ensure!(ca_file.is_none(), "security is \"none\"; use tls or starttls, or remove ca_file");
            (Encryption::None, SMTP_PORT)
        }
    };
    ensure!(user.is_some() == password.is_some(), "set both user and password, or neither");
    let credentials = user.zip(password).map(|(user, password)| Credentials::new(user, password));
    let from =
        from.parse().with_context(|| format!("from is {from:?}; accepted: ADDRESS, or NAME <ADDRESS>"))?;
    Ok(Server { host, port: port.unwrap_or(default_port), encryption, credentials, from })
}

/// Trusts the CAs in `ca_file`, or else the system's.
fn tls(host: &str, ca_file: Option<&Path>) -> Result<TlsParameters> {
    let builder = TlsParameters::builder(host.to_owned());
    let Some(file) = ca_file else { return Ok(builder.build()?) };
    let build = || {
        let roots = Certificate::from_pem(&millpool_files::read(file)?)?;
        anyhow::Ok(builder.certificate_store(CertificateStore::None).add_root_certificate(roots).build()?)
    };
    build().with_context(|| format!("ca_file is {file:?}; accepted: a readable PEM file of CA certificates"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_named_without_the_password() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("empty.pem"), "").unwrap();
        for (security, lines, remedy) in [
            ("none", "host = 'mail.invalid'\nfrom = 'a@b.invalid'\nuser = 'a'", "use tls or starttls"),
            ("none", "host = 'localhost'\nfrom = 'a@b.invalid'", "both user and password"),
            ("none", "host = 'localhost'\nfrom = 'nobody'\nuser = 'a'", "from is \"nobody\""),
            ("none", "host = 'localhost'\nfrom = 'a@b.invalid'\nca_file = 'empty.pem'", "remove ca_file"),
            ("tls", "host = 'localhost'\nfrom = 'a@b.invalid'\nca_file = 'empty.pem'", "no certificate"),
            ("tls", "host = 'localhost'\nfrom = 'a@b.invalid'\nca_file = 'absent.pem'", "absent.pem"),
        ] {
            let text = format!("security = '{security}'\npassword = 'HIDDEN'\n{lines}");
            let error = format!("{:#}", read(&text, folder.path()).err().unwrap());
            assert!(error.contains(remedy) && !error.contains("HIDDEN"), "{error}");
        }
    }
}
