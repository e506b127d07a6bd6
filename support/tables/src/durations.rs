//! Reading a cell as a length of time.

use crate::cell::Record;
use crate::columns::Field;
use crate::decimals::in_number;
use crate::problem::{Problem, Source};
use crate::sheet::CellKind;
use crate::text::{excerpt, narrow};
use crate::units::{Dimension, Per, Unit};
use crate::values::{self, Rounding};
use crate::words::{WORKING_DAYS, is_one_of, mentions};
use millpool_messages::msg;

/// The units of an hourly output within a cell.
const HOURLY: [&str; 2] = ["件/小时", "pcs/h"];

impl Record<'_> {
    /// The unit of a time: the header's, or else that of the nearest unit column, preferably to its right.
    fn time_unit(&self, field: Field) -> Unit {
        let header = &self.source.header;
        let Some(column) = header.column(field) else { return Unit::default() };
        let units =
            header.columns.iter().filter(|other| other.field == Field::Unit && column.unit.symbol.is_empty());
        let nearest =
            units.min_by_key(|other| (other.index < column.index, other.index.abs_diff(column.index)));
        match nearest
            .and_then(|other| other.value(self.row))
            .map(|cell| Unit::read(&cell.text, Dimension::Time))
        {
            Some(unit) if unit.unclear => column.unit,
            Some(unit) if field == Field::Run && unit.per != Per::Unstated => unit,
            Some(unit) if !unit.inverse => {
                Unit { symbol: unit.symbol, working_days: unit.working_days, ..column.unit }
            }
            _ => column.unit,
        }
    }

    /// Whether a time above 0 is in working days. A unit in the cell overrides that of its column.
    pub fn is_in_working_days(&self, field: Field) -> bool {
        let Some(cell) = self.cell(field) else { return false };
        let text = narrow(&cell.text);
        let (number, unit) = split_number(&text);

        let is_stated =
            if unit.is_empty() { self.time_unit(field).working_days } else { is_one_of(unit, WORKING_DAYS) };
        is_stated && number.contains(|c| matches!(c, '1'..='9'))
    }

    /// What a time is for. A cell such as `40min/批` overrides its column.
    pub fn time_basis(&self, field: Field) -> Per {
        let own = self
            .cell(field)
            .and_then(|cell| cell.text.split_once(['/', '／']))
            .and_then(|(_, per)| basis(per));
        own.unwrap_or_else(|| self.time_unit(field).per)
    }

    /// The problem of a row whose output per hour or shift is 0. That is a missing time, and not a time of 0.
    pub fn zero_rate(&self) -> Option<Problem> {
        let is_zero_rate = |field: &Field| {
            let Some(cell) = self.cell(*field) else { return false };
            let hourly = HOURLY.iter().find_map(|rate| cell.text.strip_suffix(rate));
            let is_rate = match self.source.header.column(*field) {
                Some(column) if *field == Field::PiecesPerRun => {
                    mentions(&column.title, "班产 日产 pershift")
                }
                _ => hourly.is_some() || self.time_unit(*field).inverse,
            };
            is_rate && hourly.unwrap_or(&cell.text).trim().parse() == Ok(0.0)
        };

        let field = [Field::Run, Field::PiecesPerRun].into_iter().find(is_zero_rate)?;
        let message =
            msg!("table-zero-rate", "an output of 0 gives the step no time; fill in the real output");
        Some(self.source.at(&[field], message))
    }

    /// `1:30` as a duration with units.
    fn clock_time(&self, field: Field, first: &str, second: &str, symbol: &str) -> String {
        const HOURS: &str = "hours-minutes";
        const MINUTES: &str = "minutes-seconds";
        let in_hours = symbol == "h" || {
            let title =
                self.source.header.column(field).map(|column| excerpt(&column.title)).unwrap_or_default();
            let answers = if matches!(field, Field::Run | Field::Handling) {
                &[MINUTES, HOURS]
            } else {
                &[HOURS, MINUTES]
            };
            let question = msg!(
                "table-ask-clock",
                "'{time}' could be hours or minutes; write h:mm:ss or a number with a unit",
                time = excerpt(&format!("{first}:{second}"))
            );
            self.ask(&format!("clock-times: {title}"), &[field], answers, question) == HOURS
        };
        if in_hours { format!("{first}h{second}m") } else { format!("{first}m{second}s") }
    }

    /// A duration of at most `days_max`, to the nearest millisecond. See [`Self::time_basis`] for what it covers.
    pub fn duration_ms(&self, field: Field, days_max: u64) -> Option<u64> {
        let is_clock = self.cell(field)?.kind == CellKind::HoursMinutes;
        let unit = self.time_unit(field);
        let mut lacks_unit = false;
        let is_working_days = self.is_in_working_days(field);
        let ms = self.numeric(field, |text, _| {
            if is_working_days && !field.takes_working_days(self.findings.kind) {
                return Err(values::expected::duration());
            }

            let hourly =
                HOURLY.iter().find_map(|rate| text.strip_suffix(rate)).filter(|_| field == Field::Run);
            let (text, unit) =
                hourly.map_or((text, unit), |rate| (rate.trim(), Unit::read("pieces/h", Dimension::Time)));
            let text = text
                .split_once('/')
                .filter(|(_, per)| basis(per).is_some())
                .map_or(text, |(time, _)| time.trim());
            let is_number = text.chars().all(in_number);
            let text = match text.split(':').collect::<Vec<_>>()[..] {
                // Excel stores a typed 1:30 as an hour and a half, whatever the header says.
                [h, m, "00"] if is_clock && ["min", "s"].contains(&unit.symbol) => {
                    self.clock_time(field, h, m, unit.symbol)
                }
                [h, m, s] => format!("{h}h{m}m{s}s"),
                [first, second] => self.clock_time(field, first, second, unit.symbol),
                _ if is_one_of(split_number(text).1, WORKING_DAYS) => format!("{}d", split_number(text).0),
                _ if is_number && unit.symbol.is_empty() => {
                    lacks_unit = text.contains(|c| ('1'..='9').contains(&c));
                    return Ok(0);
                }
                _ if is_number && unit.inverse => match values::scaled(text, 1000, Rounding::Nearest) {
                    Some(thousandths @ 1..) => format!("{:.12}{}", 1000.0 / thousandths as f64, unit.symbol),
                    _ => text.to_owned(),
                },
                _ if text.ends_with(in_number) => format!("{text}{}", unit.symbol),
                _ => text.to_owned(),
            };
            let ms = values::duration_ms_rounded(&text, Rounding::Nearest)?;
            if ms > days_max * 86_400_000 {
                Err(msg!("table-expected-days", "at most {days_max} d", days_max))
            } else {
                Ok(ms)
            }
        });
        if lacks_unit && (self.has_column(Field::Unit) || !self.has_column(field)) {
            self.problem(
                field,
                msg!(
                    "table-time-unit-missing",
                    "the time for '{field}' has no unit; write it like 5 min",
                    field = field.name()
                ),
            );
        } else if lacks_unit {
            let header = Source { row: self.source.header.row, ..self.source.clone() };
            self.findings.problem(header.at(
                &[field],
                msg!("table-no-unit", "the times have no unit; add (s), (min), (h) or (d) to the header"),
            ));
        }
        ms.filter(|_| !lacks_unit)
    }

    /// A duration of at most `days_max`, rounded up to seconds.
    pub fn duration_s(&self, field: Field, days_max: u64) -> Option<u32> {
        self.duration_ms(field, days_max).map(|ms| ms.div_ceil(1000) as u32)
    }
}

/// The number that a text begins with, and the rest.
fn split_number(text: &str) -> (&str, &str) {
    let rest = text.trim_start_matches(in_number);
    (&text[..text.len() - rest.len()], rest.trim())
}

/// The meaning of what follows the slash in `5min/件`.
fn basis(text: &str) -> Option<Per> {
    let unit = Unit::read(&format!("min/{text}"), Dimension::Time);
    let is_fraction = text.trim().chars().all(in_number);
    (!unit.unclear && !unit.unsupported && !is_fraction && unit.per != Per::Unstated).then_some(unit.per)
}
