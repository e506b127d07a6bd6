//! Metrics and health over HTTP: `/metrics` for Prometheus, `/health` as JSON.
//!
//! `/health` returns 200 while every plant is connected and can store events and dispatch lists, and otherwise 503 with the
//! same body. A lost connection deserves an alert even though the plant keeps working.

mod connections;

use crate::metrics;
use crate::metrics::Plant;
use axum::Router;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::get;
use connections::Limited;
use futures::future::BoxFuture;
use millpool_agent_core::health::{Line, Report};
use millpool_metrics::PrometheusHandle;
use serde::Serialize;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

/// An append that has waited for this long, s, is stuck: the disk hangs, or cannot keep up.
const WAITING_S_MAX: u64 = 15;

/// The health document.
#[derive(Debug, Serialize)]
pub struct Page {
    /// Whether every plant is connected, and its disk takes events and dispatch lists.
    pub well: bool,
    /// The agent's version.
    pub version: &'static str,
    /// Plant time now, ms since the Unix epoch.
    pub plant_clock_ms: i64,
    /// The plants.
    pub plants: Vec<PlantPage>,
}

/// One plant in the health document.
#[derive(Debug, Serialize)]
pub struct PlantPage {
    /// Its health report.
    #[serde(flatten)]
    pub report: Report,
    /// Its outbox.
    pub outbox: OutboxPage,
}

/// An outbox in the health document.
#[derive(Debug, Default, Serialize)]
pub struct OutboxPage {
    /// Its identity.
    pub id: String,
    /// Highest number given.
    pub last_seq: u64,
    /// Highest number applied.
    pub applied_seq: u64,
    /// Events not yet applied.
    pub depth: u64,
    /// Size on disk.
    pub bytes: u64,
    /// Appends that wait because it is full.
    pub waiting: u64,
    /// For how long the oldest append has waited, for its turn, the disk or room, s.
    pub waiting_s: u64,
    /// Why it has stopped, if it has.
    pub failed: Option<String>,
}

struct Shared {
    plants: Vec<Plant>,
    clock: millpool_agent_core::clock::Clock,
    prometheus: PrometheusHandle,
}

/// Binds and serves until `stop`.
pub async fn serve(
    listen: SocketAddr,
    plants: Vec<Plant>,
    clock: millpool_agent_core::clock::Clock,
    prometheus: PrometheusHandle,
    stop: CancellationToken,
) -> std::io::Result<BoxFuture<'static, std::io::Result<()>>> {
    let listener = TcpListener::bind(listen).await?;
    let shared = Arc::new(Shared { plants, clock, prometheus });
    let router =
        Router::new().route("/health", get(health)).route("/metrics", get(metrics)).with_state(shared);
    let serving = axum::serve(Limited::new(listener), router).with_graceful_shutdown(stop.cancelled_owned());
    Ok(Box::pin(async move { serving.await }))
}

async fn health(State(shared): State<Arc<Shared>>) -> impl IntoResponse {
    let page = page(&shared);
    let status = if page.well { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let body = serde_json::to_vec_pretty(&page).unwrap_or_default();
    (status, [(header::CONTENT_TYPE, "application/json")], body)
}

async fn metrics(State(shared): State<Arc<Shared>>) -> impl IntoResponse {
    metrics::gauges(&shared.plants);
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], shared.prometheus.render())
}

fn page(shared: &Shared) -> Page {
    let plants: Vec<_> = shared.plants.iter().map(plant_page).collect();
    Page {
        well: plants.iter().all(is_well),
        version: env!("CARGO_PKG_VERSION"),
        plant_clock_ms: shared.clock.now_ms(),
        plants,
    }
}

fn is_well(PlantPage { report, outbox }: &PlantPage) -> bool {
    matches!(report.line, Line::Connected { .. })
        && report.dispatch_trouble.is_none()
        && outbox.failed.is_none()
        && outbox.waiting == 0
        && outbox.waiting_s < WAITING_S_MAX
}

fn plant_page(plant: &Plant) -> PlantPage {
    let status = plant.outbox.status().borrow().clone();
    let outbox = OutboxPage {
        id: status.outbox_id,
        last_seq: status.last_seq,
        applied_seq: status.acked_seq,
        depth: status.last_seq - status.acked_seq,
        bytes: status.bytes,
        waiting: status.waiting,
        waiting_s: plant.outbox.waiting_since().map_or(0, |since| since.elapsed().as_secs()),
        failed: status.failed,
    };
    PlantPage { report: plant.health.report(), outbox }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plant_is_well_while_its_line_is_up_and_its_disk_takes_events_and_lists() {
        let well = || {
            let line = Line::Connected { to: String::new(), cluster_id: String::new(), since_ms: 0 };
            PlantPage { report: Report { line, ..Report::default() }, outbox: OutboxPage::default() }
        };
        assert!(is_well(&well()));
        let troubles: [fn(&mut PlantPage); 5] = [
            |plant| plant.report.line = Line::Starting,
            |plant| plant.report.dispatch_trouble = Some("no space left".to_owned()),
            |plant| plant.outbox.failed = Some("no space left".to_owned()),
            |plant| plant.outbox.waiting = 1,
            |plant| plant.outbox.waiting_s = WAITING_S_MAX,
        ];
        for (at, inject) in troubles.iter().enumerate() {
            let mut plant = well();
            inject(&mut plant);
            assert!(!is_well(&plant), "trouble {at}");
        }
    }
}
