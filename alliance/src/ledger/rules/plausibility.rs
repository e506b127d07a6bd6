//! Likely typing errors, which need confirmation under the fulfilment rules. The leader asks before it logs a command, so these
//! limits are not part of a storage format. The refusals are marked as confirmable.

use super::credit_code::{self, Fault};
use super::profiles::number;
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::registry::{Machine, Role};
use crate::command::Caller;
use crate::ledger::*;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::ops::RangeInclusive;

/// Usual hourly rates, fen.
const RATES_FEN: RangeInclusive<i64> = 500..=500_000;
/// A rate is questioned from this factor against its old value,
const CHANGE_FACTOR: i64 = 4;
/// and a first rate from this factor against the median of its class.
const CLASS_FACTOR: i64 = 8;
/// The largest unquestioned advance on an account without charges or bookings, fen.
const ADVANCE_MAX_FEN: i64 = 10_000_000;
/// The oldest unquestioned value date, days.
const VALUE_DATE_DAYS: i64 = 180;
/// Usual premiums for overtime, basis points. Chinese labour law pays 50, 100 and 200 % more for evenings, rest days and holidays.
const PREMIUMS_BP: RangeInclusive<u32> = 500..=20_000;
/// Usual prices of a material, fen per kilogram.
const MATERIALS_FEN: RangeInclusive<i64> = 100..=200_000;
/// The rates of VAT in China, basis points.
const VAT_RATES_BP: [u32; 7] = [0, 100, 300, 500, 600, 900, 1300];

fn is_far(a: i64, b: i64, factor: i64) -> bool {
    a.max(b) >= a.min(b).saturating_mul(factor)
}

fn question(field: &str, value: impl ToString, accepted: Message) -> Result<(), Refusal> {
    Err(Refusal::of_field(Reason::InvalidField, field, value, accepted.confirmable()))
}

/// Questions a new hourly rate. A return from an unusual rate to a usual one is a correction, and passes.
fn question_rate(field: &str, fen: i64, old: Option<i64>, median: Option<i64>) -> Result<(), Refusal> {
    let is_usual =
        |fen| RATES_FEN.contains(&fen) && median.is_none_or(|median| !is_far(fen, median, CLASS_FACTOR));
    let (low, high) = RATES_FEN.into_inner();
    let accepted = match (old, median) {
        (Some(old), _) if old == fen || !is_far(fen, old, CHANGE_FACTOR) => return Ok(()),
        _ if is_usual(fen) && !old.is_some_and(is_usual) => return Ok(()),
        (Some(old), _) => {
            msg!("accepted-if-confirmed-rate-change", "a rate nearer to the present {old}, or this one if you confirm it", old; fen)
        }
        (None, Some(_)) if RATES_FEN.contains(&fen) => {
            msg!("accepted-if-confirmed-class-rate", "a rate nearer to those of its class, or this one if you confirm it"; fen)
        }
        _ => {
            msg!("accepted-if-confirmed-rate", "{low} to {high}, or this rate if you confirm it", low, high; fen)
        }
    };
    question(field, fen, accepted)
}

impl State {
    /// Questions a fixed price that is far from what a piece costs by use. The price of the whole lot is the likely error.
    pub fn question_piece_price(fen: i64, by_use_fen: i64) -> Result<(), Refusal> {
        if fen == 0 || !is_far(fen, by_use_fen.max(1), CHANGE_FACTOR) {
            return Ok(());
        }

        let accepted = msg!(
            "accepted-if-confirmed-piece-price",
            "a price nearer to the {by_use_fen} that a piece costs at your rates, or this one if you confirm it",
            by_use_fen; fen
        );
        question("fen_per_piece", fen, accepted)
    }

    /// Questions a premium for overtime.
    pub fn question_premium(bp: u32) -> Result<(), Refusal> {
        if PREMIUMS_BP.contains(&bp) {
            return Ok(());
        }
        let (low, high) = PREMIUMS_BP.into_inner();
        let accepted = msg!("accepted-if-confirmed-premium", "{low} to {high} basis points, or this premium if you confirm it", low, high; bp);
        question("offer.overtime.premium_bp", bp, accepted)
    }

