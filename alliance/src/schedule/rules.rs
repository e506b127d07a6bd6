//! Booking and planning: every placement is a claim, checked here against offers, eligibility, setups,
//! transport, promises and frozen work, whoever computed it.
//!
//! The rule of promises: a booking that keeps its promise before a change keeps it after; one that is late
//! is not made later; one that a disturbance has left without a place, or stranded, may be put anywhere. The same holds
//! for its price: no move makes it dearer than promised, or than it is where it stands. Rates and the tariff may rise
//! meanwhile; the buyer pays what was promised at most.

use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, PrincipalId};
use crate::base::injected::{Bug, planted};
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{LATEST, Window};
use crate::capacity::registry::Role;
use crate::command::{Caller, Move, PlanFigures, PlanKind, Reply};
use crate::orders::booking::{Booking, Place, Promise, Status};
use crate::orders::eligibility;
use crate::orders::order::{Objective, Order, Terms};
use crate::orders::price::{Carbon, Price};
use crate::schedule::line::{Occupation, Station};
use crate::state::{Optimisation, State};
use crate::supplies::Placed;
use millpool_messages::{Message, msg};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Longest hold, seconds.
pub const HOLD_MAX_S: i64 = 86_400;
/// Most operations that one plan entry may move, so that it fits a log entry.
pub const MOVES_MAX: usize = 4000;

/// What becomes of the changeover of an operation that moves.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Changeovers {
    /// It stays behind if the next operation counts on it.
    Kept,
    /// The next operation's changeover is derived again.
    Derived,
    /// The same, and one that was left behind for the moving operation goes too.
    Cleared,
}

impl State {
    pub(crate) fn book(
        &mut self,
        buyer: PrincipalId,
        order: Arc<Order>,
        terms: &Terms,
        placement: &[(MachineId, i64)],
        hold_s: i64,
    ) -> Result<Reply, Refusal> {
        self.check_new(&buyer, &order, hold_s)?;
        within("order.quantity", order.quantity, 1, order.lot_size_max())?;
        if placement.len() != order.route.len() {
            return Err(Refusal::new(
                Reason::PlacementConflict,
                msg!("placement-incomplete", "a placement must name one machine per operation"),
            ));
        }
        let machines: Vec<MachineId> = placement.iter().map(|(machine, _)| machine.clone()).collect();
        let (price, carbon) = self.price(&order, &machines)?;
        let (status, hold_expires_at) = self.held_for(hold_s, placement.iter().map(|(_, start)| *start));
        self.bookings_given += 1;
        let id = BookingId::numbered(self.bookings_given);
        self.promise_supplies(id, &order, placement)?;
        self.put_booking(Booking {
            status,
            promise: Promise { by: i64::MAX, price, carbon },
            hold_expires_at,
            is_greenest: terms.objective == Objective::Greenest,
            ..Booking::unplaced(id, buyer, order, self.now)
        });
        self.seat_new(&id, placement)?;
        let touched = self.recompute(machines.into_iter().collect())?;
        (0..placement.len()).try_for_each(|k| self.check_notice(&id, k))?;
        self.promise(&id, terms)?;
        for touched in touched.iter().chain([&id]) {
            self.check_booking(touched, self.bookings().was(touched))?;
        }
        Ok(Reply::Booking(self.booking(&id)?.clone()))
    }

    /// Refuses an order that is invalid, or that the cluster's format cannot store.
    pub fn check_order(&self, order: &Order) -> Result<(), Refusal> {
        order.check_in(self.format, self.now)?;
        self.check_material_ids(order)?;
        self.check_supplies(order)?;
        if let Some(options) = &order.options {
            self.check_members("order.options.excluded_members", &options.excluded_members)?;
            self.check_members("order.options.allowed_members", &options.allowed_members)?;
            if let Some(plant) = options.material_plant.as_ref().filter(|id| self.plants().get(*id).is_none())
            {
                return Err(Refusal::unknown("order.options.material_plant_id", plant));
            }
        }
        match order.required_feature(self.now) {
            Some((feature, what)) => self.require(feature, what),
            None => Ok(()),
        }
    }

    /// Refuses a new booking whatever its place.
    pub(crate) fn check_new(&self, buyer: &PrincipalId, order: &Order, hold_s: i64) -> Result<(), Refusal> {
        self.check_order(order)?;
        self.ask_may_order(buyer)?;
        within("hold_s", hold_s, 0, HOLD_MAX_S)?;
        if hold_s > 0 {
            self.check_holds(buyer)?;
        }
        self.check_room()
    }

