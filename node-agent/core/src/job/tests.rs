//! Tests of job tracking.

mod counts;
mod listed;
mod own;
mod pause;

use super::*;
use crate::manual_report::Named;
use MachineState::{Blocked, Held, Idle, Producing, Setup, Unknown};
use Observation::{Completed, Count, State, Time};
use millpool_proto::v1::PowerModel;

const MINUTE: i64 = 60_000;

fn item(booking: &str, start_min: i64, run_min: u32, quantity: u32) -> DispatchItem {
    DispatchItem {
        machine_id: "m".into(),
        booking_id: booking.into(),
        start_s: start_min * 60,
        end_s: (start_min + i64::from(run_min)) * 60,
        run_s: run_min * 60,
        quantity,
        ..DispatchItem::default()
    }
}

const OPTIONS: Options = Options { bind: true, down: false, progress_s: 900, power: None };

/// What happened, as `10 started a, 25 finished a good 2 in 15 min`: minute by minute, progress left out.
fn describe(events: Vec<MachineEvent>) -> String {
    let words = events.into_iter().filter_map(|MachineEvent { at_ms, what }| {
        let words = match what {
            What::OperationStarted(started) => format!("started {}", started.booking_id),
            What::OperationPaused(paused) => {
                format!("paused {} good {}", paused.booking_id, paused.pieces_good)
            }
            What::OperationFinished(OperationFinished { booking_id, pieces_good, measured_s, .. }) => {
                format!("finished {booking_id} good {pieces_good} in {} min", measured_s / 60)
            }
            _ => return None,
        };
        Some(format!("{} {words}", at_ms / MINUTE))
    });
    words.collect::<Vec<_>>().join(", ")
}

/// Parses observations such as `10 cuts, 20 #7, 25 rests, 40`: a minute, then optionally a state, a count or a program end.
fn read(told: &str) -> impl Iterator<Item = (i64, Observation)> {
    told.split(", ").map(|told| {
        let (minute, what) = told.split_once(' ').unwrap_or((told, ""));
        let what = match what {
            "" => Time,
            "ends" => Completed,
            "cuts" => State(Producing),
            "fault" => State(Blocked),
            "rests" => State(Idle),
            "setup" => State(Setup),
            "unseen" => State(Unknown),
            "waits" => State(Held),
            count => Count(count.trim_start_matches('#').parse().unwrap()),
        };
        (minute.parse().unwrap(), what)
    })
}

/// Plays observations and returns the events, restarting the agent throughout.
fn story(items: Vec<DispatchItem>, told: &str) -> String {
    let (mut memory, mut events) = (serde_json::to_vec(&JobTracker::default()).unwrap(), Vec::new());
    for (minute, told) in read(told) {
        let mut follower: JobTracker = serde_json::from_slice(&memory).unwrap();
        follower.set_items(items.clone());
        events.extend(follower.record(minute * MINUTE, told, &OPTIONS));
        memory = serde_json::to_vec(&follower).unwrap();
    }
    describe(events)
}

#[test]
fn the_part_count_ends_a_job() {
    let told = "0 #7, 5 cuts, 9 rests, 30 setup, 40 cuts, 45 #8, 46 rests, 50 cuts, 55 #9";
    let seen = story(vec![item("a", 30, 15, 2)], told);
    assert_eq!(seen, "30 started a, 55 finished a good 2 in 25 min");
}

#[test]
fn a_counter_that_is_reset_counts_on() {
    let told = "0 #99, 10 cuts, 11 #100, 12 #1, 13 #2";
    let seen = story(vec![item("a", 10, 3, 3)], told);
    assert_eq!(seen, "10 started a, 13 finished a good 3 in 3 min");
}

#[test]
fn a_machine_that_counts_each_program_of_a_piece_counts_halves() {
    let told = "0 #0, 10 cuts, 20 #0.5, 30 #1, 40 #1.5, 50 #2";
    let seen = story(vec![item("a", 10, 40, 2)], told);
    assert_eq!(seen, "10 started a, 50 finished a good 2 in 40 min");
}

/// Its pieces were lost elsewhere before this plant came to tell of them.
#[test]
fn what_was_done_to_pieces_that_are_lost_is_done_again() {
    let mut follower = JobTracker::default();
    let listed = |start_min, lost_min: i64| {
        vec![DispatchItem { lost_s: lost_min * 60, ..item("a", start_min, 60, 1) }]
    };
    follower.set_items(listed(100, 300));
    let by_hand = by_hand::ManualFinish { at_ms: Some(160 * MINUTE), ..by_hand::ManualFinish::default() };
    let mut events = Vec::new();
    follower.start_by_hand(400 * MINUTE, None, false, Some(100 * MINUTE), &OPTIONS, &mut events).unwrap();
    follower.finish_by_hand(400 * MINUTE, &by_hand, &mut events).unwrap();
    follower.set_items(listed(420, 300));
    follower.start_by_hand(420 * MINUTE, None, false, None, &OPTIONS, &mut events).unwrap();
    follower.finish_by_hand(480 * MINUTE, &by_hand::ManualFinish::default(), &mut events).unwrap();
    assert!(
        follower.start_by_hand(481 * MINUTE, None, false, None, &OPTIONS, &mut events).is_err(),
        "it is done"
    );
}

