//! Deadlines in working time.

use millpool_alliance::calendar::{Calendar, CalendarDay};
use millpool_alliance::command::Command;
use millpool_alliance::holidays::{Holidays, PutHolidays};
use millpool_alliance::planning::Planning;
use millpool_alliance::sample::*;
use millpool_alliance::{PlantId, PrincipalId, internals};

/// Holidays, as days after the first Monday.
fn days_off(days: &[i64]) -> Vec<CalendarDay> {
    let holiday =
        |after| CalendarDay { day: MONDAY.div_euclid(DAY) + after, works_as: 0, name: String::new() };
    days.iter().map(holiday).collect()
}

fn put_holidays(alliance: &mut Alliance, buyer: Option<PrincipalId>, days: &[i64]) {
    let holidays = Holidays { days: days_off(days), ..alliance.state.holidays_of(buyer.as_ref()) };
    let zones = alliance.state.all_zone_offsets(alliance.now).expect("known zones");
    let command = PutHolidays { holidays, zones, accept_disturbance: false };
    alliance.ok(operator(), Command::PutHolidays(command.into()));
}

pub fn close_plant(alliance: &mut Alliance, id: &str, days: &[i64]) {
    let calendar = Calendar { days: days_off(days), ..Calendar::empty(PlantId::trusted(id)) };
    let zone = alliance.state.zone_offsets(&calendar.plant, alliance.now).expect("a plant");
    let command = Planning::PutCalendar { calendar, expected_revision: 0, zone, accept_disturbance: false };
    alliance.ok(operator(), Command::Planning(command.into()));
}

#[test]
fn a_deadline_counts_the_working_time_of_whoever_must_act() {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.plant(plant("ya-2", "ya"));
    // The days from Monday evening until an hour of work has passed: for `bo`, for `li` and for the alliance.
    let waits = |Alliance { state, .. }: &Alliance| {
        let from = MONDAY + 12 * HOUR;
        let [bo, li] =
            ["bo", "li"].map(|id| internals::buyer_working_after(state, &buyer(id).id, from, 3600));
        [bo, li, internals::working_after(state, from, 3600)].map(|at| (at - MONDAY) / DAY)
    };
    assert_eq!(waits(&alliance), [1, 1, 1]);
    close_plant(&mut alliance, "ya-1", &[1, 2]);
    assert_eq!(waits(&alliance), [1, 1, 1], "another plant works");
    close_plant(&mut alliance, "ya-2", &[1]);
    assert_eq!(waits(&alliance), [2, 2, 1], "every plant is closed on Tuesday");
    put_holidays(&mut alliance, None, &[30]);
    assert_eq!(waits(&alliance), [1, 1, 1], "the alliance has its own calendar");
    put_holidays(&mut alliance, Some(buyer("bo").id), &[2]);
    put_holidays(&mut alliance, None, &[1, 30]);
    assert_eq!(waits(&alliance), [3, 2, 2]);
    put_holidays(&mut alliance, Some(buyer("bo").id), &[]);
    assert_eq!(waits(&alliance), [1, 2, 2]);
    let before = internals::working_before(&alliance.state, MONDAY + 2 * DAY - HOUR, 3600);
    assert_eq!((before - MONDAY) / DAY, 0);
}