    /// Status and expiry of work with these starts that is held for `hold_s`. A hold ends at the first start at the latest:
    /// after that it would only be in others' way.
    pub(crate) fn held_for(&self, hold_s: i64, starts: impl Iterator<Item = i64>) -> (Status, i64) {
        let due = starts.fold(i64::MAX, i64::min);
        match hold_s {
            0 => (Status::Confirmed, 0),
            _ => (Status::Held, (self.now + hold_s).min(due.max(self.now + 1))),
        }
    }

    /// Seats every operation of a new lot.
    pub(crate) fn seat_new(&mut self, id: &BookingId, placement: &[(MachineId, i64)]) -> Result<(), Refusal> {
        for (k, (machine, start)) in placement.iter().enumerate() {
            self.seat(id, k as u32, machine, *start)?;
            let soonest = self.first_start(self.station(machine)?);
            if *start < soonest {
                return Err(conflict(msg!(
                    "placement-too-soon",
                    "{machine} takes new work from {soonest} on, not at {start}",
                    machine,
                    soonest,
                    start
                )));
            }
        }
        Ok(())
    }

    /// Writes the promise of a booking that has just been placed, within its terms.
    fn promise(&mut self, id: &BookingId, terms: &Terms) -> Result<(), Refusal> {
        let lot = self.booking(id)?;
        if self.may_share_delivery(&lot.order, None) {
            let by =
                self.promise_within(&lot.order, terms, std::slice::from_ref(lot), 0, lot.completes_at())?;
            self.share_deliveries(*id, by, Placed::New);
        }

        let mut booking = Booking::clone(self.booking(id)?);
        let (total, completes_at) = (booking.promise.price.total_fen(), booking.completes_at());
        let lots = std::slice::from_ref(self.booking(id)?);
        booking.promise.by = self.promise_within(&booking.order, terms, lots, total, completes_at)?;
        self.put_booking(booking);
        Ok(())
    }

    /// The promised time for `lots` that cost `total` fen and complete then; refused if that breaks the terms.
    pub(crate) fn promise_within(
        &self,
        order: &Order,
        terms: &Terms,
        lots: &[Arc<Booking>],
        total: i64,
        completes_at: Option<i64>,
    ) -> Result<i64, Refusal> {
        let total = total + lots.first().map_or(0, |lot| self.agreed_overtime_fen(lot.id));
        if let Some(most) = [order.budget_fen, terms.price_max_fen].into_iter().flatten().min()
            && total > most
        {
            return Err(Refusal::of_field(
                Reason::PriceAboveTerms,
                "price_max_fen",
                most,
                msg!("accepted-placement-price", "at least {total}, the price of this placement", total),
            ));
        }
        let completes_at = completes_at.unwrap_or(LATEST);
        let latest = [order.deadline, terms.promised_by].into_iter().flatten().min().unwrap_or(i64::MAX);
        if completes_at > latest {
            return Err(Refusal::of_field(
                Reason::LaterThanTerms,
                "promised_by_s",
                latest,
                msg!(
                    "accepted-placement-completion",
                    "at least {completes_at}, when this placement completes",
                    completes_at
                ),
            ));
        }

        if let Some(earliest) = self.ask_earliest_promise(order).filter(|earliest| *earliest > latest) {
            return Err(before_lead_time("promised_by_s", latest, earliest));
        }

        let needs_forecast =
            self.service_level_bp().is_some() || self.promises_arrival(order, lots.first().map(|lot| lot.id));
        Ok(match needs_forecast.then(|| self.forecast(lots)).flatten() {
            Some(forecast) => self.promise_for(order, terms, &forecast),
            None => self.promise_by(order, terms, completes_at),
        })
    }

    pub(crate) fn confirm(&mut self, caller: &Caller, id: &BookingId) -> Result<Reply, Refusal> {
        self.owned(caller, id)?;
        for lot in self.lots(id) {
            self.confirm_lot(&id.whole(), Booking::clone(&lot))?;
        }
        self.booking_reply(id)
    }

