//! Who the records of an entry are attributed to.

use crate::base::features::Feature;
use crate::capacity::registry::Role;
use crate::command::{Command, Entry};
use crate::ledger::Actor;
use crate::state::State;
use std::sync::Arc;

impl State {
    /// Names the person or token behind the next entry's caller.
    pub(crate) fn name_actor(&mut self, actor: Option<Actor>) {
        self.ledger.accounting.named = actor.map(Arc::new);
    }

    /// Who makes the present change. A leader tries entries without their person or token, so no outcome may depend on those.
    pub(crate) fn actor(&self) -> Option<&Actor> {
        self.ledger.accounting.actor.as_deref()
    }

    /// Attributes the records that follow. The alliance's own entries come from an operator, without a request.
    pub(crate) fn begin_acting(&mut self, Entry { caller, request, command, .. }: &Entry) {
        if self.has(Feature::ChangeLog) && !matches!(command, Command::Tick) {
            let is_asked = request.is_some() || caller.role != Role::Operator;
            let unnamed =
                || Arc::new(Actor::new(caller.clone(), String::new(), String::new(), String::new()));
            let tables = &mut self.ledger.accounting;
            tables.actor = tables.named.take().or_else(|| is_asked.then(unnamed));
        }
    }
}
