//! While many requests wait for the full search, only those that need it join them.

use super::*;
use crate::clock::Clock;
use crate::consensus::Offload;
use crate::orders::fast_offers;
use crate::requests::handle::Handle;
use crate::requests::request::Task;
use crate::requests::speculative::SpeculativeState;
use crate::requests::turns::{CROWD, Work};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use tokio::task::coop::unconstrained;

/// Work with slack fills the first days, so moving it would make a new order faster.
fn busy_mill() -> Alliance {
    let mut alliance = mills(&["m"]);
    fill(&mut alliance, 4);
    alliance
}

/// Takes every turn, and queues `count` more requests until the result is dropped.
fn crowd(planner: &Handle, count: usize) -> Vec<BoxFuture<'_, ()>> {
    let at_once = std::thread::available_parallelism().unwrap().get().div_ceil(2);
    let mut requests = Vec::new();

    for _ in 0..at_once + count {
        let hold = async {
            let _turn = planner.turns.wait_for_turn(Work::LongQuote, buyer("cy")).await;
            std::future::pending().await
        };
        let mut request = unconstrained(hold).boxed();
        assert!((&mut request).now_or_never().is_none());
        requests.push(request);
    }
    requests
}

#[tokio::test(start_paused = true)]
async fn a_booking_that_is_on_time_does_not_join_a_crowd() {
    let alliance = busy_mill();
    let (patient, urgent) = (pieces(4, time(30, 17)), pieces(4, time(2, 17)));
    let taken = Some(vec![(machine_id("m"), time(1, 8))]);

    for (waiting, order, quoted, is_booked) in [
        (CROWD, &patient, None, true),
        (CROWD - 1, &patient, None, false),
        (CROWD, &urgent, None, false),
        (CROWD, &patient, taken, false),
    ] {
        let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);
        let _crowd = crowd(&planner, waiting);
        let wanted = BookingRequest { quoted, ..wanted(order, Objective::Fastest) };
        assert!(planner.book(buyer("bo"), None, wanted.clone()).now_or_never().is_none());

        let Some(Task::Write(write)) = tasks.next().await else { panic!("the fast path comes first") };
        let entry = SpeculativeState::new(1, alliance.state.clone()).book(&wanted, alliance.now, &write);
        assert_eq!(entry.is_ok(), is_booked, "{waiting} waiting, {:?}", wanted.quoted);
    }
}

#[tokio::test(start_paused = true)]
async fn a_quote_that_is_on_time_does_not_join_a_crowd_and_says_so() {
    let alliance = busy_mill();

    for (waiting, due, is_answered) in
        [(CROWD, time(30, 17), true), (CROWD - 1, time(30, 17), false), (CROWD, time(2, 17), false)]
    {
        let (planner, _tasks) = Handle::new(Clock::wall(), Offload::Inline);
        let _crowd = crowd(&planner, waiting);
        let order = pieces(4, due);
        let fast = fast_offers(View::of(&alliance.state), &pool(&alliance), &order, alliance.now).unwrap();

        let state = alliance.state.clone();
        let answer = planner.complete_offers(buyer("bo"), &order, Ok(fast), || state).now_or_never();
        let notes = answer.map(|offers| offers.unwrap().notes);
        assert_eq!(notes, is_answered.then(|| vec![crate::notes::search_limit()]), "{waiting} waiting");
    }
}
