//! Rules for calendars, standing offers and blocked time.

use super::*;
use crate::base::features::Feature;
use crate::base::id::{MachineId, PlantId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::window::{LATEST, Window, Windows, ceil_tick, floor_tick};
use crate::capacity::calendar::{BLOCKS_MAX, Block, Calendar};
use crate::capacity::lending::{self, MACHINES_MAX};
use crate::capacity::offer::{self, Offer, STANDING_REACH_S};
use crate::capacity::zone::ZoneOffsets;
use crate::command::{Caller, Disturbed, Reply};
use crate::orders::booking::DisturbanceKind;
use crate::orders::disturbance::DisturbanceCause;
use crate::overtime::OvertimeTerms;
use crate::schedule::rescheduling::Cause;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::collections::BTreeSet;
use std::sync::Arc;

impl State {
    /// A plant's calendar; empty if none was put.
    pub fn calendar(&self, plant: &PlantId) -> Arc<Calendar> {
        self.capacity
            .calendars
            .get(plant)
            .cloned()
            .unwrap_or_else(|| Arc::new(Calendar::empty(plant.clone())))
    }

    /// The time of a plant's shifts during a period; empty if it has stated none.
    pub(crate) fn plant_shifts(&self, plant: &PlantId, period: Window) -> Windows {
        let calendar = self.calendar(plant);
        let zone = self.capacity.plant_zones.get(plant);

        zone.and_then(|zone| calendar.windows(&calendar.shifts, period, zone).ok()).unwrap_or_default()
    }

    /// Keeps a plant's offsets, so that its shifts are known to commands that bring none.
    fn note_zone(&mut self, plant: &PlantId, zone: &ZoneOffsets) {
        let zone = zone.for_all_time();
        if self.has(Feature::WorkedTime) && self.capacity.plant_zones.get(plant) != Some(&zone) {
            self.capacity.plant_zones.put(plant.clone(), zone);
        }
    }

    /// The plants whose calendars this entry has changed.
    pub(crate) fn changed_calendars(&self) -> impl Iterator<Item = &PlantId> {
        self.capacity.calendars.changed().map(|(plant, ..)| plant)
    }

    /// The offsets that a command at `now` needs to calculate a plant's offers. Reads the time zone
    /// database, so it is called before the command enters the log.
    pub fn zone_offsets(&self, plant: &PlantId, now: i64) -> Result<ZoneOffsets, Refusal> {
        ZoneOffsets::resolve(&self.plant(plant)?.time_zone, self.shift_periods(plant, now))
    }

    /// The periods in which a command at `now` may calculate a plant's shifts.
    pub(crate) fn shift_periods(&self, plant: &PlantId, now: i64) -> Vec<Window> {
        let now = now.max(self.now);
        let offers = self.shift_offers(plant);
        let periods = offers.iter().filter_map(|offer| offer.shift_period(now));
        periods.chain([Window::new(now, now + STANDING_REACH_S)]).collect()
    }

    /// Plants with a standing offer that is a day or more short of its reach at `now`. O(offers).
    pub fn plants_to_roll(&self, now: i64) -> BTreeSet<PlantId> {
        let is_due = |o: &&Arc<Offer>| o.standing && !o.withdrawn && o.until + DAY_S <= o.reach(now);
        let stations = self.offers().values().filter(is_due).filter_map(|o| self.stations().get(&o.machine));
        stations.map(|station| station.machine.plant.clone()).collect()
    }

    /// The plant's offers that have shifts still to come.
    fn shift_offers(&self, plant: &PlantId) -> Vec<Arc<Offer>> {
        let is_here = |o: &Offer| self.stations().get(&o.machine).is_some_and(|s| s.machine.plant == *plant);
        self.offers().values().filter(|o| o.has_shifts_after(self.now) && is_here(o)).cloned().collect()
    }

    pub(crate) fn plan(&mut self, caller: &Caller, command: Planning) -> Result<Reply, Refusal> {
        self.require(Feature::PlantCalendars, "a calendar, block, machine import or standing offer")?;
        let planned = match command {
            Planning::Lend { offer, zone } => return self.lend(caller, offer, &zone, None),
            Planning::PutCalendar { calendar, expected_revision, zone, accept_disturbance } => {
                self.put_calendar(caller, calendar, expected_revision, &zone)?.accepted(accept_disturbance)?
            }
            Planning::Block(blocking) => {
                self.block(caller, &blocking)?.accepted(blocking.accept_disturbance)?
            }
            Planning::Import(import) => self
                .import_rows(caller, &import, |_, refusal| Err(refusal))?
                .accepted(import.accept_disturbance)?,
            Planning::Roll { plant, zone } => self.roll(caller, &plant, &zone)?,
        };
        Ok(Reply::Planned(Arc::new(planned)))
    }

    /// The calendar of a plant that the caller owns, after checking that `zone` is the plant's.
    pub(crate) fn own_calendar(
        &self,
        caller: &Caller,
        (field, plant): (&str, &PlantId),
        zone: &ZoneOffsets,
    ) -> Result<Arc<Calendar>, Refusal> {
        self.owns_plant(caller, plant, field, plant)?;
        zone.check(&self.plant(plant)?.time_zone)?;
        Ok(self.calendar(plant))
    }

    pub(crate) fn lend(
        &mut self,
        caller: &Caller,
        mut offer: Offer,
        zone: &ZoneOffsets,
        overtime: Option<OvertimeTerms>,
    ) -> Result<Reply, Refusal> {
        offer.check()?;
        let plant = self.station(&offer.machine)?.machine.plant.clone();
        self.owns_plant(caller, &plant, "offer.machine_id", &offer.machine)?;
        let calendar = self.own_calendar(caller, ("plant_id", &plant), zone)?;
        self.note_zone(&plant, zone);
        offer.open = Windows::default();
        if offer.standing {
            offer.from = offer.from.max(floor_tick(self.now));
            offer.until = offer.reach(self.now);
        } else if !offer.shifts.is_empty() {
            within("offer.from_s", offer.from, 0, LATEST)?;
        }
        offer.recalculate(0, &calendar, zone)?;
        self.add_offer(caller, offer, overtime)
    }

    fn put_calendar(
        &mut self,
        caller: &Caller,
        mut calendar: Calendar,
        expected: u64,
        zone: &ZoneOffsets,
    ) -> Result<Planned, Refusal> {
        calendar.days.sort_by_key(|special| special.day);
        calendar.check()?;
        let old = self.own_calendar(caller, ("calendar.plant_id", &calendar.plant), zone)?;
        if old.revision != expected {
            return Err(lending::mismatch("calendar", old.revision, expected));
        }
        self.note_zone(&calendar.plant, zone);
        let reason = DisturbanceCause::CalendarChanged.message();
        self.store_calendar(calendar, zone, reason)
    }

    /// Stores a valid calendar, recalculates its plant's offers, and displaces the work that no longer fits.
    pub(crate) fn store_calendar(
        &mut self,
        mut calendar: Calendar,
        zone: &ZoneOffsets,
        reason: Message,
    ) -> Result<Planned, Refusal> {
        let before = self.clone();
        calendar.revision = self.revision;
        let mut machines = BTreeSet::new();
        for old in self.shift_offers(&calendar.plant) {
            let mut offer = Offer::clone(&old);
            offer.recalculate(floor_tick(self.now), &calendar, zone)?;
            if offer.open != old.open {
                machines.insert(offer.machine.clone());
                self.store_offer(offer);
            }
        }
        let calendar = Arc::new(calendar);
        self.capacity.calendars.put(calendar.plant.clone(), calendar.clone());
        let disturbed = self.reopen(machines, reason, &before);
        Ok(Planned { calendar: Some(calendar), disturbed, ..Planned::default() })
    }

    /// Adds time after each standing offer's present end, and changes nothing before it: rolling displaces no work.
    fn roll(&mut self, caller: &Caller, plant: &PlantId, zone: &ZoneOffsets) -> Result<Planned, Refusal> {
        let calendar = self.own_calendar(caller, ("plant_id", plant), zone)?;
        self.note_zone(plant, zone);
        let mut machines = BTreeSet::new();
        for old in self.shift_offers(plant) {
            let until = old.reach(self.now);
            if !old.standing || until <= old.until {
                continue;
            }
            let kept = Windows::union(old.open.between(floor_tick(self.line_from(&old.machine)), LATEST));
            let mut offer = Offer { until, open: kept, ..Offer::clone(&old) };
            offer.recalculate(old.until.max(floor_tick(self.now)), &calendar, zone)?;
            machines.insert(offer.machine.clone());
            self.store_offer(offer);
        }
        machines.iter().for_each(|machine| self.recompute_open(machine));
        self.recompute(machines)?;
        Ok(Planned::default())
    }

    fn block(&mut self, caller: &Caller, blocking: &Blocking) -> Result<Planned, Refusal> {
        within("machine_ids (count)", blocking.machines.len() as i64, 1, MACHINES_MAX)?;
        within("windows (count)", blocking.windows.len() as i64, 1, BLOCKS_MAX as i64)?;
        text("reason", &blocking.reason, 0, 200)?;
        let now = floor_tick(self.now);
        for window in &blocking.windows {
            offer::sane("windows", window)?;
            if window.end <= self.now {
                let accepted =
                    msg!("accepted-future-window", "a window that ends after {now}", now = self.now);
                return Err(Refusal::of_field(Reason::InvalidField, "windows.end_s", window.end, accepted));
            }
        }
        let widened = |w: &Window| Window::new(floor_tick(w.start).max(now), ceil_tick(w.end).min(LATEST));
        let windows = Windows::union(blocking.windows.iter().map(widened));
        let before = self.clone();
        let mut changed = BTreeSet::new();
        for id in &blocking.machines {
            let station = self.stations().get(id).ok_or_else(|| Refusal::unknown("machine_ids", id))?;
            self.owns_plant(caller, &station.machine.plant, "machine_ids", id)?;
            // The latest request for a time decides, so blocks never overlap.
            let since = self.line_from(id);
            let mut blocks = Vec::new();
            for old in station.blocks.iter().filter(|old| old.window.end > since) {
                let rest = Windows::union([old.window]).without(windows.iter().copied());
                blocks.extend(rest.iter().map(|&window| Block { window, reason: old.reason.clone() }));
            }
            if !blocking.unblock {
                blocks
                    .extend(windows.iter().map(|&window| Block { window, reason: blocking.reason.clone() }));
            }
            blocks.sort_by_key(|block| block.window);
            let to_come = blocks.iter().filter(|block| block.window.end > now).count();
            within(format_args!("blocks of {id} (count)"), to_come as i64, 0, BLOCKS_MAX as i64)?;
            if *station.blocks != *blocks {
                self.edit_station(id, |station| station.blocks = blocks.into());
                if self.own_work_breaks_setup() && !blocking.unblock {
                    // No planned lot is exempt from a new block, even at night. `reopen` recalculates the rest.
                    self.edit_station(id, |s| {
                        s.set_teardowns(Windows::union(s.teardowns().iter().chain(windows.iter()).copied()))
                    });
                }
                changed.insert(id.clone());
            }
        }
        // Buyers read this text, so it leaves out the plant's own reason.
        let disturbed = self.reopen(changed, DisturbanceCause::TimeBlocked.message(), &before);
        Ok(Planned { disturbed, ..Planned::default() })
    }

    pub(crate) fn store_offer(&mut self, offer: Offer) {
        self.capacity.offers.put(offer.id.clone(), Arc::new(Offer { revision: self.revision, ..offer }));
    }

    /// Recalculates the open time of `machines`, and displaces the work that no longer fits. Returns that work.
    pub(crate) fn reopen(
        &mut self,
        machines: BTreeSet<MachineId>,
        reason: Message,
        before: &State,
    ) -> Vec<Disturbed> {
        for machine in machines {
            self.recompute_open(&machine);
            let kind = DisturbanceKind::OfferWithdrawn;
            let cause = Cause { kind, machine: machine.clone(), reason: reason.clone(), before };
            let kept_waiting = self.displace_kept_waiting(&cause);
            self.resolve_conflicts([machine].into(), kept_waiting, &cause);
            self.retime_running(&cause);
            self.plan_rests_on(&cause, true);
        }
        self.lost_since(before)
    }
}

impl Planned {
    fn accepted(self, accept_disturbance: bool) -> Result<Self, Refusal> {
        lending::check_accepted(&self.disturbed, accept_disturbance).map(|()| self)
    }
}
