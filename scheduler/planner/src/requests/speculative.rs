//! The speculative state: the applied state plus in-flight proposals, and the pool derived from it.

use super::request::{Accepts, Write};
use crate::orders::BookingRequest;
use crate::orders::{self, Offers};
use crate::pool::Pool;
use crate::pool::reachable::{check_untouched, takes};
use crate::repair;
use crate::search::{self, AllowedMoves, one_lot};
use crate::view::View;
use millpool_alliance::arrange::{Change, Layout};
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::fulfilment::{Fulfil, Unplaced};
use millpool_alliance::lots::Whole;
use millpool_alliance::planning::Planning;
use millpool_alliance::refusal::within;
use millpool_alliance::rules::HOLD_MAX_S;
use millpool_alliance::{
    Booking, BookingId, Command, Entry, MachineId, Move, Order, Outcome, PlanFigures, PlanKind, PlantId,
    Reason, Refusal, State, TICK_S,
};
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Retry interval for displaced work that could not be rescheduled, seconds of the alliance's clock.
const REPAIR_AGAIN_S: i64 = 600;

pub(crate) struct SpeculativeState {
    /// The term in which this node leads.
    pub(crate) term: u64,
    pub(crate) state: State,
    /// Some booking is unscheduled or late.
    pub(crate) needs_repair: bool,
    /// Time may have been freed since the last repair.
    time_freed: bool,
    repaired_at: i64,
    /// The machines whose work the floor has changed since their queues were last examined.
    changed: BTreeSet<MachineId>,
    lapses_noted_at: i64,
    lapsed: repair::LapsedOffers,
    /// Built when it is first needed, and again when the registry has changed.
    pool: Option<Pool>,
}

impl SpeculativeState {
    pub(crate) fn new(term: u64, state: State) -> Self {
        SpeculativeState {
            term,
            state,
            needs_repair: false,
            time_freed: true,
            repaired_at: 0,
            changed: BTreeSet::new(),
            lapses_noted_at: 0,
            lapsed: repair::LapsedOffers::default(),
            pool: None,
        }
    }

    /// Replaces the state by the applied one, and keeps the pool if it is still valid.
    pub(crate) fn rebase(mut self, term: u64, state: State) -> Self {
        // Another leader in between may have changed what the pool does not compare.
        let mut pool = self.pool.take().filter(|p| term == self.term && p.same_registry(View::of(&state)));
        if let Some(pool) = &mut pool {
            pool.catch_up(&state);
        }
        // An unchanged plan frees no time, and must not trigger another repair.
        let changed = term != self.term || state.plan_revision() != self.state.plan_revision();
        SpeculativeState { term, state, pool, time_freed: self.time_freed || changed, ..self }
    }

    fn pool(&mut self) -> &mut Pool {
        let state = &self.state;
        self.pool.get_or_insert_with(|| Pool::build(state, state.now()))
    }

    /// Applies an entry that is about to be submitted; refuses what the log would refuse.
    pub(crate) fn apply(&mut self, entry: &Entry) -> Result<(), Refusal> {
        // A refused entry never reaches the log, so it advances neither the revision nor the clock.
        let outcome = self.state.attempt(self.state.revision() + 1, entry)?;
        self.after_apply(entry, &outcome);
        Ok(())
    }

    /// [`SpeculativeState::apply`] for an optimised plan, which must still cost less than the
    /// current one, or restore a promise.
    pub(crate) fn improve(&mut self, entry: &Entry) -> Result<(), Refusal> {
        let mut improved = self.state.clone();
        let outcome = improved.attempt(self.state.revision() + 1, entry)?;
        let moves = matches!(&entry.command, Command::CommitPlan { moves, .. } if !moves.is_empty());
        if moves
            && improved.saved_fen(&self.state, &outcome.changes) <= 0
            && !crate::optimise::restores_promise(
                View::of(&self.state),
                View::of(&improved),
                &outcome.changes,
            )
        {
            return Err(Refusal::new(
                Reason::PlanOutdated,
                msg!(
                    "plan-no-improvement",
                    "the plan has changed, and the new one is no longer an improvement"
                ),
            ));
        }
        self.state = improved;
        self.after_apply(entry, &outcome);
        Ok(())
    }

