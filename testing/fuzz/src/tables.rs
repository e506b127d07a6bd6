//! Spreadsheets: machine lists, calendars and order lists.

use crate::sample::{START_S, sample};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use millpool_proto::v1::{Calendar, Catalogue};
use millpool_scheduler::wire;
use millpool_tables::values::Clock;
use millpool_tables::write::{Format, Language};
use millpool_tables::{Outcome, Workbook, calendar, machines, orders, templates};
use std::sync::LazyLock;

static CATALOGUE: LazyLock<Catalogue> =
    LazyLock::new(|| wire::catalogue::catalogue(sample().state.catalogue()));

/// Reads a file as each kind of table. A refusal names at least one problem.
pub fn read(input: &[u8]) {
    fn check<T>(outcome: Outcome<T>) {
        assert!(outcome.err().is_none_or(|problems| !problems.is_empty()), "refused without a problem");
    }
    let Ok(book) = Workbook::read(input) else { return };
    let clock = Clock { now: Timestamp::from_second(START_S).expect("a time"), zone: TimeZone::UTC };
    let plant = machines::Plant { id: "hall", machines: &[], offers: &[], catalogue: &CATALOGUE };
    check(machines::read(&book, plant));
    check(calendar::read(&book, &Calendar::default()));
    check(orders::read(&book, &CATALOGUE, &clock));
}

/// Every template, in both languages and formats.
pub fn templates() -> Vec<Vec<u8>> {
    let tables = [Language::English, Language::Chinese].into_iter().flat_map(|language| {
        [templates::machines(language), templates::calendar(language, 2027), templates::orders(language)]
    });
    tables
        .flat_map(|table| [Format::Csv, Format::Xlsx].map(|format| table.write(format).expect("a file")))
        .collect()
}
