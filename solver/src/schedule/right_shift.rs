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
