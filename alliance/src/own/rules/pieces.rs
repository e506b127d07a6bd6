//! A step makes only the pieces that it has received. Since format 20.
//!
//! Assumed progress beyond them is taken back. When the supply of a started step stalls, or a vendor
//! returns some of the pieces, the step makes those at hand. A sub-lot makes its *rest* later.

use crate::base::features::Feature;
use crate::own::book::Book;
use crate::own::edit::Stop;
use crate::own::fleet::Fleet;
use crate::own::outside::OVERDUE_WAIT_S;
use crate::own::plan::{Plan, Stage, Task};
use crate::own::rows::Row;
use crate::own::rows::Rows;
use crate::own::sub_lots::record_of;
use crate::own::supply::Supply;
use crate::state::State;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Pieces at hand wait for the others if they take less than this, or than their setup.
const RUN_MIN_S: i64 = 1800;
/// They also wait if the previous step has no more work left than this.
const WAIT_MIN_S: i64 = 8 * 3600;

/// The numbers of each step's sub-lots, by the number of its order and its index.
type SubLots = BTreeMap<(u32, usize), Vec<u32>>;

impl State {
    /// Whether own work has the rules of format 20.
    pub(in crate::own) fn follows_own_pieces(&self) -> bool {
        self.has(Feature::OwnPieces)
    }

    /// Takes back assumed progress that follows unfinished work, along routes and links.
    pub(super) fn retract_assumptions(&self, rows: &mut Rows, fleet: &Fleet<'_>) {
        if self.follows_own_pieces() {
            rows.limit_assumptions(fleet, self.now);
        } else {
            rows.retract_assumptions_in_format_19(self.now);
        }
    }

    /// Applies these rules after a report or a tick, if it can have broken one.
    pub(super) fn settle_pieces(&mut self, book: &mut Arc<Book>, plan: &mut Plan) {
        let lacks_pieces = || self.may_lack_pieces(book, plan) && self.would_settle(book, plan);
        let may_be_broken = || lacks_pieces() || !self.overdue_repairs(book).is_empty();
        if !self.follows_own_pieces() || !may_be_broken() {
            return;
        }

        let mut settled = Book::clone(book);
        let fleet = self.own_fleet(book);
        let mut rows = Rows::of(book, plan);
        rows.limit_assumptions(&fleet, self.now);
        rows.sync_sub_lots(self.now);
        rows.seat(&fleet, self.now);

        rows.hold_back(&fleet, self.now, &mut settled.numbers_given);
        rows.seat(&fleet, self.now);
        rows.store(&mut settled, plan);

        if settled != **book {
            *book = Arc::new(settled);
            self.own.put_book(book.clone());
        }
    }

    /// Whether the rules change any order. They are tried on those that are under way.
    fn would_settle(&self, book: &Book, plan: &Plan) -> bool {
        let positions = self.own.positions_of(book);
        let mut orders = BTreeSet::new();
        for order in 0..book.orders.len() {
            let route = positions.route(order);
            if route.clone().any(|t| positions.is_split(t)) || is_under_way(&plan.tasks[route]) {
                orders.insert(order);
                orders.extend(positions.predecessors(order).map(|(other, _)| other));
            }
        }

        let fleet = self.own_fleet(book);
        let before = Rows::of_some(book, plan, &positions, &orders);
        let mut rows = before.clone();
        rows.limit_assumptions(&fleet, self.now);
        rows.sync_sub_lots(self.now);
        rows.hold_back(&fleet, self.now, &mut book.numbers_given.clone());

        rows != before
    }

    /// Whether a running step follows one that has stopped, or a step has a rest.
    fn may_lack_pieces(&self, book: &Book, plan: &Plan) -> bool {
        let positions = self.own.positions_of(book);
        let fleet = self.own_fleet(book);
        let has_stopped = |t: usize| {
            let task = &plan.tasks[t];
            task.stage == Stage::Waiting || task.outside.is_away() || is_stranded(task, &fleet, self.now)
        };

        plan.tasks.iter().enumerate().any(|(t, task)| match task.stage {
            Stage::Running => {
                let first_run = positions.whole_task(t);
                positions.locate(first_run).1 > 0 && positions.runs(first_run - 1).any(has_stopped)
            }
            Stage::Waiting => task.is_rest && plan.tasks[positions.whole_task(t)].is_open(),
            _ => false,
        })
    }
}

/// Whether an order has assumed progress, or has begun and is not finished.
fn is_under_way(route: &[Task]) -> bool {
    let is_assumed = |task: &Task| task.is_assumed || task.pieces_assumed > 0 || task.has_pieces;
    let has_begun =
        |task: &Task| task.stage != Stage::Waiting || task.pieces_done() > 0 || task.outside.pieces_back > 0;

    route.iter().any(is_assumed) || route.iter().any(has_begun) && route.iter().any(Task::is_open)
}

