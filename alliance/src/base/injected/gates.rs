//! Inverting one format or regime gate, to prove that a recorded log depends on it.

use std::cell::{Cell, RefCell};
use std::panic::Location;

/// The place in the source that asks.
pub type Gate = &'static Location<'static>;

thread_local! {
    static INVERTED: Cell<Option<Gate>> = const { Cell::new(None) };
    static ASKED: RefCell<Vec<Gate>> = const { RefCell::new(Vec::new()) };
}

/// Makes this gate, and no other, give the wrong answer on this thread.
pub fn invert_gate(gate: Option<Gate>) {
    INVERTED.set(gate);
}

/// The gates that this thread has asked since the last call.
pub fn take_asked_gates() -> Vec<Gate> {
    ASKED.take()
}

#[track_caller]
pub(crate) fn is_gate_inverted() -> bool {
    let gate = Location::caller();
    ASKED.with_borrow_mut(|asked| {
        if !asked.contains(&gate) {
            asked.push(gate);
        }
    });

    INVERTED.get() == Some(gate)
}
