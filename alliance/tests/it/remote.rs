//! Remote operation, as the alliance keeps it: who may open a session and ask what, what ends one, and the record.

use crate::scenes::build::*;
use millpool_alliance::command::{Happening, Move};
use millpool_alliance::program::{PROGRAM_BYTES_MAX, Sha256};
use millpool_alliance::registry::{MachineClass, Principal, Role};
use millpool_alliance::remote::{
    Asked, COMMANDS_MAX, COMMANDS_SAFE_EXTRA, CONSENT_MAX_S, Interlock, OVERTIME_S, Outcome, SESSIONS_MAX,
    Session, Side, Takes, VALID_MAX_S, Verb, Verdict,
};
use millpool_alliance::{
    BookingId, Caller, Command, Objective, PlanKind, PrincipalId, Reason, Refusal, Reply, SessionId, State,
};

/// Two mills, and an hour's booking on the first from eight on; it is eight.
fn scene() -> (Alliance, BookingId) {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    let booking = alliance.book_mill("a", 60, "m1", EIGHT);
    alliance.tick(EIGHT);
    (alliance, booking)
}

fn member() -> Caller {
    Caller { role: Role::Member, id: PrincipalId::trusted("ya") }
}

fn open(alliance: &mut Alliance, booking: BookingId) -> Result<SessionId, Refusal> {
    match alliance.try_do(buyer("bo"), Command::OpenSession { booking, operation: 0 })? {
        Reply::Remote(session, 0) => Ok(session),
        other => panic!("a session, not {other:?}"),
    }
}

fn asked(session: SessionId, verb: Verb) -> Command {
    Command::Operate(fit(session, verb))
}

/// A verb with what goes with it.
fn fit(session: SessionId, verb: Verb) -> Asked {
    let plain = Asked::plain(session, verb, 5);
    let (program, sha256) = ("P1.nc".to_owned(), Some(Sha256([7; 32])));
    match verb.takes() {
        Takes::Nothing => plain,
        Takes::Job => Asked { program, ..plain },
        Takes::Content => Asked { program, sha256, bytes: 4096, ..plain },
        Takes::Sealed => Asked { program, sha256, ..plain },
        Takes::Span => Asked { consent_s: 600, ..plain },
    }
}

fn session(alliance: &Alliance, id: SessionId) -> Session {
    Session::clone(alliance.state.sessions().get(&id).unwrap())
}

fn why_closed(alliance: &Alliance, id: SessionId) -> String {
    session(alliance, id).closed.map(|closed| closed.because).unwrap_or_default()
}

fn outcome(verdict: Verdict) -> Outcome {
    Outcome {
        typed_consent: None,
        typed_words: None,
        verdict,
        at: EIGHT,
        words: "done\n(return status 1)".to_owned(),
        consent: "anna".to_owned(),
        interlocks: (0..20)
            .map(|n| Interlock {
                typed_seen: None,
                name: format!("lock {n}"),
                holds: true,
                seen: "closed".to_owned(),
            })
            .collect(),
        return_status: 1,
    }
}

#[test]
fn a_session_is_opened_by_the_buyer_inside_the_window_alone() {
    let (mut alliance, booking) = scene();
    let ask = Command::OpenSession { booking, operation: 0 };
    for stranger in [buyer("bi"), member(), operator()] {
        assert_eq!(alliance.refused(stranger, ask.clone()).reason, Reason::UnknownId);
    }
    let beyond = alliance.refused(buyer("bo"), Command::OpenSession { booking, operation: 1 });
    assert_eq!((beyond.field.as_str(), beyond.accepted.as_str()), ("operation", "0 to 0"));
    let id = open(&mut alliance, booking).unwrap();
    let opened = session(&alliance, id);
    assert_eq!((opened.machine.as_str(), opened.plant.as_str()), ("m1", "ya-1"));
    assert_eq!((opened.opened_at, opened.closes_at, id.to_string()), (EIGHT, EIGHT + HOUR, "s000001".into()));
    assert_eq!(alliance.state.next_due(), Some(EIGHT + HOUR));

    let later = alliance.book_mill("a", 60, "m2", EIGHT + 5 * HOUR);
    let early = open(&mut alliance, later).unwrap_err();
    assert!(early.message.english().contains("the window of operation 0"), "{early}");
    let held =
        alliance.hold(order(vec![operation(MachineClass::Mill, "a", 5)]), &[("m2", EIGHT + HOUR)], 7200);
    alliance.tick(EIGHT + HOUR);
    assert!(open(&mut alliance, held).unwrap_err().message.english().contains("not confirmed"));
}

