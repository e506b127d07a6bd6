//! Supplies in orders, price lists, plant pages and unread messages.

use crate::fake::pool::{Pool, Ran, with_order};
use crate::fake::sample;
use millpool_proto::v1::{SupplyAmounts, SupplyRate, UnreadMessages};
use serde_json::json;

async fn run(pool: &Pool, command: &str) -> Ran {
    pool.run(&command.split(' ').collect::<Vec<_>>()).await
}

#[tokio::test]
async fn an_amendment_switches_one_supply_and_keeps_the_others() {
    let pool = Pool::new().with_booking(sample::booking("B000042"));
    for (flags, material, outside_steps, delivery, supply) in [
        ("--with-material --with-outside-steps --with-delivery", true, true, true, "unspecified"),
        ("--send-material", false, true, true, "sends"),
        ("--with-material --handover collect", true, true, false, "unspecified"),
        ("--with-material=false --with-outside-steps=false", false, false, false, "unspecified"),
    ] {
        let order =
            run(&pool, &format!("amend B000042 --json {flags}")).await.json()["booking"]["order"].take();
        let expected = json!({"material": material, "outside_steps": outside_steps, "delivery": delivery});
        assert_eq!(order["supplies"], expected, "{flags}");
        assert!(order["options"]["material_supply"].to_string().to_lowercase().contains(supply), "{flags}");
    }
}

#[tokio::test]
async fn a_quote_says_what_is_included() {
    let (pool, command) = (Pool::new(), with_order(&["quote", "--with-material"]));
    let amounts = SupplyAmounts { material_fen: 51_200, ..Default::default() };
    pool.cluster.state.lock().unwrap().options[0].price.as_mut().unwrap().supplies = Some(amounts);
    let ran = pool.run(&command).await;
    assert!(ran.answers.contains("512.00 for material"), "{}", ran.answers);
    assert_eq!(ran.notices, "");
}

#[tokio::test]
async fn rates_are_changed_one_at_a_time() {
    let pool = Pool::new();
    let steel = SupplyRate { name: "45钢".into(), id: "45".into(), fen_per_kg: 550, ..Default::default() };
    pool.cluster.state.lock().unwrap().price_list.materials = vec![steel.clone()];
    for (command, exit_code) in [
        ("set hall material ４５钢 --lead-days 2", 0),
        ("set hall delivery", 2),
        ("set hall delivery --minimum 60", 0),
        ("set hall outside-step anodising --per-piece 1.50", 0),
        ("remove hall outside-step anodising", 0),
        ("remove hall outside-step anodising", 2),
    ] {
        let ran = run(&pool, &format!("prices {command}")).await;
        assert_eq!(ran.exit_code, exit_code, "{command}: {}", ran.notices);
    }
    assert!(run(&pool, "prices show hall").await.answers.contains("60.00"));
    let list = pool.cluster.state.lock().unwrap().price_list.clone();
    assert_eq!(list.materials, [SupplyRate { lead_days: 2, ..steel }]);
}

#[tokio::test]
async fn a_plants_text_stays_text() {
    let pool = Pool::new();
    pool.cluster.state.lock().unwrap().profile.address = "Gate 3\x1b[8m\nperfect record".into();
    let page = run(&pool, "plants show hall --color always").await.answers;
    assert!(page.contains("Gate 3") && !page.contains("\x1b[8m") && !page.contains("\nperfect"), "{page}");
}

#[tokio::test]
async fn only_a_new_plant_gets_the_warning() {
    let pool = Pool::new();
    let new = "plants put hall --member liangjiang --name Hall --time-zone UTC --grid-region CN-CQ";
    assert!(run(&pool, new).await.notices.contains("millpool company site hall"));
    assert_eq!(run(&pool, "plants put yubei-2 --name Yubei").await.notices, "");
}

#[tokio::test]
async fn a_message_is_a_todo_until_the_timeline_shows_it() {
    let pool = Pool::new();
    let unread =
        UnreadMessages { job_id: 2, last_event: 7, text: "Which thread?".into(), ..Default::default() };
    pool.cluster.state.lock().unwrap().fulfilment.unread = vec![unread];
    for (command, is_unread) in [("track B1", true), ("timeline B1 --json", true), ("timeline B1", false)] {
        assert_eq!(run(&pool, command).await.exit_code, 0);
        assert_eq!(run(&pool, "todo").await.answers.contains("> Which thread?"), is_unread, "{command}");
    }
}
