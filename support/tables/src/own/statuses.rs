//! What the statuses of orders and steps mean.

use super::lines::Line;
use crate::cell::Record;
use crate::columns::Field as F;
use crate::decision::{Basis, Options, SKIP};
use crate::findings::Suggestion;
use crate::header::Column;
use crate::mapping::{Topic, subject_key};
use crate::selection::{ACTIVE, CANCELLED, status_subject};
use crate::text::excerpt;
use crate::words::{affirms, is_one_of, mention, mentions, share, spaced, yes_or_no};
use millpool_messages::msg;

const WAITING: &str = "waiting pending queued scheduled created todo 等待 待开始 已排产 已排程 已派工 计划";
const RUNNING: &str =
    "running started inprogress inprocess inproduction wip 进行中 生产中 加工中 执行中 已开工 开工 在制";
const FINISHED: &str = "done closed complete completed finished shipped delivered teco 完成 完工 已完成 已完工 关闭 已关闭 结案 已结案 已入库 已发货";
const PAUSED: &str = "hold onhold held suspend suspended paused stopped 暂停 暂缓 冻结 挂起 停工";
const DRAFT: &str = "draft 草稿";
/// Statuses that rule out a start, which a mere "open" does not.
const UNSTARTED: &str = "notstarted waiting queued 未开始 未开工 待开始 待开工 待加工 待生产 等待";
const UNSENT: &str =
    "notsent unsent notyetsent tosend tobesent 未发出 待发出 未外发 待外发 未送出 待送出 未发 待发";
/// Statuses that leave open whether the parts have left.
const NOT_BACK: &str = "notback notreturned notreceived 未回厂 未返厂 未收回 未回货";
const PARTLY_BACK: &str = "partlyback partlyreturned partiallyreturned partlyreceived partiallyreceived 部分回厂 部分返厂 部分收回 部分回货";
const SENT: &str = "sent sentout atvendor 已发出 已送出 已外发 外协中 委外中 待回厂";
const RETURNED: &str = "returned received back 已回厂 已返厂 已收回 已回货";

/// In rising order of precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum State {
    Open,
    Running,
    Held,
    Skipped,
    Finished,
}

const STATES: [State; 5] = [State::Open, State::Running, State::Held, State::Skipped, State::Finished];
const ANSWERS: [&str; 5] = ["open", "running", "held", SKIP, "finished"];

/// What a status probably means, and whether that is certain.
fn meaning(column: &Column, text: &str) -> Option<(State, bool)> {
    let is = |words| is_one_of(text, words);
    Some(match (share(text), yes_or_no(text)) {
        (Some(share), _) => (if share < 1.0 { State::Open } else { State::Finished }, false),
        (_, Some(yes)) if affirms(&spaced(&column.title), FINISHED) => {
            (if yes { State::Finished } else { State::Open }, true)
        }
        _ if is(UNSENT) || is(NOT_BACK) => (State::Open, true),
        _ if is(SENT) || is(PARTLY_BACK) => (State::Running, column.field != F::Status),
        _ if column.field == F::VendorStatus && is("shipped 已发货") => (State::Running, false),
        // An order that is "received" is new.
        _ if is(RETURNED) && (column.field != F::Status || !text.is_ascii()) => (
            State::Finished,
            column.field == F::VendorStatus || (column.field == F::StepStatus && !text.is_ascii()),
        ),
        _ if is(RUNNING) => (State::Running, true),
        _ if is(ACTIVE) || is(WAITING) => (State::Open, true),
        _ if column.field == F::StepStatus && affirms(text, CANCELLED) => (State::Skipped, is(CANCELLED)),
        _ if is(FINISHED) || is(CANCELLED) => (State::Finished, true),
        _ if is("o") || mentions(text, "部分 待 partial") => (State::Open, false),
        _ if affirms(text, PAUSED) || affirms(text, DRAFT) => {
            (if column.field == F::StepStatus { State::Open } else { State::Skipped }, false)
        }
        _ if is("c") || affirms(text, FINISHED) || affirms(text, CANCELLED) => (State::Finished, false),
        _ if is("s") || affirms(text, RUNNING) => (State::Running, false),
        _ => return None,
    })
}

