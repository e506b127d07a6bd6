//! What the passes read of each order and step, in flat lists. They visit the steps in the machines'
//! sequence, where following the pointers from a task to its step would cost more than timing it.

use super::book::{Book, Record};
use super::order::{OwnOrder, OwnStep};
use crate::base::window::ceil_tick;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Facts {
    pub(super) orders: Vec<OrderFacts>,
    /// By task.
    pub(super) steps: Vec<StepFacts>,
    /// Some step waits for working days.
    pub(super) has_working_days: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct OrderFacts {
    pub(super) due: i64,
    pub(super) closed_at: i64,
    pub(super) final_wait_s: i64,
    /// When its material is there; None if it is on hold, or waits for a booking.
    pub(super) supplied_at: Option<i64>,
    pub(super) has_purchase: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct StepFacts {
    pub(super) wait_after_s: i64,
    pub(super) transfer_batch: u32,
    pub(super) waits_working_days: bool,
    /// It needs tools, or its cycles do not pause.
    pub(super) has_demands: bool,
    pub(super) may_share_setup: bool,
}

impl Facts {
    pub(super) fn of(book: &Book) -> Facts {
        let mut orders = Vec::with_capacity(book.orders.len());
        let mut steps = Vec::new();
        for record in &book.orders {
            orders.push(OrderFacts::of(record));
            steps.extend(record.order.steps.iter().map(|step| StepFacts::of(&record.order, step)));
        }

        let has_working_days = steps.iter().any(|step| step.waits_working_days);
        Facts { orders, steps, has_working_days }
    }
}

impl OrderFacts {
    fn of(record: &Record) -> OrderFacts {
        let order = &record.order;
        let waits = order.is_held() || order.links.iter().any(|link| link.booking.is_some());

        OrderFacts {
            due: order.due,
            closed_at: record.closed_at,
            final_wait_s: order.final_wait_s(),
            supplied_at: (!waits).then(|| ceil_tick(order.release)),
            has_purchase: record.purchase.is_some(),
        }
    }
}

impl StepFacts {
    fn of(order: &OwnOrder, step: &OwnStep) -> StepFacts {
        StepFacts {
            wait_after_s: step.wait_after_s(),
            transfer_batch: step.transfer_batch,
            waits_working_days: step.waits_working_days,
            has_demands: step.whole_cycles || !step.needs.is_empty(),
            may_share_setup: !step.setup_family.is_empty() || step.shares_setup && !order.part.is_empty(),
        }
    }
}
