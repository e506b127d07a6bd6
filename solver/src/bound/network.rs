//! The time-indexed network that the job and machine subproblems share.
//!
//! A slot says: this operation starts its work, after the changeover, on this machine within this cell of time. Every
//! assignment of every plan belongs to one slot. Times are rounded in the plan's favour, so any cell length is valid.

use std::ops::Range;

use super::changeovers::{Changeovers, Groups};
use crate::model::{Fen, Tick};

/// A slot as its job sees it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Slot {
    /// The part must have arrived by this tick.
    pub(super) ready_by: u32,
    /// The operation ends at this tick or later.
    pub(super) end: u32,
}

/// Slots of one operation in one mode, in order of time.
#[derive(Clone, Debug)]
pub(super) struct Lane {
    pub(super) mode: usize,
    pub(super) plant: usize,
    pub(super) cost: Fen,
    /// The least that the job is charged up to and including this operation.
    pub(super) charge_until: Fen,
    /// The least that it is charged from this operation on.
    pub(super) charge_from: Fen,
    pub(super) slots: Range<usize>,
}

/// A slot as its machine sees it. Work shorter than a cell has no edge, and no multiplier.
#[derive(Clone, Copy, Debug)]
pub(super) struct Edge {
    pub(super) slot: u32,
    /// The operation, numbered within the machine.
    pub(super) op: u32,
    /// The cells that it occupies.
    pub(super) from: u16,
    pub(super) to: u16,
    pub(super) group: u8,
    /// The groups that it may follow.
    pub(super) follows: Groups,
}

/// One machine's part of the network.
#[derive(Clone, Debug)]
pub(super) struct MachineGraph {
    pub(super) changeovers: Changeovers,
    pub(super) ops: u32,
    /// Sorted by first cell, group and `follows`.
    pub(super) edges: Vec<Edge>,
    /// Indices of the edges, sorted by last cell.
    pub(super) by_end: Vec<u32>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Network {
    /// Ticks in a cell.
    pub(super) cell: Tick,
    /// By job: its entries of `ops`.
    pub(super) jobs: Vec<Range<usize>>,
    /// By operation: its entries of `lanes`.
    pub(super) ops: Vec<Range<usize>>,
    pub(super) lanes: Vec<Lane>,
    pub(super) slots: Vec<Slot>,
    pub(super) graphs: Vec<MachineGraph>,
}

impl Network {
    pub(super) fn lanes(&self, job: usize, op: usize) -> &[Lane] {
        &self.lanes[self.ops[self.jobs[job].start + op].clone()]
    }

    /// The slots of consecutive operations.
    pub(super) fn slots_of(&self, ops: Range<usize>) -> Range<usize> {
        let first_slot = |lane: usize| self.lanes.get(lane).map_or(self.slots.len(), |l| l.slots.start);
        first_slot(self.ops[ops.start].start)..first_slot(self.ops[ops.end - 1].end)
    }

    /// The network with only these slots, which are sorted.
    pub(super) fn subset(&self, kept: &[u32]) -> Network {
        let mut index = vec![u32::MAX; self.slots.len()];
        kept.iter().zip(0..).for_each(|(&old, new)| index[old as usize] = new);
        let (mut lanes, mut ops, mut next) = (Vec::new(), Vec::new(), 0);
        for op in &self.ops {
            let first = lanes.len();
            for lane in &self.lanes[op.clone()] {
                let count = kept[next..].iter().take_while(|&&slot| (slot as usize) < lane.slots.end).count();
                if count > 0 {
                    lanes.push(Lane { slots: next..next + count, ..lane.clone() });
                }
                next += count;
            }
            ops.push(first..lanes.len());
        }
        let graph = |graph: &MachineGraph| {
            let edges = graph.edges.iter().map(|edge| Edge { slot: index[edge.slot as usize], ..*edge });
            let edges: Vec<Edge> = edges.filter(|edge| edge.slot != u32::MAX).collect();
            let by_end = order_by(&edges, |edge| edge.to.into());
            MachineGraph { changeovers: graph.changeovers.clone(), ops: graph.ops, edges, by_end }
        };
        Network {
            cell: self.cell,
            jobs: self.jobs.clone(),
            ops,
            lanes,
            slots: kept.iter().map(|&slot| self.slots[slot as usize]).collect(),
            graphs: self.graphs.iter().map(graph).collect(),
        }
    }
}

/// Indices of the edges in the order of a small key: a counting sort.
pub(super) fn order_by(edges: &[Edge], key: impl Fn(&Edge) -> usize) -> Vec<u32> {
    let mut next = vec![0u32; edges.iter().map(&key).max().unwrap_or(0) + 2];
    edges.iter().for_each(|edge| next[key(edge) + 1] += 1);
    (1..next.len()).for_each(|k| next[k] += next[k - 1]);
    let mut order = vec![0; edges.len()];
    for (edge, i) in edges.iter().zip(0..) {
        order[next[key(edge)] as usize] = i;
        next[key(edge)] += 1;
    }
    order
}
