//! Samples from finished operations. They use metered time, which leaves out breakdowns, closed hours and other work.

use super::series::{ONE, Sample, Series, SeriesKind, midmean, ratio};
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::window::TICK_S;
use crate::ledger::Source;
use crate::orders::booking::{Booking, Progress};
use crate::orders::price;
use crate::shopfloor::reports::CountSource;
use crate::shopfloor::worked::Cutoff;
use crate::state::{BookingRule, State};
use std::sync::Arc;

/// Most operations of parts that are kept per buyer; the one that was made longest ago goes first.
const PART_SERIES_MAX: usize = 2000;
/// The pool has a ratio once this many buyers have one, so that none can be read from it.
const POOL_BUYERS_MIN: usize = 4;
/// Samples from which a buyer counts for the pool.
const POOL_SAMPLES_MIN: usize = 3;

impl State {
    /// Updates every series after an operation was finished, its time corrected, or its finish withdrawn.
    pub(crate) fn observe_times(&mut self, id: BookingId, operation: u32) {
        let Some(lot) = self.bookings().get(&id).filter(|_| self.has_fulfilment_rules()).cloned() else {
            return;
        };
        let (k, order, buyer) = (operation as usize, &lot.order, lot.buyer.as_str());
        let Some(place) = lot.steps.get(k).and_then(|step| step.place.as_ref()) else { return };
        let (of, sample) = ((id, operation), self.sample(&lot, k));
        let against = |sample: Option<Sample>, expected: i64| {
            sample.map(|sample| Sample { ratio_permille: ratio(sample.ratio_permille, expected), ..sample })
        };
        let planned = order.planned_permille(k) * self.machine_ratio_permille(&place.machine) / ONE;
        self.put_sample(Series::new(SeriesKind::Errors, ""), of, against(sample, planned));
        self.learn_tail();
        let (kind, own) = match order.program(k).filter(|program| program.cycle_ms > 0) {
            // A plant's times say nothing about the buyer's.
            None => (SeriesKind::Buyer, sample.filter(|_| order.booked_answer().is_none())),
            Some(program) => {
                let per_lot_s = order.route[k].run_s_per_lot;
                let cycles = |sample: Sample| {
                    let estimate_ms = i64::from(program.cycle_ms) * sample.pieces;
                    Sample { ratio_permille: ratio((sample.run_s - per_lot_s) * 1000, estimate_ms), ..sample }
                };
                (SeriesKind::Programs, sample.map(cycles))
            }
        };
        let usual = self.put_sample(Series::new(kind, buyer), of, own);
        self.put_sample(Series::new(SeriesKind::Machine, place.machine.as_str()), of, against(own, usual));
        self.update_pool_ratio();
        if let Some(details) = order.details.as_ref().filter(|details| !details.part.is_empty()) {
            let (part, class) = (details.part.clone(), order.route[k].class.name().to_owned());
            self.put_sample(
                Series { part, operation, class, ..Series::new(SeriesKind::Part, buyer) },
                of,
                sample,
            );
            if self.part_series(&lot.buyer).count() > PART_SERIES_MAX
                && let Some(oldest) =
                    self.part_series(&lot.buyer).min_by_key(|series| series.updated_at).map(Series::key)
            {
                self.learning.series.take(&oldest);
            }
        }
    }

    /// An operation against its stated time; None unless it is finished and its time says how long the work takes.
    pub(super) fn sample(&self, lot: &Booking, k: usize) -> Option<Sample> {
        let (step, stated, operation) = (&lot.steps[k], &lot.order.route[k], k as u32);
        let (place, usage) = (step.place.as_ref()?, self.work(lot.id, operation)?.usage?);
        let machine = &self.stations().get(&place.machine)?.machine;
        let (pieces, actual_s) =
            (lot.pieces_for(operation), usage.setup_s + usage.run_s - place.changeover_s);
        let Progress::Finished { started_at, finished_at, measured_s, .. } = step.progress else {
            return None;
        };
        let is_timed = match usage.source {
            // The minimum that is paid for a shorter time is no measurement.
            Source::Manual if self.applies(BookingRule::PaysEnteredTime, lot.id) => {
                let worked_s = match self.has(Feature::WorkedTime) {
                    true => self.worked_s(lot, k, Cutoff::finish(finished_at, pieces, true)),
                    false => finished_at - started_at,
                };
                usage.setup_s + usage.run_s <= measured_s.max(worked_s)
            }
            Source::Measured | Source::Manual | Source::Corrected => true,
            Source::Planned | Source::Interrupted => false,
        };
        let waited_for_approval = k + 1 == lot.steps.len()
            && lot.order.options.as_ref().is_some_and(|options| options.first_article);
        // A slot, an assumed count and a wait for approval say nothing about the stated time.
        if lot.order.is_slot()
            || !is_timed
            || self.count_source(lot, operation) == CountSource::Assumed
            || waited_for_approval
            || pieces == 0
            || actual_s < TICK_S
        {
            return None;
        }
        let fixed_s = usage.run_s.min(stated.run_s_per_lot);
        Some(Sample {
            lot: lot.id,
            operation,
            pieces,
            setup_s: (usage.setup_s - place.changeover_s).max(0),
            run_s: fixed_s + (usage.run_s - fixed_s) * machine.speed_permille / ONE,
            ratio_permille: ratio(actual_s, stated.setup_s + price::reckon(stated, pieces, machine).run_s),
        })
    }

    /// Replaces an operation's sample in the series that begins as `empty`, and returns the new estimate.
    fn put_sample(&mut self, empty: Series, of: (BookingId, u32), sample: Option<Sample>) -> i64 {
        let key = empty.key();
        let mut series = self.learning.series.take(&key).map_or(empty, Arc::unwrap_or_clone);
        series.replace(of, sample);
        let estimate = series.estimate_permille;
        if !series.samples.is_empty() {
            self.learning.series.put(key, Arc::new(Series { updated_at: self.now, ..series }));
        }
        estimate
    }

    /// Each buyer counts once, so that a large one cannot lengthen everybody's planned times. O(buyers).
    fn update_pool_ratio(&mut self) {
        let ratios: Vec<i64> = self
            .buyer_series()
            .filter(|series| series.samples.len() >= POOL_SAMPLES_MIN)
            .map(|series| series.shrunk(ONE, 1))
            .collect();
        let pool = Series { updated_at: self.now, ..Series::new(SeriesKind::Pool, "") };
        if ratios.len() < POOL_BUYERS_MIN {
            self.learning.series.take(&pool.key());
        } else {
            let estimate_permille = midmean(ratios.into_iter());
            self.learning.series.put(pool.key(), Arc::new(Series { estimate_permille, ..pool }));
        }
    }
}
