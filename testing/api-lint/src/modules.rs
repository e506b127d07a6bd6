//! Reads the module trees of a workspace's libraries.

use anyhow::{Context as _, ensure};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use syn::{Attribute, Fields, Item, UseTree, Visibility};

/// Top-level folders without a supported library.
const SKIPPED: [&str; 5] = ["benches", "deploy", "target", "testing", "web"];

/// A path that starts with a crate's name.
pub type ItemPath = Vec<String>;
pub type Modules = BTreeMap<ItemPath, Module>;

/// The names in one module that can lead to a type.
#[derive(Default)]
pub struct Module {
    pub file: PathBuf,
    /// The exhaustive types that are not hidden, with their fields or variants.
    pub exhaustive: BTreeMap<String, BTreeSet<String>>,
    pub bindings: Vec<Binding>,
}

/// A definition or an import.
pub struct Binding {
    /// `None` for a glob import.
    pub name: Option<String>,
    /// The imported path as written; `None` for a definition.
    pub import: Option<Vec<String>>,
    /// Whether it is `pub` and not `#[doc(hidden)]`.
    pub is_visible: bool,
}

pub fn read(workspace: &Path) -> anyhow::Result<Modules> {
    let mut modules = Modules::new();
    for folder in subfolders(workspace)? {
        if !SKIPPED.iter().any(|name| folder.ends_with(name)) {
            read_crates(&folder, &mut modules)?;
        }
    }
    ensure!(!modules.is_empty(), "{} has no library; give the workspace's root", workspace.display());
    Ok(modules)
}

fn subfolders(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(folder).with_context(|| format!("cannot read {}", folder.display()))?;
    let entries = entries.flatten().filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
    Ok(entries.map(|entry| entry.path()).filter(|path| path.is_dir()).collect())
}

fn read_crates(folder: &Path, modules: &mut Modules) -> anyhow::Result<()> {
    let (manifest, root) = (folder.join("Cargo.toml"), folder.join("src/lib.rs"));
    if manifest.exists() && root.exists() {
        let text = std::fs::read_to_string(&manifest)?;
        let name = text.lines().find_map(|line| line.strip_prefix("name = "));
        let name = name.with_context(|| format!("{} has no name", manifest.display()))?;
        read_file(vec![name.trim_matches('"').replace('-', "_")], &root, &folder.join("src"), modules)?;
    }
    subfolders(folder)?.iter().try_for_each(|inner| read_crates(inner, modules))
}

/// Reads the module at `path`, whose children's files are in `folder`.
fn read_file(path: ItemPath, file: &Path, folder: &Path, modules: &mut Modules) -> anyhow::Result<()> {
    let text = std::fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))?;
    let parsed = syn::parse_file(&text).with_context(|| format!("cannot parse {}", file.display()))?;

    read_items(path, parsed.items, file, folder, modules)
}

fn read_items(
    path: ItemPath,
    mut items: Vec<Item>,
    file: &Path,
    folder: &Path,
    modules: &mut Modules,
) -> anyhow::Result<()> {
    let mut module = Module { file: file.to_owned(), ..Module::default() };
    while let Some(item) = items.pop() {
        match item {
            Item::Struct(item) => {
                let is_open = item.fields.iter().any(|field| !matches!(field.vis, Visibility::Public(_)));
                let members = (!is_open).then(|| field_names(&item.fields).collect());
                module.define(&item.ident, &item.vis, &item.attrs, members);
            }
            Item::Enum(item) => {
                let members = item.variants.iter().flat_map(variant_names).collect();
                module.define(&item.ident, &item.vis, &item.attrs, Some(members));
            }
            Item::Use(item) => module.import(Vec::new(), &item.tree, is_visible(&item.vis, &item.attrs)),
            Item::Mod(item) if !has(&item.attrs, "cfg", "test") => {
                module.define(&item.ident, &item.vis, &item.attrs, None);
                let name = item.ident.to_string();
                let (inner, flat) = (folder.join(&name), folder.join(format!("{name}.rs")));
                let child = [path.clone(), vec![name]].concat();
                match item.content {
                    Some((_, items)) => read_items(child, items, file, &inner, modules)?,
                    None if flat.exists() => read_file(child, &flat, &inner, modules)?,
                    None => read_file(child, &inner.join("mod.rs"), &inner, modules)?,
                }
            }
            // A macro call can wrap ordinary items.
            Item::Macro(item) if item.ident.is_none() => {
                items.extend(item.mac.parse_body::<syn::File>().into_iter().flat_map(|body| body.items));
            }
            _ => {}
        }
    }
    modules.insert(path, module);
    Ok(())
}

impl Module {
    fn define(
        &mut self,
        name: &syn::Ident,
        vis: &Visibility,
        attrs: &[Attribute],
        members: Option<BTreeSet<String>>,
    ) {
        let is_visible = is_visible(vis, attrs);
        if let Some(members) = members.filter(|_| is_visible && !is_non_exhaustive(attrs)) {
            self.exhaustive.insert(name.to_string(), members);
        }
        self.bindings.push(Binding { name: Some(name.to_string()), import: None, is_visible });
    }

    fn import(&mut self, mut path: Vec<String>, tree: &UseTree, is_visible: bool) {
        let (last, name) = match tree {
            UseTree::Path(step) => {
                path.push(step.ident.to_string());
                return self.import(path, &step.tree, is_visible);
            }
            UseTree::Group(group) => {
                return group.items.iter().for_each(|tree| self.import(path.clone(), tree, is_visible));
            }
            UseTree::Glob(_) => {
                return self.bindings.push(Binding { name: None, import: Some(path), is_visible });
            }
            UseTree::Name(item) => (&item.ident, None),
            UseTree::Rename(item) => (&item.ident, Some(item.rename.to_string())),
        };
        if last != "self" {
            path.push(last.to_string());
        }
        let name = name.or_else(|| path.last().cloned());
        self.bindings.push(Binding { name, import: Some(path), is_visible });
    }
}

fn field_names(fields: &Fields) -> impl Iterator<Item = String> {
    let names = fields.iter().map(|field| field.ident.as_ref());
    names.enumerate().map(|(place, name)| name.map_or(place.to_string(), ToString::to_string))
}

/// `Variant`, and `Variant.field` for each field that a pattern must name.
fn variant_names(variant: &syn::Variant) -> Vec<String> {
    let fields = field_names(&variant.fields).filter(|_| !is_non_exhaustive(&variant.attrs));
    fields.map(|field| format!("{}.{field}", variant.ident)).chain([variant.ident.to_string()]).collect()
}

fn is_visible(vis: &Visibility, attrs: &[Attribute]) -> bool {
    matches!(vis, Visibility::Public(_)) && !has(attrs, "doc", "hidden")
}

fn is_non_exhaustive(attrs: &[Attribute]) -> bool {
    attrs.iter().any(|attr| attr.path().is_ident("non_exhaustive"))
}

/// Whether there is an attribute `#[name(argument)]`.
fn has(attrs: &[Attribute], name: &str, argument: &str) -> bool {
    let mut named = attrs.iter().filter(|attr| attr.path().is_ident(name));
    named.any(|attr| attr.parse_args::<syn::Ident>().is_ok_and(|found| found == argument))
}
