//! Keeping the histories of promises, plans and demand.

use super::history::{Demand, DemandReport, MemberHours, PlanPoint, PromiseDay, ReviewCursor, StatedPromise};
use super::tables::CURSOR;
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Refusal, within};
use crate::command::Reply;
use crate::orders::booking::Status;
use crate::orders::lots::Whole;
use crate::shopfloor::totals::Grain;
use crate::state::{Optimisation, State};
use std::collections::BTreeSet;

/// How long members' hours are kept, days.
pub const HOURS_KEEP_DAYS: i64 = 92;
/// Most days with decided promises that are kept.
const PROMISE_DAYS_MAX: usize = 732;
/// Most optimisations that are kept. Beyond that, every other one of the older half is dropped.
const PLANS_MAX: usize = 1000;

impl State {
    /// The confidence with which a booking was promised, basis points; 0 if none was stated.
    pub fn stated_confidence_bp(&self, id: BookingId) -> u32 {
        self.learning.promises.get(&id.whole()).map_or(0, |stated| stated.confidence_bp)
    }

    /// Decided promises by day, oldest first.
    pub fn promise_days(&self) -> impl Iterator<Item = &PromiseDay> {
        self.learning.days.values()
    }

    /// Committed optimisations, oldest first.
    pub fn plan_history(&self) -> impl Iterator<Item = &PlanPoint> {
        self.learning.plans.values()
    }

    /// The refused demand that leaders have reported.
    pub fn refused_demand(&self) -> impl Iterator<Item = &Demand> {
        self.learning.refused.values()
    }

    /// Members' hours of the days that start at `from` or later.
    pub fn member_hours(&self, from: i64) -> impl Iterator<Item = &MemberHours> {
        self.learning.hours.from((from, 0)).map(|(_, row)| &**row)
    }

    /// How far bookings are counted in those.
    pub fn review_cursor(&self) -> Option<&ReviewCursor> {
        self.learning.cursor.get(&CURSOR)
    }

    /// Follows the promises of the bookings that an entry has changed. Those numbered above `known` are new.
    pub(crate) fn record_promises(&mut self, known: u64) {
        let takes_new = self.has_fulfilment_rules();
        let is_followed = |id: &BookingId| {
            id.lot() == 0 && (takes_new && id.number() > known || self.learning.promises.get(id).is_some())
        };
        let mut changed: BTreeSet<BookingId> =
            self.changes.bookings.keys().copied().filter(is_followed).collect();
        if self.has(Feature::DeliveryDecides) {
            changed.extend(
                self.touched_travellers().filter(|id| self.is_decided_by_delivery(*id)).filter(is_followed),
            );
        }

        for id in changed {
            let old = self.learning.promises.get(&id).copied();
            let Some(new) = self.judge_promise(id, old).filter(|new| old != Some(*new)) else { continue };
            old.into_iter().for_each(|old| self.count_promise(old, -1));
            self.count_promise(new, 1);
            self.learning.promises.put(id, new);
        }
    }

    /// Whether a booking is made, and its delivery decides its promise.
    fn is_decided_by_delivery(&self, id: BookingId) -> bool {
        let lot = self.bookings().get(&id).filter(|lot| lot.status == Status::Completed);
        lot.is_some_and(|lot| {
            self.promises_arrival(&lot.order, Some(id)) && self.has(Feature::DeliveryDecides)
        })
    }

