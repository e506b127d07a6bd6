//! Overtime in a repair. It is bought only if the repair without it breaks the promise, leaves it in clear doubt, or must
//! change a plant to keep it. A lot that awaits a new date, or has no other place, gets only what its buyer has accepted.

use super::search::{AHEAD_S, Opened, Way, rooms};
use crate::pool::Pool;
use crate::repair::{self as plain, Keep, moves_within_limit};
use crate::reserve;
use crate::view::View;
use millpool_alliance::overtime::Claim;
use millpool_alliance::{Booking, BookingId, Command, Move, PlanFigures, PlanKind, State, Window};
use millpool_solver::{self as solver, Job};
use std::collections::BTreeSet;

/// A promise that is this far below the service level is in doubt, basis points.
const DOUBT_BP: u32 = 1000;
/// Most placements of one search that are judged.
const JUDGED_MAX: usize = 6;
/// Most periods that running work gets at once.
const PERIODS_MAX: usize = 5;

/// The moves that repair a lot, and the overtime that they or its running work need.
#[derive(Clone, Debug)]
pub struct Repair {
    /// The moves.
    pub moves: Vec<Move>,
    /// The overtime.
    pub claims: Vec<Claim>,
}

impl Repair {
    /// Its command, for the state at `base_revision`.
    pub fn command(self, lot: BookingId, base_revision: u64) -> Command {
        let (kind, figures) = (PlanKind::Repair, PlanFigures::default());
        Command::CommitPlan { kind, base_revision, moves: self.moves, figures }
            .claiming(self.claims, Some(lot))
    }
}

/// [`crate::repair::moves`], or a repair with overtime if that saves the promise.
pub fn repair(state: &State, pool: &mut Pool, lot: &Booking) -> Option<Repair> {
    repair_within_limit(View::of(state), pool, lot, &mut None)
}

/// The same, which also finds the least amount by which a placement exceeded the limit for stand-ins.
pub(crate) fn repair_within_limit(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    excess_fen: &mut Option<i64>,
) -> Option<Repair> {
    let without =
        moves_within_limit(state, pool, lot, excess_fen).map(|moves| Repair { moves, claims: Vec::new() });
    if !state.has_overtime()
        || lot.steps.iter().any(|step| !step.is_finished() && state.silent_since(step).is_some())
    {
        return without;
    }
    pool.hold_own_work(state.own_cut());
    if plain::awaits_promise(state, lot) {
        return within_price(state, pool, lot, without.as_ref()).or(without);
    }
    save(state, pool, lot, without.as_ref()).or(without).or_else(|| within_price(state, pool, lot, None))
}

/// A repair with overtime that keeps the promise, if it is better than the one `without`.
fn save(state: View<'_>, pool: &mut Pool, lot: &Booking, without: Option<&Repair>) -> Option<Repair> {
    let budget_fen = state.rescue_budget_fen(lot)?;
    let changes_fen = |repair: &Repair| reserve::plant_changes_fen(state, &repair.moves);
    let rival = without.and_then(|repair| Some((judge(state, lot, repair)?, changes_fen(repair))));
    if rival.is_some_and(|((_, short_bp), changes_fen)| short_bp <= DOUBT_BP && changes_fen == 0) {
        return None;
    }
    let planned =
        with_lifted(state, pool, lot, |pool, from, job| place(state, pool, lot, from, job, budget_fen));
    let found = planned.into_iter().chain(for_running_work(state, pool, lot));
    let better = found.filter_map(|repair| Some((judge(state, lot, &repair)?, repair))).filter(
        |((fen, short_bp), repair)| {
            rival.is_none_or(|(rival, changes)| {
                *fen < rival.0 && (*short_bp < rival.1 || changes_fen(repair) < changes)
            })
        },
    );
    better.min_by_key(|(rank, _)| *rank).map(|(_, repair)| repair)
}

/// The soonest place for a displaced lot within the premium that its buyer has accepted, if it beats the one `without`.
fn within_price(state: View<'_>, pool: &mut Pool, lot: &Booking, without: Option<&Repair>) -> Option<Repair> {
    let spare_fen =
        Some(state.spare_overtime_fen(lot.id)).filter(|fen| *fen > 0 && lot.completes_at().is_none())?;
    let found = with_lifted(state, pool, lot, |base, from, job| {
        let job = plain::keeping(state, base, lot, from, Job { deadline: None, ..job }, Keep::All)?;
        let mut opened = Opened::new(state, base, &machines(&job), state.now() + AHEAD_S)?;
        let way = opened
            .way(solver::place_best(&opened.pool.shop, &opened.pool.lines, &job, solver::Aim::Soonest)?, 0)?;
        let rank =
            |way: &Way| ((way.premium_fen - spare_fen).max(0), way.placement.completion, way.premium_fen);
        let ((excess_fen, ..), way) = opened.thin(&job, (rank(&way), way), rank);
        (excess_fen == 0)
            .then(|| Repair { moves: base.moves(lot.id, from, &way.placement), claims: way.claims })
    })?;
    let completes_at = |repair: &Repair| {
        let (after, _) = state.after_plan(repair.clone().command(lot.id, state.revision())).ok()?;
        after.view().bookings().get(&lot.id)?.completes_at()
    };
    let end = completes_at(&found)?;
    without.and_then(completes_at).is_none_or(|rival| end + plain::LESS_LATE_S <= rival).then_some(found)
}

