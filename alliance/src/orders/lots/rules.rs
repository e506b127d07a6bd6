//! Lookups of a booking's lots.

use super::*;
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::Refusal;
use crate::command::{Caller, Reply};
use crate::orders::booking::Booking;
use crate::state::State;
use std::sync::Arc;

impl State {
    /// All lots of the booking that `id` is a lot of, in order; none if it is unknown.
    pub fn lots(&self, id: &BookingId) -> Vec<Arc<Booking>> {
        match self.bookings().get(id) {
            None => Vec::new(),
            Some(lot) if !lot.is_split => vec![lot.clone()],
            Some(_) => {
                let from = self.bookings().from(id.whole()).map(|(_, lot)| lot);
                from.take_while(|lot| lot.id.whole() == id.whole()).cloned().collect()
            }
        }
    }

    /// The reply that shows a booking.
    pub(crate) fn booking_reply(&self, id: &BookingId) -> Result<Reply, Refusal> {
        let lot = self.booking(id)?;
        Ok(if lot.is_split { Reply::Lots(self.lots(id)) } else { Reply::Booking(lot.clone()) })
    }

    /// The lots of a booking that the caller may change.
    pub fn lots_for(&self, caller: &Caller, id: &BookingId) -> Result<Vec<Arc<Booking>>, Refusal> {
        self.owned(caller, id).map(|_| self.lots(id))
    }

    pub(crate) fn accept_short(&mut self, caller: &Caller, id: &BookingId) -> Result<Reply, Refusal> {
        self.require(Feature::SubLots, "accepting a short delivery")?;
        let lots = self.lots_for(caller, id)?;
        let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(id))?;
        whole.shortfall()?;
        self.put_booking(Booking { accepted_short: true, ..whole.first.clone() });
        self.booking_reply(id)
    }
}
