//! The fast path of a repair: a lot takes free time, and nothing else moves.

use crate::pool::remainder::after_kept;
use crate::pool::reserve::{self, FORECASTS_MAX, cheapest_few};
use crate::pool::{Freedom, Pool};
use crate::view::View;
use millpool_alliance::line::Station;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, MachineId, Move, PlanKind, Status, Step};
use millpool_solver as solver;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Work that stays late moves only if it ends at least this much sooner, seconds.
pub const LESS_LATE_S: i64 = 3600;

/// Whether a step is past its planned start without having started.
pub(super) fn is_due(state: View<'_>, step: &Step) -> bool {
    step.is_planned() && step.place.as_ref().is_some_and(|place| place.start <= state.now())
}

/// Whether a step is known to be stranded. An offline plant may have made what is on its dispatch list.
pub(super) fn is_stranded(state: View<'_>, booking: &Booking, step: &Step) -> bool {
    state.stranded_by(booking, step).is_some() && !state.is_listed_in_silence(booking, step)
}

/// The moves of a lot, with own work where it leaves the better gap.
pub(super) fn at_best_cut(
    state: View<'_>,
    pool: &mut Pool,
    booking: &Booking,
    excess_fen: &mut Option<i64>,
) -> Option<Vec<Move>> {
    pool.hold_own_work(state.own_cut());
    let mut found = around_own_work(state, pool, booking, excess_fen);
    if state.has_own_work() {
        let rank = |moves: &Option<Vec<Move>>| {
            let after = moves.as_ref().and_then(|moves| state.after_moves(PlanKind::Repair, moves).ok());
            let lot = after
                .as_ref()
                .and_then(|(after, _)| Some((after.view(), after.view().bookings().get(&booking.id)?)));
            lot.and_then(|(after, lot)| Some((-lot.lateness_s()?, reserve::confidence(after, &lot.id))))
        };
        // Own work may leave a better gap where it is planned than at its latest places.
        let first = rank(&found);
        if first < Some((0, state.service_level_bp().unwrap_or(0))) {
            pool.hold_own_work(i64::MAX);
            let other = around_own_work(state, pool, booking, excess_fen);
            found = if rank(&other) > first { other } else { found };
        }
    }

    pool.hold_own_work(state.own_cut());
    found
}

pub(super) fn around_own_work(
    state: View<'_>,
    pool: &mut Pool,
    booking: &Booking,
    excess_fen: &mut Option<i64>,
) -> Option<Vec<Move>> {
    // A step that its plant has skipped no longer fits between its neighbours.
    let begun = booking.steps.iter().rposition(|s| !s.is_planned()).map_or(0, |last| last + 1);
    let is_held = booking.status == Status::Held;
    let lacks_place = |s: &Step| {
        s.place.is_none() || is_stranded(state, booking, s) || (is_held && state.silent_since(s).is_some())
    };
    let displaced = booking.steps.iter().skip(begun).position(lacks_place);
    let is_listed = |s: &Step| state.is_listed_in_silence(booking, s);
    let due = booking.steps.iter().rposition(|s| is_due(state, s) || is_listed(s));
    let from = displaced.map_or(due.map_or(begun, |due| begun.max(due + 1)), |at| begun + at);
    let in_time = booking.steps.last()?.place.as_ref().is_some_and(|p| p.end <= booking.work_due());
    let all = booking.steps.len();
    if from == all || (displaced.is_none() && in_time) {
        return None;
    }
    // An offline plant keeps the work on its dispatch list if the part arrives in time. When only displaced steps need placing,
    // it also keeps work that it can still learn of in time.
    let has_time = |s: &Step| !is_held && state.silent_since(s).is_some() && !is_stranded(state, booking, s);
    let may_stay = |s: &Step| is_listed(s) || (displaced.is_some() && has_time(s));
    let stays = (from + 1..all).find(|&k| may_stay(&booking.steps[k]));
    let before_it = stays.and_then(|stays| moves_of(state, pool, booking, from..stays, excess_fen));
    before_it.or_else(|| moves_of(state, pool, booking, from..all, excess_fen))
}

/// Whether the buyer has agreed to a new date, which the repair will set.
pub(super) fn awaits_promise(state: View<'_>, booking: &Booking) -> bool {
    let lot =
        state.traveller(booking.id).and_then(|traveller| traveller.lots.get(usize::from(booking.id.lot())));
    lot.is_some_and(|lot| lot.repromise_by != 0)
}

