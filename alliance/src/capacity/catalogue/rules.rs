//! The catalogue in the state machine: editing it, and keeping machines' material ids current.

use super::{Catalogue, Item, LINEAGE_MAX, closest};
use crate::base::features::Feature;
use crate::base::refusal::{Obstacle, Reason, Refusal, within};
use crate::capacity::registry::{Machine, MachineClass};
use crate::command::Reply;
use crate::orders::eligibility;
use crate::orders::order::Order;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::collections::BTreeSet;
use std::sync::Arc;

impl State {
    /// The catalogue.
    pub fn catalogue(&self) -> &Catalogue {
        self.catalogue.as_deref().unwrap_or_else(|| Catalogue::standard_in(self.format))
    }

    /// [`Catalogue::material_ids`]; none before format 16, where materials match by their exact text.
    pub fn material_ids(&self, material: &str) -> Vec<String> {
        if self.has(Feature::Catalogue) { self.catalogue().material_ids(material) } else { Vec::new() }
    }

    /// [`eligibility::obstacles`] among all machines, with suggestions for names that may be misspelt.
    pub fn obstacles(&self, order: &Order, index: usize) -> Vec<Obstacle> {
        let machines = || self.stations().values().map(|station| &*station.machine);
        let operation = &order.route[index];
        let listed = |names: fn(&Machine) -> &BTreeSet<String>| -> BTreeSet<&String> {
            machines().filter(|machine| machine.class == operation.class).flat_map(names).collect()
        };
        let similar = |asked: &String, known: BTreeSet<&String>| match known.contains(asked) {
            true => Vec::new(),
            false => closest(asked, known.into_iter().map(|name| [name])),
        };
        let mut obstacles = eligibility::obstacles(order, index, machines());
        for obstacle in obstacles.iter_mut().filter(|obstacle| obstacle.excluded == obstacle.of_class) {
            obstacle.suggestions = match obstacle.requirement {
                "material" if self.catalogue().material(&order.material).is_none() => {
                    let of_machines = listed(|m| &m.materials).into_iter().map(|name| vec![name]);
                    let known = self.catalogue().materials.items().iter().map(Item::names);
                    closest(&order.material, of_machines.chain(known.map(Iterator::collect)))
                }
                "setup_family" => similar(&operation.setup_family, listed(|m| &m.setup_families)),
                "certificates" => {
                    let asked = operation.certificates.iter();
                    asked.flat_map(|name| similar(name, listed(|m| &m.certificates))).collect()
                }
                _ => Vec::new(),
            };
        }
        obstacles
    }

    /// Refuses material ids that the format cannot store.
    pub(crate) fn check_material_ids(&self, order: &Order) -> Result<(), Refusal> {
        if !order.material_ids.is_empty() {
            self.require(Feature::Catalogue, "order.material_ids")?;
        }
        within("order.material_ids (count)", order.material_ids.len() as i64, 0, LINEAGE_MAX as i64)
    }

    /// Checks the class of a machine that is being registered, and fills in its material ids.
    pub(crate) fn classify(&self, machine: &mut Machine) -> Result<(), Refusal> {
        if let MachineClass::Other(id) = machine.class {
            self.require(Feature::Catalogue, &format!("the machine class {id}"))?;
            machine.class = self.catalogue().class("machine.class_name", id)?;
        }
        machine.material_ids = match self.has(Feature::Catalogue) {
            true => self.catalogue().listed_ids(&machine.materials),
            false => BTreeSet::new(),
        };
        Ok(())
    }

    /// Resolves every machine's materials again. A machine keeps its revision: its owner has changed nothing.
    pub(crate) fn resolve_materials(&mut self) {
        if !self.has(Feature::Catalogue) {
            return;
        }
        let machines: Vec<Arc<Machine>> = self.stations().values().map(|s| s.machine.clone()).collect();
        for machine in machines {
            let material_ids = self.catalogue().listed_ids(&machine.materials);
            if material_ids != machine.material_ids
                && let Some(station) = self.station_mut(&machine.id)
            {
                station.machine = Arc::new(Machine { material_ids, ..Machine::clone(&machine) });
                self.changes.machines.insert(machine.id.clone());
            }
        }
    }

    pub(crate) fn put_catalogue(&mut self, catalogue: &Catalogue, expected: u64) -> Result<Reply, Refusal> {
        self.require(Feature::Catalogue, "editing the catalogue")?;
        catalogue.check()?;
        if self.catalogue().revision != expected {
            return Err(crate::capacity::lending::mismatch("catalogue", self.catalogue().revision, expected));
        }
        self.check_machines_stay_known(catalogue)?;
        let catalogue = Arc::new(Catalogue { revision: self.revision, ..catalogue.clone() });
        self.catalogue = Some(catalogue.clone());
        self.resolve_materials();
        self.resolve_price_lists();
        self.check_work_stays_eligible()?;
        Ok(Reply::Catalogue(catalogue))
    }

    /// Refuses a catalogue that drops a class or a material name which a machine uses.
    fn check_machines_stay_known(&self, next: &Catalogue) -> Result<(), Refusal> {
        for machine in self.stations().values().map(|station| &station.machine) {
            if !next.has_class(machine.class) && !machine.has_only_a_name() {
                let (id, class) = (&machine.id, machine.class.name());
                return Err(in_use(msg!(
                    "catalogue-class-in-use",
                    "machine {id} has the class {class}; change the machine first",
                    id,
                    class
                )));
            }
            let is_dropped =
                |name: &&String| next.material(name).is_none() && self.catalogue().material(name).is_some();
            if let Some(name) = machine.materials.iter().find(is_dropped) {
                let id = &machine.id;
                return Err(in_use(msg!(
                    "catalogue-material-in-use",
                    "machine {id} lists the material {name}; change the machine first",
                    id,
                    name
                )));
            }
        }
        Ok(())
    }

    /// Refuses the edit if a machine no longer takes the material of an open booking that is placed on it. That includes
    /// finished operations, which may have to be repeated.
    fn check_work_stays_eligible(&self) -> Result<(), Refusal> {
        for booking in self.open_bookings() {
            for id in booking.steps.iter().filter_map(|step| Some(&step.place.as_ref()?.machine)) {
                let takes = |station: Option<&Arc<crate::schedule::line::Station>>| {
                    station.is_some_and(|station| station.machine.takes_material(&booking.order))
                };
                if !takes(self.stations().get(id)) && takes(self.stations().was(id)) {
                    return Err(in_use(msg!(
                        "catalogue-material-booked",
                        "machine {id} would no longer take {material} for {booking}; edit it after that booking is completed",
                        id,
                        material = booking.order.material,
                        booking = booking.id
                    )));
                }
            }
        }
        Ok(())
    }
}

fn in_use(why: Message) -> Refusal {
    Refusal::new(
        Reason::WouldDisturb,
        msg!("catalogue-entry-in-use", "the catalogue entry is in use: {why}", why),
    )
}
