//! The scenes that the tests of this crate play in: builders of small alliances, and the harness that
//! applies random sequences of entries and holds each against what was promised.

#![allow(dead_code, reason = "no test uses all of it")]

pub use millpool_alliance::sample as build;
pub mod harness;

use millpool_alliance::fulfilment::{Act, Action};
use millpool_alliance::state::Image;
use millpool_alliance::{BookingId, Command, Format, State};

/// The same state in another format, which may be an older one.
pub fn in_format(state: &State, format: Format) -> State {
    State::from_image(Image { format, ..state.image() })
}

/// The buyer `bo` accepts the parts of a booking that has one lot.
pub fn accept_parts(alliance: &mut build::Alliance, id: BookingId) {
    let subject = alliance.state.traveller(id).unwrap().lots[0].id;
    alliance.ok(build::buyer("bo"), Command::act(Act::new(id, Action::AcceptParts, subject)));
}
