//! An order's route from its rows.

use super::grouping::{Rows, STEP};
use crate::catalogue::Names;
use crate::cell::Record;
use crate::columns::Field;
use crate::problem::Source;
use crate::text::fold;
use crate::values::{self, Rounding};
use millpool_proto::v1::{Operation, Order, PauseRule};

/// Most operations of a route.
const ROUTE_MAX: usize = 16;
/// Longest wait, days.
const WAIT_MAX_D: u64 = 90;
/// Longest setup or run, days.
const WORK_MAX_D: u64 = 30;

/// A step number, such as `10`, `0010`, `OP10` or `10.5`, in thousandths.
fn number(text: &str) -> Option<u64> {
    let text = fold(text);
    let bare = ["op", "step", "工序", "第", "#"]
        .iter()
        .fold(text.as_str(), |text, word| text.trim_start_matches(word));
    values::scaled(bare.trim_matches([' ', '-', '序', '道']), 1000, Rounding::Exact)
}

pub(super) fn step_number(record: &Record) -> Option<u64> {
    number(&record.cell(Field::Step).or_else(|| record.cell(Field::Operation))?.text)
}

/// Sets the order's route and its outside step before the first operation. Returns the row of each operation.
pub(super) fn read(rows: &Rows, classes: &Names, outside: &Names, order: &mut Order) -> Vec<Source> {
    let findings = rows.first().findings;
    let problems = findings.problem_count();
    let mut sources = Vec::new();
    for record in in_sequence(rows) {
        match step(record, classes, outside) {
            Some(Step::Machining(operation)) => {
                order.route.push(operation);
                sources.push(record.source.clone());
            }
            Some(Step::Outside { name, wait_s }) => {
                let (total_s, names) = match order.route.last_mut() {
                    Some(before) => (&mut before.wait_s, &mut before.outside_step),
                    None => (&mut order.wait_before_s, &mut order.outside_step_before),
                };
                *total_s = total_s.saturating_add(wait_s);
                let separator = if names.is_empty() || name.is_empty() { "" } else { ", " };
                *names = format!("{names}{separator}{name}").chars().take(100).collect();
            }
            None => {}
        }
    }
    if let Some(source) = sources.get(ROUTE_MAX) {
        findings.problem(
            source.at(&[], format!("the order has more than the limit of {ROUTE_MAX} machining steps")),
        );
    }
    if sources.is_empty() && findings.problem_count() == problems {
        rows.require(&[Field::Class, Field::Process, Field::Operation], "'process' (工序)");
        rows.require(&[Field::Run, Field::RunPerLot], "'run (min/piece)' (单件工时)");
        if findings.problem_count() == problems {
            findings.problem(rows.first().source.at(&[], "the order has no step on a machine".to_owned()));
        }
    }
    sources
}

/// The rows that hold a step, by step number if they have one.
fn in_sequence<'a>(rows: &Rows<'a>) -> Vec<&'a Record<'a>> {
    let mut steps = Vec::new();
    for record in rows.records.iter().filter(|record| STEP.iter().any(|field| record.has(*field))) {
        let typed =
            record.parse(Field::Step, |text| number(text).ok_or_else(|| "a step number, e.g. 10".to_owned()));
        steps.push((typed.or_else(|| step_number(record)), *record));
    }
    let fields = [Field::Step, Field::Operation];
    if let Some(((_, first), others)) = steps.split_first() {
        for (_, record) in others.iter().filter(|(_, record)| record.source.sheet() != first.source.sheet()) {
            let message =
                format!("sheet '{}' has this order too; delete one, or choose a sheet", first.source.sheet());
            record.problem(Field::Reference, message);
        }
    }
    if steps.len() > 1 && steps.iter().any(|(number, _)| number.is_some()) {
        for (_, record) in
            steps.iter().filter(|(number, record)| number.is_none() && !record.has(Field::Step))
        {
            let message = "the order's other steps have numbers; give this one a number too".to_owned();
            record.findings.problem(record.source.at(&fields, message));
        }
        steps.sort_by_key(|(number, _)| *number);
        for pair in steps.windows(2).filter(|pair| pair[0].0.is_some() && pair[0].0 == pair[1].0) {
            let message = format!("row {} of the same order has this step number too", pair[0].1.source.row);
            pair[1].1.findings.problem(pair[1].1.source.at(&fields, message));
        }
    }
    steps.into_iter().map(|(_, record)| record).collect()
}

