//! `millpool import`: machines, a calendar or orders from a spreadsheet.

mod drawings;
mod importer;
mod orders;
mod outcome;
mod plant;
pub(super) mod reading;

use super::Context;
use super::holidays::OwnerArgs;
use crate::client::{Client, ClientError, ErrorKind};
use crate::failure::Failure;
use crate::output::{Output, Tone};
use clap::{Args, Subcommand};
use millpool_locales::Locale;
use millpool_proto::v1::{Catalogue, GetCatalogueRequest};
use reading::{MappingArgs, Reading};
use std::path::{Path, PathBuf};

/// What to import.
#[derive(Subcommand, Debug)]
pub(crate) enum ImportCommand {
    /// Create or update a plant's machines and offer them during their shifts
    #[command(after_help = "Example:\n  millpool template machines machines.xlsx --lang zh\n  \
                            millpool import machines machines.xlsx --plant maple --dry-run")]
    Machines(MachinesArgs),
    /// Set a plant's shifts, holidays and make-up workdays, or the alliance's or a buyer's days
    #[command(after_help = "Example:\n  millpool template calendar calendar.xlsx\n  \
                            millpool import calendar calendar.xlsx --plant maple")]
    Calendar(CalendarArgs),
    /// Plan a list of orders and show their promises; --book books them
    #[command(after_help = "An order whose reference is already booked is not booked again.\n\n\
                            Optional columns for the plant: contact, phone, delivery address, note to plant.\n\n\
                            Example:\n  millpool template orders orders.xlsx\n  \
                            millpool import orders orders.xlsx --book\n  \
                            millpool import orders orders.csv routings.csv --write-mapping mapping.toml\n  \
                            millpool import orders orders.csv routings.csv --mapping mapping.toml --book")]
    Orders(orders::OrdersArgs),
}

/// The file of an import.
#[derive(Args, Debug)]
pub(crate) struct TableArgs {
    /// An xlsx, xls or CSV file; '-' reads standard input
    pub(crate) file: PathBuf,
    /// Read only this sheet [default: every visible sheet that holds such a table]
    #[arg(long, value_name = "NAME")]
    pub(crate) sheet: Option<String>,
    /// Check the table and show the result without changing anything
    #[arg(long)]
    pub(crate) dry_run: bool,
}

/// The arguments of `import machines`.
#[derive(Args, Debug)]
pub(crate) struct MachinesArgs {
    #[command(flatten)]
    table: TableArgs,
    /// The plant
    #[arg(long, value_name = "PLANT")]
    plant: String,
    /// Proceed even if booked work is displaced
    #[arg(long)]
    accept_disturbance: bool,
    /// Accept rates that are questioned as likely typing errors
    #[arg(long)]
    confirm: bool,
    #[command(flatten)]
    mapping: MappingArgs,
}

/// The arguments of `import calendar`.
#[derive(Args, Debug)]
pub(crate) struct CalendarArgs {
    #[command(flatten)]
    table: TableArgs,
    #[command(flatten)]
    whose: OwnerArgs,
    /// Proceed even if booked work is displaced
    #[arg(long)]
    accept_disturbance: bool,
    #[command(flatten)]
    mapping: MappingArgs,
}

/// Runs `import`. The table's problems are shown in `locale`.
pub(crate) async fn run(
    command: &ImportCommand,
    locale: Locale,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    match command {
        ImportCommand::Machines(args) => plant::machines(args, locale, context).await,
        ImportCommand::Calendar(args) => plant::calendar(args, locale, context).await,
        ImportCommand::Orders(args) => Box::pin(orders::run(args, locale, context)).await,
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
        let args =
            MachinesArgs { table, plant: plant.to_owned(), accept_disturbance: false, confirm, mapping };
        return plant::machines(&args, Locale::English, context).await;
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
