//! Right-shift insertion: later operations on a machine move later to make space for a new one.
//!
//! The search may delay planned work; a quote may not. Other machines stay fixed, so a shifted operation must still meet its
//! job's next operation and deadline. It shifts its own successors in turn, up to [`DEPTH_MAX`]. Operations only move later,
//! so the shifts for several operations of one job never conflict.

use super::lines::{Lines, Occupation};
use crate::model::{Fen, Fixed, Instance, Step, Tick};

/// Most occupations shifted for one insertion. Neither 2 nor 8 gives better plans.
const DEPTH_MAX: usize = 4;

/// A read-only view of a plan that evaluates right shifts.
#[derive(Clone, Copy)]
pub(crate) struct Shifter<'a> {
    pub(crate) instance: &'a Instance,
    pub(crate) lines: &'a Lines,
    /// First index of each job's steps.
    pub(crate) base: &'a [u32],
    pub(crate) steps: &'a [Step],
    /// Each operation's slot in the incumbent and the penalty for moving it, if moves are penalised.
    pub(crate) anchor: Option<(&'a [Option<Fixed>], Fen)>,
}

impl Shifter<'_> {
    /// The added cost of making the occupations from position `at` on follow one of `family` that ends at `end`; `None` if
    /// that is infeasible. `moved` receives each changed occupation, in order.
    #[inline]
    pub(crate) fn shift_right(
        &self,
        machine: usize,
        at: usize,
        family: usize,
        end: Tick,
        mut moved: impl FnMut(Occupation),
    ) -> Option<Fen> {
        let shop = &self.instance.shop;
        let calendar = &shop.machines[machine].calendar;
        let rate = shop.machines[machine].setup_cost_per_tick;
        let (mut family, mut free, mut cost) = (family, end, 0);
        let line = &self.lines.on(machine)[at..];
        for (depth, o) in line.iter().enumerate() {
            let setup = shop.setup_ticks(machine, Some(family), o.family as usize);
            if free <= o.start && setup == o.setup {
                break;
            }
            let work = setup + o.work;
            let (start, end) = if free <= o.start && o.tolerates(shop, machine, setup) {
                (o.start, Occupation { setup, ..*o }.span(machine).finish(shop, o.start)?)
            } else if depth == DEPTH_MAX || o.fixed || o.needs != 0 {
                return None;
            } else {
                calendar.earliest(free.max(o.start), work, o.pause(), self.latest_end(machine, o))?
            };
            let job = &self.instance.jobs[o.key.job as usize];
            cost += (setup - o.setup) * rate + self.move_cost(machine, o, start);
            if o.key.op as usize + 1 == job.ops.len() {
                cost += job.tardiness(end) - job.tardiness(o.end);
            }
            let o = Occupation { start, end, setup, ..*o };
            moved(o);
            family = o.family as usize;
            free = line
                .get(depth + 1)
                .map_or(end, |next| o.free_for(shop, machine, next.family as usize, next.work));
        }
        Some(cost)
    }

    /// The change in the move penalty if an occupation starts at `start`.
    fn move_cost(&self, machine: usize, o: &Occupation, start: Tick) -> Fen {
        let anchor = self.anchor.and_then(|(anchors, weight)| {
            let anchor = anchors[(self.base[o.key.job as usize] + o.key.op) as usize];
            anchor.filter(|anchor| anchor.machine == machine).map(|anchor| (anchor.start, weight))
        });
        let Some((anchor, weight)) = anchor else { return 0 };
        weight * (i64::from(start != anchor) - i64::from(o.start != anchor))
    }

    /// A lower bound on the cost of delaying an occupation until `free`; `None` if it cannot be delayed that far.
    pub(crate) fn min_shift_cost(&self, machine: usize, o: &Occupation, free: Tick) -> Option<Fen> {
        let end = free + o.work;
        if o.fixed || o.needs != 0 || end > self.latest_end(machine, o) {
            return None;
        }
        let job = &self.instance.jobs[o.key.job as usize];
        let is_last = o.key.op as usize + 1 == job.ops.len();
        Some(if is_last { job.tardiness(end) - job.tardiness(o.end) } else { 0 })
    }

    /// The latest end that the job's next operation, or its deadline, allows.
    pub(crate) fn latest_end(&self, machine: usize, o: &Occupation) -> Tick {
        let (job, shop) = (&self.instance.jobs[o.key.job as usize], &self.instance.shop);
        if o.key.op as usize + 1 == job.ops.len() {
            return job.deadline.unwrap_or(Tick::MAX);
        }
        let next = &self.steps[(self.base[o.key.job as usize] + o.key.op + 1) as usize];
        let trip = shop.transport[shop.machines[machine].plant][shop.machines[next.machine].plant];
        next.start - trip - job.ops[o.key.op as usize].wait
    }
}

