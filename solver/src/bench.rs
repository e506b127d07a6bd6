//! Single-step entry points into private solver code, for the criterion benchmarks.

use std::time::{Duration, Instant};

use crate::bound::{Bound, Chains};
use crate::list::{Draft, Setting, Stint};
use crate::model::{Dag, Fen, Instance, Tick};
use crate::place::Placer;
use crate::plant::{Groups, Master, Model, Setups};
use crate::runtime::{Options, Timer};
use crate::search::{Search, State, greedy};

/// The point of the cooling schedule at which the benchmarks run.
const HALF_WAY: f64 = 0.5;
/// Cell length of the bound's network.
const CELL: Tick = 15;
/// Buckets of the capacity LP, and the rounds that give it prices.
const BUCKETS: usize = 100;
const ROUNDS: u64 = 20;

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

/// One move of the tabu search, from a dispatched start.
pub fn moves(instance: &Instance) -> impl FnMut() + use<> {
    crate::makespan::moves(instance)
}

/// One cycle of the bound, given the cost of a plan.
pub fn passes(instance: &Instance, incumbent: Fen) -> impl FnMut() + '_ {
    let mut bound = Bound::new(instance, CELL, incumbent, &|| false);
    move || _ = bound.as_mut().and_then(|bound| bound.cycle(&|_| Some(HALF_WAY), &|| false))
}

/// Calls `measure` with a step that prices every order of a plant, at the prices of its capacity LP.
pub fn with_pricing(instance: &Instance, measure: impl FnOnce(&mut dyn FnMut() -> f64)) {
    let options = Options::default();
    let timer = Timer { started: Instant::now(), limit: Duration::MAX, cancel: &options.cancel };
    let dag = Dag::of_routes(instance);
    let setting = Setting::new(instance, &dag, &options);
    let known = setting.rules().find_map(|recipe| Draft::new(&setting, recipe, "priority rule", &|| false));
    let known = known.expect("nothing stops the first rule");

    let chains = Chains::new(instance, &dag);
    let groups = Groups::new(instance);
    let model = Model::new(&setting, &chains, &groups, &known.steps, BUCKETS, Setups::Least);
    let mut master = Master::new(&model, &known, timer, options.seed);
    master.approximate(1.0, Stint { iterations: ROUNDS, until: f64::INFINITY });

    measure(&mut || master.price_all());
}
