//! Extended and occupied slots.

use super::Mapped;
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::slot::{ExtendSlot, SlotImage, SlotOccupant, WatchedSlot};
use millpool_proto::state::v1 as pb;

structs! {
    ExtendSlot => pb::ExtendSlot { booking: booking_id, extra_s, price_max_fen }
    WatchedSlot => pb::EndedSlot { booking: booking_id, machine: machine_id, window, setup_s, run_s, occupants }
    SlotOccupant => pb::SlotOccupant { work, window }
    SlotImage => pb::SlotImage { watched: ended }
}
