//! Interrupting running steps: to get off a broken machine, or to make way for a more urgent order or a pin.

use super::search::{Candidate, Search};
use super::{makes_late, sequence};
use millpool_alliance::Feature;
use millpool_alliance::own::{Edit, OrderView, OwnPlan, OwnStatus, Stage, Stop};

/// A lot waits for a repair that takes less time than this, unless that makes an order late.
const REPAIR_WAIT_S: i64 = 86_400;
/// A pin further ahead interrupts nothing, because the machine would stand idle until then.
const PIN_AHEAD_S: i64 = 4 * 3600;

/// A step on its machine.
#[derive(Clone, Copy)]
struct Running<'a> {
    of: OrderView<'a>,
    k: usize,
    machine: u32,
}

impl<'a> Running<'a> {
    fn all(own: &OwnPlan<'a>) -> Vec<Running<'a>> {
        let first = |machine| own.first_on(machine).map(|(of, k)| Running { of, k, machine });
        (0..own.book.machines.len() as u32)
            .filter_map(first)
            .filter(|it| it.of.route[it.k].stage == Stage::Running)
            .collect()
    }

    fn stop(&self) -> Stop {
        Stop { number: self.of.record.number, step: self.k as u32 }
    }

    /// The working machines that could make its rest, if its own is down.
    fn refuges(&self, own: &OwnPlan<'a>) -> Vec<u32> {
        let is_stranded =
            down_until(own, self.machine).is_some() && self.of.route[self.k].pinned_machine.is_none();
        own.alternatives(self.of, self.k)
            .map(|(m, _)| m)
            .filter(|m| is_stranded && down_until(own, *m).is_none())
            .collect()
    }

    /// Whether a late order of a higher priority, or a pin, needs its machine before it ends.
    fn is_in_the_way(&self, own: &OwnPlan<'a>, from: i64) -> bool {
        let end = self.of.route[self.k].end;
        let wants_machine = |of: OrderView<'a>, k: usize| {
            let task = &of.route[k];
            let is_pinned = task.pinned_machine == Some(self.machine)
                && (1..end.min(from + PIN_AHEAD_S)).contains(&task.pinned_start);
            let is_urgent = of.status == OwnStatus::Late
                && of.order.priority.weight() > self.of.order.priority.weight()
                && own.parts_ready_at(of, k).is_some_and(|at| at < end.min(from + PIN_AHEAD_S));

            task.stage == Stage::Waiting
                && (is_pinned || is_urgent && own.alternatives(of, k).any(|(m, _)| m == self.machine))
        };

        !self.of.order.steps[self.k].whole_cycles
            && own.orders().any(|of| (0..of.route.len()).any(|k| wants_machine(of, k)))
    }
}

fn down_until(own: &OwnPlan<'_>, machine: u32) -> Option<i64> {
    own.station(machine)?.down.as_ref().map(|down| down.until)
}

fn end_of(candidate: &Candidate, stop: Stop) -> Option<i64> {
    Some(candidate.own().numbered(stop.number)?.route[stop.step as usize].window()?.end)
}

/// The better of `plan` and one that interrupts steps.
pub(super) fn choose(search: &Search<'_>, plan: Candidate) -> Candidate {
    if !search.state.has(Feature::OwnShopModel) {
        return plan;
    }

    let plan = for_late_orders(search, &plan).unwrap_or(plan);
    off_broken_machines(search, &plan)
}

fn for_late_orders(search: &Search<'_>, plan: &Candidate) -> Option<Candidate> {
    let own = plan.own();
    let mut running = Running::all(&own);
    running.retain(|it| !it.refuges(&own).is_empty() || it.is_in_the_way(&own, plan.edit.from));
    if running.is_empty() || plan.score.has_enough_time() {
        return None;
    }

    let stops: Vec<Stop> = running.iter().map(Running::stop).collect();
    let stopped = search.judge(Edit { stops: stops.clone(), ..plan.edit.clone() }).ok()?;
    let mut best = search.resequence(stopped, (60, 99));
    for spared in stops {
        let mut edit = best.edit.clone();
        edit.stops.retain(|stop| *stop != spared);
        best = search.judge(edit).ok().filter(|fewer| fewer.score <= best.score).unwrap_or(best);
    }

    best.score.without_reserves().is_clearly_below(plan.score.without_reserves()).then_some(best)
}

/// Moves the lots that face a long repair, where that harms no order.
fn off_broken_machines(search: &Search<'_>, plan: &Candidate) -> Candidate {
    let own = plan.own();
    let mut best = plan.clone();

    for lot in Running::all(&own)
        .iter()
        .filter(|it| down_until(&own, it.machine) > Some(plan.edit.from + REPAIR_WAIT_S))
    {
        let stop = lot.stop();
        let moved =
            lot.refuges(&own).into_iter().filter_map(|machine| moved_to(search, &best, stop, machine));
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
