//! An order's route from its rows.

use super::TableStep;
use super::grouping::{Rows, STEP, ask_alternative, step_number};
use super::lines::by_value;
use super::times::{Times, seconds};
use crate::cell::Record;
use crate::columns::Field;
use crate::decision::{OUTSIDE, REFUSE, SKIP};
use crate::header::Column;
use crate::problem::Source;
use crate::step_names::{Match, StepNames, is_auxiliary};
use crate::step_numbers::number;
use crate::text::excerpt;
use crate::values::{self, Rounding};
use crate::words::{mentions, names_vendor, says_outsourced, yes_or_no};
use millpool_messages::msg;
use millpool_proto::v1::{Operation, Order, PauseRule};

/// Most operations of a route.
const ROUTE_MAX: usize = 16;
/// Most rows of a route, including outside steps.
const STEPS_MAX: usize = 1000;
/// The columns that name a step, the most descriptive first.
const NAMES: [Field; 3] = [Field::Process, Field::Operation, Field::Class];

/// Sets the order's route and its outside step before the first operation. Returns the row of each operation, and all
/// steps as they were read.
pub(super) fn read(rows: &Rows, names: &StepNames, order: &mut Order) -> (Vec<Source>, Vec<TableStep>) {
    let (first, findings) = (rows.first(), rows.first().findings);
    let (problems, quantity) = (findings.problem_count(), u64::from(order.quantity.max(1)));
    let (records, mut sources, mut steps) = (in_sequence(rows), Vec::new(), Vec::new());
    for (at, record) in records.iter().enumerate().take(STEPS_MAX) {
        let Some((step, class_name)) = step(&records, at, quantity, names) else { continue };
        if step.class_id.is_empty() {
            add_outside(order, &step);
        } else {
            order.route.push(operation(record, &step, class_name));
            sources.push(record.source.clone());
        }
        steps.push(step);
    }
    if let Some(source) = sources.get(ROUTE_MAX).or(records.get(STEPS_MAX).map(|record| &record.source)) {
        findings.problem(source.at(
            &[],
            msg!(
                "table-route-long",
                "the order has more than the limit of {most} machining steps",
                most = ROUTE_MAX
            ),
        ));
    }
    if sources.is_empty() && findings.problem_count() == problems {
        first.ask(
            "no-machining",
            &[],
            &[SKIP, REFUSE],
            msg!("table-no-machining", "the order has no step on a machine"),
        );
        first.note(msg!("table-no-machining-skipped", "orders without a step on a machine are skipped"));
    }
    (sources, steps)
}

fn add_outside(order: &mut Order, step: &TableStep) {
    let (total_s, names) = match order.route.last_mut() {
        Some(before) => (&mut before.wait_s, &mut before.outside_step),
        None => (&mut order.wait_before_s, &mut order.outside_step_before),
    };
    *total_s = u32::try_from(u64::from(*total_s) + u64::from(step.wait_s) + step.total_s).unwrap_or(u32::MAX);
    let separator = if names.is_empty() || step.name.is_empty() { "" } else { ", " };
    *names = format!("{names}{separator}{}", step.name).chars().take(100).collect();
}

/// The steps of one version, if a column says that the route has several.
fn one_version<'a>(steps: &[&'a Record<'a>]) -> Vec<&'a Record<'a>> {
    let columns = steps.iter().take(1).flat_map(|record| {
        let header = &record.source.header;
        header.ignored.iter().chain(header.column(Field::PartRevision))
    });
    for column in columns.filter(|column| {
        mentions(&column.title, "版本 版次 方案 路线 version rev routing")
            && !mentions(&column.title, "程序 program review")
    }) {
        let mut versions = by_value(steps, column);
        if let Some((_, second)) = versions.get(1) {
            let title = excerpt(&column.title);
            let question = msg!(
                "table-ask-version",
                "'{title}' changes within one route; use its last version, its first, or all steps?",
                title
            );
            let at = match second[0]
                .ask(&format!("route-versions: {title}"), &[], &["last", "first", "all"], question)
                .as_str()
            {
                "last" => versions.len() - 1,
                "first" => 0,
                _ => continue,
            };
            steps[0].note(msg!("table-version-used", "only one version of a route is read"));
            return versions.swap_remove(at).1;
        }
    }
    steps.to_vec()
}

