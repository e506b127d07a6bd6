//! Recording a plant's first download of a drawing on the leader.

use super::Core;
use super::status::{failure, refused};
use crate::wire::Mapped as _;
use millpool_alliance::fulfilment::{Act, Action};
use millpool_alliance::{Caller, Command};
use millpool_proto::state::v1 as stored;
use tonic::Status;

/// The forwarded call that records who opens a drawing.
pub(super) const NOTE_READER: &str = "/millpool.state.v1.Internal/NoteReader";

pub(super) async fn note_reader(core: Core, caller: Caller, act: stored::Act) -> Result<(), Status> {
    let act = Act { action: Action::OpenDrawing, ..Act::read(act).map_err(|r| refused(&r))? };
    core.planner.execute(caller, None, Command::act(act)).await.map(drop).map_err(failure)
}
