//! A node's ports: binding them, serving them, and draining them at shutdown.

use super::grpc::{plain_server, serve_peers, serve_public, services, stopped};
use crate::acme::Acme;
use crate::api::Core;
use crate::config::Config;
use crate::failed::Failed;
use crate::mail::Mailer;
use crate::tls::{self, NodeTls, Renewable};
use crate::web::{self, Files};
use crate::{connections, health};
use axum::extract::State as Shared;
use axum::routing::get;
use millpool_metrics::PrometheusHandle;
use millpool_scheduler_service::drawings::mirror::Mirror;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tonic::transport::server::TcpIncoming;

/// How long open requests may take at shutdown.
const DRAIN: Duration = Duration::from_secs(5);

/// The ports of a node, bound but not yet served.
pub(super) struct Listeners {
    public: TcpIncoming,
    peers: Option<TcpIncoming>,
    metrics: TcpIncoming,
    web: Option<WebListener>,
    /// The job that renews the certificate serves this port.
    pub(super) acme: Option<AcmeListener>,
}

struct WebListener {
    site: web::Prepared,
    incoming: TcpIncoming,
}

/// The ACME client, and the port for its challenges.
pub(super) struct AcmeListener {
    pub(super) client: Arc<Acme>,
    pub(super) incoming: TcpIncoming,
}

impl Listeners {
    pub(super) async fn bind(config: &Config, files: Files) -> Result<Self, Failed> {
        let public = listen("public", config.public_listen).await?;
        let peers = if config.single { None } else { Some(listen("peers", config.peer_listen).await?) };
        let metrics = listen("metrics", config.metrics_listen).await?;

        let acme = match &config.acme {
            Some(settings) => Some(AcmeListener {
                client: Acme::open(settings, &config.data_dir)?,
                incoming: listen("acme", settings.listen).await?,
            }),
            None => None,
        };

        let web = match &config.web {
            Some(settings) => Some(WebListener {
                site: web::Prepared::of(settings, files)?.with_acme(acme.as_ref().map(|acme| &*acme.client)),
                incoming: listen("web", settings.listen).await?,
            }),
            None => None,
        };

        Ok(Listeners { public, peers, metrics, web, acme })
    }

    pub(super) fn web_certificate(&self) -> Option<Arc<Renewable>> {
        self.web.as_ref().and_then(|web| web.site.certificate())
    }

    /// Serves the public, peer, web and metrics ports, each in its own task.
    pub(super) fn serve(
        self,
        core: &Core,
        tls: Option<&NodeTls>,
        mirrors: Vec<Mirror>,
        mailer: Option<Mailer>,
        recorder: Option<PrometheusHandle>,
    ) -> Servers {
        let (stopping, stop) = watch::channel(false);
        let mut tasks = vec![spawn_public(core.clone(), self.public, tls, stop.clone())];

        if let Some(incoming) = self.peers {
            tasks.push(spawn_peers(core, mirrors, incoming, tls, stop.clone()));
        }

        if let Some(WebListener { site, incoming }) = self.web {
            let web = site.serve(core.clone(), services(core), mailer, incoming, stop.clone());
            tasks.push(tokio::spawn(web));
        }

        let metrics = connections::Http::limited(self.metrics, connections::READERS);
        tasks.push(tokio::spawn(serve_metrics(core.clone(), recorder, metrics, stop)));

        Servers { stopping, tasks }
    }
}

/// The tasks that serve a node's ports.
pub(super) struct Servers {
    stopping: watch::Sender<bool>,
    tasks: Vec<JoinHandle<()>>,
}

impl Servers {
    /// Stops accepting connections, and waits up to [`DRAIN`] for open requests.
    pub(super) async fn drain(self) {
        self.stopping.send_replace(true);

        let drained = futures::future::join_all(self.tasks);
        if tokio::time::timeout(DRAIN, drained).await.is_err() {
            tracing::info!("closing the streams that are still open");
        }
    }
}

async fn listen(what: &'static str, address: SocketAddr) -> Result<TcpIncoming, Failed> {
    let listener =
        TcpListener::bind(address).await.map_err(|source| Failed::Listen { what, address, source })?;
    Ok(TcpIncoming::from(listener).with_nodelay(Some(true)))
}

fn spawn_public(
    core: Core,
    incoming: TcpIncoming,
    tls: Option<&NodeTls>,
    stop: watch::Receiver<bool>,
) -> JoinHandle<()> {
    let incoming = connections::limited(incoming, connections::CLIENTS);

    match tls {
        Some(tls) => {
            let incoming = tls::accept(incoming, tls.public.clone());
            tokio::spawn(serve_public(core, incoming, plain_server(), stop))
        }
        None => tokio::spawn(serve_public(core, incoming, plain_server(), stop)),
    }
}

fn spawn_peers(
    core: &Core,
    mirrors: Vec<Mirror>,
    incoming: TcpIncoming,
    tls: Option<&NodeTls>,
    stop: watch::Receiver<bool>,
) -> JoinHandle<()> {
    let node = core.consensus.clone();
    let incoming = connections::limited(incoming, connections::PEERS);

    match tls {
        Some(tls) => {
            let incoming = tls::accept(incoming, tls.peers.clone());
            tokio::spawn(serve_peers(node, mirrors, incoming, plain_server(), stop))
        }
        None => tokio::spawn(serve_peers(node, mirrors, incoming, plain_server(), stop)),
    }
}

async fn serve_metrics(
    core: Core,
    recorder: Option<PrometheusHandle>,
    listener: connections::Http,
    stop: watch::Receiver<bool>,
) {
    let metrics = move |Shared(core): Shared<Core>| async move {
        crate::metrics::gauges(&core);
        recorder.map(|r| r.render()).unwrap_or_default()
    };
    let app = axum::Router::new()
        .route("/metrics", get(metrics))
        .route("/health", get(health::detailed))
        .with_state(core);

    let served = axum::serve(listener, app).with_graceful_shutdown(stopped(stop)).await;
    if let Err(e) = served {
        tracing::error!(error = %e, "the metrics listener failed");
    }
}
