//! The machines' queues of own and pool steps.

use crate::cost::DueDatePenalty;
use crate::view::View;
use millpool_alliance::family::Family;
use millpool_alliance::line::{Occupation, Station, Use};
use millpool_alliance::overtime::Call;
use millpool_alliance::own::Seat;
use millpool_alliance::registry::Plant;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, MachineId, Move, Window, Windows, price};
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

/// Most steps that one repair times. It runs on the planner's thread.
const EFFORT: usize = 300_000;

pub(super) struct Queues<'a> {
    pub(super) state: View<'a>,
    /// No step moves to a start before this.
    pub(super) from: i64,
    /// In the order of the state's stations, like the pool's.
    pub(super) machines: Vec<Machine<'a>>,
    pub(super) orders: Vec<Order>,
    pub(super) steps: Vec<Step<'a>>,
    /// How to undo the changes so far, oldest first.
    pub(super) journal: Vec<Undo>,
    /// What those changes have added to the objective.
    pub(super) added_fen: i64,
    pub(super) effort_left: usize,
}

pub(super) struct Machine<'a> {
    pub(super) station: &'a Station,
    plant: Option<&'a Arc<Plant>>,
    /// Its time for own work.
    pub(super) working: Windows,
    /// Its bought overtime.
    pub(super) calls: Vec<&'a Call>,
    /// The end of the pool work that has started.
    pub(super) free_from: i64,
    /// The family of that work.
    pub(super) family: Option<Family>,
    pub(super) runs_own_step: bool,
    /// Its own steps may pass each other, because their plan is being edited.
    pub(super) is_replanned: bool,
    pub(super) queue: Vec<usize>,
}

/// A lot, or an own order.
pub(super) struct Order {
    /// Its open steps.
    pub(super) steps: Range<usize>,
    pub(super) penalty: DueDatePenalty,
}

pub(super) struct Step<'a> {
    pub(super) work: Work<'a>,
    pub(super) order: usize,
    /// Its place in the state; None if it has none.
    pub(super) was: Option<Place>,
    pub(super) place: Option<Place>,
    /// Its earliest start, whatever the other open steps do. That of pool work is derived when it is first needed.
    pub(super) floor: OnceCell<i64>,
    /// A later end would make its order late, or later.
    pub(super) latest_end: i64,
    pub(super) is_fixed: bool,
    pub(super) waits_for: Vec<Link>,
    pub(super) feeds: Vec<usize>,
}

#[derive(Clone, Copy)]
pub(super) enum Work<'a> {
    Pool { lot: &'a Booking, operation: usize },
    Own { seat: Seat, left_s: i64, setup_s: i64, keeps_setup: bool, is_running: bool },
}

/// A step's machine and time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Place {
    pub(super) machine: usize,
    pub(super) window: Window,
    /// Pool work as it occupies that machine.
    pub(super) occupation: Option<Occupation>,
    /// Pool work that counts on a changeover which other work has left behind.
    pub(super) has_tooling: bool,
    /// The earliest start on this machine, if it replaces the step's floor.
    pub(super) earliest: Option<i64>,
}

/// A step that must end first.
#[derive(Clone, Copy)]
pub(super) struct Link {
    pub(super) step: usize,
    /// Without the trip. It is negative where transfer batches let two steps overlap.
    pub(super) lag_s: i64,
}

pub(super) enum Undo {
    Place { step: usize, place: Option<Place>, added_fen: i64 },
    Inserted { machine: usize, turn: usize },
    Removed { machine: usize, turn: usize, step: usize },
}

impl Place {
    pub(super) fn new(machine: usize, window: Window) -> Place {
        Place { machine, window, occupation: None, has_tooling: false, earliest: None }
    }
}

impl<'a> Step<'a> {
    pub(super) fn new(work: Work<'a>, order: usize, place: Option<Place>, latest_end: i64) -> Self {
        Step {
            work,
            order,
            was: place,
            place,
            floor: OnceCell::new(),
            latest_end: place.map_or(latest_end, |place| latest_end.max(place.window.end)),
            is_fixed: false,
            waits_for: Vec::new(),
            feeds: Vec::new(),
        }
    }

    pub(super) fn is_own(&self) -> bool {
        matches!(self.work, Work::Own { .. })
    }

    pub(super) fn is_running(&self) -> bool {
        matches!(self.work, Work::Own { is_running: true, .. })
    }

