//! Scales indications by the alliance's confirmed prices.
//!
//! Any buyer can work out the factor. So that it reveals no price, each factor comes from a batch of parts that no other
//! factor has used, every company in the batch counts once, and the result is rounded to a coarse step.

use super::{ALLIANCE, ConfirmedPrice, Estimate, IndicatedPart, PriceFactor};
use crate::learning::series::{ONE, midmean};
use crate::state::State;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The smallest batch.
pub const BATCH_MIN: PriceBatch = PriceBatch { prices: 20, members: 4, buyers: 4 };
/// The possible factors, about 25 % apart.
const FACTORS_PERMILLE: [i64; 15] =
    [200, 250, 320, 400, 500, 630, 800, 1000, 1250, 1600, 2000, 2500, 3200, 4000, 5000];

/// A number of confirmed prices, and of the companies behind them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PriceBatch {
    /// Prices of different parts.
    pub prices: usize,
    /// Members that stated them.
    pub members: usize,
    /// Buyers that booked them.
    pub buyers: usize,
}

impl State {
    /// The factor on the formula's prices; None before the first batch.
    pub fn price_factor_permille(&self) -> Option<i64> {
        self.indications.factor.get(&ALLIANCE).map(|factor| factor.permille)
    }

    /// The estimated price of a lot's setup and machining in this alliance.
    pub fn indicated_fen(&self, estimate: &Estimate, quantity: i64) -> i64 {
        estimate.work_fen(quantity) * self.price_factor_permille().unwrap_or(ONE) / ONE
    }

    /// The prices that wait for the next factor.
    pub fn price_batch(&self) -> PriceBatch {
        PriceBatch {
            prices: self.uncounted_parts().count(),
            members: self.price_ratios_by(|price| price.member.as_str()).len(),
            buyers: self.price_ratios_by(|price| price.buyer.as_str()).len(),
        }
    }

    /// Replaces the factor if the batch is complete.
    pub(super) fn calibrate_prices(&mut self) {
        let PriceBatch { prices, members, buyers } = self.price_batch();
        if prices < BATCH_MIN.prices || members < BATCH_MIN.members || buyers < BATCH_MIN.buyers {
            return;
        }

        let of_members = midmean(self.price_ratios_by(|price| price.member.as_str()).into_iter());
        let of_buyers = midmean(self.price_ratios_by(|price| price.buyer.as_str()).into_iter());
        let mean = of_members.midpoint(of_buyers);
        let permille = FACTORS_PERMILLE.into_iter().min_by_key(|step| step.abs_diff(mean)).unwrap_or(ONE);
        self.indications.factor.put(ALLIANCE, PriceFactor { permille });

        let counted: Vec<IndicatedPart> = self.uncounted_parts().cloned().collect();
        for part in counted {
            self.indications.parts.put(part.key, Arc::new(IndicatedPart { is_counted: true, ..part }));
        }
    }

    pub(super) fn uncounted_parts(&self) -> impl Iterator<Item = &IndicatedPart> {
        self.indicated_parts().filter(|part| !part.is_counted && part.answer.is_some())
    }

    /// Each company's typical price in the batch, in thousandths of the formula's.
    fn price_ratios_by(&self, company: fn(&ConfirmedPrice) -> &str) -> Vec<i64> {
        let mut ratios: BTreeMap<&str, Vec<i64>> = BTreeMap::new();
        for price in self.uncounted_parts().flat_map(|part| &part.answer) {
            let ratio = price.fen.saturating_mul(ONE) / price.formula_fen.max(1);
            ratios.entry(company(price)).or_default().push(ratio.min(10 * ONE));
        }
        ratios.into_values().map(|own| midmean(own.into_iter())).collect()
    }
}
