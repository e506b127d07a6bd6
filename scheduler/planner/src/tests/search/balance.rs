//! A booking counts waiting and real changeovers.

use super::*;
use crate::clock::Clock;
use crate::consensus::Offload;
use crate::optimise::{Optimiser, Problem};
use crate::requests::handle::Handle;
use crate::requests::request::{Accepts, Intent, Task, Write};
use crate::requests::slow::search_booking;
use crate::requests::speculative::{SpeculativeState, needs_full_search};
use millpool_alliance::PlanKind;

/// A mill at 100 CNY an hour that is full for some days, and a free one.
fn beside_a_queue(days: usize, yuan: i64) -> Alliance {
    let mut alliance = plants();
    alliance.lend(rated("cheap", "ya-1", Mill, 100), &weekdays(8, 17));
    fill(&mut alliance, days);

    alliance.lend(rated("free", "ya-1", Mill, yuan), &weekdays(8, 17));
    alliance
}

fn place_balanced(alliance: &mut Alliance, order: &Order) -> BookingId {
    let wanted = wanted(order, Objective::Cheapest);
    let command = wanted.balanced_command(&alliance.state, &pool(alliance)).unwrap();

    alliance.ok(buyer("bo"), command).lots()[0].id
}

fn machine_of(alliance: &Alliance, id: BookingId) -> String {
    alliance.place(&id, 0).unwrap().0
}

#[test]
fn work_leaves_a_queue_for_a_limited_premium() {
    for (days, yuan, machine) in [(4, 110, "free"), (4, 140, "free"), (4, 200, "cheap"), (0, 110, "cheap")] {
        let mut alliance = beside_a_queue(days, yuan);
        let id = place_balanced(&mut alliance, &pieces(4, time(30, 17)));

        assert_eq!(machine_of(&alliance, id), machine, "{days} days, {yuan} CNY");
        assert_eq!(deal(&alliance, id).by, time(30, 17));
    }
}

#[test]
fn a_late_order_pays_for_time_at_the_policys_price() {
    // The expensive mill opens five minutes or three days before the cheap one.
    for (cheap_from, machine) in [(time(1, 8) + 300, "cheap"), (time(4, 8), "expensive")] {
        let mut alliance = plants();
        alliance.lend(rated("cheap", "ya-1", Mill, 100), &[(cheap_from, time(5, 17))]);
        alliance.lend(rated("expensive", "ya-1", Mill, 300), &[(time(1, 8), time(5, 17))]);

        let order = pieces(4, time(0, 17));
        let unbalanced = place(&mut alliance, &order, Objective::Cheapest);
        assert_eq!(machine_of(&alliance, unbalanced), machine);
    }
}

#[test]
fn nobody_pays_more_in_an_empty_pool() {
    let mut alliance = plants();
    alliance.lend(rated("cheap", "ya-1", Mill, 100), &[(time(3, 8), time(3, 17))]);
    alliance.lend(rated("sooner", "ya-1", Mill, 110), &weekdays(8, 17));

    let id = place_balanced(&mut alliance, &pieces(4, time(30, 17)));
    assert_eq!(machine_of(&alliance, id), "cheap");
}

#[test]
fn finished_work_is_no_queue() {
    for (is_finished, machine) in [(false, "sooner"), (true, "cheap")] {
        let mut alliance = plants();
        let shifts = [(time(1, 8), time(1, 10)), (time(4, 8), time(4, 17))];
        alliance.lend(rated("cheap", "ya-1", Mill, 100), &shifts);
        alliance.lend(rated("sooner", "ya-1", Mill, 110), &weekdays(8, 17));

        let first = alliance.book(pieces(1, time(30, 17)), &[("cheap", time(1, 8))]);
        at(&mut alliance, time(1, 8), "cheap", started(&first, 0));
        if is_finished {
            at(&mut alliance, time(1, 9) - 30, "cheap", finished(&first, 0));
        }

        // In both cases, the first job's place has not ended.
        assert!(alliance.station("cheap").line[0].end > alliance.state.now());

        let id = place_balanced(&mut alliance, &pieces(4, time(30, 17)));
        assert_eq!(machine_of(&alliance, id), machine, "finished: {is_finished}");
    }
}

#[test]
fn the_lowest_price_waits_a_little_to_share_a_setup() {
    // Both mills charge the same. The first is free but set up for other work, and a changeover costs 90 CNY.
    for (busy_hours, machine) in [(4, "set-up"), (27, "free")] {
        let mut alliance = mills(&["free", "set-up"]);
        let other = Order { route: vec![hourly(Mill, "b")], ..pieces(1, time(30, 17)) };
        alliance.book(other, &[("free", time(1, 8))]);
        alliance.book(pieces(busy_hours, time(30, 17)), &[("set-up", time(1, 8))]);

        let wanted = wanted(&Order { release: time(1, 9), ..pieces(2, time(30, 17)) }, Objective::Cheapest);
        let request = wanted.placement_request(AllowedMoves::QUICK).for_booking(false);
        let chosen =
            crate::search::plan(View::of(&alliance.state), &pool(&alliance), &request).unwrap().best();

        assert_eq!(chosen.candidate.seats[0].0.as_str(), machine);
        assert_eq!(chosen.price_fen(), best(&alliance, &wanted.order).price_fen());
    }
}

