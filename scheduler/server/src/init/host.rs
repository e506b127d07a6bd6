//! A node's host name and ports.

use anyhow::{Context as _, ensure};
use rustls::pki_types::ServerName;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

// Each listener's distance from the node's first port.
pub(super) const PUBLIC: u16 = 0;
pub(super) const PEER: u16 = 1;
pub(super) const METRICS: u16 = 2;
pub(super) const WEB: u16 = 80;

pub(super) struct Host {
    pub(super) name: String,
    pub(super) port: u16,
}

/// A name as a certificate holds it.
pub(super) fn certificate_name(text: &str) -> anyhow::Result<String> {
    let name = text.trim().trim_matches(['[', ']']).trim_end_matches('.').to_ascii_lowercase();
    ensure!(
        ServerName::try_from(name.as_str()).is_ok()
            && !name.parse::<IpAddr>().is_ok_and(|ip| ip.is_unspecified()),
        "the host name is {text:?}; accepted: a DNS name or IP address at which others reach the node, such as node1.example.org"
    );
    Ok(name)
}

impl Host {
    /// Reads `HOST` or `HOST:PORT`.
    pub(super) fn parse(text: &str) -> anyhow::Result<Host> {
        let split = text.rsplit_once(':').filter(|_| certificate_name(text).is_err());
        let (name, port) = split.unwrap_or((text, "7400"));
        let last = u16::MAX - WEB;
        let port = port.parse().ok().filter(|port| (1..=last).contains(port));
        let port = port.with_context(|| {
            format!("the host is {text:?}; accepted: HOST, or HOST:PORT with a port from 1 to {last}")
        })?;
        Ok(Host { name: certificate_name(name)?, port })
    }

    pub(super) fn address(&self, listener: u16) -> String {
        self.with_port(self.port + listener)
    }

    pub(super) fn with_port(&self, port: u16) -> String {
        let name = &self.name;
        if name.contains(':') { format!("[{name}]:{port}") } else { format!("{name}:{port}") }
    }

    pub(super) fn is_loopback(&self) -> bool {
        self.listen(PEER).ip().is_loopback()
    }

    /// A loopback host stays on loopback, and so do metrics. Otherwise a node listens on all interfaces.
    pub(super) fn listen(&self, listener: u16) -> SocketAddr {
        let ip = match self.name.parse::<IpAddr>() {
            Ok(ip) if ip.is_loopback() => ip,
            _ if listener == METRICS || self.name == "localhost" => Ipv4Addr::LOCALHOST.into(),
            Ok(IpAddr::V6(_)) => Ipv6Addr::UNSPECIFIED.into(),
            _ => Ipv4Addr::UNSPECIFIED.into(),
        };
        SocketAddr::new(ip, self.port + listener)
    }
}
