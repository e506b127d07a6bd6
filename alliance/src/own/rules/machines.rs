//! Plants' and machines' settings for own work, and their working time.

use crate::base::id::{ID_LENGTH_MAX, MachineId, PlantId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::window::{Window, Windows, ceil_tick, floor_tick};
use crate::capacity::lending::MACHINES_MAX;
use crate::capacity::offer::Shift;
use crate::capacity::registry::Machine;
use crate::capacity::shift::check_standing_shifts;
use crate::own::book::{Book, Resource, Site};
use crate::own::edit::{Edit, ExtraTime, MachineSettings, StandIn};
use crate::own::plan::{HORIZON_S, Plan};
use crate::schedule::line::Station;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Most periods of a machine's own overtime.
const EXTRA_PERIODS_MAX: i64 = 400;
const GROUPS_MAX: i64 = 64;
/// Most names that are remembered of a machine: its first, and its latest ones.
const NAMES_MAX: usize = 8;
/// How much past working time is kept for late reports.
pub(in crate::own) const PAST_S: i64 = 7 * 86_400;

/// The shifts of a plant that has stated none.
pub(in crate::own) fn default_shifts() -> [Shift; 1] {
    [Shift { weekdays: (1..=5).collect(), start_minute: 8 * 60, end_minute: 18 * 60 }]
}

impl State {
    /// Applies an edit's plants and machines.
    pub(super) fn put_own_settings(&mut self, book: &mut Book, edit: &Edit) -> Result<(), Refusal> {
        let change = &edit.change;
        for id in change.named_plants().collect::<BTreeSet<_>>() {
            let plant = self.plants().get(id).filter(|plant| plant.member == book.member);
            plant.ok_or_else(|| Refusal::unknown("plant_id", id))?;
            if book.site(id).is_none() {
                book.sites.push(Site {
                    plant: id.clone(),
                    reports_progress: false,
                    zone: Default::default(),
                    revision: 0,
                });
            }
        }
        for site in &mut book.sites {
            let Some(plant) = self.plants().get(&site.plant).filter(|it| it.member == book.member) else {
                continue;
            };
            site.zone =
                edit.zones.iter().find(|zone| zone.name == plant.time_zone).cloned().unwrap_or_default();
            site.zone.check(&plant.time_zone)?;
            if let Some(settings) = change.plants.iter().rfind(|settings| settings.plant == site.plant) {
                site.reports_progress = settings.reports_progress;
            }
        }
        self.list_own_machines(book);
        self.note_machine_names(book);
        within("change.machines (count)", change.machines.len() as i64, 0, MACHINES_MAX)?;
        change
            .machines
            .iter()
            .try_for_each(|settings| self.put_own_machine(book, settings, change.is_import))?;
        self.note_machine_names(book);
        change.stand_ins.iter().enumerate().try_for_each(|(i, it)| self.put_stand_in(book, i, it))?;
        change.overtime.iter().enumerate().try_for_each(|(i, extra)| self.put_extra_time(book, i, extra))
    }

    /// Exports go on using the name that a machine had when they were first imported.
    fn note_machine_names(&self, book: &mut Book) {
        for machine in book.machines.iter_mut().filter(|_| self.follows_own_pieces()) {
            let Some(station) = self.stations().get(&machine.id) else { continue };
            let name = &station.machine.name;
            if machine.names.last() == Some(name) {
                continue;
            }

            machine.names.retain(|known| known != name);
            machine.names.push(name.clone());
            if machine.names.len() > NAMES_MAX {
                machine.names.remove(1);
            }
        }
    }

    fn put_stand_in(&self, book: &mut Book, i: usize, asked: &StandIn) -> Result<(), Refusal> {
        let names = self.own_fleet(book).names(self.catalogue());
        let machine =
            names.machine(&format!("change.stand_ins[{i}].machine"), &asked.plant, &asked.machine)?;
        let stand_in =
            names.machine(&format!("change.stand_ins[{i}].stand_in"), &asked.plant, &asked.stand_in)?;

        let id = book.machines[machine as usize].id.to_string();
        let replaces = &mut book.machines[stand_in as usize].replaces;
        if asked.remove || machine == stand_in {
            replaces.remove(&id);
        } else {
            replaces.insert(id);
        }
        within("change.stand_ins (count)", replaces.len() as i64, 0, GROUPS_MAX)
    }

    fn put_extra_time(&self, book: &mut Book, i: usize, extra: &ExtraTime) -> Result<(), Refusal> {
        let field = format!("change.overtime[{i}]");
        let m = self.own_fleet(book).names(self.catalogue()).machine(
            &format!("{field}.machine"),
            &extra.plant,
            &extra.machine,
        )?;

        let Window { start, end } = extra.window;
        let length_max_s = if extra.remove { 2 * HORIZON_S } else { 86_400 };
        if !(self.now + 1..=self.now + HORIZON_S).contains(&end)
            || !(end - length_max_s..end).contains(&start)
        {
            let accepted = msg!(
                "accepted-own-overtime",
                "a period of up to 24 hours that ends in the next {days} days",
                days = HORIZON_S / 86_400
            );
            return Err(Refusal::of_field(
                Reason::InvalidField,
                &format!("{field}.window.end_s"),
                end,
                accepted,
            ));
        }

        let window = Window::new(floor_tick(start), ceil_tick(end));
        let time = &mut book.machines[m as usize].extra_time;
        let all = Windows::union(time.ending_after(self.now).iter().copied().chain([window]));
        *time = all.without(extra.remove.then_some(window));
        within("change.overtime (count)", time.len() as i64, 0, EXTRA_PERIODS_MAX)
    }

    /// Adds the machines of the book's plants that it lacks.
    pub(super) fn list_own_machines(&self, book: &mut Book) {
        let known: BTreeSet<MachineId> = book.machines.iter().map(|machine| machine.id.clone()).collect();
        for station in self.stations().values() {
            if book.site(&station.machine.plant).is_some() && !known.contains(station.id()) {
                book.machines.push(Resource::new(station.id().clone()));
            }
        }
    }

    fn put_own_machine(
        &mut self,
        book: &mut Book,
        settings: &MachineSettings,
        adds: bool,
    ) -> Result<(), Refusal> {
        let MachineSettings { id, plant, name, groups, shifts } = settings;
        text("machine.name", name, id.is_none().into(), 100)?;
        groups.iter().try_for_each(|group| text("machine.groups", group, 1, 100))?;
        check_standing_shifts("machine.shifts", shifts)?;
        let is_it = |machine: &&Arc<Machine>| match id {
            _ if machine.plant != *plant => false,
            Some(id) => machine.id == *id,
            None => machine.name == *name || machine.id.as_str() == name,
        };
        let known = self.stations().values().map(|station| &station.machine).find(is_it).cloned();
        let machine = match (known, id) {
            (None, Some(id)) => return Err(Refusal::unknown("machine.id", id)),
            (None, None) => self.add_named_machine(book, plant, name)?,
            (Some(old), Some(_)) if old.has_only_a_name() && !name.is_empty() && old.name != *name => {
                let renamed = Machine::named(old.id.clone(), plant.clone(), name, self.revision);
                self.edit_station(&old.id, |station| station.machine = Arc::new(renamed));
                old.id.clone()
            }
            (Some(old), _) => old.id.clone(),
        };
        let Some(resource) = book.machines.iter_mut().find(|resource| resource.id == machine) else {
            return Ok(());
        };
        resource.groups.retain(|_| adds);
        resource.groups.extend(groups.iter().cloned());
        if !adds || !shifts.is_empty() {
            resource.shifts.clone_from(shifts);
        }
        within("machine.groups (count)", resource.groups.len() as i64, 0, GROUPS_MAX)
    }

    fn add_named_machine(
        &mut self,
        book: &mut Book,
        plant: &PlantId,
        name: &str,
    ) -> Result<MachineId, Refusal> {
        self.check_machines(plant)?;
        let prefix = &plant.as_str()[..plant.as_str().len().min(ID_LENGTH_MAX - 8)];
        let mut ids =
            (book.machines.len() + 1..).map(|number| MachineId::trusted(&format!("{prefix}-m{number:03}")));
        let id =
            ids.find(|id| self.stations().get(id).is_none()).expect("there are more numbers than machines");
        self.add_station(Arc::new(Machine::named(id.clone(), plant.clone(), name, self.revision)));
        book.machines.push(Resource::new(id.clone()));
        Ok(id)
    }

    /// Calculates the machines' working time from now to the horizon, and keeps the recent past.
    pub(super) fn roll_working_time(&self, book: &Book, plan: &mut Plan) {
        let (now, kept_from) = (floor_tick(self.now), plan.rolled_at - PAST_S);
        plan.working.resize(book.machines.len(), Default::default());
        let machines = book.machines.iter().zip(self.own_fleet(book).stations);
        for (working, (resource, station)) in plan.working.iter_mut().zip(machines) {
            let ahead =
                station.and_then(|station| self.working_time(book, resource, station)).unwrap_or_default();
            let allowed = station.map(|station| self.still_allowed(station, &working.overtime));
            working.overtime = allowed.unwrap_or_default().without(ahead.iter().copied());
            let ahead = ahead.iter().chain(working.overtime.iter()).copied();
            working.windows = Windows::union(working.windows.between(kept_from, now).chain(ahead));
        }
        self.roll_tool_time(book, plan);
        plan.rolled_at = now;
    }

    fn working_time(&self, book: &Book, resource: &Resource, station: &Station) -> Option<Windows> {
        let (plant, now) = (&station.machine.plant, floor_tick(self.now));
        let (calendar, period, default) =
            (self.calendar(plant), Window::new(now, now + HORIZON_S), default_shifts());
        let shifts =
            [&resource.shifts[..], &calendar.shifts, &default].into_iter().find(|it| !it.is_empty())?;
        let shifts = calendar.windows(shifts, period, &book.site(plant)?.zone).ok()?;
        let regular = self.regular_time(station);
        let lent = regular.between(period.start, period.end).filter(|_| resource.shifts.is_empty());
        let closed = station.blocks.iter().map(|block| block.window).chain(self.own_outage(station));
        let extra = resource.extra_time.between(period.start, period.end);
        Some(Windows::union(shifts.iter().copied().chain(lent).chain(extra)).without(closed))
    }
}
