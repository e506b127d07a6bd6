//! Fields that a column's title hints at and its values bear out.

mod rules;

use super::{Candidate, Draft};
use crate::columns::{FALLBACK_RANK, Field, Field as F, Kind};
use crate::decimals::in_number;
use crate::placeholder_dates::is_placeholder;
use crate::text::narrow;
use crate::traditional::simplified;
use crate::units::{Dimension, Unit, is_unit};
use crate::values::{self, When};
use crate::words::{WORKING_DAYS, consists_of, is_one_of, says_outsourced, spaced, yes_or_no};
use Form::{Any, Count, Date, Flag, Hours, Number, Text, Time, TimeOfDay, TimeUnit, Weekdays};

/// What a column's values look like.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Any,
    Text,
    Flag,
    Count,
    Number,
    /// A number, under a title that speaks of time.
    Time,
    Date,
    TimeOfDay,
    Hours,
    Weekdays,
    TimeUnit,
}

pub(super) const PIECES: &str = "数 量 件 qty quant pcs piece count$ parts units";
const TIMES: &str =
    "时 期 天 秒 分钟 节拍 定额 工作日 time hour hr min sec day workday duration lead std cycle setup h$ s$";
pub(super) const STEPS: &str = "工序 工步 op$ opr oper step task";
pub(super) const ORDERS: &str = "单 order job wo$ mo$";
pub(super) const MADE: &str = "完工 完成 已清 已做 已生产 已加工 已产 入库 合格 良品 报工 done complet finished made produced manufactured delivered good$ confirmedyield";
const OUTSIDE: &str = "外协 委外 外包 外发 托外 outsourc subcon outside vendor";
/// The fields that can finish an order or a step.
pub(super) const PROGRESS: [Field; 5] = [F::Done, F::StepDone, F::Remaining, F::Status, F::StepStatus];
/// A title with any other word may report the progress of something else, such as a drawing or an inspection.
const PROGRESS_WORDS: &str = "已 未 待 欠 剩余 累计 实际 当前 总 是否 完 完工 完成 清 做 交 产 生产 加工 入库 合格 良 品 报工 汇报 关闭 数 量 件 \
    状态 进度 工序 工步 工单 订单 单据 单 任务 作业 业务 执行 done complete completed finished made produced manufactured delivered good \
    confirmed yield closed remain remaining open balance left outstanding qty quantity pcs pieces parts units count total actual act \
    is to make status state progress system current production prod work order job wo mo op opr oper operation step task orders operations steps";
/// Stems of money, and of records of the past.
pub(super) const RECORDS: &str = "价 金额 费 成本 税 工资 实际 更新 修改 price cost amount value revenue margin tax wage actual act$ updated modified";

/// A rule that recognises a column.
struct Clue {
    field: Field,
    /// What its values look like.
    form: Form,
    /// Lists of stems. The title has one of each.
    required: &'static [&'static str],
    /// Stems that the title does not have.
    excluded: &'static str,
}

/// A column that a clue fits. The best match sorts first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Match {
    /// The title may speak of the progress of something else.
    is_loose: bool,
    is_empty: bool,
    /// The index of the clue.
    clue: usize,
    /// The index of the column.
    at: usize,
}

pub(super) fn is_time_unit(text: &str) -> bool {
    is_unit(text) && !is_one_of(text, "m 米") && !Unit::read(text, Dimension::Time).symbol.is_empty()
}

/// Whether a text is a date, in any order of day and month.
fn is_date(text: &str) -> bool {
    When::read(text).is_ok() || values::year_first(text, "month-first").is_some()
}

impl Form {
    pub fn fits(self, candidate: &Candidate) -> bool {
        let is_number = |text: &str| narrow(text).replace([',', '%'], "").parse::<f64>().is_ok();
        let has_form = |text: &str| match self {
            Any => !is_date(text) || is_number(text),
            Text => !is_number(text) && !is_date(text) && yes_or_no(text).is_none(),
            Flag => {
                yes_or_no(text).is_some()
                    || (text.chars().count() == 2 && says_outsourced(text))
                    || is_one_of(text, "自制")
            }
            Count => {
                values::count(text).is_ok() || text.parse::<f64>().is_ok_and(|number| number.fract() == 0.0)
            }
            Number => is_number(text),
            Time => {
                is_number(&text.replace(':', ""))
                    || values::duration_ms(&simplified(text.to_owned())).is_ok()
                    || is_one_of(text.trim_start_matches(in_number), WORKING_DAYS)
            }
            Date => {
                is_date(text)
                    || is_placeholder(text)
                    || text.parse::<f64>().is_ok_and(|day| (43_000.0..50_000.0).contains(&day))
            }
            TimeOfDay => values::minute_of_day(text.trim_start_matches("次日")).is_ok(),
            Hours => values::shifts(text).or_else(|_| values::shifts(&format!("daily {text}"))).is_ok(),
            Weekdays => !is_number(text) && crate::working_hours::weekdays(text).is_ok(),
            TimeUnit => is_time_unit(text),
        };
        // Half is enough, so that a typing error in a short table is reported instead of hiding its column.
        (self != Time || candidate.says(TIMES))
            && candidate.values.iter().filter(|value| has_form(value)).count() * 2 >= candidate.values.len()
    }
}

impl Clue {
    const fn of(field: Field, form: Form) -> Self {
        Self { field, form, required: &[], excluded: "" }
    }

