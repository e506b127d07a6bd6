//! Fault reports to the coordinator, for the plant's web page.
//!
//! The leader keeps the list in memory for 60 s, so it is sent after connecting, after each change, and periodically while it
//! is not empty. Reports run beside the event stream: a slow or failed one never delays or ends it.

use super::{Session, carry};
use millpool_agent_core::text::typed;
use millpool_proto::v1::shop_floor_service_client::ShopFloorServiceClient;
use millpool_proto::v1::{AgentFault, ReportAgentFaultsRequest};
use std::convert::Infallible;
use tokio::time::{Instant, sleep, timeout};
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::Channel;
use tonic::{Request, Status};

/// Checks for a change in each heartbeat interval: one a second by default.
const CHECKS_PER_HEARTBEAT: u32 = 5;
/// Heartbeat intervals between repetitions of an unchanged list: 20 s by default.
const HEARTBEATS_PER_REPEAT: u32 = 4;
/// The coordinator keeps this many faults.
const FAULTS_MAX: usize = 200;
/// The coordinator keeps this many characters of each text.
const TEXT_CHARS_MAX: usize = 500;

/// Reports faults over one connection.
pub(super) struct Reporter {
    client: ShopFloorServiceClient<Channel>,
    bearer: Option<MetadataValue<Ascii>>,
}

impl Reporter {
    pub(super) fn new(channel: Channel, bearer: Option<MetadataValue<Ascii>>) -> Self {
        Self { client: ShopFloorServiceClient::new(channel), bearer }
    }

    /// Runs until it is dropped with its connection.
    pub(super) async fn run(mut self, session: &Session) -> Infallible {
        let (plant, heartbeat) = (session.options.plant_id.as_str(), session.options.timing.heartbeat);
        let mut reported: Option<(Vec<AgentFault>, Instant)> = None;
        let mut is_failing = false;
        loop {
            let faults = present(session);
            let is_current = reported.as_ref().is_some_and(|(last, at)| {
                *last == faults && (faults.is_empty() || at.elapsed() < heartbeat * HEARTBEATS_PER_REPEAT)
            });
            if is_current {
                sleep(heartbeat / CHECKS_PER_HEARTBEAT).await;
                continue;
            }
            let sent_at = Instant::now();
            match self.send(session, faults.clone()).await {
                Ok(()) => {
                    (reported, is_failing) = (Some((faults, sent_at)), false);
                    sleep(heartbeat / CHECKS_PER_HEARTBEAT).await;
                }
                Err(status) => {
                    if !std::mem::replace(&mut is_failing, true) {
                        let (code, why) = (status.code(), status.message());
                        tracing::warn!(
                            plant,
                            ?code,
                            why,
                            "cannot report faults to the coordinator; retrying"
                        );
                    }
                    // A request that timed out may have been applied, so the coordinator's list is unknown.
                    reported = None;
                    sleep(heartbeat).await;
                }
            }
        }
    }

    async fn send(&mut self, session: &Session, faults: Vec<AgentFault>) -> Result<(), Box<Status>> {
        let plant_id = session.options.plant_id.clone();
        let mut request = Request::new(ReportAgentFaultsRequest { plant_id, faults });
        carry(&mut request, self.bearer.as_ref());
        let limit = session.options.timing.connect;
        match timeout(limit, self.client.report_agent_faults(request)).await {
            Ok(response) => response.map(drop).map_err(Box::new),
            Err(_) => Err(Box::new(Status::deadline_exceeded(format!("no response within {limit:?}")))),
        }
    }
}

/// The faults of the health report, within the coordinator's limits.
fn present(session: &Session) -> Vec<AgentFault> {
    let limited = |text: &str| -> String { text.chars().take(TEXT_CHARS_MAX).collect() };
    let faults = session.health.faults().into_iter().take(FAULTS_MAX);
    faults
        .map(|(machine_id, fault)| AgentFault {
            machine_id: machine_id.unwrap_or_default(),
            code: fault.code,
            typed_message: typed(&fault.message),
            typed_remedy: typed(&fault.remedy),
            message: limited(fault.message.english()),
            remedy: limited(fault.remedy.english()),
        })
        .collect()
}
