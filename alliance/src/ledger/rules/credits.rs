//! Credits for disputes: who pays them, their VAT, and their reversal.

use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Reason, Refusal};
use crate::ledger::terms::vat_fen;
use crate::ledger::*;
use crate::orders::agreement::Line;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

/// What still tracks a charge, so that no later reversal or refund returns a credit again.
enum Tracked<'a> {
    Slot(&'a mut Slot),
    Charge {
        waived_fen: &'a mut i64,
        left: &'a mut Split,
    },
    /// The charge was taken back, and nothing replaces it.
    Gone,
    /// The charge can no longer change.
    Final,
}

impl State {
    /// The VAT rate in an amount of a booking. After the booking is purged, it is the policy's rate or a whole percentage if one of
    /// them fits the amount.
    pub fn vat_bp(&self, booking: Option<BookingId>, gross_fen: i64, tax_fen: i64) -> u32 {
        if let Some(lot) = booking.and_then(|id| self.bookings().get(&id)) {
            return lot.terms.as_ref().map_or(0, |terms| terms.vat_bp);
        }
        let [gross_fen, tax_fen] = [gross_fen, tax_fen].map(i64::saturating_abs);
        let ratio = share(tax_fen, WHOLE_BP, gross_fen - tax_fen).clamp(0, WHOLE_BP) as u32;
        let rates = [self.policy.commercial.terms.vat_bp, (ratio + 50) / 100 * 100];
        rates.into_iter().find(|bp| (vat_fen(gross_fen, *bp) - tax_fen).abs() <= 1).unwrap_or(ratio)
    }

    /// The rate for [`Split::credit`].
    pub(super) fn credit_vat_bp(&self, item: &Item, split: Split) -> Option<u32> {
        self.has(Feature::ExactCreditVat).then(|| self.vat_bp(item.booking, split.gross_fen, split.tax_fen))
    }

    /// Whether a charge is that of a price line, and not the bill's for metered work.
    pub(super) fn is_of_line(&self, entry: &LedgerEntry) -> bool {
        entry.item.booking.and_then(|id| self.price_lines(id)).is_some_and(|priced| {
            entry.item.kind == Kind::Machining && entry.item.evidence.is_none()
                || priced.lines.iter().any(|line| line.entries.contains(&entry.id))
        })
    }

    /// From format 17 on, a dispute follows its charge to the entry that has replaced it.
    fn tracked_charge(&mut self, entry: &LedgerEntry) -> Tracked<'_> {
        if self.is_of_line(entry) {
            let mut lines = entry
                .item
                .booking
                .and_then(|id| self.price_lines_mut(id))
                .into_iter()
                .flat_map(|it| &mut it.lines);
            return match lines.find(|line| line.entries.contains(&entry.id)) {
                Some(Line { waived_fen, posted: Some(posted), .. }) => {
                    Tracked::Charge { waived_fen, left: &mut posted.split }
                }
                _ => Tracked::Gone,
            };
        }

