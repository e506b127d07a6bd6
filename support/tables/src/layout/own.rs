//! The sheets and columns of a plant's own work.

use super::clues::{self, Form, ORDERS, PIECES, PROGRESS, RECORDS, STEPS};
use super::roles::{self, CONSUMED, Proposal};
use super::{Candidate, Draft, constraints};
use crate::columns::{FALLBACK_RANK, Field, Field as F, Kind, Role};
use crate::findings::Findings;
use crate::values;
use crate::words::{is_one_of, mentions};
use crate::workbook::Workbook;
use millpool_messages::{Message, msg};
use std::cmp::Reverse;
use std::collections::BTreeSet;

const TIMES: &[Field] = &[F::Run, F::RunPerLot, F::OrderTime, F::StepTime];
/// Stems of steps whose time does not depend on the quantity.
const TREATMENTS: &str =
    "处理 调质 淬 退火 正火 回火 时效 渗 氮化 镀 氧化 发黑 外协 委外 treat harden anneal plating anodi";
const PLACES: &[Field] = &[F::Machine, F::Group];
const QUANTITIES: &[Field] = &[F::Quantity, F::Remaining];

pub(super) fn drafts<'a>(book: &'a Workbook, findings: &Findings) -> Result<Vec<Draft<'a>>, Message> {
    let mut drafts = roles::all(book, Kind::Own)?;
    for draft in &mut drafts {
        correct_names(draft);
        if findings.mapping.recognises_constraints() {
            constraints::recognise(draft);
        }
        clues::apply_floor_events(draft);
        clues::apply(draft, Kind::Own);
        find_step_statuses(draft);
        find_step_columns(draft);
        constraints::ignore_pool_names(draft, findings);
    }
    let proposals = propose(&drafts);
    let mut drafts = roles::choose(drafts, &proposals, findings);
    if drafts.iter().all(|draft| draft.header.role != Role::Main) {
        return Err(msg!("table-no-order-sheet", "no sheet is read as orders; choose one in the mapping"));
    }
    drafts.iter_mut().for_each(fit_to_role);
    find_current_step(&mut drafts);
    join_by_values(&mut drafts);
    for draft in &mut drafts {
        prefer_specific(draft, F::Machine);
        if draft.header.role == Role::Main {
            find_step_progress(draft, F::Done, F::StepDone);
            find_step_progress(draft, F::Status, F::StepStatus);
            find_order_time(draft);
            guess_essentials(draft);
        }
    }
    Ok(drafts)
}

/// Corrects known names that their values or neighbours contradict.
fn correct_names(draft: &mut Draft) {
    for at in 0..draft.candidates.len() {
        let has_time_unit = draft.candidates.get(at + 1).is_some_and(|next| next.mostly(clues::is_time_unit));
        let (has_numbers, candidate) = (draft.has(&[F::Step]), &mut draft.candidates[at]);
        let is_numeric = candidate.mostly(|value| value.parse::<f64>().is_ok());
        match candidate.column.field {
            F::Reference if candidate.says("工序 oper") => candidate.assign(F::Ignore),
            // In own work, this means on hold.
            F::Pause if candidate.column.title == "暂停" => candidate.assign(F::Ignore),
            F::Process if is_numeric && !has_numbers => {
                candidate.assign(F::Step);
                candidate.column.rank += FALLBACK_RANK;
            }
            F::Machine if is_numeric && has_time_unit => candidate.suggest(F::Run),
            F::Ignore if is_one_of(&candidate.column.title, "operationid opid") && !has_numbers => {
                candidate.assign(F::Operation)
            }
            _ => {}
        }
    }
}

/// A second status beside the order's describes its steps, if its title or its changes within an order say so.
fn find_step_statuses(draft: &mut Draft) {
    let statuses: Vec<_> = draft
        .candidates
        .iter()
        .enumerate()
        .filter(|(_, column)| column.is(F::Status) && !column.is_guess)
        .collect();
    let of_steps = statuses.iter().skip(1).find(|(_, column)| {
        column.says(STEPS)
            || column.column.title == statuses[0].1.column.title
            || draft.by_order(column).iter().any(|values| values.iter().any(|value| *value != values[0]))
    });
    if let Some(&(at, _)) = of_steps.filter(|_| draft.has_steps() && !draft.has(&[F::StepStatus])) {
        draft.candidates[at].assign(F::StepStatus);
    }
}

