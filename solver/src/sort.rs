//! Stable sorts for code outside the inner loops.
//!
//! The standard sort is compiled again for each caller, at about 6 KB of machine code. These share one copy
//! of it and give the same order, for an allocation and an indirect call in each comparison.

use std::cmp::Ordering;

pub(crate) trait CompactSort<T> {
    /// As [`slice::sort_by`].
    fn compact_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// As [`slice::sort_by_key`].
    fn compact_sort_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.compact_sort_by(|a, b| key(a).cmp(&key(b)));
    }
}

impl<T> CompactSort<T> for [T] {
    fn compact_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let mut sources = sorted_indices(self.len(), &|a, b| compare(&self[a], &self[b]));

        // Rotate each cycle of the permutation. A position that is done becomes its own source.
        for start in 0..sources.len() {
            let mut at = start;
            while sources[at] != start {
                let source = std::mem::replace(&mut sources[at], at);
                self.swap(at, source);
                at = source;
            }
            sources[at] = at;
        }
    }
}

#[inline(never)]
fn sorted_indices(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<_> = (0..len).collect();
    indices.sort_by(|&a, &b| compare(a, b));
    indices
}

#[cfg(test)]
mod tests {
    use super::CompactSort;

    #[test]
    fn the_order_is_that_of_the_standard_stable_sort() {
        for len in 0..100_usize {
            let key = |item: &usize| (item * item + len) % 11;
            let mut sorted: Vec<_> = (0..len).collect();
            let mut expected = sorted.clone();

            sorted.compact_sort_by_key(key);
            expected.sort_by_key(key);
            assert_eq!(sorted, expected);
        }
    }
}
