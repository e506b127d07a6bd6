//! Billing documents: statements as a printable page, xlsx or CSV, the settlement list, and a journal for hledger.

mod advice;
mod journal;
#[doc(hidden)]
pub mod kinds;
pub mod labels;
mod page;
#[doc(hidden)]
pub mod part_amounts;
mod sheets;

pub use advice::payment_details;
pub use journal::{journal, journal_account};
pub use page::page;
#[doc(hidden)]
pub use sheets::statement_parts;
pub use sheets::{settlement, statement};

use jiff::{Timestamp, civil::DateTime, tz::Offset};

/// A time in the alliance's zone.
pub fn local_time(seconds: i64, utc_offset_s: i32) -> DateTime {
    let offset = Offset::from_seconds(utc_offset_s).unwrap_or(Offset::UTC);
    offset.to_datetime(Timestamp::from_second(seconds).unwrap_or_default())
}

/// `value` divided by ten to the power of `places`, exactly, with commas between thousands.
fn decimal(value: i64, places: u32) -> String {
    let (digits, unit) = (value.unsigned_abs(), 10_u64.pow(places));
    let mut whole = (digits / unit).to_string();
    for at in (1..whole.len()).rev().skip(2).step_by(3) {
        whole.insert(at, ',');
    }
    format!("{}{whole}.{:02$}", if value < 0 { "-" } else { "" }, digits % unit, places as usize)
}

fn percent(bp: u32) -> String {
    format!("{}%", f64::from(bp) / 100.0)
}
