//! `ShopFloorService`: dispatch lists, jobs and manual reports. The agent's health is in `agent_faults.rs`.

use super::capacity::sees_plant;
use super::path;
use super::plant::check_visible;
use super::status::{failure, refused};
use super::{Core, booked_times, key, own_job};
use crate::planner::Work;
use crate::wire::{agent, booking as wire, required};
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::fulfilment::{DatedReport, Fulfil};
use millpool_alliance::{
    Booking, BookingId, Caller, Command, Order, PlantId, Refusal, State, Status as BookingStatus, Step, price,
};
use millpool_proto::v1::{self, agent_event::What, report_work_request::Report};
use std::collections::BTreeSet;
use tonic::Status;

/// The steps of a lot, with their indices, that the caller's plants have to do or have done.
pub(super) fn assigned_steps<'a>(
    state: &'a State,
    caller: &'a Caller,
    lot: &'a Booking,
) -> impl Iterator<Item = usize> + 'a {
    let is_ordered = matches!(lot.status, BookingStatus::Confirmed | BookingStatus::Completed);
    let is_own = move |step: &Step| {
        let station = step.place.as_ref().and_then(|place| state.stations().get(&place.machine));
        station.is_some_and(|station| sees_plant(state, caller, &station.machine.plant))
    };
    (0..lot.steps.len()).filter(move |k| is_ordered && is_own(&lot.steps[*k]))
}

/// An order without what a plant may not see: the budget, exclusions and other plants' minutes,
/// and before the offer the buyer's details.
pub(super) fn order_for_plant(state: &State, caller: &Caller, id: BookingId, order: &Order) -> v1::Order {
    let mut shown = v1::Order { budget_fen: 0, excluded_plants: Vec::new(), ..wire::order(order) };
    if let Some(lot) = state.bookings().get(&id) {
        booked_times::clear_steps(&mut shown, &booked_times::hidden_steps(state, caller, lot));
    }
    if let Some(options) = &mut shown.options {
        (options.excluded_members, options.allowed_members) = Default::default();
        options.planned_permille.clear();
        (options.preferred_plant_ids, options.answer) = Default::default();
    }
    let Some(traveller) = state.traveller(id) else { return shown };
    match state.party(caller, traveller).filter(|party| party.knows_buyer(traveller)) {
        Some(party) if party.sees_all() || party.job_with_drawings(traveller).is_some() => {}
        Some(_) => shown.details.iter_mut().for_each(|details| details.drawings.clear()),
        None => {
            shown.reference.clear();
            shown.details = shown
                .details
                .map(|details| v1::OrderDetails { diameter_mm: details.diameter_mm, ..Default::default() });
        }
    }
    shown
}

/// A lot as its plants see it; None if the caller has no work on it. A tracked job stays readable after it has ended.
fn job(state: &State, caller: &Caller, id: &BookingId) -> Option<v1::Job> {
    let lot = state.bookings().get(id)?;
    let own: Vec<usize> = assigned_steps(state, caller, lot).collect();
    let party = state.traveller(*id).and_then(|traveller| Some((state.party(caller, traveller)?, traveller)));
    let had_job =
        party.as_ref().is_some_and(|(party, traveller)| party.jobs(traveller).any(|job| job.lot == *id));
    let buyer = party.is_none_or(|(party, traveller)| party.knows_buyer(traveller)).then_some(&lot.buyer);
    let next = own.iter().find(|k| !lot.steps[**k].is_finished()).or(own.last());
    let assignments: Vec<_> = own.iter().filter_map(|k| wire::lot_assignment(state, lot, *k)).collect();
    (had_job || !assignments.is_empty()).then(|| v1::Job {
        booking_id: id.to_string(),
        buyer_id: buyer.map(ToString::to_string).unwrap_or_default(),
        buyer_name: buyer
            .and_then(|id| state.buyers().get(id))
            .map(|buyer| buyer.name.clone())
            .unwrap_or_default(),
        order: Some(order_for_plant(state, caller, *id, &lot.order)),
        pieces_arriving: lot.pieces_for(next.map_or(0, |k| *k as u32)) as u32,
        assignments,
        promised_by_s: lot.promise.by,
        status: wire::status(lot.status).into(),
    })
}

pub(super) async fn get_dispatch_list(
    core: Core,
    caller: Caller,
    request: v1::GetDispatchListRequest,
) -> Result<v1::GetDispatchListResponse, Status> {
    let plant = PlantId::parse(&request.plant_id).map_err(|r| refused(&r))?;
    let view = core.read(request.consistency).await?;
    let state = view.state.0.as_of(core.clock.now_s());
    check_visible(&state, &caller, "plant_id", &plant).map_err(|r| refused(&r))?;
    let has_own_work =
        state.plants().get(&plant).is_some_and(|it| state.own_plans().get(&it.member).is_some());
    let (header, reader) = (Some(core.header(view.revision)), caller.clone());
    let build = move || {
        let list = own_job::dispatch_list(&state, &caller, &plant);
        let items = list.items.iter().chain(&list.overtaken);
        let ids: BTreeSet<BookingId> =
            items.filter_map(|item| BookingId::parse_reported(&item.booking_id).ok()).collect();
        let mut jobs: Vec<_> = ids.iter().filter_map(|id| job(&state, &caller, id)).collect();
        jobs.extend(own_job::jobs(&state, &caller, ids));
        v1::GetDispatchListResponse { header, list: Some(list), jobs }
    };
    if has_own_work {
        core.planner.turns.run(Work::Report, reader, build).await.map_err(failure)
    } else {
        Ok(build())
    }
}

