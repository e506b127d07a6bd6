//! Known bugs that can be injected into a simulation, to prove that the checks find them.

use clap::ValueEnum;
use millpool_scheduler_consensus::disk::memory::Bug as DiskBug;

/// A bug to inject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Bug {
    /// The disk acknowledges an fsync without performing it
    SkipFsync,
    /// A vote does not survive a power loss
    ForgetVote,
    /// A torn write keeps its end instead of its beginning
    TearBackwards,
    /// A follower that receives entries twice drops the later ones
    CutAtEcho,
    /// A write is acknowledged before it is committed
    AnswerBeforeCommit,
    /// A state loaded from a snapshot lacks its idempotency records
    ApplyTwice,
    /// A linearizable read is served from the node's local state
    StaleRead,
    /// A known request id gets its stored response whatever the body
    AnyBody,
    /// An optimised plan is corrupted, and not checked
    UncheckedPlan,
    /// An optimised plan is corrupted, but checked: no seed may fail
    SpoiltPlan,
    /// An optimised plan delays its work by a day, and promises are not checked
    DelayedPlan,
    /// Holds created at an even second cannot be confirmed
    RefuseToConfirm,
    /// Watchers are not notified of changes skipped by a snapshot
    DropWatchEvent,
    /// The cluster moves to a newer format before its last node is upgraded
    RaiseEarly,
    /// Closed bookings are purged sooner than the policy allows
    ForgetTooSoon,
    /// A plant that is back online still counts as offline
    StaySilent,
    /// Second operations are missing from dispatch lists
    ForgetWork,
}

impl Bug {
    /// The defect, if it is one of the disk's.
    pub fn of_the_disk(self) -> Option<DiskBug> {
        match self {
            Bug::SkipFsync => Some(DiskBug::SkipSync),
            Bug::ForgetVote => Some(DiskBug::ForgetVote),
            Bug::TearBackwards => Some(DiskBug::TearBackwards),
            _ => None,
        }
    }

    /// Plants what is not the disk's, or an echo's.
    #[cfg(feature = "injected-bugs")]
    pub fn plant(self) {
        use millpool_alliance::injected::Bug as StateBug;
        use millpool_scheduler_store::injected::Bug as NodeBug;
        let (state, node): (&[StateBug], &[NodeBug]) = match self {
            Bug::SkipFsync | Bug::ForgetVote | Bug::TearBackwards | Bug::CutAtEcho => (&[], &[]),
            Bug::AnswerBeforeCommit => (&[], &[NodeBug::AnsweredBeforeCommit]),
            Bug::ApplyTwice => (&[], &[NodeBug::AnswersForgotten]),
            Bug::StaleRead => (&[], &[NodeBug::ReadsStale]),
            Bug::AnyBody => (&[StateBug::AnyBodyAnswered], &[]),
            Bug::UncheckedPlan => (
                &[StateBug::OverlapUnchecked, StateBug::TransportIgnored, StateBug::FrozenUnchecked],
                &[NodeBug::PlanSpoilt],
            ),
            Bug::SpoiltPlan => (&[], &[NodeBug::PlanSpoilt]),
            Bug::DelayedPlan => (&[StateBug::PromiseUnchecked], &[NodeBug::PlanDelayed]),
            Bug::RefuseToConfirm => (&[StateBug::ConfirmationRefused], &[]),
            Bug::DropWatchEvent => (&[], &[NodeBug::WatchGapHidden]),
            Bug::RaiseEarly => (&[], &[NodeBug::FormatRaisedEarly]),
            Bug::ForgetTooSoon => (&[StateBug::ForgottenTooSoon], &[]),
            Bug::ForgetWork => (&[], &[NodeBug::ListForgetful]),
            Bug::StaySilent => (&[], &[NodeBug::SilenceForever]),
        };
        millpool_alliance::injected::plant(state);
        millpool_scheduler_store::injected::plant(node);
    }

    /// Whether the rules are to find it, so that it stays planted where the log is replayed. A sound state machine would
    /// only differ from the nodes.
    pub fn is_for_the_rules(self) -> bool {
        matches!(self, Bug::UncheckedPlan | Bug::DelayedPlan | Bug::ForgetTooSoon)
    }

    /// Its name on the command line.
    pub fn name(self) -> String {
        self.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
    }
}
