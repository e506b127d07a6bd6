//! What an hour of each machine is worth to the pool. Since format 20.
//!
//! The leader computes these prices from recent demand. They only rank placements, so no rule of the
//! state machine reads them. They are stored so that every node plans and shows the same.

use crate::base::declare::tables;
use crate::base::features::Feature;
use crate::base::id::MachineId;
use crate::base::refusal::{Refusal, within};
use crate::command::Reply;
use crate::state::State;
use std::sync::Arc;

/// The key of the only row.
const POOL: u8 = 0;
/// Older prices count as zero, because the demand behind them is gone.
const VALID_S: i64 = 3 * 86_400;
/// The highest price that is accepted.
const PRICE_MAX_FEN: i64 = 1_000_000;

/// The price of one machine's time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BidPrice {
    /// The machine.
    pub machine: MachineId,
    /// What one more lent hour would save.
    pub fen_per_hour: i64,
}

/// The prices of all machines that are scarce.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BidPrices {
    /// When they were computed.
    pub at: i64,
    /// Sorted by machine once they are stored.
    pub prices: Vec<BidPrice>,
}

tables! {
    /// The table as a plain value, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct BidPriceImage;
    pub(crate) struct Tables {
        /// The latest prices.
        latest: Table<u8, Arc<BidPrices>> = single(POOL),
    }
}

impl State {
    /// The prices in force, unless all are zero.
    pub fn bid_prices(&self) -> Option<&BidPrices> {
        let latest = self.bids.latest.get(&POOL)?;
        (self.now < latest.at + VALID_S).then_some(&**latest)
    }

    /// The price of an hour on a machine.
    pub fn bid_price_fen(&self, machine: &MachineId) -> i64 {
        let prices = self.bid_prices().map_or(&[][..], |latest| &latest.prices);
        prices.binary_search_by(|price| price.machine.cmp(machine)).map_or(0, |at| prices[at].fen_per_hour)
    }

    pub(crate) fn put_bid_prices(&mut self, new: &BidPrices) -> Result<Reply, Refusal> {
        self.require(Feature::BidPrices, "bid prices")?;
        for price in &new.prices {
            self.station(&price.machine)?;
            within("prices.fen_per_hour", price.fen_per_hour, 1, PRICE_MAX_FEN)?;
        }

        let mut prices = new.prices.clone();
        prices.sort_by(|a, b| a.machine.cmp(&b.machine));
        prices.dedup_by(|a, b| a.machine == b.machine);

        if prices.is_empty() {
            self.bids.latest.take(&POOL);
        } else {
            self.bids.latest.put(POOL, Arc::new(BidPrices { at: new.at.min(self.now), prices }));
        }
        Ok(Reply::Stored)
    }
}
