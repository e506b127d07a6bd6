//! From the promise to accepted parts.

mod agreement;
mod companies;
mod counts;
mod enquiries;
pub mod fair;
mod feeds;
mod indication;
mod lead_times;
mod learning;
mod library;
mod membership;
mod parts;
mod pauses;
mod random;
mod rates;
mod reports;
mod shop;
mod slots;