/// Reschedules some steps, with all others fixed.
fn moves_of(
    state: View<'_>,
    pool: &mut Pool,
    booking: &Booking,
    steps: Range<usize>,
    excess_fen: &mut Option<i64>,
) -> Option<Vec<Move>> {
    let lifted = lift(state, pool, booking, steps.clone());
    let found = place(state, pool, booking, steps, excess_fen);
    for machine in lifted {
        pool.reload(state, &machine);
    }
    found
}

/// Takes those of `steps` that are planned out of the pool, so that they can be placed together.
fn lift(state: View<'_>, pool: &mut Pool, booking: &Booking, steps: Range<usize>) -> BTreeSet<MachineId> {
    let mut lifted: BTreeMap<MachineId, Station> = BTreeMap::new();
    for k in steps {
        let step = &booking.steps[k];
        let (true, Some(place)) = (step.is_planned(), &step.place) else { continue };
        let Some(station) = state.stations().get(&place.machine) else { continue };
        let station = lifted.entry(place.machine.clone()).or_insert_with(|| Station::clone(station));
        station.vacate(&booking.id, k as u32);
    }
    let machines = lifted.keys().cloned().collect();
    for mut station in lifted.into_values() {
        // The state machine does the same before it places anything.
        station.prune(state.now());
        station.recompute();
        pool.pretend(station);
    }
    machines
}

/// Some steps of a booking as a job that may go anywhere.
pub(super) fn job_of(
    state: View<'_>,
    pool: &Pool,
    booking: &Booking,
    steps: Range<usize>,
) -> Option<solver::Job> {
    let from = steps.start;
    let mut bare = booking.clone();
    for step in bare.steps[steps.clone()].iter_mut().filter(|step| step.is_planned()) {
        if state.is_listed_in_silence(booking, step) {
            // It is on that plant's list, and is made there whenever its part comes.
            step.place.iter_mut().for_each(|place| place.start = place.start.max(ceil_tick(state.now())));
            continue;
        }
        let stood = step.place.take().and_then(|place| state.stations().get(&place.machine));
        // Its plant knows the work.
        step.left.extend(stood.map(|station| station.machine.plant.clone()));
    }
    let (first, mut job) = pool.booking_job(state, &bare, Freedom::All)?;
    // Steps before `from` that are planned keep their places.
    let kept = from.checked_sub(first)?;
    job.ops.truncate(steps.end - first);
    if kept > 0 {
        job = after_kept(state, pool, booking, from, job, kept)?;
    }
    Some(job)
}

