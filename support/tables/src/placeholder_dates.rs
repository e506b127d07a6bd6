//! Dates that an ERP writes where it has none, such as 9999-12-31 or 1900-01-01.

use crate::cell::{Record, parse_date};
use crate::columns::Field;
use crate::text::excerpt;
use crate::values::{When, year_first};
use jiff::tz::TimeZone;
use millpool_messages::{Message, msg};
use std::ops::RangeInclusive;

/// A date in any other year is decades away, so no order means it.
const REAL_YEARS: RangeInclusive<i16> = 2001..=2048;
/// An empty date of MySQL and SAP, and 9999-12-31 as Excel's number of days.
const NO_DATES: [&str; 4] = ["0000-00-00", "0000-00-00 00:00:00", "00000000", "2958465"];

pub(crate) fn is_placeholder(text: &str) -> bool {
    NO_DATES.contains(&text)
        || is_excel_zero(text)
        || parse_date(text, is_decades_away)
        || year_first(text, "month-first").is_some_and(|it| is_decades_away(&it))
        || year_first(text, "day-first").is_some_and(|it| is_decades_away(&it))
}

fn is_decades_away(text: &str) -> bool {
    let year = match When::read(text) {
        Ok(When::Local(time)) => time.year(),
        Ok(When::At(at)) => TimeZone::UTC.to_datetime(at).year(),
        _ => return false,
    };
    !REAL_YEARS.contains(&year)
}

/// Excel shows an empty date as 0 January 1900, in the local order of day, month and year.
fn is_excel_zero(text: &str) -> bool {
    let numbers = text.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok());
    let mut date: Vec<u32> = numbers.take(3).collect();
    date.sort_unstable();

    date == [0, 1, 1900]
}

impl Record<'_> {
    pub fn has_placeholder_date(&self, field: Field) -> bool {
        self.cell(field).is_some_and(|cell| is_placeholder(&cell.text))
    }

    /// Like [`Self::dated`], but a placeholder counts as a blank cell, with a note.
    pub fn optional_date<T>(
        &self,
        field: Field,
        parser: impl FnOnce(&str) -> Result<T, Message>,
    ) -> Option<T> {
        let text = &self.cell(field)?.text;
        if is_placeholder(text) {
            self.note_placeholder_date(text);
            return None;
        }
        self.dated(field, parser)
    }

    pub fn note_placeholder_date(&self, text: &str) {
        self.note(msg!("table-placeholder-date", "'{text}' is read as no date", text = excerpt(text)));
    }
}
