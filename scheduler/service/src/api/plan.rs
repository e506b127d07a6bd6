//! `PlanService`.

use super::access::Standing;
use super::booking::{read_id, visible};
use super::booking_watch::compacted;
use super::capacity::sees_plant;
use super::shop_floor::order_for_plant;
use super::status::{self, refused};
use super::stream::{self, Answers, Gone, Writer};
use super::{Core, WATCH_PROGRESS, order};
use crate::planner::Failure;
use crate::planner::explain::Question;
use crate::wire::{agent, booking as wire, registry};
use millpool_alliance::command::Caller;
use millpool_alliance::line::{Occupation, Phase, Station, Use};
use millpool_alliance::registry::Role;
use millpool_alliance::{Booking, BookingId, Refusal, State, Status as BookingStatus};
use millpool_messages::msg;
use millpool_proto::v1;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tonic::Status;

/// The plan's figures follow each other at least this far apart.
const FIGURES_APART: Duration = Duration::from_millis(100);
/// A confidence that is this far below the service level is doubtful, basis points.
const DOUBT_BP: u32 = 1000;
/// Most forecasts for one summary.
const FORECASTS_MAX: usize = 200;

pub(super) async fn get_plan(
    core: Core,
    caller: Caller,
    request: v1::GetPlanRequest,
) -> Result<v1::GetPlanResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = view.state.0.as_of(core.clock.now_s());
    let from = if request.from_s == 0 { state.now() } else { request.from_s };
    let until = if request.until_s == 0 { i64::MAX } else { request.until_s };
    if from >= until {
        return Err(refused(&Refusal::of_field(
            millpool_alliance::Reason::InvalidField,
            "until_s",
            until,
            msg!("accepted-after-start", "after from_s ({from})", from),
        )));
    }
    // What was due by now and is not done is in hand still: it belongs to the present.
    let overdue = |o: &Occupation| request.from_s == 0 && o.phase != Phase::Done;
    let mut rows = Vec::new();
    let (mut entries, mut changeovers) = (Vec::new(), Vec::new());
    let mut bookings = BTreeSet::new();
    let wanted = state.stations().values().filter(|s| {
        (request.machine_id.is_empty() || s.id().as_str() == request.machine_id)
            && (request.plant_id.is_empty() || s.machine.plant.as_str() == request.plant_id)
    });
    for station in wanted {
        let all = sees_plant(&state, &caller, &station.machine.plant);
        let shown: Vec<v1::PlanEntry> = station
            .line
            .iter()
            .filter(|o| (o.end > from || overdue(o)) && o.start < until)
            .filter_map(|o| {
                let shown = entry(&state, &caller, station, o, all)?;
                bookings.extend(o.operation().map(|(id, _)| id.whole()));
                Some(shown)
            })
            .collect();
        if all || !shown.is_empty() {
            rows.push(row(station, from, until, all));
        }
        entries.extend(shown);
        if all {
            let begins_in_time = |c: &v1::PlannedChangeover| c.window.is_some_and(|w| w.start_s < until);
            changeovers.extend(agent::changeovers(station, from).filter(begins_in_time));
        }
    }
    Ok(v1::GetPlanResponse {
        header: Some(core.header(view.revision)),
        // From one booking to the next it tells what that one costs, and how long it takes.
        summary: matches!(caller.role, Role::Operator | Role::Auditor).then(|| summary(&state)),
        rows,
        entries,
        changeovers,
        last_disturbance: super::last_disturbance::of(&state, &caller),
        labels: bookings.into_iter().filter_map(|id| label(&state, &caller, id)).collect(),
    })
}

/// The names of a booking that the caller sees in the plan; None if it may see neither.
fn label(state: &State, caller: &Caller, id: BookingId) -> Option<v1::PlanLabel> {
    let booking = state.bookings().get(&id)?;
    let (part, reference) = match caller.role {
        Role::Operator | Role::Auditor | Role::Buyer => {
            (booking.order.part_name().0.to_owned(), booking.order.reference.clone())
        }
        Role::Member | Role::Agent if booking.status == BookingStatus::Held => return None,
        Role::Member | Role::Agent => {
            let order = order_for_plant(state, caller, id, &booking.order);
            (order.details.unwrap_or_default().part, order.reference)
        }
    };

    let has_name = !part.is_empty() || !reference.is_empty();
    has_name.then(|| v1::PlanLabel { booking_id: id.to_string(), part, reference })
}

