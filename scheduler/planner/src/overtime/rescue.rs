//! Overtime in a repair. It is bought only if the repair without it breaks the promise, or leaves it in clear doubt.

use super::search::{Opened, Way, rooms};
use crate::pool::Pool;
use crate::repair::{self as plain, moves_within_limit};
use crate::reserve;
use crate::view::View;
use millpool_alliance::overtime::Claim;
use millpool_alliance::{Booking, BookingId, Command, Move, PlanFigures, PlanKind, State, Window};
use millpool_solver::{self as solver, Job};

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
    let is_reachable = lot.steps.iter().all(|step| step.is_finished() || state.silent_since(step).is_none());
    let Some(budget_fen) =
        state.rescue_budget_fen(lot).filter(|_| is_reachable && !plain::awaits_promise(state, lot))
    else {
        return without;
    };
    let rival = without.as_ref().and_then(|repair| judge(state, lot, repair));
    if rival.is_some_and(|(_, short_bp)| short_bp <= DOUBT_BP) {
        return without;
    }
    pool.hold_own_work(state.own_cut());
    let found = [for_planned_work(state, pool, lot, budget_fen), for_running_work(state, pool, lot)];
    let found = found.into_iter().flatten().filter_map(|repair| Some((judge(state, lot, &repair)?, repair)));
    let better =
        found.filter(|((fen, short_bp), _)| rival.is_none_or(|rival| *fen < rival.0 && *short_bp < rival.1));
    better.min_by_key(|(rank, _)| *rank).map(|(_, repair)| repair).or(without)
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

/// Places the steps that can move again, with overtime.
fn for_planned_work(state: View<'_>, pool: &mut Pool, lot: &Booking, budget_fen: i64) -> Option<Repair> {
    let begun = lot.steps.iter().rposition(|step| !step.is_planned()).map_or(0, |last| last + 1);
    let due = lot
        .steps
        .iter()
        .rposition(|step| plain::is_due(state, step))
        .map_or(begun, |last| begun.max(last + 1));
    let from = (begun..lot.steps.len()).find(|k| lot.steps[*k].place.is_none()).unwrap_or(due);
    if from == lot.steps.len() {
        return None;
    }
    let lifted = plain::lift(state, pool, lot, from..lot.steps.len());
    let found = place(state, pool, lot, from, budget_fen);
    lifted.iter().for_each(|machine| pool.reload(state, machine));
    found
}

fn place(state: View<'_>, base: &Pool, lot: &Booking, from: usize, budget_fen: i64) -> Option<Repair> {
    let job = Job {
        deadline: Some(base.tick(lot.work_due()).max(0)),
        budget: base.budget_from(state, lot, from),
        ..plain::job_of(state, base, lot, from..lot.steps.len())?
    };
    let machines = job.ops.iter().flat_map(|op| &op.modes).map(|mode| mode.machine).collect();
    let mut opened = Opened::new(state, base, &machines, lot.work_due())?;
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
