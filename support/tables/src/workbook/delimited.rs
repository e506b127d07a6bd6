//! CSV with commas, semicolons, tabs or bars.

use super::{Budget, trimmed};
use crate::header;
use crate::sheet::{Cell, HEADER_ROWS_MAX, Row, Sheet};
use crate::write::looks_like_formula;
use millpool_messages::{Message, msg};
use std::io::Read as _;

/// The last one wins a tie.
const SEPARATORS: [u8; 4] = *b"|\t;,";
/// The separator is chosen by this much of the file.
const SAMPLE_BYTES: usize = 16 << 10;
/// A line that the parser gets after the text. It does not report a quote that is never closed, but such a quote swallows this.
const END: &str = "\n\0end";

pub(super) fn read(bytes: &[u8], budget: &mut Budget) -> Result<Sheet, Message> {
    let text = millpool_files::decode(bytes).map_err(|why| {
        msg!("table-file-format", "the file is not xlsx or xls, and cannot be read as CSV: {why}", why)
    })?;
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    if text.trim_start().starts_with('<') {
        return Err(msg!(
            "table-file-markup",
            "the file is HTML or XML; open it in Excel and save it as xlsx"
        ));
    }

    let (first, rest) = text.split_once('\n').unwrap_or((&text, ""));
    let (separator, text) = match first.trim_start_matches('"').strip_prefix("sep=").map(str::as_bytes) {
        // Excel does not count this line as a row.
        Some([separator, ..]) if separator.is_ascii() => (*separator, rest),
        _ => (separator_of_header(&text), text.as_str()),
    };
    let (rows, unclosed) = rows(text, separator, usize::MAX, budget)?;

    if let Some(line) = unclosed {
        return Err(msg!(
            "table-file-quote",
            "line {line}: a quotation mark opens a cell and is never closed; close or remove it",
            line
        ));
    }
    if first.contains('，') && rows.iter().all(|row| row.width == 1) {
        return Err(msg!(
            "table-file-separator",
            "the cells are not separated by commas, semicolons or tabs; replace the full-width commas or other separators with plain commas"
        ));
    }
    Ok(Sheet {
        separator: Some(separator.into()),
        ends_within_line: !text.ends_with('\n'),
        rows,
        ..Sheet::default()
    })
}

/// The separator under which a row has the most known column names; among equals, the one that gives the most cells.
fn separator_of_header(text: &str) -> u8 {
    let sample = &text[..text.floor_char_boundary(SAMPLE_BYTES)];
    let found = |separator: &u8| {
        let (rows, _) = rows(sample, *separator, HEADER_ROWS_MAX, &mut Budget::default()).unwrap_or_default();
        let cells: u32 = rows.iter().map(|row| row.width).sum();
        (rows.iter().filter(|row| row.width > 1).map(header::known_names).max(), cells)
    };
    SEPARATORS.into_iter().max_by_key(found).unwrap_or(b',')
}

/// The first `most` rows with a value, and the line of a quote that is never closed.
fn rows(
    text: &str,
    separator: u8,
    most: usize,
    budget: &mut Budget,
) -> Result<(Vec<Row>, Option<usize>), Message> {
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator)
        .from_reader(text.as_bytes().chain(END.as_bytes()));

    let (mut rows, mut record, mut number) = (Vec::new(), csv::StringRecord::new(), 0);
    while rows.len() < most && reader.read_record(&mut record).map_err(Message::verbatim)? {
        if reader.position().byte() as usize == text.len() + END.len() {
            let swallowed = record.iter().next_back().and_then(|field| field.strip_suffix(END));
            let line = swallowed.map(|rest| 1 + text.matches('\n').count() - rest.matches('\n').count());
            return Ok((rows, line));
        }

        // The parser skips empty lines, but a spreadsheet numbers them.
        let start = record.position().map_or(0, |position| position.byte() as usize);
        number += 1 + text.bytes().skip(start).take_while(|byte| *byte == b'\n').count() as u32;

        let mut cells = Vec::new();
        for (column, field) in record.iter().map(content).enumerate().filter(|(_, field)| !field.is_empty()) {
            budget.spend(usize::from(cells.is_empty()), 1, 0)?;
            cells.push(Cell::new(column as u32, unguarded(field)));
        }
        if !cells.is_empty() {
            rows.push(Row { number, hidden: false, width: record.len() as u32, cells });
        }
    }
    Ok((rows, None))
}

/// A field without its padding, and without the quotes that the parser leaves on it after a space: `a, "b"`.
fn content(field: &str) -> &str {
    let quoted = field.strip_prefix(' ').and_then(|rest| rest.trim().strip_prefix('"')?.strip_suffix('"'));
    trimmed(quoted.unwrap_or(field))
}

/// Removes what exports add to keep a value as text: `'=1+1` and `="007"`.
fn unguarded(field: &str) -> &str {
    let quoted =
        field.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"')).filter(|text| !text.is_empty());
    quoted.or_else(|| field.strip_prefix('\'').filter(|rest| looks_like_formula(rest))).unwrap_or(field)
}
