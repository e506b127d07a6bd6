//! Duplicate detection for imports: matches a table's orders to existing bookings by order number, part and line.

use crate::catalogue::Names;
use crate::orders::{TableOrder, Written, copy_route, supply};
use crate::text::{digest, fold, unpadded};
use crate::values::{Clock, When};
use jiff::Timestamp;
use millpool_proto::v1::{Booking, BookingStatus, Catalogue, Operation, Order};
use std::collections::{BTreeSet, HashMap};

/// How far a date such as `+21d` may be from its booking's creation plus that time, seconds. An import reads all its dates
/// when it starts, and clocks differ.
const RELATIVE_SLACK_S: i64 = 12 * 3600;

/// A line is compared with at most this many bookings of its order and part: those of the same line, then the newest.
const CANDIDATES_MAX: usize = 200;

/// A buyer's bookings by reference.
pub struct Booked<'a> {
    entries: Vec<Entry<'a>>,
    /// Indices of `entries`, by reference and by order number.
    by_reference: HashMap<String, Vec<usize>>,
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

/// A whole table against the bookings.
#[derive(Clone, Debug)]
pub struct Comparison<'a> {
    /// What importing each order has to do.
    pub standings: Vec<Standing<'a>>,
    /// The open bookings that the table lacks or skips, those of its own order numbers first. Empty if the table shares
    /// no order with the bookings, and so is a new list.
    pub missing: Vec<&'a Booking>,
}

/// A booking with its folded identity. Earlier releases stored no part and no line.
struct Entry<'a> {
    booking: &'a Booking,
    reference: String,
    part: String,
    part_key: String,
    line: String,
}

fn is_open(booking: &Booking) -> bool {
    matches!(booking.status(), BookingStatus::Held | BookingStatus::Confirmed)
}

/// A test of whether a booking's unpadded part, which may be unknown, is the order's.
fn part_test(order: &TableOrder) -> impl Fn(&str) -> bool {
    let names: Vec<String> = order.identity.part_names.iter().map(|name| unpadded(name)).collect();
    move |part| part.is_empty() || names.is_empty() || names.iter().any(|name| name == part)
}

/// Whether a booked order has the line's part and revision, where both state them.
fn is_same_part(table: &TableOrder, old: &Order) -> bool {
    old.details.as_ref().is_none_or(|details| {
        let (new, old) = (&table.revision, &details.part_revision);
        part_test(table)(&unpadded(&details.part))
            && (new.is_empty() || old.is_empty() || unpadded(new) == unpadded(old))
    })
}

/// Whether the line numbers run through the whole table, and so count its rows instead of identifying them.
fn counts_rows(orders: &[TableOrder]) -> bool {
    let lines: Vec<u32> = orders.iter().map(|order| order.identity.line.parse().unwrap_or(0)).collect();
    lines.first() == Some(&1)
        && lines.is_sorted_by(|a, b| a < b)
        && orders.iter().any(|order| order.identity.number != orders[0].identity.number)
}

/// An order, with the drawings and details that only its booking has.
fn with_details(order: &Order, booking: &Booking) -> Order {
    let old = booking.order.as_ref().and_then(|order| order.details.clone()).unwrap_or_default();
    let mut new = order.details.clone().unwrap_or_default();
    for (new, old) in [
        (&mut new.contact_name, old.contact_name),
        (&mut new.contact_phone, old.contact_phone),
        (&mut new.delivery_address, old.delivery_address),
        (&mut new.note, old.note),
        (&mut new.part, old.part),
        (&mut new.part_revision, old.part_revision),
    ] {
        if new.is_empty() {
            *new = old;
        }
    }
    let kept: Vec<_> =
        old.drawings.into_iter().filter(|old| new.drawings.iter().all(|new| new.name != old.name)).collect();
    new.drawings.extend(kept);
    Order { details: (new != Default::default()).then_some(new), ..order.clone() }
}

impl<'a> Booked<'a> {
    /// Indexes the caller's own bookings.
    pub fn new(bookings: &'a [Booking], catalogue: &'a Catalogue, clock: &'a Clock) -> Self {
        let (mut entries, mut by_reference) = (Vec::new(), HashMap::<String, Vec<usize>>::new());
        for (booking, order) in bookings.iter().filter_map(|booking| Some((booking, booking.order.as_ref()?)))
        {
            let (part, line) = order
                .details
                .as_ref()
                .map(|details| (fold(&details.part), fold(millpool_proto::own_line(&details.line))))
                .unwrap_or_default();
            let reference = fold(&order.reference);
            let without_line = reference
                .rsplit_once(" #")
                .filter(|_| !line.is_empty())
                .map_or(reference.as_str(), |(before, _)| before);
            let without_line = unpadded(without_line);
            let number = without_line.strip_suffix(&format!(" {}", unpadded(&part))).unwrap_or(&without_line);
            for key in BTreeSet::from([number.to_owned(), unpadded(&reference)]) {
                by_reference.entry(key).or_default().push(entries.len());
            }
            entries.push(Entry { booking, reference, part_key: unpadded(&part), part, line });
        }
        Self { entries, by_reference, classes: Names::classes(catalogue), clock }
    }

