//! Sibling modules of a product crate, each with its whole subtree, do not import each other in a cycle.
//!
//! A module and its descendants may refer to each other.

use crate::imports::{Segments, imports};
use crate::repository::{rust_files, sample, workspace};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

const PRODUCT: [&str; 7] = ["alliance", "cli", "node-agent", "proto", "scheduler", "solver", "support"];

/// The siblings that each module's subtree imports.
type Graph<'a> = BTreeMap<&'a [String], BTreeSet<&'a [String]>>;

/// The siblings in whose subtrees two modules lie. `None` if one module contains the other.
fn siblings((from, to): &(Segments, Segments)) -> Option<(&[String], &[String])> {
    let depth = from.iter().zip(to).position(|(a, b)| a != b)?;
    Some((&from[..=depth], &to[..=depth]))
}

fn reaches(graph: &Graph<'_>, from: &[String], to: &[String]) -> bool {
    let (mut seen, mut pending) = (BTreeSet::new(), vec![from]);
    while let Some(module) = pending.pop() {
        if seen.insert(module) {
            pending.extend(graph.get(module).into_iter().flatten());
        }
    }
    seen.contains(to)
}

/// Every import that lies on a cycle of siblings at `depth_min` or deeper. The root's children have depth 1.
fn cyclic_imports(root: &Path, depth_min: usize) -> Vec<String> {
    let (imports, mut graph) = (imports(root), Graph::new());
    for (from, to) in imports.iter().filter_map(siblings).filter(|(from, _)| from.len() >= depth_min) {
        graph.entry(from).or_default().insert(to);
    }
    let cyclic =
        imports.iter().filter(|import| siblings(import).is_some_and(|(from, to)| reaches(&graph, to, from)));
    cyclic.map(|(from, to)| format!("{} -> {}", from.join("::"), to.join("::"))).collect()
}

fn is_crate_root(file: &Path) -> bool {
    file.ends_with("lib.rs") || file.ends_with("main.rs") || file.parent().unwrap().ends_with("bin")
}

#[test]
fn sibling_modules_have_no_import_cycles() {
    let mut found = Vec::new();
    for folder in PRODUCT {
        // The subjects of `alliance` all share `State`, so a test in that crate checks their layers by method calls too.
        let depth_min = if folder == "alliance" { 2 } else { 1 };
        let mut roots = rust_files(&workspace().join(folder));
        roots.retain(|file| is_crate_root(file));
        assert!(!roots.is_empty(), "{folder} has no crate");
        for root in roots {
            let name = root.strip_prefix(workspace()).unwrap().display();
            found.extend(cyclic_imports(&root, depth_min).iter().map(|import| format!("{name}: {import}")));
        }
    }
    assert!(found.is_empty(), "move what these modules share into a third:\n{}", found.join("\n"));
}

/// The cyclic imports of a crate in which `b` imports `a`, with this source in the root and in `a`.
fn cycles_with(root: &str, a: &str) -> Vec<String> {
    let b = "use crate::a::A; pub struct B; pub const fn make() {} wrap! { pub enum Wrapped {} } id!(Id);";
    let folder = sample(&[("lib.rs", &format!("mod a; mod b; {root}")), ("a.rs", a), ("b.rs", b)]);
    cyclic_imports(&folder.path().join("lib.rs"), 1)
}

#[test]
fn a_cycle_is_found_however_its_imports_are_spelled() {
    for (root, a) in [
        ("", "use super::{b::{B as C, make}};"),
        ("", "use crate::b::*;"),
        ("", "use crate::b::{self};"),
        ("", "fn f() { g(\"http://\", crate::b::make()) }"),
        ("", "fn f() { S { ..crate::b::make() } }"),
        ("", "struct S { #[cfg(test)] x: u8, y: crate::b::B }"),
        ("", "fn f() -> impl T + use<> { vec![super::b::B] }"),
        ("", "macro_rules! m { () => { use $crate::{b::B}; } }"),
        ("", "#[cfg(test)] mod tests {} use crate::b::B;"),
        ("", "use super::*; fn f() { b::make() }"),
        ("pub use b::B;", "use crate::B;"),
        ("pub use b::Id;", "use crate::Id;"),
        ("use b::B as C; use C as D;", "fn f(_: super::D) {}"),
        ("pub use b as old;", "use crate::old::B;"),
        ("pub use b::*;", "use crate::make;"),
        ("pub use b::*;", "use crate::Wrapped;"),
        ("pub use {a::*, b::*};", "use super::*; fn f(_: B) {}"),
    ] {
        assert_eq!(cycles_with(root, a), ["a -> b", "b -> a"], "{root} {a}");
    }
}

#[test]
fn comments_tests_parents_and_equal_names_are_no_imports() {
    for (root, a) in [
        ("", "/// [`crate::b`]\nconst S: &str = \"crate::b\"; /* crate::b */"),
        ("", "#[cfg(test)] mod tests { use crate::b; } #[cfg(test)] use crate::{b};"),
        ("struct Parent(b::B);", "use super::Parent;"),
        ("", "use other::b; fn f() { b::make() }"),
        ("use b::make;", "use super::*; fn f(b: S) { b.make() }"),
        ("use b::B;", "use super::*; struct B;"),
    ] {
        assert_eq!(cycles_with(root, a), [""; 0], "{root} {a}");
    }
}

#[test]
fn a_folder_counts_with_its_whole_subtree() {
    let folder = sample(&[
        ("lib.rs", "mod area; pub use area::a;"),
        ("area.rs", "mod a; mod b; mod c; mod outside { use super::a; }"),
        ("area/a.rs", "use super::b::B;"),
        ("area/b/mod.rs", "use super::c::C;"),
        ("area/c.rs", "mod inner;"),
        ("area/c/inner.rs", "use crate::a::A;"),
    ]);
    let root = folder.path().join("lib.rs");
    assert_eq!(
        cyclic_imports(&root, 2),
        ["area::a -> area::b", "area::b -> area::c", "area::c::inner -> area::a"]
    );
    assert_eq!(cyclic_imports(&root, 3), [""; 0]);
}