    /// A promise as it stands. Cancelling or amending a late booking does not hide that, and a remake does not reopen it.
    fn judge_promise(&self, booking: BookingId, old: Option<StatedPromise>) -> Option<StatedPromise> {
        let mut lots = self.lots(&booking);
        lots.retain(|lot| !lot.is_remake && !lot.order.is_slot());
        let (whole, by) = (Whole::of(&lots)?, lots.iter().map(|lot| lot.promise.by).max()?);
        let broken = self.ledger.bills().get(&booking).and_then(|bill| bill.broken);
        let by = broken.map_or(by, |broken| broken.by);
        // A cancelled booking has no places any more, so only the cancelling entry can tell that it was at risk.
        let was_at_risk = || {
            old.is_some_and(|old| old.counted_day != 0)
                || lots
                    .iter()
                    .filter_map(|lot| self.bookings().was(&lot.id))
                    .any(|was| was.status == Status::Confirmed && was.at_risk())
        };
        let decided_at = match whole.status() {
            Status::Completed if self.is_decided_by_delivery(booking) => {
                let is_sent = !lots.iter().any(|lot| self.awaits_dispatch(lot));
                lots.iter().filter_map(|lot| self.arrived_at(lot)).max().filter(|_| is_sent)
            }
            Status::Completed => {
                whole.completes_at().map(|at| self.handed_over_at(&whole.first.order, Some(booking), at))
            }
            Status::Cancelled => {
                lots.iter().map(|lot| lot.over_at).max().filter(|at| *at > by || was_at_risk())
            }
            _ => None,
        };
        Some(StatedPromise {
            booking,
            by,
            confidence_bp: old
                .filter(|old| old.by == by)
                .map_or_else(|| self.confidence_bp(&lots, by), |old| old.confidence_bp),
            counted_day: decided_at.map_or(0, |at| self.policy.span(Grain::Day, at).0),
            is_kept: whole.status() == Status::Completed && decided_at.is_some_and(|at| at <= by),
        })
    }

    fn count_promise(&mut self, promise: StatedPromise, sign: i64) {
        let (day, days) = (promise.counted_day, &mut self.learning.days);
        if day == 0 {
            return;
        }
        let mut row = days.take(&day).unwrap_or(PromiseDay { day, ..PromiseDay::default() });
        row.decided += sign;
        row.kept += sign * i64::from(promise.is_kept);
        row.stated += sign * i64::from(promise.confidence_bp > 0);
        row.confidence_sum_bp += sign * i64::from(promise.confidence_bp);
        if row.decided > 0 {
            days.put(day, row);
        }
        if let Some((&oldest, _)) = days.first().filter(|_| days.len() > PROMISE_DAYS_MAX) {
            days.take(&oldest);
        }
        if promise.confidence_bp > 0 {
            self.correct_confidence(promise.confidence_bp, promise.is_kept, sign);
        }
    }

    /// Adds the last optimisation to the plan history, which has at most one for each second.
    pub(crate) fn record_plan(&mut self) {
        let last = self.optimisation.filter(|_| self.has(Feature::Histories));
        let Some(Optimisation { committed_revision, figures, moved, at }) = last else { return };
        let plans = &mut self.learning.plans;
        if plans.len() >= PLANS_MAX {
            let thinned: Vec<i64> =
                plans.values().map(|point| point.at).take(PLANS_MAX / 2).skip(1).step_by(2).collect();
            for at in thinned {
                plans.take(&at);
            }
        }
        let point = PlanPoint {
            at,
            base_revision: figures.base_revision,
            committed_revision,
            cost_before_fen: figures.cost_before_fen,
            cost_fen: figures.cost_fen,
            bound_fen: figures.bound_fen,
            moved,
            took_ms: figures.took_ms,
        };
        plans.put(at, point);
    }

    /// Adds the leader's counts, unless another report has come between.
    pub(crate) fn record_demand(
        &mut self,
        DemandReport { cursor, refused, hours }: DemandReport,
    ) -> Result<Reply, Refusal> {
        self.require(Feature::Histories, "a history of demand")?;
        let next = self.review_cursor().map_or(0, |cursor| cursor.reports as i64).saturating_add(1);
        within("cursor.reports", cursor.reports as i64, next, next)?;
        let tables = &mut self.learning;
        refused.into_iter().for_each(|row| tables.add_refused(row));
        hours.into_iter().for_each(|row| tables.add_hours(row));
        tables.cursor.put(CURSOR, cursor);
        let expired = self.now - HOURS_KEEP_DAYS * 86_400;
        while let Some((&key, _)) = tables.hours.first().filter(|(key, _)| key.0 < expired) {
            tables.hours.take(&key);
        }
        Ok(Reply::Stored)
    }
}