/// Asks about unnumbered steps that repeat exactly, which may be two lots or a copy.
fn check_repetition(steps: &[&Record]) {
    let same = |(a, b): (&&Record, &&Record)| STEP.iter().all(|field| a.folded(*field) == b.folded(*field));
    let mut periods = (1..=steps.len() / 2).filter(|period| steps.len().is_multiple_of(*period));
    let Some(period) = periods.find(|period| steps.iter().zip(&steps[*period..]).all(same)) else { return };
    let again = steps[period];
    if step_number(again).is_none()
        && (period > 1 || again.cell(Field::Quantity).is_some_and(|cell| !cell.merged))
    {
        let question = msg!(
            "table-ask-repeated-route",
            "the steps from row {row} repeat here; if this is another lot, give it a line number",
            row = steps[0].source.row
        );
        again.ask("repeated-route", &NAMES, &["steps", REFUSE], question);
    }
}

/// Whether a row offers another machine for the step above. The pool chooses machines itself, so only the first row is read.
fn is_alternative(above: &Record, record: &Record) -> bool {
    let name = |record: &Record| [Field::Process, Field::Operation].map(|field| record.folded(field));
    let header = &record.source.header;
    let differs = |column: &Column| {
        mentions(&column.title, "设备 机床 机台 资源 machine equipment resource")
            && column.value(record.row).zip(column.value(above.row)).is_some_and(|(a, b)| a.text != b.text)
    };
    if name(record) == [None, None]
        || name(record) != name(above)
        || step_number(record) != step_number(above)
        || !header.columns.iter().chain(&header.ignored).any(differs)
    {
        return false;
    }
    let is_alternative = ask_alternative(record, "alternative-rows", true);
    if is_alternative {
        record.note(msg!(
            "table-alternative-skipped",
            "the pool chooses the machine, so only the first of a step's alternatives is read"
        ));
    }
    is_alternative
}

/// The rows that hold a step, by step number if they have one. An order without any is read as one step.
fn in_sequence<'a>(rows: &Rows<'a>) -> Vec<&'a Record<'a>> {
    let mut chosen = one_version(&rows.steps);
    chosen.dedup_by(|next, kept| is_alternative(kept, next));
    check_repetition(&chosen);
    let Some((first, others)) = chosen.split_first() else { return vec![rows.first()] };
    // A row within the merged cells of the step above only continues its description.
    let is_own =
        |record: &&&Record| STEP.iter().any(|field| record.cell(*field).is_some_and(|cell| !cell.merged));
    let mut steps = Vec::new();
    for record in std::iter::once(first).chain(others.iter().filter(is_own)) {
        let typed = record.parse(Field::Step, |text| {
            number(text).ok_or_else(|| msg!("table-expected-step-number", "a step number, e.g. 10"))
        });
        steps.push((typed.or_else(|| step_number(record)), *record));
    }
    let fields = [Field::Step, Field::Operation];
    if let Some(((_, first), others)) = steps.split_first() {
        for (_, record) in others.iter().filter(|(_, record)| record.source.sheet() != first.source.sheet()) {
            let message = msg!(
                "table-order-twice",
                "sheet '{sheet}' has this order too; delete one, or choose a sheet",
                sheet = first.source.sheet()
            );
            record.problem(Field::Reference, message);
        }
    }
    // An operation code may identify the kind of work instead of its position.
    let has_codes =
        first.source.header.column(Field::Step).is_some_and(|column| mentions(&column.title, "编号"));
    let keeps_rows = has_codes && !steps.is_sorted_by(|a, b| a.0 < b.0) && {
        let question = msg!(
            "table-ask-step-order",
            "the operation codes do not ascend; do the steps follow the rows or the numbers?"
        );
        first.ask("step-order", &fields, &["rows", "numbers"], question) == "rows"
    };
    if !keeps_rows && steps.len() > 1 && steps.iter().any(|(number, _)| number.is_some()) {
        for (_, record) in
            steps.iter().filter(|(number, record)| number.is_none() && !record.has(Field::Step))
        {
            let message = msg!(
                "table-step-unnumbered",
                "the order's other steps have numbers; give this one a number too"
            );
            record.findings.problem(record.source.at(&fields, message));
        }
        steps.sort_by_key(|(number, _)| *number);
        for pair in steps.windows(2).filter(|pair| pair[0].0.is_some() && pair[0].0 == pair[1].0) {
            let message = msg!(
                "table-step-twice",
                "row {row} of the same order has this step number too",
                row = pair[0].1.source.row
            );
            pair[1].1.findings.problem(pair[1].1.source.at(&fields, message));
        }
    }
    steps.into_iter().map(|(_, record)| record).collect()
}

