//! Dates, weekdays and times of day.

use super::expected;
use super::{digits, skip, take};
use crate::text::fold;
use jiff::civil::{Date, Weekday};
use millpool_messages::{Message, msg};

/// A date. Day and month before the year are accepted only if a single reading is possible.
pub fn date(text: &str) -> Result<Date, Message> {
    let text = fold(text);
    let mut rest = text.as_str();
    take_date(&mut rest)?.filter(|_| rest.is_empty()).ok_or_else(expected::date)
}

/// A date such as `9/2/25 8:00` with a full year first, read as `month-first`, `day-first` or `year-first`. None for a text
/// of another form. The result may be an invalid date.
pub(crate) fn year_first(text: &str, order: &str) -> Option<String> {
    let text = fold(text);
    let mut rest = text.as_str();
    let (year, month, day) = match (take_parts(&mut rest)?, order) {
        ([Part::Number(day), Part::Month(month), year @ Part::Number(_)], _)
        | ([Part::Number(month), Part::Number(day), year], "month-first")
        | ([Part::Number(day), Part::Number(month), year], "day-first")
        | ([year @ Part::Number(_), Part::Number(month), Part::Number(day)], "year-first") => {
            (year, month, day)
        }
        _ => return None,
    };
    let year = match year {
        Part::Year(year) => year,
        Part::Number(year @ 10..) => 2000 + i16::from(year),
        _ => return None,
    };
    Some(format!("{year}/{month}/{day} {rest}").trim_end().to_owned())
}

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// One of the three parts of a date.
#[derive(Clone, Copy)]
enum Part {
    Year(i16),
    Month(i8),
    /// A day or a month.
    Number(i8),
}

fn take_part(rest: &mut &str) -> Option<Part> {
    let number = digits(rest);
    match number.len() {
        4 => number.parse().ok().map(Part::Year),
        1 | 2 => number.parse().ok().map(Part::Number),
        0 => {
            let (word, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_alphabetic())?);
            *rest = after;
            let month = MONTHS.iter().position(|month| word.len() >= 3 && month.starts_with(word))?;
            Some(Part::Month(month as i8 + 1))
        }
        _ => None,
    }
}

fn take_parts(rest: &mut &str) -> Option<[Part; 3]> {
    let mut compact = *rest;
    let number = digits(&mut compact);
    if number.len() == 8 {
        *rest = compact;
        let (month, day) = (number[4..6].parse().ok()?, number[6..].parse().ok()?);
        return Some([Part::Year(number[..4].parse().ok()?), Part::Number(month), Part::Number(day)]);
    }
    let mut next = |marks: &[&str]| {
        let part = take_part(rest)?;
        *rest = rest.trim_start();
        skip(rest, marks);
        Some(part)
    };
    Some([next(&["-", "/", ".", "年"])?, next(&["-", "/", ".", ",", "月"])?, next(&["日", "号"])?])
}

/// Removes the date that `rest` starts with, and a weekday after it that agrees. An ambiguous date is an error.
pub(super) fn take_date(rest: &mut &str) -> Result<Option<Date>, Message> {
    use Part::{Month, Number, Year};
    let on = |year, month, day| Date::new(year, month, day).ok();
    let date = match take_parts(rest) {
        Some(
            [Year(year), Number(month) | Month(month), Number(day)]
            | [Number(day), Month(month), Year(year)]
            | [Month(month), Number(day), Year(year)],
        ) => on(year, month, day),
        Some([Number(a), Number(b), Year(year)]) => match (on(year, a, b), on(year, b, a)) {
            (Some(one), Some(other)) if one != other => {
                return Err(msg!(
                    "table-expected-year-first",
                    "a date with the year first; this one is ambiguous: write {one} or {other}",
                    one,
                    other
                ));
            }
            (one, other) => one.or(other),
        },
        _ => None,
    };
    let mut after = rest.trim_start();
    skip(&mut after, &["("]);
    if date.is_some() && take_weekday(&mut after) == date.map(|date| date.weekday()) {
        skip(&mut after, &[")"]);
        *rest = after;
    }
    Ok(date)
}

