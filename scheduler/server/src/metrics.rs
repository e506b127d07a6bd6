//! The coordinator's metrics: one table of names, units and help texts, for `/metrics` and for an OTLP collector. A test checks
//! the table against the code.

use crate::api::{self, Core};
use crate::config::{BadSetting, Config};
use crate::consensus::limits;
use crate::tokens::{operators_until, tokens_ending};
use crate::watch::REVISIONS_KEPT;
use crate::{planner, today};
use metrics::Unit;
use millpool_alliance::idempotency::{ANSWERS_MAX, LARGE_BYTES_MAX};
use millpool_alliance::registry::Role;
use millpool_alliance::retention::{BOOKINGS_OPEN_MAX, BOOKINGS_OVER_MAX};
use millpool_metrics::Kind::{Counter, Gauge, Histogram};
use millpool_metrics::otlp::{Collector, Source};
use millpool_metrics::{Metric, Shown};

/// Every meter: name, kind, unit, meaning (with its labels).
const METRICS: &[Metric] = &[
    ("millpool_rpc_total", Counter, Unit::Count, "Requests handled, by path and code"),
    (
        "millpool_rpc_seconds",
        Histogram,
        Unit::Seconds,
        "Request latency, by path; for a stream, the time to open it",
    ),
    ("millpool_refusals_total", Counter, Unit::Count, "Commands refused by the rules, by reason"),
    ("millpool_planner_queue", Gauge, Unit::Count, "Length of the planner's longest queue"),
    (
        "millpool_planner_overdue_total",
        Counter,
        Unit::Count,
        "Requests refused because they waited, or would wait, too long in the planner's queues",
    ),
    (
        "millpool_planner_panics_total",
        Counter,
        Unit::Count,
        "Planner panics, after each of which it restarted; should be 0",
    ),
    (
        "millpool_bookings_placed_anew_total",
        Counter,
        Unit::Count,
        "Bookings rescheduled because their first placement was taken meanwhile",
    ),
    (
        "millpool_plan_cost_fen",
        Gauge,
        Unit::Count,
        "Cost of the movable and frozen work after the last optimisation, fen",
    ),
    ("millpool_plan_bound_fen", Gauge, Unit::Count, "Proven lower bound on millpool_plan_cost_fen, fen"),
    ("millpool_plan_moves_total", Counter, Unit::Count, "Operations that optimisations moved"),
    (
        "millpool_plan_conflicts_total",
        Counter,
        Unit::Count,
        "Groups of moves that conflicted with newer changes to the plan",
    ),
    ("millpool_plans_overtaken_total", Counter, Unit::Count, "Optimisation entries refused as stale"),
    (
        "millpool_solver_errors_total",
        Counter,
        Unit::Count,
        "Searches and integer programs that failed; should be 0",
    ),
    ("millpool_milp_solves_total", Counter, Unit::Count, "Integer programs solved"),
    (
        "millpool_milp_improvements_total",
        Counter,
        Unit::Count,
        "Integer programs that improved a search's plan",
    ),
    (
        "millpool_milp_saved_fen_total",
        Counter,
        Unit::Count,
        "By how much they lowered the score within the searches, fen; this is not money saved",
    ),
    ("millpool_milp_errors_total", Counter, Unit::Count, "Integer programs that failed; should be 0"),
    (
        "millpool_demand_refused_total",
        Counter,
        Unit::Count,
        "Quotes and bookings that the pool could not serve, by machine class and reason; repeats within 5 minutes count once",
    ),
    ("millpool_web_connections", Gauge, Unit::Count, "Open connections to the web listener"),
    (
        "millpool_log_reversions_total",
        Counter,
        Unit::Count,
        "Times a follower had lost log entries that it had acknowledged; should be 0",
    ),
    (
        "millpool_format",
        Gauge,
        Unit::Count,
        "Storage format in which the cluster writes its log and snapshots",
    ),
    ("millpool_machines", Gauge, Unit::Count, "Registered machines"),
    ("millpool_bookings", Gauge, Unit::Count, "Stored bookings"),
    ("millpool_bookings_open", Gauge, Unit::Count, "Held or confirmed bookings with unfinished work"),
    ("millpool_bookings_over", Gauge, Unit::Count, "Closed bookings that are not purged yet"),
    (
        "millpool_bookings_at_risk",
        Gauge,
        Unit::Count,
        "Open bookings that are set to miss their promise, or whose planned time has passed without a start",
    ),
    (
        "millpool_bookings_overdue",
        Gauge,
        Unit::Count,
        "Open bookings that are past their promised time and not reported finished",
    ),
    ("millpool_request_ids", Gauge, Unit::Count, "Stored idempotency records"),
    (
        "millpool_large_answer_bytes",
        Gauge,
        Unit::Bytes,
        "Bytes in large idempotency records, for the caller with the most",
    ),
    ("millpool_limit", Gauge, Unit::Count, "Upper limit of a bounded metric, by the metric's name"),
    ("millpool_memory_bytes", Gauge, Unit::Bytes, "Resident memory of this node"),
    ("millpool_proposals_in_flight", Gauge, Unit::Count, "Entries proposed and not yet committed"),
    (
        "millpool_proposals_in_flight_bytes",
        Gauge,
        Unit::Bytes,
        "Bytes of entries proposed and not yet committed",
    ),
    ("millpool_connections", Gauge, Unit::Count, "Open connections from clients and agents"),
    ("millpool_peer_connections", Gauge, Unit::Count, "Open connections from other coordinators"),
    ("millpool_http_connections", Gauge, Unit::Count, "Open connections to the metrics and health listener"),
    (
        "millpool_caller_bytes",
        Gauge,
        Unit::Bytes,
        "Bytes in pending requests and unread responses, for the caller with the most",
    ),
    (
        "millpool_caller_turns",
        Gauge,
        Unit::Count,
        "Pending explanations, reports and local quotes, for the caller with the most",
    ),
    (
        "millpool_operator_token_seconds",
        Gauge,
        Unit::Seconds,
        "Time until the last operator token expires; 0 if no operator has access",
    ),
    ("millpool_tokens_ending", Gauge, Unit::Count, "Valid tokens that expire within 14 days, by role"),
    ("millpool_watch_revisions", Gauge, Unit::Count, "Revisions whose changes are kept for watchers"),
    ("millpool_log_entries", Gauge, Unit::Count, "Entries in this node's log; a snapshot reduces them"),
    ("millpool_log_cache_bytes", Gauge, Unit::Bytes, "Bytes of the log's newest entries in memory"),
    ("millpool_agents_connected", Gauge, Unit::Count, "Plants' agents attached to this node"),
    (
        "millpool_plants_silent",
        Gauge,
        Unit::Count,
        "Plants with lent time or work whose agent has been offline for silent_after_s or has never connected",
    ),
    ("millpool_agent_events_total", Counter, Unit::Count, "Agent events committed to the log"),
    (
        "millpool_machines_unknown_total",
        Counter,
        Unit::Count,
        "Machines that an agent listed when it attached, but that are not registered for its plant",
    ),
    (
        "millpool_evidence_gaps_total",
        Counter,
        Unit::Count,
        "Gaps that agents reported in their machines' telemetry",
    ),
    (
        "millpool_lists_unkept_total",
        Counter,
        Unit::Count,
        "Dispatch lists that an agent could not store on its disk",
    ),
    (
        "millpool_day_seconds",
        Gauge,
        Unit::Seconds,
        "Machine time since the alliance's day began, by plant and ISO 22400-2 time element",
    ),
    (
        "millpool_day_run_seconds",
        Gauge,
        Unit::Seconds,
        "Planned run time of the pieces made today, by plant, for all and for good pieces",
    ),
    ("millpool_day_pieces", Gauge, Unit::Count, "Pieces of operations that ended today, by plant"),
    (
        "millpool_day_energy_wh",
        Gauge,
        Unit::Count,
        "Energy of operations that ended today, Wh, by plant and source (measured or modelled)",
    ),
    (
        "millpool_day_carbon_g",
        Gauge,
        Unit::Count,
        "Emissions of operations that ended today, g CO2e, by plant",
    ),
    (
        "millpool_certificate_expiry_timestamp_seconds",
        Gauge,
        Unit::Seconds,
        "When a certificate in use expires, Unix time, by setting",
    ),
    (
        "millpool_backup_timestamp_seconds",
        Gauge,
        Unit::Seconds,
        "The newest scheduled backup that this node saw as leader, Unix time",
    ),
    (
        "millpool_shared_folders_usable",
        Gauge,
        Unit::Count,
        "0 if this node cannot write to a folder of drawings or backups, else 1",
    ),
    ("millpool_backup_interval_seconds", Gauge, Unit::Seconds, "Interval between scheduled backups"),
    (
        "millpool_backup_failures_total",
        Counter,
        Unit::Count,
        "Scheduled backups that failed or lack a drawing",
    ),
    (
        "millpool_drawings_single_copy",
        Gauge,
        Unit::Count,
        "Drawings in this node's data folder that no reachable node has a copy of",
    ),
    ("millpool_acme_connections", Gauge, Unit::Count, "Open connections to the listener for ACME validation"),
    (
        "millpool_acme_renewal_failing",
        Gauge,
        Unit::Count,
        "1 while the ACME certificate cannot be obtained, renewed or stored",
    ),
    (
        "millpool_company_events_total",
        Counter,
        Unit::Count,
        "Events for companies' own channels, by outcome: delivered, failed (to be retried) or dropped",
    ),
    (
        "millpool_emails_total",
        Counter,
        Unit::Count,
        "Attempts to send an email, by outcome: delivered, failed (to be retried) or refused (no such recipient)",
    ),
    (
        "millpool_webhook_events_total",
        Counter,
        Unit::Count,
        "Events by webhook and outcome: delivered, failed (to be retried) or dropped",
    ),
    ("millpool_webhook_backlog", Gauge, Unit::Count, "Events that the slowest webhook has not passed"),
    ("millpool_webhooks", Gauge, Unit::Count, "Webhooks for which events are stored"),
    ("millpool_healthy", Gauge, Unit::Count, "1 while this node reaches a leader with a majority, else 0"),
    ("millpool_disk_free_ratio", Gauge, Unit::Count, "Free share of the data folder's disk, 0 to 1"),
    ("millpool_consensus_term", Gauge, Unit::Count, "Raft term"),
    ("millpool_consensus_is_leader", Gauge, Unit::Count, "1 on the leader, else 0"),
    ("millpool_consensus_applied_index", Gauge, Unit::Count, "Last log index applied"),
    ("millpool_consensus_applied_total", Counter, Unit::Count, "Log entries applied"),
    ("millpool_consensus_apply_seconds", Histogram, Unit::Seconds, "Time to apply a batch of entries"),
    (
        "millpool_consensus_hashes_equal_total",
        Counter,
        Unit::Count,
        "Times this node's state hash matched the majority's",
    ),
    ("millpool_log_sync_seconds", Histogram, Unit::Seconds, "Time for a write to the log with its fsync"),
    ("millpool_log_group_entries", Histogram, Unit::Count, "Entries that shared an fsync"),
    ("millpool_log_bytes_total", Counter, Unit::Bytes, "Bytes written to the log"),
    ("millpool_log_last_index", Gauge, Unit::Count, "Last log index on this disk"),
    (
        "millpool_peer_rpc_errors_total",
        Counter,
        Unit::Count,
        "Calls to other coordinators that failed, by rpc",
    ),
    ("millpool_snapshot_build_seconds", Histogram, Unit::Seconds, "Time to build a snapshot"),
    ("millpool_snapshot_write_seconds", Histogram, Unit::Seconds, "Time to write a snapshot to disk"),
    ("millpool_snapshot_send_seconds", Histogram, Unit::Seconds, "Time to send a snapshot to a follower"),
    ("millpool_snapshot_bytes", Gauge, Unit::Bytes, "Size of the last snapshot"),
];

