//! An order's steps with their machines, times and waits.

use super::dates::Dates;
use super::fleet::{Fleet, Place, is_unassigned};
use super::lines::{Line, Standing};
use super::progress::QUANTITY_MAX;
use super::read_step::{Read, Report, WAIT_MAX_D, is_timed, no_machining, pieces_done};
use super::steps::{self, Alternative};
use super::work::{order_time_s, whole_work_s, work_s};
use super::{constraints, contradictions, dropped, outside, reports, statuses, time_left, vendors};
use crate::cell::clipped;
use crate::columns::Field as F;
use crate::decision::{REFUSE, SKIP};
use crate::orders::load;
use crate::orders::times::{Times, seconds};
use crate::text::excerpt;
use crate::words::{IN_HOUSE, is_one_of, mentions, says_outsourced};
use millpool_messages::msg;
use millpool_proto::v1::{OwnChoice, OwnChoiceKind, OwnStep};

const STEPS_MAX: usize = 64;
/// Most rows of a route, with alternatives and repetitions.
const ROWS_MAX: usize = 2000;
const NUMBER_CHARS_MAX: usize = 20;
const CHOICES_MAX: usize = 100;
const WORK: [F; 2] = [F::Run, F::RunPerLot];

pub(super) fn has_started(step: &OwnStep) -> bool {
    !outside::is_carrier(step)
        && step.progress.as_ref().is_some_and(|progress| progress.is_running || progress.pieces_done > 0)
}

/// Sets a line's steps.
pub(super) fn read(line: &mut Line, fleet: &mut Fleet, constraints: &mut constraints::Reader, dates: &Dates) {
    let (first, quantity) = (line.rows.first(), line.order.quantity);
    if line.rows.steps.is_empty() && !first.fill(F::Machine) {
        first.findings.problem(first.source.at(
            &[F::Part, F::Reference],
            msg!(
                "table-own-no-route",
                "the order has no steps; add its routing, or choose the sheet and columns that hold it"
            ),
        ));
        return;
    }
    line.rows.steps.extend(line.rows.steps.is_empty().then_some(first));
    let too_long = || {
        first.problem(
            F::Reference,
            msg!(
                "table-route-long",
                "the order has more than the limit of {most} machining steps",
                most = STEPS_MAX
            ),
        )
    };
    if line.rows.steps.len().max(line.rows.fallback.len()) > ROWS_MAX {
        too_long();
        return;
    }
    let problems = first.findings.problem_count();
    let mut steps = steps::read(line);
    if steps.is_empty() && line.rows.steps.iter().all(|record| statuses::is_cancelled(record)) {
        (line.standing, line.order.quantity) = (Standing::Finished, 0);
        return;
    }
    // A step that can be done here or outside is planned here.
    for alternatives in steps.iter_mut().filter(|alternatives| alternatives.len() > 1) {
        let here = alternatives.iter().position(|alternative| {
            matches!(place(alternative, &timed(alternative, line), fleet), Place::Machines(_))
        });
        alternatives.rotate_left(here.unwrap_or(0));
    }

    let (mut route, sources): (Vec<Read>, Vec<&[Alternative]>) = steps
        .iter()
        .filter_map(|alternatives| Some((step(alternatives, line, fleet)?, &alternatives[..])))
        .unzip();
    constraints.read(route.iter_mut().map(|read| &mut read.step).zip(sources), line);
    read_floor(&mut route, line, fleet, dates);
    if first.findings.problem_count() > problems {
        return;
    }
    carry_pieces_back(&mut route);
    put_finished_first(&mut route, line);
    if route.last().is_some_and(|read| pieces_done(&read.step) == quantity) {
        line.standing = Standing::Finished;
    }
    let has_times = route.iter().any(|read| is_timed(&read.step));
    route.retain(|read| pieces_done(&read.step) == quantity || keeps(read, has_times));

    reports::state_progress(&mut route, quantity);
    let mut steps = outside::fold(route, line, dates);
    time_left::keep_finished_times(&mut steps, line);
    line.order.steps = steps;

    match line.order.steps.len() {
        0 => no_machining(line),
        1..=STEPS_MAX => load::check_step(
            first,
            line.order.steps.iter().map(|step| work_s(step, quantity)).max().unwrap_or(0),
        ),
        _ => too_long(),
    }
}

/// Completes the route from the known order, and reads where its pieces are.
fn read_floor<'a>(route: &mut Vec<Read<'a>>, line: &mut Line<'a>, fleet: &Fleet, dates: &Dates) {
    reports::count_last_step(route, line);
    vendors::time_by_dates(route, dates);
    dropped::restore(route, line, fleet);
    reports::settle_scrap(route, line);
    vendors::finish_short_lots(route, line, dates);
    vendors::read_states(route, line, dates);

    time_left::read_steps(route, line);
    match time_left::of_order_s(line) {
        Some(left_s) => time_left::read_order(route, line, left_s),
        None => share_order_time(route, line),
    }
    time_left::finish_spent_steps(route, line);

    if line.standing == Standing::Open {
        contradictions::resolve(route, line);
        // A count that was raised can use up its step's pieces.
        reports::settle_scrap(route, line);
    }
}

