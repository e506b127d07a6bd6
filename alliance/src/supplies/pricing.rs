//! The supplies of booked lots: their price at each plant, and when the material is there.

use super::choice::Supplies;
use super::types::{AgreedSupplies, LotSupplies, PricedSupplies};
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::base::refusal::Refusal;
use crate::orders::booking::Booking;
use crate::orders::order::Order;
use crate::schedule::rules::conflict;
use crate::state::{BookingRule, State};
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// What an order's supplies cost on these machines, one for each operation, by today's lists.
    pub fn supplies_on<'a>(
        &self,
        order: &Order,
        machines: impl Iterator<Item = &'a MachineId>,
    ) -> PricedSupplies {
        if !order.supplies.any() {
            return PricedSupplies::default();
        }
        let listed = |(k, id)| self.listed_supplies(order, k, &self.station(id).ok()?.machine.plant);
        machines.enumerate().filter_map(listed).sum()
    }

    /// The supplies' part of a lot's promised price.
    pub fn promised_supplies(&self, lot: &Booking) -> PricedSupplies {
        // A preview's lots are not stored, or replace those that are.
        let is_stored = self.bookings().get(&lot.id).is_some_and(|known| known.amended_at == lot.amended_at);
        match self.supplies.lots.get(&lot.id).filter(|_| is_stored) {
            Some(row) => row.promised.for_pieces(lot.order.quantity),
            None => self.continuing(lot.id, &lot.order, lot.is_remake).supplies_on(
                &lot.order,
                lot.steps.iter().flat_map(|step| &step.place).map(|place| &place.machine),
            ),
        }
    }

    fn supplied_operation(&self, lot: BookingId, k: usize) -> Option<&AgreedSupplies> {
        self.supplies.lots.get(&lot)?.operations.get(k)
    }

    /// What an operation's present plant earns for its supplies.
    pub fn agreed_supplies(&self, lot: &Booking, k: usize) -> PricedSupplies {
        self.supplied_operation(lot.id, k)
            .map(|agreed| agreed.priced.for_pieces(lot.order.quantity))
            .unwrap_or_default()
    }

    /// Those of them that are part of the operation's own charge: none, if the booking has price lines.
    pub(crate) fn supplies_in_charge(&self, lot: &Booking, k: usize) -> PricedSupplies {
        if self.applies(BookingRule::SupplyLines, lot.id) {
            PricedSupplies::default()
        } else {
            self.agreed_supplies(lot, k)
        }
    }

    /// The least that an operation's supplies cost, however few pieces there are.
    pub(crate) fn least_supplies(&self, lot: &Booking, k: usize) -> PricedSupplies {
        let Some(AgreedSupplies { rates, .. }) = self.supplied_operation(lot.id, k) else {
            return PricedSupplies::default();
        };
        let steps_fen = rates.outside_steps.iter().map(|rate| rate.minimum_fen).sum();

        PricedSupplies {
            quantity: lot.order.quantity,
            material_fen: rates.materials.iter().map(|rate| rate.minimum_fen).sum(),
            step_before_fen: steps_fen,
            step_after_fen: steps_fen,
            delivery_fen: rates.delivery.iter().map(|rate| rate.minimum_fen).sum(),
        }
    }

    /// What an operation's supplies would cost at a plant; None if the plant does not provide them.
    pub fn supplies_fen_at(&self, lot: &Booking, k: usize, plant: &PlantId) -> Option<i64> {
        match self.supplied_operation(lot.id, k) {
            None => Some(0),
            Some(agreed) if agreed.plant == *plant => Some(self.agreed_supplies(lot, k).total_fen()),
            Some(_) => {
                let listed = self.listed_supplies(&lot.order, k, plant);
                let taken_over = || lot.at_risk().then(|| self.with_agreed_delivery(lot, k, plant))?;
                Some(listed.or_else(taken_over)?.total_fen())
            }
        }
    }

    /// An operation's supplies at a stand-in that lists no delivery, and takes it over at the agreed price.
    fn with_agreed_delivery(&self, lot: &Booking, k: usize, plant: &PlantId) -> Option<PricedSupplies> {
        let chosen = self.agreement(lot.id)?.supplies;
        let undelivered = Order::clone(&lot.order).with_supplies(Supplies { delivery: false, ..chosen });
        let listed = self.listed_supplies(&undelivered, k, plant)?;

        Some(PricedSupplies { delivery_fen: self.agreed_supplies(lot, k).delivery_fen, ..listed })
    }

    /// The plant that provides a lot's material.
    pub(crate) fn material_supplier(&self, lot: &Booking) -> Option<&PlantId> {
        self.supplied_operation(lot.id, 0)
            .filter(|_| self.chosen_supplies(lot).material)
            .map(|agreed| &agreed.plant)
    }

    /// When an order's first operation can start at a plant that orders the material at `from`.
    pub fn supplied_from(&self, order: &Order, plant: &PlantId, from: i64) -> i64 {
        if let Some(at) = self.ordered_blanks_at(order, plant) {
            return at;
        }
        let (rules, days) =
            (self.fulfilment_rules(), self.material_rate(order, plant).map_or(0, |rate| rate.lead_days));
        self.working_after(Some(plant), from, days * (rules.workday_end_s - rules.workday_start_s))
            + order.wait_before_s
    }

    /// The same for a booked lot, whose own plant has ordered it already.
    pub fn lot_supplied_from(&self, lot: &Booking, plant: &PlantId, from: i64) -> i64 {
        match self.supplies.lots.get(&lot.id).filter(|_| self.material_supplier(lot) == Some(plant)) {
            Some(row) => row.material_at.max(from),
            None => self.supplied_from(&lot.order, plant, from.max(lot.hold_expires_at)),
        }
    }

    /// Fixes the prices of a lot that is about to be placed. Refused if a plant does not list its supplies, or cannot get the
    /// material in time. An option stays bookable for as long as its quote is valid.
    pub(crate) fn promise_supplies(
        &mut self,
        lot: BookingId,
        order: &Order,
        placement: &[(MachineId, i64)],
    ) -> Result<(), Refusal> {
        self.promise_fixed_prices(lot, order, placement);
        if !order.supplies.any() {
            self.supplies.purge(&lot);
            return Ok(());
        }
        let (mut operations, quoted_at) = (Vec::new(), self.now - self.policy.quote_valid_s);
        for (k, (machine, start)) in placement.iter().enumerate() {
            let plant = self.station(machine)?.machine.plant.clone();
            let is_early =
                k == 0 && order.supplies.material && *start < self.supplied_from(order, &plant, quoted_at);
            let priced = self.listed_supplies(order, k, &plant).filter(|_| !is_early).ok_or_else(|| {
                conflict(msg!(
                    "placement-unsupplied",
                    "the plant of {machine} cannot provide what the order includes by then",
                    machine
                ))
            })?;
            operations.push(AgreedSupplies { rates: self.used_rates(order, k, &plant), plant, priced });
        }
        let promised = operations.iter().map(|agreed| agreed.priced).sum();
        self.supplies.lots.put(lot, Arc::new(LotSupplies { lot, promised, operations, material_at: 0 }));
        Ok(())
    }

    /// Takes today's prices for the operations that are at another plant than before.
    pub(crate) fn reprice_moved_supplies(&mut self, lot: &Booking) {
        let Some(old) = self.supplies.lots.get(&lot.id) else { return };
        let mut row = LotSupplies::clone(old);
        for (k, (step, agreed)) in lot.steps.iter().zip(&mut row.operations).enumerate() {
            let Some(place) = &step.place else { continue };
            let Ok(station) = self.station(&place.machine) else { continue };
            let plant = &station.machine.plant;
            if k == 0 && (row.material_at == 0 || agreed.plant != *plant) {
                let known_at = self.now.max(lot.hold_expires_at);
                let reviewed_at = self.working_after(Some(plant), known_at, self.fulfilment_rules().review_s);
                row.material_at = self.supplied_from(&lot.order, plant, reviewed_at).min(place.start);
            }
            if agreed.plant != *plant {
                // A plant can report work that it had before it changed its list.
                let listed = self.listed_supplies(&lot.order, k, plant);
                let priced =
                    listed.or_else(|| self.with_agreed_delivery(lot, k, plant)).unwrap_or(agreed.priced);
                let mut rates = self.used_rates(&lot.order, k, plant);
                if self.applies(BookingRule::KeepsDeliveryRate, lot.id) {
                    rates.delivery = rates.delivery.or(agreed.rates.delivery.take());
                }
                *agreed = AgreedSupplies { plant: plant.clone(), priced, rates };
            }
        }

        let has_moved =
            row.operations.last().map(|it| &it.plant) != old.operations.last().map(|it| &it.plant);
        if row != **old {
            self.supplies.lots.put(lot.id, Arc::new(row));
        }
        if self.shares_delivery(lot.id) {
            self.reconcile_delivery(lot, has_moved);
        }
    }

    /// Allows the lead time again for a lot whose material is ordered now.
    pub(crate) fn reorder_material(&mut self, lot: &Booking) {
        let at = self.material_supplier(lot).map(|plant| self.supplied_from(&lot.order, plant, self.now));
        if let Some((at, row)) = at.and_then(|at| Some((at, self.supplies.lots.get_mut(&lot.id)?))) {
            Arc::make_mut(row).material_at = at;
        }
    }

    /// Frees what is left of the review time, because the plant has accepted and can order the material now.
    pub(crate) fn order_material_now(&mut self, lot: &Booking) {
        let Some(plant) = self.material_supplier(lot) else { return };
        let at = self.supplied_from(&lot.order, plant, self.now);

        if let Some(row) = self.supplies.lots.get_mut(&lot.id).map(Arc::make_mut) {
            row.material_at = row.material_at.min(at);
        }
    }

    /// Gives the rest of a split lot the same prices. Each part's amounts follow its quantity.
    pub(crate) fn split_supplies(&mut self, lot: BookingId, rest: BookingId) {
        self.set_fixed_prices(rest, self.fixed_prices(lot).to_vec());
        if let Some(row) = self.supplies.lots.get(&lot).cloned() {
            self.supplies.lots.put(rest, Arc::new(LotSupplies { lot: rest, ..LotSupplies::clone(&row) }));
        }
    }

    /// Edits an operation's amounts, to take out a step that is not part of its charge after all.
    pub(crate) fn drop_step(&mut self, lot: BookingId, k: usize, edit: fn(&mut PricedSupplies)) {
        if let Some(agreed) =
            self.supplies.lots.get_mut(&lot).and_then(|row| Arc::make_mut(row).operations.get_mut(k))
        {
            edit(&mut agreed.priced);
        }
    }
}
