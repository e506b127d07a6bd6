//! The instance: plants, machines, resources and jobs.
//!
//! The types mirror the exchange format. All numbers are integers, and [`Instance::check`] bounds
//! their magnitudes once, so that no arithmetic on a checked instance can overflow.

use std::sync::{Arc, OnceLock};

use super::calendar::Calendar;
use super::objective::Objective;
use super::pause::{Pause, Pieces};
use super::{Fen, TICK_MAX, Tick};

/// Setup times between families on a machine.
#[derive(Clone, Debug)]
pub struct SetupMatrix {
    families: usize,
    ticks: Arc<[Tick]>,
    /// By family: the longest changeover into it, and the shortest from another family.
    longest_into: Vec<Tick>,
    shortest_into: Vec<Tick>,
    /// By family: a lower bound on the setup time that inserting it adds to a machine. Negative if the matrix violates the
    /// triangle inequality, so that an insertion can save setup time. It takes up to cubic time, and list
    /// scheduling never asks for it.
    least_increment: OnceLock<Vec<Tick>>,
}

impl PartialEq for SetupMatrix {
    fn eq(&self, other: &SetupMatrix) -> bool {
        self.ticks == other.ticks
    }
}

impl Eq for SetupMatrix {}

impl SetupMatrix {
    /// Builds a square matrix; the error says which row is wrong.
    pub fn new(rows: &[Vec<Tick>]) -> Result<SetupMatrix, String> {
        let families = rows.len();
        let mut ticks = Vec::with_capacity(families * families);
        for (f, row) in rows.iter().enumerate() {
            if row.len() != families {
                return Err(format!("row {f} has {} entries, there are {families} families", row.len()));
            }
            if let Some(g) = row.iter().position(|t| !(0..=TICK_MAX).contains(t)) {
                return Err(format!("entry [{f}][{g}] is {}, expected 0 to {TICK_MAX}", row[g]));
            }
            ticks.extend_from_slice(row);
        }
        Ok(SetupMatrix::of_ticks(families, ticks))
    }

    fn of_ticks(families: usize, ticks: Vec<Tick>) -> SetupMatrix {
        let mut longest_into = vec![0; families];
        let mut shortest_into = vec![TICK_MAX; families];
        for (before, row) in ticks.chunks(families.max(1)).enumerate() {
            for (after, &entry) in row.iter().enumerate() {
                longest_into[after] = longest_into[after].max(entry);
                if before != after {
                    shortest_into[after] = shortest_into[after].min(entry);
                }
            }
        }

        SetupMatrix {
            families,
            ticks: ticks.into(),
            longest_into,
            shortest_into,
            least_increment: OnceLock::new(),
        }
    }

    /// A matrix in which every changeover is free.
    pub(crate) fn free(families: usize) -> SetupMatrix {
        SetupMatrix::sequence_independent(vec![0; families])
    }

    /// A sequence-independent matrix: a changeover depends only on the next family.
    pub(crate) fn sequence_independent(row: Vec<Tick>) -> SetupMatrix {
        let matrix = SetupMatrix::of_ticks(row.len(), row.repeat(row.len()));
        SetupMatrix { least_increment: row.into(), ..matrix }
    }

    /// Whether a changeover depends on the previous family.
    pub(crate) fn is_sequence_dependent(&self) -> bool {
        self.ticks.chunks(self.families.max(1)).any(|row| row != &self.ticks[..self.families])
    }

    /// O(families²) where most changeovers from a family take equally long, else up to O(families³).
    fn least_increments(&self) -> Vec<Tick> {
        let rows: Vec<&[Tick]> = self.ticks.chunks(self.families.max(1)).collect();
        let longest: Vec<Tick> = rows.iter().map(|row| row.iter().copied().max().unwrap_or(0)).collect();
        let of_family = |x: usize| {
            let others = rows[x].iter().enumerate().filter(|&(g, _)| g != x);
            let shortest = others.map(|(_, &ticks)| ticks).min().unwrap_or(0);
            // A free first setup (no initial family) can only make an insertion more expensive.
            let mut least = 0;
            for (f, row) in rows.iter().enumerate() {
                // Inserting `x` between `f` and any successor saves at most this much.
                if f != x && row[x] + shortest - longest[f] < least {
                    let around = rows[x].iter().zip(*row).map(|(onwards, direct)| row[x] + onwards - direct);
                    least = around.fold(least, Tick::min);
                }
            }
            least
        };
        (0..self.families).map(of_family).collect()
    }

