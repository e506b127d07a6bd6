//! Serializable quotes: computed on any node from its applied state, which may lag the leader's.
//!
//! A quote is not a reservation, so one that is some milliseconds old is as good as one that was read a moment ago. With
//! these, followers take quotes off the leader, each with all of its processors. And the leader answers so for long routes,
//! whose search would keep its planner from everybody else: those have a pool of their own, and half of the processors.

use super::handle::Failure;
use super::pool::Pool;
use super::quote::{self, Quoted};
use super::turns::{Turns, Work};
use crate::clock::Clock;
use crate::consensus::View;
use crate::replica::Replica;
use millpool_alliance::command::Caller;
use millpool_alliance::{Order, Refusal, State};
use std::sync::{Arc, PoisonError, RwLock};

/// How often one who searches brings the pool up for all.
const TRIES: usize = 3;

/// The state that was searched, and what there was in it.
type Found = (Arc<View<Replica>>, Result<Quoted, Refusal>);

/// Pools beside the applied state. Cheap to clone.
#[derive(Clone)]
pub struct Quotes {
    pool: Arc<RwLock<Option<Pool>>>,
    /// Nobody can bring a pool up while it is searched: short quotes would wait for long ones.
    pool_of_long: Arc<RwLock<Option<Pool>>>,
    turns: Turns,
    clock: Clock,
}

impl Quotes {
    pub(super) fn new(turns: Turns, clock: Clock) -> Self {
        Quotes { pool: Arc::default(), pool_of_long: Arc::default(), turns, clock }
    }

    /// Options for an order on the `newest` state that was applied when its turn came, and that state.
    pub async fn quote(
        &self,
        caller: Caller,
        newest: impl Fn() -> Arc<View<Replica>> + Send + 'static,
        order: Order,
    ) -> Result<Found, Failure> {
        let (work, pool) = match quote::is_long(&order) {
            true => (Work::LongQuote, self.pool_of_long.clone()),
            false => (Work::Quote, self.pool.clone()),
        };
        let clock = self.clock;
        self.turns.run(work, caller, move || search(&pool, newest, &order, clock.now_s())).await
    }
}

/// Who finds the pool as it is by now searches it beside others; who finds it behind takes over first what has changed. Where
/// it changes again and again, he who has brought it up keeps it for his search.
fn search(
    pool: &RwLock<Option<Pool>>,
    newest: impl Fn() -> Arc<View<Replica>>,
    order: &Order,
    now: i64,
) -> Found {
    for _ in 0..TRIES {
        let kept = pool.read().unwrap_or_else(PoisonError::into_inner);
        let view = newest();
        if let Some(pool) = kept.as_ref().filter(|pool| pool.is_of(&view.state.0)) {
            let quoted = quote::quoted(&view.state.0, pool, order, now);
            return (view, quoted);
        }
        drop(kept);
        let mut kept = pool.write().unwrap_or_else(PoisonError::into_inner);
        bring_up(&mut kept, &newest().state.0);
    }
    let mut kept = pool.write().unwrap_or_else(PoisonError::into_inner);
    let view = newest();
    let quoted = quote::quoted(&view.state.0, bring_up(&mut kept, &view.state.0), order, now);
    (view, quoted)
}

/// Makes the pool that of `state`.
fn bring_up<'a>(kept: &'a mut Option<Pool>, state: &State) -> &'a Pool {
    // One that stumbled has left no pool behind.
    let pool = match kept.take().filter(|pool| pool.same_registry(state)) {
        Some(mut pool) => {
            pool.catch_up(state);
            pool
        }
        None => Pool::build(state, state.now()),
    };
    kept.insert(pool)
}
