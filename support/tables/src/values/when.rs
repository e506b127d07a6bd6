//! Points in time and stretches of time, absolute or relative to now.

use super::dates::{take_date, take_time, take_weekday};
use super::expected;
use super::{duration_s, take};
use crate::text::narrow;
use jiff::{SignedDuration, Timestamp, ZonedDateTime, civil, tz::TimeZone};
use millpool_messages::{Message, msg};

/// The current time and the time zone in which relative and local times are read and shown.
#[derive(Clone, Debug)]
pub struct Clock {
    /// Now.
    pub now: Timestamp,
    /// The time zone of times without an offset.
    pub zone: TimeZone,
}

impl Clock {
    /// Now, in whole seconds since the Unix epoch.
    pub fn now_s(&self) -> i64 {
        self.now.as_second()
    }
}

/// A time as it was written; what it means depends on now and on the time zone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum When {
    /// So many seconds from now.
    In(u32),
    /// A point in time.
    At(Timestamp),
    /// A local date and time of day.
    Local(civil::DateTime),
    /// So many days after today, at a local time of day.
    Day(i64, civil::Time),
    /// The next such weekday from now on, at a local time of day.
    Weekday(civil::Weekday, civil::Time),
}

impl When {
    /// Reads a time.
    pub fn read(text: &str) -> Result<Self, Message> {
        let text = narrow(text);
        let text = text.as_str();
        if text.eq_ignore_ascii_case("now") || text == "现在" {
            return Ok(Self::In(0));
        }
        if let Some(ahead) = text.strip_prefix('+').or_else(|| text.strip_suffix('后')) {
            return Ok(Self::In(duration_s(ahead)?));
        }
        if let Ok(at) = text.parse::<Timestamp>() {
            return Ok(Self::At(at));
        }
        // With the name of its time zone, which a date without one would leave out.
        if let Ok(at) = text.parse::<ZonedDateTime>() {
            return Ok(Self::At(at.timestamp()));
        }
        if text.contains('[') {
            // What is read next leaves the zone out.
            return Err(msg!(
                "table-expected-zone",
                "a time in a known time zone, e.g. 2026-11-28T17:00[Asia/Shanghai]"
            ));
        }
        if let Ok(local) = text.parse::<civil::DateTime>() {
            return Ok(Self::Local(local));
        }
        let text = text.to_lowercase();
        let mut rest = text.as_str();
        let days = [("today", 0), ("tomorrow", 1), ("今天", 0), ("明天", 1), ("后天", 2)];
        let read = if let Some(days) = take(&mut rest, &days) {
            time_of_day(rest).map(|(carry, time)| Self::Day(days + carry, time))
        } else if let Some(day) = take_weekday(&mut rest) {
            time_of_day(rest).map(|(carry, time)| Self::Weekday(day.wrapping_add(carry), time))
        } else {
            take_date(&mut rest)?.zip(time_of_day(rest)).map(|(date, (carry, time))| {
                Self::Local(date.saturating_add(SignedDuration::from_hours(24 * carry)).to_datetime(time))
            })
        };
        read.ok_or_else(expected::time)
    }

    /// The time that is meant, in seconds since the Unix epoch.
    pub fn resolve_s(&self, clock: &Clock) -> Result<i64, Message> {
        let here = clock.now.to_zoned_datetime(clock.zone.clone());
        let local = match self {
            Self::In(seconds) => return Ok(clock.now_s() + i64::from(*seconds)),
            Self::At(at) => return Ok(at.as_second()),
            Self::Local(local) => *local,
            Self::Day(days, time) => {
                here.date().saturating_add(SignedDuration::from_hours(24 * days)).to_datetime(*time)
            }
            Self::Weekday(day, time) => {
                let ahead = i64::from(here.date().weekday().until(*day));
                let next = here.date().saturating_add(SignedDuration::from_hours(24 * ahead));
                let meant = next.to_datetime(*time);
                if meant > here.datetime() {
                    meant
                } else {
                    meant.saturating_add(SignedDuration::from_hours(24 * 7))
                }
            }
        };
        let zoned = clock.zone.to_zoned_datetime(local).map_err(Message::verbatim)?;
        Ok(zoned.timestamp().as_second())
    }

    /// The same, but a weekday is the next one after that time instead of now: the end of what begins then.
    pub fn resolve_after_s(&self, after_s: i64, clock: &Clock) -> Result<i64, Message> {
        let now = match self {
            Self::Weekday(..) => Timestamp::from_second(after_s).map_err(Message::verbatim)?,
            _ => clock.now,
        };
        self.resolve_s(&Clock { now, zone: clock.zone.clone() })
    }
}

/// The time of day after a day, midnight if there is none. 24:00 carries one day.
fn time_of_day(text: &str) -> Option<(i64, civil::Time)> {
    let mut rest = text.trim_start();
    let second = if rest.is_empty() { 0 } else { take_time(&mut rest).filter(|_| rest.is_empty())?.second };
    let time = civil::Time::new((second / 3600 % 24) as i8, (second / 60 % 60) as i8, (second % 60) as i8, 0);
    Some((i64::from(second / 86_400), time.ok()?))
}

const DAY_S: i64 = 86_400;

/// A stretch of time as it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stretch {
    start: When,
    end: When,
}

impl Stretch {
    /// Reads a stretch of time.
    pub fn read(text: &str) -> Result<Self, Message> {
        let text = narrow(text);
        let (start, end) = text.split_once("..").ok_or_else(expected::stretch)?;
        // A day alone is its first moment, but as an end it would be meant to include the whole day.
        if !end.contains([':', '点', '时']) && !end.trim_start().starts_with('+') {
            return Err(expected::stretch());
        }
        let side = |text| {
            When::read(text).map_err(|why| {
                if why.id() == "table-expected-year-first" { why } else { expected::stretch() }
            })
        };
        Ok(Self { start: side(start)?, end: side(end)? })
    }

    /// Its start and end, in seconds since the Unix epoch. Weekdays are those after `after_s`; but what goes on now, and is no longer
    /// than a day, is not meant for next week.
    pub fn resolve_after_s(&self, after_s: i64, clock: &Clock) -> Result<(i64, i64), Message> {
        let next = self.after_s(after_s, clock)?;
        match (&self.start, &self.end) {
            (When::Weekday(from, start), When::Weekday(to, end)) if from == to && end < start => Err(msg!(
                "table-expected-next-weekday",
                "an end after the start; for the next morning, name the next weekday"
            )),
            (When::Weekday(..), When::Weekday(..) | When::In(_)) if after_s <= clock.now_s() => {
                let begun = self.after_s(after_s - 7 * DAY_S, clock)?;
                Ok(if begun.1 > after_s && begun.1 - begun.0 <= DAY_S { begun } else { next })
            }
            _ => Ok(next),
        }
    }

    fn after_s(&self, after_s: i64, clock: &Clock) -> Result<(i64, i64), Message> {
        let start_s = self.start.resolve_after_s(after_s, clock)?;
        let end_s = match self.end {
            When::In(seconds) => start_s + i64::from(seconds),
            _ => self.end.resolve_after_s(start_s, clock)?,
        };
        if end_s <= start_s {
            Err(msg!("table-expected-later-end", "an end after the start"))
        } else {
            Ok((start_s, end_s))
        }
    }
}