    /// What importing this order has to do, judged without the other lines of its table. Prefer [`Self::compare`].
    pub fn standing(&self, order: &TableOrder) -> Standing<'a> {
        match self.assign(std::slice::from_ref(order)).0.remove(0) {
            // Under another reference, a different booking may belong to another line.
            Standing::Changed(booking, _)
                if booking
                    .order
                    .as_ref()
                    .is_some_and(|old| fold(&old.reference) != fold(&order.order.reference)) =>
            {
                self.new_standing(order)
            }
            standing => standing,
        }
    }

    /// Matches the orders of a table to the bookings. No booking is matched twice.
    pub fn compare(&self, orders: &[TableOrder]) -> Comparison<'a> {
        let (standings, matched) = self.assign(orders);
        let skipped = orders.iter().take(1).flat_map(|order| order.skipped.iter());
        let numbers: BTreeSet<&String> =
            orders.iter().map(|order| &order.identity.number).chain(skipped).collect();
        let named: BTreeSet<&usize> = numbers.into_iter().flat_map(|number| self.under(number)).collect();
        let is_known = !matched.is_empty() || orders.is_empty() || !named.is_empty();
        let mut others: Vec<usize> =
            (0..self.entries.len()).filter(|at| is_known && !matched.contains(at)).collect();
        others.sort_by_key(|at| !named.contains(at));
        let others = others.into_iter().map(|at| self.entries[at].booking);
        Comparison { standings, missing: others.filter(|booking| is_open(booking)).collect() }
    }

    fn under(&self, reference: &str) -> &[usize] {
        self.by_reference.get(&unpadded(reference)).map_or(&[], Vec::as_slice)
    }

    /// The order that amends a booking to match the table. It keeps unchanged dates, which a relative date would move, and
    /// the drawings and details that the table lacks.
    pub fn amended(&self, table: &TableOrder, booking: &Booking) -> Order {
        let (mut new, old) = (with_details(&table.order, booking), booking.order.clone().unwrap_or_default());
        let differences = self.differences(table, booking);
        if table.is_repeat {
            // Later changes in the library do not reach a booking. Another part or revision replaces all its files.
            let work = if is_same_part(table, &old) { &old } else { &table.order };
            copy_route(&mut new, work);
            let (details, kept) =
                (new.details.get_or_insert_default(), work.details.clone().unwrap_or_default());
            (details.part_revision, details.drawings) = (kept.part_revision, kept.drawings);
        }
        new.supplies = old.supplies;
        if !table.has_mass && supply::has_any(&old) {
            new.mass_g = supply::resized_mass_g(&old, &new);
        }
        if differences.contains(&"material supply") || table.supplies.delivery.is_some() {
            new.options = new.options.filter(|_| table.is_repeat).or(old.options);
        }
        supply::apply(&mut new, table.supplies);
        // A booking keeps its first line number or date. Otherwise a new line with that name would reuse its request id.
        if let Some(details) = old.details.filter(|details| !details.line.is_empty()) {
            new.details.get_or_insert_default().line = details.line;
        }
        if !differences.contains(&"release") {
            new.release_s = old.release_s;
        }
        let is_relative =
            table.times[1].as_ref().is_some_and(|due| !matches!(due.meant, When::Local(_) | When::At(_)));
        if is_relative && !differences.contains(&"due date") && !differences.contains(&"deadline") {
            (new.due_s, new.deadline_s) = (old.due_s, old.deadline_s);
        }
        new
    }

    /// The entries with the order's number, or a reference that it may have had, and its part or line number.
    fn candidates(&self, order: &TableOrder) -> BTreeSet<usize> {
        let identity = &order.identity;
        let found = identity.references.iter().chain([&identity.number]).flat_map(|key| self.under(key));
        let has_part = part_test(order);
        let fits = |entry: &Entry| {
            has_part(&entry.part_key) || (identity.is_numbered && entry.line == identity.line)
        };
        found.copied().filter(|at| fits(&self.entries[*at])).collect()
    }

    /// Pairs orders with entries, the best pairs first. Also returns the entries that were used.
    fn assign(&self, orders: &[TableOrder]) -> (Vec<Standing<'a>>, BTreeSet<usize>) {
        let (mut pairs, counts_rows) = (Vec::new(), counts_rows(orders));
        let listed: BTreeSet<_> =
            orders.iter().map(|order| (&order.identity.number, &order.identity.line)).collect();
        for (index, order) in orders.iter().enumerate() {
            let identity = &order.identity;
            let mut candidates = Vec::from_iter(self.candidates(order).into_iter().rev());
            candidates.sort_by_key(|at| self.entries[*at].line != identity.line);
            let is_reused = candidates.first().is_some_and(|at| self.entries[*at].line == identity.line);
            let has_part = part_test(order);
            for at in candidates.into_iter().take(CANDIDATES_MAX) {
                let Entry { booking, reference, part, part_key, line } = &self.entries[at];
                let differences = self.differences(order, booking).len();
                let is_over = matches!(booking.status(), BookingStatus::Cancelled | BookingStatus::Expired);
                let other_line = *line != identity.line;
                let other_part = !has_part(part_key);
                let fits = if other_part {
                    is_open(booking) && !counts_rows
                } else if !other_line || line.is_empty() {
                    differences == 0 || !is_over
                } else if identity.is_numbered && !counts_rows && When::read(line).is_err() {
                    // Another number is another line, unless lines were renumbered: one of the two numbers is now in other
                    // use, or an equal line has moved up.
                    let moved_up =
                        differences == 0 && (identity.line.len(), &identity.line) < (line.len(), line);
                    let is_renumbered = is_reused || listed.contains(&(&identity.number, line));
                    moved_up || (is_renumbered && is_open(booking))
                } else {
                    differences == 0 || is_open(booking)
                };
                if fits {
                    let is_vague = *part != identity.part && *reference == identity.number;
                    let is_renamed = *reference != fold(&order.order.reference);
                    let rank =
                        (is_over, other_part, is_vague, differences > 0, other_line, differences, is_renamed);
                    pairs.push((rank, index, std::cmp::Reverse(at)));
                }
            }
        }
        pairs.sort_unstable();
        let (mut found, mut used) = (vec![None; orders.len()], BTreeSet::new());
        for (_, index, std::cmp::Reverse(at)) in pairs {
            if found[index].is_none() && used.insert(at) {
                found[index] = Some(self.entries[at].booking);
            }
        }
        let standings = orders.iter().zip(found).map(|(order, booking)| {
            match booking.map(|booking| (booking, self.differences(order, booking))) {
                None => self.new_standing(order),
                Some((booking, differences)) if differences.is_empty() => Standing::Same(booking),
                Some((booking, differences)) => Standing::Changed(booking, differences),
            }
        });
        (standings.collect(), used)
    }

    /// The id counts the line's earlier bookings, so that a line that is ordered again gets a new one.
    fn new_standing(&self, order: &TableOrder) -> Standing<'a> {
        let identity = &order.identity;
        let key = format!("{}\n{}\n{}", identity.number, identity.part, identity.line);
        let earlier =
            self.candidates(order).into_iter().filter(|at| self.entries[*at].line == identity.line).count();
        Standing::New { request_id: format!("import-{}-{earlier}", digest(key.trim_end(), 32)) }
    }

    fn differences(&self, table: &TableOrder, booking: &Booking) -> Vec<&'static str> {
        let (new, Some(old)) = (&table.order, &booking.order) else { return vec!["order"] };
        let gives = |when: &When, old_s: i64| match when {
            When::In(_) | When::Day(..) | When::Weekday(..) => {
                // The import may have started a little before it booked, for example before midnight.
                [0, RELATIVE_SLACK_S].into_iter().any(|before_s| {
                    let then =
                        Timestamp::from_second(booking.created_at_s - before_s).unwrap_or(self.clock.now);
                    let meant = when.resolve_s(&Clock { now: then, zone: self.clock.zone.clone() });
                    meant.is_ok_and(|meant_s| (meant_s - old_s).abs() < RELATIVE_SLACK_S - before_s / 2)
                })
            }
            _ => when.resolve_s(self.clock) == Ok(old_s),
        };
        let same_time = |time: &Option<Written>, new_s: i64, old_s: i64| {
            new_s == old_s
                || time.as_ref().is_some_and(|time| gives(&time.meant, old_s) || gives(&time.literal, old_s))
        };
        let [release, due, deadline] = &table.times;
        let checks = [
            ("part", is_same_part(table, old)),
            ("quantity", new.quantity == old.quantity),
            ("material", fold(&new.material) == fold(&old.material)),
            ("material supply", table.supplies.material.is_none_or(|new| new == supply::has_material(old))),
            ("handover", table.supplies.delivery.is_none_or(|new| supply::is_handed_over(old, new))),
            ("size", new.size == old.size),
            ("mass", new.mass_g == old.mass_g || !table.has_mass && supply::has_any(old)),
            ("route", table.is_repeat || self.same_route(new, old)),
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
