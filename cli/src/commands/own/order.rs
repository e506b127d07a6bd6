//! `own add` and `own edit`: an order from flags, a file, or both.

use super::draft::{self, DraftArgs};
use super::{lookup, plant, show, step};
use crate::commands::{Context, export};
use crate::failure::Failure;
use crate::json;
use clap::{Args, ValueEnum};
use millpool_proto::v1::{GetOwnOrderRequest, OwnChange, OwnLink, OwnOrder, OwnPriority, OwnStep};
use millpool_tables::values::{self, When, flag};
use serde_json::Value;
use std::path::PathBuf;

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum Priority {
    Low = OwnPriority::Low as isize,
    Normal = OwnPriority::Normal as isize,
    High = OwnPriority::High as isize,
}

#[derive(Args, Debug)]
pub(crate) struct OrderArgs {
    /// Your order number
    reference: String,
    /// Read the whole order from a JSON or TOML file with the API's field names; the other flags override it
    #[arg(long)]
    file: Option<PathBuf>,
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
    /// Number of pieces
    #[arg(long, value_name = "N", value_parser = flag(values::count))]
    quantity: Option<u32>,
    /// Due date in the plant's time zone: +5d, 'fri 17:00' or 2027-01-15 (00:00)
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    due: Option<When>,
    /// One step; repeat in sequence. Give machines, groups or classes (NAME@90s has its own cycle time), then run=2m (a cycle) or
    /// lot=3h (the whole quantity), and as needed number=10 name=turn setup=20m per=4 (pieces a cycle) batch=60 (pieces handed on at a
    /// time) wait=2d workdays=yes (the wait skips days off) outside=plating share=yes (no setup after the same part)
    /// family=D40 (nor after this family) machines=3 (the most at once) fixture=J1,J2 (held throughout) setter=Li (held
    /// during the setup) pause=no (a cycle ends within its shift). Give the whole route. A known step keeps the values
    /// that you leave out; fixture=- and setter=- remove those
    #[arg(long, value_parser = step::Stated::read)]
    step: Vec<step::Stated>,
    /// When the material is there [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    release: Option<When>,
    /// The weight of its lateness [default: normal]
    #[arg(long, value_enum)]
    priority: Option<Priority>,
    /// Also wait for this own order; repeatable
    #[arg(long, value_name = "ORDER[@LAG]", value_parser = step::order_link)]
    after: Vec<OwnLink>,
    /// Also wait for this booking of your buyer account; repeatable
    #[arg(long, value_name = "BOOKING[@LAG]", value_parser = step::booking_link)]
    after_booking: Vec<OwnLink>,
    /// No longer wait for this order or booking; repeatable
    #[arg(long, value_name = "ORDER")]
    unlink: Vec<String>,
    /// The part's number or name
    #[arg(long, value_name = "TEXT")]
    part: Option<String>,
    /// The customer
    #[arg(long, value_name = "TEXT")]
    customer: Option<String>,
    /// The material
    #[arg(long, value_name = "TEXT")]
    material: Option<String>,
    /// A note for the machinist
    #[arg(long, value_name = "TEXT")]
    note: Option<String>,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn add(args: &OrderArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let reference = args.reference.clone();
    let request = GetOwnOrderRequest { reference: reference.clone(), consistency: None };
    let known = match context.client()?.get_own_order(request).await {
        Err(error) if error.reason() == "UNKNOWN_ID" => None,
        found => found?.order.and_then(|view| view.order),
    };
    if known.is_some_and(|order| order.reference == reference) {
        return Err(
            format!("you already have an order {reference}; change it with 'millpool own edit'").into()
        );
    }
    let order = args.read(OwnOrder { reference, ..OwnOrder::default() }, context).await?;
    put(order, &args.draft, context).await
}

pub(super) async fn edit(args: &OrderArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (order, _) = lookup::open_order(&args.reference, context).await?;
    let order = args.read(order, context).await?;
    put(order, &args.draft, context).await
}

pub(super) async fn put(order: OwnOrder, args: &DraftArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    draft::run(OwnChange { orders: vec![order], ..Default::default() }, args, context).await
}

impl OrderArgs {
    /// `order`, replaced by the file and changed by the flags.
    async fn read(&self, mut order: OwnOrder, context: &mut Context<'_>) -> Result<OwnOrder, Failure> {
        let file = self.file.as_deref().map(json::file).transpose()?;
        let in_file =
            file.as_ref().and_then(|it| it.get("plant_id").or(it.get("plantId"))).and_then(Value::as_str);
        let named = [self.plant.as_deref(), in_file, Some(&order.plant_id)]
            .into_iter()
            .flatten()
            .find(|id| !id.is_empty());
        let plant_id = plant::choose(named, context).await?;
        if let Some(file) = file {
            let read = json::read("OwnOrder", file, &context.output.clock)
                .map_err(|why| format!("--file: {why}"))?;
            order = OwnOrder { reference: order.reference, ..read };
        }

        let steps = self.route(order.steps, &plant_id, context).await?;
        let order = OwnOrder {
            reference: order.reference,
            plant_id,
            quantity: self.quantity.unwrap_or(order.quantity),
            due_s: plant::time("--due", self.due.as_ref(), context)?.unwrap_or(order.due_s),
            steps,
            release_s: plant::time("--release", self.release.as_ref(), context)?.unwrap_or(order.release_s),
            priority: self.priority.map_or(order.priority, |priority| priority as i32),
            links: self.links(order.links)?,
            part: self.part.clone().unwrap_or(order.part),
            customer: self.customer.clone().unwrap_or(order.customer),
            material: self.material.clone().unwrap_or(order.material),
            note: self.note.clone().unwrap_or(order.note),
            is_held: order.is_held,
        };
        let needed = [
            (order.quantity == 0, "--quantity"),
            (order.due_s == 0, "--due"),
            (order.steps.is_empty(), "--step"),
        ];
        match super::preview::remarks(&needed).as_str() {
            "" => Ok(order),
            missing => Err(format!("the order is missing {missing}; see 'millpool own add --help'").into()),
        }
    }

    async fn route(
        &self,
        known: Vec<OwnStep>,
        plant_id: &str,
        context: &mut Context<'_>,
    ) -> Result<Vec<OwnStep>, Failure> {
        if self.step.is_empty() {
            return Ok(known);
        }

        let machines = if known.is_empty() {
            Vec::new()
        } else {
            export::machines(&context.client()?, plant_id).await?
        };
        let stated: Vec<_> = self.step.iter().map(|step| step.with_ids(&machines, &known)).collect();
        Ok(step::route(&stated, &known)?)
    }

    fn links(&self, mut links: Vec<OwnLink>) -> Result<Vec<OwnLink>, String> {
        for name in &self.unlink {
            let at = links.iter().position(|link| show::target(link) == name);
            links.remove(at.ok_or_else(|| format!("--unlink: the order does not wait for '{name}'"))?);
        }
        for new in self.after.iter().chain(&self.after_booking) {
            links.retain(|link| show::target(link) != show::target(new));
            links.push(new.clone());
        }
        Ok(links)
    }
}