/// Whether a run stands on a machine that is not expected to work within a day.
fn is_stranded(run: &Task, fleet: &Fleet<'_>, now: i64) -> bool {
    let station =
        run.machine.filter(|_| run.stage == Stage::Running).and_then(|m| fleet.stations[m as usize]);
    let down = station.and_then(|station| station.down.as_ref());

    down.is_some_and(|down| !(now + 1..now + OVERDUE_WAIT_S).contains(&down.until))
}

/// Whether some of a task's pieces are enough for a run of their own.
fn is_worth_a_setup(task: &Task, pieces: u32) -> bool {
    task.run_s * i64::from(pieces) / i64::from(task.pieces.max(1)) >= task.setup_s.max(RUN_MIN_S)
}

impl Task {
    /// Returns it to the queue, with some more pieces that are assumed made.
    fn stop_with(&mut self, assumed: u32) {
        self.pieces_made += assumed;
        self.pieces_assumed += assumed;
        self.interrupt();
    }
}

/// A run by its row and its index there.
#[derive(Clone, Copy)]
struct Run {
    row: usize,
    k: usize,
}

impl Rows {
    fn sub_lots(&self) -> SubLots {
        let mut sub_lots = SubLots::new();
        for record in self.rows.iter().map(|row| &row.record) {
            if let Some(of) = record.sub_lot {
                sub_lots.entry((of.number, of.step as usize)).or_default().push(record.number);
            }
        }
        sub_lots
    }

    /// The runs of a whole order's step, beginning with its own.
    fn runs_of(&self, sub_lots: &SubLots, row: usize, k: usize) -> Vec<Run> {
        let numbers = sub_lots.get(&(self.rows[row].record.number, k)).into_iter().flatten();
        let others = numbers.filter_map(|number| self.position(*number)).map(|row| Run { row, k: 0 });

        [Run { row, k }].into_iter().chain(others).collect()
    }

    fn run(&mut self, run: Run) -> &mut Task {
        &mut self.rows[run.row].route[run.k]
    }

    /// What step `k` of a whole order has handed on.
    fn supply_from(&self, sub_lots: &SubLots, row: usize, k: usize, fleet: &Fleet<'_>, now: i64) -> Supply {
        let order = &self.rows[row].record.order;
        let runs = self.runs_of(sub_lots, row, k).into_iter();
        let runs: Vec<Task> = runs.map(|run| self.rows[run.row].route[run.k]).collect();

        match Supply::of(&order.steps[k], &runs, fleet.assuming.contains(&&order.plant), now) {
            Supply::Flowing(pieces) if runs.iter().any(|run| is_stranded(run, fleet, now)) => {
                Supply::Stalled(pieces)
            }
            supply => supply,
        }
    }

    fn is_open_whole(&self, row: usize) -> bool {
        let record = &self.rows[row].record;
        record.sub_lot.is_none() && record.closed_at == 0
    }

    fn limit_assumptions(&mut self, fleet: &Fleet<'_>, now: i64) {
        let sub_lots = self.sub_lots();
        let mut has_changed = true;

        while std::mem::take(&mut has_changed) {
            for row in 0..self.rows.len() {
                let steps = if self.is_open_whole(row) { self.rows[row].route.len() } else { 0 };
                for k in 0..steps {
                    has_changed |= self.limit_step(&sub_lots, Run { row, k }, fleet, now);
                }
            }
        }
    }

    /// Returns whether it has taken back a start or a finish.
    fn limit_step(&mut self, sub_lots: &SubLots, Run { row, k }: Run, fleet: &Fleet<'_>, now: i64) -> bool {
        let Row { record, route, .. } = &self.rows[row];
        if !route[k].is_assumed && route[k].pieces_assumed == 0 && !sub_lots.contains_key(&(record.number, k))
        {
            return false;
        }

        let supply = match k.checked_sub(1) {
            Some(previous) => self.supply_from(sub_lots, row, previous, fleet, now),
            None if self.waits_for_open_order(sub_lots, row, now) => Supply::Stalled(0),
            None => Supply::Complete,
        };
        let Some(mut left) = supply.limit() else { return false };
        let is_fed = k > 0 && record.order.steps[k - 1].transfer_batch > 0;

        let mut has_changed = false;
        for run in self.runs_of(sub_lots, row, k) {
            let task = self.run(run);
            // With transfer batches, it was right to start on the pieces that it has.
            let received = left.saturating_sub(task.scrapped_before + task.pieces_before).min(task.pieces);
            let may_run = is_fed && (received > 0 || matches!(supply, Supply::Flowing(_)));

            if task.is_assumed && task.pieces_needed() > left && !(may_run && task.stage == Stage::Running) {
                let assumed = if may_run { received.saturating_sub(task.pieces_made) } else { 0 };
                task.stop_with(assumed);
                has_changed = true;
            }
            if task.is_open() {
                let excess = task.pieces_before.saturating_sub(left).min(task.pieces_assumed);
                task.pieces_before -= excess;
                task.pieces_assumed -= excess;
            }
            left = left.saturating_sub(task.pieces_needed());
        }
        has_changed
    }

