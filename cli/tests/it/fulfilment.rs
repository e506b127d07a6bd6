//! Tests of `act`, `report`, `track`, `todo` and dry runs.

use crate::fake::pool::{Pool, Ran};
use crate::fake::sample::{self, NOW_S};
use expect_test::expect;
use millpool_messages::{Arg, Message};
use millpool_proto::v1::*;

const ID: &str = "B000042";

fn account(kind: AccountKind) -> std::option::Option<Account> {
    Some(Account { kind: kind.into(), id: "acme".into() })
}

fn numbers(actions: &[Action]) -> Vec<i32> {
    actions.iter().map(|action| *action as i32).collect()
}

/// A short delivery to a heat treater, an overruled rejection and its remake.
fn troubled() -> Fulfilment {
    let short = Disagreement {
        kind: DisagreementKind::Count.into(),
        supplier_name: "Works".into(),
        supplier_pieces: 10,
        objector_name: "Acme".into(),
        objector_pieces: 1,
        opened_at_s: NOW_S - 3600,
        answer_by_s: NOW_S + 86_400,
        withholds_charges: true,
        ..Default::default()
    };
    let ruled = Disagreement {
        kind: DisagreementKind::Quality.into(),
        supplier_pieces: 3,
        objector_pieces: 0,
        settled_at_s: NOW_S - 60,
        settled_pieces: 1,
        liable_name: "Works".into(),
        ..short.clone()
    };
    let transfer = PartTransfer {
        id: 4,
        booking_id: ID.into(),
        cargo: Cargo::Workpieces.into(),
        from: Some(Stop { name: "Hall".into(), ..Default::default() }),
        to: Some(Stop {
            name: "heat treatment".into(),
            processor_name: "Furnace Ltd".into(),
            address: "6 Kiln Road".into(),
            ..Default::default()
        }),
        pieces: 10,
        sent_at_s: NOW_S - 7200,
        disagreement: Some(short),
        actions: numbers(&[Action::ReportNotReceived, Action::CorrectCount, Action::Concede]),
        ..Default::default()
    };
    let remake = PlantJob {
        id: 7,
        booking_id: format!("{ID}-2"),
        plant_name: "Hall".into(),
        stage: JobStage::Running.into(),
        quantity: 2,
        pieces_arriving: 2,
        is_remake: true,
        promised_by_s: NOW_S + 3 * 86_400,
        pay_fen: 20_000,
        net_pay_fen: 19_000,
        own_cost_fen: 20_000,
        ..Default::default()
    };
    let rejection = Rejection {
        id: 5,
        job_id: 2,
        pieces: 3,
        pieces_overruled: 1,
        reason: "keyway".into(),
        disagreement: Some(ruled),
        ..Default::default()
    };
    let lot = LotStatus {
        id: 6,
        booking_id: remake.booking_id.clone(),
        is_remake: true,
        promised_by_s: remake.promised_by_s,
        actions: numbers(&[Action::DropRemake]),
        ..Default::default()
    };
    let wait = |name: &str, reason: WaitReason, allowed_until_s| LotWait {
        booking_id: ID.into(),
        name: name.into(),
        reason: reason.into(),
        allowed_until_s,
        account: None,
    };
    let received = |pieces| PieceMovement {
        booking_id: ID.into(),
        at_s: NOW_S - 3600,
        kind: MovementKind::Received.into(),
        place_name: "Hall".into(),
        pieces,
        subject_id: 4,
    };
    Fulfilment {
        booking_id: ID.into(),
        order: sample::booking(ID).order,
        status: BookingStatus::Confirmed.into(),
        stage: OrderStage::ToResolve.into(),
        promised_by_s: NOW_S + 86_400,
        is_tracked: true,
        has_fair_outcomes: true,
        jobs: vec![remake],
        transfers: vec![transfer],
        rejections: vec![rejection],
        lots: vec![lot],
        waits: vec![wait("Works", WaitReason::Finish, NOW_S - 600), wait("", WaitReason::Trip, 0)],
        delays: vec![LotDelay {
            booking_id: ID.into(),
            account: account(AccountKind::Fee),
            name: String::new(),
            reason: WaitReason::Disagreement.into(),
            seconds: 5400,
        }],
        movements: vec![received(10), received(-9)],
        ..Default::default()
    }
}