fn decide(record: &Record, column: &Column, text: &str, line: &Line) -> State {
    let mapping = record.findings.mapping;
    let pauses = affirms(text, PAUSED);
    let meant = meaning(column, text);
    let (state, is_certain) = meant.unwrap_or((State::Open, false));
    let is_certain = is_certain && column.field != F::Note;
    let mut suggestion = Suggestion {
        value: ANSWERS[state as usize].to_owned(),
        question: (!is_certain).then(|| {
            msg!(
                "table-ask-state",
                "is work with the status '{status}' open, running, on hold or finished?",
                status = excerpt(text)
            )
        }),
        options: Options::Words(&ANSWERS),
        basis: if meant.is_some() && column.field != F::Note { Basis::Evidence } else { Basis::Guess },
        place: record.source.place(Some(column)),
        samples: record.samples(),
    };

    // A subject can include its suggestion, and layouts from before holds have saved the earlier one.
    let mut subject = status_subject(record, column, text, &suggestion);
    if pauses && mapping.get(Topic::Statuses, &subject).is_none() {
        ANSWERS[State::Held as usize].clone_into(&mut suggestion.value);
        subject = status_subject(record, column, text, &suggestion);
    }

    let answer = record.findings.decide(Topic::Statuses, &subject, || suggestion);
    // Skipping an order that is in the plan would leave it on the machines.
    if answer == SKIP && pauses && line.known.is_some() {
        return State::Held;
    }
    if answer == SKIP {
        record.note(msg!("table-status-skipped", "rows with '{subject}' are skipped", subject));
    }
    STATES.into_iter().find(|state| ANSWERS[*state as usize] == answer).unwrap_or(state)
}

/// What a row's columns for a field say.
pub(super) fn state(record: &Record, field: F, line: &Line) -> Option<State> {
    let columns = record.source.header.columns.iter().filter(|column| column.field == field);
    columns.filter_map(|column| Some(decide(record, column, &column.value(record.row)?.text, line))).max()
}

pub(super) fn is_cancelled(record: &Record) -> bool {
    let statuses = record
        .source
        .header
        .columns
        .iter()
        .filter(|column| matches!(column.field, F::Status | F::StepStatus));
    statuses.filter_map(|column| column.value(record.row)).any(|cell| affirms(&cell.text, CANCELLED))
}

/// What a row's status probably says. It asks no question.
pub(super) fn apparent(record: &Record, field: F) -> Option<State> {
    let column = record.source.header.column(field)?;
    let text = &record.cell(field)?.text;
    let subject = format!("{}: {}", excerpt(&column.title), excerpt(text));
    let answer = record.findings.mapping.get(Topic::Statuses, &subject);

    let answered = STATES.into_iter().find(|state| Some(ANSWERS[*state as usize]) == answer);
    answered.or_else(|| meaning(column, text).map(|(state, _)| state))
}

/// Whether the layout has an answer that reads a value of this column as running.
pub(super) fn has_running_answer(record: &Record, field: F) -> bool {
    let Some(column) = record.source.header.column(field) else { return false };
    let mapping = record.findings.mapping;
    let (_, prefix) = subject_key(Topic::Statuses, &format!("{}:", excerpt(&column.title)));

    mapping.subjects(Topic::Statuses).any(|subject| {
        subject.starts_with(&prefix)
            && mapping.get(Topic::Statuses, subject) == Some(ANSWERS[State::Running as usize])
    })
}

pub(super) fn is_unsent(status: &str) -> bool {
    is_one_of(status, UNSENT)
}

pub(super) fn is_not_back(status: &str) -> bool {
    is_one_of(status, NOT_BACK)
}

pub(super) fn says_unstarted(record: &Record, field: F) -> bool {
    record.cell(field).is_some_and(|cell| is_one_of(&cell.text, UNSTARTED))
}

/// What an order's note says, if it consists of a word that stops the order.
pub(super) fn of_note(line: &Line) -> Option<State> {
    let first = line.rows.first();
    let note = &first.cell(F::Note)?.text;
    let stops = [CANCELLED, PAUSED, DRAFT].iter().any(|words| is_one_of(note, words));
    if stops { state(first, F::Note, line) } else { None }
}

fn says_held(text: &str) -> Option<bool> {
    mention(text, PAUSED).map(|_| affirms(text, PAUSED)).or_else(|| is_one_of(text, ACTIVE).then_some(false))
}

/// Whether an order is on hold. None if the export cannot say so.
pub(super) fn is_held(line: &Line) -> Option<bool> {
    const FIELDS: [F; 4] = [F::Held, F::Status, F::StepStatus, F::Note];
    let holds = |record: &&Record| {
        record.flag(F::Held, says_held) == Some(true)
            || [F::Status, F::StepStatus].iter().any(|field| state(record, *field, line) == Some(State::Held))
    };

    let mut rows = line.rows.records.iter().chain(&line.rows.steps);
    let can_say = rows.clone().any(|record| record.source.header.first_of(&FIELDS).is_some());
    can_say.then(|| of_note(line) == Some(State::Held) || rows.any(holds))
}