    fn waits_for_open_order(&self, sub_lots: &SubLots, row: usize, now: i64) -> bool {
        let has_open_run = |other: usize| {
            let last = self.rows[other].route.len() - 1;
            self.runs_of(sub_lots, other, last).iter().any(|run| self.rows[run.row].route[run.k].is_open())
        };

        let mut linked = self.rows[row].record.waits_for.iter().filter_map(|number| self.position(*number));
        linked.any(|other| self.rows[other].blocks_others(now) || has_open_run(other))
    }

    /// Limits each running step to the pieces that it can get. New rests get the next numbers.
    pub(super) fn hold_back(&mut self, fleet: &Fleet<'_>, now: i64, numbers_given: &mut u32) {
        let mut sub_lots = self.sub_lots();

        // Only sub-lots are added and removed, and they come after their orders.
        let mut row = 0;
        while row < self.rows.len() {
            let steps = if self.is_open_whole(row) { self.rows[row].route.len() } else { 0 };
            for k in 0..steps {
                if self.hold_back_step(&sub_lots, Run { row, k }, fleet, now, numbers_given) {
                    sub_lots = self.sub_lots();
                }
            }
            row += 1;
        }
        self.sync_sub_lots(now);
    }

    /// Returns whether the step's sub-lots may have changed.
    fn hold_back_step(
        &mut self,
        sub_lots: &SubLots,
        first: Run,
        fleet: &Fleet<'_>,
        now: i64,
        numbers_given: &mut u32,
    ) -> bool {
        let Run { row, k } = first;
        let is_split = sub_lots.contains_key(&(self.rows[row].record.number, k));
        self.run(first).has_pieces = false;
        if !is_split && !self.has_begun(first) {
            return false;
        }

        let previous = k.checked_sub(1);
        let supply = previous.map_or(Supply::Complete, |k| self.supply_from(sub_lots, row, k, fleet, now));
        let runs = self.runs_of(sub_lots, row, k);
        let mut has_changed = false;
        if let Supply::Stalled(received) = supply {
            has_changed = self.keep_to_received(&runs, received, numbers_given);
            has_changed |= self.take_further_pieces(first, received);
        }

        if self.run(first).stage == Stage::Waiting {
            has_changed |= self.queue_pieces_at_hand(first, supply, numbers_given);
        }
        has_changed
    }

    /// Joins a step's rest to its first run if a vendor has returned many of the rest's pieces.
    fn take_further_pieces(&mut self, first: Run, received: u32) -> bool {
        let Some(row) = self.waiting_rest(first.row, first.k) else { return false };
        let further = received.saturating_sub(self.run(first).pieces_needed());
        let is_worth_it = self.is_partly_back(first) && is_worth_a_setup(&self.rows[row].route[0], further);

        is_worth_it && self.join_rest(first.row, first.k)
    }

    /// Makes step `k` one waiting run again, if it is not running and has only a waiting rest.
    pub(super) fn join_rest(&mut self, whole: usize, k: usize) -> bool {
        let Some(row) = self.waiting_rest(whole, k) else { return false };
        let rest = self.rows[row].route[0];
        let task = &mut self.rows[whole].route[k];
        if task.pieces_elsewhere != rest.pieces || task.stage == Stage::Running {
            return false;
        }

        if task.stage == Stage::Done {
            let assumed = if task.is_assumed { task.pieces.saturating_sub(task.pieces_made) } else { 0 };
            task.stop_with(assumed);
            task.scrapped_before += std::mem::take(&mut task.pieces_scrapped);
            task.pieces = 0;
            task.run_s = 0;
        }
        task.pieces += rest.pieces;
        task.run_s += rest.run_s;
        task.pieces_elsewhere = 0;
        self.rows.remove(row);
        true
    }

    /// Whether a step's other pieces are at a vendor, or need over a shift at the previous step.
    fn is_long_wait(&self, first: Run, supply: Supply) -> bool {
        let Row { record, route, .. } = &self.rows[first.row];
        let Some(k) = first.k.checked_sub(1) else { return false };

        match supply {
            Supply::Complete => false,
            Supply::Flowing(_) => record.order.steps[k].transfer_batch == 0 && route[k].left_s > WAIT_MIN_S,
            Supply::Stalled(_) => {
                self.is_partly_back(first) || route[k].is_open() && route[k].run_s > WAIT_MIN_S
            }
        }
    }

    fn is_partly_back(&self, Run { row, k }: Run) -> bool {
        self.rows[row].route[..k].last().is_some_and(|previous| previous.outside.pieces_back > 0)
    }

