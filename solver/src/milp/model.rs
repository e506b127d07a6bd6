//! The MILP formulation. `docs/how-it-works/solver.md` states it with the same constraint numbers.
//!
//! Each job is a path through one node of each of its operations, and each machine is a path through the nodes that it runs.
//! Between two open windows a machine's path carries only its setup family.

mod links;

use std::collections::{BTreeMap, BTreeSet};

use good_lp::{Constraint, Expression, ProblemVariables, Variable, VariableDefinition, constraint, variable};

use super::scope::{Node, Route, Scope};
use crate::model::{Fen, Fixed, Instance, Tick};

/// A node's variables. Its times are 0 unless it is chosen.
#[derive(Clone)]
pub(super) struct Choice {
    pub(super) job: usize,
    op: usize,
    pub(super) node: Node,
    pub(super) chosen: Variable,
    pub(super) start: Variable,
    end: Variable,
}

/// Sums over the arcs of a machine's path at one node.
#[derive(Clone, Default)]
struct Arcs {
    entering: Expression,
    leaving: Expression,
    setup: Expression,
    earliest_start: Expression,
    latest_end: Expression,
}

#[derive(Default)]
pub(super) struct Model {
    pub(super) variables: ProblemVariables,
    pub(super) objective: Expression,
    pub(super) constraints: Vec<Constraint>,
    /// Sorted by route and operation.
    pub(super) choices: Vec<Choice>,
}

fn times(factor: i64, variable: Variable) -> Expression {
    factor as f64 * variable
}

fn sum(choices: &[Choice], term: impl Fn(&Choice) -> Variable) -> Expression {
    choices.iter().map(term).sum()
}

impl Model {
    pub(super) fn new(instance: &Instance, scope: &Scope) -> Model {
        let mut model = Model::default();
        let makespan =
            model.add("makespan", variable().min(scope.makespan as f64), instance.objective.makespan);
        for route in &scope.routes {
            let end = model.add_job(instance, route, scope);
            model.require(constraint!(makespan >= end));
        }
        let sequenced = model.choices.iter().filter(|c| c.node.windows.is_some());
        let machines: BTreeSet<usize> = sequenced.map(|c| c.node.machine).collect();
        for machine in machines {
            match scope.is_disjunctive {
                true => model.add_disjunctions(instance, machine),
                false => model.add_machine(instance, machine),
            }
        }
        scope.dag.iter().for_each(|dag| model.add_links(instance, dag));
        model
    }

    fn add(&mut self, name: impl Into<String>, definition: VariableDefinition, cost: Fen) -> Variable {
        let variable = self.variables.add(definition.name(name));
        self.objective.add_mul(cost as f64, variable);
        variable
    }

    fn require(&mut self, constraint: Constraint) {
        self.constraints.push(constraint);
    }

    /// Returns the job's completion time.
    fn add_job(&mut self, instance: &Instance, route: &Route, scope: &Scope) -> Expression {
        let (job, shop) = (&instance.jobs[route.job], &instance.shop);
        let may_reject = variable().binary().max(u8::from(route.rejection_cost.is_some()));
        let rejected =
            self.add(format!("reject_j{}", route.job), may_reject, route.rejection_cost.unwrap_or(0));
        let (mut previous, mut charge) = (Vec::new(), Expression::default());
        for (k, nodes) in route.nodes.iter().enumerate() {
            let choices: Vec<Choice> = nodes.iter().map(|node| self.add_node(route.job, k, node)).collect();
            // (1) Each operation has one node, unless the job is rejected.
            self.require(constraint!(sum(&choices, |c| c.chosen) + rejected == 1));
            for c in &choices {
                charge += times(c.node.charge, c.chosen);
                if let (0, Some(origin)) = (k, job.origin) {
                    let plant = shop.machines[c.node.machine].plant;
                    self.objective += times(shop.transport_cost[origin][plant], c.chosen);
                    charge += times(shop.trip_charge(origin, plant), c.chosen);
                }
            }
            if let (1.., Some(dag)) = (k, &scope.dag) {
                let overlap = dag.vertices[dag.number((route.job, k))].overlap;
                charge += self.add_handover(instance, (&previous, &choices), job.wait_before(k), overlap);
            } else if k > 0 {
                let (delay, trip) =
                    self.add_transfers(instance, &previous, &choices, job.wait_before(k), false);
                // (4) Precedence.
                self.require(constraint!(sum(&choices, |c| c.start) >= sum(&previous, |c| c.end) + delay));
                charge += trip;
            }
            if let Some(&Some(home)) = route.homes.get(k) {
                self.add_move_cost(&choices, home, scope.move_cost);
            }
            self.choices.extend_from_slice(&choices);
            previous = choices;
        }
        // (5) Tardiness, the fixed cost of being late, and the budget.
        for c in previous.iter().filter(|c| c.node.end.1 > job.due) {
            let tardiness = self.add("tardiness", variable().min(0), job.tardiness_weight);
            self.require(constraint!(tardiness >= c.end - times(job.due, c.chosen)));
            if job.late_cost > 0 {
                let is_late = self.add("late", variable().binary(), job.late_cost);
                self.require(constraint!(tardiness <= times(c.node.end.1 - job.due, is_late)));
            }
        }
        if let Some(budget) = job.budget {
            self.require(constraint!(charge <= budget as f64));
        }
        sum(&previous, |c| c.end)
    }

