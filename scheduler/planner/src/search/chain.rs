//! An ejection chain: the work in the way of new lots moves within its promise and its price, and may push less urgent work on.
//!
//! Each round lifts a set of bookings off the plan, places the lots, and puts the lifted bookings back, most urgent first. What
//! stands in the way of one that finds no place joins the set.

use super::memo::Memo;
use super::option::PlacementOption;
use super::request::{Context, PlacedLot};
use super::trial_pool::{Attempt, Outline, Pins, TrialPool, refresh_changeovers, trial_id};
use crate::pool::{Draft, Pool, new_work_from, reserve};
use crate::view::View;
use millpool_alliance::line::Occupation;
use millpool_alliance::{Booking, BookingId, Move, Place, Window};
use millpool_solver::{self as solver, Aim, Job, Placement};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Most rounds of one chain.
const ROUNDS_MAX: usize = 12;
/// No further round begins after this many operations were placed.
const PLACED_MAX: usize = 80;
/// Most bookings that move for one order.
const MOVED_MAX: usize = 128;
/// How many jobs behind a place are lifted with it, if their changeovers are in its way.
const REACHES: [usize; 6] = [0, 1, 3, 8, 32, MOVED_MAX];
/// A lot may end this much later than in the trial pool, for another changeover, before more work
/// is lifted, seconds.
const TOLERANCE_S: i64 = 1800;

/// Bookings that move, each from an operation on.
type Lifted = BTreeMap<BookingId, usize>;

/// Which work may make way.
pub(super) struct Movable<'a> {
    state: View<'a>,
    memo: &'a Memo,
    /// Bookings that stay.
    pub(super) pinned: BTreeSet<BookingId>,
    /// The least time between the completion and the promise of work that moves.
    pub(super) slack_min_s: Option<i64>,
}

impl<'a> Movable<'a> {
    pub(super) fn new(context: Context<'a>, memo: &'a Memo) -> Self {
        let pinned =
            context.request.staying.iter().flat_map(|id| context.state.lots(id)).map(|lot| lot.id).collect();
        Movable { state: context.state, memo, pinned, slack_min_s: None }
    }

    /// The movable work on a machine.
    pub(super) fn on<'p>(
        &'p self,
        pool: &'p Pool,
        m: usize,
    ) -> impl DoubleEndedIterator<Item = &'p Occupation> {
        let from = self.unfrozen_from(pool, m);
        pool.to_come(m).1.iter().filter(move |work| work.start >= from && self.may_move(pool, m, work))
    }

    /// The time from now on in which a machine's work stays.
    pub(super) fn frozen(&self, pool: &Pool, m: usize) -> Window {
        Window::new(self.state.now(), self.unfrozen_from(pool, m))
    }

    fn unfrozen_from(&self, pool: &Pool, m: usize) -> i64 {
        self.state.frozen_until(pool.station(m)).max(new_work_from(self.state, pool.station(m)))
    }

    /// Whether an unfrozen occupation may move.
    fn may_move(&self, pool: &Pool, m: usize, work: &Occupation) -> bool {
        let Some((id, _)) = work.operation() else { return false };
        let Some(slack_s) = self.memo.urgency(self.state, id).and_then(|lot| lot.slack_s) else {
            return false;
        };

        self.slack_min_s.is_none_or(|least_s| slack_s >= least_s)
            && !self.pinned.contains(&id)
            && !pool.is_in_overtime(m, work.window())
    }

    /// The movable operations at a place, and up to `reach` behind it. With any reach, the one before it counts too.
    fn around(&self, pool: &Pool, place: &Place, reach: usize) -> Vec<(BookingId, u32)> {
        let Some(m) = pool.index(&place.machine) else { return Vec::new() };
        let (_, line) = pool.to_come(m);
        let first = line.partition_point(|work| work.end <= place.start);
        let behind = line.partition_point(|work| work.start < place.end).max(first);

        let from = self.unfrozen_from(pool, m);
        let near = line[first.saturating_sub(reach.min(1))..line.len().min(behind + reach)].iter();
        let movable = near.filter(|work| work.start >= from && self.may_move(pool, m, work));
        movable.filter_map(Occupation::operation).collect()
    }
}

/// Why a chain has failed.
pub(super) struct Stuck {
    /// The lots that must stay where they are.
    pub(super) lots: BTreeSet<BookingId>,
    /// How many operations it has placed.
    pub(super) placed: usize,
}

/// What putting the lifted work back has given.
#[derive(Default)]
struct Round {
    moves: Vec<Move>,
    /// The lots without a place.
    homeless: BTreeSet<BookingId>,
    /// Those of them for which nothing can make way.
    hopeless: BTreeSet<BookingId>,
    /// What stands in the way of the others.
    blockers: Vec<(BookingId, u32)>,
}

pub(super) struct Chain<'a> {
    context: Context<'a>,
    draft: Draft<'a>,
    movable: &'a Movable<'a>,
    lifted: Lifted,
    placed: usize,
}

