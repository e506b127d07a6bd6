//! What helps if a lot cannot keep its promise or its plants in free time: the search, or overtime for
//! running work. They are compared by what they do to the whole plan.

use super::alone::{self, Keep, LESS_LATE_S, awaits_promise};
use super::plan::Repair;
use super::running;
use crate::pool::{Draft, Pool, reserve};
use crate::search::{self, AllowedMoves, Displaced, PlacementOption, PlacementRequest};
use crate::view::{Scratch, View};
use millpool_alliance::{Booking, BookingId, Status, Terms};
use millpool_solver::Job;
use std::collections::BTreeSet;
use std::sync::Arc;

/// No other work gives way to a booking that keeps its plants and is within this of the service level, basis points.
const TOLERATED_BP: u32 = 200;
/// No overtime is bought for such a booking within this.
const DOUBT_BP: u32 = 1000;
/// A lot that keeps its turn stays there within this. It takes other work's turns as its reserve shrinks.
const IN_TURN_BP: u32 = 3000;
/// A repair counts the policy's charge for a plant change this many times, because the job is agreed and its pieces have left.
const PLANT_CHANGE_FACTOR: i64 = 6;

/// What a repair does to the plan. Lower is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct RepairCost {
    /// By how much the promise moves.
    postponed_s: i64,
    is_late: bool,
    /// Cost, premiums, plant changes and the risk to all promises.
    fen: i64,
    /// The confidence that the lot lacks, basis points.
    short_bp: u32,
    plant_changes_fen: i64,
    completes_at: i64,
}

impl RepairCost {
    fn keeps_promise(&self) -> bool {
        !self.is_late && self.postponed_s == 0
    }

    fn is_within(&self, short_bp: u32) -> bool {
        self.keeps_promise() && self.short_bp <= short_bp && self.plant_changes_fen == 0
    }

    /// Whether it is worth a premium or more setups, against a `plain` repair.
    fn gains_on(&self, plain: &RepairCost) -> bool {
        !plain.keeps_promise()
            || self.short_bp < plain.short_bp
            || self.plant_changes_fen < plain.plant_changes_fen
    }
}

/// Whether a repair keeps the promise so well that no other is sought.
pub(super) fn is_enough(state: View<'_>, lot: &Booking, repair: &Repair) -> bool {
    judge(state, lot, repair).is_some_and(|cost| cost.is_within(IN_TURN_BP))
}

/// The best of the repair of a lot `alone` and some others. A lot that has a place moves only to be much less late.
pub(super) fn best_of(
    state: View<'_>,
    lot: &Booking,
    alone: Option<Repair>,
    others: Vec<Repair>,
) -> Option<Repair> {
    if others.is_empty() {
        return alone;
    }

    let is_worthwhile = |cost: &RepairCost| {
        let hours = 1 + cost.plant_changes_fen / (60 * state.policy().tardiness_fen_per_minute).max(1);
        !cost.is_late || lot.completes_at().is_none_or(|end| cost.completes_at <= end - hours * LESS_LATE_S)
    };
    let judged =
        alone.into_iter().chain(others).filter_map(|repair| Some((judge(state, lot, &repair)?, repair)));
    judged.filter(|(cost, _)| is_worthwhile(cost)).min_by_key(|(cost, _)| *cost).map(|(_, repair)| repair)
}

/// A repair that beats the one of the lot `alone`, by any of the `allowed` means.
pub(super) fn better(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    alone: Option<&Repair>,
    allowed: AllowedMoves,
) -> Option<Repair> {
    if lot.order.is_slot() {
        return None;
    }
    let rival = alone.and_then(|repair| judge(state, lot, repair));
    let means = useful_means(state, lot, rival, allowed);

    let mut found = Vec::new();
    if let Some(from) = first_free_step(state, lot).filter(|_| means.moves || means.overtime) {
        found = Remedies { state, lot, from, means, latest: latest_end(state, lot, rival) }.all(pool);
    }
    if means.overtime && !awaits_promise(state, lot) {
        let keeps_promise = |repair: &Repair| judge(state, lot, repair).is_some_and(|it| it.keeps_promise());
        found.extend(running::with_overtime(state, pool, lot, keeps_promise));
    }

    let is_better = |(cost, repair): &(RepairCost, Repair)| {
        rival.is_none_or(|rival| *cost < rival && (repair.only_moves() || cost.gains_on(&rival)))
    };
    let judged = found.into_iter().filter_map(|repair| Some((judge(state, lot, &repair)?, repair)));
    judged.filter(is_better).min_by_key(|(cost, _)| *cost).map(|(_, repair)| repair)
}