pub(super) async fn get_job(
    core: Core,
    caller: Caller,
    request: v1::GetJobRequest,
) -> Result<v1::GetJobResponse, Status> {
    let id = BookingId::parse_reported(&request.booking_id).map_err(|r| refused(&r))?;
    let view = core.read(request.consistency).await?;
    let job = job(&view.state.0, &caller, &id).or_else(|| own_job::jobs(&view.state.0, &caller, [id]).pop());
    let job = job.ok_or_else(|| refused(&Refusal::unknown_booking(&id)))?;
    Ok(v1::GetJobResponse { header: Some(core.header(view.revision)), job: Some(job) })
}

pub(super) async fn report_work(
    core: Core,
    caller: Caller,
    request: v1::ReportWorkRequest,
) -> Result<v1::ReportWorkResponse, Status> {
    let body = v1::ReportWorkRequest { request_id: String::new(), ..request.clone() };
    let key = (!request.preview).then(|| key(path::ReportWork, &request.request_id, &body)).transpose()?;
    let mut event = read_report(body).map_err(|r| refused(&r))?;
    core.consensus.with_view(|view| model_energy(&view.state.0, &mut event));
    let lot = event.what.booking().unwrap_or(BookingId::numbered(0));
    let finished = match event.what {
        Happening::Finished { operation, .. } => Some(operation),
        _ => None,
    };
    let is_dated = request.at_s != 0 || request.started_at_s != 0 || request.confirmed;
    let command = if is_dated {
        let event = Event { at: request.at_s, ..event };
        Command::Fulfil(Box::new(Fulfil::Report(DatedReport {
            event,
            started_at: request.started_at_s,
            is_confirmed: request.confirmed,
        })))
    } else {
        Command::ReportManually { machine: event.machine, what: event.what }
    };
    let Some(key) = key else {
        let change =
            move |state: &State, caller: &Caller| crate::planner::fulfilment::after(state, caller, command);
        let (after, consequences) = super::consequences::preview(&core, &caller, lot, change).await?;
        let usage = finished.and_then(|operation| after.work(lot, operation)?.usage);
        return Ok(v1::ReportWorkResponse {
            header: Some(core.header(core.consensus.revision())),
            consequences,
            worked_s: usage.map_or(0, |usage| usage.setup_s + usage.run_s),
        });
    };
    let outcome = core.execute(caller, key, command).await?;
    Ok(v1::ReportWorkResponse { header: Some(core.header(outcome.revision)), ..Default::default() })
}

/// Reads a report, without the fields that only an agent can know.
fn read_report(request: v1::ReportWorkRequest) -> Result<Event, Refusal> {
    let what = match required("report", request.report)? {
        Report::Started(started) => What::OperationStarted(started),
        Report::Progress(progress) => {
            What::OperationProgress(v1::OperationProgress { left_s: 0, left_at_s: 0, ..progress })
        }
        Report::Finished(finished) => What::OperationFinished(v1::OperationFinished {
            measured_s: 0,
            energy_wh: 0,
            energy_measured: false,
            ..finished
        }),
        Report::Paused(paused) => What::OperationPaused(paused),
        Report::Scrapped(scrapped) => What::OperationScrapped(scrapped),
        Report::Down(down) => What::MachineDown(v1::MachineDown { is_over: false, ..down }),
        Report::Up(up) => What::MachineUp(up),
    };
    agent::read_event(v1::AgentEvent {
        machine_id: request.machine_id,
        what: Some(what),
        ..Default::default()
    })
}

/// Gives a manual finish the energy of its planned setup and run.
fn model_energy(state: &State, event: &mut Event) {
    let Happening::Finished { booking, operation, energy_wh, .. } = &mut event.what else { return };
    let (Some(lot), Some(station)) = (state.bookings().get(&*booking), state.stations().get(&event.machine))
    else {
        return;
    };
    if let Some(wanted) = lot.order.route.get(*operation as usize) {
        let place =
            lot.steps[*operation as usize].place.as_ref().filter(|place| place.machine == event.machine);
        let changeover_s = place.map_or(0, |place| place.changeover_s);
        *energy_wh = price::reckon_given(wanted, lot.pieces_for(*operation), &station.machine, changeover_s)
            .energy_wh
            .unsigned_abs();
    }
}
