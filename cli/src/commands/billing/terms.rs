//! `millpool terms`, and commercial terms in words for quotes, bookings and the policy.

use crate::commands::{Context, put::set, repeat::RepeatArgs};
use crate::display::{duration, money, percent};
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_messages::Message;
use millpool_proto::v1::{CommercialRules, CommercialTerms, CreditLimit, GetPolicyRequest, PutPolicyRequest};
use millpool_tables::values::{self, flag};

/// Show or change the policy's commercial rules: fees, VAT, credits and credit limits.
#[derive(Args, Debug)]
#[command(after_help = "\
Rules that you do not name stay as they are, and 0 turns one off. Existing bookings keep their terms.

Examples:
  millpool terms --suggested --fee 2%
  millpool terms --fee 3% --vat 13% --cancellation-fee 20% --cancellation-window 2d
  millpool terms --credit-limit 50,000 --buyer-limit tern=200,000")]
pub(crate) struct TermsArgs {
    /// Give each rule that is off its suggested value; other flags take precedence
    #[arg(long)]
    suggested: bool,
    /// The alliance's share of a member's income before VAT
    #[arg(long, value_name = "PERCENT", allow_hyphen_values = true, value_parser = flag(values::percent_bp))]
    fee: Option<u32>,
    /// The VAT that all prices include
    #[arg(long, value_name = "PERCENT", allow_hyphen_values = true, value_parser = flag(values::percent_bp))]
    vat: Option<u32>,
    /// The share of a cancelled operation's price that the buyer pays
    #[arg(long, value_name = "PERCENT", allow_hyphen_values = true, value_parser = flag(values::percent_bp))]
    cancellation_fee: Option<u32>,
    /// Charge that fee only for work that starts within this time
    #[arg(long, value_name = "DURATION", value_parser = flag(values::duration_s))]
    cancellation_window: Option<u32>,
    /// The buyer's credit for each started day after the promised time
    #[arg(long, value_name = "PERCENT", allow_hyphen_values = true, value_parser = flag(values::percent_bp))]
    late_credit: Option<u32>,
    /// The most that this credit can reach
    #[arg(long, value_name = "PERCENT", allow_hyphen_values = true, value_parser = flag(values::percent_bp))]
    late_credit_max: Option<u32>,
    /// The most that a buyer may owe, open bookings included
    #[arg(long, value_name = "CNY", allow_hyphen_values = true, value_parser = flag(values::money_fen))]
    credit_limit: Option<i64>,
    /// One buyer's own limit; ID=0 requires payment in advance, and ID=default removes it
    #[arg(long, value_name = "ID=CNY", value_parser = flag(buyer_limit))]
    buyer_limit: Vec<(String, Option<i64>)>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

fn buyer_limit(text: &str) -> Result<(String, Option<i64>), Message> {
    let (buyer, limit) =
        text.split_once('=').ok_or_else(|| Message::verbatim("a buyer and a limit, e.g. tern=50,000"))?;
    Ok((buyer.to_owned(), if limit == "default" { None } else { Some(values::money_fen(limit)?) }))
}

impl TermsArgs {
    fn applied_to(&self, mut rules: CommercialRules) -> CommercialRules {
        let terms = rules.terms.get_or_insert_default();
        set(&mut terms.fee_bp, &self.fee);
        set(&mut terms.vat_bp, &self.vat);
        set(&mut terms.cancellation_fee_bp, &self.cancellation_fee);
        set(&mut terms.cancellation_window_s, &self.cancellation_window);
        set(&mut terms.late_credit_bp_per_day, &self.late_credit);
        set(&mut terms.late_credit_max_bp, &self.late_credit_max);
        set(&mut rules.credit_limit_fen, &self.credit_limit);
        for (buyer, limit) in &self.buyer_limit {
            rules.credit_limits.retain(|limit| limit.buyer_id != *buyer);
            rules
                .credit_limits
                .extend(limit.map(|limit_fen| CreditLimit { buyer_id: buyer.clone(), limit_fen }));
            rules.credit_limits.sort_by(|a, b| a.buyer_id.cmp(&b.buyer_id));
        }
        rules
    }
}

/// Runs `terms`.
pub(crate) async fn run(args: &TermsArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let read = client.get_policy(GetPolicyRequest::default()).await?;
    let mut policy = read.policy.unwrap_or_default();
    let mut current = policy.commercial.take().unwrap_or_default();
    current.terms.get_or_insert_default();

    let rules = args.applied_to(match &read.suggested_commercial {
        _ if !args.suggested => current.clone(),
        Some(suggested) => completed(&current, suggested),
        None => return Err(Failure::Usage("--suggested needs an operator's token".to_owned())),
    });
    if rules != current {
        policy.commercial = Some(rules.clone());
        let request_id = context.request(&args.repeat).0;
        client
            .put_policy(PutPolicyRequest {
                request_id,
                expected_revision: policy.revision,
                policy: Some(policy),
            })
            .await?;
    }
    context
        .output
        .answer("CommercialRules", &rules, |output| print(&rules, read.suggested_commercial.as_ref(), output))
}

/// The rules, with the suggestion for each that is off.
fn completed(rules: &CommercialRules, suggested: &CommercialRules) -> CommercialRules {
    let mut rules = rules.clone();
    let terms = rules.terms.get_or_insert_default();
    let usual = suggested.terms.unwrap_or_default();

    if terms.vat_bp == 0 {
        terms.vat_bp = usual.vat_bp;
    }
    if terms.fee_bp == 0 {
        terms.fee_bp = usual.fee_bp;
    }
    if terms.cancellation_fee_bp == 0 {
        terms.cancellation_fee_bp = usual.cancellation_fee_bp;
        terms.cancellation_window_s = usual.cancellation_window_s;
    }
    if terms.late_credit_bp_per_day == 0 {
        terms.late_credit_bp_per_day = usual.late_credit_bp_per_day;
        terms.late_credit_max_bp = usual.late_credit_max_bp;
    }
    if rules.credit_limit_fen == 0 {
        rules.credit_limit_fen = suggested.credit_limit_fen;
    }
    rules
}

fn print(
    rules: &CommercialRules,
    suggested: Option<&CommercialRules>,
    output: &mut Output,
) -> Result<(), Failure> {
    let rows = rule_rows(rules);
    match rows.as_slice() {
        [] => output.line("All commercial rules are off.")?,
        rows => output.particulars(rows)?,
    }

    let mut added = suggested.map(|suggested| rule_rows(&completed(rules, suggested))).unwrap_or_default();
    added.retain(|row| !rows.contains(row));
    if !added.is_empty() {
        output.line("\n'millpool terms --suggested' would add:")?;
        output.particulars(&added)?;
    }
    Ok(())
}

/// The terms that are on, as names and texts.
pub(crate) fn rows(terms: Option<CommercialTerms>) -> Vec<(&'static str, String)> {
    let terms = terms.unwrap_or_default();
    let window = match terms.cancellation_window_s {
        0 => "the cancelled work".to_owned(),
        seconds => format!("work that starts within {}", duration(seconds.into())),
    };
    let most = percent(if terms.late_credit_max_bp == 0 { 10_000 } else { terms.late_credit_max_bp });
    let all = [
        ("VAT", terms.vat_bp, "included in the price".to_owned()),
        ("alliance fee", terms.fee_bp, "paid by the member".to_owned()),
        (
            "cancellation",
            terms.cancellation_fee_bp,
            format!("of {window}, returned as far as the time is resold"),
        ),
        (
            "late credit",
            terms.late_credit_bp_per_day,
            format!("for each started day after the promise, up to {most}"),
        ),
    ];
    all.into_iter()
        .filter(|(_, bp, _)| *bp > 0)
        .map(|(name, bp, text)| (name, format!("{} {text}", percent(bp))))
        .collect()
}

/// The same with the credit limits.
pub(crate) fn rule_rows(rules: &CommercialRules) -> Vec<(&'static str, String)> {
    let general = (rules.credit_limit_fen > 0).then(|| money(rules.credit_limit_fen));
    let own =
        rules.credit_limits.iter().map(|limit| format!("{} for {}", money(limit.limit_fen), limit.buyer_id));
    rows(rules.terms)
        .into_iter()
        .chain(general.into_iter().chain(own).map(|text| ("credit limit", text)))
        .collect()
}