    fn add_node(&mut self, job: usize, op: usize, node: &Node) -> Choice {
        let name = format!("j{job}_o{op}_m{}", node.machine);
        let chosen = self.add(format!("x_{name}"), variable().binary(), node.cost);
        // (2) A chosen node starts and ends within its windows.
        let [start, end] = [("start", node.start), ("end", node.end)].map(|(what, (least, most))| {
            let time = self.add(format!("{what}_{name}"), variable().min(0).max(most as f64), 0);
            self.require(constraint!(time >= times(least, chosen)));
            self.require(constraint!(time <= times(most, chosen)));
            time
        });
        Choice { job, op, node: node.clone(), chosen, start, end }
    }

    /// Connects two consecutive operations. Returns the ticks of the wait and the trip, and what the trip is charged.
    fn add_transfers(
        &mut self,
        instance: &Instance,
        before: &[Choice],
        after: &[Choice],
        wait: Tick,
        overlaps: bool,
    ) -> (Expression, Expression) {
        let shop = &instance.shop;
        let (mut delay, mut charge) = (Expression::default(), Expression::default());
        let mut arriving = vec![Arcs::default(); after.len()];
        for u in before {
            let mut leaving = Expression::default();
            let leaves = if overlaps { u.node.start.0 } else { u.node.end.0 };
            for (v, arcs) in after.iter().zip(&mut arriving) {
                let (from, to) = (shop.machines[u.node.machine].plant, shop.machines[v.node.machine].plant);
                let ticks = wait + shop.transport[from][to];
                if leaves + ticks <= v.node.start.1 {
                    let trip = self.add("trip", variable().min(0), shop.transport_cost[from][to]);
                    leaving += trip;
                    arcs.entering += trip;
                    arcs.earliest_start += times(v.node.start.0.max(leaves + ticks), trip);
                    delay += times(ticks, trip);
                    charge += times(shop.trip_charge(from, to), trip);
                }
            }
            // (3) One trip leaves each chosen node, and one reaches the next.
            self.require(constraint!(leaving == u.chosen));
        }
        for (v, arcs) in after.iter().zip(arriving) {
            self.require(constraint!(arcs.entering == v.chosen));
            self.require(constraint!(v.start >= arcs.earliest_start));
        }
        (delay, charge)
    }

    /// (10) An operation pays the move cost unless it keeps its machine and start.
    fn add_move_cost(&mut self, choices: &[Choice], home: Fixed, cost: Fen) {
        let mut cases = Expression::from(self.add("moved", variable().min(0), cost));
        for c in choices {
            let (least, most) = c.node.start;
            if c.node.machine == home.machine && (least..=most).contains(&home.start) {
                let stays = self.add("stays", variable().binary(), 0);
                self.require(constraint!(stays <= c.chosen));
                self.require(constraint!(
                    c.start >= times(least, c.chosen) + times(home.start - least, stays)
                ));
                self.require(constraint!(c.start <= times(most, c.chosen) - times(most - home.start, stays)));
                cases += stays;
            }
        }
        self.require(constraint!(cases == 1));
    }

