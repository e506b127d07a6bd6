//! The best of the repairs that are proposed for a lot, by the one cost of the plan.

use super::plan::Repair;
use super::remainder::must_move;
use crate::cost::{self, Trial};
use crate::view::View;
use millpool_alliance::Booking;
use millpool_alliance::window::LATEST;

/// Work that stays late moves only if it ends at least this much sooner, seconds.
pub const LESS_LATE_S: i64 = 3600;

pub(super) struct Selection<'a> {
    state: View<'a>,
    lot: &'a Booking,
    best: Option<Priced>,
}

/// A repair that the state accepts.
pub(super) struct Priced {
    repair: Repair,
    fen: i64,
    last_step_end: i64,
    /// None if another step still has no place, such as one that its plant has skipped.
    completes_at: Option<i64>,
    pub(super) keeps_promise: bool,
    /// The confidence that the lot lacks, basis points.
    short_bp: u32,
    changes_plant: bool,
}

impl Priced {
    fn is_better_than(&self, other: &Priced) -> bool {
        (self.completes_at.is_none(), self.fen) < (other.completes_at.is_none(), other.fen)
    }
}

impl<'a> Selection<'a> {
    pub(super) fn new(state: View<'a>, lot: &'a Booking) -> Self {
        Selection { state, lot, best: None }
    }

    pub(super) fn consider(&mut self, proposals: impl IntoIterator<Item = Repair>) {
        for repair in proposals {
            if self.best.as_ref().is_some_and(|best| best.repair.is_same(&repair)) {
                continue;
            }

            let Some(new) = price(self.state, self.lot, repair).filter(|it| self.is_worthwhile(it)) else {
                continue;
            };
            if self.best.as_ref().is_none_or(|best| new.is_better_than(best)) {
                self.best = Some(new);
            }
        }
    }

    /// A lot that stays late moves only for a clear gain, unless it must.
    fn is_worthwhile(&self, priced: &Priced) -> bool {
        if must_move(self.state, self.lot) || priced.keeps_promise {
            return true;
        }

        let is_less_late = priced.last_step_end <= last_step_end(self.lot) - LESS_LATE_S;
        is_less_late && (priced.fen < 0 || priced.completes_at.is_none())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.best.is_none()
    }

    /// When the best repair completes the lot.
    pub(super) fn completes_at(&self) -> Option<i64> {
        self.best.as_ref()?.completes_at
    }

    pub(super) fn keeps_promise(&self) -> bool {
        self.best.as_ref().is_some_and(|best| best.keeps_promise)
    }

    /// Whether the best repair keeps the promise and the plants, this close to the service level.
    pub(super) fn is_within(&self, short_bp: u32) -> bool {
        self.best.as_ref().is_some_and(|it| it.keeps_promise && !it.changes_plant && it.short_bp <= short_bp)
    }

    pub(super) fn into_best(self) -> Option<Repair> {
        self.best.map(|best| best.repair)
    }
}

fn last_step_end(lot: &Booking) -> i64 {
    lot.steps.last().and_then(|step| step.place.as_ref()).map_or(LATEST, |place| place.end)
}

/// None if the state refuses the repair.
pub(super) fn price(state: View<'_>, lot: &Booking, repair: Repair) -> Option<Priced> {
    let (after, outcome) = state.after_plan(repair.clone().command(lot.id, state.revision())).ok()?;
    let after = after.view();

    let parts = cost::parts_of(lot, state, after);
    let forecast = after.forecast(&parts);
    let completes_at = forecast.as_ref().map(|forecast| forecast.planned_at);
    let confidence_bp = forecast.map_or(0, |forecast| forecast.confidence_bp(lot.promise.by));
    let has_same_promise = parts.iter().all(|part| part.promise.by <= lot.promise.by);

    Some(Priced {
        fen: cost::added_fen(Trial { before: state, after, moves: &repair.moves, changes: &outcome.changes }),
        last_step_end: parts.iter().map(|part| last_step_end(part)).max()?,
        completes_at,
        keeps_promise: has_same_promise && completes_at.is_some_and(|end| end <= lot.promise.by),
        short_bp: state.service_level_bp().unwrap_or(0) - confidence_bp,
        changes_plant: cost::plant_changes_fen(state, &repair.moves) > 0,
        repair,
    })
}