/// Where nothing names the steps, several columns of times may each be one step: `下料(分) | 车(分) | 铣(分)`.
fn find_step_columns(draft: &mut Draft) {
    let is_time = |column: &Candidate| {
        (column.column.field == F::Ignore
            || (TIMES.contains(&column.column.field) && column.question.is_some()))
            && !column.says(RECORDS)
            && !column.says("总 合计 total")
            && Form::Number.fits(column)
            && (column.says("工时") || ["s", "min", "h"].contains(&column.column.read_as(F::Run).unit.symbol))
    };
    let times: Vec<_> = (0..draft.candidates.len()).filter(|at| is_time(&draft.candidates[*at])).collect();
    let [first, .., last] = times[..] else { return };
    if draft.has(&[F::Process, F::Operation, F::Step, F::Machine, F::Group]) {
        return;
    }
    for (at, column) in draft.candidates.iter_mut().enumerate() {
        let may_be_step = [F::Ignore, F::Wait, F::VendorTime].contains(&column.column.field)
            && Form::Number.fits(column)
            && !column.says(RECORDS)
            && !column.says("总 合计 数量 total qty")
            && ((first..last).contains(&at)
                || column.says(TREATMENTS)
                || is_one_of(&column.column.title, "车 铣 钻 磨 镗 刨 锯 钳"));
        let unit = column.column.read_as(F::Wait).unit.symbol;
        if may_be_step && unit == "d" {
            column.suggest(F::VendorTime);
        } else if may_be_step && unit == "h" && column.says(TREATMENTS) {
            column.guess(F::VendorTime);
        } else if times.contains(&at) {
            column.suggest(F::StepTime);
        } else if may_be_step && column.is_unknown() {
            column.guess(F::StepTime);
        }
    }
}

/// Where an order's cells are only in its first row, the progress in that row may be its first step's.
fn find_step_progress(draft: &mut Draft, of_order: Field, of_step: Field) {
    let step = [F::Step, F::Operation, F::Process, F::Machine, F::Group]
        .into_iter()
        .find_map(|field| draft.filled(field));
    let at = draft.candidates.iter().rposition(|column| column.is(of_order) && !column.says(ORDERS));
    let (Some(step), Some(quantity), Some(at)) = (step, draft.filled(F::Quantity), at) else { return };
    let column = &draft.candidates[at].column;
    let later_rows = draft.body.iter().filter(|row| {
        step.column.value(row).is_some() && quantity.column.value(row).is_none_or(|cell| cell.merged)
    });
    let cells: Vec<_> = later_rows.map(|row| column.value(row)).collect();
    let is_in_later_rows = cells.iter().flatten().any(|cell| !cell.merged);
    if draft.has(&[of_step])
        || cells.iter().all(Option::is_some)
        || (!is_in_later_rows && column.index < step.column.index)
    {
        return;
    }
    let candidate = &mut draft.candidates[at];
    candidate.assign(of_step);
    candidate.is_guess = !is_in_later_rows;
    candidate.question = Some(msg!(
        "table-ask-step-progress",
        "does this column give the progress of each step, or of the whole order?"
    ));
}

/// A column of orders that holds the routing's step names may say where each order is.
fn find_current_step(drafts: &mut [Draft]) {
    let routings = drafts.iter().filter(|draft| draft.header.is_routing());
    let names: BTreeSet<_> =
        routings.filter_map(|draft| Some(draft.all_values(draft.filled(F::Process)?))).flatten().collect();
    for draft in drafts.iter_mut().filter(|draft| draft.header.role == Role::Main && !draft.has_steps()) {
        if let Some(column) = draft
            .candidates
            .iter_mut()
            .find(|column| column.is_unknown() && column.mostly(|value| names.contains(value)))
        {
            column.guess(F::Process);
        }
    }
}

fn holds(draft: &Draft, fields: &[Field]) -> bool {
    fields.iter().any(|field| draft.filled(*field).is_some() || draft.header.column(*field).is_some())
}

/// The role that a sheet's own columns suggest.
fn role_of(draft: &Draft, all: &[&Draft]) -> Option<Role> {
    let has = |fields: &[Field]| holds(draft, fields);
    let (is_dated, is_timed) = (has(&[F::Due, F::Deadline]), has(TIMES));
    let is_bill = has(&[F::Component])
        || (has(&[F::Part])
            && (has(&[F::Usage])
                || mentions(&draft.sheet.name, CONSUMED)
                || (has(&[F::Parent]) && !is_dated)));
    let names_orders =
        draft.filled(F::Reference).is_some_and(|column| !is_one_of(&column.column.title, "id 编号"));
    match () {
        () if draft.sheet.hidden => None,
        () if (is_bill && !is_timed) || roles::lists_materials(draft, all) => Some(Role::Components),
        () if is_dated && (names_orders || has(QUANTITIES)) => Some(Role::Main),
        () if is_timed
            && (names_orders || has(&[F::Part, F::Process, F::Operation, F::Step, F::Version])) =>
        {
            Some(Role::Routing)
        }
        () if names_orders && has(&[F::Process, F::Operation, F::Step]) => Some(Role::Routing),
        () if names_orders && has(QUANTITIES) => Some(Role::Main),
        () if has(&[F::Part]) => None,
        () if has(&[F::Machine]) && has(&[F::Group]) || has(PLACES) && has(&[F::Quantity]) => {
            Some(Role::Machines)
        }
        () if has(&[F::Shifts, F::Start])
            && !draft.candidates.iter().any(|column| column.says("日期 date")) =>
        {
            Some(Role::Shifts)
        }
        () => None,
    }
}

