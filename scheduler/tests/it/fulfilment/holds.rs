//! A hold has no steps until it is confirmed.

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
async fn a_held_booking_asks_for_its_confirmation() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, _, beta, _] = found(&cluster, 0, 120).await;

    let request = json!({ "order": shaft(&["lathe"]), "holdS": 600 });
    write(&buyer, "BookingService/Book", request).await.ok();

    assert_refused(&send_message(&buyer).await, "must confirm it first");
    for stranger in [&beta, &buyer.token("buyer:bi")] {
        assert_refused(&send_message(stranger).await, "a booking that you may see");
    }

    write(&buyer, "BookingService/CancelBooking", json!({ "bookingId": ID })).await.ok();
    assert_refused(&send_message(&buyer).await, "a booking that you may see");
}
