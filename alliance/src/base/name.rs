//! The text of an id. A booking's records hold about sixty ids, so each is one pointer, and equal
//! ones share their text.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

/// Most names that are remembered for sharing. Callers can send any number of unknown ids.
const RECENT_MAX: usize = 16_384;

/// The names that were made last. Sharing only saves memory, and affects no result.
static RECENT: Mutex<BTreeSet<Name>> = Mutex::new(BTreeSet::new());

/// Ordered and hashed as its text.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Name(Arc<Text>);

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Text {
    /// The first bytes, padded with zeros. They decide nearly every comparison.
    head: [u64; 2],
    whole: Box<str>,
}

impl Name {
    pub(super) fn as_str(&self) -> &str {
        &self.0.whole
    }

    fn unshared(text: &str) -> Name {
        let mut head = [[0; 8]; 2];
        head.as_flattened_mut().iter_mut().zip(text.bytes()).for_each(|(to, byte)| *to = byte);

        Name(Arc::new(Text { head: head.map(u64::from_be_bytes), whole: text.into() }))
    }
}

impl From<&str> for Name {
    fn from(text: &str) -> Name {
        let mut recent = RECENT.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = recent.get(text) {
            return known.clone();
        }

        if recent.len() == RECENT_MAX {
            recent.clear();
        }
        let name = Name::unshared(text);
        recent.insert(name.clone());
        name
    }
}

impl Borrow<str> for Name {
    fn borrow(&self) -> &str {
        self.as_str()
    }
}

impl Ord for Name {
    #[inline]
    fn cmp(&self, other: &Name) -> Ordering {
        if Arc::ptr_eq(&self.0, &other.0) { Ordering::Equal } else { self.0.cmp(&other.0) }
    }
}

impl PartialOrd for Name {
    #[inline]
    fn partial_cmp(&self, other: &Name) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Name {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_str().hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_compare_as_their_texts_whether_or_not_they_are_shared() {
        let texts = ["", "a", "a-1", "alder-five-axis-1", "alder-five-axis-10", "alder-five-axis-2", "b"];

        for (a, b) in texts.iter().flat_map(|a| texts.map(|b| (*a, b))) {
            for other in [Name::from(b), Name::unshared(b)] {
                assert_eq!(Name::from(a).cmp(&other), a.cmp(b));
                assert_eq!(Name::from(a) == other, a == b);
            }
        }
    }

    #[test]
    fn unknown_ids_do_not_pile_up() {
        let first = Name::from("first");
        (0..=RECENT_MAX).for_each(|number| drop(Name::from(number.to_string().as_str())));

        assert!(RECENT.lock().unwrap().len() <= RECENT_MAX);
        assert_eq!(Name::from("first").cmp(&first), Ordering::Equal);
    }
}
