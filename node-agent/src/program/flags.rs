//! The command line. The doc comments of the flags are the text of `--help`.

use clap::{Parser, Subcommand};
use millpool_agent_runtime::config::Overrides;
use millpool_agent_runtime::config::otlp::OtlpFile;
use millpool_agent_runtime::recording::replay;
#[cfg(windows)]
use millpool_agent_runtime::service;
use millpool_agent_runtime::{console, join};
use std::path::PathBuf;

/// Connects a plant's machines to a Millpool alliance.
///
/// The agent monitors the machines, stores every event on disk until the coordinator has applied it, and
/// keeps the plant's dispatch list available while the coordinator is unreachable. One process can serve
/// several plants, each with its own [[agent]] section.
#[derive(Debug, Parser)]
#[command(
    name = "millpool-node-agent",
    version = concat!(env!("CARGO_PKG_VERSION"), " (", env!("MILLPOOL_COMMIT"), ")"),
    after_long_help = AFTER_HELP
)]
pub(crate) struct Flags {
    /// Configuration file (TOML). The agent guide describes its settings.
    #[arg(
        long,
        short,
        env = "MILLPOOL_AGENT_CONFIG",
        value_name = "FILE",
        default_value = millpool_agent_core::os::SERVICE_CONFIG,
        global = true
    )]
    pub(crate) config: PathBuf,
    /// Check the configuration, report every problem, and exit.
    #[arg(long)]
    pub(crate) check_config: bool,
    /// Coordinator addresses (host:port, comma-separated), for all plants.
    #[arg(long, env = "MILLPOOL_AGENT_COORDINATORS", value_name = "ADDRESSES", value_delimiter = ',')]
    pub(crate) coordinators: Vec<String>,
    /// File that contains the bearer token, for all plants.
    #[arg(long, env = "MILLPOOL_AGENT_TOKEN_FILE", value_name = "FILE")]
    pub(crate) token_file: Option<PathBuf>,
    /// Connect without TLS and without a token, to loopback addresses only. For development.
    #[arg(long, env = "MILLPOOL_AGENT_INSECURE_DEV")]
    pub(crate) insecure_dev: bool,
    /// Parent folder for the data of plants that set no data_dir.
    #[arg(long, env = "MILLPOOL_AGENT_DATA_DIR", value_name = "DIR")]
    pub(crate) data_dir: Option<PathBuf>,
    /// Address for /metrics and /health.
    #[arg(long, env = "MILLPOOL_AGENT_HTTP_LISTEN", value_name = "ADDRESS")]
    pub(crate) http_listen: Option<String>,
    /// OpenTelemetry collector that receives metrics by OTLP/gRPC: http://host:port or https://host:port.
    #[arg(long, env = "MILLPOOL_AGENT_OTLP_ENDPOINT", value_name = "URL")]
    pub(crate) otlp_endpoint: Option<String>,
    /// Seconds between metrics exports.
    #[arg(long, env = "MILLPOOL_AGENT_OTLP_EVERY_S", value_name = "S")]
    pub(crate) otlp_every_s: Option<u64>,
    /// PEM file with the collector's CA certificate, for https.
    #[arg(long, env = "MILLPOOL_AGENT_OTLP_CA_FILE", value_name = "FILE")]
    pub(crate) otlp_ca_file: Option<PathBuf>,
    /// Log format: text or json.
    #[arg(long, env = "MILLPOOL_AGENT_LOG_FORMAT", value_name = "FORMAT")]
    pub(crate) log_format: Option<String>,
    /// Log level: error, warn, info, debug, trace, or a tracing filter.
    #[arg(long, env = "MILLPOOL_AGENT_LOG", value_name = "FILTER")]
    pub(crate) log: Option<String>,
    /// Plant seconds per real second. Must match the coordinator's setting.
    #[arg(long, env = "MILLPOOL_AGENT_CLOCK_SCALE", value_name = "SCALE")]
    pub(crate) clock_scale: Option<f64>,
    /// Real time at which clock scaling starts (RFC 3339, or ms since the Unix epoch). Must match the
    /// coordinator's setting.
    #[arg(long, env = "MILLPOOL_AGENT_CLOCK_EPOCH", value_name = "TIME")]
    pub(crate) clock_epoch: Option<String>,
    /// Plant time at --clock-epoch [default: the same time].
    #[arg(long, env = "MILLPOOL_AGENT_CLOCK_PLANT_EPOCH", value_name = "TIME")]
    pub(crate) clock_plant_epoch: Option<String>,
    /// Without a command, runs the agents of all configured plants.
    #[command(subcommand)]
    pub(crate) command: Option<Command>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Operator console: show the dispatch list and report work.
    Console(console::command::Flags),
    /// Show a machine's raw samples as a summary or as CSV.
    Samples(console::samples::Flags),
    /// Read one endpoint, show its live values, and print a configuration block for it.
    Probe(Box<millpool_agent_core::probe::Request>),
    /// Show the states, counts and faults that the agent derives from a recording.
    Replay(replay::Flags),
    /// Join an alliance with the operator's token, and write the configuration.
    Join(join::Flags),
    /// Install, upgrade or remove the Windows service.
    #[cfg(windows)]
    #[command(subcommand)]
    Service(service::Command),
    /// Print a shell completion script.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
}

const AFTER_HELP: &str = "\
Flags override environment variables, which override the configuration file.
The bearer token is read from MILLPOOL_AGENT_TOKEN and has no flag, because other users can see flags. A token file
set by flag or environment variable overrides it.

Signals: SIGTERM and SIGINT stop the agent. It revokes unused start permissions (up to 8 seconds), stops monitoring,
and sends pending events (up to 3 seconds). Unsent events stay on disk and are sent after the next start.
SIGHUP stops the agent only in a terminal. The configuration is read only at startup.

Exit codes:
  0   stopped on request, or --check-config found no error
  1   join or replay failed, or an agent failed while running, e.g. the disk is full or not writable
  2   invalid command line
  69  the HTTP address cannot be bound, or probe cannot read its endpoint
  74  at startup, stored data was damaged, not writable, or in use by another process
  78  invalid configuration; every problem is listed

Examples:
  millpool-node-agent --config agent.toml --check-config
  millpool-node-agent --config demo.toml --insecure-dev --clock-scale 60 --clock-epoch 2026-11-23T08:00:00Z
";

impl Flags {
    /// The settings that flags and environment variables override in the configuration file.
    pub(crate) fn overrides(&self) -> Overrides {
        Overrides {
            coordinators: self.coordinators.clone(),
            token: std::env::var("MILLPOOL_AGENT_TOKEN").ok().filter(|token| !token.is_empty()),
            token_file: self.token_file.clone(),
            insecure_dev: self.insecure_dev,
            http_listen: self.http_listen.clone(),
            otlp: OtlpFile {
                endpoint: self.otlp_endpoint.clone(),
                every_s: self.otlp_every_s,
                ca_file: self.otlp_ca_file.clone(),
            },
            log_format: self.log_format.clone(),
            log_level: self.log.clone(),
            clock_scale: self.clock_scale,
            clock_epoch: self.clock_epoch.clone(),
            clock_plant_epoch: self.clock_plant_epoch.clone(),
            data_dir: self.data_dir.clone(),
        }
    }
}
