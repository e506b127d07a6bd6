//! Proposals: the log entry for a booking, an amendment or a remake that needs a search, tried out on a copy of the state.

use super::arrange::{self, Fit};
use super::notes::{self, Note};
use super::pool::Pool;
use super::quote::{self, Candidate, Quoted};
use super::request::BookingRequest;
use super::reserve;
use super::view::View;
use super::wording::duration;
use millpool_alliance::arrange::{Change, Layout, Lot};
use millpool_alliance::command::Caller;
use millpool_alliance::lots::Whole;
use millpool_alliance::{
    Booking, BookingId, Command, Entry, Format, Objective, Order, PlantId, Reason, Refusal, State, Terms,
};
use millpool_messages::msg;
use std::sync::Arc;

/// A command that the state accepted, and the booking that came of it.
#[derive(Clone, Debug)]
pub struct Proposal {
    /// What to commit.
    pub command: Command,
    /// The booking's lots afterwards.
    pub lots: Vec<Arc<Booking>>,
    /// The fee for the time that an amendment frees.
    pub fee_fen: i64,
}

impl Proposal {
    /// Tries `command` on a copy of `state`.
    pub fn of(state: &State, caller: &Caller, command: Command) -> Result<Proposal, Refusal> {
        let entry = Entry { at: state.now(), caller: caller.clone(), request: None, command };
        let reply = state.clone().attempt(state.revision() + 1, &entry)?.result?;
        let fee_fen = match entry.command {
            Command::Arrange { change: Change::Amend { keeps_lots: false, .. }, .. } => {
                state.amendment_fee_fen(caller, reply.lots())
            }
            _ => 0,
        };
        Ok(Proposal { lots: reply.lots().to_vec(), command: entry.command, fee_fen })
    }

    /// Has an amendment refused if its fee is above `fen` when it is committed.
    pub fn with_fee_limit(mut self, fen: i64) -> Proposal {
        if let Command::Arrange { change: Change::Amend { fee_max_fen, .. }, .. } = &mut self.command {
            *fee_max_fen = fen;
        }
        self
    }

    /// Has an amendment proposed again if its booking changes after `state`.
    pub fn based_on(mut self, state: &State) -> Proposal {
        if let Command::Arrange { layout, .. } = &mut self.command {
            layout.base_revision = state.revision();
        }
        self
    }

    fn price_with_fee_fen(&self) -> i64 {
        self.fee_fen + self.lots.iter().map(|lot| lot.promise.price.total_fen()).sum::<i64>()
    }

    fn arranged(
        state: &State,
        caller: &Caller,
        change: &Change,
        layout: &Layout,
    ) -> Result<Proposal, Refusal> {
        Proposal::of(state, caller, Command::Arrange { change: change.clone(), layout: layout.clone() })
    }

    fn completes_at(&self) -> Option<i64> {
        Whole::of(&self.lots)?.completes_at()
    }
}

/// What a search found, and what splitting would achieve beyond that.
pub struct Searched {
    /// The best layout, or why there is none.
    pub fit: Result<Fit, Refusal>,
    /// Set if the order is late or refused, and more sub-lots than it allows would help.
    pub advice: Option<Note>,
}

/// Searches `planned`, which is `state` as the new lots find it, for a layout that `state` accepts for `change`.
fn search(
    state: &State,
    planned: &State,
    caller: &Caller,
    change: &Change,
    order: &Order,
    terms: &Terms,
) -> Searched {
    search_in(&mut Pool::build(planned, state.now()), state, planned, caller, change, order, terms)
}

/// [`search`] with the pool of `planned`, which is left as it was.
pub(super) fn search_in(
    pool: &mut Pool,
    state: &State,
    planned: &State,
    caller: &Caller,
    change: &Change,
    order: &Order,
    terms: &Terms,
) -> Searched {
    let fit = arrange::best(planned, pool, order, terms, &|layout| is_valid(state, caller, change, layout));
    let may_help = fit.as_ref().map_or_else(arrange::may_overcome, |_| true);
    let split = may_help.then(|| arrange::if_split(planned, pool, order, terms, fit.as_ref().ok())).flatten();
    Searched { fit, advice: split.map(|split| split_would_help(order, &split)) }
}

