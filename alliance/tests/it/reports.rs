//! What plants report and what it does to the plan, as sentences.

use crate::scenes::build::*;
use millpool_alliance::booking::{DisturbanceKind, Progress, Status};
use millpool_alliance::command::{Event, Happening, Left};
use millpool_alliance::line::MachineState;
use millpool_alliance::refusal::Reason;
use millpool_alliance::registry::{MachineClass::*, Plant};
use millpool_alliance::*;

#[test]
fn work_as_planned_completes_its_booking_and_disturbs_nobody() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, NINE, "m1", finished(&first, 0));
    assert_eq!(alliance.booking(&first).status, Status::Completed);
    assert_eq!(alliance.place(&second, 0), Some(("m1".into(), NINE, TEN)));
    assert_eq!((causes(&alliance, &first), causes(&alliance, &second)), (vec![], vec![]));
}

#[test]
fn a_late_start_displaces_the_follower_and_is_on_record() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT + 30 * MINUTE, "m1", started(&first, 0));
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, NINE + 30 * MINUTE);
    assert_eq!(causes(&alliance, &first), [DisturbanceKind::LatePart]);
    assert_eq!(alliance.place(&second, 0), None);
    assert!(alliance.booking(&second).at_risk());
}

#[test]
fn work_that_cuts_when_it_begins_has_had_its_setup_and_takes_no_second_one() {
    // Half past eight is when an hour with half an hour of setup should cut. Many controls show nothing of a setup.
    for (state, ends) in [(MachineState::Producing, NINE), (MachineState::Idle, NINE + 30 * MINUTE)] {
        let mut alliance = Alliance::mills(&["m1"]);
        let with_setup = Operation { setup_s: 30 * MINUTE, ..operation(Mill, "a", 30) };
        let first = alliance.book(order(vec![with_setup]), &[("m1", EIGHT)]);
        let second = alliance.book_mill("a", 60, "m1", NINE);
        at(&mut alliance, EIGHT + 30 * MINUTE, "m1", Happening::State(state));
        at(&mut alliance, EIGHT + 30 * MINUTE, "m1", started(&first, 0));
        assert_eq!(alliance.place(&first, 0), Some(("m1".into(), EIGHT + 30 * MINUTE, ends)), "{state:?}");
        assert_eq!(alliance.place(&second, 0).is_some(), ends == NINE, "{state:?}");
    }
}

#[test]
fn displaced_work_is_placed_anew_by_a_repair_even_late() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT + 30 * MINUTE, "m1", started(&first, 0));
    alliance
        .plan(PlanKind::Repair, vec![move_to(&second.to_string(), 0, "m1", NINE + 30 * MINUTE)])
        .expect("repaired");
    assert_eq!(alliance.booking(&second).lateness_s(), Some(30 * MINUTE));
    // From there it is not made later still.
    let later = alliance.plan(PlanKind::Repair, vec![move_to(&second.to_string(), 0, "m1", TEN)]);
    assert_eq!(later.expect_err("refused").reason, Reason::PromiseWorsened);
}

#[test]
fn work_begun_hours_early_takes_only_the_time_that_it_needs() {
    let (mut alliance, first, _) = two_in_a_row();
    let evening = alliance.book_mill("a", 60, "m1", EIGHT + 10 * HOUR);
    at(&mut alliance, TEN, "m1", started(&evening, 0));
    assert_eq!(alliance.place(&evening, 0), Some(("m1".into(), TEN, TEN + HOUR)));
    assert_eq!(alliance.place(&first, 0), Some(("m1".into(), EIGHT, NINE)));
}

#[test]
fn planned_work_loses_its_place_to_other_work_begun_in_its_time() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT + 30 * MINUTE, "m1", started(&second, 0));
    assert_eq!(alliance.place(&first, 0), None);
    assert_eq!(alliance.place(&second, 0).expect("in hand").1, EIGHT + 30 * MINUTE);
}

#[test]
fn work_begun_elsewhere_frees_its_planned_machine() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m2", started(&first, 0));
    assert_eq!(alliance.place(&first, 0), Some(("m2".into(), EIGHT, NINE)));
    assert_eq!(alliance.station("m1").line.len(), 1);
    assert_eq!(alliance.place(&second, 0), Some(("m1".into(), NINE, TEN)));
}

