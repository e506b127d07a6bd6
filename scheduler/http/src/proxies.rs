//! The client's address behind reverse proxies.

use axum::http::HeaderMap;
use ipnet::IpNet;
use std::net::{IpAddr, SocketAddr};
use std::str::FromStr;

/// The other end of a request's connection.
#[derive(Clone, Copy)]
pub(crate) struct Peer(pub(crate) IpAddr);

/// The address by which a request is throttled.
#[derive(Clone, Copy)]
pub(crate) struct Client(pub(crate) IpAddr);

/// The proxies whose `X-Forwarded-For` is believed; by default those on loopback.
#[derive(Clone, Debug, Default)]
pub struct TrustedProxies(Option<Vec<IpNet>>);

impl FromStr for TrustedProxies {
    /// The entry that is neither an address nor a network.
    type Err = String;

    /// Reads addresses and CIDR networks, separated by commas or spaces. An empty list trusts nobody.
    fn from_str(list: &str) -> Result<Self, String> {
        let entries = list.split([',', '，', ' ']).filter(|entry| !entry.is_empty());
        let network = |entry: &str| {
            entry.parse().or_else(|_| entry.parse::<IpAddr>().map(IpNet::from)).map_err(|_| entry.to_owned())
        };
        Ok(TrustedProxies(Some(entries.map(network).collect::<Result<_, _>>()?)))
    }
}

impl TrustedProxies {
    fn contains(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0
            .as_ref()
            .map_or(address.is_loopback(), |all| all.iter().any(|network| network.contains(&address)))
    }

    /// The last address in the chain that is not a trusted proxy. Anything before it is the client's own claim.
    pub(crate) fn client(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        let lines = headers.get_all("x-forwarded-for").iter().rev();
        let mut hops = lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b',')).map_while(address);
        let mut client = peer;
        while self.contains(client)
            && let Some(previous) = hops.next()
        {
            client = previous;
        }
        client
    }
}

/// Some proxies append the client's port.
fn address(hop: &[u8]) -> Option<IpAddr> {
    let hop = str::from_utf8(hop).ok()?.trim();
    hop.parse().or_else(|_| hop.parse().map(|socket: SocketAddr| socket.ip())).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::HeaderValue;

    #[test]
    fn the_client_is_the_last_untrusted_address() {
        let proxies: TrustedProxies = "10.0.0.0/24， 2001:db8::1".parse().unwrap();
        for (peer, lines, client) in [
            ("192.0.2.1", &["192.0.2.9"][..], "192.0.2.1"),
            ("127.0.0.1", &["192.0.2.9"], "127.0.0.1"),
            ("10.0.0.1", &[], "10.0.0.1"),
            ("10.0.0.1", &["192.0.2.9", "192.0.2.1"], "192.0.2.1"),
            ("::ffff:10.0.0.1", &["192.0.2.9, 192.0.2.1:4711", "[2001:db8::1]:80"], "192.0.2.1"),
            ("10.0.0.1", &["假, 192.0.2.1"], "192.0.2.1"),
            ("10.0.0.1", &["192.0.2.9, unknown"], "10.0.0.1"),
        ] {
            let headers = lines
                .iter()
                .map(|line| {
                    ("x-forwarded-for".parse().unwrap(), HeaderValue::from_bytes(line.as_bytes()).unwrap())
                })
                .collect();
            assert_eq!(proxies.client(peer.parse().unwrap(), &headers).to_string(), client, "{lines:?}");
        }
        assert!(!"".parse::<TrustedProxies>().unwrap().contains([127, 0, 0, 1].into()));
    }
}
