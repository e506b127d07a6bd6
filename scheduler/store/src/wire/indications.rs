//! Price indications.

use super::Mapped;
use millpool_alliance::Refusal;
use millpool_alliance::learning::indication::{
    ConfirmedPrice, IndicatedPart, IndicationImage, MeasuredLot, PriceFactor,
};
use millpool_proto::state::v1 as pb;

structs! {
    IndicatedPart => pb::IndicatedPart { key, estimated_ms, answer, measured, is_counted, updated_at }
    ConfirmedPrice => pb::ConfirmedPrice { booking, buyer, member, formula_fen, indicated_fen, fen, piece_ms }
    MeasuredLot => pb::MeasuredLot { lot, plant, piece_ms }
    PriceFactor => pb::PriceFactor { permille }
    IndicationImage => pb::IndicationImage { parts, factor }
}
