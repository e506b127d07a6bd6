//! The times of a step that needs tools, or whose cycles do not pause. It works in spells, and may stand still during a shift.

use super::hours::Hours;
use super::plan::{Plan, Task};
use super::timing::Timing;
use super::tools::Usage;
use crate::base::window::{Window, Windows};

/// What a step needs to work.
pub(super) struct Demands<'p> {
    /// The times that must all be open during its setup.
    for_setup: Vec<&'p Windows>,
    /// The same for its run. The machine's is first.
    for_run: Vec<&'p Windows>,
    tools: Vec<HeldTool>,
    /// It also needs a tool of which the plant has none, so it cannot start.
    lacks_tool: bool,
}

struct HeldTool {
    index: usize,
    units: u32,
    is_setup_only: bool,
}

/// When a step works.
pub(super) struct Spells {
    windows: Vec<Window>,
    setup_end: i64,
    end: i64,
}

impl Spells {
    fn starting(at: i64) -> Spells {
        Spells { windows: Vec::new(), setup_end: at, end: at }
    }

    pub(super) fn place(&self) -> Window {
        Window::new(self.windows.first().map_or(self.end, |first| first.start), self.end)
    }

    fn push(&mut self, start: i64, work_s: i64) {
        self.end = start + work_s;
        self.windows.push(Window::new(start, self.end));
    }

    /// Adds work that pauses only between multiples of `unit_s`. None if it does not end within the horizon.
    fn work(&mut self, open: &[&Windows], mut left_s: i64, unit_s: i64) -> Option<()> {
        let mut at = self.end;

        while left_s > 0 {
            let window = common_window(open, at)?;
            let work_s = left_s.min(window.length() / unit_s * unit_s);
            if work_s > 0 {
                self.push(window.start, work_s);
            }
            left_s -= work_s;
            at = window.end;
        }
        Some(())
    }
}

/// The first period from `at` on in which all times are open.
fn common_window(open: &[&Windows], mut at: i64) -> Option<Window> {
    loop {
        let mut until = i64::MAX;
        for windows in open {
            let next = windows.ending_after(at).first()?;
            at = at.max(next.start);
            until = until.min(next.end);
        }

        if at < until {
            return Some(Window::new(at, until));
        }
    }
}

impl Demands<'_> {
    /// A waiting task's earliest spells from `at` on, whatever other work there is.
    pub(super) fn spells(&self, task: &Task, at: i64) -> Option<Spells> {
        if self.lacks_tool {
            return None;
        }
        self.continue_with(Spells::starting(at), task, task.work_s())
    }

    /// The spells that a running task has left. A cycle that has begun runs on past the shift's end, unless it `is_stopped`.
    pub(super) fn rest(&self, task: &Task, is_stopped: bool) -> Option<Spells> {
        let unit_s = task.cycle_s.max(1);
        let cycles_s = task.run_s / unit_s * unit_s;
        let begun_s = if is_stopped || task.left_s > cycles_s {
            0
        } else if task.left_at == task.start && task.left_s == cycles_s {
            task.cycle_s
        } else {
            task.left_s % unit_s
        };

        let mut spells = Spells::starting(task.left_at);
        if begun_s > 0 {
            spells.push(task.left_at, begun_s);
        }
        self.continue_with(spells, task, task.left_s - begun_s)
    }

    fn continue_with(&self, mut spells: Spells, task: &Task, left_s: i64) -> Option<Spells> {
        let setup_s = (left_s - task.run_s).clamp(0, task.first_setup_s());
        if setup_s > 0 {
            spells.work(&self.for_setup, setup_s, 1)?;
            spells.setup_end = spells.end;
        }

        let unit_s = task.cycle_s.max(1);
        let run_s = left_s - setup_s;
        spells.work(&self.for_run, run_s % unit_s, 1)?;
        spells.work(&self.for_run, run_s - run_s % unit_s, unit_s)?;
        Some(spells)
    }

    /// The first spells from `at` on that avoid pool work and find their tools free.
    pub(super) fn fit(&self, task: &Task, mut at: i64, hours: &Hours, usage: &[Usage]) -> Option<Spells> {
        loop {
            let spells = self.spells(task, at)?;
            let pool_until = hours.obstacle(spells.place()).map(|pool| pool.end);
            let holds = self.holds(spells.place(), spells.setup_end);
            let taken = holds.filter_map(|(tool, during)| usage[tool.index].taken_until(during, tool.units));

            match taken.chain(pool_until).max() {
                Some(until) => at = until,
                None => return Some(spells),
            }
        }
    }

    /// Takes the tools for a task that has this place and these spells.
    pub(super) fn hold(&self, place: Window, spells: Option<&Spells>, usage: &mut [Usage]) {
        let with_setup = spells.filter(|spells| spells.setup_end > spells.place().start);
        let setup_end = with_setup.map_or(place.start, |spells| spells.setup_end);

        self.holds(place, setup_end).for_each(|(tool, during)| usage[tool.index].hold(during));
    }

    fn holds(&self, place: Window, setup_end: i64) -> impl Iterator<Item = (&HeldTool, Window)> {
        self.tools.iter().filter_map(move |tool| {
            let end = if tool.is_setup_only { setup_end } else { place.end };
            (place.start < end).then_some((tool, Window::new(place.start, end)))
        })
    }
}

impl Timing<'_> {
    /// Whether a task's times depend on more than its machine's working time.
    pub(super) fn has_demands(&self, t: usize) -> bool {
        self.facts.steps[t].has_demands
    }

    /// Whether a task may stand still while its machine works.
    pub(super) fn is_intermittent(&self, t: usize) -> bool {
        if !self.has_demands(t) {
            return false;
        }

        let step = self.step(t);
        let mut tools = step.needs.iter().filter_map(|need| self.tool_index(t, &need.resource));

        step.whole_cycles || tools.any(|index| !self.book.tools[index].shifts.is_empty())
    }

    pub(super) fn tool_index(&self, t: usize, name: &str) -> Option<usize> {
        self.book.find_tool(&self.book.orders[self.positions.locate(t).0].order.plant, name).ok()
    }

    /// What task `t` needs on a machine.
    pub(super) fn demands<'p>(&self, plan: &'p Plan, t: usize, machine: u32) -> Demands<'p> {
        let working = &plan.working[machine as usize].windows;
        let mut demands = Demands {
            for_setup: vec![working],
            for_run: vec![working],
            tools: Vec::new(),
            lacks_tool: false,
        };

        for need in &self.step(t).needs {
            let Some(index) = self.tool_index(t, &need.resource).filter(|it| self.book.tools[*it].units > 0)
            else {
                demands.lacks_tool = true;
                continue;
            };
            let tool = &self.book.tools[index];
            let open = (!tool.shifts.is_empty()).then(|| &plan.tool_time[index].windows);

            demands.for_setup.extend(open);
            demands.for_run.extend(open.filter(|_| !need.is_setup_only));
            demands.tools.push(HeldTool { index, units: tool.units, is_setup_only: need.is_setup_only });
        }
        demands
    }

    /// The hours of a running task that is intermittent: its remaining spells, and then its machine's working time.
    pub(super) fn own_hours(&self, plan: &Plan, t: usize, task: &Task) -> Option<Hours> {
        let machine = task.machine.filter(|_| self.is_intermittent(t))?;
        let demands = self.demands(plan, t, machine);
        let spells = demands.rest(task, self.is_down[machine as usize])?;

        let after = demands.for_run[0].between(spells.end, i64::MAX);
        Some(self.hours[machine as usize].during(&Windows::union(spells.windows.into_iter().chain(after))))
    }
}
