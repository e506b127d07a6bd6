//! A plant's calendar: rows of weekly shifts, holidays and make-up workdays, in any order.

use crate::cell::Record;
use crate::columns::{Field, Kind};
use crate::decision::{SKIP, TAKE};
use crate::findings::Findings;
use crate::mapping::{Mapping, Topic};
use crate::review::Review;
use crate::text::{excerpt, fold, key};
use crate::traditional::simplified;
use crate::words::{is_one_of, mention, mentions, yes_or_no};
use crate::{Workbook, values, working_hours};
use crate::{selection, table};
use jiff::civil::Date;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{Calendar, CalendarDay, Catalogue, Shift};
use std::collections::{BTreeMap, BTreeSet};

/// Most dates of a table, and most shifts.
const ENTRIES_MAX: usize = 1000;

/// Reads a calendar, and returns `old` with the table's changes.
///
/// The table's shifts, if it has any, replace the weekly shifts. Its dates are added. If it revises an earlier list, it also
/// removes the other dates from its first to its last one, with a note.
pub fn review(book: &Workbook, old: &Calendar, mapping: &Mapping) -> Review<Calendar> {
    let findings = Findings::new(Kind::Calendar, mapping);
    let mut records = table::records(book, &Catalogue::default(), &findings);
    records.retain(|record| selection::is_taken(record) && is_for_plant(record));
    let (dated, weekly): (Vec<&Record>, Vec<&Record>) =
        records.iter().partition(|record| date_field(record).is_some());
    let mut calendar = Calendar { blocks: Vec::new(), ..old.clone() };
    match weekly_shifts(&weekly) {
        shifts if shifts.is_empty() => findings.note(
            0,
            msg!("table-shifts-kept", "the table has no weekly shifts; the plant's shifts stay as they are"),
        ),
        shifts => calendar.shifts = shifts,
    }
    let mut days = Days::default();
    for record in dated {
        days.read(record, &calendar.shifts);
        if days.by_date.len() > ENTRIES_MAX {
            record.problem(
                Field::Date,
                msg!(
                    "table-many-dates",
                    "the table has more than the limit of {most} dates",
                    most = ENTRIES_MAX
                ),
            );
            break;
        }
    }
    if let (Some(first), Some(last)) = (days.by_date.keys().next(), days.by_date.keys().next_back()) {
        let covered = first.to_string()..=last.to_string();
        let listed: BTreeSet<_> = days.by_date.values().map(|(day, _)| &day.date).collect();
        let names: BTreeSet<_> = days.by_date.values().map(|(day, _)| &day.name).collect();
        calendar.days.retain(|day| !listed.contains(&day.date));
        calendar.days.retain(|day| {
            // A table with weekly shifts is the whole calendar. A list of dates revises only the holidays that it names.
            let removed = covered.contains(&day.date)
                && (!weekly.is_empty() || day.name.is_empty() || names.contains(&day.name));
            if removed {
                findings.note(
                    0,
                    msg!(
                        "table-date-removed",
                        "{date} is removed from the calendar: the table covers it and does not list it",
                        date = day.date
                    ),
                );
            }
            !removed
        });
    }
    // A remark names a new date, but does not rename a holiday.
    let has_names = records
        .iter()
        .filter_map(|record| record.source.header.column(Field::Name))
        .any(|column| !mentions(&column.title, "备注 说明 note remark comment"));
    for (day, _) in days.by_date.values_mut().filter(|_| !has_names) {
        let same = old
            .days
            .iter()
            .find(|old| (&old.date, old.works_as_weekday) == (&day.date, day.works_as_weekday));
        if let Some(old) = same.filter(|old| !old.name.is_empty()) {
            day.name.clone_from(&old.name);
        }
    }
    calendar.days.extend(days.by_date.into_values().map(|(day, _)| day));
    calendar.days.sort_by(|a, b| a.date.cmp(&b.date));
    findings.finish(calendar)
}

