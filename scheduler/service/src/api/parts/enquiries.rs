//! `EnquiryService`.

use super::{command, counted_page};
use crate::api::enquiry_view::{ID_PREFIX, View, unlisted};
use crate::api::status::refused;
use crate::api::{Core, key, order, path};
use crate::wire::{Mapped, booking as wire};
use millpool_alliance::agreement::Priced;
use millpool_alliance::documents::Extension;
use millpool_alliance::encoding::checksum;
use millpool_alliance::parts::{NewEnquiry, PLANTS_MAX, PartCommand, PlantAnswer};
use millpool_alliance::refusal::text;
use millpool_alliance::supplies::PriceList;
use millpool_alliance::{Caller, Command, Entry, Feature, Order, PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::mem::take;
use std::sync::Arc;
use tonic::Status;

fn current(core: &Core) -> State {
    core.applied().as_of(core.clock.now_s())
}

fn shown(state: &State, caller: &Caller, id: &str) -> Result<Option<v1::Enquiry>, Status> {
    Ok(Some(View::of(state, caller, id).map_err(|r| refused(&r))?.shown(true)))
}

/// Reads an order whose blank may be left to the plants.
pub(in crate::api) fn read_question(
    core: &Core,
    buyer: &Caller,
    order: Option<v1::Order>,
) -> Result<Order, Refusal> {
    let order = order.map(|order| v1::Order { size: Some(order.size.unwrap_or_default()), ..order });
    order::read_new(core, buyer, order)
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
            class_ids: classes.into_iter().collect(),
            has_made_part: makers.contains(plant),
            unlisted: unlisted(state, order, plant),
        }
    });
    let mut plants: Vec<_> = plants.collect();
    plants.sort_by_key(|plant| {
        (!plant.has_made_part, plant.unlisted.is_some(), Reverse(plant.class_ids.len()))
    });
    Ok(plants)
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
        // The state machine refuses an invalid order.
        let best = ranked(&current(&core), &caller, &order).unwrap_or_default();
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

/// The buyer's order with the answer's blank, and no other details.
fn read_blank(
    state: &State,
    asked: v1::Order,
    request: &v1::AnswerEnquiryRequest,
) -> Result<v1::Order, Refusal> {
    if request.size.is_some() || request.mass_g > 0 {
        state.require(Feature::PlantsChooseBlanks, "size")?;
    }

    let size = request.size.or(asked.size);
    let mass_g = if request.mass_g > 0 { request.mass_g } else { asked.mass_g };
    let diameter_mm = match (&request.size, &asked.details) {
        (None, Some(details)) => details.diameter_mm,
        _ => request.diameter_mm,
    };

    let lacks_size = size.unwrap_or_default() == v1::Size::default();
    if !request.decline && (lacks_size || mass_g == 0) {
        let accepted =
            msg!("accepted-answer-blank", "the blank's size and mass, which the buyer has left to you");
        return Err(Refusal::of_field(
            Reason::InvalidField,
            if lacks_size { "size" } else { "mass_g" },
            0,
            accepted,
        ));
    }
    Ok(v1::Order {
        size,
        mass_g,
        details: Some(v1::OrderDetails { diameter_mm, ..Default::default() }),
        ..asked
    })
}

/// The command for an answer, with its fixed price and what holds with that.
fn with_price(answer: PlantAnswer, request: v1::AnswerEnquiryRequest) -> Result<Command, Refusal> {
    let v1::AnswerEnquiryRequest { fen_per_piece, prices, valid_days, .. } = request;
    let command = command(PartCommand::Answer(answer.clone()));
    let Some(work) = answer.work else { return Ok(command) };

    let mut rates = <PriceList as Mapped<v1::PriceList>>::read(prices.unwrap_or_default())?;
    for rate in rates.materials.iter_mut().filter(|rate| rate.name.is_empty()) {
        rate.name.clone_from(&work.material);
    }

    if fen_per_piece != 0 {
        return Ok(Command::carrying(Extension::Priced(Arc::new(Priced {
            command,
            fen_per_piece,
            rates,
            valid_days,
        }))));
    }
    if valid_days > 0 || rates != PriceList::default() {
        let accepted = msg!(
            "accepted-answer-fixed",
            "a fixed price, because the answer has a period or its own prices for supplies"
        );
        return Err(Refusal::of_field(Reason::InvalidField, "fen_per_piece", 0, accepted));
    }
    Ok(command)
}

