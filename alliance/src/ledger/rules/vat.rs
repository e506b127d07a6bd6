//! Members' VAT: their rates, and the entries that closing a month posts.

use crate::base::features::Feature;
use crate::base::id::MemberId;
use crate::base::refusal::{Reason, Refusal, within};
use crate::command::{Caller, Reply};
use crate::ledger::vat::{PutVatProfile, TaxedIncome, VatAdjustment, VatRate, percent};
use crate::ledger::*;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

impl State {
    /// A member's rate in a month; None before its first one.
    pub fn member_vat_rate(&self, member: &MemberId, month: Month) -> Option<&VatRate> {
        self.vat.rates.last_until((member.clone(), month)).filter(|rate| rate.member == *member)
    }

    pub(crate) fn put_vat_profile(
        &mut self,
        caller: &Caller,
        command: &PutVatProfile,
    ) -> Result<Reply, Refusal> {
        self.require(Feature::MemberVat, "a member's VAT rate")?;
        let (account, vat_bp, open) = (&command.profile.account, command.vat_bp, self.open_month());
        self.put_billing_profile(caller, command.profile.clone())?;
        let Account::Member(member) = account else {
            let accepted = msg!(
                "accepted-member-vat",
                "none; only a member has its own rate, and the policy has the alliance's"
            );
            return Err(Refusal::of_field(Reason::InvalidField, "profile.vat_bp", vat_bp, accepted));
        };
        within("profile.vat_bp", vat_bp.into(), 0, WHOLE_BP)?;
        let from = command.from.unwrap_or(open);
        if from > open || self.ledger.closed_at(from).is_some() {
            let accepted =
                msg!("accepted-vat-month", "a month that is not closed, {open} at the latest", open);
            return Err(Refusal::of_field(Reason::InvalidField, "vat_from_month", from, accepted));
        }
        let later = self.vat.rates.from((member.clone(), from.plus(1))).map(|(key, _)| key.clone());
        let later: Vec<_> = later.take_while(|(of, _)| of == member).collect();
        let is_new = self.member_vat_rate(member, from).is_none_or(|rate| rate.vat_bp != vat_bp);
        for key in &later {
            self.vat.rates.take(key);
        }
        if is_new {
            self.vat.rates.put((member.clone(), from), VatRate { member: member.clone(), from, vat_bp });
        }
        if is_new || !later.is_empty() {
            let summary = msg!(
                "event-vat-rate-changed",
                "The VAT rate of {name} is {rate} from {month} on; compare it with its invoices",
                name = self.ask_company_name(account),
                rate = percent(vat_bp),
                month = from
            );
            for reader in [account, &Account::Fee] {
                self.on_billing_notice(reader, &summary, None, "");
            }
        }
        Ok(Reply::Stored)
    }

    /// Remembers an entry that takes back a member's income of an earlier month.
    pub(super) fn note_vat_adjustment(&mut self, entry: &LedgerEntry) {
        let (item, month) = (&entry.item, entry.month);
        let takes_back = matches!(
            item.kind,
            Kind::Reversal | Kind::CancellationRefund | Kind::DisputeCredit | Kind::CreditReversal
        );
        if !takes_back || item.refers_to == 0 || !self.has(Feature::MemberVat) {
            return;
        }
        let Some(period) = self.ledger.periods.values().rfind(|period| period.first < item.refers_to) else {
            return;
        };
        for posting in &entry.postings {
            let Account::Member(member) = &posting.account else { continue };
            let earlier = self.vat.adjustments.get(&(member.clone(), period.month, item.refers_to));
            let (origin, net_fen) = (earlier.map_or(period.month, |it| it.origin), -posting.amount_fen);
            if origin < month {
                let adjustment =
                    VatAdjustment { member: member.clone(), month, entry: entry.id, origin, net_fen };
                self.vat.adjustments.put((member.clone(), month, entry.id), adjustment);
            }
        }
    }

    /// A member's income of a month by rate, the month's own first; empty if the member has no rate in that month.
    pub fn taxed_income(&self, member: &MemberId, month: Month, net_fen: i64) -> Vec<TaxedIncome> {
        let Some(rate) = self.member_vat_rate(member, month) else { return Vec::new() };
        let mut parts = vec![TaxedIncome { vat_bp: rate.vat_bp, net_fen }];
        let adjustments = self.vat.adjustments.from((member.clone(), month, 0)).map(|(_, it)| it);
        for adjustment in adjustments.take_while(|it| it.member == *member && it.month == month) {
            let vat_bp = self.member_vat_rate(member, adjustment.origin).map_or(0, |rate| rate.vat_bp);
            parts[0].net_fen = parts[0].net_fen.saturating_sub(adjustment.net_fen);
            match parts.iter_mut().find(|part| part.vat_bp == vat_bp) {
                Some(part) => part.net_fen = part.net_fen.saturating_add(adjustment.net_fen),
                None => parts.push(TaxedIncome { vat_bp, net_fen: adjustment.net_fen }),
            }
        }
        parts
    }

    /// Posts the members' VAT in a month that is being closed, and carries it into the balances of later ones.
    pub(super) fn post_input_vat(&mut self, month: Month) {
        let members: BTreeSet<MemberId> = self.vat.rates.values().map(|rate| rate.member.clone()).collect();
        for member in members {
            let account = Account::Member(member.clone());
            let parts = self.taxed_income(&member, month, self.ledger.totals(&account, month).total_fen);
            for part in parts.into_iter().filter(|part| part.vat_fen() != 0) {
                let (item, fen) = (Item::input_vat(member.clone(), part.vat_bp), part.vat_fen());
                self.post_in(month, item, Account::Tax, vec![(account.clone(), fen)]);
                self.carry_forward(&account, month, fen);
                self.carry_forward(&Account::Tax, month, -fen);
            }
        }
    }

    fn carry_forward(&mut self, account: &Account, month: Month, fen: i64) {
        let later: Vec<Month> = self.ledger.periods.from(month.plus(1)).map(|(month, _)| *month).collect();
        for later in later {
            if let Some(totals) = self.ledger.totals.get_mut(&(account.clone(), -later.0)).map(Arc::make_mut)
            {
                totals.opening_fen = totals.opening_fen.saturating_add(fen);
            }
        }
    }

    /// A copy whose balances include the VAT that closing the open months will post. It is for previews only.
    pub fn with_input_vat(&self) -> State {
        let (mut state, periods) = (self.clone(), self.ledger.periods.values());
        let open: Vec<_> = periods.rev().take_while(|period| period.closed_at.is_none()).collect();
        open.into_iter().rev().for_each(|period| state.post_input_vat(period.month));
        state
    }

    /// The records among which a month's entries are: its own, and those just before its seals, where a close after the month's
    /// end has logged the members' VAT. Both ranges can hold entries of other months.
    pub fn entry_ranges(&self, month: Month) -> [Range<u64>; 2] {
        let own = self.ledger.records_in(month);
        let first_seal = self.ledger.periods.get(&month).map_or(0, |period| period.first_seal);
        // A close posts at most one entry for each stored rate.
        let first_vat = first_seal.saturating_sub(self.vat.rates.len() as u64);
        [own.clone(), first_vat.max(own.end)..first_seal.max(own.end)]
    }
}
