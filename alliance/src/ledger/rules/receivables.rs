//! What is to be paid and when: set-offs, due dates, value dates and overdue amounts.

use crate::base::features::Feature;
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::calendar::{format_day, parse_day};
use crate::ledger::*;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use millpool_messages::msg;

/// Days from a close until payment is due, unless the alliance sets its own.
const PAYMENT_DAYS: i64 = 30;
/// How far back a value date can lie, days.
const VALUE_DATE_DAYS_MAX: i64 = 3660;

/// What is unpaid of one closed month.
#[derive(Clone, Copy, Debug)]
pub struct UnpaidMonth {
    /// The month.
    pub month: Month,
    /// Days since it was due; negative before that.
    pub overdue_days: i64,
    /// The amount, with the sign of a statement.
    pub fen: i64,
}

impl State {
    fn billing_day(&self, at: i64) -> i64 {
        (at + i64::from(self.policy.commercial.offset_s())).div_euclid(DAY_S)
    }

    /// Days from a value date until today.
    pub(super) fn age_days(&self, value_date: &str) -> Result<i64, Refusal> {
        Ok(self.billing_day(self.now) - parse_day("value_date", value_date)?)
    }

    pub(super) fn check_value_date(&self, date: &str) -> Result<(), Refusal> {
        if (0..=VALUE_DATE_DAYS_MAX).contains(&self.age_days(date)?) {
            return Ok(());
        }
        let today = format_day(self.billing_day(self.now));
        let accepted = msg!("accepted-value-date", "a day in the ten years up to {today}", today);
        Err(Refusal::of_field(Reason::InvalidField, "value_date", date, accepted))
    }

    /// The last day to pay a closed month, in days since the Unix epoch.
    pub fn due_day(&self, month: Month) -> Option<i64> {
        let closed =
            self.ledger.periods.from(month).find_map(|(month, period)| Some((month, period.closed_at?)))?;
        let fixed = self.ledger.accounting.closings.get(closed.0);
        Some(fixed.map_or(self.billing_day(closed.1) + PAYMENT_DAYS, |closing| closing.due_day))
    }

    /// What is unpaid of a month, with the sign of a statement.
    fn unpaid_fen(&self, account: &Account, month: Month) -> i64 {
        let balance =
            self.ledger.totals(account, month).closing_fen() - self.ledger.set_off_fen(account, month);
        balance.signum() * self.ledger.outstanding_fen(account, month)
    }

    /// The amount that clears the smaller of a company's two accounts into the larger.
    fn nettable_fen(&self, account: &Account, month: Month) -> i64 {
        let both = self.ask_linked_account(account).into_iter().flat_map(|other| [account, other]);
        both.map(|side| self.unpaid_fen(side, month)).min_by_key(|fen| (fen.abs(), *fen)).unwrap_or(0)
    }

    /// The part of an account's closing balance that is netted against its company's other side; a preview for an open month.
    pub fn set_off_fen(&self, account: &Account, month: Month) -> i64 {
        match self.ledger.closed_at(month) {
            Some(_) => self.ledger.set_off_fen(account, month),
            None => self.nettable_fen(account, month),
        }
    }

    /// Fixes the due date of a month that was just closed, and posts its set-offs in the open one.
    pub(super) fn fix_payments(&mut self, month: Month) {
        if !self.has(Feature::Accounting) {
            return;
        }
        let buyers = self.ledger.all_totals(month).map(|totals| totals.account).filter(Account::is_buyer);
        let pairs = buyers.filter_map(|buyer| {
            Some((self.ask_linked_account(&buyer)?.clone(), self.nettable_fen(&buyer, month), buyer))
        });
        let mut set_offs = Vec::new();
        for (member, fen, buyer) in pairs.filter(|(_, fen, _)| *fen != 0).collect::<Vec<_>>() {
            let item = Item { kind: Kind::SetOff, reference: month.to_string(), ..Item::default() };
            self.post(item, member.clone(), vec![(buyer.clone(), fen)]);
            set_offs.extend([buyer, member].map(|account| SetOff { account, fen }));
        }
        let due_day = self.billing_day(self.now) + self.payment_days();
        self.ledger.accounting.closings.put(month, Closing { month, due_day, set_offs });
    }

    /// Days from a month's close until its statements are due.
    pub fn payment_days(&self) -> i64 {
        match self.billing_profile(&Account::Bank).payment_days {
            0 => PAYMENT_DAYS,
            days => days.into(),
        }
    }

    /// An account's balance by closed month, oldest first.
    pub fn unpaid_months(&self, account: &Account) -> Vec<UnpaidMonth> {
        let mut months = Vec::new();
        let mut older_fen = 0_i64;

        for month in self.ledger.periods.values().map(|period| period.month) {
            let Some(due_day) = self.due_day(month) else { break };
            // A balance includes what is unpaid of earlier months.
            let fen = self.unpaid_fen(account, month);
            if fen.abs() > older_fen.abs() {
                months.push(UnpaidMonth {
                    month,
                    overdue_days: self.billing_day(self.now) - due_day,
                    fen: fen - older_fen,
                });
                older_fen = fen;
            }
        }
        months
    }

    /// The overdue parts of an account's balance as days and fen, oldest month first, with the sign of a statement.
    pub fn overdue_amounts(&self, account: &Account) -> Vec<(i64, i64)> {
        let overdue = self.unpaid_months(account).into_iter().filter(|it| it.overdue_days > 0);
        overdue.map(|it| (it.overdue_days, it.fen)).collect()
    }
}
