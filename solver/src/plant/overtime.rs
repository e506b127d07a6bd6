//! Extra shifts in the LP. A shift adds capacity, and it lets one machine's work proceed sooner.
//!
//! For the latter, operations get a second alternative, whose calendar has all of the group's extra
//! shifts. Work in that alternative needs the next of those shifts to be taken.

use super::capacity::Pace;
use super::column::Load;
use super::model::{Alternative, Model};
use super::supply::{Offer, Supply};
use crate::model::{Calendar, Tick};

impl Model<'_> {
    /// The model in which work can run through the offered shifts.
    pub(crate) fn with_overtime(mut self, offers: &[Offer]) -> Self {
        let groups = self.capacity.groups;
        let mut shifts = vec![Vec::new(); groups.all.len()];
        for offer in offers {
            if let Supply::Shift { machine, from, until } = offer.supply {
                shifts[groups.of_machine[machine]].push((from, until));
            }
        }
        for (group, shifts) in shifts.into_iter().enumerate().filter(|(_, shifts)| !shifts.is_empty()) {
            self.capacity.add_overtime(group, Calendar::covering(shifts.into_iter()));
        }

        for (alternatives, op) in self.alternatives.iter_mut().zip(&self.setting.ops) {
            for regular in alternatives.clone() {
                let group = self.capacity.lanes[regular.lane].group;
                if self.capacity.overtime.contains_key(&group) {
                    alternatives.push(Alternative {
                        lane: self.capacity.lane(group, op.needs, Pace::Overtime),
                        ..regular
                    });
                }
            }
        }
        self
    }

    /// The negative loads of an offered shift.
    pub(super) fn relief(&self, machine: usize, from: Tick, until: Tick) -> Vec<Load> {
        let capacity = &self.capacity;
        let grid = &capacity.grid;
        let group = capacity.groups.of_machine[machine];
        let overtime = &capacity.overtime[&group];

        // The shift serves the time since the one before it.
        let earlier = overtime.shifts.windows().iter().rfind(|shift| shift.0 < from);
        let since = earlier.map_or(0, |shift| shift.1.min(from));

        let mut loads = Vec::new();
        for (first_row, from) in [(capacity.group_row(group), from), (overtime.row, since)] {
            for bucket in grid.bucket_of(from)..=grid.bucket_of(until - 1) {
                let end = grid.borders.get(bucket + 1).map_or(until, |&border| border.min(until));
                let ticks = overtime.calendar.open_within(grid.borders[bucket].max(from), end);
                loads.push(Load { row: first_row + bucket, ticks: -ticks as f64 });
            }
        }
        loads
    }
}
