//! A message's arguments. Timelines store millions of messages, and a `BTreeMap` would take a kilobyte for each.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::collections::BTreeMap;

type Name = Cow<'static, str>;

/// A small map, sorted by name, without spare capacity.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct ByName<T>(Vec<(Name, T)>);

impl<T> ByName<T> {
    pub(crate) fn new() -> Self {
        ByName(Vec::new())
    }

    fn position(&self, name: &str) -> Result<usize, usize> {
        self.0.binary_search_by(|(known, _)| str::cmp(known, name))
    }

    pub(crate) fn insert(&mut self, name: Name, value: T) {
        match self.position(&name) {
            Ok(at) => self.0[at].1 = value,
            Err(at) => {
                self.0.reserve_exact(1);
                self.0.insert(at, (name, value));
            }
        }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&T> {
        Some(&self.0[self.position(name).ok()?].1)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn iter(&self) -> impl ExactSizeIterator<Item = (&str, &T)> {
        self.0.iter().map(|(name, value)| (name.as_ref(), value))
    }
}

impl<T: Serialize> Serialize for ByName<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.iter())
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for ByName<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        BTreeMap::<Name, T>::deserialize(deserializer).map(|map| ByName(map.into_iter().collect()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_sorted_and_keep_their_last_value() {
        let mut map = ByName::new();
        for (name, value) in [("b", 1), ("a", 2), ("b", 3)] {
            map.insert(name.into(), value);
        }

        assert_eq!([map.get("b"), map.get("c")], [Some(&3), None]);
        assert_eq!(serde_json::to_string(&map).unwrap(), r#"{"a":2,"b":3}"#);
        assert_eq!(map, serde_json::from_str(r#"{"b":3,"a":2}"#).unwrap());
    }
}
