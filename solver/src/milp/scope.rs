//! The part of an instance that one MILP decides: its jobs and their nodes.

use std::collections::BTreeMap;

use crate::model::{Dag, Fen, Fixed, Instance, Job, Tick, connected_components, windows};

/// A closed interval of ticks.
pub(super) type Between = (Tick, Tick);

/// Times that reduced-cost fixing has left to an operation in a mode.
#[derive(Clone, Copy, Debug)]
pub struct Candidate {
    pub(crate) start_by: Tick,
    pub(crate) ends: Between,
}

/// By job, operation and mode.
pub type Candidates = BTreeMap<(usize, usize, usize), Vec<Candidate>>;

/// An operation on a machine, from one open window to the same or a later one.
#[derive(Clone, Debug)]
pub(super) struct Node {
    pub(super) machine: usize,
    pub(super) family: usize,
    /// Its first and last window in the machine's calendar; `None` for an operation that stays as it is, and whose
    /// machine's sequence is not in the model.
    pub(super) windows: Option<(usize, usize)>,
    pub(super) start: Between,
    pub(super) end: Between,
    /// Ticks from start to end without the changeover: the work and the pauses.
    pub(super) length: Tick,
    pub(super) cost: Fen,
    pub(super) charge: Fen,
}

pub(super) struct Route {
    pub(super) job: usize,
    pub(super) rejection_cost: Option<Fen>,
    /// By operation.
    pub(super) nodes: Vec<Vec<Node>>,
    /// By operation: the machine and start at which it pays no move cost.
    pub(super) homes: Vec<Option<Fixed>>,
}

#[derive(Default)]
pub(super) struct Scope {
    pub(super) routes: Vec<Route>,
    pub(super) move_cost: Fen,
    /// The makespan of the jobs outside it.
    pub(super) makespan: Tick,
    /// The links and overlaps, if it is a whole problem.
    pub(super) dag: Option<Dag>,
    /// Whether machines order pairs of operations instead of following a path, which needs a shop without changeovers.
    pub(super) is_disjunctive: bool,
}

impl Scope {
    /// The whole instance, or its candidates. `None` if that has more than `nodes_max` nodes.
    pub(super) fn whole(
        instance: &Instance,
        candidates: Option<&Candidates>,
        nodes_max: usize,
    ) -> Option<Scope> {
        let mut scope = Scope::default();
        let mut count = 0;
        for (j, job) in instance.jobs.iter().enumerate() {
            let mut nodes = Scope::nodes(instance, job);
            for (k, nodes) in nodes.iter_mut().enumerate() {
                if let Some(candidates) = candidates {
                    nodes.retain_mut(|node| {
                        let mode = job.ops[k].modes.iter().position(|mode| mode.machine == node.machine);
                        mode.and_then(|mode| node.narrow(candidates.get(&(j, k, mode))?)).is_some()
                    });
                }
                count += nodes.len();
            }
            (count <= nodes_max).then_some(())?;
            scope.routes.push(Route {
                job: j,
                rejection_cost: job.relaxed_rejection_cost(),
                nodes,
                homes: Vec::new(),
            });
        }
        Some(scope)
    }

    /// A whole problem, with the nodes of its relaxation to an instance. `None` if that has more than `nodes_max` nodes.
    pub(super) fn of_problem(
        instance: &Instance,
        dag: &Dag,
        relaxed: &Instance,
        nodes_max: usize,
    ) -> Option<Scope> {
        let mut nodes =
            Scope::whole(relaxed, None, nodes_max)?.routes.into_iter().flat_map(|route| route.nodes);
        let routes = instance.jobs.iter().enumerate().map(|(j, job)| Route {
            job: j,
            rejection_cost: job.relaxed_rejection_cost(),
            nodes: nodes.by_ref().take(job.ops.len()).collect(),
            homes: Vec::new(),
        });
        let (dag, is_disjunctive) = (Some(dag.clone()), !instance.shop.has_changeovers());
        Some(Scope { routes: routes.collect(), dag, is_disjunctive, ..Scope::default() })
    }

    /// The size of a problem's model, comparable to [`Scope::arcs`].
    pub(super) fn problem_size(&self, instance: &Instance, dag: &Dag) -> usize {
        let batches = |o: usize| {
            dag.vertices.get(o).and_then(|v| v.overlap).map_or(0, |overlap| overlap.batches() as usize)
        };
        let mut size = if self.is_disjunctive && instance.shop.plants.len() == 1 { 0 } else { self.arcs() };
        for (o, nodes) in self.routes.iter().flat_map(|route| &route.nodes).enumerate() {
            let windows: usize = nodes.iter().filter_map(|node| node.windows).map(|w| w.1 - w.0 + 1).sum();
            size += windows * (3 + batches(o) + batches(o + 1) + dag.vertices[o].links_in.len());
        }
        let mut visits = vec![0; instance.shop.machines.len()];
        instance.ops().flat_map(|op| &op.modes).for_each(|mode| visits[mode.machine] += 1);
        size + visits.into_iter().map(|count| count * count).sum::<usize>()
    }

