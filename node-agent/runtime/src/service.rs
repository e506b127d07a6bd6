//! `millpool-node-agent service`: the Windows service.

use crate::config::{self, Config, Overrides};
use crate::logging;
use crate::process::{self, EXIT_CONFIG, EXIT_DISK, EXIT_STOPPED};
use anyhow::{Context as _, ensure};
use millpool_agent_core::os::{ELEVATION, SERVICE_CONFIG, service};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use tracing_appender::rolling::{RollingFileAppender, Rotation};
use tracing_subscriber::fmt::writer::BoxMakeWriter;

/// Daily log files that are kept.
const LOG_FILES: usize = 14;

/// Manage the Windows service.
#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Check the configuration, install or upgrade the service, and start it again.
    Install,
    /// Stop and remove the service. Its configuration and data stay.
    Uninstall,
    /// The command that Windows runs.
    #[command(hide = true)]
    Run,
}

/// Runs a command, and returns what to print.
pub fn run(command: &Command, config: &Path) -> anyhow::Result<String> {
    ensure!(config == Path::new(SERVICE_CONFIG), "the service reads {SERVICE_CONFIG}; omit --config");
    match command {
        Command::Install => {
            start().map(|()| format!("The service is started. Its logs are in {}.", logs().display()))
        }
        Command::Uninstall => {
            service::uninstall().with_context(|| format!("cannot remove the service ({ELEVATION})"))?;
            Ok("The service is removed. Its configuration and data stay.".to_owned())
        }
        Command::Run => service::run(serve).map(|()| String::new()).context("use 'service install'"),
    }
}

pub(crate) fn start() -> anyhow::Result<()> {
    load()?;
    let is_running = service::install(&["service", "run"])
        .with_context(|| format!("cannot install the service ({ELEVATION})"))?;
    ensure!(is_running, "the service has stopped; see its log in {}", logs().display());
    Ok(())
}

fn load() -> anyhow::Result<Config> {
    // The error's text already includes its cause.
    config::load(Path::new(SERVICE_CONFIG), &Overrides::default()).map_err(|error| anyhow::anyhow!("{error}"))
}

fn logs() -> PathBuf {
    Path::new(SERVICE_CONFIG).with_file_name("logs")
}

fn open_log() -> anyhow::Result<RollingFileAppender> {
    let files = RollingFileAppender::builder().rotation(Rotation::DAILY).max_log_files(LOG_FILES);
    Ok(files.filename_prefix("agent").filename_suffix("log").build(logs())?)
}

fn prepare() -> anyhow::Result<Config> {
    let config = load()?;
    logging::start_with(&config, BoxMakeWriter::new(open_log()?), false)?;
    Ok(config)
}

fn serve() -> u8 {
    match prepare().map(process::run_to_end) {
        // A restart repairs neither wrong settings nor damaged data.
        Ok(code @ (EXIT_STOPPED | EXIT_DISK)) => code,
        // Windows restarts a service whose process ends without reporting that.
        Ok(code) => std::process::exit(code.into()),
        Err(error) => {
            // If the log cannot be written either, the exit code is all that is left.
            let _ =
                open_log().map(|mut log| writeln!(log, "{} cannot start: {error:#}", jiff::Timestamp::now()));
            EXIT_CONFIG
        }
    }
}
