//! Quotes of `BookingService`.

use super::Core;
use super::order::{self, Automatic};
use super::status::{self, refused};
use crate::consensus::View;
use crate::planner::pool::booked_ahead_s;
use crate::planner::quote::is_long;
use crate::planner::{Failure, Offers, PlacementOption, notes};
use crate::replica::Replica;
use crate::wire::{Mapped as _, booking as wire};
use millpool_alliance::window::LATEST;
use millpool_alliance::{Caller, MachineId, Order, Reason, State, Terms};
use millpool_proto::v1;
use std::sync::Arc;
use tonic::{Code, Status};

type Found = Result<Offers, Failure>;

/// The leader's quote. Only a refusal waits for a majority: `Book` checks an option again, but a
/// refusal is final, and must not come from a deposed leader.
pub(super) async fn quote(
    core: Core,
    caller: Caller,
    request: v1::QuoteRequest,
) -> Result<v1::QuoteResponse, Status> {
    let term = core.consensus.leadership().term;
    let quoted = quote_unconfirmed(&core, caller, request).await;

    let is_transient = |status: &Status| matches!(status.code(), Code::Unavailable | Code::ResourceExhausted);
    if quoted.as_ref().is_err_and(|status| !is_transient(status)) {
        Box::pin(confirm_leadership(&core, term)).await?;
    }
    quoted
}

async fn confirm_leadership(core: &Core, term: u64) -> Result<(), Status> {
    let read = core.consensus.linearize().await;
    let leadership = core.consensus.leadership();
    match read {
        Ok(_) if leadership.is_ready && leadership.term == term => Ok(()),
        _ => Err(status::failure(Failure::NotLeader { leader: leadership.leader })),
    }
}

async fn quote_unconfirmed(
    core: &Core,
    caller: Caller,
    request: v1::QuoteRequest,
) -> Result<v1::QuoteResponse, Status> {
    let automatic = Automatic::of(request.order.as_ref());
    let order = order::read_new(core, &caller, request.order).map_err(|r| refused(&r))?;
    // The leader has applied all that is acknowledged, and what is on its way will be there before such a search has ended.
    if is_long(&order) || core.consensus.with_view(|view| view.state.0.has_overtime()) {
        return quote_applied(core, caller, &order, &automatic).await;
    }
    let quoted = core.planner.quote(caller.clone(), order.clone()).await;
    let consensus = core.consensus.clone();
    let quoted = improved(core, caller.clone(), &order, &automatic, quoted, move || consensus.state()).await;
    core.consensus.with_view(|view| quote_answer(core, &caller, &view.state.0, view.revision, &order, quoted))
}

/// A quote on what this node has applied, whoever leads.
pub(super) async fn quote_here(
    core: Core,
    caller: Caller,
    request: v1::QuoteRequest,
) -> Result<v1::QuoteResponse, Status> {
    core.read(request.consistency).await?;
    let automatic = Automatic::of(request.order.as_ref());
    let order = order::read_new(&core, &caller, request.order).map_err(|r| refused(&r))?;
    quote_applied(&core, caller, &order, &automatic).await
}

/// A quote with what the slow path finds on a `view` if it is late or refused, and with its notes.
async fn improved(
    core: &Core,
    caller: Caller,
    order: &Order,
    automatic: &Automatic,
    fast: Found,
    view: impl FnOnce() -> Arc<View<Replica>> + Send + 'static,
) -> Found {
    let clock = core.clock;
    let searched = move || {
        let view = view();
        view.state.0.seen_at(view.revision).as_of(clock.now_s())
    };
    let mut quoted = core.planner.complete_offers(caller, order, fast, searched).await?;

    let soonest = quoted.options.first().map(|option| &option.candidate);
    let earliest =
        order.booked_answer().and_then(|_| core.applied().as_of(core.clock.now_s()).earliest_promise(order));
    let first =
        soonest.map(|it| [notes::of_date(order, it.completes_at, earliest), notes::split(&it.sub_lots)]);
    quoted.notes.splice(0..0, first.into_iter().flatten().flatten().chain(automatic.notes(order)));
    Ok(quoted)
}

async fn search_applied(
    core: &Core,
    caller: &Caller,
    order: &Order,
    automatic: &Automatic,
) -> Result<(Arc<View<Replica>>, Found), Status> {
    let consensus = core.consensus.clone();
    let quoted = core.quotes.offers(caller.clone(), move || consensus.state(), order.clone()).await;
    let (view, quoted) = quoted.map_err(status::failure)?;

    let fast = quoted.map_err(Failure::Refused);
    let same = fast.as_ref().is_ok_and(Offers::needs_same_state).then(|| view.clone());
    let consensus = core.consensus.clone();
    let searched = move || same.unwrap_or_else(|| consensus.state());

    Ok((view, improved(core, caller.clone(), order, automatic, fast, searched).await))
}

async fn quote_applied(
    core: &Core,
    caller: Caller,
    order: &Order,
    automatic: &Automatic,
) -> Result<v1::QuoteResponse, Status> {
    let (view, quoted) = search_applied(core, &caller, order, automatic).await?;
    quote_answer(core, &caller, &view.state.0, view.revision, order, quoted)
}

