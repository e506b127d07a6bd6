//! New bookings.

use crate::notes::{self, Note};
use crate::pool::{Pool, reserve};
use crate::search::{self, AllowedMoves, Found, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::arrange::{Change, Layout};
use millpool_alliance::order::LOTS_MAX;
use millpool_alliance::overtime::Claim;
use millpool_alliance::{
    Booking, Caller, Command, MachineId, Order, PrincipalId, Reason, Refusal, State, Terms,
};
use std::sync::Arc;

/// A request to book or hold an order.
#[derive(Clone, Debug)]
pub struct BookingRequest {
    /// The buyer.
    pub buyer: PrincipalId,
    /// The order.
    pub order: Arc<Order>,
    /// The objective and limits.
    pub terms: Terms,
    /// Machine and start of each operation of the quoted option, if any.
    pub quoted: Option<Vec<(MachineId, i64)>>,
    /// Length of the hold, seconds; 0 confirms at once.
    pub hold_s: i64,
}

impl BookingRequest {
    /// A booking without a quote or a hold.
    pub(crate) fn new(buyer: &Caller, order: Arc<Order>, terms: Terms) -> BookingRequest {
        BookingRequest { buyer: buyer.id.clone(), order, terms, quoted: None, hold_s: 0 }
    }

    /// The best option that the state accepts, for benchmarks and checks. Other work moves only if it `may_move`.
    pub fn best_option(
        &self,
        state: &State,
        pool: &Pool,
        may_move: bool,
    ) -> Result<PlacementOption, Refusal> {
        let allowed = AllowedMoves { moves: may_move, ..AllowedMoves::of(&self.order) };
        self.best_for(View::of(state), pool, self.placement_request(allowed))
    }

    /// The command that books that option.
    pub fn best_command(&self, state: &State, pool: &Pool, may_move: bool) -> Result<Command, Refusal> {
        let best = self.best_option(state, pool, may_move)?;
        Ok(self.command(best.layout, best.claims))
    }

    /// The same for a buyer who names no objective.
    pub fn balanced_command(&self, state: &State, pool: &Pool) -> Result<Command, Refusal> {
        let request = self.placement_request(AllowedMoves::of(&self.order));
        let best = self.best_for(View::of(state), pool, request.for_booking(true))?;

        Ok(self.command(best.layout, best.claims))
    }

    fn best_for(
        &self,
        state: View<'_>,
        pool: &Pool,
        request: PlacementRequest<'_>,
    ) -> Result<PlacementOption, Refusal> {
        Ok(plan_booking(state, pool, &crate::operator(), self, request).options?.swap_remove(0))
    }

    pub(crate) fn placement_request(&self, allowed: AllowedMoves) -> PlacementRequest<'_> {
        PlacementRequest::new(&self.order, &self.terms, allowed)
    }

    /// The command that books it at these places.
    pub(crate) fn at(&self, placement: Vec<(MachineId, i64)>) -> Command {
        Command::Book {
            buyer: self.buyer.clone(),
            order: self.order.clone(),
            terms: self.terms.clone(),
            placement,
            hold_s: self.hold_s,
        }
    }

    /// The command that books it with any lots, moves and overtime.
    pub(crate) fn command(&self, mut layout: Layout, claims: Vec<Claim>) -> Command {
        let is_one_lot = matches!(&layout.lots[..], [lot] if lot.quantity == self.order.quantity);
        if is_one_lot && layout.moves.is_empty() {
            return self.at(layout.lots.swap_remove(0).placement).with_overtime(claims);
        }

        let BookingRequest { buyer, order, terms, hold_s, .. } = self.clone();
        Command::Arrange { change: Change::Book { buyer, order, terms, hold_s }, layout }
            .with_overtime(claims)
    }

    /// The command that books it with the placement of `first`.
    pub(crate) fn at_places_of(&self, first: &Booking) -> Command {
        let places = first.steps.iter().flat_map(|s| &s.place);
        self.at(places.map(|p| (p.machine.clone(), p.start)).collect())
    }
}

