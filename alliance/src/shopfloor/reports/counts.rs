//! A count's source, from the report to the finished operation.

use super::{CountSource, FinalCount, PendingCount, Tables};
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId};
use crate::command::{Event, Happening};
use crate::orders::booking::Booking;
use crate::state::State;

impl State {
    /// Where a finished operation's count comes from.
    pub fn count_source(&self, lot: &Booking, operation: u32) -> CountSource {
        let is_finished = lot.steps.get(operation as usize).is_some_and(|step| step.is_finished());
        let count = self.reports.counts.get(&(lot.id, operation)).filter(|_| is_finished);
        count.map(|count| count.source).unwrap_or_default()
    }

    /// Keeps the source of a finish that is held, which can take days.
    pub(crate) fn hold_count_source(&mut self, event: &Event, source: CountSource) {
        if let Some((booking, seq, machine)) = held_key(event)
            && source != CountSource::Unspecified
        {
            let pending = PendingCount { booking, machine: machine.clone(), seq, source };
            self.reports.pending_counts.put((booking, seq, machine), pending);
        }
    }

    pub(crate) fn held_count_source(&self, event: &Event) -> CountSource {
        let pending = held_key(event).and_then(|key| self.reports.pending_counts.get(&key));
        pending.map(|pending| pending.source).unwrap_or_default()
    }

    pub(crate) fn drop_held_count_source(&mut self, event: &Event) {
        if let Some(key) = held_key(event) {
            self.reports.pending_counts.take(&key);
        }
    }

    /// The source of the count in a finish whose reporter has `stated` this one.
    pub(crate) fn reported_count_source(&self, event: &Event, stated: CountSource) -> CountSource {
        let Happening::Finished { pieces_good, pieces_scrapped, by_hand, .. } = event.what else {
            return CountSource::Unspecified;
        };
        if !self.has(Feature::CountSources) {
            return CountSource::Unspecified;
        }

        match stated {
            // A finish without numbers stands for the whole lot.
            _ if pieces_good == 0 && pieces_scrapped == 0 => CountSource::Assumed,
            CountSource::Unspecified if by_hand => CountSource::Entered,
            stated => stated,
        }
    }

    /// Stores the source of an applied finish. An hourly slot has no count.
    pub(crate) fn record_count_source(&mut self, event: &Event, stated: CountSource) {
        let Happening::Finished { booking, operation, .. } = event.what else { return };

        let source = self.reported_count_source(event, stated);
        self.drop_held_count_source(event);

        if source == CountSource::Unspecified || self.is_slot(&booking) {
            self.reports.counts.take(&(booking, operation));
        } else {
            self.reports.counts.put((booking, operation), FinalCount { booking, operation, source });
        }
    }

    /// Gives a lot that was split off the sources of its earlier operations.
    pub(crate) fn copy_count_sources(&mut self, from: BookingId, to: BookingId) {
        for count in self.reports.counts_of(from) {
            self.reports.counts.put((to, count.operation), FinalCount { booking: to, ..count });
        }
    }
}

/// The key under which a finish's source is held; None for any other event.
fn held_key(event: &Event) -> Option<(BookingId, u64, MachineId)> {
    let Happening::Finished { booking, .. } = event.what else { return None };
    Some((booking, event.seq, event.machine.clone()))
}

impl Tables {
    fn counts_of(&self, id: BookingId) -> Vec<FinalCount> {
        let counts = self.counts.from((id, 0)).map(|(_, count)| count);
        counts.take_while(|count| count.booking == id).cloned().collect()
    }

    /// Drops the counts of a purged lot.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        for count in self.counts_of(*id) {
            self.counts.take(&(*id, count.operation));
        }

        let times = self.step_times.from((*id, 0)).take_while(|(_, times)| times.lot == *id);
        for key in times.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.step_times.take(&key);
        }

        let pending = self.pending_counts.from((*id, 0, MachineId::trusted("")));
        let keys: Vec<_> =
            pending.take_while(|(_, count)| count.booking == *id).map(|(key, _)| key.clone()).collect();
        for key in keys {
            self.pending_counts.take(&key);
        }
    }
}
