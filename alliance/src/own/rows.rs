//! A member's orders with their tasks, in a form in which orders can be added and removed.

use super::book::{Book, Record};
use super::fleet::Fleet;
use super::plan::{Outlook, Plan, Stage, Task};
use super::positions::Positions;
use super::supply::is_at_vendor;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

/// How long a complete order is kept, so that an import can correct it.
const KEEP_S: i64 = 30 * 86_400;
/// Most complete orders that are kept, besides those that open orders wait for.
const DONE_MAX: usize = 5_000;

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Row {
    pub(super) record: Arc<Record>,
    pub(super) route: Vec<Task>,
    pub(super) outlook: Outlook,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Rows {
    /// By number.
    pub(super) rows: Vec<Row>,
    /// The wanted sequence, as numbers and steps. It may repeat and omit steps.
    pub(super) sequence: Vec<(u32, usize)>,
}

/// Whether an order has work left, or is still at an outside step or in the pool.
pub(super) fn is_open(record: &Record, route: &[Task], outlook: &Outlook, now: i64) -> bool {
    record.closed_at == 0
        && (route.iter().any(Task::is_open)
            || route.last().is_some_and(|last| last.stage == Stage::Done && last.outside.is_away())
            || outlook.completes_at.is_none_or(|end| end > now))
}

/// Whether an order is complete only by the plan.
pub(super) fn is_assumed_done(record: &Record, route: &[Task], outlook: &Outlook, now: i64) -> bool {
    let is_unconfirmed = |last: &Task| {
        last.is_assumed
            || last.stage == Stage::Done && last.outside.back_at == 0 && record.order.final_wait_s() > 0
    };
    record.closed_at == 0 && !is_open(record, route, outlook, now) && route.last().is_some_and(is_unconfirmed)
}

impl Row {
    fn of(book: &Book, plan: &Plan, positions: &Positions, order: usize) -> Row {
        Row {
            record: book.orders[order].clone(),
            route: plan.tasks[positions.route(order)].to_vec(),
            outlook: plan.outlooks[order],
        }
    }

    /// Whether the orders that wait for it cannot have started.
    pub(super) fn blocks_others(&self, now: i64) -> bool {
        self.route
            .iter()
            .zip(&self.record.order.steps)
            .any(|(task, step)| task.is_open() || is_at_vendor(task, step, now))
    }

    /// Ends a purchase in mid-route whose parts have come back, so that the order is like any other again.
    /// What a `short` delivery lacks is scrap of the last bought step.
    pub(super) fn receive_purchase(&mut self, at: i64, short: Option<u32>) {
        Arc::make_mut(&mut self.record).purchase = None;
        let Some(last) = self.route.iter().rposition(|task| task.stage == Stage::Bought) else { return };

        for (task, step) in self.route[..=last].iter_mut().zip(&self.record.order.steps) {
            if task.stage != Stage::Bought {
                task.imply_finish(at);
                continue;
            }

            task.pieces_made = task.pieces;
            task.pieces_assumed = 0;
            task.is_reported = true;
            task.finish(at);
            task.outside.come_back(at);
            task.outside.is_reported = !step.outside_step.is_empty();
        }

        if let Some(delivered) = short {
            let lost: u32 = self.route[..=last].iter().map(Task::pieces_lost).sum();
            let task = &mut self.route[last];
            let expected = self.record.order.quantity.saturating_sub(lost + task.pieces_before);

            task.pieces_made = delivered.min(expected);
            task.pieces_scrapped += expected - task.pieces_made;
        }
    }

    pub(super) fn is_open(&self, now: i64) -> bool {
        is_open(&self.record, &self.route, &self.outlook, now)
    }

    pub(super) fn is_assumed_done(&self, now: i64) -> bool {
        is_assumed_done(&self.record, &self.route, &self.outlook, now)
    }

    /// Returns its bought steps to the plant.
    pub(super) fn cancel_purchase(&mut self) {
        Arc::make_mut(&mut self.record).purchase = None;
        self.route.iter_mut().filter(|task| task.stage == Stage::Bought).for_each(Task::interrupt);
    }
}

impl Rows {
    pub(super) fn of(book: &Book, plan: &Plan) -> Rows {
        let positions = Positions::of(book);
        let steps = plan.sequence.iter().map(|t| positions.locate(*t as usize));
        Rows {
            rows: (0..book.orders.len()).map(|order| Row::of(book, plan, &positions, order)).collect(),
            sequence: steps.map(|(o, k)| (book.orders[o].number, k)).collect(),
        }
    }

    /// Some orders without their sequence, for a trial.
    pub(super) fn of_some(book: &Book, plan: &Plan, positions: &Positions, orders: &BTreeSet<usize>) -> Rows {
        let rows = orders.iter().map(|order| Row::of(book, plan, positions, *order));
        Rows { rows: rows.collect(), sequence: Vec::new() }
    }

    pub(super) fn position(&self, number: u32) -> Option<usize> {
        self.rows.binary_search_by_key(&number, |row| row.record.number).ok()
    }

    /// Puts the finished steps first in the sequence, so that one which turns out to be open gets its turn back.
    pub(super) fn recall_turns(&mut self) {
        let mut finished = Vec::new();
        for row in self.rows.iter().filter(|row| row.record.closed_at == 0) {
            let leading = row.route.iter().enumerate().take_while(|(_, task)| task.stage == Stage::Done);
            finished.extend(
                leading
                    .filter(|(_, task)| task.is_assumed)
                    .map(|(k, task)| (task.start, row.record.number, k)),
            );
        }

        finished.sort_unstable();
        self.sequence.splice(..0, finished.into_iter().map(|(_, number, k)| (number, k)));
    }

    /// Forgets old complete orders that nothing waits for, and returns them.
    pub(super) fn purge(&mut self, now: i64) -> Vec<Arc<Record>> {
        let open = self.rows.iter().filter(|row| row.is_open(now));
        let awaited: BTreeSet<u32> = open.flat_map(|row| row.record.waits_for.iter().copied()).collect();
        let done = self.rows.iter().filter(|row| {
            row.record.sub_lot.is_none() && !row.is_open(now) && !awaited.contains(&row.record.number)
        });
        let age = |row: &Row| {
            (row.outlook.completes_at.unwrap_or(now).max(row.record.closed_at), row.record.number)
        };
        let done: BTreeSet<(i64, u32)> = done.map(age).collect();
        let expired =
            done.iter().rev().enumerate().filter(|(rank, (at, _))| *rank >= DONE_MAX || at + KEEP_S <= now);
        let expired: BTreeSet<u32> = expired.map(|(_, (_, number))| *number).collect();

        let is_expired =
            |row: &mut Row| expired.contains(&row.record.sub_lot.map_or(row.record.number, |of| of.number));
        self.rows.extract_if(.., is_expired).map(|row| row.record).filter(|it| it.sub_lot.is_none()).collect()
    }

    /// Gives every open task a machine that can do it, and its times there.
    pub(super) fn seat(&mut self, fleet: &Fleet<'_>, stated_at: i64) {
        self.seat_running(fleet, stated_at);
        let mut queues = vec![0; fleet.stations.len()];
        for Row { record, route, .. } in &mut self.rows {
            fleet.seat(&record.order, route, &mut queues);
        }
    }

    /// A machine runs one task: a stated one before an assumed one, and then the one that started last. The others wait, except
    /// that one which was just stated as running takes another free machine.
    fn seat_running(&mut self, fleet: &Fleet<'_>, stated_at: i64) {
        let mut running = Vec::new();
        for (o, row) in self.rows.iter().enumerate() {
            let tasks = row.route.iter().enumerate().filter(|(_, task)| task.stage == Stage::Running);
            running
                .extend(tasks.map(|(k, task)| (task.is_assumed, task.machine.is_none(), -task.start, o, k)));
        }
        running.sort_unstable();
        let mut taken = BTreeSet::new();
        for (.., o, k) in running {
            let Row { record, route, .. } = &mut self.rows[o];
            if route[k]
                .machine
                .is_none_or(|m| taken.contains(&m) && route[k].start == stated_at && !route[k].is_assumed)
            {
                let free_until = |m: &u32| {
                    let station = fleet.stations[*m as usize].filter(|station| station.down.is_none())?;
                    Some(station.line.iter().find(|o| o.end > stated_at).map_or(i64::MAX, |o| o.start))
                };
                route[k].machine = fleet
                    .eligible(&record.order, k)
                    .filter(|m| !taken.contains(m))
                    .min_by_key(|m| Reverse(free_until(m)));
            }
            let here = route[k].machine.filter(|m| fleet.machine_in(*m, &record.order.plant).is_some());
            if !here.is_some_and(|m| taken.insert(m)) {
                let keeps_pieces = !route[k].is_assumed && fleet.assuming.contains(&&record.order.plant);
                route[k].set_aside(&record.order.steps[k], keeps_pieces);
            }
        }
    }

    /// Stores the rows. The sequence is the wanted one, except that a step's predecessors are moved ahead of it.
    pub(super) fn store(self, book: &mut Book, plan: &mut Plan) {
        plan.tasks.clear();
        self.rows.iter().for_each(|row| plan.tasks.extend_from_slice(&row.route));
        plan.outlooks = self.rows.iter().map(|row| row.outlook).collect();
        book.orders = self.rows.into_iter().map(|row| row.record).collect();
        let (book, count) = (&*book, book.orders.len());
        let positions = &Positions::of(book);
        let mut sequencer = Sequencer { positions, added: vec![0; count], sequence: Vec::new() };
        let wanted = self.sequence.iter().filter_map(|(number, k)| Some((book.position(*number)?, k + 1)));
        wanted.chain((0..count).map(|o| (o, usize::MAX))).for_each(|(o, steps)| sequencer.add(o, steps));
        plan.sequence = sequencer.sequence;
        plan.sequence.retain(|t| plan.tasks[*t as usize].is_open());
    }
}

struct Sequencer<'a> {
    positions: &'a Positions,
    /// By order: how many of its steps are in the sequence.
    added: Vec<usize>,
    sequence: Vec<u32>,
}

impl Sequencer<'_> {
    /// Adds an order's first `steps`, after the orders that it waits for. The limit on levels bounds the recursion.
    fn add(&mut self, order: usize, steps: usize) {
        let positions = self.positions;
        let route = positions.route(order);
        if self.added[order] == 0 {
            positions.predecessors(order).for_each(|(other, _)| self.add(other, usize::MAX));
        }

        for t in route.clone().take(steps).skip(self.added[order]) {
            let first_run = positions.whole_task(t);
            let (whole, k) = positions.locate(first_run);
            if k > 0 {
                self.add(whole, k);
                self.add_sub_lots(first_run - 1);
            }
            self.added[order] += 1;
            self.sequence.push(t as u32);
        }

        if steps > route.len() {
            self.add_sub_lots(route.end - 1);
        }
    }

    fn add_sub_lots(&mut self, task: usize) {
        let positions = self.positions;
        positions.runs(task).skip(1).for_each(|t| self.add(positions.locate(t).0, 1));
    }
}