    /// Number of families.
    pub fn families(&self) -> usize {
        self.families
    }

    /// Ticks to change from `before` to `after`; 0 if there is no previous family.
    pub fn ticks(&self, before: Option<usize>, after: usize) -> Tick {
        before.map_or(0, |f| self.ticks[f * self.families + after])
    }

    /// The longest changeover into a family.
    pub(crate) fn longest_into(&self, family: usize) -> Tick {
        self.longest_into[family]
    }

    /// The shortest changeover into a family from another one; `TICK_MAX` if there is no other.
    pub(crate) fn shortest_into(&self, family: usize) -> Tick {
        self.shortest_into[family]
    }

    /// The longest changeover of all.
    pub(crate) fn longest(&self) -> Tick {
        self.longest_into.iter().copied().max().unwrap_or(0)
    }

    pub(crate) fn least_increment(&self, family: usize) -> Tick {
        self.least_increment.get_or_init(|| self.least_increments())[family]
    }
}

/// A machine with its plant, calendar and setups.
///
/// A machine that holds several parts at once, for example on pallets, has one entry per place, all with the same id. Each
/// place runs one operation at a time and has its own changeovers. The entries differ only in `place`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Machine {
    /// Its name in plans.
    pub id: String,
    /// Which of its places this is, counted from 0; `None` for a machine that does one operation at a time.
    pub place: Option<u32>,
    /// Its class, for display.
    pub class: String,
    /// Index of its plant.
    pub plant: usize,
    /// Its open windows.
    pub calendar: Calendar,
    /// Index of its matrix in [`Shop::setups`].
    pub setup: usize,
    /// Fen for each tick of setup.
    pub setup_cost_per_tick: Fen,
    /// Grams CO2e for each tick of setup.
    pub setup_carbon_per_tick: i64,
    /// The family it is set up for at the start; `None`: the first setup is free.
    pub initial_family: Option<usize>,
}

/// A secondary resource with identical units, which operations need besides their machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Resource {
    /// Its name.
    pub id: String,
    /// Number of units. An operation holds one.
    pub units: u32,
    /// When it is available.
    pub calendar: Calendar,
}

/// For how long an operation holds a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum During {
    /// During its setup only, as with a machine setter.
    Setup,
    /// During its whole occupation, as with a fixture.
    Occupation,
}

/// One unit of a resource that an operation holds.
///
/// A splittable operation pauses while the resource is closed, and keeps its unit. Any other needs it open throughout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Need {
    /// Index of the resource.
    pub resource: usize,
    /// How long the unit is held.
    pub during: During,
}

/// The fixed part of an instance: plants, transport between them, machines and resources.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shop {
    /// Names of the plants; every matrix is in this order.
    pub plants: Vec<String>,
    /// Ticks to bring a part from one plant to another.
    pub transport: Vec<Vec<Tick>>,
    /// Fen for that trip.
    pub transport_cost: Vec<Vec<Fen>>,
    /// Grams CO2e for that trip; 0 if the matrix is empty.
    pub transport_carbon: Vec<Vec<i64>>,
    /// Fen charged to a budget for that trip; its cost if the matrix is empty.
    pub transport_charge: Vec<Vec<Fen>>,
    /// Setup matrices, indexed by [`Machine::setup`].
    pub setups: Vec<SetupMatrix>,
    /// The machines.
    pub machines: Vec<Machine>,
    /// The secondary resources.
    pub resources: Vec<Resource>,
    /// Sets of needs, indexed by [`Op::needs`]. The first set, if there is one, is empty.
    pub needs: Vec<Vec<Need>>,
}

impl Shop {
    /// Setup ticks on `machine` from the family before (its initial one where `before` is `None`).
    pub fn setup_ticks(&self, machine: usize, before: Option<usize>, family: usize) -> Tick {
        let m = &self.machines[machine];
        self.setups[m.setup].ticks(before.or(m.initial_family), family)
    }

    /// Whether two families need no changeover between them on `machine`, and the same ones to and from all others.
    pub(crate) fn interchangeable(&self, machine: usize, f: usize, g: usize) -> bool {
        let matrix = &self.setups[self.machines[machine].setup];
        let ticks = |from, to| matrix.ticks(Some(from), to);
        ticks(f, g) == 0
            && (0..matrix.families()).all(|h| ticks(f, h) == ticks(g, h) && ticks(h, f) == ticks(h, g))
    }

