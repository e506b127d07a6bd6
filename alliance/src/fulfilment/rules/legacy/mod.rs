//! The basic rules, for bookings without fair outcomes.
//!
//! Stored logs replay through this code, so nothing here may change what an entry does.

mod invariants;
mod outlays;
mod passes;
mod pay;
mod quality;
mod switches;
mod timeouts;
mod transfers;

pub(super) use invariants::check_custody;
pub(super) use timeouts::BasicTimeout;

use super::amendments::is_same_stock;
use super::transfers::buyer_stop;
use super::*;
use crate::ledger::Kind;
use crate::orders::arrange::Layout;
