//! CSV with any usual separator.

use super::{Budget, trimmed};
use crate::sheet::{Cell, HEADER_ROWS_MAX, Row, Sheet};
use crate::write::looks_like_formula;
use crate::{header, text};
use millpool_messages::msg;

const SEPARATORS: [char; 5] = [',', ';', '\t', '|', '，'];
/// The separator is chosen by this much of the file, bytes.
const SAMPLE_BYTES: usize = 16 << 10;

pub(super) fn read(bytes: &[u8], budget: &mut Budget) -> Result<Sheet, String> {
    let text = text::decode(bytes).map_err(|_| {
        msg!(
            "table-file-format",
            "the file is not xlsx, xls, or CSV in UTF-8, UTF-16 or GB18030; open it and save it as xlsx"
        )
        .into_sentence()
    })?;
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    if text.trim_start().starts_with('<') {
        return Err(msg!(
            "table-file-markup",
            "the file is HTML or XML; open it in Excel and save it as xlsx"
        )
        .into_sentence());
    }
    let (first, rest) = text.split_once('\n').unwrap_or((&text, ""));
    let declared = first.trim_start_matches('"').strip_prefix("sep=").and_then(|rest| rest.chars().next());
    let (separator, text) = match declared {
        // Excel does not count this line as a row.
        Some(separator) => (separator, rest),
        None => (detect(&text), text.as_str()),
    };
    let (text, unclosed) = normalised(text, separator);
    if let Some(line) = unclosed {
        return Err(msg!(
            "table-file-quote",
            "line {line}: a quotation mark opens a cell and is never closed; close or remove it",
            line
        )
        .into_sentence());
    }
    Ok(Sheet {
        separator: Some(separator),
        ends_within_line: !text.ends_with('\n'),
        rows: rows(&text, usize::MAX, budget)?,
        ..Sheet::default()
    })
}

/// The separator that gives the most known column names in one row; among equals, the most frequent.
fn detect(text: &str) -> char {
    let sample = &text[..text.floor_char_boundary(SAMPLE_BYTES)];
    let score = |separator: &char| {
        let rows = rows(&normalised(sample, *separator).0, HEADER_ROWS_MAX, &mut Budget::default())
            .unwrap_or_default();
        (rows.iter().map(header::known_names).max(), sample.matches(*separator).count())
    };
    SEPARATORS.into_iter().filter(|separator| sample.contains(*separator)).max_by_key(score).unwrap_or(',')
}

/// The byte that stands for the separator after [`normalised`].
const UNIT_SEPARATOR: u8 = 0x1f;

/// Prepares text for the CSV parser, which takes only a one-byte separator, does not allow spaces before an opening quote and
/// does not report a quote that is never closed. Also returns the line of such a quote.
fn normalised(text: &str, separator: char) -> (String, Option<usize>) {
    let mut out = String::with_capacity(text.len());
    let (mut line, mut opened, mut at_start, mut just_closed) = (1, None, true, false);
    for c in text.chars() {
        line += usize::from(c == '\n');
        let reopens = std::mem::take(&mut just_closed);
        match c {
            '"' if opened.is_some() => (opened, just_closed) = (None, true),
            _ if opened.is_some() => {}
            '"' if at_start || reopens => opened = Some(line),
            ' ' if at_start && separator != ' ' => continue,
            _ => {}
        }
        let separates = opened.is_none() && c == separator;
        at_start = separates || (opened.is_none() && c == '\n');
        out.push(if separates { char::from(UNIT_SEPARATOR) } else { c });
    }
    (out, opened)
}

fn rows(text: &str, most: usize, budget: &mut Budget) -> Result<Vec<Row>, String> {
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(UNIT_SEPARATOR)
        .from_reader(text.as_bytes());
    let (mut rows, mut record, mut number) = (Vec::new(), csv::StringRecord::new(), 0);
    while rows.len() < most && reader.read_record(&mut record).map_err(|error| error.to_string())? {
        // The parser skips empty lines, but a spreadsheet numbers them.
        let start = record.position().map_or(0, |position| position.byte() as usize);
        number += 1 + text.bytes().skip(start).take_while(|byte| *byte == b'\n').count() as u32;
        let mut cells = Vec::new();
        for (column, field) in record.iter().map(trimmed).enumerate().filter(|(_, field)| !field.is_empty()) {
            budget.spend(usize::from(cells.is_empty()), 1, 0)?;
            cells.push(Cell::new(column as u32, unguarded(field)));
        }
        if !cells.is_empty() {
            rows.push(Row { number, hidden: false, width: record.len() as u32, cells });
        }
    }
    Ok(rows)
}

/// Removes what exports add to keep a value as text: `'=1+1` and `="007"`.
fn unguarded(field: &str) -> &str {
    let quoted =
        field.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"')).filter(|text| !text.is_empty());
    quoted.or_else(|| field.strip_prefix('\'').filter(|rest| looks_like_formula(rest))).unwrap_or(field)
}
