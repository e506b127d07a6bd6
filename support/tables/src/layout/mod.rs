//! Which sheets hold the table, and which field each of their columns is.
//!
//! [`Header::find`] reads the names. `guess` looks at the columns with unknown names, `doubts` at units and at
//! columns that compete for a field. The mapping has the last word.

mod doubts;
mod guess;

use crate::catalogue::Names;
use crate::columns::{Field, Kind};
use crate::decision::Options;
use crate::findings::{Findings, Suggestion};
use crate::header::{Column, Header};
use crate::mapping::{Topic, subject_key};
use crate::problem::{Finding, letters, place};
use crate::sheet::{Row, Sheet};
use crate::step_names::StepNames;
use crate::text::excerpt;
use crate::words::is_one_of;
use crate::workbook::Workbook;
use millpool_messages::{Message, msg};
use millpool_proto::v1::Catalogue;
use std::collections::BTreeMap;

/// A column's type is judged by this many of its values.
const SAMPLES_MAX: usize = 50;

/// A column with its suggested reading.
struct Candidate<'a> {
    column: Column,
    /// False for a column that is ignored, perhaps in favour of another one for the same field.
    read: bool,
    question: Option<Message>,
    /// Its first distinct values.
    values: Vec<&'a str>,
}

/// A sheet whose columns are being assigned.
struct Draft<'a> {
    sheet: &'a Sheet,
    /// Its columns are only the values from above the table.
    header: Header,
    body: &'a [Row],
    candidates: Vec<Candidate<'a>>,
}

impl Candidate<'_> {
    fn is(&self, field: Field) -> bool {
        self.read && self.column.field == field
    }

    /// Whether more than half of its values pass a test.
    fn mostly(&self, test: impl Fn(&str) -> bool) -> bool {
        self.values.iter().filter(|value| test(value)).count() * 2 > self.values.len()
    }

    fn assign(&mut self, field: Field) {
        self.column = self.column.read_as(field);
        self.read = field != Field::Ignore;
    }

    fn suggest(&mut self, field: Field) {
        self.assign(field);
        self.question = Some(msg!(
            "table-ask-column",
            "the meaning of column '{title}' is not certain; choose its field, or ignore it",
            title = excerpt(&self.column.title)
        ));
    }

    fn answer(&self) -> String {
        if self.read { self.column.answer() } else { Field::Ignore.name().to_owned() }
    }
}

impl<'a> Draft<'a> {
    fn new(sheet: &'a Sheet, mut header: Header, kind: Kind) -> Self {
        let body = &sheet.rows[header.body..];
        let candidate = |column: Column| {
            let mut values = Vec::new();
            for cell in
                body.iter().filter_map(|row| row.cell(column.index)).filter(|cell| !cell.is_placeholder())
            {
                if values.len() == SAMPLES_MAX {
                    break;
                }
                if *cell.text != column.title && !values.contains(&&*cell.text) {
                    values.push(&*cell.text);
                }
            }
            Candidate { read: column.field != Field::Ignore, column, question: None, values }
        };
        let candidates = std::mem::take(&mut header.columns).into_iter().map(candidate).collect();
        let mut draft = Self { sheet, header, body, candidates };
        if kind == Kind::Orders && !guess::ORDER_NEEDS.iter().all(|fields| draft.has(fields)) {
            for column in draft.header.labelled_values(sheet) {
                if !draft.has(&[column.field]) {
                    draft.header.columns.push(column);
                }
            }
        }
        draft
    }

    fn has(&self, fields: &[Field]) -> bool {
        fields.iter().any(|field| {
            self.header.column(*field).is_some()
                || self.candidates.iter().any(|candidate| candidate.is(*field))
        })
    }

    fn has_steps(&self) -> bool {
        self.has(&[Field::Run, Field::RunPerLot, Field::Process, Field::Operation])
    }
}

