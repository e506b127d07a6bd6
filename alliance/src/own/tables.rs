//! The tables of own work, with one row for each member.

use super::book::Book;
use super::edit::Edit;
use super::facts::Facts;
use super::plan::{Held, Plan};
use super::positions::Positions;
use super::reach::Reach;
use crate::base::declare::tables;
use crate::base::id::{MachineId, MemberId};
use crate::base::table::Index;
use crate::base::window::Window;
use std::sync::Arc;

/// Order numbers that a restore skips, because agents may still report on orders that it has lost.
const NUMBERS_SKIPPED: u32 = 100_000;

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct OwnImage;
    pub(crate) struct Tables {
        /// Orders and settings.
        books: Table<MemberId, Arc<Book>> = insert(Self::put_book),
        /// Schedules.
        plans: Table<MemberId, Arc<Plan>> = insert(|tables, plan| drop(tables.put_plan(plan))),
        /// The first parts of large edits.
        staged: Table<MemberId, Arc<Edit>> = key(|row| row.member.clone()),
    }
    indexes {
        /// Each machine's open tasks, by start. A line that has not changed keeps its address.
        lines: Index<(MemberId, MachineId), Arc<[Held]>>,
        /// The structure of each stored book.
        positions: Index<MemberId, Arc<Positions>>,
        /// What the passes read of it.
        facts: Index<MemberId, Arc<Facts>>,
    }
}

impl OwnImage {
    /// Whether every book has a plan that fits it.
    pub fn is_consistent(&self) -> bool {
        self.books.len() == self.plans.len()
            && self.books.is_sorted_by(|a, b| a.member < b.member)
            && self.plans.iter().zip(&self.books).all(|(plan, book)| plan.fits(book))
    }
}

impl Tables {
    pub(super) fn put_book(&mut self, book: Arc<Book>) {
        self.positions.put(book.member.clone(), self.positions_of(&book));
        self.facts.put(book.member.clone(), self.facts_of(&book));
        self.books.put(book.member.clone(), book);
    }

    /// From the index, unless the book is an edited copy.
    pub(super) fn positions_of(&self, book: &Book) -> Arc<Positions> {
        let known = self.positions.get(&book.member).filter(|_| self.is_stored(book));
        known.cloned().unwrap_or_else(|| Arc::new(Positions::of(book)))
    }

    /// Likewise.
    pub(super) fn facts_of(&self, book: &Book) -> Arc<Facts> {
        let known = self.facts.get(&book.member).filter(|_| self.is_stored(book));
        known.cloned().unwrap_or_else(|| Arc::new(Facts::of(book)))
    }

    pub(super) fn is_stored(&self, book: &Book) -> bool {
        self.books.get(&book.member).is_some_and(|stored| std::ptr::eq(&**stored, book))
    }

    /// Stores the plan of a stored book, and returns the machines whose lines have changed.
    pub(super) fn put_plan(&mut self, plan: Arc<Plan>) -> Vec<MachineId> {
        let mean_length = plan.sequence.len() / plan.working.len().max(1);
        let mut lines: Vec<_> = plan.working.iter().map(|_| Vec::with_capacity(2 * mean_length)).collect();
        for &t in &plan.sequence {
            if let Some((m, held)) = plan.tasks[t as usize].machine.zip(held_by(&plan, t)) {
                lines[m as usize].push(held);
            }
        }

        self.put_lines(plan, lines.into_iter().enumerate())
    }

    /// The same after a pass within some reach, for which only the lines that it has derived are read.
    pub(super) fn put_reached_plan(&mut self, plan: Arc<Plan>, reach: &Reach) -> Vec<MachineId> {
        if reach.is_total() {
            return self.put_plan(plan);
        }

        let mut lines = vec![Vec::new(); plan.working.len()];
        for &t in &plan.sequence {
            if let Some(m) = plan.tasks[t as usize].machine.filter(|m| reach.has_derived_on(*m as usize)) {
                lines[m as usize].extend(held_by(&plan, t));
            }
        }

        self.put_lines(plan, lines.into_iter().enumerate().filter(|(m, _)| reach.has_derived_on(*m)))
    }

    /// Stores a plan with the lines of some machines, by their index.
    fn put_lines(
        &mut self,
        plan: Arc<Plan>,
        lines: impl Iterator<Item = (usize, Vec<Held>)>,
    ) -> Vec<MachineId> {
        let machines = self.books.get(&plan.member).map_or(&[][..], |book| &book.machines);
        let mut changed = Vec::new();

        for (m, mut line) in lines {
            let Some(machine) = machines.get(m) else { continue };
            let key = (plan.member.clone(), machine.id.clone());
            line.sort_by_key(|held| held.planned);

            if self.lines.get(&key).is_none_or(|old| **old != *line) {
                self.lines.put(key, line.into());
                changed.push(machine.id.clone());
            }
        }

        self.plans.put(plan.member.clone(), plan);
        changed
    }

    pub(crate) fn next_timeout(&self) -> Option<i64> {
        self.plans.values().map(|plan| plan.next_due).min()
    }

    pub(crate) fn skip_numbers(&mut self) {
        for mut book in self.books.values().cloned().collect::<Vec<_>>() {
            Arc::make_mut(&mut book).numbers_given += NUMBERS_SKIPPED;
            self.put_book(book);
        }
    }
}

/// The time that an open, planned step holds on its machine.
fn held_by(plan: &Plan, index: u32) -> Option<Held> {
    let task = &plan.tasks[index as usize];
    let planned = task.window().filter(|_| task.is_open())?;
    let latest = Window::new(task.latest_start, task.latest_end);
    let since = task.set_up_since.map_or(task.start, |since| since.min(task.start));

    Some(Held { task: index, planned, latest, since })
}
