//! Placing an order on machines whose offers have different notice periods.
//!
//! The solver knows one earliest start per machine, and a job has the one after which no notice matters any more. Time
//! before that may be usable too: today's day shift, when only the nights need two days' notice. So the search starts in the
//! first such gap, and repeats with a later start for every step that runs into time that is too soon.

use super::Pool;
use super::jobs::{available_from, new_work_from};
use crate::view::View;
use millpool_alliance::line::Station;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{TICK_S, Window, Windows};
use millpool_solver as solver;

/// Most searches for one job before it is placed after all notice periods instead.
const ROUNDS_MAX: usize = 24;

impl Pool {
    /// The placements that `search` finds for a new order's job, using all the time that notice periods allow.
    pub(crate) fn with_notice<F: IntoIterator<Item = solver::Placement>>(
        &self,
        state: View<'_>,
        job: &solver::Job,
        search: impl Fn(&solver::Job) -> F,
    ) -> Vec<solver::Placement> {
        if let Some(mut sooner) = self.sooner(state, job) {
            for _ in 0..ROUNDS_MAX {
                let found: Vec<solver::Placement> = search(&sooner).into_iter().collect();
                let mut is_valid = true;
                for (k, step) in found.iter().flat_map(|placement| placement.steps.iter().enumerate()) {
                    let station = self.station(step.machine);
                    let window = Window::new(self.second(step.start), self.second(step.end));
                    let hit = station.too_soon(state.now()).filter(|soon| soon.overlaps(&window));
                    let Some(after) = hit.map(|soon| soon.end).max() else { continue };
                    is_valid = false;
                    for mode in sooner.ops[k].modes.iter_mut().filter(|mode| mode.machine == step.machine) {
                        mode.earliest = mode.earliest.max(self.first_gap(state, mode, after));
                    }
                }
                if is_valid {
                    return found;
                }
            }
        }
        search(job).into_iter().collect()
    }

    /// The job with starts before the end of the notice periods; None if no machine has room there.
    fn sooner(&self, state: View<'_>, job: &solver::Job) -> Option<solver::Job> {
        let mut sooner: Option<solver::Job> = None;
        for (k, op) in job.ops.iter().enumerate() {
            for (at, mode) in op.modes.iter().enumerate() {
                let station = self.station(mode.machine);
                // A start that is late for another reason than notice stays as it is.
                if station.notices.is_empty()
                    || mode.earliest > self.tick(ceil_tick(new_work_from(state, station)))
                {
                    continue;
                }
                let from = state.first_start(station).max(available_from(state, station));
                let earliest = self.first_gap(state, mode, from.max(self.second(job.release)));
                if earliest < mode.earliest {
                    sooner.get_or_insert_with(|| job.clone()).ops[k].modes[at].earliest = earliest;
                }
            }
        }
        sooner
    }

    /// The start of the first gap at or after `from` that has enough open time for `mode`, between planned work and time
    /// that is too soon.
    fn first_gap(&self, state: View<'_>, mode: &solver::Mode, from: i64) -> solver::Tick {
        let station: &Station = self.station(mode.machine);
        let clear_from = ceil_tick(station.notice_ends(state.now()).max(from));
        let near = station.line.iter().map(|o| o.window()).take_while(|w| w.start < clear_from);
        let gaps = Windows::union([Window::new(from, clear_from)])
            .without(station.too_soon(state.now()).chain(near));
        let open_s = |gap: &Window| station.open.between(gap.start, gap.end).map(|w| w.length()).sum::<i64>();
        let fits = |gap: &&Window| open_s(gap) >= mode.duration * TICK_S;
        let start = gaps.iter().find(fits).map_or(clear_from, |gap| gap.start);
        self.tick(start.max(self.from))
    }
}
