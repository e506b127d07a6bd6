//! A variant of the pool in which the request's lots are tried: with overtime open, other work
//! cleared, or own work at another cut.

use super::option::PlacementOption;
use super::request::{Context, PlacedLot};
use crate::pool::{Pool, PoolCopy, Source, reserve};
use crate::view::View;
use millpool_alliance::arrange::Lot;
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::overtime::{CLAIMS_MAX, Claim};
use millpool_alliance::{BookingId, Move, Place, Terms, Window, eligibility};
use millpool_solver::{self as solver, Aim, Job, Placement};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Overtime is considered for this long after the work can start, seconds.
const OVERTIME_AHEAD_S: i64 = 31 * 86_400;

/// The id of a lot that is being tried. No booking has the number 0.
pub(super) fn trial_id(index: usize) -> BookingId {
    BookingId::numbered(0).with_lot(index as u8)
}

/// One try at placing all lots.
#[derive(Clone)]
pub(super) struct Attempt {
    /// The pieces of each lot.
    pub(super) sizes: Vec<i64>,
    pub(super) aim: Aim,
    /// The latest completion.
    pub(super) by: Option<i64>,
    /// The most that one lot may cost.
    pub(super) budget_fen: Option<i64>,
    /// The buffer for overruns, in thousandths of each operation's time.
    pub(super) buffer: i64,
    /// The cut of own work.
    pub(super) cut: i64,
    pub(super) pins: Option<Pins>,
}

/// What an attempt keeps of an earlier result.
#[derive(Clone)]
pub(super) struct Pins {
    /// The lots, whose machines it keeps.
    pub(super) lots: Vec<Lot>,
    /// Whether no operation starts sooner than it did.
    pub(super) keeps_starts: bool,
    /// The only overtime that is open; None for all.
    pub(super) overtime: Option<Vec<Claim>>,
}

/// The result of an attempt.
#[derive(Clone)]
pub(super) struct Outline {
    pub(super) lots: Vec<PlacedLot>,
    pub(super) claims: Vec<Claim>,
    pub(super) premium_fen: i64,
    pub(super) completes_at: i64,
}

impl Outline {
    pub(super) fn places(&self) -> impl Iterator<Item = &Place> {
        self.lots.iter().flat_map(|lot| &lot.places)
    }

    /// The outline as an option, among the work in `around`.
    pub(super) fn into_option(
        self,
        context: Context<'_>,
        around: View<'_>,
        moves: Vec<Move>,
    ) -> Option<PlacementOption> {
        let option = context.option(around.with_open_overtime(&self.claims).view(), &self.lots, moves)?;
        Some(PlacementOption { claims: self.claims, premium_fen: self.premium_fen, ..option })
    }

    /// Its price without the premium.
    pub(super) fn charge_fen(&self) -> i64 {
        self.lots.iter().map(|lot| lot.charge_fen).sum()
    }
}

pub(super) struct TrialPool<'a> {
    context: Context<'a>,
    pool: PoolCopy,
    /// The machines that can do any of the work.
    pub(super) machines: Vec<usize>,
    /// By machine: the overtime on offer.
    offered: BTreeMap<usize, Vec<Window>>,
    /// By machine: its schedule, before overtime is opened.
    schedules: BTreeMap<usize, Arc<Source>>,
    /// By number of pieces.
    jobs: BTreeMap<i64, Option<Job>>,
    /// By machine: what to restore after the present attempt.
    undo: BTreeMap<usize, Arc<Source>>,
}

impl<'a> TrialPool<'a> {
    /// None if overtime is wanted, and the machines offer none.
    pub(super) fn new(context: Context<'a>, has_overtime: bool) -> Option<Self> {
        let Context { state, pool, request } = context;
        let machines = eligible(context);
        let until = request.order.ready_at(state.now()).max(state.now()) + OVERTIME_AHEAD_S;

        let mut offered = BTreeMap::new();
        for &m in machines.iter().filter(|_| has_overtime) {
            let periods = state.available_overtime(pool.station(m), until);
            if !periods.is_empty() {
                offered.insert(m, periods.iter().map(|period| period.window).collect());
            }
        }
        if has_overtime && offered.is_empty() {
            return None;
        }

        let mut trial = TrialPool {
            context,
            pool: pool.copy(),
            machines: machines.clone(),
            offered,
            schedules: BTreeMap::new(),
            jobs: BTreeMap::new(),
            undo: BTreeMap::new(),
        };
        machines.into_iter().for_each(|m| trial.set_schedule(m, pool.source(m).clone()));
        Some(trial)
    }

    /// Replaces a machine's schedule for all later attempts.
    pub(super) fn set_schedule(&mut self, m: usize, schedule: Arc<Source>) {
        let opened = schedule.with_overtime(self.overtime_on(m, None));
        if !Arc::ptr_eq(self.pool.source(m), &opened) {
            self.pool.set_source(m, opened);
        }
        self.schedules.insert(m, schedule);
    }