    fn confirm_lot(&mut self, id: &BookingId, mut booking: Booking) -> Result<(), Refusal> {
        match booking.status {
            // To confirm it would be to acknowledge a promise that is broken already.
            Status::Held if booking.at_risk() => {
                return Err(Refusal::new(
                    Reason::WrongStatus,
                    msg!(
                        "hold-displaced",
                        "a disturbance has displaced the work that {id} held; it is being rescheduled, and can be confirmed \
                         once it is on time again",
                        id
                    ),
                ));
            }
            Status::Held if booking.steps.iter().flat_map(|s| &s.place).any(|p| p.start < self.now) => {
                return Err(Refusal::of_field(
                    Reason::HoldExpired,
                    "booking_id",
                    id,
                    msg!(
                        "accepted-hold-not-started",
                        "a hold whose first operation is not past its planned start; book again"
                    ),
                ));
            }
            Status::Held if !(planted(Bug::ConfirmationRefused) && booking.created_at % 2 == 0) => {}
            Status::Expired => {
                return Err(Refusal::of_field(
                    Reason::HoldExpired,
                    "booking_id",
                    id,
                    msg!("accepted-hold-not-expired", "a hold that has not expired; book again"),
                ));
            }
            status => {
                return Err(Refusal::of_field(
                    Reason::WrongStatus,
                    "booking_id",
                    id,
                    msg!("accepted-held-booking", "a held booking; this one is {status:?}", status),
                ));
            }
        }
        booking.status = Status::Confirmed;
        booking.hold_expires_at = 0;
        self.put_booking(booking);
        Ok(())
    }

    /// The booking, if the caller may touch it. Another's does not exist.
    pub(crate) fn owned(&self, caller: &Caller, id: &BookingId) -> Result<&Arc<Booking>, Refusal> {
        let booking = self.booking(id)?;
        match caller.role {
            Role::Operator => Ok(booking),
            Role::Buyer if caller.id == booking.buyer => Ok(booking),
            _ => Err(Refusal::unknown_booking(id)),
        }
    }

    pub(crate) fn commit_plan(
        &mut self,
        kind: PlanKind,
        base_revision: u64,
        moves: &[Move],
        figures: PlanFigures,
    ) -> Result<Reply, Refusal> {
        let changeovers = match kind {
            PlanKind::Optimisation => Changeovers::Derived,
            PlanKind::Repair => Changeovers::Kept,
        };
        self.commit_moves(kind, changeovers, base_revision, moves, figures)
    }

    /// Commits a repair that has timed whole queues.
    pub(crate) fn commit_queues(&mut self, base_revision: u64, moves: &[Move]) -> Result<Reply, Refusal> {
        self.require(Feature::FloorTracking, "a repair of queues")?;
        for advance in moves {
            self.note_advance(advance);
        }

        self.commit_moves(
            PlanKind::Repair,
            Changeovers::Cleared,
            base_revision,
            moves,
            PlanFigures::default(),
        )
    }

    fn commit_moves(
        &mut self,
        kind: PlanKind,
        changeovers: Changeovers,
        base_revision: u64,
        moves: &[Move],
        figures: PlanFigures,
    ) -> Result<Reply, Refusal> {
        within("moves (count)", moves.len() as i64, 0, MOVES_MAX as i64)?;
        self.ask_may_move(moves, kind == PlanKind::Repair)?;
        let before = self.clone();
        let mut machines = BTreeSet::new();
        let mut moved = BTreeSet::new();
        for m in moves {
            if !moved.insert((&m.booking, m.operation)) {
                return Err(conflict(msg!(
                    "plan-moves-twice",
                    "operation {operation} of {booking} moves twice",
                    operation = m.operation,
                    booking = m.booking
                )));
            }
            machines.extend(self.unseat(kind, changeovers, base_revision, m)?);
        }
        // A changeover that was left for a follower which moves as well is in nobody's way.
        let mut touched = match kind {
            PlanKind::Repair if changeovers == Changeovers::Cleared => BTreeSet::new(),
            PlanKind::Repair => self.recompute(machines.clone())?,
            PlanKind::Optimisation => {
                self.leave_overtime(moves);
                BTreeSet::new()
            }
        };
        for m in moves {
            self.seat(&m.booking, m.operation, &m.machine, m.start)?;
            let station = self.station(&m.machine)?;
            let soonest = match kind {
                PlanKind::Optimisation => self.frozen_until(station).max(self.first_start(station)),
                PlanKind::Repair => self.now,
            };
            if m.start < soonest {
                return Err(Refusal::new(
                    Reason::FrozenMoved,
                    msg!(
                        "plan-inside-freeze",
                        "{machine} would get work at {start}, inside its freeze period, which lasts until {soonest}",
                        machine = m.machine,
                        start = m.start,
                        soonest
                    ),
                ));
            }
            unchanged(station.id(), before.station(&m.machine)?.revision, base_revision)?;
            machines.insert(m.machine.clone());
        }
        touched.extend(self.recompute(machines)?);
        moves.iter().for_each(|m| self.note_stranded(&before, &m.booking, m.operation));
        let moved = moves.iter().map(|m| m.booking);
        self.check_bookings(&before, touched.into_iter().chain(moved).collect())?;
        self.plan_revision = self.revision;
        self.changes.plan = true;
        if kind == PlanKind::Optimisation {
            moves.iter().try_for_each(|m| self.check_notice(&m.booking, m.operation as usize))?;
            moves.iter().try_for_each(|m| self.must_stay_greenest(&before, &m.booking))?;
            self.optimisation = Some(Optimisation {
                committed_revision: self.revision,
                figures,
                moved: moves.len() as u32,
                at: self.now,
            });
            self.on_plan_optimised();
        }
        Ok(Reply::Plan(moves.len() as u32))
    }

