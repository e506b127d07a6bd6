//! The rules of own work.

mod clock;
mod edits;
mod faults;
mod invariants;
mod legacy;
mod links;
mod machines;
mod orders;
mod overtime;
mod pieces;
mod progress;
mod purchases;
mod reconcile;
mod remedies;
mod reopening;
mod replacing;
mod reports;
mod retiming;
mod running;
mod statement;
mod tools;

pub(crate) use invariants::check;
pub(super) use machines::{PAST_S, default_shifts};

use crate::base::refusal::Refusal;
use millpool_messages::msg;

/// Names the order that a refusal concerns, and puts `path` before its field.
fn of_order(reference: &str, path: &str, refusal: Refusal) -> Refusal {
    let reference: String = millpool_messages::printable(reference).chars().take(100).collect();
    let message = msg!("own-order-refused", "order {reference}: {why}", reference, why = refusal.message);
    Refusal { message, field: format!("{path}.{}", refusal.field), ..refusal }
}
