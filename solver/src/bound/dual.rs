//! The dual function on one network: its multipliers, its value, and a step of smoothed ascent.

use super::job::{JobPaths, Subproblem};
use super::machine::MachinePaths;
use super::network::Network;
use super::semiring::{Exact, PER_FEN, Semiring, is_feasible};
use crate::model::{Fen, Instance};

/// The range of step lengths. Longer ones oscillate, because the slots of a path move together.
const STEP: (f32, f32) = (0.01, 0.08);
/// A step length grows by the first while its gradient keeps its sign, and is multiplied by the second otherwise.
const STEP_CHANGE: (f32, f32) = (0.003, 0.85);
/// The share of the velocity that is kept when it goes with the gradient, and against it.
const MOMENTUM: (f32, f32) = (0.93, 0.85);
/// The largest gradient, in temperatures.
const GRADIENT_MAX: f32 = 1.0;
/// A slot with a regret of this many temperatures has a negligible probability.
pub(super) const NEGLIGIBLE: f32 = 10.0;

pub(super) struct Dual {
    pub(super) network: Network,
    /// By slot: what the job pays and the machine earns, in fen.
    pub(super) multipliers: Vec<f32>,
    /// By slot: the last change of the multiplier.
    pub(super) velocity: Vec<f32>,
    /// By slot: the step length, with the sign of the last gradient.
    pub(super) steps: Vec<f32>,
    /// By slot: what using it costs its job above the job's optimum. When smoothed, `-temperature * ln(probability)`.
    pub(super) job_regrets: Vec<f32>,
    /// The same for its machine; NaN for a slot without an edge.
    pub(super) machine_regrets: Vec<f32>,
}

impl Dual {
    pub(super) fn new(network: Network) -> Dual {
        let each = |value: f32| vec![value; network.slots.len()];
        Dual {
            multipliers: each(0.0),
            velocity: each(0.0),
            steps: each(STEP.1),
            job_regrets: each(0.0),
            machine_regrets: each(f32::NAN),
            network,
        }
    }

    pub(super) fn subset(&self, slots: &[u32]) -> Dual {
        let pick = |values: &[f32]| slots.iter().map(|&slot| values[slot as usize]).collect();
        Dual {
            network: self.network.subset(slots),
            multipliers: pick(&self.multipliers),
            velocity: pick(&self.velocity),
            steps: pick(&self.steps),
            job_regrets: pick(&self.job_regrets),
            machine_regrets: pick(&self.machine_regrets),
        }
    }

    /// Solves all subproblems, and returns the dual value in score units; `None` on `stop`.
    pub(super) fn evaluate<S: Semiring>(
        &mut self,
        instance: &Instance,
        semiring: S,
        with_regrets: bool,
        stop: &dyn Fn() -> bool,
    ) -> Option<i128> {
        let problem =
            Subproblem { semiring, instance, network: &self.network, multipliers: &self.multipliers };
        let (mut jobs, mut machines, mut value) = (JobPaths::default(), MachinePaths::default(), 0);
        for j in 0..instance.jobs.len() {
            (j % 16 != 0 || !stop()).then_some(())?;
            let total = jobs.forward(problem, j);
            if with_regrets {
                jobs.backward(problem, j, total, &mut self.job_regrets);
            }
            // With a promised job that fits nowhere there is no plan, and any bound is valid.
            value -= if is_feasible(total) { total.into() } else { 0 };
        }
        for m in 0..self.network.graphs.len() {
            (!stop()).then_some(())?;
            let total = machines.forward(problem, m);
            if with_regrets {
                machines.backward(problem, m, total, &mut self.machine_regrets);
            }
            value -= i128::from(total);
        }
        Some(value)
    }

    /// The bound that the multipliers prove. Costs are whole fen, so it is rounded up.
    pub(super) fn prove(
        &mut self,
        instance: &Instance,
        with_regrets: bool,
        stop: &dyn Fn() -> bool,
    ) -> Option<Fen> {
        let value = self.evaluate(instance, Exact, with_regrets, stop)?;
        Some((value.clamp(0, Fen::MAX.into()) as u64).div_ceil(PER_FEN as u64) as Fen)
    }

    /// Raises each multiplier whose job wants the slot more than its machine does, and lowers the others.
    pub(super) fn ascend(&mut self, temperature: f32) {
        let clip = GRADIENT_MAX * temperature;
        let regrets = self.machine_regrets.iter().zip(&self.job_regrets);
        let states = self.multipliers.iter_mut().zip(&mut self.velocity).zip(&mut self.steps);
        for (((multiplier, velocity), step), (&machine, &job)) in states.zip(regrets) {
            // A slot that one side cannot use only has to become unlikely for the other.
            let is_settled = !(machine - job).is_finite()
                && (machine.is_nan() || machine.min(job) > NEGLIGIBLE * temperature);
            let gradient = if is_settled { 0.0 } else { (machine - job).clamp(-clip, clip) };
            let length = if gradient * *step < 0.0 {
                step.abs() * STEP_CHANGE.1
            } else {
                (step.abs() + STEP_CHANGE.0).min(STEP.1)
            };
            *step = length.max(STEP.0).copysign(gradient);
            *velocity = if gradient * *velocity < 0.0 { MOMENTUM.1 } else { MOMENTUM.0 } * *velocity
                + length * gradient;
            *multiplier += *velocity;
        }
    }
}
