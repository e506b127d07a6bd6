//! Duplicate detection for imports: matches a table's orders to existing bookings by reference.

use crate::catalogue::Names;
use crate::orders::TableOrder;
use crate::text::{digest, fold};
use crate::values::{Clock, When};
use jiff::Timestamp;
use millpool_proto::v1::{Booking, BookingStatus, Catalogue, Operation, Order};
use std::collections::{BTreeSet, HashMap};

/// How far a date such as `+21d` may be from its booking's creation plus that time, seconds. An import reads all its dates
/// when it starts, and clocks differ.
const RELATIVE_SLACK_S: i64 = 12 * 3600;

/// A buyer's bookings by reference.
pub struct Booked<'a> {
    by_reference: HashMap<String, Vec<&'a Booking>>,
    classes: Names<'a>,
    clock: &'a Clock,
}

/// What importing an order has to do.
#[derive(Clone, Debug, PartialEq)]
pub enum Standing<'a> {
    /// Book it. Imports that race get the same request id, so only one of them books.
    New {
        /// The id for `BookRequest`.
        request_id: String,
    },
    /// Nothing: this booking is the same order. It may have been cancelled since.
    Same(&'a Booking),
    /// Nothing: this booking has the order's reference, but differs in these properties.
    Changed(&'a Booking, Vec<&'static str>),
}

impl<'a> Booked<'a> {
    /// Indexes the caller's own bookings.
    pub fn new(bookings: &'a [Booking], catalogue: &'a Catalogue, clock: &'a Clock) -> Self {
        let mut by_reference: HashMap<String, Vec<&Booking>> = HashMap::new();
        for booking in bookings {
            let reference = booking.order.as_ref().map_or("", |order| &order.reference);
            by_reference.entry(fold(reference)).or_default().push(booking);
        }
        Self { by_reference, classes: Names::classes(catalogue), clock }
    }

    /// What importing this order has to do.
    pub fn standing(&self, order: &TableOrder) -> Standing<'a> {
        let reference = fold(&order.order.reference);
        let under = |reference: &str| self.by_reference.get(reference).map_or(&[][..], Vec::as_slice);
        let (own, aliased) =
            (under(&reference), order.alias.as_deref().map_or(&[][..], |alias| under(&fold(alias))));
        let is_same = |booking: &&&Booking| self.differences(order, booking).is_empty();
        let is_live = |booking: &&&Booking| {
            !matches!(booking.status(), BookingStatus::Cancelled | BookingStatus::Expired)
        };
        if let Some(same) = own.iter().chain(aliased).filter(is_live).find(is_same) {
            Standing::Same(same)
        } else if let Some(other) = own.iter().rfind(is_live) {
            Standing::Changed(other, self.differences(order, other))
        } else if let Some(cancelled) = own.iter().chain(aliased).rfind(is_same) {
            Standing::Same(cancelled)
        } else {
            Standing::New { request_id: format!("import-{}-{}", digest(&reference, 32), own.len()) }
        }
    }

    fn differences(&self, table: &TableOrder, booking: &Booking) -> Vec<&'static str> {
        let (new, Some(old)) = (&table.order, &booking.order) else { return vec!["order"] };
        let same_time = |when: &Option<When>, new_s: i64, old_s: i64| match when {
            Some(when @ (When::In(_) | When::Day(..) | When::Weekday(..))) => {
                // The import may have started a little before it booked, for example before midnight.
                [0, RELATIVE_SLACK_S].into_iter().any(|before_s| {
                    let then =
                        Timestamp::from_second(booking.created_at_s - before_s).unwrap_or(self.clock.now);
                    let meant = when.resolve_s(&Clock { now: then, zone: self.clock.zone.clone() });
                    meant.is_ok_and(|meant_s| (meant_s - old_s).abs() < RELATIVE_SLACK_S - before_s / 2)
                })
            }
            _ => new_s == old_s,
        };
        let [release, due, deadline] = &table.times;
        let checks = [
            ("quantity", new.quantity == old.quantity),
            ("material", fold(&new.material) == fold(&old.material)),
            ("size", new.size == old.size),
            ("mass", new.mass_g == old.mass_g),
            ("route", self.same_route(new, old)),
            ("release", same_time(release, new.release_s, old.release_s)),
            ("due date", same_time(due, new.due_s, old.due_s)),
            ("deadline", same_time(deadline, new.deadline_s, old.deadline_s)),
            ("budget", new.budget_fen == old.budget_fen),
            ("excluded plants", set(&new.excluded_plants) == set(&old.excluded_plants)),
        ];
        checks.into_iter().filter(|(_, same)| !same).map(|(name, _)| name).collect()
    }

    fn same_route(&self, new: &Order, old: &Order) -> bool {
        let numbers = |step: &Operation| {
            let run_ms = if step.run_ms_per_piece > 0 {
                step.run_ms_per_piece.into()
            } else {
                u64::from(step.run_s_per_piece) * 1000
            };
            (step.setup_s, run_ms, step.run_s_per_lot, step.wait_s, step.axes_min, step.tolerance_um)
        };
        let same = |(a, b): (&Operation, &Operation)| {
            numbers(a) == numbers(b)
                && self.classes.class_id(a.class(), &a.class_name)
                    == self.classes.class_id(b.class(), &b.class_name)
                && a.setup_family == b.setup_family
                && set(&a.certificates) == set(&b.certificates)
        };
        new.wait_before_s == old.wait_before_s
            && new.route.len() == old.route.len()
            && new.route.iter().zip(&old.route).all(same)
    }
}

fn set(names: &[String]) -> BTreeSet<&String> {
    names.iter().collect()
}
