//! Checks that plants can be told of new or moved work in time.

use super::jobs::available_from;
use crate::view::View;
use millpool_alliance::{MachineId, Move, PlantId, Reason, Refusal, Window};
use millpool_messages::msg;
use std::collections::BTreeSet;

/// Refuses an optimised plan that takes work from one of these plants, or gives it some.
pub(crate) fn check_untouched(
    state: View<'_>,
    plants: &BTreeSet<PlantId>,
    moves: &[Move],
) -> Result<(), Refusal> {
    let stands_on = |m: &Move| {
        let step = state.bookings().get(&m.booking)?.steps.get(m.operation as usize)?;
        Some(&step.place.as_ref()?.machine)
    };
    let mut machines = moves.iter().flat_map(|m| stands_on(m).into_iter().chain([&m.machine]));
    let plant = |machine| state.stations().get(machine).map(|station| &station.machine.plant);
    match machines.find_map(|machine| plant(machine).filter(|plant| plants.contains(*plant))) {
        None => Ok(()),
        Some(plant) => {
            let message = msg!(
                "plan-plant-offline",
                "{plant} is offline and keeps working from its last dispatch list",
                plant
            );
            Err(Refusal::new(Reason::PlanOutdated, message))
        }
    }
}

/// Whether new work may start at all of these machines and times.
pub(crate) fn takes(state: View<'_>, assignments: &[(MachineId, i64)]) -> bool {
    let takes = |(machine, start): &(MachineId, i64)| {
        state.stations().get(machine).is_some_and(|station| {
            let is_too_soon = |soon: Window| (soon.start..soon.end).contains(start);
            *start >= state.first_start(station).max(available_from(state, station))
                && !station.too_soon(state.now()).any(is_too_soon)
        })
    };
    assignments.iter().all(takes)
}