#[test]
fn whoever_has_work_in_hand_operates_it_until_it_is_over() {
    let (mut alliance, first) = scene();
    let wanted = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let next = book(wanted, terms(Objective::Fastest), &[("m1", EIGHT + HOUR)], 0);
    let Command::Book { order, terms, placement, .. } = next else { unreachable!() };
    let next = Command::Book { buyer: PrincipalId::trusted("bi"), order, terms, placement, hold_s: 0 };
    let Reply::Booking(next) = alliance.ok(buyer("bi"), next) else { panic!("it is booked") };
    let session_of_first = open(&mut alliance, first).unwrap();
    alliance.happens("m1", started(&first, 0));
    // It takes longer, and the next one's hour has come.
    alliance.tick(EIGHT + HOUR);
    let open_next = Command::OpenSession { booking: next.id, operation: 0 };
    let refusal = alliance.refused(buyer("bi"), open_next.clone());
    assert!(refusal.message.english().contains("other work is in progress on m1"), "{refusal}");
    assert!(session(&alliance, session_of_first).is_open());
    // The next one begins, and nobody has told that the first has ended: it is not operated any more.
    alliance.happens("m1", started(&next.id, 0));
    assert!(why_closed(&alliance, session_of_first).contains("is paused"));
    let Reply::Remote(session_of_next, _) = alliance.ok(buyer("bi"), open_next.clone()) else { panic!() };
    assert!(open(&mut alliance, first).unwrap_err().message.english().contains("is paused"));
    assert!(session(&alliance, session_of_next).is_open());
    // Its own buyer may always open another.
    alliance.ok(buyer("bi"), open_next);
}

#[test]
fn each_verb_may_be_asked_by_the_sides_of_its_row_and_nobody_else() {
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    for (verb, sides, _) in Verb::TABLE {
        for (caller, side) in [(buyer("bo"), Side::Holder), (member(), Side::Plant)] {
            let answer = alliance.try_do(caller, asked(id, verb));
            match sides.contains(&side) {
                true => {
                    assert!(matches!(answer, Ok(Reply::Remote(_, nonce)) if nonce > 0), "{verb:?} {side:?}")
                }
                false => assert_eq!(answer.unwrap_err().reason, Reason::NotAllowed, "{verb:?} {side:?}"),
            }
        }
        for stranger in [buyer("bi"), Caller { role: Role::Member, id: PrincipalId::trusted("other") }] {
            assert_eq!(alliance.refused(stranger, asked(id, verb)).reason, Reason::UnknownId);
        }
        assert_eq!(alliance.refused(operator(), asked(id, verb)).reason, Reason::NotAllowed);
    }
    let numbers: Vec<_> = (1..=session(&alliance, id).commands.len() as u32).collect();
    assert!(numbers.iter().all(|nonce| session(&alliance, id).command(*nonce).is_some()));
    for verb in [Verb::Abort, Verb::Release, Verb::Consent, Verb::Withdraw] {
        assert_eq!(verb.sides(), [Side::Plant]);
    }
}

