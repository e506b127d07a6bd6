//! Applying a change to own orders, and finishing, removing and buying them. `replacing` and `remedies` have the rest.

use super::{links, of_order};
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Reason, Refusal, within};
use crate::ledger::Account;
use crate::orders::order::WAIT_MAX_S;
use crate::own::book::{Book, Intent, Purchase};
use crate::own::edit::OwnChange;
use crate::own::fleet::{Fleet, Names};
use crate::own::order::{OPEN_ORDERS_MAX, OPEN_STEPS_MAX};
use crate::own::plan::Stage;
use crate::own::rows::Rows;
use crate::state::State;
use millpool_messages::msg;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Most memory of a member's open orders.
const OPEN_BYTES_MAX: i64 = 64 << 20;

/// Applies a change to a member's rows.
pub(super) struct Editor<'a> {
    pub(super) state: &'a State,
    pub(super) book: &'a Book,
    pub(super) fleet: &'a Fleet<'a>,
    pub(super) names: Names<'a>,
    pub(super) change: &'a OwnChange,
    pub(super) stated_at: i64,
    /// The number of each order, by reference.
    pub(super) numbers: BTreeMap<&'a str, u32>,
    pub(super) numbers_given: u32,
    pub(super) rows: Rows,
}

impl<'a> Editor<'a> {
    pub(super) fn new(
        state: &'a State,
        book: &'a Book,
        fleet: &'a Fleet<'a>,
        change: &'a OwnChange,
        stated_at: i64,
        rows: Rows,
    ) -> Self {
        let orders = book.orders.iter().filter(|record| record.sub_lot.is_none());
        let numbers = orders.map(|record| (record.order.reference.as_str(), record.number)).collect();
        let names = fleet.names(state.catalogue());
        Editor {
            state,
            book,
            fleet,
            names,
            change,
            stated_at,
            numbers,
            numbers_given: book.numbers_given,
            rows,
        }
    }

    pub(super) fn apply(&mut self) -> Result<(), Refusal> {
        let change = self.change;
        self.give_numbers()?;
        self.put_orders()?;
        for reference in &change.finish {
            match self.find("change.finish", reference) {
                Err(_) if change.is_import => {}
                found => self.finish(found?),
            }
        }
        self.remove()?;

        let mut stopped = Vec::new();
        for (i, it) in change.interruptions.iter().enumerate() {
            let runs = self.interrupt(it);
            stopped.extend(
                runs.map_err(|why| of_order(&it.reference, &format!("change.interruptions[{i}]"), why))?,
            );
        }
        for (i, it) in change.outside_reports.iter().enumerate() {
            self.report_outside(it)
                .map_err(|why| of_order(&it.reference, &format!("change.outside_reports[{i}]"), why))?;
        }
        for (i, pin) in change.pins.iter().enumerate() {
            self.pin(pin, &stopped)
                .map_err(|why| of_order(&pin.reference, &format!("change.pins[{i}]"), why))?;
        }
        if change.orders.is_empty() {
            return Ok(());
        }
        self.check_size()?;
        links::check(&self.rows)
    }

    /// Numbers the new orders first, so that a link may name a later one.
    pub(super) fn give_numbers(&mut self) -> Result<(), Refusal> {
        within("change.orders (count)", self.change.orders.len() as i64, 0, OPEN_ORDERS_MAX as i64)?;
        let mut seen = BTreeSet::new();
        for (i, order) in self.change.orders.iter().enumerate() {
            if !seen.insert(&order.reference) {
                let accepted =
                    msg!("accepted-own-reference-once", "each reference once; add the line number to it");
                let field = format!("change.orders[{i}].reference");
                return Err(Refusal::of_field(Reason::InvalidField, &field, &order.reference, accepted));
            }
            self.numbers.entry(&order.reference).or_insert_with(|| {
                self.numbers_given += 1;
                self.numbers_given
            });
        }
        Ok(())
    }

    pub(super) fn find(&self, field: &str, reference: &str) -> Result<usize, Refusal> {
        let found = self.numbers.get(reference).and_then(|number| self.rows.position(*number));
        found.ok_or_else(|| unknown_order(field, reference))
    }

    pub(super) fn check_booking(&self, id: BookingId) -> Result<(), Refusal> {
        let buyer = Account::Buyer(self.state.booking(&id)?.buyer.clone());
        let is_own = self.state.linked(&Account::Member(self.book.member.clone())) == Some(&buyer);
        is_own.then_some(()).ok_or_else(|| Refusal::unknown_booking(&id))
    }

