//! A plant's answer to an enquiry, and its preview.

use super::suggestions::{Route, SuggestedPrice, plan_lead_days};
use super::{command, current, shown};
use crate::api::enquiry_view::View;
use crate::api::status::refused;
use crate::api::{Core, answer_drafts, key, order, path};
use crate::wire::{Mapped, booking as wire};
use millpool_alliance::parts::{Enquiry, PartCommand, PlantAnswer, StatedTerms};
use millpool_alliance::supplies::PriceList;
use millpool_alliance::{Caller, Command, Entry, PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::mem::take;
use std::sync::Arc;
use tonic::Status;

/// An answer that is ready for the log.
struct Prepared {
    command: Command,
    by_use_fen: Option<i64>,
    suggested: Option<SuggestedPrice>,
}

pub(crate) async fn answer(
    core: Core,
    caller: Caller,
    mut request: v1::AnswerEnquiryRequest,
) -> Result<v1::AnswerEnquiryResponse, Status> {
    let request_id = take(&mut request.request_id);
    let key = (!request.preview).then(|| key(path::AnswerEnquiry, &request_id, &request)).transpose()?;
    core.linearize().await?;

    let state = current(&core);
    let enquiry = View::of(&state, &caller, &request.enquiry_id).map_err(|r| refused(&r))?.enquiry;

    let request = with_drafted_route(&state, enquiry, request);
    let answer = read_answer(&core, enquiry, request.clone()).map_err(|r| refused(&r))?;

    let sees_plant = crate::api::capacity::sees_plant(&state, &caller, &answer.plant);
    let route = answer.work.as_deref().filter(|_| sees_plant).map(|work| Route {
        state: &state,
        enquiry,
        plant: &answer.plant,
        work,
        open_steps: &request.open_steps,
    });
    if request.preview && request.fen_per_piece == 0 && route.as_ref().is_some_and(Route::needs_price) {
        let enquiry = shown(&state, &caller, &enquiry.id)?;
        return Ok(v1::AnswerEnquiryResponse {
            header: Some(core.header(state.revision())),
            enquiry,
            ..Default::default()
        });
    }

    let prepared = prepare(&answer, route.as_ref(), request.clone()).map_err(|r| refused(&r))?;

    let mut trial = state.clone();
    let entry =
        Entry { at: state.now(), caller: caller.clone(), request: None, command: prepared.command.clone() };
    let outcome = trial.attempt(state.revision() + 1, &entry).map(drop);
    let mut response = v1::AnswerEnquiryResponse {
        by_use_fen_per_piece: prepared.by_use_fen.unwrap_or(0),
        ..Default::default()
    };

    let Some(key) = key else {
        outcome.map_err(|r| refused(&r))?;
        if let Some(route) = &route {
            let plan_days = plan_lead_days(&core, &caller, &trial, &enquiry.id, &answer.plant).await?;
            response.plan_lead_days = plan_days.unwrap_or(0);
            response.suggested_lead_days = plan_days.map_or(0, |days| route.suggested_lead_days(days));
        }

        response.suggested_fen_per_piece = prepared.suggested.map_or(0, |price| price.fen);
        response.is_price_rough = prepared.suggested.is_some_and(|price| price.is_rough);
        response.header = Some(core.header(state.revision()));
        response.enquiry = shown(&trial, &caller, &enquiry.id)?;
        return Ok(response);
    };

    // The log gives any other refusal, and the stored reply to a repeated request.
    if outcome.is_ok() && route.is_some() && request.lead_days > 0 && !request.lead_days_confirmed {
        let plan_days = plan_lead_days(&core, &caller, &trial, &enquiry.id, &answer.plant).await?;
        State::question_lead_days(request.lead_days, plan_days).map_err(|r| refused(&r))?;
    }

    let revision = core.execute(caller.clone(), key, prepared.command).await?.revision;
    response.header = Some(core.header(revision));
    response.enquiry = shown(&current(&core), &caller, &enquiry.id)?;
    Ok(response)
}

/// An answer without a route takes the draft's route, and its blank unless it has one.
fn with_drafted_route(
    state: &State,
    enquiry: &Enquiry,
    mut request: v1::AnswerEnquiryRequest,
) -> v1::AnswerEnquiryRequest {
    let needs_route = request.route.is_empty() && !request.decline;
    let asked = enquiry.plants.iter().find(|asked| needs_route && asked.plant.as_str() == request.plant_id);
    let Some(asked) = asked else { return request };
    let draft = answer_drafts::draft(state, enquiry, &asked.plant).answer.unwrap_or_default();

    if request.size.is_none() && request.mass_g == 0 {
        request.size = draft.size;
        request.mass_g = draft.mass_g;
        request.diameter_mm = draft.diameter_mm;
    }
    if request.open_steps.is_empty() {
        request.open_steps = draft.open_steps;
    }

    v1::AnswerEnquiryRequest {
        route: draft.route,
        wait_before_s: draft.wait_before_s,
        outside_step_before: draft.outside_step_before,
        ..request
    }
}

/// Questions a likely typing error, and fills in what the plant has left out.
fn prepare(
    answer: &PlantAnswer,
    route: Option<&Route<'_>>,
    mut request: v1::AnswerEnquiryRequest,
) -> Result<Prepared, Refusal> {
    let Some(route) = route else {
        return Ok(Prepared {
            command: with_terms(answer.clone(), request, Vec::new())?,
            by_use_fen: None,
            suggested: None,
        });
    };

    let by_use_fen = route.by_use_fen();
    let suggested = route.suggested_price();
    if let Some(by_use_fen) = by_use_fen.filter(|_| !request.confirmed && !request.preview) {
        State::question_piece_price(request.fen_per_piece, by_use_fen)?;
    } else if let Some(last_fen) = route.last_fen().filter(|_| !request.confirmed && !request.preview) {
        question_change(request.fen_per_piece, last_fen)?;
    }

    let untimed = route.untimed_steps();
    if request.preview {
        add_stand_ins(route, suggested, &mut request);
    }

    let mut answer = answer.clone();
    if !untimed.is_empty() {
        check_needs_no_times(&request)?;
        answer.work = Some(Arc::new(route.with_derived_times(request.fen_per_piece)));
    }
    Ok(Prepared { command: with_terms(answer, request, untimed)?, by_use_fen, suggested })
}

/// Questions a price that is far from the plant's last one. An estimate is too rough to question anything.
fn question_change(fen: i64, last_fen: i64) -> Result<(), Refusal> {
    if State::question_piece_price(fen, last_fen).is_ok() {
        return Ok(());
    }

    let accepted = msg!(
        "accepted-if-confirmed-last-price",
        "a price nearer to your last one of {last_fen}, or this one if you confirm it",
        last_fen; fen
    );
    Err(Refusal::of_field(Reason::InvalidField, "fen_per_piece", fen, accepted.confirmable()))
}

/// A preview needs neither the price nor the lead time that it is to suggest.
fn add_stand_ins(
    route: &Route<'_>,
    suggested: Option<SuggestedPrice>,
    request: &mut v1::AnswerEnquiryRequest,
) {
    let needs_terms = !route.untimed_steps().is_empty() || !request.open_steps.is_empty();
    let present = route.state.answer_terms(&route.enquiry.id, route.plant);

    if request.fen_per_piece == 0 && needs_terms {
        request.fen_per_piece = suggested.map_or(0, |price| price.fen);
    }
    if request.lead_days == 0 {
        request.lead_days = present.map_or(needs_terms.into(), |terms| terms.lead_days);
    }
}

fn check_needs_no_times(request: &v1::AnswerEnquiryRequest) -> Result<(), Refusal> {
    if request.fen_per_piece <= 0 {
        let accepted = msg!(
            "accepted-price-or-times",
            "a price for each piece, or else a run time for each of your operations"
        );
        return Err(Refusal::of_field(
            Reason::InvalidField,
            "fen_per_piece",
            request.fen_per_piece,
            accepted,
        ));
    }

    if request.lead_days == 0 {
        let accepted = msg!(
            "accepted-lead-or-times",
            "a lead time in days, or else a run time for each of your operations"
        );
        return Err(Refusal::of_field(Reason::InvalidField, "lead_days", 0, accepted));
    }
    Ok(())
}

/// The buyer's order with the answer's blank, and no other details.
fn read_blank(asked: v1::Order, request: &v1::AnswerEnquiryRequest) -> Result<v1::Order, Refusal> {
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

/// The command for an answer, with its price, its lead time and what holds with them.
fn with_terms(
    answer: PlantAnswer,
    request: v1::AnswerEnquiryRequest,
    derived_steps: Vec<u32>,
) -> Result<Command, Refusal> {
    let v1::AnswerEnquiryRequest { fen_per_piece, prices, valid_days, lead_days, open_steps, .. } = request;
    let Some(work) = &answer.work else { return Ok(command(PartCommand::Answer(answer))) };

    let mut rates = <PriceList as Mapped<v1::PriceList>>::read(prices.unwrap_or_default())?;
    for rate in rates.materials.iter_mut().filter(|rate| rate.name.is_empty()) {
        rate.name.clone_from(&work.material);
    }

    if fen_per_piece == 0 && (valid_days > 0 || rates != PriceList::default()) {
        let accepted = msg!(
            "accepted-answer-fixed",
            "a fixed price, because the answer has a period or its own prices for supplies"
        );
        return Err(Refusal::of_field(Reason::InvalidField, "fen_per_piece", 0, accepted));
    }

    let has_terms = fen_per_piece != 0 || lead_days > 0 || !open_steps.is_empty();
    let terms = has_terms.then(|| {
        Arc::new(StatedTerms { fen_per_piece, rates, valid_days, lead_days, open_steps, derived_steps })
    });
    Ok(command(PartCommand::Answer(PlantAnswer { terms, ..answer })))
}

fn read_answer(
    core: &Core,
    enquiry: &Enquiry,
    request: v1::AnswerEnquiryRequest,
) -> Result<PlantAnswer, Refusal> {
    let blank = read_blank(wire::order(&enquiry.order), &request)?;

    let mut work = v1::Order {
        route: request.route,
        wait_before_s: request.wait_before_s,
        outside_step_before: request.outside_step_before,
        options: None,
        ..blank
    };
    // The automatic rule looks at all plants' shifts, and this plant's may be shorter.
    for step in work.route.iter_mut().filter(|step| step.pause() == v1::PauseRule::Automatic) {
        step.set_pause(v1::PauseRule::BetweenPieces);
    }
    Ok(PlantAnswer {
        enquiry: request.enquiry_id,
        plant: PlantId::parse(&request.plant_id)?,
        work: if request.decline { None } else { Some(Arc::new(order::read_order(core, Some(work))?)) },
        one_off_fen: request.one_off_fen,
        text: request.text,
        terms: None,
    })
}
