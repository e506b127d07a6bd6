//! Price indications for parts that are cut from solid. Since format 19.
//!
//! - `formula` estimates a time and a price from a blank.
//! - `record` keeps each part's estimate with the plant's answer and the measured time.
//! - `calibration` scales prices by those answers, and `short_times` finds typed times that a plant must review.

mod calibration;
mod formula;
mod record;
mod short_times;

pub use calibration::{BATCH_MIN, PriceBatch};
pub use formula::{Blank, Estimate, NoIndication};
pub use short_times::ShortTimes;

use crate::base::declare::tables;
use crate::base::id::{BookingId, MemberId, PlantId, PrincipalId};
use std::sync::Arc;

/// The key of the factor's row.
const ALLIANCE: u8 = 0;

/// A part's estimate, and what became of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IndicatedPart {
    /// The checksum of its buyer, model, number, material and blank.
    pub key: u64,
    /// The estimated run time of one piece.
    pub estimated_ms: i64,
    /// The last answer that was booked.
    pub answer: Option<ConfirmedPrice>,
    /// The last lot that was measured.
    pub measured: Option<MeasuredLot>,
    /// One of its prices has been used for a factor.
    pub is_counted: bool,
    /// When it last changed.
    pub updated_at: i64,
}

/// A plant's answer that was booked. Amounts are for the whole order's setup and machining.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfirmedPrice {
    /// The booking.
    pub booking: BookingId,
    /// Who booked it.
    pub buyer: PrincipalId,
    /// Who answered.
    pub member: MemberId,
    /// The formula's price.
    pub formula_fen: i64,
    /// The same with the factor of that day.
    pub indicated_fen: i64,
    /// The plant's price.
    pub fen: i64,
    /// The plant's run time of one piece.
    pub piece_ms: i64,
}

/// A lot whose operations were all measured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MeasuredLot {
    /// The lot.
    pub lot: BookingId,
    /// The plant of its first operation.
    pub plant: PlantId,
    /// The run time of one piece.
    pub piece_ms: i64,
}

/// The alliance's prices over the formula's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PriceFactor {
    /// In thousandths.
    pub permille: i64,
}

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct IndicationImage;
    pub(crate) struct Tables {
        /// The parts with an answer or a measured time.
        parts: Table<u64, Arc<IndicatedPart>> = key(|row| row.key),
        /// The factor, once there is one.
        factor: Table<u8, PriceFactor> = single(ALLIANCE),
    }
}
