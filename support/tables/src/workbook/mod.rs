//! The cells of a file. The format is recognised by content, and only cells with a value take memory.

mod delimited;
mod excel;
mod marks;

use crate::problem::Problem;
use crate::sheet::{HEADER_ROWS_MAX, Sheet};
use crate::text::excerpt;
use millpool_messages::{Message, msg};

/// Largest file, bytes.
pub const FILE_BYTES_MAX: usize = 20 << 20;
/// Most files of one import. The other limits apply to all of them together.
pub const FILES_MAX: usize = 20;
/// Most rows with a value in a file, not counting titles and headers.
pub const ROWS_MAX: usize = 100_000;
/// Most cells with a value in a file.
const CELLS_MAX: usize = 3_000_000;
/// Largest unpacked size of an xlsx file, bytes.
const UNPACKED_BYTES_MAX: u64 = 200 << 20;

/// The sheets of an xlsx or xls file, or the one sheet of a CSV file.
#[derive(Debug)]
pub struct Workbook {
    pub(crate) sheets: Vec<Sheet>,
}

impl Workbook {
    /// Reads an xlsx, xls or CSV file.
    pub fn read(bytes: &[u8]) -> Result<Self, Problem> {
        Self::read_all(&[("", bytes)])
    }

    /// Reads files, given by name and content, as one workbook. If there are several, a sheet is named `FILE: SHEET`.
    pub fn read_all(files: &[(&str, &[u8])]) -> Result<Self, Problem> {
        if files.len() > FILES_MAX {
            return Err(Problem::of_file(msg!(
                "table-file-count",
                "an import takes at most {most} files; combine them",
                most = FILES_MAX
            )));
        }
        if files.iter().map(|(_, bytes)| bytes.len()).sum::<usize>() > FILE_BYTES_MAX {
            return Err(Problem::of_file(msg!(
                "table-file-large",
                "the file is larger than the limit of {mb} MB; split it",
                mb = FILE_BYTES_MAX >> 20
            )));
        }
        let (mut sheets, mut budget) = (Vec::<Sheet>::new(), Budget::default());
        for (at, (name, bytes)) in files.iter().enumerate() {
            let file = match files {
                [_] => String::new(),
                _ if files[..at].iter().any(|(other, _)| other == name) => format!("{name} #{}", at + 1),
                _ => (*name).to_owned(),
            };
            let read = if bytes.starts_with(b"PK\x03\x04") {
                excel::xlsx(bytes, &mut budget)
            } else if bytes.starts_with(b"\xd0\xcf\x11\xe0") {
                excel::xls(bytes, &mut budget)
            } else {
                delimited::read(bytes, &mut budget).map(|sheet| vec![sheet])
            };
            let read = read.and_then(|sheets| {
                let is_empty = files.len() > 1 && sheets.iter().all(|sheet| sheet.rows.is_empty());
                if is_empty {
                    Err(msg!("table-file-blank", "the file is empty; export it again, or leave it out"))
                } else {
                    Ok(sheets)
                }
            });
            for mut sheet in read.map_err(|why| Problem { sheet: excerpt(&file), ..Problem::of_file(why) })? {
                sheet.resolve_dittos();
                let separator = if file.is_empty() || sheet.name.is_empty() { "" } else { ": " };
                sheets.push(Sheet {
                    name: format!("{file}{separator}{}", sheet.name),
                    tab: sheet.name.clone(),
                    ..sheet
                });
            }
        }
        Ok(Self { sheets })
    }

    /// Keeps only the sheet with this name, even if it is hidden.
    pub fn only(mut self, name: &str) -> Result<Self, Problem> {
        let Some(at) = self.sheets.iter().position(|sheet| sheet.name.trim() == name.trim()) else {
            let names: Vec<_> =
                self.sheets.iter().map(|sheet| format!("'{}'", excerpt(&sheet.name))).collect();
            return Err(Problem::of_file(msg!(
                "table-no-sheet",
                "no sheet '{name}'; the file has {names}",
                name = excerpt(name),
                names = names.join(", ")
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
    unpacked: u64,
}

pub(crate) fn too_many_rows() -> Message {
    msg!("table-file-rows", "the file has more than the limit of 100,000 rows; split it")
}

impl Budget {
    fn spend(&mut self, rows: usize, cells: usize, bytes: usize) -> Result<(), Message> {
        self.rows += rows;
        self.cells += cells;
        self.bytes += bytes as u64;
        if self.rows > ROWS_MAX + HEADER_ROWS_MAX {
            Err(too_many_rows())
        } else if self.cells > CELLS_MAX {
            Err(msg!(
                "table-file-cells",
                "the file has more than the limit of 3,000,000 cells; delete the columns that are not needed"
            ))
        } else if self.bytes > UNPACKED_BYTES_MAX {
            Err(too_large_unpacked())
        } else {
            Ok(())
        }
    }
}

fn too_large_unpacked() -> Message {
    msg!(
        "table-file-unpacked",
        "the file unpacks to more than the limit of {mb} MB; split it",
        mb = UNPACKED_BYTES_MAX >> 20
    )
}

/// Removes the padding around a cell's text.
fn trimmed(text: &str) -> &str {
    text.trim_matches(|c: char| c.is_whitespace() || matches!(c, '\0' | '\u{200b}' | '\u{feff}'))
}
