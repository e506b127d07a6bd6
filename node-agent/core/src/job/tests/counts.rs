//! Tests of measured, entered and assumed counts, on ten pieces of five minutes each.

use super::super::by_hand::ManualFinish;
use super::*;
use millpool_proto::v1::CountSource;

/// Cycles of five minutes, with a pause after each. `end` gives the observation at a cycle's end.
fn cycles(count: i64, pause_min: i64, end: impl Fn(i64) -> String) -> String {
    let cycle = |number: i64| {
        let start = (number - 1) * (5 + pause_min);
        format!("{start} cuts, {0} rests, {0} {1}", start + 5, end(number))
    };
    (1..=count).map(cycle).collect::<Vec<_>>().join(", ")
}

/// The tracker after the observations, and the good pieces if the operation has finished.
fn play(observed: &str) -> (JobTracker, Option<u32>) {
    let mut tracker = JobTracker::default();
    tracker.set_items(vec![item("a", 0, 50, 10)]);
    let events = read(observed).flat_map(|(minute, what)| tracker.record(minute * MINUTE, what, &OPTIONS));
    let good = events.fold(None, |good, event| match event.what {
        What::OperationFinished(finished) => Some(finished.pieces_good),
        _ => good,
    });
    (tracker, good)
}

#[test]
fn only_ten_cycles_finish_ten_pieces_with_or_without_program_ends() {
    for end in ["ends", ""] {
        for pause_min in [0, 1, 4, 12] {
            for count in 1..=10 {
                let observed = format!("{}, 600", cycles(count, pause_min, |_| end.to_owned()));
                let (tracker, good) = play(&observed);
                let code = tracker.operation_fault().map(|fault| fault.code);
                let expected = if count == 10 { (Some(10), None) } else { (None, Some("count_needed")) };
                assert_eq!((good, code.as_deref()), expected, "{observed}");
            }
        }
    }
}

#[test]
fn holds_faults_gaps_and_aborted_runs_support_no_count() {
    let six = cycles(6, 0, |_| "ends".to_owned());
    for observed in [
        "0 cuts, 30 rests",
        "0 #0, 0 cuts, 25 #10, 30 #12, 30 rests",
        "0 cuts, 15 waits, 40 cuts, 55 rests",
        "0 cuts, 15 fault, 40 cuts, 55 rests",
        "0 rests, 1 unseen, 5 cuts, 6 rests",
        &format!("{six}, 30 cuts, 31 ends, 32 ends, 33 ends, 34 ends, 34 rests"),
    ] {
        assert_eq!(play(&format!("{observed}, 600")).1, None, "{observed}");
    }
}

#[test]
fn a_person_must_give_the_number_that_is_asked_for() {
    let (mut tracker, _) = play(&format!("{}, 90", cycles(6, 1, |_| "ends".to_owned())));
    assert!(tracker.operation_fault().unwrap().message.english().contains("ends number 6 for a lot of 10"));

    let mut finish = |good| {
        tracker.finish_by_hand(
            90 * MINUTE,
            &ManualFinish { good, ..ManualFinish::default() },
            &mut Vec::new(),
        )
    };
    assert!(finish(None).is_err());
    assert_eq!(finish(Some(6)).unwrap(), "a/0 finished: 6 good");
    assert_eq!(tracker.operation_fault(), None);
}

/// A machine that works on a lot planned at 300 s a piece.
struct Shop {
    tracker: JobTracker,
    now_s: i64,
    events: Vec<MachineEvent>,
}

/// What a machine signals after the cycle with this number.
type Signal = fn(u32) -> Observation;
const ENDS: Signal = |_| Completed;
const LAMP: Signal = |_| Time;
const COUNTER: Signal = |number| Count(number.into());

impl Shop {
    fn new(pieces: u32) -> Self {
        let mut tracker = JobTracker::default();
        tracker.set_items(vec![item("a", 0, pieces * 5, pieces)]);
        Self { tracker, now_s: 0, events: Vec::new() }.show(Count(0.0), 0)
    }

    fn show(mut self, observation: Observation, for_s: i64) -> Self {
        self.events.extend(self.tracker.record(self.now_s * 1000, observation, &OPTIONS));
        self.now_s += for_s;
        self
    }

