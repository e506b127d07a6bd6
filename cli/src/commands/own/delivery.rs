//! `own when`: the soonest delivery of a known part.

use super::{overtime, plant};
use crate::commands::{Context, impact, quote};
use crate::display;
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_proto::v1::{EstimateOwnDeliveryRequest, EstimateOwnDeliveryResponse, OwnSoonerDelivery};
use millpool_tables::values::{self, When, flag};

#[derive(Args, Debug)]
pub(crate) struct WhenArgs {
    /// A part of an open or recent order, or that order's reference
    part: String,
    /// Number of pieces
    #[arg(long, value_name = "N", value_parser = flag(values::count))]
    quantity: u32,
    /// When the material is there [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    release: Option<When>,
    /// The plant [default: any of yours]
    #[arg(long)]
    plant: Option<String>,
}

pub(super) async fn run(args: &WhenArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    plant::use_zone(args.plant.as_deref(), context).await?;
    let request = EstimateOwnDeliveryRequest {
        plant_id: args.plant.clone().unwrap_or_default(),
        part: args.part.clone(),
        quantity: args.quantity,
        release_s: plant::time("--release", args.release.as_ref(), context)?.unwrap_or(0),
    };

    let estimate = context.client()?.estimate_own_delivery(request).await?;
    context.output.answer("EstimateOwnDeliveryResponse", &estimate, |output| print(&estimate, output))
}

fn print(estimate: &EstimateOwnDeliveryResponse, output: &mut Output) -> Result<(), Failure> {
    output.line(match estimate.completes_at_s {
        0 => "No date within 180 days leaves your other orders unharmed.".to_owned(),
        at_s => format!(
            "Complete by {}. No other order becomes late or later.",
            display::time(at_s, &output.clock)
        ),
    })?;
    output.line(format!("The route is that of order {}. Nothing was stored.", estimate.based_on))?;

    for sooner in &estimate.sooner {
        print_sooner(sooner, output)?;
    }
    quote::notes(&estimate.notes, output)
}

fn print_sooner(sooner: &OwnSoonerDelivery, output: &mut Output) -> Result<(), Failure> {
    output.line(format!("\nSooner, by {}, takes:", display::time(sooner.completes_at_s, &output.clock)))?;

    if !sooner.overtime.is_empty() {
        let periods = sooner.overtime.iter().map(|period| (period.machine_name.as_str(), period.window));
        output.sheet(&overtime::sheet(periods, &output.clock))?;
    }
    if let Some(delays) = &sooner.delays {
        impact::print_delays(delays, output)?;
    }
    Ok(())
}
