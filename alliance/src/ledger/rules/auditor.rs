//! The ledger's invariants, for tests and the simulation. They share no code with the rules that post.

use crate::base::id::BookingId;
use crate::command::Changes;
use crate::ledger::detail::{ChargeKind, EntryDetail};
use crate::ledger::*;
use crate::orders::booking::Status;
use crate::orders::lots::Whole;
use crate::state::State;
use std::collections::{BTreeMap, BTreeSet};

/// What one state shows: the books balance, and exactly the finished operations are charged, within their promises.
/// A booking is exempt while a disagreement withholds its charges.
pub(crate) fn check(state: &State, found: &mut Vec<String>) {
    let ledger = state.ledger();
    for month in ledger.periods.values().map(|period| period.month) {
        let signed = |t: Totals| i128::from(t.closing_fen()) * if t.account.is_buyer() { 1 } else { -1 };
        if ledger.all_totals(month).map(signed).sum::<i128>() != 0 {
            found.push(format!("{month}: the accounts do not balance"));
        }
    }
    for (id, _) in ledger.charged.iter().filter(|(id, _)| state.bookings().get(id).is_none()) {
        found.push(format!("{id}: is purged, and its total is kept"));
    }
    for (id, bill) in ledger.bills.iter() {
        let lots = state.lots(id);
        found.extend(
            Whole::of(&lots)
                .and_then(|whole| price_fault(state, whole, bill))
                .map(|fault| format!("{id}: {fault}")),
        );
        if lots.iter().any(|lot| state.ask_withholds_charges(lot.id)) {
            continue;
        }
        let most = Whole::of(&lots)
            .map(|w| w.delivery().map_or(w.promise().price.total_fen(), |d| d.amount_due_fen));
        if Some(bill.charged_fen() + bill.cancellation_fen) > most {
            found.push(format!("{id}: is charged more than {most:?}"));
        }
        let finished = lots.iter().flat_map(|lot| &lot.steps).map(|step| step.is_finished());
        if !finished.eq(bill
            .lots
            .iter()
            .flat_map(|lot| &lot.works)
            .map(|work| work.machining.posted.is_some()))
        {
            found.push(format!("{id}: its charged operations are not its finished ones"));
        }
    }
}

/// A booking's lines add up to its lots' prices with its extras, which is its signed maximum, and its charges stay within that.
fn price_fault(state: &State, whole: Whole<'_>, bill: &Bill) -> Option<String> {
    let id = whole.first.id;
    let priced = state.price_lines(id)?;
    let shown_fen =
        whole.promise().price.total_fen() + state.agreed_overtime_fen(id) + state.promised_one_offs_fen(id);
    let on_top_fen = state.on_top_fen(id);
    let maxima = [shown_fen, state.maximum_fen(whole), bill.promise.price_fen - on_top_fen];
    if maxima != [shown_fen; 3] {
        return Some(format!("has the maximum prices {maxima:?}"));
    }

    let posted = priced.lines.iter().map(|it| it.posted).chain(priced.credits.iter().map(|it| it.posted));
    let charged_fen = bill.charged_fen() + posted.flatten().map(|it| it.split.gross_fen).sum::<i64>();
    (charged_fen > shown_fen + on_top_fen)
        .then(|| format!("is charged {charged_fen}, above its maximum of {shown_fen}"))
}

/// Recomputes the books from the records of a whole log.
#[derive(Default)]
pub struct Auditor {
    next: u64,
    /// What the last record says about the next entry.
    detail: Option<EntryDetail>,
    /// Lines and net debit.
    sums: BTreeMap<(Account, Month), (u64, i64)>,
    /// Promised price and charges.
    bookings: BTreeMap<BookingId, (i64, i64)>,
    /// The standing entry of each charge.
    standing: BTreeMap<(BookingId, u32, u32, Kind), u64>,
    /// Charges for lots that were lost since, which may be charged again.
    lost: BTreeSet<u64>,
    /// Amendment fees and one-off costs, which are outside the promise.
    fees: BTreeSet<u64>,
    closed: BTreeMap<Month, Vec<Totals>>,
    /// The kinds of entries seen.
    pub kinds: BTreeSet<Kind>,
}