    /// The whole periods on offer that these claims are in.
    pub(super) fn periods_of(&self, claims: &[Claim]) -> Vec<Claim> {
        let period = |claim: &Claim| {
            let mut offered = self.offered.get(&self.pool.index(&claim.machine)?)?.iter();
            Some(Claim { window: *offered.find(|it| it.overlaps(&claim.window))?, ..claim.clone() })
        };
        claims.iter().filter_map(period).collect()
    }

    /// Places the lots of an attempt one after another.
    pub(super) fn place(&mut self, attempt: &Attempt) -> Option<Outline> {
        self.place_among(attempt, None)
    }

    /// The same, where the pinned machines have their schedules in `other`.
    pub(super) fn place_among(&mut self, attempt: &Attempt, other: Option<&Pool>) -> Option<Outline> {
        self.pool.cut_own_work(attempt.cut, &self.machines);
        let outline = self.place_all(attempt, other);
        self.restore();
        outline
    }

    /// Lots that are each as large as still fits by the attempt's time; None if more than `most` are needed.
    pub(super) fn largest_first(&mut self, attempt: &Attempt, most: i64) -> Option<Vec<i64>> {
        self.pool.cut_own_work(attempt.cut, &self.machines);
        let mut left = self.context.request.order.quantity;
        let mut sizes: Vec<i64> = Vec::new();

        for lots_left in (1..=most).rev() {
            // Later lots are no larger than this one.
            let least = (left + lots_left - 1) / lots_left;
            let largest = sizes.last().map_or(left, |last| left.min(*last));
            let Some((size, placement)) = self.largest_lot(attempt, least, largest) else { break };

            self.occupy(sizes.len(), size, &placement);
            sizes.push(size);
            left -= size;
            if left == 0 {
                break;
            }
        }

        self.restore();
        (left == 0).then_some(sizes)
    }

    /// A smaller lot fits wherever a larger one does, so bisection finds the largest.
    fn largest_lot(&mut self, attempt: &Attempt, least: i64, most: i64) -> Option<(i64, Placement)> {
        let mut size = least;
        let mut placement = self.place_lot(attempt, least, None)?;

        let mut too_many = most + 1;
        while too_many - size > 1 {
            let middle = size.midpoint(too_many);
            match self.place_lot(attempt, middle, None) {
                Some(found) => (size, placement) = (middle, found),
                None => too_many = middle,
            }
        }
        Some((size, placement))
    }

    fn place_all(&mut self, attempt: &Attempt, other: Option<&Pool>) -> Option<Outline> {
        let pins = attempt.pins.as_ref();
        let assignments = pins.iter().flat_map(|pins| &pins.lots).flat_map(|lot| &lot.placement);
        let pinned: BTreeSet<usize> =
            assignments.filter_map(|(machine, _)| self.pool.index(machine)).collect();
        for m in pinned {
            let schedule = other.map(|other| other.source(m)).or(self.schedules.get(&m))?;
            self.edit(m, schedule.with_overtime(self.overtime_on(m, pins)));
        }

        let mut lots = Vec::new();
        for (index, &quantity) in attempt.sizes.iter().enumerate() {
            let placement = self.place_lot(attempt, quantity, pins.map(|pins| &pins.lots[index]))?;
            if attempt.sizes.len() > 1 {
                self.occupy(index, quantity, &placement);
            }
            let places = reserve::places(&self.pool, &placement.steps);
            lots.push(PlacedLot { quantity, places, charge_fen: placement.charge });
        }

        refresh_changeovers(&self.pool, self.context.request.first_operation(), &mut lots);
        self.with_claims(attempt, lots)
    }

    fn place_lot(&mut self, attempt: &Attempt, quantity: i64, pinned: Option<&Lot>) -> Option<Placement> {
        let Context { state, request, .. } = self.context;
        let mut job = self.job(quantity)?;
        let pool = &self.pool;
        job.deadline =
            job.deadline.into_iter().chain(attempt.by.map(|by| pool.work_by(request.order, by))).min();
        job.budget = job.budget.into_iter().chain(attempt.budget_fen).min();

        let keeps_starts = attempt.pins.as_ref().is_some_and(|pins| pins.keeps_starts);
        for (op, (machine, start)) in job.ops.iter_mut().zip(pinned.iter().flat_map(|lot| &lot.placement)) {
            op.modes.retain(|mode| pool.machine(mode.machine) == machine);
            let mode = op.modes.first_mut()?;
            if keeps_starts {
                mode.earliest = mode.earliest.max(pool.tick(*start));
            }
        }

        let best = |job: &Job| solver::place_best(&pool.shop, &pool.lines, job, attempt.aim);
        let search = |job: &Job| match request.displaced {
            None => pool.with_notice(state, job, best),
            Some(_) => Vec::from_iter(best(job)),
        };
        // Kept starts have their buffers between them already.
        let buffer = if keeps_starts { 0 } else { attempt.buffer };
        reserve::with_buffer(pool, &job, buffer, solver::Cost::Charge, search).pop()
    }

