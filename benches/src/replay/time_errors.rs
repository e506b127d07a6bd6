//! Distributions of actual over stated time.

use super::machine_shop;
use super::numeric::{invert, quantile};
use crate::args::{Condition, Promises};
use anyhow::{Context as _, ensure};
use rand::{RngExt as _, rngs::StdRng};
use std::f64::consts::{FRAC_PI_2, PI, TAU};

/// The interquartile range of the standard normal distribution.
const NORMAL_IQR: f64 = 1.348_979_5;
/// Heavy-tailed ratios are clipped to these limits.
const RATIO_MIN: f64 = 0.3;
const RATIO_MAX: f64 = 5.0;
/// The number of quantiles that represent Student's t distribution.
const QUANTILES: u32 = 4000;

pub(super) enum TimeErrors {
    /// Ratios with a median of 1.
    LogNormal { sigma: f64 },
    /// Equally likely ratios with a mean of 1.
    HeavyTailed(Vec<f64>),
}

impl TimeErrors {
    pub(super) fn of(condition: Condition, options: &Promises) -> anyhow::Result<Self> {
        let sigma = f64::from(options.time_error) / 100.0;
        match condition {
            Condition::Exact => Ok(Self::LogNormal { sigma: 0.0 }),
            Condition::Errors | Condition::Biased | Condition::Shop => Ok(Self::LogNormal { sigma }),
            Condition::StudentT => Self::scaled(student_t_quantiles(), sigma),
            Condition::Empirical => {
                let folder =
                    options.public_data.as_ref().context("--conditions empirical needs --public-data DIR")?;
                let file = folder.join(machine_shop::FILE);
                let read =
                    || Self::scaled(machine_shop::log_ratios(&std::fs::read_to_string(&file)?)?, sigma);
                read().with_context(|| format!("--public-data: {}", file.display()))
            }
        }
    }

    /// Scales logarithms to the interquartile range of a normal `sigma`, and shifts them so that the clipped ratios have a mean of 1.
    fn scaled(mut logs: Vec<f64>, sigma: f64) -> anyhow::Result<Self> {
        logs.sort_by(f64::total_cmp);
        let range = quantile(&logs, 0.75) - quantile(&logs, 0.25);
        ensure!(range > 0.0, "the times cannot be scaled, because their quartiles are equal");
        let scale = sigma * NORMAL_IQR / range;
        let ratios =
            |shift: f64| logs.iter().map(move |log| (scale * log + shift).exp().clamp(RATIO_MIN, RATIO_MAX));
        let shift = invert(|shift| ratios(shift).sum(), logs.len() as f64, -10.0..10.0);
        Ok(Self::HeavyTailed(ratios(shift).collect()))
    }

    /// Draws one ratio.
    pub(super) fn draw(&self, random: &mut StdRng) -> f64 {
        match self {
            Self::LogNormal { sigma } => (sigma * normal(random)).exp(),
            Self::HeavyTailed(ratios) => ratios[random.random_range(0..ratios.len())],
        }
    }
}

/// Evenly spaced quantiles for 3 degrees of freedom. At t = √3 tan θ, the distribution function is 1/2 + (θ + sin θ cos θ) / π.
fn student_t_quantiles() -> Vec<f64> {
    let below = |angle: f64| 0.5 + (angle + angle.sin() * angle.cos()) / PI;
    let shares = (0..QUANTILES).map(|index| (f64::from(index) + 0.5) / f64::from(QUANTILES));
    shares.map(|share| 3_f64.sqrt() * invert(below, share, -FRAC_PI_2..FRAC_PI_2).tan()).collect()
}

/// A standard normal value, by the Box-Muller transform.
pub(super) fn normal(random: &mut StdRng) -> f64 {
    (-2.0 * (1.0 - random.random::<f64>()).ln()).sqrt() * (TAU * random.random::<f64>()).cos()
}

#[cfg(test)]
mod tests {
    use super::{TimeErrors, quantile, student_t_quantiles};
    use rand::{SeedableRng as _, rngs::StdRng};

    #[test]
    fn student_t_has_its_tabulated_quantiles() {
        let values = student_t_quantiles();
        for (share, expected) in [(0.25, -0.765), (0.75, 0.765), (0.975, 3.182)] {
            assert!((quantile(&values, share) - expected).abs() < 0.01, "{share}");
        }
    }

    #[test]
    fn heavy_tails_have_the_quartiles_of_sigma_and_a_clipped_mean_of_one() {
        let skewed = student_t_quantiles().iter().map(|t| t.max(3.0 * t)).collect();
        for logs in [student_t_quantiles(), skewed] {
            let (errors, mut random) = (TimeErrors::scaled(logs, 0.3).unwrap(), StdRng::seed_from_u64(1));
            let mut ratios: Vec<_> = (0..50_000).map(|_| errors.draw(&mut random)).collect();
            ratios.sort_by(f64::total_cmp);
            let sigma = (quantile(&ratios, 0.75) / quantile(&ratios, 0.25)).ln() / 1.349;
            let mean = ratios.iter().sum::<f64>() / ratios.len() as f64;
            assert!((sigma - 0.3).abs() < 0.01 && (mean - 1.0).abs() < 0.015, "sigma {sigma}, mean {mean}");
            assert_eq!((ratios[0], ratios[ratios.len() - 1]), (0.3, 5.0));
        }
    }

    #[test]
    fn times_without_a_spread_are_refused() {
        assert!(TimeErrors::scaled(vec![0.0; 3], 0.3).is_err());
    }
}