fn read_answer(
    core: &Core,
    caller: &Caller,
    request: v1::AnswerEnquiryRequest,
) -> Result<PlantAnswer, Refusal> {
    let state = current(core);
    let asked = wire::order(&View::of(&state, caller, &request.enquiry_id)?.enquiry.order);
    let blank = read_blank(&state, asked, &request)?;

    let mut work = v1::Order {
        route: request.route,
        wait_before_s: request.wait_before_s,
        outside_step_before: request.outside_step_before,
        options: None,
        ..blank
    };
    // The automatic rule looks at all plants' shifts, and this plant's may be shorter.
    let is_automatic = |step: &&mut v1::Operation| match step.pause() {
        v1::PauseRule::Unspecified => request.fen_per_piece != 0 && !step.splittable,
        rule => rule == v1::PauseRule::Automatic,
    };
    for step in work.route.iter_mut().filter(is_automatic) {
        step.set_pause(v1::PauseRule::BetweenPieces);
    }
    Ok(PlantAnswer {
        enquiry: request.enquiry_id,
        plant: PlantId::parse(&request.plant_id)?,
        work: if request.decline { None } else { Some(Arc::new(order::read_order(core, Some(work))?)) },
        one_off_fen: request.one_off_fen,
        text: request.text,
    })
}

/// What a piece of an answer costs at its plant's rates, without supplies.
fn piece_by_use_fen(state: &State, caller: &Caller, answer: &PlantAnswer) -> Option<i64> {
    let work =
        answer.work.as_ref().filter(|_| crate::api::capacity::sees_plant(state, caller, &answer.plant))?;
    let work = Order::clone(work).with_supplies(Default::default());
    state.check_order(&work).ok()?;

    Some(state.lowest_price_at(&work, &answer.plant).ok()?.0 / work.quantity)
}

pub(crate) async fn answer(
    core: Core,
    caller: Caller,
    mut request: v1::AnswerEnquiryRequest,
) -> Result<v1::AnswerEnquiryResponse, Status> {
    let (request_id, id) = (take(&mut request.request_id), request.enquiry_id.clone());
    let key = (!request.preview).then(|| key(path::AnswerEnquiry, &request_id, &request)).transpose()?;
    core.linearize().await?;

    let fen_per_piece = if request.decline { 0 } else { request.fen_per_piece };
    let is_confirmed = request.confirmed || request.preview;
    let answer = read_answer(&core, &caller, request.clone()).map_err(|r| refused(&r))?;
    let by_use_fen = piece_by_use_fen(&current(&core), &caller, &answer);
    if let Some(by_use_fen) = by_use_fen.filter(|_| !is_confirmed) {
        State::question_piece_price(fen_per_piece, by_use_fen).map_err(|r| refused(&r))?;
    }

    let command = with_price(answer, request).map_err(|r| refused(&r))?;
    let (revision, state) = match key {
        Some(key) => (core.execute(caller.clone(), key, command).await?.revision, current(&core)),
        None => {
            let mut state = current(&core);
            let (revision, entry) =
                (state.revision(), Entry { at: state.now(), caller: caller.clone(), request: None, command });
            state.attempt(revision + 1, &entry).map_err(|r| refused(&r))?;
            (revision, state)
        }
    };
    Ok(v1::AnswerEnquiryResponse {
        header: Some(core.header(revision)),
        enquiry: shown(&state, &caller, &id)?,
        by_use_fen_per_piece: by_use_fen.unwrap_or(0),
    })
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
