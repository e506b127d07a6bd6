//! Pieces that reach a plant after its finish. It makes them too, and they rejoin their lot.

use super::super::todos::Lines;
use super::shipments::check_count;
use super::*;
use crate::ledger::Source;

impl State {
    /// The pieces that a finished job can still add. They must catch up before the next plant finishes, and before a remake
    /// has started.
    pub fn pieces_late(&self, t: &Traveller, job: &Job) -> u32 {
        let is_finished = job.stage == JobStage::Finished && self.applies(BookingRule::LatePieces, job.lot);
        let Some(lot) = self.bookings().get(&job.lot).filter(|_| is_finished) else { return 0 };
        let k = job.first();
        let Progress::Finished { finished_at, .. } = lot.steps[k as usize].progress else { return 0 };

        let outcome = self.record_of(lot.id);
        let arrivals = || t.route(lot.id).filter(|leg| k > 0 && leg.ends_stage(lot.id, k));
        let late =
            arrivals().filter(|leg| leg.received_at > finished_at && outcome.disagreement(leg.id).is_some());
        let late: u32 = late.map(|leg| leg.pieces_received).sum();
        let can_catch_up = late > 0
            && lot.status != Status::Cancelled
            && job.operations.iter().copied().eq(k..stage_of(lot))
            && self.work(lot.id, k).is_some()
            && !self.has_begun_remake(lot.id);
        if !can_catch_up {
            return 0;
        }

        let held = self.held_at(t, lot, k, &plant_stop(&job.plant, &job.member)).min(pieces_to(lot, k));
        let losses = outcome.losses.iter().filter(|loss| (loss.lot, loss.operation) == (lot.id, k));
        let made = pieces_to(lot, k + 1) + losses.map(|loss| loss.pieces).sum::<u32>();
        held.saturating_sub(made).min(late)
    }

    /// Adds late pieces to a job's finish. The next receipt checks the count.
    pub(super) fn finish_rest(&mut self, t: &mut Traveller, j: usize, pieces: u32) -> Result<(), Refusal> {
        let job = t.jobs[j].clone();
        check_count("count", pieces, 1, self.pieces_late(t, &job))?;
        if self.is_remade(job.lot) {
            self.recall_remakes(t, job.lot)?;
        }

        let plant = self.plant_name(&job.plant);
        let summary = msg!(
            "event-rest-finished",
            "{plant} finished {pieces} more pieces, which rejoin their lot",
            plant,
            pieces
        );
        t.log(self.now, job.id, summary);

        for &k in &job.operations {
            self.change_good(job.lot, k, pieces.into())?;
            self.charge_again(job.lot, k, pieces)?;
        }
        Ok(())
    }

    /// Charges an operation again, with the planned time of any further pieces. Its agreed price stays the limit.
    pub(super) fn charge_again(&mut self, id: BookingId, k: u32, pieces: u32) -> Result<(), Refusal> {
        let Some(machine) = self.billed_machine(id, k) else { return Ok(()) };
        let lot = self.booking(&id)?;
        let operation = &lot.order.route[k as usize];
        let machine = &self.station(machine)?.machine;
        let added_s = price::reckon(operation, pieces.into(), machine).run_s;
        let planned_s = price::reckon(operation, lot.pieces_for(k), machine).run_s;

        self.edit_work(id, k, |work| {
            if let Some(usage) = &mut work.usage {
                // A planned time can include these pieces already.
                usage.run_s = if usage.source == Source::Planned { planned_s } else { usage.run_s + added_s };
            }
            work.machining.full_fen = None;
        });
        Ok(())
    }

    /// Asks plants to finish their late pieces, until the buyer has accepted the lot.
    pub(super) fn rest_todos(&self, t: &Traveller, all: &mut Vec<Todo>) {
        for job in t.jobs.iter().filter(|job| self.pieces_late(t, job) > 0) {
            if t.lots.get(usize::from(job.lot.lot())).is_some_and(|lot| lot.accepted_at == 0) {
                let mut lines = Lines {
                    all,
                    lot: job.lot,
                    subject: job.id,
                    operation: job.first(),
                    plant: Some(&job.plant),
                };
                lines.add(&job.account(), TodoKind::Finish, 0, false);
            }
        }
    }

    /// Refuses to sign for late pieces that a started remake replaces, since they could only become the receiver's scrap.
    pub(super) fn check_still_wanted(
        &self,
        t: &Traveller,
        leg: &Transfer,
        pieces: u32,
    ) -> Result<(), Refusal> {
        let is_late = leg.received_at != 0
            && pieces > leg.pieces_received
            && t.job_after(leg).is_some_and(|job| job.stage == JobStage::Finished);

        if is_late && self.applies(BookingRule::LatePieces, leg.lot) && self.has_begun_remake(leg.lot) {
            return Err(remakes::remake_begun());
        }
        Ok(())
    }

    /// Tells a plant what to do with pieces that it has just signed for after its finish.
    pub(super) fn invite_rest(&self, t: &mut Traveller, leg: &Transfer) {
        let Some(job) = t.job_after(leg) else { return };
        let id = job.id;

        if let pieces @ 1.. = self.pieces_late(t, job) {
            let summary = msg!(
                "event-rest-invited",
                "{pieces} pieces came after the finish. They count as scrap until the plant reports the rest as finished",
                pieces
            );
            t.log(self.now, id, summary);
        }
    }
}
