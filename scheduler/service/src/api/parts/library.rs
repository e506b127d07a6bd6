//! `PartLibraryService`.

use super::{command, counted_page};
use crate::api::answer_drafts::agreed_fen_per_piece;
use crate::api::booked_times::{clear_steps, kept_steps_of_part};
use crate::api::status::refused;
use crate::api::{Core, key, order, path};
use crate::wire::{Mapped as _, booking as wire, narrow};
use millpool_alliance::parts::terms::KeptAnswer;
use millpool_alliance::parts::{Part, PartCommand, PartName, nearby_quantities, part_key};
use millpool_alliance::refusal::text;
use millpool_alliance::{Caller, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::mem::take;
use std::sync::Arc;
use tonic::Status;

fn shown(state: &State, part: &Arc<Part>) -> v1::LibraryPart {
    let (number, revision) = part.order.part_name();
    let mut order = wire::order(&part.order);
    order.material_ids.clear();
    // A larger lot may no longer fit into one shift.
    for step in order.route.iter_mut().filter(|step| step.pause == 0 && !step.splittable) {
        step.set_pause(v1::PauseRule::Automatic);
    }

    let makers = state.makers_of(&part.buyer, (number, revision));
    if !makers.is_empty() {
        order.options.get_or_insert_default().preferred_plant_ids = makers.wire();
    }

    let hidden = kept_steps_of_part(state, part);
    clear_steps(&mut order, &hidden);

    let measured = part.order.route.iter().enumerate().filter_map(|(k, operation)| {
        let times =
            state.measured_times(&part.buyer, number, k, operation).filter(|_| !hidden.contains(&k))?;
        Some(v1::PartTimes {
            operation: k as u32,
            lots: times.lots,
            setup_s: narrow(times.setup_s),
            run_ms_per_piece: narrow(times.run_ms_per_piece),
        })
    });
    v1::LibraryPart {
        number: number.to_owned(),
        revision: revision.to_owned(),
        is_latest: state.latest_part(&part.buyer, number).is_some_and(|latest| Arc::ptr_eq(latest, part)),
        order: Some(order),
        is_saved: part.follows.is_none(),
        updated_at_s: part.updated_at,
        measured: measured.collect(),
        lots: part.lots.wire(),
        last_price: last_price(state, &part.buyer, (number, revision)),
    }
}

/// The fixed price at which a buyer last booked a part.
pub(in crate::api) fn last_price(
    state: &State,
    buyer: &PrincipalId,
    name: (&str, &str),
) -> Option<v1::LastPrice> {
    let last = state.last_price(buyer, name)?;
    let first = last.answers.first()?;
    let quantity = first.terms.as_ref().map_or(first.order.quantity, |terms| terms.quantity);
    let quantities = if first.terms.is_some() { nearby_quantities(quantity) } else { quantity..=quantity };

    let countered_fen = |kept: &KeptAnswer| {
        agreed_fen_per_piece(state, last.booking, &kept.offer.plant).map_or(0, |fen| fen - kept.fen_per_piece)
    };

    Some(v1::LastPrice {
        plant_ids: last.plants().map(ToString::to_string).collect(),
        plant_names: last.plants().map(|plant| state.plant_name(plant)).collect(),
        unit_price_fen: last.unit_price_fen + last.answers.iter().map(countered_fen).sum::<i64>(),
        quantity: narrow(quantity),
        quantity_min: narrow(*quantities.start()),
        quantity_max: narrow(*quantities.end()),
        valid_until_s: state.repeats_until(last).unwrap_or(0),
        booked_at_s: last.booked_at,
    })
}

fn check_name(number: &str, revision: &str) -> Result<(), Status> {
    text("part", number, 1, 100)
        .and_then(|()| text("part_revision", revision, 0, 20))
        .map_err(|r| refused(&r))
}

pub(crate) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListPartsRequest,
) -> Result<v1::ListPartsResponse, Status> {
    text("query", &request.query, 0, 100).map_err(|r| refused(&r))?;
    let read = core.read(request.consistency).await?;
    let (state, query) = (&read.state.0, part_key(&request.query));
    let found = state.library(&caller.id).filter(|part| {
        let (number, revision) = part.order.part_name();
        let texts = [number, revision, part.order.material.as_str()];
        query.split_whitespace().all(|word| texts.iter().any(|own| part_key(own).contains(word)))
    });
    let (page, next_page_token) = counted_page(found, &request.page)?;
    let parts = page.into_iter().map(|part| shown(state, part)).collect();
    Ok(v1::ListPartsResponse { header: Some(core.header(read.revision)), parts, next_page_token })
}

pub(crate) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetPartRequest,
) -> Result<v1::GetPartResponse, Status> {
    let (number, revision) = (request.number.as_str(), request.revision.as_str());
    check_name(number, revision)?;
    let read = core.read(request.consistency).await?;
    let state = &read.state.0;
    let part = if revision.is_empty() {
        state.latest_part(&caller.id, number)
    } else {
        state.library_part(&caller.id, (number, revision))
    };
    let part = part.ok_or_else(|| {
        let accepted = msg!(
            "accepted-library-part",
            "a part and revision in your library; a new part needs its material, size and route"
        );
        refused(&Refusal::of_field(
            Reason::UnknownId,
            "part",
            format!("{number} {revision}").trim(),
            accepted,
        ))
    })?;
    Ok(v1::GetPartResponse { header: Some(core.header(read.revision)), part: Some(shown(state, part)) })
}

pub(crate) async fn put(
    core: Core,
    caller: Caller,
    mut request: v1::PutPartRequest,
) -> Result<v1::PutPartResponse, Status> {
    let key = key(path::PutPart, &take(&mut request.request_id), &request)?;
    let order = Arc::new(order::read_order(&core, request.order).map_err(|r| refused(&r))?);
    if let Some(missing) = core.missing_drawing(&caller.id, &order).await? {
        return Err(refused(&missing));
    }
    let outcome = core.execute(caller.clone(), key, command(PartCommand::Save(order.clone()))).await?;
    let state = core.applied();
    let part = state.library_part(&caller.id, order.part_name()).map(|part| shown(&state, part));
    Ok(v1::PutPartResponse { header: Some(core.header(outcome.revision)), part })
}

pub(crate) async fn remove(
    core: Core,
    caller: Caller,
    mut request: v1::RemovePartRequest,
) -> Result<v1::RemovePartResponse, Status> {
    let key = key(path::RemovePart, &take(&mut request.request_id), &request)?;
    check_name(&request.number, &request.revision)?;
    let name = PartName { number: request.number, revision: request.revision };
    let outcome = core.execute(caller, key, command(PartCommand::Remove(name))).await?;
    Ok(v1::RemovePartResponse { header: Some(core.header(outcome.revision)) })
}
