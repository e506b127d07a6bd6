//! Rollback of a refused entry.

use crate::capacity::catalogue::Catalogue;
use crate::replication::command::Changes;
use crate::replication::format::Format;
use crate::ledger::Head;
use crate::capacity::registry::Policy;
use crate::replication::state::{Optimisation, State};
use crate::base::table::Undo;
use std::sync::Arc;

/// The figures of a state as an entry found them.
pub(crate) struct Figures {
    /// And the revision since which it is written.
    format: (Format, u64),
    now: i64,
    revision: u64,
    /// Bookings and sessions.
    given: (u64, u64),
    plan_revision: u64,
    policy: Arc<Policy>,
    catalogue: Option<Arc<Catalogue>>,
    optimisation: Option<Optimisation>,
    ledger: Head,
}

impl State {
    /// What an entry may change besides tables and indexes.
    pub(crate) fn figures(&self) -> Figures {
        let State {
            format,
            format_since,
            now,
            revision,
            bookings_given,
            plan_revision,
            optimisation,
            sessions_given,
            ..
        } = *self;
        let format = (format, format_since);
        let given = (bookings_given, sessions_given);
        Figures {
            format,
            now,
            revision,
            given,
            plan_revision,
            policy: self.policy.clone(),
            catalogue: self.catalogue.clone(),
            ledger: self.ledger.head,
            optimisation,
        }
    }

    /// What this entry has changed stays.
    pub(crate) fn keep(&mut self) {
        self.undoable().into_iter().for_each(Undo::keep);
    }

    /// What this entry has changed becomes again what it was.
    pub(crate) fn undo(&mut self, found: Figures) {
        self.undoable().into_iter().for_each(Undo::undo);
        let Figures { format, now, revision, given, plan_revision, policy, catalogue, optimisation, ledger } =
            found;
        self.ledger.head = ledger;
        self.catalogue = catalogue;
        (self.format, self.format_since) = format;
        (self.now, self.revision, self.plan_revision) = (now, revision, plan_revision);
        (self.bookings_given, self.sessions_given) = given;
        (self.policy, self.optimisation) = (policy, optimisation);
        self.changes = Changes::default();
    }

    /// Every table and index. Whoever adds a field to the state has to say here, or in [`Figures`], how it is undone.
    fn undoable(&mut self) -> [&mut dyn Undo; 37] {
        let State {
            format: _,
            format_since: _,
            // Changed by no entry.
            restorations: _,
            now: _,
            revision: _,
            bookings_given: _,
            plan_revision: _,
            policy: _,
            catalogue: _,
            optimisation: _,
            members,
            plants,
            stations,
            offers,
            principals,
            bookings,
            agents,
            answers,
            sessions_given: _,
            sessions,
            accounts,
            tallies,
            silences,
            calendars,
            open,
            over,
            of_buyer,
            holds,
            begun,
            answers_by_expiry,
            large_answers,
            sessions_of,
            sessions_by_end,
            open_sessions,
            tokens,
            people,
            buyers,
            ledger,
            credentials,
            join_tickets,
            notifications,
            cursors,
            warnings,
            documents,
            access,
            learning,
            fulfilment,
            parts,
            changes: _,
        } = self;
        [
            members,
            plants,
            stations,
            offers,
            principals,
            bookings,
            agents,
            answers,
            sessions,
            accounts,
            tallies,
            silences,
            calendars,
            open,
            over,
            of_buyer,
            holds,
            begun,
            answers_by_expiry,
            large_answers,
            sessions_of,
            sessions_by_end,
            open_sessions,
            tokens,
            people,
            buyers,
            ledger,
            credentials,
            join_tickets,
            notifications,
            cursors,
            warnings,
            documents,
            access,
            learning,
            fulfilment,
            parts,
        ]
    }
}
