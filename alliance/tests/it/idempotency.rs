//! The room for idempotency records, and the order in which they expire.

use crate::scenes::build::*;
use millpool_alliance::command::{Entry, Outcome, Request};
use millpool_alliance::id::PlantId;
use millpool_alliance::idempotency::{AnswerKey, LARGE_BYTES_MAX};
use millpool_alliance::internals::{self, SMALL_BYTES, bytes_of};
use millpool_alliance::registry::{Changeover, Machine, MachineClass};
use millpool_alliance::{Caller, Command, Reason, State};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Registers `m1` once more, with changeovers between all of so many families.
fn put_again(alliance: &mut Alliance, caller: Caller, families: usize) -> (Entry, Outcome) {
    let known = Machine::clone(&alliance.station("m1").machine);
    let names: Vec<String> = (0..families).map(|n| format!("family-{n}")).collect();
    let pairs = names.iter().flat_map(|from| names.iter().map(|to| (from.clone(), to.clone())));
    let changeovers = pairs.map(|(from, to)| Changeover { from, to, seconds: 60 }).collect();
    let expected_revision = known.revision;
    let setup_families = names.iter().cloned().collect();
    let machine = Machine { setup_families, changeovers, initial_family: None, ..known };
    ask(alliance, caller, Command::PutMachine { machine, expected_revision })
}

/// Under a new request id.
fn ask(alliance: &mut Alliance, caller: Caller, command: Command) -> (Entry, Outcome) {
    let request = Request { id: alliance.revision.to_string(), method: "Any".into(), fingerprint: 0 };
    let entry = Entry { request: Some(request), ..alliance.entry(caller, command) };
    let outcome = alliance.apply(&entry);
    (entry, outcome)
}

/// Copies the latest answer under other ids until only one more fits. The copies share their memory.
fn leave_room_for_one(alliance: &mut Alliance) {
    let mut image = alliance.state.image();
    let (key, answer) = image.answers.iter().max_by_key(|(_, answer)| answer.revision).unwrap().clone();
    let each = bytes_of(&answer.reply) - SMALL_BYTES;
    let room = LARGE_BYTES_MAX - alliance.state.large_answer_bytes();

    for n in 1..room / each {
        let key = AnswerKey { id: format!("copy-{n}"), ..AnswerKey::clone(&key) };
        image.answers.push((Arc::new(key), answer.clone()));
    }
    alliance.state = State::from_image(image);
}

#[test]
fn who_has_many_large_answers_gets_no_more_until_they_go_and_nobody_else_minds() {
    let mut alliance = Alliance::mills(&["m1"]);
    let (first, answered) = put_again(&mut alliance, operator(), 32);
    let each = alliance.state.large_answer_bytes();
    assert!((64 << 10..128 << 10).contains(&each), "a thousand changeovers are {each} bytes");

    leave_room_for_one(&mut alliance);
    put_again(&mut alliance, operator(), 32).1.result.expect("there is room");
    assert_eq!(alliance.state.large_answer_bytes(), LARGE_BYTES_MAX / each * each);

    let was = alliance.station("m1").machine.revision;
    let refusal = put_again(&mut alliance, operator(), 32).1.result.unwrap_err();
    assert_eq!((refusal.reason, alliance.station("m1").machine.revision), (Reason::TooMuchRemembered, was));
    assert_eq!(alliance.apply(&first).revision, answered.revision, "none has gone for it");
    put_again(&mut alliance, operator(), 2).1.result.expect("a small one");
    let member = Caller { role: millpool_alliance::registry::Role::Member, ..buyer("ya") };
    put_again(&mut alliance, member, 32).1.result.expect("another's");
    alliance.tick(alliance.now + alliance.state.policy().request_id_keep_s);
    assert_eq!(alliance.state.large_answer_bytes(), 0);
    put_again(&mut alliance, operator(), 32).1.result.expect("there is room again");
}

#[test]
fn who_has_no_room_for_large_answers_takes_a_large_offer_back_all_the_same() {
    let mut alliance = Alliance::mills(&["m1"]);
    let hours = (0..500).map(|n| MONDAY + 11 * DAY + 2 * n * HOUR);
    let windows: Vec<_> = hours.map(|start| (start, start + HOUR)).collect();
    let lend = |id| Command::CreateOffer(offer(id, "m1", &windows));
    ask(&mut alliance, operator(), lend("first")).1.result.expect("there is room");
    put_again(&mut alliance, operator(), 32).1.result.expect("there is room");

    leave_room_for_one(&mut alliance);
    for families in [32, 12] {
        assert!((0..100).any(|_| put_again(&mut alliance, operator(), families).1.result.is_err()));
    }
    let refusal = ask(&mut alliance, operator(), lend("second")).1.result.unwrap_err();
    assert_eq!(refusal.reason, Reason::TooMuchRemembered);
    let withdraw = Command::WithdrawOffer {
        offer: millpool_alliance::id::OfferId::trusted("first"),
        accept_disturbance: false,
    };
    ask(&mut alliance, operator(), withdraw).1.result.expect("it is taken back");
}

#[test]
fn a_booking_of_some_operations_is_a_small_answer() {
    let mut alliance = Alliance::mills(&["m1"]);
    let route = vec![operation(MachineClass::Mill, "a", 30); 3];
    let id = alliance.book(order(route), &[8, 10, 12].map(|hour| ("m1", MONDAY + hour * HOUR)));
    let bytes = bytes_of(alliance.booking(&id));
    assert!((SMALL_BYTES / 8..SMALL_BYTES / 2).contains(&bytes), "{bytes}");
}

#[test]
fn of_those_that_expire_together_the_first_that_was_done_goes() {
    let mut alliance = Alliance::mills(&["m1"]);
    let plant = PlantId::trusted("ya-1");
    for id in ["c", "b", "e", "a", "d"] {
        let attach = Command::AttachAgent { plant: plant.clone(), agent: "a".into(), outbox: id.into() };
        alliance.request(id, 7, attach).result.expect("attached");
    }
    internals::forget_answers(&mut alliance.state, 3);
    let answers = alliance.state.image().answers;
    let remembered = answers.iter().map(|(key, _)| key.id.as_str());
    assert_eq!(remembered.collect::<BTreeSet<_>>(), ["a", "d", "e"].into());
}
