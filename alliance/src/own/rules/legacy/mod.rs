//! Own work in format 18, and the upgrade from it.
//!
//! Stored logs replay through this code, so nothing here may change what an entry does.

mod progress;
mod upgrade;
