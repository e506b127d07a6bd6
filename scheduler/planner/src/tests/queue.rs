//! The planner's queue: fairness between callers, its size and its timeouts.

use super::*;
use crate::requests::queue::{QUEUE_MAX, Receiver};
use crate::requests::speculative::needs_full_search;
use futures::future::BoxFuture;
use metrics::{Counter, Gauge, Histogram, Key, KeyName, Metadata, Recorder, SharedString, Unit};
use std::sync::atomic::{AtomicU64, Ordering};

/// A booking request that is sent when the future is first polled.
fn booking<'a>(planner: &'a Handle, by: &str) -> BoxFuture<'a, Result<Arc<Outcome>, Failure>> {
    let (order, terms) = (Arc::new(milled_and_turned()), terms(Objective::Fastest));
    let wish = BookingRequest { buyer: PrincipalId::trusted(by), order, terms, quoted: None, hold_s: 0 };
    // Otherwise the runtime's task budget makes it pending after many responses in a row.
    tokio::task::coop::unconstrained(planner.book(buyer(by), None, wish)).boxed()
}

/// Queued bookings, oldest first.
fn waiting<'a>(
    planner: &'a Handle,
    by: &str,
    count: usize,
) -> Vec<BoxFuture<'a, Result<Arc<Outcome>, Failure>>> {
    let let_in = |_| {
        let mut asked = booking(planner, by);
        assert!(!planner.is_crowded_for(&buyer(by)) && (&mut asked).now_or_never().is_none(), "it waits");
        asked
    };
    (0..count).map(let_in).collect()
}

fn is_turned_away(planner: &Handle, by: &str) -> bool {
    planner.is_crowded_for(&buyer(by))
        && matches!(booking(planner, by).now_or_never(), Some(Err(Failure::Overloaded)))
}

/// A planner that has not started, with a queue full of bo's bookings.
fn crowded() -> (Handle, Receiver) {
    let (planner, tasks) = Handle::new(Clock::wall(), Offload::Inline);
    waiting(&planner, "bo", QUEUE_MAX);
    assert!(is_turned_away(&planner, "bo"));
    (planner, tasks)
}

#[tokio::test(start_paused = true)]
async fn callers_are_served_round_robin() {
    let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);
    for (by, count) in [("cy", 4), ("al", 1), ("bo", 2)] {
        waiting(&planner, by, count);
    }
    let mut served = Vec::new();
    while let Some(Some(Task::Write(write))) = tasks.next().now_or_never() {
        served.push(write.caller.id.to_string());
    }
    assert_eq!((served.join(" ").as_str(), tasks.len()), ("cy al bo cy bo cy cy", 0));
}

/// The callers of the next requests, if each of bo's takes 30 ms and any other 10 ms.
async fn served_beside_long_searches(tasks: &mut Receiver, count: usize) -> String {
    let mut served = Vec::new();
    for _ in 0..count {
        let Some(Task::Write(write)) = tasks.next().await else { panic!("writes alone wait") };
        let is_long = write.caller == buyer("bo");
        tokio::time::advance(Duration::from_millis(if is_long { 30 } else { 10 })).await;
        served.push(if write.caller == operator() { "own".to_owned() } else { write.caller.id.to_string() });
    }
    served.join(" ")
}

#[tokio::test(start_paused = true)]
async fn long_searches_get_half_the_time_under_contention() {
    let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);
    waiting(&planner, "bo", 5);
    waiting(&planner, "cy", 6);
    assert_eq!(served_beside_long_searches(&mut tasks, 11).await, "bo cy cy cy bo cy cy cy bo bo bo");
}

#[tokio::test(start_paused = true)]
async fn plants_get_half_the_time_beside_long_searches() {
    let (planner, mut tasks) = crowded();
    assert!((0..6).all(|_| planner.execute(operator(), None, Command::Tick).now_or_never().is_none()));
    assert_eq!(served_beside_long_searches(&mut tasks, 10).await, "bo own own own bo own own own bo bo");
}

#[tokio::test(start_paused = true)]
async fn backoff_never_causes_a_timeout() {
    let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);
    waiting(&planner, "al", 1);
    tasks.next().await;
    // A repair follows this booking.
    tokio::time::advance(Duration::from_secs(2)).await;
    waiting(&planner, "al", 1);
    waiting(&planner, "cy", 200);
    assert!(served_beside_long_searches(&mut tasks, 30).await.ends_with("cy al cy cy cy cy"));
}

#[tokio::test(start_paused = true)]
async fn a_full_queue_drops_from_the_largest_caller() {
    let (planner, tasks) = Handle::new(Clock::wall(), Offload::Inline);
    let mut older = waiting(&planner, "bo", QUEUE_MAX);
    let newer = older.split_off(QUEUE_MAX / 2);
    waiting(&planner, "cy", QUEUE_MAX / 2);
    assert!(newer.into_iter().all(|asked| matches!(asked.now_or_never(), Some(Err(Failure::Overloaded)))));
    assert!(older.into_iter().all(|asked| asked.now_or_never().is_none()));
    assert!(is_turned_away(&planner, "bo") && is_turned_away(&planner, "cy"));
    assert_eq!(tasks.len(), QUEUE_MAX);
}

