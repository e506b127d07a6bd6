//! Columns with unknown names. One that could change the result is a question; the others are ignored.

use super::{Candidate, Draft, clues};
use crate::catalogue::Names;
use crate::columns::{Field, Field as F, Kind};
use crate::selection::{INACTIVE, STOPPED};
use crate::step_names::{Match, StepNames};
use crate::text::narrow;

use crate::values::{self, When};
use crate::words::{OUTSOURCED, affirms, is_one_of, mention, mentions, names_vendor, yes_or_no};

const SIZE: &[Field] = &[F::Size, F::X, F::Diameter];
const DUE: &[Field] = &[F::Due, F::Deadline];
/// An order needs one field of each group, besides its steps.
pub(super) const ORDER_NEEDS: [&[Field]; 4] = [&[F::Quantity], &[F::Material], SIZE, DUE];

/// Fields that are looked for if the table has none of them, and stems of their headers. The first field is suggested.
type Wanted = &'static [(&'static [Field], &'static str)];
const ORDERS: Wanted = &[
    (DUE, "交 完 结束 需求 到货 due deliver finish end need ship promis"),
    (SIZE, "尺寸 规格 毛坯 size dim stock blank"),
    (&[F::Process, F::Class, F::Operation], "工序 工艺 作业 工步 设备 process op activity task work machine"),
    (&[F::Material], "材 牌号 mat alloy"),
    (&[F::Quantity], "数 量 qty quant pieces pcs units"),
    (&[F::Run, F::RunPerLot], "时 定额 产能 time cycle run output"),
    (&[F::Reference], "单号 订单 工单 单据 order job"),
];
const MACHINES: Wanted = &[
    (SIZE, "行程 范围 travel envelope"),
    (&[F::Class], "类 工种 type class group"),
    (&[F::Rate], "费 时价 rate hourly"),
    (&[F::Id, F::Name], "号 码 名 id no code name"),
    (&[F::Material], "材 material"),
    (&[F::Mass], "承重 载重 承载 load"),
    (&[F::Tolerance], "精度 accuracy tolerance"),
];
const CALENDAR: Wanted =
    &[(&[F::Date, F::Start, F::Days, F::Shifts], "日 起 date from"), (&[F::End], "止 结束 end last through")];
/// Headers of a part's revision. In a routing, they name the routing's version.
const REVISIONS: &str = "版本 版次 版本号 图纸版本 图纸版次 零件版本 rev revision version partrev partrevision drawingrev drawingrevision";
/// Stems of headers that record the past, or money.
const RECORDS: &str = "实际 实作 已 累计 报工 创建 录入 制单 下单 更新 修改 金额 单价 actual reported created updated price cost";

pub(super) struct Vocabulary<'a> {
    pub steps: StepNames<'a>,
    pub materials: Names<'a>,
}

/// Whether a value has the form that a field needs.
pub(super) fn has_form(field: Field, text: &str) -> bool {
    let is_date = || When::read(text).is_ok();
    match field {
        F::Size => values::size(text).is_ok(),
        F::Due | F::Deadline | F::Release | F::Date => {
            is_date() || text.parse::<f64>().is_ok_and(|day| (40_000.0..80_000.0).contains(&day))
        }
        F::End => is_date() || values::minute_of_day(text).is_ok(),
        F::Quantity => values::count(text).is_ok(),
        F::Shifts => values::shifts(text).or_else(|_| values::shifts(&format!("daily {text}"))).is_ok(),
        _ if field.dimension().is_some() => {
            narrow(text).starts_with(|c: char| c.is_ascii_digit() || "±¥.Φφ".contains(c)) && !is_date()
        }
        _ => true,
    }
}

impl Vocabulary<'_> {
    fn fits(&self, field: Field, text: &str) -> bool {
        match field {
            F::Process | F::Class => self.steps.recognise(text).0 != Match::Unknown,
            F::Material => {
                text.parse::<f64>().is_err()
                    && values::list(text).iter().any(|name| self.materials.id(name).is_some())
            }
            F::Reference | F::Id => text.contains(|c: char| c.is_ascii_digit()) && When::read(text).is_err(),
            _ => has_form(field, text),
        }
    }
}