    /// Whether an open step has started, or a vendor has sent it some of its pieces.
    fn has_begun(&self, first: Run) -> bool {
        let task = &self.rows[first.row].route[first.k];
        task.stage == Stage::Running
            || task.is_open() && (task.pieces_done() > 0 || self.is_partly_back(first))
    }

    /// Lets a waiting step make the pieces at hand first, if they are worth a setup. Otherwise it makes
    /// all pieces in one run. Returns whether its sub-lots have changed.
    fn queue_pieces_at_hand(&mut self, first: Run, supply: Supply, numbers_given: &mut u32) -> bool {
        let task = *self.run(first);
        let rest = self.waiting_rest(first.row, first.k).map(|row| self.rows[row].record.order.quantity);
        let received = supply.limit().unwrap_or(0);
        let missing = task.pieces_needed().saturating_sub(received).min(task.pieces);

        let is_only_run = task.pieces_elsewhere <= rest.unwrap_or(0);
        let may_split = rest.is_some() || self.is_long_wait(first, supply);
        if is_only_run && may_split && is_worth_a_setup(&task, task.pieces - missing) {
            self.run(first).has_pieces = missing > 0 || rest.is_some();
            return self.leave_to_rest(first, missing, numbers_given);
        }

        if rest.is_some() {
            self.rejoin(first.row, first.k);
        }
        rest.is_some()
    }

    /// Shortens or stops the running runs that need more than the `received` pieces.
    fn keep_to_received(&mut self, runs: &[Run], received: u32, numbers_given: &mut u32) -> bool {
        let mut left = received;
        for run in runs {
            if self.run(*run).stage == Stage::Done {
                left = left.saturating_sub(self.run(*run).pieces_needed());
            }
        }

        let mut has_changed = false;
        for (index, run) in runs.iter().enumerate() {
            let task = *self.run(*run);
            // People who start a step before the previous one have changed the sequence.
            let is_out_of_sequence = task.is_reported && received == 0;
            if task.stage != Stage::Running || is_out_of_sequence {
                continue;
            }

            let missing = task.pieces_needed().saturating_sub(left);
            let unmade = task.pieces.saturating_sub(task.pieces_made);
            left = left.saturating_sub(task.pieces_needed());

            if missing == 0 {
                continue;
            }
            if index == 0 && (missing < unmade || task.is_reported) {
                has_changed |= self.leave_to_rest(*run, missing.min(unmade.saturating_sub(1)), numbers_given);
            } else if !task.is_reported {
                self.run(*run).interrupt();
            }
        }
        has_changed
    }

    /// Lets a running step end early, as a plan has chosen.
    pub(super) fn cut_short(&mut self, stop: Stop, numbers_given: &mut u32) {
        let Some(row) = self.position(stop.number).filter(|row| self.is_open_whole(*row)) else { return };
        let k = stop.step as usize;
        let Some(task) = self.rows[row].route.get(k).filter(|task| task.stage == Stage::Running) else {
            return;
        };

        if stop.rest < task.pieces.saturating_sub(task.pieces_made) {
            self.leave_to_rest(Run { row, k }, stop.rest, numbers_given);
        }
    }

    /// Moves pieces from a step's first run to its rest, and returns whether there were any.
    fn leave_to_rest(&mut self, first: Run, pieces: u32, numbers_given: &mut u32) -> bool {
        if pieces > 0 {
            self.run(first).pieces -= pieces;
            self.add_to_rest(first.row, first.k, pieces, numbers_given);
        }
        pieces > 0
    }

    /// Gives step `k` a waiting rest, or makes that larger.
    pub(super) fn add_to_rest(&mut self, row: usize, k: usize, pieces: u32, numbers_given: &mut u32) {
        let first = Run { row, k };
        let whole = self.rows[row].record.clone();
        let task = self.run(first);
        let rest = Task {
            machine: task.machine,
            pinned_machine: task.pinned_machine,
            is_rest: true,
            ..Task::default()
        };

        if let Some(row) = self.waiting_rest(first.row, first.k) {
            let record = &mut self.rows[row].record;
            *record = record_of(&whole, first.k, record.number, record.order.quantity + pieces);
            return;
        }

        *numbers_given += 1;
        let record = record_of(&whole, first.k, *numbers_given, pieces);
        self.rows.push(Row { record, route: vec![rest], outlook: self.rows[first.row].outlook });
    }

    /// The row of the rest of step `k`, if it has not started.
    fn waiting_rest(&self, row: usize, k: usize) -> Option<usize> {
        let of = self.sub_lot_of(row, k);
        let is_it =
            |it: &Row| it.record.sub_lot == of && it.route[0].is_rest && it.route[0].stage == Stage::Waiting;

        self.rows.iter().rposition(is_it)
    }
}
