//! Prices for a basket: a short list that a buyer waits for, with other quantities to compare.

use super::trial::{Base, Trial, quoted_promise};
use super::{Booked, Control, Item, ListPlan, Search};
use crate::failure::Failure;
use crate::requests::handle::Handle;
use crate::requests::turns::Work;
use millpool_alliance::command::Caller;

/// Which dates a basket's lines are promised.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BasketDates {
    /// Those of a list, which leave the pool the time until each due date.
    Flexible,
    /// Those of each line's own quote, as far as they hold together.
    Quoted,
}

impl Search {
    /// The lines in turn, unless a joint schedule has fewer of them refused or late.
    pub(super) fn plan_as_quoted(&self, items: &[Item]) -> ListPlan {
        let in_turn = Trial::new(self).in_turn(items);
        let in_turn = Trial::new(self).with_shared_deliveries(&in_turn, items).unwrap_or(in_turn);
        if items.len() == 1 || in_turn.score() == ListPlan::default().score() {
            return in_turn;
        }

        let joint = self.preview(items.iter().map(Item::without_limits).collect());
        std::cmp::min_by_key(in_turn, joint, ListPlan::score)
    }

    fn plan_alternatives(&self, items: Vec<Item>, dates: BasketDates) -> ListPlan {
        let trial = Trial::new(self);
        if dates == BasketDates::Flexible {
            return trial.each_alone(items);
        }

        let flexible = trial.rows_quoted_for_due_date(&items);
        let mut plan = trial.each_alone(items);
        for planned in plan.planned.iter_mut().filter(|it| !flexible.contains(&it.item.row)) {
            planned.promised_by = quoted_promise(self.state.view(), planned);
            planned.way.promised_by = planned.promised_by;
        }
        plan
    }
}

impl Handle {
    /// Plans `chosen` as [`Handle::plan_list`] does, and each alternative as if it were the only order. It skips the integer
    /// program, which can take seconds, and does not wait behind long lists.
    #[doc(hidden)]
    pub async fn plan_basket(
        &self,
        caller: &Caller,
        chosen: Vec<Item>,
        alternatives: Vec<Item>,
        dates: BasketDates,
    ) -> Result<ListPlan, Failure> {
        let search = Search {
            state: Base::new(self.preview_state(caller, &chosen).await?),
            caller: caller.clone(),
            booked: Booked::new(),
            control: Control::default(),
            is_exact: false,
        };
        let work = move || {
            let mut plan = match dates {
                _ if chosen.is_empty() => ListPlan::default(),
                BasketDates::Flexible => search.preview(chosen),
                BasketDates::Quoted => search.plan_as_quoted(&chosen),
            };
            if !alternatives.is_empty() {
                let alone = search.plan_alternatives(alternatives, dates);
                plan.planned.extend(alone.planned);
                plan.refused.extend(alone.refused);
            }
            plan
        };
        self.turns.run(Work::LongQuote, caller.clone(), work).await
    }
}
