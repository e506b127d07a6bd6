//! Problems in a file, and the position of a value in it.

use crate::columns::Field;
use crate::header::{Column, Header};
use crate::text::excerpt;
use millpool_messages::Message;
use std::fmt;
use std::sync::Arc;

/// Something to correct in a file. Users' text in it has its control characters escaped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The sheet; empty in a CSV file.
    pub sheet: String,
    /// The row as a spreadsheet numbers it; 0 for the whole file.
    pub row: u32,
    /// The column's letters; empty for the whole row.
    pub column: String,
    /// The column's header.
    pub header: String,
    /// What is wrong, and the remedy.
    pub message: Message,
    /// An answer in the mapping removes it.
    pub question: bool,
}

impl Problem {
    /// A problem of the whole file.
    pub fn of_file(message: Message) -> Self {
        Self { message, ..Self::default() }
    }
}

/// The whole file, without a message.
impl Default for Problem {
    fn default() -> Self {
        Self {
            sheet: String::new(),
            row: 0,
            column: String::new(),
            header: String::new(),
            message: Message::verbatim(""),
            question: false,
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = [
            (!self.sheet.is_empty()).then(|| format!("sheet '{}'", self.sheet)),
            (self.row > 0).then(|| format!("row {}", self.row)),
            (!self.column.is_empty()).then(|| format!("column {}", self.column)),
        ];
        let place = place.into_iter().flatten().collect::<Vec<_>>().join(", ");
        match (place.is_empty(), self.header.is_empty()) {
            (true, _) => self.message.fmt(f),
            (false, true) => write!(f, "{place}: {}", self.message),
            (false, false) => write!(f, "{place} '{}': {}", self.header, self.message),
        }
    }
}

/// The row that a value came from, so that a coordinator's refusal can name the cell.
#[derive(Clone, Debug)]
pub struct Source {
    pub(crate) header: Arc<Header>,
    pub(crate) row: u32,
}

impl Source {
    /// The sheet; empty in a CSV file.
    pub fn sheet(&self) -> &str {
        &self.header.sheet
    }

    /// The row as a spreadsheet numbers it.
    pub fn row(&self) -> u32 {
        self.row
    }

    /// A problem in the cell that an API field, such as `machine.axes`, was read from; else in the row.
    pub fn problem(&self, api_field: &str, message: Message) -> Problem {
        let english = message.english().replace(char::is_control, " ");
        let message = message.worded(english);
        Problem { message, ..self.place(self.header.first_of(Field::of_api(api_field))) }
    }

    /// A problem in the first of these columns that the table has.
    pub(crate) fn at(&self, fields: &[Field], message: Message) -> Problem {
        Problem { message, ..self.place(self.header.first_of(fields)) }
    }

    pub(crate) fn place(&self, column: Option<&Column>) -> Problem {
        place(&self.header, self.row, column)
    }
}

/// A cell or a row, as a problem without a message.
pub(crate) fn place(header: &Header, row: u32, column: Option<&Column>) -> Problem {
    Problem {
        sheet: header.sheet.clone(),
        row: column.and_then(|column| column.fixed.as_ref()).map_or(row, |(row, _)| *row),
        column: column.map(|column| letters(column.index)).unwrap_or_default(),
        header: column.map(|column| excerpt(&column.title)).unwrap_or_default(),
        ..Problem::default()
    }
}

/// The letters and titles of the columns that are not read.
pub(crate) fn ignored_columns(header: &Header) -> String {
    let names =
        header.ignored.iter().map(|column| format!("{} '{}'", letters(column.index), excerpt(&column.title)));
    names.collect::<Vec<_>>().join(", ")
}

/// A column's letters: 0 is A, 26 is AA.
pub(crate) fn letters(index: u32) -> String {
    let last = char::from(b'A' + (index % 26) as u8);
    if index < 26 { last.to_string() } else { format!("{}{last}", letters(index / 26 - 1)) }
}
