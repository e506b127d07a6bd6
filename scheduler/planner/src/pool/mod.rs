//! The solver's model of the alliance: machines with their calendars and schedules, and in `jobs` orders and bookings. Times
//! become ticks of a minute after an epoch, and ids become indices.
//!
//! The solver does not see work that is in progress or past its planned start. Such work closes its machine until it ends, and
//! sets the machine's initial setup family.

mod agreements;
mod calendars;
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
pub(crate) mod remainder;
pub(crate) mod reserve;
mod supplies;

pub(crate) use draft::Draft;
pub use jobs::{Freedom, Kept, booked_ahead_s, takes_work_from};
pub(crate) use jobs::{available_from, new_work_from};

use crate::view::View;
use millpool_alliance::digest::Fold;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::own::Held;
use millpool_alliance::pieces::Pieces;
use millpool_alliance::registry::{Machine, MachineClass};
use millpool_alliance::window::{ceil_tick, floor_tick};
use millpool_alliance::{BookingId, MachineId, Move, Order, PlantId, State, TICK_S, Window, price};
use millpool_solver as solver;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::BuildHasherDefault;
use std::sync::Arc;

/// The index of each setup family. The hasher has no seed, so that every node builds the same pool.
type Families = HashMap<String, usize, BuildHasherDefault<Fold>>;

