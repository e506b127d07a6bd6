//! `InsightService.ExportInstance`: the live scheduling problem, streamed in parts.

use super::Core;
use super::status::failure;
use super::stream::{self, Answers};
use crate::planner::Work;
use crate::planner::optimise::Export;
use bytes::Bytes;
use millpool_alliance::command::Caller;
use millpool_proto::v1::{ExportInstanceRequest, ExportInstanceResponse, InstanceSummary};
use tonic::Status;

/// Bytes of a file in one message.
const PART_BYTES: usize = 256 << 10;

pub(super) async fn export(
    core: Core,
    caller: Caller,
    _request: ExportInstanceRequest,
) -> Result<Answers<ExportInstanceResponse>, Status> {
    let view = core.read(None).await?;
    let (header, state) = (core.header(view.revision), view.state.0.as_of(core.clock.now_s()));
    let (writer, answers) = stream::channel(core.held.of(&caller));
    // The stream opens first, because a large export takes longer to build than a client waits for that.
    tokio::spawn(async move {
        let export = match core.planner.turns.run(Work::Report, caller, move || Export::of(&state)).await {
            Ok(export) => export,
            Err(error) => return writer.end(failure(error)),
        };
        let summary = InstanceSummary {
            header: Some(header),
            origin_s: export.origin_s,
            operations: export.operations as u32,
            movable: export.movable as u32,
            cost_fen: export.cost_fen,
            overdue_fen: export.overdue_fen,
        };
        let empty = ExportInstanceResponse::default;
        let messages = parts(export.instance)
            .map(|instance_part| ExportInstanceResponse { instance_part, ..empty() })
            .chain(parts(export.plan).map(|plan_part| ExportInstanceResponse { plan_part, ..empty() }))
            .chain([ExportInstanceResponse { summary: Some(summary), ..empty() }]);
        for message in messages {
            if writer.send(message, 0).await.is_err() {
                return;
            }
        }
    });
    Ok(answers)
}

fn parts(file: String) -> impl Iterator<Item = Bytes> {
    let mut rest = Bytes::from(file);
    std::iter::from_fn(move || (!rest.is_empty()).then(|| rest.split_to(rest.len().min(PART_BYTES))))
}
