//! Copies of a pool for trials. A search needs several, and cloning one costs as much as a placement.
//! So used copies are kept, and brought up to date on the machines that differ.

use super::Pool;
use super::registry::Registry;
use crate::view::View;
use millpool_alliance::window::floor_tick;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Most copies that are kept.
const SPARES_MAX: usize = 8;

/// The most recently used is last. A copy is made equal to its original, so this affects no result.
static SPARES: Mutex<Vec<Pool>> = Mutex::new(Vec::new());

/// A pool that is kept for another trial when it is dropped. Change it only through its methods.
pub(crate) struct PoolCopy(Option<Pool>);

fn spares() -> MutexGuard<'static, Vec<Pool>> {
    SPARES.lock().unwrap_or_else(PoisonError::into_inner)
}

fn take_spare(registry: &Arc<Registry>, from: i64) -> Option<Pool> {
    let mut spares = spares();
    let at = spares.iter().rposition(|spare| spare.from == from && Arc::ptr_eq(&spare.registry, registry))?;

    Some(spares.remove(at))
}

impl Pool {
    /// An equal pool.
    pub(crate) fn copy(&self) -> PoolCopy {
        let Some(mut spare) = take_spare(&self.registry, self.from) else {
            return PoolCopy(Some(self.clone()));
        };

        for m in 0..self.sources.len() {
            if !spare.has_machine_of(self, m) {
                spare.adopt_machine(self, m);
            }
        }
        spare.cut = self.cut;
        spare.recent.clone_from(&self.recent);
        PoolCopy(Some(spare))
    }

    /// [`Pool::new`] as of the state's clock, for one search.
    pub(crate) fn for_search(state: View<'_>) -> PoolCopy {
        let registry = Registry::shared(state);
        let Some(mut spare) = take_spare(&registry, floor_tick(state.now())) else {
            return PoolCopy(Some(Pool::with_registry(registry, state, state.now())));
        };

        spare.cut = state.own_cut();
        for (m, station) in state.stations().values().enumerate() {
            spare.set_source(m, spare.recent[m].source(state, station, spare.from));
        }
        PoolCopy(Some(spare))
    }

    fn has_machine_of(&self, other: &Pool, m: usize) -> bool {
        let calendar = |pool: &Pool| pool.calendars[m].as_ref().map(Arc::as_ptr);
        Arc::ptr_eq(&self.sources[m], &other.sources[m]) && calendar(self) == calendar(other)
    }

    fn adopt_machine(&mut self, other: &Pool, m: usize) {
        self.sources[m].clone_from(&other.sources[m]);
        self.calendars[m].clone_from(&other.calendars[m]);
        self.shop.machines[m].calendar.clone_from(&other.shop.machines[m].calendar);
        self.shop.machines[m].initial_family = other.shop.machines[m].initial_family;
        self.lines.set(&self.shop, m, other.lines.on(m).to_vec());
    }
}

impl Deref for PoolCopy {
    type Target = Pool;

    fn deref(&self) -> &Pool {
        self.0.as_ref().expect("it has its pool until it is dropped")
    }
}

impl DerefMut for PoolCopy {
    fn deref_mut(&mut self) -> &mut Pool {
        self.0.as_mut().expect("it has its pool until it is dropped")
    }
}

impl Drop for PoolCopy {
    fn drop(&mut self) {
        // A panic may have left a machine half loaded.
        let used = self.0.take().filter(|_| !std::thread::panicking());

        let mut spares = spares();
        spares.extend(used);
        if spares.len() > SPARES_MAX {
            spares.remove(0);
        }
    }
}