pub(super) fn unknown_columns(drafts: &mut [Draft], kind: Kind, vocabulary: &Vocabulary) {
    for draft in drafts.iter_mut() {
        clues::apply(draft, kind);
        for at in 0..draft.candidates.len() {
            match Some(&draft.candidates[at])
                .filter(|candidate| candidate.is_unknown())
                .and_then(|candidate| modifier(draft, candidate, kind))
            {
                Some(field @ (F::Status | F::Unit | F::PartRevision)) => draft.candidates[at].assign(field),
                Some(field) => draft.candidates[at].suggest(field),
                None => {}
            }
        }
    }
    join_columns(drafts);
    let (wanted, essential): (Wanted, &[Field]) = match kind {
        Kind::Orders | Kind::Own => (ORDERS, &[F::Due, F::Size, F::Process, F::Material, F::Quantity]),
        Kind::Machines => (MACHINES, &[F::Id]),
        Kind::Calendar => (CALENDAR, &[F::Date]),
    };
    let is_foreign = drafts.iter().all(|draft| {
        draft.candidates.iter().filter(|candidate| candidate.read && candidate.question.is_none()).count() < 2
    });
    // Headers are better evidence than values, so every field is looked for by header first.
    for (by_title, (fields, stems)) in
        [true, false].into_iter().flat_map(|by_title| wanted.iter().map(move |one| (by_title, one)))
    {
        let field = fields[0];
        let by_values =
            essential.contains(&field) || (is_foreign && ![F::Mass, F::Tolerance].contains(&field));
        // Step numbers and work centre codes do not say what a step is.
        let names_steps = |draft: &Draft| {
            draft.has(&[F::Process])
                || draft.candidates.iter().any(|candidate| {
                    fields.iter().any(|field| candidate.is(*field))
                        && candidate.values.iter().any(|value| vocabulary.fits(F::Process, value))
                })
        };
        if drafts.iter().any(|draft| if field == F::Process { names_steps(draft) } else { draft.has(fields) })
            || !(by_title || by_values)
        {
            continue;
        }
        for draft in drafts.iter_mut().filter(|draft| {
            !(draft.header.is_routing() && [F::Due, F::Quantity, F::Reference].contains(&field))
        }) {
            let matches = |candidate: &&mut Candidate| {
                let title = &candidate.column.title;
                let is_named = if by_title {
                    mentions(title, stems)
                } else {
                    !mentions(title, "号 序 no id 订单日期 orderdate")
                };
                let is_grade = by_title && field == F::Material;
                candidate.is_unknown()
                    && is_named
                    && !mentions(title, RECORDS)
                    && (is_grade || candidate.mostly(|value| vocabulary.fits(field, value)))
            };
            if let Some(candidate) = draft.candidates.iter_mut().find(matches) {
                candidate.suggest(field);
                candidate.is_guess = !by_title;
            }
        }
    }
}

/// Finds the part number of sheets that must be joined, by the values that orders and routings share.
fn join_columns(drafts: &mut [Draft]) {
    let can_join = |candidate: &Candidate| candidate.is_unknown() || candidate.is(F::Part);
    let keys = [true, false].map(|routing| {
        let candidates = drafts
            .iter()
            .filter(|draft| draft.header.is_routing() == routing)
            .flat_map(|draft| &draft.candidates);
        // Short values are row numbers and units.
        candidates
            .filter(|candidate| can_join(candidate))
            .flat_map(|candidate| candidate.values.clone())
            .filter(|value| value.chars().count() > 2 || value.starts_with(|c: char| c.is_ascii_alphabetic()))
            .collect::<std::collections::BTreeSet<_>>()
    });
    for draft in drafts.iter_mut().filter(|draft| !draft.has(&[F::Part])) {
        let others = &keys[usize::from(draft.header.is_routing())];
        let shared =
            |candidate: &Candidate| candidate.values.iter().filter(|value| others.contains(*value)).count();
        let candidates = draft
            .candidates
            .iter_mut()
            .rev()
            .filter(|candidate| candidate.is_unknown() && shared(candidate) > 0);
        if let Some(candidate) = candidates.max_by_key(|candidate| shared(candidate)) {
            candidate.suggest(F::Part);
        }
    }
}

