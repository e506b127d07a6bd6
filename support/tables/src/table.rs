//! The data rows of all sheets that hold one kind of table, and the problems and notes found while reading them.

use crate::cell::{Decimals, Record};
use crate::columns::{Field, Kind};
use crate::header::Header;
use crate::problem::{Outcome, Problem, Read, Source, letters};
use crate::text::{excerpt, fold, key};
use crate::workbook::{ROWS_MAX, Row, Sheet, Workbook, too_many_rows};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Problems and notes so far.
#[derive(Default)]
pub(crate) struct Findings {
    problems: RefCell<Vec<Problem>>,
    /// Each note with the number of rows that it applies to, and the first of them.
    notes: RefCell<BTreeMap<String, (usize, Vec<u32>)>>,
}

impl Findings {
    pub fn problem(&self, problem: Problem) {
        self.problems.borrow_mut().push(problem);
    }

    pub fn problem_count(&self) -> usize {
        self.problems.borrow().len()
    }

    /// Adds a note about a row, or about the whole file with row 0.
    pub fn note(&self, row: u32, text: impl Into<String>) {
        let mut notes = self.notes.borrow_mut();
        let (count, rows) = notes.entry(text.into()).or_default();
        *count += usize::from(row > 0);
        if row > 0 && rows.len() < 5 {
            rows.push(row);
        }
    }

    pub fn finish<T>(&self, content: T) -> Outcome<T> {
        let mut problems = self.problems.take();
        if !problems.is_empty() {
            problems.sort_by(|a, b| {
                (&a.sheet, a.row, a.column.len(), &a.column, &a.message).cmp(&(
                    &b.sheet,
                    b.row,
                    b.column.len(),
                    &b.column,
                    &b.message,
                ))
            });
            problems.dedup();
            return Err(problems);
        }
        let notes = self.notes.take().into_iter().map(|(text, (count, rows))| {
            let first = rows.iter().map(u32::to_string).collect::<Vec<_>>().join(", ");
            match count {
                0 => text,
                1 => format!("{text} (row {first})"),
                _ if count == rows.len() => format!("{text} (rows {first})"),
                _ => format!("{text} (rows {first} and {} more)", count - rows.len()),
            }
        });
        Ok(Read { content, notes: notes.collect() })
    }
}

/// The data rows of every sheet that holds this kind of table. Fails if there are none.
pub(crate) fn records<'a>(
    book: &'a Workbook,
    kind: Kind,
    findings: &'a Findings,
) -> Result<Vec<Record<'a>>, Vec<Problem>> {
    let template = format!("'millpool template {} FILE' writes an example", kind.name());
    let mut why_none = format!("the file is empty; {template}");
    let mut records = Vec::new();
    let sheets: Vec<&Sheet> = book.sheets.iter().filter(|sheet| !sheet.rows.is_empty()).collect();
    for sheet in &sheets {
        let header = Header::find(sheet, kind);
        let score = header.columns.len();
        let others = Kind::ALL.into_iter().filter(|other| *other != kind);
        let better = others.map(|other| (Header::find(sheet, other).columns.len(), other.name())).max();
        let better = better.filter(|(other, _)| *other > score.max(2));
        let is_enough =
            score >= 2 || (score == 1 && (sheets.len() == 1 || header.column(Field::Date).is_some()));
        if sheet.hidden || better.is_some() || !is_enough {
            let why = if sheet.hidden {
                "it is hidden".to_owned()
            } else {
                format!("it has no table of {}", kind.name())
            };
            findings.note(0, format!("sheet '{}' is ignored: {why}", header.sheet));
            why_none = match better {
                Some((_, other)) => {
                    format!("no table of {} was found; try 'millpool import {other}'", kind.name())
                }
                None => format!("no row with known column names was found; {template}"),
            };
            continue;
        }
        why_none = "the table has a header but no rows".to_owned();
        read_sheet(sheet, Arc::new(header), findings, &mut records);
    }
    match records.len() {
        0 => Err(vec![Problem::of_file(why_none)]),
        rows if rows > ROWS_MAX => Err(vec![Problem::of_file(too_many_rows())]),
        _ => Ok(records),
    }
}

