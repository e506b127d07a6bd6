//! Test helpers that several crates share. Sample alliances are in `millpool_alliance::sample`.

pub mod collector;

use workspace_hack as _;
