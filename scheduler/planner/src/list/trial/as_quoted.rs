//! The rows of a purchase, with the dates of their quotes.

use super::{Cause, Trial, quoted_promise};
use crate::list::{Item, ListPlan, Planned};
use crate::pool::Pool;
use crate::view::View;
use millpool_alliance::{Objective, PlantId, Refusal, Terms};
use std::cmp::Reverse;

impl Trial<'_> {
    /// Places each order as its quote would, after those before it. It keeps the promise and price in its terms if it can.
    pub(in crate::list) fn in_turn(mut self, items: &[Item]) -> ListPlan {
        self.orders = items.len();
        let first_pool = self.search.first_pool();

        for item in items {
            if !self.keeps_option(item)
                && let Err(refusal) = self.place_as_quoted(&item.without_limits(), &first_pool)
            {
                self.plan.refused.push((item.row, refusal));
            }
        }
        self.plan
    }

    /// Books an order within its terms. If their early date has slipped, it gets the soonest one at their price.
    fn keeps_option(&mut self, item: &Item) -> bool {
        let Some(promised_by) = item.terms.promised_by else { return false };
        let terms = Terms { objective: Objective::Fastest, promised_by: None, ..item.terms.clone() };
        let soonest = Item { terms, ..item.without_limits() };

        if self.place_on_shared_delivery(item) || self.place(item, Cause::Unplaced, None).is_ok() {
            return true;
        }

        promised_by < item.order.due && self.place(&soonest, Cause::Unplaced, None).is_ok()
    }

    /// Books an order with the soonest promise that its place allows, unless its quote promises the due date.
    fn place_as_quoted(&mut self, item: &Item, first_pool: &Pool) -> Result<(), Refusal> {
        let before = self.state.clone();
        self.place(item, Cause::Unplaced, None)?;
        let flexible = self.plan.planned.pop().expect("it was just placed");
        if self.search.is_quoted_for_due_date(first_pool, &flexible) {
            self.plan.planned.push(flexible);
            return Ok(());
        }

        let mut item = flexible.item.clone();
        item.terms.promised_by = Some(quoted_promise(View::of(&before), &flexible));
        let after = std::mem::replace(&mut self.state, before);

        match self.book(&item, item.layout.clone(), &[]) {
            Ok(()) => self.plan.planned.last_mut().expect("it was just booked").notes = flexible.notes,
            Err(_) => {
                self.state = after;
                self.plan.planned.push(flexible);
            }
        }
        Ok(())
    }

    /// A plan again, in which rows wait for a later delivery from their plant; None if none waits.
    pub(in crate::list) fn with_shared_deliveries(self, plan: &ListPlan, items: &[Item]) -> Option<ListPlan> {
        let mut waiting: Vec<Item> = plan.planned.iter().map(|it| it.item.clone()).collect();
        let mut latest_first: Vec<_> = plan.planned.iter().zip(&mut waiting).collect();
        latest_first.sort_by_key(|(planned, _)| Reverse(planned.promised_by));

        // A row waits only for one that keeps its own time.
        let mut staying = Vec::new();
        for (planned, item) in latest_first {
            let objective = items.iter().find(|it| it.row == item.row)?.terms.objective;
            let can_wait = objective != Objective::Fastest && planned.placement.claims.is_empty();
            let shared = self.last_delivery(planned, &staying).filter(|_| can_wait);
            if shared.is_none() {
                staying.push(planned);
            }

            item.terms =
                Terms { objective, promised_by: shared.or(Some(planned.promised_by)), price_max_fen: None };
        }

        if waiting.iter().zip(&plan.planned).all(|(item, it)| item.terms.promised_by == Some(it.promised_by))
        {
            return None;
        }

        let mut shared = self.repeat_exactly(waiting).filter(|it| it.price_fen() <= plan.price_fen())?;
        shared.refused.clone_from(&plan.refused);
        for planned in &mut shared.planned {
            planned.notes.clone_from(&plan.planned.iter().find(|it| it.item.row == planned.item.row)?.notes);
        }
        Some(shared)
    }

    /// The last delivery from a row's plant that is on time for it.
    fn last_delivery(&self, own: &Planned, others: &[&Planned]) -> Option<i64> {
        let plant = self.delivering_plant(own)?;
        let order = &own.item.order;
        let needed_by = order.deadline.map_or(order.due, |deadline| deadline.min(order.due));

        let from_plant = others
            .iter()
            .filter(|other| self.delivering_plant(other) == Some(plant) && address(other) == address(own));
        from_plant.map(|other| other.promised_by).filter(|by| *by <= needed_by).max()
    }

    fn delivering_plant(&self, planned: &Planned) -> Option<&PlantId> {
        let (machine, _) = planned.option.seats.last().filter(|_| planned.item.order.supplies.delivery)?;
        Some(&self.state.stations().get(machine)?.machine.plant)
    }
}

fn address(planned: &Planned) -> &str {
    planned.item.order.details.as_ref().map_or("", |details| details.delivery_address.trim())
}
