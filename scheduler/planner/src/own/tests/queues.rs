//! The plan follows the floor, and whoever has slack waits. These run with the recommended settings.

use super::*;
use crate::explain::{Question, explain};
use crate::repair::LapsedOffers;
use millpool_alliance::arrange::Layout;
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::fulfilment::{Act, Action, DatedReport, Fulfil, Rules, Unplaced};
use millpool_alliance::people::{AccessChange, Buyer};
use millpool_alliance::{DisturbanceKind, Operation, Terms};

fn floor() -> Alliance {
    let mut alliance = shop(true);
    let mut policy = alliance.state.policy().clone();
    policy.fulfilment = Some(Rules::recommended().into());
    alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });
    alliance
}

/// A lot of an hour a piece on `m1`, with its start and its promise in hours after eight.
fn lot(alliance: &mut Alliance, pieces: i64, start_h: i64, by_h: i64) -> BookingId {
    let milling = Operation { splittable: true, ..operation(MachineClass::Mill, "a", 60) };
    let order = Order { quantity: pieces, due: hour(by_h), ..order(vec![milling]) };
    let terms = Terms { promised_by: Some(hour(by_h)), ..terms(Objective::Cheapest) };
    alliance.try_book_on(order, terms, &[("m1", hour(start_h))], 0).unwrap()
}

/// What the leader does after an entry.
fn settle(alliance: &mut Alliance) {
    settle_remembering(alliance, &mut LapsedOffers::default());
}

fn settle_remembering(alliance: &mut Alliance, lapsed: &mut LapsedOffers) {
    for id in crate::repair::backlog(&alliance.state) {
        let pool = &mut Pool::build(&alliance.state, alliance.now);
        if let Some(found) = crate::repair::best(&alliance.state, pool, alliance.booking(&id)) {
            alliance.ok(operator(), found.command(id, alliance.revision));
        }
    }
    if let Some(command) =
        crate::repair::left_shift(&alliance.state, &["m1", "m2"].map(machine_id).into(), lapsed)
    {
        alliance.ok(operator(), command);
    }
}

fn try_report(alliance: &mut Alliance, at: i64, what: Happening, is_confirmed: bool) -> Result<(), Refusal> {
    alliance.now = at;
    let report = DatedReport {
        event: Event { seq: 0, at, machine: machine_id("m1"), what },
        started_at: 0,
        is_confirmed,
    };
    alliance.try_do(owner(), Command::Fulfil(Box::new(Fulfil::Report(report))))?;
    settle(alliance);
    Ok(())
}

fn report(alliance: &mut Alliance, at: i64, what: Happening) {
    try_report(alliance, at, what, false).unwrap();
}

fn count(booking: BookingId, pieces_good: u32) -> Happening {
    Happening::Progress { booking, operation: 0, pieces_good, expected_end: 0, left: None }
}

fn receive(alliance: &mut Alliance, id: BookingId) {
    let leg = alliance.state.traveller(id).unwrap().route(id).next().unwrap().id;
    for action in [Action::Send, Action::Receive] {
        alliance.ok(
            operator(),
            Command::Fulfil(Box::new(Fulfil::Act(Act::new(id, action, leg), Layout::default()))),
        );
    }
}

/// A lot's start and end on `m1`, in minutes after eight.
fn on_m1(alliance: &Alliance, id: BookingId) -> (i64, i64) {
    let (machine, start, end) = alliance.place(&id, 0).unwrap();
    assert_eq!(machine, "m1");
    ((start - EIGHT) / MINUTE, (end - EIGHT) / MINUTE)
}

fn start_own(alliance: &mut Alliance, due_h: i64, hours: u32) -> BookingId {
    add(alliance, [job("A", due_h, &[("m1", hours)])]);
    let id = view(alliance, "A").record.id();
    report(alliance, hour(0), started(&id, 0));
    id
}

#[test]
fn a_long_overrun_lets_the_queue_slip_and_the_plan_says_so() {
    let mut alliance = floor();
    let [first, second, third] = [0, 4, 8].map(|start| lot(&mut alliance, 4, start, 100));
    report(&mut alliance, hour(0), started(&first, 0));
    report(&mut alliance, hour(3), progress(&first, 0, hour(7)));

    assert_eq!([second, third].map(|id| on_m1(&alliance, id)), [(420, 660), (660, 900)]);
    let steps = &alliance.state.aftermath().unwrap().steps;
    let moved: Vec<_> =
        steps.iter().map(|it| (it.lot, it.from.as_ref().unwrap().start, it.is_at_risk)).collect();
    assert_eq!(moved, [(second, hour(4), false), (third, hour(8), false)]);
}