fn place(
    state: View<'_>,
    pool: &Pool,
    booking: &Booking,
    steps: Range<usize>,
    excess_fen: &mut Option<i64>,
) -> Option<Vec<Move>> {
    let from = steps.start;
    // The next step needs their part by its start.
    let next = booking.steps.get(steps.end).and_then(|next| next.place.as_ref());
    let mut job = job_of(state, pool, booking, steps.clone())?;
    job.deadline = Some(pool.tick(next.map_or(booking.work_due(), |next| next.start)).max(0));
    // A stranded step counts as displaced.
    let stands = booking.steps[from..].iter().all(|s| s.place.is_some() && !is_stranded(state, booking, s));
    job.budget = pool.budget_from(state, booking, from).filter(|_| stands);
    let moves = |placement: &solver::Placement| pool.moves(booking.id, from, placement);
    let is_tracked = state.traveller(booking.id).is_some();
    let mut search = |job: &solver::Job, buffer: i64| {
        let front = |job: &solver::Job| {
            let found = solver::place(&pool.shop, &pool.lines, job, solver::Cost::Plan);
            if buffer == 0 { found } else { cheapest_few(found) }
        };
        let mut found = reserve::with_buffer(pool, job, buffer, solver::Cost::Plan, front);
        found.retain(|placement| {
            let fen = if is_tracked { state.stand_in_excess_fen(booking, &moves(placement)) } else { 0 };
            if fen > 0 && excess_fen.is_none_or(|least| fen < least) {
                *excess_fen = Some(fen);
            }
            fen == 0
        });
        found
    };
    let arrives = |p: &solver::Placement| {
        let last = p.steps.last().map(|step| pool.machine(step.machine));
        next.zip(last).is_none_or(|(next, last)| {
            pool.second(p.completion)
                + booking.order.route[steps.end - 1].wait_after_s()
                + state.trip(last, &next.machine).seconds
                <= next.start
        })
    };
    // A late placement is better than none, and replaces the current one if it is much less late.
    let stands_until = booking.steps.last()?.place.as_ref().filter(|_| stands);
    let late_by = stands_until.map(|last| pool.tick(last.end - LESS_LATE_S).max(0));
    let risk_fen = |p: &solver::Placement| reserve::risk_at_fen(state, pool, booking, from, &p.steps);
    let tardiness_fen = |p: &solver::Placement| p.completion * state.policy().tardiness_fen_per_minute;
    // Late work is tried again often, and one search shows that none of the attempts can help.
    let latest = late_by
        .filter(|_| is_tracked)
        .map(|by| solver::Job { deadline: job.deadline.max(Some(by)), ..job.clone() });
    if latest
        .is_some_and(|job| solver::place_best(&pool.shop, &pool.lines, &job, solver::Aim::Soonest).is_none())
    {
        return None;
    }
    let chosen = attempts(state, booking).iter().find_map(|&(kept, may_be_late)| {
        let job = keeping(state, pool, booking, from, job.clone(), kept)?;
        if may_be_late {
            let job = next.is_none().then_some(solver::Job { deadline: late_by, ..job })?;
            let mut found = search(&job, 0);
            found.truncate(FORECASTS_MAX);
            if state.service_level_bp().is_some() && !found.is_empty() {
                found.extend(
                    reserve::buffers(state)
                        .filter(|buffer| *buffer > 0)
                        .flat_map(|buffer| search(&job, buffer)),
                );
            }
            return found.into_iter().min_by_key(|p| {
                tardiness_fen(p) + risk_fen(p) + reserve::plant_changes_fen(state, &moves(p))
            });
        }
        let mut found = cheapest_few(search(&job, 0).into_iter().filter(arrives).collect());
        if risk_fen(found.first()?) > 0 {
            let buffers = reserve::buffers(state).filter(|buffer| *buffer > 0);
            found.extend(buffers.flat_map(|buffer| search(&job, buffer)).filter(arrives));
        }
        // Agreed plants keep the work unless that puts a promise at a risk that outweighs a plant change.
        let is_last = kept == Keep::Nothing || awaits_promise(state, booking);
        let best = found.into_iter().min_by_key(|p| (p.cost + risk_fen(p), p.completion));
        best.filter(|p| is_last || risk_fen(p) <= state.fulfilment_rules().plant_change_fen.into())
    });
    chosen.as_ref().map(moves)
}

/// Which offered jobs stay at their plants.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Keep {
    All,
    Undisturbed,
    Nothing,
}

/// The searches of a repair in order of preference, each with whether it may break the promise.
fn attempts(state: View<'_>, booking: &Booking) -> &'static [(Keep, bool)] {
    use Keep::*;
    match state.traveller(booking.id).and_then(|traveller| traveller.lots.get(usize::from(booking.id.lot())))
    {
        None => &[(Nothing, false), (Nothing, true)],
        // The buyer has agreed to a new date with these plants.
        Some(lot) if lot.repromise_by != 0 => {
            &[(All, false), (All, true), (Undisturbed, true), (Nothing, true)]
        }
        Some(_) => {
            &[(All, false), (Undisturbed, false), (Nothing, false), (Undisturbed, true), (Nothing, true)]
        }
    }
}

/// The job of the steps from `from` on, with some tied to their plants; None if one cannot stay there.
pub(super) fn keeping(
    state: View<'_>,
    pool: &Pool,
    booking: &Booking,
    from: usize,
    mut job: solver::Job,
    kept: Keep,
) -> Option<solver::Job> {
    for (k, op) in (from..).zip(&mut job.ops) {
        let step = &booking.steps[k];
        let agreed = state.traveller(booking.id).and_then(|traveller| traveller.job_of(booking.id, k as u32));
        let has_fixture = agreed.is_some_and(|job| job.one_off_fen > 0);
        let stays = kept == Keep::All
            || (kept == Keep::Undisturbed || has_fixture)
                && step.place.is_some()
                && !is_stranded(state, booking, step);
        if let Some(plant) = state.committed_plant(booking.id, k as u32).filter(|_| stays) {
            op.modes.retain(|mode| pool.plant_of_mode(mode) == plant);
        }
    }
    job.ops.iter().all(|op| !op.modes.is_empty()).then_some(job)
}
