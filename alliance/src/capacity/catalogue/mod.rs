//! The catalogue: the alliance's names for machine classes, materials and outside steps.
//!
//! Names are resolved once, when a machine is registered or an order arrives, and the resulting ids are stored with it. The
//! planner compares ids only.
//!
//! An alliance that has not edited its catalogue has the set in `default-16.txt`. That file is an input to replay: it is
//! part of format 16 and never changes.

mod names;
mod rules;

pub use names::{closest, key};

use crate::refusal::{Reason, Refusal, text, within};
use crate::registry::MachineClass;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::sync::LazyLock;

/// Most items of each kind.
pub const ITEMS_MAX: usize = 2000;
/// Most names of each kind, ids and aliases together.
pub const NAMES_MAX: usize = 5000;
/// Most ids that one material name resolves to: the grade and its nested groups.
pub const LINEAGE_MAX: usize = 4;
/// Longest name, characters.
pub const NAME_LENGTH_MAX: usize = 40;

/// One machine class, material or outside step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Item {
    /// Its standard name.
    pub id: String,
    /// Other names for it.
    pub aliases: Vec<String>,
    /// Materials only: the id of the group that it belongs to; empty for none.
    pub group: String,
}

impl Item {
    /// The id, then the aliases.
    pub fn names(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.id).chain(&self.aliases)
    }
}

/// The items of one kind, indexed by name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Section {
    items: Vec<Item>,
    /// Index into `items` by [`key`]. Of two items with the same name the first is found.
    by_key: BTreeMap<String, usize>,
}

impl From<Vec<Item>> for Section {
    fn from(items: Vec<Item>) -> Self {
        let mut by_key = BTreeMap::new();
        for (at, item) in items.iter().enumerate() {
            for key in item.names().filter_map(|name| names::bounded_key(name)) {
                by_key.entry(key).or_insert(at);
            }
        }
        Section { items, by_key }
    }
}

// `Reply` derives `Hash`.
impl Hash for Section {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.items.hash(hasher);
    }
}

impl Section {
    /// The items, in the order in which they were given.
    pub fn items(&self) -> &[Item] {
        &self.items
    }

    /// The item with this id or alias.
    pub fn find(&self, name: &str) -> Option<&Item> {
        self.get(&names::bounded_key(name)?)
    }

    /// Known names close to `name`, best first.
    pub fn suggestions(&self, name: &str) -> Vec<String> {
        closest(name, self.items.iter().map(Item::names))
    }

    fn get(&self, key: &str) -> Option<&Item> {
        self.by_key.get(key).map(|at| &self.items[*at])
    }

    /// `item`, then the groups that contain it.
    fn lineage<'a>(&'a self, item: &'a Item) -> impl Iterator<Item = &'a Item> {
        std::iter::successors(Some(item), |item| self.find(&item.group)).take(LINEAGE_MAX)
    }

    fn check(&self, field: &str, has_groups: bool) -> Result<(), Refusal> {
        within(format_args!("{field} (count)"), self.items.len() as i64, 0, ITEMS_MAX as i64)?;
        let names = self.items.iter().flat_map(Item::names).count();
        within(format_args!("{field} (count of ids and aliases)"), names as i64, 0, NAMES_MAX as i64)?;
        for item in &self.items {
            for name in item.names() {
                text(field, name, 1, NAME_LENGTH_MAX)?;
                match self.find(name) {
                    Some(found) if std::ptr::eq(found, item) => {}
                    Some(other) => return Err(taken(field, name, other)),
                    None => return Err(invalid(field, name, "a name with a letter or a digit")),
                }
            }
        }
        let field = format!("{field}.group");
        for item in self.items.iter().filter(|item| !item.group.is_empty()) {
            if !has_groups {
                return Err(invalid(&field, &item.group, "nothing: only materials have groups"));
            }
            if self.find(&item.group).is_none() {
                let hint = did_you_mean(&self.suggestions(&item.group));
                let accepted = format!("a material of the catalogue, as the group of {}{hint}", item.id);
                return Err(invalid(&field, &item.group, &accepted));
            }
            if self.lineage(item).last().is_some_and(|top| !top.group.is_empty()) {
                let accepted = format!("at most {} groups above {}, and no cycle", LINEAGE_MAX - 1, item.id);
                return Err(invalid(&field, &item.group, &accepted));
            }
        }
        Ok(())
    }
}

/// The alliance's catalogue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Catalogue {
    /// Machine classes.
    pub classes: Section,
    /// Material groups and grades.
    pub materials: Section,
    /// Steps done outside the pool.
    pub outside_steps: Section,
    /// Revision of the last change; 0 for the default set.
    pub revision: u64,
}

