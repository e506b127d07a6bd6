//! Storage format upgrade: the cluster moves to a newer format once every coordinator supports it.
//!
//! During a rolling upgrade old and new versions work side by side, in the format of the old one. A leader of the new version
//! takes only reports until then (`planner/format.rs`). It asks the members what they read, and when the last one is upgraded it
//! says so in the log. From that entry on there is no way back to the old version but a backup.
//!
//! Each node then takes a snapshot and drops the log before that entry, so that a restart replays entries of one format only.

use super::handle::Handle;
use crate::consensus::{self, MembershipError};
use crate::injected::{Bug, planted};
use crate::operator;
use crate::replica::Replica;
use millpool_alliance::{Command, Format};
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::time::Instant;

/// How often a node checks for an upgrade.
const LOOK_AGAIN: Duration = Duration::from_millis(250);
/// The same while requests wait for the raise.
const LOOK_AGAIN_SOON: Duration = Duration::from_millis(50);
/// For this long after a node's start, a member that does not answer may only be starting too.
const START_TIME: Duration = Duration::from_secs(2);

/// Raises the format whenever possible, until the node stops.
pub async fn run(node: consensus::Handle<Replica>, planner: Handle) {
    let stopped = node.stop_reason();
    let upgrade = Upgrade { node: &node, planner: &planner, started: Instant::now() };

    tokio::select! {
        _ = stopped => {}
        () = upgrade.watch() => {}
    }
}

/// The newest format that every member supports, if it is above `from`. Fails unless all of them answer.
pub(crate) async fn supported_above(
    node: &consensus::Handle<Replica>,
    from: Format,
) -> Result<Option<Format>, MembershipError> {
    let supported = match node.common_format_max().await {
        _ if planted(Bug::FormatRaisedEarly) => Some(Format::NEWEST),
        number => Format::of(number?),
    };
    Ok(supported.filter(|to| *to > from))
}

struct Upgrade<'a> {
    node: &'a consensus::Handle<Replica>,
    planner: &'a Handle,
    started: Instant,
}

impl Upgrade<'_> {
    async fn watch(&self) {
        loop {
            let (format, since, newest) = self
                .node
                .with_view(|view| (view.state.0.format(), view.state.0.format_since(), view.state.1));

            if self.node.status().purged_index < since
                && let Err(error) = self.node.purge_log_through(since).await
            {
                tracing::warn!(%error, "the log still begins with entries of an older format");
            }
            if format < newest {
                self.ask_members(format).await;
            }

            let is_awaited = format < newest && !self.planner.is_upgrade_held_back();
            tokio::time::sleep(if is_awaited { LOOK_AGAIN_SOON } else { LOOK_AGAIN }).await;
        }
    }

    /// The leader asks in order to raise the format. A follower asks until it knows that requests need not wait for that.
    async fn ask_members(&self, from: Format) {
        let is_leader = self.node.leadership().is_ready;
        if !is_leader && (from < Format::PREVIOUS || self.planner.is_upgrade_held_back()) {
            return;
        }

        match supported_above(self.node, from).await {
            Ok(Some(to)) if is_leader => self.raise(from, to).await,
            Ok(Some(_)) => {}
            Ok(None) => self.note_held_back(from, "a coordinator runs an older release"),
            Err(_) if self.started.elapsed() < START_TIME => {}
            Err(error) => self.note_held_back(from, &error.to_string()),
        }
    }

    async fn raise(&self, from: Format, to: Format) {
        match self.planner.execute(operator(), None, Command::RaiseFormat { to }).await {
            Ok(_) => tracing::info!("every coordinator supports format {to}; the cluster now writes it"),
            // The planner raised it first, at the start of its term.
            Err(_) if self.node.with_view(|view| view.state.0.format()) >= to => {}
            Err(failure) => tracing::warn!(%failure, "the format stays {from}"),
        }
    }

    fn note_held_back(&self, format: Format, cause: &str) {
        if !self.planner.upgrade_held_back.swap(true, Ordering::Relaxed) {
            tracing::info!(
                cause,
                "the format stays {format} until every coordinator is upgraded or removed; \
                 if this node leads until then, it takes only reports"
            );
        }
    }
}
