//! A client's order as the planner takes it, and the notes on it.

use super::Core;
use super::booking::read_order;
use crate::planner::notes::{self, Note};
use crate::planner::open_time::needs_pauses;
use millpool_alliance::{Format, Order, Refusal};
use millpool_proto::v1;

/// The indices of the operations for which a request leaves the pause rule to the coordinator.
#[derive(Clone, Debug)]
pub(super) struct Automatic(Vec<usize>);

impl Automatic {
    pub(super) fn of(order: Option<&v1::Order>) -> Self {
        let route = order.into_iter().flat_map(|order| &order.route).enumerate();
        Automatic(route.filter(|(_, op)| op.pause() == v1::PauseRule::Automatic).map(|(k, _)| k).collect())
    }

    /// One note for each of them that pauses in `order`.
    pub(super) fn notes(&self, order: &Order) -> Vec<Note> {
        let pauses = |k: &&usize| order.route.get(**k).is_some_and(|op| op.between_pieces);
        self.0.iter().filter(pauses).map(|k| notes::pauses(*k)).collect()
    }
}

/// Reads an order, and decides on its automatic pause rules.
pub(super) fn read(core: &Core, order: Option<v1::Order>) -> Result<Order, Refusal> {
    let automatic = Automatic::of(order.as_ref());
    let mut order = read_order(core, order)?;
    if automatic.0.is_empty() {
        return Ok(order);
    }
    let state = core.applied().as_of(core.clock.now_s());
    // The planner refuses an invalid order, unless the request is a repeat of one that was valid.
    if state.format() < Format::V16 || order.check(state.now()).is_err() {
        return Ok(order);
    }
    for k in automatic.0 {
        let pauses = needs_pauses(&state, &order, k);
        (order.route[k].splittable, order.route[k].between_pieces) = (pauses, pauses);
    }
    Ok(order)
}

/// Notes on the wire.
pub(super) fn shown(notes: impl IntoIterator<Item = Note>) -> Vec<v1::Note> {
    notes.into_iter().map(|note| v1::Note { code: note.code.to_owned(), text: note.text }).collect()
}
