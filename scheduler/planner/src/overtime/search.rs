//! A pool with overtime open, and the claims of placements in it.

use crate::pool::Pool;
use crate::reserve;
use crate::view::View;
use millpool_alliance::line::Station;
use millpool_alliance::overtime::{CLAIMS_MAX, Claim};
use millpool_alliance::{TICK_S, Window, Windows};
use millpool_solver::{self as solver, Job, Placement};
use std::collections::{BTreeMap, BTreeSet};

/// Overtime is considered for this long after an order can start, seconds.
pub(super) const AHEAD_S: i64 = 31 * 86_400;
/// Most claims of one placement that are tried without.
const CLOSINGS_MAX: usize = 8;

/// A placement with the overtime that it needs.
#[derive(Clone)]
pub(super) struct Way {
    pub(super) placement: Placement,
    pub(super) claims: Vec<Claim>,
    pub(super) premium_fen: i64,
    /// The room for overruns that it has, in thousandths of each operation's time.
    room: i64,
}

pub(super) struct Opened<'a> {
    state: View<'a>,
    base: &'a Pool,
    pub(super) pool: Pool,
    /// By machine: the overtime that can be bought.
    available: BTreeMap<usize, Vec<Window>>,
    /// The part of it that is open in `pool`.
    open: BTreeMap<usize, Vec<Window>>,
}

/// The rooms for overruns that are worth trying.
pub(super) fn rooms(state: View<'_>) -> impl Iterator<Item = i64> {
    reserve::rooms(state).filter(move |room| *room == 0 || state.service_level_bp().is_some())
}

impl<'a> Opened<'a> {
    /// Opens the overtime of `machines` that starts before `until`; None if there is none.
    pub(super) fn new(
        state: View<'a>,
        base: &'a Pool,
        machines: &BTreeSet<usize>,
        until: i64,
    ) -> Option<Self> {
        let available = |m: &usize| {
            let (station, _) = base.to_come(*m);
            let is_free = |window: &Window| !station.line.iter().any(|o| o.window().overlaps(window));
            let windows: Vec<Window> =
                state.available_overtime(station, until).iter().map(|it| it.window).filter(is_free).collect();
            (!windows.is_empty()).then_some((*m, windows))
        };
        let available: BTreeMap<_, _> = machines.iter().filter_map(available).collect();
        let pool = (!available.is_empty()).then(|| base.clone())?;
        let mut opened = Opened { state, base, pool, available, open: BTreeMap::new() };
        machines.iter().for_each(|m| opened.open_only(*m, |_| true));
        Some(opened)
    }

    fn open_only(&mut self, m: usize, is_open: impl Fn(&Window) -> bool) {
        let Some(available) = self.available.get(&m) else { return };
        let windows: Vec<Window> = available.iter().copied().filter(is_open).collect();
        if self.open.get(&m) != Some(&windows) {
            let (station, _) = self.base.to_come(m);
            let open = Windows::union(station.open.iter().chain(&windows).copied());
            self.pool.pretend(Station { open, ..station.clone() });
            self.open.insert(m, windows);
        }
    }

    /// The claims of a placement that was found with `room`; None if it needs no overtime.
    pub(super) fn way(&self, placement: Placement, room: i64) -> Option<Way> {
        let mut used: BTreeMap<(usize, Window), Window> = BTreeMap::new();
        for step in &placement.steps {
            let work = Window::new(self.pool.second(step.start), self.pool.second(step.end));
            let open = &self.pool.to_come(step.machine).0.open;
            for window in self.open.get(&step.machine).into_iter().flatten().filter(|it| it.overlaps(&work)) {
                let room_s = (open.work_between(work.start, work.end) - step.setup * TICK_S) * room / 1000;
                let part = Window::new(work.start.max(window.start), (work.end + room_s).min(window.end));
                let hull = used.entry((step.machine, *window)).or_insert(part);
                hull.end = hull.end.max(part.end);
            }
        }
        let (mut claims, mut premium_fen) = (Vec::new(), 0);
        for ((m, _), window) in used {
            let claim = Claim { machine: self.pool.machine(m).clone(), window };
            let period = self.state.overtime_for(&claim)?;
            premium_fen += period.premium_fen(&self.base.to_come(m).0.machine);
            claims.push(Claim { window: period.window, ..claim });
        }
        (1..=CLAIMS_MAX).contains(&claims.len()).then_some(Way { placement, claims, premium_fen, room })
    }

    /// Takes claims away from a way, on the same machines, while `judge` finds that better. Lower is better.
    pub(super) fn thin<R: Ord>(
        &mut self,
        job: &Job,
        mut best: (R, Way),
        judge: impl Fn(&Way) -> R,
    ) -> (R, Way) {
        let (mut job, room) = (job.clone(), best.1.room);
        let machines: Vec<usize> = best.1.placement.steps.iter().map(|step| step.machine).collect();
        job.ops.iter_mut().zip(&machines).for_each(|(op, m)| op.modes.retain(|mode| mode.machine == *m));
        for closed in best.1.claims.clone().into_iter().take(CLOSINGS_MAX) {
            let is_same =
                |claim: &&Claim| claim.machine == closed.machine && claim.window.overlaps(&closed.window);
            let others: Vec<&Claim> = best.1.claims.iter().filter(|claim| !is_same(claim)).collect();
            if others.is_empty() {
                break;
            }
            for m in &machines {
                let id = self.base.machine(*m);
                self.open_only(*m, |window| {
                    others.iter().any(|claim| claim.machine == *id && claim.window.overlaps(window))
                });
            }
            let pool = &self.pool;
            let soonest = |job: &Job| {
                Vec::from_iter(solver::place_best(&pool.shop, &pool.lines, job, solver::Aim::Soonest))
            };
            let found = reserve::with_room(pool, &job, room, solver::Cost::Charge, soonest).pop();
            let found =
                found.and_then(|found| self.way(Placement { cost: best.1.placement.cost, ..found }, room));
            best = found.map(|way| (judge(&way), way)).filter(|(rank, _)| *rank < best.0).unwrap_or(best);
        }
        best
    }
}
