//! Starting and stopping a coordinator: listeners, consensus, the planner and the services.

use crate::acme::Acme;
use crate::api::{self, Access, Core, Forwarded};
use crate::backups::BackupStore;
use crate::clock::Clock;
use crate::config::{Config, FirstMember, FullConfig};
use crate::consensus::{self, Addresses, MembershipError, StartError, Storage, Transport};
use crate::expiry::Expiry;
pub use crate::failed::Failed;
use crate::failed::unread;
use crate::mail::Mailer;
use crate::planner::{self, Schedule};
use crate::replica::Replica;
pub use crate::stores::check::check_stores;
use crate::tls::{self, NodeTls};
pub use crate::web::Files;
use crate::webhooks::{Channels, Paces, Webhooks};
use crate::{certificate, connections, drill, health, stores, tokens, upgrade, web};
use axum::extract::State as Shared;
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use axum::routing::get;
use futures::Stream;
use futures::future::BoxFuture;
use millpool_alliance::{Format, State};
use millpool_metrics::PrometheusHandle;
use millpool_scheduler_service::drawings::mirror::{Mirror, file_service};
use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tonic::Status;
use tonic::service::Routes;
use tonic::transport::Server;
use tonic::transport::server::{Connected, TcpIncoming};

/// Streams of one client connection at once.
const STREAMS_PER_CONNECTION_MAX: u32 = 1024;
/// Requests of one client connection at once.
const REQUESTS_PER_CONNECTION_MAX: usize = 256;
/// Largest question of health, which everybody may ask, and of what there is, bytes.
const QUESTION_BYTES_MAX: usize = 1024;
/// How long open requests may take at shutdown.
const DRAIN: Duration = Duration::from_secs(5);
/// How often the first members are sought.
const LOOK_AGAIN: Duration = Duration::from_millis(300);

/// What a coordinator stands on: a folder, sockets and the wall clock, or a simulation's.
pub struct Environment {
    /// How it takes part in its cluster.
    pub options: consensus::Options,
    /// Its disks, and where slow work runs.
    pub storage: Storage,
    /// The way to its peers.
    pub transport: Transport,
    /// The alliance's clock.
    pub clock: Clock,
    /// How the plan is improved in the background.
    pub schedule: Schedule,
    /// How long a plant's agent is away before the plant counts as silent.
    pub silent_after: Duration,
    /// The newest format of log and snapshots that it reads, and so lets its cluster write.
    pub reads: Format,
}

/// The previous name of [`Environment`].
#[doc(hidden)]
pub use Environment as Ground;

/// Puts a coordinator's parts together. It takes part in its cluster once its peers reach
/// [`peer_service`](consensus::Handle::peer_service).
pub fn assemble(ground: Environment, access: Access) -> BoxFuture<'static, Result<Core, StartError>> {
    Box::pin(async move {
        let Environment { mut options, storage, transport, clock, schedule, silent_after, reads } = ground;
        options.format_max = reads.number();
        options.format_min = Format::OLDEST.number();
        let offload = storage.offload;
        let forwarded = Forwarded::default();
        let (state, forward) = (Replica(State::default(), reads), Arc::new(forwarded.clone()));
        let node = consensus::start(options, state, storage, transport, forward).await?;
        let planner = planner::start(node.clone(), clock, schedule, offload).map_err(StartError::Planner)?;
        tokio::spawn(upgrade::run(node.clone(), planner.clone()));
        let core = Core::new(node, planner, clock, access, silent_after);
        forwarded.begin(core.clone());
        Ok(core)
    })
}

/// Runs a coordinator until `shutdown` resolves, or until it has to stop by itself. It has no embedded web app.
pub fn run(config: Config, shutdown: BoxFuture<'static, ()>) -> BoxFuture<'static, Result<(), Failed>> {
    run_with(config, &[], shutdown)
}

/// The same, with the web app's files. The future is boxed so that it compiles once, and not in every crate that awaits it.
pub fn run_with(
    config: Config,
    files: Files,
    shutdown: BoxFuture<'static, ()>,
) -> BoxFuture<'static, Result<(), Failed>> {
    run_full(config.into(), files, shutdown)
}

