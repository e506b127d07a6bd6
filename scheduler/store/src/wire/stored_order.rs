//! Orders in snapshots.
//!
//! In a request or a log entry, empty details or options mean none. A rule can leave them empty in
//! the state, whose hash tells the two apart, so a snapshot must read them back as they were.

use super::Mapped;
use super::order::booked;
use millpool_alliance::{Order, Refusal};
use millpool_proto::v1;
use std::sync::Arc;

/// The optional sections that a stored order has.
struct Sections {
    has_details: bool,
    has_options: bool,
}

impl Sections {
    fn of(wire: Option<&v1::Order>) -> Sections {
        Sections {
            has_details: wire.is_some_and(|order| order.details.is_some()),
            has_options: wire.is_some_and(|order| order.options.is_some()),
        }
    }

    fn restore(self, mut order: Arc<Order>) -> Arc<Order> {
        let restored = Arc::make_mut(&mut order);
        if self.has_details {
            restored.details.get_or_insert_default();
        }
        if self.has_options {
            restored.options.get_or_insert_default();
        }
        order
    }
}

map! {
    mod lot_order, Arc<Order> => Option<v1::Order>,
    |own| booked::wire(own),
    |wire| Ok(Sections::of(wire.as_ref()).restore(booked::read(wire, "booking.order")?))
}
map! {
    mod part_order, Arc<Order> => Option<v1::Order>,
    |own| own.wire(),
    |wire| Ok(Sections::of(wire.as_ref()).restore(Mapped::read(wire)?))
}
map! {
    mod answered_order, Option<Arc<Order>> => Option<v1::Order>,
    |own| own.as_ref().and_then(part_order::wire),
    |wire| wire.is_some().then(|| part_order::read(wire)).transpose()
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::sample;

    #[test]
    fn empty_sections_stay_in_a_snapshot_and_not_in_a_log_entry() {
        let absent = Arc::new(sample::order(Vec::new()));
        let empty = Arc::new(Order {
            details: Some(Arc::default()),
            options: Some(Arc::default()),
            ..Order::clone(&absent)
        });

        for order in [&absent, &empty] {
            let answer = Some(order.clone());
            assert_eq!(lot_order::read(lot_order::wire(order)).unwrap(), *order);
            assert_eq!(part_order::read(part_order::wire(order)).unwrap(), *order);
            assert_eq!(answered_order::read(answered_order::wire(&answer)).unwrap(), answer);

            assert_eq!(booked::read(booked::wire(order), "order").unwrap(), absent);
        }
    }
}