/// Whether a row applies to the whole plant. One that names a machine is a question.
fn is_for_plant(record: &Record) -> bool {
    let names_machine = record.texts(Field::Name).any(|text| mentions(text, "号机 号车 号线 号设备"));
    if !names_machine
        && record.cell(Field::Id).is_none_or(|cell| {
            is_one_of(&cell.text, "all allmachines plant 全厂 全部 所有 全部设备 所有设备 全公司 全体")
                || &*cell.text == "*"
        })
    {
        return true;
    }
    let question = msg!(
        "table-ask-machine-row",
        "the row is for a part of the plant; skip it and use 'millpool block', or take it for the whole plant"
    );
    let skips = record.ask("machine-rows", &[Field::Id, Field::Name], &[SKIP, TAKE], question) == SKIP;
    if skips {
        record.note(msg!("table-machine-row-skipped", "rows for a part of the plant are skipped"));
    }
    !skips
}

/// What a row's type or name says.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Meaning {
    Holiday,
    Workday,
    Break,
    /// 调休 is said of both the day off and the day worked for it.
    Swapped,
}

fn meaning(text: &str) -> Option<Meaning> {
    const WORDS: [(Meaning, &str); 6] = [
        (Meaning::Workday, "不放假 不休 照常"),
        (
            Meaning::Holiday,
            "不补班 不加班 停止上班 不上班 非工作日 nonworking nowork notwork notopen 不工作 不生产 不开工 不出勤",
        ),
        (Meaning::Workday, "补班 上班 工作日 加班 makeup workday working"),
        (Meaning::Break, "午休 lunch break"),
        (Meaning::Holiday, "假 休息 停产 停工 节日 holiday closed shutdown dayoff vacation"),
        (Meaning::Swapped, "调休"),
    ];
    match simplified(key(text)).as_str() {
        "休" | "否" | "off" | "no" | "rest" => Some(Meaning::Holiday),
        "班" | "是" | "work" | "yes" | "open" => Some(Meaning::Workday),
        joined => {
            let (meaning, words) =
                WORDS.iter().find(|(_, words)| words.split(' ').any(|word| joined.contains(word)))?;
            match (meaning, mention(text, words)) {
                (Meaning::Workday, Some((_, true))) => Some(Meaning::Holiday),
                (Meaning::Holiday, Some((_, true))) => Some(Meaning::Workday),
                (_, Some((_, true))) => None,
                _ => Some(*meaning),
            }
        }
    }
}

fn meaning_of(record: &Record, field: Field) -> Option<Meaning> {
    let text = &record.cell(field)?.text;
    match yes_or_no(text).filter(|_| matches!(field, Field::Type | Field::DayOff)) {
        Some(yes) if yes == (field == Field::DayOff) => Some(Meaning::Holiday),
        Some(_) => Some(Meaning::Workday),
        None => meaning(text),
    }
}