    /// Updates the pool and the repair flags after an entry was applied.
    fn after_apply(&mut self, entry: &Entry, outcome: &Outcome) {
        match &entry.command {
            Command::PutCatalogue { .. } | Command::RaiseFormat { .. } => self.pool = None,
            Command::PutMachine { .. } => self.pool = None,
            command if command.puts_policy() || command.puts_plant() => self.pool = None,
            Command::Fulfil(command) if matches!(**command, Fulfil::PutCompany(_)) => self.pool = None,
            Command::OwnEdit(_)
                if self.pool.as_ref().is_some_and(|pool| !pool.same_registry(View::of(&self.state))) =>
            {
                self.pool = None
            }
            Command::Planning(command) if matches!(**command, Planning::Import(_)) => self.pool = None,
            _ => {
                if let Some(pool) = &mut self.pool {
                    outcome.changes.machines.iter().for_each(|m| pool.refresh(&self.state, m));
                }
            }
        }
        let is_repair = matches!(entry.command.base(), Command::CommitPlan { kind: PlanKind::Repair, .. });
        let takes_capacity = is_repair
            || matches!(
                entry.command.base(),
                Command::Book { .. } | Command::Arrange { change: Change::Book { .. }, .. }
            );
        if outcome.changes.plan && !takes_capacity {
            self.needs_repair |= outcome.changes.bookings.values().any(|b| repair::is_needed(&self.state, b));
            self.time_freed = true;
        }
        // A remake may be owed for it now.
        let is_short =
            |lot: &Arc<Booking>| !lot.is_open() && lot.steps.iter().any(|step| step.pieces_scrapped > 0);
        self.time_freed |= outcome.changes.bookings.values().any(is_short);
        if changes_floor(&entry.command) {
            self.changed.extend(outcome.changes.machines.iter().cloned());
        } else {
            let lots = outcome.changes.bookings.values();
            self.changed
                .extend(lots.filter_map(|lot| repair::queues::without_review(View::of(&self.state), lot)));
        }
    }

    /// Notes the machines on which an earlier start was offered and not taken, at most once a minute.
    pub(crate) fn note_lapsed_starts(&mut self, now: i64) {
        if now >= self.lapses_noted_at + TICK_S {
            self.lapses_noted_at = now;
            self.changed.extend(repair::queues::with_lapsed_start(View::of(&self.state.as_of(now))));
        }
    }

    /// Whether some queues are to be examined.
    pub(crate) fn has_changed_queues(&self) -> bool {
        !self.changed.is_empty()
    }

    /// Examines them, and applies the entry that improves them, if there is one.
    pub(crate) fn left_shift_queues(&mut self, at: i64, disconnected: &BTreeSet<PlantId>) -> Option<Entry> {
        let state = self.state.as_of(at).without_word_of(disconnected);
        let entry = repair::left_shift(&state, &self.changed, &mut self.lapsed).and_then(|command| {
            self.accept(Entry { at, caller: crate::operator(), request: None, command }).ok()
        });

        self.changed.clear();
        entry
    }

    /// [`SpeculativeState::apply`] that returns the entry.
    pub(crate) fn accept(&mut self, entry: Entry) -> Result<Entry, Refusal> {
        self.apply(&entry)?;
        Ok(entry)
    }

    /// [`SpeculativeState::accept`] for a caller's command. It refuses to promise or withdraw work
    /// at a plant that would not learn of it: one that is offline, or `disconnected` and not yet
    /// recorded as offline.
    pub(crate) fn execute(
        &mut self,
        entry: Entry,
        disconnected: &BTreeSet<PlantId>,
    ) -> Result<Entry, Refusal> {
        match entry.command.base() {
            Command::Arrange { change: Change::Book { hold_s, .. }, layout } => {
                self.check_layout(&entry, *hold_s, layout, disconnected)?
            }
            // Its plants know of this work already.
            Command::Arrange { change: Change::Amend { booking, order, keeps_lots: false, .. }, layout }
                if Whole::of(&self.state.lots(booking))
                    .is_some_and(|was| self.state.stays_in_place(was, order, layout)) => {}
            Command::Arrange { layout, .. } => self.check_layout(&entry, 0, layout, disconnected)?,
            Command::Fulfil(command) => {
                if let Fulfil::Act(_, layout) = &**command
                    && !layout.lots.is_empty()
                {
                    self.check_layout(&entry, 0, layout, disconnected)?;
                }
            }
            Command::OwnEdit(edit) => {
                let moves = [edit.pool_waits(), edit.pool_moves()].concat();
                self.check_layout(&entry, 0, &Layout { moves, ..Layout::default() }, disconnected)?;
            }
            Command::Book { order, placement, hold_s, .. } => {
                self.check_layout(&entry, *hold_s, &one_lot(order, placement.clone()), disconnected)?;
            }
            _ => {}
        }
        let message = if let Some(held) = self.confirmed_offline(&entry) {
            msg!(
                "confirm-plant-offline",
                "{booking} is planned at a plant that is offline, and nothing else is free within its promise; it can be confirmed \
                 when the plant is back online, if its hold lasts until then",
                booking = held.id.whole()
            )
        } else if let Some(booking) = self.cancelled_offline(&entry, disconnected) {
            msg!(
                "cancel-plant-offline",
                "{booking} is planned at a plant that is offline and may still make it; it can be cancelled or amended when \
                 the plant is back online, or by an operator",
                booking
            )
        } else {
            return self.accept(entry);
        };
        Err(Refusal::new(Reason::WrongStatus, message))
    }