/// Sets what is cheaper to count when somebody looks than at every change.
pub(crate) fn gauges(core: &Core) {
    let view = core.consensus.state();
    let state = &view.state.0;
    let status = core.consensus.status();
    let (proposals, proposal_bytes) = core.consensus.in_flight();
    let now = core.clock.now_s();
    let operator_s = operators_until(state).saturating_sub(now).max(0);
    for (name, value) in [
        ("millpool_format", state.format().number() as usize),
        ("millpool_webhooks", state.cursors().len()),
        ("millpool_webhook_backlog", state.notifications().len()),
        ("millpool_machines", state.stations().len()),
        ("millpool_bookings", state.bookings().len()),
        ("millpool_bookings_open", state.open_bookings().count()),
        ("millpool_bookings_over", state.over_len()),
        ("millpool_bookings_at_risk", state.awaited_lots().filter(|b| state.is_in_doubt(b, now)).count()),
        ("millpool_bookings_overdue", state.open_bookings().filter(|b| b.is_overdue(now)).count()),
        ("millpool_plants_silent", api::plants_silent(state, now)),
        ("millpool_operator_token_seconds", operator_s as usize),
        ("millpool_request_ids", state.answers_len()),
        ("millpool_large_answer_bytes", state.large_answer_bytes()),
        ("millpool_memory_bytes", memory_bytes()),
        ("millpool_proposals_in_flight", proposals),
        ("millpool_proposals_in_flight_bytes", proposal_bytes),
        ("millpool_caller_bytes", core.held.most()),
        ("millpool_caller_turns", core.planner.turns.most()),
        ("millpool_watch_revisions", core.history.kept()),
        ("millpool_log_entries", status.last_log_index.saturating_sub(status.purged_index) as usize),
    ] {
        metrics::gauge!(name).set(value as f64);
    }
    for role in [Role::Buyer, Role::Member, Role::Agent, Role::Operator, Role::Auditor] {
        let name = format!("{role:?}").to_lowercase();
        metrics::gauge!("millpool_tokens_ending", "role" => name).set(tokens_ending(state, role, now) as f64);
    }
    // What is bounded, by the name of its meter, and how much of it there can be.
    for (of, limit) in [
        ("millpool_planner_queue", planner::QUEUE_MAX as u64),
        ("millpool_proposals_in_flight", limits::PROPOSALS_IN_FLIGHT_MAX as u64),
        ("millpool_proposals_in_flight_bytes", limits::PROPOSAL_BYTES_IN_FLIGHT_MAX as u64),
        ("millpool_caller_bytes", api::HELD_MAX as u64),
        ("millpool_caller_turns", planner::TURNS_MAX as u64),
        ("millpool_log_cache_bytes", limits::LOG_CACHE_BYTES_MAX as u64),
        ("millpool_webhook_backlog", millpool_alliance::notifications::NOTIFICATIONS_MAX as u64),
        ("millpool_bookings_open", BOOKINGS_OPEN_MAX as u64),
        ("millpool_bookings_over", BOOKINGS_OVER_MAX as u64),
        ("millpool_request_ids", ANSWERS_MAX as u64),
        ("millpool_large_answer_bytes", LARGE_BYTES_MAX as u64),
        ("millpool_watch_revisions", REVISIONS_KEPT as u64),
        ("millpool_snapshot_bytes", limits::SNAPSHOT_BYTES_MAX),
    ] {
        metrics::gauge!("millpool_limit", "of" => of).set(limit as f64);
    }
    today::meter(&state.as_of(core.clock.now_s()));
}

