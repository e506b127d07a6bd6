//! Tests of pausing and resuming.

use super::by_hand::{ManualFinish, ManualPause};
use super::*;
use crate::manual_report::ReportError;
use millpool_proto::v1::OwnItem;

/// A machine whose agent restarts before every step.
#[derive(Default)]
struct Shop {
    tracker: JobTracker,
    items: Vec<DispatchItem>,
    events: Vec<MachineEvent>,
}

impl Shop {
    /// Four pieces of ten minutes, of which two are made by minute 20.
    fn half_done(first: DispatchItem) -> Self {
        let mut shop = Self::default();
        shop.list([first.clone(), item("b", 300, 20, 2)]);
        shop.play("0 #0, 0 cuts, 10 #1, 20 #2, 20 rests");
        shop.list([DispatchItem { running: true, pieces_made: 2, ..first }, item("b", 300, 20, 2)]);
        shop.events.clear();
        shop
    }

    fn restart(&mut self) {
        let jobs = std::mem::take(&mut self.tracker.listed);
        self.tracker = serde_json::from_slice(&serde_json::to_vec(&self.tracker).unwrap()).unwrap();
        self.tracker.set_items(self.items.clone());
        self.tracker.listed = jobs;
    }

    fn list(&mut self, items: impl Into<Vec<DispatchItem>>) {
        self.items = items.into();
        self.tracker.set_items(self.items.clone());
    }

    fn play(&mut self, observations: &str) {
        for (minute, observation) in read(observations) {
            self.restart();
            self.events.extend(self.tracker.record(minute * MINUTE, observation, &OPTIONS));
        }
    }

    fn start(&mut self, minute: i64, named: &str) -> Result<String, ReportError> {
        self.play(&minute.to_string());
        let named = named.parse().ok();
        self.tracker.start_by_hand(minute * MINUTE, named.as_ref(), false, None, &OPTIONS, &mut self.events)
    }

    fn pause(&mut self, minute: i64, pause: ManualPause) -> Result<String, ReportError> {
        self.play(&minute.to_string());
        self.tracker.pause_by_hand(minute * MINUTE, &pause, &mut self.events)
    }

    fn energy_wh(&self) -> u64 {
        match &self.events.last().unwrap().what {
            What::OperationFinished(finished) => finished.energy_wh,
            other => panic!("{other:?}"),
        }
    }

    fn story(&self) -> String {
        describe(self.events.clone())
    }
}

fn lot() -> DispatchItem {
    item("a", 0, 40, 4)
}

fn own_step() -> DispatchItem {
    DispatchItem { own: Some(OwnItem::default()), ..item("w", 0, 40, 4) }
}

/// The rest of [`lot`], as the list shows it.
fn rest(start_min: i64, pieces_made: u32) -> DispatchItem {
    DispatchItem { paused: true, pieces_made, start_s: start_min * 60, end_s: (start_min + 20) * 60, ..lot() }
}

#[test]
fn count_time_and_energy_continue_after_a_pause_without_a_new_list() {
    let mut shop = Shop::half_done(lot());
    shop.pause(20, ManualPause { until_ms: Some(100 * MINUTE), ..ManualPause::default() }).unwrap();
    shop.play("30 cuts, 40 #3, 50 #4, 50 rests");

    assert_eq!(shop.start(100, "").unwrap(), "a/0 resumed");
    shop.play("100 cuts, 110 #5, 120 #6");
    assert_eq!(shop.story(), "20 paused a good 2, 100 started a, 120 finished a good 4 in 40 min");
    assert_eq!(shop.energy_wh(), 4_000);
}

#[test]
fn a_backdated_pause_takes_back_the_time_since() {
    let mut shop = Shop::half_done(lot());
    shop.play("20 cuts, 50 rests");
    shop.pause(50, ManualPause { at_ms: Some(20 * MINUTE), ..ManualPause::default() }).unwrap();

    shop.start(100, "a").unwrap();
    shop.play("100 cuts, 110 #3, 120 #4");
    assert_eq!(shop.story(), "20 paused a good 2, 100 started a, 120 finished a good 4 in 40 min");
    assert_eq!(shop.energy_wh(), 4_000);
}

#[test]
fn the_work_for_which_a_person_has_paused_a_job_does_not_resume_it() {
    for is_at_console in [true, false] {
        let mut shop = Shop::half_done(lot());
        if is_at_console {
            shop.pause(20, ManualPause::default()).unwrap();
            shop.events.clear();
        }

        shop.list([rest(20, 2)]);
        shop.play("22 cuts, 32 #3, 42 #4, 42 rests");
        shop.list([rest(90, 2)]);
        shop.play("90 cuts, 100 #5, 110 #6");
        assert_eq!(shop.events, []);
    }
}

#[test]
fn a_persons_count_at_a_pause_replaces_a_higher_one_of_the_counter() {
    let lot = item("a", 0, 80, 8);
    let mut shop = Shop::half_done(lot.clone());
    shop.play("20 cuts, 25 #3, 30 #5, 30 rests");

    shop.list([DispatchItem { paused: true, pieces_made: 4, ..lot }]);
    assert_eq!(shop.tracker.paused_jobs[0].work.pieces_so_far(), 4);
}

#[test]
fn a_job_that_the_list_pauses_reports_nothing_until_activity_resumes_it() {
    let mut shop = Shop::half_done(lot());
    shop.list([rest(100, 2)]);
    shop.play("25 cuts, 35 #3, 45 #4, 45 rests, 80");
    assert_eq!(shop.events, []);

    shop.play("100 cuts, 110 #5, 120 #6");
    assert_eq!(shop.story(), "100 started a, 120 finished a good 4 in 40 min");
}

