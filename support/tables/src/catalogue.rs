//! Catalogue lookup, to report unknown names by cell. The coordinator validates them again.

use crate::text::{excerpt, key, narrow};
use crate::traditional::simplified;
use crate::values;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{Catalogue, CatalogueEntry, MachineClass};
use std::cell::Cell;
use std::collections::HashMap;

/// The names of one part of the catalogue.
pub(crate) struct Names<'a> {
    /// Each name's key, with the name and its entry's id.
    by_key: HashMap<String, (&'a str, &'a str)>,
    searches_left: Cell<usize>,
}

/// Suggestions are calculated for at most this many different names.
const SUGGESTED_MAX: usize = 200;

impl<'a> Names<'a> {
    pub fn new(entries: &'a [CatalogueEntry]) -> Self {
        let names = entries.iter().flat_map(|entry| {
            let names = std::iter::once(&entry.id).chain(&entry.aliases);
            names.map(|name| (simplified(key(name)), (name.as_str(), entry.id.as_str())))
        });
        Self { by_key: names.collect(), searches_left: SUGGESTED_MAX.into() }
    }

    pub fn classes(catalogue: &'a Catalogue) -> Self {
        Self::new(&catalogue.classes)
    }

    pub fn id(&self, name: &str) -> Option<&'a str> {
        self.by_key.get(&simplified(key(name))).map(|(_, id)| *id)
    }

    /// A class's name for a request: as typed, unless the coordinator would not know its
    /// punctuation or script.
    pub fn class_name(&self, typed: &str) -> Result<String, Message> {
        let typed = crate::cell::name(typed, 40)?;
        let is_plain = narrow(&typed).chars().all(|c| c.is_alphanumeric() || " -_".contains(c));

        match self.id(&typed) {
            Some(_) if is_plain && simplified(typed.clone()) == typed => Ok(typed),
            Some(id) => Ok(id.to_owned()),
            None => Err(msg!("table-expected-class", "a machine class of the catalogue")),
        }
    }

    /// The known name that a misspelt one resembles most, and its entry's id.
    pub fn similar(&self, name: &str) -> Option<(&'a str, &'a str)> {
        self.searches_left.set(self.searches_left.get().checked_sub(1)?);
        let asked = key(&excerpt(name));
        let likeness = |known: &str| (strsim::normalized_damerau_levenshtein(&asked, known) * 100.0) as u32;
        let best = self.by_key.iter().map(|(known, names)| (likeness(known), *names)).max();
        best.filter(|(likeness, _)| *likeness >= 75).map(|(_, names)| names)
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
