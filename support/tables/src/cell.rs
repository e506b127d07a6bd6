//! Reading the cells of one row as typed values. A cell that cannot be read adds a problem and gives None.

use crate::columns::{Field, Kind};
use crate::decimals::{Decimals, in_number};
use crate::decision::{Basis, Options, REFUSE, SKIP};
use crate::findings::{Findings, Suggestion};
use crate::header::Column;
use crate::mapping::{FAULTY_RULE, Topic};
use crate::problem::{Problem, Source, ignored_columns, place};
use crate::sheet::{Cell, CellKind, Row};
use crate::text::{excerpt, fold, narrow};
use crate::traditional::simplified;
use crate::values::{self, Rounding};
use crate::words::yes_or_no;
use millpool_messages::{Message, msg};
use millpool_proto::v1::Size;
use std::cell::RefCell;
use std::ops::RangeInclusive;
use unicode_normalization::UnicodeNormalization as _;

/// A rule is asked about for this many names, and then once for all others.
const NAMES_ASKED_MAX: usize = 5;

/// A data row.
pub(crate) struct Record<'a> {
    pub source: Source,
    pub row: &'a Row,
    pub decimals: Decimals,
    pub findings: &'a Findings<'a>,
    /// Struck-out cells count as empty.
    pub omits_struck: std::cell::Cell<bool>,
    /// The fields that are read from the mapping's constants.
    filled: RefCell<Vec<Field>>,
}

impl<'a> Record<'a> {
    pub fn new(source: Source, row: &'a Row, decimals: Decimals, findings: &'a Findings) -> Self {
        Self { source, row, decimals, findings, omits_struck: false.into(), filled: RefCell::default() }
    }

    pub fn has_column(&self, field: Field) -> bool {
        self.source.header.column(field).is_some()
    }

    /// The cell of a field, even if it holds only a placeholder.
    pub fn raw(&self, field: Field) -> Option<&Cell> {
        match self.source.header.column(field) {
            Some(column) => column.cell(self.row).filter(|cell| !(cell.struck && self.omits_struck.get())),
            None if self.filled.borrow().contains(&field) => self.findings.constants.get(&field),
            None => None,
        }
    }

    /// The cell of a field, unless it is blank or a placeholder such as `-`.
    pub fn cell(&self, field: Field) -> Option<&Cell> {
        self.raw(field).filter(|cell| !cell.is_placeholder())
    }

    pub fn has(&self, field: Field) -> bool {
        self.cell(field).is_some()
    }

    /// A cell's text in the form in which it is compared.
    pub fn folded(&self, field: Field) -> Option<String> {
        self.cell(field).map(|cell| fold(&cell.text))
    }

    /// The texts of every column that names a field, the preferred one first.
    pub fn texts(&self, field: Field) -> impl Iterator<Item = &str> {
        self.source.header.all(field).filter_map(|column| column.value(self.row)).map(|cell| &*cell.text)
    }

    /// Values by which a user recognises the row.
    pub fn samples(&self) -> Vec<String> {
        let fields = [
            Field::Reference,
            Field::Part,
            Field::Id,
            Field::Date,
            Field::Process,
            Field::Run,
            Field::Shifts,
        ];
        fields
            .into_iter()
            .filter_map(|field| self.cell(field))
            .take(3)
            .map(|cell| excerpt(&cell.text))
            .collect()
    }

    pub fn problem(&self, field: Field, message: Message) {
        self.findings.problem(self.source.at(&[field], message));
    }

    pub fn note(&self, text: Message) {
        self.findings.note(self.source.row, text);
    }

