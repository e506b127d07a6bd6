//! Other work in a slot's time. By the plant's own reports the machine was then not available, so that time is not charged.
//!
//! Work occupies a machine from its reported start until its reported finish, the start of other work, or the slot's handover.
//! A slot's charge follows such reports for as long as its bill can be corrected.

use super::*;
use crate::base::window::{Window, Windows};
use crate::fulfilment::slot::{SlotOccupant, WatchedSlot};
use crate::ledger::{Source, Usage};
use crate::schedule::slots::handover;
use crate::shopfloor::progress::OVERRUN_GRACE_S;

/// Most occupants that one slot remembers.
const OCCUPANTS_MAX: usize = 256;

fn work_name(id: BookingId, operation: u32) -> String {
    format!("{id}/{operation}")
}

impl WatchedSlot {
    /// The part of the buyer's time that other work took. Reports are exact to a minute, so less than that is none.
    fn occupied_s(&self) -> i64 {
        let taken = Windows::union(self.occupants.iter().map(|it| it.window).filter(|it| it.length() > 0));
        let seconds: i64 = taken.between(self.window.start, self.window.end).map(|it| it.length()).sum();
        if seconds > OVERRUN_GRACE_S { seconds.min(self.run_s) } else { 0 }
    }

    fn add_occupant(&mut self, work: String, window: Window) {
        if self.occupants.len() < OCCUPANTS_MAX {
            self.occupants.push(SlotOccupant { work, window });
        }
    }

    /// Ends all work that was in progress at `at`.
    fn end_occupants(&mut self, at: i64) {
        for it in self.occupants.iter_mut().filter(|it| it.window.end == LATEST && it.window.start <= at) {
            it.window.end = at;
        }
    }

    /// Records work that has started, or with an end, work that has finished.
    fn note_work(&mut self, work: &str, start: i64, end: Option<i64>) {
        let known = self.occupants.iter_mut().rfind(|it| it.work == work);
        if let Some((known, end)) = known.zip(end) {
            known.window.end = known.window.end.min(end);
            return;
        }
        let window = Window::new(start, end.unwrap_or(LATEST));
        if start < self.window.end {
            self.end_occupants(start);
        }
        if window.overlaps(&self.window) {
            self.add_occupant(work.to_owned(), window);
        }
    }
}

impl State {
    fn watches_slots(&self) -> bool {
        self.has(Feature::SlotOccupants) && self.has_fulfilment_rules()
    }

    fn watched_on<'a>(&'a self, machine: &'a MachineId) -> impl Iterator<Item = &'a Arc<WatchedSlot>> {
        let rows = self.slots.watched.from((machine.clone(), BookingId::numbered(0))).map(|(_, row)| row);
        rows.take_while(move |row| row.machine == *machine)
    }

    /// What is known of a slot, at its present time.
    fn watched_slot(&self, lot: &Booking) -> Option<WatchedSlot> {
        let place = lot.steps[0].place.as_ref()?;
        let (booking, machine) = (lot.id, place.machine.clone());
        let known = self.slots.watched.get(&(machine.clone(), booking));
        Some(WatchedSlot {
            booking,
            machine,
            window: Window::new(handover(place).min(place.end), place.end),
            setup_s: 0,
            run_s: 0,
            occupants: known.map(|row| row.occupants.clone()).unwrap_or_default(),
        })
    }

    fn put_watched(&mut self, slot: WatchedSlot) {
        self.slots.watched.put((slot.machine.clone(), slot.booking), Arc::new(slot));
    }

    /// Records the work that is on the machine of a slot which has not started, and is about to start or end. It occupies the
    /// machine `until` then.
    pub(super) fn watch_slot(&mut self, lot: &Booking, until: i64) {
        let Some(mut slot) = self.watched_slot(lot).filter(|_| self.watches_slots()) else { return };
        let pool = self
            .running_on(&slot.machine)
            .filter(|(id, _)| !self.is_slot(id))
            .filter_map(|(id, k)| Some((*id, *k, self.last_in_hand(id, *k)?.start)));
        let running: Vec<_> = pool.chain(self.ask_own_step_running(&slot.machine)).collect();
        slot.occupants.retain(|it| it.window.end != LATEST);
        for (id, operation, start) in running {
            slot.add_occupant(work_name(id, operation), Window::new(start, until));
        }
        let is_final = |row: &&Arc<WatchedSlot>| self.work(row.booking, 0).is_none();
        for booking in
            self.watched_on(&slot.machine).filter(is_final).map(|row| row.booking).collect::<Vec<_>>()
        {
            self.slots.watched.take(&(slot.machine.clone(), booking));
        }
        self.put_watched(slot);
    }

    /// Takes other work out of the usage of a slot that has just ended.
    pub(super) fn meter_occupants(&mut self, id: BookingId) {
        let slot = self.bookings().get(&id).and_then(|lot| self.watched_slot(lot));
        let usage = self.work(id, 0).and_then(|work| work.usage).filter(|_| self.watches_slots());
        if let Some((slot, Usage { setup_s, run_s, .. })) = slot.zip(usage) {
            self.charge_watched(WatchedSlot { setup_s, run_s, ..slot });
        }
    }

