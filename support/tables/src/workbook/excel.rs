//! xlsx and xls.

use super::marks::{self, Marks};
use super::{Budget, CELLS_MAX, UNPACKED_BYTES_MAX, too_large_unpacked, trimmed};
use crate::sheet::{Cell, CellKind, Row, Sheet};
use crate::text::excerpt;
use calamine::{
    Data, Dimensions, ExcelDateTime, Reader as _, SheetType, SheetVisible, Xls, XlsError, XlsOptions, Xlsx,
};
use millpool_messages::{Message, msg};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::io::{self, Cursor, Read as _};

fn unreadable(error: impl Display) -> Message {
    msg!(
        "table-file-unreadable",
        "the file cannot be read as an Excel workbook ({why}); open it and save it as xlsx, without a password",
        why = excerpt(&error.to_string())
    )
}

pub(super) fn xlsx(bytes: &[u8], budget: &mut Budget) -> Result<Vec<Sheet>, Message> {
    check_unpacked_size(bytes, budget)?;
    let mut book = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
    let (mut sheets, mut formatting) = (Vec::new(), marks::xlsx::Reader::new(bytes).map_err(unreadable)?);
    for sheet in worksheets(book.sheets_metadata()) {
        let mut grid = Grid { rows: BTreeMap::new(), budget };
        // Cell by cell: a dense range would take memory for every empty cell of the used range.
        let mut reader = book.worksheet_cells_reader(&sheet.name).map_err(unreadable)?;
        while let Some(cell) = reader.next_cell_with_formula_metadata().map_err(unreadable)? {
            match Data::from(cell.value) {
                Data::Empty if cell.formula.is_some() => grid.put(cell.pos, CellKind::Uncalculated, "=")?,
                value => grid.put_value(cell.pos, &value)?,
            }
        }
        drop(reader);
        let merged = book.merge_cells_by_sheet_name(&sheet.name).map_err(unreadable)?;
        let marks = formatting.sheet(&sheet.name).map_err(unreadable)?;
        let rows = grid.finish(&merged, &marks)?;
        sheets.push(marks.apply_to_sheet(Sheet { rows, ..sheet }));
    }
    Ok(sheets)
}

pub(super) fn xls(bytes: &[u8], budget: &mut Budget) -> Result<Vec<Sheet>, Message> {
    let mut options = XlsOptions::default();
    options.max_cells = CELLS_MAX;
    let mut book = Xls::new_with_options(Cursor::new(bytes), options).map_err(|error| match error {
        XlsError::CellLimitExceeded { .. } => {
            msg!("table-file-range", "the used range has more than the limit of 3,000,000 cells; delete stray cells, or save the file as xlsx")
        }
        error => unreadable(error),
    })?;
    let (mut sheets, formatting) = (Vec::new(), marks::xls::Reader::new(bytes).map_err(unreadable)?);
    for sheet in worksheets(book.sheets_metadata()) {
        let mut grid = Grid { rows: BTreeMap::new(), budget };
        let range = book.worksheet_range(&sheet.name).map_err(unreadable)?;
        let (top, left) = range.start().unwrap_or_default();
        for (row, column, value) in range.used_cells() {
            grid.put_value((top + row as u32, left + column as u32), value)?;
        }
        let merged = book.merge_cells_by_sheet_name(&sheet.name).map_err(unreadable)?;
        let marks = formatting
            .sheet(book.sheets_metadata().iter().take_while(|other| other.name != sheet.name).count());
        let rows = grid.finish(&merged, &marks)?;
        sheets.push(marks.apply_to_sheet(Sheet { rows, ..sheet }));
    }
    Ok(sheets)
}

/// Each worksheet once, without its rows.
fn worksheets(all: &[calamine::Sheet]) -> Vec<Sheet> {
    let mut seen = std::collections::BTreeSet::new();
    all.iter()
        .filter(|sheet| sheet.typ == SheetType::WorkSheet && seen.insert(&sheet.name))
        .map(|sheet| Sheet {
            name: sheet.name.clone(),
            hidden: sheet.visible != SheetVisible::Visible,
            ..Sheet::default()
        })
        .collect()
}

/// Checks the declared sizes first, which is quick, and then the real ones, because a declared size can be wrong.
fn check_unpacked_size(bytes: &[u8], budget: &mut Budget) -> Result<(), Message> {
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
    if archive.decompressed_size().is_some_and(|size| size > u128::from(UNPACKED_BYTES_MAX)) {
        return Err(too_large_unpacked());
    }
    let mut left = UNPACKED_BYTES_MAX - budget.unpacked;
    for index in 0..archive.len() {
        let mut part = archive.by_index(index).map_err(unreadable)?.take(left + 1);
        let size = io::copy(&mut part, &mut io::sink()).map_err(unreadable)?;
        left = left.checked_sub(size).ok_or_else(too_large_unpacked)?;
        budget.unpacked += size;
    }
    Ok(())
}

