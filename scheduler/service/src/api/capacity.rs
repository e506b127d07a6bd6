//! `CapacityService`.

use super::path;
use super::status::refused;
use super::{Core, PAGE_TOKEN_LENGTH_MAX, key, paged};
use crate::wire::Mapped as _;
use crate::wire::{registry as wire, required};
use millpool_alliance::command::{Caller, Disturbed};
use millpool_alliance::offer::Offer;
use millpool_alliance::overtime::OvertimeTerms;
use millpool_alliance::planning::Planning;
use millpool_alliance::registry::{Machine, Plant, Role};
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{Command, OfferId, PlantId, Reason, Refusal, Reply, State};
use millpool_messages::{Message, msg};
use millpool_proto::v1;
use std::collections::BTreeMap;
use std::sync::Arc;
use tonic::Status;

pub(super) async fn put_member(
    core: Core,
    caller: Caller,
    request: v1::PutMemberRequest,
) -> Result<v1::PutMemberResponse, Status> {
    let body = v1::PutMemberRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutMember, &request.request_id, &body)?;
    let member = required("member", request.member).and_then(wire::read_member).map_err(|r| refused(&r))?;
    let command = Command::PutMember { member, expected_revision: request.expected_revision };
    let outcome = core.execute(caller, key, command).await?;
    let member = match &outcome.result {
        Ok(Reply::Member(member)) => Some(wire::member(member)),
        _ => None,
    };
    Ok(v1::PutMemberResponse { header: Some(core.header(outcome.revision)), member })
}

pub(super) async fn put_plant(
    core: Core,
    caller: Caller,
    request: v1::PutPlantRequest,
) -> Result<v1::PutPlantResponse, Status> {
    let body = v1::PutPlantRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutPlant, &request.request_id, &body)?;
    let plant = required("plant", request.plant).and_then(wire::read_plant).map_err(|r| refused(&r))?;
    State::check_time_zone(&plant.time_zone).map_err(|r| refused(&r))?;
    let may_be_put = keeps_its_shifts(&core.applied(), &caller, &plant);
    let command = Command::PutPlant { plant, expected_revision: request.expected_revision };
    let outcome = core.execute_if(caller, key, may_be_put.map(|()| command)).await?;
    let plant = match &outcome.result {
        Ok(Reply::Plant(plant)) => Some(wire::plant(plant)),
        _ => None,
    };
    Ok(v1::PutPlantResponse { header: Some(core.header(outcome.revision)), plant })
}

/// Shifts are lent by the plant's clock. In another time zone they would be shown at other hours than those that are lent.
pub(super) fn keeps_its_shifts(state: &State, caller: &Caller, plant: &Plant) -> Result<(), Refusal> {
    // Whose it is not is told nothing of it.
    let was = state.plants().get(&plant.id).filter(|_| sees_plant(state, caller, &plant.id));
    let was = was.map(|was| &was.time_zone);
    let shifts = shifts_of(state, |machine| machine.plant == plant.id);
    match was.filter(|was| **was != plant.time_zone).zip(shifts) {
        None => Ok(()),
        Some((was, offer)) => {
            let accepted =
                msg!("accepted-same-zone", "{was}, {condition}", was, condition = as_long_as(offer));
            Err(Refusal::of_field(Reason::InvalidField, "plant.time_zone", &plant.time_zone, accepted))
        }
    }
}

/// The same of a machine that comes to another plant.
fn takes_no_shifts_along(state: &State, caller: &Caller, machine: &Machine) -> Result<(), Refusal> {
    let station = state.stations().get(&machine.id);
    let was = station.map(|station| &station.machine.plant).filter(|was| sees_plant(state, caller, was));
    let time_zone = |plant| state.plants().get(plant).map(|plant| &plant.time_zone);
    let to = time_zone(&machine.plant);
    let is_elsewhere = to.is_some() && was.is_some_and(|was| time_zone(was) != to);
    match was.zip(shifts_of(state, |other| other.id == machine.id)).filter(|_| is_elsewhere) {
        None => Ok(()),
        Some((was, offer)) => {
            let accepted = msg!(
                "accepted-plant-in-same-zone",
                "{was}, or another one in its time zone, {condition}",
                was,
                condition = as_long_as(offer)
            );
            Err(Refusal::of_field(Reason::InvalidField, "machine.plant_id", &machine.plant, accepted))
        }
    }
}

