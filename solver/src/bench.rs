//! Single-step entry points into private solver code, for the criterion benchmarks. Not a stable interface.

use crate::bound::Bound;
use crate::model::{Fen, Instance, Tick};
use crate::place::Placer;
use crate::search::{Search, State, greedy};

/// The point of the cooling schedule at which the benchmarks run.
const HALF_WAY: f64 = 0.5;
/// Cell length of the bound's network.
const CELL: Tick = 15;

/// One iteration of the search, from a plan that was inserted job by job.
pub fn iterations(instance: &Instance) -> impl FnMut() + '_ {
    let mut state = State::empty(instance);
    let order = greedy::insertion_order(instance);
    greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
    let mut search = Search::new(state, 1);
    move || {
        search.attempt(HALF_WAY);
    }
}

#[doc(hidden)]
pub use iterations as tries;

/// One move of the tabu search, from a dispatched start.
pub fn moves(instance: &Instance) -> impl FnMut() + use<> {
    crate::makespan::moves(instance)
}

/// One cycle of the bound, given the cost of a plan.
pub fn passes(instance: &Instance, incumbent: Fen) -> impl FnMut() + '_ {
    let mut bound = Bound::new(instance, CELL, incumbent, &|| false);
    move || _ = bound.as_mut().and_then(|bound| bound.cycle(&|_| Some(HALF_WAY), &|| false))
}
