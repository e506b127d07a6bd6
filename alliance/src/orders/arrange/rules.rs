//! Rules for sub-lots, rush orders, amendments and remakes.

use super::*;
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, PrincipalId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::Window;
use crate::command::{Caller, Reply};
use crate::orders::booking::{Booking, Promise, Status, Step};
use crate::orders::lots::Whole;
use crate::orders::order::{Objective, Order, Terms};
use crate::schedule::rules::{MOVES_MAX, conflict, unchanged};
use crate::state::{BookingRule, State};
use crate::supplies::Placed;
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::Arc;

/// What new lots take over from those that they replace.
#[derive(Default)]
struct Inherited<'a> {
    /// The state at the accepted rates, if those hold.
    rated: Option<State>,
    /// The same for the old lots, if the order grows and a third party may bear a part of their price.
    covering: Option<State>,
    /// The old lots.
    lots: &'a [Arc<Booking>],
    /// The new lots stay in their places.
    stays: bool,
    /// They also keep a promise that they miss, and the causes of that.
    stays_late: bool,
}

impl State {
    pub(crate) fn arrange(
        &mut self,
        caller: &Caller,
        change: &Change,
        layout: &Layout,
    ) -> Result<Reply, Refusal> {
        self.require(Feature::SubLots, "splitting, moving or amending work")?;
        self.arrange_after(&self.clone(), caller, change, layout)
    }

