//! The logs of released formats, replayed by this release.

#![allow(clippy::unwrap_used, reason = "tests")]

#[cfg(feature = "planted")]
mod injected;
mod logs;
mod migration;
