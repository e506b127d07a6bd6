//! What pool work costs the plants' own orders.

use super::penalty::DueDatePenalty;
use crate::view::View;
use millpool_alliance::own::{OrderView, OwnPlan, Task};
use millpool_alliance::{MachineId, MemberId};
use std::collections::BTreeSet;

/// The risk and the lateness that a change on some machines adds to their owners' orders.
pub(super) fn added_fen(before: View<'_>, after: View<'_>, machines: &BTreeSet<MachineId>) -> i64 {
    let stations = machines.iter().filter_map(|id| after.stations().get(id));
    let retimed = stations.filter(|station| before.own_line(station) != after.own_line(station));
    let members: BTreeSet<&MemberId> =
        retimed.filter_map(|station| Some(&after.plants().get(&station.machine.plant)?.member)).collect();

    members.into_iter().map(|member| member_fen(after, member) - member_fen(before, member)).sum()
}

fn member_fen(plan: View<'_>, member: &MemberId) -> i64 {
    let Some(own) = plan.own_plan(member) else { return 0 };
    with_open_steps(&own).into_iter().map(|of| order_fen(&own, of)).sum()
}

fn order_fen(own: &OwnPlan<'_>, of: OrderView<'_>) -> i64 {
    let penalty = DueDatePenalty::of_own_order(own, of);
    let last = of.route.iter().rfind(|task| task.is_open());

    match last.and_then(|task| task.machine.zip(task.window())) {
        Some((machine, place)) => penalty.risk_fen(&own.plan.working[machine as usize].windows, place.end),
        None => penalty.unplanned_fen(),
    }
}

/// A member's orders and sub-lots that have an open step. Most of a book is finished work.
pub(crate) fn with_open_steps<'a>(own: &OwnPlan<'a>) -> Vec<OrderView<'a>> {
    let mut orders = Vec::new();
    let mut task = 0;

    while let Some(skipped) = own.plan.tasks[task..].iter().position(Task::is_open) {
        let (of, k) = own.step_of((task + skipped) as u32);
        task += skipped + of.route.len() - k;
        orders.push(of);
    }
    orders
}
