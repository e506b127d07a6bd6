//! Fulfilment through the API, with the real planner.

mod declines;
mod events;
mod holds;
mod indication;
mod learning;
mod outcomes;
mod parts;
mod policy;
mod statements;

use crate::harness::*;
use crate::http::*;
use serde_json::{Value, json};

const ID: &str = "b000001";

/// Lathes at `acme` (90 CNY an hour) and `gamma`, and a mill at `beta`, with the recommended settings.
async fn found(cluster: &Cluster, node: usize, gamma_yuan: i64) -> [Http; 5] {
    let mut capacity = cluster.operator(node).capacity();
    for (id, class, yuan) in [("acme", "lathe", 90), ("beta", "mill", 120), ("gamma", "lathe", gamma_yuan)] {
        capacity.put_member(put_member(id)).await.unwrap();
        capacity.put_plant(put_plant(plant(id, id, 0))).await.unwrap();
        let mut machine = mill(id, id);
        (machine.class_name, machine.rate_fen_per_hour, machine.changeover_default_s) =
            (class.into(), yuan * 100, 0);
        machine.power = machine.power.map(|power| if id == "gamma" { Default::default() } else { power });
        capacity.put_machine(put_machine(machine)).await.unwrap();
        capacity
            .create_offer(create_offer(offer(id, id, minutes(-60), minutes(40 * 24 * 60))))
            .await
            .unwrap();
    }
    ["operator", "buyer:bo", "member:acme", "member:beta", "member:gamma"]
        .map(|token| Http::of(cluster, node).token(token))
}

async fn write(party: &Http, rpc: &str, mut request: Value) -> Reply {
    request["requestId"] = fresh().into();
    party.rpc(rpc, request).await
}

async fn get_policy(operator: &Http) -> Value {
    operator.rpc("AdminService/GetPolicy", json!({})).await.ok()["policy"].take()
}

async fn edit_policy(operator: &Http, edit: impl FnOnce(&mut Value)) -> Reply {
    let mut policy = get_policy(operator).await;
    edit(&mut policy);

    let request = json!({ "expectedRevision": policy["revision"], "policy": policy });
    write(operator, "AdminService/PutPolicy", request).await
}

fn shaft(classes: &[&str]) -> Value {
    let mut order = order_json();
    order["route"] = classes.iter().map(|class| json!({ "className": class, "runSPerPiece": 360 })).collect();
    (order["reference"], order["dueS"]) = ("PO-77".into(), minutes(30 * 24 * 60).into());
    order
}

async fn book(buyer: &Http, order: &Value) -> Value {
    write(buyer, "BookingService/Book", json!({ "order": order })).await.ok()["booking"].take()
}

async fn read(party: &Http) -> Value {
    party.rpc("FulfilmentService/GetFulfilment", json!({ "bookingId": ID })).await.ok()["fulfilment"].take()
}

async fn upload(party: &Http, content: &str) -> Value {
    party.post("/drawings?name=a.pdf", "application/pdf", format!("%PDF-1.7\n{content}")).await.ok()
}

async fn can_open(party: &Http, file: &Value) -> bool {
    party.get(&format!("/drawings/{ID}/{}", file["sha256"].as_str().unwrap())).await.status == 200
}

/// Waits until it is a party's turn for this.
async fn todo(party: &Http, kind: &str) -> Value {
    eventually(kind, || async {
        let list = party.rpc("FulfilmentService/ListTodos", json!({})).await.ok();
        list["todos"]
            .as_array()?
            .iter()
            .find(|todo| todo["kind"] == format!("TODO_KIND_{kind}") && todo["isWaiting"] != true)
            .cloned()
    })
    .await
}

async fn act(party: &Http, action: &str, subject: &Value, mut request: Value) -> Reply {
    (request["bookingId"], request["action"], request["subjectId"]) =
        (ID.into(), format!("ACTION_{action}").into(), subject.clone());
    write(party, "FulfilmentService/Act", request).await
}

