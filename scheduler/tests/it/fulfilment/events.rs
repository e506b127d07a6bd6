//! The event feed.

use super::*;
use millpool_cli::client::Events;
use millpool_proto::v1::{self, EventKind};

async fn list(party: &Http, cursor: &str) -> Reply {
    party.rpc("EventService/ListEvents", json!({ "cursor": cursor, "limit": 1000 })).await
}

async fn events(party: &Http) -> Vec<Value> {
    list(party, "").await.ok()["events"].as_array().cloned().unwrap_or_default()
}

async fn kinds(party: &Http) -> Vec<String> {
    events(party)
        .await
        .iter()
        .map(|event| event["kind"].as_str().unwrap().replace("EVENT_KIND_", ""))
        .collect()
}

/// Takes a step with nothing but what the feed says.
async fn react(party: &Http, kind: &str, action: &str) {
    let events = events(party).await;
    let mut todos = events.iter().filter_map(|event| event["todos"].as_array()).flatten();
    let todo = todos.find(|todo| todo["kind"] == format!("TODO_KIND_{kind}")).expect(kind);

    let amount = number(&todo["job"]["counter"]["extraFen"]);
    act(party, action, &todo["subjectId"], json!({ "amountFen": amount })).await.ok();
}

async fn issue(company: &Http, duties: &[&str], plant: &str) -> String {
    let request =
        json!({ "name": fresh(), "rights": { "duties": duties, "plantId": plant }, "validDays": 90 });
    write(company, "AccessService/CreateToken", request).await.ok()["token"].as_str().unwrap().to_owned()
}

/// Books a milled part from the buyer's material, which `beta` counters.
async fn countered(buyer: &Http, beta: &Http) {
    let site = json!({ "plantId": "beta", "review": "REVIEW_RULE_ALL" });
    write(beta, "FulfilmentService/PutCompany", json!({ "company": { "sites": [site] } })).await.ok();

    let mut order = shaft(&["mill"]);
    order["options"] = json!({ "fixPlants": true, "materialSupply": "MATERIAL_SUPPLY_BUYER_SENDS" });
    book(buyer, &order).await;
    answer(beta, "REVIEW_JOB", "COUNTER", json!({ "amountFen": 500, "text": "夹具" })).await.ok();
}

