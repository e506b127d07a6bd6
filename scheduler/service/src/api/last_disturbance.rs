//! What the last disturbance has moved, as far as a caller may see it.

use super::capacity::sees_plant;
use crate::wire::Mapped as _;
use millpool_alliance::ledger::Account;
use millpool_alliance::registry::Role;
use millpool_alliance::reports::{MovedStep, PlannedStart};
use millpool_alliance::{BookingId, Caller, Disturbance, State};
use millpool_proto::v1;
use std::collections::BTreeSet;

/// None if it has moved nothing that the caller sees.
pub(super) fn of(state: &State, caller: &Caller) -> Option<v1::LastDisturbance> {
    let record = state.aftermath()?;
    let moved = record.steps.iter().filter(|step| step.from != step.to);
    let steps: Vec<MovedStep> = moved.filter_map(|step| visible(state, caller, step)).collect();
    steps.first()?;

    let at_risk = bookings(steps.iter().filter(|step| step.is_at_risk));
    let endangered = bookings(steps.iter().filter(|step| step.was_at_risk));
    let company = state.company_of(caller).filter(|_| caller.role == Role::Member);
    let own_saved =
        record.own_orders_saved.iter().filter(|id| company == Some(Account::Member((*id).clone())));

    let lots = steps.iter().filter_map(|step| state.bookings().get(&step.lot));
    let disturbance = lots
        .flat_map(|lot| lot.disturbances.iter().rev())
        .find(|it| it.at == record.at && Some(it.kind) == record.kind);

    Some(v1::LastDisturbance {
        at_s: record.at,
        kind: record.kind.map_or(0, |kind| kind.wire()),
        cause: disturbance.and_then(Disturbance::shown_cause).map_or(0, |cause| cause.wire()),
        steps: steps.wire(),
        promises_saved: endangered.difference(&at_risk).count() as u32,
        promises_at_risk: at_risk.len() as u32,
        own_orders_saved: own_saved.count() as u32,
    })
}

fn bookings<'a>(steps: impl Iterator<Item = &'a MovedStep>) -> BTreeSet<BookingId> {
    steps.map(|step| step.lot.whole()).collect()
}

/// A step without the places on other companies' machines, unless it is the caller's booking.
fn visible(state: &State, caller: &Caller, step: &MovedStep) -> Option<MovedStep> {
    let lot = state.bookings().get(&step.lot)?;
    let is_buyer = caller.role == Role::Buyer && lot.buyer == caller.id;
    let is_seen = |place: &PlannedStart| {
        is_buyer
            || state
                .stations()
                .get(&place.machine)
                .is_some_and(|it| sees_plant(state, caller, &it.machine.plant))
    };

    let from = step.from.clone().filter(is_seen);
    let to = step.to.clone().filter(is_seen);
    (from.is_some() || to.is_some()).then(|| MovedStep {
        from,
        to,
        is_at_risk: step.is_at_risk && lot.at_risk(),
        ..*step
    })
}
