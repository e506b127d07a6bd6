//! Previews of imports. They change nothing: the page commits the rows with ordinary RPCs.

use super::preview::{self, add_problem};
use super::{Api, Options, clock, export, in_turn};
use crate::error::{Error, Result};
use crate::{Shared, json};
use axum::body::Body;
use axum::extract::Query;
use axum::http::HeaderMap;
use millpool_messages::msg;
use millpool_proto::v1::{self, ImportOutcome};
use millpool_proto::web::v1::{self as web, TablePreview};
use millpool_scheduler_service::api::path;
use millpool_tables::booked::Booked;
use millpool_tables::{
    FILE_BYTES_MAX, MAPPING_BYTES_MAX, Mapping, Problem, Review, Topic, Workbook, calendar, machines, orders,
    own,
};

/// Most orders of a table in the browser, which books them as one list.
const ORDERS_MAX: usize = 5000;
const DRAWING_NAMES_MAX: usize = 20_000;
/// Largest `TableRequest`: the files in base64, and the answers.
const REQUEST_BYTES_MAX: usize = FILE_BYTES_MAX / 3 * 4 + MAPPING_BYTES_MAX;

/// A table that has been received and read.
struct Table<T> {
    /// The preview without rows.
    preview: TablePreview,
    /// None if there are problems.
    content: Option<T>,
    catalogue: v1::Catalogue,
    drawing_names: Vec<String>,
}

/// Receives the files and reads a table from them, with the saved mapping for this kind of table.
async fn read<T: Send + 'static>(
    api: &Api<'_>,
    kind: &str,
    options: &Options,
    headers: &HeaderMap,
    body: Body,
    reader: impl FnOnce(&Workbook, &v1::Catalogue, &Mapping) -> Review<T> + Send + 'static,
) -> Result<Table<T>> {
    let (is_json, language) = (options.body == "json", export::language(&options.lang));
    let most = if is_json { REQUEST_BYTES_MAX } else { FILE_BYTES_MAX };
    let caller = api.app.core.caller(&api.metadata).await?;
    let _room = api.app.core.held.of(&caller).room(most)?;
    let body = json::read_body(headers, body, most).await?;
    let plant_id = if kind == "own" { options.plant.clone() } else { String::new() };
    let request = v1::GetImportMappingRequest { kind: kind.to_owned(), plant_id, ..Default::default() };
    let saved: v1::GetImportMappingResponse = api.call(path::GetImportMapping, request).await?;
    let catalogue = api.catalogue().await?;
    in_turn(move || {
        let request = if is_json {
            json::parse("web.v1.TableRequest", &body)?
        } else {
            web::TableRequest {
                files: vec![web::TableFile { name: String::new(), content: body }],
                ..Default::default()
            }
        };
        if request.drawing_names.len() > DRAWING_NAMES_MAX {
            let accepted =
                msg!("accepted-drawing-names", "at most {most} drawings", most = DRAWING_NAMES_MAX);
            return Err(Error::of_field("drawing_names", request.drawing_names.len(), accepted));
        }
        let (preview, content) = match open(&request, &saved.mapping_json) {
            Ok((book, saved, answers)) => {
                preview::of(reader(&book, &catalogue, &saved.with(&answers)), &saved, &catalogue, language)
            }
            Err(problem) => {
                let mut preview = TablePreview::default();
                add_problem(&mut preview, *problem);
                (preview, None)
            }
        };
        Ok(Table { preview, content, catalogue, drawing_names: request.drawing_names })
    })
    .await?
}

/// A request's workbook, the saved mapping and the request's answers.
fn open(
    request: &web::TableRequest,
    saved: &str,
) -> std::result::Result<(Workbook, Mapping, Mapping), Box<Problem>> {
    let saved =
        Mapping::read(if request.ignore_saved { b"" } else { saved.as_bytes() }).map_err(Problem::of_file)?;
    let mut answers =
        Mapping::default().confirming_layout(request.confirm_layout).skipping_errors(request.skip_errors);
    for answer in &request.answers {
        answers.answer(
            Topic::named(&answer.topic).map_err(Problem::of_file)?,
            &answer.subject,
            &answer.value,
        );
    }
    let files: Vec<_> = request.files.iter().map(|file| (file.name.as_str(), &file.content[..])).collect();
    Ok((Workbook::read_all(&files)?, saved, answers))
}

fn respond(preview: &TablePreview, headers: &HeaderMap) -> Result {
    json::respond("web.v1.TablePreview", preview, headers)
}