    /// Takes an operation that is to move from where it is. Answers with the machine that it leaves.
    fn unseat(
        &mut self,
        kind: PlanKind,
        changeovers: Changeovers,
        base: u64,
        m: &Move,
    ) -> Result<Option<MachineId>, Refusal> {
        let booking = self.booking(&m.booking)?;
        unchanged(&booking.id, booking.revision, base)?;
        let step = booking.steps.get(m.operation as usize).filter(|s| s.is_planned() && booking.is_open());
        let step = step.ok_or_else(|| {
            conflict(msg!(
                "plan-operation-started",
                "operation {operation} of {booking} is not waiting to start",
                operation = m.operation,
                booking = m.booking
            ))
        })?;
        let Some(place) = step.place.clone() else { return Ok(None) };
        let station = self.station(&place.machine)?;
        unchanged(station.id(), station.revision, base)?;
        let frozen =
            kind == PlanKind::Optimisation && self.is_frozen(station, Window::new(place.start, place.end));
        if frozen && !planted(Bug::FrozenUnchecked) {
            return Err(Refusal::new(
                Reason::FrozenMoved,
                msg!(
                    "plan-operation-frozen",
                    "operation {operation} of {booking} is frozen",
                    operation = m.operation,
                    booking = m.booking
                ),
            ));
        }
        // Unlike a repeated edit, this keeps the machine's revision, so that the next move of the same plan
        // is still compared with the state that the plan was computed from.
        let station = self.station_mut(&place.machine);
        match changeovers {
            Changeovers::Kept => station.and_then(|s| s.vacate(&m.booking, m.operation)),
            Changeovers::Derived => station.and_then(|s| s.take(&m.booking, m.operation)),
            Changeovers::Cleared => station.and_then(|s| s.take_with_tooling(&m.booking, m.operation)),
        };
        Ok(Some(place.machine))
    }

    /// Puts an operation on a machine that may do it. The rule is checked by [`State::recompute`].
    pub(crate) fn seat(
        &mut self,
        id: &BookingId,
        operation: u32,
        machine: &MachineId,
        start: i64,
    ) -> Result<(), Refusal> {
        within("start_s", start, 0, LATEST)?;
        let booking = self.booking(id)?;
        let wanted = booking
            .order
            .route
            .get(operation as usize)
            .ok_or_else(|| Refusal::unknown("operation", operation))?;
        let stood = booking.steps[operation as usize].place.is_some();
        let station = self.station(machine)?;
        if let Some(unmet) = eligibility::unmet(&booking.order, wanted, &station.machine)
            && !planted(Bug::EligibilityUnchecked)
        {
            return Err(conflict(msg!(
                "placement-not-eligible",
                "{machine} does not meet {unmet} of operation {operation}",
                machine,
                unmet,
                operation
            )));
        }
        if !self.ask_may_work(booking, operation, &station.machine.plant) {
            return Err(conflict(msg!(
                "placement-plant-excluded",
                "the plant of {machine} is excluded from this work, or has declined it",
                machine
            )));
        }
        // Only what has stood somewhere can be there already.
        if stood && station.find(id, operation).is_some() {
            return Err(conflict(msg!(
                "placement-twice",
                "operation {operation} of {id} is scheduled twice",
                operation,
                id
            )));
        }
        let planned = Occupation::of(
            (*id, operation),
            &booking.order.planned(operation as usize),
            booking.order.quantity,
            &station.machine,
            start,
        );
        if let Some(station) = self.station_mut(machine) {
            station.put(planned);
        }
        Ok(())
    }

