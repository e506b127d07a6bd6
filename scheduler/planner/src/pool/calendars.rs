//! The solver's calendar of each machine. A search tries several cuts of own work, with and without overtime, and the next
//! search mostly needs the same calendars. So pools with the same epoch share the recent ones.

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

/// The calendars of one source, each with the number of own steps before its cut; the oldest first.
#[derive(Default)]
pub(super) struct ByCut(Mutex<Vec<(usize, Arc<Built>)>>);

impl Pool {
    /// Gives a machine its calendar at the present cut. Returns false if it has that calendar already.
    pub(super) fn set_calendar(&mut self, m: usize) -> bool {
        let built = self.calendar_at_cut(m);
        if self.calendars[m].as_ref().is_some_and(|present| Arc::ptr_eq(present, &built)) {
            return false;
        }

        self.shop.machines[m].calendar = built.calendar.clone();
        self.calendars[m] = Some(built);
        true
    }

    fn calendar_at_cut(&self, m: usize) -> Arc<Built> {
        let source = &self.sources[m];
        let steps_before = source.steps_before(self.cut);
        let mut known = source.calendars.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, built)) = known.iter().find(|(steps, _)| *steps == steps_before) {
            return built.clone();
        }

        if known.len() == KEPT_MAX {
            known.remove(0);
        }
        let built = self.recent_or_new(m, self.inputs(m));
        known.push((steps_before, built.clone()));
        built
    }

    fn inputs(&self, m: usize) -> Inputs {
        Inputs {
            from: self.sources[m].free_from,
            held: self.held_time(m),
            spare_overtime: self.spare_overtime(m),
            open: self.station(m).open.clone(),
            teardowns: self.station(m).teardowns().clone(),
        }
    }

    fn recent_or_new(&self, m: usize, inputs: Inputs) -> Arc<Built> {
        let mut recent = self.recent[m].calendars();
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
