//! The precise kinds of entries. Only responses have them: signed records and exports with proofs never do.

use super::*;
use millpool_alliance::BookingId;
use millpool_alliance::ledger::detail::{ChargeKind, EntryDetail};
use millpool_alliance::ledger::{Item, Kind};
use std::collections::BTreeMap;

/// Details by entry id.
#[derive(Default)]
pub(crate) struct Details(BTreeMap<u64, v1::EntryDetail>);

impl Details {
    /// Those of the entries among some records, which are in order.
    pub(crate) fn of<'a>(records: impl IntoIterator<Item = &'a Record>) -> Details {
        let mut details = Details::default();
        let mut logged = None;

        for record in records {
            if let Body::Entry(entry) = &record.body {
                let detail = match logged {
                    Some(logged) => Some(shown(logged, &entry.item)),
                    None => old_notes::decode(&entry.item).or_else(|| details.inherited(&entry.item)),
                };
                details.0.extend(detail.map(|detail| (entry.id, detail)));
            }
            logged = EntryDetail::of(record);
        }
        details
    }

    pub(crate) fn get(&self, entry: u64) -> Option<v1::EntryDetail> {
        self.0.get(&entry).cloned()
    }

    pub(super) fn add_to<'a>(&self, lines: impl IntoIterator<Item = &'a mut v1::StatementLine>) {
        lines.into_iter().for_each(|line| line.detail = self.get(line.entry_id));
    }

    /// A reversal or credit has the kind of the entry that it refers to.
    fn inherited(&self, item: &Item) -> Option<v1::EntryDetail> {
        let kind = self.0.get(&item.refers_to)?.kind;
        Some(v1::EntryDetail { kind, note: item.note.clone(), ..Default::default() })
    }
}

fn shown(logged: EntryDetail, item: &Item) -> v1::EntryDetail {
    let kind = match logged {
        EntryDetail::Line(kind) | EntryDetail::Cause(kind) => kind,
        EntryDetail::FixedPrice => ChargeKind::Machining,
    };
    // Some stored notes only name the kind.
    let is_label = match logged {
        EntryDetail::Line(kind) => kind != ChargeKind::Setup && item.kind != Kind::ScrapCredit,
        EntryDetail::Cause(_) => false,
        EntryDetail::FixedPrice => item.refers_to == 0,
    };

    v1::EntryDetail {
        kind: kind.wire(),
        fixed_price: logged == EntryDetail::FixedPrice,
        included: Vec::new(),
        note: if is_label { String::new() } else { item.note.clone() },
    }
}

impl Books {
    /// The entries and annotations of all months for the bookings of some items.
    pub(super) fn history<'a>(
        &self,
        items: impl Iterator<Item = &'a v1::LedgerItem>,
    ) -> io::Result<Vec<Record>> {
        let ids = items.filter_map(|item| BookingId::parse(&item.booking_id).ok()).collect();
        self.records.of_bookings(self.state.ledger(), &ids)
    }
}