/// Whether a cell of a dated row says holiday or workday. One that is unclear is a question.
fn day_meaning(record: &Record, field: Field, dates: usize) -> Option<Meaning> {
    const PART_OF_DAY: &str = "半天 上午 下午 half morning afternoon";
    const HOLIDAY: &[&str] = &["holiday", "workday"];
    const WORKDAY: &[&str] = &["workday", "holiday"];
    let half = record.texts(Field::Name).find(|text| mentions(text, PART_OF_DAY));
    let (text, meant) = (fold(half.unwrap_or(&record.cell(field)?.text)), meaning_of(record, field));
    let is_bare_flag = field == Field::Type
        && text.parse::<u8>().is_ok()
        && record
            .source
            .header
            .column(field)
            .is_some_and(|column| !mentions(&column.title, "班 工作 work iswork"));
    let answers = match meant {
        _ if is_bare_flag => HOLIDAY,
        _ if mentions(&text, PART_OF_DAY) => {
            if meant == Some(Meaning::Workday) {
                WORKDAY
            } else {
                HOLIDAY
            }
        }
        // A remark that names both, such as "放假，2月14日补班", is about the holiday.
        Some(Meaning::Workday)
            if text.contains("放假") && !text.contains("不放假") && field == Field::Name =>
        {
            return Some(Meaning::Holiday);
        }
        Some(Meaning::Workday) => {
            let names_another_day = mentions(&text, "初 正月 后 起 恢复 次日 号 resum back after until")
                || text.contains(|c: char| c.is_ascii_digit());
            let names_both =
                text.contains([',', ';', '(', '。']) && mentions(&text, "假 休息 停 holiday closed shutdown");
            let is_long = dates > 2 && !mentions(&text, "加班");
            if field != Field::Name || !(names_another_day || names_both || is_long) {
                return meant;
            }
            if dates == 1 && mentions(&text, "补 调休 makeup") && !names_both { WORKDAY } else { HOLIDAY }
        }
        Some(Meaning::Swapped) => HOLIDAY,
        None if mentions(&text, "班 开工 复工 生产 出勤 work open overtime") => WORKDAY,
        None if field != Field::Name => HOLIDAY,
        _ => return meant,
    };
    let question = match meant {
        Some(Meaning::Swapped) => {
            msg!("table-ask-swapped", "调休 can mean a day off or a workday; write 放假 or 补班")
        }
        _ => msg!(
            "table-ask-day",
            "does '{text}' make these whole days a holiday (放假) or a workday (补班)?",
            text = excerpt(&text)
        ),
    };
    // 调休 can mean both in one table, so it is decided for each date.
    let date =
        date_field(record).and_then(|field| record.folded(field)).filter(|_| meant == Some(Meaning::Swapped));
    let subject = excerpt(format!("{} {text}", date.unwrap_or_default()).trim());
    let answer =
        record.findings.decide(Topic::Days, &subject, || record.suggestion(&[field], answers, question));
    Some(if answer == "holiday" { Meaning::Holiday } else { Meaning::Workday })
}

/// The cell with a row's dates; None in a row of weekly shifts. Columns such as "from" and "days" can hold either.
fn date_field(record: &Record) -> Option<Field> {
    let has_year =
        |text: &str| fold(text).split(|c: char| !c.is_ascii_digit()).any(|digits| digits.len() >= 4);
    [Field::Date, Field::Start, Field::Days, Field::Shifts, Field::MakeUpDates].into_iter().find(|field| {
        record.cell(*field).is_some_and(|cell| match field {
            Field::Date => working_hours::weekdays(&cell.text).is_err(),
            _ => has_year(&cell.text),
        })
    })
}

fn weekly_shifts(records: &[&Record]) -> Vec<Shift> {
    let (mut shifts, mut breaks) = (Vec::new(), Vec::new());
    for record in records {
        let meaning = meaning_of(record, Field::Type).or_else(|| meaning_of(record, Field::Name));
        let has_hours = [Field::Shifts, Field::Start, Field::End].iter().any(|field| record.has(*field));
        let days = [Field::Days, Field::Date].into_iter().find(|field| record.has(*field));
        let is_closed = meaning_of(record, Field::DayOff) == Some(Meaning::Holiday)
            || meaning_of(record, Field::Shifts) == Some(Meaning::Holiday)
            || (!has_hours && meaning == Some(Meaning::Holiday));
        if days.is_some() && is_closed {
            continue;
        }
        if days.is_none() && !has_hours {
            record.findings.problem(record.source.at(
                &[Field::Date, Field::Days],
                msg!("table-no-date", "the row has neither a date nor weekly hours"),
            ));
            continue;
        }
        // A remark such as "no lunch break" must not turn a shift into a break, so a name counts only as a whole.
        let named_break = record.cell(Field::Name).is_some_and(|name| {
            ["午休", "休息", "lunch", "break", "lunchbreak"].contains(&key(&name.text).as_str())
        });
        let is_break =
            named_break || matches!(meaning_of(record, Field::Type), Some(Meaning::Break | Meaning::Holiday));
        let list = if is_break { &mut breaks } else { &mut shifts };
        for shift in working_hours::shifts(record, days).unwrap_or_default() {
            if !list.contains(&shift) {
                list.push(shift);
            }
            if list.len() > ENTRIES_MAX {
                record.problem(
                    Field::Shifts,
                    msg!(
                        "table-many-shifts",
                        "the table has more than the limit of {most} shifts",
                        most = ENTRIES_MAX
                    ),
                );
                return Vec::new();
            }
        }
    }
    working_hours::without(shifts, &breaks)
}

