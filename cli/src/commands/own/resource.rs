//! `own resource`: a plant's fixtures, dies and setters.

use super::draft::{self, DraftArgs};
use super::plant;
use crate::commands::Context;
use crate::failure::Failure;
use crate::output::Sheet;
use clap::{Args, Subcommand};
use millpool_proto::v1::{OwnChange, OwnResource, Shift};
use millpool_tables::text::fold;
use millpool_tables::values::{self, flag};

#[derive(Args, Debug)]
pub(crate) struct ResourceArgs {
    /// The plant [default: your only one]
    #[arg(long, global = true)]
    plant: Option<String>,
    #[command(subcommand)]
    action: Option<Action>,
}

#[derive(Subcommand, Debug)]
enum Action {
    /// List the resources (the default)
    List,
    /// Add or change a resource; what you leave out stays as it is
    #[command(
        after_help = "Example:\n  millpool own resource set setters --units 2 --shift 'mon-fri 08:00-17:00'"
    )]
    Set(SetArgs),
    /// Delete resources; orders that still need one become unplanned
    Remove {
        /// Their names
        #[arg(required = true)]
        names: Vec<String>,
        #[command(flatten)]
        draft: DraftArgs,
    },
}

#[derive(Args, Debug)]
struct SetArgs {
    /// The name that steps give in fixture= or setter=
    name: String,
    /// How many there are [default: 1 for a new resource]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=1000))]
    units: Option<u32>,
    /// Replace the time when it is available, e.g. 'mon-sat 08:00-20:00'; repeatable
    #[arg(long, value_parser = flag(values::shift))]
    shift: Vec<Shift>,
    /// Make it available at all times again
    #[arg(long, conflicts_with = "shift")]
    always: bool,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn run(args: &ResourceArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let known = plant::board(plant_id.clone(), context).await?.resources;

    let (resources, planning) = match &args.action {
        None | Some(Action::List) => return list(known, context),
        Some(Action::Set(set)) => (vec![set.resource(plant_id, &known)], &set.draft),
        Some(Action::Remove { names, draft }) => {
            (names.iter().map(|name| removal(name, &known)).collect::<Result<_, _>>()?, draft)
        }
    };
    draft::run(OwnChange { resources, ..Default::default() }, planning, context).await
}

impl SetArgs {
    fn resource(&self, plant_id: String, known: &[OwnResource]) -> OwnResource {
        let new = OwnResource { plant_id, name: self.name.clone(), units: 1, ..Default::default() };
        let mut resource = find(&self.name, known).cloned().unwrap_or(new);

        resource.units = self.units.unwrap_or(resource.units);
        if self.always || !self.shift.is_empty() {
            resource.shifts.clone_from(&self.shift);
        }
        resource
    }
}

fn find<'a>(name: &str, known: &'a [OwnResource]) -> Option<&'a OwnResource> {
    let exact = known.iter().find(|resource| resource.name == name);
    exact.or_else(|| known.iter().find(|resource| fold(&resource.name) == fold(name)))
}

fn removal(name: &str, known: &[OwnResource]) -> Result<OwnResource, String> {
    match find(name, known) {
        Some(resource) => Ok(OwnResource { remove: true, ..resource.clone() }),
        None => Err(format!("the plant has no resource '{name}'; 'millpool own resource list' shows them")),
    }
}

fn list(resources: Vec<OwnResource>, context: &mut Context<'_>) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["RESOURCE", ">UNITS", "AVAILABLE"]);
    for OwnResource { name, units, shifts, .. } in &resources {
        let available = if shifts.is_empty() { "always".to_owned() } else { values::shifts_text(shifts) };
        sheet.row([name.clone(), units.to_string(), available]);
    }

    // The JSON is a change, so that `own apply` reads it back.
    context.output.answer("OwnChange", &OwnChange { resources, ..Default::default() }, |output| {
        Ok(if sheet.is_empty() { output.line("No resources.") } else { output.sheet(&sheet) }?)
    })
}
