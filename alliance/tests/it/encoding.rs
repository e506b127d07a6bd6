//! Pinned values. If one changes, nodes of two releases disagree: restore the encoding instead of updating the value.
//!
//! The scheduler's fixtures pin whole states of every released format.

use millpool_alliance::command::RefusedEvent;
use millpool_alliance::command::Reply;
use millpool_alliance::encoding::*;
use millpool_alliance::id::{BookingId, MachineId, SessionId};
use millpool_alliance::internals::bytes_of;
use millpool_alliance::program::Sha256;
use millpool_alliance::registry::Policy;
use millpool_alliance::state::State;
use millpool_messages::Message;
use std::collections::BTreeSet;

fn measured(value: &impl Encode) -> (u64, usize) {
    (checksum(value), bytes_of(value))
}

#[test]
fn values_keep_their_hashes_and_sizes() {
    assert_eq!(measured(&(-1_i64, 7_u32, true)), (0x187bc74501d239d4, 40));
    assert_eq!(measured(&"6061-T6 铝合金"), (0x23e8537fb534ae6e, 48));
    assert_eq!(measured(&(Some(0_i64), None::<i64>)), (0x7d1e30661cd0e992, 24));
    assert_eq!(measured(&BTreeSet::from([1_u32, 5])), (0x44eb446eb36b8168, 24));
    assert_eq!(measured(&b"a request's body".to_vec()), (0x9789c43080fdcf16, 24));
    assert_eq!(measured(&Sha256([7; 32])), (0x29ea809ee1244b9f, 40));
    assert_eq!(measured(&(MachineId::trusted("mill-1"), BookingId::numbered(12))), (0x34e0599560fc0889, 40));
    assert_eq!(
        measured(&Reply::Applied(
            9,
            vec![RefusedEvent { seq: 3, reason: Message::verbatim("unknown booking") }]
        )),
        (0x59b5eae7399438f7, 72)
    );
    assert_eq!(measured(&Reply::Remote(SessionId::numbered(2), 4)), (0x1f70f88f9ba5ceb6, 24));
    assert_eq!(measured(&Policy::default()), (0xd0e686741fcc429c, 496));
    assert_eq!(
        measured(&Policy { history_keep_s: 60, shift_s: 7200, ..Policy::default() }),
        (0xde17a4abbf53735a, 520)
    );
}

#[test]
fn the_empty_state_keeps_its_hash() {
    assert_eq!(State::default().hash(), 0x5b936337202bdd5b);
}