/// A quote with at least one option: an order that no machine can make is refused.
pub(super) async fn quote_or_refuse(
    core: &Core,
    caller: Caller,
    order: Option<v1::Order>,
) -> Result<v1::QuoteResponse, Status> {
    let automatic = Automatic::of(order.as_ref());
    let order = order::read_new(core, &caller, order).map_err(|r| refused(&r))?;
    let (view, quoted) = search_applied(core, &caller, &order, &automatic).await?;
    let quoted = quoted.inspect_err(|failure| core.insights.count(&caller.id, &order, failure));
    quote_answer(core, &caller, &view.state.0, view.revision, &order, Ok(quoted.map_err(status::failure)?))
}

/// `revision` is the applied one.
fn quote_answer(
    core: &Core,
    caller: &Caller,
    state: &State,
    revision: u64,
    order: &Order,
    quoted: Found,
) -> Result<v1::QuoteResponse, Status> {
    if let Err(failure) = &quoted {
        core.insights.count(&caller.id, order, failure);
    }
    match quoted {
        Ok(mut quoted) => {
            quoted.notes.extend(crate::planner::fulfilment::notes(state, caller, order, &quoted.options));
            quoted.notes.extend(crate::planner::learned_notes(state, &caller.id, order));
            Ok(v1::QuoteResponse {
                header: Some(core.header(revision)),
                options: quoted.options.iter().map(|found| option(state, quoted.now, order, found)).collect(),
                obstacles: Vec::new(),
                notes: order::shown(quoted.notes),
            })
        }
        // That nothing fits is an answer to a quote, not a failure of it.
        Err(Failure::Refused(refusal)) if refusal.reason == Reason::NoEligibleMachine => {
            Ok(v1::QuoteResponse {
                header: Some(core.header(revision)),
                options: Vec::new(),
                obstacles: refusal.obstacles.iter().map(wire::obstacle).collect(),
                ..Default::default()
            })
        }
        Err(failure) => {
            Err(status::failure(crate::planner::with_learned_note(state, &caller.id, order, failure)))
        }
    }
}

/// An option that was found at `now`, as the API shows it.
pub(super) fn option(state: &State, now: i64, order: &Order, option: &PlacementOption) -> v1::Option {
    // Work that is to begin soon can be booked as it stands for as long as it lies ahead of what the machine takes by then.
    let bookable_until = |((machine, start), end): (&(MachineId, i64), &i64)| {
        let window = millpool_alliance::Window::new(*start, *end);
        let lead = state.stations().get(machine).map(|s| booked_ahead_s(state, s, window));
        start - lead.unwrap_or(0)
    };
    let operations = order.route.len();
    let PlacementOption { candidate: c, promised_by: promised_by_s, forecast, claims, .. } = option;

    let lots = c.seats.chunks(operations).enumerate().map(|(index, seats)| {
        let lot = order.lot_of(c.sub_lots.get(index).copied().unwrap_or(order.quantity));
        state.supplies_on(&lot, seats.iter().map(|(machine, _)| machine))
    });
    let supplies = order.supplies.any().then(|| {
        let listed = wire::supply_amounts(lots);
        v1::SupplyAmounts {
            delivery_fen: (listed.delivery_fen - option.delivery_saving_fen).max(0),
            ..listed
        }
    });
    let one_off_fen = order.booked_answer().map_or(0, |it| it.one_off_fen);
    let mut stations = c.seats.iter().filter_map(|(machine, _)| state.stations().get(machine));
    let is_estimated = stations.any(|station| state.policy().assumed_power_w(&station.machine) > 0);

    v1::Option {
        best_for: c.best_for.iter().map(|o| wire::objective(*o).into()).collect(),
        assignments: c
            .seats
            .iter()
            .enumerate()
            .map(|(k, (machine, start))| v1::Assignment {
                operation: (k % operations) as u32,
                sub_lot: if c.sub_lots.is_empty() { 0 } else { (k / operations + 1) as u32 },
                sub_lot_quantity: c.sub_lots.get(k / operations).map_or(0, |quantity| *quantity as u32),
                machine_id: machine.to_string(),
                plant_id: wire::plant_of(state, machine),
                start_s: *start,
                end_s: c.ends[k],
                changeover_s: c.changeovers_s[k] as u32,
                ..v1::Assignment::default()
            })
            .collect(),
        completes_at_s: c.completes_at,
        promised_by_s: *promised_by_s,
        price: Some(v1::Price {
            supplies,
            ..wire::price_with_extras(&c.price, option.premium_fen, one_off_fen)
        }),
        overtime: claims.iter().map(|claim| claim.wire()).collect(),
        carbon: Some(v1::Carbon { is_estimated, ..wire::carbon(&c.carbon) }),
        valid_until_s: c
            .seats
            .iter()
            .zip(&c.ends)
            .map(bookable_until)
            .chain(claims.iter().filter_map(|claim| Some(state.overtime_for(claim)?.firm_at())))
            .fold(now + state.policy().quote_valid_s, i64::min),
        commercial_terms: Some(state.policy().commercial.terms.wire()),
        flexible_promised_by_s: match state.service_level_bp() {
            Some(_) => order.due.min(order.deadline.unwrap_or(LATEST)).max(*promised_by_s),
            None => state.promise_for(order, &Terms::default(), forecast),
        },
        likely_by_s: state.service_level_bp().map_or(0, |_| forecast.likely_at.min(*promised_by_s)),
        confidence_bp: forecast.confidence_bp(*promised_by_s),
    }
}
