//! Links and overlaps in machine sequences.

use super::{NONE, Sequences, Task};
use crate::model::{Dag, Fen, Instance, Run, Step, Tick, Vertex};

impl<'a> Sequences<'a> {
    /// The sequences of a problem's plan. `order` has the scheduled operations by time.
    pub(crate) fn linked(
        instance: &'a Instance,
        dag: &Dag,
        steps: &[Step],
        order: &[usize],
        cost: Fen,
    ) -> Sequences<'a> {
        let mut is_scheduled = vec![false; instance.jobs.len()];
        let keys = order.iter().map(|&o| (dag.vertices[o].job, dag.vertices[o].op));
        keys.clone().for_each(|(job, _)| is_scheduled[job] = true);
        let mut new =
            Sequences::of(instance, |job| is_scheduled[job].then(|| &steps[dag.route(job)]), keys, cost);
        let number = |task: &Task<'_>| dag.number((task.job_index, task.op_index));
        let mut task_of = vec![NONE; dag.len()];
        new.tasks.iter().enumerate().for_each(|(t, task)| task_of[number(task)] = t);
        for task in &mut new.tasks {
            let vertex = &dag.vertices[number(task)];
            let [links_in, links_out] = [&vertex.links_in, &vertex.links_out].map(|links| {
                links
                    .iter()
                    .map(|&(o, lag)| (task_of[o], lag))
                    .filter(|link| link.0 != NONE)
                    .collect::<Vec<_>>()
            });
            task.is_linked = vertex.overlap.is_some() || links_in.len() + links_out.len() > 0;
            new.vertices.push(Vertex { links_in, links_out, ..*vertex });
        }
        new.track_resources();

        // Most critical paths then belong to late jobs, however few those are.
        let lasts = new.lasts.iter().map(|&t| &new.tasks[t]);
        let late = lasts.filter(|task| task.job.tardiness(task.times.end) > 0).count();
        let samples = new.lasts.len().checked_div(late).unwrap_or(0).max(new.samples);
        Sequences { task_of, samples, ..new }
    }

    /// Abandons later moves once they would have to regain more than `recovery` to be kept.
    pub(crate) fn set_recovery(&mut self, recovery: Fen) {
        self.recovery = recovery;
    }

    /// The effort since the last call, in retimed tasks.
    pub(crate) fn take_effort(&mut self) -> u64 {
        std::mem::take(&mut self.effort)
    }

    /// Puts operation `o` right after another on a machine, or first, if that adds at most `slack`. Returns whether it is now
    /// somewhere after that one on the machine.
    pub(crate) fn try_place_after(
        &mut self,
        o: usize,
        machine: usize,
        after: Option<usize>,
        slack: Fen,
    ) -> bool {
        let (t, after) = (self.task_of[o], after.map_or(NONE, |after| self.task_of[after]));
        let Some(task @ &Task { op, .. }) = self.tasks.get(t) else { return false };
        let is_there = (task.mode.machine, task.previous) == (machine, after);
        if let Some(mode) = op.mode_on(machine).filter(|_| task.is_movable && !is_there) {
            self.try_moves((t, mode, after), None, slack);
        }
        let Task { mode, times, .. } = &self.tasks[t];
        mode.machine == machine && self.tasks.get(after).is_none_or(|after| after.times.end <= times.start)
    }

    /// The earliest start that a task's predecessors allow. Batches count only if the machine is free before the last arrives.
    #[inline(never)]
    pub(super) fn linked_arrival(&self, t: usize) -> Tick {
        let (task, vertex) = (&self.tasks[t], &self.vertices[t]);
        let ends = vertex.links_in.iter().map(|&(u, lag)| self.tasks[u].times.end + lag);
        let linked = ends.fold(task.terms.earliest, Tick::max);
        if task.is_first {
            return linked;
        }
        let (before, lag) = (&self.tasks[t - 1], task.terms.lag);
        let free = self.tasks.get(task.previous).map_or(0, |previous| previous.times.end);
        let run = |task: &Task<'_>| Run {
            calendar: &self.instance.shop.machines[task.mode.machine].calendar,
            setup: task.terms.setup,
            duration: task.mode.duration,
        };
        linked.max(match vertex.overlap.filter(|_| free < before.times.end + lag) {
            Some(overlap) => {
                let arrivals = overlap.ready_times(run(before), before.times.start).map(|ready| ready + lag);
                overlap.earliest_start(run(task), arrivals)
            }
            None => before.times.end + lag,
        })
    }

    /// The linked task that determines when a task is ready, if one does.
    pub(super) fn binding_link(&self, t: usize) -> Option<usize> {
        let ready = self.arrival(t);
        self.vertices[t]
            .links_in
            .iter()
            .find(|&&(u, lag)| self.tasks[u].times.end + lag == ready)
            .map(|link| link.0)
    }

    #[inline(never)]
    pub(super) fn enqueue_linked(&mut self, t: usize) {
        let Vertex { links_in, links_out, overlap, .. } = &self.vertices[t];
        self.effort +=
            (links_in.len() + links_out.len()) as u64 / 4 + overlap.map_or(0, |o| u64::from(o.batches()) / 4);
        for i in 0..links_out.len() {
            let u = self.vertices[t].links_out[i].0;
            self.enqueue(u, self.tasks[u].times.start);
        }
    }
}
