//! One statement line per part. All but its agreed price follows from the log, and outlives the booking.

use super::details::Details;
use super::part_amounts::{AgreedPrice, Amounts};
use super::*;
use crate::api::note_numbers;
use millpool_alliance::BookingId;
use millpool_alliance::ledger::Kind;
use millpool_alliance::ledger::detail::{Annotation, BilledPart, DeliveryNote, EntryDetail, Fact};
use std::collections::{BTreeMap, BTreeSet};

/// A machining charge that stands.
struct Charged {
    operation: u32,
    pieces: u32,
}

/// One lot, as an account sees it.
#[derive(Default)]
struct Lot {
    /// By entry.
    charged: BTreeMap<u64, Charged>,
    /// The operation furthest along the route that any member has finished.
    reached: u32,
    /// The transfers of pieces that were then lost or rejected as a whole.
    lost_transfers: BTreeSet<u32>,
}

/// A delivery note with its lot.
struct Sent {
    lot: BookingId,
    note: DeliveryNote,
}

/// One booking, as an account sees it at the end of a month.
#[derive(Default)]
struct Folded {
    part: Option<BilledPart>,
    /// The detail of the next entry.
    detail: Option<EntryDetail>,
    buyer_id: String,
    earlier_fen: i64,
    amounts: Amounts,
    lots: BTreeMap<u32, Lot>,
    /// By transfer.
    sent: BTreeMap<u32, Sent>,
}

/// The part lines of a statement, from the `history` of its bookings.
pub(super) fn of(
    state: &State,
    account: &Account,
    month: Month,
    bookings: &[v1::BookingTotals],
    history: &[Record],
    details: &Details,
) -> Vec<v1::StatementPart> {
    let mut all = BTreeMap::<BookingId, Folded>::new();
    for record in history {
        if let Body::Entry(entry) = &record.body
            && let Some(id) = entry.item.booking
        {
            all.entry(id).or_default().add_entry(entry, details, account, month);
        } else if let Some(annotation) = Annotation::of(record) {
            all.entry(annotation.lot.whole()).or_default().add_fact(annotation, account);
        }
    }

    let line = |totals: &v1::BookingTotals| {
        let id = BookingId::parse(&totals.booking_id).ok()?;
        let mut folded = all.remove(&id)?;

        // Nothing was annotated before format 19.
        if folded.part.is_none() {
            folded.part = state.billed_part(id);
            for note in state.traveller(id).into_iter().flat_map(|t| t.delivery_notes()) {
                folded.add_fact(note, account);
            }
        }

        let mut line = folded.line(totals, account);
        let agreed = account.is_buyer().then(|| AgreedPrice::of(state, id));
        folded.amounts.split(&mut line, agreed.flatten());
        note_numbers::share(state, &mut line);
        Some(line)
    };
    bookings.iter().filter_map(line).collect()
}

impl Folded {
    fn add_entry(&mut self, entry: &LedgerEntry, details: &Details, account: &Account, month: Month) {
        let item = &entry.item;
        let detail = self.detail.take();
        let lot = self.lots.entry(item.lot).or_default();
        if item.evidence.is_some() {
            lot.reached = lot.reached.max(item.operation);
        }

        let Some(line) = wire::line(entry, account).filter(|_| entry.month <= month) else { return };
        self.amounts.add(entry, details.get(entry.id).unwrap_or_default(), line.amount_fen);

        if entry.month < month {
            self.earlier_fen += line.amount_fen;
        } else if self.buyer_id.is_empty() {
            self.buyer_id = line.item.unwrap_or_default().buyer_id;
        }

        match (item.kind, &item.evidence) {
            (Kind::Machining, Some(evidence)) => {
                lot.charged
                    .insert(entry.id, Charged { operation: item.operation, pieces: evidence.pieces_charged });
            }
            (Kind::Reversal, _) => {
                lot.charged.remove(&item.refers_to);
            }
            // With a detail it is a refund or damages, and the lot stands.
            (Kind::LostLotCredit, _) if detail.is_none() => {
                lot.charged.clear();
                self.amounts.write_off(item.lot);
                lot.lost_transfers.extend(self.sent.keys());
            }
            _ => {}
        }
    }

    fn add_fact(&mut self, annotation: Annotation, account: &Account) {
        match annotation.fact {
            Fact::Part(part) => self.part = Some(part),
            Fact::Delivery(note) if annotation.readers.contains(account) => {
                self.sent.insert(note.transfer, Sent { lot: annotation.lot, note });
            }
            Fact::Delivery(_) => {}
            Fact::Entry(detail) => self.detail = Some(detail),
        }
    }

    /// The operation whose pieces count: the route's last for the buyer, and its own last for a member.
    fn counted_operation(&self, lot: &Lot, account: &Account) -> Option<u32> {
        let last = match &self.part {
            Some(part) => part.operations.checked_sub(1)?,
            None => self.lots.values().map(|lot| lot.reached).max()?,
        };
        let own_last = lot.charged.values().map(|it| it.operation).max()?;

        (own_last == last || !account.is_buyer()).then_some(own_last)
    }

    fn line(&self, totals: &v1::BookingTotals, account: &Account) -> v1::StatementPart {
        // A member that only pays a late credit does not learn whose order it was.
        let part = self.part.as_ref().filter(|_| !self.buyer_id.is_empty());
        let mut line = v1::StatementPart {
            booking_id: totals.booking_id.clone(),
            reference: totals.reference.clone(),
            part: part.map(|part| part.name.clone()).unwrap_or_default(),
            buyer_id: self.buyer_id.clone(),
            amount_fen: totals.amount_fen,
            earlier_fen: self.earlier_fen,
            ..Default::default()
        };

        for (index, lot) in &self.lots {
            let Some(operation) = self.counted_operation(lot, account) else { continue };
            let pieces: u32 =
                lot.charged.values().filter(|it| it.operation == operation).map(|it| it.pieces).sum();
            let deliveries = self.deliveries(*index, lot, operation);

            if part.is_some_and(|part| part.is_tracked) && lot.reached <= operation {
                line.pieces_unsent += pieces.saturating_sub(deliveries.iter().map(|it| it.pieces).sum());
            }
            line.quantity += pieces;
            line.deliveries.extend(deliveries);
        }
        line
    }

    /// The notes with which a lot's pieces left after an operation.
    fn deliveries(&self, index: u32, lot: &Lot, operation: u32) -> Vec<v1::StatementDelivery> {
        self.sent
            .values()
            .filter(|it| u32::from(it.lot.lot()) == index && it.note.operation == operation + 1)
            .filter(|it| it.note.pieces > 0 && !lot.lost_transfers.contains(&it.note.transfer))
            .map(|Sent { lot, note }| v1::StatementDelivery {
                number: format!("{lot}-T{}", note.transfer),
                pieces: note.pieces,
                sent_at_s: note.sent_at,
            })
            .collect()
    }
}
