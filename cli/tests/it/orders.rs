//! Orders as buyers write them, and what the command shows of sub-lots, waits, amendments and short deliveries.

use crate::fake::pool::Pool;
use crate::fake::sample::{self, NOW_S};
use millpool_proto::v1::*;
use serde_json::{Value, json};

const DAY_S: i64 = 86_400;

fn words(text: &str) -> Vec<&str> {
    text.split(' ').collect()
}

/// What a successful command prints, with runs of spaces reduced to one.
async fn printed(pool: &Pool, words: &[&str]) -> String {
    let ran = pool.run(words).await;
    assert_eq!(ran.exit_code, 0, "{}", ran.notices);
    ran.answers.split(' ').filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no {part:?} in:\n{text}");
    }
}

/// The order that the server receives for a file and flags.
async fn sent(name: &str, bytes: &[u8], flags: &[&str]) -> Value {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join(name);
    std::fs::write(&path, bytes).unwrap();
    let command = [&["book", "--json", "--order", path.to_str().unwrap()], flags].concat();
    Pool::new().run(&command).await.json()["booking"]["order"].take()
}

fn note(code: &str, text: &str) -> Note {
    Note { typed_text: None, code: code.to_owned(), text: text.to_owned() }
}

const TOML: &str = "quantity = '２,４００'\nmaterial = '45#'\nsize = 'Φ20x35.5'\nmass_g = '90g'\ndue_s = '2026年11月20日'\n\
    machines_max = 'auto'\n\
    [[route]]\nclass = '数控车床'\nrun_s_per_piece = 7.5\n\
    [[route]]\nclass = '热处理'\nwait_s = '2d'\n\
    [[route]]\nclass = 'Grinder'\nrun_s_per_piece = '0.125m'\npause = 'pieces'\n\
    [[route]]\nclass = 'cmm'\nrun_s_per_lot = '20m'\nsplittable = false\n";