    /// Questions a list's new prices per kilogram. A price per tonne is the likely error.
    pub fn question_prices(
        &self,
        caller: &Caller,
        prices: &crate::supplies::PlantPrices,
    ) -> Result<(), Refusal> {
        let Ok(new) = self.checked_prices(caller, prices) else { return Ok(()) };
        let old = self.price_list(&prices.plant).cloned().unwrap_or_default();
        for (section, rates, before, usual) in [
            ("materials", &new.materials[..], &old.materials[..], MATERIALS_FEN),
            ("outside_steps", &new.outside_steps[..], &old.outside_steps[..], 0..=i64::MAX),
            ("delivery", new.delivery.as_slice(), old.delivery.as_slice(), 0..=i64::MAX),
        ] {
            for (index, rate) in rates.iter().enumerate() {
                let (fen, old) =
                    (rate.fen_per_kg, before.iter().find(|it| it.name == rate.name).map(|it| it.fen_per_kg));
                let has_jumped = old.is_some_and(|old| {
                    old.min(fen) > 0 && usual.contains(&old) && is_far(fen, old, CHANGE_FACTOR)
                });
                if has_jumped || !usual.contains(&fen) && old != Some(fen) {
                    let row = if section == "delivery" { String::new() } else { format!("[{index}]") };
                    let name = &rate.name;
                    let accepted = msg!("accepted-if-confirmed-kilogram", "a more usual price per kilogram, or this one if you confirm it"; name, fen);
                    return question(&format!("price_list.{section}{row}.fen_per_kg"), fen, accepted);
                }
            }
        }
        Ok(())
    }

    /// Questions a machine's new rates. What the state machine refuses anyway is left to it.
    pub fn question_rates(&self, caller: &Caller, machine: &Machine) -> Result<(), Refusal> {
        let is_foreign = self.owner_of(&machine.id).is_some_and(|owner| {
            caller.role != Role::Operator && Account::of(caller) != Some(Account::Member(owner.member))
        });
        if !self.has_fulfilment_rules() || is_foreign || machine.check().is_err() {
            return Ok(());
        }
        let check = |field: &str, rate: fn(&Machine) -> i64| {
            let others = self.stations().values().map(|station| &*station.machine);
            let peers = others.filter(|other| other.class == machine.class && other.id != machine.id);
            let mut rates: Vec<i64> = peers.map(rate).filter(|fen| RATES_FEN.contains(fen)).collect();
            rates.sort_unstable();
            let old = self.stations().get(&machine.id).map(|station| rate(&station.machine));
            question_rate(field, rate(machine), old, rates.get(rates.len() / 2).copied())
        };
        check("machine.rate_fen_per_hour", |machine| machine.rate_fen_per_hour)?;
        // Free setup is an ordinary offer.
        if machine.setup_rate_fen_per_hour == 0 {
            return Ok(());
        }
        check("machine.setup_rate_fen_per_hour", |machine| machine.setup_rate_fen_per_hour)
    }

    /// Questions a credit from the alliance above the disputed line, or above what the buyer still pays for the booking.
    pub fn question_credit(&self, ruling: &Resolution) -> Result<(), Refusal> {
        let dispute = self.ledger.disputes.get(&(ruling.entry, ruling.account.clone())).filter(|dispute| {
            self.has_fulfilment_rules()
                && dispute.resolved_at.is_none()
                && (ruling.from_alliance || !dispute.is_of_charge())
        });
        let Some(Dispute { entry, account, .. }) = dispute.map(|dispute| &**dispute) else { return Ok(()) };
        let line_fen = entry.posting(account).map_or(0, |posting| posting.amount_fen.abs());
        let booking = entry.item.booking.filter(|_| account.is_buyer());
        let most = booking.and_then(|id| self.ledger.charged_fen(&id)).unwrap_or(line_fen).clamp(0, line_fen);
        let fen = ruling.credit_fen;
        if fen <= most || fen > AMOUNT_MAX_FEN {
            return Ok(());
        }
        let accepted = msg!("accepted-if-confirmed-credit", "at most {most}, the disputed amount, or more if you confirm it", most; fen);
        question("credit_fen", fen, accepted)
    }

