//! Checks of shared setups, tools, whole cycles and sub-lots.

use crate::base::window::{Window, Windows};
use crate::own::plan::{Stage, Task};
use crate::own::view::{OrderView, OwnPlan};

/// A unit of a tool that is taken or returned. Returns sort first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Handover {
    at: i64,
    taken: i32,
    is_planned: bool,
}

pub(super) fn check(own: &OwnPlan<'_>, found: &mut Vec<String>) {
    let mut handovers = vec![Vec::new(); own.book.tools.len()];

    for of in own.lots() {
        for k in (0..of.route.len()).filter(|k| of.route[*k].is_open() && of.route[*k].start != 0) {
            let step = Step { own, of, k, task: &of.route[k] };
            step.add_handovers(&mut handovers);
            found.extend(step.fault().map(|fault| format!("{} step {k}: {fault}", of.record.id())));
        }
    }

    for (tool, handovers) in own.book.tools.iter().zip(handovers) {
        found.extend(shortage(handovers, tool.units).map(|at| format!("{} is short at {at}", tool.name)));
    }
}

/// The first time at which a planned step finds no unit. The floor may report more running steps than there are units.
fn shortage(mut handovers: Vec<Handover>, units: u32) -> Option<i64> {
    handovers.sort_unstable();
    let mut held = 0;

    for handover in handovers {
        held += handover.taken;
        if handover.is_planned && handover.taken > 0 && held > units as i32 {
            return Some(handover.at);
        }
    }
    None
}

struct Step<'a> {
    own: &'a OwnPlan<'a>,
    of: OrderView<'a>,
    k: usize,
    task: &'a Task,
}

impl Step<'_> {
    fn fault(&self) -> Option<&'static str> {
        let elsewhere: u32 = self.own.runs(self.of, self.k).skip(1).map(|(run, _)| run.order.quantity).sum();
        let is_waiting = self.task.stage == Stage::Waiting;

        if elsewhere != self.task.pieces_elsewhere {
            Some("miscounts its sub-lots")
        } else if is_waiting && self.task.set_up_since.is_some() && !self.starts_after_its_setup() {
            Some("counts on a setup that is not there")
        } else if is_waiting && self.own.has_demands(self.of, self.k) && self.run_s() != Some(self.task.run_s)
        {
            Some("works without a tool, or cuts a cycle")
        } else {
            None
        }
    }

    fn starts_after_its_setup(&self) -> bool {
        let Step { own, task, .. } = *self;
        let here = (0..)
            .zip(&own.plan.tasks)
            .filter(|(_, it)| it.machine == task.machine && !std::ptr::eq(*it, task));
        let earlier = here.filter(|(_, it)| it.stage == Stage::Done || (1..task.start).contains(&it.start));
        let Some((index, ahead)) =
            earlier.max_by_key(|(_, it)| (it.is_open(), it.start, Some(it.end) == task.set_up_since))
        else {
            return false;
        };

        let (other, k) = own.step_of(index);
        let mut pool = task.machine.and_then(|m| own.station(m)).into_iter().flat_map(|it| &it.line);
        own.setup(other, k).is_some_and(|setup| Some(setup) == own.setup(self.of, self.k))
            && !pool.any(|work| ahead.end <= work.start && work.start < work.end && work.end <= task.start)
    }

    /// The time of its place in which its machine and its tools are all there.
    fn open(&self, is_setup: bool) -> Option<Windows> {
        let Step { own, of, task, .. } = *self;
        let mut open =
            Windows::union(own.plan.working[task.machine? as usize].windows.between(task.start, task.end));

        for need in of.order.steps[self.k].needs.iter().filter(|need| is_setup || !need.is_setup_only) {
            let index = own.book.find_tool(&of.order.plant, &need.resource).ok()?;
            if !own.book.tools[index].shifts.is_empty() {
                let absent = open.without(own.plan.tool_time[index].windows.iter().copied());
                open = open.without(absent.iter().copied());
            }
        }
        Some(open)
    }

    fn setup_end(&self) -> Option<i64> {
        match self.task.first_setup_s() {
            0 => Some(self.task.start),
            setup_s => self.open(true)?.finish(self.task.start, setup_s, true),
        }
    }

    /// The run time that fits its place after the setup.
    fn run_s(&self) -> Option<i64> {
        let unit_s = self.task.cycle_s.max(1);
        let mut loose_s = self.task.run_s % unit_s;
        let mut total_s = 0;

        for length_s in
            self.open(false)?.between(self.setup_end()?, self.task.end).map(|it: Window| it.length())
        {
            let head_s = loose_s.min(length_s);
            loose_s -= head_s;
            total_s += length_s - (length_s - head_s) % unit_s;
        }
        Some(total_s)
    }

    fn add_handovers(&self, all: &mut [Vec<Handover>]) {
        let is_planned = self.task.stage == Stage::Waiting;

        for need in &self.of.order.steps[self.k].needs {
            let end = if need.is_setup_only {
                self.setup_end().filter(|_| is_planned)
            } else {
                Some(self.task.end)
            };
            let tool = self.own.book.find_tool(&self.of.order.plant, &need.resource).ok();
            if let Some((tool, end)) = tool.zip(end.filter(|end| *end > self.task.start)) {
                all[tool].push(Handover { at: self.task.start, taken: 1, is_planned });
                all[tool].push(Handover { at: end, taken: -1, is_planned });
            }
        }
    }
}
