//! Fixtures, dies and setters: counted resources that a step holds besides its machine. Since format 19.

use crate::base::id::PlantId;
use crate::base::window::Window;
use crate::capacity::offer::Shift;
use std::collections::BTreeMap;

/// Identical fixtures, dies or setters of a plant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tool {
    /// The plant.
    pub plant: PlantId,
    /// Identifies it within the plant.
    pub name: String,
    /// How many there are.
    pub units: u32,
    /// When it is available; empty for always.
    pub shifts: Vec<Shift>,
    /// In a change: deletes it.
    pub remove: bool,
}

/// One unit of a tool that a step holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ToolRequirement {
    /// The tool's name.
    pub resource: String,
    /// It is held only during the setup.
    pub is_setup_only: bool,
}

/// How many units of one tool are held, from each time until the next.
#[derive(Clone, Default)]
pub(super) struct Usage(BTreeMap<i64, u32>);

impl Usage {
    fn level(&self, at: i64) -> u32 {
        self.0.range(..=at).next_back().map_or(0, |(_, level)| *level)
    }

    pub(super) fn hold(&mut self, during: Window) {
        self.0.insert(during.end, self.level(during.end));
        self.0.insert(during.start, self.level(during.start));

        self.0.range_mut(during.start..during.end).for_each(|(_, level)| *level += 1);
    }

    /// If all units are taken at some time in a period: when one is next free.
    pub(super) fn taken_until(&self, during: Window, units: u32) -> Option<i64> {
        let taken_at = if self.level(during.start) >= units {
            during.start
        } else {
            *self.0.range(during.start..during.end).find(|(_, level)| **level >= units)?.0
        };

        self.0.range(taken_at..).find(|(_, level)| **level < units).map(|(at, _)| *at)
    }
}
