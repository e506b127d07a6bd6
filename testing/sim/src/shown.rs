//! Bookings as clients must have been shown them, made from their lots.

use millpool_alliance::lots::Whole;
use millpool_alliance::{Booking, State};
use millpool_proto::v1;
use millpool_scheduler::wire;
use std::sync::Arc;

/// The bookings of these lots, which are sorted by id.
pub fn all_shown<'a>(state: &State, lots: impl Iterator<Item = &'a Arc<Booking>>) -> Vec<v1::Booking> {
    let lots: Vec<Arc<Booking>> = lots.cloned().collect();
    let bookings = lots.chunk_by(|a, b| a.id.whole() == b.id.whole()).filter_map(Whole::of);
    bookings.map(|whole| wire::booking::whole(state, whole)).collect()
}

/// Whether a booking was shown as its lots were.
pub fn is_as_it_was(shown: &v1::Booking, lots: &[Arc<Booking>], state: &State) -> Result<(), String> {
    let was = all_shown(state, lots.iter());
    match std::slice::from_ref(shown) == was {
        true => Ok(()),
        false => Err(format!("it was {was:?} at that revision, not {shown:?}")),
    }
}