    pub(super) fn start(&self) -> i64 {
        self.place.map_or(0, |place| place.window.start)
    }

    pub(super) fn end(&self) -> i64 {
        self.place.map_or(0, |place| place.window.end)
    }
}

impl<'a> Machine<'a> {
    fn of(state: View<'a>, station: &'a Station) -> Self {
        let due = station.line.iter().take_while(|work| work.start <= state.now());
        let is_over = |work: &Occupation| work.purpose == Use::Tooling && work.end <= state.now();
        let started = due.filter(|work| work.phase.has_begun() || is_over(work));

        Machine {
            station,
            plant: state.plants().get(&station.machine.plant),
            working: Windows::default(),
            calls: state.overtime_calls(station.id(), state.now()),
            free_from: started.clone().map(|work| ceil_tick(work.end)).max().unwrap_or(0),
            family: started.last().map(|work| work.family).or(station.family),
            runs_own_step: false,
            is_replanned: false,
            queue: Vec::new(),
        }
    }
}

impl<'a> Queues<'a> {
    /// O(open steps).
    pub(super) fn of(state: View<'a>, from: i64) -> Self {
        let mut queues = Queues {
            state,
            from: ceil_tick(from),
            machines: state.stations().values().map(|station| Machine::of(state, station)).collect(),
            orders: Vec::new(),
            steps: Vec::new(),
            journal: Vec::new(),
            added_fen: 0,
            effort_left: EFFORT,
        };

        state
            .own_members()
            .filter_map(|member| state.own_plan(member))
            .for_each(|own| queues.add_own_work(&own));
        state.open_bookings().for_each(|lot| queues.add_lot(lot));

        // By their ends, so that a running step follows the work that it pauses for.
        for machine in &mut queues.machines {
            machine.queue.sort_by_key(|step| queues.steps[*step].end());
        }
        queues
    }

    pub(super) fn add_step(&mut self, step: Step<'a>) -> usize {
        let index = self.steps.len();
        if let Some(place) = step.place {
            self.machines[place.machine].queue.push(index);
        }

        self.steps.push(step);
        index
    }

    pub(super) fn link(&mut self, from: Link, to: usize) {
        self.steps[from.step].feeds.push(to);
        self.steps[to].waits_for.push(from);
    }

    pub(super) fn index(&self, id: &MachineId) -> Option<usize> {
        self.machines.binary_search_by(|machine| machine.station.id().cmp(id)).ok()
    }

    pub(super) fn indices(&self, ids: &BTreeSet<MachineId>) -> Vec<usize> {
        ids.iter().filter_map(|id| self.index(id)).collect()
    }

    pub(super) fn trip_s(&self, from: usize, to: usize) -> i64 {
        let plants = self.machines[from].plant.zip(self.machines[to].plant);
        plants.map_or(0, |(from, to)| price::trip(&self.state.policy().transport, from, to).seconds)
    }

    /// A placed step's position in its machine's queue.
    pub(super) fn turn_of(&self, step: usize) -> Option<usize> {
        self.machines[self.steps[step].place?.machine].queue.iter().position(|other| *other == step)
    }

    /// The own steps on the machines that are replanned, in the order of their starts.
    pub(super) fn seats(&self) -> Vec<Seat> {
        let queued =
            self.machines.iter().filter(|machine| machine.is_replanned).flat_map(|machine| &machine.queue);
        let mut steps: Vec<usize> = queued.copied().collect();
        steps.sort_by_key(|step| (self.steps[*step].start(), *step));

        let seat = |step: usize| match self.steps[step].work {
            Work::Own { seat, .. } => Some(seat),
            Work::Pool { .. } => None,
        };
        steps.into_iter().filter_map(seat).collect()
    }

    /// The pool steps whose places differ from the state's.
    pub(super) fn moves(&self) -> Vec<Move> {
        let key = |place: Place| (place.machine, place.window, place.has_tooling);
        let to_move = |step: &Step<'_>| {
            let Work::Pool { lot, operation } = step.work else { return None };
            let place = step.place.filter(|place| Some(key(*place)) != step.was.map(key))?;
            let machine = self.machines[place.machine].station.id().clone();

            Some(Move { booking: lot.id, operation: operation as u32, machine, start: place.window.start })
        };
        self.steps.iter().filter_map(to_move).collect()
    }
}
