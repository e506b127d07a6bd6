//! Columns whose title suggests a field that their values, or another column, put in doubt.

use super::clues::{Form, RECORDS};
use super::{Candidate, Draft, doubts};
use crate::columns::{FALLBACK_RANK, Field, Field as F, Kind, Role};
use crate::step_numbers::number;
use crate::text::excerpt;
use crate::values::When;
use crate::words::{consists_of, is_one_of, spaced, yes_or_no};
use millpool_messages::msg;
use std::collections::{BTreeMap, BTreeSet};

/// Stems of titles that count people or things.
pub(super) const HEADCOUNTS: &str =
    "人数 定员 台数 nos$ noof numberof numof operators oprs$ workers crew manpower manning headcount";
/// A title with any other word may give something else about a step, such as its grade.
const STEP_NUMBER_WORDS: &str = "工序 工步 工艺 作业 加工 顺序 次序 序 行 号 编 码 代 op opr oper operation step task \
    routing route process job seq sequence order no nr num number id code index";
/// Stems of a date that somebody asked for or promised.
const COMMITMENTS: &str = "交期 交货 交付 纳期 需求 要求 承诺 最迟 最晚 截止 期限 到期 due promis deliver need req want latest deadline commit";
/// Stems of a date that may only be the result of an earlier plan.
const ENDS: &str = "完 结束 发货 出货 finish end complet ship";
/// Stems of dates that are not about the order's completion.
const OTHER_DATES: &str =
    "开始 开工 最早 料 图 款 票 外协 委外 start begin earliest material drawing pay invoice vendor";

/// A sign that a column does not hold one of these fields. Numbers and dates need none, because each cell is parsed.
struct Misfit {
    fields: &'static [Field],
    applies: fn(&Draft, &Candidate) -> bool,
}

const MISFITS: &[Misfit] = &[
    Misfit { fields: &[F::Step, F::Machine, F::MoreMachines, F::Group], applies: counts_heads },
    Misfit { fields: &[F::Step], applies: reorders_under_vague_title },
    Misfit { fields: &[F::Step], applies: numbers_steps_alike },
    Misfit { fields: &[F::Machine, F::MoreMachines, F::Group, F::Vendor], applies: holds_fractions },
    Misfit { fields: &[F::Machine, F::MoreMachines, F::Group, F::Vendor, F::Process], applies: holds_flags },
    Misfit {
        fields: &[F::Step, F::Machine, F::Group, F::Vendor, F::Process, F::Priority],
        applies: holds_dates,
    },
    Misfit { fields: &[F::Wait], applies: is_material_lead_time },
];

/// Asks about each such column, and suggests leaving it unread.
pub(super) fn check(draft: &mut Draft, kind: Kind) {
    if !kind.has_orders() || !matches!(draft.header.role, Role::Main | Role::Routing) {
        return;
    }

    for at in 0..draft.candidates.len() {
        let candidate = &draft.candidates[at];
        let field = candidate.column.field;
        let applies = |misfit: &Misfit| misfit.fields.contains(&field) && (misfit.applies)(draft, candidate);
        if !candidate.read || candidate.values.is_empty() || !MISFITS.iter().any(applies) {
            continue;
        }

        let question = msg!(
            "table-ask-misfit",
            "column '{title}' has values such as '{value}' that may not be the '{field}'; choose its field, or ignore it",
            title = excerpt(&candidate.column.title),
            value = excerpt(candidate.values[0]),
            field = field.name()
        );
        draft.candidates[at].guess(F::Ignore);
        draft.candidates[at].question = Some(question);
    }

    check_due_dates(draft, kind);
}

fn counts_heads(_: &Draft, candidate: &Candidate) -> bool {
    let title = &candidate.column.title;
    (candidate.says(HEADCOUNTS) || is_one_of(title, "machines resources machinesrequired machineqty"))
        && candidate.mostly(|value| matches!(value.parse::<u32>(), Ok(..10)))
}