/// The same, with every setting.
pub fn run_full(
    full: FullConfig,
    files: Files,
    shutdown: BoxFuture<'static, ()>,
) -> BoxFuture<'static, Result<(), Failed>> {
    let is_drill = drill::is_marked(&full.config);
    let full = if is_drill { drill::muted(full) } else { full };
    let FullConfig {
        config,
        web: web_options,
        smtp_file,
        overridden_stores,
        acme,
        commit,
        solver_is_idle,
        ..
    } = full;
    for setting in overridden_stores {
        tracing::warn!(
            "`{setting}` in the settings file is not used, because a flag or the environment names another store"
        );
    }
    Box::pin(async move {
        let shown = crate::metrics::install(&config)?;
        let recorder = shown.as_ref().map(|shown| shown.prometheus.clone());
        let public = listen("public", config.public_listen).await?;
        let peers = if config.single { None } else { Some(listen("peers", config.peer_listen).await?) };
        let metrics = listen("metrics", config.metrics_listen).await?;
        let acme = match &acme {
            Some(acme) => Some((Acme::open(acme, &config.data_dir)?, listen("acme", acme.listen).await?)),
            None => None,
        };
        let web = match &config.web {
            Some(web) => {
                let prepared =
                    web::Prepared::of(web, files)?.with_acme(acme.as_ref().map(|(acme, _)| &**acme));
                Some((prepared, listen("web", web.listen).await?))
            }
            None => None,
        };
        let drawings = stores::drawing_store(&config)?;
        // Only a new node refuses to start. After a power cut, a file server that is late must not stop the bookings.
        if !config.data_dir.join("snapshots").exists() {
            stores::folders::check(&config)?;
        }
        let clock = match config.clock_scale {
            1 => Clock::wall(),
            scale => Clock::scaled(config.clock_epoch_ms, scale),
        };
        if config.insecure_dev {
            tracing::warn!("INSECURE DEVELOPMENT MODE: no certificates, and callers are not authenticated");
        }
        let (secure, backups, webhooks) =
            (NodeTls::of(&config)?, BackupStore::of(&config)?, Webhooks::of(&config)?);
        let mailer = smtp_file.as_deref().map(Mailer::of).transpose()?;
        // It may be the others' that are wrong, and clients are served all the same.
        if let Err(wrong) = certificate::check(&config) {
            tracing::error!("{wrong}");
        }
        let data = |source| Failed::Data { folder: config.data_dir.display().to_string(), source };
        let storage = Storage::open(&config.data_dir).map_err(|e| data(StartError::Storage(e)))?;
        let ground = Environment {
            options: options(&config).map_err(data)?,
            storage,
            transport: secure.as_ref().map_or_else(Transport::plain, |secure| secure.start(config.clone())),
            clock,
            schedule: Schedule {
                every: Duration::from_millis(config.optimise_every_ms),
                time_limit: Duration::from_millis(config.optimise_for_ms),
                threads: config.solver_threads,
                tries: None,
            },
            silent_after: Duration::from_secs(config.silent_after_s),
            reads: config.format_max,
        };
        let core = assemble(ground, Access { insecure_dev: config.insecure_dev }).await;
        let core = core.map_err(|source| match source {
            StartError::Planner(e) => Failed::Planner(e),
            source => data(source),
        })?;
        let node = core.consensus.clone();
        if !solver_is_idle {
            core.planner.use_normal_priority();
        }
        core.commit.get_or_init(|| commit);
        core.drill.get_or_init(|| is_drill);
        let (mirrors, file_work) = crate::files::start(&config, &core, drawings, backups)?;
        core.checks.add(health::disk_check(config.data_dir.clone()));
        core.checks.add(crate::mail::check(core.clone(), mailer.clone()));
        let web_certificate = web.as_ref().and_then(|(web, _)| web.certificate());
        core.checks.add(Expiry::check(&config, secure.as_ref(), web_certificate));
        core.ca_pem.get_or_init(|| secure.as_ref().and_then(NodeTls::public_ca).unwrap_or_default());

        let (stopping, stop) = watch::channel(false);
        let public = connections::limited(incoming(public), connections::CLIENTS);
        let mut tasks = vec![match &secure {
            Some(secure) => {
                let public = tls::accept(public, secure.public.clone());
                tokio::spawn(serve_public(core.clone(), public, plain_server(), stop.clone()))
            }
            None => tokio::spawn(serve_public(core.clone(), public, plain_server(), stop.clone())),
        }];
        if let Some(listener) = peers {
            let listener = connections::limited(incoming(listener), connections::PEERS);
            tasks.push(match &secure {
                Some(secure) => {
                    let listener = tls::accept(listener, secure.peers.clone());
                    tokio::spawn(serve_peers(node.clone(), mirrors, listener, plain_server(), stop.clone()))
                }
                None => {
                    tokio::spawn(serve_peers(node.clone(), mirrors, listener, plain_server(), stop.clone()))
                }
            });
        }
        if let Some((web, listener)) = web {
            tasks.push(tokio::spawn(web.serve(
                core.clone(),
                services(&core),
                web_options,
                mailer.clone(),
                incoming(listener),
                stop.clone(),
            )));
        }
        let metrics = connections::Http::limited(incoming(metrics), connections::READERS);
        tasks.push(tokio::spawn(serve_metrics(core.clone(), recorder, metrics, stop.clone())));
        let looked_at = core.clone();
        let showing = shown.map(|shown| shown.begin(Box::new(move || crate::metrics::gauges(&looked_at))));
        tokio::spawn(form_cluster(node.clone(), config.initial_cluster.clone()));
        let (paces, web_url) = (Paces::default(), config.web.as_ref().and_then(|web| web.url.clone()));
        let jobs = [
            (!is_drill)
                .then(|| tokio::spawn(Channels::new(core.clone(), mailer, paces.clone(), web_url).run())),
            Some(tokio::spawn(crate::metrics::watch_disk(config.data_dir.clone()))),
            Some(tokio::spawn(file_work)),
            acme.map(|(acme, listener)| tokio::spawn(acme.run(core.clone(), incoming(listener)))),
            webhooks.map(|webhooks| tokio::spawn(webhooks.run(core.clone(), paces))),
            config.operator_invitation.clone().map(|invitation| tokio::spawn(invitation.store(core.clone()))),
        ];
        let checks = core.checks.clone();
        tokio::spawn(tokens::first_operator(core, config.clone()));
        tracing::info!(
            node = config.node_id,
            cluster = config.cluster_id,
            public = %config.public_listen,
            metrics = %config.metrics_listen,
            web = config.web.as_ref().map(|web| web.listen.to_string()),
            "coordinator started"
        );
        let outcome = tokio::select! {
            () = shutdown => Ok(()),
            reason = node.stop_reason() => Err(Failed::Stopped(reason)),
        };
        tracing::info!("stopping");
        jobs.iter().flatten().for_each(|job| job.abort());
        checks.clear();
        // Leadership goes first, so that clients find the next leader before their requests end here.
        node.shutdown().await;
        stopping.send_replace(true);
        let drained = futures::future::join_all(tasks);
        if tokio::time::timeout(DRAIN, drained).await.is_err() {
            tracing::info!("closing the streams that are still open");
        }
        if let Some(showing) = showing {
            showing.end().await;
        }
        outcome
    })
}

