//! Tests of own orders beside pool work.

use super::*;
use millpool_proto::v1::OwnItem;

fn own(start_min: i64, run_min: u32, quantity: u32, is_assumed: bool) -> DispatchItem {
    let own = Some(OwnItem { is_assumed, ..OwnItem::default() });
    DispatchItem { own, splittable: true, ..item("w", start_min, run_min, quantity) }
}

fn play(tracker: &mut JobTracker, observations: &str) -> String {
    describe(
        read(observations).flat_map(|(minute, one)| tracker.record(minute * MINUTE, one, &OPTIONS)).collect(),
    )
}

#[test]
fn own_work_pauses_for_pool_work_and_keeps_its_count() {
    let items = vec![DispatchItem { end_s: 130 * 60, ..own(10, 80, 4, false) }, item("b", 50, 40, 2)];
    let seen = story(
        items,
        "0 #0, 10 cuts, 30 #1, 49 #2, 49 rests, 51 cuts, 70 #3, 90 #4, 90 rests, 92 cuts, 110 #5, 130 #6",
    );
    assert_eq!(
        seen,
        "10 started w, 51 started b, 90 finished b good 2 in 39 min, 130 finished w good 4 in 77 min"
    );
}

#[test]
fn own_work_that_never_began_does_not_block_pool_work() {
    assert_eq!(story(vec![own(10, 200, 4, false), item("b", 50, 40, 2)], "50 cuts"), "50 started b");
    assert_eq!(story(vec![own(10, 20, 4, false), item("b", 50, 40, 2)], "40 cuts"), "40 started b");
}

#[test]
fn own_work_that_disappears_or_moves_does_not_block_pool_work() {
    for later in [None, Some(own(500, 40, 4, false)), Some(own(10, 40, 4, true))] {
        let mut tracker = JobTracker::default();
        tracker.set_items(vec![own(10, 40, 4, false), item("b", 50, 40, 2)]);
        assert_eq!(play(&mut tracker, "10 cuts, 20"), "10 started w");
        tracker.set_items(later.into_iter().chain([item("b", 50, 40, 2)]).collect());
        assert_eq!(play(&mut tracker, "25 rests, 50 cuts"), "50 started b");
    }
}

#[test]
fn activity_during_assumed_work_is_never_pool_work() {
    let before = vec![own(10, 40, 4, true), item("b", 50, 40, 2)];
    assert_eq!(story(before, "40 cuts, 51, 52 rests, 55 cuts"), "55 started b");
    let overdue = vec![item("b", 10, 40, 2), own(50, 40, 4, true)];
    assert_eq!(story(overdue.clone(), "60 cuts, 80 rests, 95 cuts"), "95 started b");
    assert_eq!(
        story(overdue, "10 cuts, 50 rests, 55 cuts, 90"),
        "10 started b, 50 finished b good 2 in 40 min"
    );
    let around = vec![
        DispatchItem { end_s: 200 * 60, splittable: true, ..item("b", 10, 40, 2) },
        own(50, 60, 3, true),
    ];
    let seen =
        story(around, "0 #0, 10 cuts, 30 #1, 30 rests, 50 cuts, 70 #2, 90 #3, 100 rests, 180 cuts, 200 #4");
    assert_eq!(seen, "10 started b, 200 finished b good 2 in 190 min");
}

#[test]
fn pool_work_inside_assumed_work_starts() {
    assert_eq!(
        story(vec![own(10, 200, 4, true), item("b", 50, 40, 2)], "40 cuts, 45 rests, 50 cuts"),
        "50 started b"
    );
}

#[test]
fn a_person_may_start_pool_work_during_own_work_but_not_assumed_work() {
    let start = |tracker: &mut JobTracker, minute: i64, named: &str| {
        tracker.start_by_hand(
            minute * MINUTE,
            named.parse().ok().as_ref(),
            false,
            None,
            &OPTIONS,
            &mut Vec::new(),
        )
    };
    let mut tracker = JobTracker::default();
    tracker.set_items(vec![own(10, 200, 4, true), item("b", 50, 40, 2)]);
    assert!(start(&mut tracker, 10, "w").unwrap_err().to_string().contains("does not report its own orders"));
    tracker.set_items(vec![own(10, 200, 4, false), item("b", 50, 40, 2)]);
    assert_eq!(start(&mut tracker, 10, "").unwrap(), "w/0 started");
    assert!(start(&mut tracker, 20, "").is_err());
    assert_eq!(start(&mut tracker, 50, "").unwrap(), "b/0 started; w/0 is paused");
}
