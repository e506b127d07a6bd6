//! Placement, case by case. `tests/it/agreement.rs` simulates random days.

mod overtime;
mod queue;
mod reserves;
mod search;

use crate::clock::Clock;
use crate::consensus::{Offload, View};
use crate::failure::Failure;
use crate::optimise::Problem;
use crate::orders::BookingRequest;
use crate::pool::Pool;
use crate::replica::Replica;
use crate::requests::handle::Handle;
use crate::requests::local_quotes::Quotes;
use crate::requests::request::{Accepts, Intent, Task, Write};
use crate::requests::speculative::SpeculativeState;
use crate::requests::turns::Turns;
use crate::wire;
use crate::{quote, repair};
use futures::FutureExt as _;
use millpool_alliance::command::Happening;
use millpool_alliance::fulfilment::Rules;
use millpool_alliance::offer::Offer;
use millpool_alliance::registry::{Machine, MachineClass, Plant, Policy};
use millpool_alliance::sample::*;
use millpool_alliance::{
    BookingId, Command, Entry, Format, Move, Objective, Order, Outcome, PlanKind, PlantId, PrincipalId,
    Reason, Status, Terms,
};
use millpool_solver as solver;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::task::JoinSet;

const EIGHT: i64 = MONDAY + 8 * HOUR;
const OPEN: [(i64, i64); 1] = [(EIGHT, MONDAY + 10 * DAY)];
/// From `ya-1` to `ya-2`, and to `ya-3`, which lies on the other side.
const TRIP: i64 = 45 * MINUTE;
/// From `ya-2` to `ya-3`.
const LONG_TRIP: i64 = 60 * MINUTE;

/// Mills in `ya-1`, and two plants without a machine.
fn alliance(mills: &[&str]) -> Alliance {
    let mut alliance = Alliance::mills(mills);
    for (id, east_m) in [("ya-2", 10_000), ("ya-3", -10_000)] {
        alliance.plant(Plant { east_m, ..plant(id, "ya") });
    }
    alliance
}

/// An hour on a mill, and then one on a lathe.
fn milled_and_turned() -> Order {
    order(vec![operation(MachineClass::Mill, "a", 60), operation(MachineClass::Lathe, "a", 60)])
}

fn go_offline(alliance: &mut Alliance, plant: &str) {
    set_offline_since(alliance, plant, alliance.now);
}

fn set_offline_since(alliance: &mut Alliance, plant: &str, since: i64) {
    let (plant, since) = (PlantId::trusted(plant), Some(since));
    let attach = Command::AttachAgent {
        plant: plant.clone(),
        agent: "agent".into(),
        outbox: format!("outbox-{plant}"),
    };
    alliance.ok(operator(), attach);
    alliance.ok(operator(), Command::NoteSilence { plant, since });
}

/// The moves of a repair, which the state must accept.
fn repaired(alliance: &mut Alliance, id: &BookingId) -> Vec<Move> {
    let booking = alliance.booking(id).clone();
    let mut pool = Pool::build(&alliance.state, alliance.now);
    let moves = repair::moves(&alliance.state, &mut pool, &booking).expect("a place");
    alliance.plan(PlanKind::Repair, moves.clone()).expect("accepted");
    moves
}

/// The moves of an optimisation.
fn optimised(alliance: &Alliance) -> Vec<Move> {
    let problem = Problem::of(&alliance.state).expect("something can move");
    let options = solver::Options { iterations: Some(500), ..Default::default() };
    problem.solve(&options, |_| {}).expect("a plan").map_or(Vec::new(), |better| better.moves)
}

/// A part that is to be turned in `ya-2` on Tuesday at eight, and a cheaper lathe somewhere.
fn to_be_turned(spare_in: &str) -> (Alliance, BookingId) {
    let mut alliance = alliance(&["m1"]);
    let lathe = |id, plant| machine(id, plant, MachineClass::Lathe);
    alliance.lend(lathe("l1", "ya-2"), &OPEN);
    alliance.lend(Machine { rate_fen_per_hour: 3600, ..lathe("spare", spare_in) }, &OPEN);
    let id = alliance.book(milled_and_turned(), &[("m1", EIGHT), ("l1", EIGHT + DAY)]);
    (alliance, id)
}