fn machines(job: &Job) -> BTreeSet<usize> {
    job.ops.iter().flat_map(|op| &op.modes).map(|mode| mode.machine).collect()
}

/// A repair's cost with premiums and risk, and the confidence that it lacks; None if it is refused or breaks the promise.
fn judge(state: View<'_>, lot: &Booking, repair: &Repair) -> Option<(i64, u32)> {
    let (after, _) = state.after_plan(repair.clone().command(lot.id, state.revision())).ok()?;
    let after = after.view();
    let lot = after.bookings().get(&lot.id).filter(|lot| !lot.at_risk())?;
    let short_bp = state.service_level_bp().map_or(0, |level| level - reserve::confidence(after, &lot.id));
    let premium_fen: i64 = after.overtime_of(lot.id).iter().map(|call| call.fen).sum();
    let fen = after.cost_of(lot, 0) + premium_fen + reserve::plant_changes_fen(state, &repair.moves);
    Some((fen + reserve::risk_fen(state, short_bp), short_bp))
}

/// Takes the steps that can move out of the pool, and gives `place` the index of the first and their job.
fn with_lifted(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    place: impl FnOnce(&Pool, usize, Job) -> Option<Repair>,
) -> Option<Repair> {
    let begun = lot.steps.iter().rposition(|step| !step.is_planned()).map_or(0, |last| last + 1);
    let due = lot
        .steps
        .iter()
        .rposition(|step| plain::is_due(state, step))
        .map_or(begun, |last| begun.max(last + 1));
    let from = (begun..lot.steps.len()).find(|k| lot.steps[*k].place.is_none()).unwrap_or(due);
    if from == lot.steps.len() || lot.order.is_slot() {
        return None;
    }
    let lifted = plain::lift(state, pool, lot, from..lot.steps.len());
    let (deadline, budget) = (Some(pool.tick(lot.work_due()).max(0)), pool.budget_from(state, lot, from));
    let job = plain::job_of(state, pool, lot, from..lot.steps.len());
    let found = job.and_then(|job| place(pool, from, Job { deadline, budget, ..job }));
    lifted.iter().for_each(|machine| pool.reload(state, machine));
    found
}

fn place(
    state: View<'_>,
    base: &Pool,
    lot: &Booking,
    from: usize,
    job: Job,
    budget_fen: i64,
) -> Option<Repair> {
    let mut opened = Opened::new(state, base, &machines(&job), lot.work_due())?;
    let pool = &opened.pool;
    let front = |job: &Job| {
        let mut found = solver::place(&pool.shop, &pool.lines, job, solver::Cost::Plan);
        found.retain(|placement| state.stand_in_excess_fen(lot, &pool.moves(lot.id, from, placement)) == 0);
        reserve::cheapest_few(found).into_iter().take(JUDGED_MAX).collect()
    };
    let found =
        rooms(state).map(|room| (room, reserve::with_room(pool, &job, room, solver::Cost::Plan, front)));
    let mut ways = Vec::new();
    for (room, placements) in found.take_while(|(_, placements)| !placements.is_empty()) {
        ways.extend(placements.into_iter().filter_map(|placement| opened.way(placement, room)));
    }
    let rank = |way: &Way| {
        let risk_fen = reserve::risk_at_fen(
            state.with_open_overtime(&way.claims).view(),
            base,
            lot,
            from,
            &way.placement.steps,
        );
        ((way.premium_fen - budget_fen).max(0), way.placement.cost + way.premium_fen + risk_fen)
    };
    let best = ways.into_iter().map(|way| (rank(&way), way)).min_by_key(|(rank, _)| *rank)?;
    let (_, way) = opened.thin(&job, best, rank);
    Some(Repair { moves: base.moves(lot.id, from, &way.placement), claims: way.claims })
}

/// The fewest evenings during a running operation that save the promise, with the repair of the steps after it.
fn for_running_work(state: View<'_>, pool: &mut Pool, lot: &Booking) -> Option<Repair> {
    let k = lot.steps.iter().rposition(|step| !step.is_planned()).filter(|k| !lot.steps[*k].is_finished())?;
    let place = lot.steps[k].place.as_ref().filter(|_| lot.order.route[k].splittable)?;
    let periods =
        state.available_overtime(state.stations().get(&place.machine)?, place.end.min(lot.work_due()));
    let claim = |window| Claim { machine: place.machine.clone(), window };
    (1..=periods.len().min(PERIODS_MAX)).find_map(|count| {
        let mut claims: Vec<Claim> = periods[..count].iter().map(|period| claim(period.window)).collect();
        // The last one is bought only as far as the work reaches.
        let (last, open) = (claims.pop()?.window, &state.stations().get(&place.machine)?.open);
        let left_s = open.work_between(last.start, place.end)
            - claims.iter().map(|it| it.window.length()).sum::<i64>();
        claims.push(claim(
            state.overtime_for(&claim(Window::new(last.start, last.end.min(last.start + left_s))))?.window,
        ));
        let after = state.with_rescue(lot.id, &claims).ok()?;
        let sooner = after.view().bookings().get(&lot.id)?;
        pool.reload(after.view(), &place.machine);
        let moves = moves_within_limit(after.view(), pool, sooner, &mut None).unwrap_or_default();
        pool.reload(state, &place.machine);
        Some(Repair { moves, claims }).filter(|repair| judge(state, lot, repair).is_some())
    })
}
