//! Limits for repeatable solves, and access to the public data for conformance tests.

use std::time::Duration;

use millpool_solver::Options;

/// Options under which only the number of iterations ends a solve, however slow the machine.
pub fn counted(iterations: u64) -> Options {
    Options { iterations: Some(iterations), time_limit: Duration::from_secs(86_400), ..Options::default() }
}

/// Extra arguments that lift the default time limit from a command with `--iterations`.
pub fn unlimited_if_counted(arguments: &[&str]) -> &'static [&'static str] {
    if arguments.contains(&"--iterations") { &["--seconds", "86400"] } else { &[] }
}

/// The path of a public flexible job shop file under `MILLPOOL_DATA`.
pub fn public_fjsp(name: &str) -> String {
    let data = std::env::var("MILLPOOL_DATA").expect("set MILLPOOL_DATA to the public data folder");
    let path = format!("{data}/fjsp/{name}");
    assert!(std::path::Path::new(&path).is_file(), "{path} does not exist; check MILLPOOL_DATA");
    path
}