/// The first hour took longer than planned: once that is told, in the evening, the plan has the second one made elsewhere, or
/// here at night.
#[test]
fn a_day_written_up_in_the_evening_is_told_as_it_was_listed() {
    const EVENING: i64 = 600 * MINUTE;
    let listed = |items: &[(&str, i64)]| items.iter().map(|(id, start)| item(id, *start, 60, 1)).collect();
    for (second, named) in [(None, false), (None, true), (Some(("second", 700)), false)] {
        let mut follower = JobTracker::default();
        follower.set_items(listed(&[("first", 0), ("second", 60), ("third", 120)]));
        let mut told = follower.record(EVENING, Time, &OPTIONS);
        let mut write_up = |follower: &mut JobTracker, begun, done, name: Option<&Named>| {
            let by_hand =
                by_hand::ManualFinish { at_ms: Some(done * MINUTE), ..by_hand::ManualFinish::default() };
            follower.start_by_hand(EVENING, name, false, Some(begun * MINUTE), &OPTIONS, &mut told).unwrap();
            follower.finish_by_hand(EVENING, &by_hand, &mut told).unwrap();
        };
        write_up(&mut follower, 0, 80, None);
        follower.set_items(listed(&Vec::from_iter(second.into_iter().chain([("third", 120)]))));
        let mut follower: JobTracker =
            serde_json::from_slice(&serde_json::to_vec(&follower).unwrap()).unwrap();
        follower.set_items(listed(&Vec::from_iter(second.into_iter().chain([("third", 120)]))));
        assert!(follower.next(EVENING, 0).is_some_and(|next| next.booking_id == "third"));
        let name = Named { booking_id: "second".into(), operation: Some(0) };
        write_up(&mut follower, 80, 140, named.then_some(&name));
        write_up(&mut follower, 140, 200, None);
        assert_eq!(
            describe(told),
            "0 started first, 80 finished first good 1 in 80 min, 80 started second, 140 finished second good 1 in 60 min, \
             140 started third, 200 finished third good 1 in 60 min"
        );
        for at_ms in [None, Some(90 * MINUTE)] {
            let again = follower.start_by_hand(EVENING, Some(&name), false, at_ms, &OPTIONS, &mut Vec::new());
            assert!(again.is_err(), "it is done");
        }
    }
}

/// The two reports are seconds apart.
#[test]
fn work_that_is_written_up_has_drawn_what_it_would_have() {
    let power = Power { cutting_w: 6_000, ..Power::default() };
    let options = Options { power: Some(power), ..OPTIONS };
    let (mut follower, mut told) = (JobTracker::default(), Vec::new());
    follower.set_items(vec![item("a", 0, 60, 1)]);
    follower.record(600 * MINUTE, Time, &options);
    follower.start_by_hand(600 * MINUTE, None, false, Some(10 * MINUTE), &options, &mut told).unwrap();
    let done = by_hand::ManualFinish { at_ms: Some(130 * MINUTE), ..by_hand::ManualFinish::default() };
    follower.finish_by_hand(600 * MINUTE, &done, &mut told).unwrap();
    let Some(What::OperationFinished(finished)) = told.pop().map(|event| event.what) else {
        panic!("it is finished")
    };
    assert_eq!((finished.energy_wh, finished.energy_measured), (12_000, false));
    let lost = follower.scrap_by_hand(601 * MINUTE, None, "cracks", None, &mut told).unwrap_err();
    assert!(lost.to_string().contains("name one of the recently finished operations: a/0"), "{lost}");
}

/// It is cancelled before the coordinator hears that it was begun.
#[test]
fn what_was_made_though_it_was_cancelled_is_not_begun_again() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("cancelled", 0, 60, 1)]);
    let mut told = follower.record(10 * MINUTE, Time, &OPTIONS);
    follower.start_by_hand(10 * MINUTE, None, false, Some(0), &OPTIONS, &mut told).unwrap();
    follower.set_items(Vec::new());
    follower.finish_by_hand(60 * MINUTE, &by_hand::ManualFinish::default(), &mut told).unwrap();
    follower.set_items(Vec::new());
    assert!(follower.start_by_hand(70 * MINUTE, None, false, Some(5 * MINUTE), &OPTIONS, &mut told).is_err());
}

#[test]
fn what_was_cancelled_while_it_was_begun_gives_way_after_a_rest() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("cancelled", 0, 480, 4)]);
    let mut events = Vec::new();
    for (minute, told) in read("0 #0, 0 cuts, 120 #1, 125 rests") {
        events.extend(follower.record(minute * MINUTE, told, &OPTIONS));
    }
    follower.set_items(vec![item("next", 180, 60, 2)]);
    for (minute, told) in read("180 cuts, 210 #2, 240 #3, 240 rests") {
        events.extend(follower.record(minute * MINUTE, told, &OPTIONS));
    }
    assert_eq!(describe(events), "0 started cancelled, 180 started next, 240 finished next good 2 in 60 min");
}

