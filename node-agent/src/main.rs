//! `millpool-node-agent`: the command line, startup and shutdown.

use anyhow::Context;
use clap::{CommandFactory as _, Parser, Subcommand};
use millpool_metrics::Showing;
use millpool_metrics::otlp::Collector;
use millpool_node_agent::agent::Agent;
use millpool_node_agent::config::otlp::OtlpFile;
use millpool_node_agent::config::{self, Config, Overrides};
use millpool_node_agent::console;
use millpool_node_agent::environment::Environment;
use millpool_node_agent::remote::consent::Rule;
use millpool_node_agent::{http, join, metrics, probe, publish, samples};
use std::collections::BTreeMap;
use std::io::{IsTerminal as _, Write as _};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Stopped on request.
const EXIT_STOPPED: u8 = 0;
/// An agent failed while it ran: the disk is full, or cannot be written.
const EXIT_FAILED: u8 = 1;
/// The configuration cannot be used.
const EXIT_CONFIG: u8 = 78;
/// At the start something on disk was damaged, not writable, or in use by another process.
const EXIT_DISK: u8 = 74;
/// The HTTP address cannot be bound.
const EXIT_ADDRESS: u8 = 69;

/// Connects a plant's machines to a Millpool alliance.
///
/// The agent monitors the machines, stores every event on disk until the coordinator has applied it, and keeps the
/// plant's dispatch list available while the coordinator is unreachable. One process can serve several plants, each
/// with its own [[agent]] section.
#[derive(Debug, Parser)]
#[command(name = "millpool-node-agent", version, after_long_help = AFTER_HELP)]
struct Flags {
    /// Configuration file (TOML). The agent's README describes its settings.
    #[arg(
        long,
        short,
        env = "MILLPOOL_AGENT_CONFIG",
        value_name = "FILE",
        default_value = "/etc/millpool/agent.toml",
        global = true
    )]
    config: PathBuf,
    /// Check the configuration, report every problem, and exit.
    #[arg(long)]
    check_config: bool,
    /// Coordinator addresses (host:port, comma-separated), for all plants.
    #[arg(long, env = "MILLPOOL_AGENT_COORDINATORS", value_name = "ADDRESSES", value_delimiter = ',')]
    coordinators: Vec<String>,
    /// File that contains the bearer token, for all plants.
    #[arg(long, env = "MILLPOOL_AGENT_TOKEN_FILE", value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Connect without TLS and without a token, to loopback addresses only. For development.
    #[arg(long, env = "MILLPOOL_AGENT_INSECURE_DEV")]
    insecure_dev: bool,
    /// Parent folder for the data of plants that set no data_dir.
    #[arg(long, env = "MILLPOOL_AGENT_DATA_DIR", value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Address for /metrics and /health.
    #[arg(long, env = "MILLPOOL_AGENT_HTTP_LISTEN", value_name = "ADDRESS")]
    http_listen: Option<String>,
    /// OpenTelemetry collector that receives metrics by OTLP/gRPC: http://host:port or https://host:port.
    #[arg(long, env = "MILLPOOL_AGENT_OTLP_ENDPOINT", value_name = "URL")]
    otlp_endpoint: Option<String>,
    /// Seconds between metrics exports.
    #[arg(long, env = "MILLPOOL_AGENT_OTLP_EVERY_S", value_name = "S")]
    otlp_every_s: Option<u64>,
    /// PEM file with the collector's CA certificate, for https.
    #[arg(long, env = "MILLPOOL_AGENT_OTLP_CA_FILE", value_name = "FILE")]
    otlp_ca_file: Option<PathBuf>,
    /// Log format: text or json.
    #[arg(long, env = "MILLPOOL_AGENT_LOG_FORMAT", value_name = "FORMAT")]
    log_format: Option<String>,
    /// Log level: error, warn, info, debug, trace, or a tracing filter.
    #[arg(long, env = "MILLPOOL_AGENT_LOG", value_name = "FILTER")]
    log: Option<String>,
    /// Plant seconds per real second. Must match the coordinator's setting.
    #[arg(long, env = "MILLPOOL_AGENT_CLOCK_SCALE", value_name = "SCALE")]
    clock_scale: Option<f64>,
    /// Real time at which clock scaling starts (RFC 3339, or ms since the Unix epoch). Must match the coordinator's
    /// setting.
    #[arg(long, env = "MILLPOOL_AGENT_CLOCK_EPOCH", value_name = "TIME")]
    clock_epoch: Option<String>,
    /// Plant time at --clock-epoch [default: the same time].
    #[arg(long, env = "MILLPOOL_AGENT_CLOCK_PLANT_EPOCH", value_name = "TIME")]
    clock_plant_epoch: Option<String>,
    /// Without a command, runs the agents of all configured plants.
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Operator console: show the dispatch list and report work.
    Console(console::command::Flags),
    /// Show a machine's raw samples as a summary or as CSV.
    Samples(console::samples::Flags),
    /// Read one endpoint, show its live values, and print a configuration block for it.
    Probe(probe::Flags),
    /// Join an alliance with the operator's token, and write the configuration.
    Join(join::Flags),
    /// Print a shell completion script.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
}