#[test]
fn an_overrun_displaces_the_follower_and_the_next_step() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, EIGHT + MINUTE, "m1", progress(&first, 0, NINE + MINUTE));
    assert_eq!(causes(&alliance, &second), [], "a minute is within the grace");
    at(&mut alliance, EIGHT + 2 * MINUTE, "m1", progress(&first, 0, NINE + 2 * MINUTE));
    assert_eq!(causes(&alliance, &second), [DisturbanceKind::Overrun]);
    assert_eq!(causes(&alliance, &first), [DisturbanceKind::Overrun]);

    let (mut alliance, id) = one_after_another();
    at(&mut alliance, EIGHT, "m1", started(&id, 0));
    at(&mut alliance, EIGHT, "m1", progress(&id, 0, TEN));
    assert_eq!(alliance.place(&id, 1), None);
    assert_eq!(causes(&alliance, &id), [DisturbanceKind::LatePart]);
}

#[test]
fn an_expected_end_beyond_all_time_is_refused_and_stops_nobody() {
    let (mut alliance, first, _) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    for end in [i64::MIN, -1, 0] {
        at(&mut alliance, EIGHT, "m1", progress(&first, 0, end));
        assert_eq!(alliance.place(&first, 0).expect("in hand").2, NINE);
    }
    assert!(alliance.happens("m1", progress(&first, 0, i64::MAX)).is_some());
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, NINE);
}

#[test]
fn a_finish_without_a_start_is_believed_and_displaces_nobody() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, NINE, "m1", finished(&first, 0));
    assert_eq!(alliance.booking(&first).status, Status::Completed);
    assert_eq!(alliance.place(&first, 0), Some(("m1".into(), EIGHT, NINE)));
    assert_eq!(alliance.place(&second, 0), Some(("m1".into(), NINE, TEN)));
}

#[test]
fn a_late_finish_is_on_record_as_the_cause() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, TEN, "m1", finished(&first, 0));
    assert_eq!(alliance.booking(&first).lateness_s(), Some(HOUR));
    assert_eq!(causes(&alliance, &first), [DisturbanceKind::Overrun]);
    assert_eq!(causes(&alliance, &second), [DisturbanceKind::Overrun]);
}

fn times(alliance: &Alliance, id: &BookingId) -> (i64, i64) {
    match alliance.booking(id).steps[0].progress {
        Progress::Finished { started_at, finished_at, .. } => (started_at, finished_at),
        ref other => panic!("finished, not {other:?}"),
    }
}

#[test]
fn an_end_dated_before_its_start_or_after_now_is_when_it_was_heard_of() {
    for dated in [0, i64::MIN, EIGHT - 1, TEN + 1, i64::MAX] {
        let (mut alliance, first, _) = two_in_a_row();
        at(&mut alliance, EIGHT, "m1", started(&first, 0));
        alliance.now = TEN;
        assert_eq!(alliance.happened("m1", dated, finished(&first, 0)), None);
        assert_eq!(times(&alliance, &first), (EIGHT, TEN), "dated {dated}");
        assert_eq!(alliance.booking(&first).lateness_s(), Some(HOUR), "what is late is told late");
    }
}

#[test]
fn an_end_without_a_start_dated_before_the_booking_is_when_it_was_heard_of() {
    let (mut alliance, first, _) = two_in_a_row();
    alliance.now = TEN;
    assert_eq!(alliance.happened("m1", MONDAY - 1, finished(&first, 0)), None);
    assert_eq!(times(&alliance, &first), (EIGHT, TEN));
}

#[test]
fn a_start_dated_before_the_booking_or_after_now_is_when_it_was_heard_of() {
    for dated in [0, i64::MIN, MONDAY - 1, i64::MAX] {
        let (mut alliance, first, _) = two_in_a_row();
        alliance.now = EIGHT + 30 * MINUTE;
        assert_eq!(alliance.happened("m1", dated, started(&first, 0)), None);
        let place = alliance.place(&first, 0);
        assert_eq!(place, Some(("m1".into(), EIGHT + 30 * MINUTE, NINE + 30 * MINUTE)), "dated {dated}");
    }
}

#[test]
fn a_machine_is_not_free_while_work_on_it_goes_on() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, TEN, "m1", progress(&first, 0, NINE));
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, TEN, "long over by the plan, and in hand");
    assert_eq!(alliance.place(&second, 0), None);
    at(&mut alliance, TEN + HOUR, "m1", progress(&first, 0, NINE));
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, TEN + HOUR);
    assert_eq!(causes(&alliance, &first), [DisturbanceKind::Overrun; 2], "each time that it is later");
}