#[test]
fn a_meter_is_remembered_to_its_last_bit() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("a", 0, 60, 10)]);
    follower.record(0, State(Producing), &OPTIONS);
    // The list is not remembered; the current operation is.
    follower.set_items(Vec::new());
    for number in 0..10_000 {
        follower.record(MINUTE, Observation::Meter(f64::from(number) * 1e6 / 7.0), &OPTIONS);
        let memory = serde_json::to_vec(&follower).unwrap();
        assert_eq!(serde_json::from_slice::<JobTracker>(&memory).unwrap(), follower);
    }
}

#[test]
fn completed_programs_end_a_job_when_the_machine_rests() {
    let told = "10 cuts, 20 ends, 20 rests, 21 cuts, 30 ends, 30 rests, 31, 32, 33";
    let seen = story(vec![item("a", 10, 20, 2), item("b", 32, 20, 1)], told);
    assert_eq!(seen, "10 started a, 30 finished a good 2 in 20 min");
}

#[test]
fn a_short_program_is_no_job_of_hours() {
    let told = "10 cuts, 15 ends, 15 rests, 18, 20 cuts, 190 ends, 190 rests, 206";
    let seen = story(vec![item("a", 10, 180, 1)], told);
    assert_eq!(seen, "10 started a, 190 finished a good 1 in 180 min");
}

