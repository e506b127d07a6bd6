//! The part of a pool that follows from the machines, plants and policy. They rarely change, so
//! pools share it.

use super::recent::Recent;
use crate::view::View;
use millpool_alliance::digest::Fold;
use millpool_alliance::family::Family;
use millpool_alliance::line::Station;
use millpool_alliance::registry::{Machine, MachineClass, Plant, Policy};
use millpool_alliance::{MachineId, PlantId, TICK_S, price};
use millpool_solver as solver;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::BuildHasherDefault;
use std::sync::{Arc, Mutex, PoisonError};

/// The index of each setup family. The hasher has no seed, so that every node builds the same pool.
type Families = HashMap<String, usize, BuildHasherDefault<Fold>>;

/// Machines by class and family (None for a family that no machine lists), a cheap first filter. Each comes with its longest
/// changeover into that family, seconds.
type Capable = HashMap<(MachineClass, Option<usize>), Vec<(usize, i64)>, BuildHasherDefault<Fold>>;

/// Most entries of [`KNOWN`].
const KNOWN_MAX: usize = 4;

/// The last registries, the newest last. One is used again only for equal inputs, so it affects no result.
/// The applied and the speculative state have equal rows at different addresses, and so an entry each.
static KNOWN: Mutex<Vec<Arc<Known>>> = Mutex::new(Vec::new());

struct Known {
    inputs: Inputs,
    registry: Arc<Registry>,
}

pub(super) struct Registry {
    pub(super) families: Families,
    /// How many of them the machines list. They come first.
    listed: usize,
    /// The others, in order.
    unlisted: Vec<String>,
    /// Without calendars and initial families.
    pub(super) shop: solver::Shop,
    /// Candidate machines by class and family.
    pub(super) capable: Capable,
    /// By material: the machines that work it, in order.
    pub(super) working: BTreeMap<String, Vec<usize>>,
    /// The same by catalogue id.
    pub(super) working_ids: BTreeMap<String, Vec<usize>>,
    /// By machine: what a kWh emits there, mg CO2e.
    pub(super) grid: Vec<u32>,
    /// By machine: the power that stands in for missing figures, W.
    pub(super) assumed_power_w: Vec<u32>,
    pub(super) index: BTreeMap<MachineId, usize>,
    pub(super) plants: BTreeMap<PlantId, usize>,
    /// The epoch of the last pool, and what it has built for each machine.
    recent: Mutex<Option<(i64, Arc<[Recent]>)>>,
}

/// Everything that a registry depends on, besides its families.
#[derive(PartialEq, Eq)]
struct Inputs {
    policy: Policy,
    plants: Vec<Arc<Plant>>,
    machines: Vec<Arc<Machine>>,
}

impl Inputs {
    fn of(state: View<'_>) -> Inputs {
        Inputs {
            policy: state.policy().clone(),
            plants: state.plants().values().cloned().collect(),
            machines: state.stations().values().map(|station| station.machine.clone()).collect(),
        }
    }

    /// Whether they are the same rows in memory, which is quick to see.
    fn are_shared_with(&self, state: View<'_>) -> bool {
        let machines = state.stations().values().map(|station| Arc::as_ptr(&station.machine));

        self.machines.iter().map(Arc::as_ptr).eq(machines)
            && self.plants.iter().map(Arc::as_ptr).eq(state.plants().values().map(Arc::as_ptr))
            && self.policy == *state.policy()
    }
}

impl Registry {
    /// [`Registry::of`], unless a recent one is the same.
    pub(super) fn shared(state: View<'_>) -> Arc<Registry> {
        let lock = || KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        let known = lock().clone();

        let same =
            known.iter().rfind(|it| it.inputs.are_shared_with(state) && it.registry.has_families_of(state));
        if let Some(same) = same {
            return same.registry.clone();
        }

        let inputs = Inputs::of(state);
        let equal = known.iter().rfind(|it| it.inputs == inputs && it.registry.has_families_of(state));
        let registry = equal.map_or_else(|| Arc::new(Registry::of(state)), |it| it.registry.clone());

        let mut known = lock();
        if known.len() == KNOWN_MAX {
            known.remove(0);
        }
        known.push(Arc::new(Known { inputs, registry: registry.clone() }));
        registry
    }

    pub(super) fn of(state: View<'_>) -> Registry {
        let stations: Vec<Arc<Station>> = state.stations().values().cloned().collect();
        let mut families = listed_families(state);
        let listed = families.len();
        let unlisted = unlisted_families(state, &families, listed);
        families.extend(unlisted.iter().cloned().zip(listed..));
        let plants = state.plants().values().enumerate().map(|(i, p)| (p.id.clone(), i)).collect();

        Registry {
            listed,
            unlisted,
            shop: shop(state, &stations, &plants, &families),
            capable: capable(&stations, &families),
            working: working(&stations, |machine| &machine.materials),
            working_ids: working(&stations, |machine| &machine.material_ids),
            grid: stations.iter().map(|s| mg_per_kwh(state, s)).collect(),
            assumed_power_w: stations.iter().map(|s| state.policy().assumed_power_w(&s.machine)).collect(),
            index: stations.iter().enumerate().map(|(i, s)| (s.id().clone(), i)).collect(),
            plants,
            families,
            recent: Mutex::default(),
        }
    }

    /// For a state with the same inputs.
    fn has_families_of(&self, state: View<'_>) -> bool {
        unlisted_families(state, &self.families, self.listed) == self.unlisted
    }

    /// What other pools with this epoch have built.
    pub(super) fn recent(&self, epoch: i64) -> Arc<[Recent]> {
        let mut recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        let known = recent.take().filter(|(of, _)| *of == epoch);
        let empty = || (epoch, self.shop.machines.iter().map(|_| Recent::default()).collect());

        recent.insert(known.unwrap_or_else(empty)).1.clone()
    }
}

/// Work without a family has the first index, which is also that of any family that no machine has.
fn listed_families(state: View<'_>) -> Families {
    let mut families = Families::from_iter([(String::new(), 0)]);
    for family in state.stations().values().flat_map(|station| &station.machine.setup_families) {
        if !families.contains_key(family) {
            families.insert(family.clone(), families.len());
        }
    }
    families
}

/// The families of current setups and schedules that are not among the first `listed` ones.
fn unlisted_families(state: View<'_>, families: &Families, listed: usize) -> Vec<String> {
    // Schedules repeat a few families, which are quick to compare.
    let mut scheduled: Vec<Family> = Vec::new();
    for work in state.stations().values().flat_map(|station| &station.line) {
        if !scheduled.contains(&work.family) {
            scheduled.push(work.family);
        }
    }

    let current = state.stations().values().filter_map(|station| station.family.as_deref());
    let used = current.chain(scheduled.iter().map(|family| family.as_str()));
    let unlisted: BTreeSet<&str> =
        used.filter(|family| families.get(*family).is_none_or(|index| *index >= listed)).collect();

    unlisted.into_iter().map(str::to_owned).collect()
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
