//! `own buy`: steps of an order from the pool.

use super::{lookup, step_labels, step_names};
use crate::client::ErrorKind;
use crate::commands::details::{DetailsArgs, DrawingFiles};
use crate::commands::repeat::RepeatArgs;
use crate::commands::{Context, billing, booking, machine_names, quote};
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use crate::{display, route};
use clap::Args;
use millpool_proto::v1::{
    self, BuyOwnOrderRequest, OwnOrder, OwnPurchase, QuoteOwnOrderRequest, QuoteOwnOrderResponse, Size,
};
use millpool_tables::values::{self, flag};

#[derive(Args, Debug)]
pub(crate) struct BuyArgs {
    /// The order's reference or id
    order: String,
    /// Material [default: the order's]
    #[arg(long, value_name = "NAME")]
    material: Option<String>,
    /// Outer size of the raw workpiece, mm, e.g. 200x120x60, Φ50x200
    #[arg(long, value_name = "XxYxZ", value_parser = flag(values::workpiece))]
    size: Size,
    /// Mass of the raw workpiece, e.g. 3kg
    #[arg(long, value_parser = flag(values::mass_g))]
    mass: u64,
    /// The first step to buy: its position from 1, its name, or a number as in op10. Steps that have started are
    /// skipped [default: the first]
    #[arg(long, value_name = "STEP")]
    from_step: Option<String>,
    /// How many steps to buy; the later ones stay at your plant [default: all to the end]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    steps: Option<u32>,
    /// A machine class for each step of the whole route; an empty one is that of the step's machine
    #[arg(long, value_name = "CLASS,...", value_delimiter = ',')]
    classes: Vec<String>,
    /// Time from completion until the parts are at your plant
    #[arg(long, value_name = "DURATION", value_parser = flag(values::duration_s), default_value = "0s")]
    delivery: u32,
    /// Book the soonest option; without this, only the options are shown
    #[arg(long)]
    book: bool,
    /// Book the soonest option that costs at most this
    #[arg(long, value_name = "CNY", requires = "book", value_parser = flag(values::some_money_fen))]
    at_most: Option<i64>,
    /// Book even if the parts come no sooner than from your own plan
    #[arg(long, requires = "book")]
    accept_late: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
    #[command(flatten)]
    details: DetailsArgs,
}

impl BuyArgs {
    fn purchase(&self, from_step: u32) -> Option<OwnPurchase> {
        Some(OwnPurchase {
            reference: self.order.clone(),
            from_step,
            step_count: self.steps.unwrap_or(0),
            material: self.material.clone().unwrap_or_default(),
            size: Some(self.size),
            mass_g: self.mass,
            class_names: self.classes.clone(),
            delivery_s: self.delivery,
        })
    }

    /// When the order is complete with an option; 0 if it is unplanned.
    fn completes_at_s(&self, quoted: &QuoteOwnOrderResponse, option: &v1::Option) -> i64 {
        let stated = quoted.options.iter().zip(&quoted.completes_at_s).find(|(it, _)| *it == option);
        stated.map_or(0, |(_, at_s)| *at_s)
    }

    /// How much sooner the order is complete; None if it is unplanned either way.
    fn gain_s(&self, quoted: &QuoteOwnOrderResponse, option: &v1::Option) -> Option<i64> {
        let bought_s = self.completes_at_s(quoted, option);
        (quoted.own_completes_at_s != 0 && bought_s != 0).then(|| quoted.own_completes_at_s - bought_s)
    }

    fn choose(&self, quoted: &QuoteOwnOrderResponse) -> Result<v1::Option, &'static str> {
        let is_affordable =
            |it: &&v1::Option| self.at_most.is_none_or(|most| it.price.unwrap_or_default().total_fen <= most);
        let soonest =
            quoted.options.iter().find(is_affordable).ok_or("every option costs more than --at-most")?;
        match self.gain_s(quoted, soonest) {
            Some(..=0) if !self.accept_late => {
                Err("the pool is no sooner than your own plan; add --accept-late to proceed")
            }
            None if !self.accept_late && self.completes_at_s(quoted, soonest) == 0 => {
                Err("the order's other steps would be unplanned; add --accept-late to proceed")
            }
            _ => Ok(soonest.clone()),
        }
    }
}

