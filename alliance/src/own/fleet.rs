//! A member's machines, and which of them can do a step.

use super::book::Resource;
use super::order::{Choice, ChoiceKind, OwnOrder};
use super::plan::{Stage, Task};
use crate::base::id::PlantId;
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::catalogue::{Catalogue, closest, suggestion_hint};
use crate::capacity::registry::Machine;
use crate::schedule::line::Station;
use millpool_messages::msg;
use std::collections::BTreeMap;

pub(super) struct Fleet<'a> {
    pub(super) resources: &'a [Resource],
    /// By resource; None for a machine that no longer belongs to the member.
    pub(super) stations: Vec<Option<&'a Station>>,
    /// The plants where a step that loses its machine keeps its assumed pieces. Format 18 has none.
    pub(super) assuming: Vec<&'a PlantId>,
}

impl<'a> Fleet<'a> {
    /// The machine at an index, if it stands in this plant.
    pub(super) fn machine_in(&self, m: u32, plant: &PlantId) -> Option<&'a Machine> {
        self.stations[m as usize].map(|station| &*station.machine).filter(|machine| machine.plant == *plant)
    }

    /// The most specific entry of a step that names a machine; None if it is not eligible.
    pub(super) fn choice<'o>(&self, order: &'o OwnOrder, k: usize, m: u32) -> Option<&'o Choice> {
        let machine = self.machine_in(m, &order.plant)?;
        let names_it = |choice: &&Choice| match choice.kind {
            ChoiceKind::Group => self.resources[m as usize].groups.contains(&choice.name),
            ChoiceKind::Class => machine.class.name() == choice.name,
            _ => machine.id.as_str() == choice.name,
        };
        let is_replaced = |choice: &&Choice| {
            choice.kind == ChoiceKind::Machine && self.resources[m as usize].replaces.contains(&choice.name)
        };

        let choices = &order.steps[k].choices;
        choices
            .iter()
            .filter(names_it)
            .min_by_key(|choice| choice.kind)
            .or_else(|| choices.iter().find(is_replaced))
    }

    pub(super) fn eligible(&self, order: &OwnOrder, k: usize) -> impl Iterator<Item = u32> {
        (0..self.stations.len() as u32).filter(move |m| self.choice(order, k, *m).is_some())
    }

    /// Gives an order's waiting tasks machines that can do them, and their times there. `queues` counts each machine's tasks.
    pub(super) fn seat(&self, order: &OwnOrder, route: &mut [Task], queues: &mut [usize]) {
        let mut arriving = order.quantity;

        for (k, (step, task)) in order.steps.iter().zip(route).enumerate() {
            let choice = match task.stage {
                Stage::Waiting => self.seat_waiting(order, k, task, queues),
                Stage::Running => task.machine.and_then(|m| self.choice(order, k, m)),
                Stage::Done | Stage::Bought => None,
            };

            // Work on a machine that is not eligible takes the first choice's times.
            if let Some(choice) = choice.or(step.choices.first()).filter(|_| task.is_open()) {
                let old_s = task.run_s;
                task.pieces = arriving
                    .saturating_sub(task.pieces_before + task.scrapped_before + task.pieces_elsewhere)
                    .max(1);
                (task.setup_s, task.run_s) = step.times_s(choice, task.pieces, order.quantity);
                task.cycle_s = step.whole_cycle_s(choice, task.run_s);
                if task.stage == Stage::Running {
                    task.left_s = (task.left_s + task.run_s - old_s).max(0);
                }
            }
            arriving = arriving.saturating_sub(task.pieces_lost());
        }
    }

    /// Gives a task its pinned machine, its present one or the one with the shortest queue.
    /// Returns the step's entry for that machine.
    fn seat_waiting<'o>(
        &self,
        order: &'o OwnOrder,
        k: usize,
        task: &mut Task,
        queues: &mut [usize],
    ) -> Option<&'o Choice> {
        let on = |m: u32| Some((m, self.choice(order, k, m)?));
        let kept = task.pinned_machine.and_then(on).or_else(|| on(task.machine?));
        let seat = kept.or_else(|| on(self.eligible(order, k).min_by_key(|m| queues[*m as usize])?));

        let machine = seat.map(|(m, _)| m);
        if machine != std::mem::replace(&mut task.machine, machine) {
            task.unplace();
        }

        let (m, choice) = seat?;
        queues[m as usize] += 1;
        Some(choice)
    }

    pub(super) fn names(&self, catalogue: &'a Catalogue) -> Names<'a> {
        let mut known = BTreeMap::new();
        let machines =
            || (0..).zip(&self.stations).filter_map(|(m, station)| Some((m, &*(*station)?.machine)));
        for (m, machine) in machines() {
            let groups =
                self.resources[m as usize].groups.iter().map(|group| (ChoiceKind::Group, group.as_str()));
            let own =
                [(ChoiceKind::Machine, machine.name.as_str()), (ChoiceKind::Class, machine.class.name())];
            for (kind, name) in groups.chain(own) {
                known.entry((machine.plant.as_str(), kind, name)).or_insert(m);
            }
        }
        known.extend(machines().map(|(m, it)| ((it.plant.as_str(), ChoiceKind::Machine, it.id.as_str()), m)));

        // A former name counts only while nothing else has it.
        for (m, machine) in machines() {
            let plant = machine.plant.as_str();
            for name in self.resources[m as usize].names.iter().filter(|name| **name != machine.name) {
                let class = catalogue.class("class", name).map_or("", |class| class.name());
                let is_taken = known.contains_key(&(plant, ChoiceKind::Group, name))
                    || known.contains_key(&(plant, ChoiceKind::Class, class));
                if !is_taken {
                    known.entry((plant, ChoiceKind::Machine, name)).or_insert(m);
                }
            }
        }
        Names { known, resources: self.resources, catalogue }
    }
}

