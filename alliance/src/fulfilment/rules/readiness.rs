//! When an operation has all that it needs to start.

use super::*;

impl State {
    /// When a planned operation can start at its plant. None until its job is accepted, the step before it is finished, and its
    /// pieces have left.
    pub fn ready_from(&self, lot: &Booking, operation: u32) -> Option<i64> {
        let k = operation as usize;
        if lot.status != Status::Confirmed || !lot.steps[..k].iter().all(Step::is_finished) {
            return None;
        }

        let t = self.traveller(lot.id)?;
        let job = t.job_of(lot.id, operation).filter(|job| job.stage >= JobStage::Accepted)?;
        if job.counter.is_some() || job.drawing_revision < t.drawing_revision() {
            return None;
        }

        let mut ready = lot.ready_at();
        if k == 0 && self.chosen_supplies(lot).material {
            ready = ready.max(self.lot_supplied_from(lot, &job.plant, self.now));
        }
        if let Some(before) = k.checked_sub(1) {
            ready = ready.max(lot.steps[before].place.as_ref()?.end + self.actual_wait_s(lot, before));
        }
        for leg in t.route(lot.id).filter(|leg| leg.operation() == operation && leg.received_at == 0) {
            ready = ready.max((leg.sent_at != 0).then(|| self.arrival(leg))?);
        }
        Some(ready)
    }

    /// The wait after an operation. An outside step is over once its pieces have been signed for.
    pub fn actual_wait_s(&self, lot: &Booking, k: usize) -> i64 {
        let planned_s = lot.order.route[k].wait_after_s();
        let made = lot.steps[k]
            .place
            .as_ref()
            .filter(|_| planned_s > 0 && lot.steps[k].is_finished() && self.tracks_floor());
        let Some((made, t)) = made.and_then(|made| Some((made, self.traveller(lot.id)?))) else {
            return planned_s;
        };

        let returns = t
            .route(lot.id)
            .filter(|leg| leg.operation() as usize == k + 1 && !leg.from.outside_step.is_empty());
        let left_at = returns.filter(|leg| leg.received_at != 0).map(|leg| leg.sent_at).min();
        left_at.map_or(planned_s, |at| crate::base::window::floor_tick(at - made.end).clamp(0, planned_s))
    }

    /// Whether it is ready now, and somebody has signed for its pieces.
    pub fn is_ready(&self, lot: &Booking, operation: u32) -> bool {
        let mut legs = self.traveller(lot.id).into_iter().flat_map(|t| t.route(lot.id));

        self.ready_from(lot, operation).is_some_and(|at| at <= crate::base::window::ceil_tick(self.now))
            && legs.all(|leg| leg.operation() != operation || leg.received_at != 0)
    }
}

impl State {
    /// Orders the material of the lots whose first job a standing rule has just accepted.
    pub(super) fn order_material_by_rule(&mut self, id: BookingId) {
        for lot in self.lots(&id) {
            let job = self.traveller(id).and_then(|t| t.job_of(lot.id, 0));
            let is_just_accepted =
                job.is_some_and(|job| job.stage == JobStage::Accepted && job.offer_at == self.now);

            if is_just_accepted && self.has(Feature::RulesOrderMaterial) {
                self.order_material_now(&lot);
            }
        }
    }

    /// Tells the planner and the dispatch lists of a step after which a booking's work may be ready.
    pub(super) fn note_readiness(&mut self, act: &Act) {
        use Action::*;
        let may_be_ready = matches!(act.action, AcceptJob | ApproveCounter | Acknowledge | Send | Receive);
        if !may_be_ready || !self.tracks_floor() {
            return;
        }

        for lot in self.lots(&act.booking) {
            let first_job = self.traveller(lot.id).and_then(|t| t.job_of(lot.id, 0));
            if act.action == AcceptJob && first_job.is_some_and(|job| job.id == act.subject) {
                self.order_material_now(&lot);
            }

            for place in lot.steps.iter().filter(|step| step.is_planned()).flat_map(|step| &step.place) {
                self.changes.machines.insert(place.machine.clone());
                self.changes.plan = true;
                self.plan_revision = self.revision;
            }
        }
    }
}