/// Whoever catches up on the day at noon tells the beginning by itself, and its end next.
#[test]
fn work_that_was_told_of_long_ago_does_not_go_on_until_now() {
    for (age, goes_on) in [(20 * MINUTE, true), (20 * MINUTE + 1, false)] {
        let (mut alliance, first, second) = two_in_a_row();
        at(&mut alliance, EIGHT, "m1", started(&first, 0));
        alliance.now = TEN;
        assert_eq!(alliance.happened("m1", TEN - age, progress(&first, 0, NINE)), None);
        let end = alliance.place(&first, 0).expect("in hand").2;
        assert_eq!(end, if goes_on { TEN } else { NINE }, "{age} s ago");
        assert_eq!(alliance.place(&second, 0).is_none(), goes_on, "{age} s ago");
    }
}

#[test]
fn what_is_delivered_late_together_disturbs_nobody() {
    let (mut alliance, first, second) = two_in_a_row();
    alliance.happens("m1", Happening::Up);
    alliance.now = TEN;
    let event = |seq, at, what| Event { seq, at, machine: machine_id("m1"), what };
    let events = vec![
        event(2, EIGHT, started(&first, 0)),
        event(3, EIGHT + 30 * MINUTE, progress(&first, 0, NINE)),
        event(4, NINE, finished(&first, 0)),
        event(5, NINE, started(&second, 0)),
    ];
    let report = Command::Report {
        plant: PlantId::trusted("ya-1"),
        outbox: "outbox-ya-1".into(),
        events,
        sources: Vec::new(),
    };
    assert_eq!(alliance.ok(operator(), report), Reply::Applied(5, vec![]));
    assert_eq!(times(&alliance, &first), (EIGHT, NINE));
    assert_eq!(alliance.place(&second, 0), Some(("m1".into(), NINE, TEN)));
    assert_eq!((causes(&alliance, &first), causes(&alliance, &second)), (vec![], vec![]));
}

/// A plant that was cut off tells of an outage when it is long over.
#[test]
fn an_outage_that_is_over_when_it_is_told_moves_no_work() {
    let (mut alliance, first, _) = two_in_a_row();
    alliance.now = EIGHT - 2 * HOUR;
    alliance.happens("m1", Happening::Up);
    alliance.now = EIGHT - 30 * MINUTE;
    let event = |seq, at, what| Event { seq, at, machine: machine_id("m1"), what };
    let report = |events| Command::Report {
        plant: PlantId::trusted("ya-1"),
        outbox: "outbox-ya-1".into(),
        events,
        sources: Vec::new(),
    };
    let outage = [event(2, EIGHT - 90 * MINUTE, down(0)), event(3, EIGHT - 80 * MINUTE, Happening::Up)];
    assert_eq!(alliance.ok(operator(), report(outage.into())), Reply::Applied(3, vec![]));
    assert_eq!(alliance.station("m1").down, None);
    assert_eq!(alliance.place(&first, 0), Some(("m1".into(), EIGHT, NINE)));
    assert_eq!(causes(&alliance, &first), []);
    // One that lasts does move it.
    alliance.ok(operator(), report(vec![event(4, EIGHT - 40 * MINUTE, down(0))]));
    assert_eq!(alliance.place(&first, 0), None);
}

/// Its end may come in a later report, if its agent says that there is one.
#[test]
fn an_outage_whose_end_is_on_its_way_moves_no_work() {
    let (mut alliance, first, _) = two_in_a_row();
    alliance.now = EIGHT - 30 * MINUTE;
    let outage =
        Happening::Down { reason: "spindle".into(), typed_reason: None, expected_until: 0, is_over: true };
    assert_eq!(alliance.happened("m1", EIGHT - 90 * MINUTE, outage), None);
    assert_eq!(alliance.place(&first, 0), Some(("m1".into(), EIGHT, NINE)));
    assert_eq!(alliance.station("m1").down, None);
    assert_eq!(alliance.happened("m1", EIGHT - 80 * MINUTE, Happening::Up), None);
    assert_eq!(causes(&alliance, &first), []);
}

#[test]
fn a_state_is_never_since_before_the_one_before_it() {
    let mut alliance = Alliance::mills(&["m1"]);
    at(&mut alliance, NINE, "m1", Happening::State(MachineState::Producing));
    alliance.now = TEN;
    for (dated, since) in [(NINE + 1, NINE + 1), (0, TEN), (i64::MAX, TEN)] {
        assert_eq!(alliance.happened("m1", dated, Happening::State(MachineState::Idle)), None);
        assert_eq!(alliance.station("m1").state_since, since, "dated {dated}");
    }
}