impl<'a> Chain<'a> {
    pub(super) fn new(context: Context<'a>, pool: &'a mut Pool, movable: &'a Movable<'a>) -> Self {
        Chain { context, draft: Draft::new(context.state, pool), movable, lifted: Lifted::new(), placed: 0 }
    }

    /// The option in which the lots have the places of an outline.
    pub(super) fn run(
        mut self,
        trial: &mut TrialPool<'_>,
        attempt: &Attempt,
        wanted: &Outline,
    ) -> Result<PlacementOption, Stuck> {
        let pins = Pins {
            lots: wanted.lots.iter().map(PlacedLot::to_lot).collect(),
            keeps_starts: true,
            overtime: attempt.pins.as_ref().and_then(|pins| pins.overtime.clone()),
        };
        let by = Some(wanted.completes_at + TOLERANCE_S);
        let pinned = Attempt { aim: Aim::Soonest, by, pins: Some(pins), ..attempt.clone() };

        let mut outline = self.clear_places(trial, &pinned, wanted);
        let mut blamed: BTreeSet<BookingId> = self.lifted.keys().copied().collect();
        for index in 0..ROUNDS_MAX {
            let Some(placed) = outline.filter(|_| self.lifted.len() <= MOVED_MAX) else { break };
            self.occupy(&placed);

            let round = self.put_back();
            if round.homeless.is_empty() {
                return self.option(placed, round.moves).ok_or(Stuck { lots: blamed, placed: self.placed });
            }
            if !round.hopeless.is_empty() {
                return Err(Stuck { lots: round.hopeless, placed: self.placed });
            }
            if index == 0 {
                blamed = round.homeless;
            }
            if self.placed >= PLACED_MAX {
                break;
            }

            self.lift(round.blockers);
            outline = trial.place_among(&pinned, Some(self.draft.pool));
        }
        Err(Stuck { lots: blamed, placed: self.placed })
    }

    /// Lifts as little as lets the lots have their places.
    fn clear_places(
        &mut self,
        trial: &mut TrialPool<'_>,
        pinned: &Attempt,
        wanted: &Outline,
    ) -> Option<Outline> {
        let pool = self.context.pool;
        // Work that pauses across claimed overtime is in the way too.
        let claimed = wanted.claims.iter().map(|claim| Place {
            machine: claim.machine.clone(),
            start: claim.window.start,
            end: claim.window.end,
            changeover_s: 0,
        });
        let places: Vec<Place> = wanted.places().cloned().chain(claimed).collect();

        let mut lifted_before = None;
        for reach in REACHES {
            let near: Vec<_> =
                places.iter().flat_map(|place| self.movable.around(pool, place, reach)).collect();
            if lifted_before.replace(near.len()) == Some(near.len()) {
                continue;
            }

            self.lift(near);
            let outline = trial.place_among(pinned, Some(self.draft.pool));
            if outline.is_some() || self.lifted.len() > MOVED_MAX {
                return outline;
            }
        }
        None
    }

    /// Starts the draft again, with these operations lifted too.
    fn lift(&mut self, operations: Vec<(BookingId, u32)>) {
        for (id, operation) in operations {
            let from = self.lifted.entry(id).or_insert(operation as usize);
            *from = (*from).min(operation as usize);
        }

        self.draft.reset();
        self.draft.lift(&self.lifted);
    }

    fn occupy(&mut self, outline: &Outline) {
        let request = self.context.request;

        // Only the overtime that the lots fill is opened, because other work must stay out of it.
        for claim in &outline.claims {
            for place in outline.places().filter(|place| place.machine == claim.machine) {
                let filled =
                    Window::new(place.start.max(claim.window.start), place.end.min(claim.window.end));
                self.draft.open(&claim.machine, filled);
            }
        }
        for (index, lot) in outline.lots.iter().enumerate() {
            let order = request.order.lot_of(lot.quantity);
            self.draft.occupy(trial_id(index), &order, request.first_operation(), &lot.to_lot().placement);
        }
    }

    fn put_back(&mut self) -> Round {
        let state = self.context.state;
        let mut lots: Vec<&Arc<Booking>> =
            self.lifted.keys().filter_map(|id| state.bookings().get(id)).collect();
        lots.sort_by_key(|lot| lot.work_due());

        let mut round = Round::default();
        for lot in lots {
            let from = self.lifted[&lot.id];
            let job = self.job(lot, from);
            self.placed += lot.steps.len() - from;

            if let Some(placement) = job.as_ref().and_then(|job| self.new_place(lot, from, job)) {
                round.moves.extend(self.draft.pool.moves(lot.id, from, &placement));
                self.draft.occupy(lot.id, &lot.order, from, &self.draft.pool.seats(&placement));
                continue;
            }

            round.homeless.insert(lot.id);
            let blockers = job.map(|job| self.blockers(lot, &job)).unwrap_or_default();
            if blockers.is_empty() {
                round.hopeless.insert(lot.id);
            }
            round.blockers.extend(blockers);
        }

        // The order in which the draft has lifted them.
        round.moves.sort_by_key(|moved| (moved.booking, moved.operation));
        round
    }

