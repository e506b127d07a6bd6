//! A member's stored orders and settings. They change far less often than their times, which are in `plan`.

use super::order::OwnOrder;
use super::tools::Tool;
use crate::base::id::{BookingId, MachineId, MemberId, PlantId};
use crate::base::window::{Windows, ceil_tick};
use crate::capacity::offer::Shift;
use crate::capacity::zone::ZoneOffsets;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A member's orders and settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Book {
    /// The member.
    pub member: MemberId,
    /// Revision of the member's last change.
    pub revision: u64,
    /// Order numbers given out so far.
    pub numbers_given: u32,
    /// The plants that plan own work.
    pub sites: Vec<Site>,
    /// Their machines. Tasks refer to them by index, so none is ever removed.
    pub machines: Vec<Resource>,
    /// Open and recently completed orders, by number.
    pub orders: Vec<Arc<Record>>,
    /// Their plants' tools, by plant and name. Since format 19.
    pub tools: Vec<Tool>,
    /// For each plant and part, a forgotten order with its route. Since format 20.
    pub routes: Vec<Arc<OwnOrder>>,
}

/// A plant that plans own work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    /// The plant.
    pub plant: PlantId,
    /// Its own work is reported, not assumed to run as planned.
    pub reports_progress: bool,
    /// Its time zone, as of the last edit.
    pub zone: ZoneOffsets,
    /// Revision of the member's last change here. Since format 19.
    pub revision: u64,
}

/// A machine's settings for own work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resource {
    /// The machine.
    pub id: MachineId,
    /// Its groups.
    pub groups: BTreeSet<String>,
    /// Its shifts; empty for the plant's.
    pub shifts: Vec<Shift>,
    /// The overtime that its planners have added. Since format 19.
    pub extra_time: Windows,
    /// The ids of the machines whose steps it can do too. Since format 19.
    pub replaces: BTreeSet<String>,
    /// The names that it has had at the member's edits, the latest last. Since format 20.
    pub names: Vec<String>,
}

impl Resource {
    pub(super) fn new(id: MachineId) -> Resource {
        Resource {
            id,
            groups: BTreeSet::new(),
            shifts: Vec::new(),
            extra_time: Windows::default(),
            replaces: BTreeSet::new(),
            names: Vec::new(),
        }
    }
}

/// A stored order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// Its number within the company.
    pub number: u32,
    /// The order.
    pub order: Arc<OwnOrder>,
    /// For each link, the number of the order that it names; 0 for a booking.
    pub waits_for: Vec<u32>,
    /// When an import first listed it or last set its progress; 0 for never.
    pub imported_at: i64,
    /// When its member marked it as complete; 0 if it has not.
    pub closed_at: i64,
    /// The steps that the pool makes.
    pub purchase: Option<Purchase>,
    /// The order's approximate memory.
    pub bytes: u32,
    /// The step that it makes a part of; None for a whole order. Since format 19.
    pub sub_lot: Option<SubLot>,
    /// The order as the last export had it, if a planner has changed it. Since format 19.
    pub exported: Option<Arc<OwnOrder>>,
    /// The steps that its next purchase makes, if they are not the last ones. Since format 19.
    pub intent: Option<Intent>,
    /// An import of format 19 has listed it, so it is known which values are the export's.
    pub is_merged: bool,
    /// The last import that listed it was an ERP's sync. Since format 19.
    pub is_synced: bool,
}

/// Steps that are about to be bought. A booking alone does not say where in the route it belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Intent {
    /// The own order.
    pub number: u32,
    /// The first step.
    pub from_step: u32,
    /// How many; 0 for all to the end.
    pub step_count: u32,
}

/// The step that a record makes a part of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SubLot {
    /// The whole order's number.
    pub number: u32,
    /// Index in its route.
    pub step: u32,
}