#[test]
fn a_breakdown_displaces_what_is_planned_and_prolongs_what_is_in_hand() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, EIGHT + 30 * MINUTE, "m1", down(TEN));
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, TEN + 30 * MINUTE);
    assert_eq!(causes(&alliance, &first), [DisturbanceKind::Breakdown]);
    assert_eq!(
        (alliance.place(&second, 0), causes(&alliance, &second)),
        (None, vec![DisturbanceKind::Breakdown])
    );
    // Told again, with another time: half an hour is left to do after that.
    at(&mut alliance, EIGHT + 40 * MINUTE, "m1", down(TEN + HOUR));
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, TEN + 90 * MINUTE);
    at(&mut alliance, EIGHT + 50 * MINUTE, "m1", Happening::Up);
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, NINE + 20 * MINUTE);
    alliance.book_mill("a", 60, "m1", TEN);
}

#[test]
fn a_machine_down_for_nobody_knows_how_long_is_closed_for_eight_hours() {
    let mut alliance = Alliance::mills(&["m1"]);
    for until in [0, i64::MIN, EIGHT - 1] {
        at(&mut alliance, EIGHT, "m1", down(until));
        let until = alliance.station("m1").down.as_ref().expect("down").until;
        assert_eq!(until, EIGHT + progress::DOWN_UNKNOWN_S);
    }
    at(&mut alliance, EIGHT, "m1", down(i64::MAX));
}

#[test]
fn an_outage_is_believed_for_as_long_as_work_is_planned_ahead() {
    let mut alliance = Alliance::mills(&["m1"]);
    at(&mut alliance, EIGHT, "m1", down(EIGHT + 45 * DAY));
    assert_eq!(alliance.station("m1").down.as_ref().expect("down").until, EIGHT + 45 * DAY);
}

#[test]
fn a_breakdown_is_not_refused_for_its_wording() {
    let mut alliance = Alliance::mills(&["m1"]);
    let reason = format!("two\nlines {}", "x".repeat(300));
    at(
        &mut alliance,
        EIGHT,
        "m1",
        Happening::Down { reason, typed_reason: None, expected_until: TEN, is_over: false },
    );
    let reason = alliance.station("m1").down.as_ref().expect("down").reason.clone();
    assert!(reason.starts_with("two lines x") && reason.len() == 200, "{reason}");
}

#[test]
fn what_is_measured_has_limits() {
    let (mut alliance, first, _) = two_in_a_row();
    let wild = Happening::Finished {
        booking: first,
        operation: 0,
        pieces_good: u32::MAX,
        pieces_scrapped: u32::MAX,
        measured_s: i64::MIN,
        energy_wh: u64::MAX,
        energy_measured: true,
        by_hand: false,
    };
    at(&mut alliance, NINE, "m1", wild);
    let Progress::Finished { measured_s, energy_wh, .. } = alliance.booking(&first).steps[0].progress else {
        panic!("finished");
    };
    assert_eq!((measured_s, energy_wh), (0, progress::ENERGY_MAX_WH));
}

#[test]
fn what_is_not_to_be_done_is_refused_and_the_outbox_goes_on() {
    let (mut alliance, first, _) = two_in_a_row();
    let held = alliance.hold(order(vec![operation(Mill, "a", 60)]), &[("m2", EIGHT)], HOUR);
    let refused = [
        alliance.happens("m2", started(&held, 0)),
        alliance.happens("m1", started(&first, 7)),
        alliance.happens("m1", progress(&first, 0, NINE)),
        alliance.happens("m1", scrapped(&first, 0)),
        alliance.happens("m1", started(&booking_id("b999999"), 0)),
    ];
    assert!(refused.iter().all(Option::is_some), "{refused:?}");
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    assert!(alliance.happens("m1", started(&first, 0)).is_some_and(|why| why.contains("begun before")));
}

/// Mill m1 in plant ya-1, and mill m9 in plant ya-2.
fn two_plants() -> Alliance {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.plant(Plant { east_m: 9000, ..plant("ya-2", "ya") });
    alliance.lend(machine("m9", "ya-2", Mill), &[(EIGHT, MONDAY + 9 * DAY)]);
    alliance
}

