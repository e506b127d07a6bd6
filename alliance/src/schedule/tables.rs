//! The table of machines and their schedules.

use crate::base::declare::tables;
use crate::base::id::MachineId;
use crate::base::refusal::Refusal;
use crate::base::table::Table;
use crate::capacity::registry::Machine;
use crate::schedule::line::Station;
use crate::state::{Image, State};
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        stations: Table<MachineId, Arc<Station>> = key(|row| row.id().clone()),
    }
}

impl State {
    /// Machines with their lines by id.
    pub fn stations(&self) -> &Table<MachineId, Arc<Station>> {
        &self.schedule.stations
    }

    /// A copy with these schedules in place of its own, for forecasts. Its bookings keep their places.
    pub fn with_stations(&self, stations: Vec<Arc<Station>>) -> State {
        let mut state = self.clone();
        for station in stations {
            state.schedule.stations.put(station.id().clone(), station);
        }
        state
    }

    pub(crate) fn station(&self, id: &MachineId) -> Result<&Arc<Station>, Refusal> {
        self.stations().get(id).ok_or_else(|| Refusal::unknown("machine_id", id))
    }

    pub(crate) fn add_station(&mut self, machine: Arc<Machine>) {
        self.changes.machines.insert(machine.id.clone());
        self.schedule.stations.put(machine.id.clone(), Arc::new(Station::new(machine)));
    }

    /// A machine, for an edit that leaves its revision and the plan's unchanged.
    pub(crate) fn station_mut(&mut self, id: &MachineId) -> Option<&mut Station> {
        self.schedule.stations.get_mut(id).map(Arc::make_mut)
    }

    /// Edits a machine's line or windows, and marks the plan as changed.
    pub(crate) fn edit_station<R>(
        &mut self,
        id: &MachineId,
        edit: impl FnOnce(&mut Station) -> R,
    ) -> Option<R> {
        let (now, revision) = (self.now, self.revision);
        let station = self.station_mut(id)?;
        // Pruning comes first, so that an index which the edit returns stays valid.
        station.prune(now);
        let result = edit(station);
        station.revision = revision;
        self.changes.machines.insert(id.clone());
        self.changes.plan = true;
        self.plan_revision = self.revision;
        Some(result)
    }
}
