//! The ledger's tables.

use super::{
    Account, AccountingImage, AccountingTables, Bill, Hearing, Key, LedgerEntry, Month, Record, SigningKey,
    Slot, Totals,
};
use crate::base::declare::tables;
use crate::base::id::{BookingId, MachineId, MemberId, PrincipalId};
use crate::base::table::{Index, Table};
use std::ops::Range;
use std::sync::Arc;
use unicode_normalization::UnicodeNormalization as _;

/// The extent of the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Copy, Default)]
pub struct Head {
    /// Its secret. Nothing is sealed or signed before it is set.
    pub key: Option<Key>,
    /// Its records.
    pub size: u64,
    /// Its sealed segments.
    pub segments: u64,
    /// A checksum of all records, so that the state hash covers sealed ones too.
    pub digest: u64,
}

/// A restore from a backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fork {
    /// The cluster that was backed up.
    pub cluster: String,
    /// The records in the backup.
    pub size: u64,
}

/// A month that has records or was closed. Its records end where the next one's begin.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub struct Period {
    /// The month.
    pub month: Month,
    /// Index of its first record.
    pub first: u64,
    /// When it was closed, seconds since the Unix epoch.
    pub closed_at: Option<i64>,
    /// Index of the first of its seals, which follow in the order of their accounts.
    pub first_seal: u64,
}

/// The sum of a buyer's lines for one booking. Unlike the bill, it is kept until the booking is purged.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub struct BookingTotal {
    /// The whole booking.
    pub booking: BookingId,
    /// Charges and fees, less credits.
    pub total_fen: i64,
}

/// A payment that stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Payment {
    /// The other side.
    pub account: Account,
    /// The bank's reference.
    pub reference: String,
    /// Its entry.
    pub entry: u64,
    /// What the alliance received; negative if it paid.
    pub received_fen: i64,
}

/// A disputed line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dispute {
    /// The party.
    pub account: Account,
    /// The line's entry.
    pub entry: Arc<LedgerEntry>,
    /// The party's reason.
    pub reason: String,
    /// Seconds since the Unix epoch.
    pub opened_at: i64,
    /// Seconds since the Unix epoch.
    pub resolved_at: Option<i64>,
    /// The credit granted.
    pub credit_fen: i64,
    /// The operator's explanation.
    pub resolution: String,
}

impl Dispute {
    /// The member whose charge a buyer disputes.
    pub fn respondent(&self) -> Option<&MemberId> {
        self.entry.item.member.as_ref().filter(|_| self.is_of_charge())
    }

    /// Whether a buyer disputes a charge.
    pub(super) fn is_of_charge(&self) -> bool {
        self.account.is_buyer() && self.entry.item.kind.is_charge()
    }
}

tables! {
    /// The part of the ledger that is in memory.
    pub struct Ledger in LedgerImage {
        tail: Table<u64, Record> = key(|row| row.index),
        periods: Table<Month, Period> = key(|row| row.month),
        /// By account and negated month, so that a search finds the latest month up to a given one.
        totals: Table<(Account, i32), Arc<Totals>> = insert(Self::put_totals),
        bills: Table<BookingId, Arc<Bill>> = insert(Self::put_bill),
        slots: Table<(Option<MachineId>, i64, u64), Arc<Slot>> = insert(Self::put_slot),
        payments: Table<(Account, String), Arc<Payment>> = key(|row| payment_key(&row.account, &row.reference)),
        disputes: Table<(u64, Account), Arc<Dispute>> = insert(Self::put_dispute),
        /// Bookings that closed before the ledger began.
        unbilled: Table<BookingId, BookingId> = key(|row| *row),
        charged: Table<BookingId, BookingTotal> = key(|row| row.booking),
    }
    indexes {
        committed: Index<PrincipalId, i128>,
        finals: Index<(i64, BookingId)>,
    }
    fields {
        /// Rolled back with the state's other single values.
        head: Head,
        /// No entry changes these.
        forks: Arc<Vec<Fork>>,
    }
    nested { accounting: AccountingTables }
}

/// The ledger as plain lists, for snapshots.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct LedgerImage {
    /// The extent of the log.
    pub head: Head,
    /// Restores.
    pub forks: Vec<Fork>,
    /// Unsealed records.
    pub tail: Vec<Record>,
    /// Months.
    pub periods: Vec<Period>,
    /// Monthly totals.
    pub totals: Vec<Arc<Totals>>,
    /// Bills.
    pub bills: Vec<Arc<Bill>>,
    /// Cancelled time.
    pub slots: Vec<Arc<Slot>>,
    /// Payments.
    pub payments: Vec<Arc<Payment>>,
    /// Disputes.
    pub disputes: Vec<Arc<Dispute>>,
    /// Bookings that closed before the ledger began.
    pub unbilled: Vec<BookingId>,
    /// Totals by booking.
    pub charged: Vec<BookingTotal>,
    /// The tables of format 17; None while they are empty.
    pub accounting: Option<AccountingImage>,
}

