//! Which modules of a crate import which, outside tests.
//!
//! An import is any path, in a `use` item or elsewhere. It is followed through re-exports, aliases and globs to its definition.
//! Method calls name no module, so they are not seen.

use crate::repository::read;
use crate::tokens::{ends_item, is, outside_tests};
use proc_macro2::{TokenStream, TokenTree};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use syn::UseTree;

/// The segments of a path. A module's path starts below the crate's root.
pub type Segments = Vec<String>;

const DEFINING_KEYWORDS: [&str; 7] = ["const", "enum", "fn", "static", "struct", "trait", "type"];

#[derive(Default)]
struct Module {
    defined: BTreeSet<String>,
    /// The names that `use` items bind, with their paths as written. A glob's name is `*`.
    bindings: Vec<(String, Segments)>,
    /// The paths and bare names outside `use` items.
    mentioned: BTreeSet<Segments>,
}

#[derive(Default)]
struct Crate {
    modules: BTreeMap<Segments, Module>,
}

enum Target {
    Module(Segments),
    ItemIn(Segments),
    External,
}

/// The pairs of importing and imported module in the crate whose root file is `root`.
pub fn imports(root: &Path) -> BTreeSet<(Segments, Segments)> {
    let mut tree = Crate::default();
    tree.scan(&[], root.parent().unwrap(), read(root).parse().unwrap(), true);
    let mut found = BTreeSet::new();
    for (from, module) in &tree.modules {
        for path in module.bindings.iter().map(|(_, path)| path).chain(&module.mentioned) {
            // The modules on the way count too, because one of them may only re-export the item.
            for length in 1..=path.len() {
                match tree.resolve(from, &path[..length], &[]) {
                    // A bare name that matches a module is a variable or a field.
                    Target::Module(_) if path.len() == 1 && module.mentioned.contains(path) => {}
                    Target::Module(to) | Target::ItemIn(to) => found.extend([(from.clone(), to)]),
                    Target::External => {}
                }
            }
        }
    }
    found
}

fn child(path: &[String], name: impl ToString) -> Segments {
    [path, &[name.to_string()]].concat()
}

impl Crate {
    /// Reads tokens of the module `at`, whose children's files are in `folder`.
    fn scan(&mut self, at: &[String], folder: &Path, stream: TokenStream, is_top_level: bool) {
        use TokenTree::{Group, Ident};
        let tokens = outside_tests(stream);
        let mut rest = &tokens[..];
        loop {
            let module = self.modules.entry(at.to_vec()).or_default();
            rest = match rest {
                [] => return,
                [keyword, Ident(name), body, rest @ ..] if is(keyword, "mod") && ends_item(body) => {
                    let (flat, inner) = (folder.join(format!("{name}.rs")), folder.join(name.to_string()));
                    let stream = match body {
                        Group(body) => body.stream(),
                        _ => read(&if flat.exists() { flat } else { inner.join("mod.rs") }).parse().unwrap(),
                    };
                    self.scan(&child(at, name), &inner, stream, true);
                    rest
                }
                [keyword, rest @ ..] if is(keyword, "use") => {
                    let length = rest.iter().take_while(|token| !is(token, ";")).count();
                    let tree = rest[..length].iter().filter(|token| !is(token, "$")).cloned().collect();
                    syn::parse2(tree).map_or(rest, |tree| {
                        module.bind(&[], &tree);
                        &rest[length..]
                    })
                }
                [keyword, Ident(name), ..] if DEFINING_KEYWORDS.iter().any(|word| is(keyword, word)) => {
                    module.defined.extend(is_top_level.then(|| name.to_string()));
                    &rest[1..]
                }
                // Skip a lifetime, field or method, but not the path after `..`.
                [first, second, rest @ ..] if is(first, ".") && is(second, ".") => rest,
                [mark, Ident(_), rest @ ..] if is(mark, ".") || is(mark, "'") => rest,
                [Ident(first), after @ ..] => {
                    let (mut path, mut after) = (vec![first.to_string()], after);
                    while let [one, two, Ident(next), rest @ ..] = after
                        && is(one, ":")
                        && is(two, ":")
                    {
                        path.push(next.to_string());
                        after = rest;
                    }
                    module.mentioned.insert(path);
                    after
                }
                // A macro call can wrap definitions.
                [mark, Group(group), rest @ ..] if is(mark, "!") => {
                    self.scan(at, folder, group.stream(), is_top_level);
                    rest
                }
                [Group(group), rest @ ..] => {
                    self.scan(at, folder, group.stream(), false);
                    rest
                }
                [_, rest @ ..] => rest,
            };
        }
    }

    /// What `path` names in the module `from`. `waiting` holds the bindings being resolved, because globs may form a loop.
    fn resolve(&self, from: &[String], path: &[String], waiting: &[&Segments]) -> Target {
        let mut target = Target::Module(from.to_vec());
        for name in path {
            let Target::Module(at) = target else { break };
            target = match name.as_str() {
                "crate" => Target::Module(Vec::new()),
                "self" => Target::Module(at),
                "super" => Target::Module(at[..at.len().saturating_sub(1)].to_vec()),
                _ => match self.look_up(&at, name, waiting) {
                    Some(target) => target,
                    None if at == from => Target::External,
                    // The code compiles, so a macro defines it there.
                    None => Target::ItemIn(at),
                },
            };
        }
        target
    }

    fn look_up(&self, at: &[String], name: &str, waiting: &[&Segments]) -> Option<Target> {
        let module = &self.modules[at];
        let bound = |wanted| {
            let paths = module.bindings.iter().filter(move |(name, _)| name == wanted).map(|(_, path)| path);
            let paths = paths.filter(|path| !waiting.iter().any(|other| std::ptr::eq(*other, *path)));
            paths.map(|path| {
                let waiting = [waiting, &[path]].concat();
                (self.resolve(at, path, &waiting), waiting)
            })
        };
        if self.modules.contains_key(&child(at, name)) {
            Some(Target::Module(child(at, name)))
        } else if let Some((target, _)) = bound(name).next() {
            Some(target)
        } else if module.defined.contains(name) {
            Some(Target::ItemIn(at.to_vec()))
        } else {
            bound("*").find_map(|(target, waiting)| match target {
                Target::Module(source) => self.look_up(&source, name, &waiting),
                _ => None,
            })
        }
    }
}

impl Module {
    fn bind(&mut self, prefix: &[String], tree: &UseTree) {
        let (name, path) = match tree {
            UseTree::Path(step) => return self.bind(&child(prefix, &step.ident), &step.tree),
            UseTree::Group(group) => return group.items.iter().for_each(|tree| self.bind(prefix, tree)),
            UseTree::Glob(_) => ("*".to_owned(), prefix.to_vec()),
            UseTree::Name(item) if item.ident == "self" => (prefix.last().unwrap().clone(), prefix.to_vec()),
            UseTree::Name(item) => (item.ident.to_string(), child(prefix, &item.ident)),
            UseTree::Rename(item) => (item.rename.to_string(), child(prefix, &item.ident)),
        };
        self.bindings.push((name, path));
    }
}