    /// A lifted lot's operations within its promise and price. Reserves are there for disturbances, so a rescue may use them.
    fn job(&self, lot: &Booking, from: usize) -> Option<Job> {
        let job = self.movable.memo.job(self.context.state, self.context.pool, lot, from)?;
        let promised =
            self.context.request.is_rescue().then(|| self.draft.pool.work_by(&lot.order, lot.promise.by));

        Some(Job { deadline: job.deadline.max(promised), ..job })
    }

    /// The soonest place of a lifted lot that leaves all reserves, at its present plants if they have the time.
    fn new_place(&self, lot: &Arc<Booking>, from: usize, job: &Job) -> Option<Placement> {
        let state = self.context.state;
        let pool = &*self.draft.pool;
        let soonest =
            |job: &Job| Vec::from_iter(solver::place_best(&pool.shop, &pool.lines, job, Aim::Soonest));
        let calm = at_present_plants(state, pool, lot, from, job);
        let mut jobs = calm.iter().chain([job]);
        if state.service_level_bp().is_none() {
            return jobs.find_map(|job| soonest(job).pop());
        }

        let around = self.draft.schedules();
        let owed_bp = self.movable.memo.confidence_bp(state, lot.id);
        let mut risky = Vec::new();
        for job in jobs {
            for buffer in reserve::buffers(state) {
                let Some(found) =
                    reserve::with_buffer(pool, job, buffer, solver::Cost::Charge, soonest).pop()
                else {
                    break;
                };
                let confidence_bp = reserve::confidence_at(around.view(), pool, lot, from, &found.steps);
                let places = reserve::places(pool, &found.steps);
                if confidence_bp >= owed_bp && around.view().harm_bp(&places, Some(lot.id)) == 0 {
                    return Some(found);
                }
                risky.push((Reverse(confidence_bp), found));
            }
        }

        let safest = risky.into_iter().min_by_key(|(confidence, _)| *confidence);
        safest.map(|(_, found)| found).filter(|_| self.context.request.is_rescue())
    }

    /// The work that is no more urgent than a lot, and stands where the lot would go without it.
    fn blockers(&self, lot: &Booking, job: &Job) -> Vec<(BookingId, u32)> {
        let pool = &*self.draft.pool;
        let work_due = lot.work_due();
        let may_yield = |(id, operation): &(BookingId, u32)| {
            let urgency = self.movable.memo.urgency(self.context.state, *id);
            urgency.is_some_and(|other| other.work_due >= work_due)
                && self.lifted.get(id).is_none_or(|from| (*operation as usize) < *from && *id != lot.id)
        };

        let machines: BTreeSet<usize> =
            job.ops.iter().flat_map(|op| &op.modes).map(|mode| mode.machine).collect();
        let mut lines = solver::Lines::new(&pool.shop);
        for m in machines {
            let from = self.movable.unfrozen_from(pool, m);
            // A changeover without work goes with its follower.
            let goes = |work: &Occupation| {
                (from..=work_due + 86_400).contains(&work.start)
                    && work
                        .operation()
                        .is_none_or(|it| may_yield(&it) && self.movable.may_move(pool, m, work))
            };
            let all = pool.to_come(m).1.iter().zip(pool.lines.on(m));
            lines.set(
                &pool.shop,
                m,
                all.filter(|(work, _)| !goes(work)).map(|(_, loaded)| *loaded).collect(),
            );
        }

        let Some(found) = solver::place_best(&pool.shop, &lines, job, Aim::Soonest) else {
            return Vec::new();
        };
        let places = reserve::places(pool, &found.steps);
        let within = |reach| -> Vec<(BookingId, u32)> {
            places
                .iter()
                .flat_map(|place| self.movable.around(pool, place, reach))
                .filter(may_yield)
                .collect()
        };
        (0..3).map(within).find(|found| !found.is_empty()).unwrap_or_default()
    }

    /// None if the caller rejects it.
    fn option(&self, mut outline: Outline, moves: Vec<Move>) -> Option<PlacementOption> {
        let Context { state, request, .. } = self.context;
        refresh_changeovers(self.draft.pool, request.first_operation(), &mut outline.lots);

        let others = self.draft.schedules_without(trial_id(0));
        let mut option = outline.into_option(self.context, others.view(), moves)?;
        option.layout.base_revision = state.revision();

        (option.layout.moves.is_empty() || (request.is_valid)(&option)).then_some(option)
    }
}

/// The job with each operation tied to its plant, if the policy charges for changing it.
fn at_present_plants(state: View<'_>, pool: &Pool, lot: &Booking, from: usize, job: &Job) -> Option<Job> {
    let traveller = state.traveller(lot.id).filter(|_| state.fulfilment_rules().plant_change_fen > 0)?;

    let mut tied = job.clone();
    let mut is_narrower = false;
    for (k, op) in (from as u32..).zip(&mut tied.ops) {
        let plant = &traveller.job_of(lot.id, k)?.plant;
        is_narrower |= op.modes.iter().any(|mode| pool.plant_of_mode(mode) != plant);
        op.modes.retain(|mode| pool.plant_of_mode(mode) == plant);
    }
    (is_narrower && tied.ops.iter().all(|op| !op.modes.is_empty())).then_some(tied)
}
