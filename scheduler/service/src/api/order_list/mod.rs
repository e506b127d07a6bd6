//! `OrderListService`. The leader keeps its lists in a `registry`, and plans and books each `list` in background `tasks`.
//! A list that is accepted for booking is also `stored` in the state, where the next leader finds it.

mod list;
mod registry;
mod rows;
mod stored;
mod tasks;

pub(super) use registry::Registry;
pub(super) use tasks::maintain;

use super::background::{detached, spawn};
use super::booking::{bad_token, read_terms};
use super::status::{failure, refused};
use super::{Core, REQUEST_ID_LENGTH_MAX, page_size};
use list::List;
use millpool_alliance::command::Caller;
use millpool_alliance::encoding::checksum;
use millpool_alliance::refusal::text;
use millpool_alliance::{Reason, Refusal, Terms};
use millpool_messages::msg;
use millpool_proto::v1;
use prost::Message as _;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tonic::Status;

/// Most orders of one list.
pub(super) const ORDERS_MAX: usize = 5000;
const NAME_LENGTH_MAX: usize = 200;
/// Longest wait of a poll, well within the deadline of a forwarded request.
const WAIT_MAX_MS: u32 = 2000;
/// A page ends with the row that takes it beyond this, so that it can be forwarded.
const PAGE_BYTES_MAX: usize = 1 << 20;

pub(super) async fn plan(
    core: Core,
    caller: Caller,
    request: v1::PlanOrderListRequest,
) -> Result<v1::PlanOrderListResponse, Status> {
    let terms = check(&request).map_err(|refusal| refused(&refusal))?;
    let fingerprint = checksum(&request.encode_to_vec());
    let head = v1::OrderList {
        id: request.list_id,
        name: request.name,
        status: v1::OrderListStatus::Planning.into(),
        created_at_s: core.clock.now_s(),
        unique_reference: request.unique_reference,
        commercial_terms: rows::commercial_terms(&core),
        ..Default::default()
    };
    let new = Arc::new(List::new(caller, head, fingerprint, rows::blank(&request.orders), Vec::new()));
    let list = tasks::current(&core).await?.add(new.clone()).map_err(failure)?;
    if Arc::ptr_eq(&list, &new) {
        spawn(&core, tasks::plan(core.clone(), new, request.orders, terms));
    }
    Ok(v1::PlanOrderListResponse { header: header(&core), list: Some(list.summary()) })
}

/// The refusal of a list with no orders, or too many.
pub(super) fn wrong_size(orders: usize) -> Refusal {
    let accepted =
        msg!("accepted-list-size", "1 to {most}; split a longer list by due date", most = ORDERS_MAX);
    Refusal::of_field(Reason::InvalidField, "orders (count)", orders, accepted)
}

fn check(request: &v1::PlanOrderListRequest) -> Result<Terms, Refusal> {
    text("list_id", &request.list_id, 1, REQUEST_ID_LENGTH_MAX)?;
    text("name", &request.name, 0, NAME_LENGTH_MAX)?;
    if !(1..=ORDERS_MAX).contains(&request.orders.len()) {
        return Err(wrong_size(request.orders.len()));
    }
    let mut ids = BTreeSet::new();
    for (row, listed) in request.orders.iter().enumerate() {
        let field = format!("orders[{row}].request_id");
        text(&field, &listed.request_id, 1, REQUEST_ID_LENGTH_MAX)?;
        if !ids.insert(&listed.request_id) {
            let accepted = msg!("accepted-list-row-id-repeated", "an id that no other order of the list has");
            return Err(Refusal::of_field(Reason::InvalidField, &field, &listed.request_id, accepted));
        }
    }
    read_terms(Some(v1::Terms { objective: request.objective, ..Default::default() }))
}

pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetOrderListRequest,
) -> Result<v1::GetOrderListResponse, Status> {
    let list = find(&core, &caller, &request.list_id).await?;
    let size = page_size(&request.page).map_err(|refusal| refused(&refusal))?;
    let first = match request.page.as_ref().map(|page| page.token.as_str()) {
        None => usize::MAX,
        Some("") => 0,
        Some(token) => token.parse().map_err(|_| refused(&bad_token(token)))?,
    };
    let _ = tokio::time::timeout(Duration::from_millis(request.wait_ms.min(WAIT_MAX_MS).into()), list.idle())
        .await;
    let (summary, mut rows, mut bytes) = (list.summary(), Vec::new(), 0);
    for row in list.content().rows.iter().skip(first).take(size) {
        rows.push(row.clone());
        bytes += row.encoded_len();
        if bytes > PAGE_BYTES_MAX {
            break;
        }
    }
    let next = rows.last().map(|row| row.index + 1).filter(|next| *next < summary.orders);
    let next_page_token = next.map(|next| next.to_string()).unwrap_or_default();
    Ok(v1::GetOrderListResponse { header: header(&core), list: Some(summary), rows, next_page_token })
}

pub(super) async fn list_all(
    core: Core,
    caller: Caller,
    _: v1::ListOrderListsRequest,
) -> Result<v1::ListOrderListsResponse, Status> {
    let lists = tasks::current(&core).await?.of(&caller).rev().map(|list| list.summary()).collect();
    Ok(v1::ListOrderListsResponse { header: header(&core), lists })
}

pub(super) async fn book(
    core: Core,
    caller: Caller,
    request: v1::BookOrderListRequest,
) -> Result<v1::BookOrderListResponse, Status> {
    let list = find(&core, &caller, &request.list_id).await?;
    detached(tasks::accept(core.clone(), list.clone())).await?.map_err(failure)?;
    Ok(v1::BookOrderListResponse { header: header(&core), list: Some(list.summary()) })
}

pub(super) async fn cancel(
    core: Core,
    caller: Caller,
    request: v1::CancelOrderListRequest,
) -> Result<v1::CancelOrderListResponse, Status> {
    let list = find(&core, &caller, &request.list_id).await?;
    detached(tasks::cancel(core.clone(), list.clone())).await?.map_err(failure)?;
    Ok(v1::CancelOrderListResponse { header: header(&core), list: Some(list.summary()) })
}

async fn find(core: &Core, caller: &Caller, id: &str) -> Result<Arc<List>, Status> {
    // A deposed leader must not deny a list that its successor has.
    core.linearize().await?;
    tasks::current(core).await?.get(caller, id).ok_or_else(|| refused(&registry::unknown(id)))
}

fn header(core: &Core) -> Option<v1::Header> {
    Some(core.header(core.consensus.revision()))
}
