//! Checks that read the repository as text. They build no product crate and start no server.

#![allow(clippy::unwrap_used, reason = "in a test's helpers, an unwrap is an assertion")]

mod architecture;
mod cycles;
mod docs;
mod imports;
mod markdown;
mod planner_view;
mod repository;
mod tokens;
mod unit_tests;