#[tokio::test]
async fn an_order_file_takes_what_the_flags_take() {
    let order = sent("ORDER.TOML", TOML.as_bytes(), &[]).await;
    assert_eq!((&order["quantity"], &order["machines_max"]), (&json!(2400), &json!(32)));
    assert_eq!(order["size"], json!({"x_mm": 36, "y_mm": 20, "z_mm": 20}));
    assert_eq!(order["due_s"], NOW_S - 5 * DAY_S - 37_800);
    let column =
        |field: &str| Value::from_iter(order["route"].as_array().unwrap().iter().map(|op| op[field].clone()));
    assert_eq!(column("class_name"), json!(["数控车床", "", ""]));
    assert_eq!(column("run_ms_per_piece"), json!([7500, 7500, 0]));
    assert_eq!(column("run_s_per_lot"), json!([0, 0, 1200]));
    assert_eq!(
        (column("wait_s"), column("outside_step")),
        (json!([172_800, 0, 0]), json!(["热处理", "", ""]))
    );
    assert_eq!(
        column("pause"),
        json!(["PAUSE_RULE_UNSPECIFIED", "PAUSE_RULE_BETWEEN_PIECES", "PAUSE_RULE_NEVER"])
    );

    let utf_16: Vec<u8> =
        "\u{feff}".encode_utf16().chain(TOML.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    assert_eq!(sent("order.toml", &utf_16, &[]).await, order);
    let gbk = b"{\"material\": \"\xc2\xc1\xba\xcf\xbd\xf0\"}";
    let flags =
        ["--quantity", "２０", "--op", "outside wait=1d", "--op", "mill run=6m", "--machines-max", "3"];
    let order = sent("order.txt", gbk, &flags).await;
    assert_eq!((&order["material"], &order["quantity"]), (&json!("铝合金"), &json!(20)));
    assert_eq!((&order["wait_before_s"], &order["machines_max"]), (&json!(DAY_S), &json!(3)));
    assert_eq!(order["route"][0]["pause"], "PAUSE_RULE_UNSPECIFIED");

    let order = sent("order.toml", TOML.as_bytes(), &["--pause", "auto"]).await;
    assert_eq!(order["route"][0]["pause"], "PAUSE_RULE_AUTOMATIC");
}

#[tokio::test]
async fn control_characters_never_reach_the_terminal() {
    let mut booking = sample::booking("B000001");
    booking.order.as_mut().unwrap().reference = "a\x1b]0;title\x07b".to_owned();
    let pool = Pool::new().with_booking(booking);
    for command in
        ["show B000001", "list", "quote --due \x1b[31m", "quote --order a\x1b[31mb", "show --\x1b[2J\r"]
    {
        for colour in ["never", "always"] {
            let ran = pool.run(&[&words(command)[..], &["--color", colour]].concat()).await;
            let all = ran.answers + &ran.notices;
            assert!(all.contains("\\u{1b}"), "{all:?}");
            assert!(
                !["\x1b]", "\x07", "\r", "\x1b[2J", "a\x1b[31mb"].iter().any(|raw| all.contains(raw)),
                "{all:?}"
            );
            assert!(colour == "always" || !all.contains('\x1b'), "{all:?}");
        }
    }
}

#[tokio::test]
async fn a_late_split_booking_shows_its_sub_lots_and_waits() {
    let mut booking = sample::booking("B000001");
    let order = booking.order.as_mut().unwrap();
    order.due_s = booking.completes_at_s - 2 * DAY_S;
    (order.route[0].wait_s, order.route[0].outside_step) = (172_800, "anodising".to_owned());
    order.route[0].set_pause(PauseRule::Never);
    (order.route[1].class, order.route[1].class_name) = (MachineClass::Other.into(), "wire-edm".to_owned());
    let lot = |sub_lot, sub_lot_quantity| {
        booking.assignments.iter().map(move |at| Assignment { sub_lot, sub_lot_quantity, ..at.clone() })
    };
    booking.assignments = lot(1, 12).chain(lot(2, 8)).collect();
    let pool = Pool::new().with_booking(booking);
    let shown = printed(&pool, &["show", "B000001"]).await;
    assert_has(&shown, &["late by 2 d", "1 12 0 five-axis", "2 8 1 wire-edm", "never 2 d anodising"]);
    assert_has(&printed(&pool, &["list"]).await, &["LATE BY", " 2 d "]);
}

#[tokio::test]
async fn a_quote_shows_notes_suggestions_and_both_promises() {
    let pool = Pool::new();
    let quote = [
        &words("quote --quantity 1 --material x --size 1x1x1 --mass 1g --due +5d")[..],
        &["--op", "mill run=1m"],
    ]
    .concat();
    {
        let mut state = pool.cluster.state.lock().unwrap();
        state.options[0].flexible_promised_by_s = NOW_S + 5 * DAY_S;
        state.notes = vec![note("SPLIT_WOULD_HELP", &format!("split, it is done at {}", NOW_S + DAY_S))];
    }
    let parts =
        ["split, it is done at 2026-11-26 10:30+08:00", "promises the due date, 2026-11-30 10:30+08:00"];
    assert_has(&printed(&pool, &quote).await, &parts);
    {
        let mut state = pool.cluster.state.lock().unwrap();
        state.options.clear();
        state.obstacles =
            vec![Obstacle { asked: "stel".into(), suggestions: vec!["steel".into()], ..Obstacle::default() }];
    }
    assert_has(&pool.run(&quote).await.answers, &["Instead of 'stel', did you mean 'steel'?"]);
}

#[tokio::test]
async fn an_amendment_is_previewed_then_applied_once() {
    let pool = Pool::new().with_booking(sample::booking("B000001"));
    pool.cluster.state.lock().unwrap().notes = vec![note("SPLIT", "it is split in two")];
    let order = || pool.cluster.state.lock().unwrap().bookings["B000001"].order.clone().unwrap();
    let preview = printed(&pool, &words("amend B000001 --quantity 30 --dry-run")).await;
    assert_has(&preview, &["would be amended", "pieces 20 30", "it is split in two", "--at-most"]);
    assert!(!preview.contains("material"), "{preview}");
    assert_eq!(order(), sample::order());
    for _ in 0..2 {
        printed(&pool, &words("amend B000001 --quantity 30 --exclude ya-1 --request-id once")).await;
    }
    assert_eq!(order(), Order { quantity: 30, excluded_plants: vec!["ya-1".into()], ..sample::order() });
    assert_eq!(pool.run(&["amend", "B000001"]).await.exit_code, 2, "nothing to change");
}

#[tokio::test]
async fn a_short_delivery_shows_what_is_due_until_it_is_resolved() {
    let mut booking = sample::booking("B000001");
    booking.set_status(BookingStatus::Completed);
    booking.order.as_mut().unwrap().quantity = 500;
    booking.delivery = Some(Delivery { pieces_good: 400, amount_due_fen: 2_566_000, accepted_short: false });
    let pool = Pool::new().with_booking(booking);
    let parts = ["400 of 500", "25,660.00 CNY", "completed, short", "millpool delivery remake"];
    assert_has(&printed(&pool, &["show", "B000001"]).await, &parts);
    assert_has(&printed(&pool, &["list"]).await, &parts[..3]);
    assert_has(
        &printed(&pool, &words("delivery remake B000001 --dry-run")).await,
        &["confirmed", "Nothing has changed"],
    );
    let accepted = printed(&pool, &words("delivery accept B000001")).await;
    assert!(accepted.contains("400 of 500") && !accepted.contains("millpool delivery"), "{accepted}");
}

#[tokio::test]
async fn a_changeover_without_a_lot_is_in_every_view_of_the_plan() {
    let pool = Pool::new();
    pool.cluster.state.lock().unwrap().plan.changeovers = vec![PlannedChangeover {
        machine_id: "dmu50-1".into(),
        window: Some(Window { start_s: NOW_S + 20 * DAY_S, end_s: NOW_S + 20 * DAY_S + 1800 }),
        setup_family: "F<9>".into(),
        changeover_s: 1800,
    }];
    assert_has(
        &printed(&pool, &["plan"]).await,
        &["dmu50-1 2026-12-15 10:30+08:00 2026-12-15 11:00+08:00 30 min – F<9> changeover"],
    );
    assert_has(&printed(&pool, &["plan", "--bars"]).await, &["▒"]);
    assert_has(&printed(&pool, &["plan", "--svg", "-"]).await, &["<title>Changeover to family F&lt;9&gt;"]);
}

#[tokio::test]
async fn a_machine_takes_any_class_chinese_lists_and_no_families() {
    let put = "machines put e1 --json --plant yubei-2 --name 火花机 --class 电火花 --axes ３ --envelope 400x300x250 \
               --mass-max 200kg --tolerance 5 --materials 铝合金，钢、45# --changeover-default 30m --rate 60 --setup-rate 100 \
               --power 900/1500/9000";
    let machine = Pool::new().run(&words(put)).await.json()["machine"].take();
    assert_eq!((&machine["class_name"], &machine["axes"]), (&json!("电火花"), &json!(3)));
    assert_eq!(
        (&machine["materials"], &machine["setup_families"]),
        (&json!(["45#", "钢", "铝合金"]), &json!([]))
    );
}
