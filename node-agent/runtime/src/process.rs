//! Runs the agents of all configured plants, with their consoles, publishers and metrics.

use crate::agent::Agent;
use crate::config::Config;
use crate::{console, http, metrics};
use anyhow::Context;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::{os, samples};
use millpool_agent_mqtt::publish;
use millpool_metrics::Showing;
use millpool_metrics::otlp::Collector;
use std::collections::BTreeMap;
use std::io::IsTerminal as _;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Stopped on request.
pub const EXIT_STOPPED: u8 = 0;
/// An agent failed while it ran: the disk is full, or cannot be written.
pub const EXIT_FAILED: u8 = 1;
/// The configuration cannot be used.
pub const EXIT_CONFIG: u8 = 78;
/// At the start something on disk was damaged, not writable, or in use by another process.
pub(crate) const EXIT_DISK: u8 = 74;
/// The HTTP address cannot be bound.
pub(crate) const EXIT_ADDRESS: u8 = 69;

/// How long remaining tasks may take once the agents have stopped.
const STOP_MAX: std::time::Duration = std::time::Duration::from_secs(2);

/// Calls [`run`] on a new runtime, and returns its exit code.
pub fn run_to_end(config: Config) -> u8 {
    match tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build() {
        Ok(runtime) => {
            let code = runtime.block_on(run(config));
            // A blocked file read must not delay the exit.
            runtime.shutdown_timeout(STOP_MAX);
            code
        }
        Err(error) => {
            tracing::error!("starting the runtime: {error}");
            EXIT_FAILED
        }
    }
}

/// Runs the agents until a signal, or until one fails.
pub async fn run(config: Config) -> u8 {
    let stop = CancellationToken::new();
    if config.insecure_dev {
        tracing::warn!(
            "INSECURE: connections are unencrypted and limited to loopback; use this for development only"
        );
    }
    let mut agents = Vec::new();
    for options in config.agents {
        #[cfg(windows)]
        if let Err(error) = os::create_folder(&options.data_dir) {
            tracing::error!(%error, folder = %options.data_dir.display(), "cannot create and protect the data folder");
            return EXIT_DISK;
        }
        match Agent::open(options, config.clock, Environment::Machine) {
            Ok(mut agent) => {
                keep_samples(&mut agent, &config.samples, config.clock);
                agents.push(agent);
            }
            Err(error) => {
                tracing::error!(%error, "cannot start");
                // Windows restarts the service after a failure, but not after damaged data.
                return if os::busy::is_cause_of(&error) { EXIT_FAILED } else { EXIT_DISK };
            }
        }
    }
    let showing = match show(config.http_listen, config.otlp, &agents, config.clock, &stop).await {
        Ok(showing) => showing,
        Err(error) => {
            tracing::error!("{error:#}");
            return EXIT_ADDRESS;
        }
    };
    open_consoles(&agents, config.clock, &stop);
    let mut publishers = start_publishers(&agents, &config.publish, config.clock, &stop);
    let mut running: JoinSet<_> = agents.into_iter().map(|agent| agent.run(stop.clone())).collect();
    tracing::info!(plants = running.len(), "running");
    let mut code = EXIT_STOPPED;
    // Asked now: a terminal that was closed is none any more.
    let in_terminal = std::io::stderr().is_terminal();
    tokio::select! {
        () = stopped(in_terminal) => tracing::info!("stopping"),
        Some(ended) = running.join_next() => code = outcome(ended),
    }
    stop.cancel();
    while let Some(ended) = running.join_next().await {
        code = code.max(outcome(ended));
    }
    // Each publisher sends its death message, with a short timeout.
    while publishers.join_next().await.is_some() {}
    if let Some(showing) = showing {
        showing.end().await;
    }
    tracing::info!(code, "stopped");
    code
}

fn outcome(ended: Result<Result<(), crate::agent::AgentError>, tokio::task::JoinError>) -> u8 {
    match ended {
        Ok(Ok(())) => EXIT_STOPPED,
        Ok(Err(error)) => {
            tracing::error!(%error, "an agent failed");
            EXIT_FAILED
        }
        Err(died) => {
            tracing::error!(%died, "an agent panicked");
            EXIT_FAILED
        }
    }
}