async fn answer(party: &Http, kind: &str, action: &str, request: Value) -> Reply {
    act(party, action, &todo(party, kind).await["subjectId"], request).await
}

fn operation_of(line: &Value) -> Value {
    json!({ "bookingId": line["bookingId"], "operation": line["operation"].as_u64().unwrap_or(0) })
}

/// Start, finish and send at once, which earns the minimum.
async fn make(plant: &Http) {
    let line = todo(plant, "START").await;
    let start = json!({ "machineId": line["machineId"], "started": operation_of(&line) });
    write(plant, "ShopFloorService/ReportWork", start).await.ok();
    finish_and_send(plant, &line).await;
}

/// The same without a start, which earns the planned time.
async fn make_as_planned(plant: &Http) {
    finish_and_send(plant, &todo(plant, "START").await).await;
}

async fn finish_and_send(plant: &Http, line: &Value) {
    let mut work = operation_of(line);
    work["piecesGood"] = line["pieces"].clone();
    let finish = |confirmed| {
        write(
            plant,
            "ShopFloorService/ReportWork",
            json!({ "machineId": line["machineId"], "finished": work, "confirmed": confirmed }),
        )
    };
    assert_eq!(finish(false).await.refusal(), "400 WRONG_STATUS confirmed");
    finish(true).await.ok();
    answer(plant, "SEND", "SEND", json!({})).await.ok();
}

fn number(value: &Value) -> i64 {
    value.as_str().map_or(0, |digits| digits.parse().unwrap())
}

