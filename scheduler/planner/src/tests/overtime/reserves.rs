//! What adaptive reserves learn, and how overtime shortens them.

use super::*;
use millpool_alliance::Place;
use millpool_alliance::command::Happening;

fn around_the_clock() -> Alliance {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    with_service_level(&mut alliance);
    alliance.tick(EIGHT);
    alliance
}

/// The reserve of two hours of work on the ninth day.
fn reserve_s(alliance: &Alliance, machine: &str) -> i64 {
    let place = Place { machine: machine_id(machine), start: time(8, 8), end: time(8, 10), changeover_s: 0 };
    alliance.state.forecast_order(&milling(120, time(9, 0)), &[place]).reserve_s()
}

/// Books ten minutes of work, which start after a wait and take this long.
fn work(alliance: &mut Alliance, objective: Objective, wait_s: i64, minutes: i64) {
    let start = alliance.now;
    let id = alliance.try_book_on(milling(10, time(9, 0)), terms(objective), &[("m1", start)], 0).unwrap();
    at(alliance, start + wait_s, "m1", started(&id, 0));
    let mut finish = finished(&id, 0);
    if let Happening::Finished { measured_s, .. } = &mut finish {
        *measured_s = minutes * MINUTE;
    }
    at(alliance, start + wait_s + minutes * MINUTE, "m1", finish);
}

#[test]
fn a_heavy_tail_lengthens_reserves_beyond_the_spread() {
    let mut alliance = around_the_clock();
    (0..100).for_each(|n| work(&mut alliance, Objective::Cheapest, 0, if n % 12 == 11 { 30 } else { 10 }));
    assert!(alliance.state.learned_risks().unwrap().tail_permille > 2400);

    // The same mean, and a slightly larger spread, without a tail.
    let mut even = around_the_clock();
    (0..100).for_each(|n| work(&mut even, Objective::Cheapest, 0, if n % 2 == 0 { 8 } else { 15 }));
    assert!(reserve_s(&alliance, "m2") > reserve_s(&even, "m2") + HOUR);
}

#[test]
fn breakdowns_lengthen_reserves_and_count_most_on_their_machine() {
    let mut alliance = around_the_clock();
    let before_s = reserve_s(&alliance, "m1");
    for day in 1..=4 {
        at(&mut alliance, time(day, 8), "m1", down(time(day, 14)));
        at(&mut alliance, time(day, 14), "m1", Happening::Up);
    }
    let risks = alliance.state.learned_risks().unwrap();
    assert_eq!((risks.breakdown_interval_s, risks.breakdown_s), (2 * 7 * DAY / 4, 6 * HOUR));
    assert!(before_s < reserve_s(&alliance, "m2") && reserve_s(&alliance, "m2") < reserve_s(&alliance, "m1"));
}

#[test]
fn misses_that_the_model_cannot_explain_raise_the_correction_and_kept_promises_lower_it() {
    let mut alliance = around_the_clock();
    let correction = |alliance: &Alliance| alliance.state.learned_risks().unwrap().correction_permille;
    let before_s = reserve_s(&alliance, "m2");
    (0..20).for_each(|_| work(&mut alliance, Objective::Fastest, 5 * HOUR, 10));
    let raised = correction(&alliance);
    assert!(raised > 2000 && reserve_s(&alliance, "m2") > before_s, "{raised}");
    (0..20).for_each(|_| work(&mut alliance, Objective::Fastest, 0, 10));
    assert!(correction(&alliance) < raised);
}

#[test]
fn overtime_that_could_rescue_a_job_shortens_its_reserve() {
    let reserve_s = |limit_fen| {
        let mut alliance = shop();
        with_service_level(&mut alliance);
        limit_overtime(&mut alliance, limit_fen);
        let order = order(vec![operation(Lathe, "a", 180), operation(Mill, "a", 240)]);
        let places = [("l1", 8, 11), ("m1", 12, 16)].map(|(id, start, end)| Place {
            machine: machine_id(id),
            start: time(0, start),
            end: time(0, end),
            changeover_s: 0,
        });
        alliance.state.forecast_order(&order, &places).reserve_s()
    };
    assert!(reserve_s(50_000) < reserve_s(0), "{} {}", reserve_s(50_000), reserve_s(0));
    assert_eq!(reserve_s(100), reserve_s(0), "a repair could not afford it");
}