/// Holidays and make-up workdays, each with its row.
#[derive(Default)]
struct Days {
    by_date: BTreeMap<Date, (CalendarDay, u32)>,
}

impl Days {
    fn read(&mut self, record: &Record, shifts: &[Shift]) {
        let name = record.text(Field::Name, 100).unwrap_or_default();
        if let Some(field) = date_field(record).filter(|field| *field != Field::MakeUpDates) {
            let dates = row_dates(record, field);
            let works_as = works_as(record, field, dates.as_deref().unwrap_or_default(), shifts);
            if let (Some(dates), Some(works_as)) = (dates, works_as) {
                self.add(record, field, &dates, works_as, &name);
            }
        }
        if let Some(dates) = record.dated(Field::MakeUpDates, dates) {
            self.add(record, Field::MakeUpDates, &dates, usual_weekday(record, shifts), &name);
        }
    }

    fn add(&mut self, record: &Record, field: Field, dates: &[Date], works_as_weekday: u32, name: &str) {
        for date in dates {
            let day = CalendarDay { date: date.to_string(), works_as_weekday, name: name.to_owned() };
            let (first, row) = self.by_date.entry(*date).or_insert((day, record.source.row));
            if first.works_as_weekday != works_as_weekday {
                return record.problem(
                    field,
                    msg!(
                        "table-date-conflict",
                        "row {row} says something else about {date}; keep one of them",
                        row,
                        date
                    ),
                );
            }
        }
    }
}

fn row_dates(record: &Record, field: Field) -> Option<Vec<Date>> {
    let listed = record.dated(field, dates);
    if record.cell(Field::End).is_none_or(|end| values::minute_of_day(&end.text).is_ok()) {
        return listed;
    }
    record.dated(Field::End, |text| match (listed.as_deref(), values::date(text)?) {
        (Some([first]), last) => range(*first, last),
        (Some(_), _) => Err(msg!("table-expected-no-end", "no end date after a range or list of dates")),
        (None, _) => Ok(Vec::new()),
    })
}

/// Dates and ranges of dates. After the first date, the year or the year and month may be left out: `2027年2月5日至11日`.
fn dates(text: &str) -> Result<Vec<Date>, Message> {
    if let Ok(date) = values::date(text) {
        return Ok(vec![date]);
    }
    let after = |earlier: Option<Date>, text: &str| {
        values::date(text).or_else(|accepted| {
            let (year, month) =
                earlier.map(|date| (date.year(), date.month())).ok_or_else(|| accepted.clone())?;
            let short = values::date(&format!("{year}/{text}"))
                .or_else(|_| values::date(&format!("{year}/{month}/{text}")));
            short.map_err(|_| accepted)
        })
    };
    let mut all: Vec<Date> = Vec::new();
    for item in values::list(&fold(text)) {
        let earlier = all.last().copied();
        let cuts =
            ["..", "~", "至", "到", " to ", "--", "-"].into_iter().flat_map(|mark| item.match_indices(mark));
        let ends = cuts.take(8).find_map(|(at, mark)| {
            let first = after(earlier, &item[..at]).ok()?;
            Some((first, after(Some(first), item[at + mark.len()..].trim()).ok()?))
        });
        match (after(earlier, &item), ends) {
            (Ok(date), _) => all.push(date),
            (Err(_), Some((first, last))) => all.extend(range(first, last)?),
            (Err(accepted), None) => return Err(accepted),
        }
        if all.len() > ENTRIES_MAX {
            return Err(msg!("table-expected-fewer-dates", "at most {most} dates", most = ENTRIES_MAX));
        }
    }
    if all.is_empty() { Err(values::expected::date()) } else { Ok(all) }
}

fn range(first: Date, last: Date) -> Result<Vec<Date>, Message> {
    let days = std::iter::successors(Some(first), |day| day.tomorrow().ok()).take_while(|day| *day <= last);
    let days: Vec<Date> = days.take(367).collect();
    if (1..=366).contains(&days.len()) {
        Ok(days)
    } else {
        Err(msg!("table-expected-end", "an end on or after {first}, within a year", first))
    }
}

