//! The move penalty, which keeps the groups of a large plan small enough for a log entry.
//!
//! Without it the solver moves nearly everything, as one group. Where many moves save about the same, a small change of the penalty
//! decides on all of them, so it is found by bisection.

use super::{MOVES_PER_ENTRY, SAVING_MIN_FEN};

/// The highest penalty, fen.
const PENALTY_MAX_FEN: i64 = 10_000_000;

/// What the search counts for each operation that it moves.
#[derive(Debug)]
pub(super) struct MovePenalty {
    fen: i64,
    /// A penalty with which a group exceeded an entry.
    too_low: Option<i64>,
    /// A penalty with which every group was small.
    too_high: Option<i64>,
    is_adapting: bool,
}

impl Default for MovePenalty {
    fn default() -> Self {
        MovePenalty { fen: SAVING_MIN_FEN, too_low: None, too_high: None, is_adapting: false }
    }
}

impl MovePenalty {
    /// The penalty for a problem with `movable` operations, fen.
    pub(super) fn fen(&self, movable: usize) -> i64 {
        if movable > MOVES_PER_ENTRY { self.fen } else { 0 }
    }

    /// Whether the last round changed the penalty.
    pub(super) fn is_adapting(&self) -> bool {
        self.is_adapting
    }

    /// Adapts to a round whose largest group had `largest` moves.
    pub(super) fn adapt(&mut self, movable: usize, largest: usize) {
        let fen = self.fen;
        if movable > MOVES_PER_ENTRY && !(MOVES_PER_ENTRY / 4..=MOVES_PER_ENTRY).contains(&largest) {
            self.fen = self.bisect(largest < MOVES_PER_ENTRY).clamp(SAVING_MIN_FEN, PENALTY_MAX_FEN);
        }
        self.is_adapting = self.fen != fen;
        if !self.is_adapting {
            (self.too_low, self.too_high) = (None, None);
        }
    }

    fn bisect(&mut self, is_too_high: bool) -> i64 {
        let fen = self.fen;
        let is_newly_too_high = is_too_high && self.too_high != Some(fen);
        (self.too_low, self.too_high) = match is_too_high {
            true => (self.too_low.filter(|low| *low < fen), Some(fen)),
            false => (Some(fen), self.too_high.filter(|high| *high > fen)),
        };
        match (self.too_low, self.too_high) {
            (Some(low), Some(high)) if high - low > high / 1000 => low.midpoint(high),
            // The interval has closed, but the plan may have changed since its other end was tried.
            (Some(low), Some(_)) if is_newly_too_high => low,
            (Some(_), Some(high)) => high,
            (Some(low), None) => low * 4,
            (None, _) => fen / 2,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MANY: usize = usize::MAX;

    #[test]
    fn the_penalty_rises_until_a_group_fits_an_entry_and_falls_again() {
        let mut penalty = MovePenalty::default();
        assert_eq!(penalty.fen(MOVES_PER_ENTRY), 0, "every group fits");
        penalty.adapt(MANY, MOVES_PER_ENTRY + 1);
        let raised = penalty.fen(MANY);
        assert!(raised > SAVING_MIN_FEN && penalty.is_adapting());
        penalty.adapt(MANY, MOVES_PER_ENTRY);
        assert_eq!((penalty.fen(MANY), penalty.is_adapting()), (raised, false));
        (0..9).for_each(|_| penalty.adapt(MANY, 0));
        assert_eq!((penalty.fen(MANY), penalty.is_adapting()), (SAVING_MIN_FEN, false));
        (0..99).for_each(|_| penalty.adapt(MANY, MANY));
        assert_eq!(penalty.fen(MANY), PENALTY_MAX_FEN);
    }

    #[test]
    fn moves_with_similar_savings_are_made_in_parts() {
        for least_fen in [1_100, 5_000, 70_000, 3_000_000] {
            let savings = (0..12_000).map(|n| least_fen + least_fen / 10 * n / 12_000).collect();
            assert_all_move(MovePenalty::default(), savings);
        }
    }

    #[test]
    fn a_penalty_that_was_too_low_is_tried_again() {
        let mut penalty = MovePenalty::default();
        (0..4).for_each(|_| penalty.adapt(MANY, MANY));
        assert_all_move(penalty, (0..6_000).map(|n| 2_000 + 3 * n).collect());
    }

    /// Each round finds one group: the moves that save more than the penalty.
    fn assert_all_move(mut penalty: MovePenalty, mut savings: Vec<i64>) {
        for _ in 0..100 {
            let fen = penalty.fen(savings.len());
            let moves = savings.iter().filter(|saved| **saved > fen).count();
            penalty.adapt(savings.len(), moves);
            if (1..=MOVES_PER_ENTRY).contains(&moves) {
                savings.retain(|saved| *saved <= fen);
            } else if !penalty.is_adapting() {
                break;
            }
        }
        assert_eq!(savings.len(), 0);
    }
}
