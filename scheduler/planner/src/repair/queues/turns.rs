//! An order that is displaced or short of reserve takes the turns that others can spare.
//!
//! Its steps choose one after another, each by its own end against the cost to the others. A sooner step gains nothing until the
//! later ones follow, so the route is judged as a whole, with several prices for an hour.

use super::model::{Place, Queues, Work};
use super::objective::GAIN_MIN_FEN;
use crate::pool::Pool;
use millpool_alliance::line::Occupation;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, Window};
use millpool_solver::{Job, Mode};
use std::collections::BTreeSet;
use std::ops::Range;

/// The prices of an hour that are tried, in percent of the order's usual one.
const HASTES_PERCENT: [i64; 2] = [600, 100];
/// An order with this much risk is in real danger.
const DANGER_FEN: i64 = 60_000;
/// Most orders that one repair hurries.
const ORDERS_MAX: usize = 40;
/// Most turns that a step tries on one machine.
const TURNS_MAX: usize = 12;
/// Most steps directly ahead of it that are asked to let it pass.
const PASSED_MAX: usize = 4;
/// Most machines that a displaced step tries, the cheapest first.
const MACHINES_MAX: usize = 8;

/// A step's new turn.
#[derive(Clone, Copy)]
pub(super) struct Change {
    pub(super) step: usize,
    pub(super) place: Place,
    pub(super) turn: usize,
    /// The cost of the work and the trip, where the machine is chosen.
    pub(super) fen: i64,
}

