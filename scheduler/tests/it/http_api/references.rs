//! A purchase order books once.

use super::*;

fn purchase(request_id: &str, reference: &str) -> Value {
    let mut request = json!({ "requestId": request_id, "order": order_json(), "uniqueReference": true });
    request["order"]["reference"] = reference.into();
    request
}

async fn book(buyer: &Http, request: Value) -> Reply {
    buyer.rpc("BookingService/Book", request).await
}

fn assert_names_first(reply: &Reply, refusal: &str) {
    assert_eq!(reply.refusal(), refusal);
    assert_eq!(reply.json()["details"][0]["debug"]["metadata"]["booking_id"], "b000001");
}

async fn found(party: &Http, reference: &str) -> Vec<Value> {
    let list = party.rpc("BookingService/ListBookings", json!({ "reference": reference })).await.ok();
    list["bookings"].as_array().into_iter().flatten().map(|booking| booking["id"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reference_books_once_whatever_the_request_id_or_the_leader() {
    const BOOKED: &str = "409 ALREADY_EXISTS order.reference";
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    found_alliance(&cluster.operator(leader)).await;
    let buyer = Http::of(&cluster, (leader + 1) % 3).token("buyer:bo");

    let requests: Vec<Value> = (0..16).map(|number| purchase(&format!("r{number}"), "PO-1")).collect();
    let mut replies = futures::future::join_all(requests.iter().map(|it| book(&buyer, it.clone()))).await;
    let winner = replies.iter().position(|reply| reply.status == 200).unwrap();
    replies.remove(winner);
    replies.iter().for_each(|reply| assert_names_first(reply, BOOKED));

    cluster.kill(leader);
    cluster.leader().await;
    let mut again = requests[winner].clone();
    assert_eq!(book(&buyer, again.clone()).await.ok()["booking"]["id"], "b000001");
    again["order"]["quantity"] = 11.into();
    assert_names_first(&book(&buyer, again.clone()).await, BOOKED);
    again["uniqueReference"] = false.into();
    assert_names_first(&book(&buyer, again).await, "400 REQUEST_ID_REUSED request_id");

    buyer.rpc("BookingService/CancelBooking", json!({ "requestId": "c", "bookingId": "b000001" })).await.ok();
    assert_names_first(&book(&buyer, purchase("spaces", " PO-1\u{3000}")).await, BOOKED);
    assert_eq!(book(&buyer, purchase("blank", " ")).await.refusal(), "400 INVALID_FIELD order.reference");

    let mut second_line = purchase("line", "PO-1");
    second_line["order"]["details"] = json!({ "line": "2" });
    book(&buyer, second_line).await.ok();
    book(&buyer.token("buyer:other"), purchase("other", "PO-1")).await.ok();
    assert_eq!(found(&buyer, "PO-1 ").await, ["b000001", "b000002"]);
    assert_eq!(found(&buyer.token("operator"), "PO-1").await, ["b000001", "b000002", "b000003"]);
    assert_eq!(found(&buyer, "PO").await, [""; 0]);
}
