//! How many sub-lots, and how large. Each runs the whole route, and pays for its setups.

use super::option::LOT_HANDICAP_S;
use super::request::Context;
use super::trial_pool::{Attempt, TrialPool};
use millpool_solver::Aim;

/// The numbers of equal lots that are tried, besides the most that the order allows.
const COUNTS: [i64; 11] = [2, 3, 4, 5, 6, 7, 8, 10, 12, 16, 24];
/// No more lots are tried after this many counts without a gain.
const FRUITLESS_MAX: usize = 3;
/// Most lots of unequal size. More equal ones fill unequal gaps as well.
const UNEQUAL_MAX: i64 = 8;
/// Steps of the bisection for the soonest end of unequal lots.
const BISECTIONS: usize = 7;

/// Sizes of lots, and their soonest completion.
#[derive(Clone)]
pub(super) struct Sizing {
    pub(super) sizes: Vec<i64>,
    pub(super) completes_at: i64,
}

impl Sizing {
    fn weighed_end(&self) -> i64 {
        self.completes_at + LOT_HANDICAP_S * self.sizes.len() as i64
    }
}

/// `count` sizes that differ by one piece at most.
pub(super) fn equal(quantity: i64, count: i64) -> Vec<i64> {
    (0..count).map(|index| quantity / count + i64::from(index < quantity % count)).collect()
}

/// Sizings of which each completes sooner than the one before, and than one lot.
pub(super) fn ladder(context: Context<'_>, trial: &mut TrialPool<'_>, soonest: &Attempt) -> Vec<Sizing> {
    let most = context.request.allowed.lots_max;
    let mut ladder = Vec::from_iter(sized(trial, soonest, vec![context.request.order.quantity]));
    let mut fruitless = 0;

    for count in COUNTS.into_iter().filter(|count| *count < most).chain([most]) {
        let found = sized(trial, soonest, equal(context.request.order.quantity, count));
        match found.filter(|found| is_gain(&ladder, found)) {
            Some(found) => {
                ladder.push(found);
                fruitless = 0;
            }
            None => fruitless += usize::from(!ladder.is_empty()),
        }
        if fruitless == FRUITLESS_MAX {
            break;
        }
    }

    if ladder.last().is_none_or(|last| last.sizes.len() as i64 <= UNEQUAL_MAX) {
        let known = ladder.last().map(|last| last.completes_at);
        let unequal = soonest_unequal(context, trial, soonest, known);
        ladder.extend(unequal.filter(|found| is_gain(&ladder, found)));
    }

    ladder.retain(|sizing| sizing.sizes.len() > 1);
    ladder
}

/// The fewest lots that complete by the attempt's time. Equal sizes come first, because they leave the most slack.
pub(super) fn fewest(trial: &mut TrialPool<'_>, ladder: &[Sizing], attempt: &Attempt) -> Option<Vec<i64>> {
    let fitting = ladder.iter().find(|sizing| attempt.by.is_none_or(|by| sizing.completes_at <= by))?;
    let fewer = fitting.sizes.len() as i64 - 1;

    let soonest = Attempt { aim: Aim::Soonest, buffer: 0, ..attempt.clone() };
    let unequal = (2..=UNEQUAL_MAX).contains(&fewer).then(|| trial.largest_first(&soonest, fewer)).flatten();
    Some(unequal.unwrap_or_else(|| fitting.sizes.clone()))
}

fn is_gain(ladder: &[Sizing], found: &Sizing) -> bool {
    ladder.last().is_none_or(|last| found.weighed_end() < last.weighed_end())
}

fn sized(trial: &mut TrialPool<'_>, soonest: &Attempt, sizes: Vec<i64>) -> Option<Sizing> {
    let attempt = Attempt { sizes, ..soonest.clone() };
    let completes_at = trial.place(&attempt)?.completes_at;

    Some(Sizing { sizes: attempt.sizes, completes_at })
}

/// Lots for machines with unequal free time, if they complete by the `known` time.
fn soonest_unequal(
    context: Context<'_>,
    trial: &mut TrialPool<'_>,
    soonest: &Attempt,
    known: Option<i64>,
) -> Option<Sizing> {
    let most = context.request.allowed.lots_max.min(UNEQUAL_MAX);
    let mut within = |by: Option<i64>| {
        let sizes = trial.largest_first(&Attempt { by, ..soonest.clone() }, most)?;
        sized(trial, soonest, sizes)
    };

    let mut best = within(known)?;
    let mut too_soon = context.state.now();
    for _ in 0..BISECTIONS {
        let middle = too_soon.midpoint(best.completes_at);
        match within(Some(middle)) {
            Some(sooner) => best = sooner,
            None => too_soon = middle,
        }
    }
    Some(best)
}
