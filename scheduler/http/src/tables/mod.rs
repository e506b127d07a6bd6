//! Spreadsheets in and out. Everything is read through the API with the caller's own credentials.

pub(crate) mod billing;
pub(crate) mod export;
pub(crate) mod import;
mod preview;

use crate::error::{Error, Result};
use crate::{App, guard};
use axum::http::HeaderMap;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use millpool_messages::msg;
use millpool_proto::v1;
use millpool_scheduler_service::api::path;
use millpool_tables::values::Clock;
use serde::Deserialize;
use tokio::sync::Semaphore;
use tonic::Code;
use tonic::metadata::MetadataMap;

/// A large workbook takes some hundred MB while it is read or written.
static WORKBOOKS: Semaphore = Semaphore::const_new(2);

/// The query of every route here.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Options {
    plant: String,
    /// The IANA time zone of dates and times; China's by default.
    zone: Option<String>,
    /// `zh` for Chinese headers.
    lang: String,
    /// `json` if the body of an import is a `TableRequest` instead of a file.
    body: String,
}

/// The API, as one caller sees it.
struct Api<'a> {
    app: &'a App,
    metadata: MetadataMap,
}

impl<'a> Api<'a> {
    /// Refuses a caller who may not call `path`.
    async fn admitted(app: &'a App, headers: &HeaderMap, path: &str) -> Result<Self> {
        let metadata = guard::credentials(app, headers)?;
        app.core.admit(path, &metadata).await?;
        Ok(Api { app, metadata })
    }

    async fn call<A: prost::Message + Default>(
        &self,
        path: &'static str,
        request: impl prost::Message,
    ) -> Result<A> {
        Ok(self.app.backend.call(path, &self.metadata, request).await?)
    }

    async fn catalogue(&self) -> Result<v1::Catalogue> {
        let response: v1::GetCatalogueResponse =
            self.call(path::GetCatalogue, v1::GetCatalogueRequest::default()).await?;
        Ok(response.catalogue.unwrap_or_default())
    }

    async fn calendar(&self, plant: &str) -> Result<v1::Calendar> {
        let request = v1::GetCalendarRequest { plant_id: plant.to_owned(), consistency: None };
        let response: v1::GetCalendarResponse = self.call(path::GetCalendar, request).await?;
        Ok(v1::Calendar { plant_id: plant.to_owned(), ..response.calendar.unwrap_or_default() })
    }

    async fn machines(&self, plant: &str) -> Result<Vec<v1::Machine>> {
        let request =
            |page| v1::ListMachinesRequest { plant_id: plant.to_owned(), page, ..Default::default() };
        let split = |response: v1::ListMachinesResponse| (response.machines, response.next_page_token);
        Ok(self.app.backend.all(path::ListMachines, &self.metadata, request, split).await?)
    }

    async fn parts(&self) -> Result<Vec<v1::LibraryPart>> {
        let request = |page| v1::ListPartsRequest { page, ..Default::default() };
        let split = |response: v1::ListPartsResponse| (response.parts, response.next_page_token);
        Ok(self.app.backend.all(path::ListParts, &self.metadata, request, split).await?)
    }

    /// The own orders of a plant, or of all if `plant` is empty, that are open or only assumed to be done.
    async fn own_orders(&self, plant: &str) -> Result<Vec<v1::OwnOrderView>> {
        let mut orders = Vec::new();
        loop {
            let request = v1::ListOwnOrdersRequest {
                plant_id: plant.to_owned(),
                offset: orders.len() as u32,
                page_size: 500,
                includes_assumed_done: true,
                ..Default::default()
            };
            let page: v1::ListOwnOrdersResponse = self.call(path::ListOwnOrders, request).await?;
            let is_last = page.orders.is_empty() || orders.len() + page.orders.len() >= page.total as usize;
            orders.extend(page.orders);
            if is_last {
                return Ok(orders);
            }
        }
    }

    async fn offers(&self) -> Result<Vec<v1::Offer>> {
        let request = |page| v1::ListOffersRequest { page, ..Default::default() };
        let split = |response: v1::ListOffersResponse| (response.offers, response.next_page_token);
        Ok(self.app.backend.all(path::ListOffers, &self.metadata, request, split).await?)
    }

    async fn bookings(&self, own_only: bool) -> Result<Vec<v1::Booking>> {
        let request =
            |page| v1::ListBookingsRequest { own_only, page, with_charges: true, ..Default::default() };
        let split = |response: v1::ListBookingsResponse| (response.bookings, response.next_page_token);
        Ok(self.app.backend.all(path::ListBookings, &self.metadata, request, split).await?)
    }
}

/// A list that only adds details is empty for a role that may not read it.
fn or_empty<T>(list: Result<Vec<T>>) -> Result<Vec<T>> {
    match list {
        Err(error) if error.status.code() == Code::PermissionDenied => Ok(Vec::new()),
        list => list,
    }
}

fn clock(app: &App, options: &Options) -> Result<Clock> {
    let name = options.zone.as_deref().unwrap_or("Asia/Shanghai");
    let zone = TimeZone::get(name).map_err(|_| {
        Error::of_field("zone", name, msg!("accepted-table-zone", "an IANA time zone, e.g. Asia/Shanghai"))
    })?;
    Ok(Clock { now: Timestamp::from_second(app.core.clock.now_s()).unwrap_or_default(), zone })
}

/// Runs work on a workbook off the runtime's threads.
async fn in_turn<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T> {
    let turn = WORKBOOKS.acquire().await;
    let done = tokio::task::spawn_blocking(move || {
        let _turn = turn;
        work()
    });
    Ok(done.await.map_err(|_| {
        crate::error::transport(
            Code::Internal,
            msg!(
                "table-not-processed",
                "the spreadsheet could not be processed; save it as xlsx or CSV and try again"
            ),
        )
    })?)
}
