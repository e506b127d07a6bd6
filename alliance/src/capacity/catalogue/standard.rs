//! The catalogue of an alliance that has not edited it. Each file is part of its format, and never changes after a release.

use super::{Catalogue, Item, Section};
use crate::base::features::Feature;
use crate::base::format::Format;
use std::sync::LazyLock;

/// Sections of lines in the form `id < group = alias, alias`. A later line with the same id adds aliases.
const FILES: [&str; 2] = [include_str!("default-16.txt"), include_str!("added-17.txt")];

impl Catalogue {
    /// The catalogue of a new alliance.
    pub fn standard() -> &'static Catalogue {
        Self::standard_in(Format::NEWEST)
    }

    pub(super) fn standard_in(format: Format) -> &'static Catalogue {
        static V16: LazyLock<Catalogue> = LazyLock::new(|| read(&FILES[..1]));
        static V17: LazyLock<Catalogue> = LazyLock::new(|| read(&FILES[..2]));
        if format.has(Feature::LargerCatalogue) { &V17 } else { &V16 }
    }
}

fn read(files: &[&str]) -> Catalogue {
    Catalogue {
        classes: section(files, "[classes]"),
        materials: section(files, "[materials]"),
        outside_steps: section(files, "[outside steps]"),
        revision: 0,
    }
}

fn section(files: &[&str], title: &str) -> Section {
    let mut items: Vec<Item> = Vec::new();
    for file in files {
        for line in file.lines().skip_while(|line| *line != title).skip(1).take_while(|line| !line.is_empty())
        {
            let (head, aliases) = line.split_once(" = ").unwrap_or((line, ""));
            let (id, group) = head.split_once(" < ").unwrap_or((head, ""));
            let aliases = aliases.split_terminator(", ").map(str::to_owned);
            match items.iter_mut().find(|item| item.id == id) {
                Some(item) => item.aliases.extend(aliases),
                None => items.push(Item {
                    id: id.to_owned(),
                    aliases: aliases.collect(),
                    group: group.to_owned(),
                }),
            }
        }
    }
    items.into()
}