    /// The job of a lot. A new one has no deadline, so that a refusal can name the soonest date.
    fn job(&mut self, quantity: i64) -> Option<Job> {
        let Context { state, request, .. } = self.context;
        let build = || match request.displaced {
            Some(displaced) => (displaced.job)(&self.pool, quantity),
            None => {
                let job =
                    self.pool.order_job(state, &request.order.lot_of(quantity), &Terms::default()).ok()?;
                Some(Job { deadline: None, ..job })
            }
        };

        self.jobs.entry(quantity).or_insert_with(build).clone()
    }

    fn occupy(&mut self, index: usize, quantity: i64, placement: &Placement) {
        let request = self.context.request;
        let mut edited: BTreeMap<usize, Station> = BTreeMap::new();

        for (k, step) in (request.first_operation()..).zip(&placement.steps) {
            let station =
                edited.entry(step.machine).or_insert_with(|| Station::clone(self.pool.station(step.machine)));
            let start = self.pool.second(step.start);
            station.put(Occupation::of(
                (trial_id(index), k as u32),
                &request.order.planned(k),
                quantity,
                &station.machine,
                start,
            ));
        }

        for (m, mut station) in edited {
            station.recompute();
            self.edit(m, Arc::new(self.pool.source(m).with_station(Arc::new(station))));
        }
    }

    fn edit(&mut self, m: usize, source: Arc<Source>) {
        self.undo.entry(m).or_insert_with(|| self.pool.source(m).clone());
        self.pool.set_source(m, source);
    }

    fn restore(&mut self) {
        for (m, source) in std::mem::take(&mut self.undo) {
            self.pool.set_source(m, source);
        }
    }

    fn overtime_on(&self, m: usize, pins: Option<&Pins>) -> Vec<Window> {
        match pins.and_then(|pins| pins.overtime.as_ref()) {
            Some(only) => {
                only.iter().filter(|it| it.machine == *self.pool.machine(m)).map(|it| it.window).collect()
            }
            None => self.offered.get(&m).cloned().unwrap_or_default(),
        }
    }

    /// Adds the overtime that the lots and their buffers use.
    fn with_claims(&self, attempt: &Attempt, lots: Vec<PlacedLot>) -> Option<Outline> {
        let mut used: BTreeMap<(usize, Window), Window> = BTreeMap::new();
        let mut end = 0;
        for place in lots.iter().flat_map(|lot| &lot.places) {
            let m = self.pool.index(&place.machine)?;
            let work = Window::new(place.start, place.end);
            let open = &self.pool.station(m).open;
            let is_used = |period: &Window| {
                period.overlaps(&work) && open.between(period.start, period.end).next().is_some()
            };
            end = end.max(work.end);

            for period in self.overtime_on(m, attempt.pins.as_ref()).into_iter().filter(is_used) {
                let buffer_s =
                    (open.work_between(work.start, work.end) - place.changeover_s) * attempt.buffer / 1000;
                let part = Window::new(work.start.max(period.start), (work.end + buffer_s).min(period.end));
                let hull = used.entry((m, period)).or_insert(part);
                *hull = Window::new(hull.start.min(part.start), hull.end.max(part.end));
            }
        }

        let completes_at = end + self.context.request.order.final_wait_s();
        let mut outline = Outline { lots, claims: Vec::new(), premium_fen: 0, completes_at };
        for ((m, _), window) in used {
            let claim = Claim { machine: self.pool.machine(m).clone(), window };
            let sold = self.context.state.overtime_for(&claim)?;
            outline.premium_fen += sold.premium_fen(&self.pool.station(m).machine);
            outline.claims.push(Claim { window: sold.window, ..claim });
        }
        (outline.claims.len() <= CLAIMS_MAX).then_some(outline)
    }
}

/// Takes the ends of lots from the pool, where work that was placed later may have shortened a changeover.
pub(super) fn refresh_changeovers(pool: &Pool, first: usize, lots: &mut [PlacedLot]) {
    for (index, lot) in lots.iter_mut().enumerate() {
        for (k, place) in (first as u32..).zip(&mut lot.places) {
            let Some(station) = pool.index(&place.machine).map(|m| pool.station(m)) else { continue };
            if let Some(at) = station.find(&trial_id(index), k) {
                place.end = station.line[at].end;
                place.changeover_s = station.line[at].changeover_s;
            }
        }
    }
}

fn eligible(Context { pool, request, .. }: Context<'_>) -> Vec<usize> {
    let route = &request.order.route[request.first_operation()..];
    let can_work = |m: &usize| {
        let machine = &pool.station(*m).machine;
        route.iter().any(|it| it.class == machine.class && eligibility::eligible(request.order, it, machine))
    };

    (0..pool.shop.machines.len()).filter(can_work).collect()
}
