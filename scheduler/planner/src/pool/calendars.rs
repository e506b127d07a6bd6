//! The solver's calendar of each machine. A search tries several cuts of own work, with and without overtime, and the next
//! search mostly needs the same calendars. So the copies of a pool share the recent ones.

use super::Pool;
use millpool_alliance::Windows;
use millpool_solver::Calendar;
use std::sync::{Arc, Mutex, PoisonError};

/// Most calendars that are kept for one machine.
const KEPT_MAX: usize = 12;

/// Everything that a calendar depends on, besides the pool's epoch.
#[derive(PartialEq, Eq)]
struct Inputs {
    from: i64,
    /// The time that own orders hold.
    held: Option<Windows>,
    spare_overtime: Option<Windows>,
    open: Windows,
    teardowns: Windows,
}

pub(super) struct Built {
    inputs: Inputs,
    calendar: Calendar,
}

/// One machine's calendars, the most recently used first.
#[derive(Default)]
pub(super) struct Recent(Mutex<Vec<Arc<Built>>>);

impl Pool {
    /// Gives a machine its calendar from a time on. Returns false if it has that calendar already.
    pub(super) fn set_calendar(&mut self, m: usize, from: i64) -> bool {
        let inputs = self.inputs(m, from);
        if self.calendars[m].as_ref().is_some_and(|built| built.inputs == inputs) {
            return false;
        }

        let built = self.recent_or_new(m, inputs);
        self.shop.machines[m].calendar = built.calendar.clone();
        self.calendars[m] = Some(built);
        true
    }

    fn inputs(&self, m: usize, from: i64) -> Inputs {
        Inputs {
            from,
            held: self.held_time(m),
            spare_overtime: self.spare_overtime(m),
            open: self.stations[m].open.clone(),
            teardowns: self.stations[m].teardowns().clone(),
        }
    }

    fn recent_or_new(&self, m: usize, inputs: Inputs) -> Arc<Built> {
        let mut recent = self.recent[m].0.lock().unwrap_or_else(PoisonError::into_inner);
        let built = match recent.iter().position(|built| built.inputs == inputs) {
            Some(at) => recent.remove(at),
            None => Arc::new(Built { calendar: self.calendar_of(&inputs), inputs }),
        };

        recent.truncate(KEPT_MAX - 1);
        recent.insert(0, built.clone());
        built
    }

    fn calendar_of(&self, inputs: &Inputs) -> Calendar {
        let (mut open, teardowns) = inputs.open_and_teardowns();
        if let Some(spare) = &inputs.spare_overtime {
            open = open.without(spare.iter().copied());
        }

        let windows = open.between(inputs.from, i64::MAX).map(|it| (self.tick(it.start), self.tick(it.end)));
        let teardowns = teardowns.between(inputs.from, i64::MAX).map(|it| self.tick(it.start));
        Calendar::new(windows.collect())
            .and_then(|calendar| calendar.with_teardowns(teardowns.collect()))
            .unwrap_or_else(|_| Calendar::always(0))
    }
}

impl Inputs {
    /// The time for pool work, and the time that such work must not span.
    fn open_and_teardowns(&self) -> (Windows, Windows) {
        let Some(held) = &self.held else { return (self.open.clone(), self.teardowns.clone()) };
        let teardowns = Windows::union(self.teardowns.iter().chain(held.iter()).copied());

        (self.open.without(held.iter().copied()), teardowns)
    }
}
