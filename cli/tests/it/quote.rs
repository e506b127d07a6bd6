//! Tests of `millpool quote` and `millpool explain`.

use crate::fake::pool::{Pool, with_order};
use crate::fake::sample;
use expect_test::expect;

#[tokio::test]
async fn quote_shows_options_and_how_to_book_one() {
    Pool::new().shows(&with_order(&["quote"]), expect![[r#"
        3 options for 20 × aluminium, 200 × 120 × 60 mm, 3 kg
        due 2026-11-30 10:30+08:00 (in 5 d)

         #   BEST FOR   DONE                     VS DUE DATE      PROMISED BY                     PRICE     CARBON   MACHINES
        ───────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         1   fastest    2026-11-25 17:30+08:00   4 d 17 h early   2026-11-25 21:30+08:00   1,482.50 CNY   12.35 kg   dmu50-1 → zeiss-1
         2   greenest   2026-11-26 21:30+08:00   3 d 13 h early   2026-11-27 01:30+08:00   1,219.00 CNY    9.87 kg   dmu50-2 → zeiss-1
         3   cheapest   2026-11-30 17:30+08:00   7 h late         2026-11-30 21:30+08:00     994.00 CNY   11.02 kg   c400-1 → zeiss-1

        To book the cheapest option (add --hold 2h to confirm later; to book another option, quote with --save FILE):
          millpool book --quantity 20 --material aluminium --size 200x120x60 --mass 3kg --op 'five-axis family=F1 setup=20m run=6m tol=20' --op 'cmm family=F2 run=90s' --due +5d --cheapest --at-most 994.00 --by '2026-11-30 21:30+08:00'
    "#]]).await;
}

#[tokio::test]
async fn quote_in_detail() {
    let words = with_order(&["quote", "--details", "--utc"]);
    Pool::new().shows(&words, expect![[r#"
        3 options for 20 × aluminium, 200 × 120 × 60 mm, 3 kg
        due 2026-11-30 02:30Z (in 5 d)

         #   BEST FOR   DONE                VS DUE DATE      PROMISED BY                PRICE     CARBON   MACHINES
        ─────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         1   fastest    2026-11-25 09:30Z   4 d 17 h early   2026-11-25 13:30Z   1,482.50 CNY   12.35 kg   dmu50-1 → zeiss-1
         2   greenest   2026-11-26 13:30Z   3 d 13 h early   2026-11-26 17:30Z   1,219.00 CNY    9.87 kg   dmu50-2 → zeiss-1
         3   cheapest   2026-11-30 09:30Z   7 h late         2026-11-30 13:30Z     994.00 CNY   11.02 kg   c400-1 → zeiss-1

        Option 1
          price         1,482.50 CNY = 1,242.50 processing + 180.00 setup + 60.00 transport
          carbon        12.35 kg CO2e = 11.55 kg machines + 0.80 kg transport; 24.69 kWh modelled, grid factors CN-CQ/2022
          valid until   2026-11-25 02:45Z

         OP   CLASS       MACHINE   PLANT     START               END                       TIME   CHANGEOVER
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   dmu50-1   yubei-2   2026-11-25 04:30Z   2026-11-25 07:20Z   2 h 50 min       30 min
         1    cmm         zeiss-1   yubei-2   2026-11-25 08:30Z   2026-11-25 09:30Z          1 h       30 min

        Option 2
          price         1,219.00 CNY = 979.00 processing + 180.00 setup + 60.00 transport
          carbon        9.87 kg CO2e = 9.07 kg machines + 0.80 kg transport; 19.74 kWh modelled, grid factors CN-CQ/2022
          valid until   2026-11-25 02:45Z

         OP   CLASS       MACHINE   PLANT     START               END                       TIME   CHANGEOVER
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   dmu50-2   yubei-2   2026-11-26 08:30Z   2026-11-26 11:20Z   2 h 50 min       30 min
         1    cmm         zeiss-1   yubei-2   2026-11-26 12:30Z   2026-11-26 13:30Z          1 h       30 min

        Option 3
          price         994.00 CNY = 754.00 processing + 180.00 setup + 60.00 transport
          carbon        11.02 kg CO2e = 10.22 kg machines + 0.80 kg transport; 22.04 kWh modelled, grid factors CN-CQ/2022
          valid until   2026-11-25 02:45Z

         OP   CLASS       MACHINE   PLANT     START               END                       TIME   CHANGEOVER
        ──────────────────────────────────────────────────────────────────────────────────────────────────────
         0    five-axis   c400-1    yubei-2   2026-11-30 04:30Z   2026-11-30 07:20Z   2 h 50 min       30 min
         1    cmm         zeiss-1   yubei-2   2026-11-30 08:30Z   2026-11-30 09:30Z          1 h       30 min

        To book the cheapest option (add --hold 2h to confirm later; to book another option, quote with --save FILE):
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
        No options for 20 × aluminium, 200 × 120 × 60 mm, 3 kg.

         OP   REQUIREMENT    REQUESTED   AVAILABLE   EXCLUDES
        ─────────────────────────────────────────────────────────────
         0    tolerance_um   3           5           4 of 4 machines
    "#]]
    .assert_eq(&(ran.answers + &ran.notices));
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
async fn explain_says_why_and_what_would_help() {
    Pool::new()
        .shows(
            &["explain", "B000042"],
            expect![[r#"
        - Operation 1 waits for dmu50-1, the only machine that holds 5 µm, until 2026-11-27 18:00.
        - Every other five-axis machine would need a changeover of 45 min.
        - order.budget_fen is "500.00 CNY"; accepted: at least 612.00 CNY, the lowest price on the live plan

         OP   REQUIREMENT    REQUESTED   AVAILABLE   EXCLUDES
        ─────────────────────────────────────────────────────────────
         0    tolerance_um   3           5           4 of 4 machines

        What would help
         IF RELAXED                    DONE                            PRICE
        ─────────────────────────────────────────────────────────────────────
         tolerance_um of operation 1   2026-11-26 06:30+08:00     994.00 CNY
         budget_fen                    2026-11-25 22:30+08:00   1,482.50 CNY
    "#]],
        )
        .await;
}