    const fn titled(self, required: &'static [&'static str]) -> Self {
        Self { required, ..self }
    }

    const fn unless(self, excluded: &'static str) -> Self {
        Self { excluded, ..self }
    }

    fn fits(&self, candidate: &Candidate) -> bool {
        let may_record_past = match self.field {
            F::Done | F::Scrapped => candidate.says(PIECES),
            F::Sent | F::Returned => true,
            _ => false,
        };

        self.required.iter().all(|stems| candidate.says(stems))
            && !candidate.says(self.excluded)
            && (may_record_past || !candidate.says(RECORDS))
            && !(self.form == Count && candidate.column.title.contains('%'))
            && !(self.required.is_empty() && candidate.values.is_empty())
            && self.form.fits(candidate)
    }
}

/// Gives fields to the unknown columns that a clue fits.
pub(super) fn apply(draft: &mut Draft, kind: Kind) {
    let counts_open =
        draft.filled(F::Quantity).is_some_and(|column| column.says("未 剩余 欠 open remaining"));
    let lists: &[&[Clue]] = match kind {
        Kind::Own => rules::OWN_WORK,
        Kind::Orders if draft.header.is_routing() || counts_open => &[rules::CYCLE],
        Kind::Orders => &[rules::CYCLE, &[rules::DONE, rules::QUANTITY]],
        Kind::Calendar => &[rules::HOURS, &[rules::HOLIDAY]],
        Kind::Machines => &[rules::HOURS],
    };

    apply_lists(draft, kind, lists);
}

/// Finds the columns for scrap, holds and the state of outside steps.
pub(super) fn apply_floor_events(draft: &mut Draft) {
    apply_lists(draft, Kind::Own, &[rules::FLOOR_EVENTS]);
}

fn apply_lists(draft: &mut Draft, kind: Kind, lists: &[&[Clue]]) {
    let clues: Vec<&Clue> = lists.iter().copied().flatten().collect();
    let mut matches: Vec<_> =
        (0..draft.candidates.len()).filter_map(|at| first_match(draft, at, kind, &clues)).collect();
    matches.sort_unstable();

    for found in matches {
        let clue = clues[found.clue];
        if !is_taken(draft, kind, clue.field, &found) {
            adopt(draft, kind, clue, &found);
        }
    }
}

fn first_match(draft: &Draft, at: usize, kind: Kind, clues: &[&Clue]) -> Option<Match> {
    let candidate = &draft.candidates[at];
    // An empty column of a daily export gets its field now, so that its first value is not a new question.
    if !(candidate.is_unknown() || (kind == Kind::Own && candidate.column.field == F::Ignore)) {
        return None;
    }

    let clue = clues.iter().position(|clue| clue.fits(candidate))?;
    let is_loose = match clues[clue].field {
        // Rejected pieces may be reworked.
        F::Scrapped => !candidate.says("废 scrap"),
        field => PROGRESS.contains(&field) && !consists_of(&spaced(&candidate.column.title), PROGRESS_WORDS),
    };
    let is_empty = candidate.values.is_empty();
    (!(is_loose && is_empty)).then_some(Match { is_loose, is_empty, clue, at })
}

/// Whether another column has the field, and keeps it to itself.
fn is_taken(draft: &Draft, kind: Kind, field: Field, found: &Match) -> bool {
    let is_stopgap = |other: &Candidate| {
        other.values.is_empty()
            || (matches!(field, F::Quantity | F::Name)
                && other.says("batch lot 批量 备注 说明 note remark comment"))
    };
    let is_alias =
        draft.can_repeat(field, kind) || [F::Machine, F::Group, F::Part, F::Reference].contains(&field);

    draft
        .candidates
        .iter()
        .any(|other| other.is(field) && (found.is_empty || !(is_alias || is_stopgap(other))))
}

/// Gives the column its field, with a question unless a mistake would be harmless or easy to see.
fn adopt(draft: &mut Draft, kind: Kind, clue: &Clue, found: &Match) {
    let Clue { field, form, .. } = *clue;
    let is_second = matches!(field, F::Release | F::Scrapped) && draft.has(&[field]);
    let candidate = &mut draft.candidates[found.at];

    let changes_nothing = kind != Kind::Own && field == F::Done && candidate.values == ["0"];
    let is_vague = matches!(field, F::Run | F::RunPerLot)
        && !candidate.says("件 节拍 总 批 产 cycle unit piece per total lot batch");
    let is_clear_time = form == Time
        && !is_vague
        && field != F::RunPerLot
        && ["s", "min"].contains(&candidate.column.read_as(field).unit.symbol);
    // Names, dates and counts show in the preview of own work. A misread unit or link is easily missed there.
    let is_evident = kind == Kind::Own
        && !found.is_loose
        && !is_second
        && (is_clear_time || !matches!(form, Time | Number | Flag))
        && ![F::Parent, F::WaitsFor, F::PiecesPerRun].contains(&field);

    if found.is_empty || changes_nothing || is_evident || form == TimeOfDay || field == F::Name {
        candidate.assign(field);
    } else {
        candidate.suggest(field);
        candidate.is_guess = is_vague || found.is_loose;
    }
    candidate.column.rank = if kind == Kind::Own { 2 * FALLBACK_RANK + found.at } else { 0 };
}
