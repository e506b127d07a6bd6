//! What a change to a plant's time would do to its member's own orders and money, for previews.

use super::status::failure;
use super::{Core, operator};
use crate::planner::pool::Pool;
use crate::planner::{Work, repair};
use millpool_alliance::ledger::Account;
use millpool_alliance::own::{OwnPlan, OwnStatus};
use millpool_alliance::{Booking, BookingId, Caller, Command, Entry, MemberId, PlantId, State};
use millpool_proto::v1;
use std::collections::BTreeSet;
use tonic::Status;

const ORDERS_MAX: usize = 200;
/// Most lots that a preview places again. The others count as unplaced.
const REPAIRS_MAX: usize = 50;

impl Core {
    /// None unless the caller is a member and its command is valid.
    pub(super) async fn impact(
        &self,
        caller: &Caller,
        command: Option<Command>,
    ) -> Result<Option<v1::PlantImpact>, Status> {
        let (Some(Account::Member(member)), Some(command)) = (Account::of(caller), command) else {
            return Ok(None);
        };
        let before = self.applied().as_of(self.clock.now_s());
        let actor = caller.clone();

        let find = move || {
            let after = tried(&before, actor, command)?;
            let plans = before.own_plan(&member).zip(after.own_plan(&member));
            let own_orders = plans.map(|(old, new)| own_delays(&old, &new, before.viewer().plant.as_ref()));
            Some(v1::PlantImpact {
                own_orders,
                cost: cost(&before, after, &member).filter(|_| before.viewer().sees_money()),
            })
        };
        self.planner.turns.run(Work::LongQuote, caller.clone(), find).await.map_err(failure)
    }
}

/// A copy with a command applied.
pub(super) fn tried(state: &State, caller: Caller, command: Command) -> Option<State> {
    let mut copy = state.clone();
    copy.attempt(state.revision() + 1, &Entry { at: state.now(), caller, request: None, command }).ok()?;
    Some(copy)
}

/// The delayed orders of one plant, or of all.
pub(super) fn own_delays(
    before: &OwnPlan<'_>,
    after: &OwnPlan<'_>,
    plant: Option<&PlantId>,
) -> v1::OwnDelays {
    let mut delayed: Vec<_> =
        after.delayed_since(before).filter(|(_, of)| plant.is_none_or(|it| *it == of.order.plant)).collect();
    delayed.sort_by_key(|(was, of)| (was.status != OwnStatus::OnTime, of.order.due));

    let orders = delayed.iter().take(ORDERS_MAX).map(|(was, of)| v1::DelayedOwnOrder {
        reference: of.order.reference.clone(),
        part: of.order.part.clone(),
        due_s: of.order.due,
        completed_before_s: was.outlook.completes_at.unwrap_or(0),
        completes_at_s: of.outlook.completes_at.unwrap_or(0),
    });
    v1::OwnDelays {
        total: delayed.len() as u32,
        newly_late: delayed.iter().filter(|(was, _)| was.status == OwnStatus::OnTime).count() as u32,
        orders: orders.collect(),
    }
}

fn is_displaced(lot: &Booking) -> bool {
    lot.is_open() && lot.steps.iter().any(|step| step.place.is_none())
}

/// Repairs the lots that a change has disturbed, and compares the member's money. None if it has disturbed none.
pub(super) fn cost(before: &State, mut after: State, member: &MemberId) -> Option<v1::DisturbanceCost> {
    let mut disturbed = repair::backlog(&after);
    disturbed.retain(|id| before.bookings().get(id) != after.bookings().get(id));
    if disturbed.is_empty() {
        return None;
    }

    let mut pool = Pool::build(&after, after.now());
    for id in disturbed.iter().take(REPAIRS_MAX) {
        pool.catch_up(&after);
        let found = after.bookings().get(id).and_then(|lot| repair::best(&after, &mut pool, lot));
        after = found
            .and_then(|it| tried(&after, operator(), it.command(*id, after.revision())))
            .unwrap_or(after);
    }

    let mut cost = v1::DisturbanceCost::default();
    for id in disturbed.iter().map(|id| id.whole()).collect::<BTreeSet<_>>() {
        cost.lost_pay_fen += (pay_fen(before, id, member) - pay_fen(&after, id, member)).max(0);
        cost.charges_fen += (charges_fen(&after, id, member) - charges_fen(before, id, member)).max(0);
        cost.unplaced_lots += after.lots(&id).iter().filter(|lot| is_displaced(lot)).count() as u32;
    }
    Some(cost)
}

fn pay_fen(state: &State, id: BookingId, member: &MemberId) -> i64 {
    state.lots(&id).iter().map(|lot| state.planned_pay_fen(lot, member)).sum()
}

fn charges_fen(state: &State, id: BookingId, member: &MemberId) -> i64 {
    let account = Account::Member(member.clone());
    let stand_ins_fen = state
        .traveller(id)
        .map_or(0, |t| state.lots(&id).iter().map(|lot| state.own_cost_fen(t, lot, &account)).sum());

    stand_ins_fen + state.planned_late_credit_fen(id)
}