fn split_would_help(order: &Order, fit: &Fit) -> Note {
    let result = match fit.completes_at - order.due {
        ..=0 => msg!("note-split-on-time", "meet the due date"),
        late_s => msg!("note-split-late", "complete it {late} after the due date", late = duration(late_s)),
    };
    let (lots, fen) = (fit.layout.lots.len(), fit.price_fen);
    let text = msg!(
        "note-split-would-help",
        "Splitting it into {lots} sub-lots would {result}, for {yuan} CNY: allow that with --machines-max {lots} \
         (order.machines_max).",
        lots, result, yuan = format!("{}.{:02}", fen / 100, fen % 100); fen
    );
    Note::new("SPLIT_WOULD_HELP", text)
}

/// Whether `state` accepts a layout, and the work that moves for it leaves all reserves.
#[doc(hidden)]
pub fn is_valid(state: &State, caller: &Caller, change: &Change, layout: &Layout) -> bool {
    let command = Command::Arrange { change: change.clone(), layout: layout.clone() };
    let entry = Entry { at: state.now(), caller: caller.clone(), request: None, command };
    let mut after = state.clone();
    match after.attempt(state.revision() + 1, &entry).and_then(|outcome| outcome.result) {
        Ok(_) => reserve::spenders(View::of(state), View::of(&after), &layout.moves).is_empty(),
        // A lack of credit is reported as such when the layout is committed, not as a lack of capacity.
        Err(refusal) => refusal.reason == Reason::CreditLimit,
    }
}

impl Searched {
    /// The layout, or the refusal with the advice.
    fn fit(self) -> Result<Fit, Refusal> {
        self.fit.map_err(|refusal| notes::advised(refusal, self.advice.as_ref()))
    }
}

/// The search for a new booking.
pub fn booking(state: &State, caller: &Caller, wanted: &BookingRequest) -> Searched {
    search(
        state,
        &state.as_of(state.now() + wanted.hold_s),
        caller,
        &wanted.change(),
        &wanted.order,
        &wanted.terms,
    )
}

/// A quote for an order that is late or refused as one lot: the option that the search finds, and the plain options that are
/// cheaper or greener.
pub fn quote(state: &State, caller: &Caller, order: &Order) -> Result<Quoted, Refusal> {
    let plain = quote::quoted(state, &Pool::build(state, state.now()), order, state.now());
    let (buyer, order) = (caller.id.clone(), Arc::new(order.clone()));
    let wanted =
        BookingRequest { buyer, order: order.clone(), terms: Terms::default(), quoted: None, hold_s: 0 };
    let Searched { fit, advice } = booking(state, caller, &wanted);
    let Some(fit) = fit.ok().filter(|fit| !fit.is_plain()) else {
        let plain = plain.map_err(|refusal| notes::advised(refusal, advice.as_ref()))?;
        return Ok(Quoted { notes: advice.into_iter().collect(), ..plain });
    };
    let found = Candidate::of_lots(&Proposal::arranged(state, caller, &wanted.change(), &fit.layout)?.lots);
    let measures = |option: &Candidate| (option.price.total_fen(), option.carbon.total_g());
    let (fen, grams) = measures(&found);
    let later = plain.into_iter().flat_map(|plain| plain.options).map(|(option, _)| option);
    let better = later.filter(|option| measures(option).0 < fen || measures(option).1 < grams);
    let mut options: Vec<Candidate> = std::iter::once(found).chain(better).collect();
    // Between the soonest and the cheapest, drop the second soonest first.
    options.drain(1..=options.len().saturating_sub(quote::OPTIONS_MAX));
    options.sort_by_key(|option| option.completes_at);
    options.iter_mut().for_each(|option| option.best_for.clear());
    let mut mark = |objective, by: fn(&Candidate) -> i64| {
        options
            .iter_mut()
            .min_by_key(|option| by(option))
            .into_iter()
            .for_each(|best| best.best_for.push(objective));
    };
    mark(Objective::Fastest, |option| option.completes_at);
    mark(Objective::Cheapest, |option| option.price.total_fen());
    mark(Objective::Greenest, |option| option.carbon.total_g());
    let notes =
        (!fit.layout.moves.is_empty()).then(notes::moved_other_work).into_iter().chain(advice).collect();
    Ok(Quoted { notes, ..quote::promised(View::of(state), &order, options, state.now()) })
}

