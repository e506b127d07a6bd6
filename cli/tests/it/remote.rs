//! `millpool remote`: remote operation and program upload.

use crate::fake::pool::Pool;
use crate::fake::sample;
use expect_test::expect;
use millpool_proto::v1::{OperationState, RemoteVerb};

#[tokio::test]
async fn a_machine_is_operated_remotely_and_the_record_shows_it() {
    let pool = Pool::new().with_booking(sample::booking("B000042"));
    pool.shows(
        &["remote", "open", "B000042"],
        expect![[r#"
        s000007  open
          booking  B000042, operation 0
          machine  dmu50-1 in yubei-1
          holder   bo
          opened   2026-11-25 10:20+08:00 (10 min ago)
          until    2026-11-25 12:00+08:00 (in 1 h 30 min)
    "#]],
    )
    .await;
    // Whoever names no operation means the one in work.
    let named = pool.run(&["remote", "open", "B000042", "--operation", "3"]).await;
    assert!(named.answers.contains("operation 3"), "{}", named.answers);
    for (first, second, at_hand) in [
        (OperationState::Finished, OperationState::Planned, 1),
        (OperationState::Planned, OperationState::Running, 1),
        (OperationState::Finished, OperationState::Finished, 0),
    ] {
        for (operation, state) in [first, second].into_iter().enumerate() {
            let mut known = pool.cluster.state.lock().unwrap();
            known.bookings.get_mut("B000042").unwrap().assignments[operation].set_state(state);
        }
        let opened = pool.run(&["remote", "open", "B000042"]).await;
        assert!(opened.answers.contains(&format!("operation {at_hand}\n")), "{}", opened.answers);
    }
    let told = [
        (&["remote", "store", "s000007", "--program", "P4711"][..], 0),
        (&["remote", "start", "s000007"], 1),
        (&["remote", "revoke-start", "s000007", "--valid", "30s"], 0),
        (&["remote", "stop", "s000007"], 4),
        (&["remote", "resume", "s000007"], 4),
    ];
    for (words, code) in told {
        let ran = pool.run(words).await;
        assert_eq!(ran.exit_code, code, "{words:?}: {}{}", ran.answers, ran.notices);
        let told = "See 'millpool remote show s000007' before you repeat it.\n";
        assert_eq!(ran.notices, if code == 4 { told } else { "" }, "{words:?}");
    }
    pool.shows(
        &["remote", "pause", "s000007"],
        expect![[r#"
        s000007 6 pause: done (return status 1)
    "#]],
    )
    .await;
    pool.shows(
        &["remote", "start", "s000007"],
        expect![[r#"
            s000007 7 start: not sent: interlock "door" is open
        "#]],
    )
    .await;
    pool.shows(&["remote", "show", "s000007"], expect![[r#"
        s000007  open
          booking  B000042, operation 0
          machine  dmu50-1 in yubei-1
          holder   bo
          opened   2026-11-25 10:20+08:00 (10 min ago)
          until    2026-11-25 12:00+08:00 (in 1 h 30 min)
          state    producing since 2026-11-25 10:25+08:00
          pieces   3 good, expected to end 2026-11-25 11:00+08:00

         #   TIME                     BY         COMMAND        CONSENT            OUTCOME
        ─────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         1   2026-11-25 10:30+08:00   buyer:bo   store P4711    anna (user 1000)   done (return status 1)
         2   2026-11-25 10:30+08:00   buyer:bo   start          anna (user 1000)   not sent: interlock "door" is open
         3   2026-11-25 10:30+08:00   buyer:bo   revoke-start   anna (user 1000)   done (return status 1)
         4   2026-11-25 10:30+08:00   buyer:bo   stop           anna (user 1000)   outcome unknown: no answer within 5 s
         5   2026-11-25 10:30+08:00   buyer:bo   resume                            no response from the plant
         6   2026-11-25 10:30+08:00   buyer:bo   pause          anna (user 1000)   done (return status 1)
         7   2026-11-25 10:30+08:00   buyer:bo   start          anna (user 1000)   not sent: interlock "door" is open
    "#]]).await;
    pool.shows(&["remote", "close", "s000007", "--because", "shift ends"], expect![[r#"
        s000007  closed
          booking  B000042, operation 0
          machine  dmu50-1 in yubei-1
          holder   bo
          opened   2026-11-25 10:20+08:00 (10 min ago)
          until    2026-11-25 12:00+08:00 (in 1 h 30 min)
          ended    2026-11-25 10:30+08:00 (now): closed by Buyer bo: shift ends

         #   TIME                     BY         COMMAND        CONSENT            OUTCOME
        ─────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         1   2026-11-25 10:30+08:00   buyer:bo   store P4711    anna (user 1000)   done (return status 1)
         2   2026-11-25 10:30+08:00   buyer:bo   start          anna (user 1000)   not sent: interlock "door" is open
         3   2026-11-25 10:30+08:00   buyer:bo   revoke-start   anna (user 1000)   done (return status 1)
         4   2026-11-25 10:30+08:00   buyer:bo   stop           anna (user 1000)   outcome unknown: no answer within 5 s
         5   2026-11-25 10:30+08:00   buyer:bo   resume                            no response from the plant
         6   2026-11-25 10:30+08:00   buyer:bo   pause          anna (user 1000)   done (return status 1)
         7   2026-11-25 10:30+08:00   buyer:bo   start          anna (user 1000)   not sent: interlock "door" is open
    "#]]).await;
    pool.shows(&["remote", "list"], expect![[r#"
         SESSION   BOOKING   OP   MACHINE   HOLDER   OPENED                   UNTIL                    ENDED
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         s000007   B000042    0   dmu50-1   bo       2026-11-25 10:20+08:00   2026-11-25 12:00+08:00   closed by Buyer bo: shift ends
    "#]]).await;
    let asked = [
        &["remote", "consent", "s000007", "--for", "20m"][..],
        &["remote", "withdraw", "s000007"],
        &["remote", "store", "s000007", "--program", "a.nc", "--sha256", SHA256],
        &["remote", "release", "s000007", "a.nc", SHA256],
        &["remote", "discard", "s000007", "a.nc", SHA256],
    ];
    for words in asked {
        assert_eq!(pool.run(words).await.exit_code, 0, "{words:?}");
    }
    let known = pool.cluster.state.lock().unwrap().session.commands.clone();
    let [_, _, revoke, .., consent, _, store, release, _] = &known[..] else { panic!("{known:?}") };
    assert_eq!((revoke.valid_s, consent.valid_s), (30, 5));
    assert_eq!((consent.verb(), consent.consent_s), (RemoteVerb::Consent, 1200));
    assert_eq!((release.verb(), release.program_sha256.as_str()), (RemoteVerb::Release, SHA256));
    assert_eq!((store.program.as_str(), store.program_sha256.as_str()), ("a.nc", SHA256));
    let json = pool.run(&["remote", "pause", "s000007", "--json"]).await.json();
    assert_eq!(json["command"]["verb"], "REMOTE_VERB_PAUSE");
    assert_eq!(json["command"]["outcome"]["verdict"], "REMOTE_VERDICT_DONE");
    assert_eq!(pool.run(&["remote", "open", "B000001"]).await.exit_code, 1);
    assert_eq!(pool.run(&["remote", "jog", "s000007"]).await.exit_code, 2);
}

#[tokio::test]
async fn an_opening_that_is_repeated_has_its_first_answer_however_far_the_work_has_got() {
    let pool = Pool::new().with_booking(sample::booking("B000042"));
    let open = ["remote", "open", "B000042", "--request-id", "mine"];
    let finish = |operation: usize| {
        let mut known = pool.cluster.state.lock().unwrap();
        known.bookings.get_mut("B000042").unwrap().assignments[operation].set_state(OperationState::Finished);
    };
    finish(0);
    let first = pool.run(&open).await;
    assert!(first.answers.contains("operation 1\n"), "{}", first.answers);
    finish(1);
    assert_eq!(pool.run(&open).await.answers, first.answers);
    let other = pool.run(&[&open[..], &["--operation", "0"]].concat()).await;
    assert!(other.notices.contains("REQUEST_ID_REUSED"), "{}", other.notices);

    assert_eq!(pool.run(&["remote", "close", "s000007"]).await.exit_code, 0);
    pool.cluster.state.lock().unwrap().bookings.clear();
    let forgotten =
        "The request was already applied. The session has ended and was purged with its booking.\n";
    assert_eq!(pool.run(&open).await.answers, forgotten);
}

/// Of an empty file.
const SHA256: &str = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

#[tokio::test]
async fn a_program_is_handed_over_in_parts_and_named_by_its_hash() {
    let pool = Pool::new();
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("bracket.nc");
    let content: Vec<u8> = (0..600_000_u32).map(|n| b"G0 X1 Y2\n"[n as usize % 9]).collect();
    std::fs::write(&path, &content).unwrap();
    let file = path.to_str().unwrap();
    let ran = pool.run(&["remote", "put", "s000007", file]).await;
    assert_eq!(ran.exit_code, 0, "{}{}", ran.answers, ran.notices);
    assert_eq!(pool.cluster.state.lock().unwrap().uploaded, content);
    let known = pool.cluster.state.lock().unwrap().session.commands.last().unwrap().clone();
    assert_eq!((known.verb(), known.program.as_str()), (RemoteVerb::Put, "bracket.nc"));
    assert_eq!(known.program_bytes, 600_000);
    // As `sha256sum` says.
    assert_eq!(known.program_sha256, "4614b2623f13f0aefe7096531f6857cf81b7c2e53eff1a5be5c38384dffaae45");
    // Stored with what the file hashes to, as it was put.
    let ran = pool.run(&["remote", "store", "s000007", "--program", "bracket.nc", "--file", file]).await;
    assert_eq!(ran.exit_code, 0, "{}{}", ran.answers, ran.notices);
    assert_eq!(
        pool.cluster.state.lock().unwrap().session.commands.last().unwrap().program_sha256,
        known.program_sha256
    );

    // Nobody can be asked how far the plant is, but what was put is on record.
    pool.cluster.state.lock().unwrap().fetching = true;
    let ran = pool.run(&["remote", "put", "s000007", file]).await;
    assert_eq!(ran.exit_code, 4, "{}", ran.notices);
    assert!(ran.notices.contains("See 'millpool remote show s000007'"), "{}", ran.notices);

    // Who repeats it after the session has ended gets the first answer, though nothing can be handed over any more.
    pool.cluster.state.lock().unwrap().fetching = false;
    assert_eq!(pool.run(&["remote", "close", "s000007"]).await.exit_code, 0);
    assert_eq!(pool.run(&["remote", "put", "s000007", file]).await.exit_code, 1);
    let again = pool.run(&["remote", "put", "s000007", file, "--request-id", "first"]).await;
    assert_eq!(again.exit_code, 0, "{}", again.notices);

    std::fs::write(&path, "").unwrap();
    let ran = pool.run(&["remote", "put", "s000007", file]).await;
    assert_eq!(ran.exit_code, 2);
    assert!(
        ran.notices.contains("bracket.nc: 0 bytes; a program must have 1 to 33554432 bytes"),
        "{}",
        ran.notices
    );
    let missing = pool.run(&["remote", "put", "s000007", "/nowhere/x.nc"]).await;
    assert!(missing.notices.contains("/nowhere/x.nc: "), "{}", missing.notices);
    // A hash without a program says nothing.
    assert_eq!(pool.run(&["remote", "store", "s000007", "--sha256", SHA256]).await.exit_code, 2);
}
