//! Tests of `book`, `confirm`, `show`, `list` and `cancel`.

use crate::fake::pool::{Pool, with_order};
use crate::fake::sample;
use expect_test::expect;
use millpool_proto::v1::{DisturbanceCause, OperationState};

#[tokio::test]
async fn book_shows_the_promise() {
    Pool::new().shows(&with_order(&["book", "--cheapest", "--at-most", "5000"]), expect![[r#"
        B000001  confirmed
          order         20 × aluminium, 200 × 120 × 60 mm, 3 kg
          due           2026-11-30 10:30+08:00 (in 5 d)
          promise       done by 2026-11-27 01:30+08:00 (in 1 d 15 h), for at most 1,219.00 CNY (979.00 processing, 180.00 setup, 60.00 transport)
          planned       done 2026-11-26 21:30+08:00 (in 1 d 11 h)
          carbon        9.87 kg CO2e as quoted (CN-CQ/2022)
          booked        2026-11-25 10:30+08:00 (now)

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
async fn show_tells_what_disturbed_a_booking() {
    let pool = Pool::new().with_booking(sample::booking_at_risk("B000042"));
    pool.shows(&["show", "B000042"], expect![[r#"
        B000042  confirmed, at risk
          reference     bracket-7
          order         20 × aluminium, 200 × 120 × 60 mm, 3 kg
          due           2026-11-30 10:30+08:00 (in 5 d)
          promise       done by 2026-11-27 01:30+08:00 (in 1 d 15 h), for at most 1,219.00 CNY (979.00 processing, 180.00 setup, 60.00 transport)
          planned       done 2026-11-27 05:30+08:00 (in 1 d 19 h), 4 h after the promise
          carbon        9.87 kg CO2e as quoted (CN-CQ/2022)
          booked        2026-11-25 10:30+08:00 (now)

         OP   CLASS       MACHINE   PLANT     START                    END                            TIME   CHANGEOVER   STATE
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   dmu50-2   yubei-2   2026-11-26 16:30+08:00   2026-11-26 19:20+08:00   2 h 50 min       30 min   running
         1    cmm         zeiss-1   yubei-2   2026-11-26 20:30+08:00   2026-11-26 21:30+08:00          1 h       30 min   planned

        Disturbances
         TIME                     KIND        MACHINE   OP   REASON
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
    for end in ["STATE GOOD SCRAPPED", "finished 18 2", "not started 0 0"] {
        assert!(rows.iter().any(|row| row.ends_with(end)), "{end}: {shown}");
    }
}

#[tokio::test]
async fn show_tells_of_a_pause_and_its_count() {
    let mut booking = sample::booking_at_risk("B000042");
    booking.disturbances[0].set_cause(DisturbanceCause::JobPaused);
    let place = &mut booking.assignments[0];
    place.set_state(OperationState::Running);
    (place.paused_at_s, place.pieces_good) = (sample::NOW_S, 8);

    let shown = Pool::new().with_booking(booking).run(&["show", "B000042"]).await.answers;
    assert!(shown.contains("paused (8 made)") && shown.contains("job paused"), "{shown}");
}

#[tokio::test]
async fn list_in_pages_and_filtered() {
    let pool = Pool::new().with_booking(sample::booking_at_risk("B000001"));
    for number in 2..=5 {
        pool.cluster.change(sample::booking(&format!("B{number:06}")));
    }
    pool.shows(&["list", "--limit", "3"], expect![[r#"
         BOOKING   REFERENCE   STATUS               PIECES   MATERIAL    PLANNED END              PROMISED BY                 MAX PRICE
        ────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         B000001   bracket-7   confirmed, at risk       20   aluminium   2026-11-27 05:30+08:00   2026-11-27 01:30+08:00   1,219.00 CNY
         B000002   bracket-7   confirmed                20   aluminium   2026-11-26 21:30+08:00   2026-11-27 01:30+08:00   1,219.00 CNY
         B000003   bracket-7   confirmed                20   aluminium   2026-11-26 21:30+08:00   2026-11-27 01:30+08:00   1,219.00 CNY
        Showing the first 3; --limit 0 shows all.
    "#]]).await;
    let part = pool.run(&["list", "--limit", "3", "--json"]).await;
    assert_eq!(part.notices, "Showing the first 3; --limit 0 shows all.\n");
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
