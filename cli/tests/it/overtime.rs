//! Tests of overtime: offering it, listing it, booking it, and its policy.

use crate::fake::pool::{Pool, Ran, with_order};
use crate::fake::sample::{self, NOW_S};
use millpool_proto::v1::{
    BookRequest, CreateOfferRequest, FulfilmentRules, Overtime, OvertimeClaim, OvertimePayer, OvertimeTerms,
    Window,
};

const EVENING: Window = Window { start_s: NOW_S + 8 * 3600, end_s: NOW_S + 10 * 3600 };

async fn offer(pool: &Pool, flags: &[&str]) -> Ran {
    let create =
        ["offers", "create", "evenings", "--machine=dmu50-1", "--shift=mon-fri 17:00-19:00", "--standing"];
    pool.run(&[&create[..], flags].concat()).await
}

#[track_caller]
fn assert_shows(ran: Ran, texts: &[&str]) {
    assert_eq!(ran.exit_code, 0, "{}", ran.notices);
    for text in texts {
        assert!(ran.answers.contains(text), "{text}: {}", ran.answers);
    }
}

/// The only write that the pool has received since the last call.
fn take_request<M: prost::Message + Default>(pool: &Pool) -> M {
    let (_, bytes) = pool.cluster.state.lock().unwrap().done.pop_first().unwrap();
    M::decode(&bytes[..]).unwrap()
}

#[tokio::test]
async fn an_offer_carries_its_premium_and_keeps_it_when_time_is_taken_out() {
    let pool = Pool::new();
    let ran = offer(&pool, &["--premium", "250%", "--own-orders", "--confirm"]).await;
    assert_shows(ran, &["PREMIUM", "250 %", "overtime, also for own orders"]);
    let created: CreateOfferRequest = take_request(&pool);
    let except = ["offers", "except", "evenings", "fri 17:00..+2h", "--as=rest", "--accept-disturbance"];
    assert_shows(pool.run(&except).await, &["rest replaces evenings"]);
    for request in [created, take_request(&pool)] {
        let terms = OvertimeTerms { premium_bp: 25_000, for_own_orders: true };
        assert_eq!((request.confirmed, request.offer.unwrap().overtime), (true, Some(terms)));
    }
}

#[tokio::test]
async fn an_unclear_premium_is_refused() {
    let pool = Pool::new();
    for flag in ["--premium=1.5", "--premium=-5%", "--premium=1001%", "--own-orders"] {
        let ran = offer(&pool, &[flag]).await;
        assert!(ran.exit_code == 2 && ran.notices.contains("--premium"), "{flag}: {}", ran.notices);
    }
    assert!(pool.node.calls().is_empty());
}

#[tokio::test]
async fn the_evenings_to_staff_are_listed() {
    let pool = Pool::new();
    let own = Overtime {
        machine_id: "dmu50-1".into(),
        plant_id: "yubei-2".into(),
        window: Some(EVENING),
        firm_at_s: NOW_S + 4 * 3600,
        ..Default::default()
    };
    let rescue = Overtime {
        booking_id: "B000001".into(),
        premium_fen: 12_000,
        payer: OvertimePayer::Alliance.into(),
        is_firm: true,
        is_rescue: true,
        ..own.clone()
    };
    pool.cluster.state.lock().unwrap().overtime = vec![own, rescue];
    let texts =
        ["own orders", "planned; firm from", "B000001 op 0", "120.00 CNY", "the alliance", "saves a promise"];
    assert_shows(pool.run(&["overtime"]).await, &texts);
    assert_shows(pool.run(&["overtime", "--plant", "other"]).await, &["No overtime is planned."]);
    let listed = pool.run(&["overtime", "--booking", "B000001", "--json"]).await.json();
    assert_eq!(listed["overtime"][0]["premium_fen"], 12_000);
}

#[tokio::test]
async fn an_option_with_overtime_is_marked_and_booked_as_quoted() {
    let (pool, folder) = (Pool::new(), tempfile::tempdir().unwrap());
    let mut fastest = sample::options().remove(0);
    fastest.price.as_mut().unwrap().overtime_fen = 12_000;
    fastest.overtime = vec![OvertimeClaim { machine_id: "dmu50-1".into(), window: Some(EVENING) }];
    pool.cluster.state.lock().unwrap().options[0] = fastest.clone();
    let file = folder.path().join("quote.json").display().to_string();
    let quoted = pool.run(&with_order(&["quote", "--details", "--save", &file])).await;
    assert_shows(quoted, &["OVERTIME", "120.00 included", "including 120.00 for overtime"]);
    assert_shows(pool.run(&["book", "--quote", &file, "--fastest"]).await, &["B000001"]);
    let request: BookRequest = take_request(&pool);
    assert_eq!((request.terms.unwrap().price_max_fen, request.option), (148_250, Some(fastest)));
}

#[tokio::test]
async fn a_booking_shows_the_premium_within_its_price() {
    let mut booking = sample::booking("B000001");
    booking.promise.as_mut().unwrap().price.as_mut().unwrap().overtime_fen = 12_000;
    let pool = Pool::new().with_booking(booking);
    assert_shows(pool.run(&["show", "B000001"]).await, &["processing including 120.00 for overtime"]);
}

#[tokio::test]
async fn the_limit_is_set_and_the_rest_of_the_policy_stays() {
    let pool = Pool::new();
    let rules = FulfilmentRules { enabled: true, review_s: 7200, ..Default::default() };
    pool.cluster.state.lock().unwrap().policy.fulfilment = Some(rules.clone());
    assert_shows(pool.run(&["policy", "get"]).await, &["no overtime is bought"]);

    for _ in 0..2 {
        assert_shows(
            pool.run(&["policy", "overtime-limit", "500"]).await,
            &["500.00 CNY to save one promise"],
        );
    }
    assert_eq!(pool.node.calls().iter().filter(|call| **call == "PutPolicy").count(), 1);

    assert_eq!(pool.run(&["policy", "overtime-limit", "50,000,000"]).await.exit_code, 2);
    let expected = FulfilmentRules { overtime_limit_fen: Some(50_000), ..rules };
    assert_eq!(pool.cluster.state.lock().unwrap().policy.fulfilment, Some(expected));
}