/// An amendment. Work stays where it is if only dates and limits change and it still meets them, or if it may have begun;
/// otherwise the whole order is placed again.
pub fn amendment(
    state: &State,
    caller: &Caller,
    booking: BookingId,
    order: Arc<Order>,
    terms: &Terms,
) -> Result<Proposal, Refusal> {
    state.require_format(Format::V16, "amending a booking")?;
    let lots = state.lots_to_amend(caller, &booking)?;
    let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(&booking))?;
    state.check_order(&order)?;
    // The same material stays what it was when it was booked, whatever the catalogue says by now.
    let order = match &whole.first.order {
        old if old.material == order.material => Arc::new(Order {
            material_ids: order.supplies().in_ids(&old.material_ids),
            ..Order::clone(&order)
        }),
        _ => order,
    };
    let change = |keeps_lots| Change::Amend {
        booking,
        order: order.clone(),
        terms: terms.clone(),
        keeps_lots,
        fee_max_fen: i64::MAX,
    };
    let confirmed_at = whole.first.hold_expires_at;
    let propose = |planned: &State, change: &Change, order: &Order| {
        let confirmed = planned.as_of(confirmed_at);
        let search = |order: &Order| search(state, &confirmed, caller, change, order, terms).fit();
        let fit = at_agreed_plants(state, whole, order, search).or_else(|refusal| {
            // A plant that declined the old work is asked only if no other can do the new.
            let is_reopened =
                |plant| planned.may_get_more(whole.first, plant) && !state.may_get_more(whole.first, plant);
            match state.plants().values().any(|plant| is_reopened(&plant.id)) {
                true => at_agreed_plants(planned, whole, order, search),
                false => Err(refusal),
            }
        })?;
        Proposal::arranged(state, caller, change, &fit.layout)
    };
    let added = Some(order.quantity - whole.quantity()).filter(|_| whole.first.order.is_same_work(&order));
    let kept =
        (added == Some(0)).then(|| Proposal::arranged(state, caller, &change(true), &Layout::default()));
    if let Err(has_begun) = state.check_replaceable(whole) {
        return match (kept, added) {
            (Some(kept), _) => kept,
            (None, Some(added)) if added > 0 => propose(state, &change(true), &order.lot_of(added)),
            _ => Err(has_begun),
        };
    }
    let kept = kept
        .and_then(Result::ok)
        .filter(|_| lots.len() as i64 <= order.lots_max().max(whole.first.order.lots_max()));
    let on_time_by = quote::on_time_by(View::of(state), &order, terms);
    // With the same dates the old promise stands, whatever is left of its reserve.
    let has_same_dates = (whole.first.order.due, whole.first.order.deadline) == (order.due, order.deadline);
    let kept_by = if has_same_dates { order.due } else { on_time_by };
    // How long after a new due date a proposal is promised, and when it completes.
    let lateness = |proposal: &Proposal| {
        let lots = proposal.lots.iter().filter(|_| !has_same_dates);
        (lots.map(|lot| lot.promise.by - order.due).fold(0, i64::max), proposal.completes_at())
    };
    if let Some(kept) =
        kept.as_ref().filter(|kept| matches!(lateness(kept), (0, Some(end)) if end <= kept_by))
    {
        return Ok(kept.clone());
    }
    let vacated =
        state.without_work_of(whole)?.reopened_for(whole, &order).continuing(booking, &order, false);
    let replaced = propose(&vacated, &change(false), &order).map(|found| {
        // The search knows no fees, so the booked machines and starts may cost less in all.
        let may_save = found.fee_fen > 0 && terms.objective == Objective::Cheapest;
        let layout = in_place(whole, order.quantity).filter(|_| may_save);
        let stayed =
            layout.and_then(|layout| Proposal::arranged(state, caller, &change(false), &layout).ok());
        let is_better = |stayed: &Proposal| {
            stayed.price_with_fee_fen() < found.price_with_fee_fen()
                && stayed.completes_at() <= found.completes_at().max(Some(on_time_by))
        };
        stayed.filter(is_better).unwrap_or(found)
    });
    match (kept, replaced) {
        (Some(kept), Ok(replaced)) if lateness(&replaced) < lateness(&kept) => Ok(replaced),
        (Some(kept), _) => Ok(kept),
        (None, replaced) => replaced,
    }
}

