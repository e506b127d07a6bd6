//! Quantiles and root finding.

use std::ops::Range;

const BISECTIONS: usize = 40;

/// A quantile of sorted values, by linear interpolation. There must be at least one value.
pub(super) fn quantile(sorted: &[f64], share: f64) -> f64 {
    let position = share * (sorted.len() - 1) as f64;
    let (below, above) = (sorted[position.floor() as usize], sorted[position.ceil() as usize]);
    below + position.fract() * (above - below)
}

/// Where a non-decreasing function first reaches `target`, or the end of `range` if it never does.
pub(super) fn invert(function: impl Fn(f64) -> f64, target: f64, mut range: Range<f64>) -> f64 {
    for _ in 0..BISECTIONS {
        let middle = range.start.midpoint(range.end);
        range = if function(middle) < target { middle..range.end } else { range.start..middle };
    }
    range.start
}

/// The standard error of the mean of independent samples; None for fewer than two.
pub(super) fn standard_error(samples: &[f64]) -> Option<f64> {
    let count = samples.len() as f64;
    let mean = samples.iter().sum::<f64>() / count;
    let squares: f64 = samples.iter().map(|sample| (sample - mean).powi(2)).sum();

    (samples.len() > 1).then(|| (squares / (count - 1.0) / count).sqrt())
}

#[cfg(test)]
mod tests {
    use super::standard_error;

    #[test]
    fn the_standard_error_needs_two_samples() {
        assert_eq!(standard_error(&[96.0, 98.0]), Some(1.0));
        assert_eq!(standard_error(&[96.0]), None);
    }
}
