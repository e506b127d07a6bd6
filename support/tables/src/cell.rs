//! Reading the cells of one row as typed values. A cell that cannot be read adds a problem and gives None.

use crate::columns::Field;
use crate::header::Header;
use crate::problem::Source;
use crate::table::{Findings, missing_column};
use crate::text::{excerpt, fold, narrow};
use crate::units::Dimension;
use crate::values::{self, Rounding};
use crate::workbook::{Cell, CellKind, Row};
use millpool_proto::v1::Size;
use std::ops::RangeInclusive;
use unicode_normalization::UnicodeNormalization as _;

/// What a sheet's unambiguous numbers show about its decimal separator.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Decimals {
    comma: bool,
    point: bool,
    /// The file is separated by semicolons, as is usual where the comma is the decimal separator.
    semicolons: bool,
}

fn in_number(c: char) -> bool {
    c.is_ascii_digit() || c == '.' || c == ','
}

/// The decimal separator of a number: None if it has none, an error if its one separator may also separate thousands.
fn decimal_separator(number: &str) -> Result<Option<char>, char> {
    let Some(at) = number.rfind(['.', ',']) else { return Ok(None) };
    let (before, separator, after) = (&number[..at], char::from(number.as_bytes()[at]), &number[at + 1..]);
    if before.contains(separator) {
        Ok(None)
    } else if after.len() == 3 && (1..=3).contains(&before.len()) && !before.starts_with('0') {
        Err(separator)
    } else {
        Ok(Some(separator))
    }
}

impl Decimals {
    pub fn of(separator: Option<char>, header: &Header, rows: &[Row]) -> Self {
        let mut decimals = Self { semicolons: separator == Some(';'), ..Self::default() };
        for column in header.columns.iter().filter(|column| column.field.dimension().is_some()) {
            for cell in rows.iter().filter_map(|row| row.cell(column.index)) {
                for number in cell.text.split(|c| !in_number(c)) {
                    decimals.comma |= decimal_separator(number) == Ok(Some(','));
                    decimals.point |= decimal_separator(number) == Ok(Some('.'));
                }
            }
        }
        decimals
    }

    /// A number with a decimal point and without thousands separators. `whole` says that the column holds counts.
    fn plain(self, number: &str, whole: bool) -> Result<String, String> {
        let decimal = match (decimal_separator(number), self.comma, self.point) {
            (Ok(decimal), ..) => decimal,
            (Err(','), true, false) if !whole => Some(','),
            (Err(','), false, point) if point || whole || !self.semicolons => None,
            (Err('.'), true, false) if whole => None,
            (Err('.'), false, _) if !whole => Some('.'),
            (Err(_), ..) => {
                let (thousands, fraction) = (number.replace(['.', ','], ""), number.replace(',', "."));
                return Err(format!("an unambiguous number: write {thousands} or {fraction}0"));
            }
        };
        let (integer, fraction) =
            decimal.and_then(|decimal| number.rsplit_once(decimal)).unwrap_or((number, ""));
        // The value parsers check the grouping.
        let integer = integer.replace('.', ",");
        Ok(if decimal.is_some() { format!("{integer}.{fraction}") } else { integer })
    }
}

/// A data row.
pub(crate) struct Record<'a> {
    pub source: Source,
    pub row: &'a Row,
    pub decimals: Decimals,
    pub findings: &'a Findings,
}

impl<'a> Record<'a> {
    pub fn has_column(&self, field: Field) -> bool {
        self.source.header.column(field).is_some()
    }

