//! Buyers' part libraries, and enquiries: requests to plants for a price and a lead time.
//!
//! Both end in an ordinary order. A library part is an order without quantity and dates, and a plant's answer is an order whose
//! options name the enquiry. Times are seconds since the Unix epoch.
//!
//! These types are shared with the coordinator's other crates, and are not a stable interface.

mod commands;
mod enquiry;
mod library;
mod rules;
mod tables;
pub mod terms;

pub use commands::{NewEnquiry, PartCommand, PartName, PlantAnswer, StatedTerms};
pub use enquiry::{AskedPlant, Enquiry, EnquiryStage, PLANTS_MAX};
pub use library::{MadeLot, Part, part_key};
pub use rules::{LEAD_DAYS_MAX, WholeAnswer, nearby_quantities};
pub use tables::PartsImage;
pub(crate) use tables::{Stored, Tables};
