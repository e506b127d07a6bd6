//! While many requests wait for the full search, only those that need it join them.

use super::*;
use crate::clock::Clock;
use crate::consensus::Offload;
use crate::notes::search_limit;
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

#[derive(Clone, Copy, Debug)]
enum Crowd {
    /// This many requests for each thread, each by another buyer.
    Buyers(usize),
    /// Very many requests by this buyer.
    Backlog(&'static str),
}

/// Requests that run or wait until the result is dropped.
fn gather(planner: &Handle, crowd: Crowd) -> Vec<BoxFuture<'_, ()>> {
    let at_once = std::thread::available_parallelism().unwrap().get().div_ceil(2);
    let callers: Vec<_> = match crowd {
        Crowd::Buyers(count) => (0..count * at_once).map(|k| buyer(&format!("b{k}"))).collect(),
        Crowd::Backlog(by) => vec![buyer(by); CROWD * at_once],
    };

    let mut requests = Vec::new();
    for caller in callers {
        let hold = async {
            let _turn = planner.turns.wait_for_turn(Work::LongQuote, caller).await;
            std::future::pending().await
        };
        let mut request = unconstrained(hold).boxed();
        assert!((&mut request).now_or_never().is_none());
        requests.push(request);
    }
    requests
}

#[tokio::test(start_paused = true)]
async fn a_booking_that_is_on_time_does_not_join_a_crowd_and_says_so() {
    let (patient, urgent) = (pieces(4, time(30, 17)), pieces(4, time(2, 17)));
    let taken = Some(vec![(machine_id("m"), time(1, 8))]);

    for (crowd, order, quoted, is_booked) in [
        (Crowd::Buyers(CROWD), &patient, None, true),
        (Crowd::Backlog("bo"), &patient, None, true),
        (Crowd::Buyers(CROWD - 1), &patient, None, false),
        (Crowd::Backlog("cy"), &patient, None, false),
        (Crowd::Buyers(CROWD), &urgent, None, false),
        (Crowd::Buyers(CROWD), &patient, taken, false),
    ] {
        let mut alliance = busy_mill();
        let (planner, mut tasks) = Handle::new(Clock::wall(), Offload::Inline);
        let _crowd = gather(&planner, crowd);
        let wanted = BookingRequest { quoted, ..wanted(order, Objective::Fastest) };
        let mut booking = planner.book_option(buyer("bo"), None, wanted.clone(), vec![], vec![]).boxed();
        assert!((&mut booking).now_or_never().is_none());

        let Some(Task::Write(write)) = tasks.next().await else { panic!("the fast path comes first") };
        let entry = SpeculativeState::new(1, alliance.state.clone()).book(&wanted, alliance.now, &write);
        assert_eq!(entry.is_ok(), is_booked, "{crowd:?}, {:?}", wanted.quoted);

        if let Ok(entry) = entry {
            let outcome = alliance.state.apply(alliance.state.revision() + 1, &entry);
            drop(write.answer.send(Ok(Arc::new(outcome))));
            assert_eq!(booking.await.unwrap().notes, [search_limit()]);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_quote_that_is_on_time_does_not_join_a_crowd_and_says_so() {
    let alliance = busy_mill();

    for (crowd, due, is_answered) in [
        (Crowd::Buyers(CROWD), time(30, 17), true),
        (Crowd::Buyers(CROWD - 1), time(30, 17), false),
        (Crowd::Backlog("cy"), time(30, 17), false),
        (Crowd::Buyers(CROWD), time(2, 17), false),
    ] {
        let (planner, _tasks) = Handle::new(Clock::wall(), Offload::Inline);
        let _crowd = gather(&planner, crowd);
        let order = pieces(4, due);
        let fast = fast_offers(View::of(&alliance.state), &pool(&alliance), &order, alliance.now).unwrap();

        let state = alliance.state.clone();
        let answer = planner.complete_offers(buyer("bo"), &order, Ok(fast), || state).now_or_never();
        let notes = answer.map(|offers| offers.unwrap().notes);
        assert_eq!(notes, is_answered.then(|| vec![search_limit()]), "{crowd:?}");
    }
}
