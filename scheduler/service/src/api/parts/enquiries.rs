//! `EnquiryService` and `EnquiryMessageService`.

use super::{command, counted_page, current, shown};
use crate::api::enquiry_view::{ID_PREFIX, View, unlisted};
use crate::api::status::refused;
use crate::api::{Core, key, order, path};
use crate::wire::Mapped;
use millpool_alliance::encoding::checksum;
use millpool_alliance::parts::terms::NewMessage;
use millpool_alliance::parts::{NewEnquiry, PLANTS_MAX, PartCommand};
use millpool_alliance::refusal::text;
use millpool_alliance::registry::MachineClass;
use millpool_alliance::{Caller, Command, Order, PlantId, Refusal, State};
use millpool_proto::v1;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::mem::take;
use std::sync::Arc;
use tonic::Status;

/// Reads an order whose blank may be left to the plants.
pub(in crate::api) fn read_question(
    core: &Core,
    buyer: &Caller,
    order: Option<v1::Order>,
) -> Result<Order, Refusal> {
    let order = order.map(|order| v1::Order { size: Some(order.size.unwrap_or_default()), ..order });
    order::read_asked(core, buyer, order)
}

/// The plants that can be asked, the most suitable first.
pub(in crate::api) fn ranked(
    state: &State,
    buyer: &Caller,
    order: &Order,
) -> Result<Vec<v1::EligiblePlant>, Refusal> {
    let mut eligible = Vec::from_iter(state.eligible_plants(order)?);
    eligible.sort_by_key(|(_, machines)| machines.iter().map(|machine| machine.rate_fen_per_hour).min());
    let makers = state.makers_of(&buyer.id, order.part_name());
    let plants = eligible.into_iter().map(|(plant, machines)| {
        let classes: BTreeSet<String> =
            machines.iter().map(|machine| machine.class.name().to_owned()).collect();
        v1::EligiblePlant {
            plant_id: plant.to_string(),
            name: state.plant_name(plant),
            lacking_class_ids: lacking_classes(state, order, plant, &classes),
            class_ids: classes.into_iter().collect(),
            has_made_part: makers.contains(plant),
            unlisted: unlisted(state, order, plant),
            ..Default::default()
        }
    });
    let mut plants: Vec<_> = plants.collect();
    plants.sort_by_key(|plant| {
        (
            !plant.has_made_part,
            plant.lacking_class_ids.len(),
            plant.unlisted.is_some(),
            Reverse(plant.class_ids.len()),
        )
    });
    Ok(plants)
}

/// The classes of an order's route that a plant lacks. Without a route, the blank's shape suggests one.
fn lacking_classes(state: &State, order: &Order, plant: &PlantId, classes: &BTreeSet<String>) -> Vec<String> {
    if !order.route.is_empty() {
        let lacking = order.route.iter().filter(|step| state.cheapest_machine(order, step, plant).is_none());
        let names: BTreeSet<String> = lacking.map(|step| step.class.name().to_owned()).collect();
        return names.into_iter().collect();
    }

    let is_round = order.details.as_ref().is_some_and(|details| details.diameter_mm > 0);
    let (likely, others) = match is_round {
        true => (MachineClass::Lathe.name(), &["turn-mill"][..]),
        false => (MachineClass::Mill.name(), &["turn-mill", "five-axis"][..]),
    };

    let can_cut = classes.contains(likely) || others.iter().any(|name| classes.contains(*name));
    Vec::from_iter((order.size.x_mm > 0 && !can_cut).then(|| likely.to_owned()))
}

pub(crate) async fn plants(
    core: Core,
    caller: Caller,
    request: v1::ListEligiblePlantsRequest,
) -> Result<v1::ListEligiblePlantsResponse, Status> {
    let read = core.read(request.consistency).await?;
    let plants = read_question(&core, &caller, request.order)
        .and_then(|order| ranked(&current(&core), &caller, &order));
    Ok(v1::ListEligiblePlantsResponse {
        header: Some(core.header(read.revision)),
        plants: plants.map_err(|r| refused(&r))?,
    })
}