#[test]
fn a_lot_without_slack_is_not_made_late_for_another() {
    let mut alliance = floor();
    let [first, second] = [0, 4].map(|start| lot(&mut alliance, 4, start, 100));
    let tight = lot(&mut alliance, 4, 8, 13);
    report(&mut alliance, hour(0), started(&first, 0));
    report(&mut alliance, hour(3), progress(&first, 0, hour(7)));

    assert_eq!([tight, second].map(|id| on_m1(&alliance, id)), [(480, 720), (720, 960)]);
}

#[test]
fn a_running_own_step_finishes_even_if_the_lot_behind_it_has_no_slack() {
    for by_h in [200, 29] {
        let mut alliance = floor();
        let own = start_own(&mut alliance, 14, 8);
        let behind = lot(&mut alliance, 20, 8, by_h);
        report(&mut alliance, hour(7), progress(&own, 0, hour(10)));

        assert_eq!((minutes(&alliance, "A", 0), view(&alliance, "A").status), ((0, 600), OwnStatus::OnTime));
        assert_eq!(causes(&alliance, &behind), [DisturbanceKind::Overrun]);
        assert!(!alliance.booking(&behind).at_risk());

        let (machine, start, _) = alliance.place(&behind, 0).unwrap();
        assert_eq!((machine == "m1", start == hour(10)), (by_h == 200, by_h == 200));
    }
}

#[test]
fn the_queue_keeps_its_sequence_behind_an_overdue_own_step() {
    let mut alliance = floor();
    start_own(&mut alliance, 100, 4);
    let [first, second] = [4, 5].map(|start| lot(&mut alliance, 1, start, 100));

    alliance.tick(hour(4) + 10 * MINUTE);

    assert_eq!(minutes(&alliance, "A", 0), (0, 298));
    assert_eq!([first, second].map(|id| on_m1(&alliance, id)), [(298, 358), (358, 418)]);
}

#[test]
fn an_own_step_goes_on_first_after_a_breakdown() {
    let mut alliance = floor();
    start_own(&mut alliance, 100, 4);
    let behind = lot(&mut alliance, 4, 4, 100);

    report(&mut alliance, hour(1), down(hour(3)));
    report(&mut alliance, hour(3), Happening::Up);

    assert_eq!(minutes(&alliance, "A", 0), (0, 360));
    let (machine, start, _) = alliance.place(&behind, 0).unwrap();
    assert!(machine == "m2" || start >= hour(6), "{machine} at {start}");
    assert_eq!(causes(&alliance, &behind), [DisturbanceKind::Breakdown]);
}

#[test]
fn no_repair_interrupts_a_running_own_step() {
    let mut alliance = floor();
    start_own(&mut alliance, 200, 4);
    let id = lot(&mut alliance, 1, 4, 100);
    let repair = |alliance: &Alliance, start_h| {
        let moves = vec![move_to(&id.to_string(), 0, "m1", hour(start_h))];
        crate::repair::queues_command(moves, alliance.revision)
    };

    assert_eq!(alliance.refused(operator(), repair(&alliance, 2)).reason, Reason::PlacementConflict);
    alliance.ok(operator(), repair(&alliance, 5));
}

#[test]
fn a_new_own_order_gets_a_frozen_lots_turn_without_taking_time_back() {
    let mut alliance = floor();
    let frozen = lot(&mut alliance, 10, 1, 200);
    let draft = drafted(&alliance, adding([job("A", 6, &[("m1", 4)])]), true).unwrap();
    assert_eq!(draft.edit.taken_back, []);

    commit(&mut alliance, draft.edit).unwrap();
    assert_eq!((minutes(&alliance, "A", 0), on_m1(&alliance, frozen)), ((0, 240), (240, 840)));
}