    /// Whether any changeover takes time.
    pub(crate) fn has_changeovers(&self) -> bool {
        self.setups.iter().any(|matrix| matrix.longest() > 0)
    }

    /// The longest changeover into `family` on `machine`.
    pub(crate) fn longest_setup(&self, machine: usize, family: usize) -> Tick {
        self.setups[self.machines[machine].setup].longest_into(family)
    }

    /// The resources of a set of needs that are held for this long.
    pub(crate) fn held_during(&self, set: usize, during: During) -> impl Iterator<Item = usize> {
        self.needs_of(set).iter().filter(move |need| need.during == during).map(|need| need.resource)
    }

    /// A set of needs.
    pub fn needs_of(&self, set: usize) -> &[Need] {
        self.needs.get(set).map_or(&[], Vec::as_slice)
    }

    /// The index of a set of needs. A new set is added.
    pub fn need_set(&mut self, mut needs: Vec<Need>) -> usize {
        needs.sort_unstable();
        if self.needs.is_empty() {
            self.needs.push(Vec::new());
        }
        self.needs.iter().position(|set| *set == needs).unwrap_or_else(|| {
            self.needs.push(needs);
            self.needs.len() - 1
        })
    }

    /// Fen charged to a budget for a trip.
    pub(crate) fn trip_charge(&self, from: usize, to: usize) -> Fen {
        self.transport_charge.get(from).map_or(self.transport_cost[from][to], |row| row[to])
    }

    /// Grams CO2e of a trip.
    pub fn trip_carbon(&self, from: usize, to: usize) -> i64 {
        self.transport_carbon.get(from).map_or(0, |row| row[to])
    }

    /// The shortest changeover into `family` on `machine`, over all predecessors.
    pub(crate) fn least_setup(&self, machine: usize, family: usize) -> Tick {
        let families = self.setups[self.machines[machine].setup].families();
        let before = (0..families).map(Some).chain([None]);
        before.map(|before| self.setup_ticks(machine, before, family)).min().unwrap_or(0)
    }
}

/// An eligible machine for an operation, with the duration and cost there.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mode {
    /// Index of the machine.
    pub machine: usize,
    /// Open ticks of work, without setup. May be 0.
    pub duration: Tick,
    /// What it adds to the plan's cost.
    pub cost: Fen,
    /// Fen charged to the job's budget.
    pub charge: Fen,
    /// Grams CO2e.
    pub carbon: i64,
    /// It may not start before this tick.
    pub earliest: Tick,
    /// If the operation is splittable: the pieces that its work ends in, which may not be interrupted.
    pub pieces: Option<Pieces>,
}

/// The machine and start of a frozen operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fixed {
    /// Index of the machine.
    pub machine: usize,
    /// Its start.
    pub start: Tick,
}

/// One operation of a job's route.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Op {
    /// Its setup family.
    pub family: usize,
    /// Whether it may pause while its machine, or a resource that it needs, is closed.
    pub splittable: bool,
    /// Its modes, at most one per machine.
    pub modes: Vec<Mode>,
    /// Its machine and start, if it is frozen.
    pub fixed: Option<Fixed>,
    /// Index of its set in [`Shop::needs`].
    pub needs: usize,
    /// Ticks that must pass after its end before the part leaves for the next operation. No effect on a job's last one.
    pub wait: Tick,
}

impl Op {
    /// Where it may pause in one of its modes.
    #[inline]
    pub fn pause(&self, mode: &Mode) -> Pause {
        Pause::new(self.splittable, mode.pieces)
    }

    /// Whether it has a mode of zero duration.
    pub(crate) fn may_take_no_time(&self) -> bool {
        self.modes.iter().any(|mode| mode.duration == 0)
    }

    /// The duration of its fastest mode.
    pub(crate) fn least_duration(&self) -> Tick {
        self.modes.iter().map(|mode| mode.duration).min().unwrap_or(0)
    }

    /// The mode on `machine`, if there is one.
    pub fn mode_on(&self, machine: usize) -> Option<&Mode> {
        self.modes.iter().find(|mode| mode.machine == machine)
    }
}

