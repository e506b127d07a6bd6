//! The solver's model of the alliance: machines with their calendars and schedules, and in `jobs` orders and bookings. Times
//! become ticks of a minute after an epoch, and ids become indices.
//!
//! The solver does not see work that is in progress or past its planned start. Such work closes its machine until it ends, and
//! sets the machine's initial setup family.

mod agreements;
mod calendars;
mod copies;
mod draft;
mod jobs;
mod notice;
pub(crate) mod open_time;
mod overtime;
mod own;
#[cfg(test)]
mod own_work_tests;
pub(crate) mod preference;
pub(crate) mod reachable;
mod recent;
mod registry;
pub(crate) mod remainder;
pub(crate) mod reserve;
#[cfg(test)]
mod sharing_tests;
mod source;
mod supplies;

pub(crate) use copies::PoolCopy;
pub(crate) use draft::Draft;
pub use jobs::booked_ahead_s;
pub(crate) use jobs::{Freedom, available_from, new_work_from, repaired_by};
pub use open_time::needs_pauses;
pub(crate) use source::Source;

use crate::view::View;
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::pieces::Pieces;
use millpool_alliance::window::floor_tick;
use millpool_alliance::{BookingId, MachineId, Move, Order, PlantId, State, TICK_S};
use millpool_solver as solver;
use registry::Registry;
use std::sync::Arc;

/// The pool as the solver sees it, kept beside a state.
#[derive(Clone)]
pub struct Pool {
    /// Tick 0, Unix seconds, a whole minute. It is the longest trip before `from`, so that every part in transit left after it.
    epoch: i64,
    /// The start of planning, Unix seconds, a whole minute.
    from: i64,
    /// Plants and machines.
    pub shop: solver::Shop,
    /// Each machine's schedule.
    pub lines: solver::Lines,
    registry: Arc<Registry>,
    /// By machine: what its calendar and schedule are made from.
    sources: Vec<Arc<Source>>,
    /// By machine: its calendar, and what that was built from.
    calendars: Vec<Option<Arc<calendars::Built>>>,
    /// By machine.
    recent: Arc<[recent::Recent]>,
    /// Own steps from this time on count at their latest places.
    cut: i64,
    /// The revisions of the policy and the plants that it was built from.
    revisions: Vec<u64>,
}

/// The revisions of the policy and of every plant.
fn revisions(state: View<'_>) -> Vec<u64> {
    let plants = state.plants().values().map(|plant| plant.revision);
    std::iter::once(state.policy().revision).chain(plants).collect()
}

impl Pool {
    /// The pool of `state`, seen from `from` on. O(machines × families² + occupations).
    pub fn build(state: &State, from: i64) -> Pool {
        Self::new(View::of(state), from)
    }

    pub(crate) fn new(state: View<'_>, from: i64) -> Pool {
        Self::with_registry(Registry::shared(state), state, from)
    }

    fn with_registry(registry: Arc<Registry>, state: View<'_>, from: i64) -> Pool {
        let from = floor_tick(from);
        let longest_trip = registry.shop.transport.iter().flatten().copied().max().unwrap_or(0);
        let epoch = from - longest_trip * TICK_S;
        let recent = registry.recent(epoch);
        let stations = state.stations().values().zip(recent.iter());

        let mut pool = Pool {
            epoch,
            from,
            shop: registry.shop.clone(),
            lines: solver::Lines::new(&registry.shop),
            sources: stations.map(|(station, recent)| recent.source(state, station, from)).collect(),
            calendars: vec![None; state.stations().len()],
            recent,
            registry,
            cut: state.own_cut(),
            revisions: revisions(state),
        };
        (0..pool.sources.len()).for_each(|m| pool.load(m, None));
        pool
    }

    /// Reloads a machine's schedule and windows from `state`. The registry must be unchanged.
    pub fn refresh(&mut self, state: &State, machine: &MachineId) {
        self.reload(View::of(state), machine)
    }

    pub(crate) fn reload(&mut self, state: View<'_>, machine: &MachineId) {
        if let (Some(&m), Some(station)) = (self.registry.index.get(machine), state.stations().get(machine)) {
            self.set_source(m, self.recent[m].source(state, station, self.from));
        }
    }