#[test]
fn the_end_follows_the_count_without_a_counter() {
    let mut alliance = floor();
    let id = lot(&mut alliance, 10, 0, 100);
    report(&mut alliance, hour(0), started(&id, 0));
    report(&mut alliance, hour(2) + MINUTE, count(id, 1));
    assert_eq!(on_m1(&alliance, id), (0, 600));

    report(&mut alliance, hour(6), count(id, 2));
    assert_eq!(on_m1(&alliance, id), (0, 1095));
    assert!(alliance.state.traveller(id).unwrap().jobs[0].counter.is_none());

    let mut alliance = floor();
    let own = start_own(&mut alliance, 100, 10);
    report(&mut alliance, hour(6), count(own, 17));
    assert_eq!(minutes(&alliance, "A", 0), (0, 1095));
}

#[test]
fn the_end_follows_the_clock_but_not_its_first_minutes() {
    let mut alliance = floor();
    let id = lot(&mut alliance, 4, 0, 100);
    report(&mut alliance, hour(0), started(&id, 0));
    assert_eq!(alliance.state.next_due(), Some(hour(4) + 10 * MINUTE));
    alliance.tick(hour(6));
    assert_eq!(on_m1(&alliance, id), (0, 360 + 48 + 60));

    let mut alliance = floor();
    start_own(&mut alliance, 100, 4);
    alliance.tick(hour(6));
    assert_eq!(minutes(&alliance, "A", 0), (0, 360 + 48 + 60));
}

#[test]
fn an_implausible_count_or_end_is_questioned_and_moves_nothing() {
    for is_own in [false, true] {
        let mut alliance = floor();
        let id = if is_own { start_own(&mut alliance, 100, 60) } else { lot(&mut alliance, 60, 0, 100) };
        let behind = lot(&mut alliance, 1, 60, 100);
        if !is_own {
            report(&mut alliance, hour(0), started(&id, 0));
        }

        for typo in [count(id, 1), progress(&id, 0, hour(600))] {
            assert_eq!(
                try_report(&mut alliance, hour(50), typo.clone(), false).unwrap_err().field,
                "confirmed"
            );
            assert!(alliance.happens("m1", typo).unwrap().contains("by this count or end"));
        }
        assert_eq!(on_m1(&alliance, behind).0, 3600);
        try_report(&mut alliance, hour(50), progress(&id, 0, hour(600)), true).unwrap();
    }
}

#[test]
fn only_ready_work_moves_into_free_time_and_is_listed_as_startable() {
    let mut alliance = floor();
    let unsent = lot(&mut alliance, 2, 4, 100);
    let ready = lot(&mut alliance, 2, 6, 100);
    let startable =
        |alliance: &Alliance| alliance.state.startable(alliance.station("m1"), Some(&own(alliance)));
    assert_eq!(startable(&alliance), []);

    receive(&mut alliance, ready);
    assert_eq!(startable(&alliance), [(ready, 0)]);
    settle(&mut alliance);
    assert_eq!([ready, unsent].map(|id| on_m1(&alliance, id)), [(0, 120), (240, 360)]);
    assert!(
        crate::repair::left_shift(&alliance.state, &[machine_id("m1")].into(), &mut Default::default())
            .is_none()
    );

    report(&mut alliance, hour(0), started(&ready, 0));
    receive(&mut alliance, unsent);
    assert_eq!(startable(&alliance), []);
}

#[test]
fn an_early_finish_advances_the_next_lot_unless_it_is_a_matter_of_minutes() {
    for (finish, start) in [(30, 30), (55, 60)] {
        let mut alliance = floor();
        let [first, second] = [0, 1].map(|start| lot(&mut alliance, 1, start, 100));
        report(&mut alliance, hour(0), started(&first, 0));
        receive(&mut alliance, second);

        report(&mut alliance, hour(0) + finish * MINUTE, finished(&first, 0));
        assert_eq!(on_m1(&alliance, second).0, start);
    }
}

#[test]
fn an_earlier_start_binds_nobody_and_is_not_moved_forth_and_back() {
    let mut alliance = floor();
    let id = lot(&mut alliance, 2, 50, 200);
    receive(&mut alliance, id);
    settle(&mut alliance);
    assert_eq!(on_m1(&alliance, id).0, 0);

    let lapsed = &mut LapsedOffers::default();
    for (now, start) in [(10, 0), (40, 3000), (80, 3000), (2400, 3000), (3100, 3000)] {
        alliance.tick(hour(0) + now * MINUTE);
        settle_remembering(&mut alliance, lapsed);
        assert_eq!(on_m1(&alliance, id).0, start);
        assert_eq!(alliance.state.startable(alliance.station("m1"), None), [(id, 0)]);

        let delays = alliance.state.outcome_record(id).unwrap().lot(id).unwrap().delays_at(alliance.now);
        assert_eq!(delays.iter().map(|delay| delay.seconds).sum::<i64>(), (now - 3000).max(0) * MINUTE);
    }
}

