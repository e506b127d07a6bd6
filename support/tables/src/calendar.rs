//! A plant's calendar: rows of weekly shifts, holidays and make-up workdays, in any order.

use crate::cell::Record;
use crate::columns::{Field, Kind};
use crate::problem::Outcome;
use crate::table::{self, Findings};
use crate::text::{fold, key};
use crate::{Workbook, values, working_hours};
use jiff::civil::Date;
use millpool_proto::v1::{Calendar, CalendarDay, Shift};
use std::collections::{BTreeMap, BTreeSet};

/// Most dates of a table, and most shifts.
const ENTRIES_MAX: usize = 1000;

/// Reads a calendar, and returns `old` with the table's changes.
///
/// The table's shifts, if it has any, replace the weekly shifts. Its dates replace the holidays and make-up workdays from
/// its first to its last date, so that next year's list leaves this year's alone.
pub fn read(book: &Workbook, old: &Calendar) -> Outcome<Calendar> {
    let findings = Findings::default();
    let records = table::records(book, Kind::Calendar, &findings)?;
    let (dated, weekly): (Vec<&Record>, Vec<&Record>) =
        records.iter().partition(|record| date_field(record).is_some());
    let mut calendar = Calendar { blocks: Vec::new(), ..old.clone() };
    match weekly_shifts(&weekly) {
        shifts if shifts.is_empty() => {
            findings.note(0, "the table has no weekly shifts; the plant's shifts stay as they are")
        }
        shifts => calendar.shifts = shifts,
    }
    let mut days = Days::default();
    for record in dated {
        days.read(record, &calendar.shifts);
        if days.by_date.len() > ENTRIES_MAX {
            record.problem(Field::Date, format!("the table has more than the limit of {ENTRIES_MAX} dates"));
            break;
        }
    }
    if let (Some(first), Some(last)) = (days.by_date.keys().next(), days.by_date.keys().next_back()) {
        let covered = first.to_string()..=last.to_string();
        calendar.days.retain(|day| !covered.contains(&day.date));
    }
    calendar.days.extend(days.by_date.into_values().map(|(day, _)| day));
    calendar.days.sort_by(|a, b| a.date.cmp(&b.date));
    findings.finish(calendar)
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
    const WORDS: [(Meaning, &str); 5] = [
        (Meaning::Holiday, "不上班 非工作日 nonworking nowork"),
        (Meaning::Workday, "补班 上班 工作日 加班 makeup workday working"),
        (Meaning::Break, "午休 lunch break"),
        (Meaning::Holiday, "假 休息 停产 停工 节日 holiday closed shutdown dayoff vacation"),
        (Meaning::Swapped, "调休"),
    ];
    match key(text).as_str() {
        "休" | "否" | "off" | "no" | "rest" => Some(Meaning::Holiday),
        "班" | "是" | "work" | "yes" | "open" => Some(Meaning::Workday),
        text => WORDS
            .iter()
            .find(|(_, words)| words.split(' ').any(|word| text.contains(word)))
            .map(|(meaning, _)| *meaning),
    }
}

fn meaning_of(record: &Record, field: Field) -> Option<Meaning> {
    meaning(&record.cell(field)?.text)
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
        let is_closed = meaning_of(record, Field::Shifts) == Some(Meaning::Holiday)
            || (!has_hours && meaning == Some(Meaning::Holiday));
        if days.is_some() && is_closed {
            continue;
        }
        if days.is_none() && !has_hours {
            record.findings.problem(
                record.source.at(
                    &[Field::Date, Field::Days],
                    "the row has neither a date nor weekly hours".to_owned(),
                ),
            );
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
                    format!("the table has more than the limit of {ENTRIES_MAX} shifts"),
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
            let (dates, works_as) = (row_dates(record, field), works_as(record, field, shifts));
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
                return record
                    .problem(field, format!("row {row} says something else about {date}; keep one of them"));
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
        (Some(_), _) => Err("no end date after a range or list of dates".to_owned()),
        (None, _) => Ok(Vec::new()),
    })
}

/// Dates and ranges of dates. After the first date, the year or the year and month may be left out: `2027年2月5日至11日`.
fn dates(text: &str) -> Result<Vec<Date>, String> {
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
            return Err(format!("at most {ENTRIES_MAX} dates"));
        }
    }
    if all.is_empty() { Err(values::DATE.to_owned()) } else { Ok(all) }
}

fn range(first: Date, last: Date) -> Result<Vec<Date>, String> {
    let days = std::iter::successors(Some(first), |day| day.tomorrow().ok()).take_while(|day| *day <= last);
    let days: Vec<Date> = days.take(367).collect();
    if (1..=366).contains(&days.len()) {
        Ok(days)
    } else {
        Err(format!("an end on or after {first}, within a year"))
    }
}

/// The weekday whose shifts apply on a row's dates; 0 for a holiday.
fn works_as(record: &Record, dates: Field, shifts: &[Shift]) -> Option<u32> {
    let typed = record.parse(Field::Type, |text| {
        meaning(text).ok_or_else(|| "holiday (放假) or workday (补班)".to_owned())
    });
    // A remark that names both, such as "放假，2月14日补班", is about the holiday.
    let by_name = record.cell(Field::Name).and_then(|name| match meaning(&name.text) {
        Some(Meaning::Workday) if name.text.contains("放假") => None,
        meaning => meaning,
    });
    let has_hours = [Field::Shifts, Field::Start].iter().any(|field| *field != dates && record.has(*field));
    match typed.or(by_name) {
        Some(Meaning::Holiday) if typed.is_some() && record.has(Field::WorksAs) => {
            record.problem(
                Field::WorksAs,
                "a holiday has no shifts; empty this cell, or change the type to workday",
            );
            None
        }
        _ if record.has(Field::WorksAs) && !record.has(Field::MakeUpDates) => {
            Some(usual_weekday(record, shifts))
        }
        Some(Meaning::Swapped) => {
            let field = if typed.is_some() { Field::Type } else { Field::Name };
            record.problem(field, "调休 can mean a day off or a workday; write 放假 or 补班");
            None
        }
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
                let message = "a make-up workday has the shifts of a weekday, and no weekday has these; name one in 'works as'";
                record.findings.problem(record.source.at(&[Field::Shifts, Field::Start], message.to_owned()));
            }
            day
        }
        Some(Meaning::Workday) => Some(usual_weekday(record, shifts)),
        _ if has_hours => {
            let message =
                "a holiday is a whole day; empty this cell, or use 'millpool block' for part of a day";
            record.findings.problem(record.source.at(&[Field::Shifts, Field::Start], message.to_owned()));
            None
        }
        Some(_) => Some(0),
        None => {
            record.note("default type of a date: holiday");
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
        record.note("default shifts of a make-up workday: those of the first working day of the week");
        shifts.iter().flat_map(|shift| &shift.weekdays).min().copied().unwrap_or(1)
    })
}
