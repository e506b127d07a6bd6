//! Lot splitting: few sub-lots, each of which runs the whole route.

use super::{Fit, Search};
use millpool_alliance::price::div_up;
use millpool_solver as solver;

/// An order that is late anyway is split further only if that saves this long, seconds, and a tenth of its lead time.
const WORTH_SETUPS_S: i64 = 4 * 3600;

impl Search<'_> {
    /// The fewest sub-lots found that complete by `target` with nothing moved. Equal sizes come first, as they leave the most
    /// slack; unequal ones suit machines with unequal free time.
    pub(super) fn split(&mut self, target: i64) -> Option<Fit> {
        let most = self.order.lots_max();
        let fewest = self.fewest_lots(target, &self.draft.pool.lines)?;
        let unequal = self.largest_first(target);
        let enough = unequal.as_ref().map_or(most, |fit| fit.layout.lots.len() as i64);
        let mut counts =
            (fewest..=enough).filter(|count| count - fewest < 4 || count % 4 == 0 || *count == enough);
        let aim = self.aim();
        counts.find_map(|count| self.equal(count, Some(target), aim)).or(unequal)
    }

    /// Equal sub-lots that complete by `target` once other work has moved.
    pub(super) fn split_and_rush(&mut self, target: i64) -> Option<Fit> {
        let most = self.order.lots_max();
        let fewest = self.fewest_lots(target, &solver::Lines::new(&self.draft.pool.shop))?;
        let mut counts = vec![fewest, (fewest + 1).min(most), (2 * fewest).min(most)];
        counts.dedup();
        counts.into_iter().find_map(|count| {
            let lots = self.equal_lots(count, Some(target))?;
            self.rush(&lots)
        })
    }

    /// For an order that cannot be on time: sub-lots that complete much sooner than the `plain` layout, or at all.
    pub(super) fn split_sooner(&mut self, plain: Option<&Fit>) -> Option<Fit> {
        let (now, most) = (self.draft.state.now(), self.order.lots_max());
        let counts = std::iter::successors(Some(1), |count| (*count < most).then(|| (2 * count).min(most)));
        let mut best: Option<Fit> = None;
        for count in counts.skip(1) {
            let Some(fit) = self.equal(count, self.limit(), solver::Aim::Soonest) else { continue };
            let so_far = best.as_ref().or(plain).map(|known| known.completes_at);
            if so_far.is_none_or(|end| end - fit.completes_at >= WORTH_SETUPS_S.max((end - now) / 10)) {
                best = Some(fit);
            }
        }
        best
    }

    /// A lower bound on the number of sub-lots, at least 2; None if the order does not allow that many.
    fn fewest_lots(&self, target: i64, lines: &solver::Lines) -> Option<i64> {
        let most = Some(self.order.lots_max()).filter(|most| *most > 1)?;
        let largest = self.largest_lot(self.order.quantity, target, lines)?;
        Some(div_up(self.order.quantity, largest).max(2)).filter(|fewest| *fewest <= most)
    }

    /// The most pieces, up to `quantity`, that one lot can complete by `target`. A smaller lot fits wherever a larger one does,
    /// so bisection finds it.
    fn largest_lot(&self, quantity: i64, target: i64, lines: &solver::Lines) -> Option<i64> {
        let fits = |pieces: i64| {
            let lot = self.lot(pieces, Some(target));
            lot.and_then(|lot| {
                solver::place_best(&self.draft.pool.shop, lines, &lot.job, solver::Aim::Soonest)
            })
            .is_some()
        };
        let (mut fitting, mut too_many) = (0, quantity + 1);
        while too_many - fitting > 1 {
            let middle = i64::midpoint(fitting, too_many);
            *if fits(middle) { &mut fitting } else { &mut too_many } = middle;
        }
        (fitting > 0).then_some(fitting)
    }

    fn equal(&mut self, count: i64, target: Option<i64>, aim: solver::Aim) -> Option<Fit> {
        let (lots, mut fit) = (self.equal_lots(count, target)?, self.empty_fit());
        let placed = lots.iter().try_for_each(|lot| self.place(&mut fit, lot, aim));
        self.accept(placed.map(|()| fit))
    }

    /// Each sub-lot as large as still fits.
    fn largest_first(&mut self, target: i64) -> Option<Fit> {
        let (mut fit, mut left) = (self.empty_fit(), self.order.quantity);
        for lots_left in (1..=self.order.lots_max()).rev() {
            let size = self.largest_lot(left, target, &self.draft.pool.lines);
            // Later lots are no larger than this one.
            let lot =
                size.filter(|size| size * lots_left >= left).and_then(|size| self.lot(size, Some(target)));
            let Some(lot) = lot.filter(|lot| self.place(&mut fit, lot, self.aim()).is_some()) else { break };
            left -= lot.order.quantity;
            if left == 0 {
                break;
            }
        }
        self.accept((left == 0).then_some(fit))
    }
}
