//! How often an operation gets another machine, or another position among its machine's pool work.
//! A drift in time changes neither.

use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{BookingId, MachineId, State};
use std::collections::{BTreeMap, BTreeSet};

type Operation = (BookingId, u32);

#[derive(Default)]
pub(super) struct Turns {
    /// Each machine's planned operations when it was last observed.
    sequences: BTreeMap<MachineId, Vec<Operation>>,
    /// The operations that have had a place.
    placed: BTreeSet<Operation>,
    by_lot: BTreeMap<BookingId, i64>,
}

impl Turns {
    /// Counts the changes since the last call. An operation's first place is not one.
    pub(super) fn observe(&mut self, state: &State) {
        for station in state.stations().values() {
            let new = planned_operations(station);
            let old = self.sequences.entry(station.id().clone()).or_default();
            if *old == new {
                continue;
            }

            for operation in out_of_sequence(old, &new) {
                if !self.placed.insert(operation) {
                    *self.by_lot.entry(operation.0).or_default() += 1;
                }
            }
            *old = new;
        }
    }

    /// The changes of all of a lot's operations.
    pub(super) fn of(&self, lot: BookingId) -> i64 {
        self.by_lot.get(&lot).copied().unwrap_or(0)
    }
}

fn planned_operations(station: &Station) -> Vec<Operation> {
    let planned = station.line.iter().filter(|work| work.phase == Phase::Planned);
    planned.filter_map(Occupation::operation).collect()
}

/// The fewest items of `new` that must be added to `old`, or moved in it, to explain their sequence.
fn out_of_sequence<T: Copy + PartialEq>(old: &[T], new: &[T]) -> Vec<T> {
    // For each length, the rising run of positions in `old` that ends lowest.
    let mut runs: Vec<Vec<usize>> = vec![Vec::new()];
    for position in new.iter().filter_map(|item| old.iter().position(|known| known == item)) {
        let length = runs.partition_point(|run| run.last().is_none_or(|last| *last < position));
        let run = [&runs[length - 1][..], &[position]].concat();

        match runs.get_mut(length) {
            Some(higher) => *higher = run,
            None => runs.push(run),
        }
    }

    let longest = runs.pop().unwrap_or_default();
    new.iter().copied().filter(|item| longest.iter().all(|position| old[*position] != *item)).collect()
}

#[cfg(test)]
mod tests {
    use super::out_of_sequence;

    #[test]
    fn only_the_work_that_passes_or_arrives_has_a_new_turn() {
        assert_eq!(out_of_sequence(&[1, 2, 3, 4], &[4, 1, 2, 3]), [4]);
        assert_eq!(out_of_sequence(&[1, 2, 3, 4], &[2, 3, 4, 1]), [1]);
        assert_eq!(out_of_sequence(&[1, 2, 3, 4], &[2, 5, 4]), [5]);
        assert_eq!(out_of_sequence(&[1, 2, 3], &[3, 2, 1]).len(), 2);
    }
}
