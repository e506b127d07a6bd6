//! Keeps each part's estimate with the plant's answer and the measured time.

use super::{Blank, ConfirmedPrice, Estimate, IndicatedPart, MeasuredLot};
use crate::base::encoding::checksum;
use crate::base::features::Feature;
use crate::base::id::{BookingId, PrincipalId};
use crate::capacity::registry::Machine;
use crate::orders::booking::{Booking, Status};
use crate::orders::details::Drawing;
use crate::orders::lots::Whole;
use crate::orders::order::Order;
use crate::orders::price;
use crate::parts::part_key;
use crate::state::State;
use std::sync::Arc;

/// Most parts that are kept; the one that changed longest ago goes first.
const PARTS_MAX: usize = 5000;
/// A route without one of these classes does not cut a part from solid.
const CUTTING_CLASSES: [&str; 4] = ["lathe", "mill", "five-axis", "turn-mill"];

/// A part that has an indication.
pub(super) struct ModelledPart {
    pub(super) key: u64,
    pub(super) estimate: Estimate,
}

fn is_model(file: &Drawing) -> bool {
    let ending = file.name.rsplit_once('.').map_or("", |(_, ending)| ending);
    ending.eq_ignore_ascii_case("step") || ending.eq_ignore_ascii_case("stp")
}

/// An order's run time for one piece, over all operations. The order may be unchecked.
pub(super) fn stated_piece_ms(order: &Order) -> i64 {
    let pieces = order.quantity.max(1);
    order.route.iter().map(|operation| operation.piece_ms() + operation.run_s_per_lot * 1000 / pieces).sum()
}

impl State {
    /// The parts with an answer or a measured time.
    pub fn indicated_parts(&self) -> impl Iterator<Item = &IndicatedPart> {
        self.indications.parts.values().map(|part| &**part)
    }

    /// A buyer's part, if it has an estimate. Buyers never share a record.
    pub(super) fn modelled_part(&self, buyer: &PrincipalId, order: &Order) -> Option<ModelledPart> {
        let details = order.details.as_ref()?;
        let model = details.drawings.iter().find(|file| is_model(file))?;

        Some(ModelledPart {
            estimate: self.model_estimate(order)?,
            key: checksum(&((buyer, &model.sha256), part_key(&details.part), &order.material, order.size)),
        })
    }

    /// An order's estimate, if it has a STEP model and is cut from solid.
    pub(super) fn model_estimate(&self, order: &Order) -> Option<Estimate> {
        let details = order.details.as_ref().filter(|it| it.drawings.iter().any(is_model))?;
        let is_cut = order.route.iter().any(|operation| CUTTING_CLASSES.contains(&operation.class.name()));
        if !self.has(Feature::PriceIndications) || order.is_slot() || !is_cut {
            return None;
        }

        let blank = Blank {
            material_ids: &order.material_ids,
            size: order.size,
            is_round: details.diameter_mm > 0,
            mass_g: Some(order.mass_g).filter(|mass_g| *mass_g > 0),
        };
        blank.estimate().ok()
    }

    /// Records the answers that were booked. Bookings numbered above `known` are new.
    pub(crate) fn record_confirmed_prices(&mut self, known: u64) {
        self.drop_cancelled_prices();

        for id in (known + 1..=self.bookings_given).map(BookingId::numbered) {
            if let Some(part) =
                self.bookings().get(&id).and_then(|lot| self.modelled_part(&lot.buyer, &lot.order))
                && let Some(answer) = self.confirmed_price(id, &part.estimate)
            {
                self.edit_indicated(&part, |row| row.answer = Some(answer));
                self.calibrate_prices();
            }
        }
    }