fn row(station: &Station, from: i64, until: i64, all: bool) -> v1::PlanRow {
    let open = station.open.between(from, until).map(|w| registry::window(&w));
    v1::PlanRow {
        machine_id: station.id().to_string(),
        plant_id: station.machine.plant.to_string(),
        class: registry::class(station.machine.class).into(),
        class_name: crate::wire::catalogue::class_name(station.machine.class),
        open: if all { open.collect() } else { Vec::new() },
    }
}

/// An occupation as the caller may see it: whole on its own machines and for its own bookings, else not.
fn entry(
    state: &State,
    caller: &Caller,
    station: &Station,
    o: &Occupation,
    all: bool,
) -> Option<v1::PlanEntry> {
    let Use::Work { booking: id, operation } = &o.purpose else { return None };
    let booking = state.bookings().get(id)?;
    let own = caller.role == Role::Buyer && booking.buyer == caller.id;
    if !all && !own {
        return None;
    }
    let index = *operation as usize;
    Some(v1::PlanEntry {
        machine_id: station.id().to_string(),
        booking_id: id.whole().to_string(),
        assignment: wire::lot_assignment(state, booking, index),
        setup_family: o.family.to_string(),
        frozen: o.phase != Phase::Planned
            || o.operation().is_some_and(|(id, _)| state.is_slot(&id))
            || state.is_frozen(station, o.window()),
        notices: agent::notices(state, *id, *operation),
    })
}

/// The pool's figures. O(open operations + occupations).
pub(super) fn summary(state: &State) -> v1::PlanSummary {
    let now = state.now();
    let (open_s, booked_s) = state
        .stations()
        .values()
        .map(|s| s.load(now))
        .fold((0, 0), |sum, load| (sum.0 + load.0, sum.1 + load.1));
    let open = || state.open_bookings();
    v1::PlanSummary {
        revision: state.plan_revision(),
        bookings_open: count_bookings(open()),
        assignments: open().flat_map(|b| &b.steps).filter(|s| s.place.is_some() && !s.is_finished()).count()
            as u32,
        cost_fen: state.cost_fen(),
        last_optimisation: last_optimisation(state),
        bookings_at_risk: count_bookings(state.awaited_lots().filter(|lot| state.is_in_doubt(lot, now))),
        open_s,
        booked_s,
        bookings_late: count_bookings(state.awaited_lots().filter(|lot| state.late_s(lot, now) > 0)),
        bookings_in_doubt: count_doubtful(state),
    }
}

/// The bookings that are planned on time, but well below the service level. Only the next promises get a forecast.
fn count_doubtful(state: &State) -> u32 {
    let Some(level_bp) = state.service_level_bp() else { return 0 };
    let mut next: Vec<_> = state
        .open_bookings()
        .filter(|lot| !lot.order.is_slot())
        .map(|lot| (lot.promise.by, lot.id.whole()))
        .collect();
    next.sort_unstable();
    next.dedup();

    let is_doubtful = |(by, id): &(i64, BookingId)| {
        let lots = state.lots(id);
        !lots.iter().any(|lot| state.is_in_doubt(lot, state.now()))
            && state.confidence_bp(&lots, *by) + DOUBT_BP < level_bp
    };
    next.into_iter().take(FORECASTS_MAX).filter(is_doubtful).count() as u32
}

fn last_optimisation(state: &State) -> Option<v1::Optimisation> {
    state.optimisation().map(|o| v1::Optimisation {
        base_revision: o.figures.base_revision,
        committed_revision: o.committed_revision,
        cost_before_fen: o.figures.cost_before_fen,
        cost_fen: o.figures.cost_fen,
        bound_fen: o.figures.bound_fen,
        moved: o.moved,
        took_ms: o.figures.took_ms,
        at_s: o.at,
    })
}

