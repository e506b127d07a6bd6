//! Validation of instances. It bounds every magnitude once, so that no arithmetic on a checked instance overflows.

use std::collections::HashSet;
use std::fmt::Display;

use super::instance::{Instance, Job, Machine, Mode, Op, SetupMatrix};
use super::pause::{PER_TICK_MAX, Pieces};
use super::{FEN_MAX, Fen, Malformed, TICK_MAX, Tick};

/// Limit on the number of jobs times the highest possible cost of a job.
const TOTAL_MAX: i128 = 1 << 58;

/// Checks a range. `place` is formatted only on failure, because a large instance has hundreds of thousands of values.
#[inline]
pub(crate) fn within(
    place: impl Display,
    name: &str,
    value: i64,
    least: i64,
    most: i64,
) -> Result<(), Malformed> {
    if (least..=most).contains(&value) {
        return Ok(());
    }
    refuse(place, format_args!("{name} is {value}, expected {least} to {most}"))
}

#[inline]
pub(crate) fn index(place: impl Display, name: &str, value: usize, len: usize) -> Result<(), Malformed> {
    if value < len {
        return Ok(());
    }
    refuse(place, format_args!("{name} {value} does not exist, there are {len}"))
}

/// Builds the error out of line, so that the checks, which run a million times, stay small enough to inline.
#[cold]
fn refuse(place: impl Display, reason: std::fmt::Arguments) -> Result<(), Malformed> {
    Err(Malformed::new(place.to_string(), reason.to_string()))
}

fn check_pieces(place: impl Display, pieces: Pieces, duration: Tick) -> Result<(), Malformed> {
    let Pieces { count, each, per_tick, slack } = pieces;
    within(&place, "count", count.into(), 1, u32::MAX.into())?;
    within(&place, "each", each.into(), 1, u32::MAX.into())?;
    within(&place, "per_tick", per_tick.into(), 1, PER_TICK_MAX.into())?;
    within(&place, "slack", slack.into(), 0, i64::from(per_tick) - 1)?;
    if pieces.head(duration) >= 0 {
        return Ok(());
    }
    let least = (u64::from(count) * u64::from(each) + u64::from(slack)).div_ceil(per_tick.into());
    refuse(
        place,
        format_args!("they need a duration of at least {least} with their slack, but it is {duration}"),
    )
}

/// A machine that appears in two modes, and the index of the second.
pub(crate) fn duplicate_machine(modes: &[Mode]) -> Option<(usize, usize)> {
    // Modes are usually strictly sorted, which rules out duplicates.
    if modes.is_sorted_by(|a, b| a.machine < b.machine) {
        return None;
    }
    let mut machines: Vec<(usize, usize)> =
        modes.iter().enumerate().map(|(i, mode)| (mode.machine, i)).collect();
    machines.sort_unstable();
    machines.windows(2).find(|pair| pair[0].0 == pair[1].0).map(|pair| pair[1])
}

impl Instance {
    /// Checks every index, size and magnitude; [`crate::solve`] refuses what fails here.
    pub fn check(&self) -> Result<(), Malformed> {
        within("tick_seconds", "it", self.tick_seconds, 1, 1 << 20)?;
        within("horizon", "it", self.horizon, 0, TICK_MAX)?;
        self.objective.check()?;
        self.check_transport()?;
        self.check_machines()?;
        self.check_resources()?;
        let mut ids = HashSet::new();
        for (j, job) in self.jobs.iter().enumerate() {
            self.check_job(job).map_err(|e| Malformed::new(format!("jobs[{j}]{}", e.place), e.reason))?;
            if !ids.insert(job.id.as_str()) {
                return Err(Malformed::new(format!("jobs[{j}].id"), format!("\"{}\" is used twice", job.id)));
            }
        }
        if self.max_job_cost() * (self.jobs.len() as i128) >= TOTAL_MAX
            || u32::try_from(self.jobs.len()).is_err()
        {
            return Err(Malformed::new("jobs", "their total cost overflows a 64-bit integer"));
        }
        Ok(())
    }

    /// An upper bound on the cost of any one job, scheduled or rejected, including its successors' changeovers.
    fn max_job_cost(&self) -> i128 {
        let trips = self.shop.transport_cost.iter().chain(&self.shop.transport_carbon);
        let trip = trips.flatten().copied().max().unwrap_or(0);
        let setups: Vec<Tick> = self.shop.setups.iter().map(SetupMatrix::longest).collect();
        self.jobs.iter().map(|job| self.max_cost(job, trip, &setups)).max().unwrap_or(0)
    }