fn propose(drafts: &[Draft]) -> Vec<Proposal> {
    let all: Vec<_> = drafts.iter().collect();
    let mut roles: Vec<_> = drafts.iter().map(|draft| role_of(draft, &all)).collect();
    let has_orders = roles.contains(&Some(Role::Main));
    if !has_orders {
        let likeliest = (0..drafts.len()).max_by_key(|at| {
            (
                !drafts[*at].sheet.hidden,
                holds(&drafts[*at], &[F::Reference]),
                roles[*at].is_none(),
                Reverse(*at),
            )
        });
        roles[likeliest.unwrap_or(0)] = Some(Role::Main);
    }
    let with = |role| {
        drafts.iter().zip(&roles).filter(move |(_, other)| **other == Some(role)).map(|(draft, _)| draft)
    };
    let is_tentative = |draft: &Draft| {
        mentions(&draft.sheet.name, "计划单 预测 历史 销售 采购 planned forecast history sales purchase")
    };
    let has_firm_orders = with(Role::Main).any(|draft| !is_tentative(draft));
    let names_machines = with(Role::Routing).any(|draft| holds(draft, &[F::Machine]) && holds(draft, TIMES));
    let has_steps = |draft: &Draft| holds(draft, TIMES) && holds(draft, &[F::Process, F::Operation, F::Step]);
    let details_orders = |draft: &Draft| {
        has_steps(draft)
            && with(Role::Main).any(|other| {
                !has_steps(other)
                    && holds(other, QUANTITIES)
                    && draft
                        .filled(F::Reference)
                        .zip(other.filled(F::Reference))
                        .is_some_and(|(a, b)| !draft.all_values(a).is_disjoint(&other.all_values(b)))
            })
    };
    let proposal = |(draft, role): (&Draft, &Option<Role>)| match *role {
        Some(role) if has_firm_orders && is_tentative(draft) => {
            Proposal { role: None, is_certain: role != Role::Main }
        }
        // An order's copy of its part's routing adds nothing, unless it has machines or progress.
        Some(Role::Routing)
            if names_machines
                && holds(draft, &[F::Reference])
                && !holds(draft, &[F::Machine, F::Status, F::StepStatus, F::Done, F::StepDone]) =>
        {
            Proposal { role: None, is_certain: false }
        }
        Some(Role::Main) if details_orders(draft) => {
            Proposal { role: Some(Role::Routing), is_certain: false }
        }
        role => Proposal { role, is_certain: has_orders || role != Some(Role::Main) },
    };
    drafts.iter().zip(&roles).map(proposal).collect()
}

/// Reads each column as what it means in a sheet of this role.
fn fit_to_role(draft: &mut Draft) {
    let role = draft.header.role;
    let [has_component, has_due, has_part, has_order] =
        [F::Component, F::Due, F::Part, F::Reference].map(|field| holds(draft, &[field]));
    for candidate in &mut draft.candidates {
        // A guess must not finish work.
        if matches!(role, Role::Main | Role::Routing)
            && candidate.is_guess
            && PROGRESS.contains(&candidate.column.field)
        {
            candidate.guess(F::Ignore);
        }
        let is_row_id = is_one_of(&candidate.column.title, "id 编号");
        let field = match (role, candidate.column.field) {
            (Role::Main, F::Deadline) if !has_due => F::Due,
            (Role::Main, F::Reference) if is_row_id => {
                candidate.column.rank = usize::MAX;
                F::Reference
            }
            (Role::Routing | Role::Components, F::Reference) if is_row_id && has_part => F::Ignore,
            (Role::Routing, F::Status) => F::StepStatus,
            (Role::Routing, F::Done) => F::StepDone,
            (Role::Routing, F::Quantity) if !has_order => F::BatchSize,
            (Role::Components, F::Part) if !has_component => F::Component,
            (Role::Components, F::Parent) => F::Part,
            (Role::Components, F::Quantity) if !has_order => F::Usage,
            (Role::Machines, _) if is_row_id || is_one_of(&candidate.column.title, "name 名称") => {
                F::Machine
            }
            (Role::Shifts, F::Ignore) if candidate.says("班次 名称 shift name") => F::Name,
            (_, field) if role.fields().any(|other| other == field) => field,
            _ => F::Ignore,
        };
        if field != candidate.column.field || role == Role::Components {
            candidate.assign(field);
            candidate.question = None;
        }
    }
}