fn pool() -> Pool {
    let pool = Pool::new().with_booking(sample::booking(ID));
    let line = |kind: EntryKind, fen| ConsequenceLine {
        detail: None,
        kind: kind.into(),
        note: "The plant gave the job up".into(),
        fen,
    };
    let mut state = pool.cluster.state.lock().unwrap();
    state.fulfilment = troubled();
    state.consequences = vec![
        Consequence {
            account: account(AccountKind::Member),
            name: "Works".into(),
            posted_fen: -30_000,
            expected_fen: -100_000,
            lines: vec![line(EntryKind::Compensation, -30_000)],
        },
        Consequence {
            account: account(AccountKind::Buyer),
            name: "Acme".into(),
            expected_fen: 5_050,
            ..Default::default()
        },
    ];
    drop(state);
    pool
}

async fn run(pool: &Pool, line: &str) -> Ran {
    pool.run(&line.split(' ').collect::<Vec<_>>()).await
}

#[tokio::test]
async fn each_step_sends_its_own_fields() {
    let step = |action: Action| ActRequest {
        booking_id: ID.into(),
        subject_id: 4,
        action: action.into(),
        ..Default::default()
    };
    let reasoned = |action| ActRequest { text: "why".into(), ..step(action) };
    let processor = Processor {
        name: "热处理厂".into(),
        address: "窑路6号".into(),
        contact_name: "门卫".into(),
        contact_phone: "023".into(),
    };
    let pool = pool();
    for (action, flags, expected) in [
        ("receive", "", step(Action::Receive)),
        ("receive", "--pieces 3", ActRequest { pieces: 3, ..step(Action::Receive) }),
        ("receive", "--pieces 0", step(Action::ReportNotReceived)),
        ("report-not-received", "", step(Action::ReportNotReceived)),
        ("finish-rest", "--pieces 8", ActRequest { count: Some(8), ..step(Action::FinishRest) }),
        (
            "claim-damages",
            "--amount 80 --reason why",
            ActRequest { amount_fen: 8000, ..reasoned(Action::ClaimDamages) },
        ),
        ("rule", "--award 0 --reason why", ActRequest { award_fen: Some(0), ..reasoned(Action::Rule) }),
        ("send", "--pieces 4", ActRequest { pieces: 4, ..step(Action::Send) }),
        ("correct-count", "--pieces 0", ActRequest { count: Some(0), ..step(Action::CorrectCount) }),
        (
            "report-lost",
            "--pieces 2 --reason why",
            ActRequest { count: Some(2), ..reasoned(Action::ReportLost) },
        ),
        ("concede", "", step(Action::Concede)),
        (
            "rule",
            "--pieces 9 --liable alliance --reason why",
            ActRequest { count: Some(9), liable: Arranger::Alliance.into(), ..reasoned(Action::Rule) },
        ),
        ("stop-job", "--reason why", reasoned(Action::StopJob)),
        ("stop-job", "--pieces 0 --reason why", ActRequest { count: Some(0), ..reasoned(Action::StopJob) }),
        ("drop-remake", "", step(Action::DropRemake)),
        ("request-return", "", step(Action::RequestReturn)),
        (
            "name-processor",
            "--name 热处理厂 --address 窑路6号 --contact 门卫 --phone 023",
            ActRequest { processor: Some(processor), ..step(Action::NameProcessor) },
        ),
    ] {
        let ran = run(&pool, format!("act {action} {ID} 4 {flags}").trim_end()).await;
        assert_eq!(ran.exit_code, 0, "{action}: {}", ran.notices);
        let sent = pool.cluster.state.lock().unwrap().acts.pop().unwrap();
        assert_eq!(ActRequest { request_id: String::new(), ..sent }, expected);
    }
}

#[tokio::test]
async fn an_unclear_step_is_not_sent() {
    let pool = pool();
    for (action, flags, told) in [
        ("send", "--pieces 0", "a whole number from 1"),
        ("correct-count", "--reason why", "--pieces <N>"),
        ("report-lost", "--pieces 0 --reason why", "a whole number from 1"),
        ("report-lost", "--pieces 1", "--text <TEXT>"),
        ("rule", "--pieces 1 --reason why --liable carrier", "sender, receiver, alliance"),
        ("stop-job", "--pieces 1", "--text <TEXT>"),
        ("name-processor", "--phone 023", "--name <NAME>"),
    ] {
        let ran = run(&pool, &format!("act {action} {ID} 4 {flags}")).await;
        assert_eq!(ran.exit_code, 2, "{action}");
        assert!(ran.notices.contains(told), "{action}: {}", ran.notices);
    }
    assert!(!pool.node.calls().contains(&"Act"));
}

