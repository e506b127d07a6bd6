//! The commands that take an order from its promise to accepted parts.

pub(crate) mod act;
pub(crate) mod company;
mod inbox;
pub(crate) mod lists;
mod outcome;
pub(crate) mod report;
pub(crate) mod track;
pub(super) mod words;
