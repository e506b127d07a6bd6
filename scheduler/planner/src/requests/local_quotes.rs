//! Serializable quotes: computed on any node from its applied state, which may lag the leader's.
//!
//! A quote reserves nothing, so a lag of some milliseconds does not matter. Followers use all their cores to take quotes off
//! the leader. The leader also quotes long routes this way, because their search would block its planner; they have their own
//! pool and half of the cores.

use super::turns::{Turns, Work};
use crate::clock::Clock;
use crate::consensus::View;
use crate::failure::Failure;
use crate::orders::{self, Offers};
use crate::pool::Pool;
use crate::replica::Replica;
use crate::search::is_long;
use crate::view;
use millpool_alliance::command::Caller;
use millpool_alliance::{Order, Refusal, State};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

/// How often a search updates the shared pool before it keeps the write lock instead.
const TRIES: usize = 3;

/// A quote is planned for this much later, so that it holds if the minute changes before it is booked.
const BOOKING_TIME: Duration = Duration::from_secs(2);

/// The time for which a quote is planned.
pub(super) fn quoted_at(clock: Clock) -> i64 {
    clock.now_s() + clock.stretch_s(BOOKING_TIME)
}

/// The state that was searched, and the result.
type Found = (Arc<View<Replica>>, Result<Offers, Refusal>);

/// Cached pools of the applied state. Cheap to clone.
#[derive(Clone)]
pub struct Quotes {
    pool: Arc<RwLock<Option<Pool>>>,
    /// A pool cannot be updated during a search, so with a single pool short quotes would wait for long ones.
    pool_of_long: Arc<RwLock<Option<Pool>>>,
    turns: Turns,
    clock: Clock,
}

impl Quotes {
    pub(crate) fn new(turns: Turns, clock: Clock) -> Self {
        Quotes { pool: Arc::default(), pool_of_long: Arc::default(), turns, clock }
    }

    /// Options for an order as one lot on the `newest` state that was applied when its turn came, and that state.
    /// [`crate::Handle::complete_offers`] adds the others.
    pub async fn offers(
        &self,
        caller: Caller,
        newest: impl Fn() -> Arc<View<Replica>> + Send + 'static,
        order: Order,
    ) -> Result<Found, Failure> {
        let (work, pool) = self.queue_of(&order);
        let clock = self.clock;

        let offers = move |state: &State, pool: &Pool| {
            orders::fast_offers(view::View::of(state), pool, &order, quoted_at(clock))
        };
        self.turns.run(work, caller, move || search(&pool, newest, offers)).await
    }

    fn queue_of(&self, order: &Order) -> (Work, Arc<RwLock<Option<Pool>>>) {
        match is_long(order) {
            true => (Work::LongQuote, self.pool_of_long.clone()),
            false => (Work::Quote, self.pool.clone()),
        }
    }
}

/// Searches under the read lock if the pool is current, and else updates it first. If the state keeps changing, it searches
/// under the write lock.
fn search<T>(
    pool: &RwLock<Option<Pool>>,
    newest: impl Fn() -> Arc<View<Replica>>,
    find: impl FnOnce(&State, &Pool) -> T,
) -> (Arc<View<Replica>>, T) {
    for _ in 0..TRIES {
        let kept = pool.read().unwrap_or_else(PoisonError::into_inner);
        let view = newest();
        if let Some(pool) = kept.as_ref().filter(|pool| pool.is_of(view::View::of(&view.state.0))) {
            let quoted = find(&view.state.0, pool);
            return (view, quoted);
        }
        drop(kept);
        let mut kept = pool.write().unwrap_or_else(PoisonError::into_inner);
        update(&mut kept, &newest().state.0);
    }
    let mut kept = pool.write().unwrap_or_else(PoisonError::into_inner);
    let view = newest();
    let quoted = find(&view.state.0, update(&mut kept, &view.state.0));
    (view, quoted)
}

/// Updates the pool to `state`.
fn update<'a>(kept: &'a mut Option<Pool>, state: &State) -> &'a Pool {
    // The pool is taken out, so that a panic leaves no half-updated one behind.
    let pool = match kept.take().filter(|pool| pool.same_registry(view::View::of(state))) {
        Some(mut pool) => {
            pool.catch_up(state);
            pool
        }
        None => Pool::build(state, state.now()),
    };
    kept.insert(pool)
}
