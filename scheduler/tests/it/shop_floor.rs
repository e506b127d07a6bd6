//! A plant without an agent, and an agent's faults.

use crate::harness::*;
use crate::http::*;
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn a_plant_reports_by_hand_until_the_booking_is_complete() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    let (plant, rival) = (buyer.token("member:acme"), buyer.token("member:beta"));
    let mut order = order_json();
    (order["excludedPlants"], order["budgetFen"]) = (json!(["p-2"]), 99_000.into());
    order["details"] = json!({ "deliveryAddress": "北碚区\n1 号" });
    buyer.rpc("BookingService/Book", json!({ "requestId": fresh(), "order": order })).await.ok();

    let list = plant.rpc("ShopFloorService/GetDispatchList", json!({ "plantId": "p-1" })).await.ok();
    let (machine, shown) = (&list["list"]["items"][0]["machineId"], &list["jobs"][0]["order"]);
    assert_eq!(shown["details"]["deliveryAddress"], "北碚区\n1 号");
    assert!(shown["budgetFen"].is_null() && shown["excludedPlants"].is_null(), "{shown}");
    let exported = plant.get("/tables/export/plan.csv?plant=p-1").await.bytes;
    assert!(String::from_utf8_lossy(&exported).contains("steel"), "{exported:?}");
    assert_eq!(rival.rpc("ShopFloorService/GetJob", json!({ "bookingId": "b000001" })).await.status, 404);

    let report = async |who: &Http, id: &str, kind: &str, mut what: Value| {
        what["bookingId"] = "b000001".into();
        let request = json!({ "requestId": id, "machineId": machine, kind: what, "confirmed": true });
        who.rpc("ShopFloorService/ReportWork", request).await
    };
    assert_eq!(report(&rival, "a", "started", json!({})).await.refusal(), "404 UNKNOWN_ID machine_id");
    for _ in 0..2 {
        report(&plant, "a", "started", json!({})).await.ok();
    }
    assert_eq!(report(&plant, "b", "started", json!({})).await.refusal(), "400 WRONG_STATUS");
    let machines = plant.rpc("CapacityService/ListMachines", json!({})).await.ok();
    let started = machines["machines"].as_array().unwrap().iter().find(|one| one["id"] == *machine).unwrap();
    assert_eq!(started["state"], "MACHINE_STATE_PRODUCING");
    let counts = |good| json!({ "piecesGood": good, "piecesScrapped": 1 });
    assert_eq!(
        report(&plant, "c", "finished", counts(90)).await.refusal(),
        "400 INVALID_FIELD finished.pieces_good"
    );
    report(&plant, "c", "finished", counts(9)).await.ok();

    let booking =
        &buyer.rpc("BookingService/GetBooking", json!({ "bookingId": "b000001" })).await.ok()["booking"];
    assert_eq!(
        (&booking["status"], &booking["delivery"]["piecesGood"]),
        (&json!("BOOKING_STATUS_COMPLETED"), &json!(9))
    );
    assert_eq!(booking["assignments"][0]["energyWh"], "10000", "an hour at 10 kW, and no changeover");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plant_sees_its_own_agents_faults_only() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let agent = Http::of(&cluster, 0).token("agent:p-1");
    let faults = |plant| json!({ "plantId": plant, "faults": [{ "machineId": "mill-1", "code": "no_data", "message": "a\u{1b}b" }] });
    assert_eq!(agent.rpc("ShopFloorService/ReportAgentFaults", faults("p-2")).await.status, 404);
    agent.rpc("ShopFloorService/ReportAgentFaults", faults("p-1")).await.ok();
    let status = async |token| {
        agent.token(token).rpc("ShopFloorService/GetAgentStatus", json!({ "plantId": "p-1" })).await
    };
    assert_eq!(
        status("member:acme").await.ok()["faults"],
        json!([{ "machineId": "mill-1", "code": "no_data", "message": "a b" }])
    );
    assert_eq!(status("member:beta").await.status, 404);
}
