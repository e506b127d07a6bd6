//! `millpool billing details` and `ageing`.

use super::AccountArgs;
use crate::commands::{Context, repeat::RepeatArgs};
use crate::display::{account_name, amount, percent};
use crate::failure::Failure;
use crate::output::Sheet;
use clap::Args;
use millpool_proto::v1::{GetAgeingRequest, GetBillingProfileRequest, PutBillingProfileRequest};
use millpool_tables::values::{self, flag};

/// Show or change your details on statements; an operator's are those of the issuer.
#[derive(Args, Debug)]
pub(crate) struct DetailsArgs {
    #[command(flatten)]
    account: AccountArgs,
    /// The registered name, which is also that of the bank account
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    /// The unified social credit code
    #[arg(long, value_name = "TEXT")]
    tax_number: Option<String>,
    /// The address and phone number
    #[arg(long, value_name = "TEXT")]
    address: Option<String>,
    /// The bank and its branch
    #[arg(long, value_name = "TEXT")]
    bank: Option<String>,
    /// The account number
    #[arg(long, value_name = "TEXT")]
    bank_account: Option<String>,
    /// For the issuer: days from a month's close until payment is due [default: 30]
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=365))]
    payment_days: Option<u32>,
    /// For a member: the VAT rate on its invoices to the alliance, e.g. 13% or 1%
    #[arg(long, value_name = "PERCENT", allow_hyphen_values = true, value_parser = flag(values::percent_bp))]
    vat: Option<u32>,
    /// The first month of that rate; it must not be closed [default: the current month]
    #[arg(long, value_name = "YYYY-MM", requires = "vat")]
    vat_from: Option<String>,
    /// Accept a tax number or VAT rate that is questioned as a likely typing error
    #[arg(long)]
    confirm: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

pub(super) async fn details(args: &DetailsArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let request = GetBillingProfileRequest { account: args.account.get(), consistency: None };
    let old = client.get_billing_profile(request).await?.profile.unwrap_or_default();
    let mut profile = old.clone();
    for (field, given) in [
        (&mut profile.legal_name, &args.name),
        (&mut profile.tax_number, &args.tax_number),
        (&mut profile.address, &args.address),
        (&mut profile.bank_name, &args.bank),
        (&mut profile.bank_account, &args.bank_account),
    ] {
        if let Some(given) = given {
            field.clone_from(given);
        }
    }
    profile.payment_days = args.payment_days.unwrap_or(old.payment_days);
    if profile != old || args.vat_from.is_some() || args.vat.is_some_and(|bp| Some(bp) != old.vat_bp) {
        profile.vat_bp = args.vat;
        let request = PutBillingProfileRequest {
            request_id: context.request(&args.repeat).0,
            profile: Some(profile),
            confirmed: args.confirm,
            vat_from_month: args.vat_from.clone().unwrap_or_default(),
        };
        profile = client.put_billing_profile(request).await?.profile.unwrap_or_default();
    }
    context.output.answer("BillingProfile", &profile, |output| {
        Ok(output.particulars(&[
            ("details of", account_name(profile.account.as_ref())),
            ("name", profile.legal_name.clone()),
            ("tax number", profile.tax_number.clone()),
            (
                "VAT rate",
                profile
                    .vat_bp
                    .map(|bp| format!("{} since {}", percent(bp), profile.vat_since_month))
                    .unwrap_or_default(),
            ),
            ("address", profile.address.clone()),
            ("bank", profile.bank_name.clone()),
            ("bank account", profile.bank_account.clone()),
            (
                "days to pay",
                if profile.payment_days == 0 { String::new() } else { profile.payment_days.to_string() },
            ),
        ])?)
    })
}

pub(super) async fn ageing(context: &mut Context<'_>) -> Result<(), Failure> {
    let list = context.client()?.get_ageing(GetAgeingRequest::default()).await?;
    context.output.answer("GetAgeingResponse", &list, |output| {
        let mut sheet = Sheet::new(&[
            "ACCOUNT",
            "COMPANY",
            ">BALANCE",
            ">NOT DUE",
            ">1-30 DAYS",
            ">31-60",
            ">61-90",
            ">OVER 90",
        ]);
        for balance in &list.balances {
            let band = |at: usize| amount(balance.overdue_fen.get(at).copied().unwrap_or(0));
            sheet.row([
                account_name(balance.account.as_ref()),
                balance.name.clone(),
                amount(balance.total_fen),
                amount(balance.not_due_fen),
                band(0),
                band(1),
                band(2),
                band(3),
            ]);
        }
        output.sheet(&sheet)?;
        Ok(output.line("Amounts are in CNY. The alliance owes the negative ones.")?)
    })
}
