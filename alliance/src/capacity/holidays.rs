//! The holidays and make-up workdays of the alliance and of buyers. Plants and buyers inherit the alliance's. Since format 18.

mod rules;

use crate::base::declare::tables;
use crate::base::id::PrincipalId;
use crate::capacity::calendar::CalendarDay;
use crate::capacity::zone::ZoneOffsets;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The days that differ from the working week.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Holidays {
    /// The buyer; None for the alliance.
    pub buyer: Option<PrincipalId>,
    /// The days by date, inherited ones included.
    pub days: Vec<CalendarDay>,
    /// Revision of the last change. In a command: the revision that it replaces.
    pub revision: u64,
}

/// Replaces the alliance's or a buyer's holidays.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PutHolidays {
    /// The new days.
    pub holidays: Holidays,
    /// For the alliance: the time zones of all plants.
    pub zones: Vec<ZoneOffsets>,
    /// Go ahead even if work is displaced.
    pub accept_disturbance: bool,
}

tables! {
    /// The holidays as a plain list, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct HolidayImage;
    pub(crate) struct Tables {
        /// The alliance's, and those of each buyer that has changed any.
        holidays: Table<Option<PrincipalId>, Arc<Holidays>> = key(|row| row.buyer.clone()),
    }
}

/// The entry for a date in a sorted list.
pub(super) fn find(days: &[CalendarDay], day: i64) -> Option<&CalendarDay> {
    days.binary_search_by_key(&day, |special| special.day).ok().map(|at| &days[at])
}

/// A company's days after the alliance's have changed from `old` to `new`. A date follows the alliance if the company agreed
/// with it on that date. A name that the company has given stays.
fn merge(own: &[CalendarDay], old: &[CalendarDay], new: &[CalendarDay]) -> Vec<CalendarDay> {
    let mut merged: BTreeMap<i64, CalendarDay> = own.iter().map(|it| (it.day, it.clone())).collect();
    for day in old.iter().chain(new).map(|it| it.day) {
        let [own, old, new] = [own, old, new].map(|days| find(days, day));
        if own.map(|it| it.works_as) != old.map(|it| it.works_as) {
            continue;
        }
        let renamed = own.filter(|_| own != old);
        match new {
            Some(new) => {
                merged.insert(day, CalendarDay { name: renamed.unwrap_or(new).name.clone(), ..*new })
            }
            None => merged.remove(&day),
        };
    }
    merged.into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_follows_the_alliance_unless_the_company_differs_on_it() {
        let day = |works_as, name: &str| vec![CalendarDay { day: 7, works_as, name: name.into() }];
        for (own, old, new, merged) in [
            (vec![], vec![], day(0, "a"), day(0, "a")),
            (day(0, "a"), day(0, "a"), vec![], vec![]),
            (day(0, "a"), day(0, "a"), day(5, "b"), day(5, "b")),
            (day(0, "own"), day(0, "a"), day(5, "b"), day(5, "own")),
            (vec![], day(0, "a"), day(0, "b"), vec![]),
            (day(1, "own"), vec![], day(0, "a"), day(1, "own")),
            (day(1, "own"), day(0, "a"), vec![], day(1, "own")),
        ] {
            assert_eq!(merge(&own, &old, &new), merged, "{own:?} with {old:?} to {new:?}");
        }
    }
}