/// The key by which a repeated payment is found.
pub(super) fn payment_key(account: &Account, reference: &str) -> (Account, String) {
    (account.clone(), reference.trim().nfkc().map(|c| c.to_ascii_lowercase()).collect())
}

impl Ledger {
    /// The extent of the audit log.
    pub fn head(&self) -> Head {
        self.head
    }

    /// Restores, oldest first.
    pub fn forks(&self) -> &[Fork] {
        &self.forks
    }

    /// The records after the last sealed segment, by index.
    pub fn tail(&self) -> &Table<u64, Record> {
        &self.tail
    }

    /// Months that have records or were closed.
    pub fn periods(&self) -> &Table<Month, Period> {
        &self.periods
    }

    /// Disputes by entry and party.
    pub fn disputes(&self) -> &Table<(u64, Account), Arc<Dispute>> {
        &self.disputes
    }

    /// A buyer's dispute of an entry.
    pub fn buyers_dispute(&self, entry: u64) -> Option<&Arc<Dispute>> {
        let first = self.disputes.from((entry, Account::Buyer(PrincipalId::trusted("")))).next();
        first
            .map(|(_, dispute)| dispute)
            .filter(|dispute| dispute.entry.id == entry && dispute.account.is_buyer())
    }

    /// A dispute's hearing. One from before format 17 has no time for an answer.
    pub fn hearing(&self, dispute: &Dispute) -> Hearing {
        let (entry, account) = (dispute.entry.id, dispute.account.clone());
        self.accounting.hearings.get(&(entry, account.clone())).cloned().unwrap_or(Hearing {
            entry,
            account,
            answer: String::new(),
            answered_at: 0,
            answer_by: dispute.opened_at,
            credit_entry: 0,
            alliance_fen: 0,
        })
    }

    /// The signing keys after the first, oldest first.
    pub fn signing_keys(&self) -> impl Iterator<Item = &SigningKey> {
        self.accounting.keys.values()
    }

    /// The part of an account's closing balance that was set off when a month was closed.
    pub(super) fn set_off_fen(&self, account: &Account, month: Month) -> i64 {
        let mut set_offs =
            self.accounting.closings.get(&month).into_iter().flat_map(|closing| &closing.set_offs);
        set_offs.find(|set_off| set_off.account == *account).map_or(0, |set_off| set_off.fen)
    }

    /// Bills by booking.
    pub fn bills(&self) -> &Table<BookingId, Arc<Bill>> {
        &self.bills
    }

    /// Bookings that closed before the ledger began and are not billed.
    pub fn unbilled(&self) -> &Table<BookingId, BookingId> {
        &self.unbilled
    }

    /// The indices of a month's records.
    pub fn records_in(&self, month: Month) -> Range<u64> {
        let first =
            |month| self.periods.from(month).next().map_or(self.head.size, |(_, period)| period.first);
        first(month)..first(month.plus(1))
    }

    /// When a month was closed. One without entries is closed with any later one.
    pub fn closed_at(&self, month: Month) -> Option<i64> {
        self.periods.from(month).find_map(|(_, period)| period.closed_at)
    }

    /// An account's totals in any month. O(log n).
    pub fn totals(&self, account: &Account, month: Month) -> Totals {
        let latest = self.totals.from((account.clone(), -month.0)).next().map(|(_, totals)| totals);
        match latest.filter(|totals| totals.account == *account) {
            Some(totals) if totals.month == month => Totals::clone(totals),
            earlier => Totals {
                account: account.clone(),
                month,
                lines: 0,
                opening_fen: earlier.map_or(0, |totals| totals.closing_fen()),
                total_fen: 0,
                paid_fen: 0,
                five_axis_s: 0,
                five_axis_fen: 0,
                adjusted_fen: 0,
            },
        }
    }

    /// The totals of every account with lines or a balance in a month, by account.
    pub fn all_totals(&self, month: Month) -> impl Iterator<Item = Totals> {
        let first = self.totals.first().map(|((account, _), _)| account);
        let accounts = std::iter::successors(first, |account| {
            self.totals.from((Account::clone(account), i32::MAX)).next().map(|((next, _), _)| next)
        });
        accounts.map(move |account| self.totals(account, month)).filter(|t| t.lines > 0 || t.opening_fen != 0)
    }

