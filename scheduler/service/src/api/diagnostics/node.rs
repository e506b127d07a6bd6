//! One node's report on itself.

use super::{agents, plan};
use crate::api::Core;
use crate::checks::{Depth, Finding, Subject};
use futures::future::join;
use millpool_messages::msg;
use millpool_proto::v1;
use std::time::Duration;
use tokio::time::timeout;

/// How long a probing node tries to reach a majority, which covers an election.
const MAJORITY_WAIT: Duration = Duration::from_secs(5);
/// The state's time may be this far ahead of a node's clock.
const STATE_AHEAD_MAX: Duration = Duration::from_secs(60);

/// How long a node's checks may take.
fn time_limit(depth: Depth) -> Duration {
    Duration::from_secs(if depth == Depth::Probe { 25 } else { 2 })
}

/// How long another node waits for the report.
pub(super) fn deadline(depth: Depth) -> Duration {
    Duration::from_secs(if depth == Depth::Probe { 30 } else { 3 })
}

/// The report, and the findings that belong in it.
pub(super) async fn report(core: &Core, depth: Depth) -> (v1::NodeReport, Vec<Finding>) {
    let (began_ms, status, limit) = (core.clock.now_ms(), core.consensus.status(), time_limit(depth));
    let majority = timeout(limit.min(MAJORITY_WAIT), core.linearize());
    let (majority, checked) = join(majority, core.checks.run(depth, limit)).await;
    let hung = || {
        let seconds = limit.as_secs();
        vec![Finding::error(
            Subject::Nodes,
            msg!("doctor-checks-hang", "The checks did not finish within {seconds} s", seconds),
            msg!(
                "doctor-checks-hang-remedy",
                "Look for a hung disk or network folder, and read the node's log"
            ),
        )]
    };
    let mut findings: Vec<_> = checked.into_iter().flat_map(|found| found.unwrap_or_else(hung)).collect();
    let (format, format_max, state_s) =
        core.consensus.with_view(|view| (view.state.0.format(), view.state.1, view.state.0.now()));
    findings.extend(drill(core));
    findings.extend(clock_behind_state(core, state_s));
    if core.consensus.leadership().is_ready {
        findings.extend(agents::findings(core, depth));
        findings.push(optimiser(core));
        findings.extend(plan::unplaced_lots(&core.applied(), core.clock.now_s()));
    }
    let report = v1::NodeReport {
        node_id: core.consensus.node_id(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        commit: core.built_from(),
        is_drill: core.is_drill(),
        format: format.number(),
        format_max: format_max.number(),
        leader_id: core.consensus.status().leader.unwrap_or(0),
        has_majority: matches!(majority, Ok(Ok(()))),
        applied_index: status.applied_index,
        began_ms,
        ended_ms: core.clock.now_ms(),
        ..v1::NodeReport::default()
    };
    (report, findings)
}

fn drill(core: &Core) -> Option<Finding> {
    let what = msg!(
        "doctor-drill",
        "This is a drill copy: it sends no webhook, mail or remote command, and accepts no agent"
    );
    core.is_drill().then(|| Finding::ok(Subject::Nodes, what))
}

/// The alliance's time never goes back, so it stands still after a leader whose clock was ahead.
fn clock_behind_state(core: &Core, state_s: i64) -> Option<Finding> {
    let behind_s = state_s.saturating_sub(core.clock.now_s());
    (behind_s > core.clock.stretch_s(STATE_AHEAD_MAX)).then(|| {
        Finding::warning(
            Subject::Clocks,
            msg!("doctor-clock-behind-log", "The clock is {behind_s} s behind the time of the last change", behind_s),
            msg!(
                "doctor-clock-behind-log-remedy",
                "Run NTP on every node. If a leader's clock was ahead, the alliance's time stands still until the clocks reach it"
            ),
        )
    })
}

fn optimiser(core: &Core) -> Finding {
    let Some(starvation) = core.planner.starvation() else {
        return Finding::ok(
            Subject::Optimiser,
            msg!("doctor-optimiser-ok", "The optimiser is not starved of CPU"),
        );
    };
    let what = msg!(
        "doctor-optimiser-starved",
        "The optimiser is starved of CPU: it gets {percent} % of one core, so the plan improves slowly or not at all",
        percent = starvation.percent
    );
    let remedy = match starvation.is_idle {
        true => msg!(
            "doctor-optimiser-idle-remedy",
            "Move other programs off this server, add cores, or set solver_priority = \"normal\", which can slow bookings"
        ),
        false => msg!("doctor-optimiser-remedy", "Move other programs off this server, or add cores"),
    };
    Finding::warning(Subject::Optimiser, what, remedy)
}
