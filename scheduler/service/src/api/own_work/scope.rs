//! The own work that a caller may see and change: its company's, or one plant's.

use crate::api::plant_limit::outside;
use crate::planner::own::{Draft, Preview};
use millpool_alliance::own::{OrderView, OwnChange, OwnOrder, OwnPlan};
use millpool_alliance::people::Rights;
use millpool_alliance::{BookingId, Caller, MachineId, MemberId, Place, PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Scope {
    pub(super) member: MemberId,
    /// None for all of its plants.
    pub(super) plant: Option<PlantId>,
}

impl Scope {
    /// The table of operations must have admitted `caller` as a member.
    pub(super) fn of(caller: &Caller, rights: &Rights) -> Scope {
        Scope { member: MemberId::trusted(caller.id.as_str()), plant: rights.plant.clone() }
    }

    pub(super) fn covers(&self, order: &OwnOrder) -> bool {
        self.plant.as_ref().is_none_or(|plant| *plant == order.plant)
    }

    pub(super) fn covers_machine(&self, state: &State, id: &MachineId) -> bool {
        let plant = state.stations().get(id).and_then(|station| state.plants().get(&station.machine.plant));
        plant.is_some_and(|it| {
            it.member == self.member && self.plant.as_ref().is_none_or(|only| *only == it.id)
        })
    }

    /// The place of a pool operation, if it is on one of its machines.
    pub(super) fn place<'a>(&self, state: &'a State, lot: &BookingId, operation: u32) -> Option<&'a Place> {
        let step = state.bookings().get(lot)?.steps.get(operation as usize)?;
        step.place.as_ref().filter(|place| self.covers_machine(state, &place.machine))
    }

    pub(super) fn orders<'a>(&self, own: Option<&OwnPlan<'a>>) -> Vec<OrderView<'a>> {
        own.into_iter().flat_map(|own| own.orders()).filter(|of| self.covers(of.order)).collect()
    }

    /// The order with this reference or id, and the plan that has it.
    pub(super) fn find<'a>(
        &self,
        state: &'a State,
        field: &str,
        reference: &str,
    ) -> Result<(OwnPlan<'a>, OrderView<'a>), Refusal> {
        let own = state.own_plan(&self.member);
        let found = own.as_ref().and_then(|own| own.find(reference)).filter(|of| self.covers(of.order));
        own.zip(found).ok_or_else(|| {
            let accepted = msg!("accepted-own-order", "the reference of one of your own orders");
            Refusal::of_field(Reason::UnknownId, field, reference, accepted)
        })
    }

    /// Refuses a change that names another plant or its orders. An order may keep the links that it has.
    pub(super) fn check(&self, state: &State, change: &OwnChange) -> Result<(), Refusal> {
        let Some(plant) = &self.plant else { return Ok(()) };
        let known = self.company_orders(state);
        let is_foreign =
            |reference: &String| known.get(reference.as_str()).is_some_and(|it| !self.covers(it));
        let reaches_out = |order: &OwnOrder| {
            let had = known.get(order.reference.as_str()).map_or(&[][..], |old| &old.links);
            let mut foreign = order.links.iter().map(|link| &link.reference).filter(|it| is_foreign(it));
            !self.covers(order)
                || foreign.any(|reference| had.iter().all(|link| link.reference != *reference))
        };

        if change.named_plants().any(|it| it != plant)
            || change.named_orders().any(is_foreign)
            || change.orders.iter().any(|it| reaches_out(it))
        {
            return Err(outside(plant));
        }
        Ok(())
    }

    /// Replaces a refusal about links that names another plant's order.
    pub(super) fn redact(&self, state: &State, refusal: Refusal) -> Refusal {
        let is_about_links = matches!(refusal.field.as_str(), "links" | "change.remove");
        let is_named =
            |order: &OwnOrder| !self.covers(order) && refusal.message.english().contains(&order.reference);
        if self.plant.is_none() || !is_about_links || !self.company_orders(state).into_values().any(is_named)
        {
            return refusal;
        }
        let message = msg!(
            "own-link-other-plant",
            "this conflicts with a link of another plant's order; ask a planner of the whole company"
        );
        Refusal::new(Reason::NotAllowed, message)
    }

    /// A draft without what it would rearrange at other plants. The search plans the whole company.
    pub(super) fn confine(&self, planned: &Preview) -> Result<Preview, Refusal> {
        let (before, mut edit) = (planned.before.clone(), planned.draft.edit.clone());
        self.check(&before, &edit.change)?;
        let machines: Vec<bool> =
            edit.machines.iter().map(|id| self.covers_machine(&planned.after, id)).collect();
        edit.seats.retain(|seat| machines.get(seat.machine as usize) == Some(&true));
        edit.taken_back.retain(|it| self.place(&before, &it.booking, it.operation).is_some());
        let here = edit.moves.iter().filter(|it| self.place(&before, &it.booking, it.operation).is_some());
        let lots: BTreeSet<BookingId> = here.map(|it| it.booking).collect();
        edit.moves.retain(|it| lots.contains(&it.booking));

        let searched = planned.after.own_plan(&self.member);
        let is_here = |number| {
            searched.as_ref().and_then(|own| own.numbered(number)).is_some_and(|of| self.covers(of.order))
        };
        edit.stops.retain(|stop| is_here(stop.number));
        // A split stays in the list, so that the other sub-lots keep their numbers.
        edit.splits.iter_mut().filter(|split| !is_here(split.number)).for_each(|split| split.number = 0);

        let after = before.with_own_edit(&edit)?;
        let [found_s, kept_s] =
            [searched, after.own_plan(&self.member)].map(|own| own.map_or(0, |it| it.weighted_lateness_s()));
        let gap_bp = widened(planned.draft.gap_bp, found_s, kept_s);
        let draft = Draft { refusal: after.check_pins(&edit).err(), edit, gap_bp, ..planned.draft.clone() };
        Ok(Preview { draft, before, after })
    }

    pub(super) fn company_orders<'a>(&self, state: &'a State) -> BTreeMap<&'a str, &'a OwnOrder> {
        let records = state.own_plan(&self.member).into_iter().flat_map(|own| &own.book.orders);
        records.map(|record| (record.order.reference.as_str(), &*record.order)).collect()
    }
}

/// The gap of a plan with the lateness `kept_s`, by the bound of the one that was found.
fn widened(gap_bp: u32, found_s: i64, kept_s: i64) -> u32 {
    if kept_s <= found_s {
        return gap_bp;
    }
    10_000 - (f64::from(10_000 - gap_bp) * found_s as f64 / kept_s as f64) as u32
}
