//! What an idle machine can start now, of own and pool work.

use super::plan::{Held, Stage};
use super::view::OwnPlan;
use crate::base::id::BookingId;
use crate::base::window::{Window, ceil_tick};
use crate::schedule::line::{Occupation, Phase, Station};
use crate::state::State;

/// A step in a machine's queue.
struct Queued {
    id: BookingId,
    operation: u32,
    place: Window,
    work_s: i64,
    is_running: bool,
    is_ready: bool,
}

impl State {
    /// The operations that are ready, and are either next on their idle machine or would end before the next one starts. `own` is
    /// the plan of the machine's owner.
    pub fn startable(&self, station: &Station, own: Option<&OwnPlan<'_>>) -> Vec<(BookingId, u32)> {
        let mut queue: Vec<Queued> = station.line.iter().filter_map(|work| self.queued(work)).collect();
        if let Some((own, line)) = own.zip(self.own_line(station)) {
            queue.extend(line.iter().map(|held| queued_step(own, held)));
        }
        if station.down.is_some() || queue.iter().any(|step| step.is_running) {
            return Vec::new();
        }

        let delays_nothing = |step: &Queued| {
            // Work whose whole time has passed without its pieces has no claim on the machine.
            let is_ahead =
                |other: &&Queued| other.place < step.place && (other.is_ready || other.place.end > self.now);
            let end = station.open.go_on(self.now, step.work_s);
            queue.iter().filter(is_ahead).all(|other| end <= other.place.start)
        };
        queue
            .iter()
            .filter(|step| step.is_ready && delays_nothing(step))
            .map(|step| (step.id, step.operation))
            .collect()
    }

    fn queued(&self, work: &Occupation) -> Option<Queued> {
        let (id, operation) = work.operation().filter(|_| work.phase != Phase::Done)?;
        let lot = self.bookings().get(&id)?;

        Some(Queued {
            id,
            operation,
            place: work.window(),
            work_s: work.changeover_s + work.work_s,
            is_running: work.phase == Phase::Running,
            is_ready: !lot.order.is_slot() && self.is_ready(lot, operation),
        })
    }
}

fn queued_step(own: &OwnPlan<'_>, held: &Held) -> Queued {
    let (of, k) = own.step_of(held.task);
    let task = &of.route[k];
    let now = own.state.now;
    let is_next = task.has_pieces || !own.earlier_runs(of, k).any(|(run, at)| run.route[at].is_open());
    let has_all_pieces = is_next && own.parts_ready_at(of, k).is_some_and(|at| at <= now);

    let is_due = task.start <= ceil_tick(now);
    let has_batch = is_due && own.batch_into(of, k).is_some() && of.route[k - 1].stage == Stage::Running;
    // Only the plan knows when its tools are free, and whether its cycle fits the shift.
    let may_start = task.pinned_start <= now && (is_due || !own.has_demands(of, k));

    Queued {
        id: of.record.id(),
        operation: k as u32,
        place: held.planned,
        work_s: task.setup_s + task.run_s,
        is_running: task.stage == Stage::Running,
        is_ready: may_start && (has_all_pieces || has_batch),
    }
}