    /// Questions a new tax number that is no valid credit code, and a member's new VAT rate that is none of China's.
    pub fn question_profile(
        &self,
        caller: &Caller,
        profile: &BillingProfile,
        vat_bp: Option<u32>,
    ) -> Result<(), Refusal> {
        let (field, account) = ("profile.tax_number", &profile.account);
        let is_foreign = caller.role != Role::Operator && Account::of(caller).as_ref() != Some(account);
        if !self.has_fulfilment_rules() || is_foreign {
            return Ok(());
        }
        let typed = number(field, &profile.tax_number, 15, 20).ok();
        let new = typed.filter(|typed| *typed != self.billing_profile(account).tax_number);
        if let Some(fault) = new.and_then(|new| credit_code::check(&new).err()) {
            let accepted = match fault {
                Fault::Letter(letter) => msg!(
                    "accepted-if-confirmed-tax-letter",
                    "a credit code without the letter {letter}, since none contains I, O, S, V or Z, or this number if you confirm it",
                    letter = letter.to_string()
                ),
                Fault::CheckDigit => msg!(
                    "accepted-if-confirmed-tax-number",
                    "a credit code whose last character matches the others, or this number if you confirm it"
                ),
            };
            return question(field, &profile.tax_number, accepted);
        }
        let Account::Member(member) = account else { return Ok(()) };
        let old = self.member_vat_rate(member, self.open_month()).map(|rate| rate.vat_bp);
        match vat_bp.filter(|bp| old != Some(*bp) && !VAT_RATES_BP.contains(bp) && i64::from(*bp) <= WHOLE_BP)
        {
            Some(bp) => {
                let accepted = msg!(
                    "accepted-if-confirmed-vat",
                    "13, 9, 6, 5, 3, 1 or 0 %, or {rate} if you confirm it",
                    rate = vat::percent(bp)
                );
                question("profile.vat_bp", bp, accepted)
            }
            None => Ok(()),
        }
    }

    /// Questions a payment that is a tenth above what is owed, has a slipped decimal point, or lies long ago.
    pub fn question_payment(&self, payment: &NewPayment, value_date: &str) -> Result<(), Refusal> {
        let (account, fen) = (&payment.account, payment.amount_fen);
        let is_refused = !(1..=AMOUNT_MAX_FEN).contains(&fen)
            || self.check_account(account).is_err()
            || self.ledger.payments.get(&books::payment_key(account, &payment.reference)).is_some();
        if !self.has_fulfilment_rules() || is_refused {
            return Ok(());
        }
        let balance = self.with_input_vat().ledger.totals(account, self.open_month()).closing_fen();
        let owed = match account {
            Account::Buyer(id) if payment.is_received => {
                balance.saturating_add(self.ledger.committed_fen(id))
            }
            _ if account.is_buyer() == payment.is_received => balance,
            _ => -balance,
        };
        let is_charged = |period: &Period| self.ledger.totals(account, period.month).total_fen != 0;
        let is_new = owed <= 0 && !self.ledger.periods.values().any(is_charged);
        let owed = owed.max(0);
        let most = if is_new { ADVANCE_MAX_FEN } else { owed.saturating_add(owed / 10) };
        let closed = self.ledger.periods.values().rfind(|period| period.closed_at.is_some());
        let dues =
            [balance.abs(), closed.map_or(0, |period| self.ledger.outstanding_fen(account, period.month))];
        let has_slipped = |due: &i64| {
            [10, 100].iter().any(|factor| fen == due / factor || fen == due.saturating_mul(*factor))
        };
        if fen > most || !dues.contains(&fen) && dues.iter().any(has_slipped) {
            let accepted = msg!("accepted-if-confirmed-payment", "an amount nearer to the {owed} that is owed, or this one if you confirm it", owed; fen);
            return question("amount_fen", fen, accepted);
        }
        match self.age_days(value_date) {
            Ok(days) if days > VALUE_DATE_DAYS => {
                let accepted = msg!(
                    "accepted-if-confirmed-date",
                    "a recent day, or this one, {days} days ago, if you confirm it",
                    days
                );
                question("value_date", value_date, accepted)
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slipped_digit_is_questioned_and_its_correction_is_not() {
        for (fen, old, median, passes) in [
            (120, Some(12_000), None, false),
            (1200, Some(12_000), None, false),
            (120_000, Some(12_000), Some(12_000), false),
            (0, Some(12_000), None, false),
            (120, None, None, false),
            (1_200_000, None, None, false),
            (120_000, None, Some(12_000), false),
            (18_000, Some(12_000), None, true),
            (40_000, None, Some(9000), true),
            (12_000, Some(120), None, true),
            (12_000, Some(1200), Some(12_000), true),
            (0, Some(0), None, true),
        ] {
            assert_eq!(question_rate("rate", fen, old, median).is_ok(), passes, "{old:?} to {fen}");
        }
    }
}
