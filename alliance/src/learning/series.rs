//! Samples of actual time, and robust statistics over them in integers.

use crate::base::encoding::checksum;
use crate::base::id::BookingId;

/// A ratio of one, thousandths.
pub(super) const ONE: i64 = 1000;
/// A sample counts as at most this many times too long or too short, because a late tap on Finish looks like an overrun.
const OUTLIER_FACTOR: i64 = 4;

/// What a series measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SeriesKind {
    /// One operation of a buyer's part, against its stated time.
    Part,
    /// A buyer's operations, against their stated times.
    Buyer,
    /// A buyer's cycle times, against the estimates from its NC programs.
    Programs,
    /// A machine's operations, against what is usual for their buyers.
    Machine,
    /// The typical buyer. It is derived from the buyers' series, and has no samples.
    Pool,
    /// All operations, against the time that was planned for them.
    Errors,
}

/// One finished operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Sample {
    /// Its lot.
    pub lot: BookingId,
    /// Its index in the route.
    pub operation: u32,
    /// Pieces worked on.
    pub pieces: i64,
    /// Measured setup without the changeover, seconds.
    pub setup_s: i64,
    /// Measured run time, converted to speed 1000, seconds.
    pub run_s: i64,
    /// Actual over expected time; the kind of series says what was expected.
    pub ratio_permille: i64,
}

/// The latest samples of one subject.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Series {
    /// What it measures.
    pub kind: SeriesKind,
    /// The buyer's or machine's id; empty for the pool.
    pub owner: String,
    /// For a part: its number.
    pub part: String,
    /// For a part: the index in its route.
    pub operation: u32,
    /// For a part: the machine class.
    pub class: String,
    /// Oldest first.
    pub samples: Vec<Sample>,
    /// The ratio of the samples before shrinkage, or for errors their spread.
    pub estimate_permille: i64,
    /// When it last changed, seconds since the Unix epoch.
    pub updated_at: i64,
}

/// A series' kind, and the checksums of its owner and of its part's operation. A lookup by it allocates nothing.
pub(super) type SeriesKey = (SeriesKind, u64, u64);

pub(super) fn key(kind: SeriesKind, owner: &str) -> SeriesKey {
    (kind, checksum(owner), 0)
}

pub(super) fn part_key(buyer: &str, part: &str, operation: u32, class: &str) -> SeriesKey {
    (SeriesKind::Part, checksum(buyer), checksum(&(crate::parts::part_key(part), operation, class)))
}

impl Series {
    pub(super) fn new(kind: SeriesKind, owner: &str) -> Series {
        Series {
            kind,
            owner: owner.to_owned(),
            part: String::new(),
            operation: 0,
            class: String::new(),
            samples: Vec::new(),
            estimate_permille: ONE,
            updated_at: 0,
        }
    }

    pub(super) fn key(&self) -> SeriesKey {
        match self.kind {
            SeriesKind::Part => part_key(&self.owner, &self.part, self.operation, &self.class),
            kind => key(kind, &self.owner),
        }
    }

    /// Replaces or removes the sample of an operation, and drops the oldest beyond the window.
    pub(super) fn replace(&mut self, of: (BookingId, u32), sample: Option<Sample>) {
        let window = match self.kind {
            SeriesKind::Part => 16,
            SeriesKind::Errors => 256,
            _ => 64,
        };
        self.samples.retain(|known| (known.lot, known.operation) != of);
        self.samples.extend(sample);
        self.samples.drain(..self.samples.len().saturating_sub(window));
        let ratios = self.samples.iter().map(|sample| sample.ratio_permille);
        self.estimate_permille = match self.kind {
            SeriesKind::Errors => upper_spread(ratios),
            _ => midmean(ratios),
        };
    }

    /// Its estimate, shrunk toward a prior that counts as `weight` samples.
    pub(super) fn shrunk(&self, prior: i64, weight: i64) -> i64 {
        shrink(self.estimate_permille, self.samples.len(), prior, weight)
    }
}

/// `actual / expected` in thousandths, within the outlier limits.
pub(super) fn ratio(actual: i64, expected: i64) -> i64 {
    (actual.saturating_mul(ONE) / expected.max(1)).clamp(ONE / OUTLIER_FACTOR, ONE * OUTLIER_FACTOR)
}

/// The mean of the middle half; 0 without values. It ignores outliers as the median does, and varies less.
pub(super) fn midmean(values: impl Iterator<Item = i64>) -> i64 {
    let mut values: Vec<i64> = values.collect();
    values.sort_unstable();
    let cut = (values.len() + 1) / 4;
    let middle = &values[cut..values.len() - cut];
    middle.iter().sum::<i64>() / middle.len().max(1) as i64
}

/// The weighted mean of an estimate and its prior. Fewer than three samples cannot outvote an outlier, so they count as at
/// most twice the prior.
pub(super) fn shrink(estimate: i64, samples: usize, prior: i64, weight: i64) -> i64 {
    let (estimate, samples) = (if samples < 3 { estimate.min(2 * prior) } else { estimate }, samples as i64);
    (estimate * samples + prior * weight) / (samples + weight)
}

/// The sigma of a log-normal error with the same overruns, thousandths. Finishing early endangers no promise.
fn upper_spread(ratios: impl ExactSizeIterator<Item = i64>) -> i64 {
    let count = ratios.len().max(1) as i64;
    (2 * ratios.map(|ratio| ln(ratio.max(ONE)).pow(2)).sum::<i64>() / count).isqrt()
}

/// The natural logarithm in thousandths, by Borchardt's approximation.
fn ln(permille: i64) -> i64 {
    6 * ONE * (permille - ONE) / (permille + ONE + 4 * (permille * ONE).isqrt())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_midmean_ignores_a_quarter_of_outliers() {
        assert_eq!(midmean([1200, 4000, 1100].into_iter()), 1200);
        assert_eq!(midmean([4000, 1000, 1000, 1100, 1200, 1300, 4000, 250].into_iter()), 1150);
    }

    #[test]
    fn the_spread_is_that_of_the_logarithms_of_overruns() {
        assert_eq!([1000, 1350, 2000, 4000].map(ln), [0, 300, 693, 1384]);
        assert_eq!(upper_spread([741, 1350].into_iter()), 300);
        assert_eq!(upper_spread([500, 1000].into_iter()), 0);
    }
}
