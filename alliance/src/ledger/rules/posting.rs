//! Appending records, and sealing them into segments.

use crate::base::encoding::checksum;
use crate::base::features::Feature;
use crate::ledger::*;
use crate::shopfloor::remote::Session;
use crate::state::State;
use std::sync::Arc;

impl State {
    /// The month of the alliance's clock.
    pub fn current_month(&self) -> Month {
        Month::of(self.now, self.policy.commercial.offset_s())
    }

    /// The month that takes new records. It never goes back, even if the time zone changes.
    pub fn open_month(&self) -> Month {
        let last = self.ledger.periods.values().next_back();
        let last = last.map(|period| period.month.plus(period.closed_at.is_some().into()));
        last.into_iter().fold(self.current_month(), Month::max)
    }

    /// Appends a record to the audit log.
    pub(crate) fn log(&mut self, body: Body) {
        if !self.has(Feature::Ledger) {
            return;
        }
        let (month, ledger) = (self.open_month(), &mut self.ledger);
        let record =
            Record { index: ledger.head.size, at: self.now, body, actor: ledger.accounting.actor.clone() };
        if ledger.periods.get(&month).is_none() {
            ledger.periods.put(month, Period { month, first: record.index, closed_at: None, first_seal: 0 });
        }
        ledger.head.size += 1;
        ledger.head.digest = checksum(&(ledger.head.digest, &record));
        ledger.tail.put(record.index, record);
    }

    /// Logs a session's command as it is now.
    pub(crate) fn log_command(&mut self, session: &Session, nonce: u32) {
        let Some(plant) = self.plants().get(&session.plant) else { return };
        self.log(Body::Command(Arc::new(Commanded {
            session: session.id,
            booking: session.booking,
            machine: session.machine.clone(),
            buyer: session.holder.clone(),
            member: plant.member.clone(),
            command: (nonce, session.commands[nonce as usize - 1].for_audit()),
        })));
    }

    /// Posts the credits, and debits `payer` with their sum, so that no entry can be unbalanced. Returns the entry's id.
    pub(super) fn post(&mut self, item: Item, payer: Account, credits: Vec<(Account, i64)>) -> u64 {
        self.post_in(self.open_month(), item, payer, credits)
    }

    /// [`State::post`] in a month that is not closed. For an earlier month than the open one, the caller updates later balances.
    pub(super) fn post_in(
        &mut self,
        month: Month,
        item: Item,
        payer: Account,
        credits: Vec<(Account, i64)>,
    ) -> u64 {
        let id = self.ledger.head.size + 1;
        let part = self.part_annotation(&item);
        let debit = (payer, credits.iter().map(|(_, fen)| fen).sum());
        let mut postings = Vec::with_capacity(credits.len() + 1);
        for (account, amount_fen) in
            [debit].into_iter().chain(credits.into_iter().map(|(to, fen)| (to, -fen)))
        {
            let mut totals = self.ledger.totals(&account, month);
            totals.lines += 1;
            let posting = Posting { account, amount_fen, line: totals.lines };
            let (fen, paid_fen) = posting.shown_fen(item.kind);
            totals.total_fen = totals.total_fen.saturating_add(fen);
            totals.paid_fen = totals.paid_fen.saturating_add(paid_fen);
            if item.five_axis {
                totals.five_axis_s += item.machine_s;
                totals.five_axis_fen = totals.five_axis_fen.saturating_add(fen);
            }
            let is_income =
                matches!(item.kind, Kind::Compensation | Kind::Carriage | Kind::InputVat) && fen > 0;
            if !(item.kind.is_charge() || is_income) || item.refers_to != 0 {
                totals.adjusted_fen = totals.adjusted_fen.saturating_add(fen);
            }
            if let Some(booking) =
                item.booking.filter(|id| posting.account.is_buyer() && self.bookings().get(id).is_some())
            {
                let total_fen = self.ledger.charged_fen(&booking).unwrap_or(0).saturating_add(fen);
                self.ledger.charged.put(booking, BookingTotal { booking, total_fen });
            }
            self.ledger.put_totals(Arc::new(totals));
            postings.push(posting);
        }
        let entry = LedgerEntry { id, month, at: self.now, item, postings };
        self.note_vat_adjustment(&entry);
        self.log(Body::Entry(Arc::new(entry)));
        if let Some(part) = part {
            self.annotate(part);
        }
        id
    }

    /// Charges the item's buyer, or credits it if the amounts are negative.
    pub(super) fn charge(&mut self, item: Item, payee: Account, split: Split) -> Posted {
        let Item { machine_s, energy_wh, carbon_g, .. } = item;
        let mut credits = vec![(payee, split.gross_fen - split.tax_fen - split.fee_fen)];
        let parts = [(Account::Fee, split.fee_fen), (Account::Tax, split.tax_fen)];
        credits.extend(parts.into_iter().filter(|(_, fen)| *fen != 0));
        let buyer = item.buyer.clone().map_or(Account::Bank, Account::Buyer);
        Posted { entry: self.post(item, buyer, credits), split, machine_s, energy_wh, carbon_g }
    }

    /// Reverses what is posted for `item`, and posts `split` in its place, if there is one.
    pub(super) fn repost(&mut self, posted: &mut Option<Posted>, mut item: Item, split: Option<Split>) {
        let payee = item.payee();
        if let Some(old) = posted.take() {
            let (machine_s, energy_wh, carbon_g) = (-old.machine_s, -old.energy_wh, -old.carbon_g);
            let reversal =
                Item { machine_s, energy_wh, carbon_g, ..item.follow_up(Kind::Reversal, old.entry) };
            self.charge(reversal, payee.clone(), -old.split);
            item.refers_to = old.entry;
        }
        *posted = split.map(|split| self.charge(item, payee, split));
    }

    /// Moves each full segment from the state to the entry's changes.
    pub(crate) fn seal_segments(&mut self) {
        let Ledger { head, tail, .. } = &mut self.ledger;
        while let Some(key) = head.key.filter(|_| tail.len() as u64 >= SEGMENT_RECORDS) {
            let first = head.segments * SEGMENT_RECORDS;
            let records = (first..first + SEGMENT_RECORDS).filter_map(|index| tail.take(&index)).collect();
            self.changes.sealed.push(Arc::new(Segment { number: head.segments, key, records }));
            head.segments += 1;
        }
    }
}