    fn max_cost(&self, job: &Job, trip: Fen, setups: &[Tick]) -> i128 {
        let mut total = job.rejection_cost.unwrap_or(0) as i128;
        total += self.objective.makespan as i128 * self.horizon as i128 + job.late_cost as i128;
        total += job.tardiness_weight as i128 * (self.horizon - job.due).max(0) as i128;
        for op in &job.ops {
            let mode = |mode: &Mode| {
                let machine = &self.shop.machines[mode.machine];
                let setup = setups[machine.setup];
                let rate = machine.setup_cost_per_tick.max(machine.setup_carbon_per_tick);
                mode.cost.max(mode.charge).max(mode.carbon) as i128 + 2 * setup as i128 * rate as i128
            };
            total += trip as i128 + op.modes.iter().map(mode).max().unwrap_or(0);
        }
        total
    }

    fn check_transport(&self) -> Result<(), Malformed> {
        let n = self.shop.plants.len();
        let matrices = [
            ("transport", &self.shop.transport, TICK_MAX),
            ("transport_cost", &self.shop.transport_cost, FEN_MAX),
            ("transport_charge", &self.shop.transport_charge, FEN_MAX),
            ("transport_carbon", &self.shop.transport_carbon, FEN_MAX),
        ];
        for (name, rows, most) in matrices {
            let is_optional = ["transport_charge", "transport_carbon"].contains(&name);
            if is_optional && rows.is_empty() {
                continue;
            }
            if rows.len() != n {
                return Err(Malformed::new(
                    name,
                    format!("it has {} rows, there are {n} plants", rows.len()),
                ));
            }
            for (a, row) in rows.iter().enumerate() {
                let place = format!("{name}[{a}]");
                if row.len() != n {
                    return Err(Malformed::new(place, format!("{} entries for {n} plants", row.len())));
                }
                row.iter().try_for_each(|&x| within(&place, "an entry", x, 0, most))?;
                if name == "transport" {
                    within(&place, "the diagonal", row[a], 0, 0)?;
                }
            }
        }
        Ok(())
    }

    fn check_machines(&self) -> Result<(), Malformed> {
        let mut ids = HashSet::new();
        for (i, m) in self.shop.machines.iter().enumerate() {
            let place = format!("machines[{i}]");
            let before = i.checked_sub(1).map(|before| &self.shop.machines[before]);
            let next_place = before.is_some_and(|before| {
                before.place.is_some()
                    && *m == Machine { place: before.place.map(|p| p + 1), ..before.clone() }
            });
            if !next_place && (!ids.insert(m.id.as_str()) || m.place.is_some_and(|p| p > 0)) {
                return Err(Malformed::new(format!("{place}.id"), format!("\"{}\" is used twice", m.id)));
            }
            index(&place, "plant", m.plant, self.shop.plants.len())?;
            index(&place, "setup matrix", m.setup, self.shop.setups.len())?;
            within(&place, "setup_cost_per_tick", m.setup_cost_per_tick, 0, FEN_MAX)?;
            within(&place, "setup_carbon_per_tick", m.setup_carbon_per_tick, 0, FEN_MAX)?;
            let families = self.shop.setups[m.setup].families();
            if let Some(f) = m.initial_family {
                index(&place, "initial_family", f, families)?;
            }
            if let Some(last) = m.calendar.windows().last() {
                within(format_args!("{place}.open"), "the last window's end", last.1, 0, self.horizon)?;
            }
        }
        Ok(())
    }

    fn check_resources(&self) -> Result<(), Malformed> {
        let mut ids = HashSet::new();
        for (i, resource) in self.shop.resources.iter().enumerate() {
            if !ids.insert(resource.id.as_str()) {
                let reason = format!("\"{}\" is used twice", resource.id);
                return Err(Malformed::new(format!("resources[{i}].id"), reason));
            }
            within(format_args!("resources[{i}]"), "units", resource.units.into(), 1, u32::MAX.into())?;
        }
        if self.shop.needs.first().is_some_and(|first| !first.is_empty()) {
            return Err(Malformed::new("needs[0]", "the first set of needs is not empty"));
        }
        for (i, needs) in self.shop.needs.iter().enumerate() {
            let mut seen = HashSet::new();
            for need in needs {
                index(format_args!("needs[{i}]"), "resource", need.resource, self.shop.resources.len())?;
                if !seen.insert(need.resource) {
                    let reason = format!("resource {} is needed twice", need.resource);
                    return Err(Malformed::new(format!("needs[{i}]"), reason));
                }
            }
        }
        Ok(())
    }

