//! The plants' own jobs. Each is one stretch of the time that the demo's alliance keeps for itself, announced at short notice.

use super::time_errors::TimeErrors;
use millpool_alliance::own::{OwnOrder, OwnStep};
use millpool_alliance::window::floor_tick;
use millpool_alliance::{MachineId, MemberId, PlantId, Window};
use millpool_demo::alliance::{Alliance, DAY_S};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::ops::RangeInclusive;

/// How long before its material arrives a job is known, seconds.
const NOTICE_S: RangeInclusive<i64> = DAY_S..=5 * DAY_S;
/// How long after the end of its block a job is due, seconds.
const SLACK_S: i64 = DAY_S;
/// The part of a job that is repeated after an interruption, seconds. It is the mean setup of the pool's orders.
const SETUP_S: i64 = 1200;

/// One operation on one machine.
pub(super) struct OwnJob {
    pub(super) member: MemberId,
    pub(super) plant: PlantId,
    pub(super) machine: MachineId,
    pub(super) known_at: i64,
    /// The time that its plant would block. Its material arrives at the start.
    pub(super) block: Window,
    /// The time that it really takes, seconds.
    pub(super) actual_s: i64,
}

impl OwnJob {
    pub(super) fn due(&self) -> i64 {
        self.block.end + SLACK_S
    }

    pub(super) fn setup_s(&self) -> i64 {
        SETUP_S.min(floor_tick(self.block.length() / 2))
    }

    /// The job as an own order, whose reference is its index.
    pub(super) fn order(&self, index: usize) -> OwnOrder {
        let run_ms = 1000 * (self.block.length() - self.setup_s());
        let step = OwnStep::on(&[self.machine.as_str()], self.setup_s() as u32, run_ms as u32);
        let order = OwnOrder::new(&index.to_string(), self.plant.clone(), 1, self.due(), vec![step]);
        OwnOrder { release: self.block.start, ..order }
    }
}

/// Turns the offers' exceptions that start before `until` into jobs with wrong times, sorted by arrival and member.
pub(super) fn take_from(alliance: &mut Alliance, until: i64, errors: &TimeErrors) -> Vec<OwnJob> {
    let (mut random, mut jobs) = (StdRng::seed_from_u64(alliance.blueprint.seed ^ 0x6f_776e), Vec::new());
    for plant in &alliance.plants {
        let machines = alliance.machines.iter().zip(&mut alliance.offers);
        for (machine, offer) in machines.filter(|(machine, _)| machine.plant_id == plant.id) {
            for window in offer.except.extract_if(.., |window| window.start_s < until) {
                let block = Window::new(window.start_s, window.end_s);
                jobs.push(OwnJob {
                    member: MemberId::trusted(&plant.member_id),
                    plant: PlantId::trusted(&plant.id),
                    machine: MachineId::trusted(&machine.id),
                    known_at: floor_tick(block.start - random.random_range(NOTICE_S))
                        .max(alliance.blueprint.start_s),
                    block,
                    actual_s: (block.length() as f64 * errors.draw(&mut random)).ceil() as i64,
                });
            }
        }
    }
    jobs.sort_by_key(|job| job.known_at);
    jobs
}