impl Queues<'_> {
    /// Hurries the orders on some machines that are short of reserve, the most urgent first.
    pub(super) fn hurry_orders(&mut self, machines: &[usize]) {
        let steps =
            machines.iter().flat_map(|machine| &self.machines[*machine].queue).map(|step| &self.steps[*step]);
        let mut urgent = BTreeSet::new();
        for step in steps {
            let fen = self.urgency_fen(step.order);
            if fen >= GAIN_MIN_FEN {
                urgent.insert((-fen, step.order));
            }
        }

        for (_, order) in urgent.into_iter().take(ORDERS_MAX) {
            let limit_fen = self.added_fen - GAIN_MIN_FEN;
            self.at_best_haste(order, limit_fen, |queues, fen_per_hour| queues.hurry(order, fen_per_hour));

            for step in self.orders[order].steps.clone() {
                let is_here = self.steps[step].place.is_some_and(|place| machines.contains(&place.machine));
                if is_here && self.urgency_fen(order) >= DANGER_FEN {
                    self.try_ejection(step);
                }
            }
        }
    }

    fn try_ejection(&mut self, step: usize) {
        let mark = self.journal.len();
        let limit_fen = self.added_fen - GAIN_MIN_FEN;
        let fen_per_hour = self.orders[self.steps[step].order].penalty.fen_per_hour();

        if self.hurry_past(step, fen_per_hour).is_none() || self.added_fen >= limit_fen {
            self.undo(mark);
        }
    }

    /// Places a lot's operations from index `from` on; None if one fits nowhere.
    pub(super) fn insert_lot(&mut self, pool: &Pool, lot: &Booking, from: usize, job: &Job) -> Option<()> {
        let is_first = |work: Work<'_>| matches!(work, Work::Pool { lot: it, operation } if it.id == lot.id && operation == from);
        let first = self.steps.iter().position(|step| is_first(step.work))?;
        let order = self.steps[first].order;
        let steps = first..self.orders[order].steps.end;

        self.steps[steps.clone()].iter_mut().for_each(|step| step.is_fixed = false);
        self.at_best_haste(order, i64::MAX, |queues, fen_per_hour| {
            queues.lift(steps.clone())?;

            let mut fen = 0;
            for (step, operation) in steps.clone().zip(&job.ops) {
                let changes = queues.insertions(pool, step, &operation.modes);
                fen += queues.make_best(step, changes, fen_per_hour, i64::MAX)?.fen;
            }
            Some(fen)
        })
    }

    /// Keeps the best result of `attempt`, if the objective plus the amount that it returns is then below a limit.
    fn at_best_haste(
        &mut self,
        order: usize,
        mut limit_fen: i64,
        attempt: impl Fn(&mut Self, i64) -> Option<i64>,
    ) -> Option<()> {
        let mark = self.journal.len();
        let mut best = None;
        for percent in HASTES_PERCENT {
            let fen_per_hour = self.orders[order].penalty.fen_per_hour() * percent / 100;
            if let Some(fen) =
                attempt(self, fen_per_hour).map(|fen| fen + self.added_fen).filter(|fen| *fen < limit_fen)
            {
                limit_fen = fen;
                best = Some(fen_per_hour);
            }

            // Less haste finds nothing where more has not.
            if self.journal.len() == mark {
                break;
            }
            self.undo(mark);
        }

        // The attempt is repeated, so it must not run out of effort halfway.
        let fen_per_hour = best?;
        let effort_left = std::mem::replace(&mut self.effort_left, usize::MAX);
        let is_made = attempt(self, fen_per_hour).is_some_and(|fen| fen + self.added_fen <= limit_fen);
        self.effort_left = effort_left;
        if !is_made {
            self.undo(mark);
        }
        is_made.then_some(())
    }

    pub(super) fn hurry(&mut self, order: usize, fen_per_hour: i64) -> Option<i64> {
        for step in self.orders[order].steps.clone() {
            let changes = self.overtakings(step)?;
            self.make_best(step, changes, fen_per_hour, self.score_fen(step, fen_per_hour) - 1);
        }
        Some(0)
    }

    fn score_fen(&self, step: usize, fen_per_hour: i64) -> i64 {
        let is_last = step + 1 == self.orders[self.steps[step].order].steps.end;
        let wait_s = self.steps[step].end() - self.from;

        // The objective has the end of the last step, so its wait only breaks ties.
        self.added_fen + wait_s * if is_last { 60 } else { fen_per_hour } / 3600
    }

    /// Makes the change that gives a step the lowest score, if that is below a limit.
    pub(super) fn make_best(
        &mut self,
        step: usize,
        changes: Vec<Change>,
        fen_per_hour: i64,
        mut limit_fen: i64,
    ) -> Option<Change> {
        let mark = self.journal.len();
        let mut best = None;
        for change in changes {
            if self.take_turn(change.step, change.place, change.turn).is_some() {
                let fen = self.score_fen(step, fen_per_hour) + change.fen;
                if fen < limit_fen {
                    limit_fen = fen;
                    best = Some(change);
                }
            }
            self.undo(mark);
        }

        let made = best.filter(|best| self.take_turn(best.step, best.place, best.turn).is_some());
        if made.is_none() {
            self.undo(mark);
        }
        made
    }

    /// The first turn at which a step could start sooner than at the next.
    pub(super) fn first_useful_turn(&self, step: usize, place: Place) -> usize {
        let ready = self.ready_at(step, place);
        self.machines[place.machine].queue.partition_point(|other| self.steps[*other].end() <= ready)
    }

    /// The turns ahead that a placed step may take.
    pub(super) fn sooner_turns(&self, step: usize, place: Place) -> Range<usize> {
        let Some(turn) = self.turn_of(step).filter(|_| !self.steps[step].is_fixed) else { return 0..0 };
        let ahead = &self.machines[place.machine].queue[..turn];

        let stays_ahead =
            ahead.iter().rposition(|other| self.steps[step].is_own() && !self.lets_own_steps_pass(*other));
        self.first_useful_turn(step, place).max(stays_ahead.map_or(0, |last| last + 1))..turn
    }

    /// The sequence of own steps is their planner's, and changes only in a replan.
    pub(super) fn lets_own_steps_pass(&self, step: usize) -> bool {
        let step = &self.steps[step];
        !step.is_own()
            || !step.is_running() && step.place.is_some_and(|it| self.machines[it.machine].is_replanned)
    }

    /// The ways to start a placed step sooner: it moves up, or work ahead of it moves behind it.
    fn overtakings(&self, step: usize) -> Option<Vec<Change>> {
        let place = self.steps[step].place?;
        let present = self.turn_of(step)?;
        if self.steps[step].is_fixed || self.ready_at(step, place) >= place.window.start {
            return Some(Vec::new());
        }

        let turns = self.sooner_turns(step, place).take(TURNS_MAX).chain([present]);
        let mut changes: Vec<Change> = turns.map(|turn| Change { step, place, turn, fen: 0 }).collect();

        let ahead = self.machines[place.machine].queue[..present].iter().rev().skip(1);
        let movable =
            ahead.filter(|other| self.lets_own_steps_pass(**other) && !self.steps[**other].is_fixed);
        for &other in movable.take(PASSED_MAX) {
            changes.push(Change { step: other, place: self.steps[other].place?, turn: present, fen: 0 });
        }
        Some(changes)
    }

    /// The turns that a step without a place may take.
    fn insertions(&self, pool: &Pool, step: usize, modes: &[Mode]) -> Vec<Change> {
        let mut machines: Vec<Change> =
            modes.iter().filter_map(|mode| self.first_insertion(pool, step, mode)).collect();
        machines.sort_by_key(|change| change.fen);

        machines.into_iter().take(MACHINES_MAX).flat_map(|first| self.turns_from(first)).collect()
    }

    /// An insertion, the same at the next turns, and at the end of the queue.
    pub(super) fn turns_from(&self, first: Change) -> impl Iterator<Item = Change> + use<> {
        let last = self.machines[first.place.machine].queue.len();
        (first.turn..last).take(TURNS_MAX).chain([last]).map(move |turn| Change { turn, ..first })
    }

    fn first_insertion(&self, pool: &Pool, step: usize, mode: &Mode) -> Option<Change> {
        let Work::Pool { lot, operation: k } = self.steps[step].work else { return None };
        let machine = self.index(pool.machine(mode.machine))?;
        let station = self.machines[machine].station;

        let stays = self.state.committed_plant(lot.id, k as u32) == Some(&station.machine.plant);
        let ready = self.state.ready_from(lot, k as u32).filter(|_| stays).unwrap_or(0);
        let earliest =
            ceil_tick(pool.second(mode.earliest).max(ready).max(self.handed_on_at(lot, k, station)))
                .max(self.from);
        let work = Occupation::of(
            (lot.id, k as u32),
            &lot.order.planned(k),
            lot.order.quantity,
            &station.machine,
            earliest,
        );
        let place = Place {
            occupation: Some(work),
            earliest: Some(earliest),
            ..Place::new(machine, Window::new(earliest, earliest))
        };

        let previous = match self.steps[step].waits_for.first() {
            Some(link) => Some(self.machines[self.steps[link.step].place?.machine].station.id()),
            None => lot.steps[..k].last().and_then(|before| Some(&before.place.as_ref()?.machine)),
        };
        let trip_fen = previous.map_or(0, |previous| self.state.trip(previous, station.id()).fen);
        Some(Change { step, place, turn: self.first_useful_turn(step, place), fen: mode.cost + trip_fen })
    }
}
