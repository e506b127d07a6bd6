//! Estimates for new work: a part's ratio is shrunk toward its buyer's, and a buyer's toward the pool's.

use super::series::{ONE, Series, SeriesKind, key, midmean, part_key, ratio, shrink};
use crate::base::id::{BookingId, MachineId, PrincipalId};
use crate::base::window::{LATEST, Window, ceil_tick};
use crate::orders::eligibility::eligible;
use crate::orders::order::{OPERATION_MAX_S, Operation, Order};
use crate::orders::price::div_up;
use crate::schedule::line::Occupation;
use crate::state::State;
use std::borrow::Cow;
use std::sync::Arc;

// How many samples each prior counts as.
const PART_PRIOR_WEIGHT: i64 = 2;
const BUYER_PRIOR_WEIGHT: i64 = 5;
const MACHINE_PRIOR_WEIGHT: i64 = 15;
const SPREAD_PRIOR_WEIGHT: i64 = 20;

/// Planned times grow in steps of this many thousandths, so that a new sample seldom outdates a quote.
const STEP_PERMILLE: i64 = 50;
/// The longest planned time, in thousandths of the stated time.
const PLANNED_MAX_PERMILLE: i64 = 3000;

/// What one operation of a part has taken, as the mean of the middle half of its latest lots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MeasuredTimes {
    /// Lots measured.
    pub lots: u32,
    /// Setup, seconds.
    pub setup_s: i64,
    /// Run time of one piece at speed 1000, ms.
    pub run_ms_per_piece: i64,
    /// Both, over the times that are stated now, thousandths.
    pub ratio_permille: i64,
}

impl Operation {
    /// Setup and run time of a lot at speed 1000, seconds.
    pub fn stated_s(&self, pieces: i64) -> i64 {
        self.setup_s + self.run_s_per_lot + self.piece_ms().saturating_mul(pieces) / 1000
    }

    fn stretched(&self, permille: i64) -> Operation {
        let longer = |time: i64, most: i64| div_up(time.min(most) * permille, ONE).min(most);
        let piece_ms = longer(self.piece_ms(), OPERATION_MAX_S * 1000);
        Operation {
            setup_s: longer(self.setup_s, OPERATION_MAX_S),
            run_s_per_lot: longer(self.run_s_per_lot, OPERATION_MAX_S),
            run_s_per_piece: div_up(piece_ms, 1000),
            run_ms_per_piece: if piece_ms % 1000 == 0 { 0 } else { piece_ms },
            ..self.clone()
        }
    }
}

impl Order {
    /// The time that is planned for operation `k`, in thousandths of its stated time.
    pub fn planned_permille(&self, k: usize) -> i64 {
        let learned = self.options.as_ref().and_then(|options| options.planned_permille.get(k));
        learned.map_or(ONE, |permille| i64::from(*permille).clamp(ONE, PLANNED_MAX_PERMILLE))
    }

    /// Operation `k` with the times that are planned for it. Use it for durations, and `route[k]` for money.
    pub fn planned(&self, k: usize) -> Cow<'_, Operation> {
        match self.planned_permille(k) {
            ONE => Cow::Borrowed(&self.route[k]),
            permille => Cow::Owned(self.route[k].stretched(permille)),
        }
    }

    /// Sets [`Order::planned_permille`] of every operation.
    pub fn set_planned(&mut self, permille: impl Fn(&Order, usize) -> i64) {
        let mut all: Vec<u32> = (0..self.route.len()).map(|k| permille(self, k) as u32).collect();
        if all.iter().all(|permille| i64::from(*permille) == ONE) {
            all.clear();
        }
        if self.options.as_ref().map_or(!all.is_empty(), |options| options.planned_permille != all) {
            Arc::make_mut(self.options.get_or_insert_default()).planned_permille = all;
            // Default options are stored as none.
            self.options.take_if(|options| **options == Default::default());
        }
    }

    /// The same order with the planned times of `booked`, which has the same route.
    pub(crate) fn planned_as(mut self, booked: &Order) -> Order {
        self.set_planned(|_, k| booked.planned_permille(k));
        self
    }
}