    fn finish(&mut self, at: usize) {
        let row = &mut self.rows.rows[at];
        let now = self.state.now;
        let confirms_plan = self.state.has(Feature::OwnAssumedProgress)
            && row.record.closed_at == 0
            && !row.route.iter().any(|it| it.is_open());
        if !row.is_open(now) && !confirms_plan {
            return;
        }

        let closed_at = row.outlook.completes_at.filter(|_| confirms_plan).map_or(now, |end| end.min(now));
        for task in &mut row.route {
            if task.is_open() {
                task.finish(now);
            }
            if task.outside.is_away() {
                task.outside.come_back(closed_at);
            }
            task.is_assumed &= !self.state.has(Feature::OwnAssumedProgress);
        }

        let record = Arc::make_mut(&mut row.record);
        record.closed_at = closed_at;
        if self.change.is_import {
            record.imported_at = 0;
        }
    }

    pub(super) fn intend(&mut self, intent: Intent) {
        if let Some(at) = self.rows.position(intent.number) {
            Arc::make_mut(&mut self.rows.rows[at].record).intent =
                Some(intent).filter(|it| it.step_count > 0);
        }
    }

    fn remove(&mut self) -> Result<(), Refusal> {
        let mut gone = BTreeMap::new();
        for reference in &self.change.remove {
            gone.insert(self.rows.rows[self.find("change.remove", reference)?].record.number, reference);
        }
        self.rows.rows.retain(|row| !gone.contains_key(&row.record.number));
        self.rows.sync_sub_lots(self.state.now);
        for row in self.rows.rows.iter().filter(|row| row.is_open(self.state.now)) {
            if let Some(reference) = row.record.waits_for.iter().find_map(|number| gone.get(number)) {
                let accepted = msg!(
                    "accepted-own-not-awaited",
                    "an order that nothing waits for; remove the link from {other}, or mark this order as complete",
                    other = row.record.order.reference
                );
                return Err(Refusal::of_field(Reason::InvalidField, "change.remove", reference, accepted));
            }
        }
        Ok(())
    }

    /// The booking exists already, so a step that has started in the meantime is stopped.
    pub(super) fn buy(&mut self, purchase: Purchase) -> Result<(), Refusal> {
        self.check_booking(purchase.booking)?;
        within("purchase.delivery_s", purchase.delivery_s.into(), 0, WAIT_MAX_S)?;
        let id = BookingId::of_own_order(purchase.number).to_string();
        let at =
            self.rows.position(purchase.number).ok_or_else(|| unknown_order("purchase.reference", &id))?;
        let row = &self.rows.rows[at];
        within("purchase.from_step", purchase.from_step.into(), 0, row.route.len() as i64 - 1)?;
        let before_last = row.route.len() as i64 - 1 - i64::from(purchase.from_step);
        within("purchase.step_count", purchase.step_count.into(), 0, before_last)?;

        let linked =
            self.state.has(Feature::OwnPurchaseLinks).then_some(Purchase { delivery_s: 0, ..purchase });
        if let Some(other) = row.record.purchase.filter(|other| *other != purchase && Some(*other) != linked)
        {
            return Err(already_bought(other));
        }
        mark_bought(&mut self.rows, at, purchase);
        Ok(())
    }

    fn check_size(&self) -> Result<(), Refusal> {
        let open = || {
            self.rows.rows.iter().filter(|row| row.record.sub_lot.is_none() && row.is_open(self.state.now))
        };
        within("open own orders (count)", open().count() as i64, 0, OPEN_ORDERS_MAX as i64)?;
        within(
            "open own steps (count)",
            open().map(|row| row.route.len() as i64).sum(),
            0,
            OPEN_STEPS_MAX as i64,
        )?;
        within(
            "open own orders (bytes)",
            open().map(|row| i64::from(row.record.bytes)).sum(),
            0,
            OPEN_BYTES_MAX,
        )
    }
}

pub(super) fn mark_bought(rows: &mut Rows, at: usize, purchase: Purchase) {
    let steps = purchase.steps(rows.rows[at].route.len());
    steps.clone().for_each(|k| rows.rejoin(at, k));

    let row = &mut rows.rows[at];
    let record = Arc::make_mut(&mut row.record);
    record.purchase = Some(purchase);
    record.intent = None;

    for task in row.route[steps].iter_mut().filter(|task| task.is_open()) {
        task.interrupt();
        (task.stage, task.pinned_machine, task.pinned_start) = (Stage::Bought, None, 0);
    }
}

pub(super) fn unknown_order(field: &str, reference: &str) -> Refusal {
    let accepted = msg!("accepted-own-order", "the reference of one of your own orders");
    Refusal::of_field(Reason::InvalidField, field, reference, accepted)
}

pub(super) fn already_bought(Purchase { booking, .. }: Purchase) -> Refusal {
    let message =
        msg!("own-already-bought", "it is already bought with {booking}; cancel that first", booking);
    Refusal { field: "steps".into(), ..Refusal::new(Reason::WrongStatus, message) }
}