#[test]
fn what_never_stood_in_a_plant_does_not_exist_for_its_agent() {
    let mut alliance = two_plants();
    let planned = alliance.book_mill("a", 60, "m1", TEN);
    let in_hand = alliance.book_mill("a", 60, "m1", EIGHT);
    let held = alliance.hold(order(vec![operation(Mill, "a", 60)]), &[("m1", NINE)], HOUR);
    let gone = alliance.book_mill("a", 60, "m1", TEN + HOUR);
    alliance.ok(buyer("bo"), Command::Cancel { booking: gone, reason: String::new() });
    at(&mut alliance, EIGHT, "m1", started(&in_hand, 0));
    let nobodys = booking_id("b999999");
    let told = |alliance: &mut Alliance, id: &BookingId, operation: u32| {
        [started(id, operation), finished(id, operation), progress(id, operation, i64::MAX)]
            .into_iter()
            .chain([scrapped(id, operation)])
            .map(|what| alliance.happens("m9", what).expect("refused").replace(&id.to_string(), "id"))
            .collect::<Vec<_>>()
    };
    let unknown = told(&mut alliance, &nobodys, 0);
    for id in [&planned, &in_hand, &held, &gone] {
        assert_eq!(told(&mut alliance, id, 0), unknown);
        assert_eq!(told(&mut alliance, id, 7), unknown);
    }
    assert!(alliance.booking(&in_hand).disturbances.is_empty());
    assert!(alliance.happens("m1", started(&gone, 0)).is_some_and(|why| why.contains("Cancelled")));
}

#[test]
fn a_plant_that_makes_what_has_moved_away_meanwhile_is_believed() {
    let mut alliance = two_plants();
    // Its job is not offered yet, so it can change plant.
    let later = TEN + 4 * DAY;
    let id = alliance.book_mill("a", 60, "m1", later);
    alliance.plan(PlanKind::Optimisation, vec![move_to(&id.to_string(), 0, "m9", later)]).expect("moved");
    at(&mut alliance, TEN, "m1", started(&id, 0));
    assert_eq!(alliance.place(&id, 0), Some(("m1".into(), TEN, TEN + HOUR)));
    assert!(alliance.station("m9").line.is_empty());
    assert!(alliance.happens("m9", finished(&id, 0)).is_some(), "in hand, it is where it is");
    at(&mut alliance, TEN + HOUR, "m1", finished(&id, 0));
    assert_eq!(alliance.booking(&id).status, Status::Completed);
}

#[test]
fn a_plant_is_believed_about_what_a_disturbance_has_taken_from_it() {
    let mut alliance = two_plants();
    let id = alliance.book_mill("a", 60, "m1", TEN);
    at(&mut alliance, EIGHT, "m1", down(TEN + HOUR));
    assert_eq!(alliance.place(&id, 0), None);
    assert!(alliance.happens("m9", started(&id, 0)).is_some(), "it never stood there");
    at(&mut alliance, TEN, "m1", started(&id, 0));
    assert_eq!(alliance.place(&id, 0).expect("in hand").0, "m1");
}

#[test]
fn a_finish_reported_from_another_machine_of_the_plant_clears_the_right_line() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, NINE + 30 * MINUTE, "m2", finished(&first, 0));
    assert_eq!(alliance.place(&second, 0), None, "m1 was taken until half past nine");
}

#[test]
fn work_that_never_ends_does_not_keep_the_line_for_ever() {
    let mut alliance = Alliance::mills(&["m1"]);
    for n in 0..50 {
        let start = EIGHT + n * HOUR;
        let id = alliance.book_mill("a", 60, "m1", start);
        at(&mut alliance, start, "m1", started(&id, 0));
        if n % 2 == 1 {
            at(&mut alliance, start + HOUR, "m1", finished(&id, 0));
        }
    }
    assert!(alliance.station("m1").line.len() < 4, "{:?}", alliance.station("m1").line.len());
}

#[test]
fn a_booking_is_complete_when_its_last_step_to_end_ends() {
    let (mut alliance, id) = one_after_another();
    at(&mut alliance, EIGHT, "m2", started(&id, 1));
    at(&mut alliance, NINE, "m2", finished(&id, 1));
    at(&mut alliance, NINE, "m1", started(&id, 0));
    at(&mut alliance, TEN + HOUR, "m1", finished(&id, 0));
    assert_eq!(alliance.booking(&id).completes_at(), Some(TEN + HOUR));
    assert_eq!(alliance.booking(&id).lateness_s(), Some(HOUR));
}

#[test]
fn events_are_applied_once_and_in_order() {
    let (mut alliance, first, _) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    let report = |seqs: &[u64]| Command::Report {
        plant: PlantId::trusted("ya-1"),
        outbox: "outbox-ya-1".into(),
        events: seqs
            .iter()
            .map(|&seq| Event { seq, at: EIGHT, machine: machine_id("m1"), what: down(TEN) })
            .collect(),
        sources: Vec::new(),
    };
    assert_eq!(alliance.ok(operator(), report(&[1])), Reply::Applied(1, vec![]));
    assert_eq!(alliance.station("m1").down, None, "the first was applied before");
    let gap = alliance.refused(operator(), report(&[2, 4]));
    assert_eq!((gap.reason, gap.accepted.as_str()), (Reason::EventGap, "3, the next in the outbox"));
    assert_eq!(alliance.station("m1").down, None, "a batch with a gap is not applied at all");
    assert_eq!(alliance.ok(operator(), report(&[1, 2])), Reply::Applied(2, vec![]));
    assert!(alliance.station("m1").down.is_some());
}

