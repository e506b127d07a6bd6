//! Free loopback ports for processes that are about to start or restart.

use anyhow::Context as _;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::sync::{Mutex, PoisonError};

/// The system hands out ports from 32768 on, to every connection that goes out: none of those can be kept for anybody.
const PORTS: std::ops::Range<u16> = 10_000..32_768;

/// Ports that nobody listens on and that nobody else is given while this process lives.
///
/// # Errors
/// If fewer than `count` are free.
pub fn free_ports(count: usize) -> anyhow::Result<Vec<u16>> {
    // Whoever has the UDP port of a number has the TCP port too, though it is others who listen there.
    static OURS: Mutex<Vec<UdpSocket>> = Mutex::new(Vec::new());
    let mut ours = OURS.lock().unwrap_or_else(PoisonError::into_inner);
    allow_more_files(count as u64);

    let claim = |port: &u16| {
        let claim = UdpSocket::bind((Ipv4Addr::LOCALHOST, *port)).ok()?;
        TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).ok().map(|_| claim)
    };
    let mut free = PORTS.filter_map(|port| Some((port, claim(&port)?)));
    (0..count)
        .map(|_| {
            let (port, claim) =
                free.next().with_context(|| format!("fewer than {count} ports of {PORTS:?} are free"))?;
            ours.push(claim);
            Ok(port)
        })
        .collect()
}

/// Each claim keeps a socket open, and `cargo test` makes more claims in one process than the usual limit of 1,024 files.
fn allow_more_files(count: u64) {
    let limit = getrlimit(Resource::Nofile);
    let current = limit.current.map(|files| files.saturating_add(count));

    // This fails only at the hard limit.
    let _ = setrlimit(Resource::Nofile, Rlimit { current, ..limit });
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn nobody_is_given_a_port_twice_or_one_that_a_stranger_listens_on() {
        let mut ports = free_ports(3).unwrap();
        let stranger = (ports[2] + 1..).find_map(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).ok());
        ports.push(stranger.as_ref().unwrap().local_addr().unwrap().port());
        ports.extend(free_ports(3).unwrap());
        assert_eq!(ports.iter().collect::<BTreeSet<_>>().len(), 7, "{ports:?}");
    }
}