/// Starts metrics and the health endpoint, if a listener or collector is configured.
async fn show(
    http_listen: Option<std::net::SocketAddr>,
    collector: Option<Collector>,
    agents: &[Agent],
    clock: Clock,
    stop: &CancellationToken,
) -> anyhow::Result<Option<Showing>> {
    if http_listen.is_none() && collector.is_none() {
        return Ok(None);
    }
    let plant = |agent: &Agent| metrics::Plant { health: agent.health(), outbox: agent.outbox() };
    let plants: Vec<_> = agents.iter().map(plant).collect();
    let shown = metrics::install(collector, &plants).context("installing the metrics recorder")?;
    if let Some(listen) = http_listen {
        let serving = http::serve(listen, plants.clone(), clock, shown.prometheus.clone(), stop.clone());
        let serving =
            serving.await.with_context(|| format!("http.listen = {listen}: cannot bind this address"))?;
        tokio::spawn(serving);
        tracing::info!(%listen, "serving metrics and health");
    }
    Ok(Some(shown.begin(Box::new(move || metrics::gauges(&plants)))))
}

/// Opens the agents' consoles. An agent without one works on: its machines are watched all the same.
fn open_consoles(agents: &[Agent], clock: Clock, stop: &CancellationToken) {
    for agent in agents {
        let plant = console::serve::Plant {
            clock,
            kept: agent.kept(),
            health: agent.health(),
            outbox: agent.outbox().status(),
            ears: agent.ears(),
            remote: agent.remote(),
            quarantine: agent.quarantine(),
            samples: agent.samples(),
        };
        match console::serve::serve(agent.data_dir(), plant, stop.clone()) {
            Ok(serving) => {
                tokio::spawn(serving);
            }
            Err(error) => {
                let path = agent.data_dir().join(console::SOCKET);
                tracing::error!(path = %path.display(), %error, "the console is unavailable: cannot create its socket");
            }
        }
    }
}

/// Keeps raw samples where the plant wants it. An agent that cannot works on without.
fn keep_samples(agent: &mut Agent, options: &BTreeMap<String, samples::Options>, clock: Clock) {
    let health = agent.health();
    let plant = health.report().plant_id;
    let Some(options) = options.get(&plant) else { return };
    match samples::Samples::open(agent.data_dir(), &plant, *options, clock, health) {
        Ok(samples) => agent.keep_samples(samples),
        Err(error) => {
            tracing::error!(plant, %error, "samples are not stored: cannot start the store's thread")
        }
    }
}

/// Publishes the plants that want it. What becomes of it is no matter of the agents.
fn start_publishers(
    agents: &[Agent],
    options: &BTreeMap<String, publish::Options>,
    clock: Clock,
    stop: &CancellationToken,
) -> JoinSet<()> {
    let mut publishers = JoinSet::new();
    for agent in agents {
        let health = agent.health();
        let report = health.report();
        if let Some(options) = options.get(&report.plant_id) {
            let plant = publish::Plant {
                id: report.plant_id,
                clock,
                machines: report.machines.into_keys().collect(),
                health,
                kept: agent.kept(),
                data_dir: agent.data_dir().to_owned(),
            };
            publishers.spawn(publish::run(options.clone(), plant, stop.clone()));
        }
    }
    publishers
}

/// Waits for SIGTERM or SIGINT. In a terminal SIGHUP stops the agent too; elsewhere it is a request to reload.
async fn stopped(in_terminal: bool) {
    let hangup = async {
        let mut hangups = os::hangups()?;
        while hangups.recv().await.is_some() && !in_terminal {
            tracing::warn!("SIGHUP is ignored: the configuration is read only at startup");
        }
        Ok(())
    };
    let handled = tokio::select! {
        handled = os::stop_requested() => handled,
        handled = hangup => handled,
    };
    if handled.is_err() {
        tracing::error!("cannot install signal handlers; stop the agent with SIGKILL");
        std::future::pending().await
    }
}
