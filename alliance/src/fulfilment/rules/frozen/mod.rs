//! The rules of format 17 that the fair rules replace. They apply to bookings without a dossier.
//!
//! Stored logs replay through this code, so nothing here may change what an entry does.

mod invariants;
mod pay;
mod quality;
mod transfers;

pub(super) use invariants::check_custody;

use super::amendments::is_same_stock;
use super::transfers::buyer_stop;
use super::*;
use crate::ledger::Kind;
use crate::orders::arrange::Layout;
