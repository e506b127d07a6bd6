//! Making room for late own work. First, pool work with slack waits on its machine.
//!
//! If that is not enough, the plan is solved as if the pool work ahead of it were gone. Each lot that this plan really
//! needs out of the way is then placed again within its promise and reserve, or else stays, unless its time is taken back.

use super::search::{Candidate, Search, Share};
use crate::pool::Draft;
use crate::pool::Pool;
use crate::pool::reachable;
use crate::pool::remainder;
use crate::pool::reserve;
use crate::repair::queues;
use crate::view::View;
use millpool_alliance::line::Phase;
use millpool_alliance::own::{Edit, OwnStatus, PoolMove, Stage, TakenBack};
use millpool_alliance::window::LATEST;
use millpool_solver as solver;
use std::collections::BTreeMap;

/// Most pool operations that one draft tries to move.
const OPERATIONS_MAX: usize = 16;

/// The better of `alone` and a plan in which pool work waits for it.
pub(super) fn by_waiting(search: &Search<'_>, alone: Candidate) -> Candidate {
    if alone.score.has_enough_time() {
        return alone;
    }

    let edit = queues::make_room(alone.after.view(), &alone.edit);
    edit.and_then(|edit| search.judge(edit).ok())
        .filter(|roomier| roomier.score < alone.score)
        .unwrap_or(alone)
}

/// A better plan than `alone` that keeps every promise, and a still better one that takes time back.
pub(super) fn make(
    search: &Search<'_>,
    alone: &Candidate,
    share: Share,
) -> (Option<Candidate>, Option<Candidate>) {
    let Some(mut ideal) = without_obstacles(search, alone, share) else { return (None, None) };
    let mut first_steps = BTreeMap::new();
    for taken in &ideal.edit.taken_back {
        let first = first_steps.entry(taken.booking).or_insert(*taken);
        first.operation = first.operation.min(taken.operation);
    }
    for taken in first_steps.into_values().take_while(|_| !search.control.is_cancelled()) {
        ideal = placed_again(search, &ideal, taken).unwrap_or(ideal);
    }
    let within = search.judge(Edit { taken_back: Vec::new(), ..ideal.edit.clone() }).ok();
    let within =
        within.filter(|it| it.score < alone.score && keeps_reserves(search.state, it.after.view(), &it.edit));
    let best = within.as_ref().unwrap_or(alone).score.without_reserves();
    (
        within,
        Some(ideal).filter(|it| {
            !it.edit.taken_back.is_empty() && it.score.without_reserves().is_clearly_below(best)
        }),
    )
}

/// Whether the pool work that an edit moves keeps its reserves, and avoids the plants that are offline.
pub(super) fn keeps_reserves(before: View<'_>, after: View<'_>, edit: &Edit) -> bool {
    let (moves, offline) =
        (edit.pool_moves(), before.silences().iter().map(|(plant, _)| plant.clone()).collect());
    reachable::check_untouched(before, &offline, &moves).is_ok()
        && reserve::spenders(before, after, &moves).is_empty()
}

/// The plan that takes back the least time it needs; None if taking back time gains nothing.
fn without_obstacles(search: &Search<'_>, alone: &Candidate, share: Share) -> Option<Candidate> {
    let obstacles = Some(obstacles(search, alone)).filter(|found| !found.is_empty())?;
    let freed = search.judge(Edit { taken_back: obstacles.clone(), ..alone.edit.clone() }).ok()?;
    let mut ideal = Some(search.resequence(freed, share)).filter(|ideal| ideal.score < alone.score)?;
    for kept in obstacles.iter().rev().take_while(|_| !search.control.is_cancelled()) {
        let mut edit = ideal.edit.clone();
        edit.taken_back.retain(|taken| taken != kept);
        ideal = search.judge(edit).ok().filter(|fewer| fewer.score <= ideal.score).unwrap_or(ideal);
    }
    Some(ideal)
}

/// The soonest pool operations on machines that urgent own work, or what it waits for, could use before it now ends.
fn obstacles(search: &Search<'_>, alone: &Candidate) -> Vec<TakenBack> {
    let state = alone.after.view();
    let own = alone.own();
    let (mut is_awaited, mut until) = (vec![false; own.book.orders.len()], vec![0; own.book.machines.len()]);
    for (of, k) in own.plan.sequence.iter().rev().map(|task| own.step_of(*task)) {
        let is_urgent = is_awaited[of.index]
            || of.status == OwnStatus::Unplanned
            || of.outlook.completes_at > Some(of.outlook.target)
            || of.route[k..].iter().any(|task| task.pin_is_broken());
        if is_urgent && search.covers(of) && of.route[k].stage != Stage::Done {
            own.book.predecessors(of.index).for_each(|(other, _)| is_awaited[other] = true);
            let end = of.route[k].window().map_or(LATEST, |place| place.end);
            own.alternatives(of, k).for_each(|(m, _)| until[m as usize] = end.max(until[m as usize]));
        }
    }
    let mut found = Vec::new();
    for (station, until) in (0..).zip(until).filter_map(|(m, until)| Some((own.station(m)?, until))) {
        let ahead = station
            .line
            .iter()
            .filter(|o| o.phase == Phase::Planned && (state.now()..until).contains(&o.start));
        found.extend(ahead.filter_map(|o| Some((o.start, o.operation()?))));
    }
    found.retain(|(_, (id, _))| state.bookings().get(id).is_some_and(|lot| !lot.order.is_slot()));
    found.sort_unstable();
    found
        .into_iter()
        .take(OPERATIONS_MAX)
        .map(|(_, (booking, operation))| TakenBack { booking, operation })
        .collect()
}

/// `ideal` with one lot, from this operation on, moved instead of displaced.
fn placed_again(search: &Search<'_>, ideal: &Candidate, first: TakenBack) -> Option<Candidate> {
    let (state, from) = (search.state, first.operation as usize);
    let (lot, around) = (state.bookings().get(&first.booking)?, ideal.after.view());
    let mut pool = Pool::new(around, state.now());
    let job = remainder::movable_from(state, &pool, lot, from)?;
    let mut draft = Draft::new(around, &mut pool);
    draft.lift(&[(lot.id, from)].into());
    let pool = &mut *draft.pool;
    let mut found = Vec::new();
    for cut in [state.own_cut(), LATEST] {
        pool.hold_own_work(cut);
        found.extend(reserve::cheapest_few(solver::place(&pool.shop, &pool.lines, &job, solver::Cost::Plan)));
    }
    found.sort_by_key(|placement| (placement.cost, placement.completion));
    let needed_bp = reserve::confidence(state, &lot.id);
    let safe =
        found.iter().filter(|it| reserve::confidence_at(around, pool, lot, from, &it.steps) >= needed_bp);
    safe.take(3).find_map(|placement| {
        let mut edit = ideal.edit.clone();
        edit.taken_back.retain(|taken| taken.booking != lot.id);
        let assignments = (first.operation..).zip(pool.seats(placement));
        edit.moves.extend(assignments.map(|(operation, (machine, start))| PoolMove {
            booking: lot.id,
            operation,
            machine,
            start,
        }));
        search
            .judge(edit)
            .ok()
            .filter(|it| it.score <= ideal.score && keeps_reserves(state, it.after.view(), &it.edit))
    })
}