#[test]
fn the_lowest_price_and_a_budget_still_hold() {
    let mut alliance = beside_a_queue(4, 110);
    let order = pieces(4, time(30, 17));
    let cheapest = place(&mut alliance, &order, Objective::Cheapest);
    assert_eq!(machine_of(&alliance, cheapest), "cheap");

    let budget_fen = Some(deal(&alliance, cheapest).fen);
    let limited = place_balanced(&mut alliance, &Order { budget_fen, ..order });
    assert_eq!(machine_of(&alliance, limited), "cheap");
}

#[test]
fn optimisation_sends_work_back_to_a_queue_only_if_that_pays_for_the_wait() {
    for (yuan, machine) in [(110, "free"), (400, "cheap")] {
        let mut alliance = beside_a_queue(0, yuan);
        for day in 0..4 {
            let order = Order { release: time(day, 8), ..strict(pieces(8, time(day, 17))) };
            alliance.try_book(order, &[("cheap", time(day, 8))]).unwrap();
        }
        let id = alliance
            .try_book_on(pieces(4, time(30, 17)), terms(Objective::Cheapest), &[("free", time(1, 8))], 0)
            .unwrap();

        let options = millpool_solver::Options { iterations: Some(200), ..Default::default() };
        let mut pending =
            Optimiser::default().search(&Problem::of(&alliance.state).unwrap(), options).unwrap();
        while let Some(proposal) = pending.propose(&alliance.state, 0) {
            alliance.plan(PlanKind::Optimisation, proposal.moves).unwrap();
            pending.committed(proposal.figures);
        }

        assert_eq!(machine_of(&alliance, id), machine, "{yuan} CNY");
    }
}

#[test]
fn a_buyer_whose_credit_covers_only_the_lowest_price_gets_that() {
    let mut alliance = beside_a_queue(4, 110);
    let order = Arc::new(pieces(4, time(30, 17)));
    let limit_fen = best(&alliance, &order).price_fen();
    configure(&mut alliance, |policy| policy.commercial.credit_limit_fen = limit_fen);

    let wanted = BookingRequest::new(&buyer("new"), order, Terms::default());
    let write = Write {
        actor: None,
        caller: buyer("new"),
        request: None,
        intent: Intent::Book(wanted.clone()),
        unique: None,
        is_balanced: true,
        accepts: Accepts::Any,
        placement_retries: 0,
        refusal_retries: 0,
        answer: tokio::sync::oneshot::channel().0,
    };
    let entry = SpeculativeState::new(1, alliance.state.clone()).book(&wanted, alliance.now, &write).unwrap();

    let id = alliance.ok(entry.caller, entry.command).lots()[0].id;
    assert_eq!(machine_of(&alliance, id), "cheap");
}

#[test]
fn the_full_search_also_keeps_within_the_buyers_credit() {
    let order = Arc::new(pieces(4, time(30, 17)));
    let wanted = BookingRequest::new(&buyer("new"), order.clone(), Terms::default());

    for (spare_fen, machine) in [(0, "cheap"), (100_000, "free")] {
        let mut alliance = beside_a_queue(4, 110);
        let limit_fen = best(&alliance, &order).price_fen() + spare_fen;
        configure(&mut alliance, |policy| policy.commercial.credit_limit_fen = limit_fen);

        let command = search_booking(&alliance.state, &buyer("new"), &wanted, &Default::default(), true);
        let id = alliance.ok(buyer("new"), command.unwrap()).lots()[0].id;
        assert_eq!(machine_of(&alliance, id), machine);
    }
}

#[tokio::test]
async fn the_planner_gets_the_place_that_the_full_search_has_paid_a_premium_for() {
    let alliance = beside_a_queue(4, 110);
    let wanted = BookingRequest::new(&buyer("bo"), Arc::new(pieces(4, time(30, 17))), Terms::default());
    let (planner, mut tasks) = Handle::new(Clock::wall().read_by(|| 0), Offload::Inline);
    let planner = planner.balancing(true);

    let play_the_planner = async {
        let Some(Task::Write(first)) = tasks.next().await else { panic!("the fast path comes first") };
        let late = needs_full_search();
        drop(first.answer.send(Err(late.into())));

        let Some(Task::State(_, answer)) = tasks.next().await else { panic!("the search needs the state") };
        drop(answer.send(Ok(alliance.state.clone())));

        let Some(Task::Write(second)) = tasks.next().await else { panic!("the booking follows") };
        let Intent::Book(request) = second.intent else { panic!("a plain option is left to the planner") };
        request.quoted
    };
    let (_, quoted) = futures::join!(planner.book(buyer("bo"), None, wanted), play_the_planner);

    assert_eq!(quoted.unwrap()[0].0.as_str(), "free");
}