#[tokio::test]
async fn a_dry_run_shows_the_money_and_changes_nothing() {
    let pool = pool();
    let report =
        run(&pool, "report scrap B000042 --op 0 --machine m --pieces 2 --reason why --dry-run").await;
    expect![[r#"
        The report would be accepted.

        Works
          posted now                earns 300.00 CNY less
          for work not charged yet  earns 1,000.00 CNY less

         POSTED NOW         CNY   CAUSE
        ────────────────────────────────────────────────────
         Compensation   -300.00   The plant gave the job up

        Acme
          posted now                no change
          for work not charged yet  pays 50.50 CNY more

        Nothing has changed. Repeat the command without --dry-run to apply it.
    "#]]
    .assert_eq(&report.answers);
    let (_, money) = report.answers.split_once('\n').unwrap();
    for line in ["act decline-job B000042 7 --reason why", "cancel B000042", "report down m --reason why"] {
        let ran = run(&pool, &format!("{line} --dry-run")).await;
        assert!(ran.answers.ends_with(money), "{line}: {}{}", ran.answers, ran.notices);
        let json = run(&pool, &format!("{line} --dry-run --json")).await.json();
        assert_eq!(json["consequences"][0]["posted_fen"], -30_000, "{line}");
    }
    assert!(!pool.node.calls().contains(&"CancelBooking"));
    let state = pool.cluster.state.lock().unwrap();
    assert!(state.reports.is_empty() && state.acts.iter().all(|act| act.preview));
}

#[tokio::test]
async fn a_pause_sends_its_count_and_times() {
    let pool = pool();
    let line = "report pause B000042 --op 1 --machine m --good 8 --until +2h --at now --confirm";
    let ran = run(&pool, line).await;
    assert_eq!(ran.exit_code, 0, "{}", ran.notices);

    let sent = pool.cluster.state.lock().unwrap().reports.pop().unwrap();
    let paused =
        OperationPaused { booking_id: ID.into(), operation: 1, pieces_good: 8, resumes_at_s: NOW_S + 7_200 };
    assert_eq!(sent.report, Some(report_work_request::Report::Paused(paused)));
    assert_eq!((sent.at_s, sent.confirmed), (NOW_S, true));
}

#[tokio::test]
async fn the_dry_run_of_a_finish_shows_the_worked_time() {
    let ran = run(&pool(), "report finish B000042 --op 0 --machine m --good 20 --dry-run").await;

    assert!(ran.answers.contains("\nWorked time: 2 h 30 min.\n"), "{}{}", ran.answers, ran.notices);
}

#[tokio::test]
async fn track_shows_who_is_waited_for_and_what_is_disputed() {
    let pool = pool();
    pool.shows(&["track", ID, "--movements"], expect![[r#"
        B000042  confirmed
          stage          to resolve
          reference      bracket-7
          order          20 × aluminium, 200 × 120 × 60 mm, 3 kg
          route          five-axis, family F1, setup 20 min, run 6 min, tol 20; cmm, family F2, run 1 min 30 s
          promised by    2026-11-26 10:30+08:00

        Waiting
         BOOKING   WAITS FOR                    FROM            ALLOWED UNTIL
        ────────────────────────────────────────────────────────────────────────────────────────
         B000042   a finish                     Works           2026-11-25 10:20+08:00, overdue
         B000042   the trip to the next plant   another party   –

        Disagreements
         ID   OPENED                   ABOUT                           STATE
        ────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
          4   2026-11-25 09:30+08:00   pieces that arrived             open; the operator rules from 2026-11-26 10:30+08:00
                                       Works says 10                   charges wait until it is settled
                                       Acme says 1
          5   2026-11-25 09:30+08:00   rejected pieces that are good   settled at 1 on 2026-11-25 10:29+08:00
                                       Works says 3                    Works is liable
                                       Acme says 0

        Jobs
         BOOKING     ID   PLANT   STAGE                              OP   START   PIECES                  PAY
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         B000042-2    7   Hall    running                                              2           200.00 CNY
                                  remake by 2026-11-28 10:30+08:00                                 190.00 net
                                                                                           200.00 at own cost
                                                                                              -10.00 real pay

        Transfers
         BOOKING   ID   CARGO             FROM   TO               STATE                    ARRANGED BY   ACTIONS
        ─────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         B000042    4   10 × workpieces   Hall   heat treatment   sent                                   report-not-received
                                                 Furnace Ltd      2026-11-25 08:30+08:00                 correct-count
                                                 6 Kiln Road                                             concede

        Pieces
         BOOKING     ID   PLACE   THERE   ON THE WAY   LOST   REJECTED   REMAKE BY                ACTIONS
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         B000042-2    6               0            0      0          0   2026-11-28 10:30+08:00   drop-remake

        Delays
         BOOKING   WAITED FOR                     RECORDED AGAINST        DELAY
        ────────────────────────────────────────────────────────────────────────
         B000042   a disagreement to be settled   not decided yet    1 h 30 min

        Rejections
         ID   JOB             PIECES   REASON   REMEDY
        ───────────────────────────────────────────────
          5     2                  3   keyway
                    1 good after all

        Account of pieces
         TIME                     BOOKING   PLACE   MOVEMENT                PIECES   ID
        ────────────────────────────────────────────────────────────────────────────────
         2026-11-25 09:30+08:00   B000042   Hall    received                    10    4
         2026-11-25 09:30+08:00   B000042   Hall    received (correction)       -9    4
    "#]]).await;
    let short = pool.run(&["track", ID]).await.answers;
    assert!(
        short.ends_with("--movements adds the account of pieces.\n") && !short.contains("correction"),
        "{short}"
    );
}

#[tokio::test]
async fn todo_gives_each_line_its_commands_and_local_times() {
    let (pool, booking) = (pool(), troubled());
    let line = |kind: TodoKind, subject_id| Todo {
        kind: kind.into(),
        booking_id: ID.into(),
        subject_id,
        due_s: NOW_S + 3600,
        job: booking.jobs.first().cloned(),
        transfer: booking.transfers.first().cloned(),
        rejection: booking.rejections.first().cloned(),
        ..Default::default()
    };
    let doubt = Message::new("doubt-material", "").with("ready_at", Arg::Number(NOW_S));
    let held =
        HeldReport { doubt: "in UTC".into(), typed_doubt: Some((&doubt).into()), ..Default::default() };
    pool.cluster.state.lock().unwrap().fulfilment.todos = vec![
        line(TodoKind::Receive, 4),
        line(TodoKind::AnswerDisagreement, 4),
        line(TodoKind::RuleDisagreement, 5),
        Todo { due_s: 0, ..line(TodoKind::DecideStop, 7) },
        line(TodoKind::DecideStop, 9),
        Todo { held_report: Some(held), ..line(TodoKind::ConfirmReport, 8) },
    ];
    pool.shows(&["todo"], expect![[r#"
        6 to do, 0 waiting
         DUE                      STEP                  BOOKING   ID   DETAILS                                                                COMMAND
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         2026-11-25 11:30+08:00   receive               B000042    4   10 × workpieces from Hall                                              act receive
                                                                                                                                              act report-not-received
         2026-11-25 11:30+08:00   answer disagreement   B000042    4   pieces that arrived                                                    act concede
                                                                       Works says 10                                                          act correct-count
                                                                       Acme says 1
         2026-11-25 11:30+08:00   rule disagreement     B000042    5   rejected pieces that are good                                          act rule
                                                                       Works says 3
                                                                       Acme says 0
         –                        decide stop           B000042    7   the job at Hall is held up                                             act stop-job
         2026-11-25 11:30+08:00   decide stop           B000042    9   stopped by the buyer; the plant gives its count                        act stop-job
         2026-11-25 11:30+08:00   confirm report        B000042    8   the material is not received, and is not due before 2026-11-25 10:30
    "#]]).await;
}

#[tokio::test]
async fn show_and_list_give_a_stage_that_says_more_than_the_status() {
    for (stage, is_shown) in [(OrderStage::ToInspect, true), (OrderStage::InProduction, false)] {
        let pool = Pool::new().with_booking(Booking { stage: stage.into(), ..sample::booking(ID) });
        let (shown, listed) = (pool.run(&["show", ID]).await.answers, pool.run(&["list"]).await.answers);
        assert!(shown.starts_with("B000042  confirmed\n"), "{shown}");
        assert_eq!([shown.contains("stage"), shown.contains("to inspect")], [is_shown; 2], "{shown}");
        assert_eq!([listed.contains("STAGE"), listed.contains("to inspect")], [is_shown; 2], "{listed}");
    }
}

#[tokio::test]
async fn an_untracked_booking_says_why_it_has_no_timeline() {
    let pool = pool();
    for (status, reason) in [
        (BookingStatus::Held, "A hold has no transfers or timeline until it is confirmed."),
        (BookingStatus::Completed, "There is no record of its transfers or timeline."),
    ] {
        pool.cluster.state.lock().unwrap().fulfilment =
            Fulfilment { booking_id: ID.into(), status: status.into(), ..Default::default() };

        for command in ["track", "timeline"] {
            let ran = run(&pool, &format!("{command} {ID}")).await;
            assert!(ran.exit_code == 0 && ran.answers.contains(reason), "{}{}", ran.answers, ran.notices);
        }
    }
}
