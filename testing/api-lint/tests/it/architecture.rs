//! The invariants of ARCHITECTURE.md that a machine can check.

use crate::repository::{read, rust_files, workspace};
use crate::tokens::{is, outside_tests};
use proc_macro2::{TokenStream, TokenTree};
use std::collections::BTreeSet;

/// Lines of code (not comments) in `folder` that contain `word`, outside the folders in `but`.
fn lines_with(folder: &str, word: &str, but: &[&str]) -> Vec<String> {
    let files = rust_files(&workspace().join(folder));
    assert!(!files.is_empty(), "{folder} has no source files");
    let mut found = Vec::new();
    for file in files {
        let name = file.strip_prefix(workspace()).unwrap().display().to_string();
        if but.iter().any(|b| name.contains(b)) {
            continue;
        }
        let text = read(&file);
        let code = text.lines().filter(|l| !l.trim_start().starts_with("//") && l.contains(word));
        found.extend(code.map(|l| format!("{name}: {l}")));
    }
    found
}

fn dependencies(folder: &str) -> String {
    let manifest = read(&workspace().join(folder).join("Cargo.toml"));
    let section = manifest.split("[dependencies]").nth(1).expect("dependencies");
    section.split("\n[").next().expect("the section").to_owned()
}

#[test]
fn pure_core() {
    for (folder, banned) in [
        ("alliance", &["tokio", "millpool-", "rand"][..]),
        ("solver", &["tokio", "millpool-"][..]),
        ("support/messages", &["tokio", "millpool-", "rand"][..]),
    ] {
        for name in banned {
            assert!(
                !dependencies(folder).replace("millpool-messages", "").contains(name),
                "{folder} depends on {name}"
            );
        }
    }
    for word in
        ["f64", "f32", "HashMap", "HashSet", "SystemTime", "Instant::", "std::fs", "std::net", "std::thread"]
    {
        assert_eq!(lines_with("alliance/src", word, &["injected"]), Vec::<String>::new(), "{word}");
    }
}

#[test]
fn one_vocabulary_each() {
    let none = Vec::<String>::new();
    assert_eq!(lines_with("scheduler", "openraft::", &["/consensus/"]), none);
    assert_eq!(lines_with("scheduler", "fjall::", &["/consensus/"]), none);
    assert_eq!(lines_with("node-agent", "fjall::", &["/samples/store.rs"]), none);
    assert_eq!(lines_with("scheduler", "millpool_solver::", &["/planner/"]), none);
}

/// The folders with Rust code that ships or measures. `testing` has only test code.
const SOURCES: [&str; 10] = [
    "alliance",
    "benches",
    "cli",
    "deploy",
    "node-agent",
    "proto",
    "scheduler",
    "solver",
    "support",
    "web/embed",
];

/// Whether the code names a feature or a numbered format, outside its unit tests.
fn has_format_gate(code: TokenStream) -> bool {
    let tokens = outside_tests(code);
    let is_gate = |path: &[TokenTree; 4]| {
        let [kind, first, second, name] = path;
        let is_version =
            name.to_string().strip_prefix('V').is_some_and(|number| number.parse::<u32>().is_ok());
        is(first, ":") && is(second, ":") && (is(kind, "Feature") || is(kind, "Format") && is_version)
    };

    tokens.array_windows().any(is_gate)
        || tokens
            .iter()
            .any(|token| matches!(token, TokenTree::Group(group) if has_format_gate(group.stream())))
}

/// The files in `folder` that have a format gate, apart from files of tests.
fn files_with_format_gates(folder: &str) -> Vec<String> {
    let names = rust_files(&workspace().join(folder)).into_iter().filter_map(|file| {
        let name = file.strip_prefix(workspace()).unwrap().display().to_string();
        let is_test = name.contains("/tests/") || name.ends_with("tests.rs");
        (!is_test && has_format_gate(read(&file).parse().unwrap())).then_some(name)
    });
    names.collect()
}

#[test]
fn only_the_state_machine_and_the_store_know_old_formats() {
    let (inside, outside): (Vec<_>, Vec<_>) = SOURCES
        .into_iter()
        .flat_map(files_with_format_gates)
        .partition(|name| name.starts_with("alliance/") || name.starts_with("scheduler/store/"));

    assert!(!inside.is_empty());
    assert_eq!(outside, [""; 0], "a node raises the format before it answers, so these need no gate");
}

#[test]
fn a_format_gate_is_found() {
    for (code, expected) in [
        ("fn f() { if state.has(Feature::Holidays) {} }", true),
        ("use alliance::Feature::*;", true),
        ("fn f() { ensure!(format >= alliance::Format::V20) }", true),
        ("fn f() { g(Format::NEWEST, Format::Vcard, \"Feature::Holidays\") }", false),
        ("#[cfg(test)] mod tests { const OLD: Format = Format::V14; }", false),
    ] {
        assert_eq!(has_format_gate(code.parse().unwrap()), expected, "{code}");
    }
}

#[test]
fn no_item_is_hidden() {
    for folder in SOURCES.into_iter().chain(["testing"]) {
        let hidden = lines_with(folder, "doc(hidden)", &[]);
        assert_eq!(hidden, [""; 0], "document the item, make it private or delete it");
    }
}