    fn run(self, numbers: std::ops::RangeInclusive<u32>, cut_s: i64, pause_s: i64, signal: Signal) -> Self {
        numbers.fold(self, |shop, number| {
            shop.show(State(Producing), cut_s).show(State(Idle), 0).show(signal(number), pause_s)
        })
    }

    fn rest(self) -> Self {
        self.show(State(Idle), 7_200).show(Time, 0)
    }

    /// The finish, or else the request for a count.
    fn outcome(self) -> String {
        let shop = self.rest();
        let finished = shop.events.iter().find_map(|event| match &event.what {
            What::OperationFinished(done) => Some(format!("{} {:?}", done.pieces_good, done.count_source())),
            _ => None,
        });
        finished.unwrap_or_else(|| shop.tracker.operation_fault().unwrap().message.to_string())
    }
}

#[test]
fn after_a_request_only_a_matching_total_finishes() {
    for (signal, finished) in [(ENDS, "10 Measured"), (COUNTER, "10 Measured"), (LAMP, "10 Assumed")] {
        for pause_s in [20, 240] {
            for total in 7..=20 {
                let asked = Shop::new(10).run(1..=6, 290, pause_s, signal).rest();
                let outcome = asked.run(7..=total, 290, pause_s, signal).outcome();
                let expected = if total == 10 { finished } else { "stays open" };
                assert!(outcome.contains(expected), "{total}, {pause_s} s: {outcome}");
            }
        }
    }
}

#[test]
fn the_next_setup_finishes_a_lot_that_was_completed_after_a_break() {
    let items = vec![item("a", 0, 50, 10), item("b", 100, 50, 10)];
    let after_lunch =
        |rest| story(items.clone(), &format!("0 #0, 0 cuts, 40 #8, 40 rests, 70, 100 cuts, {rest}"));
    let finished = "0 started a, 110 finished a good 10 in 110 min";

    assert_eq!(
        after_lunch("110 #10, 110 rests, 111 setup, 130 cuts, 135 #11"),
        format!("{finished}, 111 started b")
    );
    assert_eq!(after_lunch("110 #10, 110 setup, 130 cuts"), format!("{finished}, 110 started b"));

    for unclear in
        ["105 #9, 105 setup, 130", "115 #11, 115 setup, 130", "110 #10, 110 setup, 111 cuts, 116 #11"]
    {
        assert_eq!(after_lunch(unclear), "0 started a", "{unclear}");
    }
}

#[test]
fn the_next_setup_finishes_a_lot_of_program_ends() {
    let changed_over = Shop::new(10).run(1..=10, 280, 20, ENDS).show(State(Setup), 1_200);
    assert_eq!(changed_over.run(1..=3, 280, 20, ENDS).outcome(), "10 Measured");
}

#[test]
fn unclear_evidence_asks_with_the_raw_signals() {
    for (pieces, cycles, cut_s, pause_s, signal, expected) in [
        (10, 6, 400, 20, LAMP, "no count"),
        (10, 6, 500, 20, LAMP, "no count"),
        (10, 1, 2_420, 20, LAMP, "no count"),
        (10, 10, 150, 40, LAMP, "no count"),
        (10, 10, 150, 40, ENDS, "ends number 10 "),
        (10, 20, 150, 40, ENDS, "10 Assumed"),
        (10, 10, 60, 240, ENDS, "ends number 10 "),
        (10, 10, 140, 20, ENDS, "ends number 10 "),
        (10, 11, 170, 20, ENDS, "ends number 11 "),
        (100, 99, 283, 20, ENDS, "ends number 99 "),
        (10, 11, 140, 20, COUNTER, "rose by 11 "),
    ] {
        let outcome = Shop::new(pieces).run(1..=cycles, cut_s, pause_s, signal).outcome();
        assert!(outcome.contains(expected), "{cycles} of {cut_s} s: {outcome}");
    }

    let held = (0..7).fold(Shop::new(10), |shop, _| shop.show(State(Producing), 290).show(State(Held), 70));
    assert!(held.outcome().contains("no count"));
}

#[test]
fn a_pallet_counter_that_resets_at_its_target_loses_no_piece() {
    let shop = Shop::new(20).run(1..=10, 580, 20, |number| COUNTER(number * 2 % 20));
    assert_eq!(shop.outcome(), "20 Measured");
}