/// Searches for more or other work of a booking: at the plants that have its jobs, unless others are needed to be on time.
fn at_agreed_plants(
    state: &State,
    whole: Whole<'_>,
    order: &Order,
    search: impl Fn(&Order) -> Result<Fit, Refusal>,
) -> Result<Fit, Refusal> {
    let without = |is_excluded: &dyn Fn(&PlantId) -> bool| {
        let mut order = order.clone();
        order
            .excluded_plants
            .extend(state.plants().values().map(|plant| plant.id.clone()).filter(is_excluded));
        search(&order)
    };
    let is_barred = |plant: &PlantId| !state.may_get_more(whole.first, plant);
    let jobs = || {
        state
            .traveller(whole.first.id)
            .into_iter()
            .flat_map(|traveller| &traveller.jobs)
            .filter(|job| job.is_current())
    };
    let kept = jobs()
        .any(|job| job.was_offered)
        .then(|| without(&|plant| jobs().all(|job| job.plant != *plant)).ok())
        .flatten();
    match kept {
        Some(kept) if kept.completes_at <= order.due.max(whole.promise().by) => Ok(kept),
        Some(kept) => {
            Ok(without(&is_barred).ok().filter(|free| free.completes_at < kept.completes_at).unwrap_or(kept))
        }
        None => without(&is_barred).map_err(|refusal| match refusal.reason {
            // It blames `excluded_plants`, which the buyer did not fill.
            Reason::NoEligibleMachine => search(order)
                .err()
                .filter(|own| own.reason == refusal.reason)
                .unwrap_or_else(only_barred_plants),
            _ => refusal,
        }),
    }
}

fn only_barred_plants() -> Refusal {
    let message = msg!(
        "eligible-plants-declined",
        "the plants that can do this work have declined this order or are excluded in your company's settings; book it as a new order, or allow more companies"
    );
    Refusal::new(Reason::NoCapacity, message)
}

/// A booking's lots on their machines and at their starts, scaled to `quantity` pieces in all.
fn in_place(whole: Whole<'_>, quantity: i64) -> Option<Layout> {
    let (mut left, mut booked, mut lots) = (quantity, whole.quantity(), Vec::new());
    for lot in whole.lots {
        let quantity = left * lot.order.quantity / booked;
        (left, booked) = (left - quantity, booked - lot.order.quantity);
        let seats = lot
            .steps
            .iter()
            .map(|step| step.place.as_ref().map(|place| (place.machine.clone(), place.start)));
        lots.push(Lot { quantity, placement: seats.collect::<Option<_>>()? });
    }
    lots.retain(|lot| lot.quantity > 0);
    Some(Layout { lots, ..Layout::default() })
}

/// The remake of the pieces missing from a short delivery.
pub fn remake(state: &State, caller: &Caller, booking: BookingId) -> Result<Proposal, Refusal> {
    state.require_format(Format::V16, "a remake")?;
    let lots = state.lots_for(caller, &booking)?;
    let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(&booking))?;
    let order = state.remake_order(whole)?;
    let (change, planned) = (Change::Remake { booking }, state.continuing(booking, &order, true));
    let fit = at_agreed_plants(state, whole, &order, |order| {
        search(state, &planned, caller, &change, order, &Terms::default()).fit
    })?;
    Proposal::arranged(state, caller, &change, &fit.layout)
}
