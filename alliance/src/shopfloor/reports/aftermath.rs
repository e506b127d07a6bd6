//! The record of the last disturbance: what it and its repairs have moved. No rule reads it.

use super::{Aftermath, MovedStep, PlannedStart};
use crate::base::id::{BookingId, MemberId};
use crate::command::{Command, PlanKind};
use crate::orders::booking::{Booking, Step};
use crate::state::State;
use std::sync::Arc;

/// Most steps that are listed.
const STEPS_MAX: usize = 200;
/// A repair within this time belongs to the disturbance before it, seconds.
const REPAIRED_WITHIN_S: i64 = 120;
/// A smaller delay does not replace the record, seconds.
const DELAY_MIN_S: i64 = 900;

impl State {
    /// The last disturbance that delayed planned work.
    pub fn aftermath(&self) -> Option<&Aftermath> {
        self.reports.aftermath.get(&0).map(Arc::as_ref)
    }

    /// The pass after every command. `saved` has a member for each own order that a repair has brought back on time.
    pub(crate) fn record_aftermath(&mut self, command: &Command, saved: Vec<MemberId>) {
        let is_choice = matches!(
            command,
            Command::Book { .. }
                | Command::Arrange { .. }
                | Command::CommitPlan { kind: PlanKind::Optimisation, .. }
        );
        if is_choice || !self.tracks_floor() {
            return;
        }

        let is_repair = matches!(command, Command::CommitPlan { .. });
        let moved: Vec<MovedStep> =
            self.changes.bookings.values().flat_map(|lot| self.moved_steps(lot)).collect();
        let continued = self.aftermath().filter(|last| is_repair && last.is_continued_by(&moved, self.now));
        let mut record = match continued {
            Some(last) => last.clone(),
            None if moved.iter().any(MovedStep::is_delayed) => self.new_aftermath(&moved),
            None => return,
        };

        moved.into_iter().for_each(|step| record.add(step));
        for step in &mut record.steps {
            step.is_at_risk = self.bookings().get(&step.lot).is_some_and(|lot| lot.at_risk());
        }
        record.own_orders_saved.extend(saved);
        record.own_orders_saved.truncate(STEPS_MAX);
        self.reports.aftermath.put(0, Arc::new(record));
    }

    fn new_aftermath(&self, moved: &[MovedStep]) -> Aftermath {
        let latest =
            |id: &BookingId| self.bookings().get(id)?.disturbances.last().filter(|it| it.at == self.now);
        let cause = moved.iter().find_map(|step| latest(&step.lot));

        Aftermath {
            at: self.now,
            kind: cause.map(|it| it.kind),
            steps: Vec::new(),
            own_orders_saved: Vec::new(),
        }
    }

    /// The planned steps of a lot that the present entry has moved.
    fn moved_steps(&self, lot: &Booking) -> Vec<MovedStep> {
        let Some(was) = self.bookings().was(&lot.id).filter(|_| lot.is_open()) else { return Vec::new() };

        let pairs = (0..).zip(was.steps.iter().zip(&lot.steps)).filter(|(_, (_, new))| new.is_planned());
        let steps = pairs.map(|(operation, (old, new))| MovedStep {
            lot: lot.id,
            operation,
            from: start_of(old),
            to: start_of(new),
            was_at_risk: was.at_risk() || lot.at_risk(),
            is_at_risk: lot.at_risk(),
        });
        steps.filter(|step| step.from != step.to).collect()
    }
}

impl Aftermath {
    fn is_continued_by(&self, moved: &[MovedStep], now: i64) -> bool {
        let is_awaited =
            |step: &MovedStep| self.steps.iter().any(|known| known.lot == step.lot && known.is_at_risk);
        now <= self.at + REPAIRED_WITHIN_S || moved.iter().any(is_awaited)
    }

    fn add(&mut self, step: MovedStep) {
        match self.steps.iter().position(|known| (known.lot, known.operation) == (step.lot, step.operation)) {
            Some(at) => self.steps[at].to = step.to,
            None if self.steps.len() < STEPS_MAX => self.steps.push(step),
            None => {}
        }
    }
}

impl MovedStep {
    fn is_delayed(&self) -> bool {
        self.from.as_ref().zip(self.to.as_ref()).is_none_or(|(from, to)| to.start >= from.start + DELAY_MIN_S)
    }
}

fn start_of(step: &Step) -> Option<PlannedStart> {
    step.place.as_ref().map(|place| PlannedStart { machine: place.machine.clone(), start: place.start })
}