#[test]
fn what_the_agent_takes_back_is_on_record_beside_the_command_that_gave_it() {
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    alliance.ok(buyer("bo"), asked(id, Verb::Start));
    alliance.ok(buyer("bo"), asked(id, Verb::Pause));
    let back = |nonce, taken_back| Happening::Operated {
        session: id,
        nonce,
        outcome: outcome(Verdict::Done),
        taken_back,
    };
    assert_eq!(alliance.happens("m1", back(1, false)), None);
    alliance.ok(member(), Command::CloseSession { session: id, because: String::new() });
    assert_eq!(alliance.happens("m1", back(1, true)), None);
    let known = session(&alliance, id).command(1).unwrap().clone();
    assert_eq!(known.outcome.unwrap().words, "done (return status 1)");
    assert_eq!(known.taken_back.unwrap().words, "done (return status 1)");
    for nonce in [1, 2] {
        assert!(alliance.happens("m1", back(nonce, true)).unwrap().contains("no permission"), "{nonce}");
    }
}

#[test]
fn each_verb_takes_what_its_row_says_and_nothing_else() {
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    let mut ask = |asked: Asked| {
        let holder = asked.verb.sides().contains(&Side::Holder);
        let caller = if holder { buyer("bo") } else { member() };
        alliance.try_do(caller, Command::Operate(asked)).map(|_| ()).map_err(|refusal| refusal.field)
    };
    let wrong = |field: &str| Err(field.to_owned());
    for (verb, _, takes) in Verb::TABLE {
        let right = fit(id, verb);
        assert_eq!(ask(right.clone()), Ok(()), "{verb:?}");
        let about_one = matches!(takes, Takes::Job | Takes::Content | Takes::Sealed);
        let sealed = Asked { sha256: Some(Sha256([1; 32])), ..right.clone() };
        assert_eq!(ask(sealed), if about_one { Ok(()) } else { wrong("program_sha256") }, "{verb:?}");
        if !about_one {
            assert_eq!(ask(Asked { program: "P1".into(), ..right.clone() }), wrong("program"), "{verb:?}");
        }
        if matches!(takes, Takes::Content | Takes::Sealed) {
            assert_eq!(ask(Asked { sha256: None, ..right.clone() }), wrong("program_sha256"), "{verb:?}");
            assert_eq!(ask(Asked { program: "../x".into(), ..right.clone() }), wrong("program"), "{verb:?}");
        }
        let lengths = [right.bytes + PROGRAM_BYTES_MAX, u64::MAX];
        for bytes in lengths {
            assert_eq!(ask(Asked { bytes, ..right.clone() }), wrong("program_bytes"), "{verb:?} {bytes}");
        }
        for consent_s in [-1, CONSENT_MAX_S + 1] {
            assert_eq!(ask(Asked { consent_s, ..right.clone() }), wrong("consent_s"), "{verb:?}");
        }
    }
    let unnamed = Asked { program: String::new(), sha256: Some(Sha256([1; 32])), ..fit(id, Verb::Store) };
    assert_eq!(ask(unnamed), wrong("program"));
    assert_eq!(ask(Asked { bytes: 0, ..fit(id, Verb::Put) }), wrong("program_bytes"));
    assert_eq!(ask(Asked { consent_s: 0, ..fit(id, Verb::Consent) }), wrong("consent_s"));
}

#[test]
fn what_is_asked_is_within_its_limits() {
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    let mut ask = |verb, program: &str, valid_s| {
        let asked = Asked { program: program.to_owned(), ..Asked::plain(id, verb, valid_s) };
        alliance.try_do(buyer("bo"), Command::Operate(asked)).map_err(|refusal| refusal.field)
    };
    for valid_s in [0, -1, VALID_MAX_S + 1, i64::MAX] {
        assert_eq!(ask(Verb::Pause, "", valid_s), Err("valid_s".to_owned()));
    }
    assert_eq!(ask(Verb::Start, "P1", 5), Err("program".to_owned()));
    assert_eq!(ask(Verb::Store, &"x".repeat(201), 5), Err("program".to_owned()));
    assert!(ask(Verb::Store, "P1", 5).is_ok());
    for _ in 1..COMMANDS_MAX {
        ask(Verb::Clear, "", 5).unwrap();
    }
    assert_eq!(ask(Verb::Clear, "", 5), Err("commands of the session (count)".to_owned()));
    for _ in 0..COMMANDS_SAFE_EXTRA {
        ask(Verb::Pause, "", 5).unwrap();
    }
    assert!(ask(Verb::Pause, "", 5).is_err());
}