#[test]
fn an_outbox_that_was_replaced_is_refused() {
    let mut alliance = Alliance::mills(&["m1"]);
    at(&mut alliance, EIGHT, "m1", Happening::Up);
    let attach = |outbox: &str| Command::AttachAgent {
        plant: PlantId::trusted("ya-1"),
        agent: "agent".into(),
        outbox: outbox.into(),
    };
    assert_eq!(alliance.ok(operator(), attach("outbox-ya-1")), Reply::Applied(1, vec![]), "it resumes");
    assert_eq!(alliance.ok(operator(), attach("new")), Reply::Applied(0, vec![]));
    let old = Command::Report {
        plant: PlantId::trusted("ya-1"),
        outbox: "outbox-ya-1".into(),
        events: vec![],
        sources: Vec::new(),
    };
    assert_eq!(alliance.refused(operator(), old).reason, Reason::AgentAlreadyConnected);
}

#[test]
fn an_outbox_that_comes_back_goes_on_where_it_was() {
    let mut alliance = Alliance::mills(&["m1"]);
    let attach = |outbox: &str| Command::AttachAgent {
        plant: PlantId::trusted("ya-1"),
        agent: "agent".into(),
        outbox: outbox.into(),
    };
    let report = |outbox: &str, seq, what| Command::Report {
        plant: PlantId::trusted("ya-1"),
        outbox: outbox.into(),
        events: vec![Event { seq, at: EIGHT, machine: machine_id("m1"), what }],
        sources: Vec::new(),
    };
    alliance.now = EIGHT;
    alliance.ok(operator(), attach("first"));
    alliance.ok(operator(), report("first", 1, down(TEN)));
    alliance.ok(operator(), report("first", 2, Happening::Up));
    for spare in 2..=state::OUTBOXES_MAX {
        let spare = format!("spare-{spare}");
        assert_eq!(alliance.ok(operator(), attach(&spare)), Reply::Applied(0, vec![]));
        alliance.ok(operator(), report(&spare, 1, Happening::State(MachineState::Idle)));
    }
    assert_eq!(alliance.ok(operator(), attach("first")), Reply::Applied(2, vec![]));
    alliance.ok(operator(), report("first", 1, down(TEN)));
    assert_eq!(alliance.station("m1").down, None, "it was applied before");
    // A limited number is remembered: the one that was away longest begins anew.
    for spare in 2..=state::OUTBOXES_MAX + 1 {
        let spare = format!("another-{spare}");
        alliance.ok(operator(), attach(&spare));
        alliance.ok(operator(), report(&spare, 1, Happening::State(MachineState::Idle)));
    }
    assert_eq!(alliance.ok(operator(), attach("first")), Reply::Applied(0, vec![]));
}

#[test]
fn an_expected_end_may_come_nearer_but_not_before_the_work_can_be_done() {
    let (mut alliance, first, _) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    for (said, taken) in [(TEN + HOUR, TEN + HOUR), (TEN, TEN), (EIGHT + MINUTE, NINE), (TEN, TEN)] {
        at(&mut alliance, EIGHT + MINUTE, "m1", progress(&first, 0, said));
        assert_eq!(alliance.place(&first, 0).expect("in hand").2, taken, "said to end at {said}");
        assert_eq!(alliance.station("m1").line[0].end, taken);
    }
}

#[test]
fn what_is_expected_of_work_while_its_machine_is_down_brings_its_end_no_nearer() {
    let (mut alliance, first, _) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, EIGHT + 30 * MINUTE, "m1", down(0));
    at(&mut alliance, EIGHT + 45 * MINUTE, "m1", progress(&first, 0, NINE + 15 * MINUTE));
    at(&mut alliance, TEN, "m1", Happening::Up);
    // Nor after it: half of the hour's work is still to be done.
    at(&mut alliance, TEN, "m1", progress(&first, 0, TEN));
    assert_eq!(alliance.place(&first, 0).expect("in hand").2, TEN + 30 * MINUTE);
    assert_eq!(alliance.station("m1").open.between(EIGHT, TEN).count(), 1, "no hole is left of it");
}

