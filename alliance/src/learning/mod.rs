//! What the alliance learns from its own work: actual against stated times, promises kept, plan history and unserved demand.
//!
//! - `series` and `history` define the stored types, and `tables` holds them.
//! - `observe` takes samples from finished operations, and `estimate` turns them into longer planned times for new orders.
//! - `record` keeps the histories, and `risks` what adaptive reserves learn.
//! - `indication` estimates prices from blanks, and questions typed times.
//! - `bid_prices` stores what each machine's hours are worth.
//!
//! An order's ratios are frozen when it is booked, so new samples never invalidate the plan. Prices use stated times only.
//! Every constant here affects the state, and so belongs to a storage format.

pub mod bid_prices;
mod estimate;
mod history;
pub mod indication;
mod observe;
mod record;
pub mod risks;
mod series;
mod tables;

pub use estimate::MeasuredTimes;
pub use history::{Demand, DemandReport, MemberHours, PlanPoint, PromiseDay, ReviewCursor, StatedPromise};
pub use record::HOURS_KEEP_DAYS;
pub use series::{Sample, Series, SeriesKind};
pub use tables::LearningImage;
pub(crate) use tables::{Stored, Tables};