#[test]
fn a_job_that_the_list_resumes_continues_from_the_count_that_a_person_gave() {
    for (pieces_made, observations, expected) in [
        (3, "100 cuts, 110 #3", "110 finished a good 4 in 30 min"),
        (1, "100 cuts, 110 #3, 120 #4, 130 #5", "130 finished a good 4 in 50 min"),
    ] {
        let mut shop = Shop::half_done(lot());
        shop.list([rest(100, pieces_made)]);
        shop.play("100");
        shop.list([DispatchItem { paused: false, running: true, ..rest(100, pieces_made) }]);

        shop.play(observations);
        assert_eq!(shop.story(), expected);
    }
}

#[test]
fn a_list_that_lags_behind_a_second_pause_does_not_resume_the_job() {
    let mut shop = Shop::half_done(lot());
    shop.pause(20, ManualPause::default()).unwrap();
    shop.start(30, "a").unwrap();
    shop.pause(35, ManualPause::default()).unwrap();

    shop.list([rest(20, 2)]);
    shop.list([DispatchItem { paused: false, running: true, ..rest(30, 2) }]);
    assert_eq!(shop.tracker.operation(), None);
}

#[test]
fn starting_another_job_pauses_the_first() {
    let mut shop = Shop::half_done(lot());
    assert_eq!(shop.start(20, "b").unwrap(), "b/0 started; a/0 is paused");

    shop.play("20 cuts, 30 #3, 40 #4, 40 rests, 45 cuts, 55 #5, 65 #6");
    assert_eq!(
        shop.story(),
        "20 started b, 40 finished b good 2 in 20 min, 45 started a, 65 finished a good 4 in 40 min"
    );
}

#[test]
fn a_job_with_untracked_runs_has_their_count_and_no_measured_time() {
    let mut shop = Shop::default();
    shop.list([rest(100, 2)]);

    shop.play("0 #0, 100 cuts, 110 #1, 120 #2");
    assert_eq!(shop.story(), "100 started a, 120 finished a good 4 in 0 min");
    assert_eq!(shop.energy_wh(), 4_000);
}

#[test]
fn an_overtaken_job_is_resumed_or_ended_only_by_a_person() {
    let mut shop = Shop::half_done(lot());
    shop.list([DispatchItem { overtaken: true, ..rest(0, 2) }]);
    shop.play("30 cuts, 35 rests");
    assert_eq!(shop.events, []);

    let (named, now_ms, events) = ("a".parse().ok(), 35 * MINUTE, &mut Vec::new());
    let done = ManualFinish { good: Some(4), ..ManualFinish::default() };
    let finished = shop.tracker.clone().finish_named(now_ms, named.as_ref(), &done, events);
    let scrapped = shop.tracker.clone().scrap_by_hand(now_ms, named.as_ref(), "a crack", None, events);

    assert_eq!(finished.unwrap(), "a/0 finished: 4 good");
    assert_eq!(scrapped.unwrap(), "a/0 is scrapped and must be made again");
    assert_eq!(shop.start(35, "a").unwrap(), "a/0 resumed");
}

#[test]
fn a_new_attempt_does_not_continue_the_paused_one() {
    let mut shop = Shop::half_done(lot());
    shop.list([rest(100, 2)]);
    shop.list([DispatchItem { lost_s: 1_800, ..item("a", 100, 40, 4) }]);

    shop.play("100 cuts, 110 #3, 120 #4, 130 #5, 140 #6");
    assert_eq!(shop.story(), "100 started a, 140 finished a good 4 in 40 min");
}

#[test]
fn a_slot_is_never_paused() {
    let mut shop = Shop::half_done(DispatchItem { is_slot: true, ..lot() });

    assert_eq!(shop.pause(20, ManualPause::default()), Err(ReportError::Slot("a/0".into())));
    assert_eq!(shop.start(20, "b"), Err(ReportError::Slot("a/0".into())));
}

#[test]
fn a_job_on_the_machines_own_list_resumes_only_after_it_has_stopped() {
    let mut shop = Shop::half_done(lot());
    let show = |shop: &mut Shop, minute, standing| {
        shop.restart();
        describe(list_jobs(&mut shop.tracker, minute, &[job("a/0", standing)]))
    };
    show(&mut shop, 20, Standing::AtWork);
    shop.list([rest(20, 2)]);

    assert_eq!(show(&mut shop, 21, Standing::AtWork), "");
    assert_eq!(show(&mut shop, 22, Standing::Interrupted), "");
    assert_eq!(show(&mut shop, 60, Standing::AtWork), "60 started a");
}

#[test]
fn a_paused_own_step_restarts_with_the_pieces_that_are_left() {
    let mut shop = Shop::half_done(own_step());
    shop.pause(20, ManualPause::default()).unwrap();
    shop.start(30, "w").unwrap();

    shop.tracker.finish_by_hand(50 * MINUTE, &ManualFinish::default(), &mut shop.events).unwrap();
    assert_eq!(shop.story(), "20 paused w good 2, 30 started w, 50 finished w good 2 in 20 min");
}

#[test]
fn an_interrupted_own_step_keeps_its_count_and_its_start_pauses_the_pool_job() {
    let mut shop = Shop::half_done(own_step());
    shop.start(20, "b").unwrap();
    shop.list([
        DispatchItem { paused: true, pieces_made: 2, ..own_step() },
        DispatchItem { running: true, ..item("b", 20, 20, 2) },
    ]);

    assert_eq!(shop.start(25, "w").unwrap(), "w/0 resumed; b/0 is paused");
    shop.play("26 cuts, 36 #3, 46 #4");
    assert_eq!(shop.story(), "20 started b, 25 started w, 46 finished w good 4 in 41 min");
}
