//! `FulfilmentService`. The state machine decides who sees and does what; `view` turns that into messages.

mod acceptance;
pub(super) mod company;
pub(super) mod inbox;
pub(super) mod lists;
mod outcomes;
pub(super) mod steps;
pub(super) mod view;
