//! An amendment to less work on the same machines and starts. Its plants need no new notice, and it never costs more.

use crate::base::id::MachineId;
use crate::base::refusal::Refusal;
use crate::orders::arrange::{Layout, Lot};
use crate::orders::booking::Booking;
use crate::orders::lots::Whole;
use crate::orders::order::{Operation, Order};
use crate::orders::price::Price;
use crate::state::{BookingRule, State};

impl Order {
    /// Whether its material comes from the same place as that of `old`, with the same supplies.
    pub fn has_material_of(&self, old: &Order) -> bool {
        let source = |order: &Order| {
            let options = order.options.as_deref()?;
            Some((options.material_supply?, options.material_plant.clone()))
        };
        self.supplies == old.supplies && source(self) == source(old)
    }

    /// Whether it is the same part as `old`, with no more pieces and no longer times.
    pub fn is_within(&self, old: &Order) -> bool {
        let is_no_longer = |(new, was): (&Operation, &Operation)| {
            new.class == was.class
                && new.setup_family == was.setup_family
                && new.outside_step == was.outside_step
                && new.wait_s <= was.wait_s
                && new.lot_time_s(self.quantity) <= was.lot_time_s(old.quantity)
        };

        self.quantity <= old.quantity
            && self.has_blanks_of(old)
            && self.has_material_of(old)
            && self.wait_before_s <= old.wait_before_s
            && self.route.len() == old.route.len()
            && self.route.iter().zip(&old.route).all(is_no_longer)
    }
}

impl Operation {
    /// Its stated time for a lot, seconds.
    pub(crate) fn lot_time_s(&self, quantity: i64) -> i64 {
        self.setup_s + self.run_s_per_lot + self.piece_ms() * quantity / 1000
    }
}

fn has_seats_of(new: &Lot, old: &Booking) -> bool {
    let booked = old.steps.iter().map(|step| step.place.as_ref().map(|place| (&place.machine, place.start)));
    booked.eq(new.placement.iter().map(|(machine, start)| Some((machine, *start))))
}

impl State {
    /// Whether a layout keeps a booking's lots where they are, each with no more work than before.
    pub fn stays_in_place(&self, was: Whole<'_>, order: &Order, layout: &Layout) -> bool {
        let stays = |new: &Lot, old: &Booking| {
            (1..=old.order.quantity).contains(&new.quantity)
                && new.placement.iter().all(|(_, start)| *start >= self.now)
                && has_seats_of(new, old)
                && order.lot_of(new.quantity).is_within(&old.order)
        };

        self.applies(BookingRule::AmendsInPlace, was.first.id)
            && layout.moves.is_empty()
            && layout.lots.len() <= was.lots.len()
            && layout.lots.iter().zip(was.lots).all(|(new, old)| stays(new, old))
    }

    /// Takes a lot off its machines to put it back at once, so it leaves no changeover behind.
    pub(crate) fn unseat_lot(&mut self, lot: &Booking) {
        let mut lot = lot.clone();
        for (step, k) in lot.steps.iter_mut().zip(0..) {
            if let Some(place) = step.place.take() {
                self.edit_station(&place.machine, |station| station.take(&lot.id, k));
            }
        }
        self.put_booking(lot);
    }

    /// The `price` of a lot that replaces `old`. If that paid only a share of a stand-in's price on these machines, so does it.
    pub(crate) fn price_in_place(
        &self,
        old: &Booking,
        machines: &[MachineId],
        price: Price,
    ) -> Result<Price, Refusal> {
        if !machines_of(old).eq(machines) {
            return Ok(price);
        }

        let promised_fen = old.promise.price.total_fen() + self.delivery_saving_fen(old);
        let full_fen = self.price(&old.order, machines)?.0.total_fen();
        if full_fen <= promised_fen {
            return Ok(price);
        }

        let paid = |fen: i64| (i128::from(fen) * i128::from(promised_fen) / i128::from(full_fen)) as i64;
        Ok(Price {
            processing_fen: paid(price.processing_fen),
            setup_fen: paid(price.setup_fen),
            transport_fen: paid(price.transport_fen),
        })
    }

    /// What others than the buyer bear of a lot's price, if it stays on these machines for more work. The
    /// state has the agreed rates.
    pub(crate) fn covered_fen(
        &self,
        old: &Booking,
        order: &Order,
        machines: &[MachineId],
    ) -> Result<i64, Refusal> {
        if !old.order.is_within(order) || !machines_of(old).eq(machines) {
            return Ok(0);
        }

        let promised_fen = old.promise.price.total_fen() + self.delivery_saving_fen(old);
        Ok((self.price(&old.order, machines)?.0.total_fen() - promised_fen).max(0))
    }
}

fn machines_of(lot: &Booking) -> impl Iterator<Item = &MachineId> {
    lot.steps.iter().flat_map(|step| &step.place).map(|place| &place.machine)
}