#[test]
fn a_session_ends_with_its_ground() {
    // Its window.
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    alliance.tick(EIGHT + HOUR);
    assert_eq!(why_closed(&alliance, id), "the booking's window is over");
    assert!(
        alliance
            .refused(buyer("bo"), asked(id, Verb::Pause))
            .message
            .english()
            .contains("the booking's window is over")
    );
    // The operation, done; a longer one takes the session along.
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    alliance.happens("m1", started(&booking, 0));
    alliance.happens("m1", progress(&booking, 0, EIGHT + 2 * HOUR));
    assert_eq!(session(&alliance, id).closes_at, EIGHT + 2 * HOUR + OVERTIME_S);
    alliance.tick(EIGHT + HOUR + MINUTE);
    assert!(session(&alliance, id).is_open());
    alliance.happens("m1", finished(&booking, 0));
    assert!(
        why_closed(&alliance, id).contains("is not confirmed (Completed)"),
        "{}",
        why_closed(&alliance, id)
    );
    // The place: a plan moves it, which it may as nothing has begun and the promise holds.
    let (mut alliance, _) = scene();
    let wanted = order(vec![operation(MachineClass::Mill, "a", 60)]);
    let booking =
        alliance.try_book_on(wanted, terms(Objective::Cheapest), &[("m1", EIGHT + HOUR)], 0).unwrap();
    alliance.tick(EIGHT + HOUR);
    let id = open(&mut alliance, booking).unwrap();
    let machine = machine_id("m2");
    let moves = vec![Move { booking, operation: 0, machine, start: EIGHT + 3 * HOUR }];
    alliance.plan(PlanKind::Repair, moves).unwrap();
    assert!(why_closed(&alliance, id).contains("the window of operation 0"), "{}", why_closed(&alliance, id));
    // The machine.
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    alliance.happens("m1", down(0));
    assert!(why_closed(&alliance, id).contains("no place"), "{}", why_closed(&alliance, id));
    // The booking.
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    alliance.ok(buyer("bo"), Command::Cancel { booking, reason: String::new() });
    assert!(why_closed(&alliance, id).contains("Cancelled"));
    // Somebody's word.
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    let close = Command::CloseSession { session: id, because: "shift ends".to_owned() };
    assert_eq!(alliance.refused(buyer("bi"), close.clone()).reason, Reason::UnknownId);
    alliance.ok(member(), close.clone());
    assert_eq!(why_closed(&alliance, id), "closed by Member ya: shift ends");
    alliance.ok(buyer("bo"), close);
    assert_eq!(why_closed(&alliance, id), "closed by Member ya: shift ends", "the first end stands");
}

#[test]
fn a_machine_has_one_open_session_and_the_later_one_counts() {
    let (mut alliance, booking) = scene();
    let first = open(&mut alliance, booking).unwrap();
    let second = open(&mut alliance, booking).unwrap();
    assert!(second > first);
    assert!(why_closed(&alliance, first).contains("another session"));
    let plant = alliance.station("m1").machine.plant.clone();
    assert_eq!(alliance.state.open_sessions_of(&plant).map(|s| s.id).collect::<Vec<_>>(), [second]);
    for _ in 2..SESSIONS_MAX {
        open(&mut alliance, booking).unwrap();
    }
    assert_eq!(open(&mut alliance, booking).unwrap_err().field, "sessions of the booking (count)");
}

