//! Storing holidays, and passing the alliance's on to plants and buyers.

use super::{Holidays, PutHolidays, merge};
use crate::base::features::Feature;
use crate::base::id::{PlantId, PrincipalId};
use crate::base::refusal::{Reason, Refusal};
use crate::base::window::Window;
use crate::capacity::calendar::{CALENDAR_DAYS_MAX, Calendar, CalendarDay, check_days};
use crate::capacity::lending::{check_accepted, mismatch};
use crate::capacity::planning::Planned;
use crate::capacity::registry::Role;
use crate::capacity::zone::ZoneOffsets;
use crate::command::{Caller, Disturbed, Reply};
use crate::orders::disturbance::DisturbanceCause;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeMap;
use std::sync::Arc;

impl State {
    /// The holidays that apply to a buyer, or with None the alliance's.
    pub fn holidays_of(&self, buyer: Option<&PrincipalId>) -> Holidays {
        let stored = self.stored_holidays(buyer).cloned().unwrap_or_default();
        Holidays { buyer: buyer.cloned(), ..stored }
    }

    /// A buyer's own row, or else the alliance's.
    pub(crate) fn stored_holidays(&self, buyer: Option<&PrincipalId>) -> Option<&Holidays> {
        let table = &self.holidays.holidays;
        table.get(&buyer.cloned()).or_else(|| table.get(&None)).map(Arc::as_ref)
    }

    /// [`State::zone_offsets`] for all plants, with one table for each time zone.
    pub fn all_zone_offsets(&self, now: i64) -> Result<Vec<ZoneOffsets>, Refusal> {
        let mut periods = BTreeMap::<&str, Vec<Window>>::new();
        for plant in self.plants().values() {
            periods.entry(&plant.time_zone).or_default().extend(self.shift_periods(&plant.id, now));
        }
        periods.into_iter().map(|(name, periods)| ZoneOffsets::resolve(name, periods)).collect()
    }

    pub(crate) fn put_holidays(&mut self, caller: &Caller, command: &PutHolidays) -> Result<Reply, Refusal> {
        self.require(Feature::Holidays, "a holiday calendar of the alliance or a buyer")?;
        let mut new = command.holidays.clone();
        let is_own = caller.role == Role::Buyer && new.buyer.as_ref() == Some(&caller.id);
        if caller.role != Role::Operator && !is_own {
            let accepted = msg!(
                "accepted-own-holidays",
                "your own id; only an operator changes the alliance's holidays"
            );
            let id = new.buyer.as_ref().map_or("", |id| id.as_str());
            return Err(Refusal::of_field(Reason::NotAllowed, "holidays.buyer_id", id, accepted));
        }
        new.days.sort_by_key(|special| special.day);
        check_days("holidays", &new.days)?;
        let old = self.holidays_of(new.buyer.as_ref());
        if old.revision != new.revision {
            return Err(mismatch("calendar", old.revision, new.revision));
        }
        let disturbed = match new.buyer {
            Some(_) => Vec::new(),
            None => self.pass_holidays_on(&old.days, &new.days, &command.zones)?,
        };
        check_accepted(&disturbed, command.accept_disturbance)?;
        self.store_holidays(new);
        Ok(Reply::Planned(Arc::new(Planned { disturbed, ..Planned::default() })))
    }

    fn store_holidays(&mut self, holidays: Holidays) {
        let holidays = Arc::new(Holidays { revision: self.revision, ..holidays });
        self.holidays.holidays.put(holidays.buyer.clone(), holidays);
    }

    /// Merges a change of the alliance's days into every company's. Returns the work that it displaces.
    fn pass_holidays_on(
        &mut self,
        old: &[CalendarDay],
        new: &[CalendarDay],
        zones: &[ZoneOffsets],
    ) -> Result<Vec<Disturbed>, Refusal> {
        let buyers = self.holidays.holidays.values().filter(|own| own.buyer.is_some());
        for own in buyers.cloned().collect::<Vec<_>>() {
            let id = own.buyer.as_ref().map_or("", |id| id.as_str());
            let days = self.fitted_days(id, merge(&own.days, old, new))?;
            if days != own.days {
                self.store_holidays(Holidays { days, ..Holidays::clone(&own) });
            }
        }
        let (mut disturbed, unresolved) = (Vec::new(), ZoneOffsets::default());
        for plant in self.plants().values().cloned().collect::<Vec<_>>() {
            let own = self.calendar(&plant.id);
            let days = self.fitted_days(plant.id.as_str(), merge(&own.days, old, new))?;
            if days != own.days {
                let zone = zones.iter().find(|zone| zone.name == plant.time_zone).unwrap_or(&unresolved);
                zone.check(&plant.time_zone)?;
                let reason = DisturbanceCause::AllianceHolidays.message();
                let calendar = Calendar { days, ..Calendar::clone(&own) };
                disturbed.extend(self.store_calendar(calendar, zone, reason)?.disturbed);
            }
        }
        Ok(disturbed)
    }

    /// Drops as many past days from a merged list as its limit requires.
    fn fitted_days(&self, owner: &str, mut days: Vec<CalendarDay>) -> Result<Vec<CalendarDay>, Refusal> {
        let past = days.partition_point(|special| special.day < self.now.div_euclid(DAY_S) - 1);
        days.drain(..days.len().saturating_sub(CALENDAR_DAYS_MAX).min(past));
        if days.len() <= CALENDAR_DAYS_MAX {
            return Ok(days);
        }
        let message = msg!(
            "holidays-too-many",
            "the calendar of {owner} would have {count} days, and the limit is {most}; remove some of its days or of the alliance's",
            owner,
            count = days.len(),
            most = CALENDAR_DAYS_MAX
        );
        Err(Refusal::new(Reason::InvalidField, message))
    }

    /// Gives a new plant the alliance's days.
    pub(crate) fn inherit_holidays(&mut self, plant: &PlantId) {
        let days = self.holidays_of(None).days;
        if !days.is_empty() {
            let calendar = Calendar { days, revision: self.revision, ..Calendar::empty(plant.clone()) };
            self.capacity.calendars.put(plant.clone(), Arc::new(calendar));
        }
    }
}
