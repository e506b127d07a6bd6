//! The capacity LP of a plant, solved by column generation.
//!
//! The operations form a `forest`, in which a tree is an order with the orders that it waits for. A `column`
//! schedules one tree alone. The LP mixes each tree's columns so that `groups` of machines and resources keep
//! their `capacity` in each bucket of a `grid`.
//!
//! `pricing` finds a tree's cheapest column, with one `sweep` for each alternative of an operation.
//! The `master` weighs the columns by a first-order method, and `program` solves the same model in
//! HiGHS. `offers` adds `overtime` and purchases. The solution gives `targets` for dispatch, and
//! its prices give a lower bound.

mod capacity;
mod column;
mod forest;
mod grid;
mod groups;
mod master;
mod model;
mod offers;
mod overtime;
mod pricing;
mod program;
mod rows;
mod setups;
mod supply;
mod sweep;
mod targets;

pub(crate) use groups::Groups;
pub(crate) use master::Master;
pub(crate) use model::Model;
pub(crate) use program::Limit;
pub(crate) use setups::Setups;
pub(crate) use supply::{Offer, Supply};
