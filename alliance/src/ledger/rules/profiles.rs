//! The details that statements show of companies and of the alliance.

use crate::base::refusal::{Reason, Refusal, text, within};
use crate::capacity::lending::mismatch;
use crate::capacity::registry::Role;
use crate::command::Caller;
use crate::ledger::*;
use crate::state::State;
use millpool_messages::msg;
use unicode_normalization::UnicodeNormalization as _;

const TEXT_LENGTH_MAX: usize = 200;
const PAYMENT_DAYS_MAX: i64 = 365;

/// A number in half-width capitals without separators. It may be empty.
pub(super) fn number(field: &str, typed: &str, least: usize, most: usize) -> Result<String, Refusal> {
    text(field, typed, 0, TEXT_LENGTH_MAX)?;
    let plain = typed.nfkc().filter(|c| !" -".contains(*c)).collect::<String>().to_ascii_uppercase();
    if plain.is_empty()
        || (least..=most).contains(&plain.len()) && plain.chars().all(|c| c.is_ascii_alphanumeric())
    {
        return Ok(plain);
    }
    let accepted = msg!("accepted-letters-and-digits", "{least} to {most} letters and digits", least, most);
    Err(Refusal::of_field(Reason::InvalidField, field, typed, accepted))
}

impl State {
    /// An account's details, which are empty until it enters some.
    pub fn billing_profile(&self, account: &Account) -> BillingProfile {
        self.ledger.accounting.profiles.get(account).cloned().unwrap_or_else(|| BillingProfile {
            account: account.clone(),
            legal_name: String::new(),
            tax_number: String::new(),
            address: String::new(),
            bank_name: String::new(),
            bank_account: String::new(),
            payment_days: 0,
            revision: 0,
        })
    }

    /// The details for an account's statement: its own, or else those of its company's other side.
    pub fn statement_profile(&self, account: &Account) -> BillingProfile {
        let other = self
            .ask_linked_account(account)
            .filter(|_| self.ledger.accounting.profiles.get(account).is_none());
        self.billing_profile(other.unwrap_or(account))
    }

    pub(super) fn put_billing_profile(
        &mut self,
        caller: &Caller,
        mut profile: BillingProfile,
    ) -> Result<(), Refusal> {
        let account = profile.account.clone();
        if caller.role == Role::Operator {
            self.check_account(&account)?;
        } else if Account::of(caller).as_ref() != Some(&account) {
            let accepted = msg!("accepted-own-account", "your own account");
            return Err(Refusal::of_field(Reason::NotAllowed, "account.id", account.id(), accepted));
        }
        let revision = self.billing_profile(&account).revision;
        if revision != profile.revision {
            return Err(mismatch("company", revision, profile.revision));
        }
        for (field, value) in [
            ("profile.legal_name", &mut profile.legal_name),
            ("profile.address", &mut profile.address),
            ("profile.bank_name", &mut profile.bank_name),
        ] {
            *value = value.trim().to_owned();
            text(field, value, 0, TEXT_LENGTH_MAX)?;
        }
        profile.tax_number = number("profile.tax_number", &profile.tax_number, 15, 20)?;
        profile.bank_account = number("profile.bank_account", &profile.bank_account, 6, 34)?;
        let most = if account == Account::Bank { PAYMENT_DAYS_MAX } else { 0 };
        within("profile.payment_days", profile.payment_days.into(), 0, most)?;
        if self.billing_profile(&account).bank_account != profile.bank_account {
            let name = if account == Account::Bank {
                profile.legal_name.clone()
            } else {
                self.ask_company_name(&account)
            };
            let summary = msg!(
                "event-bank-account-changed",
                "The bank account of {name} was changed; check it before the next payment",
                name
            );
            for reader in [&account, &Account::Fee] {
                self.on_billing_notice(reader, &summary, None, "");
            }
        }
        self.ledger.accounting.profiles.put(account, BillingProfile { revision: self.revision, ..profile });
        Ok(())
    }
}
