//! Reads and writes spreadsheets, and parses the values that people type.
//!
//! The crate does no I/O: the bytes of a file go in, and API messages or a list of [`Problem`]s come out.
//!
//! - [`values`] and [`text`]: single values and their text, shared with flags and order files.
//! - [`Workbook`]: the cells of an xlsx, xls or CSV file.
//! - [`machines`], [`calendar`], [`orders`] and [`own`]: one reader for each kind of table.
//! - [`Mapping`] and [`Review`]: an ambiguous column or value becomes a [`Decision`] for the user.
//! - [`booked`]: whether an order of a table is booked already.
//! - [`export`], [`templates`] and [`write`](mod@write): tables for people to open.
//! - [`billing`]: statements, the settlement list and the journal.
//!
//! **Invariant:** a reader returns either every row of a table or every problem in it, never a part of the
//! rows, unless the user chooses to leave out the [`Faulty`] orders. Own orders whose only fault is an
//! impossible count, or rows that disagree on a value of the order, are named and left out by default.

pub mod billing;
pub mod booked;
pub mod calendar;
mod catalogue;
mod cell;
mod columns;
mod counts;
mod decimals;
mod decision;
mod durations;
pub mod export;
mod faulty;
mod findings;
mod header;
mod layout;
pub mod machines;
mod mapping;
pub mod orders;
pub mod own;
mod placeholder_dates;
mod price_units;
mod problem;
mod review;
mod selection;
mod sheet;
mod step_names;
mod step_numbers;
mod table;
pub mod templates;
pub mod text;
mod traditional;
mod units;
pub mod values;
mod words;
mod workbook;
mod working_hours;
pub mod write;

pub use decision::{Choice, Decision};
pub use mapping::{MAPPING_BYTES_MAX, Mapping, Topic};
pub use problem::{Problem, Source};
pub use review::{Faulty, Review};
pub use workbook::{FILE_BYTES_MAX, FILES_MAX, ROWS_MAX, Workbook};