/// How long what is left may take once the agents have stopped.
const STOP_MAX: Duration = Duration::from_secs(2);

const AFTER_HELP: &str = "\
Flags override environment variables, which override the configuration file.
The bearer token is read from MILLPOOL_AGENT_TOKEN and has no flag, because other users can see flags. A token file
set by flag or environment variable overrides it.

Signals: SIGTERM and SIGINT stop the agent. It revokes unused start permissions (up to 8 seconds), stops monitoring,
and sends pending events (up to 3 seconds). Unsent events stay on disk and are sent after the next start.
SIGHUP stops the agent only in a terminal. The configuration is read only at startup.

Exit codes:
  0   stopped on request, or --check-config found no error
  1   join failed, or an agent failed while running, e.g. the disk is full or not writable
  2   invalid command line
  69  the HTTP address cannot be bound, or probe cannot read its endpoint
  74  at startup, stored data was damaged, not writable, or in use by another process
  78  invalid configuration; every problem is listed

Examples:
  millpool-node-agent --config agent.toml --check-config
  millpool-node-agent --config demo.toml --insecure-dev --clock-scale 60 --clock-epoch 2026-11-23T08:00:00Z
";

fn main() -> ExitCode {
    let mut flags = Flags::parse();
    match flags.command.take() {
        Some(Command::Join(join)) => {
            return match join::run(join, &flags.config) {
                Ok(report) => {
                    println!("{report}");
                    ExitCode::SUCCESS
                }
                Err(error) => {
                    eprintln!("millpool-node-agent join: {error:#}");
                    ExitCode::from(EXIT_FAILED)
                }
            };
        }
        Some(Command::Completions { shell }) => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Flags::command(), "millpool-node-agent", &mut script);
            return std::io::stdout().write_all(&script).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS);
        }
        Some(Command::Console(console)) => return ExitCode::from(open_console(console, &flags)),
        Some(Command::Samples(samples)) => return ExitCode::from(ask_samples(samples, &flags)),
        Some(Command::Probe(probe)) => {
            let folders = config::folders(&flags.config, flags.data_dir.as_deref()).unwrap_or_default();
            return ExitCode::from(probe::run(&probe, &folders));
        }
        None => {}
    }
    let config = match config::load(&flags.config, &overrides(&flags)) {
        Ok(config) => config,
        Err(error) => {
            eprintln!("millpool-node-agent: {error}");
            return ExitCode::from(EXIT_CONFIG);
        }
    };
    if flags.check_config {
        for machine in config.agents.iter().flat_map(|agent| &agent.machines) {
            for fault in config::ignored::settings(machine) {
                eprintln!("{}: {fault}", machine.id);
            }
            if let Some(folder) = machine.remote.as_ref().and_then(Rule::missing_folder) {
                eprintln!("{}: remote.programs = {folder:?}: the folder does not exist yet", machine.id);
            }
        }
        let machines: usize = config.agents.iter().map(|agent| agent.machines.len()).sum();
        println!(
            "{} is valid; plants: {}, machines: {machines}",
            flags.config.display(),
            config.agents.len()
        );
        return ExitCode::from(EXIT_STOPPED);
    }
    if let Err(error) = start_logs(&config) {
        eprintln!("millpool-node-agent: {error:#}");
        return ExitCode::from(EXIT_CONFIG);
    }
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
    let outcome = runtime.context("starting the runtime").map(|runtime| {
        let code = runtime.block_on(run(config));
        // A file that cannot be read at the moment holds up nobody.
        runtime.shutdown_timeout(STOP_MAX);
        code
    });
    match outcome {
        Ok(code) => ExitCode::from(code),
        Err(error) => {
            tracing::error!("{error:#}");
            ExitCode::from(EXIT_FAILED)
        }
    }
}

fn open_console(console: console::command::Flags, flags: &Flags) -> u8 {
    let folders = match console.socket() {
        Some(_) => Ok(Vec::new()),
        None => config::folders(&flags.config, flags.data_dir.as_deref()),
    };
    match folders {
        Ok(folders) => console::command::run(console, &folders),
        Err(error) => {
            eprintln!("millpool-node-agent console: {error}");
            EXIT_CONFIG
        }
    }
}

fn ask_samples(samples: console::samples::Flags, flags: &Flags) -> u8 {
    let folders = match samples.socket() {
        Some(_) => Ok(Vec::new()),
        None => config::folders(&flags.config, flags.data_dir.as_deref()),
    };
    match folders {
        Ok(folders) => console::samples::run(&samples, &folders),
        Err(error) => {
            eprintln!("millpool-node-agent samples: {error}");
            EXIT_CONFIG
        }
    }
}

