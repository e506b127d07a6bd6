//! Checks the catalogues against every `msg!` in the product's sources.

use crate::locale::Locale;
use crate::{quantities, translator};
use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// Entries that are found by a computed id.
const COMPUTED: [&str; 4] = ["term-", "field-", "unit-", "verbatim"];
/// What a refusal adds to an `accepted-` message.
const FIELD_ARGS: [&str; 5] = ["field_path", "field_value", "label", "value", "given"];

#[derive(Default)]
struct Sources {
    /// The id and argument names of each `msg!`.
    messages: Vec<(String, BTreeSet<String>)>,
    /// The id and English text of each `msg!`.
    texts: Vec<(String, String)>,
}

impl Sources {
    fn of_workspace() -> Self {
        let mut sources = Sources::default();
        // Tests run in their package's folder.
        for folder in ["alliance", "cli", "node-agent", "scheduler", "support"] {
            sources.read(&Path::new("../..").join(folder));
        }
        sources
    }

    fn read(&mut self, path: &Path) {
        if path.file_stem().is_some_and(|name| name == "tests" || name == "node_modules") {
            return;
        }
        if path.is_dir() {
            std::fs::read_dir(path).unwrap().for_each(|entry| self.read(&entry.unwrap().path()));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            self.scan(std::fs::read_to_string(path).unwrap().parse().unwrap());
        }
    }

    fn scan(&mut self, tokens: TokenStream) {
        let mut before = String::new();
        for token in tokens {
            let TokenTree::Group(group) = token else {
                before += &token.to_string();
                continue;
            };
            if before.ends_with("msg!") {
                self.add(group.stream());
            }
            if !(before.ends_with("modtests") && group.delimiter() == Delimiter::Brace) {
                self.scan(group.stream());
            }
            before.clear();
        }
    }

    fn add(&mut self, call: TokenStream) {
        let tokens: Vec<_> = call.into_iter().map(|token| token.to_string()).collect();
        if let Some(id) = tokens[0].strip_prefix('"') {
            let names =
                tokens.windows(2).filter(|pair| pair[0] == "," || pair[0] == ";").map(|pair| pair[1].clone());
            self.messages.push((id.trim_end_matches('"').to_owned(), names.collect()));
            self.texts.extend(tokens.get(2).map(|text| (id.trim_end_matches('"').to_owned(), text.clone())));
        }
    }
}

/// The variables of each entry.
fn entries(catalogue: &str) -> BTreeMap<&str, BTreeSet<&str>> {
    let resource = fluent_syntax::parser::parse(catalogue).unwrap_or_else(|(_, errors)| {
        panic!("{}: {:?}", errors[0], errors[0].slice.clone().and_then(|range| catalogue.get(range)))
    });
    let mut entries = BTreeMap::new();
    for entry in resource.body {
        if let Entry::Message(message) = entry {
            let variables = message.value.iter().flat_map(in_pattern).collect();
            assert!(
                entries.insert(message.id.name, variables).is_none(),
                "{} is defined twice",
                message.id.name
            );
        }
    }
    entries
}

fn in_pattern<'a>(pattern: &Pattern<&'a str>) -> Vec<&'a str> {
    let variables = pattern.elements.iter().flat_map(|element| match element {
        PatternElement::TextElement { .. } => Vec::new(),
        PatternElement::Placeable { expression: Expression::Inline(inline) } => in_inline(inline),
        PatternElement::Placeable { expression: Expression::Select { selector, variants } } => variants
            .iter()
            .flat_map(|variant| in_pattern(&variant.value))
            .chain(in_inline(selector))
            .collect(),
    });
    variables.collect()
}

fn in_inline<'a>(inline: &InlineExpression<&'a str>) -> Vec<&'a str> {
    match inline {
        InlineExpression::VariableReference { id } => vec![id.name],
        InlineExpression::FunctionReference { id, arguments } => {
            let mut known =
                quantities::FUNCTIONS.into_iter().chain(translator::LOOKUPS.map(|(name, _)| name));
            assert!(known.any(|name| name == id.name), "{} is not a function", id.name);
            arguments.positional.iter().flat_map(in_inline).collect()
        }
        InlineExpression::StringLiteral { .. } | InlineExpression::NumberLiteral { .. } => Vec::new(),
        other => panic!("{other:?}: write a variable with $, and pass another entry as an argument"),
    }
}