    /// Whether machines, plants and policy themselves are still those of `state`.
    pub(crate) fn same_registry(&self, state: View<'_>) -> bool {
        self.revisions == revisions(state)
            && self.sources.len() == state.stations().len()
            && self
                .sources
                .iter()
                .zip(state.stations().values())
                .all(|(mine, its)| Arc::ptr_eq(&mine.station.machine, &its.machine))
    }

    /// Whether every machine is as in `state`.
    pub(crate) fn is_of(&self, state: View<'_>) -> bool {
        let stations = state.stations().values();
        self.same_registry(state)
            && stations.enumerate().all(|(m, station)| self.is_current(state, m, station))
    }

    /// Reloads every machine that differs from `state`.
    pub fn catch_up(&mut self, state: &State) {
        let state = View::of(state);
        for (m, station) in state.stations().values().enumerate() {
            if !self.is_current(state, m, station) {
                self.set_source(m, self.recent[m].source(state, station, self.from));
            }
        }
    }

    /// Replaces a machine's station for a trial; [`Pool::refresh`] undoes it.
    pub(crate) fn pretend(&mut self, station: Station) {
        if let Some(&m) = self.registry.index.get(station.id()) {
            self.set_station(m, Arc::new(station));
        }
    }

    /// The machine at `m` with its schedule.
    pub(crate) fn station(&self, m: usize) -> &Arc<Station> {
        &self.sources[m].station
    }

    /// [`Pool::pretend`] by index.
    pub(crate) fn set_station(&mut self, m: usize, station: Arc<Station>) {
        if !Arc::ptr_eq(self.station(m), &station) {
            self.set_source(m, Arc::new(self.sources[m].with_station(station)));
        }
    }

    /// What the machine at `m` is made from.
    pub(crate) fn source(&self, m: usize) -> &Arc<Source> {
        &self.sources[m]
    }

    /// Replaces that by a source of the same machine, from this pool or a copy.
    pub(crate) fn set_source(&mut self, m: usize, source: Arc<Source>) {
        let previous = std::mem::replace(&mut self.sources[m], source);
        if Arc::ptr_eq(&previous.station, self.station(m)) {
            self.load_calendar(m);
        } else {
            self.load(m, Some(&previous));
        }
    }

    /// Loads a machine whose schedule was last loaded from `previous`, if at all.
    fn load(&mut self, m: usize, previous: Option<&Source>) {
        self.set_calendar(m);

        let source = &self.sources[m];
        let family = source.initial_family().and_then(|family| self.registry.families.get(family));
        self.shop.machines[m].initial_family = family.copied();

        let line = self.line(self.lines.on(m), previous.map_or(&[][..], Source::to_come), source.to_come());
        self.lines.set(&self.shop, m, line);
    }

    /// Loads a machine whose schedule has not changed.
    fn load_calendar(&mut self, m: usize) {
        if self.set_calendar(m) {
            // The lines index their gaps by open time.
            let line = self.lines.on(m).to_vec();
            self.lines.set(&self.shop, m, line);
        }
    }

    /// A machine's upcoming work. Most of a long schedule is unchanged, so it reuses `loaded`, which was built from `previous`.
    fn line(
        &self,
        loaded: &[solver::Occupation],
        previous: &[Occupation],
        to_come: &[Occupation],
    ) -> Vec<solver::Occupation> {
        let same = |(a, b): &(&Occupation, &Occupation)| a == b;
        let head = previous.iter().zip(to_come).take_while(same).count();
        let tail = previous[head..].iter().rev().zip(to_come[head..].iter().rev()).take_while(same).count();
        let changed = to_come[head..to_come.len() - tail].iter().map(|o| self.occupation(o));
        let kept = |range: std::ops::Range<usize>| loaded[range].iter().copied();
        kept(0..head).chain(changed).chain(kept(loaded.len() - tail..loaded.len())).collect()
    }