fn mill(alliance: &mut Alliance, id: &BookingId) {
    alliance.now = EIGHT;
    assert_eq!(alliance.happens("m1", started(id, 0)), None);
    alliance.now = EIGHT + HOUR;
    assert_eq!(alliance.happens("m1", finished(id, 0)), None);
}

#[test]
fn optimisation_does_not_redirect_a_part_in_transit() {
    let (mut alliance, id) = to_be_turned("ya-3");
    let goes_to = |moves: Vec<Move>| moves.into_iter().find(|m| m.operation == 1).map(|m| m.machine);
    assert_eq!(goes_to(optimised(&alliance)), Some(machine_id("spare")), "it is still to be milled");
    mill(&mut alliance, &id);
    assert_eq!(optimised(&alliance), []);
}

#[test]
fn a_redirected_part_gets_its_transport_time() {
    for (spare_in, trip) in [("ya-1", TRIP), ("ya-2", 0), ("ya-3", LONG_TRIP)] {
        let (mut alliance, id) = to_be_turned(spare_in);
        mill(&mut alliance, &id);
        alliance.now = EIGHT + DAY - 5 * MINUTE;
        assert_eq!(alliance.happens("l1", down(alliance.now + 20 * HOUR)), None);
        let spare = move_to(&id.to_string(), 1, "spare", alliance.now + trip);
        assert_eq!(repaired(&mut alliance, &id), [spare], "{spare_in}");
    }
}

#[test]
fn after_a_rate_increase_work_moves_only_if_paid_in_full() {
    for (rate_elsewhere, goes_to) in [(37_000, None), (36_000, Some("m2"))] {
        let mut alliance = alliance(&["m1"]);
        let free_changes = Rules { plant_change_fen: 0, ..alliance.state.fulfilment_rules().clone() };
        overtime::set_rules(&mut alliance, free_changes);

        let mill = |id, plant, rate_fen_per_hour| Machine {
            rate_fen_per_hour,
            ..machine(id, plant, MachineClass::Mill)
        };
        alliance.lend(mill("m2", "ya-2", rate_elsewhere), &OPEN);
        alliance.book_mill("a", 60, "m1", EIGHT + DAY);
        let expected_revision = alliance.station("m1").machine.revision;
        let machine = mill("m1", "ya-1", 40_000);
        alliance.ok(operator(), Command::PutMachine { machine, expected_revision });
        let moved: Vec<_> = optimised(&alliance).into_iter().map(|m| m.machine).collect();
        assert_eq!(moved, Vec::from_iter(goes_to.map(machine_id)), "at {rate_elsewhere} fen an hour");
    }
}

#[test]
fn overdue_work_leaves_a_failed_machine_after_a_day() {
    // The fastest is promised as it was planned, and the cheapest for when it is due.
    for (objective, is_late) in [(Objective::Fastest, true), (Objective::Cheapest, false)] {
        let mut alliance = alliance(&["m1", "m2"]);
        let wanted = order(vec![operation(MachineClass::Mill, "a", 60)]);
        let id = alliance.try_book_on(wanted, terms(objective), &[("m1", EIGHT)], 0).expect("booked");
        alliance.tick(EIGHT + 3 * HOUR);
        assert_eq!(repair::backlog(&alliance.state), [], "its plant may still begin it");
        assert_eq!(alliance.happens("m1", down(alliance.now + 3 * DAY)), None);
        assert_eq!(alliance.place(&id, 0), Some(("m1".into(), EIGHT, EIGHT + HOUR)));
        assert_eq!(repair::backlog(&alliance.state), [], "it may have been made, and be told in the evening");
        alliance.tick(EIGHT + DAY + HOUR);
        assert_eq!(repair::backlog(&alliance.state), [id]);
        assert_eq!(repaired(&mut alliance, &id), [move_to(&id.to_string(), 0, "m2", alliance.now)]);
        assert_eq!(alliance.booking(&id).at_risk(), is_late);
    }
}

