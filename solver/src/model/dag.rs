//! The precedence graph of a problem: routes, links and overlaps, with the operations numbered through all jobs.

use std::collections::HashSet;
use std::ops::Range;

use super::instance::{Instance, Op};
use super::overlap::Overlap;
use super::problem::Problem;
use super::{Malformed, Tick};

/// Most jobs named of a cycle.
const NAMED_MAX: usize = 20;

#[derive(Clone, Debug, Default)]
pub(crate) struct Vertex {
    pub(crate) job: usize,
    /// Its index in the job.
    pub(crate) op: usize,
    pub(crate) is_last: bool,
    /// The linked operations that it waits for, and those that wait for it, each with the lag.
    pub(crate) links_in: Vec<(usize, Tick)>,
    pub(crate) links_out: Vec<(usize, Tick)>,
    /// How it overlaps the job's previous operation.
    pub(crate) overlap: Option<Overlap>,
}

/// The precedence graph of all operations.
#[derive(Clone, Debug)]
pub struct Dag {
    pub(crate) vertices: Vec<Vertex>,
    /// A topological order. Without links it is ascending.
    pub(crate) order: Vec<usize>,
    /// The first operation of each job, and one past the last.
    firsts: Vec<usize>,
}

impl Problem {
    /// Checks the instance, the links and the overlaps. The error for a cycle names its jobs.
    pub fn check(&self) -> Result<(), Malformed> {
        Dag::new(self).map(drop)
    }
}

impl Dag {
    /// The graph of the routes alone.
    pub(crate) fn of_routes(instance: &Instance) -> Dag {
        let (mut vertices, mut firsts) = (Vec::new(), vec![0]);
        for (job, count) in instance.jobs.iter().map(|job| job.ops.len()).enumerate() {
            vertices.extend((0..count).map(|op| Vertex {
                job,
                op,
                is_last: op + 1 == count,
                ..Vertex::default()
            }));
            firsts.push(vertices.len());
        }
        Dag { order: (0..vertices.len()).collect(), vertices, firsts }
    }

    /// Checks a problem and builds its graph.
    pub fn new(problem: &Problem) -> Result<Dag, Malformed> {
        problem.instance.check()?;
        problem.check_ranges()?;
        let mut dag = Dag::of_routes(&problem.instance);
        for link in &problem.links {
            let (from, to) = (dag.number(link.from), dag.number(link.to));
            dag.vertices[from].links_out.push((to, link.lag));
            dag.vertices[to].links_in.push((from, link.lag));
        }
        for overlap in &problem.overlaps {
            let to = dag.number(overlap.from) + 1;
            dag.vertices[to].overlap = Some(*overlap);
        }
        dag.order = dag.try_sort(0..dag.len()).map_err(|cycle| dag.cycle_error(&problem.instance, &cycle))?;
        Ok(dag)
    }

    fn cycle_error(&self, instance: &Instance, cycle: &[usize]) -> Malformed {
        let mut seen = HashSet::new();
        let jobs = cycle.iter().map(|&o| self.vertices[o].job).filter(|&job| seen.insert(job));
        let mut ids: Vec<String> = jobs.map(|job| format!("\"{}\"", instance.jobs[job].id)).collect();
        if let more @ 1.. = ids.len().saturating_sub(NAMED_MAX) {
            ids.truncate(NAMED_MAX);
            ids.push(format!("and {more} more"));
        }
        Malformed::new(
            "links",
            format!("they form a cycle through the jobs {}; remove one link", ids.join(", ")),
        )
    }

    pub(crate) fn len(&self) -> usize {
        self.vertices.len()
    }

    pub(crate) fn number(&self, (job, op): (usize, usize)) -> usize {
        self.firsts[job] + op
    }

    /// The number of an operation that may not exist.
    pub(crate) fn find(&self, job: usize, op: usize) -> Option<usize> {
        (job < self.firsts.len() - 1).then(|| self.route(job).nth(op))?
    }

    /// A job's operations.
    pub(crate) fn route(&self, job: usize) -> Range<usize> {
        self.firsts[job]..self.firsts[job + 1]
    }

    pub(crate) fn op<'a>(&self, instance: &'a Instance, o: usize) -> &'a Op {
        &instance.jobs[self.vertices[o].job].ops[self.vertices[o].op]
    }

    pub(crate) fn predecessors(&self, o: usize) -> impl Iterator<Item = usize> {
        let vertex = &self.vertices[o];
        (vertex.op > 0).then(|| o - 1).into_iter().chain(vertex.links_in.iter().map(|link| link.0))
    }

    pub(crate) fn successors(&self, o: usize) -> impl Iterator<Item = usize> {
        let vertex = &self.vertices[o];
        (!vertex.is_last).then_some(o + 1).into_iter().chain(vertex.links_out.iter().map(|link| link.0))
    }

    /// Each successor, the one in its own job first, with the least time from this operation's end to that one's end.
    pub(crate) fn distances(&self, instance: &Instance, o: usize) -> impl Iterator<Item = (usize, Tick)> {
        let (vertex, shortest) = (&self.vertices[o], move |next| self.op(instance, next).least_duration());
        let in_job = (!vertex.is_last).then(|| {
            let duration = shortest(o + 1);
            let overlap = self.vertices[o + 1].overlap.filter(|overlap| overlap.batches() > 1);
            let early = overlap.map_or(0, |overlap| overlap.needed_after(overlap.batches() - 1, duration));
            (o + 1, self.op(instance, o).wait + duration - early)
        });
        in_job
            .into_iter()
            .chain(vertex.links_out.iter().map(move |&(next, lag)| (next, lag + shortest(next))))
    }

    /// The operations by a key, except that each pulls its predecessors ahead of itself.
    pub(crate) fn sorted_by<K: Ord>(&self, key: impl Fn(usize) -> K) -> Vec<usize> {
        let mut wanted = self.order.clone();
        wanted.sort_by_cached_key(|&o| key(o));
        self.try_sort(wanted).expect("a checked problem has no cycle")
    }

    /// Depth-first topological sort. The error is a cycle.
    fn try_sort(&self, wanted: impl IntoIterator<Item = usize>) -> Result<Vec<usize>, Vec<usize>> {
        let (mut is_seen, mut is_done) = (vec![false; self.len()], vec![false; self.len()]);
        let (mut order, mut path) = (Vec::with_capacity(self.len()), Vec::new());
        for root in wanted {
            if !std::mem::replace(&mut is_seen[root], true) {
                path.push((root, self.predecessors(root)));
            }
            while let Some((o, before)) = path.last_mut() {
                match before.find(|&p| !is_done[p]) {
                    Some(p) if is_seen[p] => {
                        return Err(path.iter().map(|step| step.0).skip_while(|&o| o != p).collect());
                    }
                    Some(p) => {
                        is_seen[p] = true;
                        path.push((p, self.predecessors(p)));
                    }
                    None => {
                        is_done[*o] = true;
                        order.push(*o);
                        path.pop();
                    }
                }
            }
        }
        Ok(order)
    }
}
