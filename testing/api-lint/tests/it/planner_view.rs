//! Planning reads the state only through the planner's `View`.
//!
//! Outside the modules listed here, only a `pub fn` may name `State`, as its parameter `state: &State`. It may pass that on, but
//! calls no method on it.

use crate::repository::{read, rust_files, workspace};
use crate::tokens::{ends_item, is, outside_tests};
use proc_macro2::{TokenStream, TokenTree};

/// The modules that own the speculative state, or hand out copies of it or of the applied state.
const OWNERS: [&str; 8] = [
    "own/commit.rs",
    "requests/handle.rs",
    "requests/local_quotes.rs",
    "requests/planner/format.rs",
    "requests/planner/mod.rs",
    "requests/request.rs",
    "requests/slow.rs",
    "requests/speculative.rs",
];
/// The modules that try a caller's commands on a copy.
const TRIALS: [&str; 8] = [
    "explain/trial.rs",
    "list/commit.rs",
    "list/trial.rs",
    "orders/amendment.rs",
    "orders/fulfilment.rs",
    "orders/plants.rs",
    "orders/proposal.rs",
    "orders/remake.rs",
];

/// The tokens without literals, each followed by a space. Every group is written in parentheses.
fn spell(tokens: &[TokenTree]) -> String {
    let word = |token: &TokenTree| match token {
        TokenTree::Group(group) => format!("( {}) ", spell(&outside_tests(group.stream()))),
        TokenTree::Literal(_) => String::new(),
        _ => format!("{token} "),
    };
    tokens.iter().map(word).collect()
}

/// The head and the body of each item, including those in `impl` blocks.
fn items(stream: TokenStream) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for item in outside_tests(stream).split_inclusive(ends_item) {
        let (head, body) = item.split_at(item.len() - 1);
        let has = |word| head.iter().any(|token| is(token, word));
        match body {
            [TokenTree::Group(block)] if has("impl") && !has("fn") => {
                found.push((format!(" {}", spell(head)), String::new()));
                found.extend(items(block.stream()));
            }
            _ => found.push((format!(" {}", spell(head)), spell(body))),
        }
    }
    found
}

/// The heads of the items that reach past the view.
fn violations(source: &str) -> Vec<String> {
    let is_violation = |(head, body): &(String, String)| {
        let whole = format!("{head}{body}").replace(" Task : : State ", " ");
        if head.contains(" use ") && !head.contains(" fn ") {
            return whole.contains(" State as ");
        }
        if !head.contains(" pub fn ") || !head.contains(" state : & State ") {
            return whole.contains(" State ");
        }
        let before_view = body.split("let state = View : : of ( state ) ;").next().unwrap();
        let mut uses = before_view.split(" state ").skip(1);
        whole.matches(" State ").count() > 1 || uses.any(|after| !after.starts_with([',', ')']))
    };
    items(source.parse().unwrap()).into_iter().filter(is_violation).map(|(head, _)| head).collect()
}

/// The heads of the items in `view.rs` that name `State` other than to wrap it.
fn leaks(source: &str) -> Vec<String> {
    let wrappers = [
        " use ",
        " struct View < ' a > ( & ' a State ) ",
        " struct Scratch ( State ) ",
        " fn of ( state : & ' a State ) - > Self ",
    ];
    let is_leak = |(head, body): &(String, String)| {
        format!("{head}{body}").contains(" State ") && !wrappers.iter().any(|wrapper| head.contains(wrapper))
    };
    items(source.parse().unwrap()).into_iter().filter(is_leak).map(|(head, _)| head).collect()
}

#[test]
fn planning_reads_the_state_through_the_view() {
    let folder = workspace().join("scheduler/planner/src");
    let edges = [&OWNERS[..], &TRIALS].concat();
    for name in &edges {
        assert!(!violations(&read(&folder.join(name))).is_empty(), "{name} needs no exception; remove it");
    }
    for file in rust_files(&folder) {
        let name = file.strip_prefix(&folder).unwrap().to_str().unwrap();
        if name != "view.rs" && !name.ends_with("tests.rs") && !edges.contains(&name) {
            assert_eq!(
                violations(&read(&file)),
                [""; 0],
                "{name}: take a `View`, and add the query to view.rs"
            );
        }
    }
    assert_eq!(leaks(&read(&folder.join("view.rs"))), [""; 0], "the view must not give out the state");
}

#[test]
fn a_way_around_the_view_is_found() {
    for (source, count) in [
        ("use a::{B, State}; /** A State. */ pub fn f(state: &State) { g(state, View::of(state).now()) }", 0),
        ("impl S { pub fn f(state: &State) { let state = View::of(state); state.now() } }", 0),
        ("impl S { pub fn f(state: &State) { state.now(); let state = View::of(state); } }", 1),
        ("pub fn f(state: &State) { let all = state; all.ledger() }", 1),
        ("pub fn f(state: &State) { State::ledger(state) }", 1),
        ("pub(crate) fn f(state: &State) {}", 1),
        ("struct S { state: a::State }", 1),
        ("use a::{State as All};", 1),
    ] {
        assert_eq!(violations(source).len(), count, "{source}");
    }
    for source in [
        "impl Deref for View<'_> { type Target = State; }",
        "impl View<'_> { fn state(&self) -> &State { self.0 } }",
        "queries! { fn as_of(now: i64) -> State; }",
        "struct View<'a>(pub &'a State);",
    ] {
        assert_eq!(leaks(source).len(), 1, "{source}");
    }
}
