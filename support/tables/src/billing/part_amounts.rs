//! The amounts that a part's statement line is made of.

use crate::write::bilingual;
use millpool_messages::msg;
use millpool_proto::v1::StatementPart;

/// A column of amounts.
#[derive(Clone, Copy, Debug)]
pub struct AmountColumn {
    /// Its heading in both languages.
    pub label: &'static str,
    /// A part's amount.
    pub fen: fn(&StatementPart) -> i64,
}

/// The columns that add up to all that a part has been billed, in this month and before.
pub(super) fn all() -> [AmountColumn; 7] {
    let column = |label, fen| AmountColumn { label, fen };
    [
        column(bilingual(msg!("label-billed-work", "Subtotal")), |part| part.work_fen),
        column(bilingual(msg!("label-billed-freight", "Freight")), |part| part.delivery_fen + part.trips_fen),
        column(bilingual(msg!("label-billed-one-off", "One-off costs")), |part| part.one_off_fen),
        column(bilingual(msg!("label-billed-overtime", "Overtime")), |part| part.overtime_fen),
        column(bilingual(msg!("label-billed-late-credit", "Late credit")), |part| part.late_credit_fen),
        column(bilingual(msg!("label-billed-adjustments", "Fees and credits")), |part| part.adjustments_fen),
        column(bilingual(msg!("label-billed-difference", "Difference")), |part| part.difference_fen),
    ]
}

/// The columns that some of these parts use. They add up to this month's amount.
pub fn used_by(parts: &[StatementPart]) -> Vec<AmountColumn> {
    let earlier = AmountColumn {
        label: bilingual(msg!("label-billed-less-earlier", "Less billed earlier")),
        fen: |part| -part.earlier_fen,
    };
    let is_used = |column: &AmountColumn| parts.iter().any(|part| (column.fen)(part) != 0);

    all().into_iter().chain([earlier]).filter(is_used).collect()
}
