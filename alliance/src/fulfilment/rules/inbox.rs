//! Unread messages.

use super::*;
use crate::fulfilment::reminders::{MarkRead, Unread};

impl State {
    /// All companies' unread messages, by booking and job.
    pub fn unread(&self) -> &Table<(BookingId, u32), Arc<Unread>> {
        &self.reminders.unread
    }

    /// Notes a traveller's new messages as unread by the other side of their job.
    pub(super) fn note_messages(&mut self, old: &Traveller, t: &Traveller) {
        if !self.has(Feature::UnreadMessages) {
            return;
        }
        if t.timeline.is_empty() {
            self.reminders.purge(&t.booking);
        }
        let new = t.timeline.iter().filter(|event| event.number > old.events_given);
        for event in new.filter(|event| event.action == Some(Action::Message)) {
            let Some(job) = t.job(event.subject) else { continue };
            let reader = if event.author == Some(job.account()) { t.account() } else { job.account() };
            let earlier = self.unread().get(&(t.booking, job.id)).filter(|unread| unread.reader == reader);
            let events =
                earlier.iter().flat_map(|unread| &unread.events).copied().chain([event.number]).collect();
            self.put_unread(Unread { reader, booking: t.booking, job: job.id, events });
        }
    }

    pub(crate) fn mark_read(&mut self, caller: &Caller, read: &MarkRead) -> Result<Reply, Refusal> {
        self.require(Feature::UnreadMessages, "unread messages")?;
        let party = self.traveller(read.booking).and_then(|t| self.party(caller, t));
        let party = party.ok_or_else(|| Refusal::unknown_booking(&read.booking))?;
        let own =
            self.unread().get(&(read.booking.whole(), read.job)).filter(|it| it.reader == party.account);
        if let Some(mut unread) = own.map(|it| Unread::clone(it)) {
            unread.events.retain(|number| *number > read.last_event);
            self.put_unread(unread);
        }
        Ok(Reply::Stored)
    }

    fn put_unread(&mut self, unread: Unread) {
        let key = (unread.booking, unread.job);
        match unread.events.is_empty() {
            true => drop(self.reminders.unread.take(&key)),
            false => self.reminders.unread.put(key, Arc::new(unread)),
        }
    }
}