async fn charges(party: &Http) -> i64 {
    number(&party.rpc("BillingService/GetCharges", json!({ "bookingId": ID })).await.ok()["totalFen"])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shaft_survives_a_decline_a_counter_rejects_and_a_restart() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let [operator, buyer, acme, beta, gamma] = found(&cluster, (leader + 1) % 3, 120).await;
    let status = operator.rpc("ClusterService/GetLeaderStatus", json!({})).await.ok();
    assert_eq!(status["header"]["nodeId"], status["status"]["leaderId"]);
    let site = json!({ "plantId": "beta", "address": "Gate 2", "review": "REVIEW_RULE_ALL" });
    let channel = json!({ "name": "desk", "kind": "CHANNEL_KIND_EMAIL", "target": "desk@beta.example", "secret": "hush" });
    let stored = write(
        &beta,
        "FulfilmentService/PutCompany",
        json!({ "company": { "sites": [site], "channels": [channel] } }),
    )
    .await
    .ok();
    assert!(!stored.to_string().contains("hush"));
    book(&buyer, &shaft(&["lathe", "mill"])).await;

    answer(&acme, "START", "DECLINE_JOB", json!({ "text": "no chuck" })).await.ok();
    assert_eq!(todo(&gamma, "START").await["transfer"]["to"]["address"], "Gate 2");
    answer(
        &beta,
        "REVIEW_JOB",
        "COUNTER",
        json!({ "times": [{ "operation": 1, "runMsPerPiece": 720_000 }], "amountFen": 500 }),
    )
    .await
    .ok();
    let job = &todo(&buyer, "ANSWER_COUNTER").await["subjectId"];
    let approve = |party, preview| {
        act(party, "APPROVE_COUNTER", job, json!({ "amountFen": 12_500, "preview": preview }))
    };
    assert_eq!(approve(&buyer, true).await.ok()["fulfilment"]["priceFen"], "36500");
    assert!(approve(&beta, false).await.refusal().contains("NOT_ALLOWED"));
    approve(&buyer, false).await.ok();
    assert!(approve(&buyer, false).await.refusal().contains("WRONG_STATUS"));

    make_as_planned(&gamma).await;
    assert_eq!(
        answer(&beta, "RECEIVE", "RECEIVE", json!({ "pieces": 11 })).await.refusal(),
        "400 INVALID_FIELD pieces"
    );
    make_as_planned(&beta).await;
    // Shares of the promise are rounded down.
    assert_eq!(
        (charges(&buyer).await, charges(&gamma).await, charges(&beta).await),
        (36_499, 15_000, 24_500)
    );
    answer(&buyer, "RECEIVE", "RECEIVE", json!({})).await.ok();
    answer(&buyer, "INSPECT_PARTS", "REJECT_PARTS", json!({ "pieces": 2, "text": "keyway too wide" }))
        .await
        .ok();

    cluster.operator(leader).admin().take_snapshot(millpool_proto::v1::TakeSnapshotRequest {}).await.unwrap();
    cluster.kill(leader);
    cluster.start_node(leader);
    cluster.leader().await;
    answer(&beta, "ANSWER_REJECTION", "REMAKE", json!({})).await.ok();
    // Choosing the remake has accepted it. It needs new material.
    answer(&buyer, "SEND", "SEND", json!({})).await.ok();
    make_as_planned(&gamma).await;
    make_as_planned(&beta).await;
    assert!((36_495..=36_500).contains(&charges(&buyer).await));
    let search = json!({ "query": "po-77 BETA", "stages": ["JOB_STAGE_FINISHED"], "page": { "size": 1 } });
    let found = beta.rpc("FulfilmentService/ListJobs", search).await.ok();
    assert_eq!(
        (&found["jobs"][0]["bookingId"], &found["nextPageToken"]),
        (&json!("b000001-2"), &json!("b000001-2/0"))
    );
    cluster.agree().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_party_reads_only_its_own() {
    let cluster = Cluster::start(1).await;
    let [operator, buyer, acme, beta, gamma] = found(&cluster, 0, 120).await;
    let (drawing, photo, mut order) =
        (upload(&buyer, "drawing").await, upload(&acme, "photo").await, shaft(&["lathe", "mill"]));
    (order["details"], order["releaseS"]) =
        (json!({ "drawings": [drawing], "contactPhone": "555-0100" }), minutes(10 * 24 * 60).into());
    book(&buyer, &order).await;
    let sheet = acme.rpc("ShopFloorService/GetJob", json!({ "bookingId": ID })).await.ok();
    let provisional = format!("{}{sheet}", read(&acme).await);
    assert!(
        ["555-0100", "PO-77", "a.pdf", "\"bo\""].iter().all(|secret| !provisional.contains(secret)),
        "{provisional}"
    );
    assert!(!can_open(&acme, &drawing).await);

    let jobs = read(&buyer).await["jobs"].take();
    for job in jobs.as_array().unwrap() {
        act(&buyer, "FIX_PLANT", &job["id"], json!({})).await.ok();
    }
    assert!(can_open(&acme, &drawing).await && !can_open(&operator, &drawing).await);
    assert_eq!(read(&buyer).await["drawingReaders"][0]["plantId"], "acme");
    act(&acme, "MESSAGE", &jobs[0]["id"], json!({ "text": "<b>private</b>", "files": [photo] })).await.ok();
    assert_eq!(
        act(&beta, "MESSAGE", &jobs[1]["id"], json!({ "files": [photo] })).await.refusal(),
        "400 INVALID_FIELD files[0]"
    );
    assert_eq!(
        act(&beta, "MESSAGE", &jobs[0]["id"], json!({ "text": "hello" })).await.refusal(),
        "404 UNKNOWN_ID subject_id"
    );
    for (party, reads) in [(&buyer, true), (&acme, true), (&beta, false), (&operator, false)] {
        assert_eq!(
            (read(party).await.to_string().contains("<b>private</b>"), can_open(party, &photo).await),
            (reads, reads)
        );
    }
    let seen = read(&beta).await;
    assert_eq!(
        (
            seen["jobs"].as_array().unwrap().len(),
            number(&seen["jobs"][0]["payFen"]),
            number(&seen["priceFen"])
        ),
        (1, 12_000, 0)
    );
    for stranger in [&gamma, &buyer.token("buyer:li")] {
        assert_eq!(
            stranger.rpc("FulfilmentService/GetFulfilment", json!({ "bookingId": ID })).await.status,
            404
        );
        for rpc in ["FulfilmentService/ListTodos", "FulfilmentService/GetCompany"] {
            assert_eq!(
                stranger
                    .rpc(rpc, json!({ "account": { "kind": "ACCOUNT_KIND_MEMBER", "id": "acme" } }))
                    .await
                    .status,
                404
            );
        }
    }
    act(&acme, "DECLINE_JOB", &jobs[0]["id"], json!({ "text": "too hard" })).await.ok();
    assert!(!can_open(&acme, &drawing).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_buyer_is_asked_about_a_dear_stand_in() {
    let cluster = Cluster::start(1).await;
    let [operator, buyer, acme, _, gamma] = found(&cluster, 0, 400).await;
    book(&buyer, &shaft(&["lathe"])).await;
    write(&acme, "CapacityService/WithdrawOffer", json!({ "offerId": "acme", "acceptDisturbance": true }))
        .await
        .ok();
    assert_eq!(todo(&buyer, "DECIDE_UNPLACED").await["lot"]["standInExtraFen"], "26500");
    answer(&buyer, "DECIDE_UNPLACED", "PAY_MORE", json!({ "amountFen": 26_500 })).await.ok();
    make_as_planned(&gamma).await;
    assert_eq!((charges(&buyer).await, charges(&acme).await, charges(&gamma).await), (35_500, -4500, 40_000));
    answer(&buyer, "RECEIVE", "RECEIVE", json!({})).await.ok();
    answer(&buyer, "INSPECT_PARTS", "REJECT_PARTS", json!({ "pieces": 1, "text": "burrs\nand rust" }))
        .await
        .ok();
    answer(&gamma, "ANSWER_REJECTION", "OBJECT", json!({ "text": "within tolerance" })).await.ok();
    assert!(number(&todo(&operator, "RESOLVE_DISPUTE").await["rejection"]["disputedEntryId"]) > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn options_shape_the_quote_and_survive_an_amendment() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, ..] = found(&cluster, 0, 120).await;
    let mut order = shaft(&["lathe"]);
    let quote = async |order: &Value| {
        buyer.rpc("BookingService/Quote", json!({ "order": order })).await.ok().to_string()
    };
    assert!(!quote(&order).await.contains("gamma"), "missing power figures must not win");
    write(&buyer, "FulfilmentService/PutCompany", json!({ "company": { "excludedMembers": ["acme"] } }))
        .await
        .ok();
    order["options"] = json!({ "materialSupply": "MATERIAL_SUPPLY_BUYER_SENDS", "handover": "HANDOVER_COLLECT", "firstArticle": true });
    assert_eq!(
        write(&buyer, "BookingService/Book", json!({ "order": order })).await.refusal(),
        "400 INVALID_FIELD order.details.contact_name"
    );
    order["details"] = json!({ "contactName": "Stores", "contactPhone": "1", "diameterMm": 100 });
    let booking = book(&buyer, &order).await;
    let (seat, base) = (&booking["assignments"][0], &booking["order"]);
    assert_eq!(
        (&seat["plantId"], number(&seat["endS"]) - number(&seat["startS"])),
        (&json!("gamma"), 3 * 3600)
    );
    assert!(number(&seat["startS"]) >= number(&booking["createdAtS"]) + 4 * 3600);
    let again = quote(&order).await;
    assert!(
        ["SCOPE", "CARBON_ESTIMATED", "REPEATED_REFERENCE"].iter().all(|code| again.contains(code)),
        "{again}"
    );

    let mut edited = base.clone();
    edited["details"]["note"] = "deburr".into();
    let mut request = json!({ "bookingId": ID, "order": edited, "baseOrder": base });
    request["order"].as_object_mut().unwrap().remove("options");
    assert_eq!(
        write(&buyer, "AmendmentService/AmendBooking", request.clone()).await.ok()["booking"]["order"],
        edited
    );
    assert_eq!(
        write(&buyer, "AmendmentService/AmendBooking", request).await.refusal(),
        "400 REVISION_MISMATCH base_order"
    );
}