/// The names that a change may use.
pub(super) struct Names<'a> {
    /// By plant, kind and name: one such machine.
    known: BTreeMap<(&'a str, ChoiceKind, &'a str), u32>,
    resources: &'a [Resource],
    catalogue: &'a Catalogue,
}

impl Names<'_> {
    /// The index of the machine with this id or name.
    pub(super) fn machine(&self, field: &str, plant: &PlantId, name: &str) -> Result<u32, Refusal> {
        let found = self.known.get(&(plant.as_str(), ChoiceKind::Machine, name));
        found.copied().ok_or_else(|| self.unknown(field, plant, name))
    }

    /// Gives a choice of step `k` its kind, and the id of its machine or class.
    pub(super) fn resolve(&self, plant: &PlantId, k: usize, choice: &mut Choice) -> Result<(), Refusal> {
        let find = |kind| {
            let name = match kind {
                _ if choice.kind != kind && choice.kind != ChoiceKind::Unspecified => return None,
                ChoiceKind::Class => self.catalogue.class("class", &choice.name).ok()?.name(),
                _ => choice.name.as_str(),
            };
            let m = *self.known.get(&(plant.as_str(), kind, name))? as usize;
            Some((
                kind,
                if kind == ChoiceKind::Machine { self.resources[m].id.as_str() } else { name }.to_owned(),
            ))
        };
        let found = [ChoiceKind::Machine, ChoiceKind::Group, ChoiceKind::Class].into_iter().find_map(find);
        (choice.kind, choice.name) =
            found.ok_or_else(|| self.unknown(&format!("steps[{k}].choices"), plant, &choice.name))?;
        Ok(())
    }

    fn unknown(&self, field: &str, plant: &PlantId, name: &str) -> Refusal {
        let here = self.known.keys().filter(|(of, ..)| *of == plant.as_str());
        let names: Vec<String> = here.map(|(.., name)| (*name).to_owned()).collect();
        let hint = suggestion_hint(&closest(name, names.iter().map(|name| [name])));
        let accepted = msg!(
            "accepted-own-machine",
            "a machine, group or class of the plant {plant}; correct the name, or add the machine{hint}",
            plant,
            hint
        );
        Refusal::of_field(Reason::InvalidField, field, name, accepted)
    }
}
