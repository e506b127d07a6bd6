//! Filling and reading companies' feeds.

use super::*;
use crate::fulfilment::feed::{Feed, FeedItem, FeedPosition, FeedTurn};
use std::collections::BTreeSet;

impl State {
    /// The range of a company's stored events.
    pub fn feed_of(&self, account: &Account) -> Feed {
        self.feeds.range_of(account)
    }

    /// A company's events after a position. None if some are gone, or if the position is not of this feed.
    pub fn feed_after<'a>(
        &'a self,
        account: &'a Account,
        after: FeedPosition,
    ) -> Option<impl Iterator<Item = &'a FeedItem>> {
        let stored = self.feeds.items.get(&(account.clone(), after.number));
        let known = stored.map_or_else(|| self.feed_of(account).dropped, |item| item.position);

        let later = self.feeds.items.from((account.clone(), after.number.saturating_add(1)));
        (known == after)
            .then(|| later.map(|(_, item)| &**item).take_while(move |item| item.account == *account))
    }

    /// A company's events, newest first.
    pub fn feed_backwards<'a>(&'a self, account: &'a Account) -> impl Iterator<Item = &'a FeedItem> {
        let numbers = (1..=self.feed_of(account).last.number).rev();
        numbers.map_while(move |number| self.feeds.items.get(&(account.clone(), number)).map(|item| &**item))
    }

    fn has_feed(&self, account: &Account) -> bool {
        self.has(Feature::EventFeeds) && matches!(account, Account::Buyer(_) | Account::Member(_))
    }

    fn add_to_feed(&mut self, item: FeedItem) {
        if self.has_feed(&item.account) {
            self.feeds.append(item, self.revision);
        }
    }

    /// Stores a notice that is on no timeline.
    pub(super) fn feed_alert(&mut self, alert: Alert) {
        self.add_to_feed(FeedItem {
            booking: alert.booking.map(|id| id.whole()),
            enquiry: alert.enquiry,
            reference: alert.reference,
            text: alert.text,
            alert_number: alert.number,
            ..FeedItem::new(alert.account, alert.at, &alert.summary)
        });
    }

    /// Stores a timeline event for one of its readers.
    pub(super) fn feed_timeline_event(
        &mut self,
        t: &Traveller,
        event: &TimelineEvent,
        account: Account,
        alert_number: u64,
    ) {
        self.add_to_feed(FeedItem {
            timeline_number: event.number,
            author: event.author.clone(),
            text: event.text.clone(),
            plants: Party::plants_covering(t, &account, event.subject),
            alert_number,
            ..self.item_about(t, account, event.subject, &event.summary)
        });
    }

    fn item_about(&self, t: &Traveller, account: Account, subject: u32, summary: &Message) -> FeedItem {
        let knows_order = match &account {
            Account::Member(id) => t.was_offered_to(id),
            _ => true,
        };
        // A new traveller has no reference yet.
        let lot = self.bookings().get(&t.booking).filter(|_| knows_order);

        FeedItem {
            booking: Some(t.booking),
            reference: lot.map(|lot| lot.order.reference.clone()).unwrap_or_default(),
            subject,
            ..FeedItem::new(account, self.now, summary)
        }
    }

    /// Adds each to-do line that has become due to an event of this entry.
    pub(super) fn feed_turns(&mut self, old: &Traveller, t: &Traveller) {
        if old.todos == t.todos {
            return;
        }

        for todo in &t.todos {
            let Some(turn) = FeedTurn::of(todo).filter(|_| self.has_feed(&todo.account)) else { continue };
            if old.todos.iter().any(|was| was.account == todo.account && FeedTurn::of(was) == Some(turn)) {
                continue;
            }

            let cause = self.event_behind(todo).map(|number| (todo.account.clone(), number));
            if let Some(item) = cause.and_then(|key| self.feeds.items.get_mut(&key)) {
                Arc::make_mut(item).turns.push(turn);
            } else {
                let summary = msg!("event-action-needed", "It is your turn");
                let item = self.item_about(t, todo.account.clone(), todo.subject, &summary);
                self.add_to_feed(FeedItem { turns: vec![turn], ..item });
            }
        }
    }

    /// The number of this entry's last event about a line's subject, or else about its booking.
    fn event_behind(&self, todo: &Todo) -> Option<u64> {
        let recent = self
            .feed_backwards(&todo.account)
            .take_while(|item| item.position.revision == self.revision)
            .filter(|item| item.booking == Some(todo.lot.whole()));
        recent.min_by_key(|item| item.subject != todo.subject).map(|item| item.position.number)
    }

    /// The pass after every command: tells buyers of the changes of status that no timeline has.
    pub(crate) fn feed_status_changes(&mut self) {
        if !self.has(Feature::EventFeeds) {
            return;
        }

        let facts = |lot: &Arc<Booking>| (lot.status, is_planned_late(lot));
        let changed = self.bookings().changed().filter(|(_, old, new)| old.map(facts) != new.map(facts));
        for id in changed.map(|(id, ..)| id.whole()).collect::<BTreeSet<_>>() {
            if let Some(summary) = self.status_news(id) {
                self.feed_buyer(id, &summary);
            }
        }
    }

    fn status_news(&self, id: BookingId) -> Option<Message> {
        let lots = self.lots(&id);
        let whole = Whole::of(&lots)?;
        let before: Vec<_> = lots.iter().filter_map(|lot| self.bookings().was(&lot.id).cloned()).collect();
        let is_untracked = self.traveller(id).is_none();

        match (Whole::of(&before).map(|was| was.status()), whole.status()) {
            (None, Status::Held) => {
                Some(msg!("event-held", "Time is held until {until}", until = whole.first.hold_expires_at))
            }
            (None | Some(Status::Held), Status::Confirmed) if is_untracked => {
                Some(msg!("event-booked", "Booked, and promised by {by}", by = whole.promise().by))
            }
            (Some(Status::Confirmed), Status::Confirmed)
                if is_untracked && !before.iter().any(is_planned_late) =>
            {
                let end = lots.iter().find(|lot| is_planned_late(lot))?.completes_at()?;
                Some(msg!("event-late", "It is now expected at {end}, after its promise", end))
            }
            (Some(Status::Confirmed), Status::Completed) => {
                let pieces = whole.delivery().map_or(0, |delivery| delivery.pieces_good);
                Some(msg!("event-completed", "Production is complete, with {pieces} good pieces", pieces))
            }
            (Some(Status::Held | Status::Confirmed), Status::Cancelled) => {
                Some(msg!("event-cancelled", "The booking was cancelled"))
            }
            _ => None,
        }
    }

    pub(crate) fn feed_expired_hold(&mut self, lot: BookingId) {
        if lot == lot.whole() {
            self.feed_buyer(lot, &msg!("event-hold-expired", "The hold has expired"));
        }
    }

    fn feed_buyer(&mut self, id: BookingId, summary: &Message) {
        let Some(lot) = self.bookings().get(&id) else { return };
        let item = FeedItem::new(Account::Buyer(lot.buyer.clone()), self.now, summary);
        self.add_to_feed(FeedItem { booking: Some(id), reference: lot.order.reference.clone(), ..item });
    }
}

/// Work that only waits for its repair does not count.
fn is_planned_late(lot: &Arc<Booking>) -> bool {
    lot.at_risk() && lot.completes_at().is_some()
}
