//! Templates and lists as xlsx or CSV downloads.

use super::{Api, Options, clock, in_turn, or_empty};
use crate::error::{Error, Result};
use crate::{Shared, guard};
use axum::extract::{Path, Query};
use axum::http::HeaderMap;
use axum::response::IntoResponse as _;
use millpool_messages::msg;
use millpool_proto::v1;
use millpool_scheduler_service::api::path;
use millpool_tables::write::{Format, Language, Table};
use millpool_tables::{export, templates};
use tonic::Status;

const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

pub(super) fn media_type(format: Format) -> &'static str {
    if format == Format::Xlsx { XLSX } else { "text/csv; charset=utf-8" }
}

pub(super) fn language(tag: &str) -> Language {
    if tag.starts_with("zh") { Language::Chinese } else { Language::English }
}

/// A requested file: `NAME.xlsx` or `NAME.csv`.
struct File<'a> {
    name: &'a str,
    ending: &'a str,
    format: Format,
    language: Language,
}

impl<'a> File<'a> {
    fn of(file: &'a str, options: &Options) -> Result<Self> {
        let (name, ending) = file.split_once('.').unwrap_or((file, ""));
        let format = match ending {
            "xlsx" => Format::Xlsx,
            "csv" => Format::Csv,
            _ => {
                return Err(Error::of_field(
                    "file",
                    file,
                    msg!("accepted-table-ending", "a name that ends in .xlsx or .csv"),
                ));
            }
        };
        Ok(File { name, ending, format, language: language(&options.lang) })
    }

    async fn download(self, table: Table) -> Result {
        let (format, name) = (self.format, format!("{}.{}", table.name, self.ending));
        let bytes = in_turn(move || table.write(format)).await?.map_err(Status::internal)?;
        Ok((
            [
                ("content-type", media_type(format).to_owned()),
                ("content-disposition", guard::attachment(&name)),
            ],
            bytes,
        )
            .into_response())
    }
}

/// `GET /tables/templates/{machines,calendar,orders}.{xlsx,csv}?lang=zh`.
pub(crate) async fn template(
    app: Shared,
    Path(file): Path<String>,
    Query(options): Query<Options>,
) -> Result {
    let (file, clock) = (File::of(&file, &options)?, clock(&app, &options)?);
    let today = clock.zone.to_datetime(clock.now).date();
    let table = match file.name {
        "machines" => templates::machines(file.language),
        "calendar" => templates::calendar(file.language, today.year() + i16::from(today.month() >= 10)),
        "orders" => templates::orders(file.language),
        "own" => templates::own_work(file.language),
        other => {
            return Err(Error::of_field(
                "file",
                other,
                msg!("accepted-download", "{names}", names = "machines, calendar, orders or own"),
            ));
        }
    };
    file.download(table).await
}

/// `GET /tables/export/{bookings,machines,plan,own-orders}.{xlsx,csv}?plant=ID&lang=zh&zone=ZONE`.
pub(crate) async fn list(
    app: Shared,
    Path(file): Path<String>,
    Query(options): Query<Options>,
    headers: HeaderMap,
) -> Result {
    let api = Api::admitted(&app, &headers, path::ListMachines).await?;
    let (file, zone) = (File::of(&file, &options)?, clock(&app, &options)?.zone);
    let table = match file.name {
        "bookings" => export::bookings(&api.bookings(false).await?, &zone, file.language),
        "machines" => export::machines(
            &api.machines(&options.plant).await?,
            &or_empty(api.offers().await)?,
            file.language,
        ),
        "plan" => plan(&api, &options.plant).await?.table(&zone, file.language),
        "own-orders" => export::own_orders(&api.own_orders(&options.plant).await?, &zone, file.language),
        other => {
            return Err(Error::of_field(
                "file",
                other,
                msg!("accepted-download", "{names}", names = "bookings, machines, plan or own-orders"),
            ));
        }
    };
    file.download(table).await
}

async fn plan(api: &Api<'_>, plant: &str) -> Result<export::WholePlan> {
    let request = v1::GetPlanRequest { plant_id: plant.to_owned(), ..Default::default() };
    let mut whole = export::WholePlan {
        plan: api.call(path::GetPlan, request).await?,
        bookings: or_empty(api.bookings(false).await)?,
        todos: or_empty(todos(api, plant).await)?,
        ..Default::default()
    };

    // A member may not list bookings.
    if whole.bookings.is_empty() {
        whole.own_orders = or_empty(api.own_orders(plant).await)?;
        whole.machines = api.machines(plant).await?;
        for request in whole.dispatch_requests() {
            let list: Result<v1::GetDispatchListResponse> = api.call(path::GetDispatchList, request).await;
            whole.jobs.extend(or_empty(list.map(|list| list.jobs))?);
        }
    }
    Ok(whole)
}

/// The to-do lines of a plant, or of all that the caller may see if `plant` is empty.
async fn todos(api: &Api<'_>, plant: &str) -> Result<Vec<v1::Todo>> {
    let caller: v1::GetCompanyResponse = api.call(path::GetCompany, v1::GetCompanyRequest::default()).await?;
    let mut todos = Vec::new();
    for list in export::todo_requests(&caller, plant) {
        let request = |page| v1::ListTodosRequest { page, ..list.clone() };
        let split = |response: v1::ListTodosResponse| (response.todos, response.next_page_token);
        todos.extend(api.app.backend.all(path::ListTodos, &api.metadata, request, split).await?);
    }
    Ok(todos)
}
