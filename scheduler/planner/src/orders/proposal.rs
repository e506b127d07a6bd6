//! Proposals: a log entry that was tried out on a copy of the state.

use millpool_alliance::arrange::{Change, Layout};
use millpool_alliance::{Booking, Caller, Command, Entry, Refusal, State};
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
        Proposal::with_state_after(state, caller, command).map(|(proposal, _)| proposal)
    }

    /// The same, with that copy.
    pub(crate) fn with_state_after(
        state: &State,
        caller: &Caller,
        command: Command,
    ) -> Result<(Proposal, State), Refusal> {
        let entry = Entry { at: state.now(), caller: caller.clone(), request: None, command };
        let mut after = state.clone();
        let reply = after.attempt(state.revision() + 1, &entry)?.result?;

        let fee_fen = match entry.command.base() {
            Command::Arrange { change: Change::Amend { keeps_lots: false, .. }, .. } => {
                state.amendment_fee_fen(caller, reply.lots())
            }
            _ => 0,
        };
        Ok((Proposal { lots: reply.lots().to_vec(), command: entry.command, fee_fen }, after))
    }

    /// Has an amendment refused if its fee is above `fen` when it is committed.
    pub fn with_fee_limit(self, fen: i64) -> Proposal {
        self.edited(|change, _| {
            if let Change::Amend { fee_max_fen, .. } = change {
                *fee_max_fen = fen;
            }
        })
    }

    /// Has an amendment proposed again if its booking changes after `state`.
    pub fn based_on(self, state: &State) -> Proposal {
        self.edited(|_, layout| layout.base_revision = state.revision())
    }

    fn edited(mut self, edit: impl FnOnce(&mut Change, &mut Layout)) -> Proposal {
        let base = match &mut self.command {
            Command::ChangePlan(change) => &mut Arc::make_mut(change).command,
            command => command,
        };
        if let Command::Arrange { change, layout } = base {
            edit(change, layout);
        }

        self
    }
}
