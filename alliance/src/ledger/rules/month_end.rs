//! Closing months, and payments.

use super::{NOTE_LENGTH_MAX, explained};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::ledger::books::payment_key;
use crate::ledger::*;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::sync::Arc;

impl State {
    /// Posts the members' VAT, and logs each account's totals. No entry is read or moved, so the time depends only on the number of accounts.
    pub(super) fn close_month(&mut self, month: Month, early: bool) -> Result<(), Refusal> {
        let refuse =
            |accepted: Message| Err(Refusal::of_field(Reason::WrongStatus, "month", month, accepted));
        let ledger = &self.ledger;
        if ledger.closed_at(month).is_some() {
            return refuse(msg!("accepted-open-month", "an open month; this one is already closed"));
        }
        if month >= self.current_month().plus(early.into()) {
            return refuse(msg!(
                "accepted-ended-month",
                "a month that has ended, or the current month if you close it early"
            ));
        }
        let has_entries = |period: &Period| ledger.all_totals(period.month).any(|totals| totals.lines > 0);
        let is_due =
            |period: &&Period| period.month < month && period.closed_at.is_none() && has_entries(period);
        if let Some(earlier) = ledger.periods.values().find(is_due) {
            return refuse(msg!(
                "accepted-oldest-month",
                "the oldest open month; close {month} first",
                month = earlier.month
            ));
        }
        self.post_input_vat(month);
        let ledger = &self.ledger;
        let first = ledger.records_in(month).start;
        let period = Period { month, first, closed_at: Some(self.now), first_seal: ledger.head.size };
        let seals: Vec<Totals> = ledger.all_totals(month).collect();
        self.ledger.periods.put(month, period);
        seals.iter().for_each(|totals| self.on_statement_ready(totals));
        seals.into_iter().for_each(|totals| self.log(Body::Seal(Arc::new(totals))));
        self.fix_payments(month);
        self.forget_slots();
        Ok(())
    }

    /// Refuses a buyer or member that the alliance has never had.
    pub fn check_account(&self, account: &Account) -> Result<(), Refusal> {
        let is_known = match account {
            Account::Member(id) => self.members().get(id).is_some(),
            Account::Buyer(id) => {
                self.ask_knows_company(account)
                    || self.policy.commercial.credit_limits.iter().any(|limit| limit.buyer == *id)
                    || self
                        .ledger
                        .totals
                        .from((account.clone(), i32::MIN))
                        .next()
                        .is_some_and(|(key, _)| key.0 == *account)
            }
            _ => true,
        };
        if is_known { Ok(()) } else { Err(Refusal::unknown("account.id", account.id())) }
    }

    pub(super) fn record_payment(&mut self, payment: NewPayment, value_date: String) -> Result<u64, Refusal> {
        let NewPayment { account, amount_fen, is_received, reference, note } = payment;
        let reference = reference.trim().to_owned();
        within("amount_fen", amount_fen, 1, AMOUNT_MAX_FEN)?;
        text("reference", &reference, 1, 100)?;
        text("note", &note, 0, NOTE_LENGTH_MAX)?;
        self.check_account(&account)?;
        if account == Account::Bank {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "account.kind",
                "bank",
                msg!("accepted-payable-account", "buyer, member, transport, fee or tax"),
            ));
        }
        let key = payment_key(&account, &reference);
        if let Some(first) = self.ledger.payments.get(&key) {
            let accepted = msg!(
                "accepted-new-payment-reference",
                "a new reference; this payment is already recorded as entry {entry}",
                entry = first.entry
            );
            return Err(Refusal::of_field(Reason::AlreadyExists, "reference", reference, accepted));
        }
        let received_fen = if is_received { amount_fen } else { -amount_fen };
        let item =
            Item { kind: Kind::Payment, reference: reference.clone(), note, value_date, ..Item::default() };
        let entry = self.post_payment(item, &account, received_fen);
        self.ledger.payments.put(key, Arc::new(Payment { account, reference, entry, received_fen }));
        Ok(entry)
    }

    pub(super) fn reverse_payment(
        &mut self,
        account: &Account,
        reference: &str,
        note: String,
    ) -> Result<u64, Refusal> {
        explained("reason", &note)?;
        let payment = self.ledger.payments.take(&payment_key(account, reference)).ok_or_else(|| {
            Refusal::of_field(
                Reason::UnknownId,
                "reference",
                reference,
                msg!("accepted-reversible-payment", "a payment of this account that is not reversed"),
            )
        })?;
        let (reference, refers_to) = (payment.reference.clone(), payment.entry);
        let item = Item { kind: Kind::PaymentReversal, reference, refers_to, note, ..Item::default() };
        Ok(self.post_payment(item, account, -payment.received_fen))
    }

    fn post_payment(&mut self, mut item: Item, account: &Account, received_fen: i64) -> u64 {
        match account {
            Account::Buyer(id) => item.buyer = Some(id.clone()),
            Account::Member(id) => item.member = Some(id.clone()),
            _ => {}
        }
        self.post(item, Account::Bank, vec![(account.clone(), received_fen)])
    }
}