async fn read_until(feed: &mut Events, last: EventKind) -> Vec<v1::FeedEvent> {
    let mut seen: Vec<v1::FeedEvent> = Vec::new();
    let reading = async {
        while seen.iter().all(|event| event.kind() != last) {
            seen.extend(feed.next().await.unwrap().events);
        }
    };
    tokio::time::timeout(PATIENCE, reading).await.unwrap();
    seen
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erp_acts_on_its_feed_from_counter_to_statement_across_a_restart() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let [operator, company, _, beta, _] = found(&cluster, (leader + 1) % 3, 120).await;
    write(&operator, "PeopleService/PutBuyer", json!({ "buyer": { "id": "bo", "name": "Bo" } })).await.ok();
    let token = issue(&company, &["DUTY_PLANNER", "DUTY_FINANCE"], "").await;
    let erp = company.token(&token);
    let mut feed = cluster.client(leader, &token).library().watch_events(Default::default());
    assert_eq!(feed.next().await.unwrap().events, []);

    erp.rpc("BookingService/Quote", json!({ "order": shaft(&["mill"]) })).await.ok();
    countered(&erp, &beta).await;
    let mut streamed = read_until(&mut feed, EventKind::Countered).await;
    let counter = streamed.iter().find(|event| event.kind() == EventKind::Countered).unwrap();
    assert_eq!([&counter.booking_id, &counter.reference, &counter.text], [ID, "PO-77", "夹具"]);
    assert_eq!(counter.todos[0].kind(), v1::TodoKind::AnswerCounter);
    let stated: jiff::Timestamp = counter.summary.split_once("answer by ").unwrap().1.parse().unwrap();
    assert_eq!(stated.as_second(), counter.todos[0].due_s / 60 * 60);
    assert!(counter.summary.ends_with("+08:00"), "{}", counter.summary);

    cluster.operator(leader).admin().take_snapshot(v1::TakeSnapshotRequest {}).await.unwrap();
    cluster.kill(leader);
    cluster.leader().await;
    react(&erp, "ANSWER_COUNTER", "APPROVE_COUNTER").await;
    cluster.start_node(leader);

    act(&beta, "MESSAGE", &counter.subject_id.into(), json!({ "text": "thanks" })).await.ok();
    react(&erp, "SEND", "SEND").await;
    react(&beta, "RECEIVE", "RECEIVE").await;
    make(&beta).await;
    react(&erp, "RECEIVE", "RECEIVE").await;
    react(&erp, "INSPECT_PARTS", "ACCEPT_PARTS").await;
    erp.rpc("BillingService/GetStatement", json!({})).await.ok();

    let expected = "BOOKED COUNTERED COUNTER_APPROVED MESSAGE SENT RECEIVED STARTED FINISHED COMPLETED SENT RECEIVED \
        PARTS_ACCEPTED";
    let mut steps = kinds(&erp).await;
    steps.retain(|kind| expected.split(' ').any(|step| step == kind));
    assert_eq!(steps.join(" "), expected);

    streamed.extend(read_until(&mut feed, EventKind::PartsAccepted).await);
    let listed = events(&erp).await;
    assert!(listed.iter().map(|event| &event["cursor"]).eq(streamed.iter().map(|event| &event.cursor)));
    assert!(listed.iter().all(|event| event["todos"].is_null()), "nothing is left to do");
    cluster.agree().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_feed_shows_only_what_its_token_may_read_and_ends_with_it() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, acme, beta, _] = found(&cluster, 0, 120).await;
    cluster.operator(0).capacity().put_plant(put_plant(plant("beta-2", "beta", 0))).await.unwrap();
    countered(&buyer, &beta).await;

    let here = beta.token(&issue(&beta, &["DUTY_PLANNER"], "beta").await);
    let floor = beta.token(&issue(&beta, &["DUTY_SHOP_FLOOR"], "").await);
    let elsewhere = beta.token(&issue(&beta, &["DUTY_PLANNER"], "beta-2").await);
    assert_eq!(kinds(&here).await, ["JOB_OFFERED", "COUNTERED"]);
    assert_eq!(kinds(&floor).await, ["JOB_OFFERED"]);
    for stranger in [&elsewhere, &acme, &buyer.token("buyer:other")] {
        assert_eq!(kinds(stranger).await, [""; 0]);
    }

    let mut later = shaft(&["lathe"]);
    later["releaseS"] = minutes(10 * 24 * 60).into();
    book(&buyer, &later).await;
    assert_eq!(kinds(&acme).await, ["JOB_PLANNED"]);
    assert!(!json!(events(&acme).await).to_string().contains("PO-77"));

    let token = issue(&buyer, &["DUTY_PLANNER"], "").await;
    let mut feed = cluster.client(0, &token).library().watch_events(Default::default());
    feed.next().await.unwrap();
    let tokens = buyer.rpc("AccessService/ListTokens", json!({})).await.ok();
    write(&buyer, "AccessService/RevokeToken", json!({ "id": tokens["tokens"][0]["id"] })).await.ok();
    let reason = eventually_fails(&mut feed).await;
    assert_eq!(reason, "UNAUTHENTICATED");
}

async fn eventually_fails(feed: &mut Events) -> String {
    for _ in 0..10 {
        if let Err(error) = feed.next().await {
            return error.reason().to_owned();
        }
    }
    panic!("the feed goes on");
}

