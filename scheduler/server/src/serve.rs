//! Starts and stops a coordinator. `run_node` has the steps in order.
//!
//! The simulation has no real sockets or files, so it calls [`assemble`] with an [`Environment`] of its own.

mod bootstrap;
mod grpc;
mod jobs;
mod listeners;
mod resources;
mod startup;

pub use crate::failed::Failed;
pub use crate::stores::check::check_stores;
pub use crate::web::Files;
pub use bootstrap::form_cluster;
pub use grpc::{plain_server, serve_public, services};
pub use resources::check_files;
pub use startup::assemble;

use crate::clock::Clock;
use crate::config::Config;
use crate::consensus::{self, Storage, Transport};
use crate::planner::Schedule;
use crate::{drill, tokens};
use futures::future::BoxFuture;
use jobs::Jobs;
use listeners::Listeners;
use millpool_alliance::Format;
use resources::Resources;
use std::time::Duration;

/// A coordinator's disk, network and clock, which are either real or simulated.
pub struct Environment {
    /// The node's identity and Raft settings.
    pub options: consensus::Options,
    /// The storage of the log and snapshots, and the threads for slow work.
    pub storage: Storage,
    /// The connections to the other nodes.
    pub transport: Transport,
    /// The alliance's clock.
    pub clock: Clock,
    /// The interval and limits of background optimisation.
    pub schedule: Schedule,
    /// How long a plant's agent may be disconnected before the plant counts as offline.
    pub silent_after: Duration,
    /// The newest storage format that this node reads. Its cluster writes no newer one. Only a simulated node
    /// reads less than [`Format::NEWEST`].
    pub reads: Format,
}

/// Runs a coordinator until `shutdown` resolves or the node fails. `files` are the web app, and `commit` is the one
/// that the program was built from.
///
/// The future is boxed so that it compiles in this crate, and not in the one that awaits it.
pub fn run(
    config: Config,
    files: Files,
    commit: &'static str,
    shutdown: BoxFuture<'static, ()>,
) -> BoxFuture<'static, Result<(), Failed>> {
    let is_drill = drill::is_marked(&config);
    let config = if is_drill { drill::muted(config) } else { config };

    for setting in &config.overridden_stores {
        tracing::warn!(
            "`{setting}` in the settings file is not used, because a flag or the environment names another store"
        );
    }

    Box::pin(run_node(config, files, commit, is_drill, shutdown))
}

async fn run_node(
    config: Config,
    files: Files,
    commit: &'static str,
    is_drill: bool,
    shutdown: BoxFuture<'static, ()>,
) -> Result<(), Failed> {
    let config = &config;

    // Bind the ports and read the files first, so that a wrong setting fails before Raft starts.
    let metrics = crate::metrics::install(config)?;
    let mut listeners = Listeners::bind(config, files).await?;
    let Resources { drawings, tls, backups, webhooks, mailer } = Resources::open(config)?;

    // Start Raft, the planner and the file stores.
    let core = startup::start_core(config, tls.as_ref(), commit, is_drill).await?;
    let node = core.consensus.clone();
    let checks = core.checks.clone();
    let (mirrors, file_work) = crate::files::start(config, &core, drawings, backups)?;
    startup::add_health_checks(&core, config, tls.as_ref(), listeners.web_certificate(), mailer.clone());

    // Accept connections. A client may already be waiting with the first operator's token.
    tokens::note_first_token(&core, config);
    let acme = listeners.acme.take();
    let recorder = metrics.as_ref().map(|metrics| metrics.prometheus.clone());
    let servers = listeners.serve(&core, tls.as_ref(), mirrors, mailer.clone(), recorder);
    let exporter = metrics.map(|metrics| jobs::export_metrics(metrics, core.clone()));

    // Start the background work. A new cluster also needs its members and its first operator.
    tokio::spawn(form_cluster(node.clone(), config.initial_cluster.clone()));
    let jobs = Jobs::start(&core, config, file_work, mailer, acme, webhooks);
    tokio::spawn(tokens::first_operator(core, config.clone()));
    log_started(config);

    let outcome = tokio::select! {
        () = shutdown => Ok(()),
        reason = node.stop_reason() => Err(Failed::Stopped(reason)),
    };

    // Give up leadership before closing connections, so that clients find the next leader at once.
    tracing::info!("stopping");
    jobs.abort();
    checks.clear();
    node.shutdown().await;
    servers.drain().await;
    if let Some(exporter) = exporter {
        exporter.end().await;
    }

    outcome
}

fn log_started(config: &Config) {
    tracing::info!(
        node = config.node_id,
        cluster = config.cluster_id,
        public = %config.public_listen,
        metrics = %config.metrics_listen,
        web = config.web.as_ref().map(|web| web.listen.to_string()),
        "coordinator started"
    );
}