    fn occupation(&self, o: &Occupation) -> solver::Occupation {
        solver::Occupation {
            start: self.tick(o.start),
            end: self.tick(o.end),
            setup: o.changeover_s / TICK_S,
            work: o.work_s / TICK_S,
            family: self.registry.families.get(&*o.family).copied().unwrap_or(0) as u32,
            splittable: o.splittable,
            pieces: o.pieces.map(|pieces| in_ticks(&pieces, o.work_s)),
            ..solver::Occupation::default()
        }
    }

    /// The tick at or before `second`.
    pub(crate) fn tick(&self, second: i64) -> solver::Tick {
        (floor_tick(second) - self.epoch) / TICK_S
    }

    /// How long before the first tick `due` was, ticks.
    pub(crate) fn overdue(&self, due: i64) -> solver::Tick {
        (-self.tick(due)).max(0)
    }

    /// The second at which `tick` begins.
    pub(crate) fn second(&self, tick: solver::Tick) -> i64 {
        self.epoch + tick * TICK_S
    }

    /// Tests by its index whether a machine takes the material of `order`, as `Machine::takes_material` does.
    fn takes_material<'a>(&'a self, order: &Order) -> impl Fn(&usize) -> bool + use<'a> {
        let by_id = order.material_ids.iter().filter_map(|id| self.registry.working_ids.get(id));
        let lists: Vec<&Vec<usize>> = by_id.chain(self.registry.working.get(&order.material)).collect();
        move |m| lists.iter().any(|machines| machines.binary_search(m).is_ok())
    }

    /// The machine at `index`.
    pub fn machine(&self, index: usize) -> &MachineId {
        self.station(index).id()
    }

    /// The machine at `index`, and the occupations that its line in [`Pool::lines`] was made from.
    pub(crate) fn to_come(&self, index: usize) -> (&Station, &[Occupation]) {
        let station = self.station(index);
        (station, &station.line[station.line.len() - self.lines.on(index).len()..])
    }

    /// By machine: the bid price of a tick.
    pub(crate) fn bid_prices(&self, state: View<'_>) -> Vec<solver::Fen> {
        let mut by_machine = vec![0; self.sources.len()];

        for price in state.bid_prices().into_iter().flat_map(|latest| &latest.prices) {
            if let Some(m) = self.index(&price.machine) {
                by_machine[m] = price.fen_per_hour * TICK_S / 3600;
            }
        }
        by_machine
    }

    /// The index of a machine.
    pub(crate) fn index(&self, id: &MachineId) -> Option<usize> {
        self.registry.index.get(id).copied()
    }

    /// The index of a plant.
    pub(crate) fn plant(&self, id: &PlantId) -> Option<usize> {
        self.registry.plants.get(id).copied()
    }

    /// The last tick at which any machine is open.
    pub fn horizon(&self) -> solver::Tick {
        let last = |m: &solver::Machine| m.calendar.windows().last().map_or(0, |w| w.1);
        self.shop.machines.iter().map(last).max().unwrap_or(0)
    }

    /// Machine and start of each operation of a placement.
    pub fn seats(&self, placement: &solver::Placement) -> Vec<(MachineId, i64)> {
        let seat = |s: &solver::Step| (self.machine(s.machine).clone(), self.second(s.start));
        placement.steps.iter().map(seat).collect()
    }

    /// The moves of a lot's operations from index `from` on to a placement.
    pub(crate) fn moves(&self, booking: BookingId, from: usize, placement: &solver::Placement) -> Vec<Move> {
        let assignments = (from as u32..).zip(self.seats(placement));
        assignments.map(|(operation, (machine, start))| Move { booking, operation, machine, start }).collect()
    }
}

/// Pieces as the solver counts them, given the work that they are part of.
fn in_ticks(pieces: &Pieces, work_s: i64) -> solver::Pieces {
    let per_s = i64::from(pieces.speed_permille);
    let slack =
        (work_s - i64::from(pieces.lead_s)) * per_s - i64::from(pieces.count) * i64::from(pieces.run_ms);
    solver::Pieces {
        count: pieces.count,
        each: pieces.run_ms,
        per_tick: (TICK_S * per_s) as u32,
        slack: slack as u32,
    }
}