#[test]
fn what_came_of_a_command_is_told_once_and_by_its_plant() {
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    alliance.ok(buyer("bo"), asked(id, Verb::Start));
    let tell = |nonce, verdict| Happening::Operated {
        session: id,
        nonce,
        outcome: outcome(verdict),
        taken_back: false,
    };
    for nonce in [0, 2, u32::MAX] {
        assert!(alliance.happens("m1", tell(nonce, Verdict::Done)).unwrap().contains("nonce"));
    }
    let stranger = Happening::Operated {
        session: SessionId::numbered(9),
        nonce: 1,
        outcome: outcome(Verdict::Done),
        taken_back: false,
    };
    assert!(alliance.happens("m1", stranger).unwrap().contains("session_id"));
    // It ended meanwhile; what was done in it is told all the same.
    alliance.ok(member(), Command::CloseSession { session: id, because: String::new() });
    assert_eq!(alliance.happens("m1", tell(1, Verdict::Done)), None);
    let told = session(&alliance, id).command(1).unwrap().outcome.clone().unwrap();
    assert_eq!(
        (told.verdict, told.words.as_str(), told.interlocks.len()),
        (Verdict::Done, "done (return status 1)", 16)
    );
    assert!(alliance.happens("m1", tell(1, Verdict::Refused)).unwrap().contains("known already"));
    assert_eq!(session(&alliance, id).command(1).unwrap().outcome.as_ref().unwrap().verdict, Verdict::Done);
}

#[test]
fn both_sides_read_a_session_and_nobody_else_does() {
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    let auditor = Caller { role: Role::Auditor, id: PrincipalId::trusted("aud") };
    let reads = |caller: &Caller| alliance.state.visible_session(caller, &id).is_ok();
    assert!([buyer("bo"), member(), operator(), auditor.clone()].iter().all(reads));
    assert!(!reads(&buyer("bi")) && !reads(&Caller { role: Role::Agent, id: PrincipalId::trusted("ya-1") }));
    let close = Command::CloseSession { session: id, because: String::new() };
    assert_eq!(alliance.refused(auditor, close).reason, Reason::UnknownId, "an auditor reads");
}

#[test]
fn sessions_go_with_their_booking_and_a_restored_alliance_gives_no_number_again() {
    let (mut alliance, booking) = scene();
    let id = open(&mut alliance, booking).unwrap();
    let image = alliance.state.image();
    assert_eq!(State::from_image(image.clone()).hash(), alliance.state.hash());
    let restored = State::from_image(image).restored("old", EIGHT, "the flood");
    assert!(restored.sessions().get(&id).unwrap().closed.as_ref().unwrap().because.contains("restored"));
    let mut again = Alliance::mills(&["m1"]);
    (again.state, again.now, again.revision) = (restored, EIGHT, 2_000_000_000);
    assert!(open(&mut again, booking).unwrap() > SessionId::numbered(1_000_000));

    alliance.happens("m1", finished(&booking, 0));
    let policy = alliance.state.policy().clone();
    let expected_revision = policy.revision;
    let policy = millpool_alliance::registry::Policy { history_keep_s: DAY, ..policy };
    alliance.ok(operator(), Command::PutPolicy { policy, expected_revision });
    alliance.tick(EIGHT + DAY - 1);
    assert!(alliance.state.sessions().get(&id).is_some());
    alliance.tick(EIGHT + DAY);
    assert!(alliance.state.sessions().is_empty());
}

#[test]
fn a_machine_is_operated_in_the_hours_that_it_is_lent() {
    let mut alliance = Alliance::with(vec![]);
    let day = |n: i64| (EIGHT + n * DAY, EIGHT + n * DAY + 10 * HOUR);
    alliance.lend(machine("m1", "ya-1", MachineClass::Mill), &[day(0), day(1)]);
    let long = millpool_alliance::Operation { splittable: true, ..operation(MachineClass::Mill, "a", 360) };
    let booking = alliance.book(order(vec![long]), &[("m1", EIGHT + 6 * HOUR)]);
    let (evening, night) = (EIGHT + 10 * HOUR, EIGHT + 14 * HOUR);
    assert_eq!(alliance.place(&booking, 0).unwrap().2, EIGHT + DAY + 2 * HOUR);
    alliance.tick(EIGHT + 6 * HOUR);
    let id = open(&mut alliance, booking).unwrap();
    assert_eq!(session(&alliance, id).closes_at, evening, "not begun, it may not begin at night");
    alliance.tick(night);
    assert!(!session(&alliance, id).is_open());
    assert_eq!(open(&mut alliance, booking).unwrap_err().reason, Reason::WrongStatus);
    // Begun, it can be watched and stopped all night, and goes on when the machine is lent again.
    assert_eq!(alliance.happened("m1", EIGHT + 6 * HOUR, started(&booking, 0)), None);
    let id = open(&mut alliance, booking).unwrap();
    alliance.ok(buyer("bo"), asked(id, Verb::Pause));
    assert!(
        alliance
            .refused(buyer("bo"), asked(id, Verb::Resume))
            .message
            .english()
            .contains("not lent at this time")
    );
    alliance.tick(EIGHT + DAY);
    alliance.ok(buyer("bo"), asked(id, Verb::Resume));
}

