//! Whole tables in, API messages or problems out.

mod calendar;
mod conformance;
mod exports;
mod files;
mod machines;
mod mapping;
mod orders;
mod own;
mod own_constraints;
mod own_fit;
mod own_floor;
mod own_mornings;
mod own_readings;
mod repeats;
mod supplies;
mod unread;

use jiff::tz::TimeZone;
use millpool_proto::v1::{Catalogue, CatalogueEntry};
use millpool_tables::values::Clock;
use millpool_tables::{Problem, Review, Workbook};

fn catalogue() -> Catalogue {
    let entries = |lines: &[&str]| {
        let entry = |line: &&str| {
            let mut names = line.split(',').map(str::to_owned);
            CatalogueEntry {
                id: names.next().expect("an id"),
                aliases: names.collect(),
                group: String::new(),
            }
        };
        lines.iter().map(entry).collect()
    };
    Catalogue {
        classes: entries(&[
            "lathe,数控车床,粗车",
            "mill,加工中心",
            "five-axis,五轴加工中心",
            "wire-edm,线切割",
        ]),
        materials: entries(&["aluminium,铝合金", "steel,钢", "stainless steel"]),
        outside_steps: entries(&["heat treatment,热处理"]),
        revision: 0,
    }
}

fn clock() -> Clock {
    let now = "2027-01-04T09:00:00+08:00".parse().expect("a time");
    Clock { now, zone: TimeZone::get("Asia/Shanghai").expect("a zone") }
}

fn book(bytes: impl AsRef<[u8]>) -> Workbook {
    Workbook::read(bytes.as_ref()).expect("a readable file")
}

/// A table that was read without problems.
#[derive(Debug)]
struct Read<T> {
    content: T,
    notes: Vec<String>,
}

type Outcome<T> = Result<Read<T>, Vec<Problem>>;

fn outcome<T>(review: Review<T>) -> Outcome<T> {
    let notes = review.notes.iter().map(ToString::to_string).collect();
    Ok(Read { content: review.content.ok_or(review.problems)?, notes })
}

/// Asserts that a table has exactly these problems, each given as its place and a part of its message.
#[track_caller]
fn assert_problems<T: std::fmt::Debug>(outcome: Outcome<T>, expected: &[(&str, &str)]) {
    let problems = outcome.expect_err("problems");
    let places: Vec<String> =
        problems.iter().map(|problem| format!("{}{}", problem.column, problem.row)).collect();
    assert_eq!(places, expected.iter().map(|(place, _)| *place).collect::<Vec<_>>(), "{problems:#?}");
    for (problem, (_, part)) in problems.iter().zip(expected) {
        assert!(problem.message.english().contains(part), "{problem}");
    }
}