/// A weekday in English or Chinese: `fri`, `Friday`, `周五`, `星期五`.
pub fn weekday(text: &str) -> Result<Weekday, Message> {
    let text = fold(text);
    let mut rest = text.as_str();
    take_weekday(&mut rest)
        .filter(|_| rest.is_empty())
        .ok_or_else(|| msg!("table-expected-weekday", "a weekday, e.g. fri or 周五"))
}

/// Removes the weekday that `rest` starts with.
pub(super) fn take_weekday(rest: &mut &str) -> Option<Weekday> {
    const NAMES: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
    let mut after = *rest;
    let day = if skip(&mut after, &["周", "星期", "礼拜", "每周", "週", "禮拜", "每週"]) {
        take_chinese_day(&mut after)?
    } else {
        let end = after.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(after.len());
        let index = NAMES.iter().position(|name| end >= 3 && name.starts_with(&after[..end]))?;
        after = after[end..].trim_start();
        Weekday::from_monday_zero_offset(index as i8).ok()?
    };
    *rest = after;
    Some(day)
}

/// Removes the numeral of a Chinese weekday: the `五` of `周五`.
pub(super) fn take_chinese_day(rest: &mut &str) -> Option<Weekday> {
    let days =
        [("一", 1), ("二", 2), ("三", 3), ("四", 4), ("五", 5), ("六", 6), ("日", 7), ("天", 7), ("七", 7)];
    Weekday::from_monday_one_offset(take(rest, &days)?).ok()
}

/// A time of day in minutes after midnight, 0 to 1440.
pub(crate) fn minute_of_day(text: &str) -> Result<u32, Message> {
    let text = fold(text);
    let mut rest = text.as_str();
    let time = take_time(&mut rest).filter(|time| rest.is_empty() && time.second % 60 == 0);
    time.map(|time| time.second / 60).ok_or_else(expected::time_of_day)
}

/// A time of day.
#[derive(Clone, Copy)]
pub(super) struct TimeOfDay {
    /// Seconds after midnight, 0 to 86,400.
    pub second: u32,
    /// The half of the day, if it was written.
    pub half: Option<Half>,
}

/// A word that places a time of the 12-hour clock.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Half {
    Am,
    Morning,
    Noon,
    Pm,
    Evening,
}

/// Removes the time of day that `rest` starts with.
pub(super) fn take_time(rest: &mut &str) -> Option<TimeOfDay> {
    use Half::{Am, Evening, Morning, Noon, Pm};
    let before =
        [("凌晨", Am), ("上午", Morning), ("早上", Morning), ("中午", Noon), ("下午", Pm), ("晚上", Evening)];
    let mut text = *rest;
    let half = take(&mut text, &before);
    let number = |text: &mut &str, limit: u32| digits(text).parse::<u32>().ok().filter(|n| *n < limit);
    let hour = number(&mut text, 25)?;
    let (mut minute, mut second, mut marked) = (0, 0, true);
    if skip(&mut text, &[":"]) {
        minute = number(&mut text, 60)?;
        if skip(&mut text, &[":"]) {
            second = number(&mut text, 60)?;
        }
    } else if let Some(after) = text.strip_prefix(['点', '时']) {
        text = after;
        if skip(&mut text, &["半"]) {
            minute = 30;
        } else if text.starts_with(|c: char| c.is_ascii_digit()) {
            minute = number(&mut text, 60)?;
            skip(&mut text, &["分"]);
        }
    } else {
        marked = false;
    }
    text = text.trim_start();
    let half = half.or_else(|| take(&mut text, &[("am", Am), ("pm", Pm)]));
    let hour = match (half, hour) {
        (None, _) if !marked => return None,
        (Some(Am | Morning), 13..) => return None,
        (Some(Am), 12) => 0,
        (Some(Evening), 12) => 24,
        (Some(Pm), 1..12) | (Some(Evening), 5..12) | (Some(Noon), 1..3) => hour + 12,
        _ => hour,
    };
    let second = hour * 3600 + minute * 60 + second;
    *rest = text;
    (second <= 86_400).then_some(TimeOfDay { second, half })
}
