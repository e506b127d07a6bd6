//! Adding and replacing own orders.

use super::of_order;
use super::orders::{Editor, already_bought, unknown_order};
use super::progress::{Carried, Carrier, has_other_progress};
use super::reopening;
use crate::base::encoding::bytes_of;
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Refusal, within};
use crate::own::book::{Purchase, Record};
use crate::own::edit::PART_BYTES_MAX;
use crate::own::merge;
use crate::own::order::{OwnOrder, Stated};
use crate::own::plan::{Outlook, Stage};
use crate::own::rows::Row;
use crate::own::sub_lots::Origin;
use std::collections::BTreeMap;
use std::sync::Arc;

/// By order: where its steps were before the change.
type Origins = BTreeMap<u32, Vec<Origin>>;

impl Editor<'_> {
    pub(super) fn put_orders(&mut self) -> Result<(), Refusal> {
        let is_new_export = self.change.is_import && self.is_new_export();
        let mut origins = Origins::new();
        for (i, order) in self.change.orders.iter().enumerate() {
            self.put(order, is_new_export, &mut origins)
                .map_err(|why| of_order(&order.reference, &format!("change.orders[{i}]"), why))?;
        }

        if self.state.has(Feature::OwnImportsMerge) {
            self.keep_turns(&origins);
            self.stop_held_orders();
        }
        Ok(())
    }

    /// Tries each order, and returns the refusals by index.
    pub(super) fn try_orders(&mut self) -> BTreeMap<usize, Refusal> {
        let is_new_export = self.change.is_import && self.is_new_export();
        let mut origins = Origins::new();

        let orders = self.change.orders.iter().enumerate();
        orders
            .filter_map(|(i, order)| Some((i, self.put(order, is_new_export, &mut origins).err()?)))
            .collect()
    }

    fn is_merging(&self) -> bool {
        self.change.is_import && self.state.has(Feature::OwnImportsMerge)
    }

    /// News of one order may be a correction in the same file.
    fn is_new_export(&self) -> bool {
        let known = |reference: &str| {
            Some(&self.rows.rows[self.rows.position(*self.numbers.get(reference)?)?].record)
                .filter(|it| it.closed_at == 0)
        };
        let advanced =
            self.change.orders.iter().filter(|order| {
                known(&order.reference).is_some_and(|old| has_other_progress(order, &old.order))
            });

        advanced.count() + self.change.finish.iter().filter_map(|reference| known(reference)).count() > 1
    }

    /// A step keeps its turn when its index in the route changes.
    fn keep_turns(&mut self, origins: &Origins) {
        self.rows.sequence.retain_mut(|(number, k)| {
            let Some(origins) = origins.get(number) else { return true };
            origins.iter().position(|origin| origin.step == Some(*k)).map(|new| *k = new).is_some()
        });
    }

    fn put(
        &mut self,
        order: &OwnOrder,
        is_new_export: bool,
        all_origins: &mut Origins,
    ) -> Result<(), Refusal> {
        let number = self.numbers[order.reference.as_str()];
        let position = self.rows.position(number);
        let known = position.map(|at| &self.rows.rows[at]);
        let is_assumed = self.book.assumes_progress(&order.plant);
        let reopened =
            known.filter(|_| self.is_merging()).and_then(|row| reopening::reopened(row, order, is_assumed));
        let old = known.filter(|row| row.record.closed_at == 0).or(reopened.as_ref());
        let mut order = self.checked(order, old)?;

        // An order that was marked as complete starts afresh, unless an export merely has not caught up with a person.
        let is_stale = |old: &Record| {
            old.closed_at != 0 && old.last_export().is_some_and(|it| !self.is_new_lot(&order, it))
        };
        if self.change.is_import && known.is_some_and(|row| is_stale(&row.record)) {
            return Ok(());
        }

        let mut exported = self.merge(&mut order, old.map(|old| &*old.record));
        let waits_for = self.resolve_links(&mut order, old)?;
        let purchase = old.and_then(|old| old.record.purchase);
        if let Some((old, bought)) = old.zip(purchase) {
            if let Some(exported) = exported.as_mut().filter(|_| self.is_merging()) {
                keep_bought_quantity(&mut order, exported, &old.record);
            }
            self.keep_bought_route(&mut order, &old.record.order, bought)?;
        }

        let imported = exported.as_ref().filter(|_| self.is_merging());
        let added = imported.map_or(0, |it| order.quantity.saturating_sub(it.quantity));
        let Carried { route, origins, imported_at } = self.carry(&mut order, old, is_new_export, added)?;
        let bytes = bytes_of(&order);
        within("request (bytes)", bytes as i64, 0, PART_BYTES_MAX as i64)?;

        let record = Arc::new(Record {
            number,
            exported: exported.filter(|it| **it != order),
            order: Arc::new(order),
            waits_for,
            imported_at,
            closed_at: 0,
            purchase,
            bytes: bytes as u32,
            sub_lot: None,
            intent: None,
            is_merged: self.is_merging() || old.is_some_and(|old| old.record.is_merged),
            is_synced: match self.change.is_import {
                true => self.change.is_sync,
                false => old.is_some_and(|old| old.record.is_synced),
            },
        });
        let mut row = Row { record, route, outlook: Outlook::default() };
        if let Some(old) = old.filter(|_| self.change.is_import) {
            self.leave_removed_machines(&mut row, old, &origins);
        }

        if reopened.is_some() {
            self.rows.rows.retain(|row| row.record.sub_lot.is_none_or(|of| of.number != number));
        }
        match position {
            Some(at) => {
                let old = std::mem::replace(&mut self.rows.rows[at], row);
                self.rows.carry_sub_lots(at, reopened.as_ref().unwrap_or(&old), &origins, self.stated_at);
                all_origins.insert(number, origins);
            }
            None => self.rows.rows.push(row),
        }
        Ok(())
    }

    /// Whether an export uses a finished order's reference again.
    fn is_new_lot(&self, listed: &OwnOrder, last: &OwnOrder) -> bool {
        let mut stated = listed.steps.iter().filter_map(|step| step.progress.as_ref());
        let has_progress =
            stated.any(|it| it.is_running || it.is_done || it.pieces_done > 0 || it.pieces_scrapped > 0);

        listed.quantity != last.quantity || self.is_merging() && listed.due != last.due && !has_progress
    }

    /// A valid copy, with the ids of its machines.
    fn checked(&self, order: &OwnOrder, old: Option<&Row>) -> Result<OwnOrder, Refusal> {
        // A finished step needs no time, and an edit does not repeat that it is finished.
        let mut stated = order.clone();
        if let Some(old) = old.filter(|_| self.state.has(Feature::OwnImportsMerge)) {
            for (step, k) in
                stated.steps.iter_mut().zip(merge::matching(&order.steps, &old.record.order.steps))
            {
                if k.is_some_and(|k| old.route[k].stage == Stage::Done) {
                    step.progress.get_or_insert(Stated { is_done: true, ..Stated::default() });
                }
            }
        }
        stated.check(self.state.now)?;

        let mut order = order.clone();
        for (k, step) in order.steps.iter_mut().enumerate() {
            step.choices.iter_mut().try_for_each(|choice| self.names.resolve(&order.plant, k, choice))?;
        }
        Ok(order)
    }

    /// Keeps the planner's values in an imported order, and returns the export that the next import is compared with.
    fn merge(&self, order: &mut OwnOrder, old: Option<&Record>) -> Option<Arc<OwnOrder>> {
        let merging = old.filter(|_| self.state.has(Feature::OwnImportsMerge));
        let Some(old) = merging.filter(|_| self.change.is_import) else {
            merge::complete(order, old.map(|old| &*old.order));
            return merging?.last_export().cloned();
        };

        let last = old.exported.as_ref().unwrap_or(&old.order);
        let base = if old.is_merged { last.clone() } else { Arc::new(merge::required_part(last)) };
        merge::complete(order, Some(&base));

        let merged = merge::order(&base, &old.order, order);
        Some(Arc::new(std::mem::replace(order, merged)))
    }

    /// The other system often reroutes a bought order, which must not stop the daily import.
    fn keep_bought_route(
        &self,
        order: &mut OwnOrder,
        was: &OwnOrder,
        bought: Purchase,
    ) -> Result<(), Refusal> {
        let is_rerouted =
            order.steps.iter().map(|step| &step.name).ne(was.steps.iter().map(|step| &step.name));
        let keeps_route = self.is_merging() || self.change.is_import && order.quantity == was.quantity;
        if order.quantity > was.quantity || is_rerouted && !keeps_route {
            return Err(already_bought(bought));
        }
        if !is_rerouted {
            return Ok(());
        }

        let stated = std::mem::replace(&mut order.steps, was.steps.clone());
        for step in order.steps.iter_mut().filter(|_| self.state.has(Feature::OwnImportsMerge)) {
            step.progress = stated.iter().find(|it| it.name == step.name).and_then(|it| it.progress.clone());
        }
        Ok(())
    }

    fn carry(
        &self,
        order: &mut OwnOrder,
        old: Option<&Row>,
        is_new_export: bool,
        added: u32,
    ) -> Result<Carried, Refusal> {
        let carrier = Carrier {
            names: &self.names,
            rows: &self.rows,
            at: self.stated_at,
            is_import: self.change.is_import,
            added,
            is_new_export,
            is_assumed: self.book.assumes_progress(&order.plant),
            follows_pieces: self.state.follows_own_pieces(),
        };
        if self.state.has(Feature::OwnImportsMerge) {
            carrier.carry(order, old)
        } else {
            self.state.assert_replay();
            carrier.carry_in_format_18(order, old)
        }
    }

    /// A step whose machines the export has changed leaves the machine that it was pinned to or ran on.
    fn leave_removed_machines(&self, row: &mut Row, old: &Row, origins: &[Origin]) {
        let order = &row.record.order;

        for (k, (task, origin)) in row.route.iter_mut().zip(origins).enumerate() {
            if origin.step.is_none_or(|step| old.record.order.steps[step].choices == order.steps[k].choices) {
                continue;
            }

            let is_ruled_out = |m: &mut u32| self.fleet.choice(order, k, *m).is_none();
            if task.pinned_machine.take_if(is_ruled_out).is_some() {
                task.pinned_start = 0;
            }
            if task.stage == Stage::Running && !task.is_reported {
                task.machine.take_if(is_ruled_out);
            }
        }
    }

    /// A link that the order already has stays valid after its target was forgotten.
    fn resolve_links(&self, order: &mut OwnOrder, old: Option<&Row>) -> Result<Vec<u32>, Refusal> {
        let mut numbers = Vec::new();
        for (k, link) in order.links.iter_mut().enumerate() {
            link.booking = link.booking.map(BookingId::whole);
            let number = match link.booking {
                Some(booking) => self.check_booking(booking).map(|()| 0),
                None => (self.numbers.get(link.reference.as_str()).copied())
                    .ok_or_else(|| unknown_order(&format!("links[{k}].reference"), &link.reference)),
            };
            let is_known = || old.is_some_and(|old| old.record.order.links.contains(link));
            numbers.push(number.or_else(|refusal| if is_known() { Ok(0) } else { Err(refusal) })?);
        }
        Ok(numbers)
    }
}

/// A bought order's quantity cannot rise. The export's stays news, so an import after the purchase applies it.
fn keep_bought_quantity(order: &mut OwnOrder, exported: &mut Arc<OwnOrder>, was: &Record) {
    if order.quantity <= was.order.quantity {
        return;
    }

    order.quantity = was.order.quantity;
    Arc::make_mut(exported).quantity = order.quantity;
    for stated in order.steps.iter_mut().filter_map(|step| step.progress.as_mut()) {
        stated.pieces_done = stated.pieces_done.min(order.quantity);
        stated.pieces_scrapped = stated.pieces_scrapped.min(order.quantity - stated.pieces_done);
    }
}
