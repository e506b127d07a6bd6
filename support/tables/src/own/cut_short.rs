//! Signs that the end of an export is lost.

use super::lines::{Line, Standing};
use super::outside::is_carrier;
use super::statuses::is_cancelled;
use super::steps::listed_names;
use crate::Workbook;
use crate::cell::Record;
use crate::decision::{Basis, Options, REFUSE, TAKE};
use crate::export::step_name;
use crate::findings::{Findings, Suggestion};
use crate::mapping::Topic;
use crate::problem::Problem;
use crate::text::{digest, excerpt};
use crate::words::pattern;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{OwnStep, OwnStepStatus};

/// This many full rows show that the export writes its empty cells too.
const FULL_ROWS_MIN: usize = 3;
/// If this many orders lose steps, the file may be sorted by step or machine and cut short.
const SHORTENED_ORDERS_MIN: usize = 3;

/// Asks about a doubt that concerns the whole file, and suggests the first answer. A refusal is an error that leaving
/// out faulty orders does not remove.
pub(super) fn ask(
    findings: &Findings,
    rule: &str,
    answers: &'static [&'static str],
    question: Message,
    samples: Vec<String>,
) -> String {
    let answer = findings.decide(Topic::Rules, rule, || Suggestion {
        value: answers[0].to_owned(),
        question: Some(question.clone()),
        options: Options::Words(answers),
        basis: Basis::Guess,
        place: Problem::default(),
        samples,
    });

    if answer == REFUSE && findings.mapping.get(Topic::Rules, rule).is_some() {
        findings.problem(Problem::of_file(msg!(
            "table-cut-refused",
            "{question} Export the file again, or change this answer in the mapping",
            question
        )));
    }
    answer
}

pub(super) fn check(book: &Workbook, records: &[Record], lines: &[Line]) {
    let mut last_rows = Vec::new();
    for sheet in records.chunk_by(|a, b| a.source.sheet() == b.source.sheet()) {
        let Some((last, others)) = sheet.split_last() else { continue };
        last_rows.push(last);

        if is_broken_off(book, last, others) {
            let question = msg!(
                "table-ask-cut-row",
                "the file ends in the middle of row {row}; is it complete?",
                row = last.source.row
            );
            let cells: Vec<_> = last.row.cells.iter().map(|cell| &*cell.text).collect();
            // A closing line such as "250 rows" then needs only one answer.
            return confirm(last, &pattern(&cells.join(",")), question);
        }
    }

    let is_last = |row: &&Record| last_rows.iter().any(|last| std::ptr::eq(last.row, row.row));
    let shortened: Vec<_> = lines.iter().filter_map(|line| Some((line, lost_step(line)?))).collect();
    let is_widespread = shortened.len() >= SHORTENED_ORDERS_MIN;
    if let Some((line, step)) =
        shortened.iter().find(|(line, _)| is_widespread || line.rows.steps.iter().any(is_last))
    {
        let question = msg!(
            "table-ask-cut-route",
            "order {order} no longer has its step '{step}', so the file may be cut short; is it complete?",
            order = excerpt(&line.order.reference),
            step = excerpt(step)
        );
        confirm(line.rows.first(), &format!("{}\n{step}", line.order.reference), question);
    }
}

/// The answer holds only for this `case`.
fn confirm(row: &Record, case: &str, question: Message) {
    ask(row.findings, &format!("cut-short: {}", digest(case, 6)), &[REFUSE, TAKE], question, row.samples());
}

/// Whether a CSV file ends with its only row that lacks cells.
fn is_broken_off(book: &Workbook, last: &Record, others: &[Record]) -> bool {
    let is_full = |record: &Record| record.row.width >= last.source.header.width;
    let ended =
        book.sheets.iter().find(|sheet| sheet.rows.last().is_some_and(|row| std::ptr::eq(row, last.row)));
    let Some(sheet) = ended.filter(|sheet| sheet.separator.is_some()) else { return false };
    if is_full(last) || others.is_empty() || !others.iter().all(is_full) {
        return false;
    }

    let is_here = |it: &Problem| it.row == last.source.row && it.sheet == last.source.sheet();
    (sheet.ends_within_line && others.len() >= FULL_ROWS_MIN)
        || last.findings.problems.borrow().iter().any(is_here)
}

/// Whether a planner has added a step to a numbered route. An import begins each name with the step's number.
fn is_planners(step: &OwnStep, route: &[OwnStep]) -> bool {
    let is_imported = |it: &OwnStep| step_name(it) != it.name;
    !is_imported(step) && route.iter().any(is_imported)
}

/// The name of an unfinished step that an imported order has lost without getting another.
fn lost_step<'a>(line: &Line<'a>) -> Option<&'a str> {
    let view = line.view.filter(|view| view.is_imported && line.standing != Standing::Skipped)?;
    let known = &line.known?.steps;
    let listed = listed_names(line);
    let is_known = |step: &OwnStep| known.iter().any(|old| old.name == step.name);
    let first_listed = known.iter().position(|step| listed.contains(&step.name))?;
    if !line.order.steps.iter().all(is_known) {
        return None;
    }

    let as_read = |old: &OwnStep| line.order.steps.iter().find(|step| step.name == old.name);
    let is_lost = |(at, old): &(usize, &OwnStep)| {
        let was_finished =
            view.steps.get(*at).is_some_and(|it| it.status() == OwnStepStatus::Done && !it.is_assumed);
        let may_be_dropped = *at < first_listed && !line.detail.lists_finished_steps;
        !(listed.contains(&old.name)
            || as_read(old).is_some()
            || is_carrier(old)
            || is_planners(old, known)
            || was_finished
            || may_be_dropped)
    };
    if let Some((_, step)) = known.iter().enumerate().find(is_lost) {
        return Some(&step.name);
    }

    let last = known.last().filter(|last| !last.outside_step.is_empty())?;
    let is_gone = as_read(last).is_some()
        && line.order.steps.last().is_some_and(|step| step.outside_step.is_empty())
        && line.order.steps.iter().all(|step| step.outside_step != last.outside_step)
        && !line.rows.steps.iter().any(|row| is_cancelled(row));
    is_gone.then_some(&last.outside_step)
}
