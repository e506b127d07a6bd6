//! The coordinator's log, as text or JSON on standard error.

use millpool_scheduler::config::Config;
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
    let filter = EnvFilter::try_new(by_crate(setting))?;
    if setting.contains("highs") {
        return Ok(filter);
    }

    // HiGHS warns whenever it stops at a limit, which is expected. The optimiser logs real failures itself.
    Ok(filter.add_directive("highs=error".parse()?))
}

/// Replaces modules of `millpool_scheduler` with their paths in the nested crates, which log records carry.
fn by_crate(filter: &str) -> String {
    let moved = [
        ("consensus", "consensus"),
        ("planner", "planner"),
        ("upgrade", "planner::upgrade"),
        ("api", "service::api"),
        ("meters", "server::metrics"),
        ("recovery", "server::recovery"),
        ("serve", "server::serve"),
        ("tokens", "server::tokens"),
    ];

    moved.iter().fold(filter.to_owned(), |filter, (module, path)| {
        filter.replace(&format!("millpool_scheduler::{module}"), &format!("millpool_scheduler_{path}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_filter_may_name_modules_as_the_library_exports_them() {
        let filter = by_crate("warn,millpool_scheduler=info,millpool_scheduler::planner::live=debug");
        assert_eq!(filter, "warn,millpool_scheduler=info,millpool_scheduler_planner::live=debug");
    }
}
