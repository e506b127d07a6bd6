//! The machine subproblem: a longest path through time that earns the multipliers of its slots and pays for changeovers.
//!
//! A path may hold an operation more than once, but not twice in a row. Without that rule the relaxation would avoid most
//! changeovers by running half of an operation twice.

use super::changeovers::{GROUPS_MAX, members};
use super::job::Subproblem;
use super::network::{Edge, MachineGraph};
use super::semiring::{INFEASIBLE, Score, Semiring, is_feasible};

/// The paths that have one group at their open end, from which those with a given operation there can be left out.
#[derive(Clone, Copy)]
struct Frontier {
    all: Score,
    /// The operation whose paths score most, and the score of all other paths.
    leader: usize,
    others: Score,
}

impl Frontier {
    #[inline]
    fn add<S: Semiring>(&mut self, semiring: S, by_op: &mut [Score], op: usize, score: Score) {
        let joined = semiring.join(by_op[op], score);
        if op != self.leader {
            if joined > by_op[self.leader] {
                (self.leader, self.others) = (op, semiring.without(self.all, by_op[op]));
            } else {
                self.others = semiring.join(self.others, score);
            }
        }
        by_op[op] = joined;
        self.all = semiring.join(self.all, score);
    }

    #[inline]
    fn without<S: Semiring>(&self, semiring: S, by_op: &[Score], op: usize) -> Score {
        if op == self.leader { self.others } else { semiring.without(self.all, by_op[op]) }
    }
}

/// Buffers of the dynamic program.
#[derive(Default)]
pub(super) struct MachinePaths {
    /// By operation, and one more for none.
    by_op: Vec<Score>,
    /// By cell and group: the score of the paths up to there, and of those that start a changeover there.
    until: Vec<Score>,
    onward: Vec<Score>,
    /// By edge: the score of the paths up to and including it, and of those after it.
    through: Vec<Score>,
    after: Vec<Score>,
    /// By group after and group before: cells and score of the changeover.
    changes: [[(usize, Score); GROUPS_MAX]; GROUPS_MAX],
}

fn cells(graph: &MachineGraph) -> usize {
    graph.by_end.last().map_or(0, |&edge| usize::from(graph.edges[edge as usize].to)) + 1
}

/// Edges that share their changeovers.
fn alike(a: &Edge, b: &Edge) -> bool {
    (a.group, a.follows) == (b.group, b.follows)
}

impl MachinePaths {
    fn reset(&mut self, graph: &MachineGraph) -> [Frontier; GROUPS_MAX] {
        self.by_op.clear();
        self.by_op.resize(graph.ops as usize + 1, INFEASIBLE);
        [Frontier { all: INFEASIBLE, leader: graph.ops as usize, others: INFEASIBLE }; GROUPS_MAX]
    }

