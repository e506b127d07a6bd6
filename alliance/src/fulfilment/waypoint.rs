//! The points on a lot's route that a transfer can lead to. [`Transfer::position`] stores one as a number.

use super::transfer::Transfer;

const OFF_ACCOUNT: u32 = u32::MAX;

/// A point on a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Waypoint {
    /// The outside step before this operation.
    StepBefore(u32),
    /// This operation's plant, or the buyer after the last operation.
    Operation(u32),
    /// The pieces are no longer the lot's, such as stock that an amendment has replaced.
    OffAccount,
}

impl Waypoint {
    /// Where pieces are in a stage: past its outside step, or not yet.
    pub(super) fn in_stage(stage: u32, is_treated: bool) -> Waypoint {
        if is_treated { Waypoint::Operation(stage) } else { Waypoint::StepBefore(stage) }
    }

    pub(super) fn at(position: u32) -> Waypoint {
        match position {
            OFF_ACCOUNT => Waypoint::OffAccount,
            _ => Waypoint::in_stage(position / 2, position % 2 == 1),
        }
    }

    /// The stored number, which rises along the route.
    pub(super) fn position(self) -> u32 {
        match self {
            Waypoint::StepBefore(stage) => 2 * stage,
            Waypoint::Operation(stage) => 2 * stage + 1,
            Waypoint::OffAccount => OFF_ACCOUNT,
        }
    }
}

impl Transfer {
    pub(super) fn waypoint(&self) -> Waypoint {
        Waypoint::at(self.position)
    }

    /// The operation that follows it; the route's length after the last.
    pub fn operation(&self) -> u32 {
        self.position / 2
    }

    pub(super) fn leads_to(&self, operation: u32) -> bool {
        self.waypoint() == Waypoint::Operation(operation)
    }

    pub(super) fn is_off_account(&self) -> bool {
        self.waypoint() == Waypoint::OffAccount
    }

    /// Whether its pieces arrive with no outside step left in their stage.
    pub(super) fn is_after_outside_step(&self) -> bool {
        !matches!(self.waypoint(), Waypoint::StepBefore(_))
    }

    pub(super) fn take_off_account(&mut self) {
        self.is_on_route = false;
        self.position = Waypoint::OffAccount.position();
    }
}
