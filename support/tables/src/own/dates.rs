//! An export's dates, which may begin with the day or the month.

use crate::cell::{Record, parse_date, unusable};
use crate::columns::Field as F;
use crate::decision::Basis;
use crate::findings::Suggestion;
use crate::mapping::Topic;
use crate::orders::end_of_day;
use crate::placeholder_dates::is_placeholder;
use crate::problem::Problem;
use crate::review::DATE_ORDER;
use crate::text::excerpt;
use crate::values::{Clock, When, year_first};
use jiff::civil::Time;
use millpool_messages::{Message, msg};

const ORDERS: [&str; 3] = ["month-first", "day-first", "year-first"];
/// When parts are expected from a vendor on a date without a time.
const END_OF_WORK: Time = jiff::civil::time(17, 0, 0, 0);
/// An order without a due date is due at the end of the year that is this far ahead.
const UNDATED_YEARS: i16 = 2;
const SPAN_MAX_S: i64 = 20 * 365 * 86_400;

pub(super) struct Dates<'a> {
    clock: &'a Clock,
    order: String,
}

impl<'a> Dates<'a> {
    /// Takes the order of day and month from the dates that allow only one reading, or else asks.
    pub fn new(clock: &'a Clock, records: &[Record]) -> Self {
        let cells = records.iter().flat_map(|record| {
            [F::Due, F::Release, F::Ordered, F::Sent, F::ExpectedBack, F::Returned]
                .into_iter()
                .filter_map(move |field| Some((record, field, &*record.cell(field)?.text)))
        });
        let (mut first, mut possible) = (None, [true; 3]);
        for (record, field, text) in cells {
            let readings = ORDERS.map(|order| When::read(&year_first(text, order)?).ok());
            if readings.iter().any(|reading| *reading != readings[0]) {
                first = first.or(Some((record, field, text)));
                possible = std::array::from_fn(|at| possible[at] && readings[at].is_some());
            }
        }
        let possible: Vec<_> =
            ORDERS.into_iter().zip(possible).filter(|(_, is)| *is).map(|(order, _)| order).collect();
        let likeliest = possible.first().unwrap_or(&ORDERS[0]).to_string();
        let Some((record, field, text)) = first else { return Self { clock, order: likeliest } };
        let is_certain = possible.len() == 1;
        let answer = record.findings.decide(Topic::Rules, DATE_ORDER, || {
            let asked = record.suggestion(
                &[field],
                &ORDERS,
                msg!(
                    "table-ask-date-order",
                    "does the date '{text}' begin with the month, the day or the year?",
                    text = excerpt(text)
                ),
            );
            Suggestion {
                value: likeliest.clone(),
                question: asked.question.filter(|_| !is_certain),
                basis: if is_certain { Basis::Evidence } else { Basis::Guess },
                samples: vec![excerpt(text)],
                ..asked
            }
        });
        Self { clock, order: if is_certain { likeliest } else { answer } }
    }

    pub fn read(&self, record: &Record, field: F) -> Option<i64> {
        record.optional_date(field, |text| self.parse(text, field))
    }

    /// A cell read as the expected return from a vendor.
    pub fn expected_s(&self, record: &Record, field: F) -> Option<i64> {
        record.optional_date(field, |text| self.parse(text, F::ExpectedBack))
    }

    /// The due date of an order that has none. It stays the same all year, so it is no news.
    pub fn undated_s(&self, record: &Record) -> Option<i64> {
        let year = self.clock.zone.to_datetime(self.clock.now).date().year() + UNDATED_YEARS;
        let date = format!("{year}-12-31");
        record.note(msg!("table-no-due-date", "an order without a real due date is due on {date}", date));

        self.parse(&date, F::Due).ok()
    }

    pub fn has_passed(&self, at_s: i64) -> bool {
        at_s <= self.clock.now_s()
    }

    /// The latest of a row's release and material dates.
    pub fn release_s(&self, record: &Record) -> Option<i64> {
        let columns = record.source.header.columns.iter().filter(|column| column.field == F::Release);
        let further = columns.skip(1).filter_map(|column| {
            let text = &column.value(record.row)?.text;
            if is_placeholder(text) {
                record.note_placeholder_date(text);
                return None;
            }

            let report = |accepted: Message| {
                record.findings.problem(Problem {
                    message: unusable(text, &accepted),
                    ..record.source.place(Some(column))
                })
            };
            parse_date(text, |text| self.parse(text, F::Release)).map_err(report).ok()
        });
        further.max().max(self.read(record, F::Release))
    }

    /// A due date without a time is the end of its day. So is `+5d`, which then means the same all day.
    fn parse(&self, text: &str, field: F) -> Result<i64, Message> {
        let when = match When::read(
            year_first(text, &self.order).or_else(|| self.with_year(text)).as_deref().unwrap_or(text),
        )? {
            When::In(seconds) if seconds % 86_400 == 0 => When::Day((seconds / 86_400).into(), Time::MIN),
            when => when,
        };
        let when = match (field, when) {
            (F::Due, when) => end_of_day(&when, text),
            (F::ExpectedBack, When::Local(local)) if local.time() == Time::MIN => {
                When::Local(local.date().to_datetime(END_OF_WORK))
            }
            (F::ExpectedBack, When::Day(days, time)) if time == Time::MIN => When::Day(days, END_OF_WORK),
            (_, when) => when,
        };

        match when.resolve_s(self.clock) {
            Ok(at_s) if (at_s - self.clock.now_s()).abs() < SPAN_MAX_S => Ok(at_s),
            _ => Err(msg!("table-expected-own-date", "a date within 20 years of today")),
        }
    }

    /// A date such as `1月20日` in the year that puts it nearest to today.
    fn with_year(&self, text: &str) -> Option<String> {
        let year = text.contains('月').then(|| self.clock.zone.to_datetime(self.clock.now).date().year())?;
        let dated = (year - 1..=year + 1).map(|year| format!("{year}年{text}"));
        let distance = |text: &str| {
            Some((When::read(text).ok()?.resolve_s(self.clock).ok()? - self.clock.now_s()).abs())
        };
        dated.filter_map(|text| Some((distance(&text)?, text))).min().map(|(_, text)| text)
    }

    pub fn today_s(&self) -> i64 {
        When::Day(0, Time::MIN).resolve_s(self.clock).unwrap_or(self.clock.now_s())
    }
}
