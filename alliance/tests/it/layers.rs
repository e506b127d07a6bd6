//! The layers in the table of `lib.rs` depend in one direction, by imports, by calls of `State`'s methods and by its fields.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// Modules that every layer above `base` may use.
const SHARED: [&str; 3] = ["state", "command", "hooks"];

/// A source file without its comments and tests.
struct Source {
    path: String,
    tokens: Vec<String>,
    /// Whether each token is inside `impl State`.
    in_state: Vec<bool>,
}

impl Source {
    fn new(path: &str, text: &str) -> Source {
        let (mut tokens, mut in_state, mut inside) = (Vec::new(), Vec::new(), false);
        for line in text.lines().take_while(|line| *line != "mod tests {") {
            inside = line.starts_with("impl State {") || inside && line != "}";
            let spaced: String = (line.split("//").next().unwrap().chars())
                .flat_map(|c| if c.is_alphanumeric() || c == '_' { vec![c] } else { vec![' ', c, ' '] })
                .collect();
            tokens.extend(spaced.replace(":  :", "::").split_whitespace().map(str::to_owned));
            in_state.resize(tokens.len(), inside);
        }
        Source { path: path.to_owned(), tokens, in_state }
    }

    fn subject(&self) -> &str {
        self.path.split(['/', '.']).next().unwrap()
    }

    /// The root modules that the path after `crate::` at `at` names.
    fn roots(&self, at: usize) -> Vec<&str> {
        let (mut roots, mut depth) = (Vec::new(), 0);
        for (before, token) in self.tokens[at - 1..].iter().zip(&self.tokens[at..]) {
            match token.as_str() {
                "{" => depth += 1,
                "}" => depth -= 1,
                name if depth == 0 || depth == 1 && (before == "{" || before == ",") => roots.push(name),
                _ => {}
            }
            if depth == 0 {
                break;
            }
        }
        roots
    }
}

fn read(src: &Path, folder: &Path) -> Vec<Source> {
    let mut sources = Vec::new();
    for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        let name = path.strip_prefix(src).unwrap().to_str().unwrap();
        if ["tests", "internals", "sample", "lib"].contains(&path.file_stem().unwrap().to_str().unwrap()) {
            continue;
        } else if path.is_dir() {
            sources.extend(read(src, &path));
        } else if name.ends_with(".rs") {
            sources.push(Source::new(name, &std::fs::read_to_string(&path).unwrap()));
        }
    }
    sources
}

fn crate_sources() -> Vec<Source> {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    read(&src, &src)
}

fn layers() -> BTreeMap<&'static str, u32> {
    let rows = include_str!("../../src/lib.rs").lines().filter_map(|line| {
        let mut cells = line.strip_prefix("//! | ")?.split(" | ");
        let layer = cells.next()?.parse().ok()?;
        Some((cells.next()?.trim_matches('`'), layer))
    });
    rows.chain(SHARED.map(|name| (name, 1))).collect()
}

fn violations(sources: &[Source]) -> BTreeSet<String> {
    let layers = layers();
    let (mut methods, mut other_functions) = (BTreeMap::new(), BTreeSet::new());
    for source in sources {
        for (at, pair) in source.tokens.windows(2).enumerate().filter(|(_, pair)| pair[0] == "fn") {
            if source.in_state[at] {
                methods.insert(pair[1].as_str(), source.subject());
            } else {
                other_functions.insert(pair[1].as_str());
            }
        }
    }
    let mut found = BTreeSet::new();
    for source in sources {
        let subject = source.subject();
        let own = *layers.get(subject).unwrap_or_else(|| panic!("add {subject} to the table in lib.rs"));
        let is_above = |other: &str| !SHARED.contains(&subject) && layers.get(other) > Some(&own);
        let mut report = |what: String| found.insert(format!("{}: {what}", source.path));
        for (at, window) in source.tokens.windows(4).enumerate() {
            let [receiver, link, name, next] = [0, 1, 2, 3].map(|k| window[k].as_str());
            if (receiver, link) == ("crate", "::") {
                for root in source.roots(at + 2) {
                    if !layers.contains_key(root) {
                        report(format!("imports {root} without its subject"));
                    } else if is_above(root) {
                        report(format!("imports {root}"));
                    }
                }
            }
            let on_state = ["state", "before", "State"].contains(&receiver)
                || source.in_state[at] && ["self", "Self"].contains(&receiver);
            if link == "." && next == "(" || link == "::" && on_state {
                // A compound name that no other function has is the state's, whatever its receiver is called.
                let is_unique = name.contains('_') && !other_functions.contains(name);
                if (on_state || is_unique) && methods.get(name).is_some_and(|home| is_above(home)) {
                    report(format!("calls {name} of {}", methods[name]));
                } else if name == "stored" && !["base", "changelog", "replication"].contains(&subject) {
                    report("reads private tables".to_owned());
                }
            } else if link == "." && on_state && is_above(name) {
                report(format!("uses the tables of {name}"));
            }
        }
    }
    found
}

#[test]
fn no_subject_uses_a_higher_layer() {
    let found = violations(&crate_sources());
    assert!(found.is_empty(), "move the shared code down, or go through hooks.rs: {found:#?}");
}

/// Migrations, and helpers that get no state and whose callers assert.
const WITHOUT_ASSERTION: [&str; 6] = [
    "separate_notices",
    "repair_own_plans",
    "suspend_revoked",
    "fen_without_lines",
    "retract_assumptions_in_format_19",
    "carry_in_format_18",
];

#[test]
fn every_way_into_an_earlier_rule_asserts_that_a_log_is_replayed() {
    let mut guarded = 0;
    for source in crate_sources().iter().filter(|source| source.path.contains("legacy")) {
        let tokens = &source.tokens;
        let is_visible = |at: usize| tokens[at] == "fn" && ["pub", ")"].contains(&tokens[at - 1].as_str());

        for at in (1..tokens.len()).filter(|at| is_visible(*at)) {
            let name = tokens[at + 1].as_str();
            let body = tokens[at..].iter().skip_while(|token| *token != "{");
            let asserts = body.take_while(|token| *token != ";").any(|token| token == "assert_replay");

            assert!(asserts != WITHOUT_ASSERTION.contains(&name), "{name} in {}", source.path);
            guarded += usize::from(asserts);
        }
    }
    assert!(guarded > 20, "only {guarded} functions were found");
}

#[test]
fn each_way_up_is_found() {
    let code = "use crate::{base::id::{A, B}, ledger::Bill, Order};\nimpl State {\n fn f(&self) {\n self\n .log(1); t.bill(2);\n\
                copy.record_plan(); self.parts.next_timeout(); self.capacity.stored(); self.on_plan_optimised(); }\n}";
    let mut sources = crate_sources();
    sources.push(Source::new("orders/new.rs", code));
    let found = violations(&sources);
    assert_eq!(
        found.iter().filter_map(|line| line.strip_prefix("orders/new.rs: ")).collect::<Vec<_>>(),
        [
            "calls log of ledger",
            "calls record_plan of learning",
            "imports Order without its subject",
            "imports ledger",
            "reads private tables",
            "uses the tables of parts",
        ]
    );
}
