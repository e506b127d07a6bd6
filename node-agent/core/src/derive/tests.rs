//! Tests of counts, states and times that disagree, on a lot planned at 300 s a piece.

use super::*;
use crate::event::Time;
use crate::history::History;
use crate::manual_report::ManualReport;
use crate::samples::{Reading, Readings};
use MachineState::{Blocked, Held, Idle, Producing, Setup, Unknown};
use millpool_proto::v1::DispatchItem;
use millpool_proto::v1::agent_event::What;

const START_S: i64 = 1_800_000_000;

/// A control, with an agent that restarts from its checkpoint before each change of state.
#[derive(Default)]
struct Machine {
    history: History,
    rules: StateRules,
    readings: Readings,
    lot: DispatchItem,
    /// The state apart from alarms.
    state: MachineState,
    alarms: Vec<&'static str>,
    /// None on a machine that signals program ends.
    count: Option<f64>,
    now_s: i64,
    events: Vec<MachineEvent>,
}

impl Watched for Machine {
    fn history(&self) -> &History {
        &self.history
    }

    fn history_mut(&mut self) -> &mut History {
        &mut self.history
    }

    fn memory(&self) -> Vec<u8> {
        serde_json::to_vec(&self.history).unwrap()
    }

    fn read(&self) -> Vec<Reading> {
        Vec::new()
    }

    fn readings_mut(&mut self) -> &mut Readings {
        &mut self.readings
    }
}

impl Source for Machine {
    fn signalled_state(&self) -> MachineState {
        if self.alarms.is_empty() { self.state } else { Blocked }
    }

    fn state_rules(&mut self) -> &mut StateRules {
        &mut self.rules
    }

    fn blockage(&self) -> Blockage {
        Blockage::new(self.alarms.iter().map(|alarm| (*alarm).to_owned()), self.state)
    }
}

impl Machine {
    fn with_ends(quantity: u32) -> Self {
        let run_s = quantity * 300;
        let lot = DispatchItem {
            booking_id: "a".into(),
            start_s: START_S,
            end_s: START_S + i64::from(run_s),
            run_s,
            quantity,
            ..DispatchItem::default()
        };
        Self { lot, state: Idle, now_s: START_S, ..Self::default() }
    }

    fn with_counter(quantity: u32) -> Self {
        Self { count: Some(40.0), ..Self::with_ends(quantity) }.be(Idle, 0)
    }

    fn restart(&mut self) {
        self.history = serde_json::from_slice(&self.memory()).unwrap();
        self.history.set_items(vec![self.lot.clone()]);
    }

    fn observe(&mut self, end: Option<Observation>) {
        let now_ms = self.now_s * 1000;
        let measurements = Vec::from_iter(self.count.map(Observation::Count).or(end));
        let mut batch = Batch::snapshot(self, now_ms);
        batch.observe(now_ms, &measurements, None);

        let events = batch.finish(now_ms);
        self.events.extend(events);
    }

    /// Stays in a state, and is polled every ten seconds.
    fn be(mut self, state: MachineState, for_s: i64) -> Self {
        self.state = state;
        self.restart();
        self.observe(None);

        let until_s = self.now_s + for_s;
        while self.now_s < until_s {
            self.now_s = until_s.min(self.now_s + 10);
            self.observe(None);
        }
        self
    }

    /// Signals pieces, at the same moment as a state.
    fn signal(mut self, state: MachineState, pieces: f64) -> Self {
        self.state = state;
        self.count = self.count.map(|count| count + pieces);
        self.observe(Some(Observation::Completed));
        self
    }

