//! Counts, durations, masses, tolerances and money.

use super::expected;
use super::{skip, take};
use crate::text::fold;
use millpool_messages::{Message, msg};

/// What to do with a value that is not a whole number of the unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rounding {
    /// Refuse it.
    Exact,
    /// Round up.
    Up,
    /// Round down.
    Down,
    /// Round to the nearest, halves up.
    Nearest,
}

/// A decimal number times `unit`. The number may have commas between thousands.
pub fn scaled(number: &str, unit: u64, rounding: Rounding) -> Option<u64> {
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    let digits = |text: &str| text.bytes().all(|b| b.is_ascii_digit());
    let mut groups = whole.split(',');
    let first = groups.next()?;
    let grouped = (1..=3).contains(&first.len()) && !first.starts_with('0');
    if number.is_empty()
        || number.ends_with('.')
        || !digits(first)
        || !digits(part)
        || !groups.all(|group| grouped && group.len() == 3 && digits(group))
    {
        return None;
    }
    let mut all = whole.bytes().chain(part.bytes()).filter(u8::is_ascii_digit);
    let value =
        all.try_fold(0_u128, |sum, digit| sum.checked_mul(10)?.checked_add(u128::from(digit - b'0')))?;
    let value = value.checked_mul(u128::from(unit))?;
    let divisor = 10_u128.checked_pow(u32::try_from(part.len()).ok()?)?;
    let whole = match rounding {
        Rounding::Exact if value % divisor != 0 => return None,
        Rounding::Exact | Rounding::Down => value / divisor,
        Rounding::Up => value.div_ceil(divisor),
        Rounding::Nearest => value.checked_add(divisor / 2)? / divisor,
    };
    u64::try_from(whole).ok()
}

/// Removes the number that `rest` starts with, and the spaces after it.
pub(super) fn number<'a>(rest: &mut &'a str) -> &'a str {
    let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.' && c != ',').unwrap_or(rest.len());
    let (number, after) = rest.split_at(end);
    *rest = after.trim_start();
    number
}

/// A number followed by one of `units`.
fn measure(mut text: &str, units: &[(&str, u64)], rounding: Rounding) -> Option<u64> {
    let number = number(&mut text);
    scaled(number, units.iter().find(|(name, _)| *name == text)?.1, rounding)
}

/// A whole number, such as a quantity or a number of axes.
pub fn count(text: &str) -> Result<u32, Message> {
    const WORDS: [&str; 14] =
        ["", "pc", "pcs", "piece", "pieces", "ea", "件", "个", "只", "套", "根", "台", "轴", "axes"];
    let text = fold(text);
    let mut rest = text.as_str();
    let number = number(&mut rest);
    let unit = if skip(&mut rest, &["万"]) { 10_000 } else { 1 };
    if number.split_once('.').is_some_and(|(_, part)| part.len() == 3) && unit == 1 {
        return Err(msg!(
            "table-expected-no-dot",
            "a whole number without a dot: {number} is ambiguous",
            number
        ));
    }
    scaled(number, unit, Rounding::Exact)
        .filter(|_| WORDS.contains(&rest))
        .and_then(|n| u32::try_from(n).ok())
        .ok_or_else(expected::count)
}

const TIME_UNITS: [(&[&str], u64); 6] = [
    (&["ms", "毫秒"], 1),
    (&["s", "sec", "secs", "second", "seconds", "秒", "秒钟"], 1000),
    (&["m", "min", "mins", "minute", "minutes", "分", "分钟"], 60_000),
    (&["h", "hr", "hrs", "hour", "hours", "时", "小时", "个小时"], 3_600_000),
    (&["d", "day", "days", "天", "日"], 86_400_000),
    (&["w", "week", "weeks", "周", "星期"], 604_800_000),
];

/// A duration in milliseconds, rounded as asked.
pub(crate) fn duration_ms_rounded(text: &str, rounding: Rounding) -> Result<u64, Message> {
    read_duration_ms(&fold(text), rounding).ok_or_else(expected::duration)
}