#[test]
fn work_that_takes_longer_than_planned_can_still_be_stopped_by_whoever_began_it() {
    let (mut alliance, booking) = scene();
    assert_eq!(alliance.happens("m1", started(&booking, 0)), None);
    let id = open(&mut alliance, booking).unwrap();
    alliance.tick(EIGHT + HOUR + 5 * MINUTE);
    alliance.ok(buyer("bo"), asked(id, Verb::Stop));
    alliance.tick(EIGHT + HOUR + OVERTIME_S);
    assert!(!session(&alliance, id).is_open());
}

#[test]
fn other_work_on_the_machine_ends_a_session() {
    let (mut alliance, booking) = scene();
    let next = alliance.book_mill("a", 60, "m1", EIGHT + HOUR);
    assert_eq!(alliance.happens("m1", started(&booking, 0)), None);
    let id = open(&mut alliance, booking).unwrap();
    alliance.now = EIGHT + HOUR;
    assert_eq!(alliance.happens("m1", started(&next, 0)), None);
    assert_eq!(why_closed(&alliance, id), "operation 0 of b000001 is paused");
}

#[test]
fn other_work_ends_the_session_of_work_that_has_not_started() {
    let (mut alliance, booking) = scene();
    let next = alliance.book_mill("a", 60, "m1", EIGHT + HOUR);
    let id = open(&mut alliance, booking).unwrap();

    assert_eq!(alliance.happens("m1", started(&next, 0)), None);
    assert_eq!(why_closed(&alliance, id), "other work has begun on the machine");
}

#[test]
fn work_that_is_told_of_late_ends_no_session_that_was_opened_since() {
    let (mut alliance, booking) = scene();
    let next = alliance.book_mill("a", 60, "m1", EIGHT + HOUR);
    alliance.tick(EIGHT + HOUR + 5 * MINUTE);
    let id = open(&mut alliance, next).unwrap();
    assert_eq!(alliance.happened("m1", EIGHT + 55 * MINUTE, finished(&booking, 0)), None);
    assert!(session(&alliance, id).is_open());
}

#[test]
fn who_loses_access_operates_nothing_any_more() {
    let (mut alliance, booking) = scene();
    let principal = Principal {
        id: PrincipalId::trusted("bo"),
        role: Role::Buyer,
        token_sha256: [1; 32],
        expires_at: EIGHT + DAY,
        revoked: false,
    };
    alliance.ok(operator(), Command::PutPrincipal(principal));
    let id = open(&mut alliance, booking).unwrap();
    alliance.ok(operator(), Command::RevokePrincipal { role: Role::Buyer, id: PrincipalId::trusted("bo") });
    assert_eq!(why_closed(&alliance, id), "its holder's access was taken away");
}

#[test]
fn the_second_of_two_starts_within_a_minute_has_the_machine() {
    for minutes in [10, 60, 120] {
        for apart_s in [0, 1, 59, 60] {
            let (mut alliance, first) = scene();
            let second = alliance.book_mill("a", minutes, "m1", EIGHT + HOUR);
            assert_eq!(alliance.happens("m1", started(&first, 0)), None);
            alliance.tick(EIGHT + apart_s);
            assert_eq!(alliance.happens("m1", started(&second, 0)), None);

            assert!(open(&mut alliance, second).is_ok(), "{minutes} min, {apart_s} s apart");
            assert!(open(&mut alliance, first).is_err(), "{minutes} min, {apart_s} s apart");
            assert_eq!(alliance.happens("m1", finished(&first, 0)), None);
        }
    }
}
