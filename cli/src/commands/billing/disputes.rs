//! `millpool disputes`.

use super::AccountArgs;
use crate::commands::pages::{LimitArgs, gather, notice_rest};
use crate::commands::{Context, repeat::RepeatArgs};
use crate::display::{account_name, amount, money};
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    AnswerDisputeRequest, Dispute, ListDisputesRequest, ListDisputesResponse, OpenDisputeRequest,
    ResolveDisputeRequest, ReverseRulingRequest,
};
use millpool_tables::billing::labels;
use millpool_tables::values::{self, flag};

/// The subcommands of `disputes`.
#[derive(Subcommand, Debug)]
pub(crate) enum DisputesCommand {
    /// List disputes
    List {
        /// Only unresolved ones
        #[arg(long)]
        open: bool,
        /// The number of rows
        #[command(flatten)]
        limit: LimitArgs,
    },
    /// Dispute a line of your statement
    Open(LineArgs),
    /// Grant a credit in the open month, or reject the dispute
    #[command(
        after_help = "Example:\n  millpool disputes resolve 17 --buyer tern --credit 60 --reason 'setup counted twice'"
    )]
    Resolve {
        /// The disputed line
        #[command(flatten)]
        line: LineArgs,
        /// The credit; 0 rejects the dispute
        #[arg(long, value_name = "CNY", allow_hyphen_values = true, value_parser = flag(credit_fen))]
        credit: i64,
        /// The alliance pays a buyer's credit, instead of those who earned the charge
        #[arg(long)]
        from_alliance: bool,
    },
    /// Answer a buyer's dispute of your charge, before the operator rules
    Answer(LineArgs),
    /// Take back a ruling with its credit; the dispute is then open again
    Reverse(LineArgs),
}

/// A line of a statement, and the reason for a request about it.
#[derive(Args, Debug)]
pub(crate) struct LineArgs {
    /// The number in the statement's ENTRY column
    entry: u64,
    #[command(flatten)]
    account: AccountArgs,
    /// The reason, at most 500 characters
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// With 'resolve': accept a credit that is questioned as a likely typing error
    #[arg(long)]
    confirm: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

fn credit_fen(text: &str) -> Result<i64, String> {
    values::money_fen(text).map_err(|accepted| format!("0 to 10,000,000,000 {accepted}"))
}

/// Runs `disputes`.
pub(crate) async fn run(command: &DisputesCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    match command {
        DisputesCommand::List { open, limit } => {
            let all = gather(*limit, async |page| {
                let page = client
                    .list_disputes(ListDisputesRequest {
                        open_only: *open,
                        page: Some(page),
                        consistency: None,
                    })
                    .await?;
                Ok((page.header, page.disputes, page.next_page_token))
            });
            let (header, disputes, next_page_token) = all.await?;
            let list = ListDisputesResponse { header, disputes, next_page_token };
            context.output.answer("ListDisputesResponse", &list, |output| print(&list.disputes, output))?;
            notice_rest(list.disputes.len(), &list.next_page_token, &mut context.output)
        }
        DisputesCommand::Open(line) => {
            let request = OpenDisputeRequest {
                request_id: context.request(&line.repeat).0,
                account: line.account.get(),
                entry_id: line.entry,
                reason: line.reason.clone(),
            };
            let opened = client.open_dispute(request).await.map_err(|error| line.account.explain(error))?;
            context
                .output
                .answer("OpenDisputeResponse", &opened, |output| print(opened.dispute.as_slice(), output))
        }
        DisputesCommand::Resolve { line, credit, from_alliance } => {
            let request = ResolveDisputeRequest {
                account: Some(line.account.required()?),
                request_id: context.request(&line.repeat).0,
                entry_id: line.entry,
                credit_fen: *credit,
                resolution: line.reason.clone(),
                from_alliance: *from_alliance,
                confirmed: line.confirm,
            };
            let resolved = client.resolve_dispute(request).await?;
            if resolved
                .dispute
                .as_ref()
                .is_some_and(|it| it.answered_at_s == 0 && it.answer_by_s > it.resolved_at_s)
            {
                context.output.notice("The member has not answered, and still had time to. 'millpool disputes reverse' takes the ruling back.")?;
            }
            context.output.answer("ResolveDisputeResponse", &resolved, |output| {
                print(resolved.dispute.as_slice(), output)
            })
        }
        DisputesCommand::Answer(line) => {
            let request = AnswerDisputeRequest {
                request_id: context.request(&line.repeat).0,
                entry_id: line.entry,
                answer: line.reason.clone(),
            };
            let done = client.answer_dispute(request).await?;
            context
                .output
                .answer("AnswerDisputeResponse", &done, |output| print(done.dispute.as_slice(), output))
        }
        DisputesCommand::Reverse(line) => {
            let request = ReverseRulingRequest {
                account: Some(line.account.required()?),
                request_id: context.request(&line.repeat).0,
                entry_id: line.entry,
                reason: line.reason.clone(),
            };
            let done = client.reverse_ruling(request).await?;
            context
                .output
                .answer("ReverseRulingResponse", &done, |output| print(done.dispute.as_slice(), output))
        }
    }
}

fn print(disputes: &[Dispute], output: &mut Output) -> Result<(), Failure> {
    if disputes.is_empty() {
        return Ok(output.line("No disputes.")?);
    }
    let mut sheet = Sheet::new(&[
        ">ENTRY",
        "PARTY",
        "MONTH",
        "BOOKING",
        ">CNY",
        "STATUS",
        "REASON",
        "ANSWER",
        "RESOLUTION",
    ]);
    for dispute in disputes {
        let line = dispute.line.clone().unwrap_or_default();
        let status = match (dispute.resolved_at_s, dispute.credit_fen) {
            (0, _) => "open".to_owned(),
            (_, 0) => "rejected".to_owned(),
            (_, fen) => format!("credited {}", money(fen)),
        };
        sheet.row([
            line.entry_id.to_string(),
            account_name(dispute.account.as_ref()),
            line.month,
            labels::job(&line.item.unwrap_or_default()),
            amount(if line.paid_fen == 0 { line.amount_fen } else { line.paid_fen }),
            status,
            dispute.reason.clone(),
            dispute.answer.clone(),
            dispute.resolution.clone(),
        ]);
    }
    sheet.drop_if_empty(&["ANSWER", "RESOLUTION"]);
    Ok(output.sheet(&sheet)?)
}
