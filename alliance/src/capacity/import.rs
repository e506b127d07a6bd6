//! Importing a plant's machine list: every row is stored as by `PutMachine`, and lent by one standing offer.

use crate::base::id::PlantId;
use crate::base::refusal::Refusal;
use crate::capacity::offer::Shift;
use crate::capacity::registry::Machine;
use crate::capacity::zone::ZoneOffsets;

/// Most rows of an import.
pub const IMPORT_ROWS_MAX: usize = 1000;
/// The id of the standing offer that an import gives each machine.
pub const IMPORTED_OFFER: &str = "imported";

/// A machine list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Import {
    /// The plant.
    pub plant: PlantId,
    /// The rows.
    pub rows: Vec<Row>,
    /// The plant's time zone.
    pub zone: ZoneOffsets,
    /// Go ahead even if changed shifts displace work.
    pub accept_disturbance: bool,
}

/// One row of a machine list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The machine; its plant is ignored.
    pub machine: Machine,
    /// The shifts of its standing offer: empty for the plant's shifts, None to leave its offers as they are.
    pub shifts: Option<Vec<Shift>>,
    /// Notice of that offer, seconds.
    pub notice_s: i64,
}

/// What an import did to one row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Imported {
    /// The machine is new.
    Created,
    /// The machine or its offer changed.
    Updated,
    /// Both were already as the row says.
    Unchanged,
}

/// The refusal of each row, in order; None for a row that is accepted.
pub type RowRefusals = Vec<Option<Refusal>>;
