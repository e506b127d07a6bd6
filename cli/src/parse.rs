//! Parsers for the quantities and times that people type. They are defined in [`millpool_tables::values`].

pub use millpool_tables::values::*;