/// When an hour of work could begin at the soonest.
fn soonest(alliance: &Alliance) -> i64 {
    let pool = Pool::build(&alliance.state, alliance.now);
    let hour = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let best = quote::best(&alliance.state, &pool, &hour, &terms(Objective::Fastest));
    best.expect("a place").seats[0].1
}

/// The agent would extend it, but has lost it, as after a start with an empty folder.
#[test]
fn an_outage_that_is_not_extended_expires() {
    let mut alliance = alliance(&["m1"]);
    alliance.tick(EIGHT);
    assert_eq!(alliance.happens("m1", down(EIGHT + 8 * HOUR)), None);
    alliance.tick(EIGHT + 9 * HOUR);
    assert_eq!(soonest(&alliance), EIGHT + 17 * HOUR, "it may be told in a moment");
    alliance.tick(EIGHT + 10 * HOUR);
    assert_eq!(soonest(&alliance), alliance.now);
}

/// As after an outage of some minutes and seconds.
#[test]
fn work_starts_on_the_next_whole_minute() {
    let mut alliance = alliance(&["m1"]);
    let in_hand = alliance.book_mill("a", 240, "m1", EIGHT);
    let told = |n: i64| EIGHT + n * 30 * MINUTE;
    for (now, what) in [
        (told(0), started(&in_hand, 0)),
        (told(1), progress(&in_hand, 0, EIGHT + 4 * HOUR + 20 * MINUTE)),
        (told(2) + 20, down(0)),
        (told(4) + 50, Happening::Up),
        (told(5), progress(&in_hand, 0, EIGHT + 4 * HOUR + 50 * MINUTE)),
    ] {
        at(&mut alliance, now, "m1", what);
    }
    let (_, _, end) = alliance.place(&in_hand, 0).expect("in hand");
    assert_ne!(end % MINUTE, 0, "else this says nothing");
    let next = soonest(&alliance);
    assert!((end..end + MINUTE).contains(&next));
    alliance.book_mill("a", 60, "m1", next);
}

#[test]
fn a_long_outage_delays_new_work_beyond_its_expected_end() {
    let mut alliance = alliance(&["m1"]);
    alliance.tick(EIGHT);
    assert_eq!(alliance.happens("m1", down(EIGHT + 8 * HOUR)), None);
    assert_eq!(soonest(&alliance), EIGHT + 8 * HOUR, "it has just gone down");
    let displaced = alliance.book_mill("a", 60, "m1", EIGHT + 8 * HOUR);
    let stands = alliance.book_mill("a", 60, "m1", EIGHT + 10 * HOUR);
    alliance.tick(EIGHT + 6 * HOUR);
    assert_eq!(alliance.happens("m1", down(EIGHT + 9 * HOUR)), None);
    let counted_on = EIGHT + (9 + 6) * HOUR;
    assert_eq!(soonest(&alliance), counted_on);
    let placed = move_to(&displaced.to_string(), 0, "m1", counted_on);
    assert_eq!(repaired(&mut alliance, &displaced), [placed]);
    // The same holds for optimisation: a more expensive machine has work that could move there.
    let dear = Machine { rate_fen_per_hour: 72_000, ..machine("m2", "ya-1", MachineClass::Mill) };
    alliance.lend(dear, &[(EIGHT + 20 * HOUR, MONDAY + 10 * DAY)]);
    alliance.book_mill("a", 60, "m2", EIGHT + 20 * HOUR);
    let moves = optimised(&alliance);
    assert!(!moves.is_empty() && moves.iter().all(|m| m.start >= counted_on), "{moves:?}");
    assert_eq!(alliance.place(&stands, 0).map(|(_, start, _)| start), Some(EIGHT + 10 * HOUR));
    assert_eq!(alliance.happens("m1", Happening::Up), None);
    assert_eq!(soonest(&alliance), alliance.now);
}