/// An offer with shifts that stands, of one of these machines.
fn shifts_of(state: &State, is_meant: impl Fn(&Machine) -> bool) -> Option<&Arc<Offer>> {
    state.offers().values().find(|offer| {
        let station = state.stations().get(&offer.machine);
        offer.has_shifts_after(state.now()) && station.is_some_and(|station| is_meant(&station.machine))
    })
}

fn as_long_as(offer: &Offer) -> Message {
    msg!("offer-has-shifts", "while offer {offer} has shifts: withdraw it first", offer = offer.id.plain())
}

pub(super) async fn put_machine(
    core: Core,
    caller: Caller,
    request: v1::PutMachineRequest,
) -> Result<v1::PutMachineResponse, Status> {
    let body = v1::PutMachineRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutMachine, &request.request_id, &body)?;
    let machine = required("machine", request.machine).map_err(|r| refused(&r))?;
    let state = core.applied();
    let command = super::catalogue::read_machine(&state, machine).and_then(|machine| {
        takes_no_shifts_along(&state, &caller, &machine)?;
        if !request.confirmed {
            state.question_rates(&caller, &machine)?;
        }
        Ok(Command::PutMachine { machine, expected_revision: request.expected_revision })
    });
    drop(state);
    let outcome = core.execute_if(caller, key, command).await?;
    let machine = match &outcome.result {
        Ok(Reply::Machine(machine)) => {
            let state = core.applied();
            let station = state.stations().get(&machine.id);
            let station = station.filter(|station| station.machine.revision == machine.revision);
            Some(station.map_or_else(|| wire::machine(machine), |s| wire::station(&state, s, false)))
        }
        _ => None,
    };
    Ok(v1::PutMachineResponse { header: Some(core.header(outcome.revision)), machine })
}

pub(super) async fn create_offer(
    core: Core,
    caller: Caller,
    request: v1::CreateOfferRequest,
) -> Result<v1::CreateOfferResponse, Status> {
    let body = v1::CreateOfferRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::CreateOffer, &request.request_id, &body)?;
    // Its open windows are worked out here, whatever the client says of them.
    let stated = |offer| v1::Offer { open: Vec::new(), ..offer };
    let overtime = request.offer.as_ref().and_then(|offer| offer.overtime);
    let offer = required("offer", request.offer).map(stated).and_then(wire::read_offer);
    let offer = offer.map_err(|r| refused(&r))?;
    let command = Option::<OvertimeTerms>::read(overtime).and_then(|terms| {
        terms
            .iter()
            .filter(|_| !request.confirmed)
            .try_for_each(|it| State::question_premium(it.premium_bp))?;
        lend(&core.applied(), core.clock.now_s(), offer, terms)
    });
    let outcome = core.execute_if(caller, key, command).await?;
    let is_unheard = |state: &State| match &outcome.result {
        Ok(Reply::Offer(offer, _)) => {
            let station = state.stations().get(&offer.machine);
            station.is_some_and(|station| state.agents().get(&station.machine.plant).is_none())
        }
        _ => false,
    };
    Ok(v1::CreateOfferResponse {
        header: Some(core.header(outcome.revision)),
        offer: offered(&core, &outcome.result),
        plant_unheard: core.consensus.with_view(|view| is_unheard(&view.state.0)),
    })
}

/// The command that creates an offer, with the time zone of the machine's plant resolved.
fn lend(state: &State, now: i64, offer: Offer, overtime: Option<OvertimeTerms>) -> Result<Command, Refusal> {
    let station = state.stations().get(&offer.machine);
    let station = station.ok_or_else(|| Refusal::unknown("offer.machine_id", &offer.machine))?;
    let plant = &station.machine.plant;
    let plant = state.plants().get(plant).ok_or_else(|| Refusal::unknown("plant_id", plant))?;
    offer.check()?;
    let zone = ZoneOffsets::resolve(&plant.time_zone, offer.shift_period(now.max(state.now())))?;
    Ok(match overtime {
        Some(terms) => Command::lend_overtime(offer, zone, terms),
        None => Command::Planning(Box::new(Planning::Lend { offer, zone })),
    })
}

