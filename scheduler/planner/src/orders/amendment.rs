//! Amendments. The booking's lots stay as they are, stay in their places with less work, or are searched again.

use super::plants::Continuation;
use super::proposal::Proposal;
use crate::search::{AllowedMoves, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::arrange::{Change, Layout, Lot};
use millpool_alliance::lots::Whole;
use millpool_alliance::overtime::PlanChange;
use millpool_alliance::{BookingId, Caller, Command, Objective, Order, Refusal, State, Terms};
use std::sync::Arc;

/// An amendment. Work stays where it is if only dates and limits change and it still meets them, or if it may have begun;
/// otherwise the whole order is placed again.
pub fn amendment(
    state: &State,
    caller: &Caller,
    booking: BookingId,
    order: Arc<Order>,
    terms: &Terms,
) -> Result<Proposal, Refusal> {
    let lots = state.lots_to_amend(caller, &booking)?;
    let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(&booking))?;
    state.check_order(&order)?;

    let order = with_booked_material(&whole.first.order, order);
    let added = whole.first.order.is_same_work(&order).then(|| order.quantity - whole.quantity());
    let amendment = Amendment { state, caller, whole, order, terms };

    match (state.check_replaceable(whole), added) {
        (Ok(()), _) => amendment.best(added == Some(0)),
        (Err(_), Some(0)) => Ok(amendment.kept()?.proposal),
        (Err(_), Some(added @ 1..)) => {
            let priced = state.adding_to(booking, &amendment.order);
            Ok(amendment.searched(&priced, &amendment.order.lot_of(added), true)?.proposal)
        }
        (Err(has_begun), _) => Err(has_begun),
    }
}

/// The same material stays what it was when it was booked, whatever the catalogue says by now.
fn with_booked_material(old: &Order, new: Arc<Order>) -> Arc<Order> {
    if old.material != new.material {
        return new;
    }
    Arc::new(Order { material_ids: old.material_ids.clone(), ..Order::clone(&new) })
}

struct Amendment<'a> {
    state: &'a State,
    caller: &'a Caller,
    whole: Whole<'a>,
    order: Arc<Order>,
    terms: &'a Terms,
}

/// A proposal, and the amended booking as an option; None while it has no place.
struct Choice {
    proposal: Proposal,
    option: Option<PlacementOption>,
}

