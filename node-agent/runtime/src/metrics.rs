//! Metric definitions for `/metrics` and OTLP. A test checks this table against the code.

use metrics::Unit;
use millpool_agent_core::outbox::Outbox;
use millpool_metrics::Kind::{Counter, Gauge, Histogram};
use millpool_metrics::otlp::{Collector, Source};
use millpool_metrics::{Again, Metric, Shown};

/// Every metric: name, kind, unit and help text (which names its labels).
pub const METRICS: &[Metric] = &[
    ("millpool_agent_connected", Gauge, Unit::Count, "1 while connected to a coordinator, else 0, by plant"),
    (
        "millpool_agent_disconnects_total",
        Counter,
        Unit::Count,
        "Coordinator connections that ended or failed, by plant",
    ),
    (
        "millpool_agent_events_sent_total",
        Counter,
        Unit::Count,
        "Events sent, including retransmissions, by plant",
    ),
    (
        "millpool_agent_events_refused_total",
        Counter,
        Unit::Count,
        "Events that the coordinator rejected, by plant",
    ),
    (
        "millpool_agent_append_to_send_seconds",
        Histogram,
        Unit::Seconds,
        "Time from appending an event to the outbox until it is sent, by plant",
    ),
    (
        "millpool_agent_outbox_depth_events",
        Gauge,
        Unit::Count,
        "Events that the coordinator has not acknowledged, by plant",
    ),
    ("millpool_agent_outbox_bytes", Gauge, Unit::Bytes, "Size of the outbox on disk, by plant"),
    ("millpool_agent_dispatch_revision", Gauge, Unit::Count, "Revision of the dispatch list, by plant"),
    (
        "millpool_agent_clock_ahead_ms",
        Gauge,
        Unit::Milliseconds,
        "How far the agent's clock is ahead of the coordinator's, by plant",
    ),
    (
        "millpool_agent_audit_inconsistent",
        Gauge,
        Unit::Count,
        "1 if the audit log has contradicted a kept checkpoint, else 0, by plant",
    ),
    (
        "millpool_agent_audit_records",
        Gauge,
        Unit::Count,
        "Records under the newest kept audit checkpoint, by plant",
    ),
    ("millpool_agent_audit_forks", Gauge, Unit::Count, "Restores that the audit log declares, by plant"),
    ("millpool_agent_observations_total", Counter, Unit::Count, "Observations read, by machine"),
    ("millpool_agent_evidence_gaps_total", Counter, Unit::Count, "Gaps in a machine's data, by machine"),
    ("millpool_agent_adapter_troubles_total", Counter, Unit::Count, "Failures to read a machine, by machine"),
    ("millpool_agent_machine_load_percent", Gauge, Unit::Percent, "Spindle load, by machine"),
    (
        "millpool_agent_capability_changes_total",
        Counter,
        Unit::Count,
        "Times that a machine reconnected with different capabilities, by machine",
    ),
    (
        "millpool_agent_server_clock_ahead_ms",
        Gauge,
        Unit::Milliseconds,
        "How far an OPC UA server's clock is ahead of the agent's, by url",
    ),
    ("millpool_agent_remote_commands_total", Counter, Unit::Count, "Completed remote commands, by verdict"),
    (
        "millpool_agent_remote_refused_total",
        Counter,
        Unit::Count,
        "Remote commands that failed the admission checks, by reason (label why)",
    ),
    (
        "millpool_agent_programs_total",
        Counter,
        Unit::Count,
        "Remotely supplied programs, by outcome (label what): quarantined, wrong hash, released, discarded",
    ),
    ("millpool_agent_samples_kept_total", Counter, Unit::Count, "Raw samples written, by plant"),
    (
        "millpool_agent_samples_dropped_total",
        Counter,
        Unit::Count,
        "Raw samples dropped, by plant and reason (label why)",
    ),
    ("millpool_agent_samples_troubles_total", Counter, Unit::Count, "Sample store failures, by plant"),
    ("millpool_agent_samples_bytes", Gauge, Unit::Bytes, "Size of the raw samples on disk, by plant"),
    ("millpool_agent_samples_days", Gauge, Unit::Count, "Days with stored raw samples, by plant"),
    (
        "millpool_agent_samples_working",
        Gauge,
        Unit::Count,
        "1 while the sample store accepts writes, else 0, by plant",
    ),
    ("millpool_agent_rebirths_asked_total", Counter, Unit::Count, "Sparkplug rebirth requests, by edge node"),
    (
        "millpool_agent_mqtt_ignored_total",
        Counter,
        Unit::Count,
        "MQTT messages ignored, by broker and reason (label why)",
    ),
    (
        "millpool_agent_publishing",
        Gauge,
        Unit::Count,
        "1 while connected to the broker that the plant publishes to, else 0, by plant",
    ),
    ("millpool_agent_published_total", Counter, Unit::Count, "Messages published, by plant and kind"),
    (
        "millpool_agent_publish_commands_ignored_total",
        Counter,
        Unit::Count,
        "Ignored commands to the published edge node, by plant",
    ),
];

/// One plant, as the page sees it.
#[derive(Clone)]
pub struct Plant {
    /// Its health report.
    pub health: millpool_agent_core::health::Health,
    /// Its outbox.
    pub outbox: Outbox,
}

/// Installs the process-wide recorder. A second call fails.
pub fn install(collector: Option<Collector>, plants: &[Plant]) -> Result<Shown, Again> {
    // No two processes run one plant's agent, so that the first names the process.
    let first = plants.first().map(|plant| plant.health.report());
    let instance = first.map(|report| format!("{}/{}", report.plant_id, report.agent_id)).unwrap_or_default();
    let source = Source {
        service: "millpool-node-agent",
        version: env!("CARGO_PKG_VERSION"),
        namespace: None,
        instance,
    };
    millpool_metrics::install(METRICS, collector.map(|collector| (collector, source)))
}

/// Updates the gauges that are cheaper to compute per scrape than per change.
pub(crate) fn gauges(plants: &[Plant]) {
    for plant in plants {
        let (report, outbox) = (plant.health.report(), plant.outbox.status().borrow().clone());
        for (name, value) in [
            ("millpool_agent_outbox_depth_events", outbox.last_seq - outbox.acked_seq),
            ("millpool_agent_outbox_bytes", outbox.bytes),
            ("millpool_agent_dispatch_revision", report.dispatch_revision),
        ] {
            metrics::gauge!(name, "plant" => report.plant_id.clone()).set(value as f64);
        }
    }
}
