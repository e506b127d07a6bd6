//! `SlotService` and `SlotExtensionService`: machine time by the hour.

use super::booking::shown_lots;
use super::capacity::sees_plant;
use super::status::{failure, refused};
use super::{Core, key, path};
use crate::planner::Work;
use crate::wire::{Mapped, booking as wire, required};
use millpool_alliance::fulfilment::slot::ExtendSlot;
use millpool_alliance::fulfilment::{FreeSlots, Fulfil, HourlyMachine, SlotRequest, SlotSearch};
use millpool_alliance::{Booking, BookingId, Caller, Command, Entry, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::collections::BTreeSet;
use std::mem::take;
use std::sync::Arc;
use tonic::Status;

pub(super) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListSlotsRequest,
) -> Result<v1::ListSlotsResponse, Status> {
    let read = core.read(request.consistency).await?;
    let state = read.state.0.as_of(core.clock.now_s());
    let found =
        core.planner.turns.run(Work::LongQuote, caller.clone(), move || calendar(&state, &caller, request));
    let found = found.await.map_err(failure)?.map_err(|r| refused(&r))?;
    Ok(v1::ListSlotsResponse { header: Some(core.header(read.revision)), ..found })
}

fn calendar(
    state: &State,
    caller: &Caller,
    request: v1::ListSlotsRequest,
) -> Result<v1::ListSlotsResponse, Refusal> {
    let search = SlotSearch {
        class_name: request.class_name,
        length_s: request.length_s,
        from: request.from_s,
        until: request.until_s,
        material: request.material,
        replaces: Mapped::read(request.replaces_booking_id)?,
    };
    let found = state.free_slots(caller, search)?;
    let shown = |free: FreeSlots| {
        let machine = &state.stations().get(&free.hourly.machine)?.machine;
        Some(v1::FreeSlots {
            machine: free.hourly.wire(),
            machine_name: machine.name.clone(),
            plant_id: machine.plant.to_string(),
            plant_name: state.plant_name(&machine.plant),
            price: Some(wire::price(&free.price)),
            starts_s: free.starts,
        })
    };
    let stations =
        state.hourly_machines().values().filter_map(|hourly| state.stations().get(&hourly.machine));
    let classes: BTreeSet<_> = stations.map(|station| station.machine.class).collect();
    Ok(v1::ListSlotsResponse {
        header: None,
        machines: found.machines.into_iter().filter_map(shown).collect(),
        class_names: classes.into_iter().map(|class| class.name().to_owned()).collect(),
        commercial_terms: state.policy().commercial.terms.wire(),
        cancellation_fee_fen: found.cancellation_fee_fen,
        length_s: found.length_s,
    })
}

pub(super) async fn book(
    core: Core,
    caller: Caller,
    mut request: v1::BookSlotRequest,
) -> Result<v1::BookSlotResponse, Status> {
    let shown = request.commercial_terms.take();
    let key = key(path::BookSlot, &take(&mut request.request_id), &request)?;
    let slot = required("slot", request.slot).and_then(SlotRequest::read).map_err(|r| refused(&r))?;
    let details = slot.details.clone().unwrap_or_default();
    details.check().map_err(|r| refused(&r))?;
    let current: v1::CommercialTerms = core.applied().policy().commercial.terms.wire();
    let command = match core.missing_file(&caller.id, "slot.details.drawings", &details.drawings).await? {
        Some(missing) => Err(missing),
        None if shown.is_some_and(|shown| shown != current) => Err(Refusal::new(
            Reason::RevisionMismatch,
            msg!("slot-terms-changed", "the commercial terms have changed; read them and book again"),
        )),
        None => Ok(Command::Fulfil(Box::new(Fulfil::BookSlot(slot)))),
    };
    let outcome = core.execute_if(caller.clone(), key, command).await?;
    let booking = shown_lots(&core, &caller, outcome.result.as_ref().map_or(&[][..], |reply| reply.lots()))?;
    Ok(v1::BookSlotResponse { header: Some(core.header(outcome.revision)), booking: Some(booking) })
}

