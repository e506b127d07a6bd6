//! The coordinator's log, as text or JSON on standard error.

use millpool_scheduler_server::config::Config;
use std::io::{self, IsTerminal as _};
use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::ParseError;

/// Installs the logger. Fails if the `log` setting is not a valid filter.
pub(crate) fn start(config: &Config) -> anyhow::Result<()> {
    let filter = parse_filter(&config.log)
        .map_err(|error| anyhow::anyhow!("log is {:?}; accepted: a tracing filter ({error})", config.log))?;

    let builder = tracing_subscriber::fmt().with_env_filter(filter).with_writer(io::stderr);
    let builder = builder.with_ansi(io::stderr().is_terminal());
    // Reporting a failed write to stderr would panic if its disk is full or its terminal is closed.
    let builder = builder.log_internal_errors(false);

    if config.log_json {
        builder.json().init()
    } else {
        builder.init()
    }
    Ok(())
}

fn parse_filter(setting: &str) -> Result<EnvFilter, ParseError> {
    let filter = EnvFilter::try_new(setting)?;
    if setting.contains("highs") {
        return Ok(filter);
    }

    // HiGHS warns whenever it stops at a limit, which is expected. The optimiser logs real failures itself.
    Ok(filter.add_directive("highs=error".parse()?))
}