fn useful_means(
    state: View<'_>,
    lot: &Booking,
    rival: Option<RepairCost>,
    allowed: AllowedMoves,
) -> AllowedMoves {
    let is_within = |short_bp| rival.is_some_and(|rival| rival.is_within(short_bp));
    let is_online = lot.steps.iter().all(|step| step.is_finished() || state.silent_since(step).is_none());
    // Late work is tried again whenever time is freed, so others move only once for each displacement.
    let is_displaced = lot.completes_at().is_none();
    let is_funded =
        state.rescue_budget_fen(lot).is_some() || is_displaced && state.spare_overtime_fen(lot.id) > 0;

    let is_missed = rival.is_none_or(|rival| !rival.keeps_promise());
    let is_worth_moving = is_missed || state.service_level_bp().is_some() && !is_within(TOLERATED_BP);
    AllowedMoves {
        moves: allowed.moves && is_online && is_displaced && lot.status != Status::Held && is_worth_moving,
        overtime: allowed.overtime && is_online && is_funded && !is_within(DOUBT_BP),
        lots_max: if is_missed { state.sub_lots_max(lot).min(allowed.lots_max) } else { 1 },
    }
}

/// The first step that is displaced, or else the first that is not due yet.
pub(super) fn first_free_step(state: View<'_>, lot: &Booking) -> Option<usize> {
    let begun = lot.steps.iter().rposition(|step| !step.is_planned()).map_or(0, |last| last + 1);
    let due = lot
        .steps
        .iter()
        .rposition(|step| alone::is_due(state, step))
        .map_or(begun, |last| begun.max(last + 1));

    let from = (begun..lot.steps.len()).find(|k| lot.steps[*k].place.is_none()).unwrap_or(due);
    (from < lot.steps.len()).then_some(from)
}

/// The latest completion that is worth a search: the promise, or for displaced work much less late than the `rival`.
fn latest_end(state: View<'_>, lot: &Booking, rival: Option<RepairCost>) -> Option<i64> {
    if lot.completes_at().is_some() && !awaits_promise(state, lot) {
        return Some(lot.promise.by);
    }
    rival
        .map(|rival| rival.completes_at)
        .or(lot.completes_at())
        .map(|end| lot.promise.by.max(end - LESS_LATE_S))
}

struct Remedies<'a> {
    state: View<'a>,
    lot: &'a Booking,
    from: usize,
    means: AllowedMoves,
    latest: Option<i64>,
}

