//! Weekly shifts in a row: in one cell, or spread over cells for days, start, end and breaks.

use crate::cell::Record;
use crate::columns::Field;
use crate::values;
use millpool_proto::v1::Shift;

/// The shifts of a row whose weekdays, if they are not in its shifts cell, are `days`. None after a problem.
pub(crate) fn shifts(record: &Record, days: Option<Field>) -> Option<Vec<Shift>> {
    let days = match days.filter(|field| record.has(*field)) {
        Some(field) => Some(record.parse(field, weekdays)?),
        None => None,
    };
    let shifts = hours(record, days.as_deref())?;
    if !record.has(Field::Break) {
        return Some(shifts);
    }
    let breaks = record.parse(Field::Break, |text| values::shifts(&format!("daily {text}")))?;
    Some(without(shifts, &breaks))
}

/// Checks a cell of weekdays, and returns it in the form that [`values::shifts`] reads.
pub(crate) fn weekdays(text: &str) -> Result<String, String> {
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
    if is_valid { Ok(named) } else { Err("weekdays, e.g. mon-fri or 周一至周五".to_owned()) }
}

/// The hours of a row on these days.
pub(crate) fn hours(record: &Record, days: Option<&str>) -> Option<Vec<Shift>> {
    if !record.has(Field::Start) && !record.has(Field::End) {
        record.require(&[Field::Shifts, Field::Start], "'shifts', or 'start' and 'end'");
        return record.parse(Field::Shifts, |text| {
            values::shifts(text)
                .or_else(|accepted| values::shifts(&format!("{} {text}", days.ok_or(accepted)?)))
        });
    }
    let [start, end] = [(Field::Start, "'start'"), (Field::End, "'end'")].map(|(field, name)| {
        record.require(&[field], name);
        record.parse(field, |text| values::minute_of_day(text.trim_start_matches("次日")))
    });
    if days.is_none() {
        record.require(&[Field::Days], "'weekdays'");
    }
    let mut shifts = values::shifts(&format!("{} 0:00-24:00", days?)).ok()?;
    for shift in &mut shifts {
        (shift.start_minute, shift.end_minute) = (start? % 1440, end?);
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