/// The text that names a step in this column. `Operation` may hold a number instead.
fn name_in<'r>(record: &'r Record, field: Field) -> Option<&'r str> {
    record
        .cell(field)
        .map(|cell| &*cell.text)
        .filter(|text| field != Field::Operation || number(text).is_none())
}

fn is_outsourced(record: &Record) -> bool {
    let has_vendor = |column: &Column| {
        column.value(record.row).is_some_and(|cell| names_vendor(&column.title, &cell.text))
    };

    record.source.header.all(Field::Outsourced).any(has_vendor)
        || record
            .texts(Field::Outsourced)
            .any(|text| yes_or_no(text).unwrap_or_else(|| says_outsourced(text)))
        || NAMES.into_iter().flat_map(|field| record.texts(field)).any(says_outsourced)
}

/// The name of a step that is understood best, and its column.
fn best_name<'r>(record: &'r Record, names: &StepNames) -> Option<(Match, Field, &'r str)> {
    let known = [Field::Class, Field::Process, Field::Operation]
        .into_iter()
        .filter_map(|field| name_in(record, field).map(|name| (names.recognise(name).0, field, name)));
    // The machine outranks the cut: drilling on a lathe needs a lathe.
    known.min_by_key(|(quality, field, _)| match (quality, field) {
        (Match::Described, Field::Class) => (Match::Class, false),
        (Match::Unknown, Field::Class) => (Match::Unknown, true),
        _ => (*quality, false),
    })
}

/// A step and its class's name for a request. None if it is skipped or has a problem.
fn step(records: &[&Record], at: usize, quantity: u64, names: &StepNames) -> Option<(TableStep, String)> {
    let record = records[at];
    let problems = record.findings.problem_count();
    let (outsourced, waits) = (is_outsourced(record), record.has(Field::Wait));
    if !waits && !record.has_column(Field::RunPerLot) {
        record.fill(Field::Run);
    }
    let mut times = Times::read(records, at, quantity);
    let times_are_read = record.findings.problem_count() == problems;
    let only_waits =
        !times.runs() && (times.wait > 0 || (!times_are_read && waits && !record.has(Field::Run)));
    if best_name(record, names).is_none() && !only_waits && !outsourced {
        record.require(if record.has(Field::Operation) { &[Field::Process, Field::Class] } else { &NAMES });
    }
    let named = best_name(record, names);
    let mut class = match named {
        Some((quality, field, name))
            if !outsourced && (quality < Match::Partial || !only_waits || times.setup > 0) =>
        {
            record.parse(field, |_| Ok(names.decide(record, record.source.header.column(field), name)))?
        }
        None if !only_waits && !outsourced => return None,
        _ => OUTSIDE.to_owned(),
    };
    let name = NAMES.into_iter().find_map(|field| name_in(record, field)).unwrap_or_default();
    let name: String = name.chars().map(|c| if c.is_control() { ' ' } else { c }).take(100).collect();
    if !times_are_read {
        return None;
    }
    if class != SKIP
        && class != OUTSIDE
        && !only_waits
        && let Some(problem) = record.zero_rate()
    {
        record.findings.problem(problem);
        return None;
    }
    if !times.runs() && class != SKIP {
        class = without_run_time(record, &name, class, &mut times)?;
    }
    if class == SKIP {
        record.note(msg!("table-step-skipped", "the step '{name}' is skipped", name = excerpt(&name)));
        return None;
    }
    if class == OUTSIDE {
        if times.piece > 0 || named.is_some_and(|(_, _, name)| names.recognise(name).1 != OUTSIDE) {
            record.note(msg!(
                "table-step-outside",
                "'{name}' is an outside step: its time is planned, but no machine is booked",
                name = excerpt(&name)
            ));
        }
        // A subcontractor's lead time includes the work on the pieces.
        if outsourced && times.wait >= times.piece * quantity {
            times.piece = 0;
        }
        class.clear();
    } else if record.fill(Field::Setup) {
        times.setup = Times::read(records, at, quantity).setup;
    }
    let class_name = names.request_name(named.map_or("", |(_, _, name)| name), &class);
    let step = TableStep {
        row: record.source.row,
        name,
        class_id: class,
        setup_s: seconds(times.setup),
        run_ms_per_piece: u32::try_from(times.piece).unwrap_or(u32::MAX),
        run_s_per_lot: seconds(times.lot),
        wait_s: seconds(times.wait),
        total_s: times.work(quantity).div_ceil(1000),
    };
    Some((step, class_name))
}

