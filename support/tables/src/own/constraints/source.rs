//! The row that states a step's constraint: its own, its routing's or its order's.

use crate::cell::Record;
use crate::columns::{Field, Field as F};
use crate::orders::grouping::STEP;
use crate::own::fleet::is_unassigned;
use crate::own::lines::Line;
use crate::own::steps::Alternative;
use crate::sheet::Cell;
use crate::words::is_one_of;

/// The rows of one step on a machine.
pub(super) struct StepRows<'a, 'b> {
    pub line: &'b Line<'a>,
    /// Never empty.
    pub alternatives: &'b [Alternative<'a>],
    /// The steps on machines before it.
    pub earlier: &'b [&'b Alternative<'a>],
}

impl<'a> StepRows<'a, '_> {
    /// The step's row with this field, or else its order's.
    pub fn row_with(&self, field: Field) -> Option<&'a Record<'a>> {
        self.step_row_with(field).or_else(|| self.order_row_with(field))
    }

    pub fn step_row_with(&self, field: Field) -> Option<&'a Record<'a>> {
        self.alternatives.iter().find_map(|alternative| alternative.row_with(&[field]))
    }

    /// The order's row, if it states a field once for the whole route.
    pub fn order_row_with(&self, field: Field) -> Option<&'a Record<'a>> {
        let order = Some(self.line.rows.first()).filter(|order| order.has(field))?;
        let header = &order.source.header;
        let column = header.column(field)?;

        let is_before_steps =
            STEP.iter().filter_map(|field| header.column(*field)).all(|step| column.index < step.index);
        let leaves_it_to_order = |step: &&Record| {
            !step.has_column(field)
                || (is_before_steps && !step.has(F::Quantity) && step.raw(field).is_none())
        };

        self.line.rows.steps.iter().any(leaves_it_to_order).then_some(order)
    }
}

/// Whether a text stands where a family or resource would, and names none.
pub(super) fn names_nothing(text: &str) -> bool {
    const NOTHING: &str =
        "0 否 无需 不需要 不用 没有 通用 通用夹具 通用工装 任意 no na nil null any standard";

    Cell::new(0, text).is_placeholder() || is_unassigned(text) || is_one_of(text, NOTHING)
}