    /// The score of all paths of machine `m`.
    pub(super) fn forward<S: Semiring>(&mut self, problem: Subproblem<'_, S>, m: usize) -> Score {
        let Subproblem { semiring, network, multipliers, .. } = problem;
        let graph @ MachineGraph { changeovers, edges, by_end, .. } = &network.graphs[m];
        let groups = changeovers.groups;
        for (g, f) in (0..groups).flat_map(|g| (0..groups).map(move |f| (g, f))) {
            let ticks = changeovers.ticks(f, g);
            self.changes[g][f] =
                ((ticks / network.cell) as usize, -semiring.score(ticks as f64 * changeovers.rate as f64));
        }
        let mut frontiers = self.reset(graph);
        frontiers[changeovers.initial].all = 0;
        self.until.clear();
        self.through.clear();
        let mut ending = by_end.iter().map(|&i| i as usize).peekable();
        for cell in 0..cells(graph) {
            while let Some(i) = ending.next_if(|&i| usize::from(edges[i].to) == cell) {
                let edge = &edges[i];
                frontiers[usize::from(edge.group)].add(
                    semiring,
                    &mut self.by_op,
                    edge.op as usize,
                    self.through[i],
                );
            }
            self.until.extend(frontiers[..groups].iter().map(|frontier| frontier.all));
            let rest = &edges[self.through.len()..];
            let starting = rest.iter().take_while(|edge| usize::from(edge.from) == cell).count();
            for batch in rest[..starting].chunk_by(alike) {
                let (g, follows) = (usize::from(batch[0].group), batch[0].follows);
                let mut changed = INFEASIBLE;
                for f in members(follows & !(1 << g)) {
                    let (length, score) = self.changes[g][f];
                    if let Some(begin) = cell.checked_sub(length) {
                        changed = semiring.join(changed, self.until[begin * groups + f] + score);
                    }
                }
                let stay = if follows & 1 << g == 0 { INFEASIBLE } else { self.changes[g][g].1 };
                for edge in batch {
                    let stayed = frontiers[g].without(semiring, &self.by_op, edge.op as usize) + stay;
                    let earned = semiring.score(multipliers[edge.slot as usize].into());
                    self.through.push(semiring.join(changed, stayed) + earned);
                }
            }
        }
        frontiers[..groups].iter().fold(INFEASIBLE, |total, frontier| semiring.join(total, frontier.all))
    }

    /// After [`MachinePaths::forward`]: writes by how many fen the paths through each slot score below `total`.
    pub(super) fn backward<S: Semiring>(
        &mut self,
        problem: Subproblem<'_, S>,
        m: usize,
        total: Score,
        regrets: &mut [f32],
    ) {
        let Subproblem { semiring, network, multipliers, .. } = problem;
        let graph @ MachineGraph { changeovers, edges, by_end, .. } = &network.graphs[m];
        let (groups, fen) = (changeovers.groups, semiring.scale().recip() as f32);
        let mut frontiers = self.reset(graph);
        // By group: the paths that stop, or go on with a changeover.
        let mut leaving = [0; GROUPS_MAX];
        self.onward.clear();
        self.onward.resize(self.until.len(), INFEASIBLE);
        self.after.resize(edges.len(), 0);
        let mut ending = by_end.iter().rev().map(|&i| i as usize).peekable();
        let mut left = edges.len();
        for cell in (0..cells(graph)).rev() {
            let starting =
                edges[..left].iter().rev().take_while(|edge| usize::from(edge.from) == cell).count();
            left -= starting;
            let mut i = left;
            for batch in edges[left..left + starting].chunk_by(alike) {
                let (g, follows) = (usize::from(batch[0].group), batch[0].follows);
                let mut any = INFEASIBLE;
                for edge in batch {
                    let score = semiring.score(multipliers[edge.slot as usize].into()) + self.after[i];
                    any = semiring.join(any, score);
                    if follows & 1 << g != 0 {
                        frontiers[g].add(
                            semiring,
                            &mut self.by_op,
                            edge.op as usize,
                            score + self.changes[g][g].1,
                        );
                    }
                    let through = self.through[i] + self.after[i];
                    regrets[edge.slot as usize] =
                        if is_feasible(through) { (total - through) as f32 * fen } else { f32::INFINITY };
                    i += 1;
                }
                for f in members(follows & !(1 << g)) {
                    let (length, score) = self.changes[g][f];
                    if let Some(begin) = cell.checked_sub(length) {
                        let entry = &mut self.onward[begin * groups + f];
                        *entry = semiring.join(*entry, any + score);
                    }
                }
            }
            for (leaving, &onward) in leaving.iter_mut().zip(&self.onward[cell * groups..][..groups]) {
                *leaving = semiring.join(*leaving, onward);
            }
            while let Some(i) = ending.next_if(|&i| usize::from(edges[i].to) == cell) {
                let g = usize::from(edges[i].group);
                self.after[i] = semiring
                    .join(leaving[g], frontiers[g].without(semiring, &self.by_op, edges[i].op as usize));
            }
        }
    }
}