    /// The whole instance's scope in parts that share no machine.
    pub(super) fn split(self, instance: &Instance) -> Vec<Scope> {
        let machines = |j: usize| self.routes[j].nodes.iter().flatten().map(|node| node.machine);
        let groups = connected_components(instance, machines);
        let mut routes: Vec<Option<Route>> = self.routes.into_iter().map(Some).collect();
        let scope = |jobs: Vec<usize>| Scope {
            routes: jobs.into_iter().filter_map(|j| routes[j].take()).collect(),
            ..Scope::default()
        };
        groups.into_iter().map(scope).collect()
    }

    /// By operation: every way to run it. Work in pieces is relaxed to pause anywhere.
    pub(super) fn nodes(instance: &Instance, job: &Job) -> Vec<Vec<Node>> {
        let shop = &instance.shop;
        let spans = windows(shop, job, instance.latest_end(job));
        let mut all = vec![Vec::new(); job.ops.len()];
        for ((op, spans), nodes) in job.ops.iter().zip(spans).zip(&mut all) {
            for (mode, span) in op.modes.iter().zip(spans) {
                let Some(span) = span else { continue };
                let calendar = &shop.machines[mode.machine].calendar;
                let matrix = &shop.setups[shop.machines[mode.machine].setup];
                let setup_max = matrix.longest_into(op.family);
                for (first, &(open, close)) in calendar.windows().iter().enumerate() {
                    let start = (
                        open.max(span.start),
                        op.fixed.map_or(close - 1, |fixed| fixed.start.min(close - 1)),
                    );
                    let mut length = mode.duration;
                    for last in first..if op.splittable { calendar.windows().len() } else { first + 1 } {
                        let (reopen, close) = calendar.windows()[last];
                        let mut end_min = start.0 + length;
                        if last > first {
                            length += reopen - calendar.windows()[last - 1].1;
                            end_min = (start.0 + length).max(reopen + 1);
                        }
                        let end_max = span
                            .latest_end
                            .min(start.1 + setup_max + length)
                            .min(calendar.next_teardown(open));
                        if end_max < end_min {
                            break;
                        }
                        let end = (end_min, end_max.min(close));
                        let start = (start.0.max(end.0 - length - setup_max), start.1.min(end.1 - length));
                        let (machine, family, windows) = (mode.machine, op.family, Some((first, last)));
                        let node = Node {
                            machine,
                            family,
                            windows,
                            start,
                            end,
                            length,
                            cost: mode.cost,
                            charge: mode.charge,
                        };
                        nodes.extend((start.0 <= start.1 && end.0 <= end.1).then_some(node));
                    }
                }
            }
        }
        all
    }

    /// An upper estimate of the sequence variables, which dominate the size of the model.
    pub(super) fn arcs(&self) -> usize {
        let mut by_window: BTreeMap<(usize, usize), usize> = BTreeMap::new();
        let mut transfers = 0;
        for route in &self.routes {
            transfers += route.nodes.windows(2).map(|pair| pair[0].len() * pair[1].len()).sum::<usize>();
            for node in route.nodes.iter().flatten() {
                node.windows.inspect(|w| *by_window.entry((node.machine, w.0)).or_default() += 1);
            }
        }
        transfers + by_window.values().map(|nodes| nodes * nodes).sum::<usize>()
    }
}

impl Node {
    /// Narrows its times to the candidates that it overlaps; `None` if there is none.
    fn narrow(&mut self, candidates: &[Candidate]) -> Option<()> {
        let overlaps =
            |c: &Candidate| c.start_by >= self.start.0 && c.ends.0 <= self.end.1 && c.ends.1 >= self.end.0;
        let hull = candidates.iter().copied().filter(overlaps).reduce(|a, b| Candidate {
            start_by: a.start_by.max(b.start_by),
            ends: (a.ends.0.min(b.ends.0), a.ends.1.max(b.ends.1)),
        })?;
        self.end = (self.end.0.max(hull.ends.0), self.end.1.min(hull.ends.1));
        self.start.1 = self.start.1.min(hull.start_by).min(self.end.1 - self.length);
        (self.start.0 <= self.start.1).then_some(())
    }
}
