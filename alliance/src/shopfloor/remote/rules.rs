//! Rules for remote sessions: who may open one, see it and send commands in it, and when it ends.

use super::{
    Asked, COMMANDS_MAX, Closed, INTERLOCKS_MAX, OVERTIME_S, Outcome, RemoteCommand, SESSIONS_MAX, Session,
    Side, TakenBack, Verb, WORDS_LENGTH_MAX,
};
use crate::base::id::{BookingId, MachineId, PlantId, PrincipalId, SessionId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::stored_text;
use crate::capacity::registry::Role;
use crate::command::{Caller, Reply};
use crate::orders::booking::{Booking, Status};
use crate::state::State;
use millpool_messages::{Message, msg};
use std::sync::Arc;

impl State {
    /// Sessions by number.
    pub fn sessions(&self) -> &crate::base::table::Table<SessionId, Arc<Session>> {
        &self.shopfloor.sessions
    }

    /// A booking's sessions, by number.
    pub fn sessions_of(&self, booking: &BookingId) -> impl Iterator<Item = &Arc<Session>> {
        let booking = *booking;
        let from = (booking, SessionId::numbered(0));
        self.shopfloor
            .sessions_of
            .range(from..)
            .take_while(move |(of, _)| *of == booking)
            .filter_map(|(_, id)| self.sessions().get(id))
    }

    /// A plant's open sessions, by machine.
    pub fn open_sessions_of(&self, plant: &PlantId) -> impl Iterator<Item = &Arc<Session>> {
        let open = self.shopfloor.open_sessions.values().filter_map(|id| self.sessions().get(id));
        open.filter(move |session| session.plant == *plant)
    }

    /// A session, if the caller may see it: its holder, the member whose plant it is, operator and auditor.
    pub fn visible_session(&self, caller: &Caller, id: &SessionId) -> Result<&Arc<Session>, Refusal> {
        let session = self.sessions().get(id).filter(|session| {
            matches!(caller.role, Role::Operator | Role::Auditor) || !self.sides(caller, session).is_empty()
        });
        session.ok_or_else(|| Refusal::unknown("session_id", id))
    }

    /// On which sides of a session a caller stands.
    fn sides(&self, caller: &Caller, session: &Session) -> Vec<Side> {
        let is_member = self
            .plants()
            .get(&session.plant)
            .is_some_and(|plant| plant.member.as_str() == caller.id.as_str());
        match caller.role {
            Role::Buyer if caller.id == session.holder => vec![Side::Holder],
            Role::Member if is_member && self.ask_reader_covers(&session.plant) => vec![Side::Plant],
            _ => Vec::new(),
        }
    }

    pub(crate) fn open_session(
        &mut self,
        caller: &Caller,
        id: &BookingId,
        operation: u32,
    ) -> Result<Reply, Refusal> {
        let booking = self.booking(id)?.clone();
        if caller.role != Role::Buyer || booking.buyer != caller.id {
            return Err(Refusal::unknown_booking(id));
        }
        within("operation", operation.into(), 0, booking.steps.len() as i64 - 1)?;
        let (machine, closes_at) =
            self.ground(&booking, operation).map_err(|why| Refusal::new(Reason::WrongStatus, why))?;
        let count = self.sessions_of(id).count();
        if count >= SESSIONS_MAX {
            let accepted =
                msg!("accepted-sessions", "fewer than {sessions_max}", sessions_max = SESSIONS_MAX);
            return Err(Refusal::of_field(
                Reason::WrongStatus,
                "sessions of the booking (count)",
                count,
                accepted,
            ));
        }
        self.must_be_free(&machine, &booking, operation)?;
        if let Some(earlier) = self.shopfloor.open_sessions.get(&machine).copied() {
            self.close(&earlier, &msg!("session-replaced", "another session was opened for the machine"));
        }
        let plant = self.station(&machine)?.machine.plant.clone();
        self.sessions_given += 1;
        let session = Session {
            id: SessionId::numbered(self.sessions_given),
            booking: *id,
            operation,
            machine,
            plant,
            holder: caller.id.clone(),
            opened_at: self.now,
            closes_at,
            closed: None,
            commands: Vec::new(),
        };
        let id = session.id;
        self.put_session(session);
        Ok(Reply::Remote(id, 0))
    }

    /// Refuses to end somebody else's session while his work is in hand: whoever started it must be able to stop it. And
    /// work that was begun, and after which other work was, is not in hand any more, and nobody's to operate.
    fn must_be_free(&self, machine: &MachineId, booking: &Booking, operation: u32) -> Result<(), Refusal> {
        let in_hand = |id: &BookingId, operation| self.last_in_hand(id, operation).is_some();
        let session = self.shopfloor.open_sessions.get(machine).and_then(|id| self.sessions().get(id));
        let is_operated =
            session.is_some_and(|of| of.holder != booking.buyer && in_hand(&of.booking, of.operation));
        let is_superseded =
            !booking.steps[operation as usize].is_planned() && !in_hand(&booking.id, operation);
        if !is_operated && !is_superseded {
            return Ok(());
        }
        let words = msg!(
            "session-machine-busy",
            "other work is in progress on {machine}; wait until its plant reports it finished",
            machine
        );
        Err(Refusal::new(Reason::WrongStatus, words))
    }

    /// The ground on which a session stands: an operation of a confirmed booking that is not finished, inside its
    /// window on its machine. Answers with the machine and the window's end.
    fn ground(&self, booking: &Booking, operation: u32) -> Result<(MachineId, i64), Message> {
        let id = &booking.id;
        let Some(step) = booking.steps.get(operation as usize) else {
            return Err(msg!(
                "session-operation-unknown",
                "operation is \"{operation}\"; accepted: 0 to {last}",
                operation,
                last = booking.steps.len().saturating_sub(1)
            ));
        };
        if booking.status != Status::Confirmed {
            return Err(msg!(
                "session-booking-unconfirmed",
                "{id} is not confirmed ({status:?})",
                id,
                status = booking.status
            ));
        }
        if booking.order.slot().is_some_and(|slot| !slot.allows_remote) {
            return Err(msg!(
                "session-slot-on-site",
                "{id} was booked for use on site, without remote operation",
                id
            ));
        }
        if step.is_finished() {
            return Err(msg!(
                "session-operation-finished",
                "operation {operation} of {id} is finished",
                operation,
                id
            ));
        }
        if step.pause().is_some() {
            return Err(msg!(
                "session-operation-paused",
                "operation {operation} of {id} is paused",
                operation,
                id
            ));
        }
        let Some(place) = &step.place else {
            return Err(msg!(
                "session-operation-unscheduled",
                "operation {operation} of {id} has no place at the moment",
                operation,
                id
            ));
        };
        let end = match step.is_planned() {
            true => self.lent_until(&place.machine).min(place.end),
            false if booking.order.is_slot() => place.end,
            false => place.end + OVERTIME_S,
        };
        if !(place.start..end).contains(&self.now) {
            return Err(msg!(
                "session-outside-window",
                "it is {now}, and the window of operation {operation} of {id} on {machine} is from {start} to {end}, seconds since the \
                 Unix epoch",
                now = self.now,
                operation,
                id,
                machine = place.machine,
                start = place.start,
                end
            ));
        }
        Ok((place.machine.clone(), end))
    }

    /// When the machine is next its member's own; now, if it is.
    fn lent_until(&self, machine: &MachineId) -> i64 {
        let open = self.stations().get(machine).and_then(|s| s.open.between(self.now, i64::MAX).next());
        open.filter(|window| window.start <= self.now).map_or(self.now, |window| window.end)
    }

    /// Other work has begun on a machine at a time: whose session it was until then operates it no more. What is told late
    /// ends no session that was opened since.
    pub(crate) fn hand_over(&mut self, machine: &MachineId, booking: &BookingId, operation: u32, at: i64) {
        let Some(session) = self.shopfloor.open_sessions.get(machine).and_then(|id| self.sessions().get(id))
        else {
            return;
        };
        if (session.booking, session.operation) != (*booking, operation) && session.opened_at <= at {
            self.close(
                &session.id.clone(),
                &msg!("session-other-work-began", "other work has begun on the machine"),
            );
        }
    }

    pub(crate) fn close_session(
        &mut self,
        caller: &Caller,
        id: &SessionId,
        because: &str,
    ) -> Result<Reply, Refusal> {
        text("because", because, 0, WORDS_LENGTH_MAX)?;
        let session = self.visible_session(caller, id)?;
        if caller.role == Role::Auditor {
            return Err(Refusal::unknown("session_id", id));
        }
        if session.is_open() {
            let closed = match because {
                "" => msg!("session-closed", "closed by {role:?} {id}", role = caller.role, id = caller.id),
                _ => msg!(
                    "session-closed-by",
                    "closed by {role:?} {id}: {because}",
                    role = caller.role,
                    id = caller.id,
                    because
                ),
            };
            let english = closed.english().trim_end_matches(": ").to_owned();
            self.close(id, &closed.worded(english));
        }
        Ok(Reply::Remote(*id, 0))
    }

    /// Puts on record what is asked; the plant's agent decides whether the machine is.
    pub(crate) fn operate(&mut self, caller: &Caller, asked: &Asked) -> Result<Reply, Refusal> {
        asked.check()?;
        let Asked { session: id, verb, program, sha256, bytes, consent_s, valid_s } = asked;
        let session = self.visible_session(caller, id)?.clone();
        if !self.sides(caller, &session).iter().any(|side| verb.sides().contains(side)) {
            let accepted = match verb.sides() {
                [Side::Holder] => msg!("accepted-session-holder", "the session's holder"),
                [Side::Plant] => msg!("accepted-plant-owner", "the member that owns the plant"),
                _ => msg!("accepted-session-party", "the session's holder or the member that owns the plant"),
            };
            let value = format!("{verb:?} by {:?} {}", caller.role, caller.id).to_lowercase();
            return Err(Refusal::of_field(Reason::NotAllowed, "verb", value, accepted));
        }
        if let Some(Closed { at, because, typed_because }) = &session.closed {
            let because = stored_text::restored(because, typed_because.as_ref());
            let words = msg!("session-ended", "{id} ended at {at}: {because}", id, at, because);
            return Err(Refusal::new(Reason::WrongStatus, words));
        }
        if !session.has_room(*verb) {
            let accepted = msg!(
                "accepted-commands",
                "fewer than {commands_max}: open another session",
                commands_max = COMMANDS_MAX
            );
            let count = session.commands.len();
            return Err(Refusal::of_field(
                Reason::WrongStatus,
                "commands of the session (count)",
                count,
                accepted,
            ));
        }
        if verb.sets_in_motion() && self.lent_until(&session.machine) <= self.now {
            let words = msg!(
                "session-machine-unavailable",
                "{machine} is down, or is not lent at this time",
                machine = session.machine
            );
            return Err(Refusal::new(Reason::WrongStatus, words));
        }
        let mut session = Session::clone(&session);
        session.commands.push(RemoteCommand {
            verb: *verb,
            by: caller.clone(),
            asked_at: self.now,
            valid_s: *valid_s,
            program: program.clone(),
            sha256: *sha256,
            bytes: *bytes,
            consent_s: *consent_s,
            outcome: None,
            taken_back: None,
        });
        let nonce = session.commands.len() as u32;
        self.on_remote_command_changed(&session, nonce);
        self.put_session(session);
        Ok(Reply::Remote(*id, nonce))
    }

    /// What the agent of `plant` tells of a command; or that the permission to start that it gave is `taken_back`.
    pub(crate) fn operated(
        &mut self,
        plant: &PlantId,
        id: &SessionId,
        nonce: u32,
        outcome: &Outcome,
        taken_back: bool,
    ) -> Result<(), Refusal> {
        let session = self.sessions().get(id).filter(|session| session.plant == *plant);
        let mut session = Session::clone(session.ok_or_else(|| Refusal::unknown("session_id", id))?);
        let command = (nonce as usize).checked_sub(1).and_then(|at| session.commands.get_mut(at));
        let command = command.ok_or_else(|| Refusal::unknown("nonce", nonce))?;
        let typed = |message: &Option<Message>| stored_text::typed(self.format, message.as_ref());
        if taken_back {
            if command.verb != Verb::Start || command.taken_back.is_some() {
                let words = msg!(
                    "session-no-permission",
                    "command {nonce} of {id} gave no permission that still stands",
                    nonce,
                    id
                );
                return Err(Refusal::new(Reason::WrongStatus, words));
            }
            command.taken_back = Some(TakenBack {
                at: outcome.at,
                words: told(&outcome.words),
                typed_words: typed(&outcome.typed_words),
            });
            self.on_remote_command_changed(&session, nonce);
            self.put_session(session);
            return Ok(());
        }
        if command.outcome.is_some() {
            let words = msg!(
                "session-outcome-known",
                "what came of command {nonce} of {id} is known already",
                nonce,
                id
            );
            return Err(Refusal::new(Reason::WrongStatus, words));
        }
        let mut interlocks = outcome.interlocks.clone();
        interlocks.truncate(INTERLOCKS_MAX);
        for interlock in &mut interlocks {
            interlock.name = told(&interlock.name);
            interlock.seen = told(&interlock.seen);
            interlock.typed_seen = typed(&interlock.typed_seen);
        }
        command.outcome = Some(Outcome {
            words: told(&outcome.words),
            typed_words: typed(&outcome.typed_words),
            consent: told(&outcome.consent),
            typed_consent: typed(&outcome.typed_consent),
            interlocks,
            ..outcome.clone()
        });
        self.on_remote_command_changed(&session, nonce);
        self.put_session(session);
        Ok(())
    }

    /// A booking has changed: its sessions follow its windows, and end where their ground is gone.
    pub(crate) fn reconcile_sessions(&mut self, booking: &Booking) {
        let open: Vec<_> =
            self.sessions_of(&booking.id).filter(|session| session.is_open()).cloned().collect();
        for session in open {
            match self.ground(booking, session.operation) {
                Ok((machine, closes_at)) if machine == session.machine => {
                    if closes_at != session.closes_at {
                        self.put_session(Session { closes_at, ..Session::clone(&session) });
                    }
                }
                Ok((machine, _)) => self.close(
                    &session.id,
                    &msg!("session-operation-moved", "the operation has moved to {machine}", machine),
                ),
                Err(why) => self.close(&session.id, &why),
            }
        }
    }

    /// Sessions whose windows are over end.
    pub(crate) fn expire_sessions(&mut self) {
        while let Some((closes_at, id)) = self.shopfloor.sessions_by_end.first().copied() {
            if closes_at > self.now {
                break;
            }
            self.close(&id, &msg!("session-window-ended", "the booking's window is over"));
            // Closing removes the key. Removing it here too ends the loop even if the index is wrong.
            self.shopfloor.sessions_by_end.take(&(closes_at, id));
        }
    }

    /// Ends every open session, for a reason that has nothing to do with them.
    pub(crate) fn close_all_sessions(&mut self, because: &Message) {
        let open: Vec<_> = self.shopfloor.open_sessions.values().copied().collect();
        open.iter().for_each(|id| self.close(id, because));
    }

    /// A booking is forgotten, and with it what was done in its sessions.
    pub(crate) fn forget_sessions(&mut self, booking: &BookingId) {
        let known: Vec<_> = self.sessions_of(booking).map(|session| session.id).collect();
        for id in known {
            self.shopfloor.sessions.take(&id);
            self.shopfloor.sessions_of.take(&(*booking, id));
        }
    }

    /// Ends whatever a principal operates.
    pub(crate) fn close_sessions_held_by(&mut self, holder: &PrincipalId, because: &Message) {
        let open = self.shopfloor.open_sessions.values().filter_map(|id| self.sessions().get(id));
        let held: Vec<_> =
            open.filter(|session| session.holder == *holder).map(|session| session.id).collect();
        held.iter().for_each(|id| self.close(id, because));
    }

    /// Closes the sessions in which a company is the holder or the plant.
    pub(crate) fn close_sessions_of_company(&mut self, company: &Caller, because: &Message) {
        let open =
            self.shopfloor.open_sessions.values().filter(|id| self.visible_session(company, id).is_ok());
        for id in open.copied().collect::<Vec<_>>() {
            self.close(&id, because);
        }
    }

    fn close(&mut self, id: &SessionId, because: &Message) {
        if let Some(session) = self.sessions().get(id) {
            let closed = Some(Closed {
                at: self.now,
                because: told(because.english()),
                typed_because: stored_text::typed(self.format, Some(because)),
            });
            self.put_session(Session { closed, ..Session::clone(session) });
        }
    }

    fn put_session(&mut self, session: Session) {
        if let Some(old) = self.shopfloor.sessions.get(&session.id).filter(|old| old.is_open()) {
            self.shopfloor.open_sessions.take(&old.machine);
            self.shopfloor.sessions_by_end.take(&(old.closes_at, old.id));
        }
        self.shopfloor.index_session(&session);
        self.changes.sessions.insert(session.id);
        self.shopfloor.sessions.put(session.id, Arc::new(session));
    }
}

/// What a plant tells, fit to be kept: an outcome is not refused for its wording.
fn told(words: &str) -> String {
    words.chars().map(|c| if c.is_control() { ' ' } else { c }).take(WORDS_LENGTH_MAX).collect()
}
