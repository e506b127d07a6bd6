//! Builds a node's [`Core`]: Raft, the planner and the health checks.

use super::Environment;
use crate::api::{Access, Core, Forwarded};
use crate::clock::Clock;
use crate::config::Config;
use crate::consensus::{self, StartError, Storage, Transport};
use crate::expiry::Expiry;
use crate::failed::Failed;
use crate::mail::{self, Mailer};
use crate::planner::{self, Schedule};
use crate::replica::Replica;
use crate::tls::{NodeTls, Renewable};
use crate::{health, upgrade};
use futures::future::BoxFuture;
use millpool_alliance::{Format, State};
use std::sync::Arc;
use std::time::Duration;

/// Starts Raft and the planner. The node takes part in its cluster once its peers reach
/// [`peer_service`](consensus::Handle::peer_service).
pub fn assemble(environment: Environment, access: Access) -> BoxFuture<'static, Result<Core, StartError>> {
    Box::pin(async move {
        let Environment { mut options, storage, transport, clock, schedule, silent_after, reads } =
            environment;
        options.format_max = reads.number();
        options.format_min = Format::OLDEST.number();

        let offload = storage.offload;
        let forwarded = Forwarded::default();
        let state = Replica(State::default(), reads);
        let node = consensus::start(options, state, storage, transport, Arc::new(forwarded.clone())).await?;

        let planner = planner::start(node.clone(), clock, schedule, offload).map_err(StartError::Planner)?;
        tokio::spawn(upgrade::run(node.clone(), planner.clone()));

        let core = Core::new(node, planner, clock, access, silent_after);
        forwarded.begin(core.clone());
        Ok(core)
    })
}

/// Assembles a node on its data folder and the real network.
pub(super) async fn start_core(
    config: &Config,
    tls: Option<&NodeTls>,
    commit: &'static str,
    is_drill: bool,
) -> Result<Core, Failed> {
    let access = Access { insecure_dev: config.insecure_dev };
    let environment = open_environment(config, tls).map_err(|error| failure(config, error))?;
    let core = assemble(environment, access).await.map_err(|error| failure(config, error))?;

    if !config.solver_is_idle {
        core.planner.use_normal_priority();
    }
    core.commit.get_or_init(|| commit);
    core.drill.get_or_init(|| is_drill);
    core.ca_pem.get_or_init(|| tls.and_then(NodeTls::public_ca).unwrap_or_default());

    Ok(core)
}

fn open_environment(config: &Config, tls: Option<&NodeTls>) -> Result<Environment, StartError> {
    let clock = match config.clock_scale {
        1 => Clock::wall(),
        scale => Clock::scaled(config.clock_epoch_ms, scale),
    };
    let storage = Storage::open(&config.data_dir).map_err(StartError::Storage)?;

    Ok(Environment {
        options: config.consensus_options()?,
        storage,
        transport: tls.map_or_else(Transport::plain, |tls| tls.start(config.clone())),
        clock,
        schedule: Schedule {
            every: Duration::from_millis(config.optimise_every_ms),
            time_limit: Duration::from_millis(config.optimise_for_ms),
            threads: config.solver_threads,
            tries: None,
        },
        silent_after: Duration::from_secs(config.silent_after_s),
        reads: Format::NEWEST,
    })
}

fn failure(config: &Config, error: StartError) -> Failed {
    match error {
        StartError::Planner(error) => Failed::Planner(error),
        source => Failed::Data { folder: config.data_dir.display().to_string(), source },
    }
}

/// Adds the checks of the disk, the mail server and the certificates.
pub(super) fn add_health_checks(
    core: &Core,
    config: &Config,
    tls: Option<&NodeTls>,
    web_certificate: Option<Arc<Renewable>>,
    mailer: Option<Mailer>,
) {
    core.checks.add(health::disk_check(config.data_dir.clone()));
    core.checks.add(mail::check(core.clone(), mailer));
    core.checks.add(Expiry::check(config, tls, web_certificate));
}