#[test]
fn repair_works_when_the_next_plant_is_offline() {
    let turned_at = EIGHT + HOUR + TRIP;
    // If the part cannot arrive in time, the offline plant turns it on arrival.
    for (delay, is_shifted) in [(0, false), (2 * HOUR, true)] {
        let mut alliance = alliance(&["m1"]);
        alliance.lend(machine("m2", "ya-1", MachineClass::Mill), &[(EIGHT + delay, MONDAY + 10 * DAY)]);
        alliance.lend(machine("l1", "ya-2", MachineClass::Lathe), &OPEN);
        let id = alliance.book(milled_and_turned(), &[("m1", EIGHT), ("l1", turned_at)]);
        go_offline(&mut alliance, "ya-2");
        assert_eq!(alliance.happens("m1", down(EIGHT + 12 * HOUR)), None);
        let mut expected = vec![move_to(&id.to_string(), 0, "m2", EIGHT + delay)];
        expected.extend(is_shifted.then(|| move_to(&id.to_string(), 1, "l1", turned_at + delay)));
        assert_eq!(repaired(&mut alliance, &id), expected);
    }
}

#[test]
fn work_that_an_offline_plant_never_received_moves() {
    let mut alliance = alliance(&["m1"]);
    // `m1` is within the limit for its stand-ins.
    let cheaper = Machine { rate_fen_per_hour: 30_000, ..machine("m2", "ya-2", MachineClass::Mill) };
    alliance.lend(cheaper, &OPEN);
    alliance.book_mill("a", 60, "m2", EIGHT);
    let to_be_moved = alliance.book_mill("a", 60, "m1", EIGHT + DAY);
    let hour = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let held = alliance.hold(hour, &[("m2", EIGHT + HOUR)], HOUR);
    let silent_since = alliance.now;
    alliance.now += MINUTE;
    alliance.ok(buyer("bo"), Command::Confirm { booking: held });
    let moved = move_to(&to_be_moved.to_string(), 0, "m2", EIGHT + 2 * HOUR);
    alliance.plan(PlanKind::Optimisation, vec![moved]).expect("accepted");
    let booked = alliance.book_mill("a", 60, "m2", EIGHT + 3 * HOUR);
    set_offline_since(&mut alliance, "ya-2", silent_since);
    let mut backlog = repair::backlog(&alliance.state);
    backlog.sort();
    assert_eq!(backlog, [to_be_moved, held, booked], "the first one is on its list");
    for (n, id) in (0..).zip([to_be_moved, held, booked]) {
        let elsewhere = move_to(&id.to_string(), 0, "m1", EIGHT + n * HOUR);
        assert_eq!(repaired(&mut alliance, &id), [elsewhere]);
        assert_eq!(alliance.booking(&id).disturbances.len(), 1, "why it is dearer now");
    }
    assert_eq!(repair::backlog(&alliance.state), []);
}

#[test]
fn undelivered_work_stays_until_the_day_before() {
    let mut alliance = alliance(&["m1"]);
    alliance.lend(machine("m2", "ya-2", MachineClass::Mill), &OPEN);
    let silent_since = alliance.now;
    alliance.now += MINUTE;
    let later = alliance.book_mill("a", 60, "m2", EIGHT + 3 * DAY);
    set_offline_since(&mut alliance, "ya-2", silent_since);
    assert_eq!(repair::backlog(&alliance.state), [], "its plant may be back in a minute");
    alliance.tick(EIGHT + 2 * DAY + HOUR);
    assert_eq!(repair::backlog(&alliance.state), [later]);
}

