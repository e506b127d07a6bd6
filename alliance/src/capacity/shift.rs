//! Weekly shifts in a plant's local time.

use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::Window;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan, civil};
use millpool_messages::msg;
use std::collections::BTreeSet;

/// Most shifts that begin in one week of a calendar or a standing offer. It bounds the offer's windows.
pub const WEEKLY_SHIFTS_MAX: usize = 70;

/// One shift that comes again every week, in the plant's local time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Shift {
    /// Days on which it begins, 1 Monday to 7 Sunday.
    pub weekdays: BTreeSet<u32>,
    /// Minutes after local midnight at which it begins.
    pub start_minute: i64,
    /// Minutes after local midnight at which it ends; at or before the start means on the next day.
    pub end_minute: i64,
}

pub(super) fn check_shifts(field: &str, shifts: &[Shift]) -> Result<(), Refusal> {
    for shift in shifts {
        within(format_args!("{field}.start_minute"), shift.start_minute, 0, 1439)?;
        within(format_args!("{field}.end_minute"), shift.end_minute, 0, 1440)?;
        within(format_args!("{field}.weekdays (count)"), shift.weekdays.len() as i64, 1, 7)?;
        shift
            .weekdays
            .iter()
            .try_for_each(|d| within(format_args!("{field}.weekdays"), (*d).into(), 1, 7))?;
    }
    Ok(())
}

/// Refuses invalid shifts of a calendar or a standing offer, or too many.
pub(crate) fn check_standing_shifts(field: &str, shifts: &[Shift]) -> Result<(), Refusal> {
    let weekly: usize = shifts.iter().map(|shift| shift.weekdays.len()).sum();
    within(format_args!("{field} (per week)"), weekly as i64, 0, WEEKLY_SHIFTS_MAX as i64)?;
    check_shifts(field, shifts)
}

pub(super) fn shift_windows(
    shift: &Shift,
    zone: &TimeZone,
    from: i64,
    until: i64,
) -> Result<Vec<Window>, Refusal> {
    let local = |second: i64| {
        Timestamp::from_second(second).map(|t| zone.to_datetime(t).date()).map_err(|_| {
            Refusal::of_field(
                Reason::InvalidField,
                "offer.from_s",
                second,
                msg!("accepted-time", "seconds since 1970, before the year 9999"),
            )
        })
    };
    // A night shift may have begun on the local day before.
    let first = local(from)?.saturating_sub(1.day());
    let last = local(until)?;
    let days = std::iter::successors(Some(first), |day| day.tomorrow().ok());
    let mut found = Vec::new();
    for day in days.take_while(|day| *day <= last) {
        if shift.weekdays.contains(&(day.weekday().to_monday_one_offset() as u32)) {
            let start = instant(zone, day, shift.start_minute);
            let overnight = if shift.end_minute <= shift.start_minute { 1440 } else { 0 };
            let end = instant(zone, day, shift.end_minute + overnight);
            if let (Some(start), Some(end)) = (start, end) {
                found.push(Window::new(start.max(from), end.min(until)));
            }
        }
    }
    found.retain(|w| w.start < w.end);
    Ok(found)
}

/// The second at which the local wall clock of `day` shows `minute` minutes after midnight.
fn instant(zone: &TimeZone, day: civil::Date, minute: i64) -> Option<i64> {
    let day = day.saturating_add((minute / 1440).days());
    let minute = minute % 1440;
    let time = civil::Time::new((minute / 60) as i8, (minute % 60) as i8, 0, 0).ok()?;
    zone.to_ambiguous_timestamp(day.to_datetime(time)).compatible().ok().map(|t| t.as_second())
}
