//! A persistent ordered map: a B+ tree whose clones share their nodes until one of them changes.
//!
//! The state has over a hundred types of map, and each is compiled separately. Leaves and branches are
//! therefore one type, which takes a fraction of the machine code of `imbl::OrdMap`.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::{Bound, Range, RangeBounds};
use std::sync::Arc;

/// A node with more entries is split. The first change after a clone copies one node on each level.
const ENTRIES_MAX: usize = 16;
/// A node with fewer entries is merged with a neighbour, unless it is the root.
const ENTRIES_MIN: usize = ENTRIES_MAX / 2;

/// A tree or a subtree. Cloning is O(1), and look-ups and changes are O(log n).
#[derive(Clone)]
pub(super) struct Map<K, V> {
    /// In a branch, each key but the first separates its child from the smaller keys of the child before.
    /// Except on the leftmost path, the first equals its separator in the parent, so branches merge as they are.
    entries: Arc<Vec<Entry<K, V>>>,
    /// The number of values in all leaves.
    len: usize,
}

type Entry<K, V> = (K, Slot<K, V>);

/// A leaf holds only values, and a branch only children.
#[derive(Clone)]
enum Slot<K, V> {
    Value(V),
    Child(Map<K, V>),
}

impl<K, V> Slot<K, V> {
    fn len(&self) -> usize {
        match self {
            Slot::Value(_) => 1,
            Slot::Child(child) => child.len,
        }
    }

    fn value(&self) -> &V {
        let Slot::Value(value) = self else { unreachable!("a leaf holds only values") };
        value
    }

    fn child_mut(&mut self) -> &mut Map<K, V> {
        let Slot::Child(child) = self else { unreachable!("a branch holds only children") };
        child
    }
}

impl<K, V> Map<K, V> {
    pub(super) fn new() -> Self {
        Map { entries: Arc::new(Vec::new()), len: 0 }
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn iter(&self) -> Iter<'_, K, V> {
        self.iter_ranks(0..self.len)
    }

    fn iter_ranks(&self, ranks: Range<usize>) -> Iter<'_, K, V> {
        Iter { map: self, ranks, front: &[], back: &[] }
    }

    /// A branch has more values than entries, because each of its children has several.
    fn is_leaf(&self) -> bool {
        self.len == self.entries.len()
    }

    /// The leaf, and the position in it, of the value that has `rank` values before it.
    fn locate(&self, mut rank: usize) -> (&[Entry<K, V>], usize) {
        let (mut entries, mut at): (&[_], _) = (&self.entries, 0);
        while let Slot::Child(child) = &entries[at].1 {
            if rank < child.len {
                (entries, at) = (&child.entries, 0);
            } else {
                rank -= child.len;
                at += 1;
            }
        }
        (entries, rank)
    }

    /// The position of the value or child for `key`. The error is the position in a leaf that lacks it.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        let (entries, is_leaf) = (self.entries.as_slice(), self.is_leaf());
        let (mut low, mut high) = (usize::from(!is_leaf), entries.len());
        while low < high {
            let middle = (low + high) / 2;
            match entries[middle].0.borrow().cmp(key) {
                Ordering::Less => low = middle + 1,
                Ordering::Equal => return Ok(middle),
                Ordering::Greater => high = middle,
            }
        }
        if is_leaf { Err(low) } else { Ok(low - 1) }
    }

    pub(super) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        match &self.entries[self.search(key).ok()?].1 {
            Slot::Value(value) => Some(value),
            Slot::Child(child) => child.get(key),
        }
    }
}

