//! Offline plants.
//!
//! What the machines of such a plant do meanwhile nobody knows, and so it is shown. An agent that comes back with the
//! outbox that it had tells what happened, late and in order, and it counts where it belongs. One that begins a new outbox
//! tells nothing of the time before it: then that stays unknown for good.
//!
//! The leader notes both, silence and its end.

use crate::base::id::{MachineId, PlantId};
use crate::base::refusal::Refusal;
use crate::base::table::Table;
use crate::command::Reply;
use crate::orders::booking::{Booking, Status, Step};
use crate::schedule::line::{MachineState, Station};
use crate::state::State;
use std::collections::BTreeSet;

impl State {
    /// Plants whose agents are not heard, and since when, seconds since the Unix epoch.
    pub fn silences(&self) -> &Table<PlantId, i64> {
        &self.shopfloor.silences
    }

    /// Since when the plant is not heard where a step stands, if it is not, seconds since the Unix epoch.
    pub fn silent_since(&self, step: &Step) -> Option<i64> {
        let station = self.stations().get(&step.place.as_ref()?.machine)?;
        self.silences().get(&station.machine.plant).copied()
    }

    /// Whether planned work was given to a plant after that was last heard, so that nobody there knows of it.
    pub(crate) fn is_unheard_of(&self, booking: &Booking, step: &Step) -> bool {
        booking.status == Status::Confirmed
            && step.is_planned()
            && self.silent_since(step).is_some_and(|since| !step.was_listed(since))
    }

    /// Whether a step is on the list of a plant that is not heard, and may be made there whatever is decided meanwhile.
    pub fn is_listed_in_silence(&self, booking: &Booking, step: &Step) -> bool {
        booking.status != Status::Held
            && self.silent_since(step).is_some()
            && !self.is_unheard_of(booking, step)
    }

    /// The same state, with these plants not heard since now where they were.
    pub fn without_word_of(&self, plants: &BTreeSet<PlantId>) -> State {
        let mut state = self.clone();
        for plant in plants.iter().filter(|plant| self.silences().get(*plant).is_none()) {
            state.shopfloor.silences.put(plant.clone(), self.now);
        }
        state.keep();
        state
    }

    /// What a machine does as far as anybody knows, and since when, seconds since the Unix epoch.
    pub fn known_state(&self, station: &Station) -> (MachineState, i64) {
        match self.silences().get(&station.machine.plant) {
            Some(since) if station.state != MachineState::Unknown => {
                (MachineState::Unknown, (*since).max(station.state_since))
            }
            _ => (station.state, station.state_since),
        }
    }

    /// A plant's agent is not heard since then, or is heard again.
    pub(crate) fn note_silence(&mut self, plant: PlantId, since: Option<i64>) -> Result<Reply, Refusal> {
        self.agents().get(&plant).ok_or_else(|| Refusal::unknown("plant_id", &plant))?;
        match since {
            // Who leads since then may not know when it began.
            Some(_) if self.silences().get(&plant).is_some() => {}
            Some(since) => self.shopfloor.silences.put(plant, since.clamp(0, self.now)),
            None => drop(self.shopfloor.silences.take(&plant)),
        }
        Ok(Reply::Done)
    }

    /// Nobody will tell what a plant's machines did since it fell silent.
    pub(crate) fn leave_untold(&mut self, plant: &PlantId) {
        let Some(since) = self.silences().get(plant).copied() else { return };
        let of_plant = self.stations().values().filter(|station| station.machine.plant == *plant);
        let told = of_plant.filter(|station| station.state != MachineState::Unknown);
        // What was told of later than the plant was last known to have its list is known.
        let known_until = |station: &Station| since.max(station.state_since);
        let machines: Vec<(MachineId, i64)> =
            told.map(|station| (station.id().clone(), known_until(station))).collect();
        for (machine, since) in machines {
            self.set_machine_state(&machine, since, MachineState::Unknown);
        }
    }

    /// A restored alliance has heard of nobody since the moment that it was taken back to.
    pub(crate) fn fall_silent(&mut self) {
        let heard = self
            .agents()
            .iter()
            .map(|(plant, _)| plant)
            .filter(|plant| self.silences().get(*plant).is_none());
        for plant in heard.cloned().collect::<Vec<_>>() {
            self.shopfloor.silences.put(plant, self.now);
        }
    }
}
