//! Billing through the API: a month from quote to payment, and who may see what.

use crate::harness::*;
use crate::http::*;
use millpool_proto::v1;
use serde_json::{Value, json};

pub async fn read(who: &Http, rpc: &str, request: Value) -> Reply {
    who.rpc(&format!("BillingService/{rpc}"), request).await
}

pub async fn write(who: &Http, rpc: &str, mut request: Value) -> Reply {
    request["requestId"] = fresh().into();
    read(who, rpc, request).await
}

pub fn bo() -> Value {
    json!({ "kind": "ACCOUNT_KIND_BUYER", "id": "bo" })
}

/// Books an hour for `bo` at `acme`, and reports it finished. Without a start, that earns the planned time.
pub async fn finish_one(cluster: &Cluster) {
    let order = v1::Order { excluded_plants: vec!["p-2".into()], ..order(vec![operation("a", 60)]) };
    let booking = cluster.client(0, "buyer:bo").book(order).await;
    let finished = json!({ "bookingId": booking.id, "piecesGood": 1 });
    let machine = &booking.assignments[0].machine_id;
    let report =
        json!({ "requestId": fresh(), "machineId": machine, "finished": finished, "confirmed": true });
    Http::of(cluster, 0).token("member:acme").rpc("ShopFloorService/ReportWork", report).await.ok();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_month_is_charged_closed_disputed_and_paid() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let [operator, buyer, other, member, rival] =
        ["operator:op", "buyer:bo", "buyer:bi", "member:acme", "member:beta"]
            .map(|token| Http::of(&cluster, 0).token(token));
    finish_one(&cluster).await;
    let booking = json!({ "bookingId": "b000001" });
    let line = read(&buyer, "GetCharges", booking.clone()).await.ok()["lines"][0].clone();
    assert_eq!([&line["amountFen"], &line["item"]["evidence"]["source"]], ["36000", "USAGE_SOURCE_PLANNED"]);
    let (month, close) =
        (json!({ "month": line["month"] }), json!({ "month": line["month"], "early": true }));
    assert_eq!(read(&buyer, "GetStatement", month.clone()).await.ok()["statement"]["provisional"], true);
    let transfers =
        write(&operator, "CloseMonth", close.clone()).await.ok()["settlement"]["transfers"].clone();
    assert_eq!(
        [&transfers[0]["payer"]["id"], &transfers[1]["payee"]["id"], &transfers[1]["amountFen"]],
        ["bo", "acme", "36000"]
    );
    let closed = read(&buyer, "GetStatement", month.clone()).await.ok()["statement"].clone();
    // A manual report has the planned energy: an hour at 10 kW, and no changeover.
    assert_eq!(
        [&closed["totalFen"], &closed["energyWh"], &closed["bookings"][0]["carbonG"]],
        ["36000", "10000", "5227"]
    );

    let dispute = json!({ "entryId": line["entryId"], "reason": "工时过长" });
    let resolution = |fen: i64| json!({ "account": bo(), "entryId": line["entryId"], "creditFen": fen, "resolution": "agreed" });
    let payment = |fen: i64| json!({ "account": bo(), "amountFen": fen.to_string(), "reference": "ICBC-1" });
    write(&buyer, "OpenDispute", dispute.clone()).await.ok();
    write(&operator, "RecordPayment", payment(30_000)).await.ok();
    for (rpc, request, refusal) in [
        ("CloseMonth", close, "400 WRONG_STATUS month"),
        ("RecordPayment", payment(30_000), "409 ALREADY_EXISTS reference"),
        ("RecordPayment", payment(-1), "400 INVALID_FIELD amount_fen"),
        ("RecordPayment", payment(i64::MAX), "400 INVALID_FIELD amount_fen"),
        ("ResolveDispute", resolution(36_001), "400 INVALID_FIELD credit_fen"),
    ] {
        assert_eq!(write(&operator, rpc, request).await.refusal(), refusal);
    }
    for stranger in [&other, &rival] {
        for rpc in ["BillingService/GetStatement", "AuditService/ExportStatement"] {
            assert_eq!(
                stranger.rpc(rpc, json!({ "account": bo() })).await.refusal(),
                "403 NOT_ALLOWED account.id"
            );
        }
        assert_eq!(read(stranger, "GetCharges", booking.clone()).await.status, 404);
        assert_eq!(write(stranger, "OpenDispute", dispute.clone()).await.status, 404);
        assert!(read(stranger, "ListDisputes", json!({})).await.ok()["disputes"].is_null());
        assert!(stranger.rpc("AuditService/ListAuditRecords", json!({})).await.ok()["records"].is_null());
    }
    write(&operator, "ResolveDispute", resolution(1000)).await.ok();
    write(&member, "CorrectUsage", json!({ "bookingId": "b000001", "runS": 3300, "reason": "timed" }))
        .await
        .ok();

    assert_eq!(read(&buyer, "GetStatement", month.clone()).await.ok()["statement"], closed);
    assert_eq!(read(&buyer, "ListMonths", json!({})).await.ok()["balanceFen"], "2000");
    assert_eq!(
        read(&operator, "GetSettlement", month.clone()).await.ok()["settlement"]["transfers"][0]["outstandingFen"],
        "2000"
    );
    let listed = buyer.rpc("BookingService/ListBookings", json!({ "withCharges": true })).await.ok();
    assert_eq!(listed["bookings"][0]["chargedFen"], "32000");
    write(
        &operator,
        "ReversePayment",
        json!({ "account": bo(), "reference": "ICBC-1", "reason": "bounced" }),
    )
    .await
    .ok();
    let first = read(&operator, "ListJournal", json!({ "page": { "size": 4 } })).await.ok();
    let last =
        read(&operator, "ListJournal", json!({ "page": { "token": first["nextPageToken"] } })).await.ok();
    assert_eq!(last["entries"][0]["item"]["kind"], "ENTRY_KIND_PAYMENT_REVERSAL");
    let income = read(&member, "GetMachineIncome", month).await.ok();
    let earning = income["machines"]
        .as_array()
        .unwrap()
        .iter()
        .find(|m| m["machineId"] == line["item"]["machineId"])
        .unwrap();
    assert_eq!([&earning["incomeFen"], &earning["chargedS"]], ["36000", "3600"]);
    let worth =
        read(&buyer, "CompareOwnership", json!({ "sharedFenPerHour": 33_900, "hoursPerYear": [1000] }))
            .await
            .ok();
    assert_eq!(worth["points"][0]["savingBp"], "5000");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quote_binds_its_terms_and_credit_limits_are_private() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let [buyer, other] = ["buyer:bo", "buyer:bi"].map(|token| Http::of(&cluster, 0).token(token));
    let quote = async || {
        buyer.rpc("BookingService/Quote", json!({ "order": order_json() })).await.ok()["options"][0].clone()
    };
    let book = async |who: &Http, option: Value| {
        who.rpc(
            "BookingService/Book",
            json!({ "requestId": fresh(), "order": order_json(), "option": option }),
        )
        .await
    };
    let stale = quote().await;
    let rules = v1::CommercialRules {
        terms: Some(v1::CommercialTerms { vat_bp: 1300, ..Default::default() }),
        credit_limits: vec![v1::CreditLimit { buyer_id: "bi".into(), limit_fen: 1 }],
        ..Default::default()
    };
    change_policy(&cluster.operator(0), |policy| policy.commercial = Some(rules)).await;
    // As an older client would.
    change_policy(&cluster.operator(0), |policy| policy.commercial = None).await;
    // A retry must have the same due date.
    let row = order_json();
    let book_on = async |option: &Value| {
        let request =
            json!({ "requestId": "row-1", "order": row, "commercialTerms": option["commercialTerms"] });
        buyer.rpc("BookingService/Book", request).await
    };
    assert!(book_on(&stale).await.refusal().contains("REVISION_MISMATCH"));
    assert_eq!(book_on(&quote().await).await.ok()["booking"]["id"], "b000001");
    assert_eq!(book_on(&stale).await.ok()["booking"]["id"], "b000001", "a retry");
    assert!(book(&buyer, stale).await.refusal().contains("REVISION_MISMATCH"));
    assert_eq!(book(&buyer, quote().await).await.ok()["booking"]["commercialTerms"]["vatBp"], 1300);
    for due_s in [minutes(1), minutes(10_000)] {
        let order = Some(v1::Order { due_s, ..order(vec![operation("a", 60)]) });
        let refused = cluster
            .client(0, "buyer:bi")
            .booking()
            .book(v1::BookRequest { request_id: fresh(), order, ..Default::default() })
            .await;
        assert_eq!(said(&refused.unwrap_err()).reason, "CREDIT_LIMIT");
    }
    for (who, sees) in [(&buyer, false), (&other, true)] {
        let policy = who.rpc("AdminService/GetPolicy", json!({})).await.ok();
        assert_eq!(policy["policy"]["commercial"]["creditLimits"].is_array(), sees);
    }
}