impl<K: Ord + Clone, V: Clone> Map<K, V> {
    /// The entries within `keys`. A range that ends before it starts is empty.
    pub(super) fn range(&self, keys: impl RangeBounds<K>) -> Iter<'_, K, V> {
        let start = match keys.start_bound() {
            Bound::Included(key) => self.ranks(key).start,
            Bound::Excluded(key) => self.ranks(key).end,
            Bound::Unbounded => 0,
        };
        let end = match keys.end_bound() {
            Bound::Included(key) => self.ranks(key).end,
            Bound::Excluded(key) => self.ranks(key).start,
            Bound::Unbounded => self.len,
        };
        self.iter_ranks(start..end)
    }

    /// From the number of keys below `key` to the number of keys up to and including it.
    fn ranks(&self, key: &K) -> Range<usize> {
        let (mut node, mut before) = (self, 0);
        loop {
            let at = match node.search(key) {
                Ok(at) => at,
                Err(at) => return before + at..before + at,
            };
            let Slot::Child(child) = &node.entries[at].1 else { return before + at..before + at + 1 };
            before += count(&node.entries[..at]);
            node = child;
        }
    }

    pub(super) fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let at = self.search(key).ok()?;
        match &mut self.entries_mut()[at].1 {
            Slot::Value(value) => Some(value),
            Slot::Child(child) => child.get_mut(key),
        }
    }

    /// Returns the value that was replaced.
    pub(super) fn insert(&mut self, key: K, value: V) -> Option<V> {
        let old = self.insert_below(key, value);
        if self.entries.len() > ENTRIES_MAX {
            let root = std::mem::replace(self, Map::new());
            self.len = root.len;
            self.insert_child(0, root);
            self.split_child(0);
        }
        old
    }

    /// May leave this node with one entry too many.
    fn insert_below(&mut self, key: K, value: V) -> Option<V> {
        let found = self.search(&key);
        let entries = self.entries_mut();
        let old = match found {
            Err(at) => {
                entries.insert(at, (key, Slot::Value(value)));
                None
            }
            Ok(at) => match &mut entries[at] {
                (old_key, Slot::Value(old)) => {
                    *old_key = key;
                    Some(std::mem::replace(old, value))
                }
                (_, Slot::Child(child)) => {
                    let old = child.insert_below(key, value);
                    if child.entries.len() > ENTRIES_MAX {
                        self.split_child(at);
                    }
                    old
                }
            },
        };

        self.len += usize::from(old.is_none());
        old
    }

    pub(super) fn remove(&mut self, key: &K) -> Option<V> {
        let at = self.search(key).ok()?;
        let entries = self.entries_mut();
        let Slot::Child(child) = &mut entries[at].1 else {
            let Slot::Value(old) = entries.remove(at).1 else { unreachable!("it is not a child") };
            self.len -= 1;
            return Some(old);
        };

        let old = child.remove(key)?;
        let is_short = child.entries.len() < ENTRIES_MIN;
        self.len -= 1;
        if is_short {
            self.merge_children(at.saturating_sub(1));
        }
        Some(old)
    }

    /// Joins the children at `at` and `at + 1`, and splits them evenly if they do not fit one node.
    fn merge_children(&mut self, at: usize) {
        let entries = self.entries_mut();
        let mut removed = entries.remove(at + 1);
        let is_only_child = entries.len() == 1;

        let (left, right) = (entries[at].1.child_mut(), removed.1.child_mut());
        left.entries_mut().append(right.entries_mut());
        left.len += right.len;

        if left.entries.len() > ENTRIES_MAX {
            self.split_child(at);
        } else if is_only_child {
            // Only the root can have so few children, so all leaves stay on one level.
            *self = left.clone();
        }
    }

    fn split_child(&mut self, at: usize) {
        let left = self.entries_mut()[at].1.child_mut();
        let kept = left.entries_mut();
        let moved = kept.split_off(kept.len() / 2);
        // Most keys ascend, so the left half rarely grows again.
        kept.shrink_to_fit();

        let len = count(&moved);
        left.len -= len;
        self.insert_child(at + 1, Map { entries: Arc::new(moved), len });
    }

    fn insert_child(&mut self, at: usize, child: Self) {
        self.entries_mut().insert(at, (child.entries[0].0.clone(), Slot::Child(child)));
    }

    /// Copies this node first if a clone shares it.
    #[inline(never)]
    fn entries_mut(&mut self) -> &mut Vec<Entry<K, V>> {
        Arc::make_mut(&mut self.entries)
    }
}

/// The number of values in and below `entries`.
fn count<K, V>(entries: &[Entry<K, V>]) -> usize {
    let mut count = 0;
    for (_, slot) in entries {
        count += slot.len();
    }
    count
}

