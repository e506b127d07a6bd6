//! The fulfilment invariants, for tests and the simulation.

use super::*;

pub(crate) fn check(state: &State, found: &mut Vec<String>) {
    for t in state.travellers().values() {
        let lots = state.lots(&t.booking);
        let mut require =
            |holds: bool, rule: &str| found.extend((!holds).then(|| format!("{}: {rule}", t.booking)));
        require(!lots.is_empty() && lots.len() == t.lots.len(), "its traveller has other lots");
        require(t.todos.iter().all(|todo| t.subject(todo.subject).is_some()), "a to-do line has no subject");
        for job in &t.jobs {
            require(job.is_current() == job.end_cause.is_none(), "a job has ended without a cause");
            require(
                !job.was_offered || job.end_cause != Some(EndCause::Replanned),
                "an offered job changed plant without a cause",
            );
        }
        for lot in &lots {
            if lot.order.is_slot() {
                require(slots::is_in_place(lot), "its slot has moved without a disturbance");
            } else if let Regime::Current | Regime::FairOnly = state.regime(lot.id) {
                state.check_pieces(t, lot, &mut require);
            } else {
                legacy::check_custody(state, t, lot, &mut require);
            }
            for (step, k) in lot.steps.iter().zip(0..).filter(|_| lot.status != Status::Cancelled) {
                let plants: Vec<_> = t
                    .jobs
                    .iter()
                    .filter(|job| job.is_current() && job.covers(lot.id, k))
                    .map(|job| &job.plant)
                    .collect();
                // A machine can move to another plant once its work is done.
                let plant = state.plant_of_step(step).filter(|_| lot.is_open());
                require(
                    plant.map_or(plants.len() <= 1, |plant| plants == [plant]),
                    "an operation is not in one job at its plant",
                );
            }
        }
    }
}