/// How many bookings these lots, which are sorted by id, belong to.
fn count_bookings<'a>(lots: impl Iterator<Item = &'a Arc<Booking>>) -> u32 {
    let mut last = None;
    lots.filter(|lot| last.replace(lot.id.whole()) != Some(lot.id.whole())).count() as u32
}

pub(super) async fn watch_plan(
    core: Core,
    caller: Caller,
    request: v1::WatchPlanRequest,
) -> Result<Answers<v1::WatchPlanResponse>, Status> {
    let standing = core.standing(&caller);
    core.linearize().await?;
    if let Some(after) = request.start_revision.checked_sub(1) {
        core.history.after(after).map_err(|e| compacted(&core, after, e))?;
    }
    let (writer, answers) = stream::channel(core.held.of(&caller));
    tokio::spawn(async move {
        let _: Result<(), Gone> = stream_figures(&core, &standing, &writer).await;
    });
    Ok(answers)
}

/// Sends the newest figures whenever the plan has changed: a reader who is behind skips to the present.
async fn stream_figures(
    core: &Core,
    standing: &Standing,
    writer: &Writer<v1::WatchPlanResponse>,
) -> Result<(), Gone> {
    let mut had = 0;
    loop {
        if let Err(refused) = core.still_admits(standing) {
            writer.end(refused);
            return Ok(());
        }
        let (at, summary) = {
            let state = core.applied().as_of(core.clock.now_s());
            (state.revision(), summary(&state))
        };
        let message = v1::WatchPlanResponse { header: Some(core.header(at)), summary: Some(summary) };
        writer.send(message, had).await?;
        had = at;
        // Reckoning takes as long as the plan is large, so not for each of a thousand bookings a second.
        tokio::time::sleep(FIGURES_APART).await;
        tokio::select! {
            changed = changed_after(core, at) => if !changed {
                writer.end(status::failure(Failure::Stopped));
                return Ok(());
            },
            () = tokio::time::sleep(WATCH_PROGRESS) => {
                if let Err(lost) = core.linearize().await {
                    writer.end(lost);
                    return Ok(());
                }
            }
            () = writer.closed() => return Err(Gone),
        }
    }
}

async fn changed_after(core: &Core, after: u64) -> bool {
    let mut seen = after;
    while core.history.wait_after(seen).await {
        if core.consensus.with_view(|view| view.state.0.plan_revision()) > after {
            return true;
        }
        seen = core.history.newest();
    }
    false
}

pub(super) async fn explain(
    core: Core,
    caller: Caller,
    request: v1::ExplainRequest,
) -> Result<v1::ExplainResponse, Status> {
    core.linearize().await?;
    let state = core.applied();
    let question = match request.booking_id.as_str() {
        "" => {
            let order = order::read_new(&core, &caller, request.order).map_err(|r| refused(&r))?;
            Question::Order(Arc::new(order))
        }
        id => Question::Booking(visible(&state, &caller, &read_id(id)?)?.clone()),
    };
    if matches!(&question, Question::Booking(booking) if booking.order.is_slot()) {
        let reason =
            millpool_messages::msg!("slot-fixed", "a booking by the hour keeps its machine and time");
        return Ok(v1::ExplainResponse {
            header: Some(core.header(state.revision())),
            typed_reasons: vec![(&reason).into()],
            reasons: vec![reason.to_string()],
            ..Default::default()
        });
    }
    let said = core.planner.explain(caller, question).await.map_err(status::failure)?;
    Ok(v1::ExplainResponse {
        header: Some(core.header(state.revision())),
        typed_reasons: said.reasons.iter().map(Into::into).collect(),
        reasons: said.reasons.iter().map(ToString::to_string).collect(),
        obstacles: said.obstacles.iter().map(wire::obstacle).collect(),
        relaxations: said
            .relaxations
            .into_iter()
            .map(|r| v1::Relaxation {
                typed_what: Some((&r.what).into()),
                what: r.what.to_string(),
                completes_at_s: r.completes_at,
                price_fen: r.price_fen,
            })
            .collect(),
    })
}
