//! The steps of applying an entry.

use crate::scenes::build::*;
use millpool_alliance::booking::Status;
use millpool_alliance::internals;
use millpool_alliance::registry::MachineClass;
use millpool_alliance::state::State;

#[test]
fn what_a_booking_was_before_an_entry_is_what_it_was_after_time_had_passed() {
    let mut alliance = Alliance::mills(&["m1"]);
    let order = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let held = alliance.hold(order, &[("m1", MONDAY + 8 * HOUR)], HOUR);
    let state = &mut alliance.state;
    internals::enter(state, state.revision() + 1, state.now() + 2 * HOUR);
    let was = |state: &State| internals::status_before_entry(state, &held);
    assert_eq!(was(state), Some(Status::Expired), "its expiry is not what the entry is about");
    internals::release(state, &held, Status::Cancelled);
    assert_eq!(was(state), Some(Status::Expired));
    assert_eq!(state.bookings().get(&held).map(|booking| booking.status), Some(Status::Cancelled));
}
