//! `InsightService`: plan cost over time, refused demand, and what lending means for the plants.
//!
//! Refusals never pass through the log, so the leader counts them in memory and reports them every few seconds, together with
//! the hours that members won and lost.

mod lending;
mod savings;

use super::{Core, operator};
use crate::planner::{Failure, lost_hours};
use millpool_alliance::learning::{Demand, DemandReport, PlanPoint, ReviewCursor};
use millpool_alliance::{Caller, Command, Operation, Order, PrincipalId, Reason};
use millpool_proto::v1;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;

/// A leader that crashes loses the refusals of at most this time.
const REPORT_EVERY: Duration = Duration::from_secs(2);
/// A buyer's refusals of one order for one cause count once in this time, because a form asks again with every edit.
const REPEAT_WINDOW: Duration = Duration::from_secs(300);
/// Most refusals that are remembered for that. Beyond it, every refusal counts.
const RECENT_MAX: usize = 10_000;

/// A machine class, a reason and a requirement.
type Cause = [&'static str; 3];
/// Requests and seconds of work.
type Refusals = BTreeMap<Cause, (u64, u64)>;

pub(super) struct Insights {
    since_s: i64,
    kept: Mutex<Kept>,
    /// The part of this node's refusals that is in the log. Locking it serialises reports.
    reported: tokio::sync::Mutex<Refusals>,
}

#[derive(Default)]
struct Kept {
    refused: Refusals,
    /// When a refusal was counted and its seconds of work, by buyer, order reference and cause.
    recent: BTreeMap<(PrincipalId, String, Cause), (Instant, u64)>,
}

impl Kept {
    /// Counts a refusal, and returns whether it is new. A repeat only replaces the work that was counted.
    fn count(&mut self, buyer: &PrincipalId, reference: &str, cause: Cause, work_s: u64) -> bool {
        let is_recent = |(since, _): &(Instant, u64)| since.elapsed() < REPEAT_WINDOW;
        if self.recent.len() >= RECENT_MAX {
            self.recent.retain(|_, counted| is_recent(counted));
        }
        let key = (buyer.clone(), reference.to_owned(), cause);
        let earlier = self.recent.remove(&key).filter(is_recent);
        let (since, counted_s) = earlier.unwrap_or((Instant::now(), 0));
        if self.recent.len() < RECENT_MAX {
            self.recent.insert(key, (since, work_s));
        }
        let (requests, seconds) = self.refused.entry(cause).or_default();
        *requests += u64::from(earlier.is_none());
        *seconds = seconds.saturating_sub(counted_s).saturating_add(work_s);
        earlier.is_none()
    }
}

impl Insights {
    pub(super) fn new(since_s: i64) -> Self {
        Insights { since_s, kept: Mutex::default(), reported: Default::default() }
    }

    /// Counts a failed quote or booking if the pool could not serve it.
    pub(super) fn count(&self, buyer: &PrincipalId, order: &Order, failure: &Failure) {
        use Reason::{LaterThanTerms, NoCapacity, NoEligibleMachine, PriceAboveTerms};
        let Failure::Refused(refusal) = failure else { return };
        if !matches!(refusal.reason, NoEligibleMachine | NoCapacity | LaterThanTerms | PriceAboveTerms) {
            return;
        }
        let work_s = |op: &Operation| op.stated_s(order.quantity);
        let obstacle = refusal.obstacles.first();
        let obstructed = obstacle.and_then(|obstacle| order.route.get(obstacle.operation as usize));
        let Some(operation) = obstructed.or_else(|| order.route.iter().max_by_key(|op| work_s(op))) else {
            return;
        };
        let (class, reason) = (operation.class.name(), refusal.reason.code());
        let cause = [class, reason, obstacle.map_or("", |o| o.requirement)];
        if self.lock().count(buyer, &order.reference, cause, work_s(operation).unsigned_abs()) {
            metrics::counter!("millpool_demand_refused_total", "class" => class, "reason" => reason)
                .increment(1);
        }
    }

    fn lock(&self) -> MutexGuard<'_, Kept> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// What was counted but not reported. Its work is negative if an order was retyped smaller.
fn unreported(counted: &Refusals, reported: &Refusals) -> Vec<Demand> {
    let changed = counted.iter().filter(|(cause, totals)| reported.get(*cause) != Some(*totals));
    let rows = changed.map(|(cause, (requests, work_s))| {
        let ([class, reason, requirement], known) =
            (cause.map(str::to_owned), reported.get(cause).unwrap_or(&(0, 0)));
        let (requests, work_s) = ((requests - known.0) as i64, work_s.wrapping_sub(known.1) as i64);
        Demand { class, reason, requirement, requests, work_s }
    });
    rows.collect()
}

impl Core {
    /// Reports demand whenever this node leads, until it stops.
    pub(super) async fn keep_reporting_demand(self) {
        loop {
            tokio::select! {
                _ = self.consensus.stop_reason() => return,
                () = tokio::time::sleep(REPORT_EVERY) => drop(self.report_demand().await),
            }
        }
    }

    /// Logs new refusals and the review of new bookings, if there are any. No report follows while the result is held.
    pub(super) async fn report_demand(&self) -> tokio::sync::MutexGuard<'_, Refusals> {
        let mut reported = self.insights.reported.lock().await;
        if !self.consensus.leadership().is_ready {
            return reported;
        }
        let (state, counted) = (self.applied(), self.insights.lock().refused.clone());
        let first = ReviewCursor { since: self.insights.since_s, ..ReviewCursor::default() };
        let known = state.review_cursor().cloned().unwrap_or(first);
        let mut cursor = known.clone();
        let (refused, hours) = (unreported(&counted, &reported), lost_hours::review(&state, &mut cursor));
        drop(state);
        if refused.is_empty() && cursor == known {
            return reported;
        }
        cursor.reports += 1;
        // Unless the report has certainly failed, its refusals are not sent again: they might count twice.
        let before = std::mem::replace(&mut *reported, counted);
        let command = Command::RecordDemand(Box::new(DemandReport { cursor, refused, hours }));
        if self
            .planner
            .execute(operator(), None, command)
            .await
            .is_err_and(|failure| !matches!(failure, Failure::Unknown))
        {
            *reported = before;
        }
        reported
    }
}

pub(super) async fn get(
    core: Core,
    _caller: Caller,
    _request: v1::GetInsightsRequest,
) -> Result<v1::GetInsightsResponse, Status> {
    let reported = core.report_demand().await;
    let state = core.applied();
    let earnings = lending::earnings(&state, core.clock.now_s());
    let own_orders = lending::own_punctuality(&state);
    let savings = savings::on_finished_work(&state, core.clock.now_s());

    let kept = core.insights.lock();
    let (pending, mut sums) = (unreported(&kept.refused, &reported), BTreeMap::new());
    for row in state.refused_demand().chain(&pending) {
        let sum =
            sums.entry((&row.class, &row.reason, &row.requirement)).or_insert_with(|| v1::RefusedDemand {
                class_name: row.class.clone(),
                reason: row.reason.clone(),
                requirement: row.requirement.clone(),
                ..Default::default()
            });
        sum.requests = sum.requests.saturating_add_signed(row.requests);
        sum.work_s = sum.work_s.saturating_add_signed(row.work_s);
    }
    let mut refused: Vec<_> = sums.into_values().collect();
    refused.sort_by_key(|row| std::cmp::Reverse(row.requests));
    Ok(v1::GetInsightsResponse {
        header: Some(core.header(state.revision())),
        since_s: state.review_cursor().map_or(core.insights.since_s, |cursor| cursor.since),
        optimisations: state.plan_history().map(optimisation).collect(),
        refused,
        earnings,
        own_orders,
        savings: Some(savings),
    })
}

fn optimisation(point: &PlanPoint) -> v1::Optimisation {
    let PlanPoint {
        at,
        base_revision,
        committed_revision,
        cost_before_fen,
        cost_fen,
        bound_fen,
        moved,
        took_ms,
    } = *point;
    v1::Optimisation {
        at_s: at,
        base_revision,
        committed_revision,
        cost_before_fen,
        cost_fen,
        bound_fen,
        moved,
        took_ms,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_order_that_is_being_typed_counts_once_with_its_latest_size() {
        let (mut kept, cause) = (Kept::default(), ["mill", "NO_CAPACITY", ""]);
        let mut count = |buyer, reference, work_s| {
            kept.count(&PrincipalId::trusted(buyer), reference, cause, work_s);
            kept.refused[&cause]
        };
        assert_eq!(
            [count("bo", "", 2), count("bo", "", 2500), count("bo", "", 250)],
            [(1, 2), (1, 2500), (1, 250)]
        );
        assert_eq!([count("li", "", 10), count("bo", "PO-2", 10)], [(2, 260), (3, 270)]);
        tokio::time::advance(REPEAT_WINDOW).await;
        assert_eq!(count("bo", "", 250), (4, 520));
        for k in 0..=RECENT_MAX {
            kept.count(&PrincipalId::trusted("bo"), &k.to_string(), cause, 1);
        }
        assert_eq!((kept.recent.len(), kept.refused[&cause].0), (RECENT_MAX, RECENT_MAX as u64 + 5));
    }
}