/// Sections of lines in the form `id < group = alias, alias`.
const DEFAULT_16: &str = include_str!("default-16.txt");

impl Catalogue {
    /// The catalogue of an alliance that has not edited it.
    pub fn standard() -> &'static Catalogue {
        static STANDARD: LazyLock<Catalogue> = LazyLock::new(|| {
            let item = |line: &str| {
                let (head, aliases) = line.split_once(" = ").unwrap_or((line, ""));
                let (id, group) = head.split_once(" < ").unwrap_or((head, ""));
                let aliases = aliases.split_terminator(", ").map(str::to_owned).collect();
                Item { id: id.to_owned(), aliases, group: group.to_owned() }
            };
            let section = |title: &str| {
                let lines = DEFAULT_16.lines().skip_while(|line| *line != title).skip(1);
                Section::from(lines.take_while(|line| !line.is_empty()).map(item).collect::<Vec<_>>())
            };
            Catalogue {
                classes: section("[classes]"),
                materials: section("[materials]"),
                outside_steps: section("[outside steps]"),
                revision: 0,
            }
        });
        &STANDARD
    }

    /// The class that `name` stands for. The refusal of an unknown one names `field` and suggests others.
    pub fn class(&self, field: &str, name: &str) -> Result<MachineClass, Refusal> {
        if let Some(item) = self.classes.find(name) {
            return Ok(MachineClass::of_id(&item.id));
        }
        let accepted = match self.outside_steps.find(name) {
            Some(step) => {
                format!("a machine class; {} is an outside step, which takes a wait and no run time", step.id)
            }
            None => format!(
                "a machine class of the catalogue{} ('millpool catalogue show' lists them; an operator adds one with \
                 'millpool catalogue add class NAME')",
                did_you_mean(&self.classes.suggestions(name))
            ),
        };
        Err(invalid(field, name, &accepted))
    }

    /// The grade or group that `name` stands for, whatever temper or stock form it adds.
    pub fn material(&self, name: &str) -> Option<&Item> {
        names::material(&self.materials, &names::bounded_key(name)?)
    }

    /// The ids under which a machine may list an order's material: its own, then those of its groups. The id of a material
    /// that the catalogue lacks is its [`key`].
    pub fn material_ids(&self, name: &str) -> Vec<String> {
        let Some(key) = names::bounded_key(name) else { return Vec::new() };
        match names::material(&self.materials, &key) {
            Some(item) => self.materials.lineage(item).map(|item| item.id.clone()).collect(),
            None => vec![key],
        }
    }

    /// The ids of the materials that a machine lists. Listing a grade does not imply its group.
    pub fn listed_ids(&self, materials: &BTreeSet<String>) -> BTreeSet<String> {
        materials.iter().filter_map(|name| self.material_ids(name).into_iter().next()).collect()
    }

    /// Refuses a catalogue that is too large or ambiguous, or that lacks a built-in class.
    pub fn check(&self) -> Result<(), Refusal> {
        self.classes.check("catalogue.classes", false)?;
        self.materials.check("catalogue.materials", true)?;
        self.outside_steps.check("catalogue.outside_steps", false)?;
        // A route names classes and outside steps in the same column.
        for name in self.outside_steps.items.iter().flat_map(Item::names) {
            if let Some(class) = self.classes.find(name) {
                return Err(taken("catalogue.outside_steps", name, class));
            }
        }
        match MachineClass::BUILT_IN.into_iter().find(|class| !self.has_class(*class)) {
            Some(class) => {
                let accepted = "a list with lathe, mill, five-axis, grinder and cmm, which are built in";
                Err(invalid("catalogue.classes", &format!("without {}", class.name()), accepted))
            }
            None => Ok(()),
        }
    }

    fn has_class(&self, class: MachineClass) -> bool {
        self.classes.find(class.name()).is_some_and(|item| item.id == class.name())
    }
}

/// `; did you mean "a" or "b"?`, or nothing without suggestions.
pub fn did_you_mean(suggestions: &[String]) -> String {
    let quoted: Vec<String> = suggestions.iter().map(|name| format!("{name:?}")).collect();
    if quoted.is_empty() { String::new() } else { format!("; did you mean {}?", quoted.join(" or ")) }
}

fn invalid(field: &str, value: &str, accepted: &str) -> Refusal {
    Refusal::invalid(Reason::InvalidField, field, value, accepted)
}

fn taken(field: &str, name: &str, other: &Item) -> Refusal {
    invalid(field, name, &format!("a name that is used once; this one already stands for {}", other.id))
}

#[cfg(test)]
mod tests;
