//! One order without slack can keep a whole queue from waiting. So for an order in real danger, the pool work ahead of it is taken
//! out, and each of those lots then chooses a new turn on its machines.

use super::model::{Place, Queues};
use super::turns::Change;
use std::collections::BTreeMap;

/// Most lots that are taken out for one step.
const LOTS_MAX: usize = 6;

/// A step that is off its machine.
struct Lifted {
    step: usize,
    place: Place,
}

impl Queues<'_> {
    /// Hurries a step's order past the pool work that the step waits for. None if some of it finds no turn within its promise.
    pub(super) fn hurry_past(&mut self, step: usize, fen_per_hour: i64) -> Option<i64> {
        let lifted = Some(self.obstacles(step)?).filter(|lifted| !lifted.is_empty())?;
        self.lift(lifted.iter().map(|it| it.step))?;
        self.hurry(self.steps[step].order, fen_per_hour)?;

        for Lifted { step: other, place } in lifted {
            let mut first = Change { step: other, place, turn: self.first_useful_turn(other, place), fen: 0 };
            first.place.window.end = first.place.window.start;

            let fen_per_hour = self.orders[self.steps[other].order].penalty.fen_per_hour();
            self.make_best(other, self.turns_from(first).collect(), fen_per_hour, i64::MAX)?;
        }
        Some(0)
    }

    /// The pool steps that a step waits for, with the rest of their routes. The earliest promise comes first.
    fn obstacles(&self, step: usize) -> Option<Vec<Lifted>> {
        let place = self.steps[step].place?;
        let ahead = &self.machines[place.machine].queue[..self.turn_of(step)?];
        let ready = self.ready_at(step, place);

        let mut routes = BTreeMap::new();
        for &other in
            ahead.iter().filter(|other| self.steps[**other].end() > ready && !self.steps[**other].is_own())
        {
            let order = self.steps[other].order;
            let rest = other..self.orders[order].steps.end;
            let is_free = self.steps[rest.clone()].iter().all(|it| !it.is_fixed && it.place.is_some());
            if is_free && order != self.steps[step].order && routes.len() < LOTS_MAX {
                routes.entry((self.steps[rest.end - 1].latest_end, order)).or_insert(rest);
            }
        }

        routes
            .into_values()
            .flatten()
            .map(|step| Some(Lifted { step, place: self.steps[step].place? }))
            .collect()
    }
}