    fn check_job(&self, job: &Job) -> Result<(), Malformed> {
        within(".release", "it", job.release, 0, TICK_MAX)?;
        within(".due", "it", job.due, -TICK_MAX, TICK_MAX)?;
        within(".deadline", "it", job.deadline.unwrap_or(0), -TICK_MAX, TICK_MAX)?;
        within(".tardiness_weight", "it", job.tardiness_weight, 0, FEN_MAX)?;
        within(".late_cost", "it", job.late_cost, 0, FEN_MAX)?;
        within(".rejection_cost", "it", job.rejection_cost.unwrap_or(0), 0, FEN_MAX)?;
        within(".budget", "it", job.budget.unwrap_or(0), 0, FEN_MAX)?;
        if let Some(origin) = job.origin {
            index(".origin", "plant", origin, self.shop.plants.len())?;
        }
        if job.ops.is_empty() {
            return Err(Malformed::new(".ops", "the job has no operation"));
        }
        if job.ops.len() > usize::from(u16::MAX) {
            return Err(Malformed::new(".ops", "more than 65,535 operations"));
        }
        for (k, op) in job.ops.iter().enumerate() {
            self.check_op(op).map_err(|e| Malformed::new(format!(".ops[{k}]{}", e.place), e.reason))?;
        }
        Ok(())
    }

    fn check_op(&self, op: &Op) -> Result<(), Malformed> {
        if op.modes.is_empty() {
            return Err(Malformed::new(".modes", "it has no eligible machine"));
        }
        for (i, mode) in op.modes.iter().enumerate() {
            let place = format_args!(".modes[{i}]");
            index(place, "machine", mode.machine, self.shop.machines.len())?;
            let families = self.shop.setups[self.shop.machines[mode.machine].setup].families();
            index(format_args!("{place}: family on its machine"), "family", op.family, families)?;
            within(place, "duration", mode.duration, 0, TICK_MAX)?;
            within(place, "cost", mode.cost, 0, FEN_MAX)?;
            within(place, "charge", mode.charge, 0, FEN_MAX)?;
            within(place, "carbon", mode.carbon, 0, FEN_MAX)?;
            within(place, "earliest", mode.earliest, 0, TICK_MAX)?;
            if let Some(pieces) = mode.pieces {
                check_pieces(format_args!("{place}.pieces"), pieces, mode.duration)?;
            }
        }
        within(".wait", "it", op.wait, 0, TICK_MAX)?;
        if let Some((machine, i)) = duplicate_machine(&op.modes) {
            return Err(Malformed::new(format!(".modes[{i}]"), format!("machine {machine} has two modes")));
        }
        self.check_places(op)?;
        index(".needs", "set of needs", op.needs, self.shop.needs.len().max(1))?;
        if let Some(fixed) = op.fixed {
            within(".fixed", "start", fixed.start, 0, TICK_MAX)?;
            if op.mode_on(fixed.machine).is_none() {
                let reason = format!("it is fixed on machine {}, where it has no mode", fixed.machine);
                return Err(Malformed::new(".fixed", reason));
            }
        }
        Ok(())
    }

    /// Checks that an operation has the same mode on every place of a machine.
    fn check_places(&self, op: &Op) -> Result<(), Malformed> {
        let machines = &self.shop.machines;
        for (i, mode) in op.modes.iter().enumerate() {
            let Some(place) = machines[mode.machine].place else { continue };
            let next = machines.get(mode.machine + 1).filter(|m| m.place == Some(place + 1));
            let first = mode.machine - place as usize;
            let others = [(place > 0).then_some(first), next.map(|_| mode.machine + 1)];
            for other in others.into_iter().flatten() {
                if op.mode_on(other) != Some(&Mode { machine: other, ..mode.clone() }) {
                    let reason =
                        format!("the places of \"{}\" have different modes for it", machines[other].id);
                    return Err(Malformed::new(format!(".modes[{i}]"), reason));
                }
            }
        }
        Ok(())
    }

    /// Refuses a promised job's operation that fits no window of any of its machines, even without setup. Only the file
    /// readers call this, because a live plan may contain such an operation after a breakdown.
    pub(crate) fn check_fits(&self) -> Result<(), Malformed> {
        for (j, job) in self.jobs.iter().enumerate().filter(|(_, job)| job.rejection_cost.is_none()) {
            for (k, op) in job.ops.iter().enumerate() {
                let fits = |mode: &Mode| {
                    let calendar = &self.shop.machines[mode.machine].calendar;
                    calendar.earliest(0, mode.duration, op.pause(mode), TICK_MAX).is_some()
                };
                if !op.modes.iter().any(fits) {
                    let place = format!("jobs[{j}].ops[{k}]");
                    let reason = "it fits no open window of any of its machines, and the job is promised; \
                                  extend a window or give the job a rejection_cost";
                    return Err(Malformed::new(place, reason));
                }
            }
        }
        Ok(())
    }
}
