//! Bid prices.

use super::Mapped;
use millpool_alliance::Refusal;
use millpool_alliance::learning::bid_prices::{BidPrice, BidPriceImage, BidPrices};
use millpool_proto::state::v1 as pb;

structs! {
    BidPrice => pb::BidPrice { machine, fen_per_hour }
    BidPrices => pb::BidPrices { at, prices }
    BidPriceImage => pb::BidPriceImage { latest }
}
