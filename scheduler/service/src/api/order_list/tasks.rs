//! A list's life cycle: planning, acceptance, booking, cancellation, and its takeover by a new leader.

use super::list::List;
use super::registry::{self, Lists};
use super::{rows, stored};
use crate::api::background::{RETRY_AFTER, spawn};
use crate::api::order::{self, Automatic};
use crate::api::quotations::single_row::check_own_line;
use crate::api::{Core, quote};
use crate::planner::Failure;
use crate::planner::list::{Item, ListPlan};
use millpool_alliance::{Reason, Refusal, Reply, Terms};
use millpool_messages::msg;
use millpool_proto::v1;
use millpool_proto::v1::OrderListStatus::{Booked, Booking, Cancelled, Planned, Planning};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::MutexGuard;
use tonic::Status;

const MAINTAIN_EVERY: Duration = Duration::from_millis(500);

/// Starts the task that follows changes of leader and deletes old lists.
pub(in crate::api) fn maintain(core: Core) {
    spawn(&core.clone(), async move {
        loop {
            tokio::time::sleep(MAINTAIN_EVERY).await;
            let Ok(mut lists) = current(&core).await else { continue };
            lists.expire(core.clock.now_s());
            if let Err(failure) = stored::delete(&core, |owner, id| lists.get(owner, id).is_none()).await {
                tracing::debug!(%failure, "old order lists were not deleted; will retry");
            }
        }
    });
}

/// The leader's lists. The first call of a term loads the stored ones, and resumes their booking.
pub(super) async fn current(core: &Core) -> Result<MutexGuard<'_, Lists>, Status> {
    let mut lists = core.order_lists.0.lock().await;
    let term = Some(core.consensus.leadership().term);
    core.must_lead().inspect_err(|_| lists.replace(None, Vec::new()))?;
    if lists.term != term {
        let loaded = stored::load(&core.applied(), core.clock.now_s());
        for list in loaded.iter().filter(|list| list.status() == Booking) {
            tracing::info!(list = list.id, orders = list.pending().len(), "resuming an order list");
            spawn(core, book(core.clone(), list.clone()));
        }
        lists.replace(term, loaded);
    }
    Ok(lists)
}

pub(super) async fn plan(core: Core, list: Arc<List>, orders: Vec<v1::ListedOrder>, terms: Terms) {
    let items = read(&core, &list, &orders, &terms).await;
    while !list.control.is_cancelled() {
        match core.planner.plan_list(&list.owner, items.clone(), &list.control).await {
            Ok(_) if list.control.is_cancelled() => {}
            Ok(plan) => {
                show(&core, &list, &orders, plan);
                return list.advance(Planning, Planned);
            }
            Err(_) => tokio::time::sleep(RETRY_AFTER).await,
        }
    }
    // A list that was dropped with the leadership is not cancelled: its client is to plan it again.
    if core.order_lists.0.lock().await.has(&list) {
        list.advance(Planning, Cancelled);
    }
}

/// The orders to plan. Those that are invalid or already booked get their result here.
async fn read(core: &Core, list: &List, orders: &[v1::ListedOrder], terms: &Terms) -> Vec<Item> {
    let (state, mut items) = (core.applied(), Vec::new());
    let mut unique = list.content().head.unique_reference.then(rows::UniqueLines::default);

    for (row, listed) in orders.iter().enumerate() {
        tokio::task::yield_now().await;
        if let Some(first) = rows::booked_earlier(&state, &list.owner, listed) {
            let row = &mut list.content().rows[row];
            row.already_booked = first.is_ok();
            rows::conclude(&state, row, first.as_ref());
            continue;
        }

        let mut read = rows::read(core, &list.owner, row, listed, terms).await;
        if let Some(lines) = &mut unique {
            read = read.and_then(|item| lines.add(&state, &list.owner, item));
        }
        read = read.and_then(|item| check_own_line(&state, &list.owner, &item.order).map(|()| item));

        match read {
            Ok(item) => items.push(item),
            Err(refusal) => rows::conclude(&state, &mut list.content().rows[row], Err(&refusal)),
        }
    }
    items
}