#[test]
fn an_end_is_told_too_late_rather_than_too_soon() {
    let a = |run_min, quantity| item("a", 0, run_min, quantity);
    let b = |start_min, quantity| item("b", start_min, 120, quantity);
    let three_days = DispatchItem { splittable: true, end_s: 3_360 * 60, ..a(1_440, 1) };
    for (what, items, told, expected) in [
        (
            "a warm-up and four programs for one piece: each is counted",
            vec![a(480, 1), b(480, 5)],
            "0 #0, 0 cuts, 5 #1, 5 rests, 10 cuts, 120 #2, 120 rests, 145 cuts, 240 #3, 240 rests, 270 cuts, \
             400 #4, 400 rests, 420 cuts, 470 #5, 470 rests, 486",
            "0 started a, 470 finished a good 1 in 470 min",
        ),
        (
            "each of ten pieces takes two programs",
            vec![a(100, 10)],
            "0 #0, 0 cuts, 50 #10, 98 #20, 98 rests, 114",
            "0 started a, 98 finished a good 10 in 98 min",
        ),
        (
            "all pieces are counted after less than half of a generous plan",
            vec![a(120, 20)],
            "0 #0, 0 cuts, 54 #20, 54 rests, 119, 121",
            "0 started a, 54 finished a good 20 in 54 min",
        ),
        (
            "the next one is begun minutes after a machine that counts nothing was done",
            vec![a(240, 12), b(240, 12)],
            "0 cuts, 238 rests, 250 cuts",
            "0 started a, 238 finished a good 12 in 238 min, 250 started b",
        ),
        (
            "the last piece but one is clamped anew when the next one is due",
            vec![a(240, 12), b(240, 12)],
            "0 cuts, 225 rests, 231 cuts, 250 rests, 266",
            "0 started a, 250 finished a good 12 in 250 min",
        ),
        (
            "the emergency stop is pressed in the evening, minutes after the last piece",
            vec![a(240, 12)],
            "0 cuts, 238 rests, 243 fault, 800",
            "0 started a, 238 finished a good 12 in 238 min",
        ),
        (
            "it is pressed when the machine was moved by hand, to be cleaned",
            vec![a(240, 12)],
            "0 cuts, 236 rests, 238 setup, 243 fault, 800",
            "0 started a, 243 finished a good 12 in 243 min",
        ),
        (
            "a fault breaks into a program when the time is all but up",
            vec![a(240, 12)],
            "0 cuts, 215 rests, 215 fault, 250, 260 cuts, 285 rests, 301",
            "0 started a, 285 finished a good 12 in 285 min",
        ),
        (
            "a tool breaks, and is replaced after 40 minutes",
            vec![a(240, 12), b(240, 12)],
            "0 cuts, 120 rests, 160 cuts, 280 rests, 292 cuts",
            "0 started a, 280 finished a good 12 in 280 min, 292 started b",
        ),
        (
            "the bar runs out when the time is all but up",
            vec![a(240, 12), b(300, 12)],
            "0 cuts, 215 rests, 234, 235 cuts, 255 rests, 271",
            "0 started a, 255 finished a good 12 in 255 min",
        ),
        (
            "a warm-up is counted before three long pieces",
            vec![a(480, 3)],
            "0 #0, 0 cuts, 15 #1, 185 #2, 355 #3, 472 #4",
            "0 started a, 472 finished a good 3 in 472 min",
        ),
        (
            "half a piece is left for tomorrow, and b is not begun with its last programs",
            vec![a(480, 1), b(1_440, 1)],
            "120 cuts, 480 rests, 700, 1380 cuts, 1500 rests, 1516",
            "120 started a, 1500 finished a good 1 in 1380 min",
        ),
        (
            "a piece is turned and measured while its program waits",
            vec![a(480, 1)],
            "0 #0, 0 cuts, 200 waits, 225 cuts, 300 waits, 329 cuts, 400 waits, 429 cuts, 460 #1",
            "0 started a, 460 finished a good 1 in 460 min",
        ),
        (
            "the next one is begun early",
            vec![a(120, 20), b(120, 20)],
            "0 #0, 0 cuts, 80 #20, 81 rests, 85 cuts, 91 #21, 205 #40",
            "0 started a, 80 finished a good 20 in 80 min, 85 started b, 205 finished b good 20 in 120 min",
        ),
        (
            "a robot goes on with the next one without a rest",
            vec![a(120, 20), b(120, 20)],
            "0 #0, 0 cuts, 80 #20, 84, 86 #21, 200 #40",
            "0 started a, 80 finished a good 20 in 80 min, 80 started b, 200 finished b good 20 in 120 min",
        ),
        (
            "a gateway begins anew, and has not read the counter yet",
            vec![a(60, 10)],
            "0 #5003, 0 cuts, 50 #5012, 51 #0, 51 #0, 52 #5012, 59 #5013",
            "0 started a, 59 finished a good 10 in 59 min",
        ),
        (
            "the power fails an hour into the second of two long pieces, and it rests in the morning",
            vec![a(480, 2)],
            "0 #0, 0 cuts, 240 #1, 300 unseen, 1380 rests, 1396, 1400 cuts, 1410 rests, 1430",
            "0 started a",
        ),
        (
            "pieces take a little longer than planned, and there is a break before the last one",
            vec![a(480, 20), b(480, 20)],
            "0 #0, 0 cuts, 475 #19, 475 rests, 491, 495 cuts, 520 #20, 530 rests, 540 cuts",
            "0 started a, 520 finished a good 20 in 520 min, 540 started b",
        ),
        (
            "a tool breaks in the sixth piece, which is not counted",
            vec![a(200, 20)],
            "0 #0, 0 cuts, 50 #5, 58 rests, 62 cuts, 72 #6, 200 #19, 200 rests, 216",
            "0 started a, 200 finished a good 19 in 200 min",
        ),
        (
            "a tool breaks in the first piece",
            vec![a(200, 20)],
            "0 #0, 0 cuts, 8 rests, 12 cuts, 22 #1, 202 #19, 202 rests, 218",
            "0 started a, 202 finished a good 19 in 202 min",
        ),
        (
            "the first piece is run in slowly, and there is a break before the last one",
            vec![a(480, 20)],
            "0 #0, 0 cuts, 31 #1, 472 #19, 472 rests, 488",
            "0 started a",
        ),
        (
            "a warm-up is counted, and there is a break before the last piece",
            vec![a(480, 20), b(480, 20)],
            "0 #0, 0 cuts, 3 #1, 478 #20, 478 rests, 494, 500 cuts, 525 #21, 525 rests, 528",
            "0 started a, 525 finished a good 20 in 525 min",
        ),
        (
            "the counter is reset for each piece",
            vec![a(30, 3)],
            "0 #0, 0 cuts, 10 #1, 11 #0, 20 #1, 21 #0, 30 #1",
            "0 started a, 30 finished a good 3 in 30 min",
        ),
        (
            "the change of a piece takes long when the time is all but up",
            vec![a(120, 2), b(120, 2)],
            "0 cuts, 100 ends, 100 rests, 106 cuts, 158 ends, 158 rests, 160",
            "0 started a, 158 finished a good 2 in 158 min",
        ),
        (
            "the line is cut from the middle of one to the next",
            vec![a(240, 10), b(240, 10)],
            "0 #0, 0 cuts, 60 #2, 100 unseen, 260 cuts, 260 #12, 272 #13, 350 #20",
            "0 started a, 260 finished a good 10 in 260 min, 260 started b, 350 finished b good 10 in 90 min",
        ),
        (
            "the line is cut early, and when it is back the machine rests: nobody knows since when",
            vec![a(480, 5)],
            "0 cuts, 60 unseen, 420 rests, 500",
            "0 started a",
        ),
        (
            "one piece for three days, with nights, and the line is cut",
            vec![three_days],
            "0 cuts, 480 rests, 1000 unseen, 1440 cuts, 1500 unseen, 1800 cuts, 1920 rests, \
             2880 cuts, 3350 rests, 3366",
            "0 started a, 3350 finished a good 1 in 3350 min",
        ),
        (
            "the part has not come, and the machine makes what is next, or something else: nobody can tell",
            vec![DispatchItem { waits_for_part: true, ..a(60, 10) }, b(10, 10)],
            "0 #0, 0 cuts, 60 #10, 60 rests, 76",
            "",
        ),
    ] {
        assert_eq!(story(items, told), expected, "{what}");
    }
}

#[test]
fn what_waits_for_its_part_is_begun_by_a_person_or_by_its_job_alone() {
    let listed = |waits_for_part| vec![DispatchItem { waits_for_part, ..item("a", 0, 60, 10) }];
    let mut follower = JobTracker::default();
    follower.set_items(listed(true));
    follower.record(0, State(Producing), &OPTIONS);
    let (mut by_word, mut told) = (follower.clone(), Vec::new());
    by_word.start_by_hand(MINUTE, None, false, None, &OPTIONS, &mut told).unwrap();
    assert_eq!(describe(told), "1 started a");
    let begun = list_jobs(&mut follower.clone(), 1, &[job("a/0", Standing::AtWork)]);
    assert_eq!(describe(begun), "1 started a");
    // Its part comes: what the machine was at before is something else.
    follower.set_items(listed(false));
    assert_eq!(follower.record(MINUTE, Time, &OPTIONS), []);
    follower.record(2 * MINUTE, State(Idle), &OPTIONS);
    assert_eq!(describe(follower.record(3 * MINUTE, State(Producing), &OPTIONS)), "3 started a");
}