#[test]
fn a_reset_after_an_aborted_piece_adds_none() {
    for (state, for_s) in [(Blocked, 60), (Held, 5), (Idle, 60)] {
        let aborted = Shop::new(10).run(1..=4, 280, 20, COUNTER).show(State(Producing), 250);
        let reset = aborted.show(State(state), for_s).show(State(Idle), 0).show(Count(0.0), 60);
        assert!(reset.run(1..=5, 280, 20, COUNTER).outcome().contains("rose by 9 "));
    }
}

#[test]
fn a_planned_quantity_that_disagrees_is_not_entered() {
    let mut shop = Shop::new(10).run(1..=6, 280, 20, ENDS);
    shop.tracker.finish_by_hand(shop.now_s * 1000, &ManualFinish::default(), &mut shop.events).unwrap();
    assert_eq!(shop.outcome(), "10 Assumed");
}

#[test]
fn a_count_has_a_source() {
    let source = |tracker: &JobTracker| tracker.running.as_ref().unwrap().count_source();
    assert_eq!(source(&play("0 #0, 0 cuts, 5 #1").0), CountSource::Measured);
    assert_eq!(source(&play(&cycles(10, 1, |_| "ends".to_owned())).0), CountSource::Measured);

    let (mut tracker, _) = play("0 cuts, 50 rests");
    assert_eq!(source(&tracker), CountSource::Assumed);
    tracker.count_by_hand(50 * MINUTE, 10, None, &mut Vec::new()).unwrap();
    assert_eq!(source(&tracker), CountSource::Entered);
}

#[test]
fn a_counter_that_resets_at_its_target_loses_no_piece() {
    for target in 2..=10 {
        for first in 0..target {
            let unsampled = |count| cycles(count, 1, |number| format!("#{}", (first + number) % target));
            assert_eq!(play(&format!("0 #{first}, {}", unsampled(9))).1, None);
            assert_eq!(play(&format!("0 #{first}, {}", unsampled(10))).1, Some(10), "{first} of {target}");
        }
    }
}

#[test]
fn other_falls_to_zero_add_no_piece() {
    for (case, observed) in [
        ("the target is sampled", "10 #52, 10 #0"),
        ("a reset early in a cycle", "6 #0, 10 #1"),
        ("a reset late in a cycle", "9 #0, 10 #1"),
        ("a gateway restarts", "9 #0, 9 #51, 10 #52"),
        ("a reset after a scrapped piece", "9 rests, 15 #0, 15 cuts, 20 #1"),
    ] {
        let (tracker, _) = play(&format!("0 #50, 0 cuts, 5 #51, {observed}"));
        assert_eq!(tracker.running.unwrap().counted, 2, "{case}");
    }
}

#[test]
fn a_cancellation_is_shown_and_the_next_operation_can_start() {
    let (mut tracker, _) = play("0 cuts, 10");
    tracker.set_items(vec![item("b", 50, 50, 10)]);
    assert_eq!(tracker.operation_fault().unwrap().code, "operation_withdrawn");

    let response = tracker.count_by_hand(10 * MINUTE, 2, None, &mut Vec::new()).unwrap();
    assert!(response.contains("a/0 has left the dispatch list"), "{response}");

    let response = tracker.start_by_hand(11 * MINUTE, None, false, None, &OPTIONS, &mut Vec::new());
    assert_eq!(response.unwrap(), "b/0 started");
    assert_eq!(tracker.operation_fault(), None);
}

#[test]
fn a_finish_reports_the_source_of_its_count() {
    let source = |event: MachineEvent| match event.what {
        What::OperationFinished(finished) => Some(finished.count_source()),
        _ => None,
    };

    for (end, expected) in [("ends", CountSource::Measured), ("", CountSource::Assumed)] {
        let mut tracker = JobTracker::default();
        tracker.set_items(vec![item("a", 0, 50, 10)]);
        let observed = format!("{}, 600", cycles(10, 1, |_| end.to_owned()));
        let mut events =
            read(&observed).flat_map(|(minute, what)| tracker.record(minute * MINUTE, what, &OPTIONS));
        assert_eq!(events.find_map(source), Some(expected));
    }

    let (mut tracker, _) = play("0 cuts, 30 rests");
    let mut events = Vec::new();
    let finish = ManualFinish { good: Some(6), ..ManualFinish::default() };
    tracker.finish_by_hand(30 * MINUTE, &finish, &mut events).unwrap();
    assert_eq!(events.into_iter().find_map(source), Some(CountSource::Entered));
}