#[tokio::test(flavor = "multi_thread")]
async fn cursors_page_through_events_and_a_lost_one_names_the_way_back() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    book(&buyer, &order_json()).await;
    write(&buyer, "BookingService/CancelBooking", json!({ "bookingId": ID })).await.ok();
    write(&buyer, "BookingService/Book", json!({ "order": order_json(), "holdS": 1 })).await.ok();
    eventually("the expiry", async || (kinds(&buyer).await.len() > 6).then_some(())).await;
    assert_eq!(
        kinds(&buyer).await,
        ["BOOKED", "JOB_ACCEPTED", "READY_TO_SEND", "JOB_ENDED", "CANCELLED", "HELD", "HOLD_EXPIRED"]
    );

    let first = buyer.rpc("EventService/ListEvents", json!({ "limit": 1 })).await.ok();
    let rest = list(&buyer, first["cursor"].as_str().unwrap()).await.ok();
    assert_eq!([&first["hasMore"], &rest["hasMore"]], [&json!(true), &Value::Null]);
    assert_eq!(rest["events"], json!(events(&buyer).await[1..]));
    assert_eq!(list(&buyer, "latest").await.ok()["cursor"], rest["cursor"]);

    // After a restore, a cursor has another revision or lies ahead.
    for lost in ["99999-2", "99999-18446744073709551615"] {
        let error = &list(&buyer, lost).await.json()["details"][0]["debug"];
        assert_eq!(error["reason"], "COMPACTED");
        assert_eq!(error["metadata"]["latest_cursor"], rest["cursor"]);
        assert_eq!(error["metadata"]["cause"], "expired");
    }
    for malformed in ["7", "-1-1", "最新"] {
        assert_eq!(list(&buyer, malformed).await.refusal(), "400 INVALID_FIELD cursor");
    }
}

#[tokio::test(start_paused = true)]
async fn heartbeats_end_when_the_leader_is_lost() {
    let mut cluster = Cluster::simulated(3).await;
    let leader = cluster.leader().await;
    found_alliance(&cluster.operator(leader)).await;
    let line = cluster.client((leader + 1) % 3, "buyer:bo").line();
    let mut client = v1::event_service_client::EventServiceClient::new(line);
    let mut stream = client.watch_events(v1::WatchEventsRequest::default()).await.unwrap().into_inner();
    for _ in 0..3 {
        assert_eq!(stream.message().await.unwrap().unwrap().cursor, "0-0");
    }

    cluster.kill(leader);
    cluster.kill((leader + 2) % 3);
    assert_eq!(said(&stream.message().await.unwrap_err()).reason, "NO_LEADER");
}

#[tokio::test(start_paused = true)]
async fn a_slow_reader_is_dropped_with_its_cursor_and_delays_nobody() {
    const BOOKINGS: usize = 100;
    let cluster = Cluster::simulated(1).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = cluster.client(0, "buyer:bo");
    let mut prompt = buyer.library().watch_events(Default::default());
    let mut client =
        v1::event_service_client::EventServiceClient::new(cluster.unbuffered(0, "buyer:bo").line());
    let mut slow = client.watch_events(v1::WatchEventsRequest::default()).await.unwrap().into_inner();

    let mut all = Vec::new();
    for _ in 0..BOOKINGS {
        buyer.book(order(vec![operation("a", 1)])).await;
        all.extend(read_until(&mut prompt, EventKind::Booked).await);
    }
    tokio::time::sleep(std::time::Duration::from_secs(11)).await;

    let mut seen = Vec::new();
    let ending = loop {
        match slow.message().await {
            Ok(message) => seen.extend(message.unwrap().events),
            Err(status) => break said(&status),
        }
        assert!(seen.len() < all.len(), "the reader was not dropped");
    };
    assert_eq!(ending.reason, "WATCHER_TOO_SLOW");

    let rest = v1::ListEventsRequest { cursor: ending.metadata["cursor"].clone(), limit: 1000 };
    seen.extend(buyer.library().list_events(rest).await.unwrap().events);
    assert_eq!(seen, all);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_step_without_a_subject_says_where_to_find_one() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, _, beta, _] = found(&cluster, 0, 120).await;
    countered(&buyer, &beta).await;
    let one_plant = beta.token(&issue(&beta, &["DUTY_PLANNER"], "beta").await);

    for party in [&buyer, &beta, &one_plant] {
        let reply = act(party, "MESSAGE", &0.into(), json!({ "text": "hello" })).await;
        assert_eq!(reply.refusal(), "404 UNKNOWN_ID subject_id");
        assert!(reply.json().to_string().contains("a to-do line (ListTodos)"), "{reply:?}");
    }
}
