//! Unit tests do not drive the state machine or the solver.
//!
//! A unit-test executable compiles all code that its tests reach a second time. For these two crates, that takes minutes.

use crate::repository::{read, rust_files, sample, workspace};
use proc_macro2::{TokenStream, TokenTree};
use std::path::Path;

/// The names through which a test reaches most of each crate.
const ALLIANCE: &str = "State Alliance sample internals";
const SOLVER: &str = "solve solve_problem solve_warm place place_best place_options explain descend descend_checked \
    first_come rebase write_mps bench Bound Enumeration Exact Improver Placer Program Search State Tabu";

fn mentions(code: TokenStream, name: &str) -> bool {
    code.into_iter().any(|token| match token {
        TokenTree::Ident(found) => found == name,
        TokenTree::Group(group) => mentions(group.stream(), name),
        _ => false,
    })
}

/// A file's inline test module, or all of a file of tests.
fn test_code<'a>(name: &str, text: &'a str) -> Option<&'a str> {
    match text.find("\nmod tests {") {
        Some(start) => Some(&text[start..]),
        None => (name.contains("tests") || text.contains("#[test]")).then_some(text),
    }
}

/// The uses of `banned` names in the unit tests under `folder`.
fn violations(folder: &Path, banned: &str) -> Vec<String> {
    let mut found = Vec::new();
    for file in rust_files(folder) {
        let name = file.strip_prefix(folder).unwrap().display().to_string();
        let text = read(&file);
        let Some(code) = test_code(&name, &text) else { continue };

        let code: TokenStream = code.parse().unwrap();
        let used = banned.split_whitespace().filter(|word| mentions(code.clone(), word));
        found.extend(used.map(|word| format!("{name}: {word}")));
    }
    found
}

#[test]
fn unit_tests_do_not_drive_the_engines() {
    for (folder, banned) in [("alliance", ALLIANCE), ("solver", SOLVER)] {
        let found = violations(&workspace().join(folder).join("src"), banned);
        assert!(found.is_empty(), "move these tests to {folder}/tests/it: {found:#?}");
    }
}

#[test]
fn a_unit_test_that_drives_an_engine_is_found() {
    let folder = sample(&[
        ("inline.rs", "#[cfg(test)]\nmod tests { fn f() { assert!(State::new()) } }"),
        ("leaf.rs", "impl State {}\n#[cfg(test)]\nmod tests { fn f() { g(\"State\") } }"),
        ("rules/tests/mod.rs", "use crate::sample::*;"),
    ]);
    assert_eq!(violations(folder.path(), ALLIANCE), ["inline.rs: State", "rules/tests/mod.rs: sample"]);
}
