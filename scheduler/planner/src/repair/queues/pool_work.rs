//! The pool's lots in the queues, and how early their steps may start.

use super::lapses::is_offered_early;
use super::model::{Link, Order, Place, Queues, Step, Work};
use crate::cost::DueDatePenalty;
use crate::pool::available_from;
use millpool_alliance::fulfilment::JobStage;
use millpool_alliance::line::{Station, Use};
use millpool_alliance::window::{LATEST, ceil_tick};
use millpool_alliance::{Booking, Status};

impl<'a> Queues<'a> {
    pub(super) fn add_lot(&mut self, lot: &'a Booking) {
        let order = self.orders.len();
        let first = self.steps.len();
        let begun = lot.steps.iter().rposition(|step| !step.is_planned()).map_or(0, |last| last + 1);
        let gap = lot.steps.iter().position(|step| step.place.is_none());
        let has_rest = |k: usize| lot.steps[k].pause().is_some_and(|pause| pause.left_s > 0);
        let planned = (0..lot.steps.len()).filter(|k| lot.steps[*k].is_planned() || has_rest(*k));

        for k in planned.clone() {
            // A displaced lot has no slack to give before the gap, and is placed again after it.
            let latest_end = match gap {
                Some(gap) if k < gap => 0,
                Some(_) => LATEST,
                None => lot.work_due() + lot.lateness_s().unwrap_or(0) - tail_s(lot, k),
            };
            let place = self.place_of(lot, k);
            let step = self.add_step(Step {
                is_fixed: k < begun || place.is_some_and(|place| self.is_fixed(lot, k, place)),
                ..Step::new(Work::Pool { lot, operation: k }, order, place, latest_end)
            });

            if k > begun {
                self.link(Link { step: step - 1, lag_s: lot.order.route[k - 1].wait_after_s() }, step);
            }
        }

        if self.steps.len() > first {
            self.orders.push(Order {
                steps: first..self.steps.len(),
                penalty: DueDatePenalty::of_lot(self.state, lot),
            });
        }
    }

    fn place_of(&self, lot: &Booking, k: usize) -> Option<Place> {
        let place = lot.steps[k].place.as_ref()?;
        let machine = self.index(&place.machine)?;
        let line = &self.machines[machine].station.line;
        let near = line.partition_point(|work| work.start < place.start);
        let at = near + line[near..].iter().position(|work| work.is_of(&lot.id, k as u32))?;

        Some(Place {
            occupation: Some(line[at]),
            has_tooling: line[..at].last().is_some_and(|before| before.purpose == Use::Tooling),
            ..Place::new(machine, line[at].window())
        })
    }

    fn is_fixed(&self, lot: &Booking, k: usize, place: Place) -> bool {
        // Work that is due may be running without a report, unless its machine is known to do something else.
        let may_be_running = place.window.start < self.state.now()
            && !self.machines[place.machine].runs_own_step
            && !is_offered_early(self.state, lot, k);

        may_be_running
            || lot.order.is_slot()
            || lot.status == Status::Held
            || self.state.silent_since(&lot.steps[k]).is_some()
    }

    /// The earliest start of a step on its machine, whatever the other open steps do.
    pub(super) fn floor(&self, step: usize) -> i64 {
        *self.steps[step].floor.get_or_init(|| self.pool_floor(step).unwrap_or(self.from))
    }

    fn pool_floor(&self, step: usize) -> Option<i64> {
        let Step { work: Work::Pool { lot, operation }, was, .. } = self.steps[step] else { return None };
        let was = was?;
        let station = self.machines[was.machine].station;

        let sooner = match self.state.ready_from(lot, operation as u32) {
            Some(ready) => Some(ready.max(self.state.now() + station.shortest_notice_s())),
            None => {
                let pieces_due = self.state.pieces_due(&lot.order, operation).unwrap_or(0);
                self.unready_from(step, station).map(|from| from.max(pieces_due))
            }
        };
        let sooner = sooner.unwrap_or(LATEST).max(available_from(self.state, station)).max(self.from);
        let floor = sooner
            .min(was.window.start)
            .max(self.state.now())
            .max(self.handed_on_at(lot, operation, station));
        Some(ceil_tick(floor))
    }

    /// When a lot is released, and the pieces from a step that has started can be at a machine.
    pub(super) fn handed_on_at(&self, lot: &Booking, k: usize, station: &Station) -> i64 {
        let started = lot.steps[..k].last().filter(|before| !before.is_planned());
        let arrives = started.and_then(|before| before.place.as_ref()).map_or(0, |place| {
            place.end
                + self.state.actual_wait_s(lot, k - 1)
                + self.state.trip(&place.machine, station.id()).seconds
        });
        arrives.max(lot.ready_at())
    }

    /// How early a step that is not ready may start; None if it keeps its time. A buyer is asked to send its material sooner
    /// only if that saves it a premium.
    fn unready_from(&self, step: usize, station: &Station) -> Option<i64> {
        let Step { work: Work::Pool { lot, operation: k }, .. } = self.steps[step] else { return None };
        let (state, now) = (self.state, self.state.now());
        let saves_premium =
            state.overtime_of(lot.id).iter().any(|call| call.lot == lot.id && now <= call.firm_at);
        if k == 0 && !saves_premium {
            return None;
        }

        let job = state.traveller(lot.id)?.job_of(lot.id, k as u32).filter(|job| job.counter.is_none())?;
        let accepted = match job.stage {
            JobStage::Provisional => state.review_ends(&lot.order, &station.machine).unwrap_or(now),
            JobStage::Offered => job.review_by,
            _ => now,
        };

        let arrives = match k.checked_sub(1) {
            None if state.chosen_supplies(lot).material => state.lot_supplied_from(lot, &job.plant, accepted),
            None => state.material_arrives(&lot.order, accepted) + lot.order.wait_before_s,
            // It moves when its pieces leave, or as far as their outside step allows.
            Some(before) if lot.steps[before].is_finished() => {
                let wait_s = Some(lot.order.route[before].wait_after_s()).filter(|wait_s| *wait_s > 0)?;
                now + wait_s + state.trip(&lot.steps[before].place.as_ref()?.machine, station.id()).seconds
            }
            Some(_) => now,
        };
        Some(arrives.max(accepted).max(state.first_start(station)))
    }
}

/// The least time from the end of an operation to that of its route.
fn tail_s(lot: &Booking, k: usize) -> i64 {
    let later =
        lot.order.route.iter().zip(&lot.steps).skip(k + 1).filter(|(operation, _)| !operation.splittable);
    later.flat_map(|(_, step)| &step.place).map(|place| place.end - place.start - place.changeover_s).sum()
}
