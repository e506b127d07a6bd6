//! The catalogue, and machine classes by id.

use super::{Mapped, unknown_enum};
use millpool_alliance::Refusal;
use millpool_alliance::catalogue::{Catalogue, Item, NAME_LENGTH_MAX, Section};
use millpool_alliance::refusal::text;
use millpool_alliance::registry::MachineClass;
use millpool_proto::v1;
use std::fmt::Display;

structs! {
    Item => v1::CatalogueEntry { id, aliases, group }
    Catalogue => v1::Catalogue { classes, materials, outside_steps, revision }
}
map! {
    Section => Vec<v1::CatalogueEntry>,
    |own| own.items().iter().map(Mapped::wire).collect(),
    |wire| Vec::<Item>::read(wire).map(Section::from)
}

// A class with its `class_name`, which must be a catalogue id already: ids stay in memory for good, so the API
// resolves a client's text first.
map! {
    mod named_class(field: &dyn Display), MachineClass => (i32, String),
    |own| (class(*own).into(), class_name(*own)),
    |(number, id)| {
        if number != i32::from(v1::MachineClass::Other) {
            return read_built_in(field, number);
        }
        text(format_args!("{field}_name"), &id, 1, NAME_LENGTH_MAX)?;
        Ok(MachineClass::of_id(&id))
    }
}

functions! {
    /// The catalogue on the wire.
    pub fn catalogue(&Catalogue) -> v1::Catalogue;
}

/// Reads the catalogue.
pub fn read_catalogue(c: v1::Catalogue) -> Catalogue {
    Catalogue::read(c).expect("a catalogue has only texts and numbers, which are never refused")
}

/// The `class_name` field beside a class: its id, unless it is built in.
pub fn class_name(class: MachineClass) -> String {
    match class {
        MachineClass::Other(id) => id.to_owned(),
        _ => String::new(),
    }
}

/// A machine class on the wire.
pub fn class(c: MachineClass) -> v1::MachineClass {
    match c {
        MachineClass::Lathe => v1::MachineClass::Lathe,
        MachineClass::Mill => v1::MachineClass::Mill,
        MachineClass::FiveAxis => v1::MachineClass::FiveAxis,
        MachineClass::Grinder => v1::MachineClass::Grinder,
        MachineClass::Cmm => v1::MachineClass::Cmm,
        MachineClass::Other(_) => v1::MachineClass::Other,
    }
}

/// Reads a machine class.
pub fn read_class(field: &str, value: i32) -> Result<MachineClass, Refusal> {
    read_built_in(&field, value)
}

fn read_built_in(field: &dyn Display, number: i32) -> Result<MachineClass, Refusal> {
    let found = MachineClass::BUILT_IN.iter().find(|own| class(**own) as i32 == number);
    found
        .copied()
        .ok_or_else(|| unknown_enum(&field.to_string(), number, "lathe, mill, five-axis, grinder or cmm"))
}
