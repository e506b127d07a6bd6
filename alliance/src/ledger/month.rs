//! Billing months, at a fixed UTC offset so that no node needs a time zone database.

use crate::base::refusal::{Reason, Refusal};
use crate::base::window::{LATEST, Window};
use crate::shopfloor::totals::DAY_S;
use jiff::tz::Offset;
use jiff::{Timestamp, civil};
use millpool_messages::msg;

/// A calendar month, counted from January of the year 0.
#[derive(Clone, Debug, PartialEq, Eq, Copy, PartialOrd, Ord)]
pub struct Month(pub(crate) i32);

impl Month {
    /// The month of a time, seconds since the Unix epoch.
    pub fn of(at: i64, utc_offset_s: i32) -> Month {
        let local = at.saturating_add(utc_offset_s.into()).clamp(0, LATEST - 400 * DAY_S);
        let date = Offset::UTC.to_datetime(Timestamp::from_second(local).unwrap_or_default());
        Month(i32::from(date.year()) * 12 + i32::from(date.month()) - 1)
    }

    /// Reads `2027-01`.
    pub fn parse(text: &str) -> Result<Month, Refusal> {
        let read = || {
            let (year, month) = text.split_once('-')?;
            let (year, month): (i32, i32) = (year.parse().ok()?, month.parse().ok()?);
            ((1970..=9998).contains(&year) && (1..=12).contains(&month)).then(|| Month(year * 12 + month - 1))
        };
        read().ok_or_else(|| {
            Refusal::of_field(
                Reason::InvalidField,
                "month",
                text,
                msg!("accepted-month", "a year and month, such as 2027-01"),
            )
        })
    }

    /// The month that is `months` later.
    pub fn plus(self, months: i32) -> Month {
        Month(self.0 + months)
    }

    /// Its time.
    pub fn window(self, utc_offset_s: i32) -> Window {
        let start = |Month(n)| {
            let day = civil::Date::new((n / 12) as i16, (n % 12 + 1) as i8, 1).unwrap_or(civil::Date::MAX);
            day.duration_since(civil::date(1970, 1, 1)).as_secs() - i64::from(utc_offset_s)
        };
        Window::new(start(self), start(self.plus(1)))
    }
}

impl std::fmt::Display for Month {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}-{:02}", self.0 / 12, self.0 % 12 + 1)
    }
}