fn read_duration_ms(mut rest: &str, rounding: Rounding) -> Option<u64> {
    if rest == "0" {
        return Some(0);
    }
    let mut total: u64 = 0;
    loop {
        let number = number(&mut rest);
        let end = rest.find(|c: char| c.is_ascii_digit() || c.is_whitespace()).unwrap_or(rest.len());
        let (_, unit) = TIME_UNITS.iter().find(|(names, _)| names.contains(&&rest[..end]))?;
        total = total.checked_add(scaled(number, *unit, rounding)?)?;
        rest = rest[end..].trim_start();
        if rest.is_empty() {
            return Some(total);
        }
    }
}

/// A duration in whole milliseconds, such as a cycle time: `7.5s`, `0.125 min`.
pub fn duration_ms(text: &str) -> Result<u32, Message> {
    u32::try_from(duration_ms_rounded(text, Rounding::Exact)?)
        .map_err(|_| msg!("table-expected-49-days", "at most 49d"))
}

/// A duration in whole seconds.
pub fn duration_s(text: &str) -> Result<u32, Message> {
    let ms = duration_ms_rounded(text, Rounding::Exact)?;
    if ms % 1000 != 0 {
        return Err(msg!(
            "table-expected-whole-seconds",
            "whole seconds: {duration}",
            duration = expected::duration()
        ));
    }
    u32::try_from(ms / 1000).map_err(|_| msg!("table-expected-49710-days", "at most 49710d"))
}

/// A duration above zero, for fields in which 0 means none.
pub fn some_duration_s(text: &str) -> Result<u32, Message> {
    duration_s(text)
        .and_then(|s| if s > 0 { Ok(s) } else { Err(msg!("table-expected-positive", "a value above 0")) })
}

/// A mass in grams, rounded as asked.
pub(crate) fn mass_g_rounded(text: &str, rounding: Rounding) -> Result<u64, Message> {
    const UNITS: [(&str, u64); 8] = [
        ("g", 1),
        ("克", 1),
        ("kg", 1000),
        ("kgs", 1000),
        ("千克", 1000),
        ("公斤", 1000),
        ("t", 1_000_000),
        ("吨", 1_000_000),
    ];
    measure(&fold(text), &UNITS, rounding).ok_or_else(expected::mass)
}

/// A mass in whole grams.
pub fn mass_g(text: &str) -> Result<u64, Message> {
    mass_g_rounded(text, Rounding::Exact)
}

/// A tolerance in µm, rounded as asked. A leading `±` is ignored.
pub(crate) fn tolerance_um_rounded(text: &str, rounding: Rounding) -> Result<u32, Message> {
    const UNITS: [(&str, u64); 8] =
        [("", 1), ("um", 1), ("μm", 1), ("μ", 1), ("微米", 1), ("丝", 10), ("mm", 1000), ("毫米", 1000)];
    let text = fold(text);
    let mut rest = text.as_str();
    skip(&mut rest, &["±", "+/-", "+-", "≤"]);
    measure(rest, &UNITS, rounding).and_then(|n| u32::try_from(n).ok()).ok_or_else(expected::tolerance)
}

/// A tolerance in whole µm.
pub fn tolerance_um(text: &str) -> Result<u32, Message> {
    tolerance_um_rounded(text, Rounding::Exact)
}

/// Money in fen.
pub fn money_fen(text: &str) -> Result<i64, Message> {
    const CURRENCY: [&str; 6] = ["¥", "cn¥", "cny", "rmb", "yuan", "元"];
    let text = fold(text);
    let mut rest = text.as_str();
    skip(&mut rest, &CURRENCY);
    let number = number(&mut rest);
    let unit = take(&mut rest, &[("万", 1_000_000)]).unwrap_or(100);
    skip(&mut rest, &CURRENCY);
    // In "1.200" the dot may separate thousands.
    let third_decimal = unit == 100 && number.split_once('.').is_some_and(|(_, part)| part.len() > 2);
    scaled(number, unit, Rounding::Exact)
        .filter(|_| rest.is_empty() && !third_decimal)
        .and_then(|fen| i64::try_from(fen).ok())
        .ok_or_else(expected::money)
}

/// An amount above zero, for fields in which 0 means no limit.
pub fn some_money_fen(text: &str) -> Result<i64, Message> {
    money_fen(text).and_then(|fen| {
        if fen > 0 { Ok(fen) } else { Err(msg!("table-expected-positive", "a value above 0")) }
    })
}
