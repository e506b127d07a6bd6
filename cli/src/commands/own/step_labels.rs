//! How a step is labelled in output.

use millpool_proto::v1::{OwnOrder, OwnStep};
use millpool_tables::export::step_name;

/// The label of the step at an index.
pub(super) fn label_in(order: &OwnOrder, index: u32) -> String {
    let step = order.steps.get(index as usize).cloned().unwrap_or_default();
    format!("{} {}", number(&step, index), step_name(&step)).trim_end().to_owned()
}

pub(super) fn number(step: &OwnStep, index: u32) -> String {
    if step.number.is_empty() { (index + 1).to_string() } else { step.number.clone() }
}
