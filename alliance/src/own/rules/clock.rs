//! What the passing of time does to a plan.
//!
//! A plant that does not report is assumed to work as planned. Nothing is assumed of a machine that is
//! down, or of parts that are awaited: while they are overdue, the plan expects them a day later.

use crate::base::window::{Window, floor_tick};
use crate::own::book::Book;
use crate::own::order::OwnStep;
use crate::own::outside::OVERDUE_WAIT_S;
use crate::own::plan::{Plan, Stage, Task};
use crate::schedule::line::Station;
use crate::state::State;
use std::collections::BTreeSet;

impl State {
    /// Brings a plan's assumed progress up to now.
    pub(super) fn assume_own_progress(&self, book: &Book, plan: &mut Plan) {
        let mut idle = BTreeSet::new();
        for (m, since) in self.overdue_repairs(book) {
            let working = &mut plan.working[m as usize].windows;
            *working = working.without([Window::new(since, floor_tick(self.now).max(since))]);
            idle.insert(m);
        }

        assume_progress(book, plan, &idle, self.now);
    }

    /// The machines that have stayed down beyond their expected repair, each with that time.
    pub(super) fn overdue_repairs(&self, book: &Book) -> Vec<(u32, i64)> {
        let mut overdue = Vec::new();

        for (m, machine) in (0..).zip(&book.machines) {
            let down = self.stations().was(&machine.id).and_then(|station| station.down.as_ref());
            if let Some(down) = down.filter(|down| down.until <= self.now && self.follows_own_pieces()) {
                overdue.push((m, down.until));
            }
        }
        overdue
    }

    /// The time in which own work cannot use a machine that is down.
    pub(in crate::own) fn own_outage(&self, station: &Station) -> Option<Window> {
        let down = station.down.as_ref()?;
        if down.until > self.now || !self.follows_own_pieces() {
            return Some(Window::new(down.since, down.until));
        }

        let days_over = (self.now - down.until) / OVERDUE_WAIT_S;
        Some(Window::new(down.since, down.until + (days_over + 1) * OVERDUE_WAIT_S))
    }

    /// When the next of a member's machines should be repaired.
    pub(super) fn next_repair(&self, book: &Book) -> Option<i64> {
        let stations = book.machines.iter().filter_map(|machine| self.stations().get(&machine.id));
        let next = stations.filter_map(|station| self.own_outage(station)).map(|outage| outage.end).min();

        next.filter(|_| self.follows_own_pieces())
    }
}

/// Starts and finishes the steps whose time has come, except on the `idle` machines.
fn assume_progress(book: &Book, plan: &mut Plan, idle: &BTreeSet<u32>, now: i64) {
    if !book.assumes_any_progress() && !plan.tasks.iter().any(Task::is_awaited) {
        return;
    }

    let steps_with_rest = steps_with_rest(book, plan);
    let mut tasks = plan.tasks.iter_mut();
    let mut steps_without_parts = BTreeSet::new();

    for record in &book.orders {
        let mut lacks_parts =
            record.sub_lot.is_some_and(|of| steps_without_parts.contains(&(of.number, of.step)));

        for (k, (step, task)) in (0..).zip(record.order.steps.iter().zip(tasks.by_ref())) {
            lacks_parts &= task.stage == Stage::Waiting || steps_with_rest.contains(&(record.number, k));
            if lacks_parts {
                steps_without_parts.insert((record.number, k));
            }

            let is_due = task.is_open() && (1..now).contains(&task.start);
            let has_parts = !lacks_parts || task.stage == Stage::Running || task.has_pieces;
            let has_machine = task.machine.is_none_or(|m| !idle.contains(&m));
            if is_due && has_parts && has_machine && book.assumes_progress(&record.order.plant) {
                task.assume(now);
            }

            lacks_parts |= postpone_awaited(task, step, now);
            lacks_parts |= task.stage == Stage::Bought && record.mid_route_purchase().is_some();
        }
    }
}

/// The numbers and indexes of the steps that make their last pieces in a later run.
fn steps_with_rest(book: &Book, plan: &Plan) -> BTreeSet<(u32, u32)> {
    let mut steps = BTreeSet::new();
    let mut first = 0;

    for record in &book.orders {
        if let Some(of) = record.sub_lot.filter(|_| plan.tasks[first].is_rest) {
            steps.insert((of.number, of.step));
        }
        first += record.order.steps.len();
    }
    steps
}

/// Lets awaited parts stay where they were last seen, and returns whether they have become overdue.
fn postpone_awaited(task: &mut Task, step: &OwnStep, now: i64) -> bool {
    if !task.is_awaited() {
        return false;
    }
    if (1..=now - OVERDUE_WAIT_S).contains(&task.outside.unsent_at) {
        task.outside.stay_unsent(now);
    }

    let is_overdue = task.ready_at(step) <= now;
    if is_overdue {
        task.outside.postpone(now);
    }
    is_overdue
}
