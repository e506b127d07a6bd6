//! `millpool prices`: a plant's prices for material, outside steps and delivery.

use super::Context;
use super::put::{lacks, set};
use super::repeat::RepeatArgs;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::{Args, Subcommand, ValueEnum};
use millpool_proto::v1::{
    GetPriceListRequest, PriceList, PutPriceListRequest, PutPriceListResponse, SupplyRate,
};
use millpool_tables::text::key;
use millpool_tables::values::{self, flag};

#[derive(Subcommand, Debug)]
pub(crate) enum PricesCommand {
    /// Show a plant's price list
    Show {
        /// The plant
        plant: String,
    },
    /// Add a rate, or change the given values of one
    #[command(after_help = "\
A lot costs --per-kg times the mass of its blanks plus --per-piece times its pieces, and at least --minimum. Prices \
include VAT.

Examples:
  millpool prices set maple material 40Cr --per-kg 6.40 --lead-days 2
  millpool prices set maple outside-step heat-treatment --per-kg 3.50 --minimum 150 --lead-days 2
  millpool prices set maple delivery 'Central Chongqing' --per-kg 0.50 --minimum 60")]
    Set {
        #[command(flatten)]
        target: TargetArgs,
        #[command(flatten)]
        values: RateArgs,
    },
    /// Remove a rate
    Remove(TargetArgs),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Kind {
    Material,
    OutsideStep,
    Delivery,
}

#[derive(Args, Debug)]
pub(crate) struct TargetArgs {
    /// The plant
    plant: String,
    /// What the rate is for
    #[arg(value_enum)]
    kind: Kind,
    /// The material grade or group, or the outside step; for delivery, optionally the area
    name: Option<String>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

#[derive(Args, Debug)]
pub(crate) struct RateArgs {
    /// Price per kilogram of blanks, in CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen))]
    per_kg: Option<i64>,
    /// Price per piece, in CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen))]
    per_piece: Option<i64>,
    /// Minimum price of a lot, in CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen))]
    minimum: Option<i64>,
    /// Working days until you have the material, or calendar days that the outside step takes
    #[arg(long, value_name = "N")]
    lead_days: Option<u32>,
    /// Accept a price per kilogram that looks like a typing error
    #[arg(long)]
    confirm: bool,
}

impl RateArgs {
    /// The stored rate with these values, or a new one. A new rate needs a price, so that nothing is free by accident.
    fn apply(&self, stored: Option<SupplyRate>, name: Option<&str>) -> Result<SupplyRate, Failure> {
        let is_unpriced = stored.is_none() && self.per_kg.or(self.per_piece).or(self.minimum).is_none();
        lacks(
            "rate for",
            name.unwrap_or("delivery"),
            &[("--per-kg, --per-piece or --minimum", is_unpriced)],
        )?;
        let mut rate = stored.unwrap_or_default();
        set(&mut rate.name, &name);
        set(&mut rate.fen_per_kg, &self.per_kg);
        set(&mut rate.fen_per_piece, &self.per_piece);
        set(&mut rate.minimum_fen, &self.minimum);
        set(&mut rate.lead_days, &self.lead_days);
        Ok(rate)
    }
}

pub(crate) async fn run(command: &PricesCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        PricesCommand::Show { plant } => {
            let request = GetPriceListRequest { plant_id: plant.clone(), consistency: None };
            let response = context.client()?.get_price_list(request).await?;
            let list = response.price_list.clone().unwrap_or_default();
            context.output.answer("GetPriceListResponse", &response, |output| print(&list, output))
        }
        PricesCommand::Set { target, values } => change(target, Some(values), context).await,
        PricesCommand::Remove(target) => change(target, None, context).await,
    }
}

/// Sets one rate, or removes it if there are no `values`.
async fn change(
    target: &TargetArgs,
    values: Option<&RateArgs>,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let ((request_id, _), client) = (context.request(&target.repeat), context.client()?);
    let plant_id = target.plant.clone();
    let stored =
        client.get_price_list(GetPriceListRequest { plant_id: plant_id.clone(), consistency: None }).await?;
    let before = stored.price_list.unwrap_or_default();
    let mut list = before.clone();
    if target.kind == Kind::Delivery {
        list.delivery =
            values.map(|values| values.apply(before.delivery.clone(), target.name.as_deref())).transpose()?;
    } else {
        let rates = if target.kind == Kind::Material { &mut list.materials } else { &mut list.outside_steps };
        edit(rates, target, values)?;
    }
    let response = if list == before {
        context.output.notice("The price list is already as given.")?;
        PutPriceListResponse { header: stored.header, price_list: Some(list) }
    } else {
        let confirmed = values.is_some_and(|values| values.confirm);
        let request = PutPriceListRequest { request_id, plant_id, price_list: Some(list), confirmed };
        client.put_price_list(request).await?
    };
    let list = response.price_list.clone().unwrap_or_default();
    context.output.answer("PutPriceListResponse", &response, |output| print(&list, output))
}

/// Changes a list of rates. Two names of one catalogue entry, such as 316 and 316L, can have different prices.
fn edit(rates: &mut Vec<SupplyRate>, target: &TargetArgs, values: Option<&RateArgs>) -> Result<(), Failure> {
    let Some(name) = target.name.as_deref() else {
        return Err(Failure::Usage("name the material or outside step, as in 'material 40Cr'".to_owned()));
    };
    let found = rates.iter().position(|rate| key(&rate.name) == key(name));
    match (found, values) {
        (Some(at), Some(values)) => rates[at] = values.apply(Some(rates[at].clone()), None)?,
        (None, Some(values)) => rates.push(values.apply(None, Some(name))?),
        (Some(at), None) => drop(rates.remove(at)),
        (None, None) if target.repeat.is_repeated() => {}
        (None, None) => {
            let plant = &target.plant;
            return Err(Failure::Usage(format!(
                "there is no rate for '{name}'; 'millpool prices show {plant}' lists the rates"
            )));
        }
    }
    Ok(())
}

fn print(list: &PriceList, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["KIND", "NAME", ">CNY/KG", ">CNY/PIECE", ">MINIMUM CNY", ">LEAD DAYS"]);
    for (kind, rates) in [
        ("material", list.materials.as_slice()),
        ("outside-step", list.outside_steps.as_slice()),
        ("delivery", list.delivery.as_slice()),
    ] {
        for rate in rates {
            sheet.row([
                kind.to_owned(),
                rate.name.clone(),
                display::amount(rate.fen_per_kg),
                display::amount(rate.fen_per_piece),
                display::amount(rate.minimum_fen),
                rate.lead_days.to_string(),
            ]);
        }
    }
    if sheet.is_empty() {
        return Ok(output.line("The plant has no rates. 'millpool prices set' adds one.")?);
    }
    Ok(output.sheet(&sheet)?)
}
