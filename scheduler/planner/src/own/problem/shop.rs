//! Machines and tools as the solver's shop.

use super::{Builder, HORIZON, Row};
use millpool_alliance::own::{HORIZON_S, OrderView, OwnPlan, Stage, ToolRequirement};
use millpool_alliance::window::{ceil_tick, floor_tick};
use millpool_alliance::{TICK_S, Window, Windows};
use millpool_solver::{self as solver, Calendar, During, Tick};
use std::collections::BTreeMap;

/// A step's needs, each with its tool's index in the book.
fn tools<'a>(
    own: &'a OwnPlan<'_>,
    of: OrderView<'a>,
    k: usize,
) -> impl Iterator<Item = (usize, &'a ToolRequirement)> {
    let needs = of.order.steps[k].needs.iter();
    needs.filter_map(move |need| Some((own.book.find_tool(&of.order.plant, &need.resource).ok()?, need)))
}

/// By tool: the running tasks that hold it, by their ends, the latest first.
pub(super) fn holders(own: &OwnPlan<'_>) -> BTreeMap<usize, Vec<usize>> {
    let mut holders: BTreeMap<usize, Vec<usize>> = BTreeMap::new();

    for (t, _) in (0..).zip(&own.plan.tasks).filter(|(_, task)| task.stage == Stage::Running) {
        let (of, k) = own.step_of(t);
        for (tool, _) in tools(own, of, k).filter(|(_, need)| !need.is_setup_only) {
            holders.entry(tool).or_default().push(t as usize);
        }
    }

    holders.values_mut().for_each(|tasks| tasks.sort_by_key(|t| -own.plan.tasks[*t].end));
    holders
}

impl Builder<'_> {
    /// When running steps leave a unit of each of a step's tools.
    pub(super) fn tools_free_at(&self, of: OrderView<'_>, k: usize) -> i64 {
        let free_at = |tool: usize| {
            let last_unit = self.own.book.tools[tool].units.checked_sub(1)?;
            self.holders.get(&tool)?.get(last_unit as usize).map(|t| self.own.plan.tasks[*t].end)
        };
        tools(self.own, of, k).filter_map(|(tool, _)| free_at(tool)).max().unwrap_or(0)
    }

    pub(super) fn need_set(&mut self, of: OrderView<'_>, k: usize) -> usize {
        let mut needs = Vec::new();
        for (tool, need) in tools(self.own, of, k) {
            let next = self.resources.len();
            let during = if need.is_setup_only { During::Setup } else { During::Occupation };
            needs.push(solver::Need { resource: *self.resources.entry(tool).or_insert(next), during });
        }

        if needs.is_empty() { 0 } else { self.model.problem.instance.shop.need_set(needs) }
    }

    pub(super) fn add_shop(&mut self) {
        self.model.problem.instance.horizon = self.horizon();
        let machines = self.machines();

        let mut resources = vec![solver::Resource::default(); self.resources.len()];
        for (&tool, &resource) in &self.resources {
            resources[resource] = self.resource(tool);
        }

        let shop = &mut self.model.problem.instance.shop;
        *shop = solver::Shop {
            plants: vec![self.own.book.member.to_string()],
            transport: vec![vec![0]],
            transport_cost: vec![vec![0]],
            setups: vec![self.families.matrix()],
            machines,
            resources,
            ..std::mem::take(shop)
        };
    }

    /// All work fits after the plan's horizon, one step after another.
    fn horizon(&self) -> Tick {
        let problem = &self.model.problem;
        let ops = problem.instance.jobs.iter().flat_map(|job| &job.ops);
        let work: Tick =
            ops.map(|op| op.wait + op.modes.iter().map(|mode| mode.duration).max().unwrap_or(0)).sum();
        let setups: Tick =
            self.own.plan.tasks.iter().filter(|task| task.is_open()).map(|task| task.setup_s / TICK_S).sum();

        let mut lags = vec![0; problem.instance.jobs.len()];
        problem.links.iter().for_each(|link| lags[link.to.0] = link.lag.max(lags[link.to.0]));
        HORIZON + 2 + work + setups + lags.iter().sum::<Tick>()
    }

    fn machines(&self) -> Vec<solver::Machine> {
        let own = self.own;
        let pool_time = |m| own.station(m).iter().flat_map(|it| &it.line).map(|work| work.window()).collect();
        let mut taken: Vec<Vec<Window>> = (0..own.book.machines.len() as u32).map(pool_time).collect();
        for task in own.plan.tasks.iter().filter(|task| task.stage == Stage::Running) {
            task.machine.into_iter().for_each(|m| taken[m as usize].extend(task.window()));
        }

        let calendar = |m: u32, pins: &[Window]| {
            self.calendar(&own.plan.working[m as usize].windows, &[&taken[m as usize][..], pins].concat())
        };
        let setup_cost_per_tick = self.families.can_save_setups().into();

        let mut machines = Vec::new();
        for (index, row) in self.rows.iter().enumerate() {
            let (calendar, family) = match *row {
                Row::Machine(m) => (calendar(m, &self.pins_on(m)), self.mounted(m)),
                Row::Pinned { machine, .. } => (calendar(machine, &[]), 0),
                Row::Closing => (Calendar::always(self.model.problem.instance.horizon), 0),
            };
            machines.push(solver::Machine {
                id: index.to_string(),
                calendar,
                initial_family: Some(family),
                setup_cost_per_tick,
                ..Default::default()
            });
        }
        machines
    }

    fn pins_on(&self, m: u32) -> Vec<Window> {
        let place = |row: &Row| match *row {
            Row::Pinned { machine, place } if machine == m => Some(place),
            _ => None,
        };
        self.rows.iter().filter_map(place).collect()
    }

    /// The family that a machine is set up for: that of its running step, or one that its first step keeps.
    fn mounted(&self, m: u32) -> usize {
        let first = self
            .own
            .first_on(m)
            .filter(|(of, k)| of.route[*k].stage == Stage::Running || of.route[*k].set_up_since.is_some());
        self.families.with_setup(first.and_then(|(of, k)| self.own.setup(of, k)))
    }

    fn resource(&self, index: usize) -> solver::Resource {
        let tool = &self.own.book.tools[index];
        let calendar = match tool.shifts.is_empty() {
            true => Calendar::always(self.model.problem.instance.horizon),
            false => self.calendar(&self.own.plan.tool_time[index].windows, &[]),
        };
        solver::Resource { id: index.to_string(), units: tool.units, calendar }
    }

    fn calendar(&self, working: &Windows, taken: &[Window]) -> Calendar {
        let model = &self.model;
        let until = model.epoch + HORIZON_S;
        let taken =
            Windows::union(taken.iter().map(|it| Window::new(floor_tick(it.start), ceil_tick(it.end))));
        let free = working.without(taken.iter().copied());

        let windows = free.between(model.epoch, until).map(|it| (model.tick(it.start), model.tick(it.end)));
        let teardowns = taken.between(model.epoch, until).map(|it| model.tick(it.start)).collect();
        Calendar::new(windows.chain([(HORIZON + 1, model.problem.instance.horizon)]).collect())
            .and_then(|open| open.with_teardowns(teardowns))
            .expect("the windows are sorted, and avoid the taken time")
    }
}
