//! Billing documents: statements as a printable page, xlsx or CSV, the settlement list, and a journal for hledger.

mod advice;
mod journal;
pub mod kinds;
pub mod labels;
mod page;
pub mod part_amounts;
mod sheets;

pub use advice::payment_details;
pub use journal::journal;
pub use page::page;
pub use sheets::{settlement, statement, statement_parts};

use jiff::{Timestamp, civil::DateTime, tz::Offset};
use num_format::{Locale, ToFormattedString as _};

/// A time in the alliance's zone.
fn local_time(seconds: i64, utc_offset_s: i32) -> DateTime {
    let offset = Offset::from_seconds(utc_offset_s).unwrap_or(Offset::UTC);
    offset.to_datetime(Timestamp::from_second(seconds).unwrap_or_default())
}

/// `value` divided by ten to the power of `places`, exactly, with commas between thousands.
fn decimal(value: i64, places: u32) -> String {
    let (digits, unit) = (value.unsigned_abs(), 10_u64.pow(places));
    let whole = (digits / unit).to_formatted_string(&Locale::en);
    format!("{}{whole}.{:02$}", if value < 0 { "-" } else { "" }, digits % unit, places as usize)
}

fn percent(bp: u32) -> String {
    format!("{}%", f64::from(bp) / 100.0)
}