/// An offer under the id that it was given.
fn plain(state: &State, offer: &Offer) -> v1::Offer {
    v1::Offer {
        id: offer.id.plain().to_owned(),
        overtime: state.overtime_terms(&offer.id).wire(),
        ..wire::offer(offer)
    }
}

fn offered(core: &Core, result: &Result<Reply, Refusal>) -> Option<v1::Offer> {
    match result {
        Ok(Reply::Offer(offer, _)) => Some(plain(&core.applied(), offer)),
        _ => None,
    }
}

pub(super) async fn withdraw_offer(
    core: Core,
    caller: Caller,
    request: v1::WithdrawOfferRequest,
) -> Result<v1::WithdrawOfferResponse, Status> {
    let id = OfferId::parse_qualified(&request.offer_id).map_err(|r| refused(&r))?;
    if request.preview {
        core.linearize().await?;
        let state = core.applied();
        let disturbed = state.preview_withdraw(&caller, &id).map_err(|r| refused(&r))?;
        let command = Command::WithdrawOffer { offer: id.clone(), accept_disturbance: true };
        return Ok(v1::WithdrawOfferResponse {
            impact: core.impact(&caller, Some(command)).await?,
            header: Some(core.header(state.revision())),
            offer: state.find_offer(&caller, &id).ok().map(|o| plain(&state, o)),
            disturbed: disturbed.iter().map(|d| shown(&state, &caller, d)).collect(),
        });
    }
    let body = v1::WithdrawOfferRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::WithdrawOffer, &request.request_id, &body)?;
    let command = Command::WithdrawOffer { offer: id, accept_disturbance: request.accept_disturbance };
    let outcome = core.execute(caller.clone(), key, command).await?;
    let disturbed = match &outcome.result {
        Ok(Reply::Offer(_, disturbed)) => core
            .consensus
            .with_view(|view| disturbed.iter().map(|d| shown(&view.state.0, &caller, d)).collect()),
        _ => Vec::new(),
    };
    Ok(v1::WithdrawOfferResponse {
        impact: None,
        header: Some(core.header(outcome.revision)),
        offer: offered(&core, &outcome.result),
        disturbed,
    })
}

/// An operation that loses its place, as far as the caller may know: a part's next operation may be another member's.
pub(super) fn shown(state: &State, caller: &Caller, disturbed: &Disturbed) -> v1::DisturbedOperation {
    let plant = state.stations().get(&disturbed.machine).map(|station| &station.machine.plant);
    match plant.is_some_and(|plant| sees_plant(state, caller, plant)) {
        true => wire::disturbed(disturbed),
        false => v1::DisturbedOperation { operation: disturbed.operation, ..Default::default() },
    }
}

/// Whether the caller sees all of what stands in `plant`: its owner, its agent, and who runs the alliance.
pub(super) fn sees_plant(state: &State, caller: &Caller, plant: &PlantId) -> bool {
    match caller.role {
        Role::Operator | Role::Auditor => true,
        Role::Member if !state.viewer().cover(Some(plant)) => false,
        Role::Member => state.plants().get(plant).is_some_and(|p| p.member.as_str() == caller.id.as_str()),
        Role::Agent => plant.as_str() == caller.id.as_str(),
        Role::Buyer => false,
    }
}

/// Whether the caller may know of a machine. One that has only a name is not part of the pool.
pub(super) fn is_listed(state: &State, caller: &Caller, machine: &Machine) -> bool {
    !machine.has_only_a_name() || sees_plant(state, caller, &machine.plant)
}

pub(super) async fn list_members(
    core: Core,
    _caller: Caller,
    request: v1::ListMembersRequest,
) -> Result<v1::ListMembersResponse, Status> {
    let view = core.read(request.consistency).await?;
    let members = view.state.0.members().values();
    let (shown, next_page_token) = paged(members, &request.page, |m| m.id.to_string())?;
    Ok(v1::ListMembersResponse {
        header: Some(core.header(view.revision)),
        members: shown.into_iter().map(|m| wire::member(m)).collect(),
        next_page_token,
    })
}

