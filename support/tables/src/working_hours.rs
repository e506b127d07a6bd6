//! Weekly shifts in a row: in one cell, or spread over cells for days, start, end and breaks.

use crate::cell::Record;
use crate::columns::Field;
use crate::text::fold;
use crate::values;
use crate::words::mentions;
use millpool_messages::{Message, msg};
use millpool_proto::v1::Shift;

/// The shifts of a row whose weekdays, if they are not in its shifts cell, are `days`. None after a problem.
pub(crate) fn shifts(record: &Record, days: Option<Field>) -> Option<Vec<Shift>> {
    let only_hours = record.cell(Field::Shifts).is_some_and(|cell| {
        values::shifts(&cell.text).is_err() && values::shifts(&format!("daily {}", cell.text)).is_ok()
    });
    let lacks_days = days.is_none_or(|field| !record.has(field)) && (only_hours || record.has(Field::Start));
    let days = if lacks_days && record.fill(Field::Days) { Some(Field::Days) } else { days };
    let days = match days.filter(|field| record.has(*field)) {
        Some(field) => Some(record.parse(field, weekdays)?),
        None => None,
    };
    let mut shifts =
        with_afternoons(record, &[Field::Shifts, Field::Start, Field::End], hours(record, days.as_deref())?);
    for text in record.texts(Field::MoreShifts) {
        let on_days = |accepted| values::shifts(&format!("{} {text}", days.as_deref().ok_or(accepted)?));
        match values::shifts(text).or_else(on_days) {
            Ok(more) => shifts.extend(with_afternoons(record, &[Field::MoreShifts], more)),
            Err(accepted) => record.problem(Field::MoreShifts, crate::cell::unusable(text, &accepted)),
        }
    }
    if !record.has(Field::Break) {
        return Some(shifts);
    }
    let breaks = record.parse(Field::Break, |text| values::shifts(&format!("daily {text}")))?;
    let by_day = shifts.iter().all(|shift| (300..shift.end_minute).contains(&shift.start_minute));
    Some(without(shifts, &if by_day { with_afternoons(record, &[Field::Break], breaks) } else { breaks }))
}

/// Asks whether hours such as `1:30-5:30` or `8:00-5:00` are on the 12-hour clock. A leading zero, an evening shift or
/// a word for the night shows that they are not.
fn with_afternoons(record: &Record, fields: &[Field], shifts: Vec<Shift>) -> Vec<Shift> {
    let afternoon = |shift: &Shift| match (shift.start_minute, shift.end_minute) {
        (start @ 60..240, end @ ..=540) if start < end => {
            Shift { start_minute: start + 720, end_minute: end + 720, ..shift.clone() }
        }
        (start @ 360..=840, end @ 60..480) if end < start && start < end + 720 => {
            Shift { end_minute: end + 720, ..shift.clone() }
        }
        _ => shift.clone(),
    };
    let moved: Vec<Shift> = shifts.iter().map(afternoon).collect();
    let text = fold(
        &fields
            .iter()
            .filter_map(|field| record.cell(*field))
            .map(|cell| &*cell.text)
            .collect::<Vec<_>>()
            .join("-"),
    );
    let is_padded = !text.split(|c: char| !c.is_ascii_digit()).any(|number| number.len() == 1);
    let is_night = || {
        shifts.iter().any(|shift| shift.start_minute >= 1080)
            || [text.as_str()]
                .into_iter()
                .chain(record.texts(Field::Name))
                .chain(record.texts(Field::Type))
                .any(|text| mentions(text, "夜 晚 凌晨 次日 翌日 night am"))
    };
    if moved == shifts || is_padded || is_night() {
        return shifts;
    }
    let hours = crate::text::excerpt(&text);
    let question = msg!(
        "table-ask-early-hours",
        "does '{hours}' end in the afternoon or at night? Write 17:30 or 05:30",
        hours
    );
    if record.ask(&format!("early-hours: {hours}"), fields, &["afternoon", "night"], question) == "night" {
        shifts
    } else {
        moved
    }
}

/// Checks a cell of weekdays, and returns it in the form that [`values::shifts`] reads.
pub(crate) fn weekdays(text: &str) -> Result<String, Message> {
    let named = crate::text::narrow(text).chars().fold(String::new(), |mut named, c| {
        match c.to_digit(10).and_then(|day| {
            ["mon", "tue", "wed", "thu", "fri", "sat", "sun"].get((day as usize).checked_sub(1)?)
        }) {
            Some(day) => named += day,
            None => named.push(c),
        }
        named
    });
    let is_valid = values::shifts(&format!("{named} 0:00-24:00")).is_ok();
    if is_valid {
        Ok(named)
    } else {
        Err(msg!("table-expected-weekdays", "weekdays, e.g. mon-fri or 周一至周五"))
    }
}

/// The hours of a row on these days.
pub(crate) fn hours(record: &Record, days: Option<&str>) -> Option<Vec<Shift>> {
    if !record.has(Field::Start) && !record.has(Field::End) {
        if record.has(Field::MoreShifts) && !record.has(Field::Shifts) {
            return Some(Vec::new());
        }
        record.require(&[Field::Shifts, Field::Start]);
        return record.parse(Field::Shifts, |text| {
            values::shifts(text)
                .or_else(|accepted| values::shifts(&format!("{} {text}", days.ok_or(accepted)?)))
        });
    }
    let [start, end] = [Field::Start, Field::End].map(|field| {
        record.require(&[field]);
        record.parse(field, |text| {
            let later = values::NEXT_DAY.iter().find_map(|word| text.strip_prefix(word));
            Ok(values::minute_of_day(later.unwrap_or(text))?
                + if later.is_some() && field == Field::Start { 1440 } else { 0 })
        })
    });
    if days.is_none() {
        record.require(&[Field::Days]);
    }
    let mut shifts = values::shifts(&format!("{} 0:00-24:00", days?)).ok()?;
    for shift in &mut shifts {
        (shift.start_minute, shift.end_minute) = (start? % 1440, end?);
        shift.weekdays = values::days_later(&shift.weekdays, start? / 1440);
    }
    Some(shifts)
}

/// Shifts with breaks taken out. A break applies to the shifts that begin on one of its weekdays.
pub(crate) fn without(mut shifts: Vec<Shift>, breaks: &[Shift]) -> Vec<Shift> {
    let span = |shift: &Shift| {
        (shift.start_minute, shift.end_minute + if shift.end_minute <= shift.start_minute { 1440 } else { 0 })
    };
    for pause in breaks {
        let cut = |shift: Shift| {
            let ((start, end), (from, to)) = (span(&shift), span(pause));
            let (from, to) = if to <= start { (from + 1440, to + 1440) } else { (from, to) };
            let (days, others): (Vec<u32>, Vec<u32>) =
                shift.weekdays.iter().partition(|day| pause.weekdays.contains(day));
            if from >= end || days.is_empty() {
                return vec![shift];
            }
            let parts = [(start, from), (to, end)].into_iter().filter(|(start, end)| start < end).map(
                |(start, end)| Shift {
                    weekdays: days.iter().map(|day| (day - 1 + start / 1440) % 7 + 1).collect(),
                    start_minute: start % 1440,
                    end_minute: (end - 1) % 1440 + 1,
                },
            );
            parts.chain((!others.is_empty()).then_some(Shift { weekdays: others, ..shift })).collect()
        };
        shifts = shifts.into_iter().flat_map(cut).collect();
    }
    shifts.iter_mut().for_each(|shift| shift.weekdays.sort_unstable());
    shifts
}
