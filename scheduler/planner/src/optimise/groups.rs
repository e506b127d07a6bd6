//! Splitting the difference between two plans into independent groups.
//!
//! An assignment that is the same in both plans separates its machine's schedule: changes before it and after it cannot affect each
//! other. Two jobs depend on each other if they leave or enter the same stretch between such assignments. The groups are the connected
//! components, so any subset of them is feasible, and their savings add up.

use millpool_solver::{Assignment, Plan};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The assignments of `target` that differ from `current`, in independent groups, largest first. `jobs` is the number of jobs.
pub(super) fn independent(jobs: usize, current: &Plan, target: &Plan) -> Vec<Vec<Assignment>> {
    let old = current.assignments.iter().map(|a| (*a, false));
    let mut both: Vec<_> = old.chain(target.assignments.iter().map(|a| (*a, true))).collect();
    both.sort_unstable_by_key(|(a, _)| (a.machine, a.start, *a));
    let mut sets = DisjointSets((0..jobs).collect());
    let mut changed = Vec::new();
    let mut previous: Option<Assignment> = None;
    for equal in both.chunk_by(|a, b| a.0 == b.0) {
        let &[(a, is_new)] = equal else {
            previous = None;
            continue;
        };
        if let Some(previous) = previous.replace(a).filter(|previous| previous.machine == a.machine) {
            sets.join(previous.job, a.job);
        }
        changed.extend(is_new.then_some(a));
    }
    let mut groups = BTreeMap::<usize, Vec<Assignment>>::new();
    changed.into_iter().for_each(|a| groups.entry(sets.root(a.job)).or_default().push(a));
    let mut groups: Vec<_> = groups.into_values().collect();
    groups.sort_by_key(|group| Reverse(group.len()));
    groups
}

/// Union-find with path halving: each element's parent.
struct DisjointSets(Vec<usize>);

impl DisjointSets {
    fn root(&mut self, mut at: usize) -> usize {
        while self.0[at] != at {
            self.0[at] = self.0[self.0[at]];
            at = self.0[at];
        }
        at
    }

    fn join(&mut self, a: usize, b: usize) {
        let (a, b) = (self.root(a), self.root(b));
        self.0[a.max(b)] = a.min(b);
    }
}
