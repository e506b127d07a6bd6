//! DNS resolution of the peers' host names.
//!
//! A call to a peer is given up after a fraction of a second, and its connection with it. A lookup that takes longer, as it
//! does while the first of two name servers is down, would begin anew with each call, and nodes that have lost one another
//! would stay apart. So a lookup goes on without who asked for it; and what a name stood for last is good where the newest
//! answer is late, or there is none.

use super::limits::CONNECT_DEADLINE;
use futures::future::{BoxFuture, FutureExt as _, Shared};
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::Name;
use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use std::{io, vec};
use tonic::transport::{Channel, Endpoint};

/// How long the newest answer is waited for where there is an older one. Of the deadline of a vote it must leave the most.
const NEWEST_WAIT: Duration = Duration::from_millis(50);

/// A host's addresses; their port is 0.
type Found = Arc<[SocketAddr]>;
type Answer = Result<Found, Arc<io::Error>>;
type Lookup = Shared<BoxFuture<'static, Answer>>;

/// The hosts that were ever looked up. Clones share them.
#[derive(Clone)]
pub(super) struct Names {
    hosts: Arc<Mutex<HashMap<String, Host>>>,
    look_up: fn(String) -> BoxFuture<'static, io::Result<Found>>,
}

#[derive(Default)]
struct Host {
    last: Option<Found>,
    /// The newest lookup, which may be over.
    newest: Option<Lookup>,
}

impl Default for Names {
    /// Names as this machine resolves them.
    fn default() -> Self {
        Self::new(|host| async move { Ok(tokio::net::lookup_host((host, 0)).await?.collect()) }.boxed())
    }
}

impl Names {
    fn new(look_up: fn(String) -> BoxFuture<'static, io::Result<Found>>) -> Self {
        Self { hosts: Arc::default(), look_up }
    }

    /// A connection that comes up with its first call, and whose host is looked up here.
    ///
    /// The deadline is each step's own, not the endpoint's: by that one's error nobody could tell that a call was never sent.
    pub(super) fn connect(&self, endpoint: &Endpoint) -> Channel {
        let names = self.clone();
        let resolver = tower::service_fn(move |host: Name| names.clone().find(host.as_str().to_owned()));
        let mut connector = HttpConnector::new_with_resolver(resolver);
        connector.enforce_http(false);
        connector.set_nodelay(endpoint.get_tcp_nodelay());
        connector.set_connect_timeout(Some(CONNECT_DEADLINE));
        endpoint.connect_with_connector_lazy(connector)
    }

    async fn find(self, host: String) -> io::Result<vec::IntoIter<SocketAddr>> {
        let (last, newest) = self.ask(host);
        let found = match last {
            None => {
                let found = tokio::time::timeout(CONNECT_DEADLINE, newest).await;
                let late = |_| io::Error::new(io::ErrorKind::TimedOut, "no name server has responded yet");
                found.map_err(late)?.map_err(|e| io::Error::new(e.kind(), e))?
            }
            Some(last) => match tokio::time::timeout(NEWEST_WAIT, newest).await {
                Ok(Ok(found)) => found,
                Ok(Err(_)) | Err(_) => last,
            },
        };
        Ok(found.iter().copied().collect::<Vec<_>>().into_iter())
    }

    /// What the host stood for last, and a lookup: the one under way, or a new one.
    fn ask(&self, host: String) -> (Option<Found>, Lookup) {
        let mut hosts = self.hosts.lock().unwrap_or_else(PoisonError::into_inner);
        let known = hosts.entry(host.clone()).or_default();
        if let Some(answer) = known.newest.as_ref().and_then(Shared::peek).cloned() {
            known.last = answer.ok().or(known.last.take());
            known.newest = None;
        }
        let newest = known.newest.get_or_insert_with(|| {
            let lookup = (self.look_up)(host).map(|answer| answer.map_err(Arc::new)).boxed().shared();
            tokio::spawn(lookup.clone());
            lookup
        });
        (known.last.clone(), newest.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;
    use tokio::time::{Instant, timeout};

    thread_local! {
        /// The next answer's last byte and how long it takes; no byte is an error.
        static NEXT: Cell<(Option<u8>, Duration)> = const { Cell::new((None, Duration::ZERO)) };
    }

    fn names() -> Names {
        Names::new(|_| {
            let (byte, takes) = NEXT.get();
            async move {
                tokio::time::sleep(takes).await;
                match byte {
                    Some(byte) => Ok(Arc::from([SocketAddr::from(([10, 0, 0, byte], 0))])),
                    None => Err(io::Error::other("no name server answers")),
                }
            }
            .boxed()
        })
    }

    async fn found(names: &Names) -> Result<String, String> {
        let found = names.clone().find("node2".to_owned()).await;
        found.map(|mut addresses| addresses.next().unwrap().ip().to_string()).map_err(|e| e.to_string())
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_name_server_keeps_nobody_apart_who_asks_again() {
        let names = names();
        NEXT.set((Some(2), Duration::from_secs(5)));
        let begun = Instant::now();
        let found = loop {
            if let Ok(found) = timeout(Duration::from_millis(200), found(&names)).await {
                break found;
            }
        };
        assert_eq!(found.as_deref(), Ok("10.0.0.2"));
        assert!(begun.elapsed() < Duration::from_millis(5300), "{:?}", begun.elapsed());
    }

    #[tokio::test(start_paused = true)]
    async fn a_host_is_where_it_was_last_until_a_newer_answer_comes() {
        let names = names();
        NEXT.set((None, Duration::ZERO));
        assert_eq!(found(&names).await.unwrap_err(), "no name server answers");
        NEXT.set((Some(2), Duration::from_millis(1)));
        assert_eq!(found(&names).await.as_deref(), Ok("10.0.0.2"));
        NEXT.set((Some(3), Duration::from_millis(1)));
        assert_eq!(found(&names).await.as_deref(), Ok("10.0.0.3"), "a host that moved is found at once");
        NEXT.set((None, Duration::ZERO));
        assert_eq!(found(&names).await.as_deref(), Ok("10.0.0.3"), "no answer is no news");
        NEXT.set((Some(4), Duration::from_secs(5)));
        assert_eq!(found(&names).await.as_deref(), Ok("10.0.0.3"), "a late answer is not waited for");
        tokio::time::sleep(Duration::from_secs(5)).await;
        assert_eq!(found(&names).await.as_deref(), Ok("10.0.0.4"));
    }
}
