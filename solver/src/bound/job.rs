//! The job subproblem: a shortest path through one slot of each operation, paying each slot's multiplier.

use super::network::{Lane, Network};
use super::semiring::{INFEASIBLE, Score, Semiring, is_feasible};
use crate::model::{Instance, Tick};

/// Buffers of the dynamic program, by slot of the job.
#[derive(Default)]
pub(super) struct JobPaths {
    /// The slot's own score.
    own: Vec<Score>,
    /// The score of the paths up to the slot, and from it on; neither includes the slot itself.
    before: Vec<Score>,
    after: Vec<Score>,
    /// Running totals along a lane.
    running: Vec<Score>,
}

#[derive(Clone, Copy)]
pub(super) struct Subproblem<'a, S> {
    pub(super) semiring: S,
    pub(super) instance: &'a Instance,
    pub(super) network: &'a Network,
    pub(super) multipliers: &'a [f32],
}

impl<S: Semiring> Subproblem<'_, S> {
    /// The time and the score of going from operation `k` to the next; `None` if the budget rules it out.
    fn transfer(&self, j: usize, k: usize, from: &Lane, to: &Lane) -> Option<(Tick, Score)> {
        let (job, shop) = (&self.instance.jobs[j], &self.instance.shop);
        let charge = || from.charge_until + shop.trip_charge(from.plant, to.plant) + to.charge_from;
        let score = -self.semiring.score(shop.transport_cost[from.plant][to.plant] as f64);
        let ticks = job.ops[k].wait + shop.transport[from.plant][to.plant];
        job.budget.is_none_or(|budget| charge() <= budget).then_some((ticks, score))
    }
}

impl JobPaths {
    /// The score of all ways to schedule or reject the job.
    pub(super) fn forward<S: Semiring>(&mut self, problem: Subproblem<'_, S>, j: usize) -> Score {
        let Subproblem { semiring, instance, network, multipliers } = problem;
        let (job, range) = (&instance.jobs[j], network.slots_of(network.jobs[j].clone()));
        let local = |lane: &Lane| lane.slots.start - range.start..lane.slots.end - range.start;
        let slots = &network.slots[range.clone()];
        self.own.clear();
        self.own.extend(multipliers[range.clone()].iter().map(|&m| -semiring.score(m.into())));
        self.running.resize(range.len(), 0);
        self.before.clear();
        self.before.resize(range.len(), INFEASIBLE);
        let mut total = job.relaxed_rejection_cost().map_or(INFEASIBLE, |cost| -semiring.score(cost as f64));
        for k in 0..job.ops.len() {
            let is_last = k + 1 == job.ops.len();
            for lane in network.lanes(j, k) {
                let before = &mut self.before[local(lane)];
                if k == 0 {
                    let trip = job.origin.map_or(0, |plant| instance.shop.transport_cost[plant][lane.plant]);
                    before.fill(-semiring.score(trip as f64));
                }
                for previous in k.checked_sub(1).map_or(&[][..], |k| network.lanes(j, k)) {
                    let Some((ticks, trip)) = problem.transfer(j, k - 1, previous, lane) else { continue };
                    let (ends, running) = (&slots[local(previous)], &self.running[local(previous)]);
                    let (mut next, mut arrived) = (0, INFEASIBLE);
                    for (before, slot) in before.iter_mut().zip(&slots[local(lane)]) {
                        let leave_by = Tick::from(slot.ready_by) - ticks;
                        while next < ends.len() && Tick::from(ends[next].end) <= leave_by {
                            arrived = running[next] + trip;
                            next += 1;
                        }
                        *before = semiring.join(*before, arrived);
                    }
                }
                let (cost, mut running) = (semiring.score(lane.cost as f64), INFEASIBLE);
                for i in local(lane) {
                    self.own[i] -= cost;
                    if is_last {
                        self.own[i] -= semiring.score(job.tardiness(slots[i].end.into()) as f64);
                    }
                    running = semiring.join(running, self.before[i] + self.own[i]);
                    self.running[i] = running;
                }
                if is_last {
                    total = semiring.join(total, running);
                }
            }
        }
        total
    }

    /// After [`JobPaths::forward`]: writes by how many fen the paths through each slot score below `total`.
    pub(super) fn backward<S: Semiring>(
        &mut self,
        problem: Subproblem<'_, S>,
        j: usize,
        total: Score,
        regrets: &mut [f32],
    ) {
        let Subproblem { semiring, network, .. } = problem;
        let (ops, range) = (network.jobs[j].len(), network.slots_of(network.jobs[j].clone()));
        let local = |lane: &Lane| lane.slots.start - range.start..lane.slots.end - range.start;
        let (slots, regrets) = (&network.slots[range.clone()], &mut regrets[range.clone()]);
        let fen = semiring.scale().recip() as f32;
        self.after.resize(range.len(), 0);
        for k in (0..ops).rev() {
            for lane in network.lanes(j, k) {
                let after = &mut self.after[local(lane)];
                after.fill(if k + 1 == ops { 0 } else { INFEASIBLE });
                for following in if k + 1 == ops { &[] } else { network.lanes(j, k + 1) } {
                    let Some((ticks, trip)) = problem.transfer(j, k, lane, following) else { continue };
                    let (starts, running) = (&slots[local(following)], &self.running[local(following)]);
                    let (mut next, mut onward) = (starts.len(), INFEASIBLE);
                    for (after, slot) in after.iter_mut().zip(&slots[local(lane)]).rev() {
                        let arrival = Tick::from(slot.end) + ticks;
                        while next > 0 && Tick::from(starts[next - 1].ready_by) >= arrival {
                            next -= 1;
                            onward = running[next] + trip;
                        }
                        *after = semiring.join(*after, onward);
                    }
                }
                let mut running = INFEASIBLE;
                for i in local(lane).rev() {
                    let onward = self.own[i] + self.after[i];
                    running = semiring.join(running, onward);
                    self.running[i] = running;
                    let through = self.before[i] + onward;
                    regrets[i] =
                        if is_feasible(through) { (total - through) as f32 * fen } else { f32::INFINITY };
                }
            }
        }
    }
}