impl State {
    fn learns_times(&self) -> bool {
        self.policy.fulfilment.as_ref().is_some_and(|rules| rules.learn_times)
    }

    /// The series of a buyer, a machine or the pool.
    pub fn time_series(&self, kind: SeriesKind, owner: &str) -> Option<&Series> {
        self.learning
            .series
            .get(&key(kind, owner))
            .map(|series| &**series)
            .filter(|series| series.owner == owner)
    }

    /// The series of all buyers.
    pub fn buyer_series(&self) -> impl Iterator<Item = &Series> {
        let all = self.learning.series.from((SeriesKind::Buyer, 0, 0)).map(|(_, series)| &**series);
        all.take_while(|series| series.kind == SeriesKind::Buyer)
    }

    /// The series of a buyer's parts.
    pub fn part_series<'a>(&'a self, buyer: &'a PrincipalId) -> impl Iterator<Item = &'a Series> {
        let all =
            self.learning.series.from(key(SeriesKind::Part, buyer.as_str())).map(|(_, series)| &**series);
        all.take_while(|series| series.kind == SeriesKind::Part && series.owner == buyer.as_str())
    }

    /// How long a machine takes, in thousandths of the planned time.
    pub fn machine_ratio_permille(&self, machine: &MachineId) -> i64 {
        let series = self.time_series(SeriesKind::Machine, machine.as_str()).filter(|_| self.learns_times());
        series.map_or(ONE, |series| series.shrunk(ONE, MACHINE_PRIOR_WEIGHT))
    }

    /// The sigma of the logarithm of actual over planned time, shrunk toward `prior_permille`.
    pub(crate) fn time_spread_permille(&self, prior_permille: i64) -> i64 {
        let series = self.time_series(SeriesKind::Errors, "").filter(|_| self.learns_times());
        series.map_or(prior_permille, |series| series.shrunk(prior_permille, SPREAD_PRIOR_WEIGHT))
    }

    /// What operation `k` of a buyer's part has taken. The ratio is to `stated`, so times that the buyer has corrected are not
    /// lengthened again.
    pub fn measured_times(
        &self,
        buyer: &PrincipalId,
        part: &str,
        k: usize,
        stated: &Operation,
    ) -> Option<MeasuredTimes> {
        let series = self.learning.series.get(&part_key(buyer.as_str(), part, k as u32, stated.class.name()));
        let samples = &series.filter(|series| series.owner == buyer.as_str())?.samples;
        let cycles =
            samples.iter().map(|lot| (lot.run_s - stated.run_s_per_lot).max(0) * 1000 / lot.pieces.max(1));
        Some(MeasuredTimes {
            lots: samples.len() as u32,
            setup_s: midmean(samples.iter().map(|lot| lot.setup_s)),
            run_ms_per_piece: midmean(cycles),
            ratio_permille: midmean(
                samples.iter().map(|lot| ratio(lot.setup_s + lot.run_s, stated.stated_s(lot.pieces))),
            ),
        })
    }

