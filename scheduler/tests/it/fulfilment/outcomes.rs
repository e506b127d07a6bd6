//! Outcomes through the API: previews, disagreements, remakes and privacy.

use super::*;

/// What a preview says that the party pays or earns at once.
fn posted(preview: &Value) -> Vec<(&str, i64)> {
    let consequences = preview["consequences"].as_array().map_or(&[][..], Vec::as_slice);
    let posted = consequences
        .iter()
        .map(|it| (it["account"]["id"].as_str().unwrap_or("fee"), number(&it["postedFen"])));
    posted.filter(|(_, fen)| *fen != 0).collect()
}

async fn stage(buyer: &Http) -> Value {
    buyer.rpc("BookingService/GetBooking", json!({ "bookingId": ID })).await.ok()["booking"]["stage"].take()
}

async fn planned_end(buyer: &Http) -> i64 {
    let reply = buyer.rpc("BookingService/GetBooking", json!({ "bookingId": ID })).await.ok();
    number(&reply["booking"]["completesAtS"])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disputed_count_survives_a_restart_and_the_ruling_costs_what_its_preview_said() {
    let mut cluster = Cluster::start(1).await;
    let [operator, buyer, acme, beta, _] = found(&cluster, 0, 120).await;
    book(&buyer, &shaft(&["lathe", "mill"])).await;
    make(&acme).await;
    let earned = charges(&acme).await;
    let transfer = todo(&beta, "RECEIVE").await["subjectId"].take();
    act(&beta, "RECEIVE", &transfer, json!({ "pieces": 8, "text": "two missing" })).await.ok();
    assert_eq!(charges(&acme).await, earned, "the receiver's word alone moved money");
    assert_eq!(todo(&acme, "ANSWER_DISAGREEMENT").await["subjectId"], transfer);

    let before = read(&operator).await;
    cluster.operator(0).admin().take_snapshot(millpool_proto::v1::TakeSnapshotRequest {}).await.unwrap();
    cluster.kill(0);
    cluster.start_node(0);
    cluster.leader().await;
    let after = read(&operator).await;
    assert_eq!((&after["movements"], &after["transfers"]), (&before["movements"], &before["transfers"]));

    let rule = |party, preview| {
        act(party, "RULE", &transfer, json!({ "count": 8, "text": "the box held eight", "preview": preview }))
    };
    assert!(rule(&beta, false).await.refusal().contains("NOT_ALLOWED"));
    let (paid, preview) = (charges(&buyer).await, rule(&operator, true).await.ok());
    assert_eq!(charges(&acme).await, earned, "a preview moved money");
    let conceded = act(&acme, "CONCEDE", &transfer, json!({ "preview": true })).await.ok();
    rule(&operator, false).await.ok();
    let changes = [("acme", charges(&acme).await - earned), ("bo", charges(&buyer).await - paid)];
    assert_eq!(changes.map(|(_, fen)| fen), [-earned / 5; 2]);
    assert!(changes.iter().all(|change| posted(&preview).contains(change)), "{preview}");
    assert_eq!(posted(&conceded), [changes[0]], "a member sees only its own money");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plant_sees_only_its_own_pieces_and_waits() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, acme, beta, _] = found(&cluster, 0, 120).await;
    book(&buyer, &shaft(&["lathe", "mill"])).await;
    make(&acme).await;
    answer(&beta, "RECEIVE", "RECEIVE", json!({})).await.ok();
    let kinds = |seen: &Value| -> Vec<String> {
        let movements = seen["movements"].as_array().unwrap().iter();
        movements.map(|it| it["kind"].as_str().unwrap().replace("MOVEMENT_KIND_", "")).collect()
    };
    let (whole, first, second) = (read(&buyer).await, read(&acme).await, read(&beta).await);
    assert!(kinds(&whole).ends_with(&["MADE", "SENT", "RECEIVED"].map(String::from)), "{whole}");
    assert_eq!(kinds(&second), ["RECEIVED"]);
    let owner = |seen: &Value| seen["waits"][0]["account"]["id"].clone();
    assert_eq!([&whole, &first, &second].map(owner), [json!("beta"), Value::Null, json!("beta")]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stage_follows_the_parts_and_a_cancellation_costs_what_its_preview_said() {
    let cluster = Cluster::start(1).await;
    let [operator, buyer, acme, ..] = found(&cluster, 0, 120).await;
    edit_policy(&operator, |policy| policy["commercial"]["terms"]["cancellationFeeBp"] = 2000.into())
        .await
        .ok();
    book(&buyer, &shaft(&["lathe"])).await;
    assert_eq!(stage(&buyer).await, "ORDER_STAGE_IN_PRODUCTION");
    make(&acme).await;
    assert_eq!(stage(&buyer).await, "ORDER_STAGE_IN_DELIVERY");
    answer(&buyer, "RECEIVE", "RECEIVE", json!({})).await.ok();
    assert_eq!(stage(&buyer).await, "ORDER_STAGE_TO_INSPECT");
    answer(&buyer, "INSPECT_PARTS", "ACCEPT_PARTS", json!({})).await.ok();
    assert_eq!(stage(&buyer).await, "ORDER_STAGE_ACCEPTED");

    let id = json!({ "bookingId": book(&buyer, &shaft(&["lathe"])).await["id"] });
    let request = json!({ "bookingId": id["bookingId"], "previewCancellation": true });
    let preview = buyer.rpc("FulfilmentService/GetFulfilment", request).await.ok();
    write(&buyer, "BookingService/CancelBooking", id.clone()).await.ok();
    let fee = number(&buyer.rpc("BillingService/GetCharges", id).await.ok()["totalFen"]);
    assert!(fee > 0);
    assert_eq!(posted(&preview), [("bo", fee)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transfer_that_never_arrives_is_put_to_its_sender() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, acme, beta, _] = found(&cluster, 0, 120).await;
    book(&buyer, &shaft(&["lathe", "mill"])).await;
    make(&acme).await;

    let transfer = todo(&beta, "RECEIVE").await["subjectId"].take();
    act(&beta, "REPORT_NOT_RECEIVED", &transfer, json!({ "text": "nothing came" })).await.ok();
    assert_eq!(todo(&acme, "ANSWER_DISAGREEMENT").await["subjectId"], transfer);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_planner_books_an_owed_remake_and_the_material_is_paid_as_previewed() {
    let cluster = Cluster::start(1).await;
    let [operator, buyer, acme, ..] = found(&cluster, 0, 120).await;
    book(&buyer, &shaft(&["lathe"])).await;
    make(&acme).await;
    answer(&buyer, "RECEIVE", "RECEIVE", json!({})).await.ok();

    let needed = json!({ "pieces": 2, "text": "undersize", "wantedRemedy": "REMEDY_REMAKE" });
    answer(&buyer, "INSPECT_PARTS", "REJECT_PARTS", needed).await.ok();
    let id = read(&acme).await["rejections"][0]["id"].take();
    assert!(act(&acme, "CREDIT", &id, json!({})).await.refusal().contains("WRONG_STATUS"));
    act(&acme, "OBJECT", &id, json!({ "text": "in tolerance" })).await.ok();
    act(&operator, "RULE", &id, json!({ "count": 0, "text": "measured" })).await.ok();
    assert_eq!(todo(&buyer, "SEND").await["transfer"]["pieces"], 2, "material for the remake");

    act(&buyer, "CLAIM_DAMAGES", &id, json!({ "amountFen": 8000, "text": "two blanks" })).await.ok();
    let asked = todo(&acme, "ANSWER_DISAGREEMENT").await;
    assert_eq!(number(&asked["rejection"]["disagreement"]["claimedFen"]), 8000);
    let preview = act(&acme, "CONCEDE", &id, json!({ "preview": true })).await.ok();
    assert_eq!(posted(&preview), [("acme", -8000)]);

    act(&acme, "CONCEDE", &id, json!({})).await.ok();
    assert_eq!(number(&read(&buyer).await["claims"][0]["awardedFen"]), 8000);

    let timeline = read(&buyer).await["timeline"].take();
    let actions: Vec<_> =
        timeline.as_array().unwrap().iter().filter_map(|event| event["action"].as_str()).collect();
    assert_eq!(actions[actions.len() - 3..], ["ACTION_RULE", "ACTION_CLAIM_DAMAGES", "ACTION_CONCEDE"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_remake_is_promised_after_its_material_is_due_and_starts_sooner_if_that_comes_early() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, acme, ..] = found(&cluster, 0, 120).await;
    book(&buyer, &shaft(&["lathe"])).await;
    make(&acme).await;
    answer(&buyer, "RECEIVE", "RECEIVE", json!({})).await.ok();
    answer(&buyer, "INSPECT_PARTS", "REJECT_PARTS", json!({ "pieces": 2, "text": "undersize" })).await.ok();

    let id = read(&acme).await["rejections"][0]["id"].take();
    act(&acme, "REMAKE", &id, json!({})).await.ok();
    let material = todo(&buyer, "SEND").await["transfer"].take();
    let due = number(&material["dueS"]);
    assert!(number(&material["sendByS"]) <= due - 4 * 3600);
    assert!(number(&read(&buyer).await["lots"][1]["promisedByS"]) > due);
    assert!(planned_end(&buyer).await > due);

    answer(&buyer, "SEND", "SEND", json!({})).await.ok();
    answer(&acme, "RECEIVE", "RECEIVE", json!({})).await.ok();
    eventually("an earlier plan", || async { (1..due).contains(&planned_end(&buyer).await).then_some(()) })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_declined_remake_waits_for_its_material_at_the_next_plant() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, acme, beta, _] = found(&cluster, 0, 120).await;
    let mut order = shaft(&["lathe", "mill"]);
    order["options"] = json!({ "materialSupply": "MATERIAL_SUPPLY_BUYER_SENDS" });
    book(&buyer, &order).await;
    answer(&buyer, "SEND", "SEND", json!({})).await.ok();
    make(&acme).await;
    make(&beta).await;

    answer(&buyer, "RECEIVE", "RECEIVE", json!({})).await.ok();
    answer(&buyer, "INSPECT_PARTS", "REJECT_PARTS", json!({ "pieces": 2, "text": "too wide" })).await.ok();
    answer(&beta, "ANSWER_REJECTION", "REMAKE", json!({})).await.ok();
    let due = number(&todo(&buyer, "SEND").await["transfer"]["dueS"]);
    assert!(planned_end(&buyer).await > due);

    let job = read(&acme).await["jobs"][1]["id"].take();
    act(&acme, "DECLINE_JOB", &job, json!({ "text": "no chuck" })).await.ok();
    assert_eq!(todo(&buyer, "SEND").await["transfer"]["to"]["plantId"], "gamma");
    assert!(planned_end(&buyer).await > due);
}
