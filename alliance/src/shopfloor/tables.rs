//! The tables of agents, remote sessions and machine usage.

use super::agent::Agent;
use crate::base::declare::tables;
use crate::base::id::{BookingId, MachineId, PlantId, SessionId};
use crate::base::table::{Index, Table};
use crate::shopfloor::remote::Session;
use crate::shopfloor::usage::{Counted, TallyKey, UsageTracker};
use crate::state::{Image, State};
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        agents: Table<PlantId, Arc<Agent>> = key(|row| row.plant.clone()),
        sessions: Table<SessionId, Arc<Session>> = insert(Self::load_session),
        accounts: Table<MachineId, Arc<UsageTracker>> = key(|row| row.machine.clone()),
        tallies: Table<TallyKey, Arc<Counted>> = pairs(),
        silences: Table<PlantId, i64> = pairs(),
    }
    indexes {
        sessions_of: Index<(BookingId, SessionId)>,
        sessions_by_end: Index<(i64, SessionId)>,
        open_sessions: Index<MachineId, SessionId>,
    }
}

impl Tables {
    fn load_session(&mut self, session: Arc<Session>) {
        self.index_session(&session);
        self.sessions.put(session.id, session);
    }

    pub(super) fn index_session(&mut self, session: &Session) {
        self.sessions_of.add((session.booking, session.id));
        if session.is_open() {
            self.open_sessions.put(session.machine.clone(), session.id);
            self.sessions_by_end.add((session.closes_at, session.id));
        }
    }

    /// When the next remote session ends.
    pub(crate) fn next_timeout(&self) -> Option<i64> {
        self.sessions_by_end.first().map(|(at, _)| *at)
    }
}

impl State {
    /// Agents by plant.
    pub fn agents(&self) -> &Table<PlantId, Arc<Agent>> {
        &self.shopfloor.agents
    }
}