    /// The cell of a field, even if it holds only a placeholder.
    pub fn raw(&self, field: Field) -> Option<&'a Cell> {
        self.row.cell(self.source.header.column(field)?.index)
    }

    /// The cell of a field, unless it is blank or a placeholder such as `-`.
    pub fn cell(&self, field: Field) -> Option<&'a Cell> {
        const BLANKS: [&str; 9] = ["-", "--", "—", "——", "－", "/", "无", "n/a", "none"];
        self.raw(field).filter(|cell| !BLANKS.iter().any(|blank| cell.text.eq_ignore_ascii_case(blank)))
    }

    pub fn has(&self, field: Field) -> bool {
        self.cell(field).is_some()
    }

    pub fn problem(&self, field: Field, message: impl Into<String>) {
        self.findings.problem(self.source.at(&[field], message.into()));
    }

    pub fn note(&self, text: impl Into<String>) {
        self.findings.note(self.source.row, text);
    }

    /// Reports that none of these fields has a value. `names` says what to call the column if the table has none.
    pub fn require(&self, fields: &[Field], names: &str) {
        if !fields.iter().any(|field| self.has_column(*field)) {
            self.findings.problem(missing_column(&self.source.header, names));
        } else if !fields.iter().any(|field| self.has(*field)) {
            self.findings.problem(self.source.at(fields, "the cell is empty; fill it in".to_owned()));
        }
    }

    /// Reads a cell with a parser whose error says what is accepted.
    pub fn parse<T>(&self, field: Field, parser: impl FnOnce(&str) -> Result<T, String>) -> Option<T> {
        const ERRORS: [&str; 8] =
            ["#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!", "#SPILL!"];
        let cell = self.cell(field)?;
        let message = if cell.kind == CellKind::Uncalculated {
            "the formula has no stored result; open the file in Excel and save it".to_owned()
        } else if ERRORS.contains(&&*cell.text) {
            format!("the cell shows the error {}; correct the formula, or type the value", cell.text)
        } else {
            match parser(&cell.text) {
                Ok(value) => return Some(value),
                Err(accepted) => format!("'{}' cannot be used; expected {accepted}", excerpt(&cell.text)),
            }
        };
        self.problem(field, message);
        None
    }

    /// A name of at most `most` characters, on one line.
    pub fn text(&self, field: Field, most: usize) -> Option<String> {
        self.parse(field, |text| name(text, most))
    }

    /// A list of names.
    pub fn list(&self, field: Field) -> Option<Vec<String>> {
        self.parse(field, |text| names(&values::list(text)))
    }

    /// Reads a cell with numbers. The parser gets them in plain form, and the header's unit if the cell has none of its own.
    fn numeric<T>(
        &self,
        field: Field,
        parser: impl FnOnce(&str, Option<&str>) -> Result<T, String>,
    ) -> Option<T> {
        let unit = self.source.header.column(field)?.unit;
        let is_stored = self.cell(field)?.kind == CellKind::Number;
        let whole = field.dimension() == Some(Dimension::Count);
        self.parse(field, |text| {
            let mut text = narrow(text);
            let mut groups = text.split([' ', '\'']);
            let is_group =
                |group: &str| group.split([',', '.']).next().is_some_and(|digits| digits.len() == 3);
            if text.chars().all(|c| in_number(c) || c == ' ' || c == '\'')
                && groups.next().is_some()
                && groups.all(is_group)
            {
                text.retain(in_number);
            }
            let plain = match text.parse::<f64>() {
                _ if is_stored => text,
                Ok(number) if text.contains(['e', 'E']) => number.to_string(),
                _ => {
                    let mut plain = String::new();
                    for piece in text.split_inclusive(|c| !in_number(c)) {
                        let number = piece.trim_end_matches(|c| !in_number(c));
                        plain += &self.decimals.plain(number, whole)?;
                        plain += &piece[number.len()..];
                    }
                    plain
                }
            };
            let is_bare = plain.ends_with(|c: char| c.is_ascii_digit());
            parser(&plain, is_bare.then_some(unit.symbol))
        })
    }

    /// The header's unit, or a default unit with a note.
    fn unit_or<'u>(&self, field: Field, unit: Option<&'u str>, default: &'u str) -> &'u str {
        if unit != Some("") {
            return unit.unwrap_or("");
        }
        let title = self.source.header.column(field).map(|column| excerpt(&column.title)).unwrap_or_default();
        self.findings.note(0, format!("column '{title}' has no unit; its numbers are read as {default}"));
        default
    }

    pub fn count(&self, field: Field, range: RangeInclusive<u32>) -> Option<u32> {
        const NUMERALS: [&str; 8] = ["两轴", "三轴", "四轴", "五轴", "六轴", "七轴", "八轴", "九轴"];
        self.numeric(field, |text, unit| {
            let numeral = NUMERALS.iter().position(|word| *word == text).map(|at| at as u32 + 2);
            let count = numeral.map_or_else(|| values::count(&format!("{text}{}", unit.unwrap_or(""))), Ok);
            count
                .ok()
                .filter(|count| range.contains(count))
                .ok_or_else(|| format!("a whole number from {} to {}", range.start(), range.end()))
        })
    }

    /// A duration of at most `days_max`, to the nearest millisecond.
    pub fn duration_ms(&self, field: Field, days_max: u64) -> Option<u64> {
        let mut lacks_unit = false;
        let ms = self.numeric(field, |text, unit| {
            let text = match (&text.split(':').collect::<Vec<_>>()[..], unit) {
                ([h, m, s], _) => format!("{h}h{m}m{s}s"),
                ([_, _], _) => {
                    return Err("h:mm:ss or a number with a unit: this could be hours or minutes".to_owned());
                }
                (_, Some("")) if text.chars().all(in_number) => {
                    lacks_unit = text.contains(|c| ('1'..='9').contains(&c));
                    return Ok(0);
                }
                _ => format!("{text}{}", unit.unwrap_or("")),
            };
            let text =
                ["/件", "/pc", "/piece"].iter().fold(text.as_str(), |text, per| text.trim_end_matches(per));
            let ms = values::duration_ms_rounded(text, Rounding::Nearest)?;
            if ms > days_max * 86_400_000 { Err(format!("at most {days_max} d")) } else { Ok(ms) }
        });
        if lacks_unit {
            let header = Source { row: self.source.header.row, ..self.source.clone() };
            let message = "the times have no unit; add (s), (min), (h) or (d) to the header";
            self.findings.problem(header.at(&[field], message.to_owned()));
            return None;
        }
        ms
    }

    /// A duration of at most `days_max`, rounded up to seconds.
    pub fn duration_s(&self, field: Field, days_max: u64) -> Option<u32> {
        self.duration_ms(field, days_max).map(|ms| ms.div_ceil(1000) as u32)
    }

    pub fn mass_g(&self, rounding: Rounding) -> Option<u64> {
        self.numeric(Field::Mass, |text, unit| {
            let grams =
                values::mass_g_rounded(&format!("{text}{}", self.unit_or(Field::Mass, unit, "kg")), rounding);
            grams
                .ok()
                .filter(|g| (1..=1_000_000_000).contains(g))
                .ok_or_else(|| "a mass from 1 g to 1000 t, e.g. 3.9 kg".to_owned())
        })
    }

    pub fn tolerance_um(&self, rounding: Rounding) -> Option<u32> {
        self.numeric(Field::Tolerance, |text, unit| {
            let default = if text.trim_start_matches('±').starts_with("0.") { "mm" } else { "µm" };
            let um = values::tolerance_um_rounded(
                &format!("{text}{}", self.unit_or(Field::Tolerance, unit, default)),
                rounding,
            );
            um.ok()
                .filter(|um| (1..=100_000).contains(um))
                .ok_or_else(|| "a tolerance from 1 µm to 100 mm, e.g. 0.02 mm".to_owned())
        })
    }

    /// An amount, or a rate per hour, to the nearest fen.
    pub fn money_fen(&self, field: Field) -> Option<i64> {
        let header = self.source.header.column(field)?.unit.symbol;
        self.numeric(field, |text, _| {
            let text = fold(text);
            let (amount, per) =
                text.split_once('/').map_or((text.as_str(), header), |(amount, per)| (amount, per.trim()));
            let fen = match per {
                "" | "h" | "hr" | "hour" | "小时" | "时" => 100,
                "min" | "分钟" => 6000,
                "万" => 1_000_000,
                _ => return Err("CNY per hour".to_owned()),
            };
            let with_currency = || {
                values::money_fen(amount).map(|yuan| yuan.saturating_mul(if fen == 6000 { 60 } else { 1 }))
            };
            values::scaled(amount, fen, Rounding::Nearest)
                .and_then(|fen| i64::try_from(fen).ok())
                .map_or_else(with_currency, Ok)
        })
    }

    pub fn power_w(&self, field: Field) -> Option<u32> {
        self.numeric(field, |text, unit| {
            let text = fold(&format!("{text}{}", self.unit_or(field, unit, "kW")));
            let (number, watts) =
                text.strip_suffix("kw").map_or((text.trim_end_matches('w'), 1), |number| (number, 1000));
            let watts =
                values::scaled(number.trim(), watts, Rounding::Nearest).filter(|watts| *watts <= 1_000_000);
            watts
                .map(|watts| watts as u32)
                .ok_or_else(|| "a power of at most 1000 kW, e.g. 7.5 kW".to_owned())
        })
    }

    pub fn speed_permille(&self) -> Option<u32> {
        self.numeric(Field::Speed, |text, unit| {
            let text = format!("{text}{}", unit.unwrap_or(""));
            let (number, unit) = text.strip_suffix('%').map_or((text.as_str(), 1000), |number| (number, 10));
            let speed = values::scaled(number, unit, Rounding::Nearest)
                .filter(|speed| (100..=10_000).contains(speed));
            speed
                .map(|speed| speed as u32)
                .ok_or_else(|| "a factor from 0.1 to 10, e.g. 1.25 or 125%".to_owned())
        })
    }

    /// A size from one cell, or from a cell for each edge or for diameter and length.
    pub fn size(&self, parser: fn(&str) -> Result<Size, String>) -> Option<Size> {
        use Field::{Diameter, X, Y, Z};
        let checked = |text: &str| match parser(text)? {
            size if size.x_mm.max(size.y_mm).max(size.z_mm) > 100_000 => {
                Err("edges of at most 100 m".to_owned())
            }
            size => Ok(size),
        };
        if self.has(Field::Size) {
            return self.numeric(Field::Size, |text, unit| checked(&format!("{text}{}", unit.unwrap_or(""))));
        }
        let length = if self.has(X) { X } else { Z };
        let fields =
            if self.has(Diameter) && !self.has(Y) { [Diameter, Diameter, length] } else { [X, Y, Z] };
        if !fields.iter().any(|field| self.has(*field)) {
            return None;
        }
        let edges = fields.map(|field| {
            self.require(&[field], "'length', 'width' and 'height', or 'diameter' and 'length'");
            self.numeric(field, |text, unit| {
                let unit = unit.map_or("", |unit| if unit.is_empty() { "mm" } else { unit });
                let edge = format!("{}{unit}", text.trim_start_matches(['Φ', 'φ', 'Ø']));
                let cube = checked(&format!("{edge}*{edge}*{edge}"));
                cube.map(|_| edge).map_err(|_| "a length of at most 100 m, e.g. 60.5".to_owned())
            })
        });
        parser(&edges.into_iter().collect::<Option<Vec<_>>>()?.join("*")).ok()
    }

    /// Reads a cell with a date. A day number of Excel, which a date shows when it has lost its format, is accepted too.
    pub fn dated<T>(&self, field: Field, parser: impl FnOnce(&str) -> Result<T, String>) -> Option<T> {
        self.parse(field, |text| match text.parse::<f64>() {
            Ok(days) if (40_000.0..80_000.0).contains(&days) => {
                let since = jiff::SignedDuration::from_mins((days * 1440.0).round() as i64);
                let time = jiff::civil::date(1899, 12, 30).at(0, 0, 0, 0).saturating_add(since);
                parser(time.to_string().trim_end_matches("T00:00:00"))
            }
            _ => parser(text),
        })
    }
}

/// A name as it is stored: on one line, with accents composed.
pub(crate) fn name(text: &str, most: usize) -> Result<String, String> {
    let words = text.split(|c: char| c.is_whitespace() && (c.is_control() || c == '\u{a0}'));
    let name: String = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ").nfc().collect();
    if name.chars().count() > most || name.contains(char::is_control) {
        return Err(format!("at most {most} characters, without control characters"));
    }
    Ok(name)
}

/// The items of a list as they are stored.
pub(crate) fn names(items: &[String]) -> Result<Vec<String>, String> {
    if items.len() > 32 {
        return Err("at most 32 names".to_owned());
    }
    items.iter().map(|item| name(item, 40)).collect()
}