/// Finds the key of a routing that does not name the orders' numbers or parts, by the values that the sheets share.
fn join_by_values(drafts: &mut [Draft]) {
    let Some(main) = drafts.iter().position(|draft| draft.header.role == Role::Main) else { return };
    let is_key = |candidate: &Candidate| [F::Reference, F::Part].contains(&candidate.column.field);
    let keys = |draft: &Draft| -> Vec<(usize, BTreeSet<String>)> {
        let columns = draft.candidates.iter().enumerate().filter(|(_, column)| {
            is_key(column)
                || ([F::Ignore, F::Material, F::Version].contains(&column.column.field)
                    && column.mostly(|value| value.len() > 3 || value.parse::<f64>().is_err()))
        });
        columns
            .take(30)
            .map(|(at, column)| (at, draft.all_values(column).into_iter().map(str::to_owned).collect()))
            .collect()
    };
    for routing in 0..drafts.len() {
        if !drafts[routing].header.is_routing() {
            continue;
        }
        let (ours, theirs) = (keys(&drafts[main]), keys(&drafts[routing]));
        let pairs = ours.iter().flat_map(|(a, left)| {
            theirs.iter().map(move |(b, right)| (*a, *b, left.intersection(right).count()))
        });
        let is_joined = |a: usize, b: usize| {
            is_key(&drafts[main].candidates[a])
                && drafts[main].candidates[a].column.field == drafts[routing].candidates[b].column.field
        };
        let best = pairs
            .filter(|(.., shared)| *shared > 0)
            .max_by_key(|(a, b, shared)| (is_joined(*a, *b), *shared, Reverse(*a)));
        let Some((a, b, _)) = best.filter(|(a, b, _)| !is_joined(*a, *b)) else { continue };
        let field = if drafts[main].candidates[a].is(F::Reference)
            || drafts[routing].candidates[b].is(F::Reference)
        {
            F::Reference
        } else {
            F::Part
        };
        for (sheet, at) in [(main, a), (routing, b)] {
            let candidate = &mut drafts[sheet].candidates[at];
            if !candidate.is(field) {
                candidate.suggest(field);
                candidate.column.rank = 0;
            }
        }
    }
}

/// Of several columns for a field, reads the one that tells the most things apart. Among equals, a name beats a code.
fn prefer_specific(draft: &mut Draft, field: Field) {
    let rivals: Vec<usize> = (0..draft.candidates.len())
        .filter(|at| draft.candidates[*at].is(field) && draft.candidates[*at].column.step == 0)
        .collect();
    let best = rivals.iter().copied().max_by_key(|at| {
        let candidate = &draft.candidates[*at];
        let items: BTreeSet<_> = draft.all_values(candidate).into_iter().flat_map(values::list).collect();
        (items.len(), candidate.says("名 name"), Reverse(*at))
    });
    rivals.into_iter().for_each(|at| draft.candidates[at].read = Some(at) == best);
}

/// A total that is the same in all rows of each order is the time of the whole order.
fn find_order_time(draft: &mut Draft) {
    let Some(at) =
        draft.candidates.iter().position(|column| column.is(F::RunPerLot) && column.question.is_some())
    else {
        return;
    };
    let orders = draft.by_order(&draft.candidates[at]);
    if !orders.is_empty() && orders.iter().all(|times| times.iter().all(|time| *time == times[0])) {
        draft.candidates[at].suggest(F::OrderTime);
    }
}

/// Offers a column for each required field that no title names.
fn guess_essentials(draft: &mut Draft) {
    for (fields, form) in
        [(&[F::Due][..], Form::Date), (&[F::Reference], Form::Any), (QUANTITIES, Form::Count)]
    {
        let varies = |column: &Candidate| {
            draft.by_order(column).iter().any(|values| values.iter().any(|value| *value != values[0]))
        };
        let fits = |column: &Candidate| {
            column.is_unknown()
                && !column.says(RECORDS)
                && !column.says("序号 开始 start")
                && (form != Form::Count || !column.column.title.to_lowercase().ends_with("no"))
                && form.fits(column)
                && !(form == Form::Count && varies(column))
                && (form != Form::Any
                    || (column.column.index < 2 && column.mostly(|value| value.contains(char::is_numeric))))
        };
        let fitting =
            draft.candidates.iter().enumerate().filter(|(_, column)| !draft.has(fields) && fits(column));
        if let Some((at, _)) = fitting.min_by_key(|(_, column)| (form == Form::Count) != column.says(PIECES))
        {
            draft.candidates[at].guess(fields[0]);
        }
    }
}
