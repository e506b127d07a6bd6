//! An enquiry and repeat orders through the API, with the real planner.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_is_booked_and_repeats_prefer_its_plant() {
    let mut cluster = Cluster::start(1).await;
    cluster.leader().await;
    let [operator, buyer, acme, beta, gamma] = found(&cluster, 0, 100).await;
    let (file, mut order) = (upload(&buyer, "shaft").await, shaft(&[]));
    (order["details"], order["budgetFen"]) = (json!({ "part": "ZX-1", "drawings": [file] }), 987_654.into());
    let request = json!({ "requestId": "ask", "order": order, "plantIds": ["acme", "gamma"] });
    let id = buyer.rpc("EnquiryService/OpenEnquiry", request.clone()).await.ok()["enquiry"]["id"].take();
    assert_eq!(buyer.rpc("EnquiryService/OpenEnquiry", request).await.ok()["enquiry"]["id"], id);
    let readers = async |source: &str| {
        let (url, mut readers) =
            (format!("/drawings/{source}/{}", file["sha256"].as_str().unwrap()), Vec::new());
        for (name, party) in
            [("operator", &operator), ("bo", &buyer), ("acme", &acme), ("beta", &beta), ("gamma", &gamma)]
        {
            readers.extend((party.get(&url).await.status == 200).then_some(name));
        }
        readers
    };
    assert_eq!(readers(id.as_str().unwrap()).await, ["bo", "acme", "gamma"]);
    let todos = gamma.rpc("FulfilmentService/ListTodos", json!({})).await.ok();
    assert_eq!((&todos["dueCount"], &todos["enquiries"][0]["enquiryId"]), (&json!(1), &id));

    let mut times = json!({ "enquiryId": id, "plantId": "gamma", "route": shaft(&["lathe"])["route"], "oneOffFen": 500, "text": "jaws" });
    times["route"][0]["pause"] = "PAUSE_RULE_NEVER".into();
    let sent = write(&gamma, "EnquiryService/AnswerEnquiry", times).await.ok();
    assert!(!sent.to_string().contains("acme") && sent["enquiry"]["order"]["budgetFen"].is_null(), "{sent}");
    let answered =
        buyer.rpc("EnquiryService/GetEnquiry", json!({ "enquiryId": id })).await.ok()["enquiry"]["plants"][1]
            .take();
    let booking = book(&buyer, &answered["order"]).await;
    assert_eq!(booking["assignments"][0]["plantId"], "gamma");
    assert_eq!([number(&answered["estimateFen"]), number(&read(&buyer).await["priceFen"])], [10_500; 2]);
    assert_eq!(readers(id.as_str().unwrap()).await, ["bo"]);
    assert_eq!(readers("parts").await, ["bo"]);
    make(&gamma).await;

    let before =
        buyer.rpc("EnquiryService/GetEnquiry", json!({ "enquiryId": id })).await.ok()["enquiry"].take();
    cluster.operator(0).admin().take_snapshot(millpool_proto::v1::TakeSnapshotRequest {}).await.unwrap();
    cluster.kill(0);
    cluster.start_node(0);
    cluster.leader().await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    let after = buyer.rpc("EnquiryService/GetEnquiry", json!({ "enquiryId": id })).await.ok();
    assert_eq!(after["enquiry"], before);

    // acme is 10 % cheaper.
    let mut repeat = buyer.rpc("PartLibraryService/GetPart", json!({ "number": "zx-1" })).await.ok()["part"]
        ["order"]
        .take();
    assert_eq!(repeat["route"][0]["pause"], "PAUSE_RULE_NEVER");
    (repeat["quantity"], repeat["dueS"]) = (20.into(), order["dueS"].clone());
    let quoted = buyer.rpc("BookingService/Quote", json!({ "order": repeat })).await.ok();
    assert!(
        quoted["options"]
            .as_array()
            .unwrap()
            .iter()
            .any(|option| option["assignments"][0]["plantId"] == "gamma")
    );
    let again = book(&buyer, &repeat).await;
    assert_eq!(
        (&again["assignments"][0]["plantId"], &again["order"]["details"]["drawings"][0]),
        (&json!("gamma"), &file)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preferred_plant_loses_above_the_premium() {
    let mut cluster = Cluster::start(1).await;
    cluster.leader().await;
    let [_, buyer, ..] = found(&cluster, 0, 109).await;
    let mut order = shaft(&["lathe"]);
    order["options"] = json!({ "preferredPlantIds": ["gamma"] });
    assert_eq!(book(&buyer, &order).await["assignments"][0]["plantId"], "acme");
}