    /// Settles the lines of `machines`; refuses if one breaks the rule. Answers with the bookings whose
    /// places changed.
    pub(crate) fn recompute(
        &mut self,
        machines: BTreeSet<MachineId>,
    ) -> Result<BTreeSet<BookingId>, Refusal> {
        let mut touched = BTreeSet::new();
        for machine in machines {
            let settled = self.edit_station(&machine, Station::recompute).unwrap_or_default();
            if let Some(first) = settled.broken.first() {
                return Err(conflict(msg!(
                    "placement-on-machine",
                    "{machine}: {how}",
                    machine,
                    how = first.how
                )));
            }
            touched.extend(self.sync(&machine, settled.changed));
        }
        Ok(touched)
    }

    /// Carries what has changed on a machine's line over into the places of the bookings, as [`Recomputed`](crate::line::Recomputed)
    /// has it. Answers with those that changed.
    pub(crate) fn sync(
        &mut self,
        machine: &MachineId,
        changed: impl IntoIterator<Item = (BookingId, u32, usize)>,
    ) -> BTreeSet<BookingId> {
        let mut touched = BTreeSet::new();
        let Some(station) = self.stations().get(machine).cloned() else { return touched };
        for (id, operation, at) in changed {
            // The line may have been edited since.
            let stands = station.line.get(at).is_some_and(|o| o.is_of(&id, operation));
            let Some(at) = stands.then_some(at).or_else(|| station.find(&id, operation)) else { continue };
            let place = place_of(machine, &station.line[at]);
            let stale = self
                .bookings()
                .get(&id)
                .filter(|b| b.steps[operation as usize].place.as_ref() != Some(&place));
            if let Some(mut booking) = stale.map(|b| Booking::clone(b)) {
                booking.steps[operation as usize].place = Some(place);
                self.put_booking(booking);
                touched.insert(id);
            }
        }
        touched
    }

    /// Holds the bookings against the rule of promises and the rule of the chain.
    pub(crate) fn check_bookings(&self, before: &State, ids: BTreeSet<BookingId>) -> Result<(), Refusal> {
        ids.iter().try_for_each(|id| self.check_booking(id, before.bookings().get(id)))
    }

    /// Holds a booking against what it `was`, both at the rates of now.
    pub(crate) fn check_booking(&self, id: &BookingId, was: Option<&Arc<Booking>>) -> Result<(), Refusal> {
        let booking = self.booking(id)?;
        if let Some(TooSoon { operation, how, .. }) = self.chain_fault(booking) {
            return Err(conflict(msg!(
                "placement-of-operation",
                "operation {operation} of {id} {how}",
                operation,
                id,
                how
            )));
        }
        self.check_slot(booking, was)?;
        // What was stranded has just been displaced: no lateness or price is left to compare with.
        if was.is_some_and(|was| was.disturbances != booking.disturbances) {
            return Ok(());
        }
        let late_allowed = was.map_or(Some(0), |b| b.lateness_s());
        let worse = match (late_allowed, booking.lateness_s()) {
            (Some(allowed), Some(late)) => late > allowed,
            (Some(_), None) => true,
            (None, _) => false,
        };
        if worse && !planted(Bug::PromiseUnchecked) {
            return Err(Refusal::new(
                Reason::PromiseWorsened,
                msg!(
                    "promise-would-be-late",
                    "{id} is promised by {by} and would not be completed by then",
                    id,
                    by = booking.promise.by
                ),
            ));
        }
        // A new one has just been priced where it stands.
        let price_allowed = was
            .and_then(|was| self.price_as_placed(was).map(|price| price.max(was.promise.price.total_fen())));
        if let Some(allowed) = price_allowed
            && let Some(price) = self.price_as_placed(booking)
            && price > allowed
        {
            return Err(Refusal::new(
                Reason::PromiseWorsened,
                // No figures: part of the price may be another member's.
                msg!("promise-would-cost-more", "{id} would cost more than its promised price", id),
            ));
        }
        Ok(())
    }

