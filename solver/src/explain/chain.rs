//! Explains a job of a problem by its critical chain: the operations that hold it up, back to one that waits for no other.

use crate::format::Clock;
use crate::model::{Assignment, Dag, Instance, Plan, Problem, Run, Tick, heads};
use crate::sort::CompactSort;

/// Most operations listed.
const LISTED_MAX: usize = 30;

struct Timetable<'a> {
    instance: &'a Instance,
    dag: &'a Dag,
    /// By operation: its assignment, and the operation before it on its machine.
    placed: Vec<Option<(Assignment, Option<usize>)>>,
}

/// Sentences on how a job fares in a plan that was read or solved for the problem.
pub(super) fn describe(problem: &Problem, dag: &Dag, plan: &Plan, j: usize) -> Vec<String> {
    let (instance, last) = (&problem.instance, dag.route(j).end - 1);
    let (job, clock) = (&instance.jobs[j], Clock { tick_seconds: instance.tick_seconds });
    let (table, id, due) = (Timetable::new(instance, dag, plan), &job.id, clock.at(job.due));
    let verdict = match table.placed[last].map(|placed| placed.0.end) {
        Some(end) if instance.objective.is_makespan() => format!("{id} ends on {}.", clock.at(end)),
        Some(end) if end > job.due => {
            format!("{id} ends on {}, {} late; it is due on {due}.", clock.at(end), clock.span(end - job.due))
        }
        Some(end) => format!("{id} ends on {}, on time; it is due on {due}.", clock.at(end)),
        None => match problem.rejection_reasons(plan).get(id) {
            Some(reason) => format!("{id} is not scheduled: {reason}."),
            None => format!("{id} is not scheduled."),
        },
    };
    let earliest = clock.at(heads(instance, dag)[last].end);
    let mut lines = vec![verdict, format!("With every machine free, it could not end before {earliest}.")];
    let mut next = Some(last);
    for _ in 0..LISTED_MAX {
        let Some((o, (a, _))) = next.and_then(|o| Some((o, table.placed[o]?))) else { return lines };
        let (machine, cause) = (&instance.shop.machines[a.machine].id, table.cause(o));
        let reason = cause.map_or("its release".to_owned(), |(p, what)| format!("{what} {}", table.name(p)));
        lines.push(format!(
            "  {} starts on {machine} on {}, after {reason}.",
            table.name(o),
            clock.at(a.start)
        ));
        next = cause.map(|cause| cause.0);
    }
    lines.extend(next.map(|_| "  Earlier operations are not listed.".to_owned()));
    lines
}

impl<'a> Timetable<'a> {
    fn new(instance: &'a Instance, dag: &'a Dag, plan: &Plan) -> Timetable<'a> {
        let (mut placed, mut lasts) = (vec![None; dag.len()], vec![None; instance.shop.machines.len()]);
        let mut assignments = plan.assignments.clone();
        assignments.compact_sort_by_key(|a| (a.start, a.end));
        for a in assignments {
            if let Some(o) =
                dag.find(a.job, a.op).filter(|&o| dag.op(instance, o).mode_on(a.machine).is_some())
            {
                placed[o] = Some((a, lasts[a.machine].replace(o)));
            }
        }
        Timetable { instance, dag, placed }
    }

    fn name(&self, o: usize) -> String {
        format!("{}/{}", self.instance.jobs[self.dag.vertices[o].job].id, self.dag.vertices[o].op)
    }

    /// The operation that constrains another's start most, and how; `None` if its release does.
    fn cause(&self, o: usize) -> Option<(usize, &'static str)> {
        let (vertex, (a, previous)) = (&self.dag.vertices[o], self.placed[o]?);
        let after = |p: usize, lag: Tick, what| Some((self.placed[p]?.0.end + lag, p, what));
        let on_machine = previous.and_then(|p| after(p, 0, "the machine's work on"));
        let linked = vertex.links_in.iter().filter_map(|&(p, lag)| after(p, lag, "its link from"));
        let what = if vertex.overlap.is_some() { "the batches from" } else { "the part from" };
        let in_job = (vertex.op > 0).then(|| Some((self.arrival(o)?, o - 1, what))).flatten();
        let (ready, p, what) =
            on_machine.into_iter().chain(linked).chain(in_job).max_by_key(|cause| cause.0)?;
        let earliest = self.dag.op(self.instance, o).mode_on(a.machine)?.earliest;
        (ready >= earliest.max(self.instance.jobs[a.job].release)).then_some((p, what))
    }

    /// The earliest start that the job's previous operation allows.
    fn arrival(&self, o: usize) -> Option<Tick> {
        let (shop, (a, _), (b, _)) = (&self.instance.shop, self.placed[o - 1]?, self.placed[o]?);
        let trip = shop.transport[shop.machines[a.machine].plant][shop.machines[b.machine].plant];
        let lag = self.dag.op(self.instance, o - 1).wait + trip;
        let Some(overlap) = self.dag.vertices[o].overlap else { return Some(a.end + lag) };
        Some(
            overlap.earliest_start(
                self.run(o)?,
                overlap.ready_times(self.run(o - 1)?, a.start).map(|t| t + lag),
            ),
        )
    }

    fn run(&self, o: usize) -> Option<Run<'a>> {
        let (shop, op, (a, previous)) = (&self.instance.shop, self.dag.op(self.instance, o), self.placed[o]?);
        let setup =
            shop.setup_ticks(a.machine, previous.map(|p| self.dag.op(self.instance, p).family), op.family);
        Some(Run {
            calendar: &shop.machines[a.machine].calendar,
            setup,
            duration: op.mode_on(a.machine)?.duration,
        })
    }
}
