//! The list of released exhaustive types. A line holds a type's path, and then its fields or variants.

use crate::visible::Exhaustive;
use std::collections::{BTreeMap, BTreeSet};

pub fn write(types: &[Exhaustive]) -> String {
    let line = |found: &Exhaustive| {
        let words = [shortest_path(found)].into_iter().chain(found.members.iter().map(String::as_str));
        words.collect::<Vec<_>>().join(" ") + "\n"
    };
    types.iter().map(line).collect::<BTreeSet<_>>().into_iter().collect()
}

fn shortest_path(found: &Exhaustive) -> &str {
    found.paths.iter().min_by_key(|path| (path.matches("::").count(), *path)).map_or("", String::as_str)
}

/// One sentence for each difference from the `released` list.
pub fn problems(released: &str, types: &[Exhaustive]) -> Vec<String> {
    let lines = released.lines().map(str::split_whitespace);
    let mut released: BTreeMap<&str, BTreeSet<String>> =
        lines.filter_map(|mut words| Some((words.next()?, words.map(str::to_owned).collect()))).collect();
    let mut problems = Vec::new();
    for found in types {
        let (path, file) = (shortest_path(found), found.file.display());
        let shapes: Vec<_> = found.paths.iter().filter_map(|path| released.remove(path.as_str())).collect();
        if shapes.is_empty() {
            problems.push(format!(
                "{file}: {path} is a new exhaustive type; make it private, #[non_exhaustive] or #[doc(hidden)]"
            ));
        }
        for members in shapes {
            let added = found.members.difference(&members).map(|member| ("gain", member));
            let removed = members.difference(&found.members).map(|member| ("lose", member));
            let describe = |(verb, member)| format!("{file}: {path} is released and cannot {verb} {member}");
            problems.extend(added.chain(removed).map(describe));
        }
    }
    let missing = |path| format!("{path} is released, and must stay public, visible and exhaustive");
    problems.extend(released.into_keys().map(missing));
    problems
}