fn reorders_under_vague_title(draft: &Draft, candidate: &Candidate) -> bool {
    candidate.column.rank >= FALLBACK_RANK
        && !consists_of(&spaced(&candidate.column.title), STEP_NUMBER_WORDS)
        && draft.by_order(candidate).iter().any(|route| !route.is_sorted_by_key(|text| number(text)))
}

/// Whether most routes give one number to steps with different names, in a column whose title is not a known one.
fn numbers_steps_alike(draft: &Draft, candidate: &Candidate) -> bool {
    let names = draft.filled(F::Process).or(draft.filled(F::Operation));
    let Some(names) = names.filter(|_| candidate.column.rank >= FALLBACK_RANK) else { return false };
    let keys = [F::Reference, F::Part, F::Version].map(|field| draft.filled(field));

    let mut routes = BTreeMap::<_, BTreeMap<&str, BTreeSet<&str>>>::new();
    let mut route = [None; 3];
    for row in draft.body {
        let text = |column: &Candidate| row.cell(column.column.index).map(|cell| &*cell.text);
        route = std::array::from_fn(|at| keys[at].and_then(text).or(route[at]));
        if let Some((number, name)) = text(candidate).zip(text(names)) {
            routes.entry(route).or_default().entry(number).or_default().insert(name);
        }
    }

    let clashes = routes.values().filter(|route| route.values().any(|names| names.len() > 1));
    clashes.count() * 2 > routes.len()
}

fn holds_fractions(_: &Draft, candidate: &Candidate) -> bool {
    candidate.values.iter().all(|value| value.parse::<f64>().is_ok())
        && candidate.values.iter().any(|value| value.parse::<f64>().is_ok_and(|it| it.fract() != 0.0))
}

/// A single letter or digit can be a name.
fn holds_flags(_: &Draft, candidate: &Candidate) -> bool {
    candidate.values.iter().all(|value| yes_or_no(value).is_some())
        && candidate.values.iter().any(|value| value.len() > 1 || *value == "N")
}

fn holds_dates(_: &Draft, candidate: &Candidate) -> bool {
    candidate
        .mostly(|value| value.contains(['-', '/', '年']) && matches!(When::read(value), Ok(When::Local(_))))
}

/// The material is waited for once, and not after each step.
fn is_material_lead_time(_: &Draft, candidate: &Candidate) -> bool {
    candidate.says("材料 原料 物料 备料 来料 到料 毛坯 采购 material purchas procure")
        && candidate.says("期 天 lead day")
}

/// Asks if an unread column could be the due date too. A commitment is preferred to a planned end.
fn check_due_dates(draft: &mut Draft, kind: Kind) {
    let Some(due) = draft.candidates.iter().position(|column| column.is(F::Due)) else { return };
    let is_committed = draft.candidates[due].says(COMMITMENTS);
    // A buyer sees each date before booking, and `doubts` has compared the known titles.
    if is_committed && kind == Kind::Orders {
        return;
    }

    let is_rival = |at: &usize| {
        let other = &draft.candidates[*at];
        !other.read
            && other.question.is_none()
            && (other.says(COMMITMENTS) || (!is_committed && other.says(ENDS)))
            && !other.says(RECORDS)
            && !other.says(OTHER_DATES)
            && Form::Date.fits(other)
            && !doubts::same_values(draft, due, *at)
    };
    let rivals = (0..draft.candidates.len()).filter(is_rival);
    let Some(rival) = rivals.min_by_key(|at| !draft.candidates[*at].says(COMMITMENTS)) else { return };

    if !is_committed && draft.candidates[rival].says(COMMITMENTS) {
        draft.candidates[due].read = false;
        draft.candidates[rival].assign(F::Due);
        doubts::ask_which(draft, F::Due, rival, due);
    } else {
        doubts::ask_which(draft, F::Due, due, rival);
    }
}
