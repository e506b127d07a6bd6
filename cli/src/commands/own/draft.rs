//! Planning a change, showing its preview, and applying it unless it needs a confirmation that was not given.

use super::preview;
use crate::client::error::ErrorDetails;
use crate::client::{Client, ClientError, ErrorKind};
use crate::commands::{Context, export};
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_proto::v1::{
    ApplyOwnDraftRequest, CancelOwnDraftRequest, OrderRefusal, OwnChange, OwnDraft, OwnDraftStatus,
    PlanOwnWorkRequest,
};
use std::time::Duration;
use tokio::signal::ctrl_c;

/// How often a draft is planned again if it is lost or outdated when it is applied.
const REPLANS_MAX: u32 = 3;
const REPLAN_SECONDS: u32 = 10;
/// The longest wait for discarding a draft, which otherwise expires by itself.
const DISCARD_WAIT: Duration = Duration::from_secs(2);

#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Planning")]
pub(crate) struct DraftArgs {
    /// Show the preview without changing anything
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Proceed even if orders that were on time become late
    #[arg(long)]
    pub(super) accept_late: bool,
    /// Proceed even if an import is questioned, e.g. because it looks older than the last one or cut short
    #[arg(long)]
    pub(super) accept_doubts: bool,
    /// Also search for a better sequence of all orders; otherwise a change moves only what it must
    #[arg(long)]
    pub(super) replan: bool,
    /// Plan to displace pool work where that reduces lateness or lets a pin hold
    #[arg(long)]
    pub(super) take_back: bool,
    /// Proceed even if pool work is displaced; you pay for a more expensive stand-in and for late credits
    #[arg(long, requires = "take_back")]
    pub(super) accept_disturbance: bool,
    /// The most time to search [default: 10 for a replan, otherwise by the size of the change]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=120))]
    pub(super) seconds: Option<u32>,
}

impl DraftArgs {
    /// The same for a replan.
    pub(super) fn thorough(&self) -> DraftArgs {
        DraftArgs { replan: true, ..self.clone() }
    }

    /// The most time to search; 0 leaves it to the coordinator.
    fn search_s(&self) -> u32 {
        self.seconds.unwrap_or(if self.replan { REPLAN_SECONDS } else { 0 })
    }

    /// The flags that a draft needs and that were not given.
    fn missing_for(&self, draft: &OwnDraft) -> Vec<&'static str> {
        let late = (draft.orders_newly_late > 0 && !self.accept_late).then_some("--accept-late");
        let taken =
            (!draft.taken_back.is_empty() && !self.accept_disturbance).then_some("--accept-disturbance");
        let doubted = (!draft.doubts.is_empty() && !self.accept_doubts).then_some("--accept-doubts");

        late.into_iter().chain(taken).chain(doubted).collect()
    }
}

/// A draft in its final status.
pub(super) struct Done {
    pub(super) draft: OwnDraft,
    is_dry_run: bool,
    endpoint: String,
}

impl Done {
    /// A draft that is only to be shown.
    pub(super) fn previewed(draft: OwnDraft, client: &Client) -> Self {
        Self { draft, is_dry_run: true, endpoint: client.preferred_endpoint().to_owned() }
    }

    /// Success if it was applied, or previewed as asked.
    pub(super) fn result(&self) -> Result<(), Failure> {
        match (&self.draft.refusal, self.draft.status()) {
            (Some(refusal), _) => Err(self.error(refusal.clone()).into()),
            (_, OwnDraftStatus::Applied) => Ok(()),
            (_, OwnDraftStatus::Ready) if self.is_dry_run => Ok(()),
            _ => Err(Failure::Refused),
        }
    }

    /// A draft's refusal as that of a call, so that it is printed and translated alike.
    fn error(&self, refusal: OrderRefusal) -> ClientError {
        let OrderRefusal { reason, message, field, value, typed_message, .. } = refusal;
        let mut details = ErrorDetails {
            reason,
            message,
            endpoint: self.endpoint.clone(),
            ..ErrorDetails::none("PlanOwnWork")
        };
        let rows = [("field".to_owned(), field), ("value".to_owned(), value)];
        details.metadata.extend(rows.into_iter().filter(|(_, text)| !text.is_empty()));
        if let Some(typed) = typed_message.and_then(|typed| typed.to_message()) {
            details.metadata.extend(typed.to_metadata());
        }
        ClientError { kind: ErrorKind::Refused, details: Box::new(details) }
    }
}

/// [`carry_out`], with the draft as the JSON output.
pub(super) async fn run(
    change: OwnChange,
    args: &DraftArgs,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let done = carry_out(change, args, context).await?;
    context.output.answer("OwnDraft", &done.draft, |_| Ok(()))?;
    done.result()
}