impl Remedies<'_> {
    fn all(&self, pool: &mut Pool) -> Vec<Repair> {
        let Remedies { state, lot, from, .. } = *self;
        let is_committed = (from..lot.steps.len()).any(|k| state.committed_plant(lot.id, k as u32).is_some());
        let choices: &[Keep] = match is_committed {
            // The buyer has agreed to a new date with these plants.
            true if awaits_promise(state, lot) => &[Keep::All],
            true => &[Keep::All, Keep::Nothing],
            false => &[Keep::Nothing],
        };

        let mut found = Vec::new();
        for &kept in choices {
            found.extend(self.searched(pool, kept));
        }
        found
    }

    fn searched(&self, pool: &mut Pool, kept: Keep) -> Vec<Repair> {
        let Remedies { state, lot, from, means, .. } = *self;
        let awaits_promise = awaits_promise(state, lot);
        let spare_fen = state.spare_overtime_fen(lot.id).max(0);
        let displaced = Displaced {
            lot,
            from,
            job: &|pool, quantity| self.job(pool, kept, quantity),
            awaits_promise,
            rescue_max_fen: state.rescue_budget_fen(lot).filter(|_| !awaits_promise).unwrap_or(spare_fen),
            premium_max_fen: spare_fen,
        };

        let is_valid = |option: &PlacementOption| {
            let keeps_reserves =
                |after: Scratch| reserve::spenders(state, after.view(), &option.layout.moves).is_empty();
            Repair::of_option(state, lot, from, option)
                .applied(state, lot.id)
                .is_some_and(|it| !awaits_promise || keeps_reserves(it))
        };
        let terms = Terms::default();
        let request = PlacementRequest {
            wanted_by: lot.promise.by,
            displaced: Some(displaced),
            staying: Some(lot.id),
            is_valid: &is_valid,
            ..PlacementRequest::new(&lot.order, &terms, means)
        };

        let mut draft = Draft::new(state, pool);
        draft.lift(&[(lot.id, from)].into());
        let found = search::plan(draft.schedules().view(), draft.pool, &request);
        found
            .iter()
            .flat_map(|found| &found.options)
            .map(|option| Repair::of_option(state, lot, from, option))
            .collect()
    }

    /// The job of some of the lot's pieces, with their share of what it may cost.
    fn job(&self, pool: &Pool, kept: Keep, quantity: i64) -> Option<Job> {
        let Remedies { state, lot, from, .. } = *self;
        let part = Booking { order: Arc::new(lot.order.lot_of(quantity)), ..lot.clone() };
        let job = alone::job_of(state, pool, &part, from..lot.steps.len())?;

        let stand_in_fen = state.stand_in_budget_fen(lot).filter(|_| kept == Keep::Nothing);
        let budget_fen =
            pool.budget_from(state, lot, from).or_else(|| pool.left_of(state, lot, from, stand_in_fen?));
        let share =
            |fen: i64| (i128::from(fen) * i128::from(quantity) / i128::from(lot.order.quantity)) as i64;
        let deadline = self.latest.map(|by| pool.work_by(&lot.order, by));

        alone::keeping(state, pool, lot, from, Job { deadline, budget: budget_fen.map(share), ..job }, kept)
    }
}

/// None if the state refuses the repair, or it leaves a step without a place.
fn judge(state: View<'_>, lot: &Booking, repair: &Repair) -> Option<RepairCost> {
    let after = repair.applied(state, lot.id)?;
    let after = after.view();
    let mut parts = after.lots(&lot.id);
    parts.retain(|part| part.id == lot.id || state.bookings().get(&part.id).is_none());

    let forecast = after.forecast(&parts)?;
    let promised_by = parts.iter().map(|part| part.promise.by).max()?;
    let level_bp = state.service_level_bp().unwrap_or(0);
    let short_bp = level_bp - forecast.confidence_bp(promised_by);

    let mut others: BTreeSet<BookingId> =
        repair.moves.iter().flat_map(|it| reserve::affected(after, it)).collect();
    others.retain(|id| parts.iter().all(|part| part.id != *id));
    let burden_fen = |plan: View<'_>, id: &BookingId| {
        let cost_fen = plan.bookings().get(id).map_or(0, |other| plan.cost_of(other, 0));
        cost_fen + reserve::risk_fen(state, level_bp - reserve::confidence(plan, id))
    };
    let others_fen: i64 = others.iter().map(|id| burden_fen(after, id) - burden_fen(state, id)).sum();

    // The buyer waits for the last sub-lot, so tardiness counts once.
    let tardiness_fen =
        |end: i64| (end - lot.order.due).max(0) / 60 * state.policy().tardiness_fen_per_minute;
    let work_fen =
        |part: &Arc<Booking>| after.cost_of(part, 0) - part.completes_at().map_or(0, tardiness_fen);
    let late_fen = tardiness_fen(forecast.planned_at + (lot.order.due - promised_by).max(0));
    let own_fen = parts.iter().map(work_fen).sum::<i64>() + late_fen + reserve::risk_fen(state, short_bp);
    let premium_fen: i64 = after.overtime_of(lot.id).iter().map(|call| call.fen).sum();
    let plant_changes_fen = reserve::plant_changes_fen(state, &repair.moves);

    Some(RepairCost {
        postponed_s: promised_by - lot.promise.by,
        is_late: forecast.planned_at > promised_by,
        fen: own_fen
            + others_fen
            + premium_fen
            + plant_changes_fen * if state.tracks_floor() { PLANT_CHANGE_FACTOR } else { 1 },
        short_bp,
        plant_changes_fen,
        completes_at: forecast.planned_at,
    })
}
