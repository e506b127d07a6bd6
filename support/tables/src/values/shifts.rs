//! Weekly shifts.

use super::dates::{Half, take_chinese_day, take_time, take_weekday};
use super::expected;
use super::{skip, take};
use crate::text::fold;
use millpool_messages::{Message, msg};
use millpool_proto::v1::Shift;
use std::collections::BTreeSet;

const SEPARATORS: [&str; 9] = [",", "、", ";", "/", "&", "+", "|", "and", "和"];
const TO: [&str; 6] = ["-", "--", "~", "至", "到", "to"];
const ALWAYS: [&str; 6] = ["24/7", "24x7", "7x24", "7*24", "7×24", "全天"];

/// Words that put a time on the following day.
pub(crate) const NEXT_DAY: [&str; 4] = ["次日", "翌日", "第二天", "next day"];

/// Weekdays moved on by some days, in order.
pub(crate) fn days_later(weekdays: &[u32], days: u32) -> Vec<u32> {
    weekdays.iter().map(|day| (day - 1 + days) % 7 + 1).collect::<BTreeSet<_>>().into_iter().collect()
}

/// One weekly shift.
pub fn shift(text: &str) -> Result<Shift, Message> {
    let [shift] = <[Shift; 1]>::try_from(shifts(text)?).map_err(|_| {
        msg!("table-expected-one-shift", "one shift at a time: {shift}", shift = expected::shift())
    })?;
    Ok(shift)
}

/// Weekly shifts: days followed by one or more ranges of hours, any number of times.
///
/// Examples: `mon-fri 08:00-12:00, 13:00-17:00; sat 08:00-12:00` and `周一至周五 8:00-12:00，13:00-17:00`.
pub fn shifts(text: &str) -> Result<Vec<Shift>, Message> {
    let text = fold(text);
    let text = if ALWAYS.contains(&text.trim_end_matches("小时")) { "daily 0:00-24:00" } else { &text };
    read_shifts(text).ok_or_else(expected::shift)
}

fn read_shifts(mut rest: &str) -> Option<Vec<Shift>> {
    let mut shifts = Vec::new();
    loop {
        let weekdays = take_days(&mut rest)?;
        skip(&mut rest, &[":"]);
        let before = shifts.len();
        while let Some((start_minute, end_minute)) = take_hours(&mut rest) {
            shifts.push(Shift {
                weekdays: days_later(&weekdays, start_minute / 1440),
                start_minute: start_minute % 1440,
                end_minute,
            });
            skip(&mut rest, &SEPARATORS);
        }
        if shifts.len() == before {
            return None;
        }
        if rest.is_empty() {
            return Some(shifts);
        }
    }
}

fn take_days(rest: &mut &str) -> Option<Vec<u32>> {
    const SETS: [(&str, (u32, u32)); 10] = [
        ("daily", (1, 7)),
        ("every day", (1, 7)),
        ("每天", (1, 7)),
        ("每日", (1, 7)),
        ("weekdays", (1, 5)),
        ("workdays", (1, 5)),
        ("工作日", (1, 5)),
        ("weekend", (6, 7)),
        ("weekends", (6, 7)),
        ("周末", (6, 7)),
    ];
    // After the first day, Chinese leaves out the 周: 周一至五, 周一三五.
    let day = |rest: &mut &str, first: bool| {
        let day = take_weekday(rest).or_else(|| if first { None } else { take_chinese_day(rest) })?;
        Some(u32::from(day.to_monday_one_offset().unsigned_abs()))
    };
    let mut days = BTreeSet::new();
    loop {
        let (first, last) = if let Some(set) = take(rest, &SETS) {
            set
        } else if let Some(first) = day(rest, days.is_empty()) {
            (first, if skip(rest, &TO) { day(rest, false)? } else { first })
        } else {
            return (!days.is_empty()).then(|| days.into_iter().collect());
        };
        days.extend((0..=(last + 7 - first) % 7).map(|ahead| (first - 1 + ahead) % 7 + 1));
        skip(rest, &SEPARATORS);
    }
}

fn take_hours(rest: &mut &str) -> Option<(u32, u32)> {
    if skip(rest, &["全天", "24小时", "all day", "24h"]) {
        return Some((0, 1440));
    }
    let mut text = *rest;
    if skip(&mut text, &["白班", "早班", "中班", "晚班", "夜班"]) {
        skip(&mut text, &[":"]);
    }
    let starts_next_day = skip(&mut text, &NEXT_DAY);
    let start = take_time(&mut text)?;
    if !skip(&mut text, &TO) {
        return None;
    }
    let next_day = skip(&mut text, &NEXT_DAY) && !starts_next_day;
    let mut end = take_time(&mut text)?;
    // In 下午1:00-5:00 the first word applies to both times.
    let afternoon = matches!(start.half, Some(Half::Noon | Half::Pm | Half::Evening));
    if afternoon
        && !next_day
        && end.half.is_none()
        && end.second <= 43_200
        && end.second + 43_200 > start.second
    {
        end.second += 43_200;
    }
    let whole_minutes = start.second % 60 == 0 && end.second % 60 == 0;
    if !whole_minutes || start.second == 86_400 || (next_day && end.second > start.second) {
        return None;
    }
    *rest = text;
    Some((start.second / 60 + if starts_next_day { 1440 } else { 0 }, end.second / 60))
}

/// Writes shifts so that [`shifts`] reads them back.
pub fn shifts_text(shifts: &[Shift]) -> String {
    let name = |day: u32| ["sun", "mon", "tue", "wed", "thu", "fri", "sat"][day as usize % 7];
    let time = |minute: u32| format!("{:02}:{:02}", minute / 60, minute % 60);
    let days = |run: &[u32]| match run {
        [first, .., last] => format!("{}-{}", name(*first), name(*last)),
        _ => run.iter().map(|day| name(*day)).collect(),
    };
    let groups = shifts.chunk_by(|a, b| a.weekdays == b.weekdays).map(|group| {
        let runs = group[0].weekdays.chunk_by(|a, b| b.checked_sub(*a) == Some(1));
        let hours =
            group.iter().map(|shift| format!("{}-{}", time(shift.start_minute), time(shift.end_minute)));
        format!("{} {}", runs.map(days).collect::<Vec<_>>().join(","), hours.collect::<Vec<_>>().join(", "))
    });
    groups.collect::<Vec<_>>().join("; ")
}