    /// Refuses a layout that gives work to an offline plant or takes work from one, unless it is a repeated request.
    fn check_layout(
        &self,
        entry: &Entry,
        hold_s: i64,
        layout: &Layout,
        disconnected: &BTreeSet<PlantId>,
    ) -> Result<(), Refusal> {
        let silent = self.state.silences().iter().map(|(plant, _)| plant);
        let offline = silent.chain(disconnected).cloned().collect();
        let confirmed = self.state.as_of(self.state.now().max(entry.at) + hold_s);
        let holds = check_untouched(View::of(&self.state), &offline, &layout.moves).is_ok()
            && layout.lots.iter().all(|lot| takes(View::of(&confirmed), &lot.placement));
        match holds || self.state.answered(&entry.caller, entry.request.as_ref()).is_some() {
            true => Ok(()),
            false => Err(Refusal::new(
                Reason::PlacementConflict,
                msg!("plant-not-notified", "a plant cannot be notified of this in time"),
            )),
        }
    }

    /// The booking that an entry would cancel or replace although one of these plants may still make it.
    fn cancelled_offline(&self, entry: &Entry, disconnected: &BTreeSet<PlantId>) -> Option<BookingId> {
        let (Command::Cancel { booking, .. }
        | Command::Arrange { change: Change::Amend { booking, .. }, .. }) = entry.command.base()
        else {
            return None;
        };
        let may = |mut state: State| state.attempt(self.state.revision() + 1, entry).is_ok();
        let is_made = !disconnected.is_empty()
            && !may(self.state.without_word_of(disconnected))
            && may(self.state.clone());
        is_made.then_some(*booking)
    }

    /// The hold at an offline plant that an entry would confirm, if its caller may confirm it at all.
    pub(crate) fn confirmed_offline(&self, entry: &Entry) -> Option<Arc<Booking>> {
        let Command::Confirm { booking } = &entry.command else { return None };
        let held = self
            .state
            .lots(booking)
            .into_iter()
            .find(|held| repair::is_held_offline(View::of(&self.state), held))?;
        let may = self.state.clone().attempt(self.state.revision() + 1, entry).is_ok();
        may.then_some(held)
    }

    /// The entry that moves such a hold to online plants; None if they have no time within its promise.
    pub(crate) fn entry_before(
        &mut self,
        confirmation: &Entry,
        disconnected: &BTreeSet<PlantId>,
    ) -> Option<Entry> {
        let held = self.confirmed_offline(confirmation)?;
        // The confirmation ends the hold.
        let confirmed = Booking { hold_expires_at: 0, ..Booking::clone(&held) };
        self.repair(&confirmed, confirmation.at, disconnected)
    }

    pub(crate) fn quote(&mut self, order: &Order, now: i64) -> Result<Offers, Refusal> {
        let SpeculativeState { state, pool, .. } = self;
        let pool = pool.get_or_insert_with(|| Pool::build(state, state.now()));
        orders::plain_offers(View::of(state), pool, order, now)
    }

    /// Books an order as quoted if that is still valid, else at its best placement. A hold is placed as if it were booked when
    /// it expires, because its plants learn of it only on confirmation and are then owed their notice.
    pub(crate) fn book(&mut self, wanted: &BookingRequest, at: i64, write: &Write) -> Result<Entry, Refusal> {
        let now = self.state.now().max(at);
        let confirmed_at = now + wanted.hold_s;
        let quoted = wanted.quoted.as_ref().filter(|_| write.placement_retries == 0);
        if let Some(quoted) =
            quoted.filter(|assignments| takes(View::of(&self.state.as_of(confirmed_at)), assignments))
            && let Ok(entry) = self.accept(write.entry(at, wanted.at(quoted.clone())))
        {
            return Ok(entry);
        }
        wanted.order.check(now)?;
        within("hold_s", wanted.hold_s, 0, HOLD_MAX_S)?;

        let confirmed = self.state.as_of(confirmed_at);
        let request = wanted.placement_request(AllowedMoves::QUICK).for_booking(write.is_balanced);
        let found = match write.accepts {
            Accepts::Final => search::fast_path(View::of(&confirmed), self.pool(), &request)?
                .ok_or_else(needs_full_search)?,
            Accepts::OnTime => search::in_free_time(View::of(&confirmed), self.pool(), &request)?
                .ok_or_else(needs_full_search)?,
            Accepts::Any => search::plan(View::of(&confirmed), self.pool(), &request)
                .map_err(|it| after_hold(it, wanted.hold_s))?,
        };

        // A premium may exceed the buyer's credit, so an option with overtime or a balanced one has a fallback.
        let mut booked = Err(needs_full_search());
        for (rank, option) in found.options.into_iter().enumerate() {
            let has_premium = !option.is_plain() || rank == 0 && found.has_balanced;
            booked = self.accept(write.entry(at, wanted.command(option.layout, option.claims)));
            if booked.is_ok() || !has_premium {
                break;
            }
        }
        booked
    }