/// Machines by class and family (None for a family that no machine lists), a cheap first filter. Each comes with its longest
/// changeover into that family, seconds.
type Capable = HashMap<(MachineClass, Option<usize>), Vec<(usize, i64)>, BuildHasherDefault<Fold>>;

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
    stations: Vec<Arc<Station>>,
    /// By machine: its calendar, and what that was built from.
    calendars: Vec<Option<Arc<calendars::Built>>>,
    /// By machine.
    recent: Arc<[calendars::Recent]>,
    /// By machine: its plant's own steps.
    own: Vec<Option<Arc<[Held]>>>,
    /// By machine: the overtime that was bought.
    calls: Vec<Vec<Window>>,
    /// Own steps from this time on count at their latest places.
    cut: i64,
    /// Candidate machines by class and family.
    capable: Arc<Capable>,
    /// By material: the machines that work it, in order.
    working: Arc<BTreeMap<String, Vec<usize>>>,
    /// The same by catalogue id.
    working_ids: Arc<BTreeMap<String, Vec<usize>>>,
    /// By machine: what a kWh emits there, mg CO2e.
    grid: Vec<u32>,
    /// By machine: the power that stands in for missing figures, W.
    assumed_power_w: Vec<u32>,
    index: Arc<BTreeMap<MachineId, usize>>,
    plants: Arc<BTreeMap<PlantId, usize>>,
    families: Arc<Families>,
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
        let stations: Vec<Arc<Station>> = state.stations().values().cloned().collect();
        // Work without a family has the first index, which is also that of any family that no machine has.
        let mut families = Families::from_iter([(String::new(), 0)]);
        for family in stations.iter().flat_map(|s| known_families(s)) {
            let next = families.len();
            families.entry(family.to_owned()).or_insert(next);
        }
        let plants: BTreeMap<PlantId, usize> =
            state.plants().values().enumerate().map(|(i, p)| (p.id.clone(), i)).collect();
        let index = stations.iter().enumerate().map(|(i, s)| (s.id().clone(), i)).collect();
        let shop = shop(state, &stations, &plants, &families);
        let from = floor_tick(from);
        let longest_trip = shop.transport.iter().flatten().copied().max().unwrap_or(0);
        let mut pool = Pool {
            epoch: from - longest_trip * TICK_S,
            from,
            shop,
            lines: solver::Lines::default(),
            capable: capable(&stations, &families).into(),
            working: working(&stations, |machine| &machine.materials).into(),
            working_ids: working(&stations, |machine| &machine.material_ids).into(),
            grid: stations.iter().map(|s| mg_per_kwh(state, s)).collect(),
            assumed_power_w: stations.iter().map(|s| state.policy().assumed_power_w(&s.machine)).collect(),
            calendars: vec![None; stations.len()],
            recent: stations.iter().map(|_| calendars::Recent::default()).collect(),
            own: stations.iter().map(|s| state.own_line(s).cloned()).collect(),
            calls: stations.iter().map(|s| overtime::calls(state, s)).collect(),
            cut: state.own_cut(),
            stations,
            index: Arc::new(index),
            plants: Arc::new(plants),
            families: Arc::new(families),
            revisions: revisions(state),
        };
        pool.lines = solver::Lines::new(&pool.shop);
        for m in 0..pool.stations.len() {
            let station = pool.stations[m].clone();
            pool.load(m, &station);
        }
        pool
    }

    /// Reloads a machine's schedule and windows from `state`. The registry must be unchanged.
    pub fn refresh(&mut self, state: &State, machine: &MachineId) {
        self.reload(View::of(state), machine)
    }

    pub(crate) fn reload(&mut self, state: View<'_>, machine: &MachineId) {
        if let (Some(&m), Some(station)) = (self.index.get(machine), state.stations().get(machine)) {
            self.own[m] = state.own_line(station).cloned();
            self.calls[m] = overtime::calls(state, station);
            self.replace(m, station.clone());
        }
    }

    /// Whether machines, plants and policy themselves are still those of `state`.
    pub fn same_registry(&self, state: &State) -> bool {
        let state = View::of(state);
        self.revisions == revisions(state)
            && self.stations.len() == state.stations().len()
            && self
                .stations
                .iter()
                .zip(state.stations().values())
                .all(|(mine, its)| Arc::ptr_eq(&mine.machine, &its.machine))
    }

    /// Whether every machine is as in `state`.
    pub fn is_of(&self, state: &State) -> bool {
        let stations = View::of(state).stations().values();
        self.same_registry(state)
            && stations.enumerate().all(|(m, station)| self.is_current(View::of(state), m, station))
    }

    /// Reloads every machine that differs from `state`.
    pub fn catch_up(&mut self, state: &State) {
        let state = View::of(state);
        for (m, station) in state.stations().values().enumerate() {
            if !self.is_current(state, m, station) {
                self.own[m] = state.own_line(station).cloned();
                self.calls[m] = overtime::calls(state, station);
                self.replace(m, station.clone());
            }
        }
    }

    /// Replaces a machine's station for a trial; [`Pool::refresh`] undoes it.
    pub fn pretend(&mut self, station: Station) {
        if let Some(&m) = self.index.get(station.id()) {
            self.replace(m, Arc::new(station));
        }
    }

    /// The machine at `m` with its schedule.
    pub(crate) fn station(&self, m: usize) -> &Arc<Station> {
        &self.stations[m]
    }

    /// [`Pool::pretend`] by index.
    pub(crate) fn set_station(&mut self, m: usize, station: Arc<Station>) {
        if !Arc::ptr_eq(&self.stations[m], &station) {
            self.replace(m, station);
        }
    }

    fn replace(&mut self, m: usize, station: Arc<Station>) {
        let previous = std::mem::replace(&mut self.stations[m], station);
        self.load(m, &previous);
    }

    /// Loads a machine whose schedule was last loaded from `previous`, if at all.
    fn load(&mut self, m: usize, previous: &Station) {
        let station = self.stations[m].clone();
        // Work before a started operation is fixed too, even without a report.
        let is_fixed = |o: &Occupation| o.phase != Phase::Planned || o.start < self.from;
        let (started, to_come) =
            station.line.split_at(station.line.iter().rposition(is_fixed).map_or(0, |i| i + 1));
        // Work in progress may end within a minute, but new work starts on a whole one.
        let from = started.iter().map(|o| ceil_tick(o.end)).fold(self.from, i64::max);
        if !self.set_calendar(m, from) && std::ptr::eq(&*station, previous) {
            return;
        }

        let family = started.last().map(|o| o.family).or(station.family);
        self.shop.machines[m].initial_family = family.and_then(|f| self.families.get(&*f)).copied();
        let loaded = self.lines.on(m);
        let line = self.line(loaded, &previous.line[previous.line.len() - loaded.len()..], to_come);
        self.lines.set(&self.shop, m, line);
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
            family: self.families.get(&*o.family).copied().unwrap_or(0) as u32,
            splittable: o.splittable,
            pieces: o.pieces.map(|pieces| in_ticks(&pieces, o.work_s)),
            ..solver::Occupation::default()
        }
    }

    /// The tick at or before `second`.
    pub fn tick(&self, second: i64) -> solver::Tick {
        (floor_tick(second) - self.epoch) / TICK_S
    }

    /// How long before the first tick `due` was, ticks.
    pub fn overdue(&self, due: i64) -> solver::Tick {
        (-self.tick(due)).max(0)
    }

    /// The second at which `tick` begins.
    pub fn second(&self, tick: solver::Tick) -> i64 {
        self.epoch + tick * TICK_S
    }

    /// Tests by its index whether a machine takes the material of `order`, as [`Machine::takes_material`] does.
    fn takes_material<'a>(&'a self, order: &Order) -> impl Fn(&usize) -> bool + use<'a> {
        let by_id = order.material_ids.iter().filter_map(|id| self.working_ids.get(id));
        let lists: Vec<&Vec<usize>> = by_id.chain(self.working.get(&order.material)).collect();
        move |m| lists.iter().any(|machines| machines.binary_search(m).is_ok())
    }

    /// The machine at `index`.
    pub fn machine(&self, index: usize) -> &MachineId {
        self.stations[index].id()
    }

    /// The machine at `index`, and the occupations that its line in [`Pool::lines`] was made from.
    pub fn to_come(&self, index: usize) -> (&Station, &[Occupation]) {
        let station = &self.stations[index];
        (station, &station.line[station.line.len() - self.lines.on(index).len()..])
    }

    /// The index of a machine.
    pub fn index(&self, id: &MachineId) -> Option<usize> {
        self.index.get(id).copied()
    }

    /// The index of a plant.
    pub fn plant(&self, id: &PlantId) -> Option<usize> {
        self.plants.get(id).copied()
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

/// The families that a machine lists, and those of its current setup and schedule, which it may no longer list.
fn known_families(station: &Station) -> impl Iterator<Item = &str> {
    let may = station.machine.setup_families.iter().map(String::as_str);
    may.chain(station.family.as_deref()).chain(station.line.iter().map(|o| &*o.family))
}

/// By class and family: the machines of that class that take the family, in order.
fn capable(stations: &[Arc<Station>], families: &Families) -> Capable {
    let mut all = Capable::default();
    for (m, station) in stations.iter().enumerate() {
        for (family, index) in families.iter().filter(|(family, _)| station.machine.takes_family(family)) {
            let longest_s = station.machine.longest_changeover_s(family);
            all.entry((station.machine.class, Some(*index))).or_default().push((m, longest_s));
        }
        if station.machine.setup_families.is_empty() {
            let longest_s = station.machine.changeover_default_s;
            all.entry((station.machine.class, None)).or_default().push((m, longest_s));
        }
    }
    all
}

/// By material: the machines that work it, in order.
fn working(
    stations: &[Arc<Station>],
    materials: fn(&Machine) -> &BTreeSet<String>,
) -> BTreeMap<String, Vec<usize>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for (m, station) in stations.iter().enumerate() {
        materials(&station.machine)
            .iter()
            .for_each(|material| all.entry(material.clone()).or_default().push(m));
    }
    all
}

