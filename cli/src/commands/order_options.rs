//! An order's flags together with its choices about material, delivery, quality and companies.

use crate::display;
use crate::failure::Failure;
use crate::order::OrderArgs;
use clap::{ArgMatches, Args, Command, FromArgMatches, ValueEnum};
use millpool_proto::v1::{Handover, MaterialSupply, Order, Supplies};
use millpool_tables::values::{self, Clock};

/// Every flag that shapes a quote.
#[derive(Args, Debug)]
#[group(skip)]
pub(super) struct OrderFlags {
    // It must precede `order`, which takes --size out of the matches.
    #[command(flatten)]
    diameter: Diameter,
    #[command(flatten)]
    order: OrderArgs,
    #[command(flatten)]
    options: OptionArgs,
}

impl OrderFlags {
    pub(super) fn read(&self, clock: &Clock) -> Result<Order, Failure> {
        let mut order = self.complete(self.order.read(clock)?);
        order.supplies = order.supplies.filter(|supplies| *supplies != Supplies::default());
        Ok(order)
    }

    /// Whether neither a file nor `--op` gives a route.
    pub(super) fn lacks_route(&self) -> bool {
        self.order.order.is_none() && self.order.operations.is_empty()
    }

    /// A booked order with the flags applied. A file without `options` or `supplies` keeps the booked ones.
    pub(super) fn amend(&self, booked: Order, clock: &Clock) -> Result<Order, Failure> {
        let (options, supplies) = (booked.options.clone(), booked.supplies);
        let classes = |order: &Order| order.route.iter().map(|step| step.class).collect::<Vec<_>>();
        let booked_classes = classes(&booked);
        let mut order = self.order.amend(booked, clock)?;
        let keeps_options = order.options.is_none();
        order.options = order.options.or_else(|| options.clone());
        order.supplies = order.supplies.or(supplies);
        // The booked NC programs do not belong to another route.
        if classes(&order) != booked_classes && order.options == options {
            order.options.iter_mut().for_each(|options| options.programs.clear());
        }
        if keeps_options {
            yield_to(order.supplies.unwrap_or_default(), &mut order);
        }
        Ok(self.complete(order))
    }

    fn complete(&self, mut order: Order) -> Order {
        if let Some(mm) = self.diameter.0.filter(|mm| *mm > 0 || order.details.is_some()) {
            order.details.get_or_insert_default().diameter_mm = mm;
        }
        self.options.apply_supplies(&mut order);
        self.options.apply(&mut order);
        order
    }
}

/// The diameter in `--size`, which is 0 for a block. [`OrderArgs`] keeps only the box around the stock.
#[derive(Debug)]
struct Diameter(Option<u32>);

impl FromArgMatches for Diameter {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        Ok(Self(
            matches.get_raw("size").and_then(|mut texts| texts.next()?.to_str()).map(values::diameter_mm),
        ))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.0 = Self::from_arg_matches(matches)?.0.or(self.0);
        Ok(())
    }
}

impl Args for Diameter {
    fn augment_args(command: Command) -> Command {
        command
    }

    fn augment_args_for_update(command: Command) -> Command {
        command
    }
}

#[derive(Args, Debug)]
#[command(next_help_heading = "Order")]
struct OptionArgs {
    /// The first plant supplies the material, priced by --mass, and you send nothing
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    #[arg(conflicts_with_all = ["send_material", "material_at"])]
    with_material: Option<bool>,
    /// The price includes the route's outside steps, such as heat treatment
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    with_outside_steps: Option<bool>,
    /// The price includes delivery; it implies --handover deliver
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    with_delivery: Option<bool>,
    /// You send the material from the release on, and the plan allows time for that [default: it is at the first plant by
    /// the release]
    #[arg(long, conflicts_with = "material_at")]
    send_material: bool,
    /// The material is at this plant already, so work starts there
    #[arg(long, value_name = "PLANT")]
    material_at: Option<String>,
    /// How the parts reach you. Booking then needs --contact and --phone, and a delivery also --deliver-to
    #[arg(long, value_enum)]
    handover: Option<HandoverFlag>,
    /// Approve the first piece of the last operation before the rest is made
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    first_article: Option<bool>,
    /// Offer every job at once, so that optimisation changes no plant
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    fix_plants: Option<bool>,
    /// A company that must not see or make the order, in addition to those already excluded; repeatable
    #[arg(long, value_name = "MEMBER", value_delimiter = ',')]
    exclude_member: Vec<String>,
    /// Only these companies may make the order; repeatable
    #[arg(long, value_name = "MEMBER", value_delimiter = ',')]
    only_member: Vec<String>,
}

