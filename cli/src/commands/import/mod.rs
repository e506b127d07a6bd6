//! `millpool import`: machines, a calendar or orders from a spreadsheet.

mod drawings;
mod importer;
mod orders;
mod outcome;
mod plant;
pub(super) mod reading;

pub use importer::book_request;

use super::Context;
use super::export::Lang;
use super::holidays::{self, Owner};
use crate::client::{Client, ClientError, ErrorKind};
use crate::failure::Failure;
use crate::output::{Output, Tone};
use clap::{ArgMatches, Args, FromArgMatches as _, Subcommand};
use millpool_proto::v1::{Catalogue, GetCatalogueRequest};
use reading::{MappingArgs, Reading};
use std::path::{Path, PathBuf};

/// What to import.
#[derive(Subcommand, Debug)]
pub enum ImportCommand {
    /// Create or update a plant's machines and offer them during their shifts
    #[command(after_help = "Example:\n  millpool template machines machines.xlsx --lang zh\n  \
                            millpool import machines machines.xlsx --plant maple --dry-run")]
    #[command(args = mapping_flags())]
    #[command(arg = clap::arg!(--confirm "Accept rates that are questioned as likely typing errors"))]
    Machines(PlantArgs),
    /// Set a plant's shifts, holidays and make-up workdays, or the alliance's or a buyer's days
    #[command(after_help = "Example:\n  millpool template calendar calendar.xlsx\n  \
                            millpool import calendar calendar.xlsx --plant maple")]
    #[command(args = mapping_flags())]
    #[command(args = holidays::flags(), mut_arg("plant", holidays::unless_flagged))]
    Calendar(PlantArgs),
    /// Plan a list of orders and show their promises; --book books them
    #[command(after_help = "An order whose reference is already booked is not booked again.\n\n\
                            Optional columns for the plant: contact, phone, delivery address, note to plant.\n\n\
                            Example:\n  millpool template orders orders.xlsx\n  \
                            millpool import orders orders.xlsx --book\n  \
                            millpool import orders orders.csv routings.csv --write-mapping mapping.toml\n  \
                            millpool import orders orders.csv routings.csv --mapping mapping.toml --book")]
    #[command(args = mapping_flags())]
    Orders(orders::OrdersArgs),
}

/// The file of an import.
#[derive(Args, Debug)]
pub struct TableArgs {
    /// An xlsx, xls or CSV file; '-' reads standard input
    pub file: PathBuf,
    /// Read only this sheet [default: every visible sheet that holds such a table]
    #[arg(long, value_name = "NAME")]
    pub sheet: Option<String>,
    /// Check the table and show the result without changing anything
    #[arg(long)]
    pub dry_run: bool,
}

/// The arguments of an import into a plant.
#[derive(Args, Debug)]
pub struct PlantArgs {
    /// The file.
    #[command(flatten)]
    pub table: TableArgs,
    /// The plant
    #[arg(long, value_name = "PLANT")]
    pub plant: String,
    /// Proceed even if booked work is displaced
    #[arg(long)]
    pub accept_disturbance: bool,
}

/// The mapping flags are not fields of [`TableArgs`], because a new field would break its users' literals.
fn mapping_flags() -> Vec<clap::Arg> {
    MappingArgs::augment_args(clap::Command::new("mapping")).get_arguments().cloned().collect()
}

/// Runs `import` with the company's saved mapping.
pub async fn run(command: &ImportCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    run_mapped(command, &MappingArgs::default(), false, context).await
}

/// Runs `import` with the mapping flags of the invocation, which `grammar` has accepted.
pub(crate) async fn run_invocation(
    command: &ImportCommand,
    grammar: clap::Command,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let all = grammar.try_get_matches_from(&context.invocation).map_err(|error| error.to_string())?;
    let own = all.subcommand_matches("import").and_then(ArgMatches::subcommand);
    let confirm = own.is_some_and(|(_, own)| matches!(own.try_get_one("confirm"), Ok(Some(&true))));
    let owner = own.and_then(|(_, own)| Owner::named(own));
    let own = own.map(|(_, own)| MappingArgs::from_arg_matches(own));
    let mut mapping = own.transpose().map_err(|error| error.to_string())?.unwrap_or_default();
    mapping.chinese = matches!(all.try_get_one("error_lang"), Ok(Some(Lang::Zh)));
    match command {
        ImportCommand::Calendar(args) => plant::calendar(args, owner, &mapping, context).await,
        _ => run_mapped(command, &mapping, confirm, context).await,
    }
}

async fn run_mapped(
    command: &ImportCommand,
    mapping: &MappingArgs,
    confirm: bool,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    match command {
        ImportCommand::Machines(args) => plant::machines(args, mapping, confirm, context).await,
        ImportCommand::Calendar(args) => plant::calendar(args, None, mapping, context).await,
        ImportCommand::Orders(args) => Box::pin(orders::run(args, mapping, context)).await,
    }
}

/// Whether a file's name says that it is a spreadsheet.
pub(super) fn is_table(file: &Path) -> bool {
    let extension = file.extension().unwrap_or_default();
    ["csv", "tsv", "xls", "xlsx"].iter().any(|known| extension.eq_ignore_ascii_case(known))
}

/// Imports a spreadsheet that was given to `machines put --file`. Without a plant it only reports what is missing.
pub(super) async fn machine_list(
    file: &Path,
    plant: Option<&str>,
    confirm: bool,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let table = TableArgs { file: file.to_owned(), sheet: None, dry_run: false };
    let mapping = MappingArgs::default();
    if let Some(plant) = plant {
        let args = PlantArgs { table, plant: plant.to_owned(), accept_disturbance: false };
        return plant::machines(&args, &mapping, confirm, context).await;
    }
    let mut reading = Reading::open("machines", &table, &[], &mapping, context).await?;
    let empty = millpool_tables::machines::Plant {
        id: "",
        machines: &[],
        offers: &[],
        catalogue: &reading.catalogue,
    };
    let review = millpool_tables::machines::review(&reading.book, empty, &[], &reading.mapping);
    reading.checked(review, &mut context.output)?;
    Err(Failure::Usage(format!("{} is a machine list; name its plant with --plant", file.display())))
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// How often each outcome occurs, in order of first occurrence: "2 created, 1 unchanged".
fn tally<'a>(outcomes: impl Iterator<Item = &'a str>) -> String {
    let mut counts: Vec<(&str, usize)> = Vec::new();
    for outcome in outcomes {
        match counts.iter_mut().find(|(name, _)| *name == outcome) {
            Some((_, count)) => *count += 1,
            None => counts.push((outcome, 1)),
        }
    }
    counts.iter().map(|(name, count)| format!("{count} {name}")).collect::<Vec<_>>().join(", ")
}

fn plain(text: impl Into<String>) -> (Tone, String) {
    (Tone::Plain, text.into())
}

async fn catalogue(client: &Client) -> Result<Catalogue, Failure> {
    Ok(client.get_catalogue(GetCatalogueRequest::default()).await?.catalogue.unwrap_or_default())
}

/// The failure of a write. Where its outcome is unknown, the remedy is the same import and not a request id.
fn unfinished(error: ClientError, output: &mut Output) -> Failure {
    if !matches!(error.kind, ErrorKind::OutcomeUnknown | ErrorKind::Unavailable) {
        return error.into();
    }
    let printed = output.error(&format!("{error}\nRun the same import again: it adds only what is missing."));
    printed.map_or_else(Failure::Output, |()| Failure::InDoubt)
}
