//! The live state: the applied state plus in-flight proposals, and the pool derived from it.

use super::handle::{BookingRequest, Write};
use super::pool::{Pool, takes_work_from};
use super::quote::{self, Quoted};
use super::repair;
use millpool_alliance::arrange::{Change, Layout};
use millpool_alliance::planning::Planning;
use millpool_alliance::refusal::within;
use millpool_alliance::rules::HOLD_MAX_S;
use millpool_alliance::{
    Booking, BookingId, Command, Entry, MachineId, Move, Order, Outcome, PlanFigures, PlanKind, PlantId,
    Reason, Refusal, State,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Disturbed work that found no place is tried again after this, seconds of the alliance's clock.
const REPAIR_AGAIN_S: i64 = 600;

pub(super) struct Live {
    /// The term in which this node leads.
    pub(super) term: u64,
    pub(super) state: State,
    /// Some booking has lost a place, or is late where it stands.
    pub(super) needs_repair: bool,
    /// Since the last repair something may have made room for what found no place then.
    room_made: bool,
    repaired_at: i64,
    /// Built when it is first needed, and again when the registry has changed.
    pool: Option<Pool>,
}

impl Live {
    pub(super) fn new(term: u64, state: State) -> Self {
        Live { term, state, needs_repair: false, room_made: true, repaired_at: 0, pool: None }
    }

    /// Replaces the state by the applied one, and keeps the pool where it is still true.
    pub(super) fn rebase(mut self, term: u64, state: State) -> Self {
        // Another leader in between may have changed what the pool does not compare.
        let mut pool = self.pool.take().filter(|p| term == self.term && p.same_registry(&state));
        if let Some(pool) = &mut pool {
            pool.catch_up(&state);
        }
        // Room that is there is found once, and not again each time that nothing has changed.
        let changed = term != self.term || state.plan_revision() != self.state.plan_revision();
        Live { term, state, pool, room_made: self.room_made || changed, ..self }
    }

    fn pool(&mut self) -> &mut Pool {
        let state = &self.state;
        self.pool.get_or_insert_with(|| Pool::build(state, state.now()))
    }

    /// Applies an entry that is about to be submitted; refuses what the log would refuse.
    pub(super) fn apply(&mut self, entry: &Entry) -> Result<(), Refusal> {
        // What is refused never reaches the log, so it takes no revision and no time passes by it.
        let outcome = self.state.attempt(self.state.revision() + 1, entry)?;
        self.take_note(entry, &outcome);
        Ok(())
    }

    /// [`Live::apply`] for an optimised plan: it must still cost less than what stands.
    pub(super) fn improve(&mut self, entry: &Entry) -> Result<(), Refusal> {
        let mut improved = self.state.clone();
        let outcome = improved.attempt(self.state.revision() + 1, entry)?;
        let moves = matches!(&entry.command, Command::CommitPlan { moves, .. } if !moves.is_empty());
        if moves && improved.saved_fen(&self.state, &outcome.changes) <= 0 {
            return Err(Refusal::because(
                Reason::PlanOutdated,
                "the plan has changed, and the new one is no longer an improvement",
            ));
        }
        self.state = improved;
        self.take_note(entry, &outcome);
        Ok(())
    }

    /// What follows from an entry that was just applied.
    fn take_note(&mut self, entry: &Entry, outcome: &Outcome) {
        match &entry.command {
            Command::PutCatalogue { .. } | Command::RaiseFormat { .. } => self.pool = None,
            Command::PutPlant { .. } | Command::PutMachine { .. } | Command::PutPolicy { .. } => {
                self.pool = None
            }
            Command::Planning(command) if matches!(**command, Planning::Import(_)) => self.pool = None,
            _ => {
                if let Some(pool) = &mut self.pool {
                    outcome.changes.machines.iter().for_each(|m| pool.refresh(&self.state, m));
                }
            }
        }
        let is_repair = matches!(entry.command, Command::CommitPlan { kind: PlanKind::Repair, .. });
        let takes_room = is_repair
            || matches!(
                entry.command,
                Command::Book { .. } | Command::Arrange { change: Change::Book { .. }, .. }
            );
        if outcome.changes.plan && !takes_room {
            self.needs_repair |=
                outcome.changes.bookings.values().any(|b| repair::is_wanting(&self.state, b));
            self.room_made = true;
        }
    }

    /// [`Live::apply`], and the entry back.
    pub(super) fn accept(&mut self, entry: Entry) -> Result<Entry, Refusal> {
        self.apply(&entry)?;
        Ok(entry)
    }

    /// [`Live::accept`] for what others ask: nothing is promised, and nothing taken back, that a plant would not hear of. Those
    /// that are `unheard` are not, though that may not be noted yet.
    pub(super) fn execute(&mut self, entry: Entry, unheard: &BTreeSet<PlantId>) -> Result<Entry, Refusal> {
        if let Command::Arrange { change, layout } = &entry.command {
            self.check_layout(&entry, change, layout, unheard)?;
        }
        let words = if let Some(held) = self.confirmed_unheard(&entry) {
            format!(
                "{} is planned at a plant that is offline, and nothing else is free within its promise; it can be confirmed \
                 when the plant is back online, if its hold lasts until then",
                held.id.whole()
            )
        } else if let Some(booking) = self.cancelled_unheard(&entry, unheard) {
            format!(
                "{booking} is planned at a plant that is offline and may still make it; it can be cancelled or amended when \
                 the plant is back online, or by an operator"
            )
        } else {
            return self.accept(entry);
        };
        Err(Refusal::because(Reason::WrongStatus, words))
    }

    /// Refuses a layout that gives work to an offline plant or takes work from one, unless it is a repeated request.
    fn check_layout(
        &self,
        entry: &Entry,
        change: &Change,
        layout: &Layout,
        unheard: &BTreeSet<PlantId>,
    ) -> Result<(), Refusal> {
        let silent = self.state.silences().iter().map(|(plant, _)| plant);
        let offline = silent.chain(unheard).cloned().collect();
        let hold_s = if let Change::Book { hold_s, .. } = change { *hold_s } else { 0 };
        let confirmed = self.state.as_of(self.state.now().max(entry.at) + hold_s);
        let holds = must_leave_alone(&self.state, &offline, &layout.moves).is_ok()
            && layout.lots.iter().all(|lot| takes(&confirmed, &lot.placement));
        match holds || self.state.answered(&entry.caller, entry.request.as_ref()).is_some() {
            true => Ok(()),
            false => {
                Err(Refusal::because(Reason::PlacementConflict, "a plant cannot be notified of this in time"))
            }
        }
    }

    /// The booking that an entry would cancel or place again where one of these plants makes it all the same.
    fn cancelled_unheard(&self, entry: &Entry, unheard: &BTreeSet<PlantId>) -> Option<BookingId> {
        let (Command::Cancel { booking, .. }
        | Command::Arrange { change: Change::Amend { booking, .. }, .. }) = &entry.command
        else {
            return None;
        };
        let may = |mut state: State| state.attempt(self.state.revision() + 1, entry).is_ok();
        let is_made =
            !unheard.is_empty() && !may(self.state.without_word_of(unheard)) && may(self.state.clone());
        is_made.then_some(*booking)
    }

    /// The booking that an entry would confirm where its plant would not hear of it, if whoever asks may confirm it at all.
    pub(super) fn confirmed_unheard(&self, entry: &Entry) -> Option<Arc<Booking>> {
        let Command::Confirm { booking } = &entry.command else { return None };
        let held = self.state.lots(booking).into_iter().find(|held| repair::is_unheard(&self.state, held))?;
        let may = self.state.clone().attempt(self.state.revision() + 1, entry).is_ok();
        may.then_some(held)
    }

    /// The entry that takes such a booking to plants that hear of it; None where nothing is free there within its promise.
    pub(super) fn entry_before(
        &mut self,
        confirmation: &Entry,
        unheard: &BTreeSet<PlantId>,
    ) -> Option<Entry> {
        let held = self.confirmed_unheard(confirmation)?;
        // Its hold ends with this.
        let confirmed = Booking { hold_expires_at: 0, ..Booking::clone(&held) };
        self.repair(&confirmed, confirmation.at, unheard)
    }

    pub(super) fn quote(&mut self, order: &Order, now: i64) -> Result<Quoted, Refusal> {
        let Live { state, pool, .. } = self;
        let pool = pool.get_or_insert_with(|| Pool::build(state, state.now()));
        quote::quoted(state, pool, order, now)
    }

    /// Books a wish: where it was quoted if that still holds, else where it fits best. What is held has its place as if it were
    /// booked when the hold ends: only once it is confirmed do its plants hear of it, and then they have their notice.
    pub(super) fn book(&mut self, wish: &BookingRequest, at: i64, write: &Write) -> Result<Entry, Refusal> {
        let now = self.state.now().max(at);
        let confirmed_at = now + wish.hold_s;
        let quoted = wish.quoted.as_ref().filter(|_| write.placed_anew == 0);
        if let Some(quoted) = quoted.filter(|seats| takes(&self.state.as_of(confirmed_at), seats))
            && let Ok(entry) = self.accept(write.entry(at, wish.at(quoted.clone())))
        {
            return Ok(entry);
        }
        wish.order.check(now)?;
        within("hold_s", wish.hold_s, 0, HOLD_MAX_S)?;
        let best = quote::best(&self.state.as_of(confirmed_at), self.pool(), &wish.order, &wish.terms)
            .map_err(|refusal| after_hold(refusal, wish.hold_s))?;
        if write.on_time_only && best.completes_at > wish.order.due {
            return Err(Refusal::because(Reason::LaterThanTerms, "as one lot it is later than its due date"));
        }
        self.accept(write.entry(at, wish.at(best.seats)))
    }

    pub(super) fn plan_entry(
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

    /// The bookings that a repair may help, the most urgent promise first; what becomes known from now on is
    /// for the next one.
    pub(super) fn begin_repair(&mut self, at: i64) -> Vec<BookingId> {
        (self.needs_repair, self.room_made, self.repaired_at) = (false, false, at);
        repair::wanting(&self.state)
    }

    /// The entry that gives a disturbed booking its places; None where there are none, or none better.
    /// Plants that are `unheard` keep what they have, and get nothing.
    pub(super) fn repair_entry(
        &mut self,
        id: &BookingId,
        at: i64,
        unheard: &BTreeSet<PlantId>,
    ) -> Option<Entry> {
        let booking = self.state.bookings().get(id)?.clone();
        self.repair(&booking, at, unheard)
    }

    fn repair(&mut self, booking: &Booking, at: i64, unheard: &BTreeSet<PlantId>) -> Option<Entry> {
        let state = self.state.as_of(at).without_word_of(unheard);
        let moves = repair::moves(&state, self.pool(), booking)?;
        Some(self.plan_entry(PlanKind::Repair, moves, PlanFigures::default(), at))
    }

    /// Whether a repair may help somebody. Looks at every open booking, but once only while nothing makes room.
    pub(super) fn wants_repair_again(&mut self, now: i64) -> bool {
        let due = self.room_made || now - self.repaired_at >= REPAIR_AGAIN_S;
        let helps = self.needs_repair || (due && !repair::wanting(&self.state).is_empty());
        if due && !helps {
            (self.room_made, self.repaired_at) = (false, now);
        }
        helps
    }
}

/// Refuses an optimised plan that takes work from one of these plants, or gives it some.
pub(super) fn must_leave_alone(
    state: &State,
    plants: &BTreeSet<PlantId>,
    moves: &[Move],
) -> Result<(), Refusal> {
    let stands_on = |m: &Move| {
        let step = state.bookings().get(&m.booking)?.steps.get(m.operation as usize)?;
        Some(&step.place.as_ref()?.machine)
    };
    let mut machines = moves.iter().flat_map(|m| stands_on(m).into_iter().chain([&m.machine]));
    let plant = |machine| state.stations().get(machine).map(|station| &station.machine.plant);
    match machines.find_map(|machine| plant(machine).filter(|plant| plants.contains(*plant))) {
        None => Ok(()),
        Some(plant) => {
            let words = format!("{plant} is offline and keeps working from its last dispatch list");
            Err(Refusal::because(Reason::PlanOutdated, words))
        }
    }
}

/// Whether new work may begin in all these seats.
fn takes(state: &State, seats: &[(MachineId, i64)]) -> bool {
    let takes = |(machine, start): &(MachineId, i64)| {
        state.stations().get(machine).is_some_and(|station| *start >= takes_work_from(state, station))
    };
    seats.iter().all(takes)
}

/// A refusal that is also due to the time for which the work would be held first.
fn after_hold(mut refusal: Refusal, hold_s: i64) -> Refusal {
    if hold_s > 0 && matches!(refusal.reason, Reason::LaterThanTerms | Reason::NoCapacity) {
        refusal.message += &format!("; it would begin after a hold of {hold_s} s and the plants' notice");
    }
    refusal
}