    /// The same in the middle of an entry, which found the state as it was `before`.
    pub(crate) fn arrange_after(
        &mut self,
        before: &State,
        caller: &Caller,
        change: &Change,
        layout: &Layout,
    ) -> Result<Reply, Refusal> {
        let id = match change {
            Change::Book { buyer, order, terms, hold_s } => {
                self.check_new(buyer, order, *hold_s)?;
                self.bookings_given += 1;
                let id = BookingId::numbered(self.bookings_given);
                let first = self.new_lot(id, buyer, order, terms, *hold_s, layout);
                self.add_lots(before, &first, layout, &Inherited::default())?;
                self.promise_lots(&id, order, terms, None, None, Placed::New)?;
                id
            }
            Change::Amend { booking, order, terms, keeps_lots, fee_max_fen } => {
                let lots = self.lots_to_amend(caller, booking)?;
                let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(booking))?;
                self.check_order(order)?;
                within("fee_max_fen", *fee_max_fen, 0, i64::MAX)?;
                if self.has(Feature::AmendmentConflicts)
                    && (1..whole.first.revision).contains(&layout.base_revision)
                {
                    return Err(conflict(msg!(
                        "amendment-overtaken",
                        "the booking changed while it was being amended; try again"
                    )));
                }
                if self.ask_is_readdressable(*booking) {
                    self.readdress(whole, order)?;
                } else if *keeps_lots {
                    self.while_adding_to(*booking, order, |state| {
                        state.extend(before, whole, order, terms, layout)
                    })?;
                } else {
                    self.while_continuing(*booking, order, false, |state| {
                        state.replace(before, whole, order, terms, layout)
                    })?;
                    self.on_lots_replaced(before, caller, &whole.first.id, *fee_max_fen)?;
                }
                self.on_booking_amended(whole, *keeps_lots);
                booking.whole()
            }
            Change::Remake { booking } => {
                let lots = self.lots_for(caller, booking)?;
                let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(booking))?;
                self.remake(before, whole, layout)?;
                booking.whole()
            }
        };
        self.booking_reply(&id)
    }

    /// The lots of a booking that the caller can amend.
    pub fn lots_to_amend(&self, caller: &Caller, id: &BookingId) -> Result<Vec<Arc<Booking>>, Refusal> {
        let lots = self.lots_for(caller, id)?;
        if self.is_slot(id) {
            let message = msg!(
                "slot-not-amendable",
                "{id} is booked by the hour; replace it with another slot instead",
                id
            );
            return Err(Refusal::new(Reason::WrongStatus, message));
        }
        let standing = match Whole::of(&lots).map(|whole| whole.status()) {
            _ if self.ask_is_readdressable(*id) => return Ok(lots),
            _ if lots.iter().any(|lot| lot.is_remake) => {
                msg!("booking-delivered-short", "has been delivered short")
            }
            Some(Status::Held | Status::Confirmed) | None => return Ok(lots),
            Some(status) => {
                msg!("booking-has-status", "is {status}", status = format!("{status:?}").to_lowercase())
            }
        };
        let accepted = msg!(
            "accepted-amendable-booking",
            "a held or confirmed booking; this one {standing}, so book a new order",
            standing
        );
        Err(Refusal::of_field(Reason::WrongStatus, "booking_id", id.whole(), accepted))
    }

    /// Refuses to place a booking again if a plant may already be making it as it was ordered.
    pub fn check_replaceable(&self, whole: Whole<'_>) -> Result<(), Refusal> {
        let is_offline = |lot: &Booking| lot.steps.iter().any(|step| self.is_listed_in_silence(lot, step));
        let has_begun = |lot: &Booking| !lot.steps.iter().all(Step::is_planned) || self.may_have_begun(lot);
        let why = match whole.lots {
            lots if lots.iter().any(|lot| has_begun(lot)) => {
                msg!("booking-started", "has started, or is past its planned start")
            }
            lots if lots.iter().any(|lot| is_offline(lot)) => {
                msg!("booking-at-offline-plant", "is on the dispatch list of a plant that is offline")
            }
            _ => return Ok(()),
        };
        let message = msg!(
            "amendment-limited",
            "{id} {why}: its reference, details, due date, deadline and budget can still change and its quantity can rise, but \
             nothing else",
            id = whole.first.id,
            why
        );
        Err(Refusal::new(Reason::WrongStatus, message))
    }

    /// The same state with a booking's planned work taken off its machines, as an amendment that replaces it finds them.
    pub(crate) fn without_work_of(&self, whole: Whole<'_>) -> Result<State, Refusal> {
        let mut state = self.clone();
        state.vacate_lots(whole.lots)?;
        Ok(state)
    }

    pub(crate) fn vacate_lots(&mut self, lots: &[Arc<Booking>]) -> Result<(), Refusal> {
        let mut machines = BTreeSet::new();
        for lot in lots {
            let mut lot = Booking::clone(lot);
            for (k, step) in lot.steps.iter_mut().enumerate() {
                let Some(place) = step.place.take() else { continue };
                self.edit_station(&place.machine, |station| station.vacate(&lot.id, k as u32));
                machines.insert(place.machine);
            }
            self.put_booking(lot);
        }
        self.recompute(machines).map(drop)
    }

    /// The model for the lots of a layout: the first one's id, and the order for all of their pieces.
    fn new_lot(
        &self,
        id: BookingId,
        buyer: &PrincipalId,
        order: &Arc<Order>,
        terms: &Terms,
        hold_s: i64,
        layout: &Layout,
    ) -> Booking {
        let starts = layout.lots.iter().flat_map(|lot| &lot.placement).map(|(_, start)| *start);
        let (status, hold_expires_at) = self.held_for(hold_s, starts);
        let is_greenest = terms.objective == Objective::Greenest;
        Booking {
            status,
            hold_expires_at,
            is_greenest,
            ..Booking::unplaced(id, buyer.clone(), order.clone(), self.now)
        }
    }

    fn replace(
        &mut self,
        before: &State,
        whole: Whole<'_>,
        order: &Arc<Order>,
        terms: &Terms,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        self.check_replaceable(whole)?;
        let stay = if self.stays_in_place(whole, order, layout) { layout.lots.len() } else { 0 };
        let (staying, leaving) = whole.lots.split_at(stay);
        let has_same_dates =
            (whole.first.order.due, whole.first.order.deadline) == (order.due, order.deadline);
        let stays_late = has_same_dates && staying.iter().any(|lot| lot.at_risk());
        let rated = self.at_agreed_rates(whole, order);
        let keeps_cover =
            rated.is_none() && self.has(Feature::SeparateAmounts) && self.ask_has_debts(whole.first.id);
        let inherited = Inherited {
            rated,
            covering: keeps_cover.then(|| self.at_agreed_rates(whole, &whole.order())).flatten(),
            lots: whole.lots,
            stays: stay > 0,
            stays_late,
        };

        self.vacate_lots(leaving)?;
        staying.iter().for_each(|lot| self.unseat_lot(lot));
        self.on_lots_vacated(whole, order);
        for lot in whole.lots.iter().skip(layout.lots.len().max(1)) {
            self.drop_lot(&lot.id);
        }
        let old = whole.first;
        let hold_s = (old.hold_expires_at - self.now).max(0);
        let first = self.new_lot(old.id, &old.buyer, order, terms, hold_s, layout);
        // The wait before the first operation counts from this time, and does not begin again for work that stays.
        let amended_at = if stay > 0 && order.wait_before_s > 0 { old.amended_at } else { self.now };
        let model = Booking { created_at: old.created_at, amended_at, ..first };

        self.amend_agreement(whole, order, terms);
        self.add_lots(before, &model, layout, &inherited)?;
        self.amend_overtime(old.id);
        self.promise_lots(
            &old.id,
            order,
            terms,
            Some(whole),
            stays_late.then_some(old.promise.by),
            Placed::New,
        )
    }

    fn extend(
        &mut self,
        before: &State,
        whole: Whole<'_>,
        order: &Arc<Order>,
        terms: &Terms,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        let (old, added) = (whole.first, order.quantity - whole.quantity());
        if !old.order.is_same_work(order) || added < 0 {
            return Err(conflict(msg!(
                "amendment-lots-differ",
                "the lots of {id} do not make the amended order",
                id = old.id
            )));
        }
        let hold_s = (old.hold_expires_at - self.now).max(0);
        let next = old.id.with_lot(whole.lots.len() as u8);
        let model = self.new_lot(next, &old.buyer, &Arc::new(order.lot_of(added)), terms, hold_s, layout);
        for lot in whole.lots {
            self.put_booking(Booking {
                // A counter or missing material may have changed this lot alone.
                order: Arc::new(Order {
                    route: lot.order.route.clone(),
                    release: lot.order.release,
                    ..order.lot_of(lot.order.quantity).planned_as(&lot.order)
                }),
                is_split: lot.is_split || added > 0,
                hold_expires_at: model.hold_expires_at,
                ..Booking::clone(lot)
            });
        }
        self.add_lots(before, &model, layout, &Inherited::default())?;
        // A new reference or budget must not turn a broken promise into a kept one.
        let is_as_due = added == 0 && (old.order.due, old.order.deadline) == (order.due, order.deadline);
        self.amend_agreement(whole, order, terms);
        // Displaced work has no end to promise from, so it gets the later of its promise and the new due date.
        let is_waiting = added == 0 && whole.completes_at().is_none();
        let kept = if is_as_due {
            Some(old.promise.by)
        } else if is_waiting && order.due >= old.order.due && self.applies(BookingRule::KeepsPromise, old.id)
        {
            Some(old.promise.by.max(order.due))
        } else {
            None
        };
        self.promise_lots(&old.id, order, terms, Some(whole), kept, Placed::AsBefore(old))
    }

    /// Changes where the parts of a booking go, whose work is over.
    fn readdress(&mut self, whole: Whole<'_>, order: &Order) -> Result<(), Refusal> {
        let drawings = |order: &Order| {
            order.details.as_ref().map(|details| details.drawings.clone()).unwrap_or_default()
        };
        let old = &whole.order();
        let changes_work = !whole.first.order.is_same_work(order)
            || order.quantity != whole.quantity()
            || drawings(old) != drawings(order);
        let changes_terms = old.due != order.due
            || old.deadline != order.deadline
            || old.budget_fen != order.budget_fen
            || old.machines_max != order.machines_max;

        if changes_work || changes_terms && self.has(Feature::MadeWorkKeepsTerms) {
            let message = msg!(
                "amendment-address-only",
                "{id} is made: only its reference, contact, delivery address and note can change until the parts leave",
                id = whole.first.id
            );
            return Err(Refusal::new(Reason::WrongStatus, message));
        }
        let address = |order: &Order| order.details.as_ref().map(|details| details.delivery_address.clone());
        if old.supplies.delivery && address(old) != address(order) {
            let message = msg!(
                "amendment-delivery-priced",
                "the delivery is priced and charged for the present address; agree on another with the plant by message"
            );
            return Err(Refusal {
                field: "order.details.delivery_address".into(),
                ..Refusal::new(Reason::WrongStatus, message)
            });
        }
        for lot in whole.lots {
            let (reference, details) = (order.reference.clone(), order.details.clone());
            let order = Arc::new(Order { reference, details, ..Order::clone(&lot.order) });
            self.put_booking(Booking { order, ..Booking::clone(lot) });
        }
        Ok(())
    }

    /// The order for the pieces missing from a short delivery. Under the fair rules, the approved first article stands.
    pub fn remake_order(&self, whole: Whole<'_>) -> Result<Order, Refusal> {
        let mut order = whole.remake_order()?;
        if let Some(pieces) = self.ask_remake_limit(whole.first.id).filter(|pieces| *pieces < order.quantity)
        {
            order = order.lot_of(pieces);
        }
        if let Some(options) = order
            .options
            .as_mut()
            .filter(|_| self.applies(BookingRule::UrgentRemakes, whole.first.id))
            .map(Arc::make_mut)
        {
            options.first_article = false;
            let approval_s = i64::from(std::mem::take(&mut options.first_article_s));
            order
                .route
                .last_mut()
                .into_iter()
                .for_each(|last| last.setup_s = (last.setup_s - approval_s).max(0));
        }
        Ok(order)
    }

    fn remake(&mut self, before: &State, whole: Whole<'_>, layout: &Layout) -> Result<(), Refusal> {
        let order = Arc::new(self.remake_order(whole)?);
        self.check_room()?;
        for lot in whole.lots.iter().filter(|lot| !lot.is_split) {
            self.put_booking(Booking { is_split: true, ..Booking::clone(lot) });
        }
        let next = whole.first.id.with_lot(whole.lots.len() as u8);
        let model = Booking::unplaced(next, whole.first.buyer.clone(), order.clone(), self.now);
        let model = Booking { is_remake: true, ..model };
        self.while_continuing(whole.first.id, &order, true, |state| {
            state.add_lots(before, &model, layout, &Inherited::default())
        })?;
        let added = self.lots(&next).split_off(whole.lots.len());
        let completes_at = Whole::of(&added).and_then(|added| added.completes_at());
        // A remake is owed as soon as it can be made, whatever the order's due date.
        let terms = match self.applies(BookingRule::UrgentRemakes, next) {
            true => Terms { objective: Objective::Fastest, ..Terms::default() },
            false => Terms::default(),
        };
        let by = self.promise_within(&order, &terms, &added, 0, completes_at)?;
        self.set_promised_time(&added, by);
        Ok(())
    }

    /// Places the lots of a layout, which share `model`'s quantity and are numbered from its id on, and makes its moves.
    fn add_lots(
        &mut self,
        before: &State,
        model: &Booking,
        layout: &Layout,
        inherited: &Inherited<'_>,
    ) -> Result<(), Refusal> {
        let (order, from) = (&model.order, usize::from(model.id.lot()));
        within("sub-lots (count)", layout.lots.len() as i64, 0, order.lots_max())?;
        within("lots of the booking (count)", (from + layout.lots.len()) as i64, 1, ALL_LOTS_MAX as i64)?;
        for lot in &layout.lots {
            within("sub_lot_quantity", lot.quantity, 1, order.lot_size_max())?;
        }
        if layout.lots.iter().map(|lot| lot.quantity).sum::<i64>() != order.quantity
            || layout.lots.iter().any(|lot| lot.placement.len() != order.route.len())
        {
            return Err(conflict(msg!(
                "lots-incomplete",
                "the lots must add up to the quantity, and each must place every operation"
            )));
        }
        let mut machines = self.lift(before, model.id, layout)?;
        let mut added = BTreeSet::new();
        let is_new_work = !inherited.stays;
        for (index, lot) in (from..).zip(&layout.lots) {
            let id = model.id.with_lot(index as u8);
            let order = Arc::new(order.lot_of(lot.quantity));
            let chain: Vec<MachineId> = lot.placement.iter().map(|(machine, _)| machine.clone()).collect();
            let rated = inherited.rated.as_ref().unwrap_or(self);
            let (mut price, carbon) = rated.price(&order, &chain)?;
            let old = inherited.lots.get(index);
            if let Some(old) =
                old.filter(|old| inherited.rated.is_some() && self.keeps_fixed_prices(old, &order, &chain))
            {
                price = rated.price_in_place(old, &chain, price)?;
            }
            if let Some((old, agreed)) = old.zip(inherited.covering.as_ref()) {
                price.processing_fen -= agreed.covered_fen(old, &order, &chain)?.min(price.processing_fen);
            }
            self.promise_supplies(id, &order, &lot.placement)?;
            let promise = Promise { by: i64::MAX, price, carbon };
            let is_split = from + layout.lots.len() > 1;
            let disturbances =
                old.filter(|_| inherited.stays_late).map(|old| old.disturbances.clone()).unwrap_or_default();
            self.put_booking(Booking { id, order, promise, is_split, disturbances, ..model.clone() });
            if is_new_work {
                self.seat_new(&id, &lot.placement)?;
            } else {
                lot.placement
                    .iter()
                    .zip(0..)
                    .try_for_each(|((machine, start), k)| self.seat(&id, k, machine, *start))?;
            }
            machines.extend(chain);
            added.insert(id);
        }
        for m in &layout.moves {
            self.seat(&m.booking, m.operation, &m.machine, m.start)?;
            let station = self.station(&m.machine)?;
            if m.start < self.frozen_until(station).max(self.earliest_start(station)) {
                return Err(conflict(msg!(
                    "rush-inside-freeze",
                    "{machine} would get other work inside its freeze period",
                    machine = m.machine
                )));
            }
            machines.insert(m.machine.clone());
        }
        self.recompute(machines)?;
        for id in added.iter().filter(|_| is_new_work) {
            (0..order.route.len()).try_for_each(|k| self.check_notice(id, k))?;
        }
        // Refusals reach the buyer, so they name no other booking.
        let others =
            |_| conflict(msg!("rush-no-room", "other work cannot make room for it within its promises"));
        for id in self.changes.bookings.keys() {
            match added.contains(id) {
                true => self.check_booking(id, None)?,
                false => self.check_booking(id, before.bookings().get(id)).map_err(others)?,
            }
        }
        layout.moves.iter().try_for_each(|m| self.must_stay_greenest(before, &m.booking)).map_err(others)
    }

    /// Takes the operations that move off their machines, and returns those machines.
    fn lift(
        &mut self,
        before: &State,
        own: BookingId,
        layout: &Layout,
    ) -> Result<BTreeSet<MachineId>, Refusal> {
        within("moves (count)", layout.moves.len() as i64, 0, MOVES_MAX as i64)?;
        before.ask_may_move(&layout.moves, false)?;
        let (mut machines, mut moved) = (BTreeSet::new(), BTreeSet::new());
        for m in &layout.moves {
            let movable = before.bookings().get(&m.booking).filter(|lot| {
                let is_current = unchanged(&lot.id, lot.revision, layout.base_revision).is_ok();
                is_current && lot.is_open() && lot.id.whole() != own.whole()
            });
            let step =
                movable.and_then(|lot| lot.steps.get(m.operation as usize)).filter(|step| step.is_planned());
            let place = step.and_then(|step| step.place.as_ref()).filter(|place| {
                self.stations()
                    .get(&place.machine)
                    .is_some_and(|station| !self.is_frozen(station, Window::new(place.start, place.end)))
            });
            let Some(place) = place.filter(|_| moved.insert((m.booking, m.operation))) else {
                return Err(conflict(msg!(
                    "rush-work-changed",
                    "other work that was to make room has changed or is frozen"
                )));
            };
            self.edit_station(&place.machine, |station| station.vacate(&m.booking, m.operation));
            machines.insert(place.machine.clone());
        }
        self.recompute(machines.clone())?;
        Ok(machines)
    }

    /// Gives all lots of a booking one promised time, within the terms: the `kept` one, the one that it had before it
    /// was amended if the work fits that, or a new one.
    fn promise_lots(
        &mut self,
        id: &BookingId,
        order: &Order,
        terms: &Terms,
        was: Option<Whole<'_>>,
        kept: Option<i64>,
        placed: Placed<'_>,
    ) -> Result<(), Refusal> {
        let lots = self.lots(id);
        let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(id))?;
        let Some(completes_at) = kept.or(whole.completes_at()) else {
            let message = msg!(
                "amendment-while-rescheduling",
                "{id} is being rescheduled after a disturbance; amend it once it is scheduled again",
                id
            );
            return Err(Refusal::new(Reason::WrongStatus, message));
        };

        let may_share = self.may_share_delivery(order, Some(*id)) || self.shares_delivery(*id);
        // A shared delivery's price depends on the promised time, and so is checked after it.
        let known_fen = if may_share { 0 } else { whole.promise().price.total_fen() };
        let by = self.promise_within(order, terms, &lots, known_fen, Some(completes_at))?;
        let by = kept.or_else(|| self.amended_promise(was?, &lots, order, terms, by)).unwrap_or(by);
        self.set_promised_time(&lots, by);

        if may_share {
            self.share_deliveries(*id, by, placed);
            let lots = self.lots(id);
            let total_fen = lots.iter().map(|lot| lot.promise.price.total_fen()).sum();
            self.promise_within(order, terms, &lots, total_fen, Some(completes_at))?;
        }
        Ok(())
    }

    /// The standing promise, if it is before the `new` one of a first booking. It moves as far as the `lots` need.
    fn amended_promise(
        &self,
        was: Whole<'_>,
        lots: &[Arc<Booking>],
        order: &Order,
        terms: &Terms,
        new: i64,
    ) -> Option<i64> {
        let standing = self.standing_promise(was, order, terms).filter(|standing| *standing < new)?;
        if self.fits_promise(was, lots, standing) {
            return Some(standing);
        }

        let forecast = self.forecast(lots).filter(|_| self.has(Feature::ChangesKeepAgreement))?;
        Some(forecast.safe_at.max(self.ask_earliest_promise(order).unwrap_or(0)).min(new))
    }

    fn set_promised_time(&mut self, lots: &[Arc<Booking>], by: i64) {
        for lot in lots {
            self.put_booking(Booking {
                promise: Promise { by, ..lot.promise.clone() },
                ..Booking::clone(lot)
            });
        }
    }
}
