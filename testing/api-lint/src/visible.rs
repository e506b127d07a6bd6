//! Finds the exhaustive types that users can name, by following public modules and re-exports.

use crate::modules::{Binding, ItemPath, Modules};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// A struct or enum that users can build or match in full.
pub struct Exhaustive {
    /// Every path that names it and is not hidden. Never empty.
    pub paths: Vec<String>,
    pub members: BTreeSet<String>,
    pub file: PathBuf,
}

pub fn exhaustive_types(modules: &Modules) -> Vec<Exhaustive> {
    let mut found: BTreeMap<ItemPath, Exhaustive> = BTreeMap::new();
    // An item's public path, its definition, and the modules passed on the way, which end cycles.
    let roots = modules.keys().filter(|path| path.len() == 1);
    let mut pending: Vec<_> = roots.map(|root| (root.join("::"), root.clone(), Vec::new())).collect();
    while let Some((public, item, mut passed)) = pending.pop() {
        if let Some(module) = modules.get(&item).filter(|_| !passed.contains(&item)) {
            passed.push(item.clone());
            for binding in module.bindings.iter().filter(|binding| binding.is_visible) {
                let public = binding.name.as_ref().map_or(public.clone(), |name| format!("{public}::{name}"));
                let target = target(modules, &item, binding, &[]);
                pending.extend(target.map(|target| (public, target, passed.clone())));
            }
        } else if let Some((name, parent)) = item.split_last()
            && let Some(module) = modules.get(parent)
            && let Some(members) = module.exhaustive.get(name)
        {
            let new =
                || Exhaustive { paths: Vec::new(), members: members.clone(), file: module.file.clone() };
            found.entry(item.clone()).or_insert_with(new).paths.push(public);
        }
    }
    found.into_values().collect()
}

/// The definition that a binding in `module` refers to, or a glob's module. `None` if it is no type or module of the workspace.
/// `resolving` holds the imports that wait for this one.
fn target(
    modules: &Modules,
    module: &ItemPath,
    binding: &Binding,
    resolving: &[&Binding],
) -> Option<ItemPath> {
    let Some(import) = &binding.import else {
        return Some([module.clone(), vec![binding.name.clone()?]].concat());
    };
    if resolving.iter().any(|waiting| std::ptr::eq(*waiting, binding)) {
        return None;
    }
    let resolving = [resolving, &[binding]].concat();
    import.iter().enumerate().try_fold(module.clone(), |at, (place, name)| match name.as_str() {
        "crate" => Some(at[..1].to_vec()),
        "self" => Some(at),
        "super" => Some(at[..at.len() - 1].to_vec()),
        _ => look_up(modules, &at, name, &resolving)
            .or_else(|| Some(vec![name.clone()]).filter(|root| place == 0 && modules.contains_key(root))),
    })
}

fn look_up(modules: &Modules, module: &ItemPath, name: &str, resolving: &[&Binding]) -> Option<ItemPath> {
    let bindings = &modules.get(module)?.bindings;
    let mut named = bindings.iter().filter(|binding| binding.name.as_deref() == Some(name));
    named.find_map(|binding| target(modules, module, binding, resolving)).or_else(|| {
        bindings.iter().filter(|binding| binding.name.is_none()).find_map(|glob| {
            let from = target(modules, module, glob, resolving)?;
            look_up(modules, &from, name, &[resolving, &[glob]].concat())
        })
    })
}