    /// Drops the answers of bookings that this entry has cancelled, unless a factor has used them.
    fn drop_cancelled_prices(&mut self) {
        let is_cancelled = |lot: &Arc<Booking>| !lot.is_open() && lot.status != Status::Completed;
        if !self.changes.bookings.values().any(is_cancelled) {
            return;
        }

        let is_void =
            |answer: &ConfirmedPrice| self.changes.bookings.get(&answer.booking).is_some_and(is_cancelled);
        let parts: Vec<IndicatedPart> = self
            .uncounted_parts()
            .filter(|part| part.answer.as_ref().is_some_and(is_void))
            .cloned()
            .collect();
        for part in parts {
            self.indications.parts.take(&part.key);
            if part.measured.is_some() {
                self.indications.parts.put(part.key, Arc::new(IndicatedPart { answer: None, ..part }));
            }
        }
    }

    fn confirmed_price(&self, id: BookingId, estimate: &Estimate) -> Option<ConfirmedPrice> {
        let lots = self.lots(&id);
        let whole = Whole::of(&lots)?;
        let answer = whole.first.order.booked_answer()?;

        let mut fen = answer.one_off_fen;
        for lot in &lots {
            for (k, operation) in lot.order.route.iter().enumerate() {
                let machine = self.machine_of_step(lot, k)?;
                let by_use = price::reckon(operation, lot.order.quantity, machine);
                fen += self
                    .fixed_fen(lot, k, &machine.plant)
                    .unwrap_or(by_use.processing_fen + by_use.setup_fen);
            }
        }

        let order = whole.order();
        Some(ConfirmedPrice {
            booking: id,
            buyer: whole.first.buyer.clone(),
            member: self.plants().get(&answer.plant)?.member.clone(),
            formula_fen: estimate.work_fen(order.quantity),
            indicated_fen: self.indicated_fen(estimate, order.quantity),
            fen,
            piece_ms: stated_piece_ms(&order),
        })
    }

    /// Records a lot's time once all its operations are measured, and drops it if a finish is withdrawn.
    pub(crate) fn record_measured_lot(&mut self, id: BookingId) {
        let Some(lot) = self.bookings().get(&id) else { return };
        let Some(part) = self.modelled_part(&lot.buyer, &lot.order) else { return };

        let measured = self.measured_lot(lot);
        let before = self.indications.parts.get(&part.key).and_then(|row| row.measured.as_ref());
        if measured.is_some() || before.is_some_and(|before| before.lot == id) {
            self.edit_indicated(&part, |row| row.measured = measured);
        }
    }

    fn measured_lot(&self, lot: &Booking) -> Option<MeasuredLot> {
        let mut piece_ms = 0;
        for k in 0..lot.steps.len() {
            let sample = self.sample(lot, k)?;
            piece_ms += sample.run_s * 1000 / sample.pieces;
        }

        let plant = self.machine_of_step(lot, 0)?.plant.clone();
        (piece_ms > 0).then_some(MeasuredLot { lot: lot.id, plant, piece_ms })
    }

    fn machine_of_step(&self, lot: &Booking, k: usize) -> Option<&Machine> {
        let place = lot.steps.get(k)?.place.as_ref()?;
        Some(&self.stations().get(&place.machine)?.machine)
    }

    fn edit_indicated(&mut self, part: &ModelledPart, edit: impl FnOnce(&mut IndicatedPart)) {
        let new = IndicatedPart {
            key: part.key,
            estimated_ms: part.estimate.piece_ms,
            answer: None,
            measured: None,
            is_counted: false,
            updated_at: self.now,
        };
        let mut row = self.indications.parts.take(&part.key).map_or(new, Arc::unwrap_or_clone);
        edit(&mut row);
        if row.answer.is_none() && row.measured.is_none() {
            return;
        }

        if self.indications.parts.len() >= PARTS_MAX
            && let Some(oldest) = self.indicated_parts().min_by_key(|row| row.updated_at).map(|row| row.key)
        {
            self.indications.parts.take(&oldest);
        }
        self.indications.parts.put(part.key, Arc::new(IndicatedPart { updated_at: self.now, ..row }));
    }
}