impl Amendment<'_> {
    fn best(&self, is_same_work: bool) -> Result<Proposal, Refusal> {
        if self.lacks_review_time()
            && let Ok(found) = self.replaced()
        {
            return Ok(found.proposal);
        }

        let most_lots = self.order.lots_max().max(self.whole.first.order.lots_max());
        let may_keep = is_same_work && self.whole.lots.len() as i64 <= most_lots;
        let mut kept = may_keep.then(|| self.kept().ok()).flatten();
        if let Some(kept) = kept.take_if(|kept| self.is_enough(kept)) {
            return Ok(kept.proposal);
        }

        // The state does not check when material can arrive, so only the search may place work with other material.
        let may_stay = kept.is_none() && self.order.has_material_of(&self.whole.first.order);
        let stayed = may_stay.then(|| self.in_place().or_else(|| self.in_turn())).flatten();

        match (kept.or(stayed), self.replaced()) {
            (Some(booked), Ok(found)) if self.is_better(&found, &booked) => Ok(found.proposal),
            (Some(booked), _) => Ok(booked.proposal),
            (None, searched) => Ok(searched?.proposal),
        }
    }

    fn replaced(&self) -> Result<Choice, Refusal> {
        self.searched(&self.vacated()?, &self.order, false)
    }

    /// The state as the new lots find it.
    fn vacated(&self) -> Result<State, Refusal> {
        Ok(self.state.for_replacing(self.whole, &self.order)?.reopened_for(self.whole, &self.order))
    }

    /// Whether the times become short, and the booked work would start before its plant has reviewed them.
    fn lacks_review_time(&self) -> bool {
        let is_short = |order: &Order| self.state.short_times(&self.whole.first.buyer, order).is_some();
        if !is_short(&self.order) || is_short(&self.whole.order()) {
            return false;
        }

        let mut places = self.whole.lots.iter().flat_map(|lot| &lot.steps).flat_map(|step| &step.place);
        places.any(|place| {
            let station = self.state.stations().get(&place.machine);
            station
                .and_then(|it| self.state.review_ends(&self.order, &it.machine))
                .is_some_and(|end| place.start < end)
        })
    }

    /// Whether the lots serve as they are. With the same dates the old promise stands, whatever is left of its reserve.
    fn is_enough(&self, kept: &Choice) -> bool {
        let Some(option) = &kept.option else { return false };
        let old = &self.whole.first.order;
        let has_same_dates = (old.due, old.deadline) == (self.order.due, self.order.deadline);

        let agreed = self.state.agreement(self.whole.first.id);
        let has_new_objective = agreed.is_some_and(|agreed| agreed.objective != self.terms.objective);
        let may_save_premium = !has_same_dates && option.premium_fen > 0;
        if has_new_objective || may_save_premium {
            return false;
        }

        let is_planned_on_time = option.candidate.completes_at <= self.order.due;
        option.promised_by <= self.order.due && is_planned_on_time
            || has_same_dates && is_planned_on_time && self.asks_for_no_more()
    }

    /// Whether a `found` place is worth leaving the `booked` one.
    fn is_better(&self, found: &Choice, booked: &Choice) -> bool {
        let (Some(new), Some(old)) = (&found.option, &booked.option) else { return booked.option.is_none() };

        let was = self.whole.promise();
        let was_fen = was.price.total_fen() + self.state.agreed_overtime_fen(self.whole.first.id);
        let is_worse = new.promised_by > old.promised_by || new.price_fen() > old.price_fen().min(was_fen);
        if self.asks_for_no_more() && is_worse {
            return false;
        }

        // The fee for freed time is part of the whole price.
        let with_fee =
            |option: &PlacementOption, choice: &Choice| option.clone().with_fee(choice.proposal.fee_fen);
        let unlimited = Order { budget_fen: None, ..Order::clone(&self.order) };
        let terms = Terms { price_max_fen: None, ..self.terms.clone() };
        let request = PlacementRequest { terms: &terms, ..self.placement_request(&unlimited) };
        request.prefers(View::of(self.state), &with_fee(new, found), &with_fee(old, booked))
    }

    /// Whether the buyer wants no more work, no sooner, and by no other means. That is never later or more expensive.
    fn asks_for_no_more(&self) -> bool {
        let old = self.whole.order();
        let agreed = self.state.agreement(self.whole.first.id).map(|agreement| agreement.objective);

        self.order.is_within(&old)
            && self.order.due >= old.due
            && self.order.lots_max() <= old.lots_max()
            && self.order.release >= old.release
            && (self.terms.objective == Objective::Cheapest || Some(self.terms.objective) == agreed)
    }

    /// A request that aims at the standing promise.
    fn placement_request<'n>(&'n self, order: &'n Order) -> PlacementRequest<'n> {
        let request = self.request_by_due_date(order);
        let standing = self.state.standing_promise(self.whole, &self.order, self.terms);
        let Some(wanted_by) = standing.filter(|by| *by < request.wanted_by) else { return request };

        // A promise before the due date is worth a premium only while the buyer asks for no more.
        if self.asks_for_no_more() || self.terms.objective == Objective::Fastest {
            return PlacementRequest { wanted_by, ..request };
        }

        let lots_max = request.allowed.lots_max.min(self.whole.lots.len() as i64);
        let allowed = AllowedMoves { overtime: false, lots_max, ..request.allowed };
        PlacementRequest { wanted_by, allowed, ..request }
    }

    fn request_by_due_date<'n>(&'n self, order: &'n Order) -> PlacementRequest<'n> {
        PlacementRequest::new(order, self.terms, AllowedMoves::of(order))
    }

    fn kept(&self) -> Result<Choice, Refusal> {
        self.choice(self.arrange(true, Layout::default()))
    }

    fn in_place(&self) -> Option<Choice> {
        self.choice(self.arrange(false, Layout { lots: self.scaled_lots()?, ..Layout::default() })).ok()
    }

    /// More work keeps its turn on its machines, if the work behind it can wait.
    fn in_turn(&self) -> Option<Choice> {
        let old = self.whole.order();
        if !old.is_within(&self.order) || self.order.release > old.release {
            return None;
        }

        let Amendment { state, caller, whole, .. } = *self;
        let command = |option: &PlacementOption| self.command(false, option);
        let planned = &self.vacated().ok()?;
        let search = Continuation { state, planned, caller, whole, command: &command, gives_advice: false };

        let option = search.in_turn(self.placement_request(&self.order), self.scaled_lots()?)?;
        self.choice(command(&option)).ok()
    }

    /// The lots on their machines and at their starts, scaled to the new quantity.
    fn scaled_lots(&self) -> Option<Vec<Lot>> {
        let count = (self.whole.lots.len() as i64).min(self.order.quantity);
        let staying = &self.whole.lots[..count as usize];
        // Each lot keeps one piece, and has its share of the others.
        let mut left = self.order.quantity - count;
        let mut booked: i64 = staying.iter().map(|lot| lot.order.quantity - 1).sum();

        let mut lots = Vec::new();
        for lot in staying {
            let share = (left * (lot.order.quantity - 1)).checked_div(booked).unwrap_or(left);
            left -= share;
            booked -= lot.order.quantity - 1;
            let assignments =
                lot.steps.iter().map(|step| step.place.as_ref().map(|it| (it.machine.clone(), it.start)));
            lots.push(Lot { quantity: 1 + share, placement: assignments.collect::<Option<_>>()? });
        }
        Some(lots)
    }

    /// Searches `planned`, which is the state as the new lots of `order` find it.
    fn searched(&self, planned: &State, order: &Order, keeps_lots: bool) -> Result<Choice, Refusal> {
        let Amendment { state, caller, whole, .. } = *self;
        let command = |option: &PlacementOption| self.command(keeps_lots, option);
        let search = Continuation { state, planned, caller, whole, command: &command, gives_advice: true };

        let by_due_date = self.request_by_due_date(order);
        let by_promise =
            Some(self.placement_request(order)).filter(|it| it.wanted_by < by_due_date.wanted_by);
        let early = by_promise.and_then(|request| search.best(request).ok());
        if let Some(option) = early.filter(|option| option.forecast.safe_at <= by_due_date.wanted_by) {
            return self.choice(command(&option));
        }

        let option = search.best(by_due_date).or_else(|refusal| {
            if !state.may_share_delivery(order, Some(whole.first.id)) {
                return Err(refusal);
            }
            // The search prices a delivery of its own. The command has the limit, and may meet it by sharing one.
            let terms = Terms { price_max_fen: None, ..self.terms.clone() };
            search.best(PlacementRequest { terms: &terms, ..self.placement_request(order) })
        })?;
        self.choice(command(&option))
    }

    fn arrange(&self, keeps_lots: bool, layout: Layout) -> Command {
        let change = Change::Amend {
            booking: self.whole.first.id,
            order: self.order.clone(),
            terms: self.terms.clone(),
            keeps_lots,
            fee_max_fen: i64::MAX,
        };
        Command::Arrange { change, layout }
    }

    fn command(&self, keeps_lots: bool, option: &PlacementOption) -> Command {
        let command = self.arrange(keeps_lots, option.layout.clone());
        let had_overtime = !self.state.overtime_of(self.whole.first.id).is_empty();
        if option.claims.is_empty() && !had_overtime {
            return command;
        }

        Command::ChangePlan(
            PlanChange {
                command,
                claims: option.claims.clone(),
                rescued: None,
                sub_lots: Vec::new(),
                times_queues: false,
            }
            .into(),
        )
    }

    fn choice(&self, command: Command) -> Result<Choice, Refusal> {
        let claims = match &command {
            Command::ChangePlan(change) => change.claims.clone(),
            _ => Vec::new(),
        };
        let (proposal, after) = Proposal::with_state_after(self.state, self.caller, command)?;
        let option = Whole::of(&proposal.lots)
            .and_then(|whole| PlacementOption::of_booked(View::of(&after), whole, Vec::new(), claims));

        Ok(Choice { proposal, option })
    }
}