/// Plans a change, applies it if the flags allow, and prints its preview for people.
pub(super) async fn carry_out(
    change: OwnChange,
    args: &DraftArgs,
    context: &mut Context<'_>,
) -> Result<Done, Failure> {
    let (client, output) = (context.client()?, &mut context.output);
    let mut request = PlanOwnWorkRequest {
        change: Some(change),
        seconds: args.search_s(),
        take_back: args.take_back,
        replan: args.replan,
        ..Default::default()
    };
    let mut replans = 0;
    let draft = loop {
        request.draft_id = client.fresh_request_id();
        let draft = plan(&client, &mut request, output).await?;
        if draft.status() != OwnDraftStatus::Ready || args.dry_run || !args.missing_for(&draft).is_empty() {
            discard(&client, &draft.id).await;
            break draft;
        }
        match apply(&client, &draft.id, 0, output).await {
            Ok(()) => break OwnDraft { status: OwnDraftStatus::Applied.into(), ..draft },
            Err(Failure::Client(error))
                if replans < REPLANS_MAX && matches!(error.reason(), "UNKNOWN_ID" | "REVISION_MISMATCH") =>
            {
                replans += 1;
                output.notice("The leader or the plan has changed; planning again.")?;
            }
            Err(failure) => return Err(failure),
        }
    };
    if !output.json && matches!(draft.status(), OwnDraftStatus::Ready | OwnDraftStatus::Applied) {
        // The change stands even if the names cannot be read.
        let machines = export::machines(&client, "").await.unwrap_or_default();
        preview::print(&draft, &machines, output)?;
    }
    advise(&draft, args, output)?;
    Ok(Done { draft, is_dry_run: args.dry_run, endpoint: client.preferred_endpoint().to_owned() })
}

pub(super) async fn plan(
    client: &Client,
    request: &mut PlanOwnWorkRequest,
    output: &mut Output<'_>,
) -> Result<OwnDraft, Failure> {
    let mut shown = None;
    let progress = |draft: &OwnDraft| {
        let tenths = draft.progress_percent / 10;
        if shown.replace(tenths) != Some(tenths) {
            // The draft is worth having even if its progress cannot be shown.
            let _unwritten = output.notice(format!("Planning: {} %", draft.progress_percent));
        }
    };
    tokio::select! {
        draft = client.await_own_draft(request, progress) => Ok(draft?),
        Ok(()) = ctrl_c() => Ok(OwnDraft { id: request.draft_id.clone(), status: OwnDraftStatus::Cancelled.into(), ..Default::default() }),
    }
}

/// Commits a draft with one of its packages for catching up, or with none for 0.
pub(super) async fn apply(
    client: &Client,
    id: &str,
    package_number: u32,
    output: &mut Output<'_>,
) -> Result<(), Failure> {
    let request = ApplyOwnDraftRequest { draft_id: id.to_owned(), package_number };
    let why = tokio::select! {
        applied = client.apply_own_draft(request) => match applied {
            Err(error) if error.kind == ErrorKind::OutcomeUnknown => error.to_string(),
            known => return Ok(known.map(drop)?),
        },
        Ok(()) = ctrl_c() => "interrupted; the change may have been applied".to_owned(),
    };
    output.error(&format!(
        "{why}\nCheck with 'millpool own list', or repeat the command: it adds nothing twice."
    ))?;
    Err(Failure::InDoubt)
}

pub(super) async fn discard(client: &Client, id: &str) {
    let request = CancelOwnDraftRequest { draft_id: id.to_owned() };
    let _expires_anyway = tokio::time::timeout(DISCARD_WAIT, client.cancel_own_draft(request)).await;
}

fn advise(draft: &OwnDraft, args: &DraftArgs, output: &mut Output) -> Result<(), Failure> {
    let (status, missing) = (draft.status(), args.missing_for(draft).join(" and "));

    if let Some(offer) = replan_offer(draft, args) {
        output.notice(offer)?;
    }
    if draft.take_back_would_help {
        output.notice("Pool work is in the way. --take-back previews a plan that displaces it.")?;
    }
    match status {
        OwnDraftStatus::Cancelled => output.error("cancelled; nothing was changed")?,
        OwnDraftStatus::Ready if missing.is_empty() => output.notice("Nothing was changed.")?,
        OwnDraftStatus::Ready => output.notice(format!("Nothing was changed; add {missing} to proceed."))?,
        _ => {}
    }
    Ok(())
}

/// A change moves only what it must, so a replan may help the orders that it leaves late.
fn replan_offer(draft: &OwnDraft, args: &DraftArgs) -> Option<&'static str> {
    if args.replan || draft.after.unwrap_or_default().late == 0 {
        return None;
    }

    match draft.status() {
        OwnDraftStatus::Ready => {
            Some("Orders are late. --replan also searches for a better sequence of all orders.")
        }
        OwnDraftStatus::Applied => {
            Some("Orders are late. 'millpool own replan' searches for a better sequence.")
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::OwnTotals;

    #[test]
    fn a_replan_is_offered_while_a_change_leaves_orders_late() {
        let on_time = OwnDraft { status: OwnDraftStatus::Ready.into(), ..Default::default() };
        let late = OwnDraft { after: Some(OwnTotals { late: 1, ..Default::default() }), ..on_time.clone() };
        let args = DraftArgs::default();

        assert!(replan_offer(&late, &args).unwrap().contains("--replan"));
        assert_eq!(replan_offer(&late, &args.thorough()), None);
        assert_eq!(replan_offer(&on_time, &args), None);
    }

    #[test]
    fn a_doubted_import_needs_its_own_confirmation() {
        let draft = OwnDraft { doubts: vec![Default::default()], ..Default::default() };
        let daily = DraftArgs { accept_late: true, ..Default::default() };

        assert_eq!(daily.missing_for(&draft), ["--accept-doubts"]);
        assert!(DraftArgs { accept_doubts: true, ..daily }.missing_for(&draft).is_empty());
    }
}