/// The weekday whose shifts apply on a row's dates; 0 for a holiday.
fn works_as(record: &Record, dates: Field, days: &[Date], shifts: &[Shift]) -> Option<u32> {
    let is_made_up = record.has(Field::WorksAs) && !record.has(Field::MakeUpDates);
    let meaning =
        |field| if is_made_up { meaning_of(record, field) } else { day_meaning(record, field, days.len()) };
    let typed = meaning(Field::DayOff).or_else(|| meaning(Field::Type));
    // A remark beside the name may be the only cell that says "workday".
    let remark = || {
        record
            .texts(Field::Name)
            .skip(1)
            .any(|text| is_one_of(text, "补班 上班 调休上班 正常上班 workday makeupday"))
            .then_some(Meaning::Workday)
    };
    let has_hours = [Field::Shifts, Field::Start].iter().any(|field| *field != dates && record.has(*field));
    match typed.or_else(remark).or_else(|| meaning(Field::Name)) {
        Some(Meaning::Holiday) if typed.is_some() && record.has(Field::WorksAs) => {
            record.problem(
                Field::WorksAs,
                msg!(
                    "table-holiday-shifts",
                    "a holiday has no shifts; empty this cell, or change the type to workday"
                ),
            );
            None
        }
        _ if is_made_up => Some(usual_weekday(record, shifts)),
        Some(Meaning::Workday) | None if has_hours => {
            let hours = |shifts: &[Shift], day| -> BTreeSet<(u32, u32)> {
                shifts
                    .iter()
                    .filter(|shift| shift.weekdays.contains(&day))
                    .map(|shift| (shift.start_minute, shift.end_minute))
                    .collect()
            };
            let wanted = hours(&working_hours::hours(record, Some("mon"))?, 1);
            let day = (1..=7).find(|day| hours(shifts, *day) == wanted);
            if day.is_none() {
                let message = msg!(
                    "table-make-up-hours",
                    "a make-up workday has the shifts of a weekday, and no weekday has these; name one in 'works as'"
                );
                record.findings.problem(record.source.at(&[Field::Shifts, Field::Start], message));
            }
            day
        }
        // A calendar that lists every day must not give an ordinary Saturday the hours of a Monday.
        Some(Meaning::Workday) if record.has(Field::DayOff) && days.len() == 1 => {
            let own = u32::from(days[0].weekday().to_monday_one_offset().unsigned_abs());
            Some(if shifts.iter().any(|shift| shift.weekdays.contains(&own)) {
                own
            } else {
                usual_weekday(record, shifts)
            })
        }
        Some(Meaning::Workday) => Some(usual_weekday(record, shifts)),
        _ if has_hours => {
            let message = msg!(
                "table-holiday-hours",
                "a holiday is a whole day; empty this cell, or use 'millpool block' for part of a day"
            );
            record.findings.problem(record.source.at(&[Field::Shifts, Field::Start], message));
            None
        }
        Some(_) => Some(0),
        None => {
            record.note(msg!("table-default-day", "default type of a date: holiday"));
            Some(0)
        }
    }
}

/// The weekday in a row's "works as" cell, or the first weekday that has shifts.
fn usual_weekday(record: &Record, shifts: &[Shift]) -> u32 {
    let weekday = |text: &str| match values::count(text) {
        Ok(day @ 1..=7) => Ok(day),
        _ => {
            let name = text.trim_start_matches(['按', '补']).trim_end_matches(['上', '的', '班']);
            values::weekday(name).map(|day| u32::from(day.to_monday_one_offset().unsigned_abs()))
        }
    };
    record.parse(Field::WorksAs, weekday).unwrap_or_else(|| {
        record.note(msg!(
            "table-default-make-up",
            "default shifts of a make-up workday: those of the first working day of the week"
        ));
        shifts.iter().flat_map(|shift| &shift.weekdays).min().copied().unwrap_or(1)
    })
}