/// Entries in the order of their keys. It finds each leaf from the root, and so needs no stack.
#[derive(Clone)]
pub(super) struct Iter<'a, K, V> {
    map: &'a Map<K, V>,
    /// The ranks of the remaining values.
    ranks: Range<usize>,
    /// The rest of the leaf that `next` is reading.
    front: &'a [Entry<K, V>],
    /// The rest of the leaf that `next_back` is reading.
    back: &'a [Entry<K, V>],
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        let rank = self.ranks.next()?;
        if self.front.is_empty() {
            let (leaf, at) = self.map.locate(rank);
            self.front = &leaf[at..];
        }

        let (key, slot) = self.front.split_off_first()?;
        Some((key, slot.value()))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.ranks.size_hint()
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        let rank = self.ranks.next_back()?;
        if self.back.is_empty() {
            let (leaf, at) = self.map.locate(rank);
            self.back = &leaf[..=at];
        }

        let (key, slot) = self.back.split_off_last()?;
        Some((key, slot.value()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    /// Enough for three levels.
    const KEYS: u16 = 600;

    /// Checks the sizes of all nodes, and returns the height.
    fn check_balance(map: &Map<u16, usize>) -> usize {
        assert!(map.entries.len() <= ENTRIES_MAX);
        assert_eq!(map.len, count(&map.entries));

        let mut heights = map.entries.iter().map(|(_, slot)| match slot {
            Slot::Value(_) => 0,
            Slot::Child(child) => {
                assert!(child.entries.len() >= ENTRIES_MIN);
                check_balance(child)
            }
        });
        let first = heights.next().unwrap_or(0);
        assert!(heights.all(|height| height == first));
        first + 1
    }

    #[test]
    fn ordered_keys_fill_and_empty_a_deep_tree() {
        let ascending: Vec<u16> = (0..3000).collect();
        let descending: Vec<u16> = (0..3000).rev().collect();

        for inserted in [&ascending, &descending] {
            let mut full = Map::new();
            inserted.iter().for_each(|&key| assert_eq!(full.insert(key, key.into()), None));
            assert_eq!(check_balance(&full), 4);

            for removed in [&ascending, &descending] {
                let mut map = full.clone();
                removed.iter().for_each(|&key| assert_eq!(map.remove(&key), Some(key.into())));
                assert_eq!((map.len(), check_balance(&map)), (0, 1));
            }
        }
    }

    fn bound() -> impl Strategy<Value = Bound<u16>> {
        prop_oneof![
            (0..KEYS).prop_map(Bound::Included),
            (0..KEYS).prop_map(Bound::Excluded),
            Just(Bound::Unbounded),
        ]
    }

    proptest! {
        #[test]
        fn every_clone_behaves_as_a_standard_map(
            phases in prop::collection::vec((0..4u8, prop::collection::vec(0..KEYS, 0..600)), 1..10),
            range in (bound(), bound()),
            directions in prop::collection::vec(any::<bool>(), 1..5),
        ) {
            let (mut map, mut model, mut clones) = (Map::new(), BTreeMap::new(), Vec::new());
            for (action, keys) in phases {
                for (value, key) in keys.into_iter().enumerate() {
                    let replace = |old: &mut usize| std::mem::replace(old, value);
                    match action {
                        0 => assert_eq!(map.insert(key, value), model.insert(key, value)),
                        1 => assert_eq!(map.get_mut(&key).map(replace), model.get_mut(&key).map(replace)),
                        _ => assert_eq!(map.remove(&key), model.remove(&key)),
                    }
                }
                clones.push((map.clone(), model.clone()));
            }

            for (map, model) in clones {
                check_balance(&map);
                assert!(map.iter().eq(&model));
                assert!((0..KEYS).all(|key| map.get(&key) == model.get(&key)));

                let mut found = map.range(range);
                let mut expected = model.iter().filter(|(key, _)| range.contains(key));
                for is_forward in directions.iter().cycle().take(model.len() + 1) {
                    match is_forward {
                        true => assert_eq!(found.next(), expected.next()),
                        false => assert_eq!(found.next_back(), expected.next_back()),
                    }
                }
            }
        }
    }
}
