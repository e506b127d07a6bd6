//! The right amount in each kind of case. The answered order costs 600 CNY of work, 500 for its
//! fixture, 1,000 for its steel and 1,000 for its delivery.

use super::floor::Mishap;
use super::play::member_account;
use super::*;
use millpool_alliance::fulfilment::EndCause;
use millpool_alliance::ledger::Account;

fn plants_of(play: &Play) -> Vec<String> {
    play.jobs().iter().map(|job| job.member.to_string()).collect()
}

#[test]
fn a_postponed_job_stays_with_its_steel_and_its_fixture() {
    let mut play = Play::new(Kind::Answered);
    let agreed_fen = play.maximum_fen();
    [Event::Postpone, Event::Postpone].into_iter().for_each(|event| play.happen(event));

    assert_eq!((plants_of(&play), play.maximum_fen()), (vec!["ya".to_owned()], agreed_fen));
}

#[test]
fn more_work_keeps_its_turn_and_costs_no_fee() {
    let mut alliance = mills(&["m"]);
    configure(&mut alliance, |policy| policy.commercial.terms.cancellation_fee_bp = 2000);
    let order = Order { release: time(1, 8), ..pieces(4, time(9, 17)) };
    let id = place(&mut alliance, &order, Objective::Cheapest);
    place(&mut alliance, &Order { release: time(1, 8), ..pieces(14, time(50, 17)) }, Objective::Cheapest);

    let more = Arc::new(order.lot_of(5));
    let proposal = orders::amendment(&alliance.state, &buyer("bo"), id, more, &Terms::default()).unwrap();
    assert_eq!((proposal.fee_fen, proposal.lots[0].completes_at()), (0, Some(time(1, 13))));
}

#[test]
fn an_early_promise_moves_only_as_far_as_needed() {
    let mut alliance = mills(&["m"]);
    let order = pieces(4, time(25, 17));
    let terms = Terms { promised_by: Some(time(0, 15)), ..Terms::default() };
    let id = alliance.try_book_on(order.clone(), terms, &[("m", time(0, 8))], 0).unwrap();

    assert!((time(0, 15) + 1..time(2, 0)).contains(&amend(&mut alliance, id, &order.lot_of(8)).by));
}

#[test]
fn a_remake_stays_with_its_fixture() {
    let mut play = Play::new(Kind::Answered);
    play.happen(Event::Remake);

    assert_eq!(plants_of(&play), ["ya"]);
}

#[test]
fn a_plant_that_declines_its_firm_price_pays_for_the_stand_in() {
    let mut play = Play::new(Kind::Answered);
    play.happen(Event::Decline);

    let declined = &play.alliance.state.traveller(play.id).unwrap().jobs[0];
    assert_eq!(declined.end_cause, Some(EndCause::TakenBack));
}

#[test]
fn a_fixture_is_owed_from_the_time_that_its_job_binds() {
    let cancelled = |events: &[Event]| story(Kind::Answered, events).record.buyer_fen;
    let bound_fen = cancelled(&[Event::Cancel]);
    assert!(bound_fen >= 150_000, "{bound_fen}");

    // The plant is asked again about fewer pieces, but has made its fixture.
    assert!(cancelled(&[Event::Fewer, Event::Cancel]) >= 150_000);
}

#[test]
fn a_counter_frees_the_buyer_of_fixture_and_steel_only_while_it_is_open() {
    let mut open = Play::new(Kind::Answered);
    open.happen(Event::More);
    open.leave_counter_open();
    open.happen(Event::Cancel);
    assert_eq!(open.buyer_fen(), 0);

    // An amendment ends the counter.
    let mut ended = Play::new(Kind::Answered);
    ended.leave_counter_open();
    ended.happen(Event::More);
    ended.happen(Event::Cancel);
    assert_eq!(ended.buyer_fen(), story(Kind::Answered, &[Event::More, Event::Cancel]).record.buyer_fen);
}

#[test]
fn the_plant_that_makes_an_order_late_pays_for_the_next_plants_fixture() {
    let mut play = Play::new(Kind::TwoPlants);
    play.happen(Event::Counter);
    let [first, second] = [0, 1].map(|k| member_account(&plants_of(&play)[k]));
    play.work(Mishap::Overrun);
    play.replan();

    let before_fen = play.alliance.state.traveller(play.id).unwrap().jobs[0].pay_fen;
    play.happen(Event::Cancel);
    assert_eq!([play.balance_fen(&first), play.balance_fen(&second)], [before_fen - 50_000, 50_000]);
    assert_eq!(play.balance_fen(&Account::Fee), 0);
}

#[test]
fn a_stand_in_that_breaks_down_gets_nothing_for_its_fixture() {
    let record = story(Kind::Answered, &[Event::Decline, Event::Counter, Event::Breakdown]).record;
    let stand_in = record.failures[2].as_ref().unwrap();

    assert_eq!(record.earned_fen[stand_in], 0);
}

#[test]
fn an_overrun_earns_no_more_than_the_agreed_pay() {
    let plain = story(Kind::Answered, &[Event::Breakdown]).record;
    let slow = story(Kind::Answered, &[Event::Breakdown, Event::Overrun]).record;

    assert!(slow.earned_fen["yc"] <= plain.worked_fen["yc"], "{slow:#?}");
}

#[test]
fn a_counter_below_the_maximum_does_not_raise_it() {
    let mut play = Play::new(Kind::Answered);
    play.happen(Event::Breakdown);
    let agreed_fen = play.maximum_fen();

    play.happen(Event::FixedPrice);
    assert_eq!((play.record.events[1], play.maximum_fen()), (Some(Event::FixedPrice), agreed_fen));
}

#[test]
fn unsent_parts_are_late_and_neither_billed_nor_counted_as_kept() {
    let mut play = Play::new(Kind::Answered);
    play.work(Mishap::None);
    play.until(time(14, 17));

    let (state, lot) = (&play.alliance.state, play.alliance.booking(&play.id));
    assert!(state.is_in_doubt(lot, state.now()) && state.awaited_lots().count() == 1);
    assert_eq!((play.buyer_fen(), state.promise_days().count()), (0, 0));

    play.finish();
    let decided: Vec<_> = play.alliance.state.promise_days().map(|day| (day.decided, day.kept)).collect();
    assert_eq!((decided, play.alliance.state.awaited_lots().count()), (vec![(1, 0)], 0));
    assert!((250_000..310_000).contains(&play.buyer_fen()), "{}", play.buyer_fen());
}

#[test]
fn the_first_plant_is_paid_for_an_undelivered_lot_that_the_second_loses() {
    let mut play = Play::new(Kind::TwoPlants);
    let first = member_account(&plants_of(&play)[0]);
    let pay_fen = play.jobs()[0].pay_fen;
    play.work(Mishap::None);

    let (machine, start, _) = play.alliance.place(&play.id, 1).unwrap();
    let mut lost = scrapped(&play.id, 1);
    if let millpool_alliance::command::Happening::Scrapped { pieces_scrapped, .. } = &mut lost {
        *pieces_scrapped = 10;
    }
    at(&mut play.alliance, start, &machine, started(&play.id, 1));
    at(&mut play.alliance, start + HOUR, &machine, lost);

    // It has also carried the pieces to the second plant, for 30 CNY.
    assert_eq!([play.buyer_fen(), play.balance_fen(&first)], [0, pay_fen + 3000]);
    assert_eq!(play.balance_fen(&Account::Transport), 0);
}