async fn listen(what: &'static str, address: SocketAddr) -> Result<TcpListener, Failed> {
    TcpListener::bind(address).await.map_err(|source| Failed::Listen { what, address, source })
}

fn incoming(listener: TcpListener) -> TcpIncoming {
    TcpIncoming::from(listener).with_nodelay(Some(true))
}

/// The same as [`Config::consensus_options`].
pub fn options(config: &Config) -> Result<consensus::Options, StartError> {
    config.consensus_options()
}

/// Reads every file that the settings name, as a start does.
pub fn check_all_files(full: &FullConfig) -> Result<(), Failed> {
    full.smtp_file.as_deref().map(Mailer::of).transpose()?;
    full.acme.as_ref().map(|acme| Acme::open(acme, &full.config.data_dir)).transpose()?;
    check_files(&full.config)
}

/// The same for the main settings.
pub fn check_files(config: &Config) -> Result<(), Failed> {
    NodeTls::of(config)?;
    BackupStore::of(config)?;
    Webhooks::of(config)?;
    crate::metrics::collector(config)?;
    config.web.as_ref().map(|web| web::Prepared::of(web, &[])).transpose()?;
    stores::drawing_store(config)?;
    certificate::check(config).map_err(Failed::Tls)?;
    let Some(file) = &config.operator_token_file else { return Ok(()) };
    match tokens::operator_token(file) {
        Err(e) if e.kind() == io::ErrorKind::NotFound && config.single => Ok(()),
        read => read.map(drop).map_err(|source| unread("operator_token_file", file, source)),
    }
}

async fn stopped(mut stop: watch::Receiver<bool>) {
    let _ = stop.wait_for(|stopping| *stopping).await;
}

