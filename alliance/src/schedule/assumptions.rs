//! What forecasts assume about overruns and breakdowns, and how far they are trusted.

use super::distribution::CERTAIN_BP;

/// The standard normal distribution: thousandths of a standard deviation, with probabilities in basis points. The lower half
/// counts as 0, because an early finish starts nothing sooner.
pub(super) const NORMAL: [(i64, i64); 7] =
    [(0, 5987), (500, 1747), (1000, 1210), (1600, 655), (2000, 279), (2500, 92), (3200, 30)];
/// The cumulative probabilities at those points, basis points.
pub(crate) const QUANTILES_BP: [i64; NORMAL.len()] = [5000, 6915, 8413, 9452, 9772, 9938, 9993];

/// The assumptions that all machines share.
#[derive(Clone, Copy)]
pub(crate) struct Assumptions {
    /// Actual over planned time at [`QUANTILES_BP`] in thousandths, each with its weight in basis points.
    pub(crate) factors: [(i64, i64); NORMAL.len()],
    pub(crate) correction: Correction,
    /// Displaced work counts on overtime that costs at most this; 0 on none.
    pub(crate) rescue_fen: i64,
}

impl Assumptions {
    /// Log-normal overruns, and nothing else.
    pub(crate) fn of_spread(spread_permille: i64) -> Self {
        let factors = NORMAL.map(|(z, bp)| (exp_permille(z * spread_permille / 1000), bp));
        Assumptions { factors, correction: Correction::NONE, rescue_fen: 0 }
    }
}

/// A machine's breakdowns.
#[derive(Clone, Copy)]
pub(crate) struct Breakdowns {
    /// The mean time between them, seconds.
    pub(crate) interval_s: i64,
    /// Their mean length, seconds.
    pub(crate) length_s: i64,
}

/// The real odds of a miss over the model's, thousandths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Correction(pub(crate) i64);

impl Correction {
    pub(super) const NONE: Correction = Correction(1000);

    /// The confidence that is stated for a probability of the model.
    pub(super) fn stated_bp(self, model_bp: i64) -> i64 {
        scale_odds(model_bp, self.0, 1000)
    }

    /// The probability that the model must give for a stated confidence.
    pub(super) fn model_bp(self, stated_bp: i64) -> i64 {
        scale_odds(stated_bp, 1000, self.0)
    }
}

/// A probability after the odds against it are multiplied by a fraction, rounded up.
fn scale_odds(bp: i64, numerator: i64, denominator: i64) -> i64 {
    let against = (CERTAIN_BP - bp) * numerator;
    CERTAIN_BP - against * CERTAIN_BP / (against + bp * denominator)
}

/// e to the power of `x`, both in thousandths, by its Taylor series; `x` is -1,000 to 3,200.
pub(crate) fn exp_permille(x: i64) -> i64 {
    (1..=14).rev().fold(1_000_000, |rest, n| 1_000_000 + rest * x / (1000 * n)) / 1000
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_exponential_is_exact_to_a_thousandth() {
        assert_eq!([-1000, 0, 300, 1000, 3200].map(exp_permille), [367, 1000, 1349, 2718, 24_532]);
    }

    #[test]
    fn a_corrected_reserve_is_stated_at_its_level() {
        assert_eq!(Correction(2000).stated_bp(9500), 9048);
        for bp in 0..=CERTAIN_BP {
            assert_eq!([Correction::NONE.stated_bp(bp), Correction::NONE.model_bp(bp)], [bp; 2]);
            for correction in [500, 1300, 8000].map(Correction) {
                assert!(correction.stated_bp(correction.model_bp(bp)) >= bp, "{correction:?} {bp}");
            }
        }
    }
}
