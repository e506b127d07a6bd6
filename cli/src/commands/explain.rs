//! `millpool explain`: why a booking is scheduled as it is, or why an order cannot be scheduled, and what would help.

use super::Context;
use super::order_options::OrderFlags;
use super::quote::obstacles;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::Args;
use millpool_proto::v1::{ExplainRequest, ExplainResponse};

/// Explain why a booking or order cannot finish sooner, and what would help.
#[derive(Args, Debug)]
#[command(after_help = "\
Examples:
  millpool explain b000042
  millpool explain --order bracket.toml --due tomorrow")]
pub(crate) struct ExplainArgs {
    /// The booking, e.g. b000042; or describe an order
    #[arg(conflicts_with_all = ["OrderArgs", "OptionArgs"])]
    booking: Option<String>,
    #[command(flatten)]
    order: OrderFlags,
}

/// Runs it.
pub(crate) async fn run(args: &ExplainArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = match &args.booking {
        Some(booking_id) => ExplainRequest { booking_id: booking_id.clone(), order: None },
        None => {
            let order = args.order.read(&context.output.clock)?;
            ExplainRequest { booking_id: String::new(), order: Some(order) }
        }
    };
    let answer = context.client()?.explain(request).await?;
    context.output.answer("ExplainResponse", &answer, |output| print(&answer, output))
}

fn print(answer: &ExplainResponse, output: &mut Output) -> Result<(), Failure> {
    for reason in &answer.reasons {
        output.line(format!("- {}", display::legible(reason, "", &output.clock)))?;
    }
    obstacles(&answer.obstacles, output)?;
    if answer.relaxations.is_empty() {
        return Ok(());
    }
    output.line("\nWhat would help")?;
    let mut sheet = Sheet::new(&["IF RELAXED", "DONE", ">PRICE"]);
    for relaxation in &answer.relaxations {
        sheet.row([
            relaxation.what.clone(),
            display::time(relaxation.completes_at_s, &output.clock),
            display::money(relaxation.price_fen),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}
