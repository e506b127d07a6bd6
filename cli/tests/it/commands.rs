//! Whole runs of the command against a fake cluster: what people read, what programs read, and how it
//! ends.

use crate::fake::pool::{Pool, bare};
use crate::fake::{Cluster, Fault, State, sample};
use expect_test::expect;
use millpool_proto::v1::{Machine, OperationState};
use serde_json::Value;
use std::io::ErrorKind;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, Stdio};
use std::time::Duration;

const ORDER: [&str; 14] = [
    "--quantity",
    "20",
    "--material",
    "aluminium",
    "--size",
    "200x120x60",
    "--mass",
    "3kg",
    "--op",
    "five-axis family=F1 setup=20m run=6m tol=20",
    "--op",
    "cmm family=F2 run=90s",
    "--due",
    "+5d",
];

fn with_order<'a>(command: &[&'a str]) -> Vec<&'a str> {
    [command, &ORDER].concat()
}

#[tokio::test]
async fn quote_shows_options_and_how_to_book_one() {
    Pool::new().shows(&with_order(&["quote"]), expect![[r#"
        3 options for 20 × aluminium, 200 × 120 × 60 mm, 3 kg
        wanted by 2026-11-30 10:30+08:00 (in 5 d)

         #   BEST FOR   DONE                     AGAINST DUE      PROMISED BY                     PRICE     CARBON   MACHINES
        ───────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         1   fastest    2026-11-25 17:30+08:00   4 d 17 h early   2026-11-25 21:30+08:00   1,482.50 CNY   12.35 kg   dmu50-1 → zeiss-1
         2   greenest   2026-11-26 21:30+08:00   3 d 13 h early   2026-11-27 01:30+08:00   1,219.00 CNY    9.87 kg   dmu50-2 → zeiss-1
         3   cheapest   2026-11-30 17:30+08:00   7 h late         2026-11-30 21:30+08:00     994.00 CNY   11.02 kg   c400-1 → zeiss-1

        To book the cheapest (--hold 2h decides later; a quote with --save FILE is kept, and any of its options can be booked as it stands):
          millpool book --quantity 20 --material aluminium --size 200x120x60 --mass 3kg --op 'five-axis family=F1 setup=20m run=6m tol=20' --op 'cmm family=F2 run=90s' --due +5d --cheapest --at-most 994.00 --by '2026-11-30 21:30+08:00'
    "#]]).await;
}

#[tokio::test]
async fn quote_in_detail() {
    let words = with_order(&["quote", "--details", "--utc"]);
    Pool::new().shows(&words, expect![[r#"
        3 options for 20 × aluminium, 200 × 120 × 60 mm, 3 kg
        wanted by 2026-11-30 02:30Z (in 5 d)

         #   BEST FOR   DONE                AGAINST DUE      PROMISED BY                PRICE     CARBON   MACHINES
        ─────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         1   fastest    2026-11-25 09:30Z   4 d 17 h early   2026-11-25 13:30Z   1,482.50 CNY   12.35 kg   dmu50-1 → zeiss-1
         2   greenest   2026-11-26 13:30Z   3 d 13 h early   2026-11-26 17:30Z   1,219.00 CNY    9.87 kg   dmu50-2 → zeiss-1
         3   cheapest   2026-11-30 09:30Z   7 h late         2026-11-30 13:30Z     994.00 CNY   11.02 kg   c400-1 → zeiss-1

        Option 1
          price         1,482.50 CNY = 1,242.50 processing + 180.00 setup + 60.00 transport
          carbon        12.35 kg CO2e = 11.55 kg machines + 0.80 kg transport; 24.69 kWh modelled, grid factors CN-CQ/2022
          stands until  2026-11-25 02:45Z

         OP   CLASS       MACHINE   PLANT     START               END                       TIME   CHANGEOVER
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   dmu50-1   yubei-2   2026-11-25 04:30Z   2026-11-25 07:20Z   2 h 50 min       30 min
         1    cmm         zeiss-1   yubei-2   2026-11-25 08:30Z   2026-11-25 09:30Z          1 h       30 min

        Option 2
          price         1,219.00 CNY = 979.00 processing + 180.00 setup + 60.00 transport
          carbon        9.87 kg CO2e = 9.07 kg machines + 0.80 kg transport; 19.74 kWh modelled, grid factors CN-CQ/2022
          stands until  2026-11-25 02:45Z

         OP   CLASS       MACHINE   PLANT     START               END                       TIME   CHANGEOVER
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   dmu50-2   yubei-2   2026-11-26 08:30Z   2026-11-26 11:20Z   2 h 50 min       30 min
         1    cmm         zeiss-1   yubei-2   2026-11-26 12:30Z   2026-11-26 13:30Z          1 h       30 min

        Option 3
          price         994.00 CNY = 754.00 processing + 180.00 setup + 60.00 transport
          carbon        11.02 kg CO2e = 10.22 kg machines + 0.80 kg transport; 22.04 kWh modelled, grid factors CN-CQ/2022
          stands until  2026-11-25 02:45Z

         OP   CLASS       MACHINE   PLANT     START               END                       TIME   CHANGEOVER
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   c400-1    yubei-2   2026-11-30 04:30Z   2026-11-30 07:20Z   2 h 50 min       30 min
         1    cmm         zeiss-1   yubei-2   2026-11-30 08:30Z   2026-11-30 09:30Z          1 h       30 min

        To book the cheapest (--hold 2h decides later; a quote with --save FILE is kept, and any of its options can be booked as it stands):
          millpool book --utc --quantity 20 --material aluminium --size 200x120x60 --mass 3kg --op 'five-axis family=F1 setup=20m run=6m tol=20' --op 'cmm family=F2 run=90s' --due +5d --cheapest --at-most 994.00 --by '2026-11-30 13:30Z'
    "#]]).await;
}

#[tokio::test]
async fn a_quote_without_options_says_why() {
    let pool = Pool::new();
    {
        let mut state = pool.cluster.state.lock().unwrap();
        state.options.clear();
        state.obstacles = sample::obstacles();
    }
    let ran = pool.run(&with_order(&["quote"])).await;
    assert_eq!(ran.exit_code, 1);
    expect![[r#"
        Nothing in the pool fits 20 × aluminium, 200 × 120 × 60 mm, 3 kg.

         OP   REQUIREMENT    ASKED   THE POOL HAS   EXCLUDES
        ────────────────────────────────────────────────────────────
         0    tolerance_um   3       5              4 of 4 machines
    "#]]
    .assert_eq(&(ran.answers + &ran.notices));
}

#[tokio::test]
async fn book_shows_the_promise() {
    Pool::new().shows(&with_order(&["book", "--cheapest", "--at-most", "5000"]), expect![[r#"
        B000001  confirmed
          order          20 × aluminium, 200 × 120 × 60 mm, 3 kg
          wanted by      2026-11-30 10:30+08:00 (in 5 d)
          promise        done by 2026-11-27 01:30+08:00 (in 1 d 15 h), at no more than 1,219.00 CNY (979.00 processing, 180.00 setup, 60.00 transport)
          planned        done 2026-11-26 21:30+08:00 (in 1 d 11 h)
          carbon         9.87 kg CO2e as quoted (CN-CQ/2022)
          booked         2026-11-25 10:30+08:00 (now)

         OP   CLASS       MACHINE   PLANT     START                    END                            TIME   CHANGEOVER   STATE
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   dmu50-2   yubei-2   2026-11-26 16:30+08:00   2026-11-26 19:20+08:00   2 h 50 min       30 min   planned
         1    cmm         zeiss-1   yubei-2   2026-11-26 20:30+08:00   2026-11-26 21:30+08:00          1 h       30 min   planned
    "#]]).await;
}

#[tokio::test]
async fn a_hold_says_how_to_confirm_it() {
    let pool = Pool::new();
    let held = pool.run(&with_order(&["book", "--hold", "2h"])).await;
    assert!(held.answers.contains("millpool confirm B000001"), "{}", held.answers);
    let confirmed = pool.run(&["confirm", "B000001"]).await;
    assert!(confirmed.answers.starts_with("B000001  confirmed\n"), "{}", confirmed.answers);
}

#[tokio::test]
async fn a_kept_quote_is_booked_as_it_was() {
    let pool = Pool::new();
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("quote.json");
    let path = path.to_str().unwrap();
    assert_eq!(pool.run(&with_order(&["quote", "--save", path])).await.exit_code, 0);
    pool.cluster.state.lock().unwrap().options.clear();
    let booked = pool.run(&["book", "--quote", path, "--option", "2", "--json"]).await.json();
    assert_eq!(booked["booking"]["order"]["quantity"], 20);
    let beyond = pool.run(&["book", "--quote", path, "--option", "4"]).await;
    assert_eq!(
        (beyond.exit_code, beyond.notices.as_str()),
        (2, "error: --option 4: the quote has options 1 to 3\n")
    );
}

#[tokio::test]
async fn show_tells_what_disturbed_a_booking() {
    let pool = Pool::new().with_booking(sample::booking_at_risk("B000042"));
    pool.shows(&["show", "B000042"], expect![[r#"
        B000042  confirmed, at risk
          reference      bracket-7
          order          20 × aluminium, 200 × 120 × 60 mm, 3 kg
          wanted by      2026-11-30 10:30+08:00 (in 5 d)
          promise        done by 2026-11-27 01:30+08:00 (in 1 d 15 h), at no more than 1,219.00 CNY (979.00 processing, 180.00 setup, 60.00 transport)
          planned        done 2026-11-27 05:30+08:00 (in 1 d 19 h), 4 h after the promise
          carbon         9.87 kg CO2e as quoted (CN-CQ/2022)
          booked         2026-11-25 10:30+08:00 (now)

         OP   CLASS       MACHINE   PLANT     START                    END                            TIME   CHANGEOVER   STATE
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   dmu50-2   yubei-2   2026-11-26 16:30+08:00   2026-11-26 19:20+08:00   2 h 50 min       30 min   running
         1    cmm         zeiss-1   yubei-2   2026-11-26 20:30+08:00   2026-11-26 21:30+08:00          1 h       30 min   planned

        Disturbances
         WHEN                     WHAT        MACHINE   OP   REASON
        ─────────────────────────────────────────────────────────────────────────────
         2026-11-25 10:20+08:00   breakdown   dmu50-2   1    spindle bearing too hot
    "#]]).await;
}

#[tokio::test]
async fn show_tells_of_scrapped_pieces_and_of_what_nobody_has_begun() {
    let mut booking = sample::booking("B000042");
    booking.assignments[0].set_state(OperationState::Finished);
    (booking.assignments[0].pieces_good, booking.assignments[0].pieces_scrapped) = (18, 2);
    (booking.assignments[1].start_s, booking.assignments[1].end_s) = (sample::NOW_S - 3600, sample::NOW_S);
    let shown = Pool::new().with_booking(booking).run(&["show", "B000042"]).await.answers;
    let rows: Vec<String> =
        shown.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    for end in ["STATE GOOD SCRAPPED", "finished 18 2", "not begun 0 0"] {
        assert!(rows.iter().any(|row| row.ends_with(end)), "{end}: {shown}");
    }
}

#[tokio::test]
async fn list_in_pages_and_filtered() {
    let pool = Pool::new().with_booking(sample::booking_at_risk("B000001"));
    for number in 2..=5 {
        pool.cluster.change(sample::booking(&format!("B{number:06}")));
    }
    pool.shows(&["list", "--limit", "3"], expect![[r#"
         BOOKING   REFERENCE   STATUS               PIECES   MATERIAL    DONE BY PLAN             PROMISED BY                   AT MOST
        ────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         B000001   bracket-7   confirmed, at risk       20   aluminium   2026-11-27 05:30+08:00   2026-11-27 01:30+08:00   1,219.00 CNY
         B000002   bracket-7   confirmed                20   aluminium   2026-11-26 21:30+08:00   2026-11-27 01:30+08:00   1,219.00 CNY
         B000003   bracket-7   confirmed                20   aluminium   2026-11-26 21:30+08:00   2026-11-27 01:30+08:00   1,219.00 CNY
        The first 3; --limit 0 shows all.
    "#]]).await;
    let part = pool.run(&["list", "--limit", "3", "--json"]).await;
    assert_eq!(part.notices, "The first 3; --limit 0 shows all.\n");
    assert_eq!(part.json()["header"]["revision"], 1245, "from which `watch --from` goes on");
    let at_risk = pool.run(&["list", "--at-risk", "--json"]).await.json();
    assert_eq!(at_risk["bookings"].as_array().unwrap().len(), 1);
    assert_eq!(at_risk["bookings"][0]["status"], "BOOKING_STATUS_CONFIRMED");
    let cancelled = pool.run(&["cancel", "B000005", "--reason", "not needed"]).await;
    assert!(cancelled.answers.starts_with("B000005  cancelled\n"), "{}", cancelled.answers);
}

/// It is written page by page.
#[tokio::test]
async fn a_long_list_in_json_is_one_message() {
    let pool = Pool::new();
    for (known, count) in [(0, 0), (0, 1), (1, 1001)] {
        for number in known..count {
            pool.cluster.change(sample::booking(&format!("B{number:06}")));
        }
        let ran = pool.run(&["list", "--limit", "0", "--json"]).await;
        let json = ran.json();
        assert_eq!(json["bookings"].as_array().unwrap().len(), count);
        assert!(ran.answers == format!("{json:#}\n"), "{count} bookings are shown in another way");
    }
}

#[tokio::test]
async fn explain_says_why_and_what_would_help() {
    Pool::new()
        .shows(
            &["explain", "B000042"],
            expect![[r#"
        - Operation 1 waits for dmu50-1, the only machine that holds 5 µm, until 2026-11-27 18:00.
        - Every other five-axis machine would need a changeover of 45 min.
        - order.budget_fen is "500.00 CNY"; accepted: at least 612.00 CNY, the lowest price on the live plan

         OP   REQUIREMENT    ASKED   THE POOL HAS   EXCLUDES
        ────────────────────────────────────────────────────────────
         0    tolerance_um   3       5              4 of 4 machines

        What would help
         WITHOUT                       DONE                            PRICE
        ─────────────────────────────────────────────────────────────────────
         tolerance_um of operation 1   2026-11-26 06:30+08:00     994.00 CNY
         budget_fen                    2026-11-25 22:30+08:00   1,482.50 CNY
    "#]],
        )
        .await;
}

#[tokio::test]
async fn status_shows_nodes_and_plan() {
    let mut pool = Pool::new();
    let (two, mut three) = (pool.cluster.start(2), pool.cluster.start(3));
    three.kill();
    let ran = pool.run(&["status"]).await;
    let shown = ran.answers.replace(&two.address, "node2:7400").replace(&three.address, "node3:7400");
    // The local addresses that were replaced differ in length from run to run.
    let shown: String =
        shown.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n").collect();
    expect![[r#"
        test-pool leader 1, term 3, revision 1240

        NODE ADDRESS ROLE VERSION APPLIED LAG SNAPSHOT STATE HASH AGENTS
        ────────────────────────────────────────────────────────────────────────────────────────────────────
        1 node1:7400 leader 0.1.0 1,240 0 1,000 7f3a0c119d2e4b58 4
        2 node2:7400 follower 0.1.0 1,237 3 1,000 7f3a0c119d2e4b58 0
        3 node3:7400 follower silent

        holds 2 members, 3 plants, 12 machines, 9 offers, 61 bookings, 310 request ids
        plan 124 open bookings, 248 assignments, 2 at risk
        cost 482,135.50 CNY
        last optimisation 2026-11-25 10:26+08:00 (4 min ago): 498,701.20 → 482,135.50, bound 469,500.00, gap 2.6 %, 37 moved, took 4210 ms
        allocation 27 d 3 h booked of 43 d 16 h open: 62.2 %
        Node 3 could not be asked: tcp connect error: Connection refused (os error 111)
    "#]].assert_eq(&(shown + &ran.notices));
    let json = pool.run(&["status", "--json"]).await.json();
    assert_eq!(json["nodes"][1]["status"]["applied_index"], 1237);
    assert_eq!(json["nodes"][2]["status"], Value::Null);
    assert_eq!(json["plan"]["bookings_at_risk"], 2);
    pool.node.kill();
    assert_eq!(pool.run(&["status", "--timeout", "1s"]).await.exit_code, 3);
}

#[tokio::test]
async fn status_names_the_leader_of_the_latest_term_whoever_answers_first() {
    let pool = Pool::new();
    let (two, _three) = (pool.cluster.start(2), pool.cluster.start(3));
    pool.cluster.state.lock().unwrap().leader_cut_off = true;
    let ran = pool.run(&["status"]).await;
    assert!(ran.answers.starts_with("test-pool  leader 2, term 4, revision 1240\n"), "{}", ran.answers);
    assert_eq!(
        ran.notices,
        "Node 1 names another leader or none, in term 3: it may be cut off from the others\n"
    );
    assert_eq!((two.calls(), pool.node.calls()), (vec!["GetStatus", "GetPlan"], vec!["GetStatus"]));
    let json = pool.run(&["status", "--json"]).await.json();
    assert_eq!(
        (&json["status"]["leader_id"], &json["nodes"][0]["status"]["leader_id"]),
        (&2.into(), &1.into())
    );
}

#[tokio::test]
async fn plan_as_bars_and_table() {
    let pool = Pool::new();
    pool.shows(&["plan", "--bars"], expect![[r#"
        Plan at revision 1240: 124 open bookings, 248 assignments, 2 at risk
          cost               482,135.50 CNY
          last optimisation  2026-11-25 10:26+08:00 (4 min ago): 498,701.20 → 482,135.50, bound 469,500.00, gap 2.6 %, 37 moved, took 4210 ms
          allocation         62.2 % of open time (27 d 3 h of 43 d 16 h)

        c400-1          ██·███··      ████·███·      ██·███·█      ·██·████·      █████████      █·███···
        dmu50-1               █··██···      ·██·██·█       ███·███████·█████··██·████·█████·████       ██··
        dmu50-2         ·· ███·      ██···█··       ███ ████      ·██·███··      ██·████·       ██████·█
        ecomill-1       ·█·█·█··      ███·███··      ██·████·      ·██████··      ████·███·      ███·██·█
        ecomill-2             ███████·      ·███████       ██··██·███·████·█████·███·████████···       ██··
        kellenberger-1  ·· ██·█      ███··███       █·· ███·      ·██··███·      ██··████       █·█ ███·
        mori-nlx-1      ·██████·      ████████·      █·██████      ·██·████·      ███·█·█··      ████·█··
        mori-nlx-2            █···█···      ██··███·       ███████·██·█████·████████·██████·██··       █·█·
        mx330-1         ·· ██··      █···████       ██· ████      ·█·█·██··      ██··████       ██· ███·
        studer-s33-1    ·██·███·      ████████·      ████████      ██·██·█··      ████████·      ██·████·
        vf2-1                 ██·███··      ·██·██··       █···█·█·██·████·██·██·██·██·████·████       ███·
        zeiss-1         ·· █···      ██··████       █·· ██··      ·█···█·█·      ███·███·       ██· ███·█
                        2026-11-25 08:00+08:00                                       2026-12-01 00:00+08:00
        █ booked  · open
    "#]]).await;
    let table = pool.run(&["plan"]).await.answers;
    let head: String = table.lines().skip(6).take(4).map(|line| line.to_owned() + "\n").collect();
    expect![[r#"
        ─────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         c400-1           2026-11-25 08:45+08:00   2026-11-25 12:30+08:00   3 h 45 min   B000002    2   F1       running
         c400-1           2026-11-25 13:40+08:00   2026-11-25 14:25+08:00       45 min   B000003    1   F3       frozen
         c400-1           2026-11-25 15:35+08:00   2026-11-25 17:50+08:00   2 h 15 min   B000004    1   F4       frozen
    "#]].assert_eq(&head);
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("plan.svg");
    let drawn = pool.run(&["plan", "--svg", path.to_str().unwrap(), "--group", "class"]).await;
    assert_eq!(drawn.exit_code, 0, "{}", drawn.notices);
    assert!(std::fs::read_to_string(path).unwrap().contains("Five-axis centres"));
}

#[tokio::test]
async fn a_backup_is_whole_or_not_there() {
    let pool = Pool::new();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("a.backup");
    let name = file.to_str().unwrap();
    pool.cluster.state.lock().unwrap().cut_backup = true;
    let ran = pool.run(&["backup", name]).await;
    assert_eq!(ran.exit_code, 0, "{}", ran.notices);
    assert!(ran.notices.contains("begun anew"), "{}", ran.notices);
    assert_eq!(std::fs::read(&file).unwrap(), b"the whole state");
    let mode = std::os::unix::fs::PermissionsExt::mode(&file.metadata().unwrap().permissions());
    assert_eq!(mode & 0o777, 0o600, "it holds everybody's data");
    let again = pool.run(&["backup", name]).await;
    assert_eq!(again.exit_code, 2, "it is not overwritten");
    let listed: Vec<_> = std::fs::read_dir(folder.path()).unwrap().collect();
    assert_eq!(listed.len(), 1, "nothing unfinished is left: {listed:?}");
    let other = folder.path().join("b.backup");
    let told = pool.run(&["backup", other.to_str().unwrap(), "--json"]).await.json();
    assert_eq!(told["revision"], 1240);
    let restore = pool.run(&["restore", name]).await;
    assert_eq!(restore.exit_code, 2);
    assert!(restore.notices.contains(&format!("millpool-scheduler restore {name}")), "{}", restore.notices);
}

/// The quicker one has the name.
#[tokio::test]
async fn backups_under_one_name_do_not_write_into_each_other() {
    let pool = Pool::new();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("a.backup");
    let name = file.to_str().unwrap();
    let written_at = || file.metadata().unwrap().modified().unwrap();
    pool.node.fail_next([Fault::Silence]);
    let slow = ["backup", name, "--timeout", "1s"];
    let quick = async {
        while pool.node.calls().is_empty() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        (pool.run(&["backup", name]).await.exit_code, written_at())
    };
    let (slow, (quick, at)) = tokio::join!(pool.run(&slow), quick);
    assert_eq!((quick, slow.exit_code), (0, 2), "{}", slow.notices);
    assert_eq!(written_at(), at, "a backup that is whole is not touched");
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1, "nothing unfinished is left");
}

#[tokio::test]
async fn nodes() {
    let pool = Pool::new();
    let listed = pool.run(&["nodes", "list"]).await.answers;
    assert!(listed.trim_end().ends_with('–'), "what is on its disk is not known: {listed}");
    let added =
        pool.run(&["nodes", "add", "4", "--peer", "d:7401", "--public", "d:7400", "--json"]).await.json();
    assert_eq!(added["nodes"][1]["peer_address"], "d:7401");
    assert_eq!(pool.run(&["nodes", "remove", "4"]).await.exit_code, 0);
    assert_eq!(pool.run(&["nodes", "transfer-leader"]).await.answers, "Node 2 leads.\n");
    assert_eq!(
        pool.run(&["nodes", "snapshot"]).await.answers,
        "Node 1 wrote a snapshot up to log index 1,240.\n"
    );
    // The time is for finding a coordinator; one that is at it is waited for.
    let add = ["nodes", "add", "5", "--peer", "e:7401", "--public", "e:7400", "--timeout", "0s"];
    assert_eq!(pool.run(&add).await.exit_code, 0);
    let nobody = [&["millpool", "--endpoints=127.0.0.1:1"][..], &add].concat();
    let nobody = bare(nobody.iter().map(ToString::to_string).collect());
    let ended = tokio::time::timeout(Duration::from_secs(10), nobody).await.unwrap();
    assert_eq!(ended.exit_code, 3, "{}", ended.notices);
}

#[tokio::test]
async fn watch_tells_what_changed() {
    let pool = Pool::new().with_booking(sample::booking("B000042"));
    let change = async {
        while !pool.node.calls().contains(&"WatchBookings") {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
        pool.cluster.change(sample::booking_at_risk("B000042"));
    };
    let (ran, ()) = tokio::join!(pool.run(&["watch", "--changes", "1"]), change);
    expect![[r#"
        1241      B000042  bracket-7: confirmed, done 2026-11-26 21:30+08:00, promised by 2026-11-27 01:30+08:00
        1242      B000042  breakdown: operation 1 on dmu50-2: spindle bearing too hot; operation 0 began on dmu50-2; done 2026-11-27 05:30+08:00; AT RISK
    "#]].assert_eq(&(ran.answers + &ran.notices));
    // Begun at a revision, it has told nothing yet.
    let since = pool.run(&["watch", "--from", "1242", "--changes", "1", "--json"]).await.json();
    assert_eq!(since["bookings"][0]["revision"], 1242);
    pool.cluster.state.lock().unwrap().compacted_revision = 1241;
    let gap = pool.run(&["watch", "--from", "7", "--changes", "1", "--json"]).await.answers;
    let told = "{\"compacted\":{\"compacted_revision\":1242,\"start_revision\":7}}\n{\"bookings\":[";
    assert!(gap.starts_with(told), "{gap}");
}

#[tokio::test]
async fn the_plan_is_told_once_a_change() {
    let pool = Pool::new();
    let change = async {
        while !pool.node.calls().contains(&"WatchPlan") {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        // It is repeated several times by then.
        tokio::time::sleep(Duration::from_millis(150)).await;
        let mut state = pool.cluster.state.lock().unwrap();
        let plan = state.plan.summary.as_mut().unwrap();
        (plan.revision, plan.bookings_at_risk) = (1250, 0);
    };
    let (ran, ()) = tokio::join!(pool.run(&["watch", "--plan", "--changes", "1"]), change);
    expect![[r#"
        1240      124 open bookings, 248 assignments, cost 482,135.50 CNY, last gap 2.6 %, 27 d 3 h of 43 d 16 h booked, 2 at risk
        1250      124 open bookings, 248 assignments, cost 482,135.50 CNY, last gap 2.6 %, 27 d 3 h of 43 d 16 h booked
    "#]].assert_eq(&ran.answers);
    let since = pool.run(&["watch", "--plan", "--from", "1241", "--changes", "1"]).await;
    assert!(since.answers.starts_with("1250 "), "{}", since.answers);
}

/// Nothing that is written puts them at risk, so that the plan's revision stays.
#[tokio::test]
async fn bookings_that_are_at_risk_by_time_alone_are_told() {
    let pool = Pool::new();
    let time = async {
        while !pool.node.calls().contains(&"WatchPlan") {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        tokio::time::sleep(Duration::from_millis(150)).await;
        pool.cluster.state.lock().unwrap().plan.summary.as_mut().unwrap().bookings_at_risk = 3;
    };
    let words = ["watch", "--plan", "--changes", "1"];
    let watch = tokio::time::timeout(Duration::from_secs(10), pool.run(&words));
    let (ran, ()) = tokio::join!(watch, time);
    let told = ran.unwrap().answers;
    let lines: Vec<_> = told.lines().map(|line| (&line[..4], line.rsplit(", ").next().unwrap())).collect();
    assert_eq!(lines, [("1240", "2 at risk"), ("1240", "3 at risk")]);
}

/// A buyer sees neither the pool's figures nor what others' machines cost and do.
#[tokio::test]
async fn what_is_withheld_is_not_shown_as_nothing() {
    let pool = Pool::new();
    {
        let mut state = pool.cluster.state.lock().unwrap();
        state.plan.summary = None;
        state.plan.entries.truncate(1);
        let id = "dmu50-1".to_owned();
        state.machines = vec![Machine { id, redacted: true, ..Machine::default() }];
    }
    pool.shows(&["plan"], expect![[r#"
        Plan at revision 1240

         MACHINE   START                    END                            TIME   BOOKING   OP   FAMILY   STATE
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────
         c400-1    2026-11-25 08:45+08:00   2026-11-25 12:30+08:00   3 h 45 min   B000002    2   F1       running
    "#]]).await;
    let status = pool.run(&["status"]).await.answers;
    assert!(status.contains("holds") && !status.contains("cost") && !status.contains("at risk"), "{status}");
    assert_eq!(pool.run(&["status", "--json"]).await.json()["plan"], Value::Null);
    let drawn = pool.run(&["plan", "--svg", "-"]).await.answers;
    assert!(drawn.contains("revision 1,240,") && !drawn.contains("PLAN COSTS"), "{drawn}");
    pool.shows(&["machines", "list"], expect![[r#"
         MACHINE   PLANT   CLASS         AXES   ENVELOPE MM   UP TO   TOL µM   FAMILIES   MATERIALS   CNY/H   STATE
        ────────────────────────────────────────────────────────────────────────────────────────────────────────────
         dmu50-1           unspecified      0                   0 g        0                              –   –
    "#]]).await;
}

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
        error: first tried 2026-11-25 10:30+08:00, and request ids are kept for 1 d: it could be done twice, and was not sent
        Look at what there is ('millpool list --limit 0' has the bookings) before you ask anew.
    "#]]
    .assert_eq(&late.notices);
    assert_eq!(pool.node.calls().last(), Some(&"GetPolicy"));

    let other = pool.run(&[&book[..], &["--request-id", &id, "--reference", "another"]].concat()).await;
    assert_eq!(other.exit_code, 1);
    expect![[r#"
        error: Book was refused by node1:7400: accepted: a new request id [REQUEST_ID_REUSED]
        Look at what there is ('millpool list --limit 0') before you ask anew.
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
    pool.node.fail_next([Fault::Silence]);
    let mut command = Command::new(env!("CARGO_BIN_EXE_millpool"));
    command.env_clear().args(["cancel", "b000042", "--endpoints", &pool.node.address]);
    let mut process = command.stderr(Stdio::piped()).spawn().unwrap();
    while pool.node.calls().is_empty() {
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

#[tokio::test]
async fn what_was_typed_wrong_is_named() {
    let cases = [
        (
            &["quote", "--size", "3x4"][..],
            "invalid value '3x4' for '--size <XxYxZ>': accepted is three edges",
        ),
        (
            &["quote", "--mass", "3lb"],
            "invalid value '3lb' for '--mass <MASS>': accepted is a number with g, kg",
        ),
        (&["quote", "--due", "soon"], "invalid value 'soon' for '--due <TIME>': accepted is +5d"),
        (&["quote", "--op", "saw"], "invalid value 'saw' for '--op <STEP>': run= missing"),
        (&["quote", "--quantity", "3"], "the order lacks --material, --size, --mass, --op, --due"),
        (&["quote", "--order", "/nowhere.json"], "/nowhere.json: No such file"),
        (&["book", "--cheapest", "--fastest"], "cannot be used with"),
        (&["book", "--option", "0"], "invalid value '0' for '--option <N>'"),
        (&["book", "--option", "2", "--quantity", "3"], "--option 2: of which quote?"),
        (&["book", "--quote", "q.json", "--quantity", "3"], "'--quote <FILE>' cannot be used with"),
        (&["explain", "b000042", "--due", "+5d"], "'[BOOKING]' cannot be used with"),
        (&["offers", "create", "--file", "o.json", "--notice", "2h"], "'--file <FILE>' cannot be used with"),
        (&["principals", "put", "x", "--role", "boss"], "accepted is buyer, member"),
        (&["offers", "withdraw"], "<ID>"),
        (&["fly"], "unrecognized subcommand 'fly'"),
    ];
    let pool = Pool::new();
    for (words, told) in cases {
        let ran = pool.run(words).await;
        assert_eq!(ran.exit_code, 2, "{words:?}");
        assert!(ran.notices.contains(told), "{words:?}: {}", ran.notices);
        assert!(ran.answers.is_empty(), "{words:?}");
    }
}

#[tokio::test]
async fn help_and_completions() {
    let help = bare(vec!["millpool".to_owned(), "--help".to_owned()]).await;
    assert_eq!(help.exit_code, 0);
    expect![[r#"
        Books, lends, follows and runs the idle hours of an alliance's machines

        Usage: millpool [OPTIONS] <COMMAND>

        Commands:
          quote        Asks for options: machines, dates, prices and carbon. Keeps nothing
          book         Books an order within terms, and prints the promise
          confirm      Turns a hold into a confirmed booking
          show         Shows one booking: its promise, its operations, what disturbed it
          list         Lists bookings
          cancel       Gives up what has not begun; the time goes back to the pool
          amend        Changes a booking's order and gives a new promise. If that is refused, the old
                       promise stands
          delivery     Resolve a short delivery: accept, remake
          explain      Says why a booking is where it is, or why an order finds no better place, and what
                       would help
          watch        Prints changes as they come, and goes on through the death of the node that tells
                       them
          remote       Operate a machine from afar: open, close, list, show, store, start, pause and the
                       rest
          plan         Shows the plan, as far as you may see it
          kpi          Shows what machines did with their time: the indicators of ISO 22400-2
          members      Members of the alliance: list, put
          plants       Plants of the members: list, put
          machines     Machines of the plants: list, put
          offers       Windows of machines, lent to the alliance: list, create, except, withdraw
          catalogue    Names of machine classes, materials and outside steps: show, add, remove
          calendar     A plant's shifts, holidays and make-up workdays: show, set, holiday, workday
          block        Blocks machine time for own work or maintenance
          import       Import a spreadsheet: machines, calendar, orders
          export       Writes a list as CSV or xlsx
          template     Writes an example table to fill in and import
          status       Shows the nodes, the leader, how far each is, and the plan's figures
          nodes        Coordinators of the cluster: list, add, remove, transfer-leader, snapshot
          backup       Writes a backup of everything that the alliance knows, to be kept elsewhere
          restore      Tells how a backup is restored
          principals   Who may call: list, put, revoke
          policy       The rules that the alliance has given itself: get, put
          completions  Prints a completion script for a shell
          help         Print this message or the help of the given subcommand(s)

        Options:
          -h, --help     Print help
          -V, --version  Print version

        Connection:
              --endpoints <HOST:PORT,...>  Coordinators, in order of preference [env: MILLPOOL_ENDPOINTS]
              --ca <FILE>                  File with the certificates to trust, PEM; turns TLS on, without
                                           which no token leaves this host [env: MILLPOOL_CA]
              --tls-server-name <NAME>     Name in the coordinators' certificates, where it is not their
                                           host [env: MILLPOOL_TLS_SERVER_NAME]
              --token-file <FILE>          File with the bearer token [env: MILLPOOL_TOKEN, the token
                                           itself, or else MILLPOOL_TOKEN_FILE]
              --timeout <DURATION>         Longest that a call may take, over all its attempts
              --config <FILE>              Configuration file [default: millpool/config.toml in the user's
                                           configuration folder] [env: MILLPOOL_CLI_CONFIG]

        Display:
              --json           Answer in JSON, by the field names of the contract
              --utc            Read and show times in UTC instead of the local time zone
              --color <COLOR>  Colours; auto means on a terminal, unless NO_COLOR is set [default: auto]
                               [possible values: auto, always, never]

        Getting started:
          export MILLPOOL_ENDPOINTS=node1:7400,node2:7400,node3:7400
          export MILLPOOL_CA=~/.millpool/ca.pem MILLPOOL_TOKEN_FILE=~/.millpool/token
          millpool quote --quantity 20 --material aluminium --size 200x120x60 --mass 3kg \
              --op "five-axis family=F1 setup=20m run=6m tol=20" --op "cmm family=F2 run=90s" --due +5d
          millpool book  <the same> --cheapest
          millpool watch

        Quantities: times as +5d, 'fri 17:00', 2026-11-28T17:00:00+08:00; durations as 90s, 20m, 1h30m, 5d;
        money in CNY as 1,234.56; sizes as 200x120x60 mm; masses as 800g, 3kg.

        Exit codes:
          0  done
          1  refused: a coordinator said no, and why
          2  not understood: a flag, a value or a file cannot be used
          3  unavailable: no coordinator could serve, and nothing has happened
          4  outcome unknown: a write may have happened; what is printed says how to find out
        A write that Ctrl-C breaks off prints the same, and dies of the signal: a shell has 130. What is
        asked of 'nodes' prints nothing then, and may still be done: see 'millpool status'.
    "#]]
    .assert_eq(&help.answers);
    for shell in ["bash", "zsh", "fish"] {
        let words = ["millpool", "completions", shell];
        let script = bare(words.map(str::to_owned).to_vec()).await;
        assert!(script.exit_code == 0 && script.answers.contains("transfer-leader"), "{shell}");
    }
}
