//! `OwnWorkService`. Changes are `drafts` in the leader's `registry`, each with a `preview`. Any node serves `orders`, the
//! `board` and the `load`. A `purchase` books a `pool_order`, and `catch_up` may make several. The caller's `scope` limits all of them.
//! An ERP's `sync` plans and commits in one call.

pub(super) mod board;
mod catch_up;
pub(super) mod delivery;
pub(super) mod drafts;
pub(super) mod load;
pub(super) mod orders;
mod pool_order;
mod preview;
pub(super) mod purchase;
mod registry;
mod scope;
pub(super) mod sync;
mod sync_rows;

pub(super) use registry::Registry;

use super::Core;
use super::status::{failure, refused};
use crate::planner::Work;
use millpool_alliance::{Caller, Refusal, State};
use millpool_proto::v1;
use tonic::Status;

const WEEK_S: i64 = 7 * 86_400;
/// A page or board ends with the item that takes it beyond this, so that it fits a gRPC client's usual 4 MiB.
const RESPONSE_BYTES_MAX: usize = 2 << 20;

/// Builds a response from the caller's view of the state, off the async runtime.
async fn respond<T: Send + 'static>(
    core: &Core,
    caller: Caller,
    consistency: Option<v1::Consistency>,
    build: impl FnOnce(&State, &Caller, Option<v1::Header>) -> Result<T, Refusal> + Send + 'static,
) -> Result<T, Status> {
    let view = core.read(consistency).await?;
    let (state, header) = (view.state.0.as_of(core.clock.now_s()), core.header(view.revision));
    let built =
        core.planner.turns.run(Work::Report, caller.clone(), move || build(&state, &caller, Some(header)));
    built.await.map_err(failure)?.map_err(|refusal| refused(&refusal))
}