#[test]
fn what_a_machine_goes_on_with_is_not_taken_for_what_waits_for_its_part() {
    // The plant before it writes up its day in the morning, when all but the last is over.
    let listed = |waits_for_part| {
        let first = DispatchItem { waits_for_part, ..item("a", 0, 60, 1) };
        vec![first, item("b", 60, 60, 1), item("c", 120, 60, 1)]
    };
    let mut follower = JobTracker::default();
    follower.set_items(listed(true));
    let mut events: Vec<_> = read("0 cuts, 40 rests, 60 cuts, 119 rests, 136")
        .flat_map(|(minute, told)| follower.record(minute * MINUTE, told, &OPTIONS))
        .collect();
    follower.set_items(listed(false));
    events.extend(follower.record(140 * MINUTE, State(Producing), &OPTIONS));
    assert_eq!(describe(events), "60 started b, 119 finished b good 1 in 59 min, 140 started c");
    // It turns out to be made later, and its plant is told so.
    let later = vec![item("a", 300, 60, 1)];
    follower.set_items(later);
    follower.record(290 * MINUTE, State(Idle), &OPTIONS);
    let begun = describe(follower.record(300 * MINUTE, State(Producing), &OPTIONS));
    assert_eq!(begun, "290 finished c good 1 in 150 min, 300 started a");
}

/// Six of eight hours in the evening, and two in the morning: it is begun too late to be done today.
fn story_of_a_night(told: &str) -> String {
    let mut follower = JobTracker::default();
    let evening = DispatchItem { splittable: true, ..item("a", 0, 8 * 60, 8) };
    follower.set_items(vec![evening.clone()]);
    let mut events = follower.record(0, Count(0.0), &OPTIONS);
    events.extend(follower.record(0, State(Producing), &OPTIONS));
    follower.set_items(vec![DispatchItem { end_s: 18 * 3_600, ..evening }]);
    events.extend(read(told).flat_map(|(minute, told)| follower.record(minute * MINUTE, told, &OPTIONS)));
    describe(events)
}

#[test]
fn work_that_pauses_for_the_night_is_done_in_the_morning() {
    let told = "360 rests, 420, 960 cuts, 1080 rests, 1096";
    let expected = "0 started a, 1080 finished a good 8 in 1080 min";
    assert_eq!(story_of_a_night(told), expected);
}

#[test]
fn what_the_plant_makes_for_itself_in_the_night_does_not_end_the_job() {
    let told = "350 #6, 360 rests, 480 cuts, 500 #9, 510 rests, 960 cuts, 1020 #10, 1080 rests, 1096";
    let expected = "0 started a, 1080 finished a good 8 in 1080 min";
    assert_eq!(story_of_a_night(told), expected);
}

#[test]
fn gaps_of_a_quarter_of_an_hour_are_merged_and_longer_ones_end_the_job() {
    let told = "10 cuts, 20 unseen, 22 cuts, 30 rests, 44 cuts, 50 rests, 64, 66";
    let seen = story(vec![item("a", 10, 40, 2)], told);
    assert_eq!(seen, "10 started a, 50 finished a good 2 in 40 min");
    assert_eq!(story(vec![item("a", 10, 40, 5)], told), "10 started a", "two short runs for five pieces");
}

#[test]
fn a_machine_that_is_held_has_not_stopped_and_little_activity_is_no_job() {
    let held = "10 cuts, 40 waits, 90, 91 rests, 100";
    assert_eq!(story(vec![item("a", 10, 40, 5)], held), "10 started a");
    let little = "10 cuts, 11 rests, 60";
    assert_eq!(story(vec![item("a", 10, 40, 5)], little), "10 started a");
}

fn job(id: &str, standing: Standing) -> Listed {
    Listed { id: id.to_owned(), standing }
}

fn list_jobs(follower: &mut JobTracker, minute: i64, jobs: &[Listed]) -> Vec<MachineEvent> {
    follower.set_jobs(jobs);
    follower.follow_jobs(minute * MINUTE, &OPTIONS)
}

#[test]
fn what_a_former_version_remembered_holds() {
    let item_at_hand = serde_json::json!({
        "booking_id": "a", "operation": 0, "start_ms": 0, "end_ms": 600_000, "run_s": 600, "quantity": 10,
    });
    let memory = serde_json::json!({
        "over": [["b", 0]],
        "scrapped": [["c", 1, 60_000]],
        "running": {
            "item": item_at_hand, "started_ms": 0, "producing_ms": 0, "active_until_ms": 0, "counted": 0,
            "completions": 0, "modelled_wms": 0, "integrated_wms": 0.0, "integrated_ms": 0,
            "next_progress_ms": 900_000,
        },
        "state": 0,
        "at_ms": 60_000,
    });
    let mut follower: JobTracker = serde_json::from_value(memory).unwrap();
    for (start_min, over) in [(1, &["b", "c"][..]), (2, &["b"])] {
        let lost = DispatchItem { operation: 1, ..item("c", start_min, 10, 10) };
        follower.set_items(vec![item("b", 0, 10, 10), lost]);
        let named: Vec<_> = follower.over().iter().map(|over| over.booking_id.as_str()).collect();
        assert_eq!(named, over);
    }
    let mut told = Vec::new();
    follower.scrap_by_hand(2 * MINUTE, None, "a crack", None, &mut told).unwrap();
    assert!(matches!(&told[0].what, What::OperationScrapped(lost) if lost.pieces_scrapped == 10));
}

