//! The cells of a file. The format is recognised by content, and only cells with a value take memory.

mod delimited;
mod excel;

use crate::problem::Problem;
use crate::text::excerpt;

/// Largest file, bytes.
pub const FILE_BYTES_MAX: usize = 20 << 20;
/// Most rows with a value in a file, not counting titles and headers.
pub const ROWS_MAX: usize = 100_000;
/// Most cells with a value in a file.
pub const CELLS_MAX: usize = 3_000_000;
/// Largest unpacked size of an xlsx file, bytes.
pub const UNPACKED_BYTES_MAX: u64 = 200 << 20;
/// The header is looked for in this many rows with a value.
pub(crate) const HEADER_ROWS_MAX: usize = 40;

/// The sheets of an xlsx or xls file, or the one sheet of a CSV file.
#[derive(Debug)]
pub struct Workbook {
    pub(crate) sheets: Vec<Sheet>,
}

#[derive(Debug, Default)]
pub(crate) struct Sheet {
    pub name: String,
    pub hidden: bool,
    /// The separator, if the file is CSV.
    pub separator: Option<char>,
    /// The rows that have a value, in order.
    pub rows: Vec<Row>,
}

#[derive(Debug)]
pub(crate) struct Row {
    /// From 1.
    pub number: u32,
    /// The number of fields in a CSV record.
    pub width: u32,
    /// The cells that have a value, in order.
    pub cells: Vec<Cell>,
}

#[derive(Debug)]
pub(crate) struct Cell {
    /// From 0.
    pub column: u32,
    pub kind: CellKind,
    /// The value was copied from the top cell of a merged range.
    pub merged: bool,
    pub text: Box<str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CellKind {
    /// Typed text, or a date or time in ISO form.
    Text,
    /// A stored number: its point is a decimal point.
    Number,
    /// A formula that has no stored result.
    Uncalculated,
}

impl Row {
    pub fn cell(&self, column: u32) -> Option<&Cell> {
        self.cells.binary_search_by_key(&column, |cell| cell.column).ok().map(|at| &self.cells[at])
    }
}

impl Workbook {
    /// Reads an xlsx, xls or CSV file.
    pub fn read(bytes: &[u8]) -> Result<Self, Problem> {
        let sheets = if bytes.len() > FILE_BYTES_MAX {
            Err(format!("the file is larger than the limit of {} MB; split it", FILE_BYTES_MAX >> 20))
        } else if bytes.starts_with(b"PK\x03\x04") {
            excel::xlsx(bytes)
        } else if bytes.starts_with(b"\xd0\xcf\x11\xe0") {
            excel::xls(bytes)
        } else {
            delimited::read(bytes).map(|sheet| vec![sheet])
        };
        sheets.map(|sheets| Self { sheets }).map_err(Problem::of_file)
    }

    /// Keeps only the sheet with this name, even if it is hidden.
    pub fn only(mut self, name: &str) -> Result<Self, Problem> {
        let Some(at) = self.sheets.iter().position(|sheet| sheet.name.trim() == name.trim()) else {
            let names: Vec<_> =
                self.sheets.iter().map(|sheet| format!("'{}'", excerpt(&sheet.name))).collect();
            return Err(Problem::of_file(format!(
                "no sheet '{}'; the file has {}",
                excerpt(name),
                names.join(", ")
            )));
        };
        Ok(Self { sheets: vec![Sheet { hidden: false, ..self.sheets.swap_remove(at) }] })
    }
}

/// Counts a file's rows, cells and text against the limits while it is read.
#[derive(Default)]
struct Budget {
    rows: usize,
    cells: usize,
    bytes: u64,
}

pub(crate) fn too_many_rows() -> String {
    "the file has more than the limit of 100,000 rows; split it".to_owned()
}

impl Budget {
    fn spend(&mut self, rows: usize, cells: usize, bytes: usize) -> Result<(), String> {
        self.rows += rows;
        self.cells += cells;
        self.bytes += bytes as u64;
        if self.rows > ROWS_MAX + HEADER_ROWS_MAX {
            Err(too_many_rows())
        } else if self.cells > CELLS_MAX {
            Err("the file has more than the limit of 3,000,000 cells; delete the columns that are not needed"
                .to_owned())
        } else if self.bytes > UNPACKED_BYTES_MAX {
            Err(too_large_unpacked())
        } else {
            Ok(())
        }
    }
}

fn too_large_unpacked() -> String {
    format!("the file unpacks to more than the limit of {} MB; split it", UNPACKED_BYTES_MAX >> 20)
}

/// Removes the padding around a cell's text.
fn trimmed(text: &str) -> &str {
    text.trim_matches(|c: char| c.is_whitespace() || matches!(c, '\0' | '\u{200b}' | '\u{feff}'))
}
