//! Steps on a booking that the fulfilment rules do not cover.

use super::*;

async fn send_message(party: &Http) -> Reply {
    act(party, "MESSAGE", &json!(1), json!({ "text": "hello" })).await
}

#[track_caller]
fn assert_refused(reply: &Reply, words: &str) {
    assert_eq!(reply.refusal(), "404 UNKNOWN_ID booking_id");
    assert!(reply.json()["message"].as_str().unwrap().contains(words), "{reply:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_booking_without_the_rules_says_so_to_its_parties_only() {
    let cluster = Cluster::start(1).await;
    let [operator, buyer, acme, beta, _] = found(&cluster, 0, 120).await;

    let mut policy = operator.rpc("AdminService/GetPolicy", json!({})).await.ok()["policy"].take();
    policy["fulfilment"] = json!({ "fairOutcomes": false, "adaptiveReserves": false, "overtimeLimitFen": 0 });
    let request = json!({ "policy": policy, "expectedRevision": policy["revision"] });
    write(&operator, "AdminService/PutPolicy", request).await.ok();
    book(&buyer, &shaft(&["lathe"])).await;

    for party in [&buyer, &acme] {
        assert_refused(&send_message(party).await, "confirmed under the fulfilment rules");
    }
    assert_refused(&send_message(&buyer.with("accept-language", "zh-CN")).await, "未按履约规则确认");

    for stranger in [&beta, &buyer.token("buyer:bi")] {
        assert_refused(&send_message(stranger).await, "a booking that you may see");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_held_booking_asks_for_its_confirmation() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, ..] = found(&cluster, 0, 120).await;

    let request = json!({ "order": shaft(&["lathe"]), "holdS": 600 });
    write(&buyer, "BookingService/Book", request).await.ok();

    assert_refused(&send_message(&buyer).await, "must confirm it first");

    write(&buyer, "BookingService/CancelBooking", json!({ "bookingId": ID })).await.ok();
    assert_refused(&send_message(&buyer).await, "a booking that you may see");
}