/// Two of ten were lost in the operation before.
#[test]
fn only_pieces_that_come_are_waited_for() {
    let eight = DispatchItem { pieces: 8, ..item("a", 0, 80, 10) };
    let told = "0 #0, 0 cuts, 78 #8";
    let seen = story(vec![eight.clone()], told);
    assert_eq!(seen, "0 started a, 78 finished a good 8 in 78 min");

    let mut follower = JobTracker::default();
    follower.set_items(vec![eight]);
    follower.record(0, State(Producing), &OPTIONS);
    let mut told = Vec::new();
    follower.clone().finish_by_hand(MINUTE, &by_hand::ManualFinish::default(), &mut told).unwrap();
    follower.scrap_by_hand(MINUTE, None, "a crack", None, &mut told).unwrap();
    assert!(matches!(&told[0].what, What::OperationFinished(done) if done.pieces_good == 8));
    assert!(matches!(&told[1].what, What::OperationScrapped(lost) if lost.pieces_scrapped == 10));
}

#[test]
fn nothing_begins_while_a_person_says_that_the_machine_is_down() {
    let down = Options { down: true, ..OPTIONS };
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("a", 10, 30, 10)]);
    for told in [State(Producing), Count(7.0), Count(9.0), Time] {
        assert_eq!(follower.record(12 * MINUTE, told, &down), []);
    }
    assert_eq!(follower.record(20 * MINUTE, Time, &down), []);
    // It is up again, and has gone on.
    let told = follower.record(21 * MINUTE, Time, &OPTIONS);
    assert_eq!(describe(told), "20 started a");
}

/// Two hours at work, or one and one at rest; the end that is said, in minutes.
#[test]
fn energy_is_modelled_as_the_plant_says_or_else_the_list_and_until_the_end() {
    let plants = Some(Power { cutting_w: 3_000, ..Power::default() });
    let listed = Some(PowerModel { idle_w: 800, setup_w: 1_500, cutting_w: 9_000 });
    for (power, listed, rest_min, end_min, energy_wh) in [
        (plants, listed, 120, 120, 6_000),
        (None, listed, 120, 120, 18_000),
        (None, None, 120, 120, 12_000),
        (None, listed, 120, 60, 9_000),
        (None, listed, 60, 60, 9_000),
    ] {
        let options = Options { power, ..OPTIONS };
        let mut follower = JobTracker::default();
        follower.set_items(vec![DispatchItem { power: listed, ..item("a", 0, 240, 12) }]);
        follower.record(0, State(Producing), &options);
        follower.record(rest_min * MINUTE, State(Idle), &options);
        follower.record(120 * MINUTE, Time, &options);
        let (mut told, at_ms) = (Vec::new(), Some(end_min * MINUTE));
        let done = by_hand::ManualFinish { at_ms, ..by_hand::ManualFinish::default() };
        follower.finish_by_hand(120 * MINUTE, &done, &mut told).unwrap();
        let What::OperationFinished(finished) = &told[0].what else { panic!("{told:?}") };
        assert_eq!(finished.energy_wh, energy_wh, "{power:?}, {listed:?}, {rest_min}, {end_min}");
    }
}

#[test]
fn what_was_counted_unseen_is_the_items_only_if_it_must_have_begun_meanwhile() {
    for (before, start_min, counted) in [(Producing, 30, 0), (Idle, 30, 0), (Idle, 27, 5), (Producing, 3, 5)]
    {
        let mut follower = JobTracker::default();
        follower.set_items(vec![item("a", start_min, 30, 9)]);
        let told = [
            (0, Count(0.0)),
            (0, Observation::Meter(0.0)),
            (5, State(before)),
            (28, State(Unknown)),
            (32, State(Producing)),
            (32, Count(5.0)),
            (32, Observation::Meter(500.0)),
        ];
        for (minute, told) in told {
            follower.record(minute * MINUTE, told, &OPTIONS);
        }
        let running = follower.running.as_ref().unwrap();
        let own = (running.counted, running.energy.metered_wh.unwrap_or(0.0));
        assert_eq!(own, (counted, f64::from(counted) * 100.0), "{before:?}, due after {start_min} min");
    }
}

#[test]
fn own_work_before_the_start_is_not_the_job() {
    let told = "5 cuts, 32, 35 rests, 36 cuts";
    assert_eq!(story(vec![item("a", 30, 40, 5)], told), "36 started a");
}

#[test]
fn work_that_is_begun_minutes_early_has_its_first_piece() {
    let told = "0 #0, 22 cuts, 28 #1, 34 #2";
    let seen = story(vec![item("a", 30, 12, 2)], told);
    assert_eq!(seen, "22 started a, 34 finished a good 2 in 12 min");
}

