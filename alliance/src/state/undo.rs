//! Rollback of a refused entry.

use crate::base::format::Format;
use crate::base::table::Undo;
use crate::capacity::catalogue::Catalogue;
use crate::capacity::registry::Policy;
use crate::command::Changes;
use crate::ledger::Head;
use crate::state::{Optimisation, State};
use std::sync::Arc;

/// Says how each field of the state is rolled back. A field that is not listed does not compile.
macro_rules! rollback {
    (values { $($value:ident: $type:ty),* $(,)? } tables { $($subject:ident),* $(,)? }) => {
        /// The state's single values as an entry found them.
        pub(crate) struct Savepoint {
            $($value: $type,)*
            ledger: Head,
        }

        impl State {
            pub(crate) fn savepoint(&self) -> Savepoint {
                // No entry changes the restorations.
                let State { $($value,)* $($subject: _,)* restorations: _, changes: _ } = self;
                Savepoint { $($value: Clone::clone($value),)* ledger: self.ledger.head() }
            }

            /// Commits the present entry's changes.
            pub(crate) fn keep(&mut self) {
                $(self.$subject.keep();)*
            }

            /// Rolls back the present entry's changes.
            pub(crate) fn undo(&mut self, found: Savepoint) {
                $(self.$subject.undo();)*
                $(self.$value = found.$value;)*
                self.ledger.roll_back_head(found.ledger);
                self.changes = Changes::default();
            }
        }
    };
}

rollback! {
    values {
        format: Format, format_since: u64, now: i64, revision: u64, plan_revision: u64, bookings_given: u64, sessions_given: u64,
        policy: Arc<Policy>, catalogue: Option<Arc<Catalogue>>, optimisation: Option<Optimisation>,
    }
    tables {
        holidays, vat, slots, outcomes, overtime, risks, supplies, reminders, agreements, reports,
        capacity, orders, schedule, shopfloor, ledger, people, access, fulfilment, parts, learning, documents, notifications,
        idempotency, own, feeds, indications, answers, bids,
    }
}
