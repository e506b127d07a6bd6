//! Where reports from plants enter. This layer has no tables.
//!
//! It checks who reports, and passes each event down: to `own` if it is about a member's own
//! order, and otherwise to `fulfilment`, which screens it and applies it to the plan and the bill.

mod agent;
mod manual;
