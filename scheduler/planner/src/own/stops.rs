//! Interrupting running steps: to get off a broken machine, or to make way for a more urgent order or a pin.
//!
//! A lot goes on until its machine or its tool is needed, and its rest then returns to the queue.

use super::search::{Candidate, Search};
use super::{makes_late, sequence};
use millpool_alliance::own::{Edit, OwnPlan, RunningLot, Stage, Stop};
use std::collections::BTreeMap;

/// A lot waits for a repair that takes less time than this, unless that makes an order late.
const REPAIR_WAIT_S: i64 = 86_400;
/// A lot that could go on for less working time than this is stopped now.
const RUN_MIN_S: i64 = 3600;
/// A sub-lot can only be stopped now. It is not if its machine would then idle this long.
const IDLE_MAX_S: i64 = 4 * 3600;

/// A running lot, and when it must have given way.
#[derive(Clone, Copy)]
struct Wanted<'a> {
    lot: RunningLot<'a>,
    by: i64,
}

fn stop_now(lot: RunningLot<'_>) -> Stop {
    Stop { number: lot.of.record.number, step: lot.k as u32, rest: 0 }
}

/// The working machines that could make a lot's rest, if its own is down.
fn refuges<'a>(own: &OwnPlan<'a>, lot: RunningLot<'a>) -> Vec<u32> {
    let may_move = lot.is_stranded && lot.task().pinned_machine.is_none();
    own.alternatives(lot.of, lot.k).map(|(m, _)| m).filter(|m| may_move && own.outage(*m).is_none()).collect()
}

/// The lots that are stranded, or in the way of a pin or of a late order with a higher priority.
fn wanted<'a>(search: &Search<'_>, own: &OwnPlan<'a>) -> Vec<Wanted<'a>> {
    let stranded = own.running_lots().filter(|lot| search.covers(lot.of) && !refuges(own, *lot).is_empty());
    let mut all: Vec<Wanted<'a>> = stranded.map(|lot| Wanted { lot, by: 0 }).collect();

    for of in own.orders().filter(|of| search.covers(*of)) {
        for obstacle in own.obstacles(of) {
            let lot = obstacle.lot;
            if lot.is_stranded || lot.of.order.priority.weight() < of.order.priority.weight() {
                all.push(Wanted { lot, by: obstacle.needed_at });
            }
        }

        for task in of.route.iter().filter(|task| task.stage == Stage::Waiting && task.pinned_start != 0) {
            let lot = task.pinned_machine.and_then(|machine| own.running_on(machine));
            let lot = lot
                .filter(|lot| task.pinned_start < lot.task().end && !lot.of.order.steps[lot.k].whole_cycles);
            all.extend(lot.map(|lot| Wanted { lot, by: task.pinned_start }));
        }
    }

    let mut soonest = BTreeMap::new();
    all.sort_by_key(|it| it.by);
    for it in all {
        soonest.entry(it.lot.machine).or_insert(it);
    }
    soonest.into_values().collect()
}

/// The stop that frees a lot's machine in time, and no sooner.
fn stop_for(search: &Search<'_>, own: &OwnPlan<'_>, Wanted { lot, by }: Wanted<'_>) -> Option<Stop> {
    let working = own.plan.working[lot.machine as usize].windows.between(search.state.now(), by);
    let working_s: i64 = working.map(|window| window.length()).sum();
    if lot.is_stranded || working_s < RUN_MIN_S {
        return Some(stop_now(lot));
    }
    if lot.of.record.sub_lot.is_some() {
        return (working_s <= IDLE_MAX_S).then(|| stop_now(lot));
    }

    let task = lot.task();
    let rest_s = (own.left_s(task) - working_s).max(0) as u64;
    let rest = (u64::from(task.pieces) * rest_s).div_ceil(task.run_s.max(1) as u64) as u32;
    let rest = rest.next_multiple_of(lot.of.order.steps[lot.k].pieces_per_cycle.max(1));
    let makes_more = (1..task.pieces
        - own.pieces_by_now(lot.of, lot.k).saturating_sub(task.pieces_before).min(task.pieces))
        .contains(&rest);

    Some(Stop { rest: if makes_more { rest } else { 0 }, ..stop_now(lot) })
}