/// Emissions per kWh at a station, mg CO2e; 0 without a grid factor, as in a quote.
fn mg_per_kwh(state: View<'_>, station: &Station) -> u32 {
    let plant = state.plants().get(&station.machine.plant);
    let factor = plant.and_then(|plant| state.policy().grid_factor(&plant.grid_region));
    factor.map_or(0, |factor| factor.mg_per_kwh)
}

fn shop(
    state: View<'_>,
    stations: &[Arc<Station>],
    plants: &BTreeMap<PlantId, usize>,
    families: &Families,
) -> solver::Shop {
    let trips: Vec<Vec<price::Trip>> = state
        .plants()
        .values()
        .map(|a| state.plants().values().map(|b| price::trip(&state.policy().transport, a, b)).collect())
        .collect();
    let table = |what: fn(&price::Trip) -> i64| -> Vec<Vec<i64>> {
        trips.iter().map(|row| row.iter().map(what).collect()).collect()
    };
    let mut setups = Vec::new();
    let mut known = BTreeMap::new();
    let machines = stations
        .iter()
        .map(|s| solver::Machine {
            id: s.id().to_string(),
            class: s.machine.class.name().to_owned(),
            plant: plants.get(&s.machine.plant).copied().unwrap_or(0),
            calendar: solver::Calendar::always(0),
            setup: setup_matrix(s, families, &mut setups, &mut known),
            setup_cost_per_tick: s.machine.setup_rate_fen_per_hour / (3600 / TICK_S),
            ..solver::Machine::default()
        })
        .collect();
    solver::Shop {
        plants: plants.keys().map(ToString::to_string).collect(),
        transport: table(|t| t.seconds / TICK_S),
        transport_cost: table(|t| t.fen),
        transport_carbon: table(|t| t.grams),
        setups,
        machines,
        ..solver::Shop::default()
    }
}

/// The index of a machine's setup matrix; equal matrices are shared.
fn setup_matrix(
    station: &Station,
    families: &Families,
    setups: &mut Vec<solver::SetupMatrix>,
    known: &mut BTreeMap<Vec<Vec<i64>>, usize>,
) -> usize {
    let ticks = |f: &String, g: &String| station.machine.changeover_s(Some(f), g) / TICK_S;
    let mut rows = vec![vec![0; families.len()]; families.len()];
    for (f, &i) in families {
        for (g, &j) in families {
            rows[i][j] = ticks(f, g);
        }
    }
    if let Some(&at) = known.get(&rows) {
        return at;
    }
    // Every row has as many entries as there are rows, and none is negative: this cannot fail.
    if let Ok(matrix) = solver::SetupMatrix::new(&rows) {
        setups.push(matrix);
        known.insert(rows, setups.len() - 1);
    }
    setups.len().saturating_sub(1)
}