pub(crate) async fn open(
    core: Core,
    caller: Caller,
    mut request: v1::OpenEnquiryRequest,
) -> Result<v1::OpenEnquiryResponse, Status> {
    let key = key(path::OpenEnquiry, &take(&mut request.request_id), &request)?;
    // A retry finds its enquiry by this id, which also reveals nothing about other buyers.
    let id = format!("{ID_PREFIX}{:08x}", checksum(&(&caller.id, &key.id)) >> 32);
    let order = Arc::new(read_question(&core, &caller, request.order).map_err(|r| refused(&r))?);
    order::check_contact(&order).map_err(|r| refused(&r))?;
    if let Some(missing) = core.missing_drawing(&caller.id, &order).await? {
        return Err(refused(&missing));
    }
    let mut plant_ids = request.plant_ids;
    if plant_ids.is_empty() {
        let makers = current(&core).repeating_plants(&caller.id, &order);
        plant_ids.extend(makers.iter().take(PLANTS_MAX).map(ToString::to_string));
    }
    if plant_ids.is_empty() {
        // The state machine refuses an invalid order.
        let mut best = ranked(&current(&core), &caller, &order).unwrap_or_default();
        if !order.route.is_empty() && best.iter().any(|plant| plant.lacking_class_ids.is_empty()) {
            best.retain(|plant| plant.lacking_class_ids.is_empty());
        }
        plant_ids.extend(best.into_iter().take(PLANTS_MAX).map(|plant| plant.plant_id));
    }
    let plants: Vec<PlantId> = Mapped::read(plant_ids).map_err(|r| refused(&r))?;
    let outcome = core
        .execute(caller.clone(), key, command(PartCommand::Ask(NewEnquiry { id: id.clone(), order, plants })))
        .await?;
    Ok(v1::OpenEnquiryResponse {
        header: Some(core.header(outcome.revision)),
        enquiry: shown(&current(&core), &caller, &id)?,
    })
}

pub(crate) async fn send_message(
    core: Core,
    caller: Caller,
    mut request: v1::SendEnquiryMessageRequest,
) -> Result<v1::SendEnquiryMessageResponse, Status> {
    let key = key(path::SendEnquiryMessage, &take(&mut request.request_id), &request)?;
    core.linearize().await?;
    let message = read_message(&current(&core), &caller, request).map_err(|r| refused(&r))?;

    let id = message.enquiry.clone();
    let command = Command::EnquiryMessage(Arc::new(message));
    let outcome = core.execute(caller.clone(), key, command).await?;
    Ok(v1::SendEnquiryMessageResponse {
        header: Some(core.header(outcome.revision)),
        enquiry: shown(&current(&core), &caller, &id)?,
    })
}

fn read_message(
    state: &State,
    caller: &Caller,
    request: v1::SendEnquiryMessageRequest,
) -> Result<NewMessage, Refusal> {
    let view = View::of(state, caller, &request.enquiry_id)?;
    let asked = view.plants.iter().find(|asked| asked.plant.as_str() == request.plant_id);
    let asked = asked.ok_or_else(|| Refusal::unknown("plant_id", &request.plant_id))?;

    Ok(NewMessage { plant: asked.plant.clone(), enquiry: request.enquiry_id, text: request.text })
}

pub(crate) async fn close(
    core: Core,
    caller: Caller,
    mut request: v1::CloseEnquiryRequest,
) -> Result<v1::CloseEnquiryResponse, Status> {
    let key = key(path::CloseEnquiry, &take(&mut request.request_id), &request)?;
    text("enquiry_id", &request.enquiry_id, 1, 40).map_err(|r| refused(&r))?;
    let outcome =
        core.execute(caller.clone(), key, command(PartCommand::Close(request.enquiry_id.clone()))).await?;
    Ok(v1::CloseEnquiryResponse {
        header: Some(core.header(outcome.revision)),
        enquiry: shown(&current(&core), &caller, &request.enquiry_id)?,
    })
}

pub(crate) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetEnquiryRequest,
) -> Result<v1::GetEnquiryResponse, Status> {
    let read = core.read(request.consistency).await?;
    let enquiry = shown(&read.state.0.as_of(core.clock.now_s()), &caller, &request.enquiry_id)?;
    Ok(v1::GetEnquiryResponse { header: Some(core.header(read.revision)), enquiry })
}

pub(crate) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListEnquiriesRequest,
) -> Result<v1::ListEnquiriesResponse, Status> {
    let read = core.read(request.consistency).await?;
    let state = read.state.0.as_of(core.clock.now_s());
    let is_group = !request.group_id.is_empty();
    let mut views = View::all(&state, &caller);
    views.retain(|view| !is_group || view.group_id() == request.group_id);

    let (page, next_page_token) = counted_page(views.into_iter(), &request.page)?;
    let enquiries = page.iter().map(|view| view.shown(is_group)).collect();
    Ok(v1::ListEnquiriesResponse { header: Some(core.header(read.revision)), enquiries, next_page_token })
}
