//! `millpool import`: machines, a calendar or orders from a spreadsheet.

mod orders;
mod plant;

pub use orders::book_request;

use super::Context;
use crate::client::{Client, ClientError, ErrorKind};
use crate::failure::Failure;
use crate::output::{Output, Tone};
use clap::{Args, Subcommand};
use millpool_proto::v1::{Catalogue, GetCatalogueRequest};
use millpool_tables::{FILE_BYTES_MAX, Outcome, Problem, Workbook};
use serde_json::{Value, json};
use std::io::Read as _;
use std::path::{Path, PathBuf};

/// What to import.
#[derive(Subcommand, Debug)]
pub enum ImportCommand {
    /// Create or update a plant's machines and offer them during their shifts
    #[command(after_help = "Example:\n  millpool template machines machines.xlsx --lang zh\n  \
                            millpool import machines machines.xlsx --plant hall --dry-run")]
    Machines(PlantArgs),
    /// Set a plant's shifts, holidays and make-up workdays
    #[command(after_help = "Example:\n  millpool template calendar calendar.xlsx\n  \
                            millpool import calendar calendar.xlsx --plant hall")]
    Calendar(PlantArgs),
    /// Quote a list of orders with one row per routing step; --book books them
    #[command(after_help = "An order whose reference is already booked is not booked again.\n\n\
                            Optional columns for the plant: contact, phone, delivery address, note to plant.\n\n\
                            Example:\n  millpool template orders orders.xlsx\n  \
                            millpool import orders orders.xlsx --book")]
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

/// Runs `import`.
pub async fn run(command: &ImportCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        ImportCommand::Machines(args) => plant::machines(args, context).await,
        ImportCommand::Calendar(args) => plant::calendar(args, context).await,
        ImportCommand::Orders(args) => orders::run(args, context).await,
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
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let table = TableArgs { file: file.to_owned(), sheet: None, dry_run: false };
    if let Some(plant) = plant {
        let args = PlantArgs { table, plant: plant.to_owned(), accept_disturbance: false };
        return plant::machines(&args, context).await;
    }
    let book = table.open(&mut context.output)?;
    let catalogue = catalogue(&context.client()?).await?;
    let empty =
        millpool_tables::machines::Plant { id: "", machines: &[], offers: &[], catalogue: &catalogue };
    table.checked(millpool_tables::machines::read(&book, empty), &mut context.output)?;
    Err(Failure::Usage(format!("{} is a machine list; name its plant with --plant", file.display())))
}

/// Most problems that are printed for people; JSON has all of them.
const PRINTED_MAX: usize = 200;

impl TableArgs {
    fn open(&self, output: &mut Output) -> Result<Workbook, Failure> {
        let (mut bytes, most) = (Vec::new(), FILE_BYTES_MAX as u64 + 1);
        let read = match self.file.to_str() {
            Some("-") => std::io::stdin().take(most).read_to_end(&mut bytes),
            _ => std::fs::File::open(&self.file).and_then(|file| file.take(most).read_to_end(&mut bytes)),
        };
        read.map_err(|error| format!("{}: {error}", self.file.display()))?;
        let book = Workbook::read(&bytes).and_then(|book| match &self.sheet {
            Some(name) => book.only(name),
            None => Ok(book),
        });
        book.map_err(|problem| self.invalid(&[problem], output))
    }

    /// The content of a valid table and its notes, which are printed for people.
    fn checked<T>(&self, outcome: Outcome<T>, output: &mut Output) -> Result<(T, Vec<String>), Failure> {
        let read = outcome.map_err(|problems| self.invalid(&problems, output))?;
        if !output.json {
            read.notes.iter().try_for_each(|note| output.notice(format!("note: {note}")))?;
        }
        Ok((read.content, read.notes))
    }

    /// The failure of a table with problems. With `--json` they are printed as JSON too.
    fn invalid(&self, problems: &[Problem], output: &mut Output) -> Failure {
        if output.json
            && let Err(error) = output.value(&json!({ "errors": problems_json(problems) }))
        {
            return error.into();
        }
        let count = counted(problems.len(), "problem");
        Failure::Usage(format!("{}: {count}; nothing was imported{}", self.file.display(), listed(problems)))
    }
}

/// Problems on lines of their own.
fn listed(problems: &[Problem]) -> String {
    let mut text = String::new();
    for problem in problems.iter().take(PRINTED_MAX) {
        text += &format!("\n  {problem}");
    }
    if problems.len() > PRINTED_MAX {
        text += &format!("\n  and {} more; --json lists all", problems.len() - PRINTED_MAX);
    }
    text
}

fn problems_json(problems: &[Problem]) -> Value {
    let one = |Problem { sheet, row, column, header, message }: &Problem| json!({ "sheet": sheet, "row": row, "column": column, "header": header, "message": message });
    problems.iter().map(one).collect()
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