    /// Asks how a special case is handled. The first answer is the suggestion.
    pub fn ask(
        &self,
        rule: &str,
        fields: &[Field],
        answers: &'static [&'static str],
        question: Message,
    ) -> String {
        let rule = match rule.split_once(": ") {
            Some((kind, _)) => {
                &self.findings.grouped(Topic::Rules, kind, NAMES_ASKED_MAX, rule, format!("{kind}: *"))
            }
            None => rule,
        };
        let answer = self.findings.decide(Topic::Rules, rule, || {
            // A plant that leaves out faulty orders is not asked about each new kind of fault.
            let is_settled =
                answers[0] == REFUSE && self.findings.mapping.get(Topic::Rules, FAULTY_RULE) == Some(SKIP);
            let asked = self.suggestion(fields, answers, question.clone());
            Suggestion { question: asked.question.filter(|_| !is_settled), ..asked }
        });
        if answer == REFUSE {
            self.findings.problem(self.source.at(fields, question));
        }
        answer
    }

    /// Like [`Self::ask`], where nothing in the table favours an answer.
    pub fn guess(
        &self,
        rule: &str,
        field: Field,
        answers: &'static [&'static str],
        question: Message,
    ) -> String {
        self.findings.decide(Topic::Rules, rule, || Suggestion {
            basis: Basis::Guess,
            ..self.suggestion(&[field], answers, question)
        })
    }

    /// A question about this row that suggests the first answer.
    pub fn suggestion(
        &self,
        fields: &[Field],
        answers: &'static [&'static str],
        question: Message,
    ) -> Suggestion {
        let place = self.source.place(self.source.header.first_of(fields));
        Suggestion {
            value: answers[0].to_owned(),
            question: Some(question),
            options: Options::Words(answers),
            basis: Basis::Evidence,
            place,
            samples: self.samples(),
        }
    }

    /// Uses the mapping's constant for a field that has no column. Returns whether there is one.
    pub fn fill(&self, field: Field) -> bool {
        let (header, findings) = (&self.source.header, self.findings);
        let listed = findings.kind.constants().iter().find(|(known, _)| *known == field);
        let Some((_, suggested)) = listed.filter(|_| !self.has_column(field)) else { return false };
        let value = findings.decide(Topic::Constants, field.name(), || Suggestion {
            value: (*suggested).to_owned(),
            question: (!suggested.is_empty()).then(|| self.missing_column(field)),
            options: Options::Text,
            basis: if suggested.is_empty() { Basis::Evidence } else { Basis::Guess },
            place: place(header, header.row, None),
            samples: Vec::new(),
        });
        if !value.is_empty() && !self.filled.borrow().contains(&field) {
            self.filled.borrow_mut().push(field);
            findings.note(
                0,
                msg!(
                    "table-constant-used",
                    "'{field}' has no column; the mapping gives '{value}'",
                    field = field.name(),
                    value = excerpt(&value)
                ),
            );
        }
        self.has(field)
    }

    /// Reports that none of these fields has a value. If none has a column, the first can have a constant.
    pub fn require(&self, fields: &[Field]) {
        let header = &self.source.header;
        if fields.iter().any(|field| self.has(*field)) {
            return;
        }
        if header.first_of(fields).is_some() {
            self.findings
                .problem(self.source.at(fields, msg!("table-cell-empty", "the cell is empty; fill it in")));
        } else if !self.fill(fields[0]) {
            self.findings.problem(Problem {
                message: self.missing_column(fields[0]),
                ..place(header, header.row, None)
            });
        }
    }

    fn missing_column(&self, field: Field) -> Message {
        let names = match field {
            Field::Id => "'id' (设备编号) or 'name' (设备名称)",
            Field::Class => "'class' (设备类型)",
            Field::Size if self.findings.kind == Kind::Machines => "'envelope (mm)' (行程)",
            Field::Size => "'size (mm)' (毛坯尺寸)",
            Field::Rate => "'rate (CNY/h)' (单价)",
            Field::Quantity => "'quantity' (数量)",
            Field::Material => "'material' (材料)",
            Field::Due => "'due' (交期)",
            Field::Process => "'process' (工序) or 'class' (设备类型)",
            Field::Run => "'run (min/piece)' (单件工时)",
            Field::X | Field::Y | Field::Z => "'length', 'width' and 'height', or 'diameter' and 'length'",
            Field::Shifts => "'shifts', or 'start' and 'end'",
            _ => &format!("'{}'", field.name()),
        };
        match ignored_columns(&self.source.header) {
            others if others.is_empty() => {
                msg!("table-column-missing", "a column is missing; add {names}", names; field = field.name())
            }
            others => {
                msg!("table-column-unnamed", "a column is missing; add {names}, or rename one of {others}", names, others; field = field.name())
            }
        }
    }

    /// Reads a cell with a parser whose error says what is accepted.
    pub fn parse<T>(&self, field: Field, parser: impl FnOnce(&str) -> Result<T, Message>) -> Option<T> {
        const ERRORS: [&str; 8] =
            ["#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!", "#SPILL!"];
        let cell = self.cell(field)?;
        let message = if cell.kind == CellKind::Uncalculated {
            msg!("table-formula", "the formula has no stored result; open the file in Excel and save it")
        } else if ERRORS.contains(&&*cell.text) {
            msg!(
                "table-cell-error",
                "the cell shows the error {error}; correct the formula, or type the value",
                error = cell.text
            )
        } else {
            match parser(&cell.text) {
                Ok(value) => return Some(value),
                Err(accepted) => unusable(&cell.text, &accepted),
            }
        };
        if self.has_column(field) {
            self.problem(field, message);
        } else {
            self.findings.problem(Problem::of_file(msg!(
                "table-constant-invalid",
                "the mapping's constant for '{field}': {message}",
                field = field.name(),
                message
            )));
        }
        None
    }

    /// A name of at most `most` characters, on one line.
    pub fn text(&self, field: Field, most: usize) -> Option<String> {
        self.parse(field, |text| name(text, most))
    }

    /// A yes or no. `meaning` reads other words; one that it does not know gets a note.
    pub fn flag(&self, field: Field, meaning: impl Fn(&str) -> Option<bool>) -> Option<bool> {
        let read = |text: &str| {
            let flag = yes_or_no(text).or_else(|| meaning(text));
            if flag.is_none() {
                self.note(msg!(
                    "table-flag-left-out",
                    "'{text}' is neither yes nor no, and is not read as the '{field}'",
                    text = excerpt(text),
                    field = field.name()
                ));
            }
            flag
        };
        self.texts(field).filter_map(read).max()
    }

    /// A list of names.
    pub fn list(&self, field: Field) -> Option<Vec<String>> {
        self.parse(field, |text| names(&values::list(text)))
    }

    /// Reads a cell with numbers. The parser gets them in plain form, and the header's unit if the cell has none of its own.
    pub fn numeric<T>(
        &self,
        field: Field,
        parser: impl FnOnce(&str, Option<&str>) -> Result<T, Message>,
    ) -> Option<T> {
        let column = self.source.header.column(field);
        let unit = column.map(|column| column.unit).unwrap_or_default();
        let cell = self.cell(field)?;

        self.parse(field, |_| {
            let plain = self.plain_numbers(column, cell, field.is_count())?;
            let is_bare = plain.ends_with(|c: char| c.is_ascii_digit());
            parser(&plain, is_bare.then_some(unit.symbol))
        })
    }

    /// A cell's text, with a decimal point and no other separator in its numbers.
    pub fn plain_numbers(
        &self,
        column: Option<&Column>,
        cell: &Cell,
        is_count: bool,
    ) -> Result<String, Message> {
        let mut text = simplified(narrow(&cell.text));
        if cell.kind == CellKind::Number {
            return Ok(text);
        }

        let is_group = |group: &str| group.split([',', '.']).next().is_some_and(|digits| digits.len() == 3);
        if text.chars().all(|c| in_number(c) || c == ' ' || c == '\'')
            && text.split([' ', '\'']).skip(1).all(is_group)
        {
            text.retain(in_number);
        }
        if let Ok(number) = text.parse::<f64>()
            && text.contains(['e', 'E'])
        {
            return Ok(number.to_string());
        }

        let mut plain = String::new();
        for piece in text.split_inclusive(|c| !in_number(c)) {
            let written = piece.trim_end_matches(|c| !in_number(c));
            let number = match column {
                Some(column) if is_count => self.without_decimals(column, written.to_owned()),
                _ => written.to_owned(),
            };
            plain += &self.decimals.plain(&number, is_count)?;
            plain += &piece[written.len()..];
        }
        Ok(plain)
    }

    /// The header's unit, or a default unit with a note.
    fn unit_or<'u>(&self, field: Field, unit: Option<&'u str>, default: &'u str) -> &'u str {
        if unit != Some("") {
            return unit.unwrap_or("");
        }
        let title = self
            .source
            .header
            .column(field)
            .map_or_else(|| field.name().to_owned(), |column| excerpt(&column.title));
        self.findings.note(
            0,
            msg!(
                "table-default-unit",
                "column '{title}' has no unit; its numbers are read as {default}",
                title,
                default
            ),
        );
        default
    }

    pub fn count(&self, field: Field, range: RangeInclusive<u32>) -> Option<u32> {
        const NUMERALS: [&str; 8] = ["两轴", "三轴", "四轴", "五轴", "六轴", "七轴", "八轴", "九轴"];
        self.numeric(field, |text, unit| {
            let numeral = NUMERALS.iter().position(|word| *word == text).map(|at| at as u32 + 2);
            let count = numeral.map_or_else(|| values::count(&format!("{text}{}", unit.unwrap_or(""))), Ok);
            count.ok().filter(|count| range.contains(count)).ok_or_else(|| {
                msg!(
                    "table-expected-range",
                    "a whole number from {least} to {most}",
                    least = range.start(),
                    most = range.end()
                )
            })
        })
    }

    pub fn mass_g(&self, rounding: Rounding) -> Option<u64> {
        self.numeric(Field::Mass, |text, unit| {
            let grams =
                values::mass_g_rounded(&format!("{text}{}", self.unit_or(Field::Mass, unit, "kg")), rounding);
            grams
                .ok()
                .filter(|g| (1..=1_000_000_000).contains(g))
                .ok_or_else(|| msg!("table-expected-mass-range", "a mass from 1 g to 1000 t, e.g. 3.9 kg"))
        })
    }

    pub fn tolerance_um(&self, rounding: Rounding) -> Option<u32> {
        self.numeric(Field::Tolerance, |text, unit| {
            let default = if text.trim_start_matches('±').starts_with("0.") { "mm" } else { "µm" };
            let um = values::tolerance_um_rounded(
                &format!("{text}{}", self.unit_or(Field::Tolerance, unit, default)),
                rounding,
            );
            um.ok().filter(|um| (1..=100_000).contains(um)).ok_or_else(|| {
                msg!("table-expected-tolerance-range", "a tolerance from 1 µm to 100 mm, e.g. 0.02 mm")
            })
        })
    }

    /// An amount, or a rate per hour, to the nearest fen.
    pub fn money_fen(&self, field: Field) -> Option<i64> {
        let header = self.source.header.column(field).map_or("", |column| column.unit.symbol);
        self.numeric(field, |text, _| {
            let text = fold(text);
            let (amount, per) =
                text.split_once('/').map_or((text.as_str(), header), |(amount, per)| (amount, per.trim()));
            let fen = match per {
                "" | "h" | "hr" | "hour" | "小时" | "时" => 100,
                "min" | "分钟" => 6000,
                "万" => 1_000_000,
                _ => return Err(msg!("table-expected-rate", "CNY per hour")),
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
                .ok_or_else(|| msg!("table-expected-power", "a power of at most 1000 kW, e.g. 7.5 kW"))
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
                .ok_or_else(|| msg!("table-expected-factor", "a factor from 0.1 to 10, e.g. 1.25 or 125%"))
        })
    }

    /// A size from one cell, or from a cell for each edge or for diameter and length.
    pub fn size(&self, parser: fn(&str) -> Result<Size, Message>) -> Option<Size> {
        use Field::{Diameter, TurningLength, X, Y, Z};
        let checked = |text: &str| match parser(text)? {
            size if size.x_mm.max(size.y_mm).max(size.z_mm) > 100_000 => {
                Err(msg!("table-expected-edges", "edges of at most 100 m"))
            }
            size => Ok(size),
        };
        if self.has(Field::Size) {
            return self.numeric(Field::Size, |text, unit| checked(&format!("{text}{}", unit.unwrap_or(""))));
        }
        // On a lathe, the X axis is the cross slide and Z runs along the workpiece.
        let x_is_axis = self.findings.kind == Kind::Machines
            && self.source.header.column(X).is_some_and(|column| crate::words::mentions(&column.title, "x"));
        let fields = match (self.has(Diameter), self.has(TurningLength)) {
            (true, true) => [Diameter, Diameter, TurningLength],
            (true, false) if !self.has(Y) => {
                [Diameter, Diameter, if self.has(X) && !(x_is_axis && self.has(Z)) { X } else { Z }]
            }
            (false, true) if !self.has(X) => [TurningLength, Y, Z],
            _ => [X, Y, Z],
        };
        if !fields.iter().any(|field| self.has(*field)) {
            return None;
        }
        let edges = fields.map(|field| {
            self.require(&[field]);
            self.numeric(field, |text, unit| {
                let unit = unit.map_or("", |unit| if unit.is_empty() { "mm" } else { unit });
                let edge = format!("{}{unit}", text.trim_start_matches(['Φ', 'φ', 'Ø']));
                let cube = checked(&format!("{edge}*{edge}*{edge}"));
                cube.map(|_| edge)
                    .map_err(|_| msg!("table-expected-length", "a length of at most 100 m, e.g. 60.5"))
            })
        });
        parser(&edges.into_iter().collect::<Option<Vec<_>>>()?.join("*")).ok()
    }

    /// Reads a cell with a date. A day number of Excel, which a date shows when it has lost its format, is accepted too.
    pub fn dated<T>(&self, field: Field, parser: impl FnOnce(&str) -> Result<T, Message>) -> Option<T> {
        self.parse(field, |text| parse_date(text, parser))
    }
}

