//! What the buyer is told of a job's pauses, and the plant of an order that forbids them.

use super::*;

impl State {
    /// Asks a person to confirm the pause of an operation whose order forbids one.
    pub(super) fn check_may_pause(
        &self,
        machine: &MachineId,
        id: &BookingId,
        operation: u32,
    ) -> Result<(), Refusal> {
        let (lot, _) = self.in_work(machine, id, operation)?;
        if lot.order.route[operation as usize].splittable || self.is_paused(id, operation) {
            return Ok(());
        }

        let accepted = msg!(
            "accepted-confirmed-pause",
            "true, if the job is off the machine although its order allows no pause"
        );
        Err(Refusal::of_field(Reason::WrongStatus, "confirmed", false, accepted))
    }

    /// Adds the pauses and resumptions of this entry to the timeline. It never says what ran in between.
    pub(super) fn log_pauses(&self, t: &mut Traveller, lot: &Booking) {
        let old_steps = self.bookings().was(&lot.id).map_or(&[][..], |was| &was.steps[..]);

        for ((step, old), k) in lot.steps.iter().zip(old_steps).zip(0_u32..) {
            let Some(job) = t.job_of(lot.id, k).filter(|_| step.pauses != old.pauses) else { continue };
            let (subject, author, plant) = (job.id, job.account(), self.plant_name(&job.plant));
            let mut summaries = Vec::new();

            for (index, pause) in step.pauses.iter().enumerate() {
                let known = old.pauses.get(index).filter(|known| known.since == pause.since);
                if known.is_none() {
                    let at = pause.since;
                    summaries.push(msg!(
                        "event-paused",
                        "{plant} paused operation {k} at {at}",
                        plant,
                        k,
                        at
                    ));
                }

                let is_news = known.is_none_or(|known| known.resumed_at.is_none());
                let has_gone_on = |at: &i64| !matches!(step.progress, Progress::Finished { finished_at, .. } if finished_at == *at);
                if let Some(at) = pause.resumed_at.filter(|at| is_news && has_gone_on(at)) {
                    summaries.push(msg!(
                        "event-resumed",
                        "{plant} resumed operation {k} at {at}",
                        plant,
                        k,
                        at
                    ));
                }
            }

            for summary in summaries {
                t.log(self.now, subject, summary).author = Some(author.clone());
            }
        }
    }
}
