//! Carrying a previewed edit over the member's changes at other plants.

use crate::view::View;
use millpool_alliance::own::{Edit, OwnPlan};
use millpool_alliance::{MachineId, Refusal};
use std::collections::BTreeSet;

/// An edit that was previewed as `shown`, for today's state. Refuses it if the member has changed one of its
/// plants since.
pub(super) fn onto(state: View<'_>, edit: &Edit, shown: &OwnPlan<'_>, base: Base) -> Result<Edit, Refusal> {
    // A report can give a number to a step's rest.
    let is_newer =
        |own: &OwnPlan<'_>| own.book.revision > base.revision || own.book.numbers_given > base.numbers_given;
    let Some(own) = state.own_plan(&edit.member).filter(is_newer) else {
        return Ok(edit.clone());
    };

    let plants: BTreeSet<_> = edit.plants(own.book);
    let is_changed =
        own.book.sites.iter().any(|site| site.revision > base.revision && plants.contains(&site.plant));
    if is_changed || plants.is_empty() {
        return Err(Edit::outdated());
    }

    let is_here = |number: u32| shown.numbered(number).is_some_and(|of| plants.contains(&of.order.plant));
    let renumbered = |number: u32| match number.checked_sub(base.numbers_given) {
        _ if !is_here(number) => 0,
        Some(nth @ 1..) => own.book.numbers_given + nth,
        _ => number,
    };

    let mut edit = Edit { base_revision: edit.base_revision.max(state.revision()), ..edit.clone() };
    edit.seats.iter_mut().for_each(|it| it.number = renumbered(it.number));
    edit.splits.iter_mut().for_each(|it| it.number = renumbered(it.number));
    edit.stops.iter_mut().for_each(|it| it.number = renumbered(it.number));
    if !edit.change.machines.is_empty() {
        edit.machines = new_ids(state, &edit, shown).ok_or_else(Edit::outdated)?;
    }
    Ok(edit)
}

/// What an edit was planned from.
#[derive(Clone, Copy)]
pub(super) struct Base {
    revision: u64,
    numbers_given: u32,
}

impl Base {
    pub(super) fn of(state: View<'_>, edit: &Edit) -> Base {
        Base {
            revision: state.revision(),
            numbers_given: state.own_plan(&edit.member).map_or(0, |own| own.book.numbers_given),
        }
    }
}

/// The id of a new machine depends on how many the member has.
fn new_ids(state: View<'_>, edit: &Edit, shown: &OwnPlan<'_>) -> Option<Vec<MachineId>> {
    let after = state.after_own_edit(&Edit { moves: Vec::new(), waits: Vec::new(), ..edit.clone() }).ok()?;
    let new_id = |id: &MachineId| {
        let was = &shown.station(shown.book.machine_index(id)?)?.machine;
        let mut machines = after.view().stations().values().map(|station| &station.machine);
        machines
            .find(|it| it.plant == was.plant && it.name == was.name && state.stations().get(&it.id).is_none())
            .map(|it| it.id.clone())
    };

    Some(edit.machines.iter().map(|id| new_id(id).unwrap_or_else(|| id.clone())).collect())
}
