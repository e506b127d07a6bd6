//! `millpool export` and `millpool template`: lists and example tables as CSV or xlsx.

use super::Context;
use super::pages::{LimitArgs, gather};
use crate::client::Client;
use crate::failure::Failure;
use crate::output::Output;
use clap::{Args, ValueEnum};
use millpool_proto::v1::{
    Booking, GetPlanRequest, ListBookingsRequest, ListMachinesRequest, ListOffersRequest,
    ListOwnOrdersRequest, ListTodosRequest, Machine, Offer, OwnOrderView, Todo,
};
use millpool_tables::write::{Format, Language, Table};
use millpool_tables::{export, templates};
use std::io::Write as _;
use std::path::PathBuf;

const ALL: LimitArgs = LimitArgs { limit: 0 };

/// Export a list as CSV or xlsx.
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  millpool export bookings bookings.xlsx --lang zh\n  \
                        millpool export plan dispatch.csv --plant maple")]
pub(crate) struct ExportArgs {
    /// The list to export
    what: List,
    #[command(flatten)]
    target: Target,
    /// Only rows for this plant
    #[arg(long, value_name = "PLANT", default_value = "", hide_default_value = true)]
    plant: String,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum List {
    /// Bookings with their promises
    Bookings,
    /// Machines, in the form that 'millpool import machines' reads
    Machines,
    /// Offers
    Offers,
    /// The dispatch list: all operations, own steps and changeovers by machine and start
    Plan,
    /// Your own orders with their completion dates
    OwnOrders,
}

/// Write an example spreadsheet to fill in and import.
#[derive(Args, Debug)]
#[command(after_help = "Example:\n  millpool template orders orders.xlsx --lang zh")]
pub(crate) struct TemplateArgs {
    /// The kind of spreadsheet
    what: Template,
    #[command(flatten)]
    target: Target,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Template {
    Machines,
    Calendar,
    Orders,
    Own,
}

#[derive(Args, Debug)]
struct Target {
    /// Output file ending in .xlsx or .csv; '-' writes CSV to standard output
    file: PathBuf,
    /// Language of the headers
    #[arg(long, value_enum, default_value_t = Lang::En)]
    lang: Lang,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Lang {
    En,
    Zh,
}

impl From<Lang> for Language {
    fn from(lang: Lang) -> Self {
        match lang {
            Lang::En => Language::English,
            Lang::Zh => Language::Chinese,
        }
    }
}

impl Target {
    /// The format of the file; None for standard output.
    fn format(&self, output: &Output) -> Result<Option<Format>, Failure> {
        let extension = self.file.extension().map(|extension| extension.to_string_lossy().to_lowercase());
        match extension.as_deref() {
            Some("csv") => Ok(Some(Format::Csv)),
            Some("xlsx") => Ok(Some(Format::Xlsx)),
            _ if self.file.as_os_str() == "-" && !output.json => Ok(None),
            _ => Err(format!("{}: name a file that ends in .xlsx or .csv", self.file.display()).into()),
        }
    }

