//! What `init --acme` adds to the settings, and the account key that all nodes share.

use super::host::{Host, WEB};
use crate::config::Settings;
use anyhow::{Result, ensure};
use std::net::SocketAddr;

/// The account key, in the alliance's folder and in each node's.
pub(super) const KEY_FILE: &str = "acme.key";

/// Whether the nodes use ACME with a key that this command provides.
pub(super) fn needs_key(settings: &Settings) -> bool {
    settings.acme == Some(true) && settings.acme_key_file.is_none()
}

/// The web app's URL if none is given: the only node's name.
pub(super) fn default_url(hosts: &[Host]) -> Result<String> {
    ensure!(
        hosts.len() == 1,
        "--acme needs one name for all nodes; give it with --web-url, such as https://pool.example.org"
    );
    Ok(format!("https://{}", hosts[0].name))
}

/// The web listener's default address: port 443 with ACME.
pub(super) fn web_listen(settings: &Settings, host: &Host) -> SocketAddr {
    let usual = host.listen(WEB);
    if settings.acme == Some(true) { SocketAddr::new(usual.ip(), 443) } else { usual }
}