    /// Stores a slot, and has it charged again if it has ended and its usage differs. A person's correction stands.
    fn charge_watched(&mut self, slot: WatchedSlot) {
        let (id, run_s) = (slot.booking, slot.run_s - slot.occupied_s());
        let setup_s = if run_s > 0 { slot.setup_s } else { 0 };
        self.put_watched(slot);
        let old = self.work(id, 0).and_then(|work| work.usage);
        let Some(old) = old.filter(|old| old.source != Source::Corrected && old.run_s != run_s) else {
            return;
        };
        let Some(lot) = self.bookings().get(&id).filter(|lot| lot.status == Status::Completed) else {
            return;
        };
        self.put_booking(Booking::clone(lot));
        let usage = Usage { setup_s, run_s, excluded_s: old.excluded_s + old.run_s - run_s, ..old };
        self.edit_work(id, 0, |work| (work.usage, work.machining.full_fen) = (Some(usage), None));
    }

    /// Follows a report on pool work that was applied to the plan.
    pub(super) fn note_pool_occupant(&mut self, before: &State, event: &Event) {
        let (Happening::Started { booking, operation }
        | Happening::Paused { booking, operation, .. }
        | Happening::Finished { booking, operation, .. }
        | Happening::Scrapped { booking, operation, .. }) = event.what
        else {
            return;
        };
        let progress = |state: &State| {
            Some(state.bookings().get(&booking)?.steps.get(operation as usize)?.progress.clone())
        };
        let (start, end) = match (progress(before), progress(self)) {
            (Some(Progress::Planned), Some(Progress::Running { started_at, .. })) => (started_at, None),
            // Without a reported start, only the reported duration says when the machine was busy.
            (Some(Progress::Planned), Some(Progress::Finished { finished_at, measured_s, .. })) => {
                (finished_at - measured_s, Some(finished_at))
            }
            (Some(Progress::Running { .. }), Some(Progress::Finished { finished_at, .. })) => {
                (finished_at, Some(finished_at))
            }
            (Some(Progress::Running { started_at, .. }), Some(Progress::Planned)) => {
                let at = self.plausible(event.at, started_at);
                (at, Some(at))
            }
            (Some(Progress::Running { started_at, .. }), Some(Progress::Running { .. })) => {
                let at = self.plausible(event.at, started_at);
                match event.what {
                    Happening::Started { .. } => (at, None),
                    Happening::Paused { .. } => (at, Some(at)),
                    _ => return,
                }
            }
            _ => return,
        };
        self.note_occupant(&event.machine, (booking, operation), start, end);
    }

    /// Follows a report on a plant's own order. Unlike pool work, it does not displace a slot whose time it takes.
    pub(crate) fn note_own_occupant(&mut self, event: &Event, at: i64) {
        let (work, end) = match event.what {
            Happening::Started { booking, operation } => ((booking, operation), None),
            Happening::Paused { booking, operation, .. }
            | Happening::Finished { booking, operation, .. }
            | Happening::Scrapped { booking, operation, .. } => ((booking, operation), Some(at)),
            _ => return,
        };
        self.note_occupant(&event.machine, work, at, end);
    }

    /// Starts to watch the slots on a machine whose time has begun, before a report on own work changes what is running.
    pub(crate) fn watch_due_slots(&mut self, machine: &MachineId) {
        let Some(station) = self.stations().get(machine).filter(|_| self.watches_slots()) else { return };
        let begun = station.line.iter().take_while(|o| o.start <= self.now).filter_map(|o| o.operation());
        let lots = begun.filter_map(|(id, _)| self.bookings().get(&id));
        let due = lots.filter(|lot| lot.order.is_slot() && lot.is_open() && lot.steps[0].is_planned());
        for lot in due.cloned().collect::<Vec<_>>() {
            self.watch_slot(&lot, LATEST);
        }
    }

    fn note_occupant(
        &mut self,
        machine: &MachineId,
        (id, k): (BookingId, u32),
        start: i64,
        end: Option<i64>,
    ) {
        if !self.watches_slots() {
            return;
        }
        let (work, mut changed) = (work_name(id, k), Vec::new());
        for old in self.watched_on(machine) {
            // An open slot may have been extended or delayed since it was stored.
            let open = self.bookings().get(&old.booking).filter(|lot| lot.is_open());
            let mut slot =
                open.and_then(|lot| self.watched_slot(lot)).unwrap_or_else(|| WatchedSlot::clone(old));
            slot.note_work(&work, start, end);
            changed.extend((slot.occupants != old.occupants).then_some(slot));
        }
        changed.into_iter().for_each(|slot| self.charge_watched(slot));
    }

    /// What this entry has changed about the occupied time of a slot that has ended.
    pub(super) fn occupation_news(&self, lot: &Booking, slot: &HourlySlot) -> Option<Message> {
        let key = (slot.machine.clone(), lot.id);
        let [was_s, occupied_s] = [self.slots.watched.was(&key), self.slots.watched.get(&key)]
            .map(|row| row.map_or(0, |row| row.occupied_s()));
        let is_corrected = self.work(lot.id, 0)?.usage?.source == Source::Corrected;
        Some(match occupied_s {
            _ if occupied_s == was_s || is_corrected => return None,
            0 => msg!(
                "event-slot-was-free",
                "The plant has reported that its other work ended before the slot, so the slot is charged; dispute the charge if the machine was not available"
            ),
            _ => msg!(
                "event-slot-occupied",
                "By the plant's reports, other work occupied the machine for {minutes} minutes of the slot; that time is not charged",
                minutes = price::div_up(occupied_s, 60)
            ),
        })
    }
}