    /// The expected time of operation `k`, in thousandths of its stated time.
    fn expected_permille(&self, buyer: &PrincipalId, order: &Order, k: usize) -> i64 {
        let (stated, own) = (&order.route[k], |kind| self.time_series(kind, buyer.as_str()));
        let usual = match order.program(k).filter(|program| program.cycle_ms > 0) {
            Some(program) => own(SeriesKind::Programs).map_or(ONE, |series| {
                let cycle_ms = i64::from(program.cycle_ms) * series.estimate_permille / ONE;
                shrink(ratio(cycle_ms, stated.piece_ms()), series.samples.len(), ONE, BUYER_PRIOR_WEIGHT)
            }),
            None if order.booked_answer().is_some() => ONE,
            None => {
                let pool = self.time_series(SeriesKind::Pool, "").map_or(ONE, |pool| pool.estimate_permille);
                own(SeriesKind::Buyer).map_or(pool, |series| series.shrunk(pool, BUYER_PRIOR_WEIGHT))
            }
        };
        let part =
            order.details.as_ref().and_then(|details| self.measured_times(buyer, &details.part, k, stated));
        match part {
            // These times have proved enough, so the buyer's bias in guessing does not apply.
            Some(part) if part.ratio_permille < ONE + STEP_PERMILLE / 2 => ONE,
            Some(part) => shrink(part.ratio_permille, part.lots as usize, usual, PART_PRIOR_WEIGHT),
            None => usual,
        }
    }

    /// Gives a new order the planned times that finished work suggests. A planned time is never shorter than the stated time, which the buyer
    /// pays for, and never so long that it fits no machine's open time.
    pub fn add_learned_times(&self, buyer: &PrincipalId, order: &mut Order) {
        self.add_expected_times(buyer, order);
        self.fit_planned_times(order);
    }

    /// Gives an amended order the booking's planned times if its route is the same, so that it can stay where it is; else new ones.
    pub fn amend_learned_times(&self, id: BookingId, order: &mut Order) {
        let Some(booked) = self.bookings().get(&id.whole()) else { return };
        if booked.order.route != order.route {
            return self.add_learned_times(&booked.buyer, order);
        }
        order.set_planned(|_, k| booked.order.planned_permille(k));
        if order.quantity > booked.order.quantity && order.check(self.now).is_ok() {
            self.fit_planned_times(order);
        }
    }

    /// The first half of [`State::add_learned_times`]. Automatic pause rules are decided between the two.
    pub fn add_expected_times(&self, buyer: &PrincipalId, order: &mut Order) {
        let applies =
            self.learns_times() && !self.learning.series.is_empty() && order.check(self.now).is_ok();
        order.set_planned(|order, k| match applies.then(|| self.expected_permille(buyer, order, k)) {
            Some(expected) if expected >= ONE + STEP_PERMILLE => {
                ((expected + STEP_PERMILLE / 2) / STEP_PERMILLE * STEP_PERMILLE).min(PLANNED_MAX_PERMILLE)
            }
            _ => ONE,
        });
    }

    /// Plans the stated time for operations whose longer planned time fits nowhere, even with nothing else booked.
    pub fn fit_planned_times(&self, order: &mut Order) {
        order.set_planned(|order, k| match order.planned_permille(k) {
            permille if permille > ONE && self.fits_open_time(order, k) => permille,
            _ => ONE,
        });
    }

    fn fits_open_time(&self, order: &Order, k: usize) -> bool {
        let (planned, pieces) = (order.planned(k), div_up(order.quantity, order.lots_max()));
        let holder =
            order.options.as_ref().and_then(|options| options.material_plant.as_ref()).filter(|_| k == 0);
        let mut allowed = self.stations().values().filter(|station| {
            eligible(order, &order.route[k], &station.machine)
                && self.order_admits(order, &station.machine.plant)
                && holder.is_none_or(|plant| *plant == station.machine.plant)
        });
        allowed.any(|station| {
            let work = Occupation::of((BookingId::numbered(0), 0), &planned, pieces, &station.machine, 0);
            let changeover_s = station.machine.longest_changeover_s(&planned.setup_family);
            let from = ceil_tick(self.earliest_start(station).max(order.release));
            let spans = station.open.between(from, LATEST).map(|Window { start, .. }| {
                Occupation { start, ..work }
                    .end_in(&station.open, changeover_s)
                    .map(|end| Window::new(start, end))
            });
            // Work that may pause and runs out of open time does so from every later start too.
            spans
                .take_while(|span| span.is_some() || !work.splittable)
                .flatten()
                .any(|span| !station.spans_teardown(span))
        })
    }
}
