//! Network addresses in settings and flags.

use percent_encoding::percent_decode_str;
use std::fmt;
use std::net::IpAddr;
use url::{Host, Url};

/// Where a server listens. `Display` gives `host:port`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostPort {
    /// A name, or an IP address without brackets.
    pub host: String,
    /// Never 0.
    pub port: u16,
}

impl HostPort {
    /// Reads `host:port`.
    pub fn parse(address: &str) -> Option<Self> {
        // A URL may have both, and a bare address neither.
        if address.contains(|c: char| c == '/' || c.is_whitespace()) {
            return None;
        }

        Self::of(&Url::parse(&format!("tcp://{address}")).ok()?)
    }

    /// The address of a URL that has only a scheme, a host and a port.
    pub fn of(url: &Url) -> Option<Self> {
        let has_user = !url.username().is_empty() || url.password().is_some();
        let has_resource =
            !matches!(url.path(), "" | "/") || url.query().is_some() || url.fragment().is_some();

        if has_user || has_resource { None } else { Self::within(url) }
    }

    /// The address of a URL that may also have a user or a path.
    pub fn within(url: &Url) -> Option<Self> {
        let host = match url.host()? {
            Host::Domain(name) => percent_decode_str(name).decode_utf8().ok()?.into_owned(),
            Host::Ipv4(ip) => ip.to_string(),
            Host::Ipv6(ip) => ip.to_string(),
        };

        Some(Self { host, port: url.port_or_known_default().filter(|port| *port > 0)? })
    }

    /// The host, if it is an IP address.
    pub fn ip(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    /// Whether the host is this computer.
    pub fn is_loopback(&self) -> bool {
        self.host.eq_ignore_ascii_case("localhost") || self.ip().is_some_and(|ip| ip.is_loopback())
    }
}

impl fmt::Display for HostPort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.ip() {
            Some(IpAddr::V6(ip)) => write!(f, "[{ip}]:{}", self.port),
            _ => write!(f, "{}:{}", self.host, self.port),
        }
    }
}

/// Whether a URL leads to this computer.
pub fn is_loopback(url: &Url) -> bool {
    HostPort::within(url).is_some_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_a_host_and_a_port_and_nothing_else() {
        for address in ["cnc-1:80", "10.1.2.3:502", "[fd00::1]:7400", "车床:4840"] {
            assert_eq!(HostPort::parse(address).unwrap().to_string(), address);
        }
        for address in ["cnc", ":1", "cnc:0", "cnc:65536", "cnc:1/", "cnc:1 ", "cnc:1?a", "u@cnc:1", "a/b:1"]
        {
            assert_eq!(HostPort::parse(address), None, "{address}");
        }
    }

    #[test]
    fn only_the_host_makes_a_url_loopback() {
        let is_local = |url| is_loopback(&Url::parse(url).unwrap());

        for url in ["http://localhost", "http://u:p@127.0.0.1:1/a", "mqtt://127.0.0.2:1", "mqtt://[::1]:1"] {
            assert!(is_local(url), "{url}");
        }
        for url in ["http://localhost:80@cnc", "http://localhost.example", "mqtt://10.0.0.1:1"] {
            assert!(!is_local(url), "{url}");
        }
    }
}