/// Steps are sometimes done out of sequence.
fn put_finished_first(route: &mut [Read], line: &Line) {
    let from_first_open = route.iter().skip_while(|read| read.is_finished(line));
    for read in from_first_open.filter(|read| read.is_finished(line) && line.standing == Standing::Open) {
        read.record.note(msg!(
            "table-out-of-sequence",
            "steps that are finished while an earlier one is open count as done out of sequence"
        ));
    }

    route.sort_by_key(|read| !read.is_finished(line));
}

/// A step with the times of one row.
fn timed(alternative: &Alternative, line: &Line) -> OwnStep {
    let (record, quantity) =
        (alternative.row_with(&WORK).unwrap_or(alternative.record), line.order.quantity.into());
    if !record.has_column(F::RunPerLot) && !line.rows.first().has_column(F::OrderTime) {
        record.fill(F::Run);
    }
    let times = if std::ptr::eq(record, alternative.record) {
        Times::read(&line.rows.steps, alternative.at, quantity)
    } else {
        Times::read(&[record], 0, quantity)
    };
    // A base quantity only scales the time, while a cycle takes as long for fewer pieces.
    let is_base = || {
        record
            .source
            .header
            .column(F::PiecesPerRun)
            .is_some_and(|column| mentions(&column.title, "基 班产 日产 base pershift"))
    };
    let (cycle_ms, pieces) = match times.cycle.filter(|_| !is_base()) {
        Some((ms, pieces)) => (ms + times.piece.saturating_sub(ms.div_ceil(pieces)) * pieces, pieces),
        None => (times.piece, 0),
    };
    OwnStep {
        setup_s: seconds(times.setup + record.duration_ms(F::Teardown, 1).unwrap_or(0)),
        cycle_ms: u32::try_from(cycle_ms).unwrap_or(u32::MAX),
        pieces_per_cycle: pieces as u32,
        lot_s: seconds(times.lot),
        wait_s: seconds(times.wait),
        waits_working_days: record.is_in_working_days(F::Wait),
        transfer_batch: alternative
            .row_with(&[F::Transfer])
            .and_then(|record| record.count(F::Transfer, 0..=QUANTITY_MAX))
            .unwrap_or(0),
        ..OwnStep::default()
    }
}

fn marks_outside(text: &str) -> Option<bool> {
    if is_one_of(text, IN_HOUSE) { Some(false) } else { says_outsourced(text).then_some(true) }
}

fn place(alternative: &Alternative, step: &OwnStep, fleet: &mut Fleet) -> Place {
    let record = alternative.record;
    let named = [F::Machine, F::Group]
        .into_iter()
        .filter_map(|field| Some((alternative.row_with(&[field])?, field)))
        .min_by_key(|(record, field)| record.cell(*field).is_some_and(|cell| is_unassigned(&cell.text)));
    let is_marked = record.flag(F::Outsourced, marks_outside) == Some(true);
    let has_lead = record.duration_s(F::VendorTime, WAIT_MAX_D).is_some_and(|lead_s| lead_s > 0);
    let has_vendor = record.has(F::Vendor) && (has_lead || named.is_none() || !is_timed(step));
    let has_dates = vendors::DATES.iter().any(|field| record.has(*field));
    let only_waits = named.is_none() && !is_timed(step) && (has_lead || has_dates || step.wait_s > 0);
    match named {
        _ if is_marked || has_vendor || only_waits || says_outsourced(alternative.name) => Place::Outside,
        Some((record, field)) => fleet.place(record, field),
        None if record.fill(F::Machine) => fleet.place(record, F::Machine),
        None if !alternative.name.is_empty()
            && !record.has_column(F::Machine)
            && !record.has_column(F::Group) =>
        {
            record.findings.note(
                0,
                msg!(
                    "table-step-as-machine",
                    "the routing names no machines, so each kind of step counts as one machine"
                ),
            );
            fleet.place(record, if record.has(F::Process) { F::Process } else { F::Operation })
        }
        None => {
            record.require(&[F::Machine, F::Group]);
            Place::Skipped
        }
    }
}

