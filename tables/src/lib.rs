//! Spreadsheets in and out, and the parsers for values that people type.

pub mod text;
pub mod values;