#[test]
fn a_lapsed_step_returns_to_its_agreed_start_after_a_breakdown() {
    let mut alliance = floor();
    let id = lot(&mut alliance, 2, 50, 200);
    let lapsed = &mut LapsedOffers::default();
    receive(&mut alliance, id);
    settle(&mut alliance);
    alliance.tick(hour(1));
    settle_remembering(&mut alliance, lapsed);

    // The second mill must not stand in.
    for machine in ["m2", "m1"] {
        alliance.happens(machine, down(hour(74)));
    }
    settle_remembering(&mut alliance, lapsed);
    assert!(on_m1(&alliance, id).0 >= 74 * 60);

    alliance.happens("m1", Happening::Up);
    settle_remembering(&mut alliance, lapsed);
    assert_eq!(on_m1(&alliance, id).0, 50 * 60);
}

#[test]
fn an_earlier_start_leaves_the_buyer_the_right_to_cancel() {
    for (now, may_cancel) in [(hour(0) + 10 * MINUTE, true), (hour(50) + 10 * MINUTE, false)] {
        let mut alliance = floor();
        let id = lot(&mut alliance, 2, 50, 200);
        receive(&mut alliance, id);
        settle(&mut alliance);
        assert_eq!(on_m1(&alliance, id).0, 0);

        // An overdue lot can always be cancelled, so the plan has caught up with the clock.
        alliance.tick(now.min(hour(40)));
        settle(&mut alliance);
        alliance.tick(now);

        let cancelled = alliance.try_do(buyer("bo"), Command::Cancel { booking: id, reason: String::new() });
        assert_eq!(cancelled.is_ok(), may_cancel);
    }
}

#[test]
fn an_order_has_no_date_while_its_purchase_has_no_plant() {
    let mut alliance = floor();
    add(&mut alliance, [job("A", 200, &[("m2", 1)])]);
    let booking = lot(&mut alliance, 2, 50, 100);
    let id = PrincipalId::trusted("bo");
    alliance.ok(operator(), Command::PutBuyer(Buyer { id: id.clone(), name: "Bo".into() }));
    alliance.ok(operator(), Command::Access(Box::new(AccessChange::Link { member: ya(), buyer: Some(id) })));
    let purchase = Some(Purchase { number: 1, booking, from_step: 0, delivery_s: 0, step_count: 0 });
    let edit = Edit { purchase, ..alliance.state.own_edit(&ya(), OwnChange::default()).unwrap() };
    commit(&mut alliance, edit).unwrap();

    alliance.happens("m1", down(hour(80)));
    assert_eq!(view(&alliance, "A").status, OwnStatus::OnTime, "it only waits for its repair");

    let unplaced = Unplaced { lot: booking, extra_fen: 0 };
    alliance.ok(operator(), Command::Fulfil(Box::new(Fulfil::Unplaced(unplaced))));
    assert_eq!(view(&alliance, "A").status, OwnStatus::Unplanned);
    assert_eq!(own(&alliance).cause(view(&alliance, "A")).unwrap().id(), "own-cause-no-plant");

    settle(&mut alliance);
    assert_eq!(view(&alliance, "A").status, OwnStatus::OnTime);
    assert!(view(&alliance, "A").record.purchase.is_some() && !view(&alliance, "A").outlook.is_known_late);
}

#[test]
fn overdue_work_is_expected_from_now_on_and_has_one_reason() {
    let mut alliance = floor();
    let id = lot(&mut alliance, 2, 4, 100);
    alliance.tick(hour(30));

    let overdue = alliance.state.bookings().get(&id).unwrap().clone();
    assert_eq!(overdue.completes_at(), Some(hour(6)));
    assert_eq!(alliance.state.earliest_completion(&overdue), Some(hour(32)));

    let pool = Pool::build(&alliance.state, alliance.now);
    let why = explain(&alliance.state, &pool, &Question::Booking(overdue)).unwrap();
    assert_eq!((why.reasons.len(), why.relaxations.len()), (1, 0));
    assert!(why.reasons[0].english().contains("no plant has reported its start"));
}

