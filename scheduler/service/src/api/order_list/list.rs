//! One order list in the leader's memory.

use crate::planner::list::{Control, Item};
use millpool_alliance::command::Caller;
use millpool_alliance::references::OrderLine;
use millpool_proto::v1::{self, OrderListStatus};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::sync::watch;

pub(super) struct List {
    pub(super) owner: Caller,
    pub(super) id: String,
    /// Hash of the request that planned it.
    pub(super) fingerprint: u64,
    pub(super) control: Control,
    status: watch::Sender<OrderListStatus>,
    content: Mutex<Content>,
}

pub(super) struct Content {
    /// Without status, progress and totals.
    pub(super) head: v1::OrderList,
    pub(super) rows: Vec<v1::OrderListRow>,
    /// The rows that were planned, in the sequence in which to book them.
    pub(super) items: Vec<Item>,
}

fn is_running(status: &OrderListStatus) -> bool {
    matches!(status, OrderListStatus::Planning | OrderListStatus::Booking)
}

impl List {
    pub(super) fn new(
        owner: Caller,
        head: v1::OrderList,
        fingerprint: u64,
        rows: Vec<v1::OrderListRow>,
        items: Vec<Item>,
    ) -> List {
        let (id, status) = (head.id.clone(), watch::Sender::new(head.status()));
        List {
            owner,
            id,
            fingerprint,
            control: Control::default(),
            status,
            content: Mutex::new(Content { head, rows, items }),
        }
    }

    pub(super) fn content(&self) -> MutexGuard<'_, Content> {
        self.content.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn status(&self) -> OrderListStatus {
        *self.status.borrow()
    }

    /// Changes the status if it is `from`.
    pub(super) fn advance(&self, from: OrderListStatus, to: OrderListStatus) {
        self.status.send_modify(|status| {
            if *status == from {
                *status = to
            }
        });
    }

    pub(super) fn is_running(&self) -> bool {
        is_running(&self.status())
    }

    /// Waits until it is neither being planned nor booked.
    pub(super) async fn idle(&self) {
        let _ = self.status.subscribe().wait_for(|status| !is_running(status)).await;
    }

    /// The planned rows that are neither booked nor refused yet.
    pub(super) fn pending(&self) -> Vec<Item> {
        let content = self.content();
        let pending = content.items.iter().filter(|item| content.rows[item.row].option.is_some());

        let line = |item: &Item| content.head.unique_reference.then(|| OrderLine::of(&item.order));
        pending.map(|item| item.clone().booking_once(line(item))).collect()
    }

    pub(super) fn summary(&self) -> v1::OrderList {
        let (status, content) = (self.status(), self.content());
        let mut list = v1::OrderList {
            status: status.into(),
            orders: content.rows.len() as u32,
            ..content.head.clone()
        };
        for row in &content.rows {
            list.booked += u32::from(row.booking.is_some());
            list.refused += u32::from(row.refusal.is_some());
            let promise = row.booking.as_ref().and_then(|booking| booking.promise.as_ref());
            let previewed = row.option.as_ref().map(|option| (option.promised_by_s, option.price));
            if let Some((by_s, price)) = promise.map(|promise| (promise.by_s, promise.price)).or(previewed) {
                list.on_time += u32::from(by_s <= row.due_s);
                list.late += u32::from(by_s > row.due_s);
                list.price_fen += price.map_or(0, |price| price.total_fen);
            }
        }
        list.progress_percent = match status {
            OrderListStatus::Planning => self.control.percent(),
            OrderListStatus::Planned => 100,
            _ => 100 * (list.booked + list.refused) / list.orders.max(1),
        };
        list
    }
}