/// Each piece that is put in by hand is activity of its own.
#[test]
fn what_the_plant_makes_piece_by_piece_before_the_start_is_its_own() {
    let own = (0..6).map(|n| format!("{} cuts, {} #{}, {1} rests", 5 * n, 5 * n + 4, n + 1));
    let told = format!("0 #0, {}, 31 cuts", own.collect::<Vec<_>>().join(", "));
    assert_eq!(story(vec![item("a", 30, 360, 3)], &told), "31 started a");
}

/// The last of four is left for the morning.
#[test]
fn a_piece_that_was_not_begun_is_not_written_off() {
    let told = "0 #0, 0 cuts, 370 #3, 371 rests, 900, 1400 cuts, 1520 #4, 1520 rests, 1523";
    let seen = story(vec![item("a", 0, 480, 4)], told);
    assert_eq!(seen, "0 started a, 1520 finished a good 4 in 1520 min");
}

#[test]
fn a_piece_that_was_scrapped_is_not_taken_from_the_next_job_and_half_a_job_goes_on_after_a_break() {
    for (counted, expected) in [
        (9, "10 started a, 69 finished a good 9 in 59 min, 86 started b"),
        (5, "10 started a, 104 finished a good 10 in 94 min"),
    ] {
        let told =
            format!("0 #0, 10 cuts, 65 #{counted}, 69 rests, 86 cuts, 104 #{}, 104 rests, 107", counted + 5);
        assert_eq!(story(vec![item("a", 10, 60, 10), item("b", 86, 60, 10)], &told), expected);
    }
}

#[test]
fn the_last_piece_may_have_been_made_unseen() {
    let told = "0 #0, 10 cuts, 52 #9, 55 unseen, 90 rests, 90 #10";
    let seen = story(vec![item("a", 10, 60, 10)], told);
    assert_eq!(seen, "10 started a, 90 finished a good 10 in 80 min");
}

#[test]
fn a_machine_that_nobody_sees_is_not_at_rest() {
    let told = "10 cuts, 40 unseen, 60 cuts, 90 rests, 104, 106";
    let seen = story(vec![item("a", 10, 40, 5)], told);
    assert_eq!(seen, "10 started a, 90 finished a good 5 in 80 min");
}

/// It was at rest when it was lost on Friday: what it does on Monday is the next one's.
#[test]
fn a_machine_that_was_lost_at_rest_has_not_gone_on() {
    let told = "10 cuts, 50 rests, 55 unseen, 3600 cuts, 3601";
    let seen = story(vec![item("a", 10, 40, 5), item("b", 3_600, 40, 5)], told);
    let expected = "10 started a, 50 finished a good 5 in 40 min, 3600 started b";
    assert_eq!(seen, expected);
}

/// Broken off, or ended and cleared while the line was down: a person says what became of it, and the next one begins.
#[test]
fn a_job_that_was_broken_off_or_is_gone_does_not_take_the_next_ones_work() {
    for after in [vec![job("a/0", Standing::Aborted)], vec![]] {
        let mut follower = JobTracker::default();
        follower.set_items(vec![item("a", 10, 30, 10), item("b", 40, 30, 10)]);
        list_jobs(&mut follower, 11, &[job("a/0", Standing::AtWork)]);
        assert_eq!(list_jobs(&mut follower, 20, &after), []);
        let told: Vec<_> = [(41, Standing::AtWork), (60, Standing::Done)]
            .into_iter()
            .flat_map(|(minute, standing)| list_jobs(&mut follower, minute, &[job("b/0", standing)]))
            .collect();
        let expected = "41 started b, 60 finished b good 10 in 19 min";
        assert_eq!(describe(told), expected, "{after:?}");
    }
}

#[test]
fn a_counter_that_is_corrected_has_counted_nothing() {
    let told = "0 #57, 10 cuts, 12 #56, 13 #57";
    assert_eq!(story(vec![item("a", 10, 30, 10)], told), "10 started a");
}

#[test]
fn power_is_not_reckoned_on_while_nobody_sees_the_machine() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("a", 0, 6_000, 10)]);
    let told = [
        (0, State(Producing)),
        (0, Observation::Power(Some(6_000.0))),
        (60, State(Unknown)),
        (3_000, State(Producing)),
        (3_000, Observation::Power(None)),
        (3_060, Time),
    ];
    for (minute, told) in told {
        follower.record(minute * MINUTE, told, &OPTIONS);
    }
    let energy = &follower.running.as_ref().unwrap().energy;
    assert_eq!((energy.integrated_wms, energy.integrated_ms), (6_000.0 * 3.6e6, 60 * MINUTE));
}

/// When the current operation is expected to end, in minutes, as was last reported.
fn expected(events: Vec<MachineEvent>) -> Option<i64> {
    events.into_iter().rev().find_map(|event| match event.what {
        What::OperationProgress(progress) => Some(progress.expected_end_s / 60),
        _ => None,
    })
}

