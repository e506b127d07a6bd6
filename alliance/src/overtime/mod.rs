//! Overtime: machine time that a plant staffs only when work needs it, for a premium. Since format 18.
//!
//! An offer with [`OvertimeTerms`] opens no time by itself. A booking or a repair **claims** a part of it, which becomes a [`Call`]
//! and opens the machine like any lent time. So schedules and the solver need no prices that depend on the time of day.
//!
//! A call is **firm** once its notice period has begun. Until then it is dropped as soon as its work leaves it. A premium is
//! kept apart from the lots' prices, so no other charge can use it.
//!
//! `supply` derives what is on offer, `claims` opens it, `plan_change` places work in it, and `settlement` drops or pays it.

mod claims;
mod legacy;
mod plan_change;
mod settlement;
mod supply;
mod tables;
mod types;

pub(crate) use settlement::check;
pub(crate) use supply::STEP_S;
pub use tables::OvertimeImage;
pub(crate) use tables::{Stored, Tables};
pub use types::{
    CLAIMS_MAX, Call, Claim, LendOvertime, OvertimeOffer, OvertimePurchase, OvertimeTerms, Payer, Period,
    PlanChange, Supply,
};
