//! Deriving a member's times again, for the part of its plan that an entry has reached.

use crate::base::features::Feature;
use crate::base::id::MemberId;
use crate::base::window::ceil_tick;
use crate::own::book::Book;
use crate::own::plan::Plan;
use crate::own::reach::Reach;
use crate::own::timing::{Timing, Trigger};
use crate::state::State;
use std::collections::BTreeSet;

/// A member's edit may keep its steps from starting for this long, besides the policy's lead time.
const DRAFT_AHEAD_S: i64 = 3600;

impl State {
    pub(super) fn retime(&self, book: &Book, plan: &mut Plan, trigger: Trigger, from: i64) {
        let timing = self.own_timing(book, plan);
        self.retime_within(&timing, plan, trigger, from, &mut Reach::total(&timing));
    }

    pub(super) fn retime_within(
        &self,
        timing: &Timing<'_>,
        plan: &mut Plan,
        trigger: Trigger,
        from: i64,
        reach: &mut Reach,
    ) {
        timing.forward_within(plan, trigger, ceil_tick(from), reach);
        timing.set_targets(plan, self.policy.promise_slack_s, self.covered_overrun_permille(), reach);
        timing.backward(plan, reach);

        let reviews = self.overtime_reviews(timing.book, plan).chain(self.next_repair(timing.book));
        plan.next_due = reviews.filter(|at| *at > self.now).fold(plan.next_due, i64::min);
    }

    /// A booking starts from its own machines, unless the entry has also changed the member's plan or repairs its queues.
    pub(super) fn reach_of_pool_work(&self, timing: &Timing<'_>) -> Reach {
        let book = timing.book;
        let is_edited = self.own.plans.changed().any(|(member, ..)| *member == book.member);
        if !self.has(Feature::OwnLocalRetiming) || timing.is_repair || is_edited {
            return Reach::total(timing);
        }

        self.reach_of_machines(timing)
    }

    fn reach_of_machines(&self, timing: &Timing<'_>) -> Reach {
        let changed: BTreeSet<_> = self.stations().changed().map(|(id, ..)| id).collect();
        Reach::from_machines(timing, timing.book.machines.iter().map(|it| changed.contains(&it.id)).collect())
    }

    /// Events start from the steps and machines that they have changed, unless the orders, their
    /// sequence or the working time have changed too.
    pub(super) fn reach_of_events(&self, timing: &Timing<'_>, plan: &Plan) -> Reach {
        let book = timing.book;
        let is_edited = self.own.books.changed().any(|(member, ..)| *member == book.member);
        let has_same_book = !is_edited && self.own.is_stored(book);

        let change = self.own.plans.changed().find(|(member, ..)| **member == book.member);
        let before = change.and_then(|(_, old, _)| old).filter(|old| old.has_layout_of(plan));
        let Some(before) = before.filter(|_| has_same_book && self.follows_own_pieces()) else {
            return Reach::total(timing);
        };

        let near_until = self.now + self.policy.freeze_s + self.policy.lead_s + DRAFT_AHEAD_S;
        self.reach_of_machines(timing).with_events(timing, before, plan, near_until)
    }

    /// A machinist who reports a finish can start the next step at once.
    pub(super) fn first_start_after_events(&self, book: &Book) -> i64 {
        let is_prompt = self.tracks_floor() && book.sites.iter().any(|site| site.reports_progress);
        self.now + if is_prompt { 0 } else { self.policy.lead_s }
    }

    /// A member's plan after a whole pass, to which tests compare the result of a partial one.
    pub(crate) fn retimed_in_full(&self, member: &MemberId) -> Option<Plan> {
        let (book, mut plan) = self.own_rows(member)?;

        self.retime(&book, &mut plan, Trigger::Events, self.first_start_after_events(&book));
        Some(plan)
    }
}