/// Keeps the gauge of free disk space up to date.
pub(crate) async fn watch_disk(folder: std::path::PathBuf) {
    loop {
        if let Ok(disk) = rustix::fs::statvfs(&folder) {
            metrics::gauge!("millpool_disk_free_ratio")
                .set(disk.f_bavail as f64 / disk.f_blocks.max(1) as f64);
        }
        tokio::time::sleep(std::time::Duration::from_secs(15)).await;
    }
}

/// Memory that this process has in use, bytes; 0 where the system does not tell it as Linux does.
fn memory_bytes() -> usize {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let resident = status.lines().find_map(|line| line.strip_prefix("VmRSS:")?.trim().strip_suffix(" kB"));
    resident.and_then(|kib| kib.parse().ok()).map_or(0, |kib: usize| kib * 1024)
}

/// Where meters are sent, if anywhere. Reads the collector's authority's certificate.
pub(crate) fn collector(config: &Config) -> Result<Option<Collector>, BadSetting> {
    let collector = config.otlp.as_ref().map(|otlp| otlp.collector().map_err(|e| BadSetting::otlp(otlp, e)));
    collector.transpose()
}

/// Begins to count, for the whole process. None the second time: several nodes in one process (tests do so) share the
/// first one's meters, and the first one's collector.
pub(crate) fn install(config: &Config) -> Result<Option<Shown>, BadSetting> {
    let source = || Source {
        service: "millpool-scheduler",
        version: env!("CARGO_PKG_VERSION"),
        namespace: Some(config.cluster_id.clone()),
        instance: config.node_id.to_string(),
    };
    let collector = collector(config)?.map(|collector| (collector, source()));
    let shown = millpool_metrics::install(METRICS, collector);
    // An alert on a counter's increase misses the first one unless the counter starts at zero.
    for name in [
        "millpool_log_reversions_total",
        "millpool_planner_overdue_total",
        "millpool_planner_panics_total",
        "millpool_solver_errors_total",
    ] {
        metrics::counter!(name).increment(0);
    }
    Ok(shown.inspect_err(|e| tracing::warn!("this node has no metrics of its own: {e}")).ok())
}