/// Steps of an own order, made by the pool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Purchase {
    /// The own order.
    pub number: u32,
    /// The booking.
    pub booking: BookingId,
    /// The first step that it makes.
    pub from_step: u32,
    /// Time from its completion until the parts are at the plant.
    pub delivery_s: u32,
    /// How many steps it makes, if the plant makes later ones; otherwise 0. Since format 19.
    pub step_count: u32,
}

impl Purchase {
    /// Its steps in a route of this length.
    pub fn steps(&self, length: usize) -> std::ops::Range<usize> {
        let from = self.from_step as usize;
        from..if self.step_count == 0 { length } else { length.min(from + self.step_count as usize) }
    }
}

impl Book {
    pub(super) fn new(member: MemberId) -> Book {
        Book {
            member,
            revision: 0,
            numbers_given: 0,
            sites: Vec::new(),
            machines: Vec::new(),
            orders: Vec::new(),
            tools: Vec::new(),
            routes: Vec::new(),
        }
    }

    /// A plant's settings, if it plans own work.
    pub fn site(&self, plant: &PlantId) -> Option<&Site> {
        self.sites.iter().find(|site| site.plant == *plant)
    }

    /// Whether a plant's own work is assumed to run as planned.
    pub fn assumes_progress(&self, plant: &PlantId) -> bool {
        self.site(plant).is_none_or(|site| !site.reports_progress)
    }

    /// Whether that holds for any of its plants. Every order's plant has a site.
    pub(super) fn assumes_any_progress(&self) -> bool {
        self.sites.iter().any(|site| !site.reports_progress)
    }

    /// The index of the order with this number.
    pub fn position(&self, number: u32) -> Option<usize> {
        // Numbers ascend, and the recent ones mostly have no gaps.
        let later = self.orders.last()?.number.checked_sub(number)? as usize;
        let guess = self.orders.len().saturating_sub(later + 1);
        if self.orders[guess].number == number {
            return Some(guess);
        }
        self.orders.binary_search_by_key(&number, |record| record.number).ok()
    }

    /// The index of a tool, or else where it would be inserted.
    pub fn find_tool(&self, plant: &PlantId, name: &str) -> Result<usize, usize> {
        self.tools.binary_search_by(|tool| (&tool.plant, tool.name.as_str()).cmp(&(plant, name)))
    }

    /// The index of a machine.
    pub fn machine_index(&self, id: &MachineId) -> Option<u32> {
        self.machines.iter().position(|machine| machine.id == *id).map(|m| m as u32)
    }

    /// The own orders that the order at an index waits for, each with its lag in whole minutes.
    pub fn predecessors(&self, order: usize) -> impl Iterator<Item = (usize, i64)> {
        let record = &self.orders[order];
        let links = record.waits_for.iter().zip(&record.order.links);
        links.filter_map(|(number, link)| Some((self.position(*number)?, ceil_tick(link.lag_s.into()))))
    }
}

impl Record {
    /// Its id in dispatch lists and reports.
    pub fn id(&self) -> BookingId {
        BookingId::of_own_order(self.number)
    }

    /// The purchase that completes it.
    pub fn final_purchase(&self) -> Option<Purchase> {
        self.purchase.filter(|bought| bought.step_count == 0)
    }

    /// Its purchase, if the plant makes later steps. Since format 19.
    pub(super) fn mid_route_purchase(&self) -> Option<Purchase> {
        self.purchase.filter(|bought| bought.step_count > 0)
    }

    /// The order as the last export had it; None if no export has listed it.
    pub(super) fn last_export(&self) -> Option<&Arc<OwnOrder>> {
        (self.imported_at != 0).then(|| self.exported.as_ref().unwrap_or(&self.order))
    }

    /// The bookings that it waits for or is made by.
    pub(super) fn bookings(&self) -> impl Iterator<Item = BookingId> {
        self.order
            .links
            .iter()
            .filter_map(|link| link.booking)
            .chain(self.purchase.map(|bought| bought.booking))
    }
}
