//! Spreadsheets: machine lists, calendars and order lists.

use crate::sample::{START_S, sample};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use millpool_proto::v1::{Calendar, Catalogue};
use millpool_scheduler_store::wire;
use millpool_tables::values::Clock;
use millpool_tables::write::{Format, Language};
use millpool_tables::{Mapping, Review, Workbook, calendar, machines, orders, own, templates};
use std::sync::LazyLock;

static CATALOGUE: LazyLock<Catalogue> =
    LazyLock::new(|| wire::catalogue::catalogue(sample().state.catalogue()));

/// Reads a file as each kind of table. A refusal names at least one problem.
pub fn read(input: &[u8]) {
    fn check<T>(review: Review<T>) {
        assert!(review.content.is_some() || !review.problems.is_empty(), "refused without a problem");
    }
    let Ok(book) = Workbook::read(input) else { return };
    let clock = Clock { now: Timestamp::from_second(START_S).expect("a time"), zone: TimeZone::UTC };
    let plant = machines::Plant { id: "hall", machines: &[], offers: &[], catalogue: &CATALOGUE };
    let review = |mapping: &Mapping| orders::review(&book, &CATALOGUE, &[], &[], &clock, mapping);
    check(machines::review(&book, plant, &[], &Mapping::default()));
    check(calendar::review(&book, &Calendar::default(), &Mapping::default()));
    check(review(&Mapping::default()));

    let written = review(&Mapping::default()).mapping_toml(&CATALOGUE);
    if written.len() <= millpool_tables::MAPPING_BYTES_MAX {
        let answered = review(&Mapping::read(written.as_bytes()).expect("a written mapping is valid"));
        assert!(answered.problems.iter().all(|finding| !finding.question), "a second round of questions");
    }
}

/// Reads a file as own work with the suggested answers. Every order that comes out can be planned.
pub fn own_work(input: &[u8]) {
    let Ok(book) = Workbook::read(input) else { return };
    let clock = Clock { now: Timestamp::from_second(START_S).expect("a time"), zone: TimeZone::UTC };
    let shop =
        own::Shop { plant_id: "hall", machines: &[], orders: &[], catalogue: &CATALOGUE, clock: &clock };
    let written = own::review(&book, shop, &Mapping::default()).mapping_toml(&CATALOGUE);
    let Ok(mapping) = Mapping::read(written.as_bytes()) else { return };
    let review = own::review(&book, shop, &mapping.skipping_errors(true));
    review.faulty.workbook(Language::Chinese).expect("a workbook of the faulty orders");
    let orders = review.content.and_then(|import| import.change).unwrap_or_default().orders;
    for order in &orders {
        assert!(order.quantity > 0 && order.due_s > 0 && !order.reference.is_empty(), "{order:?}");
        assert!(
            !order.steps.is_empty() && order.steps.iter().all(|step| !step.choices.is_empty()),
            "{order:?}"
        );
        assert!(order.links.iter().all(|link| orders.iter().any(|other| other.reference == link.reference)));
    }
}

fn review_template(mapping: &Mapping) -> Review<Vec<orders::TableOrder>> {
    let file = templates::orders(Language::English).write(Format::Csv).expect("a file");
    let clock = Clock { now: Timestamp::from_second(START_S).expect("a time"), zone: TimeZone::UTC };
    orders::review(&Workbook::read(&file).expect("a table"), &CATALOGUE, &[], &[], &clock, mapping)
}

/// Reads a mapping file and applies it. What would be saved of it can be read again.
pub fn mapping(input: &[u8]) {
    let Ok(mapping) = Mapping::read(input) else { return };
    let saved = review_template(&mapping).mapping_to_save(&Mapping::default()).unwrap_or_default();
    assert_eq!(Mapping::read(saved.to_json().as_bytes()), Ok(saved));
}

/// The order template's mapping in both formats.
pub fn mappings() -> Vec<Vec<u8>> {
    let review = review_template(&Mapping::default());
    vec![review.mapping_toml(&CATALOGUE).into(), review.mapping_json().into()]
}

/// Every template, in both languages and formats, and an xls file with hidden and struck-out rows.
pub fn templates() -> Vec<Vec<u8>> {
    let tables = [Language::English, Language::Chinese].into_iter().flat_map(|language| {
        [
            templates::machines(language),
            templates::calendar(language, 2027),
            templates::orders(language),
            templates::own_work(language),
        ]
    });
    tables
        .flat_map(|table| [Format::Csv, Format::Xlsx].map(|format| table.write(format).expect("a file")))
        .chain([include_bytes!("../../../support/tables/tests/it/marks.xls").to_vec()])
        .collect()
}
