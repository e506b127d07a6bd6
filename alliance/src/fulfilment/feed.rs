//! Each company's recent events, for programs that follow them by cursor. Since format 19.

use super::action::{Todo, TodoKind};
use crate::base::declare::tables;
use crate::base::id::{BookingId, PlantId};
use crate::base::table::Index;
use crate::ledger::Account;
use millpool_messages::Message;
use std::sync::Arc;

/// Most events of one company.
const COMPANY_ITEMS_MAX: u64 = 10_000;
/// Most events in all.
const ITEMS_MAX: usize = 100_000;
const KEPT_S: i64 = 30 * 86_400;
/// Most old events that a new one drops, so that no entry is slow.
const DROPPED_MAX: usize = 8;

/// An event's place in its feed. The default precedes the first event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FeedPosition {
    /// From 1, without gaps.
    pub number: u64,
    /// The entry that stored it. A restore reuses numbers, but not revisions.
    pub revision: u64,
}

/// The range of a company's stored events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feed {
    /// The company.
    pub account: Account,
    /// The newest event that is gone.
    pub dropped: FeedPosition,
    /// The newest event.
    pub last: FeedPosition,
}

/// A to-do line that has become due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FeedTurn {
    /// What to do.
    pub kind: TodoKind,
    /// Its subject.
    pub subject: u32,
    /// For a start or a finish: index in the route.
    pub operation: u32,
}

impl FeedTurn {
    /// None for a line that waits for another party.
    pub fn of(todo: &Todo) -> Option<FeedTurn> {
        (!todo.is_waiting).then_some(FeedTurn {
            kind: todo.kind,
            subject: todo.subject,
            operation: todo.operation,
        })
    }
}

/// A stored event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FeedItem {
    /// The company.
    pub account: Account,
    /// Its place.
    pub position: FeedPosition,
    /// When it happened.
    pub at: i64,
    /// What happened.
    pub summary: Message,
    /// The whole booking, if it is about one.
    pub booking: Option<BookingId>,
    /// The enquiry, if it is about one; else empty.
    pub enquiry: String,
    /// The order's reference, if the company may know it.
    pub reference: String,
    /// What it is about; 0 for the order.
    pub subject: u32,
    /// Its number on the booking's timeline; 0 if it is not there.
    pub timeline_number: u32,
    /// Who took the step.
    pub author: Option<Account>,
    /// The author's own words.
    pub text: String,
    /// A reader who is limited to one of these plants sees it too.
    pub plants: Vec<PlantId>,
    /// What has become the company's turn.
    pub turns: Vec<FeedTurn>,
    /// The alert that tells the company's channels; 0 for none.
    pub alert_number: u64,
}

impl FeedItem {
    /// An event without a subject, which is not stored yet.
    pub(crate) fn new(account: Account, at: i64, summary: &Message) -> FeedItem {
        FeedItem {
            account,
            position: FeedPosition::default(),
            at,
            summary: summary.bare(),
            booking: None,
            enquiry: String::new(),
            reference: String::new(),
            subject: 0,
            timeline_number: 0,
            author: None,
            text: String::new(),
            plants: Vec::new(),
            turns: Vec::new(),
            alert_number: 0,
        }
    }
}

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct FeedImage;
    pub(crate) struct Tables {
        /// One for each company that has had an event.
        feeds: Table<Account, Feed> = key(|row| row.account.clone()),
        /// The events.
        items: Table<(Account, u64), Arc<FeedItem>> = insert(Self::put_item),
    }
    indexes {
        /// By revision, company and number.
        by_age: Index<(u64, Account, u64)>,
    }
}

impl Tables {
    pub(super) fn range_of(&self, account: &Account) -> Feed {
        let start = FeedPosition::default();
        self.feeds.get(account).cloned().unwrap_or_else(|| Feed {
            account: account.clone(),
            dropped: start,
            last: start,
        })
    }

    /// Stores an event as its company's newest, and drops those beyond the limits.
    pub(super) fn append(&mut self, item: FeedItem, revision: u64) {
        let account = item.account.clone();
        let expired_at = item.at - KEPT_S;
        let mut feed = self.range_of(&account);
        feed.last = FeedPosition { number: feed.last.number.saturating_add(1), revision };
        let excess = feed.last.number.saturating_sub(COMPANY_ITEMS_MAX);

        self.put_item(Arc::new(FeedItem { position: feed.last, ..item }));
        self.feeds.put(account.clone(), feed);
        self.drop_item(&(account, excess));

        for _ in 0..DROPPED_MAX {
            let Some((_, account, number)) = self.by_age.first().cloned() else { break };
            let oldest = (account, number);
            if self.items.len() <= ITEMS_MAX && self.items.get(&oldest).is_some_and(|it| it.at >= expired_at)
            {
                break;
            }
            self.drop_item(&oldest);
        }
    }

    fn put_item(&mut self, item: Arc<FeedItem>) {
        let FeedPosition { number, revision } = item.position;
        self.by_age.add((revision, item.account.clone(), number));
        self.items.put((item.account.clone(), number), item);
    }

    fn drop_item(&mut self, key: &(Account, u64)) {
        let Some(item) = self.items.take(key) else { return };
        self.by_age.take(&(item.position.revision, item.account.clone(), item.position.number));

        if let Some(feed) = self.feeds.get_mut(&item.account) {
            feed.dropped = item.position;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::id::PrincipalId;
    use crate::base::table::Undo as _;

    fn buyer(number: u64) -> Account {
        Account::Buyer(PrincipalId::trusted(&format!("buyer-{number}")))
    }

    fn append(tables: &mut Tables, company: u64, at: i64, revision: u64) {
        tables.append(FeedItem::new(buyer(company), at, &Message::verbatim("")), revision);
        tables.keep();
    }

    #[test]
    fn a_busy_company_drops_only_its_own_events_until_the_alliance_is_full() {
        let mut tables = Tables::default();
        append(&mut tables, 0, 0, 1);
        (2..=10_003).for_each(|revision| append(&mut tables, 1, 0, revision));
        assert_eq!(tables.range_of(&buyer(1)).dropped, FeedPosition { number: 2, revision: 3 });
        assert_eq!(tables.items.len(), 10_001);

        (20_000..110_000).for_each(|revision| append(&mut tables, revision / 10_000, 0, revision));
        assert_eq!(tables.range_of(&buyer(0)).dropped, FeedPosition { number: 1, revision: 1 });
        assert_eq!([tables.items.len(), tables.by_age.len()], [ITEMS_MAX; 2]);
    }

    #[test]
    fn an_event_is_kept_for_thirty_days() {
        let mut tables = Tables::default();
        append(&mut tables, 0, 0, 1);
        append(&mut tables, 1, KEPT_S, 2);
        assert_eq!(tables.range_of(&buyer(0)).dropped.number, 0);

        append(&mut tables, 1, KEPT_S + 1, 3);
        assert_eq!(tables.range_of(&buyer(0)).dropped.number, 1);
    }
}
