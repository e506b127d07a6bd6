//! The visitor's web address. It forwards requests to a running node, as an alliance's load balancer
//! would, and takes the banner's request to kill the leader.
//!
//! The coordinators have no such route, so nothing outside the demo can be asked to do that.

use crate::outage::Outage;
use anyhow::{Context as _, ensure};
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{Request, State};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{IntoResponse as _, Response};
use axum::routing::post;
use hyper_util::client::legacy::{Client, connect::HttpConnector};
use hyper_util::rt::TokioExecutor;
use millpool_demo::cluster::{Cluster, NODES};
use millpool_demo::ports::free_ports;
use std::net::Ipv4Addr;
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};

/// `web/src/demo/Failover.tsx` posts to it.
const FAILOVER_PATH: &str = "/demo/failover";
/// Another site cannot send this header, because no response allows cross-origin requests.
const OWN_PAGE_HEADER: &str = "x-requested-with";
/// A request is kept in memory, so that another node can get it. This is more than a node accepts.
const BODY_BYTES_MAX: usize = 256 << 20;

/// A request to kill the leader, which waits for the result.
pub(crate) type KillRequest = oneshot::Sender<Outage>;

pub(crate) struct Gateway {
    pub(crate) url: String,
    pub(crate) kills: mpsc::Receiver<KillRequest>,
}

struct Routes {
    client: Client<HttpConnector, Body>,
    node_urls: Vec<String>,
    kills: mpsc::Sender<KillRequest>,
}

impl Gateway {
    /// Serves a free loopback port until the program ends.
    pub(crate) async fn start(cluster: &Cluster) -> anyhow::Result<Self> {
        let port = free_ports(1)?[0];
        let listener =
            TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await.context("opening the web address")?;

        let (sender, kills) = mpsc::channel(1);
        let node_urls = (0..NODES).map(|node| cluster.web_url(node)).collect();
        let routes = Arc::new(Routes { client: http_client(), node_urls, kills: sender });
        let router =
            Router::new().route(FAILOVER_PATH, post(kill_leader)).fallback(forward).with_state(routes);
        tokio::spawn(axum::serve(listener, router).into_future());

        Ok(Self { url: format!("http://{}:{port}", Ipv4Addr::LOCALHOST), kills })
    }
}

/// Presses the banner's button in an unattended run.
pub(crate) async fn request_kill(web_url: String) -> anyhow::Result<()> {
    let request =
        Request::post(web_url + FAILOVER_PATH).header(OWN_PAGE_HEADER, "demo").body(Body::empty())?;
    let status = http_client().request(request).await?.status();

    ensure!(status.is_success(), "{FAILOVER_PATH} responded with {status}");
    Ok(())
}

/// It keeps no connections, so a dead node always shows as a failure to connect.
fn http_client() -> Client<HttpConnector, Body> {
    let mut connector = HttpConnector::new();
    connector.set_nodelay(true);
    Client::builder(TokioExecutor::new()).pool_max_idle_per_host(0).build(connector)
}

async fn forward(State(routes): State<Arc<Routes>>, request: Request) -> Response {
    let (head, body) = request.into_parts();
    let Ok(body) = to_bytes(body, BODY_BYTES_MAX).await else {
        return StatusCode::PAYLOAD_TOO_LARGE.into_response();
    };
    let target = head.uri.path_and_query().map_or("/", |target| target.as_str());

    for node_url in &routes.node_urls {
        let Ok(uri) = format!("{node_url}{target}").parse::<Uri>() else {
            return StatusCode::BAD_REQUEST.into_response();
        };
        let mut request = Request::from_parts(head.clone(), Body::from(body.clone()));
        *request.uri_mut() = uri;

        match routes.client.request(request).await {
            Ok(response) => return response.map(Body::new),
            Err(error) if error.is_connect() => {}
            Err(_) => break,
        }
    }
    StatusCode::SERVICE_UNAVAILABLE.into_response()
}

async fn kill_leader(State(routes): State<Arc<Routes>>, headers: HeaderMap) -> Response {
    if !is_from_own_page(&headers) {
        return (StatusCode::FORBIDDEN, "only the demo's own page can kill the leader").into_response();
    }

    let (request, result) = oneshot::channel();
    if routes.kills.try_send(request).is_err() {
        return (StatusCode::CONFLICT, "a failover is under way; try again when it has ended")
            .into_response();
    }
    let Ok(outage) = result.await else { return StatusCode::SERVICE_UNAVAILABLE.into_response() };

    let body = serde_json::json!({
        "killedNode": outage.died,
        "newLeader": outage.leads,
        "takeoverMs": outage.takeover.as_millis() as u64,
        "bookings": outage.bookings,
        "bookingsLost": outage.bookings_lost,
    });
    ([(header::CONTENT_TYPE, "application/json")], body.to_string()).into_response()
}

/// The host must be local, because another site's name can be made to resolve to this computer.
fn is_from_own_page(headers: &HeaderMap) -> bool {
    let host = headers.get(header::HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    let name = host.split(':').next().unwrap_or_default();

    headers.contains_key(OWN_PAGE_HEADER) && ["127.0.0.1", "localhost"].contains(&name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::HeaderValue;

    #[test]
    fn only_the_demos_own_page_can_kill_the_leader() {
        let mut headers = HeaderMap::new();
        headers.insert(header::HOST, HeaderValue::from_static("127.0.0.1:10012"));
        assert!(!is_from_own_page(&headers));

        headers.insert(OWN_PAGE_HEADER, HeaderValue::from_static("fetch"));
        assert!(is_from_own_page(&headers));

        headers.insert(header::HOST, HeaderValue::from_static("example.com:10012"));
        assert!(!is_from_own_page(&headers));
    }
}
