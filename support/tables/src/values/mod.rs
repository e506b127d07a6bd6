//! Parsers for the values that people type into flags, order files and spreadsheet cells.
//!
//! Each parser returns the value, or a description of what it accepts; the caller adds the flag, field or cell. All accept
//! full-width characters and Chinese units. Only sizes and the `_rounded` parsers round: elsewhere a value that is not a whole
//! number of the API's unit is refused.

mod billing;
mod dates;
pub(crate) mod expected;
mod names;
mod numbers;
mod shifts;
mod sizes;
#[cfg(test)]
mod tests;
mod when;

pub use billing::{month, percent_bp};
pub use dates::{date, weekday};
pub(crate) use dates::{minute_of_day, year_first};
pub use names::{class, list, pause_rule, role};
pub use numbers::{
    Rounding, count, duration_ms, duration_s, mass_g, money_fen, scaled, some_duration_s, some_money_fen,
    tolerance_um,
};
pub(crate) use numbers::{duration_ms_rounded, mass_g_rounded, tolerance_um_rounded};
pub(crate) use shifts::{NEXT_DAY, days_later};
pub use shifts::{shift, shifts, shifts_text};
pub use sizes::{diameter_mm, round_stock, size, workpiece};
pub use when::{Clock, Stretch, When};

use std::fmt::Display;

/// Adapts a parser for clap, which names the flag and the value before this message.
pub fn flag<T, E: Display>(
    read: impl Fn(&str) -> Result<T, E> + Clone + Send + Sync + 'static,
) -> impl Fn(&str) -> Result<T, String> + Clone + Send + Sync + 'static {
    move |text| read(text).map_err(|accepted| format!("expected {accepted}"))
}

/// Removes the longest of `words` that `rest` starts with, and the spaces after it. Returns the word's value.
fn take<T: Copy>(rest: &mut &str, words: &[(&str, T)]) -> Option<T> {
    let (word, value) =
        words.iter().filter(|(word, _)| rest.starts_with(word)).max_by_key(|(word, _)| word.len())?;
    *rest = rest[word.len()..].trim_start();
    Some(*value)
}

/// Like [`take`], for words without a value.
fn skip(rest: &mut &str, words: &[&str]) -> bool {
    let word = words.iter().filter(|word| rest.starts_with(**word)).max_by_key(|word| word.len());
    word.inspect(|word| *rest = rest[word.len()..].trim_start()).is_some()
}

/// Removes the digits that `rest` starts with.
fn digits<'a>(rest: &mut &'a str) -> &'a str {
    let (digits, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
    *rest = after;
    digits
}
