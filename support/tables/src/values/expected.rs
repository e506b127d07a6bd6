//! What each kind of value may look like.

use millpool_messages::{Message, msg};

pub(super) fn built_in_class() -> Message {
    msg!("table-expected-built-in-class", "lathe, mill, five-axis, grinder or cmm")
}

pub(super) fn count() -> Message {
    msg!("table-expected-count", "a whole number, e.g. 20 or 2,400")
}

pub(crate) fn date() -> Message {
    msg!("table-expected-date", "a date with its year, e.g. 2027-01-15, 2027/1/15 or 2027年1月15日")
}

pub(crate) fn duration() -> Message {
    msg!("table-expected-duration", "a number with s, m, h, d or w, e.g. 90s, 20m, 1h30m, 5d")
}

pub(super) fn mass() -> Message {
    msg!("table-expected-mass", "a number with g, kg or t that comes to whole grams, e.g. 800g, 3kg, 1.2t")
}

pub(super) fn money() -> Message {
    msg!("table-expected-money", "CNY with at most two decimals, e.g. 5000, 1,234.56 or 400CNY")
}

pub(super) fn pause_rule() -> Message {
    msg!("table-expected-pause-rule", "never, between-pieces or anywhere")
}

pub(super) fn shift() -> Message {
    msg!("table-expected-shift", "days and hours, e.g. 'mon-fri 18:00-06:00', 'sat,sun 00:00-24:00'")
}

pub(super) fn size() -> Message {
    msg!("table-expected-size", "three edges in mm, e.g. 200x120x60.5, or round stock, e.g. Φ50x200")
}

pub(super) fn stretch() -> Message {
    msg!(
        "table-expected-stretch",
        "START..END, each a time, END with its time of day or as +DURATION after the start, e.g. \
         'sat 00:00..mon 00:00' or 'tomorrow 08:00..+10h'"
    )
}

pub(super) fn time() -> Message {
    msg!(
        "table-expected-time",
        "+5d, 'fri 17:00', 'tomorrow 08:00', 2026-11-28, '2026-11-28 17:00' or \
         2026-11-28T17:00:00+08:00"
    )
}

pub(super) fn time_of_day() -> Message {
    msg!("table-expected-time-of-day", "a time of day, e.g. 8:00, 17:30 or 下午5点半")
}

pub(super) fn tolerance() -> Message {
    msg!("table-expected-tolerance", "whole µm, e.g. 20, 20um or 0.02mm")
}