#[test]
fn a_piece_that_is_at_work_makes_nothing_late_until_its_time_is_up() {
    let mut follower = JobTracker::default();
    // Two pieces of an hour each.
    follower.set_items(vec![item("a", 0, 120, 2)]);
    follower.record(0, Count(0.0), &OPTIONS);
    follower.record(0, State(Producing), &OPTIONS);
    assert_eq!(expected(follower.record(60 * MINUTE, Count(1.0), &OPTIONS)), Some(120));
    assert_eq!(expected(follower.record(115 * MINUTE, Time, &OPTIONS)), Some(120));
    assert_eq!(expected(follower.record(135 * MINUTE, Time, &OPTIONS)), Some(135));
}

/// A hundred pieces from 8 to 18 o'clock, in minutes since then. Forty are counted at noon, by a person or as pallets of ten.
#[test]
fn what_was_made_since_the_last_count_puts_the_end_off_no_further() {
    let follower = || {
        let mut follower = JobTracker::default();
        follower.set_items(vec![item("a", 0, 600, 100)]);
        follower.record(0, Count(0.0), &OPTIONS);
        follower.record(0, State(Producing), &OPTIONS);
        follower
    };
    let (mut by_person, mut by_pallet) = (follower(), follower());
    for (at_min, pieces) in [(60, 10.0), (120, 20.0), (180, 30.0), (240, 40.0)] {
        by_pallet.record(at_min * MINUTE, Count(pieces), &OPTIONS);
    }
    by_person.record(240 * MINUTE, Time, &OPTIONS);
    by_person.count_by_hand(240 * MINUTE, 40, Some(510 * MINUTE), &mut Vec::new()).unwrap();
    assert_eq!(expected(by_pallet.record(295 * MINUTE, Time, &OPTIONS)), Some(600));
    for (at_min, end_min) in [(360, 510), (525, 600), (615, 615)] {
        let told = by_person.record(at_min * MINUTE, Time, &OPTIONS);
        assert_eq!(expected(told), Some(end_min), "after {at_min} min");
    }
}

/// It is listed for the day after tomorrow, and the connection is lost: the list stays as it is.
#[test]
fn what_is_begun_days_early_ends_days_early() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("a", 2_880, 240, 1)]);
    let mut told = follower.record(0, State(Producing), &OPTIONS);
    follower.start_by_hand(0, None, false, None, &OPTIONS, &mut told).unwrap();
    assert_eq!(expected(follower.record(15 * MINUTE, Time, &OPTIONS)), Some(240));
    told.extend(follower.record(240 * MINUTE, State(Idle), &OPTIONS));
    told.extend(follower.record(256 * MINUTE, Time, &OPTIONS));
    assert_eq!(describe(told), "0 started a, 240 finished a good 1 in 240 min");
}

/// A night lies in its time. The coordinator knows of it, and reckons the end by what is left.
#[test]
fn what_pauses_and_is_begun_early_does_not_insist_on_its_listed_end() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![DispatchItem { splittable: true, end_s: 1_800 * 60, ..item("a", 10, 720, 1) }]);
    follower.record(0, State(Producing), &OPTIONS);
    assert_eq!(expected(follower.record(15 * MINUTE, Time, &OPTIONS)), Some(720));
}

#[test]
fn a_machine_at_rest_puts_its_work_off_no_further() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("a", 0, 120, 2)]);
    follower.record(0, State(Producing), &OPTIONS);
    follower.record(40 * MINUTE, State(Idle), &OPTIONS);
    assert_eq!(expected(follower.record(110 * MINUTE, Time, &OPTIONS)), Some(120));
    assert_eq!(expected(follower.record(130 * MINUTE, Time, &OPTIONS)), Some(130));
}

#[test]
fn a_persons_word_on_pieces_and_end_stands_and_the_machine_says_when_it_is_done() {
    let mut follower = JobTracker::default();
    follower.set_items(vec![item("a", 0, 52, 10)]);
    follower.record(0, State(Producing), &OPTIONS);
    let mut told = Vec::new();
    follower.count_by_hand(20 * MINUTE, 4, Some(90 * MINUTE), &mut told).unwrap();
    assert_eq!(expected(told), Some(90));
    assert_eq!(expected(follower.record(40 * MINUTE, Time, &OPTIONS)), Some(90));
    follower.record(50 * MINUTE, State(Idle), &OPTIONS);
    assert_eq!(describe(follower.record(74 * MINUTE, Time, &OPTIONS)), "", "a break, perhaps");
    let told = follower.record(75 * MINUTE, Time, &OPTIONS);
    assert_eq!(describe(told), "50 finished a good 10 in 50 min");
}

#[test]
fn an_hourly_slot_ends_only_by_the_clock() {
    let mut tracker = JobTracker::default();
    tracker.set_items(vec![DispatchItem { is_slot: true, ..item("a", 10, 120, 1) }, item("b", 130, 60, 1)]);
    let observed = read(
        "0 rests, 0 #0, 10 cuts, 110 #1, 110 ends, 110 rests, 120 cuts, 125 #2, 125 rests, 131, 135 cuts",
    );
    let events = observed.flat_map(|(minute, what)| tracker.record(minute * MINUTE, what, &OPTIONS));
    assert_eq!(describe(events.collect()), "10 started a, 130 finished a good 1 in 120 min, 135 started b");
}
