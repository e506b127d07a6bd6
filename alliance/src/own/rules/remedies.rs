//! A planner's decisions on single steps: pins, interruptions, holds and outside steps.

use super::orders::Editor;
use super::progress::report_outside;
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{Window, ceil_tick};
use crate::own::book::Record;
use crate::own::edit::{Interruption, OutsideReport, Pin, Stop};
use crate::own::order::{CHOICES_MAX, Choice, ChoiceKind};
use crate::own::outside::OutsideStage;
use crate::own::plan::{HORIZON_S, Stage, Task};
use crate::own::rows::Row;
use millpool_messages::msg;
use std::sync::Arc;

/// A task by its row and its index there.
#[derive(Clone, Copy)]
struct Run {
    row: usize,
    k: usize,
}

impl Editor<'_> {
    /// Pins a step. If the change has `stopped` only some of its runs, the others stay as they are.
    pub(super) fn pin(&mut self, pin: &Pin, stopped: &[Stop]) -> Result<(), Refusal> {
        let now = self.state.now;
        let first = self.runs(&pin.reference, pin.step)?[0];
        if !pin.machine.is_empty() && self.task(first).stage == Stage::Done {
            self.rows.join_rest(first.row, first.k);
        }

        let runs = self.runs_at(first.row, first.k);
        let mut pinned: Vec<Run> =
            runs.iter().copied().filter(|run| stopped.contains(&self.stop_of(*run))).collect();
        let is_whole_step = pinned.is_empty() || pinned.len() == runs.len() || pin.start != 0;
        if is_whole_step {
            pinned = vec![first];
            for run in runs {
                let task = self.task(run);
                task.pinned_machine = None;
                task.pinned_start = 0;
            }
        }
        if pin.machine.is_empty() {
            return Ok(());
        }

        // Nobody has seen an assumed start, so the planner can still overrule it.
        let task = self.task(pinned[0]);
        if task.stage == Stage::Running && task.is_assumed {
            task.interrupt();
        }
        check_waiting("step", task, first.k)?;

        let k = first.k;
        let Row { record, route, .. } = &mut self.rows.rows[first.row];
        let m = self.names.machine("machine", &record.order.plant, &pin.machine)?;
        if self.fleet.choice(&record.order, k, m).is_none() && pin.adds_machine {
            let present = route[k].machine.and_then(|m| self.fleet.choice(&record.order, k, m)).cloned();
            let name = self.book.machines[m as usize].id.to_string();
            add_choice(
                Arc::make_mut(record),
                k,
                Choice { name, kind: ChoiceKind::Machine, ..present.unwrap_or_default() },
            )?;
        }
        if self.fleet.choice(&record.order, k, m).is_none() {
            let accepted = msg!(
                "accepted-own-eligible",
                "a machine that can do the step; add this one to the step first"
            );
            return Err(Refusal::of_field(Reason::InvalidField, "machine", &pin.machine, accepted));
        }

        if pin.start != 0 && !(now..now + HORIZON_S).contains(&pin.start) {
            let accepted =
                msg!("accepted-own-pin-start", "a time in the next {days} days", days = HORIZON_S / 86_400);
            return Err(Refusal::of_field(Reason::InvalidField, "start_s", pin.start, accepted));
        }

        for run in pinned {
            let task = self.task(run);
            task.pinned_machine = Some(m);
            task.pinned_start = ceil_tick(pin.start);
            task.pauses = false;
        }
        if is_whole_step {
            self.rows.rejoin(first.row, k);
        }
        Ok(())
    }

    /// The runs of a step, beginning with the order's own.
    fn runs(&self, reference: &str, step: u32) -> Result<Vec<Run>, Refusal> {
        let row = self.find("reference", reference)?;
        within("step", step.into(), 0, self.rows.rows[row].route.len() as i64 - 1)?;

        Ok(self.runs_at(row, step as usize))
    }

    fn runs_at(&self, row: usize, k: usize) -> Vec<Run> {
        let of = self.rows.sub_lot_of(row, k);
        let sub_lots = (row..self.rows.rows.len()).filter(|at| self.rows.rows[*at].record.sub_lot == of);
        [Run { row, k }].into_iter().chain(sub_lots.map(|row| Run { row, k: 0 })).collect()
    }

    fn stop_of(&self, run: Run) -> Stop {
        Stop { number: self.rows.rows[run.row].record.number, step: run.k as u32, rest: 0 }
    }

    /// Whether an open run's machine is down, or is blocked before the run ends.
    fn is_stranded(&self, run: Run) -> bool {
        let task = &self.rows.rows[run.row].route[run.k];
        let station = task.machine.filter(|_| task.is_open()).and_then(|m| self.fleet.stations[m as usize]);
        let rest = Window::new(self.state.now, task.end.max(self.state.now));

        station
            .is_some_and(|it| it.down.is_some() || it.blocks.iter().any(|block| block.window.overlaps(&rest)))
    }

    fn task(&mut self, run: Run) -> &mut Task {
        &mut self.rows.rows[run.row].route[run.k]
    }

    fn set_aside(&mut self, Run { row, k }: Run) {
        let Row { record, route, .. } = &mut self.rows.rows[row];
        if let Some(task) = route.get_mut(k) {
            task.set_aside(&record.order.steps[k], self.book.assumes_progress(&record.order.plant));
        }
    }

    /// Returns the runs that it has stopped. A move of a split step stops only the stranded ones, if it has any.
    pub(super) fn interrupt(&mut self, asked: &Interruption) -> Result<Vec<Stop>, Refusal> {
        let mut runs = self.runs(&asked.reference, asked.step)?;
        if !asked.machine.is_empty() {
            let m = self.names.machine(
                "machine",
                &self.rows.rows[runs[0].row].record.order.plant,
                &asked.machine,
            )?;
            runs.retain(|run| self.task(*run).machine == Some(m));
        }

        let is_move = self
            .change
            .pins
            .iter()
            .any(|pin| pin.reference == asked.reference && pin.step == asked.step && pin.start == 0);
        if is_move && runs.len() > 1 && runs.iter().any(|run| self.is_stranded(*run)) {
            runs.retain(|run| self.is_stranded(*run));
        } else {
            runs.retain(|run| self.task(*run).stage == Stage::Running);
        }
        if runs.is_empty() || runs.len() > 1 && asked.pieces_done.is_some() {
            let accepted = msg!(
                "accepted-own-running",
                "a step that is running; with a count, name one machine of a split step"
            );
            return Err(Refusal::of_field(Reason::WrongStatus, "step", asked.step, accepted));
        }

        let stopped = runs.iter().map(|run| self.stop_of(*run)).collect();
        let Some(done) = asked.pieces_done else {
            runs.into_iter().for_each(|run| self.set_aside(run));
            return Ok(stopped);
        };

        let task = self.task(runs[0]);
        within("pieces_done", done.into(), 0, i64::from(task.pieces_before + task.pieces) - 1)?;
        task.interrupt();
        *task = Task { pieces_before: done, pieces_assumed: 0, is_reported: true, ..*task };
        Ok(stopped)
    }

    /// A step that has ended since the search needs no interruption.
    pub(super) fn stop(&mut self, stop: Stop) {
        if let Some(row) = self.rows.position(stop.number) {
            self.set_aside(Run { row, k: stop.step as usize });
        }
    }

    pub(super) fn stop_held_orders(&mut self) {
        for row in 0..self.rows.rows.len() {
            let whole = self.rows.rows[row]
                .record
                .sub_lot
                .and_then(|of| self.rows.position(of.number))
                .unwrap_or(row);
            if !self.rows.rows[whole].record.order.is_held() {
                continue;
            }

            for k in 0..self.rows.rows[row].route.len() {
                self.set_aside(Run { row, k });
                self.task(Run { row, k }).pinned_start = 0;
            }
        }
    }

    pub(super) fn report_outside(&mut self, report: &OutsideReport) -> Result<(), Refusal> {
        report.progress.check("progress", self.state.now)?;
        let runs = self.runs(&report.reference, report.step)?;
        let record = self.rows.rows[runs[0].row].record.clone();
        let step = &record.order.steps[runs[0].k];
        within("progress.pieces_back", report.progress.pieces_back.into(), 0, record.order.quantity.into())?;
        if step.wait_s == 0 && step.outside_step.is_empty()
            || record.closed_at != 0
            || self.task(runs[0]).stage == Stage::Bought
        {
            let accepted =
                msg!("accepted-own-outside", "a step of an open order that an outside step follows");
            return Err(Refusal::of_field(Reason::InvalidField, "step", report.step, accepted));
        }

        let at = self.stated_at;
        let first = runs[0];
        for run in runs {
            let task = self.task(run);
            report_outside(task, report.progress, at);
            if task.is_awaited() && task.ready_at(step) <= at {
                task.outside.postpone(at);
            }
        }

        if self.task(first).outside.stage >= OutsideStage::Sent {
            self.finish_earlier_steps(first);
        } else {
            self.undo_implied_finishes(first);
        }
        Ok(())
    }

    /// Parts at a vendor have passed all earlier steps, and all earlier vendors.
    fn finish_earlier_steps(&mut self, sent: Run) {
        let order = self.rows.rows[sent.row].record.order.clone();
        let at = self.stated_at;

        for (k, step) in order.steps[..sent.k].iter().enumerate() {
            for run in self.runs_at(sent.row, k) {
                let task = self.task(run);
                task.imply_finish(at);
                if task.stage == Stage::Done && (step.wait_s > 0 || task.outside.is_away()) {
                    task.outside.come_back(task.ready_at(step).min(at));
                }
            }
        }
    }

    /// Undoes the finishes up to `last` that nothing else implies.
    fn undo_implied_finishes(&mut self, last: Run) {
        let Row { record, route, .. } = &self.rows.rows[last.row];
        let order = record.order.clone();
        let assumes_progress = self.book.assumes_progress(&order.plant);
        let at = self.stated_at;

        let is_certain = |task: &Task| {
            task.outside.is_reported && task.outside.stage >= OutsideStage::Sent
                || task.stage == Stage::Done && !task.is_assumed && !task.has_implied_finish()
        };
        let first = route.iter().rposition(is_certain).map_or(0, |k| k + 1);

        for (k, step) in order.steps.iter().enumerate().take(last.k + 1).skip(first) {
            for run in self.runs_at(last.row, k) {
                let task = self.task(run);
                if task.has_implied_finish() {
                    task.undo_implied_finish(step, assumes_progress, at);
                }
                if !task.outside.is_reported && task.outside.stage == OutsideStage::Returned {
                    task.outside = Default::default();
                }
            }
        }
    }
}

fn add_choice(record: &mut Record, k: usize, choice: Choice) -> Result<(), Refusal> {
    record.exported = record.last_export().cloned();

    let choices = &mut Arc::make_mut(&mut record.order).steps[k].choices;
    choices.push(choice);
    within(format_args!("steps[{k}].choices (count)"), choices.len() as i64, 1, CHOICES_MAX as i64)
}

fn check_waiting(field: &str, task: &Task, k: usize) -> Result<(), Refusal> {
    let accepted = || msg!("accepted-own-waiting", "a step that has not started and is not bought");
    (task.stage == Stage::Waiting)
        .then_some(())
        .ok_or_else(|| Refusal::of_field(Reason::WrongStatus, field, k, accepted()))
}
