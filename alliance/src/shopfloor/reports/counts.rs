//! A count's source, from the report to the finished operation.

use super::{CountSource, CountedReport, FinalCount, PendingCount, Tables};
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::base::refusal::Refusal;
use crate::command::{Event, Happening, Reply};
use crate::orders::booking::Booking;
use crate::state::State;

impl State {
    /// Where a finished operation's count comes from.
    #[doc(hidden)]
    pub fn count_source(&self, lot: &Booking, operation: u32) -> CountSource {
        let is_finished = lot.steps.get(operation as usize).is_some_and(|step| step.is_finished());
        let count = self.reports.counts.get(&(lot.id, operation)).filter(|_| is_finished);
        count.map(|count| count.source).unwrap_or_default()
    }

    pub(crate) fn report_counted(&mut self, report: &CountedReport) -> Result<Reply, Refusal> {
        self.require(Feature::CountSources, "count_source")?;
        self.report(&report.plant, &report.outbox, &report.events, &report.sources)
    }

    /// Passes an agent's event on, and keeps the source of its count until it is applied.
    pub(in crate::shopfloor) fn take_counted_event(
        &mut self,
        plant: &PlantId,
        event: &Event,
        source: CountSource,
        later: &[Event],
    ) -> Result<(), Refusal> {
        let is_stated = source != CountSource::Unspecified
            && self.stations().get(&event.machine).is_some_and(|station| station.machine.plant == *plant);
        let (Happening::Finished { booking, .. }, true) = (&event.what, is_stated) else {
            return self.on_agent_report(plant, event, later);
        };

        let key = (*booking, event.seq, event.machine.clone());
        let pending =
            PendingCount { booking: *booking, machine: event.machine.clone(), seq: event.seq, source };
        self.reports.pending_counts.put(key.clone(), pending);

        let outcome = self.on_agent_report(plant, event, later);
        let may_be_held = outcome.is_ok() && !event.what.is_of_own_order() && !self.is_slot(booking);
        if !may_be_held {
            self.reports.pending_counts.take(&key);
        }
        outcome
    }

    /// The source of the count in a finish that is being applied.
    pub(crate) fn reported_count_source(&self, event: &Event, is_manual: bool) -> CountSource {
        let Happening::Finished { booking, pieces_good, pieces_scrapped, by_hand, .. } = event.what else {
            return CountSource::Unspecified;
        };
        if !self.has(Feature::CountSources) {
            return CountSource::Unspecified;
        }

        match self.reports.pending_counts.get(&(booking, event.seq, event.machine.clone())) {
            // A finish without numbers stands for the whole lot.
            _ if pieces_good == 0 && pieces_scrapped == 0 => CountSource::Assumed,
            Some(pending) => pending.source,
            None if by_hand || is_manual => CountSource::Entered,
            None => CountSource::Unspecified,
        }
    }

    /// Stores the source of an applied finish. An hourly slot has no count.
    pub(in crate::shopfloor) fn record_count_source(&mut self, event: &Event) {
        let Happening::Finished { booking, operation, .. } = event.what else { return };

        let source = self.reported_count_source(event, false);
        self.reports.pending_counts.take(&(booking, event.seq, event.machine.clone()));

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