/// The result of a search, with what its buyer should know.
pub(crate) struct Planned {
    /// Best first.
    pub(crate) options: Result<Vec<PlacementOption>, Refusal>,
    pub(crate) is_cut_short: bool,
    /// The first option may cost a premium, and the best by price follows it.
    pub(crate) has_balanced: bool,
    /// What more sub-lots than the order allows would achieve.
    pub(crate) advice: Option<Note>,
}

impl Planned {
    pub(super) fn of(found: Result<Found, Refusal>) -> Planned {
        let is_cut_short = found.as_ref().is_ok_and(|found| found.is_cut_short);
        let has_balanced = found.as_ref().is_ok_and(|found| found.has_balanced);

        Planned { options: found.map(|found| found.options), is_cut_short, has_balanced, advice: None }
    }

    /// Adds the advice, if the order is late or refused.
    pub(crate) fn with_advice(self, state: View<'_>, pool: &Pool, request: &PlacementRequest<'_>) -> Planned {
        let free = Order { machines_max: LOTS_MAX, ..request.order.clone() };
        let best = self.options.as_ref().ok().map(|options| &options[0]);
        // No split shortens a plant's lead time.
        let wanted_by = state.earliest_promise(request.order).map_or(free.due, |at| at.max(free.due));
        let may_help = self
            .options
            .as_ref()
            .map_or_else(search::may_overcome, |options| options[0].promised_by > wanted_by);
        if !may_help || free.lots_max() == request.order.lots_max() {
            return self;
        }

        let split = PlacementRequest::new(&free, request.terms, AllowedMoves::of(&free));
        let helps = |option: &PlacementOption| {
            option.layout.lots.len() as i64 > request.order.lots_max()
                && best.is_none_or(|best| split.prefers(state, option, best))
        };
        let option = search::in_sub_lots(state, pool, &split).filter(helps);
        let advice = option
            .map(|it| notes::split_would_help(&free, it.layout.lots.len(), it.promised_by, it.price_fen()));
        Planned { advice, ..self }
    }

    /// The options with their notes, or the refusal with the advice.
    pub(crate) fn into_result(self) -> Result<(Vec<PlacementOption>, Vec<Note>), Refusal> {
        let options = self.options.map_err(|refusal| notes::advised(refusal, self.advice.as_ref()))?;
        Ok((options, self.advice.into_iter().chain(self.is_cut_short.then(notes::search_limit)).collect()))
    }
}

/// The full search for a new booking. A hold is placed as if it were booked when it expires.
pub(crate) fn plan_booking(
    state: View<'_>,
    pool: &Pool,
    caller: &Caller,
    wanted: &BookingRequest,
    request: PlacementRequest<'_>,
) -> Planned {
    let is_valid = |option: &PlacementOption| {
        is_accepted(state, caller, wanted.command(option.layout.clone(), option.claims.clone()), option)
    };
    let confirmed = state.as_of(state.now() + wanted.hold_s);

    let checked = state.check_order(request.order);
    Planned::of(checked.and_then(|()| {
        search::plan(confirmed.view(), pool, &PlacementRequest { is_valid: &is_valid, ..request })
    }))
}

/// Whether the state accepts the command of an option, and the work that moves for it leaves all
/// reserves.
pub(super) fn is_accepted(
    state: View<'_>,
    caller: &Caller,
    command: Command,
    option: &PlacementOption,
) -> bool {
    match state.after_command(caller, command) {
        Ok((after, _)) => reserve::spenders(state, after.view(), &option.layout.moves).is_empty(),
        // The ranking judges the limits. Other causes, such as a lack of credit, are reported when
        // the option is committed.
        Err(refusal) => !matches!(refusal.reason, Reason::PlacementConflict | Reason::PromiseWorsened),
    }
}
