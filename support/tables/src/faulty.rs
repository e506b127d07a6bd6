//! Leaving out the orders that have errors, and collecting their rows for correction.

use crate::cell::Record;
use crate::columns::{Field, Kind};
use crate::decision::{Basis, Options, REFUSE, SKIP};
use crate::findings::{Findings, Suggestion};
use crate::mapping::{FAULTY_RULE, Topic};
use crate::problem::Problem;
use crate::review::Faulty;
use crate::sheet::CellKind;
use crate::text::excerpt;
use crate::write::{Table, Value};
use millpool_messages::msg;
use std::collections::BTreeMap;

/// Most characters of an Excel cell.
const CELL_CHARS_MAX: usize = 32_767;

/// An order with every row that it is read from.
pub(crate) struct Entry<'a> {
    pub reference: &'a str,
    /// Never empty.
    pub records: Vec<&'a Record<'a>>,
    /// Indices of other entries.
    pub waits_for: &'a [usize],
}

type ByRow<T> = BTreeMap<(String, u32), T>;

fn row_of(record: &Record) -> (String, u32) {
    (record.source.sheet().to_owned(), record.source.row)
}

/// Whether each order is faulty. If the user chooses to leave those out, their problems no longer stop the import.
pub(crate) fn set_aside(entries: &[Entry], findings: &Findings) -> Vec<bool> {
    let mut problems = ByRow::<Vec<Problem>>::new();
    for problem in findings.problems.borrow().iter() {
        let of_row = problems.entry((problem.sheet.clone(), problem.row)).or_default();
        of_row.extend((of_row.len() < 20 && !of_row.contains(problem)).then(|| problem.clone()));
    }
    let mut is_faulty: Vec<bool> = entries
        .iter()
        .map(|entry| entry.records.iter().any(|record| problems.contains_key(&row_of(record))))
        .collect();
    let only_contradicts = problems.values().flatten().all(|problem| findings.is_contradiction(problem));
    add_dependants(entries, &mut is_faulty, &mut problems);
    let faulty: Vec<_> =
        entries.iter().zip(&is_faulty).filter(|(_, is)| **is).map(|(entry, _)| entry).collect();
    // Steps side by side share a row, whose first record has the whole header.
    let rows: ByRow<&Record> = faulty
        .iter()
        .flat_map(|entry| &entry.records)
        .rev()
        .map(|record| (row_of(record), *record))
        .collect();
    problems.retain(|row, _| rows.contains_key(row));
    let mut result = Faulty {
        orders: faulty.len(),
        left_out: Vec::new(),
        has_others: faulty.len() < entries.len(),
        sheets: sheets(&rows, &problems),
    };
    if let Some(first) = problems.values().flatten().next()
        && result.has_others
        && ((only_contradicts && skips_contradictions(findings)) || skips(&faulty, first, findings))
    {
        findings.problems.borrow_mut().retain(|found| !rows.contains_key(&(found.sheet.clone(), found.row)));
        result.left_out = problems.into_values().flatten().collect();
    }
    findings.faulty.replace(result);
    is_faulty
}

fn add_dependants(entries: &[Entry], is_faulty: &mut [bool], problems: &mut ByRow<Vec<Problem>>) {
    let mut dependants = vec![Vec::new(); entries.len()];
    for (at, entry) in entries.iter().enumerate() {
        entry.waits_for.iter().for_each(|other| dependants[*other].push(at));
    }
    let mut pending: Vec<usize> = (0..entries.len()).filter(|at| is_faulty[*at]).collect();
    while let Some(cause) = pending.pop() {
        for &at in &dependants[cause] {
            if !std::mem::replace(&mut is_faulty[at], true) {
                let message = msg!(
                    "table-waits-for-faulty",
                    "the order waits for {other}, which cannot be imported; correct that one",
                    other = excerpt(entries[cause].reference)
                );
                let first = entries[at].records[0];
                problems
                    .entry(row_of(first))
                    .or_default()
                    .push(first.source.at(&[Field::Reference], message));
                pending.push(at);
            }
        }
    }
}

/// A planner cannot correct the floor's reports before the morning's import, so they stop it only
/// if the plant has asked for that.
fn skips_contradictions(findings: &Findings) -> bool {
    findings.kind == Kind::Own && findings.mapping.get(Topic::Rules, FAULTY_RULE).is_none()
}

/// A plant's daily export nearly always has some errors, so its answer can be saved. A buyer decides each time.
fn skips(faulty: &[&Entry], first: &Problem, findings: &Findings) -> bool {
    let suggest = || Suggestion {
        value: SKIP.to_owned(),
        question: Some(msg!(
            "table-ask-faulty",
            "orders with errors: {count}. Leave such orders out, and import the others? The first error: {first}",
            count = faulty.len(),
            first = &first.message
        )),
        options: Options::Words(&[SKIP, REFUSE]),
        basis: Basis::Evidence,
        place: first.clone(),
        samples: faulty.iter().take(3).map(|entry| excerpt(entry.reference)).collect(),
    };
    let has_answer = findings.mapping.get(Topic::Rules, FAULTY_RULE).is_some();
    findings.mapping.skips_errors
        || (findings.kind == Kind::Own
            && (has_answer || findings.needs_answers())
            && findings.decide(Topic::Rules, FAULTY_RULE, suggest) == SKIP)
}

fn sheets(rows: &ByRow<&Record>, problems: &ByRow<Vec<Problem>>) -> Vec<(Table, Vec<Vec<Problem>>)> {
    let records: Vec<&Record> = rows.values().copied().collect();
    let mut sheets = Vec::<(Table, _)>::new();
    for records in records.chunk_by(|a, b| a.source.sheet() == b.source.sheet()) {
        let mut table = table(records);
        if table.name.is_empty()
            || sheets.iter().any(|(other, _)| other.name.to_lowercase() == table.name.to_lowercase())
        {
            table.name += &format!("({})", sheets.len() + 1);
        }
        sheets.push((
            table,
            records.iter().map(|record| problems.get(&row_of(record)).cloned().unwrap_or_default()).collect(),
        ));
    }
    sheets
}

/// Rows of one sheet under its titles.
fn table(records: &[&Record]) -> Table {
    let header = &records[0].source.header;
    let mut columns: Vec<_> = header
        .columns
        .iter()
        .chain(&header.ignored)
        .chain(header.further_steps.iter().filter(|column| column.fixed.is_none()))
        .collect();
    columns.sort_by_key(|column| column.index);
    let clipped = |text: &str| text.chars().take(CELL_CHARS_MAX).collect::<String>();
    let row = |record: &&Record| {
        let cells = columns.iter().map(|column| {
            let Some(cell) = column.cell(record.row) else { return Value::from("") };
            let number = cell.text.parse().ok().filter(|_| cell.kind == CellKind::Number);
            number.map_or_else(|| clipped(&cell.text).into(), Value::Number)
        });
        cells.collect()
    };
    Table {
        name: header.sheet.chars().filter(|c| !"[]:*?/\\'".contains(*c)).take(25).collect(),
        header: columns.iter().map(|column| clipped(&column.title)).collect(),
        rows: records.iter().map(row).collect(),
    }
}
