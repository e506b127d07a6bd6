//! Notice rules for new and moved work.

use crate::base::id::BookingId;
use crate::base::refusal::{Reason, Refusal};
use crate::base::window::Window;
use crate::orders::booking::Place;
use crate::schedule::line::Station;
use crate::state::State;
use millpool_messages::msg;

impl State {
    /// No new work starts on a machine before this. Until [`State::earliest_start`] it must avoid [`Station::too_soon`].
    pub fn first_start(&self, station: &Station) -> i64 {
        self.now + self.policy.lead_s.max(station.shortest_notice_s())
    }

    /// Whether optimisation must leave work in `window` where it is.
    pub fn is_frozen(&self, station: &Station, window: Window) -> bool {
        window.start < self.frozen_until(station) || station.too_soon(self.now).any(|w| w.overlaps(&window))
    }

    /// Refuses an operation that was just placed and settled, if it runs in time that is too soon.
    pub(crate) fn check_notice(&self, id: &BookingId, operation: usize) -> Result<(), Refusal> {
        let place = self.booking(id)?.steps.get(operation).and_then(|step| step.place.as_ref());
        let Some(Place { machine, start, end, .. }) = place else { return Ok(()) };
        let (station, window) = (self.station(machine)?, Window::new(*start, *end));
        self.check_others_overtime(*id, machine, window)?;
        match station.too_soon(self.now).find(|soon| soon.overlaps(&window)) {
            None => Ok(()),
            Some(soon) => Err(Refusal::new(
                Reason::PlacementConflict,
                msg!(
                    "placement-needs-notice",
                    "{machine} needs {notice_s} s of notice for work at {start}",
                    machine,
                    notice_s = station.notice_for_s(soon),
                    start = soon.start
                ),
            )),
        }
    }
}