fn show(core: &Core, list: &List, orders: &[v1::ListedOrder], plan: ListPlan) {
    let (state, now, mut content) = (core.applied(), core.clock.now_s(), list.content());
    content.head.proven_optimal = plan.is_optimal;
    for (row, refusal) in plan.refused {
        rows::conclude(&state, &mut content.rows[row], Err(&refusal));
        if let Ok(order) = order::read_order(core, orders[row].order.clone()) {
            core.insights.count(&list.owner.id, &order, &refusal.into());
        }
    }
    for planned in plan.planned {
        let (item, mut notes) = (planned.item, planned.notes);
        notes.extend(Automatic::of(orders[item.row].order.as_ref()).notes(&item.order));
        let row = &mut content.rows[item.row];
        row.option = Some(quote::option(&state, now, &item.order, &planned.placement));
        row.notes = order::shown(notes);
        content.items.push(item);
    }
}

fn check_terms(core: &Core, list: &List) -> Result<(), Refusal> {
    let current = rows::commercial_terms(core);
    if list.content().head.commercial_terms == current {
        return Ok(());
    }
    let message = msg!(
        "list-terms-changed",
        "the commercial terms have changed since the preview; plan the list again"
    );
    Err(Refusal::new(Reason::RevisionMismatch, message))
}

/// Stores a planned list, and starts booking it.
pub(super) async fn accept(core: Core, list: Arc<List>) -> Result<(), Failure> {
    let lists = core.order_lists.0.lock().await;
    let message = match list.status() {
        Booking | Booked => return Ok(()),
        _ if !lists.has(&list) => return Err(registry::unknown(&list.id).into()),
        Planned => {
            check_terms(&core, &list)?;
            stored::save(&core, &list).await?;
            list.advance(Planned, Booking);
            spawn(&core, book(core.clone(), list));
            return Ok(());
        }
        Planning => {
            msg!("list-still-planning", "the list is still being planned; book it when its preview is ready")
        }
        _ => msg!("list-cancelled", "the list was cancelled; plan it again"),
    };
    Err(Refusal::new(Reason::WrongStatus, message).into())
}

async fn book(core: Core, list: Arc<List>) {
    let stop_if_terms_changed = || check_terms(&core, &list).unwrap_or_else(|_| list.control.cancel());
    let report = |row: usize, result: Result<&Reply, &Refusal>| {
        rows::conclude(&core.applied(), &mut list.content().rows[row], result);
        stop_if_terms_changed();
    };
    stop_if_terms_changed();
    while let Err(failure) = core.planner.book_list(&list.owner, list.pending(), &list.control, &report).await
    {
        tracing::debug!(%failure, list = list.id, "booking an order list was interrupted; will retry");
        tokio::time::sleep(RETRY_AFTER).await;
    }
    let status = if list.pending().is_empty() { Booked } else { Cancelled };
    // Until the status is stored, a new leader would try the refused rows again.
    while finish(&core, &list, status).await.is_err() {
        tokio::time::sleep(RETRY_AFTER).await;
    }
}

async fn finish(core: &Core, list: &Arc<List>, status: v1::OrderListStatus) -> Result<(), Failure> {
    let lists = core.order_lists.0.lock().await;
    // Otherwise the next leader has taken it over.
    if lists.has(list) {
        stored::set_status(core, list, status).await?;
        // An entry whose outcome was unknown at the cancellation is decided by now.
        let state = core.applied();
        for item in list.pending() {
            if let Some(Ok((reply, _))) = state.answered(&list.owner, Some(&item.request)) {
                rows::conclude(&state, &mut list.content().rows[item.row], Ok(&reply));
            }
        }
        list.advance(Booking, status);
    }
    Ok(())
}

/// A list that is being booked keeps that status until its entries in flight are decided.
pub(super) async fn cancel(core: Core, list: Arc<List>) -> Result<(), Failure> {
    let lists = core.order_lists.0.lock().await;
    if !lists.has(&list) {
        return Err(Failure::Unknown);
    }
    if !matches!(list.status(), Booked | Cancelled) {
        list.control.cancel();
        stored::set_status(&core, &list, Cancelled).await?;
        list.advance(Planning, Cancelled);
        list.advance(Planned, Cancelled);
    }
    Ok(())
}