#[tokio::test(start_paused = true)]
async fn closing_either_side_of_the_queue_releases_the_other() {
    let (planner, tasks) = Handle::new(Clock::wall(), Offload::Inline);
    let before = waiting(&planner, "bo", 1).remove(0);
    drop(tasks);
    for asked in [before, booking(&planner, "bo")] {
        assert!(matches!(asked.now_or_never(), Some(Err(Failure::Stopped))));
    }
    let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);
    let _kept = planner.downgrade();
    drop(planner);
    assert!(matches!(tasks.next().now_or_never(), Some(None)));
}

#[tokio::test(start_paused = true)]
async fn bookings_do_not_starve_other_requests() {
    let (planner, mut tasks) = crowded();
    assert!(matches!(planner.quote(buyer("bo"), milled_and_turned()).await, Err(Failure::Overloaded)));
    let ask = |caller| planner.execute(caller, None, Command::Tick).now_or_never();
    assert!((0..QUEUE_MAX).all(|_| ask(buyer("bo")).is_none()), "they wait");
    assert!(matches!(ask(buyer("bo")), Some(Err(Failure::Overloaded))));
    assert!(ask(operator()).is_none() && ask(operator()).is_none(), "they wait");
    let mut served = Vec::new();
    for _ in 0..10 {
        let Some(Task::Write(write)) = tasks.next().await else { panic!("writes alone wait") };
        served.push(match write.intent {
            Intent::Book(_) => "book",
            Intent::Do(_) if write.caller == operator() => "own",
            Intent::Do(_) => "other",
        });
    }
    assert_eq!(served.join(" "), "book other own book other own book other book other");
}

#[tokio::test(start_paused = true)]
async fn a_slow_queue_holds_only_what_it_can_serve_in_time() {
    let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);

    // 400 a second, so it has room for 300.
    waiting(&planner, "bo", 150);
    tokio::time::advance(Duration::from_millis(250)).await;
    for _ in 0..100 {
        tasks.next().await;
    }
    waiting(&planner, "bo", 250);
    assert!(is_turned_away(&planner, "bo"));
    waiting(&planner, "cy", 1);

    for _ in 0..300 {
        tasks.next().await;
    }
    waiting(&planner, "bo", QUEUE_MAX);
}

#[tokio::test(start_paused = true)]
async fn a_request_times_out_after_a_second() {
    let (planner, mut tasks) = crowded();
    let (late, served) = tokio::join!(planner.execute(operator(), None, Command::Tick), async {
        tokio::time::sleep(Duration::from_millis(1001)).await;
        tokio::time::timeout(Duration::from_secs(1), tasks.next()).await.is_ok()
    });
    assert!(matches!(late, Err(Failure::Overloaded)) && !served && tasks.len() == 0);
}

/// Records the counter that the overload alert watches.
#[derive(Default)]
struct Refused(Arc<AtomicU64>);

impl Recorder for Refused {
    fn describe_counter(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}
    fn describe_gauge(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}
    fn describe_histogram(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}

    fn register_counter(&self, key: &Key, _: &Metadata<'_>) -> Counter {
        match key.name() {
            "millpool_planner_overdue_total" => Counter::from_arc(self.0.clone()),
            _ => Counter::noop(),
        }
    }

    fn register_gauge(&self, _: &Key, _: &Metadata<'_>) -> Gauge {
        Gauge::noop()
    }

    fn register_histogram(&self, _: &Key, _: &Metadata<'_>) -> Histogram {
        Histogram::noop()
    }
}

#[tokio::test(start_paused = true)]
async fn a_full_queue_counts_its_refusals_for_the_overload_alert() {
    let (planner, _tasks) = crowded();
    let refused = Refused::default();

    assert!(metrics::with_local_recorder(&refused, || is_turned_away(&planner, "bo")));
    assert_eq!(refused.0.load(Ordering::Relaxed), 1);
}

#[tokio::test(start_paused = true)]
async fn a_full_search_reads_the_state_only_when_its_turn_has_come() {
    let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);
    let at_once = std::thread::available_parallelism().unwrap().get().div_ceil(2);
    let mut bookings = waiting(&planner, "bo", at_once + 2);

    for _ in 0..bookings.len() {
        let Some(Task::Write(write)) = tasks.next().await else { panic!("the fast path comes first") };
        drop(write.answer.send(Err(needs_full_search().into())));
    }

    assert!(bookings.iter_mut().all(|booking| booking.now_or_never().is_none()), "they wait");
    assert_eq!(tasks.len(), at_once);
}