/// How any listener is served, but for TLS.
pub fn plain_server() -> Server {
    Server::builder()
        .tcp_nodelay(true)
        .http2_keepalive_interval(Some(Duration::from_secs(10)))
        .http2_keepalive_timeout(Some(Duration::from_secs(10)))
}

fn report(what: &str, served: Result<(), tonic::transport::Error>) {
    if let Err(e) = served {
        tracing::error!(what, error = %e, "the listener failed");
    }
}

/// What tells of the services. The contract is read once: the simulation and the fuzzer start nodes by the thousand.
static REFLECTION: LazyLock<Routes> = LazyLock::new(|| {
    let builder = || {
        tonic_reflection::server::Builder::configure()
            .register_encoded_file_descriptor_set(millpool_proto::DESCRIPTORS)
    };
    let current = builder().build_v1().expect("the contract's own description");
    // Python's client knows only this version.
    let alpha = builder().build_v1alpha().expect("the contract's own description");

    Routes::new(current.max_decoding_message_size(QUESTION_BYTES_MAX))
        .add_service(alpha.max_decoding_message_size(QUESTION_BYTES_MAX))
});

/// The services of the public API, and what tells of them.
pub fn services(core: &Core) -> Routes {
    let routes = api::add_services(REFLECTION.clone(), core);
    Routes::from(routes.into_axum_router().layer(from_fn_with_state(core.clone(), received))).prepare()
}

async fn received(Shared(core): Shared<Core>, request: axum::extract::Request, next: Next) -> Response {
    core.receive(request, next).await.unwrap_or_else(Status::into_http)
}

async fn identified(Shared(core): Shared<Core>, request: axum::extract::Request, next: Next) -> Response {
    api::Exchange::begin(&core, &request).finish_grpc(next.run(request).await)
}

/// Serves the public API on what comes in, until told to stop.
pub async fn serve_public<I, IO, E>(core: Core, incoming: I, server: Server, stop: watch::Receiver<bool>)
where
    I: Stream<Item = Result<IO, E>>,
    IO: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static,
    E: Into<Box<dyn std::error::Error + Send + Sync>>,
{
    let (health, health_service) = tonic_health::server::health_reporter();
    tokio::spawn(health::report(core.clone(), health));
    let routes = services(&core).into_axum_router().layer(from_fn_with_state(core, identified));

    let served = server
        .concurrency_limit_per_connection(REQUESTS_PER_CONNECTION_MAX)
        .max_concurrent_streams(STREAMS_PER_CONNECTION_MAX)
        .add_routes(Routes::from(routes).prepare())
        .add_service(health_service.max_decoding_message_size(QUESTION_BYTES_MAX))
        .serve_with_incoming_shutdown(incoming, stopped(stop));
    report("public", served.await);
}

/// Serves the other coordinators on what comes in, until told to stop.
async fn serve_peers<I, IO, E>(
    node: consensus::Handle<Replica>,
    mirrors: Vec<Mirror>,
    incoming: I,
    mut server: Server,
    stop: watch::Receiver<bool>,
) where
    I: Stream<Item = Result<IO, E>>,
    IO: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static,
    E: Into<Box<dyn std::error::Error + Send + Sync>>,
{
    let services = server.add_service(node.peer_service()).add_service(file_service(mirrors));
    report("peers", services.serve_with_incoming_shutdown(incoming, stopped(stop)).await);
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

/// On an empty data folder: the first of the configured members forms the cluster, once all are up.
pub fn form_cluster(
    node: consensus::Handle<Replica>,
    initial_cluster: Vec<FirstMember>,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let first = initial_cluster.iter().map(|m| m.node_id).min();
        if first != Some(node.node_id()) {
            return;
        }
        let members: BTreeMap<u64, Addresses> =
            initial_cluster.iter().map(|m| (m.node_id, m.addresses())).collect();
        let mut told = String::new();
        loop {
            let why = match node.initialize(members.clone()).await {
                Ok(()) => return tracing::info!(members = members.len(), "cluster formed"),
                Err(MembershipError::AlreadyInitialized | MembershipError::Stopped(_)) => return,
                Err(MembershipError::Refused(why)) => format!(
                    "the cluster cannot be formed: {why}. If this node was a member before, its disk is not mounted, or \
                     was replaced"
                ),
                Err(e) => format!("waiting for the first members: {e}"),
            };
            if why != told {
                tracing::warn!("{why}");
                told = why;
            }
            tokio::time::sleep(LOOK_AGAIN).await;
        }
    })
}