#[test]
fn a_hold_leaves_an_offline_plant_on_confirmation() {
    let mut alliance = alliance(&["m1"]);
    alliance.lend(machine("m2", "ya-2", MachineClass::Mill), &OPEN);
    let hour = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let id = alliance.hold(hour, &[("m2", EIGHT)], HOUR);
    go_offline(&mut alliance, "ya-2");
    let mut speculative = SpeculativeState::new(1, alliance.state.clone());
    let confirm = alliance.entry(buyer("bo"), Command::Confirm { booking: id });
    let by_another = Entry { caller: buyer("li"), ..confirm.clone() };
    assert!(speculative.entry_before(&by_another, &BTreeSet::new()).is_none());
    let all_heard = BTreeSet::new();
    assert_eq!(speculative.execute(by_another, &all_heard).expect_err("not li's").reason, Reason::UnknownId);
    assert_eq!(
        speculative.execute(confirm.clone(), &all_heard).expect_err("unheard").reason,
        Reason::WrongStatus
    );
    let moved = speculative.entry_before(&confirm, &BTreeSet::new()).expect("another place");
    speculative.accept(moved).expect("accepted");
    speculative.execute(confirm, &all_heard).expect("confirmed");
    let booking = speculative.state.bookings().get(&id).expect("the booking");
    let place = booking.steps[0].place.as_ref().expect("its place");
    assert_eq!((booking.status, &place.machine, place.start), (Status::Confirmed, &machine_id("m1"), EIGHT));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_quotes_match_their_revisions() {
    let mut alliance = alliance(&["m1", "m2"]);
    let applied = |alliance: &Alliance| {
        let state = Replica(alliance.state.clone(), Format::NEWEST);
        Arc::new(View { revision: alliance.revision, term: 1, state })
    };
    let newest = Arc::new(Mutex::new(applied(&alliance)));
    // If the clock is behind the state, the state's time counts.
    let quotes = Quotes::new(Turns::new(Offload::Threads), Clock::wall().read_by(|| 0));
    let (hour, now) = (order(vec![operation(MachineClass::Mill, "a", 60)]), alliance.now);
    let (mut asked, mut answers) = (JoinSet::new(), Vec::new());
    for n in 0..40 {
        alliance.book_mill("a", 60, if n % 2 == 0 { "m1" } else { "m2" }, EIGHT + n / 2 * HOUR);
        *newest.lock().expect("nobody has stumbled") = applied(&alliance);
        for _ in 0..5 {
            let (quotes, newest, hour) = (quotes.clone(), newest.clone(), hour.clone());
            let newest = move || newest.lock().expect("nobody has stumbled").clone();
            asked.spawn(async move { quotes.offers(buyer("bo"), newest, hour).await });
        }
        // On a busy machine none of them might begin before the last booking.
        answers.extend(asked.join_next().await.map(|answer| answer.expect("no panic")));
    }
    answers.extend(asked.join_all().await);
    let starts = |quoted: Result<crate::Offers, _>| -> Vec<_> {
        let options =
            quoted.map_err(|refusal: millpool_alliance::Refusal| refusal.message).expect("options").options;
        options.into_iter().map(|option| (option.candidate.seats, option.promised_by)).collect()
    };
    let mut revisions = BTreeSet::new();
    for answer in answers {
        let (view, quoted) = answer.map_err(|failure| failure.to_string()).expect("an answer");
        let state = &view.state.0;
        let rebuilt = quote::offers(state, &Pool::build(state, state.now()), &hour, now);
        assert_eq!(starts(quoted), starts(rebuilt), "at revision {}", view.revision);
        revisions.insert(view.revision);
    }
    assert!(revisions.len() > 1, "the state has changed meanwhile");
}

/// On Monday at eight, with `m1`, which is to have two hours' notice, and others.
fn with_notice(others: &[&str]) -> Alliance {
    let mut alliance = alliance(&[&["m1"][..], others].concat());
    let offer = Offer { notice_s: 2 * HOUR, ..offer("o2", "m1", &OPEN) };
    alliance.ok(operator(), Command::CreateOffer(offer));
    alliance.tick(EIGHT);
    alliance
}

#[test]
fn a_quoted_placement_needs_time_for_notice() {
    let mut alliance = with_notice(&[]);
    alliance.lend(machine("m2", "ya-2", MachineClass::Mill), &OPEN);
    go_offline(&mut alliance, "ya-2");
    let quoted_at = EIGHT + 3 * HOUR;
    for (quoted, hold_s, start) in [
        ("m1", 0, quoted_at),
        ("m1", HOUR, quoted_at),
        ("m1", 3 * HOUR, EIGHT + 5 * HOUR),
        ("m2", 0, EIGHT + 2 * HOUR),
    ] {
        let wish = BookingRequest {
            buyer: PrincipalId::trusted("bo"),
            order: Arc::new(order(vec![operation(MachineClass::Mill, "a", 60)])),
            terms: terms(Objective::Fastest),
            quoted: Some(vec![(machine_id(quoted), quoted_at)]),
            hold_s,
        };
        let (intent, (answer, _)) = (Intent::Book(wish.clone()), oneshot::channel());
        let write = Write {
            actor: None,
            caller: buyer("bo"),
            request: None,
            intent,
            unique: None,
            is_balanced: false,
            accepts: Accepts::Any,
            placement_retries: 0,
            refusal_retries: 0,
            answer,
        };
        let mut speculative = SpeculativeState::new(1, alliance.state.clone());
        let entry = speculative.book(&wish, alliance.now, &write).expect("booked");
        let Command::Book { placement, .. } = entry.command else { panic!("it books") };
        assert_eq!(placement, [(machine_id("m1"), start)], "quoted on {quoted}, held for {hold_s} s");
    }
}

#[test]
fn a_displaced_hold_allows_for_its_expiry_and_notice() {
    let mut alliance = with_notice(&["m2"]);
    let hour = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let id = alliance.hold(hour, &[("m2", EIGHT + 6 * HOUR)], 3 * HOUR);
    assert_eq!(alliance.happens("m2", down(EIGHT + 20 * HOUR)), None);
    assert_eq!(repaired(&mut alliance, &id), [move_to(&id.to_string(), 0, "m1", EIGHT + 5 * HOUR)]);
}

#[test]
fn a_part_is_awaited_after_its_planned_time() {
    let mut alliance = alliance(&["m1"]);
    alliance.lend(machine("l1", "ya-2", MachineClass::Lathe), &OPEN);
    alliance.book(milled_and_turned(), &[("m1", EIGHT), ("l1", EIGHT + HOUR + TRIP)]);
    for (now, waits) in [(EIGHT, false), (EIGHT + HOUR, true)] {
        alliance.tick(now);
        let list = wire::agent::dispatch_list(&alliance.state, &PlantId::trusted("ya-2"));
        assert_eq!(list.items.iter().map(|item| item.waits_for_part).collect::<Vec<_>>(), [waits]);
    }
}

/// Its connection is lost, which the state records only after a minute.
#[test]
fn work_at_a_disconnected_plant_cannot_be_cancelled() {
    let mut alliance = alliance(&["m1"]);
    let id = alliance.book_mill("a", 60, "m1", EIGHT);
    let mut speculative = SpeculativeState::new(1, alliance.state.clone());
    let cancel = |caller| alliance.entry(caller, Command::Cancel { booking: id, reason: "".into() });
    let disconnected = BTreeSet::from([PlantId::trusted("ya-1")]);
    let refusal = speculative.execute(cancel(buyer("bo")), &disconnected).expect_err("it may be made");
    assert!(refusal.message.english().contains("at a plant that is offline"), "{refusal:?}");
    speculative.execute(cancel(operator()), &disconnected).expect("an operator may");
    let mut speculative = SpeculativeState::new(1, alliance.state.clone());
    speculative.execute(cancel(buyer("bo")), &BTreeSet::new()).expect("its plant hears of it");
}

/// The operation before it has no place for a while, and so it leaves its plant's list.
#[test]
fn work_unlisted_before_its_plant_went_offline_moves() {
    for falls_silent_first in [true, false] {
        let mut alliance = alliance(&["m1"]);
        for (id, plant) in [("l1", "ya-2"), ("l2", "ya-3")] {
            alliance.lend(machine(id, plant, MachineClass::Lathe), &OPEN);
        }
        let id = alliance.book(milled_and_turned(), &[("m1", EIGHT), ("l1", EIGHT + 8 * HOUR)]);
        alliance.now += MINUTE;
        if falls_silent_first {
            go_offline(&mut alliance, "ya-2");
        }
        assert_eq!(alliance.happens("m1", down(EIGHT + 9 * DAY)), None);
        alliance.now += MINUTE;
        if !falls_silent_first {
            go_offline(&mut alliance, "ya-2");
        }
        alliance.now += MINUTE;
        alliance.lend(machine("m2", "ya-1", MachineClass::Mill), &OPEN);
        assert_eq!(repaired(&mut alliance, &id)[0], move_to(&id.to_string(), 0, "m2", EIGHT));
        let booking = alliance.booking(&id);
        let is_known = alliance.state.is_listed_in_silence(booking, &booking.steps[1]);
        let stands_on = alliance.place(&id, 1).expect("a place").0;
        assert_eq!(is_known, falls_silent_first, "on {stands_on}");
    }
}

#[test]
fn the_cheapest_option_meets_the_due_date() {
    let mut alliance = alliance(&[]);
    let mill =
        |id, rate_fen_per_hour| Machine { rate_fen_per_hour, ..machine(id, "ya-1", MachineClass::Mill) };
    alliance.lend(mill("cheap", 20_000), &[(MONDAY + 5 * DAY, MONDAY + 10 * DAY)]);
    alliance.lend(mill("dear", 40_000), &[(MONDAY + 3 * DAY, MONDAY + 10 * DAY)]);
    let pool = Pool::build(&alliance.state, alliance.now);
    for (due_in_days, machine) in [(7, "cheap"), (4, "dear"), (1, "dear")] {
        let wanted =
            Order { due: MONDAY + due_in_days * DAY, ..order(vec![operation(MachineClass::Mill, "a", 60)]) };
        let best =
            quote::best(&alliance.state, &pool, &wanted, &terms(Objective::Cheapest)).expect("a place");
        assert_eq!(best.seats[0].0, machine_id(machine), "due in {due_in_days} days");
    }
    // A buyer who accepts a later promise gets the cheapest option within it.
    let wanted = Order { due: MONDAY + DAY, ..order(vec![operation(MachineClass::Mill, "a", 60)]) };
    let later = Terms { promised_by: Some(MONDAY + 7 * DAY), ..terms(Objective::Cheapest) };
    let best = quote::best(&alliance.state, &pool, &wanted, &later).expect("a place");
    assert_eq!(best.seats[0].0, machine_id("cheap"));
}

/// Mills of rising speed and price, an order of four operations, and all its options.
fn much_to_choose_from() -> (Alliance, Pool, Order, Vec<quote::Candidate>) {
    let mut alliance = alliance(&[]);
    for n in 0..8 {
        let mill = machine(&format!("m{n}"), "ya-1", MachineClass::Mill);
        let rate_fen_per_hour = 36_000 + 18_000 * n;
        alliance.lend(Machine { speed_permille: 1000 + 200 * n, rate_fen_per_hour, ..mill }, &OPEN);
    }
    let pool = Pool::build(&alliance.state, alliance.now);
    let wanted = order([60, 90, 120, 150].map(|minutes| operation(MachineClass::Mill, "a", minutes)).into());
    let all = quote::candidates(&alliance.state, &pool, &wanted, &terms(Objective::Cheapest)).expect("ways");
    assert!(all.len() > 50, "{}", all.len());
    (alliance, pool, wanted, all)
}

#[test]
fn a_quote_shortlists_the_best_and_the_cheaper_options() {
    let (alliance, pool, wanted, all) = much_to_choose_from();
    let offered = quote::offers(&alliance.state, &pool, &wanted, alliance.now).expect("options").options;
    let is_offered =
        |candidate: &quote::Candidate| offered.iter().any(|option| option.candidate.seats == candidate.seats);
    assert!(all.iter().filter(|candidate| !candidate.best_for.is_empty()).all(is_offered));
    assert_eq!(offered.len(), crate::search::OPTIONS_MAX);
    // Of the greenest nothing else is asked.
    let others = offered.iter().filter(|option| option.candidate.best_for != [Objective::Greenest]);
    let prices: Vec<i64> = others.map(|option| option.candidate.price.total_fen()).collect();
    let span = prices[0] - prices[prices.len() - 1];
    assert!(prices.windows(2).all(|pair| pair[0] - pair[1] > span / 20), "{prices:?}");
}

#[test]
fn a_refusal_names_the_nearest_acceptable_terms() {
    let (alliance, pool, wanted, all) = much_to_choose_from();
    let told = |deadline, budget_fen| {
        let wanted = Order { deadline, budget_fen, due: deadline.unwrap_or(wanted.due), ..wanted.clone() };
        let refusal = quote::best(&alliance.state, &pool, &wanted, &terms(Objective::Cheapest)).unwrap_err();
        let least = refusal.accepted.split([' ', ',']).nth(2).and_then(|least| least.parse::<i64>().ok());
        (refusal.reason, least)
    };
    let candidates = || all.iter().map(|candidate| (candidate.completes_at, candidate.price.total_fen()));
    let soonest_for =
        |most| candidates().filter(|candidate| candidate.1 <= most).map(|candidate| candidate.0).min();
    let cheapest_by =
        |then| candidates().filter(|candidate| candidate.0 <= then).map(|candidate| candidate.1).min();
    let (too_soon, (then, most)) = (EIGHT + HOUR, candidates().nth(all.len() / 2).expect("a way"));
    assert_eq!(told(Some(too_soon), None), (Reason::LaterThanTerms, soonest_for(i64::MAX)));
    assert_eq!(told(Some(too_soon), Some(most)), (Reason::LaterThanTerms, soonest_for(most)));
    assert_eq!(told(None, Some(1)), (Reason::PriceAboveTerms, cheapest_by(i64::MAX)));
    assert_eq!(told(Some(then), Some(1)), (Reason::PriceAboveTerms, cheapest_by(then)));
    assert_eq!(told(Some(too_soon), Some(1)), (Reason::LaterThanTerms, soonest_for(i64::MAX)));
}

#[test]
fn optimisation_keeps_part_of_the_reserve() {
    // Promised four hours after its end, of which one is left.
    for (later_min, leaves) in [(2 * 60, true), (3 * 60 + 15, false)] {
        let mut alliance = alliance(&["m1"]);
        let policy = Policy { promise_slack_s: 4 * HOUR, ..alliance.state.policy().clone() };
        let expected_revision = policy.revision;
        alliance.ok(operator(), Command::PutPolicy { policy, expected_revision });
        let cheaper = Machine { rate_fen_per_hour: 3600, ..machine("m2", "ya-1", MachineClass::Mill) };
        let start = EIGHT + DAY;
        alliance.lend(cheaper, &[(start + later_min * MINUTE, start + 9 * HOUR)]);
        let hour = order(vec![operation(MachineClass::Mill, "a", 60)]);
        alliance.try_book_on(hour, terms(Objective::Fastest), &[("m1", start)], 0).expect("booked");
        let found = optimised(&alliance).iter().any(|m| m.machine == machine_id("m2"));
        assert_eq!(found, leaves, "{later_min} minutes later");
    }
}

#[test]
fn the_greenest_booking_stays_on_its_machine() {
    for (objective, stays) in [(Objective::Greenest, true), (Objective::Cheapest, false)] {
        let mut alliance = alliance(&["m1"]);
        let cheaper = Machine { rate_fen_per_hour: 3600, ..machine("m2", "ya-1", MachineClass::Mill) };
        alliance.lend(cheaper, &OPEN);
        let hour = order(vec![operation(MachineClass::Mill, "a", 60)]);
        alliance.try_book_on(hour, terms(objective), &[("m1", EIGHT + DAY)], 0).expect("booked");
        let leaves = optimised(&alliance).iter().any(|m| m.machine == machine_id("m2"));
        assert_eq!(leaves, !stays, "{objective:?}");
    }
}

/// The rules have no earlier time, price or carbon to compare such a placement with.
#[test]
fn optimisation_leaves_displaced_work_to_the_repair() {
    let mut alliance = alliance(&["m1", "m2"]);
    let hour = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let id =
        alliance.try_book_on(hour, terms(Objective::Greenest), &[("m1", EIGHT + DAY)], 0).expect("booked");
    assert_eq!(Problem::of(&alliance.state).map(|problem| problem.movable()), Some(1));
    assert_eq!(alliance.happens("m1", down(EIGHT + 3 * DAY)), None);
    assert_eq!(alliance.place(&id, 0), None);
    assert!(Problem::of(&alliance.state).is_none(), "nothing is left that it may move");
    assert_eq!(repair::backlog(&alliance.state), [id]);
}
