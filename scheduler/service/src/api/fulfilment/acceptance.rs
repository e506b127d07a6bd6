//! How a plant came to agree to a job. The state keeps no field for it, so it is read from the timeline.

use millpool_alliance::fulfilment::{Job, JobStage, TimelineEvent, Traveller};
use millpool_messages::{Message, msg};
use millpool_proto::v1::Acceptance;

pub(super) fn of(t: &Traveller, job: &Job) -> Acceptance {
    if matches!(job.stage, JobStage::Running | JobStage::Finished) {
        return Acceptance::ByPlant;
    }

    let mut acceptance = Acceptance::Unspecified;
    for event in t.timeline.iter().filter(|event| event.subject == job.id) {
        acceptance = match event.summary.id() {
            // An amendment can offer accepted work again.
            "event-job-offered" if acceptance == Acceptance::Unspecified => Acceptance::Never,
            "event-job-accepted-by-rule" => Acceptance::Automatic,
            "event-job-accepted" | "event-counter-approved" | "event-started" => Acceptance::ByPlant,
            _ => acceptance,
        };
    }
    acceptance
}

/// What an event says. A plant that never accepted its job is not told to stop work on it.
pub(super) fn summary(t: &Traveller, event: &TimelineEvent) -> Message {
    let is_lapse = event.summary.id() == "event-job-cancelled"
        && t.job(event.subject).is_some_and(|job| of(t, job) == Acceptance::Never);

    if is_lapse {
        msg!("event-offer-lapsed", "The order was cancelled, so the offer has lapsed")
    } else {
        event.summary.clone()
    }
}