fn end_of(candidate: &Candidate, stop: Stop) -> Option<i64> {
    Some(candidate.own().numbered(stop.number)?.route[stop.step as usize].window()?.end)
}

/// The better of `plan` and one that interrupts steps.
pub(super) fn choose(search: &Search<'_>, plan: Candidate) -> Candidate {
    let plan = for_late_orders(search, &plan).unwrap_or(plan);
    off_broken_machines(search, &plan)
}

fn for_late_orders(search: &Search<'_>, plan: &Candidate) -> Option<Candidate> {
    let own = plan.own();
    let stops: Vec<Stop> =
        wanted(search, &own).into_iter().filter_map(|it| stop_for(search, &own, it)).collect();
    if stops.is_empty() || plan.score.has_enough_time() {
        return None;
    }

    let stopped = search.judge(Edit { stops: stops.clone(), ..plan.edit.clone() }).ok()?;
    let mut best = search.resequence(stopped, (60, 99));
    for spared in stops {
        best = search
            .judge(without(search, &best, spared))
            .ok()
            .filter(|fewer| fewer.score <= best.score)
            .unwrap_or(best);
    }

    best.score.without_reserves().is_clearly_below(plan.score.without_reserves()).then_some(best)
}

/// A plan's edit without a stop. Later rests then get the number of the one that it has made.
fn without(search: &Search<'_>, plan: &Candidate, spared: Stop) -> Edit {
    let mut edit = plan.edit.clone();
    edit.stops.retain(|stop| *stop != spared);

    let own = plan.own();
    let known = search.state.own_plan(&edit.member).map_or(0, |before| before.book.numbers_given);
    let runs = own.numbered(spared.number).into_iter().flat_map(|of| own.runs(of, spared.step as usize));
    let rest = runs.filter(|(run, k)| run.route[*k].is_rest).map(|(run, _)| run.record.number).max();

    if let Some(rest) = rest.filter(|number| spared.rest > 0 && *number > known) {
        edit.seats.retain(|seat| seat.number != rest);
        edit.seats.iter_mut().filter(|seat| seat.number > rest).for_each(|seat| seat.number -= 1);
    }
    edit
}

/// Moves the lots that face a long repair, where that harms no order.
fn off_broken_machines(search: &Search<'_>, plan: &Candidate) -> Candidate {
    let own = plan.own();
    let mut best = plan.clone();
    let is_long = |lot: &RunningLot<'_>| {
        own.outage(lot.machine).is_some_and(|it| it.end > plan.edit.from + REPAIR_WAIT_S)
    };

    for lot in own.running_lots().filter(|lot| search.covers(lot.of) && is_long(lot)) {
        let stop = stop_now(lot);
        let moved =
            refuges(&own, lot).into_iter().filter_map(|machine| moved_to(search, &best, stop, machine));
        let harmless = moved.filter(|it| it.score <= best.score && !makes_late(&own, &it.own()));
        let soonest = harmless.min_by_key(|it| end_of(it, stop).unwrap_or(i64::MAX));

        best = soonest.filter(|it| end_of(it, stop) < end_of(&best, stop)).unwrap_or(best);
    }
    best
}

fn moved_to(search: &Search<'_>, plan: &Candidate, stop: Stop, machine: u32) -> Option<Candidate> {
    let own = plan.own();
    let mut sequence = sequence::of(&own);
    sequence
        .insert(0, sequence::QueuedStep { of: own.numbered(stop.number)?, k: stop.step as usize, machine });

    let mut stopped = plan.clone();
    stopped.edit.stops.push(stop);
    search.with_sequence(&stopped, &sequence)
}
