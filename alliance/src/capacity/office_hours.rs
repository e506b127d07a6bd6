//! Working time: the policy's office hours, with the holidays and make-up workdays of a plant, a buyer or the alliance.

use crate::base::id::{PlantId, PrincipalId};
use crate::base::window::Window;
use crate::capacity::calendar::CalendarDay;
use crate::capacity::holidays::find;
use crate::capacity::operating_rules::Rules;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use std::sync::LazyLock;

/// Whether a date is worked; None unless it is one of `days`.
fn is_workday(days: &[CalendarDay], day: i64) -> Option<bool> {
    find(days, day).map(|special| special.works_as != 0)
}

impl State {
    /// The time that lies `seconds` of working time after `from`: a plant's, or with None the alliance's.
    pub(crate) fn working_after(&self, plant: Option<&PlantId>, from: i64, seconds: u32) -> i64 {
        let days = self.special_days(plant);
        self.walk_hours(|day| is_workday(days, day), from, seconds, 1)
    }

    /// The time that lies `seconds` of a buyer's working time after `from`. While the alliance has no days at all, a holiday of
    /// every plant is one of the buyer too, unless its own calendar has that date.
    pub(crate) fn buyer_working_after(&self, buyer: &PrincipalId, from: i64, seconds: u32) -> i64 {
        let days = self.stored_holidays(Some(buyer)).map_or(&[][..], |holidays| &holidays.days);
        let follows_plants = self.special_days(None).is_empty() && !self.plants().is_empty();
        let is_common_holiday = |day| {
            let is_closed = |plant| is_workday(self.special_days(Some(plant)), day) == Some(false);
            follows_plants && self.plants().values().all(|plant| is_closed(&plant.id))
        };
        let works = |day| is_workday(days, day).or_else(|| is_common_holiday(day).then_some(false));
        self.walk_hours(works, from, seconds, 1)
    }

    /// The time that lies `seconds` of working time before `from`.
    pub(crate) fn working_before(&self, plant: Option<&PlantId>, from: i64, seconds: u32) -> i64 {
        let days = self.special_days(plant);
        self.walk_hours(|day| is_workday(days, day), from, seconds, -1)
    }

    /// The plant's closing time, `days` after the working day on which it can first act on what it
    /// gets at `from`. Counting whole days keeps a quoted date valid until the next closing time.
    pub fn closing_time_after(&self, plant: &PlantId, from: i64, days: u32) -> i64 {
        let offset_s = i64::from(self.policy.commercial.offset_s());
        let first_second = self.working_after(Some(plant), from, 1) - 1;
        let last_day = (first_second + offset_s).div_euclid(DAY_S) + i64::from(days);

        last_day * DAY_S - offset_s + i64::from(self.fulfilment_rules().workday_end_s)
    }

    /// When a question that is asked now times out.
    pub(crate) fn answer_by(&self, plant: Option<&PlantId>) -> i64 {
        self.working_after(plant, self.now, self.fulfilment_rules().answer_s)
    }

    /// A plant's holidays and make-up workdays, or with None the alliance's.
    fn special_days(&self, plant: Option<&PlantId>) -> &[CalendarDay] {
        match plant {
            Some(plant) => self.capacity.calendars.get(plant).map_or(&[], |calendar| &calendar.days),
            None => self.stored_holidays(None).map_or(&[], |holidays| &holidays.days),
        }
    }

    /// `special` says whether a day is worked, or None if it is an ordinary one. The walk ends, because every week has a working
    /// hour and a calendar has finitely many holidays.
    fn walk_hours(
        &self,
        special: impl Fn(i64) -> Option<bool>,
        from: i64,
        seconds: u32,
        direction: i64,
    ) -> i64 {
        let (rules, offset_s) = (self.fulfilment_rules(), i64::from(self.policy.commercial.offset_s()));
        let (mut day, mut left, mut at) = ((from + offset_s).div_euclid(DAY_S), i64::from(seconds), from);
        while left > 0 {
            // Day 0 was a Thursday.
            if special(day).unwrap_or((day + 3).rem_euclid(7) < rules.workdays.into()) {
                let midnight = day * DAY_S - offset_s;
                let hours = Window::new(
                    midnight + i64::from(rules.workday_start_s),
                    midnight + i64::from(rules.workday_end_s),
                );
                let begin = from.clamp(hours.start, hours.end);
                at = (begin + direction * left).clamp(hours.start, hours.end);
                left -= (at - begin).abs();
            }
            day += direction;
        }
        at
    }

    /// The policy's rules for jobs, transfers and quality.
    pub fn fulfilment_rules(&self) -> &Rules {
        static EARLIER: LazyLock<Rules> = LazyLock::new(Rules::of_format_17);
        self.policy.fulfilment.as_deref().unwrap_or_else(|| &EARLIER)
    }
}
