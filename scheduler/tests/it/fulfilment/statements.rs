//! Part lines, precise kinds and the to-dos of month end.

use super::*;

async fn statement(party: &Http, month: &Value) -> Value {
    party.rpc("BillingService/GetStatement", json!({ "month": month })).await.ok()["statement"].take()
}

async fn current_part(party: &Http) -> Value {
    statement(party, &json!("")).await["parts"][0].take()
}

async fn payments_due(party: &Http) -> Value {
    party.rpc("FulfilmentService/ListTodos", json!({})).await.ok()["billing"].take()
}

/// Checks that a part of ten pieces has the promised unit price and its share of the trips, and that it adds up.
fn check_amounts(part: &Value, price: &Value) {
    let pieces = part["quantity"].as_i64().unwrap();
    let trips_fen = number(&price["transportFen"]);
    let unit_fen = (number(&price["totalFen"]) - trips_fen + 5) / 10;
    assert!(trips_fen > 0, "{price}");

    assert_eq!(number(&part["piecePriceFen"]), unit_fen);
    assert_eq!(number(&part["workFen"]), unit_fen * pieces);
    assert_eq!(number(&part["tripsFen"]), (trips_fen * pieces + 5) / 10, "{part}");

    let sum = |fields: &[&str]| fields.iter().map(|field| number(&part[field])).sum::<i64>();
    assert_eq!(sum(&["workFen", "tripsFen", "differenceFen"]), sum(&["earlierFen", "amountFen"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_part_keeps_one_line_across_months_and_a_remake() {
    let cluster = Cluster::start(1).await;
    let [operator, buyer, acme, beta, _] = found(&cluster, 0, 120).await;
    let mut order = shaft(&["lathe", "mill"]);
    order["details"] = json!({ "part": "法兰" });
    let price = book(&buyer, &order).await["promise"]["price"].take();

    make(&acme).await;
    let month = statement(&buyer, &json!("")).await["month"].take();
    let unfinished = current_part(&buyer).await;
    assert_eq!([&unfinished["reference"], &unfinished["part"]], ["PO-77", "法兰"]);
    assert!(unfinished["quantity"].is_null() && unfinished["unitPriceFen"].is_null());
    assert_eq!(current_part(&acme).await["quantity"], 10);

    let preview = operator.rpc("BillingService/GetSettlement", json!({})).await.ok();
    let member = &preview["settlement"]["incompleteMembers"][0];
    assert_eq!(member["memberId"], "acme");
    assert_eq!([&member["lacksBankAccount"], &member["lacksVatRate"]], [true, true]);

    write(&operator, "BillingService/CloseMonth", json!({ "month": month, "early": true })).await.ok();
    assert_eq!(payments_due(&buyer).await[0]["amountFen"], unfinished["amountFen"]);
    assert!(payments_due(&acme).await.is_null());
    let payment =
        json!({ "account": crate::billing::bo(), "amountFen": unfinished["amountFen"], "reference": "1" });
    write(&operator, "BillingService/RecordPayment", payment).await.ok();
    assert!(payments_due(&buyer).await.is_null());

    make(&beta).await;
    answer(&buyer, "RECEIVE", "RECEIVE", json!({})).await.ok();
    answer(&buyer, "INSPECT_PARTS", "REJECT_PARTS", json!({ "pieces": 2, "text": "too wide" })).await.ok();
    answer(&beta, "ANSWER_REJECTION", "REMAKE", json!({})).await.ok();
    assert_eq!(current_part(&buyer).await["quantity"], 8);
    check_amounts(&current_part(&buyer).await, &price);

    answer(&buyer, "SEND", "SEND", json!({})).await.ok();
    make(&acme).await;
    make(&beta).await;
    let part = current_part(&buyer).await;
    assert_eq!(
        [&part["quantity"], &part["deliveries"][0]["pieces"], &part["deliveries"][1]["pieces"]],
        [10, 10, 2]
    );
    assert_eq!(part["earlierFen"], unfinished["amountFen"]);
    check_amounts(&part, &price);
    assert_eq!(number(&part["unitPriceFen"]), (charges(&buyer).await + 5) / 10);
    assert_eq!(statement(&buyer, &month).await["parts"][0], unfinished);
}

#[tokio::test(flavor = "multi_thread")]
async fn precise_kinds_are_in_responses_and_not_in_proofs() {
    let cluster = Cluster::start(1).await;
    let [_, buyer, acme, _, gamma] = found(&cluster, 0, 120).await;
    book(&buyer, &shaft(&["lathe"])).await;
    answer(&acme, "START", "DECLINE_JOB", json!({ "text": "no chuck" })).await.ok();
    make_as_planned(&gamma).await;

    let booking = buyer.rpc("BookingService/GetBooking", json!({ "bookingId": ID })).await.ok();
    let disturbance = &booking["booking"]["disturbances"][0];
    assert_eq!(
        [&disturbance["kind"], &disturbance["cause"]],
        ["DISTURBANCE_KIND_OFFER_WITHDRAWN", "DISTURBANCE_CAUSE_JOB_DECLINED"]
    );

    let line = &statement(&gamma, &json!("")).await["lines"][1];
    assert_eq!(
        [&line["item"]["kind"], &line["detail"]["kind"]],
        ["ENTRY_KIND_COMPENSATION", "CHARGE_KIND_OWN_RATES"]
    );

    let export = &gamma.rpc("AuditService/ExportStatement", json!({})).await.ok()["statement"];
    assert_eq!(export["lines"][1]["item"], line["item"]);
    assert!(export["lines"][1]["detail"].is_null() && export["parts"].is_null());

    let count = async |with_annotations| {
        let list =
            buyer.rpc("AuditService/ListAuditRecords", json!({ "withAnnotations": with_annotations })).await;
        list.ok()["records"].as_array().unwrap().len()
    };
    assert_eq!(
        count(true).await - count(false).await,
        2,
        "its part and its delivery note, and no member's pay"
    );
}