/// What a step without a run time is: its class, `outside` or `skip`. None after a problem.
fn without_run_time(record: &Record, name: &str, class: String, times: &mut Times) -> Option<String> {
    let run = [Field::Run, Field::RunPerLot];
    let is_zero = run.iter().any(|field| record.has(*field));
    let answer = match (times.setup, times.wait) {
        (0, 0) if class == OUTSIDE => {
            let question = msg!(
                "table-outside-untimed",
                "this step is done outside the pool; give its whole duration in a column 'wait (h)', and no run time"
            );
            record.ask(
                &format!("no-time: {}", excerpt(name)),
                &[Field::Wait, Field::Run],
                &[SKIP, REFUSE],
                question,
            )
        }
        (0, 0) if is_auxiliary(&class) => {
            let question = msg!("table-ask-no-time", "the step has no time; fill it in, or skip the step");
            record.ask(&format!("no-time: {}", excerpt(name)), &run, &[SKIP, REFUSE], question)
        }
        (setup, wait) if class == OUTSIDE || (setup == 0 && wait > 0) => OUTSIDE.to_owned(),
        (_, 1..) => {
            let question = msg!(
                "table-ask-no-run",
                "the step has a setup and a wait but no run time; fill it in, or make it an outside step"
            );
            record.ask(&format!("no-run-time: {}", excerpt(name)), &run, &[OUTSIDE, REFUSE], question)
        }
        (1.., 0) if is_zero => {
            record.note(msg!(
                "table-setup-only",
                "a step with a run time of 0 takes only its setup time, whatever the quantity"
            ));
            times.lot = std::mem::take(&mut times.setup);
            class
        }
        _ if is_zero => {
            record
                .findings
                .problem(record.source.at(&run, msg!("table-run-zero", "the run time must be above 0")));
            return None;
        }
        _ => {
            record.require(&run);
            return None;
        }
    };
    (answer != REFUSE).then_some(answer)
}

fn operation(record: &Record, step: &TableStep, class_name: String) -> Operation {
    let pause = record.parse(Field::Pause, values::pause_rule).unwrap_or_else(|| {
        record.findings.note(0, msg!("table-default-pause", "default pause rule: between pieces"));
        PauseRule::BetweenPieces
    });
    if !record.has_column(Field::Setup) && step.setup_s == 0 {
        record.findings.note(0, msg!("table-default-setup", "default setup time: 0"));
    }
    Operation {
        axes_min: record.count(Field::Axes, 0..=9).unwrap_or(0),
        tolerance_um: record.tolerance_um(Rounding::Down).unwrap_or(0),
        certificates: record.list(Field::Certificates).unwrap_or_default(),
        setup_family: record.text(Field::Family, 40).unwrap_or_default(),
        setup_s: step.setup_s,
        run_ms_per_piece: step.run_ms_per_piece,
        run_s_per_lot: step.run_s_per_lot,
        wait_s: step.wait_s,
        pause: pause.into(),
        class_name,
        ..Operation::default()
    }
}
