//! Prices for a basket: a short list that a buyer waits for, with other quantities to compare.

use super::trial::{Base, Trial, quoted_promise};
use super::{Booked, Control, Item, ListPlan, Planned, Search};
use crate::failure::Failure;
use crate::orders::{fast_offers, offers};
use crate::pool::Pool;
use crate::requests::handle::Handle;
use crate::requests::turns::Work;
use crate::search::AllowedMoves;
use millpool_alliance::command::Caller;

/// Which dates a basket's lines are promised.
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

    /// The pool before any line is placed.
    pub(super) fn first_pool(&self) -> Pool {
        Pool::new(self.state.view(), self.state.view().now())
    }

    /// Whether a line's own quote promises the due date for the option that it takes, because another is faster. A plant's
    /// answer has no options to choose from.
    pub(super) fn is_quoted_for_due_date(&self, first_pool: &Pool, planned: &Planned) -> bool {
        let Item { order, terms, .. } = &planned.item;
        if planned.promised_by != order.due || order.booked_answer().is_some() {
            return false;
        }

        let state = self.state.view();
        let quote = match fast_offers(state, first_pool, order, state.now()) {
            Ok(quote) if quote.is_final => Ok(quote),
            _ => offers(state, &self.caller, order, AllowedMoves::of(order)),
        };

        let on_time =
            quote.iter().flat_map(|quote| &quote.options).filter(|option| option.promised_by <= order.due);
        let taken = on_time
            .min_by_key(|option| (!option.candidate.best_for.contains(&terms.objective), option.price_fen()));
        taken.is_some_and(|option| option.promised_by == order.due)
    }

    fn plan_alternatives(&self, items: Vec<Item>, dates: BasketDates) -> ListPlan {
        let mut plan = Trial::new(self).each_alone(items);
        if dates == BasketDates::Flexible {
            return plan;
        }

        let pool = self.first_pool();
        for planned in plan.planned.iter_mut().filter(|it| !self.is_quoted_for_due_date(&pool, it)) {
            planned.promised_by = quoted_promise(self.state.view(), planned);
            planned.placement.promised_by = planned.promised_by;
        }
        plan
    }
}

impl Handle {
    /// Plans `chosen` as [`Handle::plan_list`] does, and each alternative as if it were the only order. It skips the integer
    /// program, which can take seconds, and does not wait behind long lists.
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
