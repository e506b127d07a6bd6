//! The entry points: each builds a request for the search, and makes a response or a log entry of
//! the result.

mod amendment;
mod booking;
pub mod fulfilment;
mod plants;
mod proposal;
mod quote;
mod remake;

pub use amendment::amendment;
pub use booking::BookingRequest;
pub(crate) use booking::plan_booking;
pub use proposal::Proposal;
pub use quote::Offers;
pub(crate) use quote::{fast_offers, offers, offers_after, plain_offers};
pub use remake::remake;
