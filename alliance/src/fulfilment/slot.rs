//! Machine time by the hour. A slot is a booking of one operation that no plan moves, and that ends by the clock.

use crate::base::declare::tables;
use crate::base::id::{BookingId, MachineId};
use crate::base::window::Window;
use crate::orders::details::Details;
use crate::orders::price::Price;
use std::sync::Arc;

/// Slots start at multiples of this, and last multiples of it, seconds.
pub(super) const SLOT_STEP_S: i64 = 1800;
/// Longest slot, seconds.
pub(super) const SLOT_MAX_S: i64 = 86_400;

/// A plant's choice to let a machine by the hour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HourlyMachine {
    /// The machine.
    pub machine: MachineId,
    /// False opts it out.
    pub enabled: bool,
    /// Buyers may open a remote session.
    pub allows_remote: bool,
    /// What buyers should know.
    pub note: String,
}

/// The slot to book.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlotRequest {
    /// The machine.
    pub machine: MachineId,
    /// The start.
    pub start: i64,
    /// The length.
    pub length_s: i64,
    /// The buyer's reference.
    pub reference: String,
    /// What the buyer will cut; may be empty.
    pub material: String,
    /// Contact, note and files.
    pub details: Option<Arc<Details>>,
    /// The most that it may cost, with any fee for `replaces`; 0 accepts any price, but no fee.
    pub price_max_fen: i64,
    /// A slot to cancel in the same step.
    pub replaces: Option<BookingId>,
}

/// A search for free slots. Empty fields take the API's defaults.
#[derive(Clone, Debug, Default)]
pub struct SlotSearch {
    /// A class of the catalogue.
    pub class_name: String,
    /// The length.
    pub length_s: i64,
    /// The earliest start.
    pub from: i64,
    /// Slots start before this.
    pub until: i64,
    /// What the buyer will cut.
    pub material: String,
    /// The slot to find alternatives to.
    pub replaces: Option<BookingId>,
}

/// The result of a search.
#[derive(Clone, Debug)]
pub struct SlotCalendar {
    /// The length of its slots.
    pub length_s: i64,
    /// The fee for the slot that would be replaced.
    pub cancellation_fee_fen: i64,
    /// Cheapest first.
    pub machines: Vec<FreeSlots>,
}

/// One machine's free slots.
#[derive(Clone, Debug)]
pub struct FreeSlots {
    /// The machine.
    pub hourly: Arc<HourlyMachine>,
    /// The price of each.
    pub price: Price,
    /// Their starts.
    pub starts: Vec<i64>,
}

/// More time for a slot. Since format 18.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtendSlot {
    /// The slot.
    pub booking: BookingId,
    /// The time to add.
    pub extra_s: i64,
    /// The most that it may add to the price; 0 for any.
    pub price_max_fen: i64,
}

/// A slot whose time has begun, and whose charge follows reports of other work. Since format 18.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WatchedSlot {
    /// The slot.
    pub booking: BookingId,
    /// Its machine.
    pub machine: MachineId,
    /// The buyer's time.
    pub window: Window,
    /// Once it has ended: its chargeable changeover without other work.
    pub setup_s: i64,
    /// Once it has ended: its chargeable time without other work.
    pub run_s: i64,
    /// The other work.
    pub occupants: Vec<SlotOccupant>,
}

/// Other work on a slot's machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlotOccupant {
    /// The operation of a booking or an own order.
    pub work: String,
    /// Its time. It ends at `LATEST` while the work is in progress.
    pub window: Window,
}

tables! {
    /// Watched slots as a plain list, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct SlotImage;
    pub(crate) struct Tables {
        /// By machine. Those without a bill are dropped when the machine's next slot begins.
        watched: Table<(MachineId, BookingId), Arc<WatchedSlot>> = key(|row| (row.machine.clone(), row.booking)),
    }
}

impl SlotRequest {
    /// A request with nothing optional.
    pub fn new(machine: MachineId, start: i64, length_s: i64) -> Self {
        let (reference, material) = Default::default();
        SlotRequest {
            machine,
            start,
            length_s,
            reference,
            material,
            details: None,
            price_max_fen: 0,
            replaces: None,
        }
    }
}