    fn add_machine(&mut self, instance: &Instance, m: usize) {
        let machine = &instance.shop.machines[m];
        let (matrix, rate) = (&instance.shop.setups[machine.setup], machine.setup_cost_per_tick);
        let on_path = self.choices.iter().filter(|c| c.node.machine == m);
        let (nodes, windows): (Vec<Choice>, Vec<(usize, usize)>) =
            on_path.filter_map(|c| Some((c.clone(), c.node.windows?))).unzip();
        let mut arcs = vec![Arcs::default(); nodes.len()];
        // By family: whether the machine is idle and set up for it when the window opens.
        let mut set_up = BTreeMap::from([(machine.initial_family, Expression::from(1))]);
        // By window: the nodes that start in it, and those that end in it.
        let mut by_window = vec![(Vec::new(), Vec::new()); machine.calendar.windows().len()];
        for (n, &(first, last)) in windows.iter().enumerate() {
            by_window[first].0.push(n);
            by_window[last].1.push(n);
        }
        for (w, (&(open, close), (starting, ending))) in
            machine.calendar.windows().iter().zip(by_window).enumerate()
        {
            if starting.is_empty() && ending.is_empty() {
                continue;
            }
            let (mut used, mut load) = (Expression::default(), Expression::default());
            for (&family, state) in set_up.iter_mut().filter(|_| !starting.is_empty()) {
                let idle = self.add("idle", variable().min(0), 0);
                let mut first = Expression::default();
                for &v in &starting {
                    let setup = matrix.ticks(family, nodes[v].node.family);
                    let arc =
                        self.add_arc(variable().min(0), open, setup, rate, &nodes[v].node, &mut arcs[v]);
                    first += arc.into_iter().sum::<Expression>();
                }
                used += first.clone();
                // (6) The path skips the window, or enters it at one node.
                self.require(constraint!(first + idle == std::mem::replace(state, idle.into())));
            }
            for u in ending {
                let a = &nodes[u];
                let last = self.add("last", variable().min(0), 0);
                arcs[u].leaving += last;
                arcs[u].latest_end += times(a.node.end.1, last);
                *set_up.entry(Some(a.node.family)).or_default() += last;
                for &v in starting.iter().filter(|&&v| nodes[v].job != a.job || nodes[v].op > a.op) {
                    let b = &nodes[v];
                    let setup = matrix.ticks(Some(a.node.family), b.node.family);
                    let Some(arc) =
                        self.add_arc(variable().binary(), a.node.end.0, setup, rate, &b.node, &mut arcs[v])
                    else {
                        continue;
                    };
                    arcs[u].leaving += arc;
                    arcs[u].latest_end += times(a.node.end.1.min(b.node.end.1 - b.node.length - setup), arc);
                    self.forbid_overlap(a, b, arc);
                }
                if windows[u].0 < w {
                    used += a.chosen;
                    load += a.end - times(open, a.chosen);
                }
            }
            for &v in &starting {
                let Choice { chosen, start, end, .. } = nodes[v];
                load += if windows[v].1 == w { end - start } else { times(close, chosen) - start };
            }
            // (9) The window's capacity. It is implied, but tightens the linear relaxation.
            self.require(constraint!(load <= (close - open) as f64 * used));
        }
        for (c, arcs) in nodes.iter().zip(arcs) {
            // (6) The path enters and leaves each chosen node once.
            self.require(constraint!(arcs.entering == c.chosen));
            self.require(constraint!(arcs.leaving == c.chosen));
            // (7) A node lasts for its changeover, its work and its pauses.
            self.require(constraint!(c.end == c.start + arcs.setup + times(c.node.length, c.chosen)));
            self.require(constraint!(c.start >= arcs.earliest_start));
            self.require(constraint!(c.end <= arcs.latest_end));
        }
    }

    /// An arc into a node from a predecessor that ends at `free` or later; `None` if the node does not fit after it.
    fn add_arc(
        &mut self,
        kind: VariableDefinition,
        free: Tick,
        setup: Tick,
        rate: Fen,
        node: &Node,
        arcs: &mut Arcs,
    ) -> Option<Variable> {
        let start = free.max(node.start.0).max(node.end.0 - node.length - setup);
        (start <= node.start.1 && start + setup + node.length <= node.end.1).then_some(())?;
        let arc = self.add("arc", kind, setup * rate);
        arcs.entering += arc;
        arcs.setup += times(setup, arc);
        arcs.earliest_start += times(start, arc);
        Some(arc)
    }

    /// (8) Along an arc, `b` starts after `a` ends.
    fn forbid_overlap(&mut self, a: &Choice, b: &Choice, arc: Variable) {
        let overlap_max = a.node.end.1 - b.node.start.0;
        if overlap_max > 0 {
            let delay = b.start - times(b.node.start.0, b.chosen);
            let advance = times(a.node.end.1, a.chosen) - a.end;
            self.require(constraint!(delay + advance >= times(overlap_max, arc)));
        }
    }
}