/// The sheets that hold the table, each with its header. The error says why there is none.
pub(crate) fn sheets<'a>(
    book: &'a Workbook,
    catalogue: &Catalogue,
    findings: &Findings,
) -> Result<Vec<(&'a Sheet, Header)>, Message> {
    let mut drafts = drafts(book, findings)?;
    if findings.kind == Kind::Orders {
        mark_routings(&mut drafts);
    }
    let vocabulary = guess::Vocabulary {
        steps: StepNames::new(catalogue, &[]),
        materials: Names::new(&catalogue.materials),
    };
    guess::unknown_columns(&mut drafts, findings.kind, &vocabulary);
    let mut suggested = BTreeMap::new();
    let sheets = drafts.into_iter().map(|mut draft| {
        doubts::settle(&mut draft, findings.kind);
        apply_mapping(&mut draft, &mut suggested, findings);
        (draft.sheet, finish(draft, findings))
    });
    Ok(sheets.collect())
}

fn drafts<'a>(book: &'a Workbook, findings: &Findings) -> Result<Vec<Draft<'a>>, Message> {
    let kind = findings.kind.name();
    let mut why_none = msg!(
        "table-file-empty",
        "the file is empty; 'millpool template {kind} FILE' writes an example",
        kind
    );
    let sheets: Vec<&Sheet> = book.sheets.iter().filter(|sheet| !sheet.rows.is_empty()).collect();
    let ignore = |sheet: &Sheet| {
        let name = excerpt(&sheet.name);
        findings.note(
            0,
            if sheet.hidden {
                msg!("table-sheet-hidden", "sheet '{name}' is ignored: it is hidden", name)
            } else {
                msg!("table-sheet-other", "sheet '{name}' is ignored: it has no table of {kind}", name, kind)
            },
        );
    };
    let (mut drafts, mut unknown) = (Vec::new(), Vec::new());
    for sheet in &sheets {
        let header = Header::find(sheet, findings.kind);
        let score = header.score();
        let others = Kind::ALL.into_iter().filter(|other| *other != findings.kind);
        let better = others.map(|other| (Header::find(sheet, other).score(), other.name())).max();
        let better = better.filter(|(other, _)| *other > score.max(2) && header.column(Field::Run).is_none());
        why_none = match better {
            Some((_, other)) => msg!(
                "table-other-kind",
                "no table of {kind} was found; try 'millpool import {other}'",
                kind,
                other
            ),
            None => msg!(
                "table-no-header",
                "no row with known column names was found; 'millpool template {kind} FILE' writes an example",
                kind
            ),
        };
        if sheet.hidden || better.is_some() {
            ignore(sheet);
        } else if score >= 2 || (score == 1 && (sheets.len() == 1 || header.column(Field::Date).is_some())) {
            drafts.push(Draft::new(sheet, header, findings.kind));
        } else if header.columns.len() >= 3 && header.body < sheet.rows.len() {
            unknown.push(Draft::new(sheet, header, findings.kind));
        } else {
            ignore(sheet);
        }
    }
    // Sheets without known names are offered for mapping only if the others cannot be the whole table.
    let has_orders = drafts.iter().any(Draft::has_steps)
        && drafts.iter().any(|draft| draft.has(&[Field::Quantity, Field::Reference]));
    if drafts.is_empty() || (findings.kind == Kind::Orders && !has_orders) {
        drafts.extend(unknown);
    } else {
        unknown.iter().for_each(|draft| ignore(draft.sheet));
    }
    if drafts.is_empty() { Err(why_none) } else { Ok(drafts) }
}

/// Marks the sheets that describe parts instead of ordering them: routings and part lists.
fn mark_routings(drafts: &mut [Draft]) {
    let is_row_id = |candidate: &Candidate| {
        candidate.is(Field::Reference) && is_one_of(&candidate.column.title, "id 编号")
    };
    let orders_lack_steps =
        drafts.iter().any(|draft| !draft.has_steps() && draft.has(&[Field::Quantity, Field::Due]));
    let is_routing = |draft: &Draft| {
        let names_orders = draft.has(&[Field::Reference])
            && !(draft.has(&[Field::Part]) && draft.candidates.iter().any(is_row_id));
        let describes = draft.has_steps() || orders_lack_steps || draft.has(&[Field::Part]);
        describes
            && !names_orders
            && !draft.has(&[Field::Due, Field::Deadline])
            && (!draft.has(&[Field::Quantity]) || (draft.has_steps() && orders_lack_steps))
    };
    if drafts.iter().all(is_routing) {
        return;
    }
    for draft in drafts.iter_mut().filter(|draft| is_routing(draft)) {
        draft.header.is_routing = true;
        draft.header.columns.retain(|column| column.field != Field::Quantity);
        for candidate in &mut draft.candidates {
            match candidate.column.field {
                Field::Reference => candidate.assign(Field::Ignore),
                Field::Quantity => candidate.assign(Field::BatchSize),
                _ => {}
            }
        }
    }
}