pub(super) async fn run(args: &BuyArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let files = DrawingFiles::check(&args.details.drawings)?;
    // After an earlier attempt, only the coordinator can say whether the order is bought.
    let (client, is_retry) = (context.client()?, args.book && args.repeat.is_repeated());
    let earlier_id = is_retry.then(|| context.request(&args.repeat).0);
    let (own, _) = lookup::fetch(&args.order, context).await?;
    let from_step = args.from_step.as_ref().map_or(Ok(0), |step| step_names::resolve(step, &own, context))?;

    let quoted =
        match client.quote_own_order(QuoteOwnOrderRequest { purchase: args.purchase(from_step) }).await {
            Err(error) if is_retry && error.kind == ErrorKind::Refused => QuoteOwnOrderResponse::default(),
            quoted => quoted?,
        };

    let option = args.choose(&quoted);
    if !args.book || option.is_err() && !is_retry {
        context
            .output
            .answer("QuoteOwnOrderResponse", &quoted, |output| print(args, &own, &quoted, output))?;
        let Some(why) = option.err().filter(|_| args.book) else {
            return Ok(context.output.notice(
                "Nothing was booked. --book books the soonest option, and --at-most limits its price.",
            )?);
        };
        context.output.error(&format!("nothing was booked: {why}"))?;
        return Err(Failure::Refused);
    }
    let mut order = quoted.order.unwrap_or_default();
    args.details.apply(&mut order)?;
    files.upload(&mut order, &client).await?;
    let request = BuyOwnOrderRequest {
        request_id: earlier_id.unwrap_or_else(|| context.request(&args.repeat).0),
        purchase: args.purchase(from_step),
        order: Some(order),
        option: option.ok(),
        commercial_terms: quoted.commercial_terms,
    };
    let bought = client.buy_own_order(request).await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("BuyOwnOrderResponse", &bought, |output| {
        booking::print(bought.booking.as_ref(), &machines, output)
    })
}

fn print(
    args: &BuyArgs,
    own: &OwnOrder,
    quoted: &QuoteOwnOrderResponse,
    output: &mut Output,
) -> Result<(), Failure> {
    let order = quoted.order.clone().unwrap_or_default();
    output.line(format!(
        "{} pieces of {}, from step {}:",
        order.quantity,
        args.order,
        step_labels::label_in(own, quoted.from_step)
    ))?;
    route::in_words(&order).lines().try_for_each(|step| output.line(format!("  {step}")))?;
    output.line(match quoted.own_completes_at_s {
        0 => "Your own plan has no place for it.\n".to_owned(),
        at => format!("Your own plan completes it at {}.\n", display::time(at, &output.clock)),
    })?;
    let mut sheet = Sheet::new(&["AT YOUR PLANT BY", "ORDER COMPLETE", ">GAINED", ">PRICE", "MADE AT"]);
    for option in &quoted.options {
        let mut plants: Vec<&str> = option.assignments.iter().map(|at| at.plant_id.as_str()).collect();
        plants.dedup();
        sheet.row([
            display::time(option.promised_by_s + i64::from(args.delivery), &output.clock),
            display::time(args.completes_at_s(quoted, option), &output.clock),
            args.gain_s(quoted, option).map(display::duration).unwrap_or_default(),
            display::money(option.price.unwrap_or_default().total_fen),
            plants.join(", "),
        ]);
    }
    sheet.drop_if_empty(&["GAINED"]);
    output.sheet(&sheet)?;
    quote::notes(&quoted.notes, output)?;
    Ok(output.particulars(&billing::terms::rows(quoted.commercial_terms))?)
}
