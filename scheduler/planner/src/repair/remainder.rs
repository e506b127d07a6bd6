//! The operations of a lot that a repair places again, and the plants that they may go to.

use crate::pool::remainder::after_kept;
use crate::pool::{Freedom, Pool};
use crate::view::View;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, Status, Step};
use millpool_solver as solver;
use std::ops::Range;

/// Whether a step is known to be stranded. An offline plant may have made what is on its dispatch list.
pub(super) fn is_stranded(state: View<'_>, booking: &Booking, step: &Step) -> bool {
    state.stranded_by(booking, step).is_some() && !state.is_listed_in_silence(booking, step)
}

/// Whether the buyer has agreed to a new date, which the repair will set.
pub(super) fn awaits_promise(state: View<'_>, booking: &Booking) -> bool {
    let lot =
        state.traveller(booking.id).and_then(|traveller| traveller.lots.get(usize::from(booking.id.lot())));
    lot.is_some_and(|lot| lot.repromise_by != 0)
}

/// Whether a lot keeps its plants even if others are sooner. The buyer has then agreed to a new date
/// with them, or has caused the delay.
pub(super) fn stays_with_plants(state: View<'_>, lot: &Booking) -> bool {
    let is_stranded = lot.steps.iter().any(|step| is_stranded(state, lot, step));
    awaits_promise(state, lot) || !is_stranded && state.is_held_up_by_buyer(lot)
}

/// Whether every plant with work left to do on a lot receives changes to the plan.
pub(super) fn is_online(state: View<'_>, lot: &Booking) -> bool {
    lot.steps.iter().all(|step| step.is_finished() || state.silent_since(step).is_none())
}

/// Whether a step is displaced, stranded, or held at an offline plant.
fn lacks_place(state: View<'_>, lot: &Booking, step: &Step) -> bool {
    let is_held_offline = lot.status == Status::Held && state.silent_since(step).is_some();
    step.place.is_none() || is_stranded(state, lot, step) || is_held_offline
}

/// Whether a step that can still be placed lacks a place.
pub(super) fn must_move(state: View<'_>, lot: &Booking) -> bool {
    first_movable_step(state, lot).is_some_and(|k| lacks_place(state, lot, &lot.steps[k]))
}

/// The first step that lacks a place. Without one, it is the first after those that may have begun.
pub(super) fn first_movable_step(state: View<'_>, lot: &Booking) -> Option<usize> {
    // A step that its plant has skipped no longer fits between its neighbours.
    let after_started = lot.steps.iter().rposition(|step| !step.is_planned()).map_or(0, |last| last + 1);
    if let Some(k) = (after_started..lot.steps.len()).find(|k| lacks_place(state, lot, &lot.steps[*k])) {
        return Some(k);
    }

    let may_have_begun = |step: &Step| {
        let is_due = step.place.as_ref().is_some_and(|place| place.start <= state.now());
        !step.is_planned() || is_due || state.is_listed_in_silence(lot, step)
    };
    let from = lot.steps.iter().rposition(may_have_begun).map_or(0, |last| last + 1);
    (from < lot.steps.len()).then_some(from)
}

/// Some steps of a booking as a job that may go anywhere.
pub(super) fn job_of(
    state: View<'_>,
    pool: &Pool,
    booking: &Booking,
    steps: Range<usize>,
) -> Option<solver::Job> {
    let from = steps.start;
    let mut bare = booking.clone();
    for step in bare.steps[steps.clone()].iter_mut().filter(|step| step.is_planned()) {
        if state.is_listed_in_silence(booking, step) {
            // It is on that plant's list, and is made there whenever its part comes.
            step.place.iter_mut().for_each(|place| place.start = place.start.max(ceil_tick(state.now())));
            continue;
        }
        let stood = step.place.take().and_then(|place| state.stations().get(&place.machine));
        // Its plant knows the work.
        step.left.extend(stood.map(|station| station.machine.plant.clone()));
    }
    let (first, mut job) = pool.booking_job(state, &bare, Freedom::All)?;
    // Steps before `from` that are planned keep their places.
    let kept = from.checked_sub(first)?;
    job.ops.truncate(steps.end - first);
    if kept > 0 {
        job = after_kept(state, pool, booking, from, job, kept)?;
    }
    Some(job)
}

/// Which offered jobs stay at their plants.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Keep {
    All,
    Undisturbed,
    Nothing,
}

impl Keep {
    /// The choices that differ for a lot, the least change first.
    pub(super) fn choices(state: View<'_>, lot: &Booking) -> &'static [Keep] {
        let is_offered = (0..lot.steps.len() as u32).any(|k| state.committed_plant(lot.id, k).is_some());
        if is_offered { &[Keep::All, Keep::Undisturbed, Keep::Nothing] } else { &[Keep::Nothing] }
    }
}

/// The job of the steps from `from` on, with some tied to their plants; None if one cannot stay there.
pub(super) fn keeping(
    state: View<'_>,
    pool: &Pool,
    booking: &Booking,
    from: usize,
    mut job: solver::Job,
    kept: Keep,
) -> Option<solver::Job> {
    for (k, op) in (from..).zip(&mut job.ops) {
        let step = &booking.steps[k];
        let is_undisturbed = step.place.is_some() && !is_stranded(state, booking, step);
        let stays = kept == Keep::All || kept == Keep::Undisturbed && is_undisturbed;
        if let Some(plant) = state.committed_plant(booking.id, k as u32).filter(|_| stays) {
            op.modes.retain(|mode| pool.plant_of_mode(mode) == plant);
        }
    }
    job.ops.iter().all(|op| !op.modes.is_empty()).then_some(job)
}
