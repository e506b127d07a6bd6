//! Links between orders form no cycle, and no chain that is too long.

use crate::base::refusal::{Reason, Refusal};
use crate::own::order::LEVELS_MAX;
use crate::own::rows::Rows;
use millpool_messages::{List, msg};

/// Most orders that a refusal lists.
const NAMED_MAX: usize = 12;

pub(super) fn check(rows: &Rows) -> Result<(), Refusal> {
    let mut walk = Walk { rows, levels: vec![0; rows.rows.len()], path: Vec::new() };
    (0..rows.rows.len()).try_for_each(|order| walk.level(order).map(drop))
}

/// The rows that lead to the refusal of [`check`].
pub(super) fn faulty_path(rows: &Rows) -> Vec<usize> {
    let mut walk = Walk { rows, levels: vec![0; rows.rows.len()], path: Vec::new() };
    let is_faulty = (0..rows.rows.len()).any(|order| walk.level(order).is_err());
    if is_faulty { walk.path } else { Vec::new() }
}

struct Walk<'a> {
    rows: &'a Rows,
    /// By order: the length of its longest chain; 0 until it is known.
    levels: Vec<usize>,
    path: Vec<usize>,
}

impl Walk<'_> {
    fn level(&mut self, order: usize) -> Result<usize, Refusal> {
        let rows = self.rows;
        let reference = |order: &usize| &rows.rows[*order].record.order.reference;
        let refusal =
            |accepted| Refusal::of_field(Reason::InvalidField, "links", reference(&order), accepted);
        if let Some(start) = self.path.iter().position(|other| *other == order) {
            let cycle = self.path[start..].iter().take(NAMED_MAX).chain([&order]).map(reference);
            let orders = List::new(cycle, " -> ");
            return Err(refusal(msg!(
                "accepted-own-no-cycle",
                "links without a cycle; remove one of {orders}",
                orders
            )));
        }
        if self.path.len() + self.levels[order].max(1) > LEVELS_MAX {
            let (first, most) = (reference(&self.path[0]), LEVELS_MAX);
            let accepted = msg!(
                "accepted-own-levels",
                "chains of at most {most} orders; that of {first} is longer",
                most,
                first
            );
            return Err(refusal(accepted));
        }
        if self.levels[order] == 0 {
            self.path.push(order);
            let mut linked =
                rows.rows[order].record.waits_for.iter().filter_map(|number| rows.position(*number));
            self.levels[order] =
                1 + linked.try_fold(0, |deepest, other| self.level(other).map(|it| it.max(deepest)))?;
            self.path.pop();
        }
        Ok(self.levels[order])
    }
}