/// `POST /tables/machines?plant=ID`.
pub(crate) async fn machines(
    app: Shared,
    Query(options): Query<Options>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let api = Api::admitted(&app, &headers, path::ImportMachines).await?;
    let v1::Calendar { plant_id: id, shifts, .. } = api.calendar(&options.plant).await?;
    let (existing, offers) = (api.machines(&id).await?, api.offers().await?);
    let table = read(&api, "machines", &options, &headers, body, move |book, catalogue, mapping| {
        machines::review(
            book,
            machines::Plant { id: &id, machines: &existing, offers: &offers, catalogue },
            &shifts,
            mapping,
        )
    });
    let Table { mut preview, content, .. } = table.await?;
    let Some(rows) = content else { return respond(&preview, &headers) };
    let request = v1::ImportMachinesRequest {
        plant_id: options.plant,
        machines: rows.iter().map(|row| row.imported.clone()).collect(),
        // Unusual rates are no fault of the file. ImportMachines asks about them.
        confirmed: true,
        preview: true,
        ..Default::default()
    };
    let tried: v1::ImportMachinesResponse = api.call(path::ImportMachines, request).await?;
    preview.disturbed = tried.disturbed;
    for (row, result) in rows.into_iter().zip(tried.results) {
        if result.outcome() == ImportOutcome::Refused {
            add_problem(&mut preview, row.refusal(&result));
        }
        preview.machines.push(web::MachineRow {
            row: row.source.row(),
            imported: Some(row.imported),
            outcome: result.outcome,
        });
    }
    respond(&preview, &headers)
}

/// `POST /tables/calendar?plant=ID`.
pub(crate) async fn calendar(
    app: Shared,
    Query(options): Query<Options>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let api = Api::admitted(&app, &headers, path::PutCalendar).await?;
    let old = api.calendar(&options.plant).await?;
    let revision = old.revision;
    let table = read(&api, "calendar", &options, &headers, body, move |book, _, mapping| {
        calendar::review(book, &old, mapping)
    })
    .await?;
    let calendar = table.content.map(|calendar| v1::Calendar { revision, ..calendar });
    respond(&TablePreview { calendar, ..table.preview }, &headers)
}

/// `POST /tables/own?plant=ID&zone=ZONE`.
pub(crate) async fn own(
    app: Shared,
    Query(options): Query<Options>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let api = Api::admitted(&app, &headers, path::PlanOwnWork).await?;
    let (plant_id, clock) = (options.plant.clone(), clock(&app, &options)?);
    let request = v1::GetPlanningBoardRequest { plant_id: plant_id.clone(), ..Default::default() };
    let v1::GetPlanningBoardResponse { machines, .. } = api.call(path::GetPlanningBoard, request).await?;
    let orders = api.own_orders("").await?;

    let table = read(&api, "own", &options, &headers, body, move |book, catalogue, mapping| {
        let shop =
            own::Shop { plant_id: &plant_id, machines: &machines, orders: &orders, catalogue, clock: &clock };
        own::review(book, shop, mapping)
    });
    let Table { preview, content, .. } = table.await?;
    in_turn(move || respond(&TablePreview { own: content, ..preview }, &headers)).await?
}

/// `POST /tables/orders?zone=ZONE`.
pub(crate) async fn orders(
    app: Shared,
    Query(options): Query<Options>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let api = Api::admitted(&app, &headers, path::Book).await?;
    let (pool, clock) = (api.machines("").await?, clock(&app, &options)?);
    let (now, parts) = (clock.clone(), api.parts().await?);
    let table = read(&api, "orders", &options, &headers, body, move |book, catalogue, mapping| {
        orders::review(book, catalogue, &pool, &parts, &now, mapping)
    });
    let Table { mut preview, content, catalogue, drawing_names } = table.await?;
    let Some(orders) = content else { return respond(&preview, &headers) };
    if orders.len() > ORDERS_MAX {
        let message = msg!(
            "table-many-orders",
            "the table has {count} orders; the web app takes {most} at a time, so split the file",
            count = orders.len(),
            most = ORDERS_MAX
        );
        add_problem(&mut preview, Problem::of_file(message));
        return respond(&preview, &headers);
    }
    let bookings = api.bookings(true).await?;
    in_turn(move || {
        let booked = Booked::new(&bookings, &catalogue, &clock);
        let (comparison, drawings) = (booked.compare(&orders), orders::drawings(&orders, &drawing_names));
        for ((order, standing), drawings) in orders.iter().zip(comparison.standings).zip(drawings) {
            let drawing_names = drawings.into_iter().map(|at| drawing_names[at].clone()).collect();
            preview
                .orders
                .push(web::OrderRow { drawing_names, ..preview::order_row(order, standing, &booked) });
        }
        preview.missing = comparison
            .missing
            .into_iter()
            .map(|booking| v1::Booking { assignments: Vec::new(), ..booking.clone() })
            .collect();
        respond(&preview, &headers)
    })
    .await?
}