    /// What is left to pay of a month's closing balance, in either direction. Later payments and credits go to the oldest debt
    /// first, and nobody is asked for more than today's balance.
    pub fn outstanding_fen(&self, account: &Account, month: Month) -> i64 {
        let balance = self.totals(account, month).closing_fen();
        let (mut unpaid, mut adjusted, mut today) = (balance, 0, balance);
        for later in self.periods.from(month.plus(1)).map(|(month, _)| self.totals(account, *month)) {
            unpaid -= later.paid_fen;
            adjusted += later.adjusted_fen;
            today = later.closing_fen();
        }
        // The set-off is among the later payments.
        let balance = balance - self.set_off_fen(account, month);
        let sign = balance.signum();
        (unpaid * sign + (adjusted * sign).min(0)).min(today * sign).clamp(0, balance.abs())
    }

    /// The sum of the buyer's lines for a booking; None if it has none, or was purged.
    pub fn charged_fen(&self, id: &BookingId) -> Option<i64> {
        self.charged.get(id).map(|charged| charged.total_fen)
    }

    /// The index of the record that seals an account's month.
    pub fn seal_of(&self, account: &Account, month: Month) -> Option<u64> {
        let period = self.periods.get(&month).filter(|period| period.closed_at.is_some())?;
        Some(period.first_seal + self.all_totals(month).position(|totals| totals.account == *account)? as u64)
    }

    /// What a buyer's open bookings may still cost.
    pub fn committed_fen(&self, buyer: &PrincipalId) -> i64 {
        self.committed.get(buyer).map_or(0, |fen| i64::try_from(*fen).unwrap_or(i64::MAX))
    }

    pub(super) fn put_totals(&mut self, totals: Arc<Totals>) {
        self.totals.put((totals.account.clone(), -totals.month.0), totals);
    }

    pub(super) fn put_slot(&mut self, slot: Arc<Slot>) {
        self.slots.put((slot.item.machine.clone(), slot.end, slot.entry), slot);
    }

    pub(super) fn put_dispute(&mut self, dispute: Arc<Dispute>) {
        self.disputes.put((dispute.entry.id, dispute.account.clone()), dispute);
    }

    pub(super) fn put_bill(&mut self, bill: Arc<Bill>) {
        let id = bill.promise.booking;
        let (was_fen, was_final) =
            self.bills.get(&id).map_or((0, 0), |was| (was.committed_fen, was.final_at));
        self.commit(&bill.promise.buyer, i128::from(bill.committed_fen) - i128::from(was_fen));
        if was_final != bill.final_at {
            self.finals.take(&(was_final, id));
            if bill.final_at != 0 {
                self.finals.add((bill.final_at, id));
            }
        }
        self.bills.put(id, bill);
    }

    /// Drops all that is kept of a purged booking. Its entries stay.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        self.charged.take(id);
        self.forget(id);
    }

    /// Drops a booking's bill.
    pub(crate) fn forget(&mut self, id: &BookingId) {
        self.unbilled.take(id);
        if let Some(bill) = self.bills.take(id) {
            self.commit(&bill.promise.buyer, -i128::from(bill.committed_fen));
            self.finals.take(&(bill.final_at, *id));
        }
    }

    /// Drops a booking's rates, before an amendment prices it again. Nothing of it may be finished.
    pub(crate) fn reprice(&mut self, id: &BookingId) {
        if let Some(bill) = self.bills.get_mut(id) {
            Arc::make_mut(bill).lots.clear();
        }
    }

    fn commit(&mut self, buyer: &PrincipalId, more_fen: i128) {
        match self.committed.get(buyer).unwrap_or(&0) + more_fen {
            _ if more_fen == 0 => {}
            0 => self.committed.take(buyer),
            fen => self.committed.put(buyer.clone(), fen),
        }
    }

    /// Drops a dispute, so that its entry can be disputed again. A credit for it stays.
    pub(crate) fn forget_dispute(&mut self, entry: u64, account: &Account) {
        self.disputes.take(&(entry, account.clone()));
    }

    /// Records that the log continues from a backup of `cluster`.
    pub(crate) fn fork(&mut self, cluster: &str) {
        Arc::make_mut(&mut self.forks).push(Fork { cluster: cluster.to_owned(), size: self.head.size });
    }

    /// Restores the head that a refused entry found.
    pub(crate) fn roll_back_head(&mut self, head: Head) {
        self.head = head;
    }

    pub(crate) fn image(&self) -> LedgerImage {
        let accounting = (!self.accounting.is_empty()).then(|| self.accounting.image());
        self.save(LedgerImage {
            head: self.head,
            forks: self.forks.to_vec(),
            accounting,
            ..Default::default()
        })
    }

    pub(crate) fn from_image(mut image: LedgerImage) -> Ledger {
        let tables = Ledger::load(&mut image);
        let accounting = AccountingTables::load(&mut image.accounting.unwrap_or_default());
        Ledger { head: image.head, forks: image.forks.into(), accounting, ..tables }
    }
}
