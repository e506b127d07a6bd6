//! Material and workpieces on the road. Buyers send material when its job is offered, plants forward pieces at once, and each
//! receiver signs on arrival.

use super::scenario::Scenario;
use millpool_alliance::arrange::Layout;
use millpool_alliance::fulfilment::{Act, Action, Fulfil, Transfer, Traveller};
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, BookingId, Command, State, price};

/// A report on a transfer.
#[derive(Clone, Copy)]
pub(super) struct Shipment {
    pub(super) at: i64,
    lot: BookingId,
    action: Action,
    transfer: u32,
}

impl Shipment {
    pub(super) fn command(self) -> Command {
        let act = Act::new(self.lot, self.action, self.transfer);
        Command::Fulfil(Box::new(Fulfil::Act(act, Layout::default())))
    }
}

/// The next departure or arrival.
pub(super) fn next(scenario: &Scenario, state: &State) -> Option<Shipment> {
    state.open_bookings().filter_map(|lot| next_of(scenario, state, lot)).min_by_key(|shipment| shipment.at)
}

/// Whether the pieces for an operation are at its plant.
pub(super) fn has_arrived(state: &State, lot: BookingId, operation: u32) -> bool {
    state.traveller(lot).is_some_and(|traveller| open_leg(traveller, lot, operation).is_none())
}

/// Whether a lot's buyer has forgotten its material, and has not been reminded yet.
pub(super) fn is_forgotten(scenario: &Scenario, lot: &Booking) -> bool {
    // A report of missing material sets the release.
    lot.order.release == 0 && scenario.fate(&lot.order).has_late_material
}

/// The transfer to an operation that is on the road, or else the one that has yet to leave.
fn open_leg(traveller: &Traveller, lot: BookingId, operation: u32) -> Option<&Transfer> {
    let open = traveller.route(lot).filter(|leg| leg.operation() == operation && leg.received_at == 0);
    open.min_by_key(|leg| leg.sent_at == 0)
}

fn next_of(scenario: &Scenario, state: &State, lot: &Booking) -> Option<Shipment> {
    let operation = lot.steps.iter().position(|step| !step.is_finished())? as u32;
    let traveller = state.traveller(lot.id)?;
    let leg = open_leg(traveller, lot.id, operation)?;
    let shipment = |action, at| Shipment { at: ceil_tick(at), lot: lot.id, action, transfer: leg.id };

    if leg.sent_at != 0 {
        return Some(shipment(Action::Receive, arrival(scenario, state, lot, leg)?));
    }

    let job = traveller.job_of(lot.id, operation).filter(|job| job.was_offered && leg.send_by != 0)?;
    if !leg.from.is_buyer() {
        return Some(shipment(Action::Send, leg.ready_at));
    }

    let packed_at = job.offer_at + scenario.fate(&lot.order).packing_s;
    (!is_forgotten(scenario, lot)).then(|| shipment(Action::Send, leg.send_by.min(packed_at)))
}

fn arrival(scenario: &Scenario, state: &State, lot: &Booking, leg: &Transfer) -> Option<i64> {
    let Some(from) = &leg.from.plant else {
        let delay_s = scenario.fate(&lot.order).material_delay_s;
        return Some(state.material_arrives(&lot.order, leg.sent_at) + delay_s);
    };

    let to = state.plants().get(leg.to.plant.as_ref()?)?;
    Some(leg.sent_at + price::trip(&state.policy().transport, state.plants().get(from)?, to).seconds)
}
