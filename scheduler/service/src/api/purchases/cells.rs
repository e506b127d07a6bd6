//! The orders to plan for a purchase: one for each row and quantity.

use super::rows::{Answer, Row};
use crate::api::order;
use crate::api::quotations::pricing::Cell;
use crate::api::quotations::purchase::Purchase;
use crate::api::quotations::row_enquiries::quantities;
use millpool_alliance::{Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::v1;

/// A cell's line is the index of its row. A row with neither an answer nor times has none.
pub(super) fn of_rows(purchase: &Purchase, rows: &[Row<'_>], answers: &[Option<Answer>]) -> Vec<Cell> {
    let mut cells = Vec::new();
    for (line, (row, answer)) in rows.iter().zip(answers).enumerate() {
        match answer {
            Some(answer) => cells.extend(answered_cells(line, row, answer)),
            None if row.has_times() => cells.extend(timed_cells(line, row, &purchase.head.drawings)),
            None => {}
        }
    }
    cells
}

/// The quantities that the chosen plant has answered for.
fn answered_cells(line: usize, row: &Row<'_>, chosen: &Answer) -> Vec<Cell> {
    let mut cells = Vec::new();
    for quantity in quantities(row.saved) {
        let Some(answer) = row.answers(quantity).into_iter().find(|it| it.plant == chosen.plant) else {
            continue;
        };
        let is_chosen = quantity == row.order.quantity;

        let mut cell = Cell::new(line, answer.order.clone(), row.saved.objective, is_chosen);
        cell.price.order = (!is_chosen).then_some(answer.order);
        cells.push(cell);
    }
    cells
}

fn timed_cells(line: usize, row: &Row<'_>, uploaded: &[v1::Drawing]) -> Vec<Cell> {
    let mut files = row.order.details.iter().flat_map(|details| &details.drawings);
    let missing = files.find(|file| !uploaded.contains(file)).map(not_uploaded);

    let mut cells = Vec::new();
    for quantity in quantities(row.saved) {
        let is_chosen = quantity == row.order.quantity;
        let mut cell =
            Cell::new(line, v1::Order { quantity, ..row.order.clone() }, row.saved.objective, is_chosen);
        cell.option_to_keep = row.saved.chosen_option.clone().filter(|_| is_chosen);
        cell.price.refusal.clone_from(&missing);
        cells.push(cell);
    }
    cells
}

fn not_uploaded(file: &v1::Drawing) -> v1::OrderRefusal {
    let accepted =
        msg!("accepted-purchase-file", "a file that you have uploaded; remove it and attach it again");
    order::shown_refusal(&Refusal::of_field(
        Reason::InvalidField,
        "order.details.drawings",
        &file.name,
        accepted,
    ))
}