#[test]
fn a_machine_that_is_told_to_be_down_once_more_is_down_since_the_first_time() {
    let mut alliance = Alliance::mills(&["m1"]);
    at(&mut alliance, EIGHT, "m1", down(0));
    at(&mut alliance, EIGHT + 4 * HOUR, "m1", down(0));
    let outage = alliance.station("m1").down.clone().expect("down");
    assert_eq!((outage.since, outage.until), (EIGHT, EIGHT + 4 * HOUR + progress::DOWN_UNKNOWN_S));
}

#[test]
fn work_that_other_work_was_begun_after_is_known_until_its_plant_tells_how_it_ended() {
    let (mut alliance, first, second) = two_in_a_row();
    let overtaken = |alliance: &Alliance| -> Vec<_> {
        let station = alliance.station("m1");
        alliance.state.overtaken(station).map(|o| (o.operation(), o.start, o.end)).collect()
    };
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    assert_eq!(overtaken(&alliance), []);
    at(&mut alliance, NINE, "m1", started(&second, 0));
    assert_eq!(overtaken(&alliance), [(Some((first, 0)), EIGHT, NINE)]);
    at(&mut alliance, TEN, "m1", finished(&first, 0));
    assert_eq!(overtaken(&alliance), []);
    assert_eq!(alliance.booking(&first).status, Status::Completed);
}

#[test]
fn work_that_is_taken_up_again_after_other_work_has_its_machine() {
    let (mut alliance, first, second) = two_in_a_row();
    at(&mut alliance, EIGHT, "m1", started(&first, 0));
    at(&mut alliance, EIGHT + 30 * MINUTE, "m1", started(&second, 0));
    at(&mut alliance, EIGHT + 40 * MINUTE, "m1", progress(&first, 0, NINE));
    assert!(alliance.booking(&first).steps[0].pause().is_some(), "the second one has the machine");
    at(&mut alliance, NINE, "m1", finished(&second, 0));
    let waiting = alliance.book_mill("a", 60, "m1", NINE + 30 * MINUTE);
    at(&mut alliance, NINE + 15 * MINUTE, "m1", started(&first, 0));
    at(&mut alliance, NINE + 15 * MINUTE, "m1", progress(&first, 0, TEN));
    assert_eq!(alliance.place(&first, 0), Some(("m1".into(), NINE + 15 * MINUTE, TEN)));
    assert!(alliance.place(&waiting, 0).is_none_or(|(.., start, _)| start >= TEN), "it gives way");
    at(&mut alliance, TEN, "m1", finished(&first, 0));
    assert_eq!(alliance.booking(&first).status, Status::Completed);
}

/// Twelve hours from Monday at eight on, on a machine that is lent for eight hours a day.
fn two_days_of_work() -> (Alliance, BookingId) {
    let mut alliance = Alliance::mills(&[]);
    let day = |n: i64| (MONDAY + n * DAY + 8 * HOUR, MONDAY + n * DAY + 16 * HOUR);
    alliance.lend(machine("m1", "ya-1", Mill), &[day(0), day(1), day(2)]);
    let long = Operation { splittable: true, ..operation(Mill, "a", 12 * 60) };
    let id = alliance.book(order(vec![long]), &[("m1", EIGHT)]);
    (alliance, id)
}

#[test]
fn work_that_pauses_at_night_does_so_though_it_is_begun_before_the_machine_is_lent() {
    let (mut alliance, id) = two_days_of_work();
    let (early, planned) = (EIGHT - 5 * MINUTE, EIGHT + DAY + 4 * HOUR);
    at(&mut alliance, early, "m1", started(&id, 0));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, planned);
    at(&mut alliance, EIGHT + HOUR, "m1", progress(&id, 0, early + 12 * HOUR));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, planned);
}

#[test]
fn who_began_a_few_minutes_late_stays_as_much_longer() {
    let (mut alliance, _) = two_days_of_work();
    let until_closing = Operation { splittable: true, ..operation(Mill, "a", 6 * 60) };
    let id = alliance.book(order(vec![until_closing]), &[("m1", EIGHT + 2 * DAY + 2 * HOUR)]);
    at(&mut alliance, EIGHT + 2 * DAY + 2 * HOUR + 12 * MINUTE, "m1", started(&id, 0));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, EIGHT + 2 * DAY + 8 * HOUR + 12 * MINUTE);
}

