//! Working time: the policy's office hours, with a plant's holidays and make-up workdays.

use crate::base::id::PlantId;
use crate::base::window::Window;
use crate::capacity::operating_rules::Rules;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use std::sync::LazyLock;

impl State {
    /// The time that lies `seconds` of working time after `from`.
    pub(crate) fn working_after(&self, plant: Option<&PlantId>, from: i64, seconds: u32) -> i64 {
        self.walk_hours(plant, from, seconds, 1)
    }

    /// The time that lies `seconds` of working time before `from`.
    pub(crate) fn working_before(&self, plant: Option<&PlantId>, from: i64, seconds: u32) -> i64 {
        self.walk_hours(plant, from, seconds, -1)
    }

    /// When a question that is asked now times out.
    pub(crate) fn answer_by(&self, plant: Option<&PlantId>) -> i64 {
        self.working_after(plant, self.now, self.fulfilment_rules().answer_s)
    }

    /// It ends, because every week has a working hour and a calendar has finitely many holidays.
    fn walk_hours(&self, plant: Option<&PlantId>, from: i64, seconds: u32, direction: i64) -> i64 {
        let (rules, offset_s) = (self.fulfilment_rules(), i64::from(self.policy.commercial.offset_s()));
        let special = plant
            .and_then(|plant| self.capacity.calendars.get(plant))
            .map_or(&[][..], |calendar| &calendar.days);
        let (mut day, mut left, mut at) = ((from + offset_s).div_euclid(DAY_S), i64::from(seconds), from);
        while left > 0 {
            let works = match special.binary_search_by_key(&day, |special| special.day) {
                Ok(found) => special[found].works_as != 0,
                // Day 0 was a Thursday.
                Err(_) => (day + 3).rem_euclid(7) < rules.workdays.into(),
            };
            if works {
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

    /// The rules for travellers: the policy's, or the recommended ones after those were turned off.
    pub fn fulfilment_rules(&self) -> &Rules {
        static RECOMMENDED: LazyLock<Rules> = LazyLock::new(Rules::recommended);
        self.policy.fulfilment.as_deref().unwrap_or_else(|| &RECOMMENDED)
    }
}