/// A sheet while it is read.
struct Grid<'a> {
    rows: BTreeMap<u32, Vec<Cell>>,
    budget: &'a mut Budget,
}

impl Grid<'_> {
    fn put_value(&mut self, at: (u32, u32), value: &Data) -> Result<(), Message> {
        match value {
            Data::Empty => Ok(()),
            Data::String(text) => self.put(at, CellKind::Text, trimmed(text)),
            Data::Int(number) => self.put(at, CellKind::Number, &number.to_string()),
            Data::Float(number) => self.put(at, CellKind::Number, &as_displayed(*number)),
            // Excel gives a typed 25:30 a format with seconds.
            Data::DateTime(time) if (1.0..2.5).contains(&time.as_f64()) => {
                self.put(at, CellKind::HoursMinutes, &date_or_time(time))
            }
            Data::DateTime(time) => self.put(at, CellKind::Text, &date_or_time(time)),
            other => self.put(at, CellKind::Text, &other.to_string()),
        }
    }

    fn put(&mut self, (row, column): (u32, u32), kind: CellKind, text: &str) -> Result<(), Message> {
        if !text.is_empty() {
            let cells = self.rows.entry(row).or_default();
            self.budget.spend(usize::from(cells.is_empty()), 1, text.len())?;
            cells.push(Cell { kind, ..Cell::new(column, text) });
        }
        Ok(())
    }

    fn sort(&mut self) {
        for cells in self.rows.values_mut() {
            cells.sort_by_key(|cell| cell.column);
            cells.dedup_by_key(|cell| cell.column);
        }
    }

    /// Copies the value of each merged range into the rows below that have values of their own.
    fn finish(mut self, merged: &[Dimensions], marks: &Marks) -> Result<Vec<Row>, Message> {
        self.sort();
        for (row, cells) in &mut self.rows {
            cells.iter_mut().for_each(|cell| marks.apply_to_cell(*row, cell));
        }
        let top = |range: &Dimensions| {
            let cells = self.rows.get(&range.start.0).filter(|_| range.end.0 > range.start.0)?;
            let cell = &cells[cells.binary_search_by_key(&range.start.1, |cell| cell.column).ok()?];
            Some((*range, cell))
        };
        let mut copies = Vec::new();
        for (range, cell) in merged.iter().filter_map(top) {
            for (row, _) in self.rows.range(range.start.0 + 1..=range.end.0) {
                self.budget.spend(0, 1, cell.text.len())?;
                copies.push((*row, Cell { merged: true, text: cell.text.clone(), ..*cell }));
            }
        }
        for (row, cell) in copies {
            self.rows.entry(row).or_default().push(cell);
        }
        self.sort();
        let rows = self.rows.into_iter();
        Ok(rows
            .map(|(row, cells)| Row { number: row.saturating_add(1), hidden: false, width: 0, cells })
            .collect())
    }
}

/// A number with the 15 significant digits that Excel keeps, so that 0.1 + 0.2 is 0.3.
fn as_displayed(number: f64) -> String {
    if number.fract() == 0.0 {
        return number.to_string();
    }
    format!("{number:.14e}").parse().unwrap_or(number).to_string()
}

/// A date, or a time of day or duration as h:mm:ss.
fn date_or_time(time: &ExcelDateTime) -> String {
    /// Smaller values are durations or times, whatever the cell's format; larger ones are after the year 9999.
    const DATES: std::ops::Range<f64> = 367.0..2_957_000.0;
    let days = time.as_f64();
    if time.is_datetime() && DATES.contains(&days) {
        return match time.to_ymd_hms_milli() {
            (year, month, day, 0, 0, 0, _) => format!("{year}-{month:02}-{day:02}"),
            (year, month, day, h, m, s, _) => format!("{year}-{month:02}-{day:02} {h:02}:{m:02}:{s:02}"),
        };
    }
    if !(0.0..DATES.start).contains(&days) {
        return as_displayed(days);
    }
    let ms = (days * 86_400_000.0).round() as u64;
    let whole = format!("{}:{:02}:{:02}", ms / 3_600_000, ms / 60_000 % 60, ms / 1000 % 60);
    if ms.is_multiple_of(1000) { whole } else { format!("{whole}.{:03}", ms % 1000) }
}
