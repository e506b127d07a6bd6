//! Placements and moves, and the log entry for sub-lots, rush orders, amendments and remakes.

use super::Mapped;
use super::convert::{or_default, present, unsigned};
use super::order::booked;
use millpool_alliance::arrange::{Change, Layout, Lot};
use millpool_alliance::{MachineId, Move, Refusal};
use millpool_proto::state::v1::{self as pb, arrange::Change as Wire};

structs! {
    (machine: MachineId, start: i64) => pb::Seat { machine: machine_id, start: start_s }
    Move => pb::Move { machine & start: seat as seat, booking: booking_id, operation }
    Lot => pb::Lot { quantity as unsigned, placement }
    Layout => pb::Arrange { lots, moves, base_revision; change }
}

oneof! {
    mod change, "arrange.change", Change => Wire {
        Book => pb::Book { buyer, order as booked("order"), terms as or_default, hold_s as unsigned; placement },
        Amend => pb::Amend {
            booking: booking_id, order as booked("order"), terms as or_default, keeps_lots, fee_max_fen,
        },
        Remake => pb::BookingRef { booking: booking_id },
    }
}

map! {
    mod arrangement, Change, Layout => pb::Arrange,
    |change, layout| pb::Arrange { change: change::wire(change), ..layout.wire() },
    |mut wire| Ok((change::read(wire.change.take())?, Layout::read(wire)?))
}
map! {
    mod seat, MachineId, i64 => Option<pb::Seat>,
    |machine, start| present::wire(&(machine.clone(), *start)),
    |wire| present::read(wire, "move.seat")
}