/// Parses a date that may be written as Excel's number of days.
pub(crate) fn parse_date<T>(text: &str, parser: impl FnOnce(&str) -> T) -> T {
    match text.parse::<f64>() {
        Ok(days) if (40_000.0..80_000.0).contains(&days) => {
            let since = jiff::SignedDuration::from_mins((days * 1440.0).round() as i64);
            let time = jiff::civil::date(1899, 12, 30).at(0, 0, 0, 0).saturating_add(since);
            parser(time.to_string().trim_end_matches("T00:00:00"))
        }
        _ => parser(text),
    }
}

/// The message for a value that a parser has just refused.
pub(crate) fn unusable(text: &str, accepted: &Message) -> Message {
    msg!(
        "table-value-unusable",
        "'{text}' cannot be used; expected {accepted}",
        text = excerpt(text),
        accepted
    )
}

/// A name as it is stored: on one line, with accents composed.
pub(crate) fn name(text: &str, most: usize) -> Result<String, Message> {
    let words = text.split(|c: char| c.is_whitespace() && (c.is_control() || c == '\u{a0}'));
    let name: String = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ").nfc().collect();
    if name.chars().count() > most || name.contains(char::is_control) {
        return Err(msg!(
            "table-expected-characters",
            "at most {most} characters, without control characters",
            most
        ));
    }
    Ok(name)
}

/// The items of a list as they are stored.
pub(crate) fn names(items: &[String]) -> Result<Vec<String>, Message> {
    if items.len() > 32 {
        return Err(msg!("table-expected-names", "at most 32 names"));
    }
    items.iter().map(|item| name(item, 40)).collect()
}

/// A description on one line, cut off after `most` characters.
pub(crate) fn clipped(text: &str, most: usize) -> String {
    text.trim()
        .nfc()
        .map(|c| if c.is_control() { ' ' } else { c })
        .take(most)
        .collect::<String>()
        .trim()
        .to_owned()
}
