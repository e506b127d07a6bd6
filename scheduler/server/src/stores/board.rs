//! The current problems of the stores, as their background tasks last saw them.

use crate::checks::Finding;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

/// At most one finding for each store and topic. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct Board(Arc<Mutex<BTreeMap<(&'static str, &'static str), Finding>>>);

impl Board {
    /// Replaces or clears a finding about the store that `setting` names.
    pub(crate) fn set(&self, setting: &'static str, topic: &'static str, finding: Option<Finding>) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match finding {
            Some(finding) => all.insert((setting, topic), finding),
            None => all.remove(&(setting, topic)),
        };
    }

    pub(crate) fn of(&self, setting: &str) -> Vec<Finding> {
        let all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.iter().filter(|((store, _), _)| *store == setting).map(|(_, found)| found.clone()).collect()
    }
}
