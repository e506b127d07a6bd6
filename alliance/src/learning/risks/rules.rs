//! Learning the tail of overruns and the rate of breakdowns, and correcting the forecast by the promises kept and missed.
//!
//! The correction follows adaptive conformal prediction: each decided promise moves it by the difference between what happened
//! and what was stated. Unless it reaches a limit, those differences therefore sum to a bounded amount, however wrong the model is.

use super::{LearnedRisks, Outages, POOL, PoolRisks};
use crate::base::id::MachineId;
use crate::base::window::{STAYS_S, Window};
use crate::learning::series::SeriesKind;
use crate::schedule::assumptions::{Assumptions, Breakdowns, Correction, QUANTILES_BP, exp_permille};
use crate::schedule::line::Station;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use std::sync::Arc;

/// The log-normal quantiles count as this many samples.
const TAIL_PRIOR_WEIGHT: i64 = 32;
/// A quantile with fewer samples above it can only raise the log-normal one.
const TAIL_SAMPLES_MIN: i64 = 2;
/// How long an outage is remembered.
const OUTAGES_KEEP_S: i64 = 90 * DAY_S;
/// Most outages that are kept of one machine.
const OUTAGES_MAX: usize = 32;
/// An outage counts as at most this long, because work moves elsewhere.
const OUTAGE_MAX_S: i64 = 2 * DAY_S;
/// Rates are taken over at least this time, so that one early outage does not dominate.
const OBSERVED_MIN_S: i64 = 7 * DAY_S;
/// The pool's rate counts as this many of a machine's own outages.
const OUTAGE_PRIOR_WEIGHT: i64 = 4;
/// How far one wholly unexpected miss raises the logarithm of the correction, millionths.
const STEP_PPM: i64 = 60_000;
/// The limits of that logarithm: factors of 0.8 and 8.
const CORRECTION_PPM: (i64, i64) = (-223_000, 2_080_000);
/// The correction aims at this share of the stated misses, because the service level is a minimum and outcomes arrive late.
const AIM_PERCENT: i64 = 85;

impl State {
    fn pool_risks(&self) -> Option<&PoolRisks> {
        self.risks.pool.get(&POOL).filter(|_| self.has_adaptive_reserves()).map(|row| &**row)
    }

    fn edit_risks(&mut self, edit: impl FnOnce(&State, &mut PoolRisks)) {
        if self.has_adaptive_reserves() {
            let mut risks =
                self.pool_risks().cloned().unwrap_or(PoolRisks { since: self.now, ..PoolRisks::default() });
            edit(self, &mut risks);
            self.risks.pool.put(POOL, Arc::new(risks));
        }
    }

    /// What adaptive reserves assume; None if the policy has none.
    pub fn learned_risks(&self) -> Option<LearnedRisks> {
        let assumed = self.learned_assumptions(Assumptions::of_spread(self.forecast_spread_permille()));
        let breakdowns = self.pool_risks().and_then(|risks| self.pool_breakdowns(risks));
        self.has_adaptive_reserves().then_some(LearnedRisks {
            tail_permille: assumed.factors[4].0,
            breakdown_interval_s: breakdowns.map_or(0, |it| it.interval_s),
            breakdown_s: breakdowns.map_or(0, |it| it.length_s),
            correction_permille: assumed.correction.0,
        })
    }

    pub(crate) fn learned_assumptions(&self, mut assumed: Assumptions) -> Assumptions {
        assumed.rescue_fen = if self.has_adaptive_reserves() { self.overtime_limit_fen() } else { 0 };
        let Some(risks) = self.pool_risks() else { return assumed };
        assumed.correction = Correction(exp_permille(risks.correction_ppm / 1000));
        let mut lower = 0;
        for (((factor, _), measured), bp) in
            assumed.factors.iter_mut().zip(&risks.overruns_permille).zip(QUANTILES_BP)
        {
            let blended = (measured * risks.samples + *factor * TAIL_PRIOR_WEIGHT)
                / (risks.samples + TAIL_PRIOR_WEIGHT);
            let is_rare = risks.samples * (10_000 - bp) < TAIL_SAMPLES_MIN * 10_000;
            lower = blended.max(lower).max(if is_rare { *factor } else { 0 });
            *factor = lower;
        }
        assumed
    }

