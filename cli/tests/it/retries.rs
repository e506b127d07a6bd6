//! Tests of retries with `--request-id`, interrupted writes and exit codes.

use crate::fake::pool::{Pool, bare, with_order};
use crate::fake::{Cluster, Fault, State, sample};
use expect_test::expect;
use std::io::ErrorKind;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, Stdio};
use std::time::Duration;

/// The answer to a write is lost, and the command is typed again later with the id that was printed.
#[tokio::test]
async fn a_repeated_command_is_done_once() {
    let pool = Pool::new();
    let book = with_order(&["book"]);
    let offer = ["offers", "create", "n-2", "--machine", "dmu50-1", "--shift", "mon-fri 18:00-06:00"];
    let mut id = String::new();
    for command in [&["principals", "put", "beibei", "--role", "member"][..], &offer, &book] {
        pool.node.fail_next([Fault::SilentWrite]);
        let first = pool.run(&[command, &["--timeout", "1s"]].concat()).await;
        assert_eq!(first.exit_code, 4, "{command:?}: {}", first.notices);
        id = first.notices.split("--request-id ").nth(1).unwrap().split(':').next().unwrap().to_owned();
        let again = pool.run_at(sample::NOW_S + 90, &[command, &["--request-id", &id]].concat()).await;
        assert_eq!(again.exit_code, 0, "{command:?}: {}", again.notices);
    }
    assert_eq!(pool.cluster.state.lock().unwrap().bookings.len(), 1);

    // Nearly a day later it may be forgotten by the time that it arrives.
    let late = [&book[..], &["--request-id", &id]].concat();
    let late = pool.run_at(sample::NOW_S + 86_400 - 60, &late).await;
    assert_eq!(late.exit_code, 4);
    expect![[r#"
        error: not sent: the first attempt was at 2026-11-25 10:30+08:00 and request ids expire after 1 d, so a retry could apply it twice
        Check the current state ('millpool list --limit 0' shows bookings) before you send a new request.
    "#]]
    .assert_eq(&late.notices);
    assert_eq!(pool.node.calls().last(), Some(&"GetPolicy"));

    let other = pool.run(&[&book[..], &["--request-id", &id, "--reference", "another"]].concat()).await;
    assert_eq!(other.exit_code, 1);
    expect![[r#"
        error: Book was refused by node1:7400: accepted: a new request id [REQUEST_ID_REUSED]
        Check the current state ('millpool list --limit 0') before you send a new request.
    "#]]
    .assert_eq(&other.notices);

    // Flags change what is there: the second try finds what the first one has made of it.
    for command in [
        &["machines", "put", "dmu50-1", "--rate", "290"][..],
        &["plants", "put", "yubei-2", "--north", "-900"],
        &["members", "put", "liangjiang", "--name", "Liangjiang"],
    ] {
        let named = [command, &["--request-id", command[0], "--json"]].concat();
        let first = pool.run(&named).await.json();
        assert_eq!(pool.run(&named).await.json(), first, "{command:?}");
    }
}

#[tokio::test]
async fn whoever_is_not_told_what_came_of_a_write_can_ask_for_it() {
    let pool = Pool::new();
    let book = with_order(&["book"]);
    pool.node.fail_next([Fault::Silence]);
    let broken_off = pool.run_until("Book", &book).await;
    let unheard = pool.run_unheard(ErrorKind::StorageFull, &book).await;
    for (exit_code, notices) in [broken_off, unheard] {
        assert_eq!(exit_code, 4, "{notices}");
        let id = notices.split("--request-id ").nth(1).unwrap().split(':').next().unwrap();
        let again = pool.run(&[&book[..], &["--request-id", id]].concat()).await;
        assert_eq!(again.exit_code, 0, "{}", again.notices);
    }
    assert_eq!(pool.cluster.state.lock().unwrap().bookings.len(), 2);

    // Whoever only reads may stop when he has read enough.
    assert_eq!(pool.run_unheard(ErrorKind::BrokenPipe, &["list"]).await, (0, String::new()));
    assert_eq!(pool.run_unheard(ErrorKind::StorageFull, &["list"]).await.0, 2);
}

/// A shell leaves its loop only then.
#[test]
fn a_write_that_ctrl_c_breaks_off_dies_of_the_signal() {
    let pool = Pool::new();
    pool.node.fail_next([Fault::SilentWrite]);
    let mut command = Command::new(env!("CARGO_BIN_EXE_millpool"));
    command.env_clear().args(["cancel", "b000042", "--endpoints", &pool.node.address]);
    let mut process = command.stderr(Stdio::piped()).spawn().unwrap();
    while !pool.node.calls().contains(&"CancelBooking") {
        assert!(process.try_wait().unwrap().is_none(), "it ended before it was heard");
        std::thread::sleep(Duration::from_millis(5));
    }
    assert!(Command::new("kill").args(["-INT", &process.id().to_string()]).status().unwrap().success());
    let ended = process.wait_with_output().unwrap();
    let notices = String::from_utf8_lossy(&ended.stderr);
    assert_eq!(ended.status.signal(), Some(2), "{notices}");
    assert!(notices.contains("Repeat the command with --request-id"), "{notices}");
}

#[tokio::test]
async fn a_write_is_retried_during_an_upgrade_and_then_shows_the_cause() {
    let pool = Pool::new();
    pool.node.fail_next(vec![Fault::Upgrading; 3]);
    let booked = pool.run(&with_order(&["book"])).await;
    assert_eq!(booked.exit_code, 0, "{}", booked.notices);

    pool.node.fail_next(vec![Fault::Upgrading; 100]);
    let ran = pool.run(&with_order(&["book", "--timeout", "2s"])).await;
    assert_eq!(ran.exit_code, 3, "{}", ran.notices);
    assert!(ran.notices.ends_with("upgrade the remaining nodes [UPGRADING]\n"), "{}", ran.notices);
}

#[tokio::test]
async fn how_runs_end() {
    let pool = Pool::new();
    pool.node.fail_next([Fault::Refused]);
    let refused = pool.run(&with_order(&["book"])).await;
    assert_eq!(refused.exit_code, 1);
    expect![[r#"
        error: Book was refused by node1:7400: order.budget_fen is "500.00 CNY"; accepted: at least 612.00 CNY [BUDGET_EXCEEDED]
          field            order.budget_fen
          value            500.00 CNY
          accepted         at least 612.00 CNY
          order.due_s      lies in the past
          machine dmu50-1  taken by another booking
    "#]]
    .assert_eq(&refused.notices);

    pool.node.fail_next([Fault::AnswerLost, Fault::AnswerLost, Fault::AnswerLost, Fault::AnswerLost]);
    let unknown = pool.run(&with_order(&["book", "--timeout", "0s", "--request-id", "abc"])).await;
    assert_eq!(unknown.exit_code, 4, "{}", unknown.notices);
    assert!(unknown.notices.contains("Repeat the command with --request-id abc"), "{}", unknown.notices);

    let words = ["millpool", "list", "--endpoints=127.0.0.1:1", "--timeout", "1s"];
    let nobody = bare(words.map(str::to_owned).to_vec()).await;
    assert_eq!(nobody.exit_code, 3, "{}", nobody.notices);

    // An earlier try may have come further than this one, which cannot even read.
    let put = ["millpool", "members", "put", "beibei", "--name", "Beibei", "--request-id", "abc"];
    let nobody = bare([&put[..], &words[2..]].concat().iter().map(ToString::to_string).collect()).await;
    assert_eq!(nobody.exit_code, 4, "{}", nobody.notices);
    assert!(nobody.notices.contains("Repeat the command with --request-id abc"), "{}", nobody.notices);

    // Nor can this one, whose token has ended since.
    let cluster = Cluster::new(State { token: Some("mp_new".to_owned()), ..sample::state() });
    let pool = Pool { node: cluster.start(1), cluster };
    let put = ["machines", "put", "dmu50-1", "--rate", "290"];
    assert_eq!(pool.run(&put).await.exit_code, 1);
    let outside = pool.run(&[&put[..], &["--request-id", "abc"]].concat()).await;
    assert_eq!(outside.exit_code, 4, "{}", outside.notices);
    assert!(outside.notices.contains("Repeat the command with --request-id abc"), "{}", outside.notices);
}