    fn save(&self, table: &Table, replace: bool, output: &mut Output) -> Result<(), Failure> {
        let Some(format) = self.format(output)? else {
            return Ok(output.answers.write_all(&table.write(Format::Csv)?)?);
        };
        let (bytes, name, rows) = (table.write(format)?, self.file.display(), table.rows.len());
        let file =
            if replace { std::fs::File::create(&self.file) } else { std::fs::File::create_new(&self.file) };
        file.and_then(|mut file| file.write_all(&bytes)).map_err(|error| match error.kind() {
            std::io::ErrorKind::AlreadyExists => {
                format!("{name} exists; a template does not replace a file, so choose another name")
            }
            _ => format!("{name}: {error}"),
        })?;
        if output.json {
            return Ok(output.value(&serde_json::json!({ "file": name.to_string(), "rows": rows }))?);
        }
        Ok(output.line(format!("{name}: {rows} {}", if rows == 1 { "row" } else { "rows" }))?)
    }
}

/// Runs `template`.
pub(crate) fn template(args: &TemplateArgs, output: &mut Output) -> Result<(), Failure> {
    let language = args.target.lang.into();
    let table = match args.what {
        Template::Machines => templates::machines(language),
        Template::Calendar => {
            let now = output.clock.now.to_zoned_datetime(output.clock.zone.clone());
            templates::calendar(language, now.date().year() + i16::from(now.date().month() >= 10))
        }
        Template::Orders => templates::orders(language),
        Template::Own => templates::own_work(language),
    };
    // The file of that name may be a table that was filled in.
    let is_empty = std::fs::metadata(&args.target.file).is_ok_and(|file| file.len() == 0);
    args.target.save(&table, is_empty, output)
}

/// Runs `export`.
pub(crate) async fn run(args: &ExportArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    args.target.format(&context.output)?;
    if matches!(args.what, List::OwnOrders) {
        let named = Some(args.plant.as_str()).filter(|id| !id.is_empty());
        super::plant_time::use_zone(named, context).await?;
    }

    let (client, zone, language) =
        (context.client()?, context.output.clock.zone.clone(), args.target.lang.into());
    let table = match args.what {
        List::Bookings => {
            let mut all = bookings(&client, false).await?;
            all.retain(|booking| {
                args.plant.is_empty() || booking.assignments.iter().any(|at| at.plant_id == args.plant)
            });
            export::bookings(&all, &zone, language)
        }
        List::Machines => {
            let offers = or_none(offers(&client).await)?;
            export::machines(&machines(&client, &args.plant).await?, &offers, language)
        }
        List::Offers => {
            let (mut all, machines) = (offers(&client).await?, machines(&client, &args.plant).await?);
            all.retain(|offer| machines.iter().any(|machine| machine.id == offer.machine_id));
            export::offers(&all, &zone, language)
        }
        List::Plan => plan(&client, &args.plant).await?.table(&zone, language),
        List::OwnOrders => export::own_orders(&own_orders(&client, &args.plant).await?, &zone, language),
    };
    args.target.save(&table, true, &mut context.output)
}

/// A list that only adds details is empty for a role that may not read it.
pub(super) fn or_none<T>(list: Result<Vec<T>, Failure>) -> Result<Vec<T>, Failure> {
    match list {
        Err(Failure::Client(error)) if error.is_denied() => Ok(Vec::new()),
        list => list,
    }
}

async fn plan(client: &Client, plant: &str) -> Result<export::WholePlan, Failure> {
    let mut whole = export::WholePlan {
        plan: client.get_plan(GetPlanRequest { plant_id: plant.to_owned(), ..Default::default() }).await?,
        bookings: or_none(bookings(client, false).await)?,
        todos: or_none(todos(client, plant).await)?,
        ..Default::default()
    };

    // A member may not list bookings.
    if whole.bookings.is_empty() {
        whole.own_orders = or_none(own_orders(client, plant).await)?;
        whole.machines = machines(client, plant).await?;
        for request in whole.dispatch_requests() {
            let list = client.get_dispatch_list(request).await.map_err(Failure::from);
            whole.jobs.extend(or_none(list.map(|list| list.jobs))?);
        }
    }
    Ok(whole)
}

/// The own orders that are open, or only assumed to be done.
pub(super) async fn own_orders(client: &Client, plant: &str) -> Result<Vec<OwnOrderView>, Failure> {
    let request = ListOwnOrdersRequest {
        plant_id: plant.to_owned(),
        includes_assumed_done: true,
        ..Default::default()
    };
    Ok(client.all_own_orders(request).await?)
}

/// The to-do lines of a plant, or of all that the caller may see if `plant` is empty.
async fn todos(client: &Client, plant: &str) -> Result<Vec<Todo>, Failure> {
    let mut todos = Vec::new();
    for request in export::todo_requests(&client.get_company(Default::default()).await?, plant) {
        let all = gather(ALL, async |page| {
            let page = client.list_todos(ListTodosRequest { page: Some(page), ..request.clone() }).await?;
            Ok((page.header, page.todos, page.next_page_token))
        });
        todos.extend(all.await?.1);
    }
    Ok(todos)
}

/// All bookings that the caller may see, or only its own.
pub(super) async fn bookings(client: &Client, own_only: bool) -> Result<Vec<Booking>, Failure> {
    let all = gather(ALL, async |page| {
        let answer = client
            .list_bookings(ListBookingsRequest {
                own_only,
                with_charges: true,
                page: Some(page),
                ..Default::default()
            })
            .await?;
        Ok((answer.header, answer.bookings, answer.next_page_token))
    });
    Ok(all.await?.1)
}

/// All machines of a plant, or of every plant if `plant` is empty.
pub(super) async fn machines(client: &Client, plant: &str) -> Result<Vec<Machine>, Failure> {
    let all = gather(ALL, async |page| {
        let request =
            ListMachinesRequest { plant_id: plant.to_owned(), page: Some(page), ..Default::default() };
        let answer = client.list_machines(request).await?;
        Ok((answer.header, answer.machines, answer.next_page_token))
    });
    Ok(all.await?.1)
}

/// All offers that are not withdrawn.
pub(super) async fn offers(client: &Client) -> Result<Vec<Offer>, Failure> {
    let all = gather(ALL, async |page| {
        let answer = client.list_offers(ListOffersRequest { page: Some(page), ..Default::default() }).await?;
        Ok((answer.header, answer.offers, answer.next_page_token))
    });
    Ok(all.await?.1)
}
