//! Lead times, which plants state in calendar days.

use crate::base::id::PlantId;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;

/// A plant's lead time for its part of a booked route.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LeadTime {
    pub(crate) days: u32,
    /// When it ends if the pieces arrive as was expected at the booking.
    pub(crate) ends_at: i64,
}

impl State {
    /// The plant's closing time, `days` after the working day on which it can first act on what it
    /// gets at `from`. Counting whole days keeps a quoted date valid until the next closing time.
    #[doc(hidden)]
    pub fn closing_time_after(&self, plant: &PlantId, from: i64, days: u32) -> i64 {
        let offset_s = i64::from(self.policy.commercial.offset_s());
        let first_second = self.working_after(Some(plant), from, 1) - 1;
        let last_day = (first_second + offset_s).div_euclid(DAY_S) + i64::from(days);

        last_day * DAY_S - offset_s + i64::from(self.fulfilment_rules().workday_end_s)
    }
}
