//! Health checks over HTTP and gRPC, and of the disk.

mod disk;

use crate::api::Core;
use axum::extract::State as Shared;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use millpool_scheduler_service::checks::Check;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

/// How long a healthy node may take to reach a majority.
const HEALTH_WAIT: Duration = Duration::from_secs(2);
/// How often the gRPC health status is updated.
const HEALTH_EVERY: Duration = Duration::from_secs(1);

/// The check of the data folder's disk.
pub(crate) fn disk_check(folder: PathBuf) -> Arc<dyn Check> {
    Arc::new(disk::DiskCheck(folder))
}

/// Whether a majority confirms the leader now. Knowing a leader is not enough, because a partitioned node remembers its last one.
async fn is_healthy(core: &Core) -> bool {
    matches!(tokio::time::timeout(HEALTH_WAIT, core.consensus.linearize()).await, Ok(Ok(_)))
}

/// Clients that look at a node's health go elsewhere while it cannot serve.
pub(crate) async fn report(core: Core, health: tonic_health::server::HealthReporter) {
    let mut serving = false;
    loop {
        let status = match serving {
            true => tonic_health::ServingStatus::Serving,
            false => tonic_health::ServingStatus::NotServing,
        };
        metrics::gauge!("millpool_healthy").set(u8::from(serving));
        health.set_service_status("", status).await;
        health.set_service_status("millpool.v1.BookingService", status).await;
        while is_healthy(&core).await == serving {
            tokio::time::sleep(HEALTH_EVERY).await;
        }
        serving = !serving;
    }
}

/// `/health` on the metrics listener.
pub(crate) async fn detailed(Shared(core): Shared<Core>) -> (StatusCode, String) {
    let leadership = core.consensus.leadership();
    let leader = leadership.leader.map(|l| l.node_id);
    let code = if is_healthy(&core).await { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let text = format!(
        "{{\"node\":{},\"leader\":{},\"term\":{},\"revision\":{}}}\n",
        core.consensus.node_id(),
        leader.map_or("null".into(), |id| id.to_string()),
        leadership.term,
        core.consensus.revision()
    );
    (code, text)
}

/// `/health` on the web listener, which is public and so shows nothing else.
pub(crate) async fn brief(Shared(core): Shared<Core>) -> impl IntoResponse {
    let (code, text) = match is_healthy(&core).await {
        true => (StatusCode::OK, "ok\n"),
        false => (StatusCode::SERVICE_UNAVAILABLE, "unavailable\n"),
    };
    (code, [("cache-control", "no-store")], text)
}
