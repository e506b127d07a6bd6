//! The structure of a member's orders in flat lists, which a pass can read without visiting every order.

use super::book::Book;
use std::collections::BTreeMap;

/// Where each order's steps are in the plan's flat list of tasks.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Positions {
    /// By order, and then the number of tasks.
    first: Vec<usize>,
    order_of: Vec<u32>,
    /// By the task of a sub-lot: that of its step's first run.
    wholes: BTreeMap<usize, usize>,
    /// The reverse.
    sub_lots: BTreeMap<usize, Vec<usize>>,
    /// The [`Book::predecessors`] of one order after another.
    links: Vec<(usize, i64)>,
    /// By order, and then the number of links.
    first_link: Vec<usize>,
    /// The open orders that have a purchase.
    pub(super) bought: Vec<usize>,
}

impl Positions {
    pub(super) fn of(book: &Book) -> Positions {
        let (mut first, mut order_of) = (vec![0], Vec::new());
        for (o, record) in book.orders.iter().enumerate() {
            order_of.resize(order_of.len() + record.order.steps.len(), o as u32);
            first.push(order_of.len());
        }

        let mut wholes = BTreeMap::new();
        let mut sub_lots: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (o, record) in book.orders.iter().enumerate() {
            if let Some(whole) =
                record.sub_lot.and_then(|of| Some(first[book.position(of.number)?] + of.step as usize))
            {
                wholes.insert(first[o], whole);
                sub_lots.entry(whole).or_default().push(first[o]);
            }
        }

        let mut links = Vec::new();
        let mut first_link = vec![0];
        let mut bought = Vec::new();
        for (o, record) in book.orders.iter().enumerate() {
            links.extend(book.predecessors(o));
            first_link.push(links.len());
            if record.purchase.is_some() && record.closed_at == 0 {
                bought.push(o);
            }
        }

        Positions { first, order_of, wholes, sub_lots, links, first_link, bought }
    }

    /// The own orders that an order waits for, each with its lag.
    pub(super) fn predecessors(&self, order: usize) -> impl Iterator<Item = (usize, i64)> {
        self.links[self.first_link[order]..self.first_link[order + 1]].iter().copied()
    }

    /// The first run of a task's step.
    pub(super) fn whole_task(&self, task: usize) -> usize {
        self.wholes.get(&task).copied().unwrap_or(task)
    }

    /// The order that a sub-lot belongs to, or else the order itself.
    pub(super) fn whole_order(&self, order: usize) -> usize {
        self.wholes.get(&self.first[order]).map_or(order, |task| self.locate(*task).0)
    }

    /// The tasks of the sub-lots of some steps.
    pub(super) fn sub_lots(&self, tasks: std::ops::Range<usize>) -> impl Iterator<Item = usize> {
        self.sub_lots.range(tasks).flat_map(|(_, runs)| runs).copied()
    }

    /// A task, and those of its sub-lots.
    pub(super) fn runs(&self, task: usize) -> impl Iterator<Item = usize> {
        std::iter::once(task).chain(self.sub_lots.get(&task).into_iter().flatten().copied())
    }

    /// An order's tasks with those of its sub-lots.
    pub(super) fn all_runs(&self, order: usize) -> impl Iterator<Item = usize> {
        self.route(order).chain(self.sub_lots(self.route(order)))
    }

    pub(super) fn is_split(&self, task: usize) -> bool {
        self.wholes.contains_key(&task) || self.sub_lots.contains_key(&task)
    }

    /// An order's tasks.
    pub(super) fn route(&self, order: usize) -> std::ops::Range<usize> {
        self.first[order]..self.first[order + 1]
    }

    /// A task's order, and its index in the route.
    pub(super) fn locate(&self, task: usize) -> (usize, usize) {
        let order = self.order_of[task] as usize;
        (order, task - self.first[order])
    }
}