pub(super) async fn extend(
    core: Core,
    caller: Caller,
    mut request: v1::ExtendSlotRequest,
) -> Result<v1::ExtendSlotResponse, Status> {
    let request_id = take(&mut request.request_id);
    let key = (!request.preview).then(|| key(path::ExtendSlot, &request_id, &request)).transpose()?;
    let booking = BookingId::parse(&request.booking_id).map_err(|r| refused(&r))?;
    let extension = ExtendSlot { booking, extra_s: request.extra_s, price_max_fen: request.price_max_fen };
    let (revision, lots, response) = match key {
        Some(key) => {
            let outcome = core.execute(caller.clone(), key, Command::ExtendSlot(extension)).await?;
            let lots = outcome.result.as_ref().map_or(&[][..], |reply| reply.lots());
            (outcome.revision, lots.to_vec(), v1::ExtendSlotResponse::default())
        }
        None => {
            core.linearize().await?;
            let state = core.applied().as_of(core.clock.now_s());
            let revision = state.revision();
            let buyer = caller.clone();
            let tried = core
                .planner
                .turns
                .run(Work::Report, caller.clone(), move || preview(state, buyer, extension));
            let (lots, response) = tried.await.map_err(failure)?.map_err(|r| refused(&r))?;
            (revision, lots, response)
        }
    };
    Ok(v1::ExtendSlotResponse {
        header: Some(core.header(revision)),
        booking: Some(shown_lots(&core, &caller, &lots)?),
        end_s: lots.first().and_then(|lot| lot.completes_at()).unwrap_or(0),
        ..response
    })
}

/// The slot as an extension would leave it, and the figures of a preview.
fn preview(
    mut state: State,
    caller: Caller,
    extension: ExtendSlot,
) -> Result<(Vec<Arc<Booking>>, v1::ExtendSlotResponse), Refusal> {
    let id = extension.booking;
    let extra_max_s = state.longest_extension_s(&caller, &id)?;
    let price_fen = |state: &State| state.bookings().get(&id).map_or(0, |lot| lot.promise.price.total_fen());
    let was_fen = price_fen(&state);
    if extension.extra_s != 0 {
        let command = Command::ExtendSlot(extension);
        state.attempt(state.revision() + 1, &Entry { at: state.now(), caller, request: None, command })?;
    }
    let added_fen = price_fen(&state) - was_fen;
    Ok((state.lots(&id).to_vec(), v1::ExtendSlotResponse { added_fen, extra_max_s, ..Default::default() }))
}

pub(super) async fn list_machines(
    core: Core,
    caller: Caller,
    request: v1::ListHourlyMachinesRequest,
) -> Result<v1::ListHourlyMachinesResponse, Status> {
    let read = core.read(request.consistency).await?;
    let state = &read.state.0;
    let own = state.hourly_machines().values().filter(|hourly| {
        state
            .stations()
            .get(&hourly.machine)
            .is_some_and(|station| sees_plant(state, &caller, &station.machine.plant))
    });
    let machines = own.map(|hourly| -> v1::HourlyMachine { hourly.wire() }).collect();
    Ok(v1::ListHourlyMachinesResponse { header: Some(core.header(read.revision)), machines })
}

pub(super) async fn put_machine(
    core: Core,
    caller: Caller,
    mut request: v1::PutHourlyMachineRequest,
) -> Result<v1::PutHourlyMachineResponse, Status> {
    let key = key(path::PutHourlyMachine, &take(&mut request.request_id), &request)?;
    let v1::PutHourlyMachineRequest { machine_id, enabled, allows_remote, note, .. } = request;
    let machine = v1::HourlyMachine { machine_id, enabled, allows_remote, note };
    let hourly = HourlyMachine::read(machine.clone()).map_err(|r| refused(&r))?;
    let outcome = core.execute(caller, key, Command::Fulfil(Box::new(Fulfil::PutHourly(hourly)))).await?;
    Ok(v1::PutHourlyMachineResponse { header: Some(core.header(outcome.revision)), machine: Some(machine) })
}