/// A job: operations in sequence, which are all scheduled or all rejected.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Job {
    /// Its name in plans.
    pub id: String,
    /// No operation begins before this tick.
    pub release: Tick,
    /// Lateness counts from here. Negative for a job that is already overdue.
    pub due: Tick,
    /// It must end by this tick, if it is scheduled.
    pub deadline: Option<Tick>,
    /// Fen for each tick late.
    pub tardiness_weight: Fen,
    /// Fen for being late at all.
    pub late_cost: Fen,
    /// Fen for rejecting it; `None` if it is promised and must be scheduled.
    pub rejection_cost: Option<Fen>,
    /// Whether the job is in every plan but may disappear once a plan is committed, like the changeover of cancelled work.
    /// Bounds therefore ignore its cost. The file format has no such field.
    pub may_go: bool,
    /// Limit on the sum of its modes' and trips' charges.
    pub budget: Option<Fen>,
    /// The plant where the part lies at release.
    pub origin: Option<usize>,
    /// Its operations in sequence.
    pub ops: Vec<Op>,
}

/// Cap on a job's tardiness cost, for ends beyond the horizon. It exceeds any plan's cost, and several can be summed without
/// overflow.
const TARDINESS_MAX: Fen = 1 << 60;

impl Job {
    /// Whether the job is promised or has a frozen operation, so that it must be scheduled.
    pub(crate) fn is_mandatory(&self) -> bool {
        self.rejection_cost.is_none() || self.ops.iter().any(|op| op.fixed.is_some())
    }

    /// The cost of the job's cheapest modes, a lower bound on its cost when scheduled.
    pub(crate) fn least_cost(&self) -> Fen {
        self.ops.iter().map(|op| op.modes.iter().map(|mode| mode.cost).min().unwrap_or(0)).sum()
    }

    /// The rejection cost that a lower bound must assume; `None` if the job must be scheduled.
    pub(crate) fn relaxed_rejection_cost(&self) -> Option<Fen> {
        if self.may_go { Some(0) } else { self.rejection_cost }
    }

    /// Whether ending after its due date costs anything.
    pub(crate) fn can_be_late(&self) -> bool {
        self.tardiness_weight + self.late_cost > 0
    }

    /// The tardiness cost of ending at `end`.
    pub fn tardiness(&self, end: Tick) -> Fen {
        let late = end - self.due;
        let cost = || self.tardiness_weight.saturating_mul(late).saturating_add(self.late_cost);
        if late > 0 { cost().min(TARDINESS_MAX) } else { 0 }
    }
}

/// A scheduling problem: a shop, its jobs, a horizon and an objective.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Instance {
    /// Its name.
    pub name: String,
    /// Length of a tick in seconds.
    pub tick_seconds: i64,
    /// The latest end of any operation.
    pub horizon: Tick,
    /// What is minimised.
    pub objective: Objective,
    /// The plants, machines and resources.
    pub shop: Shop,
    /// The jobs.
    pub jobs: Vec<Job>,
}

impl Instance {
    /// The tick by which a scheduled job must end.
    pub(crate) fn latest_end(&self, job: &Job) -> Tick {
        job.deadline.map_or(self.horizon, |deadline| deadline.min(self.horizon))
    }

    /// The operations of all jobs.
    pub(crate) fn ops(&self) -> impl Iterator<Item = &Op> {
        self.jobs.iter().flat_map(|job| &job.ops)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::Random;

    #[test]
    fn the_least_increment_is_that_of_all_neighbours() {
        let mut savings = 0;
        for seed in 0..300 {
            let (r, n) = (&mut Random::new(seed), 1 + seed as usize % 9);
            let usual = 1 + r.below(30) as Tick;
            let mut entry = || if r.chance(0.6) { usual } else { r.below(40) as Tick };
            let rows: Vec<Vec<Tick>> = (0..n).map(|_| (0..n).map(|_| entry()).collect()).collect();
            let matrix = SetupMatrix::new(&rows).unwrap();
            for x in 0..n {
                let pairs = (0..n).flat_map(|f| (0..n).map(move |g| (f, g)));
                let least = pairs.map(|(f, g)| rows[f][x] + rows[x][g] - rows[f][g]).fold(0, Tick::min);
                assert_eq!(matrix.least_increment(x), least, "seed {seed}, family {x} of {rows:?}");
                savings += usize::from(least < 0);
            }
        }
        assert!(savings > 100, "{savings}");
    }
}
