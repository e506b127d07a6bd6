//! The catalogue: the alliance's names for machine classes, materials and outside steps.
//!
//! Names are resolved once, when a machine is registered or an order arrives, and the resulting ids are stored with it. The
//! planner compares ids only.

mod names;
mod rules;
mod standard;

pub(crate) use names::closest;
pub use names::key;

use crate::base::refusal::{Reason, Refusal, text, within};
use crate::capacity::registry::MachineClass;
use millpool_messages::{List, Message, msg};
use std::collections::{BTreeMap, BTreeSet};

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
                    None => {
                        return Err(invalid(
                            field,
                            name,
                            msg!("accepted-catalogue-name", "a name with a letter or a digit"),
                        ));
                    }
                }
            }
        }
        let field = format!("{field}.group");
        for item in self.items.iter().filter(|item| !item.group.is_empty()) {
            if !has_groups {
                return Err(invalid(
                    &field,
                    &item.group,
                    msg!("accepted-no-group", "nothing: only materials have groups"),
                ));
            }
            if self.find(&item.group).is_none() {
                let hint = suggestion_hint(&self.suggestions(&item.group));
                let accepted = msg!(
                    "accepted-material-group",
                    "a material of the catalogue, as the group of {id}{hint}",
                    id = item.id,
                    hint
                );
                return Err(invalid(&field, &item.group, accepted));
            }
            if self.lineage(item).last().is_some_and(|top| !top.group.is_empty()) {
                let accepted = msg!(
                    "accepted-group-depth",
                    "at most {most} groups above {id}, and no cycle",
                    most = LINEAGE_MAX - 1,
                    id = item.id
                );
                return Err(invalid(&field, &item.group, accepted));
            }
        }
        Ok(())
    }
}

/// The alliance's catalogue.
#[derive(Clone, Debug, PartialEq, Eq)]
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

impl Catalogue {
    /// The class that `name` stands for. The refusal of an unknown one names `field` and suggests others.
    pub fn class(&self, field: &str, name: &str) -> Result<MachineClass, Refusal> {
        if let Some(item) = self.classes.find(name) {
            return Ok(MachineClass::of_id(&item.id));
        }
        let accepted = match self.outside_steps.find(name) {
            Some(step) => {
                msg!(
                    "accepted-class-not-outside-step",
                    "a machine class; {id} is an outside step, which takes a wait and no run time",
                    id = step.id
                )
            }
            None => msg!(
                "accepted-known-class",
                "a machine class of the catalogue{hint} ('millpool catalogue show' lists them; an operator adds one with \
                 'millpool catalogue add class NAME')",
                hint = suggestion_hint(&self.classes.suggestions(name))
            ),
        };
        Err(invalid(field, name, accepted))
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
    pub(crate) fn listed_ids(&self, materials: &BTreeSet<String>) -> BTreeSet<String> {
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
                let accepted = msg!(
                    "accepted-built-in-classes",
                    "a list with lathe, mill, five-axis, grinder and cmm, which are built in"
                );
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
pub fn suggestion_hint(suggestions: &[String]) -> Message {
    if suggestions.is_empty() {
        return Message::verbatim("");
    }
    let names = List::new(suggestions.iter().map(|name| format!("{name:?}")), " or ");
    msg!("catalogue-suggestions", "; did you mean {names}?", names)
}

fn invalid(field: &str, value: &str, accepted: Message) -> Refusal {
    Refusal::of_field(Reason::InvalidField, field, value, accepted)
}

fn taken(field: &str, name: &str, other: &Item) -> Refusal {
    invalid(
        field,
        name,
        msg!(
            "accepted-name-once",
            "a name that is used once; this one already stands for {id}",
            id = other.id
        ),
    )
}
