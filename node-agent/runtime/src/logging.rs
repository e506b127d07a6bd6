//! Log setup.

use crate::config::Config;
use anyhow::Context as _;
use std::io::IsTerminal as _;
use tracing_subscriber::fmt::writer::BoxMakeWriter;

/// Sends logs to standard error.
pub fn start(config: &Config) -> anyhow::Result<()> {
    // The console of Windows 10 shows colour codes as text.
    start_with(config, BoxMakeWriter::new(std::io::stderr), cfg!(unix) && std::io::stderr().is_terminal())
}

pub(crate) fn start_with(config: &Config, writer: BoxMakeWriter, has_colours: bool) -> anyhow::Result<()> {
    let filter = tracing_subscriber::EnvFilter::try_new(&config.log_level);
    let mut filter = filter.with_context(|| {
        format!("log.level = {:?}: expected a tracing filter, e.g. info", config.log_level)
    })?;
    // The sample store's libraries log only warnings and errors.
    let talks =
        filter.max_level_hint().is_none_or(|most| most > tracing_subscriber::filter::LevelFilter::WARN);
    if talks && !config.log_level.contains("fjall") {
        for library in ["fjall=warn", "lsm_tree=warn"] {
            filter = filter.add_directive(library.parse()?);
        }
    }
    // The OPC UA library repeats the adapter's errors, less clearly.
    if !config.log_level.contains("opcua") {
        for library in ["opcua_client=off", "opcua_core=off", "opcua_crypto=off"] {
            filter = filter.add_directive(library.parse()?);
        }
    }
    let logs = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(writer)
        // Internal errors go to stderr, which panics if its disk is full or its terminal was closed.
        .log_internal_errors(false)
        .with_ansi(has_colours);
    if config.log_json {
        logs.json().init()
    } else {
        logs.init()
    }
    Ok(())
}
