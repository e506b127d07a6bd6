//! Finding bookings by their buyers' references.

use super::booking::{Booking, Status};
use super::lots::Whole;
use super::order::Order;
use super::tables::reference_key;
use crate::base::id::{BookingId, PrincipalId};
use crate::base::refusal::{Reason, Refusal};
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// The first lots of all buyers' bookings with this reference, by id.
    pub fn bookings_by_reference<'a>(&'a self, reference: &'a str) -> impl Iterator<Item = &'a Arc<Booking>> {
        self.indexed_under(reference).filter(move |lot| lot.order.reference.trim() == reference.trim())
    }

    /// The same for the purchase number of an order.
    pub fn bookings_by_purchase<'a>(&'a self, order: &'a Order) -> impl Iterator<Item = &'a Arc<Booking>> {
        let number = order.purchase_number();
        let by_number = self.indexed_under(number).filter(|lot| lot.order.is_same_purchase(order));
        let longer = Some(order.reference.trim()).filter(|reference| *reference != number);
        let by_reference = longer.into_iter().flat_map(|reference| self.bookings_by_reference(reference));

        by_number.chain(by_reference.filter(move |lot| lot.order.purchase_number() != number))
    }

    /// The number of a booking's purchase. A reference that other parts have too is the number, even if it ends in this part.
    pub fn purchase_number<'a>(&self, lot: &'a Booking) -> &'a str {
        let reference = lot.order.reference.trim();
        let number = lot.order.purchase_number();
        let is_other_part =
            |other: &Arc<Booking>| other.buyer == lot.buyer && other.order.purchase_number() == reference;

        if number != reference && self.bookings_by_reference(reference).any(is_other_part) {
            return reference;
        }
        number
    }

    fn indexed_under(&self, name: &str) -> impl Iterator<Item = &Arc<Booking>> {
        let key = reference_key(name);
        let indexed = self.orders.references.range((key, BookingId::numbered(0))..);

        indexed.take_while(move |(other, _)| *other == key).filter_map(|(_, id)| self.bookings().get(id))
    }

    /// Refuses an order whose reference and line its buyer has booked.
    pub fn check_unique_reference(&self, buyer: &PrincipalId, wanted: &OrderLine) -> Result<(), Refusal> {
        let OrderLine { reference, line, .. } = wanted;
        let first = self.bookings_by_reference(reference).find(|lot| {
            let is_void =
                lot.status == Status::Expired || lot.status == Status::Cancelled && !wanted.counts_cancelled;
            lot.buyer == *buyer && !is_void && line_of(&lot.order) == line.trim()
        });
        let Some(first) = first else { return Ok(()) };

        let booking_id = first.id;
        let part = first.order.part_name().0;
        let quantity = Whole::of(&self.lots(&first.id)).map_or(0, |whole| whole.quantity());
        let accepted = if (part.trim(), quantity) == (wanted.part.trim(), wanted.quantity) {
            msg!(
                "accepted-reference-unique",
                "a reference that you have not booked; this one is booking {booking_id}",
                booking_id
            )
        } else {
            msg!(
                "accepted-reference-other-order",
                "a reference that you have not booked; this one is booking {booking_id}, which is a different order \
                 (part \"{part}\", quantity {quantity}); to book a further line, set order.details.line",
                booking_id,
                part,
                quantity
            )
        };
        Err(Refusal::of_field(Reason::AlreadyExists, "order.reference", reference, accepted))
    }
}

/// A line of a buyer's purchase order.
#[derive(Clone, Debug)]
pub struct OrderLine {
    /// The order's reference.
    pub reference: String,
    /// The line of its details; may be empty.
    pub line: String,
    /// What it orders, to tell a repeated request from another part with the same line.
    pub part: String,
    /// How many.
    pub quantity: i64,
    /// A cancelled booking keeps the line, so that a program that restarts does not order it again.
    pub counts_cancelled: bool,
}

impl OrderLine {
    /// The same for a buyer who can see that its earlier booking was cancelled.
    pub fn unless_cancelled(self) -> OrderLine {
        OrderLine { counts_cancelled: false, ..self }
    }

    /// The line that an order books.
    pub fn of(order: &Order) -> OrderLine {
        OrderLine {
            reference: order.reference.clone(),
            line: line_of(order).to_owned(),
            part: order.part_name().0.to_owned(),
            quantity: order.quantity,
            counts_cancelled: true,
        }
    }
}

fn line_of(order: &Order) -> &str {
    order.details.as_ref().map_or("", |details| details.line.trim())
}
