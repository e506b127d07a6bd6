//! Setup families by name.
//!
//! Every occupation of every line has one, and a line is copied with every booking. So a name is in memory once, for as long
//! as the process runs, and whoever has it has a pointer. There are as many as machines have ever had work of.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::{PoisonError, RwLock};

/// The name of a setup family. A copy costs nothing, and so does a comparison.
#[derive(Clone, Copy)]
pub struct Family(&'static str);

static KNOWN: RwLock<BTreeSet<&'static str>> = RwLock::new(BTreeSet::new());

impl From<&str> for Family {
    fn from(name: &str) -> Self {
        // The set is never left half changed.
        if let Some(known) = KNOWN.read().unwrap_or_else(PoisonError::into_inner).get(name) {
            return Family(known);
        }
        let mut all = KNOWN.write().unwrap_or_else(PoisonError::into_inner);
        // Asked again: somebody else may have been here first.
        let known = all.get(name).copied();
        Family(known.unwrap_or_else(|| {
            let known: &'static str = Box::leak(Box::from(name));
            all.insert(known);
            known
        }))
    }
}

impl Family {
    /// The name.
    pub fn as_str(self) -> &'static str {
        self.0
    }
}

impl Deref for Family {
    type Target = str;

    fn deref(&self) -> &str {
        self.0
    }
}

impl PartialEq for Family {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl Eq for Family {}

/// By its name, which is the same everywhere.
impl Hash for Family {
    fn hash<H: Hasher>(&self, state: &mut H) {
        str::hash(self, state);
    }
}

impl fmt::Display for Family {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self)
    }
}

impl fmt::Debug for Family {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::digest::hash_of;

    #[test]
    fn a_name_is_known_once_and_hashes_like_a_name() {
        let all = || ["steel", "brass", "steel, hardened"].map(|name| Family::from(&*name.to_owned()));
        assert_eq!(all(), all());
        for (at, family) in all().into_iter().enumerate() {
            assert_eq!(all().iter().position(|other| *other == family), Some(at));
            assert_eq!(hash_of(&family), hash_of(&&*family));
        }
    }
}
