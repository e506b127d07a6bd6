//! Basic types that know nothing of the business: ids, time windows, refusals, storage formats, hashing and tables.

pub(crate) mod declare;
pub mod digest;
pub mod encoding;
pub mod family;
pub(crate) mod features;
pub mod format;
pub mod id;
pub mod injected;
pub(crate) mod limits;
mod map;
mod name;
pub mod refusal;
pub mod restoration;
pub(crate) mod rounding;
mod stack;
pub mod stored_text;
pub mod table;
pub mod window;
