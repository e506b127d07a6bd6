//! A plant planner's commands: offers that follow the plant's calendar, the calendar itself, and blocked time.

mod import_rules;
mod rules;

use crate::base::id::{MachineId, PlantId};
use crate::base::window::Window;
use crate::capacity::calendar::Calendar;
use crate::capacity::import::{Import, Imported};
use crate::capacity::offer::Offer;
use crate::capacity::zone::ZoneOffsets;
use crate::command::Disturbed;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A change to what a plant lends. Since format 16.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Planning {
    /// Create an offer, with its windows calculated from the plant's calendar.
    Lend {
        /// The offer; its `open` is ignored.
        offer: Offer,
        /// The plant's time zone.
        zone: ZoneOffsets,
    },
    /// Replace a calendar, and recalculate the plant's offers.
    PutCalendar {
        /// The new calendar.
        calendar: Calendar,
        /// The revision last seen; 0 if none was put.
        expected_revision: u64,
        /// The plant's time zone.
        zone: ZoneOffsets,
        /// Go ahead even if work is displaced.
        accept_disturbance: bool,
    },
    /// Block time, or give it back.
    Block(Blocking),
    /// Create or update machines and their standing offers.
    Import(Import),
    /// Extend a plant's standing offers to their full reach.
    Roll {
        /// The plant.
        plant: PlantId,
        /// Its time zone.
        zone: ZoneOffsets,
    },
}

/// A request to block time, or to give it back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blocking {
    /// The machines.
    pub machines: BTreeSet<MachineId>,
    /// When.
    pub windows: Vec<Window>,
    /// Why.
    pub reason: String,
    /// Give the time back instead.
    pub unblock: bool,
    /// Go ahead even if work is displaced.
    pub accept_disturbance: bool,
}

/// What a [`Planning`] command did.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Planned {
    /// The calendar as stored, if one was put.
    pub calendar: Option<Arc<Calendar>>,
    /// For each imported row: its machine, and what happened to it.
    pub imported: Vec<(MachineId, Imported)>,
    /// The operations that were displaced.
    pub disturbed: Vec<Disturbed>,
}