fn read_sheet<'a>(
    sheet: &'a Sheet,
    header: Arc<Header>,
    findings: &'a Findings,
    records: &mut Vec<Record<'a>>,
) {
    check_header(&header, findings);
    let body = &sheet.rows[header.body..];
    let decimals = Decimals::of(sheet.separator, &header, body);
    let titles = sheet.rows.iter().find(|row| row.number == header.row);
    for row in body {
        let source = Source { header: Arc::clone(&header), row: row.number };
        let mut cells = header.columns.iter().filter_map(|column| row.cell(column.index)).peekable();
        let is_title = |cell: &crate::workbook::Cell| {
            titles.and_then(|row| row.cell(cell.column)).is_some_and(|title| title.text == cell.text)
        };
        if cells.peek().is_none() || cells.all(is_title) {
            continue;
        }
        if is_footer(row) {
            findings.note(row.number, "totals and footers are ignored");
        } else if row.width > header.width && row.cells.last().is_some_and(|cell| cell.column >= header.width)
        {
            let message = "the row has more cells than the header; put quotation marks around values that contain the separator";
            findings.problem(source.at(&[], message.to_owned()));
            records.push(Record { source, row, decimals, findings });
        } else {
            records.push(Record { source, row, decimals, findings });
        }
    }
}

fn check_header(header: &Arc<Header>, findings: &Findings) {
    let source = Source { header: Arc::clone(header), row: header.row };
    for column in header.columns.iter().filter(|column| column.unit.unsupported) {
        let message =
            "this unit is not supported here; use s, min, h or d, mm or µm, g, kg or t, CNY or CNY/h";
        findings.problem(source.at(&[column.field], message.to_owned()));
    }
    for column in &header.repeated {
        let message =
            format!("column {} has the same name; rename or delete one of them", letters(column.index));
        findings.problem(source.at(&[column.field], message));
    }
    if !header.ignored.is_empty() {
        let sheet =
            if header.sheet.is_empty() { String::new() } else { format!(" of sheet '{}'", header.sheet) };
        findings.note(0, format!("ignored columns{sheet}: {}", ignored(header)));
    }
}

fn ignored(header: &Header) -> String {
    let names =
        header.ignored.iter().map(|(index, title)| format!("{} '{}'", letters(*index), excerpt(title)));
    names.collect::<Vec<_>>().join(", ")
}

/// The problem of a column that a row needs and the header lacks.
pub(crate) fn missing_column(header: &Header, names: &str) -> Problem {
    let unknown = if header.ignored.is_empty() {
        String::new()
    } else {
        format!(", or rename one of {}", ignored(header))
    };
    let message = format!("a column is missing; add {names}{unknown}");
    Problem { sheet: header.sheet.clone(), row: header.row, message, ..Problem::default() }
}

/// Whether a row holds totals, signatures or remarks.
fn is_footer(row: &Row) -> bool {
    const TOTALS: [&str; 9] =
        ["total", "totals", "subtotal", "grandtotal", "sum", "合计", "总计", "小计", "汇总"];
    const OPENINGS: [&str; 14] = [
        "合计", "总计", "小计", "制表", "编制", "审核", "批准", "填表", "注:", "备注:", "说明:", "note:",
        "notes:", "```",
    ];
    let is_word =
        |cell: &&crate::workbook::Cell| !cell.merged && !cell.text.starts_with(|c: char| c.is_ascii_digit());
    row.cells.iter().find(is_word).is_some_and(|cell| {
        let (text, is_first) = (
            fold(&cell.text),
            row.cells.iter().find(|cell| !cell.merged).is_some_and(|first| first.column == cell.column),
        );
        TOTALS.contains(&key(&text).as_str())
            || (is_first && OPENINGS.iter().any(|word| text.starts_with(word)))
    })
}
