//! The ledger's rules.

mod actor;
mod annotations;
mod auditor;
mod cancellation;
mod charges;
mod credit_code;
mod credits;
mod delays;
mod disputes;
mod items;
mod legacy;
mod lines;
mod material;
mod metering;
mod migration;
mod month_end;
mod outcomes;
mod payouts;
mod plausibility;
mod posting;
mod profiles;
mod receivables;
mod scrap;
mod upgrade;
mod vat;

pub use auditor::Auditor;
pub(crate) use auditor::check;

use super::{AccountingCommand, Billing, Ledger, SigningKey};
use crate::base::features::Feature;
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::command::{Caller, Reply};
use crate::state::State;
use millpool_messages::msg;

/// Longest reason or note, characters.
const NOTE_LENGTH_MAX: usize = 500;
/// Most rotations of the signing key. Each adds a line to every later checkpoint.
const ROTATIONS_MAX: i64 = 32;

/// Refuses an explanation that is blank or too long.
fn explained(field: &str, words: &str) -> Result<(), Refusal> {
    text(field, words.trim(), 1, NOTE_LENGTH_MAX)?;
    text(field, words, 1, NOTE_LENGTH_MAX)
}

impl State {
    /// The ledger.
    pub fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    pub(crate) fn bill(&mut self, caller: &Caller, command: Billing) -> Result<Reply, Refusal> {
        self.require(Feature::Ledger, "billing")?;
        match command {
            Billing::SetKey(_) if self.ledger.head.key.is_some() => {
                return Err(Refusal::new(
                    Reason::AlreadyExists,
                    msg!("audit-key-exists", "the audit log has its key"),
                ));
            }
            Billing::SetKey(key) => self.ledger.head.key = Some(key),
            Billing::Close { month, early } => self.close_month(month, early)?,
            Billing::Correct(correction) => self.correct_usage(caller, &correction)?,
            Billing::Dispute { account, entry, reason } => self.open_dispute(account, entry, reason)?,
            Billing::Resolve(resolution) => self.resolve_dispute(resolution)?,
            Billing::Pay(payment) => return self.record_payment(payment, String::new()).map(Reply::Posted),
            Billing::ReversePayment { account, reference, reason } => {
                return self.reverse_payment(&account, &reference, reason).map(Reply::Posted);
            }
            Billing::BillEarlier { since } => return Ok(self.bill_earlier(since)),
            Billing::Accounting(command) => return self.keep_accounts(caller, command),
        }
        Ok(Reply::Stored)
    }

    fn keep_accounts(&mut self, caller: &Caller, command: AccountingCommand) -> Result<Reply, Refusal> {
        self.require(Feature::Accounting, "accounting")?;
        match command {
            AccountingCommand::PayOn(dated) => {
                self.check_value_date(&dated.value_date)?;
                return self.record_payment(dated.payment, dated.value_date).map(Reply::Posted);
            }
            AccountingCommand::Answer(answer) => self.answer_dispute(caller, answer)?,
            AccountingCommand::ReverseRuling(reversal) => self.reverse_ruling(reversal)?,
            AccountingCommand::PutProfile(profile) => self.put_billing_profile(caller, profile)?,
            AccountingCommand::RotateKey(key) => {
                let (since, keys) = (self.ledger.head.size, &mut self.ledger.accounting.keys);
                within("key rotations (count)", keys.len() as i64 + 1, 1, ROTATIONS_MAX)?;
                keys.put(since, SigningKey { since, key });
            }
        }
        Ok(Reply::Stored)
    }
}