/// `suggested` holds the suggestions for earlier sheets. A title that means something else here gets its own subject.
fn apply_mapping(
    draft: &mut Draft,
    suggested: &mut BTreeMap<(Topic, String), (String, bool)>,
    findings: &Findings,
) {
    let mut repeats = BTreeMap::new();
    for candidate in &mut draft.candidates {
        let value = candidate.answer();
        let mut subject = format!(
            "{}{}",
            if draft.header.is_routing { "routing: " } else { "" },
            excerpt(&candidate.column.title)
        );
        let repeat =
            repeats.entry(subject_key(Topic::Columns, &subject)).and_modify(|count| *count += 1).or_insert(1);
        if *repeat > 1 {
            subject = format!("{subject} #{repeat}");
        }
        let reading = (value.clone(), candidate.question.is_some());
        if *suggested.entry(subject_key(Topic::Columns, &subject)).or_insert_with(|| reading.clone())
            != reading
        {
            subject = format!("{}: {subject}", draft.header.sheet);
        }
        let suggest = || Suggestion {
            value: value.clone(),
            question: candidate.question.clone(),
            options: Options::Fields(findings.kind),
            place: place(&draft.header, draft.header.row, Some(&candidate.column)),
            samples: candidate.values.iter().take(3).map(|value| excerpt(value)).collect(),
        };
        let answered = |answer: &str| candidate.column.answered(answer, findings.kind);
        let answer = findings
            .decide_with(Topic::Columns, &subject, suggest, |answer| Some(answered(answer)?.answer()));
        if let Some(column) = answered(&answer).filter(|_| answer != value) {
            candidate.read = column.field != Field::Ignore;
            candidate.column = Column { dismissed: !candidate.read, ..column };
        }
    }
}

fn finish(draft: Draft, findings: &Findings) -> Header {
    let Draft { mut header, candidates, sheet, .. } = draft;
    header.columns.retain(|above| !candidates.iter().any(|candidate| candidate.is(above.field)));
    for column in &header.columns {
        findings.note(
            0,
            msg!(
                "table-value-above",
                "'{title}' is read from above the table",
                title = excerpt(&column.title)
            ),
        );
    }
    for Candidate { column, read, values, .. } in candidates {
        if !read {
            if findings.kind == Kind::Orders
                && !values.is_empty()
                && is_one_of(&column.title, "工序2 工序二 第二道工序 op2 op20 operation2 process2 step2")
            {
                let message =
                    msg!("table-steps-across", "the steps are side by side; give each step its own row");
                findings.problem(Finding::new(place(&header, header.row, Some(&column)), message));
            }
            header.ignored.push(column);
            continue;
        }
        let report =
            |message| findings.problem(Finding::new(place(&header, header.row, Some(&column)), message));
        if column.unit.unsupported {
            report(msg!(
                "table-unit-unsupported",
                "this unit is not supported here; use s, min, h or d, mm or µm, g, kg or t, CNY or CNY/h"
            ));
        }
        if let Some(other) = header.column(column.field).filter(|_| !column.field.can_repeat()) {
            report(msg!(
                "table-field-twice",
                "column {other} is read as '{field}' too; set one of them to 'ignore' in the mapping",
                other = letters(other.index),
                field = column.field.name()
            ));
        }
        if sheet.hides(column.index) {
            findings.note(
                0,
                msg!(
                    "table-hidden-column",
                    "the hidden column '{title}' is read",
                    title = excerpt(&column.title)
                ),
            );
        }
        header.columns.push(column);
    }
    header.is_routing &= header.column(Field::Quantity).or(header.column(Field::Reference)).is_none();
    header
}