    pub(crate) fn plan_entry(
        &self,
        kind: PlanKind,
        moves: Vec<Move>,
        figures: PlanFigures,
        at: i64,
    ) -> Entry {
        let base_revision = self.state.revision();
        Entry {
            at,
            caller: crate::operator(),
            request: None,
            command: Command::CommitPlan { kind, base_revision, moves, figures },
        }
    }

    /// The bookings that a repair may help, most urgent promise first. Later changes trigger the next repair.
    pub(crate) fn begin_repair(&mut self, at: i64) -> Vec<BookingId> {
        (self.needs_repair, self.time_freed, self.repaired_at) = (false, false, at);
        self.backlog()
    }

    /// Displaced and late lots, and then the bookings that are owed a remake.
    fn backlog(&self) -> Vec<BookingId> {
        [repair::backlog(&self.state), self.state.owed_remakes()].concat()
    }

    /// The entry that reschedules a disturbed booking; None if there is no placement, or no better one. Plants that are
    /// `disconnected` keep their work and get no more.
    pub(crate) fn repair_entry(
        &mut self,
        id: &BookingId,
        at: i64,
        disconnected: &BTreeSet<PlantId>,
    ) -> Option<Entry> {
        let booking = self.state.bookings().get(id)?.clone();
        if !booking.is_open() && self.state.owed_remakes().contains(id) {
            let state = self.state.as_of(at).without_word_of(disconnected);
            let command = orders::remake(&state, &crate::operator(), *id).ok()?.command;
            return Some(Entry { at, caller: crate::operator(), request: None, command });
        }

        self.repair(&booking, at, disconnected)
    }

    fn repair(&mut self, booking: &Booking, at: i64, disconnected: &BTreeSet<PlantId>) -> Option<Entry> {
        let state = self.state.as_of(at).without_word_of(disconnected);
        let mut excess_fen = None;
        let Some(repair) = repair::within_limit(
            View::of(&state),
            self.pool(),
            booking,
            AllowedMoves::of(&booking.order),
            &mut excess_fen,
        ) else {
            // The buyer is told, and decides.
            let unplaced = Some(Unplaced { lot: booking.id, extra_fen: excess_fen.unwrap_or(0) })
                .filter(|lot| state.is_news(lot))?;
            let command = Command::Fulfil(Box::new(Fulfil::Unplaced(unplaced)));
            return Some(Entry { at, caller: crate::operator(), request: None, command });
        };
        let command = repair.command(booking.id, self.state.revision());
        Some(Entry { at, caller: crate::operator(), request: None, command })
    }

    /// Whether a repair may help any booking. It scans all open bookings, but only after time was freed or the retry interval
    /// has passed.
    pub(crate) fn wants_repair_again(&mut self, now: i64) -> bool {
        let due = self.time_freed || now - self.repaired_at >= REPAIR_AGAIN_S;
        let helps = self.needs_repair || (due && !self.backlog().is_empty());
        if due && !helps {
            (self.time_freed, self.repaired_at) = (false, now);
        }
        helps
    }
}

/// Whether a command may delay work or free time. New work and optimised plans stay where they were put.
fn changes_floor(command: &Command) -> bool {
    let is_telemetry = |event: &Event| matches!(event.what, Happening::State(_) | Happening::Gap { .. });

    match command.base() {
        Command::Book { .. } | Command::Arrange { .. } | Command::Confirm { .. } => false,
        Command::CommitPlan { kind, .. } => *kind == PlanKind::Repair,
        Command::Report { events, .. } => !events.iter().all(is_telemetry),
        Command::RaiseFormat { .. } => false,
        _ => true,
    }
}

pub(crate) fn needs_full_search() -> Refusal {
    Refusal::new(Reason::LaterThanTerms, msg!("late-as-one-lot", "as one lot it is later than its due date"))
}

/// Adds to a refusal that the hold delays the start.
pub(super) fn after_hold(mut refusal: Refusal, hold_s: i64) -> Refusal {
    if hold_s > 0 && matches!(refusal.reason, Reason::LaterThanTerms | Reason::NoCapacity) {
        refusal.message = msg!(
            "refusal-after-hold",
            "{refusal}; it would begin after a hold of {hold_s} s and the plants' notice",
            refusal = refusal.message.clone(),
            hold_s
        );
    }
    refusal
}
