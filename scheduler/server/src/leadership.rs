//! When a node's background work may write to the log.

use crate::api::Core;
use crate::replica::Replica;

/// Whether this node leads and takes every write. During an upgrade, a leader takes only reports until it has
/// raised the format.
pub(crate) fn takes_writes(core: &Core) -> bool {
    let is_upgraded = |Replica(state, reads): &Replica| state.format() == *reads;

    core.consensus.leadership().is_ready && core.consensus.with_view(|view| is_upgraded(&view.state))
}