fn overrides(flags: &Flags) -> Overrides {
    Overrides {
        coordinators: flags.coordinators.clone(),
        token: std::env::var("MILLPOOL_AGENT_TOKEN").ok().filter(|token| !token.is_empty()),
        token_file: flags.token_file.clone(),
        insecure_dev: flags.insecure_dev,
        http_listen: flags.http_listen.clone(),
        otlp: OtlpFile {
            endpoint: flags.otlp_endpoint.clone(),
            every_s: flags.otlp_every_s,
            ca_file: flags.otlp_ca_file.clone(),
        },
        log_format: flags.log_format.clone(),
        log_level: flags.log.clone(),
        clock_scale: flags.clock_scale,
        clock_epoch: flags.clock_epoch.clone(),
        clock_plant_epoch: flags.clock_plant_epoch.clone(),
        data_dir: flags.data_dir.clone(),
    }
}

fn start_logs(config: &Config) -> anyhow::Result<()> {
    let filter = tracing_subscriber::EnvFilter::try_new(&config.log_level);
    let mut filter = filter.with_context(|| {
        format!("log.level = {:?}: expected a tracing filter, e.g. info", config.log_level)
    })?;
    // Of its own doings the samples' store tells what goes wrong.
    let talks =
        filter.max_level_hint().is_none_or(|most| most > tracing_subscriber::filter::LevelFilter::WARN);
    if talks && !config.log_level.contains("fjall") {
        for library in ["fjall=warn", "lsm_tree=warn"] {
            filter = filter.add_directive(library.parse()?);
        }
    }
    // The library's lines say again, and less clearly, what the adapter says of each trouble.
    if !config.log_level.contains("opcua") {
        for library in ["opcua_client=off", "opcua_core=off", "opcua_crypto=off"] {
            filter = filter.add_directive(library.parse()?);
        }
    }
    let logs = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(std::io::stderr)
        // Told to stderr as well, which panics where the log's disk is full or its terminal was closed.
        .log_internal_errors(false)
        .with_ansi(std::io::stderr().is_terminal());
    if config.log_json {
        logs.json().init()
    } else {
        logs.init()
    }
    Ok(())
}

/// Runs the agents until a signal, or until one fails.
async fn run(config: Config) -> u8 {
    let stop = CancellationToken::new();
    if config.insecure_dev {
        tracing::warn!(
            "INSECURE: connections are unencrypted and limited to loopback; use this for development only"
        );
    }
    let mut agents = Vec::new();
    for options in config.agents {
        match Agent::open(options, config.clock, Environment::Machine) {
            Ok(mut agent) => {
                keep_samples(&mut agent, &config.samples, config.clock);
                agents.push(agent);
            }
            Err(error) => {
                tracing::error!(%error, "cannot start");
                return EXIT_DISK;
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
    // Each says that it goes, and takes a moment at most.
    while publishers.join_next().await.is_some() {}
    if let Some(showing) = showing {
        showing.end().await;
    }
    tracing::info!(code, "stopped");
    code
}

fn outcome(ended: Result<Result<(), millpool_node_agent::agent::AgentError>, tokio::task::JoinError>) -> u8 {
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

/// Begins to count, where somebody wants to know.
async fn show(
    http_listen: Option<std::net::SocketAddr>,
    collector: Option<Collector>,
    agents: &[Agent],
    clock: millpool_node_agent::clock::Clock,
    stop: &CancellationToken,
) -> anyhow::Result<Option<Showing>> {
    if http_listen.is_none() && collector.is_none() {
        return Ok(None);
    }
    let plant = |agent: &Agent| http::Plant { health: agent.health(), outbox: agent.outbox() };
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
fn open_consoles(agents: &[Agent], clock: millpool_node_agent::clock::Clock, stop: &CancellationToken) {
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
fn keep_samples(
    agent: &mut Agent,
    options: &BTreeMap<String, samples::Options>,
    clock: millpool_node_agent::clock::Clock,
) {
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
    clock: millpool_node_agent::clock::Clock,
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

/// SIGTERM or SIGINT; or SIGHUP where it runs in a terminal, which was closed then. Elsewhere that asks for the settings to be
/// read again.
async fn stopped(in_terminal: bool) {
    let (Ok(mut terminate), Ok(mut interrupt), Ok(mut hangup)) =
        (signal(SignalKind::terminate()), signal(SignalKind::interrupt()), signal(SignalKind::hangup()))
    else {
        tracing::error!("cannot install signal handlers; stop the agent with SIGKILL");
        return std::future::pending().await;
    };
    loop {
        tokio::select! {
            _ = terminate.recv() => return,
            _ = interrupt.recv() => return,
            _ = hangup.recv() => {
                if in_terminal {
                    return;
                }
                tracing::warn!("SIGHUP is ignored: the configuration is read only at startup");
            }
        }
    }
}
