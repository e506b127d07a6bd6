//! `own catch-up`: the cheapest ways to be on time.
//!
//! One call shows the packages, and a second applies one from the same draft. Unlike other changes, an outdated draft
//! is never planned again here, because that could buy what the user has not seen.

mod options;
mod report;

use super::draft::{self, Done};
use super::plant;
use crate::commands::Context;
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_proto::v1::{GetOwnDraftRequest, OwnDraft, OwnDraftStatus, OwnPackage, PlanOwnWorkRequest};
use options::OptionArgs;

const START_AGAIN: &str =
    "Run 'millpool own catch-up' again and choose from its packages; no order is bought twice.";

#[derive(Args, Debug)]
#[command(after_help = "\
Example:
  millpool own catch-up --evening 4h --days-off --overtime-rate 80
  millpool own catch-up --buy 'WO-17 size=Φ40x120 mass=1.2kg material=45钢'
  millpool own catch-up --draft ID --apply 2")]
pub(crate) struct CatchUpArgs {
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
    /// The most time to search [default: 10]
    #[arg(long, value_name = "N", conflicts_with = "draft", value_parser = clap::value_parser!(u32).range(1..=120))]
    seconds: Option<u32>,
    /// Show the packages of an earlier call instead of searching
    #[arg(long, value_name = "ID", conflicts_with = "OptionArgs")]
    draft: Option<String>,
    /// Apply this package of the draft, and book its purchases; 0 only replans
    #[arg(long, value_name = "N", requires = "draft", conflicts_with_all = ["OptionArgs", "seconds"])]
    apply: Option<u32>,
    /// Proceed even if orders that were on time become late
    #[arg(long, requires = "apply")]
    accept_late: bool,
    #[command(flatten)]
    options: OptionArgs,
}

pub(super) async fn run(args: &CatchUpArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let Some(id) = &args.draft else { return search(args, context).await };

    match resume(id, args, context).await {
        Err(Failure::Client(error)) if matches!(error.reason(), "UNKNOWN_ID" | "REVISION_MISMATCH") => {
            context.output.notice(format!("The draft has expired or is out of date. {START_AGAIN}"))?;
            Err(error.into())
        }
        result => result,
    }
}

async fn search(args: &CatchUpArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let client = context.client()?;
    let mut request = PlanOwnWorkRequest {
        draft_id: client.fresh_request_id(),
        seconds: args.seconds.unwrap_or(0),
        catch_up: Some(args.options.read(plant_id)?),
        ..Default::default()
    };

    let draft = draft::plan(&client, &mut request, &mut context.output).await?;
    if draft.status() == OwnDraftStatus::Cancelled {
        draft::discard(&client, &draft.id).await;
    }
    show(&Done::previewed(draft, &client), &mut context.output)
}

/// Shows or applies the draft of an earlier call.
async fn resume(id: &str, args: &CatchUpArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    plant::use_zone(args.plant.as_deref(), context).await?;
    let client = context.client()?;
    let output = &mut context.output;

    let request = GetOwnDraftRequest { draft_id: id.to_owned() };
    let mut draft = client.get_own_draft(request).await?.draft.unwrap_or_default();
    let is_open = draft.status() == OwnDraftStatus::Ready && draft.catch_up.is_some();
    let Some(number) = args.apply.filter(|_| is_open) else {
        return show(&Done::previewed(draft, &client), output);
    };

    let package = package(&draft, number)?;
    if package.orders_newly_late > 0 && !args.accept_late {
        output.answer("OwnDraft", &draft, |output| report::package(number, &package, output))?;
        output.notice("Nothing was changed; add --accept-late to proceed.")?;
        return Err(Failure::Refused);
    }

    draft::apply(&client, id, number, output).await?;
    draft.set_status(OwnDraftStatus::Applied);
    output.answer("OwnDraft", &draft, |output| {
        output.line("Applied.")?;
        report::package(number, &package, output)
    })
}

fn package(draft: &OwnDraft, number: u32) -> Result<OwnPackage, String> {
    let packages = report::packages(draft);
    let last = packages.len() - 1;

    packages
        .into_iter()
        .nth(number as usize)
        .ok_or_else(|| format!("--apply {number}: the draft has no such package; choose from 0 to {last}"))
}

fn show(done: &Done, output: &mut Output) -> Result<(), Failure> {
    let draft = &done.draft;
    if draft.status() == OwnDraftStatus::Ready && draft.catch_up.is_none() {
        output.error("the draft has no packages, because it is for another change")?;
        return Err(Failure::Refused);
    }

    output.answer("OwnDraft", draft, |output| match draft.status() {
        OwnDraftStatus::Ready => report::print(draft, output),
        _ => Ok(()),
    })?;

    match draft.status() {
        OwnDraftStatus::Ready => output.notice("Nothing was changed.")?,
        OwnDraftStatus::Applied => {
            output.notice("A package of this draft is already applied; nothing more was changed.")?
        }
        OwnDraftStatus::Cancelled => output.error("cancelled; nothing was changed")?,
        OwnDraftStatus::Planning => {
            output.error("the draft is still being planned; repeat the command shortly")?
        }
        OwnDraftStatus::Refused | OwnDraftStatus::Unspecified => {}
    }
    done.result()
}