    fn alarms(mut self, alarms: &[&'static str]) -> Self {
        self.alarms = alarms.to_vec();
        self
    }

    fn times(self, times: u32, act: impl Fn(Self) -> Self) -> Self {
        (0..times).fold(self, |machine, _| act(machine))
    }

    /// Runs a program to its M30.
    fn run(self, state: MachineState, for_s: i64) -> Self {
        self.be(state, for_s).signal(Idle, 1.0).be(Idle, 20)
    }

    fn pieces(self, pieces: u32) -> Self {
        self.times(pieces, |machine| machine.run(Producing, 280))
    }

    /// Stops a piece and presses Reset, which signals a program end but raises no counter.
    fn abort(self, after_s: i64, stop: MachineState) -> Self {
        self.be(Producing, after_s).be(stop, 30).signal(Idle, 0.0).be(Idle, 20)
    }

    /// Makes a piece in single-block mode. The last block is too short to be seen.
    fn single_block(self) -> Self {
        self.times(14, |machine| machine.be(Producing, 20).be(Held, 15)).signal(Idle, 1.0).be(Idle, 20)
    }

    fn report(&self) -> Vec<String> {
        let describe = |event: &MachineEvent| {
            let what = match &event.what {
                What::OperationStarted(_) => "started".to_owned(),
                What::OperationFinished(done) => format!("{} {:?}", done.pieces_good, done.count_source()),
                What::MachineDown(_) => "down".to_owned(),
                What::MachineUp(_) => "up".to_owned(),
                _ => return None,
            };
            Some(format!("{} {what}", event.at_ms / 1000 - START_S))
        };
        self.events.iter().filter_map(describe).collect()
    }

    /// After a long rest: the request for a count, or else the last report.
    fn outcome(self) -> String {
        let machine = self.be(Idle, 3_600);
        let request = machine.history.operation_fault().map(|fault| fault.message.to_string());
        request.or(machine.report().pop()).unwrap_or_default()
    }

    #[track_caller]
    fn expect(self, expected: &str) {
        let outcome = self.outcome();
        assert!(outcome.contains(expected), "{outcome}");
    }
}

/// Something that a machinist does between two pieces, and that makes none.
type Mishap = fn(Machine) -> Machine;

const MISHAPS: [(&str, Mishap); 6] = [
    ("an MDI block", |machine| machine.run(Setup, 5)),
    ("a program test", |machine| machine.run(Setup, 280)),
    ("a warm-up", |machine| machine.run(Producing, 30)),
    ("a stop and Reset", |machine| machine.abort(130, Held)),
    ("a late fault and Reset", |machine| machine.abort(275, Blocked)),
    ("a broken tool, changed in MDI", |machine| machine.abort(240, Held).run(Setup, 10)),
];

#[test]
fn no_two_mishaps_make_a_piece_or_lose_one() {
    let pairs = MISHAPS.iter().flat_map(|first| MISHAPS.iter().map(move |second| (first, second)));
    let mut wrong = Vec::new();

    for ((first_name, first), (second_name, second)) in pairs {
        for new in [Machine::with_counter, Machine::with_ends] {
            for (before, made) in [(0, 5), (1, 5), (4, 5), (0, 3), (2, 3)] {
                let machine = second(first(new(5).pieces(before)).pieces(u32::from(before < 2)));
                let machine = machine.pieces(made - before - u32::from(before < 2));
                let signal = if machine.count.is_some() { "counter" } else { "ends" };
                let last_piece_s = machine.now_s - START_S - 20;

                let expected =
                    if made == 5 { format!("{last_piece_s} 5 Measured") } else { "stays open".into() };
                let outcome = machine.outcome();
                if !outcome.contains(&expected) {
                    wrong.push(format!(
                        "{signal}, {before} of {made}, {first_name}, {second_name}: {outcome}"
                    ));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn test_runs_are_named_and_a_person_gives_the_count() {
    let tested = || Machine::with_counter(10).pieces(3).run(Setup, 5).run(Setup, 5).pieces(2).run(Setup, 280);
    tested().pieces(2).expect("counter rose by 10 for a lot of 10, but 3 of those came in setup");
    tested().pieces(5).expect("10 Measured");
    Machine::with_counter(10).run(Setup, 280).pieces(9).expect("but 1 of those");

    let mut machine = tested().pieces(2);
    let mut finish = |good| {
        let report =
            ManualReport::Finish { operation: None, good, scrapped: 0, energy_wh: None, at_ms: None };
        machine.history.apply_report(machine.now_s * 1000, &report, &mut Vec::new())
    };
    assert!(finish(None).is_err());
    assert_eq!(finish(Some(7)).unwrap(), "a/0 finished: 7 good");
}

#[test]
fn the_next_job_does_not_make_up_for_a_doubtful_piece() {
    let proved_in_setup = Machine::with_counter(10).run(Setup, 600).pieces(9);
    proved_in_setup.be(Setup, 300).pieces(4).expect("stays open");
}

#[test]
fn an_aborted_program_is_no_piece_wherever_it_comes() {
    for before in [0, 1, 5, 9] {
        for (after_s, stop) in [(140, Held), (250, Held), (140, Producing)] {
            let aborted = || Machine::with_ends(10).pieces(before).abort(after_s, stop);
            aborted().pieces(9 - before).expect("program ends number 10 for a lot of 10, but 1 of those");
            aborted().pieces(10 - before).expect("10 Measured");
        }
    }
    Machine::with_ends(1).abort(250, Held).expect("stays open");
}

#[test]
fn a_first_piece_counts_in_single_block_mode_or_at_half_feed() {
    for new in [Machine::with_counter, Machine::with_ends] {
        for quantity in [2, 3, 10] {
            let expected = format!("{quantity} Measured");
            new(quantity).be(Setup, 600).single_block().pieces(quantity - 1).expect(&expected);
            new(quantity).run(Producing, 560).pieces(quantity - 1).expect(&expected);
        }
    }
    Machine::with_counter(1).single_block().expect("1 Measured");
    Machine::with_ends(10).times(10, Machine::single_block).expect("10 Measured");
}

#[test]
fn a_piece_that_is_resumed_after_a_tool_change_counts() {
    let broken = Machine::with_counter(10).pieces(4).abort(140, Held).run(Setup, 10);
    broken.run(Producing, 140).pieces(5).expect("10 Measured");
}

#[test]
fn the_runs_before_and_after_a_reset_count_if_they_make_a_whole_cycle() {
    for new in [Machine::with_counter, Machine::with_ends] {
        for before in [0, 4, 9] {
            for (first_s, second_s, expected) in [
                (250, 60, "10 Measured"),
                (60, 220, "10 Measured"),
                (20, 200, "10 Measured"),
                (150, 80, "but 1 of those"),
                (80, 140, "but 1 of those"),
            ] {
                let reset = new(10).pieces(before).be(Producing, first_s).be(Held, 30).be(Idle, 200);
                let outcome = reset.run(Producing, second_s).pieces(9 - before).outcome();
                assert!(outcome.contains(expected), "{before}, {first_s} s and {second_s} s: {outcome}");
            }
        }
    }
}

#[test]
fn slow_pieces_do_not_discredit_faster_ones() {
    let lots: [&[i64]; 5] = [
        &[400, 220],
        &[500, 400, 220, 220],
        &[280, 280, 280, 280, 280, 280, 180, 180, 180, 180],
        &[380, 220, 380, 220, 380, 220],
        &[300, 200, 380, 290, 310, 190, 400, 300, 330, 300],
    ];

    for new in [Machine::with_counter, Machine::with_ends] {
        for cuts_s in lots {
            let machine = new(cuts_s.len() as u32);
            let outcome =
                cuts_s.iter().fold(machine, |machine, cut_s| machine.run(Producing, *cut_s)).outcome();
            assert!(outcome.contains(&format!("{} Measured", cuts_s.len())), "{cuts_s:?}: {outcome}");
        }
    }
}

#[test]
fn a_run_that_ends_before_half_way_is_no_piece_in_a_slow_lot_either() {
    let slow = Machine::with_ends(5).times(4, |machine| machine.run(Producing, 400));
    slow.run(Producing, 190).expect("but 1 of those");
}

#[test]
fn quick_cuts_with_slow_loading_are_credited_from_the_first_piece() {
    let quick = |machine: Machine| machine.run(Producing, 60).be(Idle, 220);
    Machine::with_counter(4).times(4, quick).expect("4 Measured");

    // Two programs of one piece look the same, so a person confirms a lot of two.
    let outcome = Machine::with_counter(2).times(2, quick).outcome();
    assert!(outcome.contains("rose by 2 for a lot of 2") && !outcome.contains("of those"), "{outcome}");
}

#[test]
fn a_small_lot_counts_if_its_program_stops_before_each_end() {
    for quantity in 1..=3 {
        let stopped = |cut_s| {
            let piece = |machine: Machine| machine.be(Producing, cut_s).run(Held, 20);
            Machine::with_ends(quantity).times(quantity, piece)
        };
        stopped(270).expect(&format!("{quantity} Measured"));
        stopped(140).expect("stays open");
    }
}

#[test]
fn pieces_count_however_their_counts_are_spread() {
    let ways: [(&str, Mishap); 7] = [
        ("four in a cycle", |machine| machine.be(Producing, 1_100).signal(Idle, 4.0).be(Idle, 60)),
        ("four in a cycle, counted one by one", |machine| {
            machine.be(Producing, 900).times(4, |machine| machine.signal(Idle, 1.0).be(Idle, 2))
        }),
        ("a bar", |machine| {
            machine.times(4, |machine| machine.be(Producing, 250).signal(Producing, 1.0)).be(Held, 90)
        }),
        ("a batch", |machine| {
            machine.times(4, |machine| machine.be(Producing, 280).be(Idle, 20)).signal(Idle, 4.0)
        }),
        ("a batch that is counted in setup", |machine| {
            machine
                .times(4, |machine| machine.be(Producing, 280).be(Idle, 20))
                .be(Setup, 30)
                .signal(Idle, 4.0)
        }),
        ("quick cuts and slow loading", |machine| {
            machine.times(4, |machine| machine.run(Producing, 40).be(Idle, 240))
        }),
        ("a long and a short program, scaled to halves", |machine| {
            let half = |machine: Machine, for_s| machine.be(Producing, for_s).signal(Idle, 0.5).be(Idle, 20);
            machine.times(4, |machine| half(half(machine, 30), 230))
        }),
    ];

    for (way, four_pieces) in ways {
        let outcome = Machine::with_counter(20).times(5, four_pieces).outcome();
        assert!(outcome.contains("20 Measured"), "{way}: {outcome}");
    }
}

#[test]
fn a_counter_that_is_read_late_loses_no_piece() {
    let late = |machine: Machine| {
        let into_next_run = machine.be(Producing, 150).signal(Producing, 1.0);
        into_next_run.be(Producing, 130).signal(Idle, 1.0).be(Idle, 20)
    };
    Machine::with_counter(10)
        .times(5, |machine| late(machine.be(Producing, 280).be(Idle, 20)))
        .expect("10 Measured");
}

#[test]
fn a_piece_in_progress_counts_after_an_upgrade() {
    let mut machine = Machine::with_counter(10).pieces(4).be(Producing, 270);

    let mut stored = serde_json::to_value(&machine.history).unwrap();
    stored.as_object_mut().unwrap().remove("alarms").unwrap();
    for field in ["counted_cycles", "ended_cycles"] {
        stored["follower"]["running"].as_object_mut().unwrap().remove(field).unwrap();
    }
    machine.history = serde_json::from_value(stored).unwrap();

    machine.run(Producing, 10).pieces(5).expect("10 Measured");
}

#[test]
fn a_standing_alarm_is_disregarded_once_a_piece_is_made_under_it() {
    let machine = Machine::with_counter(10).alarms(&["link"]).be(Idle, 600).pieces(10).be(Idle, 3_600);
    assert_eq!(machine.report(), ["300 down", "880 up", "600 started", "3580 10 Measured"]);
    assert!(
        machine.history.alarm_fault().unwrap().message.english().contains("although link reports a fault")
    );

    let broken = machine.alarms(&["link", "servo"]).be(Idle, 300);
    assert_eq!(broken.report().last().unwrap(), "7500 down");

    let repaired = broken.alarms(&["link"]).be(Idle, 10);
    assert_eq!(repaired.history.state(), Idle);

    let cleared = repaired.alarms(&[]).be(Idle, 10);
    assert_eq!(cleared.history.alarm_fault(), None);
    assert_eq!(cleared.alarms(&["link"]).be(Idle, 10).history.state(), Blocked);
}

#[test]
fn an_alarm_in_the_middle_of_a_lot_costs_no_piece_and_no_downtime() {
    let alarmed = Machine::with_counter(10).pieces(2).be(Producing, 20).alarms(&["edit"]).run(Producing, 260);
    let machine = alarmed.pieces(3).alarms(&[]).pieces(4);
    assert_eq!(machine.report(), ["0 started", "2980 10 Measured"]);
}

#[test]
fn quick_pieces_under_an_alarm_are_all_counted() {
    let mut machine = Machine::with_counter(50).alarms(&["link"]);
    machine.lot.run_s = 500;
    machine.times(50, |machine| machine.be(Producing, 10).signal(Producing, 1.0)).expect("500 50 Measured");
}

#[test]
fn an_alarm_that_stops_the_machine_is_downtime_whatever_else_it_shows() {
    let cases: [(&str, Mishap); 4] = [
        ("the program stays active", |machine| machine.be(Producing, 400)),
        ("a count was on its way", |machine| {
            machine.be(Producing, 5).signal(Producing, 1.0).be(Producing, 400)
        }),
        ("the piece is finished", |machine| machine.run(Producing, 100).be(Idle, 400)),
        ("the fitter runs MDI blocks", |machine| machine.times(5, |machine| machine.run(Setup, 60))),
    ];

    for (case, act) in cases {
        let machine = act(Machine::with_counter(10).pieces(2).be(Producing, 180).alarms(&["oil"]));
        assert!(machine.history.is_down(), "{case}");
        assert_eq!((machine.history.state(), machine.history.alarm_fault()), (Blocked, None), "{case}");
    }
}

#[test]
fn a_lone_state_signal_that_the_counter_refutes_gives_no_state_and_no_downtime() {
    let stuck = Machine::with_counter(10).alarms(&["state"]).be(Unknown, 0);
    let machine = stuck.times(4, |machine| machine.be(Unknown, 280).signal(Unknown, 1.0));

    assert_eq!(machine.report(), ["300 down", "560 up"]);
    assert_eq!(machine.history.state(), Unknown);
    assert_eq!(machine.history.alarm_fault().unwrap().code, "alarm_disregarded");
}

#[test]
fn a_timestamp_is_believed_back_to_when_the_machine_was_last_seen() {
    let mut history = Machine::with_ends(1).be(Idle, 600).history;
    let seen_ms = (START_S + 600) * 1000;
    let now_ms = seen_ms + 7_200_000;

    for at_ms in [seen_ms - 60_000, seen_ms + 1, now_ms] {
        assert_eq!(history.time_of_change("run", Time::Source, Some(at_ms), now_ms), Some(at_ms));
    }
    assert_eq!(history.time_of_change("run", Time::Arrival, Some(0), now_ms), Some(now_ms));
    assert_eq!(history.timestamp_fault(now_ms), None);

    assert_eq!(history.time_of_change("run", Time::Source, Some(seen_ms - 61_000), now_ms), None);
    assert!(
        history
            .timestamp_fault(now_ms)
            .unwrap()
            .message
            .english()
            .starts_with("run changed with a timestamp")
    );
    assert_eq!(history.timestamp_fault(now_ms + 3_600_000), None);
}

#[test]
fn a_program_that_stops_before_each_end_is_judged_by_its_own_runs() {
    let piece = |machine: Machine| machine.be(Producing, 280).run(Held, 20);
    let warm = || Machine::with_ends(10).run(Producing, 20);

    warm().times(10, piece).expect("10 Measured");
    Machine::with_ends(10).run(Producing, 300).times(9, piece).expect("10 Measured");

    for short in [warm().times(9, piece), Machine::with_ends(10).times(9, piece).abort(180, Held)] {
        let outcome = short.outcome();
        assert!(!outcome.contains("Measured"), "{outcome}");
    }
}

#[test]
fn a_restarted_piece_does_not_discredit_the_others() {
    let restarted = Machine::with_counter(2).be(Producing, 200).be(Held, 20).be(Idle, 60).run(Producing, 190);
    restarted.run(Producing, 190).expect("2 Measured");
}

#[test]
fn an_abort_and_a_short_run_do_not_make_a_lot_of_one() {
    let aborted = Machine::with_counter(1).be(Producing, 140).be(Held, 20).be(Idle, 60);
    let outcome = aborted.run(Producing, 60).outcome();

    assert!(!outcome.contains("Measured"), "{outcome}");
}
