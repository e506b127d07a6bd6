//! `millpool own sync`: a plant's orders from its ERP, with a result for each.

use super::plant;
use crate::commands::fulfilment::words;
use crate::commands::repeat::RepeatArgs;
use crate::commands::{Context, quote};
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use crate::{display, json};
use clap::Args;
use millpool_proto::v1::{OwnSyncOutcome, SyncOwnOrdersRequest, SyncOwnOrdersResponse};
use std::path::PathBuf;

#[derive(Args, Debug)]
#[command(after_help = "A faulty order is refused alone. The others are applied, and the exit code is 1.")]
pub(crate) struct SyncArgs {
    /// JSON or TOML with 'orders' and 'finish', as in the API's SyncOwnOrdersRequest; '-' reads JSON from standard input
    file: PathBuf,
    /// The plant [default: the file's, or your only one]
    #[arg(long)]
    plant: Option<String>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

pub(super) async fn run(args: &SyncArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let content = json::file(&args.file)?;
    let in_file = ["plant_id", "plantId"].iter().find_map(|key| content[key].as_str());
    let plant_id = args.plant.as_deref().or(in_file).filter(|id| !id.is_empty()).map(str::to_owned);
    plant::use_zone(plant_id.as_deref(), context).await?;

    let (request_id, clock) = context.request(&args.repeat);
    let request = json::read("SyncOwnOrdersRequest", content, &clock)
        .map_err(|why| format!("{}: {why}", args.file.display()))?;
    let request = SyncOwnOrdersRequest { request_id, plant_id: plant_id.unwrap_or_default(), ..request };
    let response = context.client()?.sync_own_orders(request).await?;

    context.output.answer("SyncOwnOrdersResponse", &response, |output| print(&response, output))?;
    if response.results.iter().any(|result| result.outcome() == OwnSyncOutcome::Refused) {
        return Err(Failure::Refused);
    }
    Ok(())
}

fn print(response: &SyncOwnOrdersResponse, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["ORDER", "ID", "RESULT", "COMPLETE", "STATUS", "REASON"]);
    for result in &response.results {
        sheet.row([
            result.reference.clone(),
            result.id.clone(),
            words::name(result.outcome().as_str_name(), "OWN_SYNC_OUTCOME_"),
            display::time(result.completes_at_s, &output.clock),
            words::name(result.status().as_str_name(), "OWN_ORDER_STATUS_"),
            display::refusal(result.refusal.as_ref(), &output.clock),
        ]);
    }
    sheet.drop_if_empty(&["REASON"]);
    output.sheet(&sheet)?;

    if response.orders_newly_late > 0 {
        output.line(format!(
            "Newly late or unplanned: {}; see 'millpool own list'.",
            response.orders_newly_late
        ))?;
    }
    quote::notes(&response.notes, output)
}