/// By the clock it would be over on Wednesday at six.
#[test]
fn an_outage_over_night_costs_work_that_pauses_then_no_more_than_its_hours() {
    let (mut alliance, id) = two_days_of_work();
    at(&mut alliance, EIGHT, "m1", started(&id, 0));
    at(&mut alliance, EIGHT + 7 * HOUR, "m1", down(EIGHT + DAY + HOUR));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, EIGHT + DAY + 6 * HOUR);
    at(&mut alliance, EIGHT + DAY, "m1", Happening::Up);
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, EIGHT + DAY + 5 * HOUR);
}

/// The machine's own reckoning would show it on the last day.
#[test]
fn what_work_that_pauses_at_night_has_lost_in_a_day_is_known_on_the_next() {
    let (mut alliance, id) = two_days_of_work();
    at(&mut alliance, EIGHT, "m1", started(&id, 0));
    let hours_left = |at, hours: i64| Happening::Progress {
        booking: id,
        operation: 0,
        pieces_good: 0,
        expected_end: EIGHT + DAY + 4 * HOUR,
        left: Some(Left { at, work_s: hours * HOUR }),
    };
    at(&mut alliance, EIGHT + 6 * HOUR, "m1", hours_left(EIGHT + 6 * HOUR, 6));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, EIGHT + DAY + 4 * HOUR);
    at(&mut alliance, EIGHT + DAY, "m1", hours_left(EIGHT + DAY, 10));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, EIGHT + 2 * DAY + 2 * HOUR);
}

#[test]
fn after_an_outage_work_that_pauses_at_night_needs_what_was_left_of_it() {
    let (mut alliance, id) = two_days_of_work();
    at(&mut alliance, EIGHT, "m1", started(&id, 0));
    at(&mut alliance, EIGHT + 2 * HOUR, "m1", down(0));
    at(&mut alliance, EIGHT + 6 * HOUR, "m1", Happening::Up);
    // The machine's own reckoning knows nothing of nights and outages.
    at(&mut alliance, EIGHT + 6 * HOUR, "m1", progress(&id, 0, EIGHT + DAY + 4 * HOUR));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, EIGHT + DAY + 8 * HOUR);
}

/// Twelve minutes late; at a minute past closing eleven are left.
#[test]
fn who_is_still_at_it_after_closing_does_not_leave_it_for_the_morning() {
    let (mut alliance, _) = two_days_of_work();
    let (begins, closes) = (EIGHT + DAY + 4 * HOUR, EIGHT + DAY + 8 * HOUR);
    let until_closing = Operation { splittable: true, ..operation(Mill, "a", 4 * 60) };
    let id = alliance.book(order(vec![until_closing]), &[("m1", begins)]);
    at(&mut alliance, begins + 12 * MINUTE, "m1", started(&id, 0));
    let left = Some(Left { at: closes + MINUTE, work_s: 11 * MINUTE });
    let told = Happening::Progress { booking: id, operation: 0, pieces_good: 0, expected_end: closes, left };
    at(&mut alliance, closes + MINUTE, "m1", told);
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, closes + 12 * MINUTE);
}

#[test]
fn what_is_prepared_in_the_evening_is_not_made_in_the_night() {
    let (mut alliance, first) = two_days_of_work();
    alliance.ok(buyer("bo"), Command::Cancel { booking: first, reason: "".into() });
    let long = Operation { splittable: true, ..operation(Mill, "a", 12 * 60) };
    let id = alliance.book(order(vec![long]), &[("m1", EIGHT + DAY)]);
    at(&mut alliance, EIGHT + 8 * HOUR + 20 * MINUTE, "m1", started(&id, 0));
    assert_eq!(alliance.place(&id, 0).expect("in hand").2, EIGHT + 2 * DAY + 4 * HOUR);
}

/// The machine fails before the work is begun. What does not pause would lose its place by the rule.
#[test]
fn work_that_pauses_at_night_does_not_wait_for_an_outage_when_it_is_due() {
    for (outage, stays) in [(20 * MINUTE, true), (DAY, false)] {
        let (mut alliance, first) = two_days_of_work();
        alliance.ok(buyer("bo"), Command::Cancel { booking: first, reason: "".into() });
        let long = order(vec![Operation { splittable: true, ..operation(Mill, "a", 12 * 60) }]);
        let id = alliance.try_book_on(long, terms(Objective::Cheapest), &[("m1", EIGHT)], 0).expect("booked");
        let fails = EIGHT + 6 * MINUTE;
        at(&mut alliance, fails, "m1", down(fails + outage));
        assert_eq!(alliance.place(&id, 0).is_some(), stays, "an outage of {outage} s");
        assert_eq!(causes(&alliance, &id).is_empty(), stays);
    }
}