impl Auditor {
    /// Checks the records that one log entry has added. Call it after every entry.
    pub fn follow(&mut self, state: &State, changes: &Changes) -> Result<(), String> {
        let (ledger, first) = (state.ledger(), self.next);
        let sealed =
            changes.sealed.iter().flat_map(|segment| &segment.records).filter(|record| record.index >= first);
        for record in sealed.chain(ledger.tail.from(first).map(|(_, record)| record)) {
            self.read(record).map_err(|fault| format!("{fault}: {record:?}"))?;
        }
        if self.next != ledger.head.size {
            return Err(format!(
                "the audit log has {} records, and {} were seen",
                ledger.head.size, self.next
            ));
        }
        for lot in changes
            .bookings
            .values()
            .filter(|lot| lot.status != Status::Held && self.bookings.contains_key(&lot.id.whole()))
        {
            let agrees = |k, is_finished: bool| match self.standing.get(&(
                lot.id.whole(),
                lot.id.lot().into(),
                k,
                Kind::Machining,
            )) {
                Some(entry) => is_finished || self.lost.contains(entry),
                None => !is_finished,
            };
            let is_recent =
                state.now() < lot.created_at + CORRECTABLE_S && !state.ask_withholds_charges(lot.id);
            if is_recent && lot.steps.iter().zip(0..).any(|(step, k)| !agrees(k, step.is_finished())) {
                return Err(format!("{} was not charged in the entry that changed it", lot.id));
            }
        }
        if self.next == first { Ok(()) } else { self.compare(ledger) }
    }

    fn read(&mut self, record: &Record) -> Result<(), &'static str> {
        if std::mem::replace(&mut self.next, record.index + 1) != record.index {
            return Err("out of sequence");
        }
        match &record.body {
            Body::Promise(promise) => self.bookings.entry(promise.booking).or_default().0 = promise.price_fen,
            Body::Seal(totals) => self.closed.entry(totals.month).or_default().push(Totals::clone(totals)),
            Body::Entry(entry) => self.read_entry(entry)?,
            _ => {}
        }
        self.detail = EntryDetail::of(record);
        Ok(())
    }

    fn read_entry(&mut self, entry: &LedgerEntry) -> Result<(), &'static str> {
        let item = &entry.item;
        self.kinds.insert(item.kind);
        if entry.postings.iter().map(|posting| posting.amount_fen).sum::<i64>() != 0 {
            return Err("unbalanced");
        }
        if entry.postings.iter().filter(|posting| matches!(posting.account, Account::Member(_))).count() > 1 {
            return Err("names two members, and only one would see it");
        }
        if self.closed.range(entry.month..).next().is_some() {
            return Err("posted in a closed month");
        }
        for posting in &entry.postings {
            let sum = self.sums.entry((posting.account.clone(), entry.month)).or_default();
            *sum = (sum.0 + 1, sum.1 + posting.amount_fen);
            if posting.line != sum.0 {
                return Err("misnumbered");
            }
        }
        let Some(booking) = item.booking else { return Ok(()) };
        // Damages are no part of the price, so they make no room for charges.
        if self.detail == Some(EntryDetail::Cause(ChargeKind::Damages)) {
            return Ok(());
        }
        if matches!(self.detail, Some(EntryDetail::Line(_))) {
            self.bookings.entry(booking).or_default().1 += entry.split().gross_fen;
            return Ok(());
        }
        if matches!(item.kind, Kind::AmendmentFee | Kind::OneOffCost) || self.fees.contains(&item.refers_to) {
            self.fees.insert(entry.id);
            return Ok(());
        }
        // With a detail it is a refund, and the lot stands.
        if item.kind == Kind::LostLotCredit && self.detail.is_none() {
            let first = |lot| (booking, lot, 0, Kind::Machining);
            self.lost.extend(self.standing.range(first(item.lot)..first(item.lot + 1)).map(|(_, id)| id));
        }
        self.bookings.entry(booking).or_default().1 += entry.split().gross_fen;
        let key = |kind| (booking, item.lot, item.operation, kind);
        let charges =
            [Kind::Machining, Kind::Transport, Kind::LateCredit, Kind::CancellationFee, Kind::ScrapCredit];
        if charges.contains(&item.kind)
            && self.standing.insert(key(item.kind), entry.id).is_some_and(|old| !self.lost.contains(&old))
        {
            return Err("charged twice");
        }
        if item.kind == Kind::Reversal {
            let reversed =
                charges.map(key).into_iter().find(|key| self.standing.get(key) == Some(&item.refers_to));
            self.standing.remove(&reversed.ok_or("reverses nothing that stands")?);
        }
        Ok(())
    }

    fn compare(&self, ledger: &Ledger) -> Result<(), String> {
        if let Some((id, (promised, charged))) =
            self.bookings.iter().find(|(_, (promised, charged))| charged > promised)
        {
            return Err(format!("{id} is charged {charged} fen, and was promised {promised}"));
        }
        for ((account, month), (lines, debit)) in &self.sums {
            let totals = ledger.totals(account, *month);
            if (totals.lines, totals.total_fen - totals.paid_fen)
                != (*lines, if account.is_buyer() { *debit } else { -debit })
            {
                return Err(format!("{totals:?} is not the sum of its entries"));
            }
        }
        match self.closed.iter().find(|(month, seals)| !ledger.all_totals(**month).eq(seals.iter().cloned()))
        {
            Some((month, _)) => Err(format!("{month} has changed since it was closed")),
            None => Ok(()),
        }
    }
}