    /// What was booked as the greenest way is not given up for a cheaper one: it emits no more than before, or than was promised.
    pub(crate) fn must_stay_greenest(&self, before: &State, id: &BookingId) -> Result<(), Refusal> {
        let booking = self.booking(id)?;
        let grams = |booking: &Booking| Some(self.as_placed(booking)?.1.total_g());
        let was = before.bookings().get(id).filter(|_| booking.is_greenest);
        let allowed =
            was.and_then(|was| grams(was)).map(|before_g| before_g.max(booking.promise.carbon.total_g()));
        match (allowed, grams(booking)) {
            (Some(allowed), Some(now_g)) if now_g > allowed && !planted(Bug::GreenestUnchecked) => {
                Err(Refusal::new(
                    Reason::PromiseWorsened,
                    msg!(
                        "promise-would-emit-more",
                        "{id} was booked as the greenest option, and would emit {now_g} g instead of {allowed}",
                        id,
                        now_g,
                        allowed
                    ),
                ))
            }
            _ => Ok(()),
        }
    }

    /// What a booking costs where it stands, at the rates of now, fen; None while a step has no place.
    pub fn price_as_placed(&self, booking: &Booking) -> Option<i64> {
        self.as_placed(booking).map(|(price, _)| price.total_fen())
    }

    /// Price and carbon of a booking where it stands, at the rates and grid factors of now; None while a step has no place.
    pub fn as_placed(&self, booking: &Booking) -> Option<(Price, Carbon)> {
        let machines: Option<Vec<MachineId>> =
            booking.steps.iter().map(|s| s.place.as_ref().map(|p| p.machine.clone())).collect();
        let (mut price, carbon) = self.price_of_work(&booking.order, machines.as_ref()?).ok()?;
        if self.chosen_supplies(booking).any() {
            for (k, machine) in machines?.iter().enumerate() {
                let plant = &self.station(machine).ok()?.machine.plant;
                price.processing_fen += self.supplies_fen_at(booking, k, plant).unwrap_or(0);
            }
        }
        Some((price, carbon))
    }

    /// The first planned operation that starts before its release or before its part can be there.
    pub(crate) fn chain_fault(&self, booking: &Booking) -> Option<TooSoon> {
        for (k, step) in booking.steps.iter().enumerate() {
            let (true, Some(place)) = (step.is_planned(), &step.place) else { continue };
            let too_soon = |possible, how| Some(TooSoon { operation: k as u32, possible, how });
            let release = booking.ready_at();
            if place.start < release {
                return too_soon(release, msg!("placement-before-release", "starts before its release"));
            }
            let Some(previous) = k.checked_sub(1).and_then(|p| booking.steps[p].place.as_ref()) else {
                continue;
            };
            let wait_s = self.ask_actual_wait_s(booking, k - 1);
            let arrives = previous.end + wait_s + self.trip(&previous.machine, &place.machine).seconds;
            if place.start < arrives && !planted(Bug::TransportIgnored) {
                return too_soon(
                    arrives,
                    msg!(
                        "placement-before-arrival",
                        "starts at {start}, its part arrives at {arrives}",
                        start = place.start,
                        arrives
                    ),
                );
            }
        }
        None
    }
}

/// A planned operation that starts sooner than it can.
pub(crate) struct TooSoon {
    /// Index in the route.
    pub(crate) operation: u32,
    /// When it can, seconds since the Unix epoch.
    pub(crate) possible: i64,
    /// In words.
    pub(crate) how: Message,
}

pub(crate) fn place_of(machine: &MachineId, occupation: &Occupation) -> Place {
    Place {
        machine: machine.clone(),
        start: occupation.start,
        end: occupation.end,
        changeover_s: occupation.changeover_s,
    }
}

pub(crate) fn conflict(message: Message) -> Refusal {
    Refusal::new(Reason::PlacementConflict, message)
}

pub(crate) fn unchanged(what: &impl std::fmt::Display, revision: u64, base: u64) -> Result<(), Refusal> {
    if revision <= base {
        return Ok(());
    }
    Err(Refusal::new(
        Reason::PlanOutdated,
        msg!(
            "plan-outdated",
            "{what} has changed at revision {revision}; the plan was computed from {base}",
            what,
            revision,
            base
        ),
    ))
}

/// The refusal of a `limit` that lies before the end of a plant's stated lead time.
pub(crate) fn before_lead_time(field: &str, limit: i64, ready_at: i64) -> Refusal {
    let accepted =
        msg!("accepted-after-lead-time", "at least {ready_at}, when the plant's lead time ends", ready_at);
    Refusal::of_field(Reason::LaterThanTerms, field, limit, accepted)
}
