//! `QuotationService`. `pricing` plans a basket as an order list, `saving` gives it a number, and `ordering` reprices and books
//! it. A quotation is `stored` as one document, and `booked` finds the bookings of its lines. A quotation of a
//! `purchase` books that purchase's rows.

mod booked;
mod choosing;
pub(super) mod line_key;
pub(super) mod ordering;
pub(super) mod pricing;
pub(super) mod purchase;
pub(super) mod row_enquiries;
pub(super) mod saving;
pub(super) mod single_row;
pub(super) mod stored;

pub(super) use stored::Locks;

use super::background::{detached, spawn};
use super::{Core, paged};
use millpool_alliance::command::Caller;
use millpool_alliance::documents::{DocumentKey, DocumentKind};
use millpool_proto::v1;
use std::time::Duration;
use stored::Saved;
use tonic::Status;

/// Most lines of a basket.
pub(super) const LINES_MAX: usize = 20;
/// Most quantities of a line, with the chosen one.
pub(super) const QUANTITIES_MAX: usize = 4;
/// Lines that a summary names.
const SUMMARY_PARTS: usize = 3;
pub(super) const DAY_S: i64 = 86_400;
/// Half of the shortest time for which a policy can keep idempotency records.
const MAINTAIN_EVERY: Duration = Duration::from_secs(30);

pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetQuotationRequest,
) -> Result<v1::GetQuotationResponse, Status> {
    let view = core.read(request.consistency).await?;
    let saved = Saved::load(&view.state.0, &caller, &request.number)?;
    let quotation = Some(booked::shown(&view.state.0, saved));
    Ok(v1::GetQuotationResponse { header: Some(core.header(view.revision)), quotation })
}

pub(super) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListQuotationsRequest,
) -> Result<v1::ListQuotationsResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    let mut numbers: Vec<&str> =
        stored::heads_of(state, DocumentKind::Quotation, &caller).map(|(key, _)| key.name.as_str()).collect();
    numbers.sort_by_cached_key(|number| stored::newest_first(number));
    let (page, next_page_token) =
        paged(numbers.into_iter(), &request.page, |number| stored::newest_first(number))?;
    let mut quotations = Vec::new();
    for number in page {
        quotations.push(summary(booked::shown(state, Saved::load(state, &caller, number)?)));
    }
    Ok(v1::ListQuotationsResponse { header: Some(core.header(view.revision)), quotations, next_page_token })
}

fn summary(quotation: v1::Quotation) -> v1::QuotationSummary {
    let v1::PricedBasket { lines, totals, .. } = quotation.basket.unwrap_or_default();
    let name = |line: &v1::PricedLine| {
        let order = line.order.as_ref()?;
        let part = order.details.iter().map(|details| &details.part);
        part.chain([&order.reference, &order.material]).find(|name| !name.is_empty()).cloned()
    };
    v1::QuotationSummary {
        number: quotation.number,
        created_at_s: quotation.created_at_s,
        kept_until_s: quotation.kept_until_s,
        title: quotation.title,
        purchase_id: quotation.purchase_id,
        parts: lines.iter().take(SUMMARY_PARTS).filter_map(name).collect(),
        lines: lines.len() as u32,
        booked_lines: lines.iter().filter(|line| line.booking.is_some()).count() as u32,
        total_fen: totals.map_or(0, |totals| totals.total_fen),
    }
}

pub(super) async fn delete(
    core: Core,
    caller: Caller,
    request: v1::DeleteQuotationRequest,
) -> Result<v1::DeleteQuotationResponse, Status> {
    let lock = stored::lock(&core, &caller).await?;
    detached(async move {
        let _lock = lock;
        stored::delete(&core, DocumentKind::Quotation, &caller, &request.number).await?;
        Ok(v1::DeleteQuotationResponse { header: header(&core) })
    })
    .await?
}

/// Starts the task that deletes expired quotations and purchases, and records the bookings of interrupted calls.
pub(super) fn maintain(core: Core) {
    spawn(&core.clone(), async move {
        loop {
            tokio::time::sleep(MAINTAIN_EVERY).await;
            if core.must_lead().is_ok()
                && let Err(status) = sweep(&core).await
            {
                tracing::debug!(%status, "the maintenance of quotations was interrupted; will retry");
            }
        }
    });
}

async fn sweep(core: &Core) -> Result<(), Status> {
    let now = core.clock.now_s();
    let due: Vec<DocumentKey> = stored::heads(&core.applied())
        .filter(|(_, head)| head.is_booking || head.kept_until_s <= now)
        .map(|(key, _)| key.clone())
        .collect();
    for DocumentKey { kind, owner, name, .. } in due {
        let _lock = stored::lock(core, &owner).await?;
        if kind == DocumentKind::Purchase {
            purchase::expire(core, &owner, &name).await?;
            continue;
        }

        let Ok(saved) = Saved::load(&core.applied(), &owner, &name) else { continue };
        if saved.head.kept_until_s <= now {
            stored::delete(core, kind, &owner, &name).await?;
        } else if saved.head.is_booking {
            booked::begin(core, &owner, &name).await?;
            booked::finish(core, &owner, &name).await?;
        }
    }
    Ok(())
}

pub(super) fn header(core: &Core) -> Option<v1::Header> {
    Some(core.header(core.consensus.revision()))
}