    /// Takes the quantiles of the latest errors.
    pub(in crate::learning) fn learn_tail(&mut self) {
        self.edit_risks(|state, risks| {
            let samples =
                state.time_series(SeriesKind::Errors, "").into_iter().flat_map(|series| &series.samples);
            let mut ratios: Vec<i64> = samples.map(|sample| sample.ratio_permille).collect();
            ratios.sort_unstable();
            risks.samples = ratios.len() as i64;
            let quantile = |bp: &i64| ratios.get(ratios.len() * *bp as usize / 10_000).copied();
            risks.overruns_permille = QUANTILES_BP.iter().filter_map(quantile).collect();
        });
    }

    /// Moves the correction by a decided promise, or with a `sign` of -1 takes that back.
    pub(in crate::learning) fn correct_confidence(&mut self, stated_bp: u32, is_kept: bool, sign: i64) {
        let expected_bp = (10_000 - i64::from(stated_bp)) * AIM_PERCENT / 100;
        let surprise_bp = if is_kept { 0 } else { 10_000 } - expected_bp;
        self.edit_risks(|_, risks| {
            let moved = risks.correction_ppm + sign * STEP_PPM * surprise_bp / 10_000;
            risks.correction_ppm = moved.clamp(CORRECTION_PPM.0, CORRECTION_PPM.1);
        });
    }

    fn observed_s(&self, risks: &PoolRisks) -> i64 {
        (self.now - risks.since).max(OBSERVED_MIN_S)
    }

    fn pool_breakdowns(&self, risks: &PoolRisks) -> Option<Breakdowns> {
        let interval_s = (self.observed_s(risks) * risks.machines).checked_div(risks.outages)?;
        Some(Breakdowns { interval_s, length_s: risks.outage_s })
    }

    /// A machine's rate, shrunk toward the pool's.
    pub(crate) fn breakdowns_of(&self, machine: &MachineId) -> Option<Breakdowns> {
        let risks = self.pool_risks()?;
        let pool = self.pool_breakdowns(risks)?;
        let own = self
            .risks
            .outages
            .get(machine)
            .map_or(0, |it| it.windows.iter().filter(|it| it.end >= risks.since).count());
        let interval_s = (self.observed_s(risks) + OUTAGE_PRIOR_WEIGHT * pool.interval_s)
            / (own as i64 + OUTAGE_PRIOR_WEIGHT);
        Some(Breakdowns { interval_s, ..pool })
    }

    /// Counts the outages of lent machines that this entry has ended. A stop of minutes delays nothing.
    pub(crate) fn record_outages(&mut self) {
        if !self.has_adaptive_reserves() {
            return;
        }
        let ended = |(id, old, new): (&MachineId, Option<&Arc<Station>>, Option<&Arc<Station>>)| {
            let (down, new) = (old?.down.as_ref()?, new?);
            let window = Window::new(down.since, self.now);
            (new.down.is_none() && !new.open.is_empty() && window.length() > STAYS_S)
                .then(|| (id.clone(), window))
        };
        for (machine, window) in self.stations().changed().filter_map(ended).collect::<Vec<_>>() {
            let mut windows = self.risks.outages.get(&machine).map_or_else(Vec::new, |it| it.windows.clone());
            windows.push(window);
            windows.drain(..windows.len().saturating_sub(OUTAGES_MAX));
            self.risks.outages.put(machine.clone(), Arc::new(Outages { machine, windows }));
            self.edit_risks(|state, risks| {
                risks.since = risks.since.max(state.now - OUTAGES_KEEP_S);
                let all = state
                    .risks
                    .outages
                    .values()
                    .flat_map(|it| &it.windows)
                    .filter(|it| it.end >= risks.since);
                let lengths: Vec<i64> = all.map(|it| it.length().min(OUTAGE_MAX_S)).collect();
                risks.machines =
                    state.stations().values().filter(|station| !station.open.is_empty()).count() as i64;
                risks.outages = lengths.len() as i64;
                risks.outage_s = lengths.iter().sum::<i64>() / risks.outages.max(1);
            });
        }
    }
}
