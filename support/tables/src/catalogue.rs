//! Catalogue lookup, to report unknown names by cell. The coordinator validates them again.

use crate::text::{key, narrow};
use crate::values;
use millpool_proto::v1::{Catalogue, CatalogueEntry, MachineClass};
use std::cell::RefCell;
use std::collections::HashMap;

/// The names of one part of the catalogue.
pub(crate) struct Names<'a> {
    entries: &'a [CatalogueEntry],
    /// Each name's key, with the name and its entry's id.
    by_key: HashMap<String, (&'a str, &'a str)>,
    /// Suggestions by key: a long table repeats its mistakes.
    suggested: RefCell<HashMap<String, String>>,
}

/// Suggestions are calculated for at most this many different names.
const SUGGESTED_MAX: usize = 200;

impl<'a> Names<'a> {
    pub fn new(entries: &'a [CatalogueEntry]) -> Self {
        let names = entries.iter().flat_map(|entry| {
            let names = std::iter::once(&entry.id).chain(&entry.aliases);
            names.map(|name| (key(name), (name.as_str(), entry.id.as_str())))
        });
        Self { entries, by_key: names.collect(), suggested: RefCell::default() }
    }

    pub fn classes(catalogue: &'a Catalogue) -> Self {
        Self::new(&catalogue.classes)
    }

    pub fn id(&self, name: &str) -> Option<&'a str> {
        self.by_key.get(&key(name)).map(|(_, id)| *id)
    }

    /// A class's name for a request: as typed, unless it has punctuation that the coordinator does not ignore.
    pub fn class_name(&self, typed: &str) -> Result<String, String> {
        let typed = crate::cell::name(typed, 40)?;
        match self.id(&typed) {
            Some(_) if narrow(&typed).chars().all(|c| c.is_alphanumeric() || " -_".contains(c)) => Ok(typed),
            Some(id) => Ok(id.to_owned()),
            None => Err(format!("a machine class of the catalogue{}", self.suggestions(&key(&typed)))),
        }
    }

    fn suggestions(&self, asked: &str) -> String {
        let mut suggested = self.suggested.borrow_mut();
        if suggested.len() >= SUGGESTED_MAX && !suggested.contains_key(asked) {
            return String::new();
        }
        let calculate = || {
            let likeness = |known: &str| {
                let is_part =
                    known.len().min(asked.len()) >= 3 && (known.contains(asked) || asked.contains(known));
                (strsim::normalized_damerau_levenshtein(asked, known) * 100.0) as u32
                    + if is_part { 50 } else { 0 }
            };
            let mut close: Vec<_> =
                self.by_key.iter().map(|(known, names)| (likeness(known), *names)).collect();
            close.sort_unstable_by(|a, b| b.cmp(a));
            let mut ids = std::collections::BTreeSet::new();
            let close = close.into_iter().filter(|(likeness, (_, id))| *likeness >= 50 && ids.insert(*id));
            match &close.take(3).map(|(_, (name, _))| name).collect::<Vec<_>>()[..] {
                [] => format!(
                    ": {}",
                    self.entries
                        .iter()
                        .take(30)
                        .map(|entry| entry.id.as_str())
                        .collect::<Vec<_>>()
                        .join(", ")
                ),
                names => format!("; did you mean {}?", names.join(" or ")),
            }
        };
        suggested.entry(asked.to_owned()).or_insert_with(calculate).clone()
    }

    /// The id of the class that a message's `class` and `class_name` name.
    pub fn class_id(&self, class: MachineClass, name: &'a str) -> &'a str {
        let name = class_text(class, name);
        self.id(name).unwrap_or(name)
    }
}

/// A message's class as text.
pub(crate) fn class_text(class: MachineClass, name: &str) -> &str {
    let built_in = ["lathe", "mill", "five-axis", "grinder", "cmm"];
    built_in.into_iter().find(|id| name.is_empty() && values::class(id) == Ok(class)).unwrap_or(name)
}