enum Step {
    Machining(Operation),
    Outside { name: String, wait_s: u32 },
}

fn step(record: &Record, classes: &Names, outside: &Names) -> Option<Step> {
    let is_name = |field: &Field| {
        record.cell(*field).is_some_and(|cell| *field != Field::Operation || number(&cell.text).is_none())
    };
    let names: Vec<Field> =
        [Field::Class, Field::Process, Field::Operation].into_iter().filter(is_name).collect();
    let among =
        |known: &Names, field: &Field| record.cell(*field).is_some_and(|cell| known.id(&cell.text).is_some());
    let class = names.iter().find(|field| among(classes, field));

    let problems = record.findings.problem_count();
    let setup_s = record.duration_s(Field::Setup, WORK_MAX_D).unwrap_or(0);
    let run_ms = record.duration_ms(Field::Run, WORK_MAX_D).unwrap_or(0);
    let lot_s = record.duration_s(Field::RunPerLot, WORK_MAX_D).unwrap_or(0);
    let wait_s = record.duration_s(Field::Wait, WAIT_MAX_D).unwrap_or(0);
    let times_are_read = record.findings.problem_count() == problems;
    let runs = run_ms > 0 || lot_s > 0;

    let is_outside = class.is_none() && names.iter().any(|field| among(outside, field));
    let only_waits =
        !runs && (wait_s > 0 || (!times_are_read && record.has(Field::Wait) && !record.has(Field::Run)));
    if is_outside || only_waits {
        if times_are_read && (run_ms > 0 || wait_s + lot_s == 0) {
            let message = "this step is done outside the pool; give its whole duration in a column 'wait (h)', and no run time";
            record.findings.problem(record.source.at(&[Field::Wait, Field::Run], message.to_owned()));
        }
        let name = names.iter().find(|field| **field != Field::Class).or(names.first());
        let name = name.and_then(|field| record.text(*field, 100)).unwrap_or_default();
        return Some(Step::Outside { name, wait_s: wait_s + lot_s + setup_s });
    }

    if names.is_empty() {
        let fields: &[Field] = if record.has(Field::Operation) {
            &[Field::Class, Field::Process]
        } else {
            &[Field::Class, Field::Process, Field::Operation]
        };
        record.require(fields, "'process' (工序) or 'class' (设备类型)");
    }
    let class_name =
        class.or(names.first()).and_then(|field| record.parse(*field, |text| classes.class_name(text)));
    if times_are_read && !runs {
        if record.has(Field::Run) || record.has(Field::RunPerLot) {
            record.findings.problem(
                record.source.at(&[Field::Run, Field::RunPerLot], "the run time must be above 0".to_owned()),
            );
        } else {
            record.require(&[Field::Run, Field::RunPerLot], "'run (min/piece)' (单件工时)");
        }
    }
    let pause = record.parse(Field::Pause, values::pause_rule).unwrap_or_else(|| {
        record.findings.note(0, "default pause rule: between pieces");
        PauseRule::BetweenPieces
    });
    if !record.has_column(Field::Setup) {
        record.findings.note(0, "default setup time: 0");
    }
    let operation = Operation {
        axes_min: record.count(Field::Axes, 0..=9).unwrap_or(0),
        tolerance_um: record.tolerance_um(Rounding::Down).unwrap_or(0),
        certificates: record.list(Field::Certificates).unwrap_or_default(),
        setup_family: record.text(Field::Family, 40).unwrap_or_default(),
        setup_s,
        run_ms_per_piece: run_ms as u32,
        run_s_per_lot: lot_s,
        wait_s,
        pause: pause.into(),
        class_name: class_name?,
        ..Operation::default()
    };
    Some(Step::Machining(operation))
}
