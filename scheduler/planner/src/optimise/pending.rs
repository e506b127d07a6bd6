//! Committing a search result to a plan that has changed in the meantime.

use super::trial::{Tried, try_group};
use super::{Improvement, MOVES_PER_ENTRY, Problem, descent, overtime};
use crate::view::{Scratch, View};
use millpool_alliance::{Move, PlanFigures, State};
use std::collections::VecDeque;

/// Small groups share a log entry up to this many moves. The planner answers no quote while it checks an entry.
const BATCH_MOVES: usize = 256;
/// How often the conflicting groups of one search are rebased.
const REBASES_MAX: u32 = 6;

/// The uncommitted part of a search result, as independent groups of moves.
///
/// Call [`Pending::propose`] until it returns None, and [`Pending::committed`] after each proposal that was committed.
pub struct Pending {
    /// Groups that are still to be tried.
    queue: VecDeque<Vec<Move>>,
    /// The groups of the last proposal, until it is committed.
    proposed: Vec<Vec<Move>>,
    /// The moves of the groups that conflict with the live plan.
    conflicting: Vec<Move>,
    batch_moves: usize,
    rebases: u32,
    /// Whether a group was dropped because it used up a reserve.
    has_met_reserves: bool,
    seed: u64,
    has_descended: bool,
    has_left_overtime: bool,
    /// The solver's figures.
    found: PlanFigures,
    /// The problem's cost less the committed savings, fen.
    cost_fen: i64,
    plan_revision: u64,
}

impl Pending {
    pub(super) fn new(groups: Vec<Vec<Move>>, found: PlanFigures, plan_revision: u64, seed: u64) -> Pending {
        Pending {
            queue: groups.into(),
            proposed: Vec::new(),
            conflicting: Vec::new(),
            batch_moves: BATCH_MOVES,
            rebases: 0,
            has_met_reserves: false,
            seed,
            has_descended: false,
            has_left_overtime: false,
            found,
            cost_fen: found.cost_before_fen,
            plan_revision,
        }
    }

    /// The next groups that `state` accepts, that leave all reserves, and that each restore a promise or save at least
    /// [`super::SAVING_MIN_FEN`] beyond the charges for their plant changes and delays; None when there are no more.
    /// Conflicting groups follow, rebased for a commit within `ready_in_s` seconds. If reserves stood in the way, a descent
    /// that respects them comes next. Lots that can leave their overtime come last.
    pub fn propose(&mut self, state: &State, ready_in_s: i64) -> Option<Improvement> {
        if !self.proposed.is_empty() {
            // The last proposal was refused. A smaller one is less likely to meet the next booking.
            self.batch_moves /= 2;
            self.queue.extend(self.proposed.drain(..));
        }
        // Holds expire first, so that their cost is not taken for a saving.
        let current = View::of(state).after_tick();
        loop {
            let saved_fen = self.fill_batch(current.clone());
            if !self.proposed.is_empty() {
                return Some(self.improvement(self.proposed.concat(), saved_fen));
            }
            let at_commit = current.view().as_of(current.view().now() + ready_in_s);
            if self.has_left_overtime {
                return None;
            } else if !self.has_descended && !self.conflicting.is_empty() && self.rebases < REBASES_MAX {
                self.rebases += 1;
                self.queue = Problem::if_movable(at_commit.view())?
                    .rebase(&std::mem::take(&mut self.conflicting))
                    .into();
            } else if !self.has_descended && self.has_met_reserves {
                self.has_descended = true;
                self.queue =
                    descent::steps(&Problem::if_movable(at_commit.view())?, current.clone(), self.seed)
                        .into();
            } else {
                self.has_left_overtime = true;
                self.queue = overtime::exits(at_commit.view()).into();
            }
        }
    }

    /// Records that the last proposal, which had these figures, was committed.
    pub fn committed(&mut self, figures: PlanFigures) {
        self.proposed.clear();
        self.cost_fen = figures.cost_fen;
    }

    /// An entry that publishes cost and bound, and moves nothing.
    pub fn figures_only(&self) -> Improvement {
        self.improvement(Vec::new(), 0)
    }

    /// Moves groups from the queue into the proposal, and returns their saving, fen.
    fn fill_batch(&mut self, mut state: Scratch) -> i64 {
        let (mut moves, mut total_fen) = (0, 0);
        while let Some(group) = self.queue.pop_front() {
            // The steps of a descent can move a booking again, and one entry must not.
            let moves_again = |m: &Move| self.proposed.iter().flatten().any(|old| old.booking == m.booking);
            if moves > 0 && (moves + group.len() > self.batch_moves || group.iter().any(moves_again)) {
                self.queue.push_front(group);
                break;
            }
            if group.len() > MOVES_PER_ENTRY {
                continue;
            }
            match try_group(state.view(), &group) {
                Ok(Tried { spenders, .. }) if !spenders.is_empty() => {
                    self.has_met_reserves = true;
                    self.conflicting.extend(group.into_iter().filter(|m| !spenders.contains(&m.booking)));
                }
                Ok(Tried { after, saved_fen, is_worthwhile: true, .. }) => {
                    (state, moves, total_fen) = (after, moves + group.len(), total_fen + saved_fen);
                    self.proposed.push(group);
                }
                Ok(Tried { saved_fen, .. }) => {
                    tracing::debug!(moves = group.len(), saved_fen, "a group saves too little")
                }
                Err(refusal) => {
                    metrics::counter!("millpool_plan_conflicts_total").increment(1);
                    tracing::debug!(moves = group.len(), %refusal, "a group conflicts with the live plan");
                    self.conflicting.extend(group);
                }
            }
        }
        total_fen
    }

    /// The figures always describe the problem that was searched, so no conflict invalidates the bound. The cost counts committed
    /// savings only, and never falls below that of the solver's checked plan: savings beyond it may come from newer bookings.
    fn improvement(&self, moves: Vec<Move>, saved_fen: i64) -> Improvement {
        let cost_fen = (self.cost_fen - saved_fen).max(self.found.cost_fen);
        let figures = PlanFigures { cost_before_fen: self.cost_fen, cost_fen, ..self.found };
        Improvement { moves, figures, plan_revision: self.plan_revision }
    }
}