fn problems(sources: &Sources, catalogue: &str) -> BTreeSet<String> {
    let entries = entries(catalogue);
    let mut problems = BTreeSet::new();
    for (id, names) in &sources.messages {
        let Some(variables) = entries.get(id.as_str()) else {
            problems.insert(format!("{id} has no translation"));
            continue;
        };
        let is_given =
            |name: &str| names.contains(name) || id.starts_with("accepted-") && FIELD_ARGS.contains(&name);
        problems.extend(
            variables.iter().filter(|name| !is_given(name)).map(|name| format!("{id} is not given ${name}")),
        );
    }
    let used: BTreeSet<_> = sources.messages.iter().map(|(id, _)| id.as_str()).collect();
    let unused = entries
        .keys()
        .filter(|id| !used.contains(*id) && !COMPUTED.iter().any(|start| id.starts_with(start)));
    problems.extend(unused.map(|id| format!("{id} is not used")));
    problems
}

#[test]
fn every_message_is_translated() {
    let sources = Sources::of_workspace();
    for locale in [Locale::English, Locale::Chinese] {
        let problems = problems(&sources, locale.source());
        assert!(problems.is_empty(), "{locale:?}: {problems:#?}");
    }
}

#[test]
fn both_languages_have_the_same_entries() {
    let [english, chinese] = [Locale::English, Locale::Chinese]
        .map(|locale| BTreeSet::from_iter(entries(locale.source()).into_keys()));
    assert_eq!(Vec::from_iter(english.symmetric_difference(&chinese)), Vec::<&&str>::new());
}

#[test]
fn the_check_finds_each_kind_of_gap() {
    let code = r#"fn f() { msg!("a", "x"); g(msg!("b", "{n}", n = 1)); } mod tests { msg!("t", "") }"#;
    let mut sources = Sources::default();
    sources.scan(code.parse().unwrap());
    let found = Vec::from_iter(problems(&sources, "b = { $n } { COUNT($m) }\nc = x\n"));
    assert_eq!(found, ["a has no translation", "b is not given $m", "c is not used"]);
}

/// Whether an argument's name says that it is a point in time.
fn names_a_time(name: &str) -> bool {
    let whole = ["now", "start", "end", "due", "earliest", "latest", "soonest", "deadline", "arrives"];
    let last_word = name.trim_end_matches("_s").rsplit('_').next().unwrap_or_default();
    whole.contains(&name.trim_end_matches("_s")) || ["at", "by", "until", "since"].contains(&last_word)
}

/// The text of each entry.
fn texts(catalogue: &str) -> BTreeMap<&str, String> {
    let (mut texts, mut id) = (BTreeMap::<_, String>::new(), "");
    for line in catalogue.lines().filter(|line| !line.starts_with('#')) {
        if line.starts_with(char::is_alphabetic) {
            id = line.split([' ', '=']).next().unwrap();
        }
        *texts.entry(id).or_default() += line;
    }
    texts
}

/// Arguments that are times, by their name or in some language, and that a reader would see as a number.
fn undated(sources: &Sources, catalogues: [&str; 2]) -> BTreeSet<String> {
    let all = catalogues.map(texts);
    let dates = |text: &str, name: &str| text.matches(&format!("TIME(${name})")).count();
    let mut undated = BTreeSet::new();
    for (catalogue, texts) in catalogues.iter().zip(&all) {
        for (id, names) in entries(catalogue) {
            let is_time = |name: &&str| {
                names_a_time(name) || all.iter().filter_map(|it| it.get(id)).any(|text| dates(text, name) > 0)
            };
            let is_bare =
                |name: &&str| dates(&texts[id], name) == 0 || texts[id].contains(&format!("{{ ${name} }}"));
            undated.extend(
                names.into_iter().filter(is_time).filter(is_bare).map(|name| format!("{id} ${name}")),
            );
        }
    }
    // `dated` finds the times of an English text through its entry. This one message is given a date as text.
    for (id, english) in sources.texts.iter().filter(|(id, _)| id != "backup-newest") {
        let names = english.split('{').skip(1).filter_map(|rest| rest.split(['}', ':']).next());
        let is_missing = |name: &&str| all[0].get(id.as_str()).is_some_and(|text| dates(text, name) == 0);
        undated.extend(
            names.filter(|name| names_a_time(name)).filter(is_missing).map(|name| format!("{id} ${name}")),
        );
    }
    undated
}

#[test]
fn every_time_is_shown_as_a_date() {
    let undated = undated(&Sources::of_workspace(), [Locale::English, Locale::Chinese].map(Locale::source));
    assert!(undated.is_empty(), "show these with TIME in both languages: {undated:#?}");
}

#[test]
fn the_check_finds_each_kind_of_undated_time() {
    let mut sources = Sources::default();
    sources.scan(r#"msg!("c", "{now} {by}", now, by)"#.parse().unwrap());
    let english = "a = { $ready_at } { $n }\nb = { TIME($from) }\nc = { TIME($by) }\n";
    let chinese = "a = { TIME($ready_at) }\nb = { $from }\nc = { TIME($by) }\n";
    assert_eq!(Vec::from_iter(undated(&sources, [english, chinese])), ["a $ready_at", "b $from", "c $now"]);
}
