//! Steers the search by the relaxation's solution: which jobs it accepts, and where and when it runs them.

use super::greedy;
use super::state::{Score, State};
use crate::model::{Fen, Instance, Job, Mode, Tick};
use crate::place::Placer;

/// Start times kept for each mode.
pub(crate) const QUANTILES: usize = 4;
/// Modes and start times kept for each operation.
const PLACES: usize = 24;
/// A mode is left out if its probability is below this share of the best one's.
const UNLIKELY: f64 = 0.01;
/// The surcharge, in units, on a mode that is e times less likely than the best.
const SURCHARGE: f64 = 0.1;

/// The probability that an operation starts its work in a mode at a time.
pub(crate) struct Likelihood {
    pub(crate) mode: usize,
    pub(crate) start: Tick,
    pub(crate) probability: f64,
}

struct Advice {
    /// The job with only its likely modes, each with a surcharge for being less likely than the best.
    job: Job,
    /// For each of those modes: earliest starts to choose from.
    starts: Vec<[Tick; QUANTILES]>,
    acceptance: f64,
    /// By operation: equally likely modes and starts, in order of time.
    places: Vec<Option<[(u32, u32); PLACES]>>,
    cost: Fen,
}

pub struct Guide {
    jobs: Vec<Advice>,
}

fn mass(slots: &[Likelihood]) -> f64 {
    slots.iter().map(|slot| slot.probability).sum()
}

/// Evenly spaced quantiles of a distribution that is not empty.
fn quantiles<const N: usize>(slots: &[Likelihood]) -> [&Likelihood; N] {
    let (total, mut at, mut passed) = (mass(slots), 0, slots[0].probability);
    std::array::from_fn(|q| {
        while at + 1 < slots.len() && passed < total * (q as f64 + 0.5) / N as f64 {
            at += 1;
            passed += slots[at].probability;
        }
        &slots[at]
    })
}

impl Guide {
    /// Builds a guide. `likelihoods` lists the likely slots for a job and operation. `unit` is the scale of the surcharges,
    /// in fen.
    pub(crate) fn new(
        instance: &Instance,
        unit: f64,
        likelihoods: impl Fn(usize, usize, &mut Vec<Likelihood>),
    ) -> Guide {
        let mut listed = Vec::new();
        let advise = |(j, job): (usize, &Job)| {
            let mut advice = Advice {
                job: job.clone(),
                starts: Vec::new(),
                acceptance: 0.0,
                places: vec![None; job.ops.len()],
                cost: 0,
            };
            let mut cost = 0.0;
            for (k, op) in advice.job.ops.iter_mut().enumerate() {
                listed.clear();
                likelihoods(j, k, &mut listed);
                if listed.is_empty() || op.fixed.is_some() {
                    advice.starts.extend(op.modes.iter().map(|mode| [mode.earliest; QUANTILES]));
                    continue;
                }
                listed.sort_by_key(|slot| slot.start);
                let places = quantiles(&listed);
                for slot in places {
                    let mode = &op.modes[slot.mode];
                    let late =
                        if k + 1 == job.ops.len() { job.tardiness(slot.start + mode.duration) } else { 0 };
                    cost += (mode.cost + late) as f64 / PLACES as f64;
                }
                advice.places[k] = Some(places.map(|slot| (slot.mode as u32, slot.start.max(0) as u32)));
                advice.acceptance = advice.acceptance.max(mass(&listed).min(1.0));
                listed.sort_by_key(|slot| slot.mode);
                let by_mode = || listed.chunk_by(|a, b| a.mode == b.mode);
                let best = by_mode().map(mass).fold(0.0, f64::max);
                op.modes.clear();
                for slots in by_mode().filter(|slots| mass(slots) >= UNLIKELY * best) {
                    let (mode, total) = (&job.ops[k].modes[slots[0].mode], mass(slots));
                    let matrix = &instance.shop.setups[instance.shop.machines[mode.machine].setup];
                    let setup = matrix.longest_into(op.family);
                    advice.starts.push(quantiles(slots).map(|slot| (slot.start - setup).max(mode.earliest)));
                    op.modes.push(Mode {
                        cost: mode.cost + (SURCHARGE * unit * (best / total).ln()) as Fen,
                        ..mode.clone()
                    });
                }
            }
            let out = job.rejection_cost.map_or(cost, |out| out as f64);
            advice.cost = (out + advice.acceptance * (cost - out)) as Fen;
            advice
        };
        Guide { jobs: instance.jobs.iter().enumerate().map(advise).collect() }
    }

    pub(crate) fn acceptance(&self, job: usize) -> f64 {
        self.jobs[job].acceptance
    }

    /// What the job costs in the relaxation, without trips and changeovers.
    pub(crate) fn expected_cost(&self, job: usize) -> Fen {
        self.jobs[job].cost
    }

    /// A likely mode and start of an operation, from the earliest at `share` 0 to the latest near 1.
    pub(crate) fn place(&self, job: usize, op: usize, share: f64) -> Option<(usize, Tick)> {
        let (mode, start) = self.jobs[job].places[op].as_ref()?[(share * PLACES as f64) as usize];
        Some((mode as usize, start.into()))
    }

    /// Inserts a job on likely machines, no earlier than a quantile of its likely starts, if that adds less than `limit`.
    pub(crate) fn insert(
        &mut self,
        state: &mut State<'_>,
        placer: &mut Placer,
        job: usize,
        quantile: usize,
        limit: Score,
    ) -> bool {
        let advice = &mut self.jobs[job];
        for (mode, starts) in advice.job.ops.iter_mut().flat_map(|op| &mut op.modes).zip(&advice.starts) {
            mode.earliest = starts[quantile];
        }
        state.find_as(placer, job, &advice.job, limit);
        placer.cheapest().map(|label| state.insert(placer, job, label)).is_some()
    }

    /// A plan by rounding the relaxation's solution.
    pub(crate) fn round<'a>(&mut self, instance: &'a Instance, stop: &dyn Fn() -> bool) -> State<'a> {
        let (mut state, placer) =
            (State::load(instance, greedy::frozen_chains(instance)), &mut Placer::default());
        let mut order = greedy::insertion_order(instance);
        order.sort_by_cached_key(|&j| {
            let advice = &self.jobs[j];
            // Valuable jobs tend to be long, and only fit while windows are still empty.
            let stake = advice.job.rejection_cost.unwrap_or(-advice.job.due);
            (
                !state.is_frozen(j),
                advice.job.rejection_cost.is_some(),
                (4.0 * (1.0 - advice.acceptance)) as u8,
                std::cmp::Reverse(stake),
            )
        });
        for &j in order.iter().take_while(|_| !stop()) {
            let (limit, is_promised) =
                (state.rejection_penalty(j), instance.jobs[j].rejection_cost.is_none());
            if state.contains(j) || self.acceptance(j) < 0.3 && !is_promised {
                continue;
            }
            if !self.insert(&mut state, placer, j, 0, limit) {
                state.insert_best(placer, j, limit);
            }
        }
        state.shift_left();
        greedy::insert_all(&mut state, placer, &order, stop);
        state
    }
}