fn step<'a>(alternatives: &[Alternative<'a>], line: &Line, fleet: &mut Fleet) -> Option<Read<'a>> {
    let (first, record) = (&alternatives[0], alternatives[0].record);
    let mut step = timed(first, line);
    let mut progress = first.progress.clone();
    match place(first, &step, fleet) {
        Place::Skipped => return None,
        Place::Machines(choices) => step.choices = choices,
        Place::Outside => {
            let lead_s =
                step.wait_s.saturating_add(record.duration_s(F::VendorTime, WAIT_MAX_D).unwrap_or(0));
            step.wait_s = lead_s.max(seconds(work_s(&step, line.order.quantity) * 1000));
            step.waits_working_days |= record.is_in_working_days(F::VendorTime);
            step.outside_step = clipped(
                &format!(
                    "{} {}",
                    first.name,
                    record.cell(F::Vendor).map_or(first.place(), |cell| &cell.text)
                ),
                100,
            );
        }
    }
    let runs_on = |choices: &[OwnChoice]| match choices {
        [only] if only.kind() == OwnChoiceKind::Machine => only.name.clone(),
        _ => String::new(),
    };
    if progress.is_running && alternatives.len() > 1 {
        progress.machine = runs_on(&step.choices);
    }
    for alternative in &alternatives[1..] {
        let other = timed(alternative, line);
        let Place::Machines(choices) = place(alternative, &other, fleet) else { continue };
        if alternative.progress.is_running && !progress.is_running {
            (progress.is_running, progress.machine) = (true, runs_on(&choices));
        }
        add_alternative(&mut step, other, choices, alternative.record.has(F::Setup), line.order.quantity);
    }
    if step.choices.len() > CHOICES_MAX {
        record.problem(
            F::Machine,
            msg!(
                "table-many-choices",
                "the step names more than {most} machines; name a group instead",
                most = CHOICES_MAX
            ),
        );
    }

    step.name = steps::full_name(first.number, first.name, record);
    step.number = clipped(&steps::number_text(first.number), NUMBER_CHARS_MAX);
    let report = Report::read(alternatives, line);

    progress.is_running &= progress.pieces_done < line.order.quantity;
    step.progress = Some(progress);
    Some(Read {
        step,
        record,
        report,
        wait_before_s: record.duration_s(F::WaitBefore, WAIT_MAX_D).unwrap_or(0),
    })
}

fn add_alternative(
    step: &mut OwnStep,
    mut other: OwnStep,
    choices: Vec<OwnChoice>,
    has_setup: bool,
    quantity: u32,
) {
    let differs = is_timed(&other);
    // A choice has no time per lot, so unequal ones become times per cycle.
    if differs && other.lot_s != step.lot_s {
        for times in [&mut *step, &mut other] {
            let cycles = quantity.div_ceil(times.pieces_per_cycle.max(1));
            times.cycle_ms =
                times.cycle_ms.saturating_add(std::mem::take(&mut times.lot_s).saturating_mul(1000) / cycles);
        }
    }
    let differs =
        differs && (other.cycle_ms, other.pieces_per_cycle) != (step.cycle_ms, step.pieces_per_cycle);
    step.choices.extend(choices.into_iter().map(|choice| OwnChoice {
        setup_s: has_setup.then_some(other.setup_s),
        cycle_ms: differs.then_some(other.cycle_ms),
        pieces_per_cycle: differs.then_some(other.pieces_per_cycle),
        ..choice
    }));
}

/// Divides what is left of the whole order's time among its machine steps that have none.
fn share_order_time(route: &mut [Read], line: &Line) {
    let Some(total_s) = order_time_s(line) else { return };
    let mut steps: Vec<_> = route.iter_mut().map(|read| &mut read.step).collect();
    steps.retain(|step| !step.choices.is_empty() && !outside::is_carrier(step));

    let stated_s: u64 = steps.iter().map(|step| whole_work_s(step, line.order.quantity)).sum();
    steps.retain(|step| !is_timed(step));
    let count = steps.len() as u64;
    for step in steps {
        step.lot_s = u64::from(total_s).saturating_sub(stated_s).div_ceil(count) as u32;
    }
    if count > 1 {
        line.rows.first().findings.note(
            0,
            msg!(
                "table-order-time-shared",
                "an order's time is divided equally among its steps on machines, including finished ones"
            ),
        );
    }
}

/// Pieces that have passed a step have also passed the earlier ones that have no status of their own.
fn carry_pieces_back(route: &mut [Read]) {
    let mut passed = 0;
    for Read { step, record, .. } in route.iter_mut().rev() {
        passed = pieces_done(step).max(passed);
        if !record.has(F::StepStatus) {
            step.progress.get_or_insert_default().pieces_done = passed;
        }
    }
}

/// Whether an open step stays in the route. One without a time is a question, or an error if no step has one.
fn keeps(Read { step, record, .. }: &Read, has_times: bool) -> bool {
    let is_outside = step.choices.is_empty();
    // A step with no other time either is handled below.
    if !is_outside
        && (is_timed(step) || step.setup_s > 0)
        && step.lot_s == 0
        && let Some(problem) = record.zero_rate()
    {
        record.findings.problem(problem);
        return true;
    }

    if if is_outside {
        step.wait_s > 0
    } else {
        is_timed(step) || (step.setup_s > 0 && WORK.iter().any(|field| record.has(*field)))
    } {
        return true;
    }
    let message =
        msg!("table-own-no-time", "the step '{name}' has no time; fill it in", name = excerpt(&step.name));
    let fields: &[F] =
        if is_outside { &[F::VendorTime, F::Wait] } else { &[F::Run, F::RunPerLot, F::OrderTime] };
    if has_times {
        let skips = record.ask("no-time", fields, &[REFUSE, SKIP], message) == SKIP;
        if skips {
            record.note(msg!("table-untimed-skipped", "steps without a time are skipped"));
        }
        return !skips;
    }
    if is_outside || record.source.header.first_of(fields).is_some() {
        record.findings.problem(record.source.at(fields, message));
    } else {
        record.require(fields);
    }
    true
}