#[test]
fn a_later_machine_that_is_down_does_not_make_overdue_work_early() {
    let mut alliance = floor();
    let milling = operation(MachineClass::Mill, "a", 60);
    let order = Order { due: hour(200), ..order(vec![milling.clone(), milling]) };
    let places = [("m1", hour(4)), ("m2", hour(50))];
    let id = alliance.try_book_on(order, terms(Objective::Cheapest), &places, 0).unwrap();
    alliance.tick(hour(24));
    alliance.happens("m2", down(hour(25)));

    let overdue = alliance.state.bookings().get(&id).unwrap().clone();
    let pool = Pool::build(&alliance.state, alliance.now);
    let why = explain(&alliance.state, &pool, &Question::Booking(overdue)).unwrap();

    assert!(why.reasons[0].english().contains("no plant has reported its start"));
    assert!(why.reasons.iter().all(|reason| !reason.english().contains("before its promise")));
}

#[test]
fn ready_work_with_a_reserve_does_not_interrupt_an_own_step() {
    let mut alliance = floor();
    start_own(&mut alliance, 200, 4);
    let id = lot(&mut alliance, 4, 4, 16);
    alliance.tick(hour(1));

    receive(&mut alliance, id);
    settle(&mut alliance);
    assert_eq!(on_m1(&alliance, id).0, 240);
}

#[test]
fn a_bare_count_keeps_the_named_end() {
    let mut alliance = floor();
    let id = lot(&mut alliance, 6, 0, 100);
    report(&mut alliance, hour(0), started(&id, 0));
    report(&mut alliance, hour(2), progress(&id, 0, hour(13)));
    report(&mut alliance, hour(2) + 10 * MINUTE, count(id, 2));

    assert_eq!(on_m1(&alliance, id), (0, 780));
}

/// Nine pieces that are planned to end when `m3` closes.
fn until_closing() -> (Alliance, BookingId) {
    let mut alliance = floor();
    alliance.lend(machine("m3", "ya-1", MachineClass::Mill), &[(hour(0), hour(9)), (hour(72), hour(200))]);
    let milling = Operation { splittable: true, ..operation(MachineClass::Mill, "a", 60) };
    let id = alliance.book(Order { quantity: 9, due: hour(150), ..order(vec![milling]) }, &[("m3", hour(0))]);
    receive(&mut alliance, id);
    at(&mut alliance, hour(0), "m3", started(&id, 0));
    (alliance, id)
}

#[test]
fn a_guess_reaches_the_next_shift_only_an_hour_after_closing() {
    let (mut alliance, id) = until_closing();

    alliance.tick(hour(9) + 11 * MINUTE);
    assert_eq!(alliance.place(&id, 0).unwrap().2, hour(9) + 31 * MINUTE);
    alliance.tick(hour(10));
    assert!(alliance.place(&id, 0).unwrap().2 > hour(73));
}

#[test]
fn a_named_end_after_closing_stands_with_a_count() {
    let (mut alliance, booking) = until_closing();

    at(
        &mut alliance,
        hour(9) - MINUTE,
        "m3",
        Happening::Progress { booking, operation: 0, pieces_good: 6, expected_end: hour(12), left: None },
    );
    assert_eq!(alliance.place(&booking, 0).unwrap().2, hour(12));
    at(&mut alliance, hour(10), "m3", count(booking, 7));
    assert_eq!(alliance.place(&booking, 0).unwrap().2, hour(12));
}

#[test]
fn an_assumed_step_returns_if_pool_work_was_still_running() {
    let mut alliance = floor();
    let id = lot(&mut alliance, 4, 0, 100);
    report(&mut alliance, hour(0), started(&id, 0));
    let short = OwnOrder { quantity: 8, ..job("A", 100, &[("m1", 1)]) };
    let plants = vec![PlantSettings { plant: site(), reports_progress: false }];
    apply(&mut alliance, OwnChange { plants, ..adding([short]) }).unwrap();

    alliance.tick(hour(4) + 9 * MINUTE);
    alliance.tick(hour(4) + 11 * MINUTE);

    assert_eq!(view(&alliance, "A").route[0].stage, Stage::Waiting);
    assert_eq!(minutes(&alliance, "A", 0).0, on_m1(&alliance, id).1);
}
