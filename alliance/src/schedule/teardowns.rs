//! Teardowns: blocked time and offers' exceptions, for which a plant takes the fixture off its machine.
//!
//! Under the policy's `own_work_breaks_setup`, no work is planned across them. Running work cannot avoid them, and is expected to
//! repeat its setup. Nights, breaks, holidays and outages keep the setup.

use crate::base::id::MachineId;
use crate::base::window::{LATEST, STAYS_S, Window, Windows, ceil_tick, floor_tick};
use crate::capacity::offer::Offer;
use crate::schedule::line::{Occupation, Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use std::sync::Arc;

impl State {
    pub(crate) fn own_work_breaks_setup(&self) -> bool {
        self.policy.fulfilment.as_ref().is_some_and(|rules| rules.own_work_breaks_setup)
    }

    /// A machine's teardowns once its `offers` lend `lent`. A lot that was planned across a teardown before the rule applied keeps
    /// its place, so that time is left out.
    pub(crate) fn derive_teardowns(
        &self,
        machine: &MachineId,
        offers: &[Arc<Offer>],
        lent: &Windows,
    ) -> Windows {
        let Some(station) = self.stations().get(machine).filter(|_| self.own_work_breaks_setup()) else {
            return Windows::default();
        };
        let (since, now) = (self.line_from(machine), floor_tick(self.now));
        let stated = offers
            .iter()
            .flat_map(|offer| &offer.except)
            .chain(station.blocks.iter().map(|block| &block.window));
        let widened = stated
            .filter(|w| w.end > since)
            .map(|w| Window::new(floor_tick(w.start), ceil_tick(w.end).min(LATEST)));
        let blocked =
            Windows::union(widened).without(lent.iter().copied().chain(station.open.between(since, now)));
        let is_exempt = |teardown: &Window| {
            !station.spans_teardown(*teardown)
                && station.open.between(teardown.start, teardown.end).next().is_none()
                && station.line.iter().any(|o| o.phase == Phase::Planned && o.window().overlaps(teardown))
        };
        Windows::union(blocked.iter().copied().filter(|teardown| !is_exempt(teardown)))
    }

    /// Applies the rule to every machine after the policy has turned it on or off. No work moves.
    pub(crate) fn recompute_teardowns(&mut self) {
        for station in self.stations().values().cloned().collect::<Vec<_>>() {
            let lends = |offer: &&Arc<Offer>| {
                offer.machine == *station.id() && !offer.withdrawn && self.overtime_terms(&offer.id).is_none()
            };
            let offers: Vec<Arc<Offer>> = self.offers().values().filter(lends).cloned().collect();
            let teardowns = self.derive_teardowns(station.id(), &offers, &station.open);
            if teardowns != *station.teardowns() {
                self.edit_station(station.id(), |station| station.set_teardowns(teardowns));
            }
        }
    }

    /// The end of running work that would end at `end` if it kept its setup from `from` on.
    pub(crate) fn with_repeated_setups(
        &self,
        station: &Station,
        setup_s: i64,
        from: i64,
        mut end: i64,
    ) -> i64 {
        let mut resumes = from;
        for teardown in
            station.teardowns().ending_after(from).iter().filter(|teardown| teardown.start >= from)
        {
            // The last minutes of a lot are finished first.
            if setup_s == 0 || end <= teardown.end.max(teardown.start + STAYS_S) {
                break;
            }
            // Teardowns with no lent time in between cost one setup.
            if teardown.start >= resumes {
                resumes = station.open.opens_after(teardown.end).unwrap_or(teardown.end);
                end = ceil_tick(station.open.go_on(end, setup_s));
            }
        }
        end
    }

    /// The setup that an occupation repeats after a teardown, seconds.
    pub(crate) fn repeated_setup_s(&self, o: &Occupation) -> i64 {
        let operation =
            o.operation().and_then(|(id, k)| self.bookings().get(&id)?.order.route.get(k as usize));
        operation.filter(|_| o.splittable).map_or(0, |operation| operation.setup_s)
    }

    /// Moves the end of a running lot whose remaining time has gained or lost a teardown, or has lost overtime.
    pub(crate) fn retime_running(&mut self, cause: &Cause) {
        let stations = cause.before.stations().get(&cause.machine).zip(self.stations().get(&cause.machine));
        let [old_calls, calls] = [cause.before, &*self].map(|state| {
            Windows::union(state.overtime_calls(&cause.machine, self.now).iter().map(|call| call.window))
        });
        let Some((was, station)) =
            stations.filter(|(was, station)| was.teardowns() != station.teardowns() || old_calls != calls)
        else {
            return;
        };
        let Some(o) =
            station.line.iter().rfind(|o| o.phase == Phase::Running && o.splittable && o.end > self.now)
        else {
            return;
        };
        let Some((id, k)) = o.operation() else { return };
        let Some(place) = self.last_in_hand(&id, k) else { return };
        let (now, setup_s) = (floor_tick(self.now), self.repeated_setup_s(o));
        if was.teardowns().between(now, o.end).eq(station.teardowns().between(now, o.end))
            && old_calls.between(now, o.end).eq(calls.between(now, o.end))
        {
            return;
        }
        let mut resumptions: Vec<i64> =
            (was.teardowns().iter().filter(|teardown| teardown.start >= now && teardown.end < o.end))
                .map(|teardown| was.open.opens_after(teardown.end).unwrap_or(teardown.end))
                .collect();
        resumptions.dedup();
        let left_s = (was.open.work_between(now, o.end) - setup_s * resumptions.len() as i64).max(1);
        let end =
            self.with_repeated_setups(station, setup_s, now, ceil_tick(station.open.go_on(now, left_s)));
        self.ends_at(&id, k, place, end, cause);
    }
}