#[test]
fn named_rules() {
    for folder in ["alliance/src", "scheduler/store"] {
        let mut found = lines_with(folder, "Format::V", &["tests"]);
        // The unit tests of this function name the formats that they try.
        found.retain(|line| !line.contains("check_drawing_name_in("));

        assert_eq!(found, Vec::<String>::new(), "name the rule in alliance/src/base/features.rs");
    }

    for gate in [">= Format::NEWEST", "== Format::NEWEST", "< Format::NEWEST", "Format::PREVIOUS"] {
        assert_eq!(lines_with("alliance/src", gate, &[]), Vec::<String>::new(), "it moves with each release");
    }
}

#[test]
fn the_check_finds_what_it_looks_for() {
    assert!(!lines_with("alliance/src", "Format::", &["tests"]).is_empty());
    assert!(!lines_with("scheduler", "openraft::", &[]).is_empty());
    assert!(!lines_with("scheduler", "millpool_solver::", &[]).is_empty());
    assert!(!lines_with("scheduler", "fjall::", &[]).is_empty());
    assert!(!lines_with("node-agent", "fjall::", &[]).is_empty());
}

/// The metrics that the code of a program updates.
fn metrics_used(folder: &str) -> BTreeSet<String> {
    let files = rust_files(&workspace().join(folder));
    let mut used = BTreeSet::new();
    for file in files {
        let text = read(&file);
        // Skip the table of descriptions, but not the code after it.
        let text =
            if file.ends_with("metrics.rs") { text.split("\n];").nth(1).unwrap_or_default() } else { &text };
        let named = text.split("\"millpool_").skip(1).filter_map(|rest| rest.split('"').next());
        used.extend(
            named
                // Cookies have the same prefix.
                .filter(|n| !n.contains(['=', ':', '{']) && !["session", "oidc", "side"].contains(n))
                .map(|n| format!("millpool_{n}")),
        );
    }
    used
}

/// A program's table of metrics lists exactly those that its code updates.
#[test]
fn metrics_are_described() {
    for (program, library) in [("scheduler", "server"), ("node-agent", "runtime")] {
        let text = read(&workspace().join(format!("{program}/{library}/src/metrics.rs")));
        let table = text.split("\n];").next().expect("a table");
        let rows = table.split("\"millpool_").skip(1).filter_map(|rest| rest.split('"').next());
        let described: BTreeSet<_> = rows.map(|name| format!("millpool_{name}")).collect();
        assert!(!described.is_empty(), "{program}");
        assert_eq!(metrics_used(program), described);
    }
}

#[test]
fn the_agent_calls_the_operating_system_in_one_module() {
    for word in ["os::unix", "rustix::", "signal::unix", "os::windows", "windows_service::"] {
        assert_eq!(lines_with("node-agent", word, &["core/src/os/"]), Vec::<String>::new());
        assert!(!lines_with("node-agent", word, &[]).is_empty(), "{word}");
    }
}

#[test]
fn protocol_crates_depend_only_on_the_agents_core() {
    for entry in std::fs::read_dir(workspace().join("node-agent")).unwrap() {
        let folder = format!("node-agent/{}", entry.unwrap().file_name().display());
        if !folder.ends_with("/runtime") && workspace().join(&folder).join("Cargo.toml").exists() {
            let others = dependencies(&folder).replace("millpool-agent-core", "");
            assert!(!others.contains("millpool-agent-"), "{folder}: {others}");
        }
    }
}

/// Only one file commands a machine, and no call both stores and starts a job.
#[test]
fn one_way_to_a_machine() {
    for (word, but) in [
        ("control.ask(", "src/operate.rs"),
        ("control.store(", "src/operate.rs"),
        ("CallMethodRequest", "src/jobs.rs"),
        (".write(&", "src/operate.rs"),
        ("StoreAndStart", "nowhere"),
    ] {
        let said = lines_with("node-agent/opcua/src", word, &[but]);
        assert_eq!(said, Vec::<String>::new(), "{word}");
        let there = lines_with("node-agent/opcua/src", word, &["nowhere"]);
        assert_eq!(there.is_empty(), matches!(word, ".write(&" | "StoreAndStart"), "{word}");
    }
}

/// Stored types lie below the rules that use them, and the basic types below everything.
#[test]
fn types_do_not_know_the_state() {
    let rules = [
        "rules.rs",
        "legacy.rs",
        "lending.rs",
        "offer_id.rs",
        "office_hours.rs",
        "cancellation.rs",
        "register.rs",
        "identity.rs",
        "membership.rs",
        "principals.rs",
        "tests.rs",
    ];
    for folder in ["base", "capacity", "orders", "people"] {
        let uses = lines_with(&format!("alliance/src/{folder}"), "state::State", &rules);
        assert_eq!(uses, Vec::<String>::new());
    }
    assert!(!lines_with("alliance/src/orders", "state::State", &[]).is_empty());
}

/// No build of the whole workspace turns injected bugs on; the coordinator's `main.rs` would not compile with them.
#[test]
fn injected_bugs_are_opt_in() {
    assert_eq!(lines_with("scheduler/src", "!millpool_scheduler_store::injected::ENABLED", &[]).len(), 1);
    assert!(!dependencies("testing/sim").contains("planted"));
}
