//! Repeat orders: a line without steps takes what it lacks from the buyer's part library.

use super::TableStep;
use super::grouping::Rows;
use crate::catalogue::Names;
use crate::columns::Field;
use crate::decision::{REFUSE, SKIP};
use crate::text::{excerpt, fold, unpadded};
use millpool_messages::msg;
use millpool_proto::v1::{LibraryPart, Operation, Order};
use std::collections::HashMap;

/// The parts by their number without the leading zeros that Excel drops.
pub(super) struct Library<'a>(HashMap<String, Vec<&'a LibraryPart>>);

/// A line's revision. It is empty if the rows have several, which are then versions of its route.
pub(super) fn revision(rows: &Rows) -> String {
    let mut texts =
        rows.records.iter().filter_map(|record| record.cell(Field::PartRevision)).map(|cell| &*cell.text);
    let first =
        texts.next().filter(|first| !rows.part.is_empty() && texts.all(|other| fold(other) == fold(first)));
    first.unwrap_or_default().chars().filter(|c| !c.is_control()).take(20).collect()
}

/// Whether neither the line nor the mapping gives a step.
fn lacks_route(rows: &Rows) -> bool {
    rows.steps.is_empty() && !rows.first().findings.constants.contains_key(&Field::Run)
}

impl<'a> Library<'a> {
    pub fn new(parts: &'a [LibraryPart]) -> Self {
        let mut by_number = HashMap::<String, Vec<&LibraryPart>>::new();
        parts.iter().for_each(|part| by_number.entry(unpadded(&part.number)).or_default().push(part));
        Self(by_number)
    }

    /// The revisions of the line's part. Without an exact match, the number must fit only one part.
    fn revisions(&self, rows: &Rows) -> Vec<&'a LibraryPart> {
        let mut parts = self.0.get(&unpadded(&rows.part)).cloned().unwrap_or_default();
        if parts.iter().filter(|part| part.is_latest).count() > 1 {
            parts.retain(|part| fold(&part.number) == fold(&rows.part));
        }
        parts
    }

    /// The order that a line repeats.
    pub fn repeated(&self, rows: &Rows) -> Option<&'a Order> {
        if !lacks_route(rows) {
            return None;
        }
        let wanted = unpadded(&revision(rows));
        let is_wanted = |part: &&LibraryPart| {
            if wanted.is_empty() { part.is_latest } else { unpadded(&part.revision) == wanted }
        };
        self.revisions(rows).into_iter().find(is_wanted)?.order.as_ref()
    }

    /// In a table of repeat orders, asks about the lines whose part or revision the library lacks, and skips them.
    pub fn skip_unknown(&self, lines: &mut [Rows]) {
        let has_repeats =
            lines.iter().any(|rows| !rows.skipped && lacks_route(rows) && !self.revisions(rows).is_empty());
        for rows in lines.iter_mut().filter(|rows| !rows.skipped && lacks_route(rows)) {
            let first = rows.first();
            let is_bare = !self.0.is_empty()
                && first.has_column(Field::Part)
                && first.source.header.first_of(&[Field::Material, Field::Process, Field::Run]).is_none();
            if !(has_repeats || is_bare) || self.repeated(rows).is_some() {
                continue;
            }
            rows.skipped = true;
            if rows.part.is_empty() {
                first.require(&[Field::Part]);
                continue;
            }
            let part = excerpt(format!("{} {}", rows.part, revision(rows)).trim());
            let question = msg!(
                "table-ask-unknown-part",
                "your part library has no '{part}'; correct the number or revision, add its steps, or skip its orders",
                part
            );
            if first.ask(&format!("no-routing: {part}"), &[Field::Part], &[REFUSE, SKIP], question) == SKIP {
                first.note(msg!("table-no-routing-skipped", "orders without a routing are skipped"));
            }
        }
    }
}

/// Completes the head of a line's order from the order that it repeats.
pub(super) fn complete(rows: &Rows, order: &mut Order, known: &Order) {
    rows.first().note(msg!(
        "table-from-library",
        "the route, the files, and any missing stock, contact, address or note come from the part library"
    ));
    let (details, old) = (order.details.get_or_insert_default(), known.details.clone().unwrap_or_default());
    if order.size.is_none() {
        (order.size, details.diameter_mm) = (known.size, old.diameter_mm);
    }
    (details.part, details.part_revision, details.drawings) = (old.part, old.part_revision, old.drawings);
    for (new, old) in [
        (&mut order.material, known.material.clone()),
        (&mut details.contact_name, old.contact_name),
        (&mut details.contact_phone, old.contact_phone),
        (&mut details.delivery_address, old.delivery_address),
        (&mut details.note, old.note),
    ] {
        if new.is_empty() {
            *new = old;
        }
    }
    order.excluded_plants.extend_from_slice(&known.excluded_plants);
    order.supplies = known.supplies;
    copy_route(order, known);
}

/// Copies a route with what belongs to it.
pub(crate) fn copy_route(to: &mut Order, from: &Order) {
    to.route.clone_from(&from.route);
    to.options.clone_from(&from.options);
    (to.wait_before_s, to.outside_step_before) = (from.wait_before_s, from.outside_step_before.clone());
}

/// A repeated route as the preview shows it.
pub(super) fn steps(order: &Order, row: u32, classes: &Names) -> Vec<TableStep> {
    let outside = |name: &str, wait_s: u32| {
        let (name, class_id) = (name.to_owned(), String::new());
        (wait_s > 0).then_some(TableStep {
            row,
            name,
            class_id,
            setup_s: 0,
            run_ms_per_piece: 0,
            run_s_per_lot: 0,
            wait_s,
            total_s: 0,
        })
    };
    let mut steps = Vec::from_iter(outside(&order.outside_step_before, order.wait_before_s));
    for step in &order.route {
        let &Operation { setup_s, run_s_per_lot, .. } = step;
        let class_id = classes.class_id(step.class(), &step.class_name).to_owned();
        let run_ms_per_piece = if step.run_ms_per_piece > 0 {
            step.run_ms_per_piece
        } else {
            step.run_s_per_piece.saturating_mul(1000)
        };
        let total_s = u64::from(setup_s)
            + u64::from(run_s_per_lot)
            + (u64::from(run_ms_per_piece) * u64::from(order.quantity)).div_ceil(1000);
        steps.push(TableStep {
            row,
            name: String::new(),
            class_id,
            setup_s,
            run_ms_per_piece,
            run_s_per_lot,
            wait_s: 0,
            total_s,
        });
        steps.extend(outside(&step.outside_step, step.wait_s));
    }
    steps
}