pub(super) async fn list_plants(
    core: Core,
    caller: Caller,
    request: v1::ListPlantsRequest,
) -> Result<v1::ListPlantsResponse, Status> {
    let view = core.read(request.consistency).await?;
    let of_member = |p: &&Arc<Plant>| request.member_id.is_empty() || p.member.as_str() == request.member_id;
    let plants = view.state.0.plants().values().filter(of_member);
    let plants = plants.filter(|plant| caller.role != Role::Buyer || !view.state.0.is_draft(&plant.id));
    let (shown, next_page_token) = paged(plants, &request.page, |p| p.id.to_string())?;
    Ok(v1::ListPlantsResponse {
        header: Some(core.header(view.revision)),
        plants: shown.into_iter().map(|p| wire::plant(p)).collect(),
        next_page_token,
    })
}

pub(super) async fn list_machines(
    core: Core,
    caller: Caller,
    request: v1::ListMachinesRequest,
) -> Result<v1::ListMachinesResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    let class = match (request.class, request.class_name.as_str()) {
        (0, "") => None,
        (class, "") => Some(wire::read_class("class", class)),
        (_, name) => Some(state.catalogue().class("class_name", name)),
    };
    let class = class.transpose().map_err(|r| refused(&r))?;
    let stations = state.stations().values().filter(|s| {
        (request.plant_id.is_empty() || s.machine.plant.as_str() == request.plant_id)
            && class.is_none_or(|c| s.machine.class == c)
            && is_listed(state, &caller, &s.machine)
    });
    let (shown, next_page_token) = paged(stations, &request.page, |s| s.id().to_string())?;
    let machines = shown.into_iter().map(|s| {
        let hidden = !sees_plant(state, &caller, &s.machine.plant);
        let mut machine = wire::station(state, s, hidden);
        if hidden || !state.viewer().sees_money() {
            // What a machine can do is public; what it earns and draws is its member's.
            (machine.rate_fen_per_hour, machine.setup_rate_fen_per_hour, machine.power) = (0, 0, None);
        }
        machine
    });
    Ok(v1::ListMachinesResponse {
        header: Some(core.header(view.revision)),
        machines: machines.collect(),
        next_page_token,
    })
}

pub(super) async fn list_offers(
    core: Core,
    caller: Caller,
    request: v1::ListOffersRequest,
) -> Result<v1::ListOffersResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    let is_seen = |o: &&Arc<Offer>| {
        state.stations().get(&o.machine).is_some_and(|s| sees_plant(state, &caller, &s.machine.plant))
    };
    let seen = state.offers().values().filter(is_seen);
    let mut uses = BTreeMap::<&str, usize>::new();
    seen.clone().for_each(|o| *uses.entry(o.id.plain()).or_default() += 1);
    let id = |o: &Offer| match uses.get(o.id.plain()) {
        // Another plant of the company may use the same id.
        Some(1) if state.viewer().cover(None) => o.id.plain().to_owned(),
        _ => o.id.qualified(&o.machine).to_string(),
    };
    // The longest MACHINE/ID fits a page token without its slash, and is still unambiguous.
    let token = |o: &Offer| match id(o) {
        id if id.len() > PAGE_TOKEN_LENGTH_MAX => id.replace('/', ""),
        id => id,
    };
    let asked = seen.filter(|o| {
        (request.machine_id.is_empty() || o.machine.as_str() == request.machine_id)
            && (request.include_withdrawn || !o.withdrawn)
    });
    let sorted: BTreeMap<String, &Arc<Offer>> = asked.map(|o| (token(o), o)).collect();
    let (shown, next_page_token) = paged(sorted.into_iter(), &request.page, |(token, _)| token.clone())?;
    Ok(v1::ListOffersResponse {
        header: Some(core.header(view.revision)),
        offers: shown.into_iter().map(|(_, o)| v1::Offer { id: id(o), ..plain(state, o) }).collect(),
        next_page_token,
    })
}