        let (item, follows, ledger) =
            (&entry.item, self.has(Feature::DisputesTrackCharges), &mut self.ledger);
        let slot = ledger.slots.iter().find(|(_, slot)| slot.entry == entry.id).map(|(key, _)| key.clone());
        if let Some(key) = slot {
            return ledger
                .slots
                .get_mut(&key)
                .map_or(Tracked::Gone, |slot| Tracked::Slot(Arc::make_mut(slot)));
        }
        let Some(id) = item.booking.filter(|_| !item.kind.is_fee()) else { return Tracked::Final };
        let bill = ledger.bills.get_mut(&id).map(Arc::make_mut);
        let Some(work) = bill.and_then(|bill| bill.work_mut(item.lot, item.operation)) else {
            return Tracked::Final;
        };
        let is_trip = item.kind == Kind::Transport;
        let has_same_payee =
            is_trip || work.rates.as_ref().map(|rates| &rates.owner.member) == item.member.as_ref();
        let Charge { waived_fen, posted, .. } = if is_trip { &mut work.trip } else { &mut work.machining };
        match posted.as_mut().filter(|posted| posted.entry == entry.id || follows && has_same_payee) {
            Some(posted) => Tracked::Charge { waived_fen, left: &mut posted.split },
            None => Tracked::Gone,
        }
    }

    /// What the buyer still pays of a charge, before credits from the alliance.
    fn left_of_charge(&mut self, entry: &LedgerEntry, remaining_fen: i64) -> Split {
        let mut whole = entry.split();
        let vat_bp = self.credit_vat_bp(&entry.item, whole);
        match self.tracked_charge(entry) {
            Tracked::Slot(slot) => slot.left,
            Tracked::Charge { left, .. } => *left,
            Tracked::Gone => Split::default(),
            Tracked::Final if vat_bp.is_none() => whole,
            Tracked::Final => {
                whole.credit(whole.gross_fen - remaining_fen.max(0).min(whole.gross_fen), vat_bp);
                whole
            }
        }
    }

    /// Credits a buyer at the cost of those who earned a charge. Returns the credit's entry.
    pub(super) fn waive(
        &mut self,
        entry: &LedgerEntry,
        item: Item,
        fen: i64,
        remaining_fen: i64,
    ) -> Result<u64, Refusal> {
        let mut rest = self.left_of_charge(entry, remaining_fen);
        let most = if self.has(Feature::DisputesTrackCharges) {
            rest.gross_fen
        } else {
            rest.gross_fen.min(remaining_fen)
        };
        if fen > most {
            let accepted = msg!(
                "accepted-remaining-charge",
                "at most {most}, which remains of the charge; or let the alliance pay the credit",
                most
            );
            return Err(Refusal::of_field(Reason::InvalidField, "credit_fen", fen, accepted));
        }
        let credit = rest.credit(fen, self.credit_vat_bp(&entry.item, entry.split()));
        match self.tracked_charge(entry) {
            Tracked::Slot(slot) => slot.left = rest,
            Tracked::Charge { waived_fen, left } => (*waived_fen, *left) = (*waived_fen + fen, rest),
            Tracked::Gone | Tracked::Final => {}
        }
        let id = self.charge(item, entry.item.payee(), -credit).entry;
        entry.item.booking.into_iter().for_each(|booking| self.settle_now(booking));
        Ok(id)
    }

    /// Credits a party at the alliance's cost. A buyer's credit takes VAT back as far as it reduces what the booking costs.
    pub(super) fn credit_from_alliance(&mut self, dispute: &Dispute, item: Item, remaining_fen: i64) -> u64 {
        let Dispute { account, entry, credit_fen, .. } = dispute;
        let mut credits = vec![(account.clone(), *credit_fen)];
        let vat_bp = self.credit_vat_bp(&entry.item, entry.split()).filter(|_| account.is_buyer());
        if let Some((vat_bp, booking)) = vat_bp.zip(entry.item.booking) {
            let mut line = if dispute.is_of_charge() {
                self.left_of_charge(entry, remaining_fen)
            } else {
                Split::default()
            };
            let unknown_fen = if dispute.is_of_charge() { line.gross_fen } else { *credit_fen };
            let total_fen = self.ledger.charged_fen(&booking).unwrap_or(unknown_fen).max(0);
            let taxed_fen = total_fen.min(*credit_fen);
            // Other credits can have left less of the booking than of the line.
            let tax_fen = match (taxed_fen..=total_fen).contains(&line.gross_fen) {
                true => line.credit(taxed_fen, Some(vat_bp)).tax_fen,
                false => vat_fen(total_fen, vat_bp) - vat_fen(total_fen - taxed_fen, vat_bp),
            };
            credits.extend((tax_fen != 0).then_some((Account::Tax, -tax_fen)));
        }
        self.post(item, Account::Fee, credits)
    }

    /// Posts the opposite of a credit. Returns whether the alliance had paid it.
    pub(super) fn reverse_credit(
        &mut self,
        dispute: &Dispute,
        credit: &LedgerEntry,
        note: String,
    ) -> Result<bool, Refusal> {
        let (entry, item) =
            (&dispute.entry, Item { note, ..credit.item.follow_up(Kind::CreditReversal, credit.id) });
        if !dispute.is_of_charge() || credit.posting(&entry.item.payee()).is_none() {
            let others = credit.postings.iter().filter(|posting| posting.account != Account::Fee);
            self.post(
                item,
                Account::Fee,
                others.map(|posting| (posting.account.clone(), posting.amount_fen)).collect(),
            );
            return Ok(true);
        }
        let mut split = -credit.split();
        let vat_bp = self.credit_vat_bp(&entry.item, entry.split()).unwrap_or(0);
        let left = match self.tracked_charge(entry) {
            Tracked::Slot(slot) if !slot.unsold.is_empty() => Some(&mut slot.left),
            Tracked::Charge { waived_fen, left } if *waived_fen >= split.gross_fen => {
                *waived_fen -= split.gross_fen;
                Some(left)
            }
            Tracked::Final => None,
            _ => {
                let accepted = msg!(
                    "accepted-standing-charge",
                    "a line that is still charged; this one has been taken back since"
                );
                return Err(Refusal::of_field(Reason::WrongStatus, "entry_id", entry.id, accepted));
            }
        };
        if let Some(left) = left {
            split.tax_fen = vat_fen(left.gross_fen + split.gross_fen, vat_bp) - left.tax_fen;
            *left = *left + split;
        }
        self.charge(item, entry.item.payee(), split);
        entry.item.booking.into_iter().for_each(|booking| self.settle_now(booking));
        Ok(false)
    }
}
