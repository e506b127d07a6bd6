//! `ResultsService`: the plan against first come, first served.

use super::Core;
use super::status::{failure, refused};
use crate::planner::Work;
use crate::planner::optimise::comparison::{Comparison, Measures};
use millpool_alliance::{Caller, Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::v1;
use std::time::{Duration, Instant};
use tonic::Status;

/// Planning time of one request.
const BUDGET: Duration = Duration::from_secs(10);

pub(super) async fn compare(
    core: Core,
    caller: Caller,
    _: v1::ComparePlanRequest,
) -> Result<v1::ComparePlanResponse, Status> {
    let view = core.read(None).await?;
    let at_s = core.clock.now_s();
    let state = view.state.0.as_of(at_s);

    let work = move || {
        let began = Instant::now();
        Comparison::of(&state, || began.elapsed() > BUDGET)
    };
    let compared = core.planner.turns.run(Work::Explanation, caller, work).await.map_err(failure)?;
    let comparison = compared.map_err(|error| {
        tracing::error!(%error, "the solver rejects a compared plan");
        Status::internal("the plans could not be compared; see the node's log")
    })?;
    let comparison = comparison.ok_or_else(too_large)?;

    Ok(v1::ComparePlanResponse {
        header: Some(core.header(view.revision)),
        at_s,
        orders: comparison.orders,
        planned: Some(message(comparison.planned)),
        first_come: Some(message(comparison.first_come)),
        orders_unplaced: comparison.orders_unplaced,
    })
}

fn too_large() -> Status {
    let message = msg!(
        "comparison-too-large",
        "the open orders could not be compared within 10 seconds; try again when the node is less busy"
    );
    refused(&Refusal::new(Reason::WrongStatus, message))
}

fn message(measures: Measures) -> v1::PlanMeasures {
    let Measures { orders_after_promise, orders_after_due, after_due_s, changeover_s, cost_fen, flow_s } =
        measures;
    v1::PlanMeasures { orders_after_promise, orders_after_due, after_due_s, changeover_s, cost_fen, flow_s }
}
