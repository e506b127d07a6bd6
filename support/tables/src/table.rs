//! The data rows of all sheets that hold one kind of table.

use crate::cell::Record;
use crate::columns::Role;
use crate::decimals::Decimals;
use crate::findings::Findings;
use crate::header::Header;
use crate::layout;
use crate::problem::{Problem, Source, ignored_columns};
use crate::sheet::{Row, Sheet};
use crate::text::{fold, key};
use crate::traditional::simplified;
use crate::workbook::{ROWS_MAX, Workbook, too_many_rows};
use millpool_messages::msg;
use millpool_proto::v1::Catalogue;
use std::sync::Arc;

/// The data rows of every sheet that holds the table. If there are none, a problem says why.
pub(crate) fn records<'a>(
    book: &'a Workbook,
    catalogue: &Catalogue,
    findings: &'a Findings,
) -> Vec<Record<'a>> {
    let records = layout::sheets(book, catalogue, findings).and_then(|sheets| {
        let mut records = Vec::new();
        for (sheet, header) in sheets {
            read_sheet(sheet, Arc::new(header), findings, &mut records);
        }
        if records.len() > ROWS_MAX {
            Err(too_many_rows())
        } else if records.iter().all(|record| record.source.header.role != Role::Main) {
            Err(msg!("table-no-rows", "the table has a header but no rows"))
        } else {
            Ok(records)
        }
    });
    records.map_err(|why| findings.problem(Problem::of_file(why))).unwrap_or_default()
}

fn read_sheet<'a>(
    sheet: &'a Sheet,
    header: Arc<Header>,
    findings: &'a Findings,
    records: &mut Vec<Record<'a>>,
) {
    match (ignored_columns(&header), &header.sheet) {
        (columns, _) if columns.is_empty() => {}
        (columns, sheet) if sheet.is_empty() => {
            findings.note(0, msg!("table-ignored-columns", "ignored columns: {columns}", columns))
        }
        (columns, sheet) => findings.note(
            0,
            msg!(
                "table-ignored-sheet-columns",
                "ignored columns of sheet '{sheet}': {columns}",
                sheet,
                columns
            ),
        ),
    }
    let body = &sheet.rows[header.body..];
    let decimals = Decimals::of(sheet.separator, &header, body);
    let further: Vec<_> = header.step_headers().into_iter().map(Arc::new).collect();
    let titles = &sheet.rows[header.top..header.body];
    let columns =
        if header.columns.is_empty() && !header.is_routing() { &header.ignored } else { &header.columns };
    for row in body {
        let source = Source { header: Arc::clone(&header), row: row.number };
        let mut cells = columns
            .iter()
            .filter(|column| column.fixed.is_none())
            .filter_map(|column| row.cell(column.index))
            .peekable();
        let is_title = |cell: &crate::sheet::Cell| {
            titles.iter().filter_map(|row| row.cell(cell.column)).any(|title| title.text == cell.text)
        };
        if cells.peek().is_none() || cells.all(is_title) {
            continue;
        }
        if is_footer(row) {
            findings.note(row.number, msg!("table-footers", "totals and footers are ignored"));
        } else if row.width > header.width && row.cells.last().is_some_and(|cell| cell.column >= header.width)
        {
            let message = msg!(
                "table-row-wide",
                "the row has more cells than the header; put quotation marks around values that contain the separator"
            );
            findings.problem(source.at(&[], message));
            records.push(Record::new(source, row, decimals, findings));
        } else {
            records.push(Record::new(source, row, decimals, findings));
            for header in further.iter().filter(|header| {
                header.columns.iter().any(|column| {
                    column.fixed.is_none() && column.value(row).is_some_and(|cell| &*cell.text != "0")
                })
            }) {
                records.push(Record::new(
                    Source { header: Arc::clone(header), row: row.number },
                    row,
                    decimals,
                    findings,
                ));
            }
        }
    }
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
        |cell: &&crate::sheet::Cell| !cell.merged && !cell.text.starts_with(|c: char| c.is_ascii_digit());
    row.cells.iter().find(is_word).is_some_and(|cell| {
        let (text, is_first) = (
            simplified(fold(&cell.text)),
            row.cells.iter().find(|cell| !cell.merged).is_some_and(|first| first.column == cell.column),
        );
        TOTALS.contains(&key(&text).as_str())
            || (is_first && OPENINGS.iter().any(|word| text.starts_with(word)))
    })
}
