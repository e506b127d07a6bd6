//! The fulfilment rules. The files here apply to every booking. What happens when a job goes wrong is in `fair`, or in `legacy` for
//! replaying logs of earlier formats. Throughout, `t` is a traveller and `j` the index of one of its jobs.

mod access;
mod acts;
mod amendments;
mod companies;
mod counters;
mod delivery_notes;
mod earning;
mod events;
mod fair;
mod feeds;
mod fixed_prices;
mod inbox;
mod invariants;
mod jobs;
mod legacy;
mod liability;
mod membership;
mod outlays;
mod pauses;
mod pay;
mod placement;
mod plant_form;
mod plant_record;
mod quality;
mod rates;
mod readiness;
mod reconcile;
mod reports;
mod slot_booking;
mod slot_extension;
mod slot_occupants;
mod slot_return;
mod slots;
mod timeouts;
mod todos;
mod token_warnings;
mod transfers;
mod withdrawal;

pub use access::Party;
pub use fair::OrderStage;
#[cfg(feature = "planted")]
pub(crate) use fair::faults;
pub(crate) use invariants::check;
pub(crate) use reports::{check_time, milestone};

pub use plant_record::PlantRecord;
pub use transfers::Whereabouts;

use crate::base::features::Feature;
use crate::base::format::Format;
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::table::Table;
use crate::base::window::LATEST;
use crate::command::{Caller, Event, Happening, Reply};
use crate::fulfilment::*;
use crate::ledger::{Account, WHOLE_BP, share};
use crate::orders::booking::{Booking, DisturbanceKind, Progress, Status, Step};
use crate::orders::lots::Whole;
use crate::orders::order::Order;
use crate::orders::price;
use crate::schedule::rescheduling::Cause;
use crate::shopfloor::reports::CountSource;
use crate::state::{BookingRule, Regime, State};
use millpool_messages::{Message, msg};
use std::sync::Arc;

impl State {
    /// The travellers, by whole booking.
    pub fn travellers(&self) -> &Table<BookingId, Arc<Traveller>> {
        &self.fulfilment.travellers
    }

    /// The traveller of a lot's booking.
    pub fn traveller(&self, lot: BookingId) -> Option<&Arc<Traveller>> {
        self.fulfilment.travellers.get(&lot.whole())
    }

    /// Edits a copy of a traveller and stores it; None if the booking has none. Calls must not nest.
    fn edit_traveller<R>(
        &mut self,
        lot: BookingId,
        edit: impl FnOnce(&mut State, &mut Traveller) -> R,
    ) -> Option<R> {
        let old = self.traveller(lot)?.clone();
        let mut t = Traveller::clone(&old);
        let result = edit(self, &mut t);
        self.fulfilment.touched.insert(t.booking);
        if t != *old {
            self.alert_parties(&old, &t);
            self.feed_turns(&old, &t);
            self.note_messages(&old, &t);
            self.log_delivery_notes(&old, &t);
            self.fulfilment.put(Arc::new(t));
        }
        Some(result)
    }

    fn plant_of_step(&self, step: &Step) -> Option<&PlantId> {
        Some(&self.stations().get(&step.place.as_ref()?.machine)?.machine.plant)
    }

    /// A plant's name.
    pub fn plant_name(&self, plant: &PlantId) -> String {
        self.plants().get(plant).map_or_else(|| plant.to_string(), |plant| plant.name.clone())
    }
}

fn buyer_sends(order: &Order) -> bool {
    order.options.as_ref().is_some_and(|options| options.material_supply == Some(MaterialSupply::BuyerSends))
}

/// The last operation that has started.
fn last_started(lot: &Booking) -> Option<u32> {
    lot.steps.iter().rposition(|step| !step.is_planned()).map(|k| k as u32)
}

/// A lot's pieces that are not lost.
fn good_pieces(lot: &Booking) -> u32 {
    match lot.status {
        Status::Completed => lot.pieces_delivered() as u32,
        _ => lot.pieces_for(lot.steps.len() as u32) as u32,
    }
}

/// [`text`] that allows line breaks.
fn lines(field: &str, value: &str, least: usize, most: usize) -> Result<(), Refusal> {
    let flat = value.replace(['\r', '\n', '\t'], " ");
    text(field, flat.trim(), least, most).and_then(|()| text(field, &flat, least, most))
}
