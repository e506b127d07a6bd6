//! A machine's lent time: the week's shifts less the member's own work.

use super::{Blueprint, DAY_S, Hours, ZONE_OFFSET_S, happens, pick};
use millpool_proto::v1::{Offer, Shift, Window};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

/// A machine's week: its daily shifts in minutes after midnight, and whether it works on Sundays.
#[derive(Clone, Copy)]
pub(super) struct Week {
    shifts: &'static [(u32, u32)],
    sundays: bool,
}

/// Day shifts with a lunch break, two shifts, and round the clock, with their weights.
const WEEKS: [(u32, Week); 4] = [(30, WITH_LUNCH), (35, TWO_SHIFTS), (10, EVERY_DAY), (25, ROUND_THE_CLOCK)];
pub(super) const WITH_LUNCH: Week = Week { shifts: &[(480, 720), (780, 1260)], sundays: false };
pub(super) const TWO_SHIFTS: Week = Week { shifts: &[(480, 1320)], sundays: false };
const EVERY_DAY: Week = Week { shifts: &[(420, 1260)], sundays: true };
pub(super) const ROUND_THE_CLOCK: Week = Week { shifts: &[(0, 1440)], sundays: true };

/// The offer of a machine, and its hours.
pub(super) fn offer(random: &mut StdRng, blueprint: &Blueprint, machine_id: &str) -> (Offer, Hours) {
    let week = pick(random, &WEEKS);
    offer_of_week(random, blueprint, machine_id, week)
}

/// The same with given shifts.
pub(super) fn offer_of_week(
    random: &mut StdRng,
    blueprint: &Blueprint,
    machine_id: &str,
    week: Week,
) -> (Offer, Hours) {
    let manned = manned(blueprint, week);

    // The number of these draws depends on the start time, which must not change the next machine's shifts.
    let mut own_random = StdRng::seed_from_u64(random.random());
    let except = own_work(&mut own_random, &manned, blueprint.own_permille);

    let sum = |windows: &[Window]| windows.iter().map(|window| window.end_s - window.start_s).sum();
    let hours = Hours { shift_s: sum(&manned), own_s: sum(&except) };
    let shift = |&(start_minute, end_minute): &(u32, u32)| Shift {
        weekdays: (1..=if week.sundays { 7 } else { 6 }).collect(),
        start_minute,
        end_minute,
    };
    let offer = Offer {
        id: format!("{machine_id}-w1"),
        machine_id: machine_id.to_owned(),
        shifts: week.shifts.iter().map(shift).collect(),
        from_s: blueprint.start_s,
        until_s: blueprint.end_s(),
        except,
        ..Offer::default()
    };
    (offer, hours)
}

/// The manned windows of the time that is lent.
fn manned(blueprint: &Blueprint, week: Week) -> Vec<Window> {
    let local_day = |s: i64| (s + ZONE_OFFSET_S).div_euclid(DAY_S);
    let (first, last) = (local_day(blueprint.start_s), local_day(blueprint.end_s()));
    // 1970-01-01 was a Thursday: day 3 was a Sunday.
    let works = |day: &i64| week.sundays || (day - 3).rem_euclid(7) != 0;
    let window = |day: i64, (start_minute, end_minute): (u32, u32)| {
        let midnight_s = day * DAY_S - ZONE_OFFSET_S;
        let at = |minute: u32| midnight_s + i64::from(minute) * 60;
        Window {
            start_s: at(start_minute).max(blueprint.start_s),
            end_s: at(end_minute).min(blueprint.end_s()),
        }
    };
    let windows =
        (first..=last).filter(works).flat_map(|day| week.shifts.iter().map(move |shift| window(day, *shift)));
    windows.filter(|window| window.start_s < window.end_s).collect()
}

/// Stretches of two to six hours that the member keeps for itself.
fn own_work(random: &mut StdRng, manned: &[Window], own_permille: u32) -> Vec<Window> {
    let mut own: Vec<Window> = Vec::new();
    for window in manned {
        let mut start_s = window.start_s;
        while start_s < window.end_s {
            let length_s = 900 * random.random_range(8..=24);
            let end_s = (start_s + length_s).min(window.end_s);
            if happens(random, own_permille) {
                match own.last_mut().filter(|last| last.end_s == start_s) {
                    Some(last) => last.end_s = end_s,
                    None => own.push(Window { start_s, end_s }),
                }
            }
            start_s = end_s;
        }
    }
    own
}
