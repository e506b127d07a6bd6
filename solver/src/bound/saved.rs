//! Multipliers that outlive their instance, keyed by ids and absolute time.

use std::collections::HashMap;

use super::dual::Dual;
use super::network::Lane;
use crate::model::{Instance, Tick};

/// A lane within its job: operations that follow it, machine id, and which of that machine's lanes it is. Operations are
/// counted from the end because finished ones leave the job at the front.
type LaneKey = (usize, String, usize);

#[derive(Clone, Debug, Default)]
pub struct Multipliers {
    /// The absolute tick that the ends are counted from.
    origin: Tick,
    /// By job id and lane: the end and the multiplier of each slot.
    jobs: HashMap<String, HashMap<LaneKey, Vec<(u32, f32)>>>,
    /// How far the temperature had fallen, from 0 to 1.
    pub(super) progress: f64,
}

fn lanes<'a>(
    instance: &'a Instance,
    network: &'a super::network::Network,
    j: usize,
) -> impl Iterator<Item = (LaneKey, &'a Lane)> {
    let ops = &instance.jobs[j].ops;
    ops.iter().enumerate().flat_map(move |(k, op)| {
        let by_mode = network.lanes(j, k).chunk_by(|a, b| a.mode == b.mode);
        let priced = by_mode.filter(|lanes| op.modes[lanes[0].mode].duration >= network.cell);
        priced.flat_map(|lanes| lanes.iter().enumerate()).map(move |(n, lane)| {
            ((ops.len() - k, instance.shop.machines[op.modes[lane.mode].machine].id.clone(), n), lane)
        })
    })
}

impl Multipliers {
    pub(super) fn save(instance: &Instance, dual: &Dual, origin: Tick, progress: f64) -> Multipliers {
        let values = |lane: &Lane| {
            lane.slots.clone().map(|i| (dual.network.slots[i].end, dual.multipliers[i])).collect()
        };
        let of_job = |j| lanes(instance, &dual.network, j).map(|(key, lane)| (key, values(lane))).collect();
        let jobs = instance.jobs.iter().enumerate().map(|(j, job)| (job.id.clone(), of_job(j))).collect();
        Multipliers { origin, jobs, progress }
    }

    /// Gives each slot the multiplier of the saved slot that is nearest in time. Returns the share of jobs that were known.
    pub(super) fn restore(&self, instance: &Instance, dual: &mut Dual, origin: Tick) -> f64 {
        let mut known = 0;
        for (j, job) in instance.jobs.iter().enumerate() {
            let Some(saved) = self.jobs.get(&job.id) else { continue };
            known += 1;
            for (key, lane) in lanes(instance, &dual.network, j) {
                let Some(mut values) =
                    saved.get(&key).or_else(|| saved.get(&(key.0, key.1, 0))).map(Vec::as_slice)
                else {
                    continue;
                };
                for i in lane.slots.clone() {
                    let end = Tick::from(dual.network.slots[i].end) + origin - self.origin;
                    while values.len() > 1
                        && end.abs_diff(values[1].0.into()) <= end.abs_diff(values[0].0.into())
                    {
                        values = &values[1..];
                    }
                    dual.multipliers[i] = values[0].1;
                }
            }
        }
        f64::from(known) / instance.jobs.len().max(1) as f64
    }
}
