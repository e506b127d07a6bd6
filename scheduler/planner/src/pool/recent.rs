//! What pools with the same epoch have last built for a machine. The next pool mostly needs the same.

use super::calendars::Built;
use super::source::Source;
use crate::view::View;
use millpool_alliance::line::Station;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The applied and the speculative state have separate stations, so each needs its source.
const SOURCES_MAX: usize = 2;

#[derive(Default)]
pub(super) struct Recent {
    /// The most recently used first.
    calendars: Mutex<Vec<Arc<Built>>>,
    /// Likewise.
    sources: Mutex<Vec<Arc<Source>>>,
}

impl Recent {
    pub(super) fn calendars(&self) -> MutexGuard<'_, Vec<Arc<Built>>> {
        self.calendars.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The machine as it is in `state`, for a pool that plans from `from` on.
    pub(super) fn source(&self, state: View<'_>, station: &Arc<Station>, from: i64) -> Arc<Source> {
        let new = Source::of(state, station, from);
        let mut known = self.sources.lock().unwrap_or_else(PoisonError::into_inner);

        let source = match known.iter().position(|source| source.has_inputs_of(&new)) {
            Some(at) => known.remove(at),
            None => Arc::new(new),
        };
        known.truncate(SOURCES_MAX - 1);
        known.insert(0, source.clone());
        source
    }
}
