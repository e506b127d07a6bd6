//! An operator: the search of quotes places a lot with other work moved, overtime or sub-lots.

use super::plan::Repair;
use super::remainder::{self, Keep, awaits_promise, first_movable_step};
use super::selection::LESS_LATE_S;
use crate::pool::{Draft, Pool, reserve};
use crate::search::{self, AllowedMoves, Displaced, PlacementOption, PlacementRequest};
use crate::view::{Scratch, View};
use millpool_alliance::{Booking, Terms};
use millpool_solver::Job;
use std::sync::Arc;

/// The repairs that the search finds by some `means`, if they may beat one that completes at `rival_end`.
pub(super) fn propose(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    means: AllowedMoves,
    rival_end: Option<i64>,
) -> Vec<Repair> {
    let Some(from) = first_movable_step(state, lot).filter(|_| means.moves || means.overtime) else {
        return Vec::new();
    };
    Remedies { state, lot, from, means, latest: latest_end(state, lot, rival_end) }.all(pool)
}

/// The latest completion that is worth a search: the promise, or for displaced work much less late than the rival.
fn latest_end(state: View<'_>, lot: &Booking, rival_end: Option<i64>) -> Option<i64> {
    if lot.completes_at().is_some() && !awaits_promise(state, lot) {
        return Some(lot.promise.by);
    }
    rival_end.or(lot.completes_at()).map(|end| lot.promise.by.max(end - LESS_LATE_S))
}

struct Remedies<'a> {
    state: View<'a>,
    lot: &'a Booking,
    from: usize,
    means: AllowedMoves,
    latest: Option<i64>,
}

impl Remedies<'_> {
    fn all(&self, pool: &mut Pool) -> Vec<Repair> {
        let Remedies { state, lot, from, .. } = *self;
        let is_committed = (from..lot.steps.len()).any(|k| state.committed_plant(lot.id, k as u32).is_some());
        let choices: &[Keep] = match is_committed {
            true if remainder::stays_with_plants(state, lot) => &[Keep::All],
            true => &[Keep::All, Keep::Nothing],
            false => &[Keep::Nothing],
        };

        let mut found = Vec::new();
        for &kept in choices {
            found.extend(self.searched(pool, kept));
        }
        found
    }

    fn searched(&self, pool: &mut Pool, kept: Keep) -> Vec<Repair> {
        let Remedies { state, lot, from, means, .. } = *self;
        let awaits_promise = awaits_promise(state, lot);
        let spare_fen = state.spare_overtime_fen(lot.id).max(0);
        let displaced = Displaced {
            lot,
            from,
            job: &|pool, quantity| self.job(pool, kept, quantity),
            awaits_promise,
            rescue_max_fen: state.rescue_budget_fen(lot).filter(|_| !awaits_promise).unwrap_or(spare_fen),
            premium_max_fen: spare_fen,
        };

        let is_valid = |option: &PlacementOption| {
            let keeps_reserves =
                |after: Scratch| reserve::spenders(state, after.view(), &option.layout.moves).is_empty();
            Repair::of_option(state, lot, from, option)
                .applied(state, lot.id)
                .is_some_and(|it| !awaits_promise || keeps_reserves(it))
        };
        let terms = Terms::default();
        let request = PlacementRequest {
            wanted_by: lot.promise.by,
            displaced: Some(displaced),
            staying: Some(lot.id),
            is_valid: &is_valid,
            ..PlacementRequest::new(&lot.order, &terms, means)
        };

        let mut draft = Draft::new(state, pool);
        draft.lift(&[(lot.id, from)].into());
        let found = search::plan(draft.schedules().view(), draft.pool, &request);
        found
            .iter()
            .flat_map(|found| &found.options)
            .map(|option| Repair::of_option(state, lot, from, option))
            .collect()
    }

    /// The job of some of the lot's pieces, with their share of what it may cost.
    fn job(&self, pool: &Pool, kept: Keep, quantity: i64) -> Option<Job> {
        let Remedies { state, lot, from, .. } = *self;
        let part = Booking { order: Arc::new(lot.order.lot_of(quantity)), ..lot.clone() };
        let job = remainder::job_of(state, pool, &part, from..lot.steps.len())?;

        let stand_in_fen = state.stand_in_budget_fen(lot).filter(|_| kept == Keep::Nothing);
        let budget_fen =
            pool.budget_from(state, lot, from).or_else(|| pool.left_of(state, lot, from, stand_in_fen?));
        let share =
            |fen: i64| (i128::from(fen) * i128::from(quantity) / i128::from(lot.order.quantity)) as i64;
        let deadline = self.latest.map(|by| pool.work_by(&lot.order, by));

        remainder::keeping(
            state,
            pool,
            lot,
            from,
            Job { deadline, budget: budget_fen.map(share), ..job },
            kept,
        )
    }
}
