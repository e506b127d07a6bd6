//! Rules for a machine import.

use crate::base::id::{ID_LENGTH_MAX, MachineId, OfferId, PlantId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{Windows, floor_tick};
use crate::capacity::calendar::Calendar;
use crate::capacity::import::*;
use crate::capacity::offer::{NOTICE_MAX_S, OFFER_WINDOWS_MAX, Offer};
use crate::capacity::planning::Planned;
use crate::capacity::registry::Machine;
use crate::capacity::shift;
use crate::capacity::zone::ZoneOffsets;
use crate::command::Caller;
use crate::orders::disturbance::DisturbanceCause;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::Arc;

impl State {
    /// What an import at `at` would do to the rows that it accepts, and why it refuses the others. Changes nothing.
    pub fn preview_import(
        &self,
        caller: &Caller,
        at: i64,
        import: &Import,
    ) -> Result<(Planned, RowRefusals), Refusal> {
        let mut state = self.as_of(at);
        state.changes = Default::default();
        let mut refusals = vec![None; import.rows.len()];
        let planned = state.import_rows(caller, import, |row, refusal| {
            refusals[row] = Some(refusal);
            Ok(())
        })?;
        Ok((planned, refusals))
    }

    /// Imports the rows. `refused` is called with each row that is refused, and may end the import.
    pub(crate) fn import_rows(
        &mut self,
        caller: &Caller,
        import: &Import,
        mut refused: impl FnMut(usize, Refusal) -> Result<(), Refusal>,
    ) -> Result<Planned, Refusal> {
        let calendar = self.own_calendar(caller, ("plant_id", &import.plant), &import.zone)?;
        within("machines (count)", import.rows.len() as i64, 0, IMPORT_ROWS_MAX as i64)?;
        let before = self.clone();
        let (mut seen, mut relent, mut imported) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
        for (at, row) in import.rows.iter().enumerate() {
            let done = before.imported_id(&import.plant, &row.machine.id).and_then(|id| {
                if !seen.insert(id.clone()) {
                    return Err(Refusal::of_field(
                        Reason::AlreadyExists,
                        "machine.id",
                        id,
                        msg!("accepted-id-once", "each id in one row"),
                    ));
                }
                let offer = self.imported_offer(&id, row, &calendar, &import.zone)?;
                let machine = Machine { id: id.clone(), plant: import.plant.clone(), ..row.machine.clone() };
                let mut outcome = self.import_machine(caller, machine)?;
                if let Some(offer) = offer {
                    self.overtime.set_terms(&offer.id, None);
                    self.store_offer(offer);
                    relent.insert(id.clone());
                    if outcome == Imported::Unchanged {
                        outcome = Imported::Updated;
                    }
                }
                Ok((id, outcome))
            });
            match done {
                Ok(done) => imported.push(done),
                Err(refusal) => refused(at, refusal)?,
            }
        }
        let disturbed = self.reopen(relent, DisturbanceCause::ShiftsChanged.message(), &before);
        Ok(Planned { calendar: None, imported, disturbed })
    }

    /// The id that a plant's machine is stored under: its own, or PLANT-ID if another plant has that.
    fn imported_id(&self, plant: &PlantId, id: &MachineId) -> Result<MachineId, Refusal> {
        let is_free = |id: &MachineId| self.stations().get(id).is_none_or(|s| s.machine.plant == *plant);
        if is_free(id) {
            return Ok(id.clone());
        }
        let prefixed = format!("{plant}-{id}");
        MachineId::parse(&prefixed).ok().filter(is_free).ok_or_else(|| {
            let accepted = msg!("accepted-free-machine-id", "another id: a machine of another plant has this one, and {prefixed} is taken too or longer than \
                 {id_length_max} characters", prefixed, id_length_max = ID_LENGTH_MAX);
            Refusal::of_field(Reason::AlreadyExists, "machine.id", id, accepted)
        })
    }

    fn import_machine(&mut self, caller: &Caller, machine: Machine) -> Result<Imported, Refusal> {
        let Some(old) = self.stations().get(&machine.id).map(|station| station.machine.clone()) else {
            return self.put_machine(caller, machine, 0).map(|_| Imported::Created);
        };
        let mut machine = Machine { revision: old.revision, ..machine };
        machine.check()?;
        self.classify(&mut machine)?;
        if machine == *old {
            return Ok(Imported::Unchanged);
        }
        self.put_machine(caller, machine, old.revision).map(|_| Imported::Updated)
    }

    /// The standing offer to store for a row; None if the machine's offers stay as they are.
    fn imported_offer(
        &self,
        machine: &MachineId,
        row: &Row,
        calendar: &Calendar,
        zone: &ZoneOffsets,
    ) -> Result<Option<Offer>, Refusal> {
        let Some(shifts) = &row.shifts else { return Ok(None) };
        shift::check_standing_shifts("shifts", shifts)?;
        within("notice_s", row.notice_s, 0, NOTICE_MAX_S)?;
        let id = OfferId::trusted(IMPORTED_OFFER).qualified(machine);
        let old = self.offers().get(&id).filter(|old| !old.withdrawn);
        if old.is_some_and(|old| old.standing && old.shifts == *shifts && old.notice_s == row.notice_s) {
            return Ok(None);
        }
        if old.is_none() {
            self.check_offer_count(machine)?;
        }
        // Importing must not lend time again that the owner has taken out of one of the machine's offers.
        let others = self.offers().values().filter(|o: &&Arc<Offer>| {
            o.machine == *machine && !o.withdrawn && self.overtime_terms(&o.id).is_none()
        });
        let except: BTreeSet<_> = others.flat_map(|o| &o.except).filter(|w| w.end > self.now).collect();
        within(
            "exceptions of the machine's offers (count)",
            except.len() as i64,
            0,
            OFFER_WINDOWS_MAX as i64,
        )?;
        let now = floor_tick(self.now);
        let mut offer = Offer {
            id,
            machine: machine.clone(),
            shifts: shifts.clone(),
            from: now,
            until: 0,
            windows: Vec::new(),
            except: except.into_iter().copied().collect(),
            notice_s: row.notice_s,
            open: Windows::default(),
            withdrawn: false,
            revision: 0,
            standing: true,
        };
        offer.until = offer.reach(now);
        offer.recalculate(now, calendar, zone)?;
        Ok(Some(offer))
    }
}
