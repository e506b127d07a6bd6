//! The replicated state: the values that every subject reads, and each subject's tables. Only [`State::apply`] changes it.

mod image;
mod regime;
mod undo;

pub use crate::shopfloor::agent::{Agent, OUTBOXES_MAX, Outbox};
pub use image::Image;
pub(crate) use regime::{BookingRule, Regime};

use crate::base::encoding::checksum;
use crate::base::features::Feature;
use crate::base::format::Format;
use crate::base::refusal::{Reason, Refusal};
use crate::base::restoration::Restoration;
use crate::capacity::catalogue::Catalogue;
use crate::capacity::registry::Policy;
use crate::command::{Changes, PlanFigures};
use crate::ledger::Ledger;
use crate::replication::idempotency;
use crate::{
    capacity, documents, fulfilment, learning, notifications, orders, own, parts, people, schedule, shopfloor,
};
use millpool_messages::msg;
use std::sync::Arc;

/// The last optimisation that was committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Optimisation {
    /// Revision at which it was committed.
    pub committed_revision: u64,
    /// What the solver said.
    pub figures: PlanFigures,
    /// Operations moved.
    pub moved: u32,
    /// When, seconds since the Unix epoch.
    pub at: i64,
}

/// The state of the alliance. A clone is cheap: the maps are persistent.
#[derive(Clone, Default)]
pub struct State {
    pub(crate) format: Format,
    pub(crate) format_since: u64,
    pub(crate) restorations: Vec<Restoration>,
    pub(crate) now: i64,
    pub(crate) revision: u64,
    pub(crate) bookings_given: u64,
    pub(crate) plan_revision: u64,
    pub(crate) policy: Arc<Policy>,
    pub(crate) catalogue: Option<Arc<Catalogue>>,
    pub(crate) optimisation: Option<Optimisation>,
    pub(crate) sessions_given: u64,
    // The tables, by subject.
    pub(crate) capacity: capacity::tables::Tables,
    pub(crate) holidays: capacity::holidays::Tables,
    pub(crate) orders: orders::tables::Tables,
    pub(crate) agreements: orders::agreement::Tables,
    pub(crate) reports: shopfloor::reports::Tables,
    pub(crate) schedule: schedule::tables::Tables,
    pub(crate) overtime: crate::overtime::Tables,
    pub(crate) supplies: crate::supplies::Tables,
    pub(crate) shopfloor: shopfloor::tables::Tables,
    pub(crate) slots: fulfilment::slot::Tables,
    pub(crate) ledger: Ledger,
    pub(crate) vat: crate::ledger::vat::Tables,
    pub(crate) people: people::tables::Tables,
    pub(crate) access: people::access::Tables,
    pub(crate) fulfilment: fulfilment::Tables,
    pub(crate) outcomes: fulfilment::OutcomeTables,
    pub(crate) reminders: fulfilment::reminders::Tables,
    pub(crate) feeds: fulfilment::feed::Tables,
    pub(crate) parts: parts::Tables,
    pub(crate) answers: parts::terms::Tables,
    pub(crate) learning: learning::Tables,
    pub(crate) indications: learning::indication::Tables,
    pub(crate) risks: learning::risks::Tables,
    pub(crate) bids: learning::bid_prices::Tables,
    pub(crate) own: own::Tables,
    pub(crate) documents: documents::Tables,
    pub(crate) notifications: notifications::Tables,
    pub(crate) idempotency: idempotency::Tables,
    // What the entry being applied has changed so far.
    pub(crate) changes: Changes,
}

impl State {
    /// The alliance's clock, seconds since the Unix epoch.
    pub fn now(&self) -> i64 {
        self.now
    }

    /// Revision of the last entry.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Revision of the last change to the plan.
    pub fn plan_revision(&self) -> u64 {
        self.plan_revision
    }

    /// Hash of everything that is replicated. O(rows that have changed lately, a thousand of each kind at most).
    pub fn hash(&self) -> u64 {
        checksum(self)
    }

    /// The policy.
    pub fn policy(&self) -> &Policy {
        &self.policy
    }

    /// The last optimisation that was committed.
    pub fn optimisation(&self) -> Option<Optimisation> {
        self.optimisation
    }

    /// The format in which the cluster writes.
    pub fn format(&self) -> Format {
        self.format
    }

    /// The revision since which it does.
    pub fn format_since(&self) -> u64 {
        self.format_since
    }

    /// Whether a feature applies in the cluster's format.
    #[inline]
    #[cfg_attr(feature = "planted", track_caller)]
    pub fn has(&self, feature: Feature) -> bool {
        self.format.has(feature)
    }

    /// Refuses `what` until the cluster's format has a feature.
    #[cfg_attr(feature = "planted", track_caller)]
    pub fn require(&self, feature: Feature, what: &str) -> Result<(), Refusal> {
        if self.has(feature) {
            return Ok(());
        }

        let message = msg!(
            "format-too-old",
            "{feature} needs storage format {format}, and the cluster writes {current}; finish upgrading every coordinator",
            feature = what,
            format = feature.since(),
            current = self.format
        );
        Err(Refusal::new(Reason::WrongStatus, message))
    }
}
