//! Money, times and lists in English sentences.

use std::fmt::{Display, Formatter, Result};

use crate::model::{Fen, Tick};

/// Joins items with commas, and the last two with the word `last`.
pub(crate) fn listed(items: &[&str], last: &str) -> String {
    match items {
        [] => String::new(),
        [one] => (*one).into(),
        [most @ .., end] => format!("{} {last} {end}", most.join(", ")),
    }
}

/// An amount in fen, displayed in CNY.
pub(crate) struct Money(pub(crate) Fen);

impl Money {
    /// The yuan without the currency.
    pub(crate) fn number(&self) -> String {
        let sign = if self.0 < 0 { "-" } else { "" };
        format!("{sign}{}.{:02}", self.0.abs() / 100, self.0.abs() % 100)
    }
}

impl Display for Money {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{} CNY", self.number())
    }
}

/// Turns ticks into times of day.
#[derive(Clone, Copy)]
pub(crate) struct Clock {
    pub(crate) tick_seconds: i64,
}

pub(crate) const DAY: i64 = 86_400;

impl Clock {
    /// A point in time, the first day being day 1.
    pub(crate) fn at(self, tick: Tick) -> String {
        let s = tick * self.tick_seconds;
        let (day, s) = (s.div_euclid(DAY) + 1, s.rem_euclid(DAY));
        let (h, min) = (s / 3600, s % 3600 / 60);
        match s % 60 {
            0 => format!("day {day}, {h:02}:{min:02}"),
            s => format!("day {day}, {h:02}:{min:02}:{s:02}"),
        }
    }

    /// A length of time.
    pub(crate) fn span(self, ticks: Tick) -> String {
        let s = ticks * self.tick_seconds;
        let units = [(s / DAY, "d"), (s % DAY / 3600, "h"), (s % 3600 / 60, "min"), (s % 60, "s")];
        let parts: Vec<String> =
            units.iter().filter(|unit| unit.0 > 0).map(|(n, unit)| format!("{n} {unit}")).collect();
        if parts.is_empty() { "0 s".into() } else { parts.join(" ") }
    }
}
