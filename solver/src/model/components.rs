//! Independent components: groups of jobs that share no machine or resource, so that their costs add up.

use crate::sort::CompactSort;
use std::collections::BTreeMap;

use super::instance::Instance;

/// The components, given the machines that each job can use; smallest first. A makespan joins all jobs.
pub(crate) fn connected_components<M: IntoIterator<Item = usize>>(
    instance: &Instance,
    machines: impl Fn(usize) -> M,
) -> Vec<Vec<usize>> {
    let (shop, jobs) = (&instance.shop, instance.jobs.len());
    // Union-find over jobs, machines and resources, in that order.
    let first_resource = jobs + shop.machines.len();
    let mut parents: Vec<usize> = (0..first_resource + shop.resources.len()).collect();
    for (j, job) in instance.jobs.iter().enumerate() {
        let needs = job.ops.iter().flat_map(|op| shop.needs_of(op.needs));
        let used =
            machines(j).into_iter().map(|m| jobs + m).chain(needs.map(|need| first_resource + need.resource));
        for other in used.chain((instance.objective.makespan > 0).then_some(0)) {
            let (a, b) = (root(&mut parents, j), root(&mut parents, other));
            parents[a.max(b)] = a.min(b);
        }
    }
    let mut groups = BTreeMap::<usize, Vec<usize>>::new();
    (0..jobs).for_each(|j| groups.entry(root(&mut parents, j)).or_default().push(j));
    let mut groups: Vec<_> = groups.into_values().collect();
    groups.compact_sort_by_key(Vec::len);
    groups
}

fn root(parents: &mut [usize], mut at: usize) -> usize {
    while parents[at] != at {
        parents[at] = parents[parents[at]];
        at = parents[at];
    }
    at
}