#[cfg(test)]
mod tests {
    use crate::model::{Fen, Fixed, Plan};
    use crate::place::{Cost, Placer, place};
    use crate::search::{State, greedy};
    use crate::tiny;
    use crate::verify::verify;

    /// Compares the predicted and the actual cost of each placement of the last job.
    #[test]
    fn a_right_shift_is_priced_in_advance() {
        check_shifts(0);
    }

    #[test]
    fn a_right_shift_is_priced_in_advance_with_pieces_and_waits() {
        check_shifts(tiny::PIECES_AND_WAITS);
    }

    #[test]
    fn a_right_shift_is_priced_in_advance_in_edge_cases() {
        check_shifts(tiny::EDGE_CASES);
    }

    fn check_shifts(first: u64) {
        let (mut ways, mut cheaper, mut exact) = (0, 0, 0);
        for seed in first..first + 2200 {
            let mut instance = match seed % 2 {
                0 => tiny::instance(seed, 10, 3, 60),
                _ => tiny::rich(seed, 10, 3, 60),
            };
            instance.objective.makespan = 0;
            let mut instance = instance.weighted().unwrap().into_owned();
            let order: Vec<usize> = (0..9).collect();
            if seed % 5 < 2 {
                // Freeze the first two jobs where they are planned.
                let mut state = State::load(&instance, greedy::frozen_chains(&instance));
                greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
                for a in state.plan().assignments.iter().filter(|a| a.job < 2) {
                    instance.jobs[a.job].ops[a.op].fixed = Some(Fixed { machine: a.machine, start: a.start });
                }
            }
            let mut state = State::load(&instance, greedy::frozen_chains(&instance));
            greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
            if seed % 3 == 0 {
                let plan: Plan = state.plan();
                state.anchor(&plan, 7);
            }
            if state.contains(9) {
                continue;
            }
            let mut placer = Placer::default();
            state.find(&mut placer, 9, i128::MAX);
            let predicted: Vec<Fen> =
                placer.finals.iter().map(|&label| placer.placement(label).cost).collect();
            for (&label, predicted) in placer.finals.iter().zip(&predicted) {
                let before = (state.score(), state.plan());
                state.checkpoint();
                state.insert(&placer, 9, label);
                let costs = state.score() - before.0 + state.rejection_penalty(9);
                assert!(costs <= i128::from(*predicted), "seed {seed}: {costs} where {predicted} was said");
                exact += usize::from(costs == i128::from(*predicted));
                ways += 1;
                let mut plan = state.plan();
                plan.rejected.retain(|&j| instance.jobs[j].rejection_cost.is_some());
                if state.missing() == 0 {
                    verify(&instance, &plan).unwrap();
                }
                state.rollback();
                assert_eq!((state.score(), state.plan()), before, "seed {seed}");
            }
            let still = place(&instance.shop, &state.lines, &instance.jobs[9], Cost::Plan);
            let still = still.iter().map(|placement| placement.cost).min();
            if !state.is_anchored() {
                let least = predicted.iter().copied().min();
                assert!(still.is_none_or(|still| least.is_some_and(|least| least <= still)), "seed {seed}");
                cheaper += usize::from(least < still || still.is_none() && least.is_some());
            }
        }
        assert!(
            ways > 500 && cheaper > 60 && 10 * exact > 9 * ways,
            "{ways} ways, {exact} exact, {cheaper} cheaper"
        );
    }
}