/// The field of a column that changes what the other columns mean. `Ignore` asks without suggesting a field.
fn modifier(draft: &Draft, candidate: &Candidate, kind: Kind) -> Option<Field> {
    let says = |stems: &str| mentions(&candidate.column.title, stems);
    let is_flag = candidate.values.iter().all(|value| yes_or_no(value).is_some())
        && !says("数 量 率 序号 顺序 qty quantity count no");
    if kind != Kind::Orders && candidate.mostly(|value| has_form(F::Shifts, value)) {
        return Some(match () {
            () if says("休 餐 break lunch") && !draft.has(&[F::Break]) => F::Break,
            () if says("休 餐 自用 保养 停 break own maint") => F::Ignore,
            () if draft.has(&[F::Shifts, F::Start]) => F::MoreShifts,
            () => F::Shifts,
        });
    }
    if kind == Kind::Calendar {
        let is_typed = draft.has(&[F::Type, F::DayOff]);
        return match () {
            () if says("设备 机床 机台 车间 产线 范围 machine equipment workshop applies")
                && !draft.has(&[F::Id]) =>
            {
                Some(F::Id)
            }
            () if is_typed => None,
            () if is_flag
                && (affirms(&candidate.column.title, "假 休 停 off holiday closed")
                    || matches!(
                        mention(&candidate.column.title, "上班 工作 生产 work open"),
                        Some((_, true))
                    )) =>
            {
                Some(F::DayOff)
            }
            () if is_flag
                || candidate.mostly(|value| mentions(value, "放假 休 上班 补班 holiday workday closed")) =>
            {
                Some(F::Type)
            }
            () => None,
        };
    }
    let is_status = says("状态 状况 使用情况 status")
        && !says("材 料 热处理 表面 毛坯 供货 款 票 打印 payment invoice material");
    let is_stage = says("进度 阶段 情况 state stage progress")
        && candidate.values.iter().any(|value| mentions(value, INACTIVE));
    if is_status
        || is_stage
        || (is_flag
            && (says(STOPPED)
                || says(INACTIVE)
                || says("有效 启用 可用 共享 审核 active enabled valid shared approved")))
    {
        return Some(F::Status);
    }
    if kind != Kind::Orders {
        return says("休息日 restday dayoff daysoff").then_some(F::Ignore);
    }
    if is_one_of(&candidate.column.title, REVISIONS)
        && !draft.header.is_routing()
        && !draft.has(&[F::PartRevision])
    {
        return Some(F::PartRevision);
    }
    if says("单位 unit uom") && candidate.mostly(clues::is_time_unit) {
        return Some(F::Unit);
    }
    let marks = |text: &str| {
        if says(OUTSOURCED) && is_flag {
            yes_or_no(text) == Some(true)
        } else if names_vendor(&candidate.column.title, text) {
            true
        } else {
            is_one_of(
                text,
                "外协 委外 外包 外发 外加工 外协加工 委外加工 外协工序 委外工序 此工序外协 本工序外协 此工序委外 本工序委外 需外协 outsourced outsource subcontract subcontracted external outside",
            ) && !says("处理 treat finish")
        }
    };
    // If every row is marked, the list is the buyer's own subcontracting, and the pool is the subcontractor.
    if draft.has_steps()
        && candidate.values.iter().any(|value| marks(value))
        && !draft
            .body
            .iter()
            .all(|row| row.cell(candidate.column.index).is_some_and(|cell| marks(&cell.text)))
    {
        return Some(F::Outsourced);
    }
    // A revised date or quantity, or pieces that are already made, may replace the column that is read.
    let revises =
        |field, stems| draft.has(&[field]) && says(stems) && candidate.mostly(|value| has_form(field, value));
    let is_revision = says("变更 修改 调整 新 确认 revised new changed confirmed")
        && (revises(F::Due, "交 due deliver") || revises(F::Quantity, "数 qty quant"));
    let is_progress = says("已 完工 剩余 未 completed delivered shipped remaining")
        && revises(F::Quantity, "数量 完成数 qty quant")
        && candidate.values != ["0"];
    let is_count = revises(F::Quantity, "欠 已入 已交 已发 未交 未入 用量")
        && !says("额 款 材")
        && candidate.values.iter().any(|value| !["0", "1"].contains(value));
    if is_revision || is_progress || is_count || revises(F::Due, "提前 推迟 延期 延至 改期 postpone resched")
    {
        return Some(F::Ignore);
    }
    if says(RECORDS)
        || says("交货 交付 账期 逾期 超期 剩余 delivery overdue remaining")
        || !candidate.mostly(|value| has_form(F::Run, value) && !value.contains(['月', '-']))
        || candidate.values == ["0"]
    {
        return None;
    }
    let is_time = !says("开始 结束 开工 完工 日期 start end date")
        && says("工时 时间 时长 用时 耗时 周期 节拍 time duration hours hrs minutes")
        || !candidate.column.read_as(F::Run).unit.symbol.is_empty();
    if is_time {
        time_field(draft, &candidate.column.title)
    } else {
        (says("每批 每炉 装炉 批量 每次 每模 同时加工 模穴 出几 几件 基数 batchq perbatch perload percycle perfixture cavit") && !says("号")).then_some(F::BatchSize)
    }
}

fn time_field(draft: &Draft, title: &str) -> Option<Field> {
    let field = match () {
        () if mentions(title, "总 合计 小计 total sum") => {
            return (draft.has_steps() && !draft.has(&[F::Run, F::RunPerLot])).then_some(F::RunPerLot);
        }
        () if mentions(title, "准 调 换 setup prep changeover") && !mentions(title, "标准") => F::Setup,
        () if mentions(title, "辅助 装 上下料 handl load clamp") => F::Handling,
        () if mentions(title, "等 排队 转 运输 冷却 外协 委外 wait queue move transport cool lead") => {
            F::Wait
        }
        () if mentions(title, "批 炉 batch lot") => F::RunPerLot,
        () => F::Run,
    };
    Some(if draft.has(&[field]) { F::Ignore } else { field })
}
