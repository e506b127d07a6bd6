//! The last stage of a solve: reverts the moves that save less than [`Options::worth`].

use std::time::Instant;

use super::solution::{Solution, SolveError};
use crate::bound::Proof;
use crate::model::Instance;
use crate::runtime::{Options, Timer};
use crate::search::{Search, State};

/// Search iterations for each moved operation, to return it to its old slot or make its move pay.
const ITERATIONS_PER_MOVE: u64 = 100;

/// Searches again from the best plan with a move penalty of [`Options::worth`], for a further tenth of the time limit. The
/// incumbent is returned whole if it scores no worse.
pub(super) fn stabilise(
    instance: &Instance,
    options: &Options,
    search: &Search<'_>,
    solution: Solution,
) -> Result<Solution, SolveError> {
    // A plan from conflict analysis is not in the search's state, so it stays as it is.
    let applies = options.worth > options.stability && solution.moved > 0 && search.best_missing() == 0;
    let Some(incumbent) = options.incumbent.as_ref().filter(|_| applies) else { return Ok(solution) };
    let (mut best, mut unmoved) = (search.best_state(), State::from_plan(search.state.instance, incumbent));
    best.anchor(incumbent, options.worth);
    unmoved.anchor(incumbent, options.worth);

    let timer = Timer { started: Instant::now(), limit: options.time_limit / 10, cancel: &options.cancel };
    let mut search = Search::new(best, options.seed);
    search.calibrate(&|| timer.is_cancelled());
    let most = options.iterations.map_or(u64::MAX, |count| count / 2);
    let iterations = most.min(ITERATIONS_PER_MOVE * solution.moved as u64);
    for _ in (0..iterations).take_while(|_| options.iterations.is_some() || !timer.is_over()) {
        search.attempt(1.0);
    }
    if unmoved.score() <= search.best_score() {
        search = Search::new(unmoved, options.seed);
    }

    let Solution { bound, prices, found_by, iterations, .. } = solution;
    let new = Solution::verified(instance, search.best_plan(), Proof { bound, prices })?;
    Ok(Solution { found_by, iterations: iterations + search.iterations, moved: search.best_moved(), ..new })
}
