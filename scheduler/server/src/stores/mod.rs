//! The configured stores for drawings and backups.

mod board;
pub(crate) mod check;
pub(crate) mod folders;
mod open;
mod store;
pub(crate) mod watch;

pub(crate) use board::Board;
pub(crate) use open::{drawing_store, location};
pub(crate) use store::Store;
