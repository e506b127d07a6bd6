//! Members, plants, machines, offers, principals and the policy: listed, put and taken back.

use crate::fake::pool::Pool;
use crate::fake::{Fault, sample};
use expect_test::expect;
use serde_json::Value;

#[tokio::test]
async fn machines_are_listed_created_and_changed() {
    let pool = Pool::new();
    pool.shows(&["machines", "list"], expect![[r#"
         MACHINE          PLANT      CLASS       AXES   ENVELOPE MM       MAX MASS   TOL µM   FAMILIES   MATERIALS          CNY/H   STATE
        ───────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         c400-1           beibei-1   five-axis      5   500 × 450 × 400     300 kg        5   F1 F2      aluminium steel   240.00   producing
         dmu50-1          yubei-2    five-axis      5   500 × 450 × 400     300 kg        6   F1 F2      aluminium steel   248.00   idle
         dmu50-2          yubei-2    five-axis      5   500 × 450 × 400     300 kg        7   F1 F2      aluminium steel   256.00   unknown
         ecomill-1        beibei-1   mill           3   500 × 450 × 400     300 kg        8   F1 F2      aluminium steel   264.00   producing
         ecomill-2        beibei-1   mill           3   500 × 450 × 400     300 kg        9   F1 F2      aluminium steel   272.00   idle
         kellenberger-1   nanan-3    grinder        3   500 × 450 × 400     300 kg       10   F1 F2      aluminium steel   280.00   down, until 2026-11-26 10:30+08:00
         mori-nlx-1       nanan-3    lathe          3   500 × 450 × 400     300 kg       11   F1 F2      aluminium steel   288.00   producing
         mori-nlx-2       nanan-3    lathe          3   500 × 450 × 400     300 kg       12   F1 F2      aluminium steel   296.00   idle
         mx330-1          yubei-2    five-axis      5   500 × 450 × 400     300 kg       13   F1 F2      aluminium steel   304.00   unknown
         studer-s33-1     nanan-3    grinder        3   500 × 450 × 400     300 kg       14   F1 F2      aluminium steel   312.00   producing
         vf2-1            yubei-2    mill           3   500 × 450 × 400     300 kg       15   F1 F2      aluminium steel   320.00   idle
         zeiss-1          yubei-2    cmm            3   500 × 450 × 400     300 kg       16   F1 F2      aluminium steel   328.00   unknown
    "#]]).await;
    let changed = pool.run(&["machines", "put", "dmu50-1", "--rate", "290", "--json"]).await.json();
    assert_eq!(changed["machine"]["rate_fen_per_hour"], 29_000);
    assert_eq!(changed["machine"]["plant_id"], "yubei-2", "what no flag names stays");
    assert_eq!(changed["machine"]["revision"], 42, "the revision that was seen is replaced");
    let lacking = pool.run(&["machines", "put", "new-1", "--plant", "yubei-2"]).await;
    assert_eq!(lacking.exit_code, 2);
    assert!(lacking.notices.contains("there is no machine 'new-1' yet; to create it, give --name, --class"));
    assert!(
        lacking.notices.contains("--changeover-default, --rate, --setup-rate, --power"),
        "{}",
        lacking.notices
    );
    let words = [
        "machines",
        "put",
        "new-1",
        "--plant",
        "yubei-2",
        "--name",
        "New",
        "--class",
        "five-axis",
        "--axes",
        "5",
        "--envelope",
        "500x450x400",
        "--mass-max",
        "300kg",
        "--tolerance",
        "8",
        "--materials",
        "aluminium,steel",
        "--families",
        "F1,F2",
        "--changeover",
        "F1>F2=45m",
        "--changeover-default",
        "30m",
        "--rate",
        "320",
        "--setup-rate",
        "180",
        "--power",
        "900/1500/9000",
        "--json",
    ];
    let created = pool.run(&words).await.json();
    assert_eq!(created["machine"]["class"], "MACHINE_CLASS_FIVE_AXIS");
    assert_eq!(created["machine"]["changeovers"][0]["seconds"], 2700);
    assert_eq!(created["machine"]["power"]["cutting_w"], 9000);
    for (flags, left) in [
        (["--changeover", "F2>F1=30m"], "F1>F2=2700 F2>F1=1800"),
        (["--changeover", "F1>F2=50m"], "F2>F1=1800 F1>F2=3000"),
        (["--families", "F1,F3"], ""),
    ] {
        let put = pool.run(&[&["machines", "put", "new-1", "--json"][..], &flags].concat()).await.json();
        let changeovers = put["machine"]["changeovers"].as_array().unwrap().iter();
        let text = |one: &Value, field: &str| one[field].as_str().unwrap().to_owned();
        let changeovers =
            changeovers.map(|one| format!("{}>{}={}", text(one, "from"), text(one, "to"), one["seconds"]));
        assert_eq!(changeovers.collect::<Vec<_>>().join(" "), left, "{flags:?}");
    }
}

#[tokio::test]
async fn offers_are_listed_made_and_withdrawn() {
    let pool = Pool::new();
    pool.shows(&["offers", "list"], expect![[r#"
         OFFER      MACHINE   SHIFTS                FROM                     UNTIL                    WINDOWS   NOTICE   OPEN   STATE
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
         nights-1   dmu50-1   mon-fri 18:00-06:00   2026-11-25 18:00+08:00   2026-11-30 06:00+08:00         5      2 h   60 h   lent
        Times are in Asia/Shanghai.
    "#]]).await;
    let words = [
        "offers",
        "create",
        "weekend-1",
        "--machine",
        "dmu50-1",
        "--shift",
        "sat,sun 00:00-24:00",
        "--until",
        "+28d",
        "--except",
        "sat 08:00..+6h",
        "--notice",
        "2h",
        "--json",
    ];
    let made = pool.run(&words).await.json();
    assert_eq!(made["offer"]["from_s"], sample::NOW_S);
    assert_eq!(
        made["offer"]["except"][0]["end_s"].as_i64().unwrap()
            - made["offer"]["except"][0]["start_s"].as_i64().unwrap(),
        21_600
    );
    let later = [
        "offers",
        "create",
        "later-1",
        "--machine",
        "dmu50-1",
        "--shift",
        "mon-fri 06:00-22:00",
        "--from",
        "2026-12-07 08:00",
        "--json",
    ];
    let made = pool.run(&[&later[..], &["--except", "mon 08:00..+6h"]].concat()).await.json();
    assert_eq!(
        made["offer"]["except"][0]["start_s"], made["offer"]["from_s"],
        "the first Monday of the offer"
    );
    let in_vain = pool.run(&[&later[..], &["--except", "tomorrow 08:00..+6h"]].concat()).await;
    assert_eq!(in_vain.exit_code, 2);
    let named = "except: 2026-11-26 08:00+08:00 to 2026-11-26 14:00+08:00 is outside the offer";
    assert!(in_vain.notices.contains(named), "{}", in_vain.notices);
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("offer.toml");
    // The year is wrong.
    let file = "id = 'x-1'\nmachine_id = 'dmu50-1'\nfrom_s = '2026-12-01'\nuntil_s = '2027-01-10'\n\
                [[shifts]]\nweekdays = [1]\nstart_minute = 0\nend_minute = 600\n\
                [[except]]\nstart_s = '2025-12-24 00:00'\nend_s = '2025-12-27 00:00'\n";
    std::fs::write(&path, file).unwrap();
    let in_vain = pool.run(&["offers", "create", "--file", path.to_str().unwrap()]).await;
    assert!(
        in_vain.exit_code == 2 && in_vain.notices.contains("is outside the offer"),
        "{}",
        in_vain.notices
    );
    pool.shows(
        &["offers", "withdraw", "nights-1", "--preview"],
        expect![[r#"
            Withdrawing nights-1 would displace 1 operation:
             BOOKING   OP   MACHINE   START                    END
            ──────────────────────────────────────────────────────────────────────────
             B000001   0    dmu50-1   2026-11-25 11:30+08:00   2026-11-25 13:00+08:00
            Times are in Asia/Shanghai.
        "#]],
    )
    .await;
    let nothing = pool.run(&["offers", "create", "x", "--machine", "dmu50-1"]).await;
    assert_eq!(nothing.exit_code, 2);
    for (machine, is_told) in [("mori-nlx-1", true), ("dmu50-1", false)] {
        let lent = ["offers", "create", "new", "--machine", machine, "--window", "tomorrow 08:00..+10h"];
        let told = pool.run(&lent).await.notices;
        assert_eq!(told.contains("No agent has connected for this plant yet"), is_told, "{told}");
    }
}

#[tokio::test]
async fn some_time_is_taken_back_and_the_rest_stays_lent() {
    let pool = Pool::new();
    // A machine is open whenever one of its offers says so.
    let beside = ["offers", "create", "days-1", "--machine", "dmu50-1", "--shift", "fri 08:00-24:00"];
    let beside = pool.run(&[&beside[..], &["--except", "fri 20:00..+4h"]].concat()).await;
    let lent = "nights-1 still lends 2026-11-27 20:00+08:00 to 2026-11-28 00:00+08:00";
    assert!(beside.exit_code == 0 && beside.notices.contains(lent), "{}", beside.notices);
    let kept = "\nNot lent: 2026-11-27 20:00+08:00 to 2026-11-28 00:00+08:00\n";
    assert!(beside.answers.ends_with(kept), "{}", beside.answers);

    let except = ["offers", "except", "nights-1", "fri 20:00..+4h", "--as", "nights-2"];
    let asks = pool.run(&except).await;
    assert!(asks.exit_code == 1 && asks.notices.contains("--accept-disturbance"), "{}", asks.notices);
    pool.shows(
        &[&except[..], &["--accept-disturbance"]].concat(),
        expect![[r#"
        nights-2 replaces nights-1, without 2026-11-27 20:00+08:00 to 2026-11-28 00:00+08:00.
        nights-1 is withdrawn; 1 operation displaced:
         BOOKING   OP   MACHINE   START                    END
        ──────────────────────────────────────────────────────────────────────────
         B000001   0    dmu50-1   2026-11-25 11:30+08:00   2026-11-25 13:00+08:00
        Times are in Asia/Shanghai.
    "#]],
    )
    .await;
    // Made once, and before the other one goes: else all that is planned would lose its place.
    let mut calls = pool.node.calls();
    calls.retain(|call| call.contains("Offer"));
    let calls = calls.split_off(2);
    assert_eq!(calls, ["ListOffers", "CreateOffer", "WithdrawOffer", "ListOffers", "WithdrawOffer"]);
    let offers = pool.cluster.state.lock().unwrap().offers.clone();
    let [old, _, new] = &offers[..] else { panic!("{offers:?}") };
    assert_eq!((old.withdrawn, new.withdrawn, &new.shifts), (true, false, &old.shifts));
    assert_eq!((new.from_s, new.until_s, new.notice_s), (old.from_s, old.until_s, old.notice_s));
    assert_eq!(new.except.iter().map(|window| window.end_s - window.start_s).collect::<Vec<_>>(), [14_400]);

    for (words, told) in [
        (["days-1", "sun 08:00..+1h", "--as", "days-2"], "days-1 lends nothing from 2026-11-29 08:00+08:00"),
        (["nights-9", "fri 20:00..+4h", "--as", "nights-3"], "no offer 'nights-9'"),
    ] {
        let refused = pool.run(&[&["offers", "except"][..], &words].concat()).await;
        assert!(refused.exit_code == 2 && refused.notices.contains(told), "{}", refused.notices);
    }
}

#[tokio::test]
async fn members_and_plants() {
    let pool = Pool::new();
    pool.shows(
        &["members", "list"],
        expect![[r#"
         MEMBER       NAME                   REVISION
        ──────────────────────────────────────────────
         liangjiang   Liangjiang Precision          4
    "#]],
    )
    .await;
    pool.shows(
        &["plants", "list"],
        expect![[r#"
         PLANT     NAME            MEMBER       TIME ZONE       EAST M   NORTH M   GRID    REVISION
        ────────────────────────────────────────────────────────────────────────────────────────────
         yubei-2   Yubei, hall 2   liangjiang   Asia/Shanghai     3200     -1500   CN-CQ          9
    "#]],
    )
    .await;
    let moved = pool.run(&["plants", "put", "yubei-2", "--north", "-900", "--json"]).await.json();
    assert_eq!(
        (&moved["plant"]["north_m"], &moved["plant"]["east_m"]),
        (&Value::from(-900), &Value::from(3200))
    );
    let added = pool.run(&["members", "put", "beibei", "--name", "Beibei Tools", "--json"]).await.json();
    assert_eq!(added["member"]["name"], "Beibei Tools");
}

#[tokio::test]
async fn policy_is_shown_and_replaced() {
    let pool = Pool::new();
    pool.shows(
        &["policy", "get"],
        expect![[r#"
            Policy, revision 12
              freeze horizon            2 h
              lead time for new work    30 min
              promise slack             4 h
              quote validity            15 min
              cost per late minute      0.50 CNY
              transport time            30 min + 2 min per km
              transport price           30.00 CNY + 3.50 CNY per km
              transport carbon          210 g CO2e per km
              request id retention      1 d
              maximum holds per buyer   20
              closed booking retention  400 d
              day starts at             16:00 UTC
              shift length              8 h

             GRID    YEAR   G CO2E/KWH   BASIS                SOURCE
            ────────────────────────────────────────────────────────────────────
             CN-CQ   2022        522.7   provincial average   a national record
        "#]],
    )
    .await;
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("policy.json");
    let mut policy = pool.run(&["policy", "get", "--json"]).await.json()["policy"].take();
    policy["freeze_s"] = Value::from("4h");
    policy["fulfilment"] = serde_json::json!({"enabled": true, "review_s": 7200});
    std::fs::write(&path, policy.to_string()).unwrap();
    let put = pool.run(&["policy", "put", "--file", path.to_str().unwrap(), "--json"]).await.json();
    assert_eq!(
        (&put["policy"]["freeze_s"], &put["policy"]["revision"]),
        (&Value::from(14_400), &Value::from(13))
    );

    // The server would keep settings that the request leaves out.
    let sent = &put["policy"];
    assert_eq!(sent["operators_need_totp"], false);
    assert_eq!(sent["fulfilment"]["overtime_limit_fen"], 0);
    assert_eq!(sent["commercial"]["credit_limit_fen"], 0);

    // The server would refuse false for these.
    assert!(sent["fulfilment"]["fair_outcomes"].is_null());
    assert!(sent["fulfilment"]["adaptive_reserves"].is_null());
}

#[tokio::test]
async fn principals_and_their_token() {
    let pool = Pool::new();
    pool.shows(
        &["principals", "list"],
        expect![[r#"
         PRINCIPAL   ROLE    EXPIRES                  STATE
        ────────────────────────────────────────────────────
         acme        buyer   2027-02-23 10:30+08:00   valid
    "#]],
    )
    .await;
    pool.shows(
        &["principals", "put", "beibei", "--role", "member"],
        expect![[r#"
         PRINCIPAL   ROLE     EXPIRES                  STATE
        ─────────────────────────────────────────────────────
         beibei      member   2027-02-23 10:30+08:00   valid

        Token (shown only once):
        mp_5ecret
    "#]],
    )
    .await;
    let put = ["principals", "put", "yubei-2", "--role", "agent"];
    let agents = pool.run(&[&put[..], &["--json"]].concat()).await.json();
    assert_eq!(
        agents["principal"]["expires_at_s"],
        sample::NOW_S + 400 * 86_400,
        "a plant is not visited often"
    );
    let soon = pool.run(&[&put[..], &["--expires", "+14d"]].concat()).await.answers;
    assert!(soon.contains("expires soon"), "{soon}");

    // An answer that was lost on its way had a token that nobody has seen.
    pool.node.fail_next([Fault::AnswerLost]);
    let put = ["principals", "put", "beibei", "--role", "member", "--json"];
    assert_eq!(pool.run(&put).await.json()["token"], "mp_5ecret");
    let named = [&put[..5], &["--request-id", "mine"]].concat();
    assert!(pool.run(&named).await.answers.contains("mp_5ecret"));
    pool.shows(
        &named,
        expect![[r#"
         PRINCIPAL   ROLE     EXPIRES                  STATE
        ─────────────────────────────────────────────────────
         beibei      member   2027-02-23 10:30+08:00   valid
        The token is only in the first response. Run the command without --request-id to get a new one.
    "#]],
    )
    .await;
    pool.shows(
        &["principals", "revoke", "acme", "--role", "buyer"],
        expect![[r#"
         PRINCIPAL   ROLE    EXPIRES                  STATE
        ──────────────────────────────────────────────────────
         acme        buyer   2026-11-26 10:30+08:00   revoked
    "#]],
    )
    .await;
}

#[tokio::test]
async fn a_spreadsheet_given_to_machines_put_is_read_as_a_table() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("machines.CSV");
    std::fs::write(&file, "id,name,class\nfx-13,五轴13,five-axis\n").unwrap();
    let refused = Pool::new().run(&["machines", "put", "--file", file.to_str().unwrap()]).await;
    assert_eq!(refused.exit_code, 2, "{}", refused.notices);
    for column in ["'envelope (mm)'", "'rate (CNY/h)'"] {
        assert!(refused.notices.contains(column), "{}", refused.notices);
    }
}