/// The ids of the option flags.
pub(super) fn ids() -> Vec<clap::Id> {
    OptionArgs::augment_args(Command::new("")).get_arguments().map(|arg| arg.get_id().clone()).collect()
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum HandoverFlag {
    Deliver = Handover::Deliver as isize,
    Collect = Handover::Collect as isize,
}

/// Replaces the options that contradict these supplies.
fn yield_to(supplies: Supplies, order: &mut Order) {
    if supplies.material {
        let options = order.options.get_or_insert_default();
        options.set_material_supply(MaterialSupply::Unspecified);
        options.material_plant_id.clear();
    }
    if supplies.delivery {
        order.options.get_or_insert_default().set_handover(Handover::Deliver);
    }
}

impl OptionArgs {
    /// Sets the supplies. The buyer's own material turns the plant's off, and collecting the parts turns delivery off.
    fn apply_supplies(&self, order: &mut Order) {
        let has_own_material = self.send_material || self.material_at.is_some();
        let collects = matches!(self.handover, Some(HandoverFlag::Collect));
        let material = self.with_material.or(has_own_material.then_some(false));
        let delivery = self.with_delivery.or(collects.then_some(false));
        let over = |old: Supplies| Supplies {
            material: material.unwrap_or(old.material),
            outside_steps: self.with_outside_steps.unwrap_or(old.outside_steps),
            delivery: delivery.unwrap_or(old.delivery),
        };
        if material.or(self.with_outside_steps).or(delivery).is_some() {
            order.supplies = Some(over(order.supplies.unwrap_or_default()));
            yield_to(over(Supplies::default()), order);
        }
    }

    fn apply(&self, order: &mut Order) {
        let mut options = order.options.clone().unwrap_or_default();
        if self.send_material || self.material_at.is_some() {
            options.set_material_supply(if self.send_material {
                MaterialSupply::BuyerSends
            } else {
                MaterialSupply::AtPlant
            });
            options.material_plant_id = self.material_at.clone().unwrap_or_default();
        }
        options.handover = self.handover.map_or(options.handover, |handover| handover as i32);
        options.first_article = self.first_article.unwrap_or(options.first_article);
        options.fix_plants = self.fix_plants.unwrap_or(options.fix_plants);
        options.excluded_members.extend_from_slice(&self.exclude_member);
        super::put::set_all(&mut options.allowed_members, &self.only_member);
        // A repeated amendment starts from the amended order, and must send the same request.
        options.first_article_s = 0;
        options.excluded_members.sort();
        options.excluded_members.dedup();
        let is_given = order.options.is_some() || self.first_article.or(self.fix_plants).is_some();
        order.options = (is_given || options != Default::default()).then_some(options);
    }
}

/// An order's options as labels and texts, which are empty where nothing is chosen.
pub(super) fn fields(order: &Order) -> [(&'static str, String); 7] {
    let options = order.options.clone().unwrap_or_default();
    let supply = match options.material_supply() {
        MaterialSupply::Unspecified => String::new(),
        MaterialSupply::BuyerSends => "sent by the buyer".to_owned(),
        MaterialSupply::AtPlant => format!("at {}", options.material_plant_id),
    };
    let handover = match options.handover() {
        Handover::Unspecified => "",
        Handover::Deliver => "delivered",
        Handover::Collect => "collected by the buyer",
    };
    [
        ("price includes", display::supplies(order.supplies, None).join(", ")),
        ("raw material", supply),
        ("parts", handover.to_owned()),
        ("first article", if options.first_article { "needs approval" } else { "" }.to_owned()),
        ("plants", if options.fix_plants { "fixed" } else { "" }.to_owned()),
        ("excluded members", options.excluded_members.join(", ")),
        ("allowed members", options.allowed_members.join(", ")),
    ]
}
