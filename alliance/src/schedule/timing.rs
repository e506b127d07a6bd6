//! The policy's times: trips, promises, the freeze period and the lead time.

use crate::base::features::Feature;
use crate::base::id::MachineId;
use crate::orders::order::{Objective, Order, Terms};
use crate::orders::price::{self, Trip};
use crate::schedule::line::Station;
use crate::state::State;

impl State {
    /// Whether running work follows counts and the clock, and queues slip and close up. That needs the fulfilment rules, which
    /// tell where the pieces are.
    #[cfg_attr(feature = "planted", track_caller)]
    pub(crate) fn tracks_floor(&self) -> bool {
        self.has(Feature::FloorTracking) && self.has_fulfilment_rules()
    }

    /// The trip of a part from one machine to another.
    pub fn trip(&self, from: &MachineId, to: &MachineId) -> Trip {
        let plant =
            |id: &MachineId| self.stations().get(id).and_then(|s| self.plants().get(&s.machine.plant));
        match (plant(from), plant(to)) {
            (Some(a), Some(b)) => price::trip(&self.policy.transport, a, b),
            _ => Trip::default(),
        }
    }

    /// What would be promised for work that completes at `completes_at`: the fastest option promises its
    /// own completion with the policy's slack; others the due date where that is later. Never after the
    /// deadline or the terms, and never before a plant's stated lead time.
    pub fn promise_by(&self, order: &Order, terms: &Terms, completes_at: i64) -> i64 {
        let soon = completes_at + self.policy.promise_slack_s;
        let by = match terms.objective {
            Objective::Fastest => soon,
            _ => soon.max(order.due),
        };
        let by = [order.deadline, terms.promised_by].into_iter().flatten().fold(by, i64::min);

        self.ask_earliest_promise(order).map_or(by, |earliest| by.max(earliest))
    }

    /// A machine's frozen stretch ends here: what starts sooner is not moved by optimisation. See [`State::is_frozen`].
    pub fn frozen_until(&self, station: &Station) -> i64 {
        self.now + self.policy.freeze_s.max(station.shortest_notice_s())
    }

    /// From here on new work may use all of a machine's time. See [`State::first_start`] for the time before.
    pub fn earliest_start(&self, station: &Station) -> i64 {
        (self.now + self.policy.lead_s).max(station.notice_ends(self.now))
    }
}
