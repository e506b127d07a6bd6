//! Nobody outside a plant's company reads its own orders, and a plant limit holds inside it.

use super::*;
use crate::agents::Agent;
use crate::http::{Http, order_json};
use crate::webhooks;
use millpool_proto::{encoded::EncodedCodec, path};
use millpool_scheduler_service::api::{OPERATIONS, SCHEMA};
use prost::Message as _;
use prost_reflect::DynamicMessage;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use v1::import_mapping_service_client::ImportMappingServiceClient;

const MARKER: &str = "zq7secret";
const DOWNLOADS: [&str; 10] = [
    "tables/export/plan.csv",
    "tables/export/own-orders.csv",
    "tables/export/bookings.csv",
    "tables/export/machines.csv",
    "downloads/statement.csv",
    "downloads/statement.html",
    "downloads/statement.json",
    "downloads/settlement.csv",
    "downloads/ledger.journal",
    "downloads/checkpoint.txt",
];

fn marked(order: v1::OwnOrder) -> v1::OwnOrder {
    let [part, customer, material, note] = [MARKER; 4].map(str::to_owned);
    let steps = order
        .steps
        .into_iter()
        .map(|step| v1::OwnStep { name: MARKER.into(), outside_step: MARKER.into(), ..step })
        .collect();
    v1::OwnOrder {
        reference: format!("{MARKER}-{}", order.reference),
        part,
        customer,
        material,
        note,
        steps,
        ..order
    }
}

fn has_marker(bytes: impl AsRef<[u8]>) -> bool {
    String::from_utf8_lossy(bytes.as_ref()).contains(MARKER)
}

/// Adds `p-3` to `acme`, and returns the token of an administrator who is limited to it.
async fn second_plant(shop: &Shop) -> String {
    shop.api.put_plant(put_plant(plant("p-3", "acme", 0))).await.unwrap();
    let rights = Some(v1::Rights { duties: vec![v1::Duty::Administrator.into()], plant_id: "p-3".into() });
    let request =
        v1::CreateTokenRequest { name: "third".into(), rights, valid_days: 1, ..Default::default() };
    shop.api.create_token(request).await.unwrap().token
}

/// A request with those of `fields` that the RPC has.
fn request_to(rpc: &str, fields: &Value) -> Vec<u8> {
    let (service, name) = rpc[1..].split_once('/').unwrap();
    let input =
        SCHEMA.get_service_by_name(service).unwrap().methods().find(|it| it.name() == name).unwrap().input();
    let parts = fields
        .as_object()
        .unwrap()
        .iter()
        .map(|(key, value)| DynamicMessage::deserialize(input.clone(), json!({ key: value })));
    parts.flatten().flat_map(|part| part.encode_to_vec()).collect()
}

/// An RPC's responses. Of a watch, only the first, which has the present state.
async fn responses(client: &Client, rpc: &'static str, request: Vec<u8>) -> Result<Vec<u8>, tonic::Status> {
    let (mut grpc, mut all) = (tonic::client::Grpc::new(client.line()), Vec::new());
    grpc.ready().await.unwrap();
    let request = tonic::Request::new(bytes::Bytes::from(request));
    let mut stream =
        grpc.server_streaming(request, rpc.try_into().unwrap(), EncodedCodec).await?.into_inner();
    while let Some(response) = stream.message().await? {
        all.extend(response);
        if rpc.contains("/Watch") {
            break;
        }
    }
    Ok(all)
}

/// The RPCs and downloads that show a marker to a caller, in a response or an error. Writes lack a request id, and change nothing.
async fn showing_markers(shop: &Shop, token: &str, draft: &str) -> BTreeSet<&'static str> {
    let about = |booking| {
        json!({
            "bookingId": booking, "reference": "w000001", "draftId": draft, "plantId": "p-1", "memberId": "acme",
            "account": { "kind": "ACCOUNT_KIND_MEMBER", "id": "acme" }, "order": order_json(),
        })
    };
    let blocking = json!({ "machineIds": ["mill-1"], "windows": [{ "startS": shop.start, "endS": shop.hour(99) }], "offerId": "o-mill-1", "preview": true });
    let variants = [
        json!({}),
        json!({ "plantId": "p-3" }),
        blocking,
        about(""),
        about("w000001"),
        about("b000001"),
        about("b000002"),
    ];
    let (client, mut found) = (shop.cluster.client(0, token), BTreeSet::new());
    for rpc in OPERATIONS.iter().map(|operation| operation.path).filter(|rpc| *rpc != path::Backup) {
        for request in BTreeSet::from_iter(variants.iter().map(|fields| request_to(rpc, fields))) {
            let shown =
                responses(&client, rpc, request).await.unwrap_or_else(|status| format!("{status:?}").into());
            found.extend(rpc.rsplit('/').next().filter(|_| has_marker(shown)));
        }
    }
    let http = Http::of(&shop.cluster, 0).token(token);
    for (file, query) in
        DOWNLOADS.into_iter().flat_map(|file| ["", "?plant=p-1", "?member=acme"].map(|query| (file, query)))
    {
        found.extend(has_marker(http.get(&format!("/{file}{query}")).await.bytes).then_some(file));
    }
    found
}

/// Gives `acme` marked orders, one of them bought and one running, with a late booking behind them. Returns the draft's id.
async fn plant_markers(shop: &Shop) -> String {
    let orders = [("a", 41, "mill-1"), ("b", 1, "mill-2"), ("c", 200, "mill")];
    let orders = orders.map(|(name, due_hour, machine)| marked(shop.order(name, due_hour, &[(machine, 40)])));
    let machines = vec![v1::OwnMachine { groups: vec![MARKER.into()], ..machine("saw", "p-1") }];
    let draft = commit(&shop.api, v1::OwnChange { machines, ..adding(orders) }).await;
    shop.link_buyer().await;
    shop.api.buy_own_order(quoted(&shop.api, wanted("w000003")).await.unwrap()).await.unwrap();
    let (release_s, due_s, excluded_plants) = (shop.start, shop.hour(3), vec!["p-2".into()]);
    let late = v1::Order { release_s, due_s, excluded_plants, ..order(vec![operation("a", 120)]) };
    assert!(shop.cluster.client(0, "buyer:bo").book(late).await.completes_at_s > shop.hour(40));
    let owner = Http::of(&shop.cluster, 0).token("member:acme");
    for report in [
        json!({ "requestId": fresh(), "machineId": "mill-2", "started": { "bookingId": "w000002" } }),
        json!({ "requestId": fresh(), "machineId": "mill-1", "down": { "reason": "spindle", "expectedUntilS": shop.hour(30) } }),
    ] {
        owner.rpc("ShopFloorService/ReportWork", report).await.ok();
    }
    draft.id
}

#[tokio::test(flavor = "multi_thread")]
async fn no_rpc_export_metric_log_or_webhook_shows_an_own_order_to_anybody_else() {
    let (cluster, receiver) = webhooks::start(1, &[("all", webhooks::signed(""))]).await;
    let shop =
        Shop { api: cluster.client(0, "member:acme").library(), cluster, node: 0, start: minutes(24 * 60) };
    let preset = v1::ApplyPresetRequest { name: "recommended".into(), ..Default::default() };
    shop.caller("operator").apply_preset(preset).await.unwrap();
    let (alerts, host) = webhooks::listen().await;
    change_policy(&shop.cluster.operator(0), |it| {
        it.fulfilment.as_mut().unwrap().webhook_origins = vec![format!("http://{host}")]
    })
    .await;
    let channel = json!({ "name": "chat", "kind": "CHANNEL_KIND_WECOM", "target": format!("http://{host}/chat?key=1") });
    let settings = json!({ "requestId": fresh(), "company": { "channels": [channel] } });
    Http::of(&shop.cluster, 0).token("member:acme").rpc("FulfilmentService/PutCompany", settings).await.ok();
    let (other_plant, draft) = (second_plant(&shop).await, plant_markers(&shop).await);

    let owners = [
        "BlockTime",
        "GetDispatchList",
        "GetJob",
        "GetOwnDraft",
        "GetOwnOrder",
        "GetPlanningBoard",
        "ListOwnOrders",
        "WithdrawOffer",
        DOWNLOADS[0],
        DOWNLOADS[1],
    ];
    assert_eq!(showing_markers(&shop, "member:acme", &draft).await, owners.into());
    assert_eq!(showing_markers(&shop, "agent:p-1", &draft).await, ["GetJob"].into());
    // An id alone is no identity, so three of them share the member's.
    for token in [
        "member:beta",
        "buyer:bo",
        "buyer:acme",
        "agent:p-2",
        "agent:p-3",
        "auditor:acme",
        "operator:acme",
        &other_plant,
    ] {
        assert_eq!(showing_markers(&shop, token, &draft).await, BTreeSet::new(), "{token}");
    }
    for (token, plant) in [("operator", "p-1"), ("agent:p-2", "p-2"), ("agent:p-3", "p-3")] {
        let mut agent = Agent::attach(&shop.cluster.client(0, token), plant, "a", "box").await.unwrap();
        assert!(!has_marker(agent.dispatch().await.encode_to_vec()), "{token}");
    }
    receiver.gets("/all", "b000002").await;
    alerts.gets("/chat", "自有订单").await;
    let sent = format!("{:?}", [receiver.at("/all"), alerts.at("/chat")]);
    assert_eq!([sent, shop.cluster.metrics(0).await, shop.cluster.log(0)].map(has_marker), [false; 3]);
}

#[tokio::test(start_paused = true)]
async fn a_planner_of_one_plant_neither_sees_nor_moves_the_others_work() {
    let shop = Shop::simulated(1).await;
    let limited = shop.caller(&second_plant(&shop).await);
    let here = |reference| v1::OwnOrder { plant_id: "p-3".into(), ..shop.order(reference, 1, &[("saw", 2)]) };
    let there = |reference| shop.order(reference, 1, &[("mill", 2)]);
    let (hidden, machines) = (format!("{MARKER}-a"), vec![machine("saw", "p-3")]);
    let chain = [
        here("blank"),
        after("blank", marked(there("a"))),
        after(&hidden, there("shaft")),
        after("shaft", here("pump")),
    ];
    let queue = ["x", "y"].map(|reference| shop.order(reference, 1, &[("mill", 9)]));
    let whole = commit(&shop.api, v1::OwnChange { machines, ..adding([&chain[..], &queue].concat()) }).await;

    assert_eq!(references(&limited).await, ["blank", "pump"]);
    assert!(has_marker(view(&shop.api, "pump").await.encode_to_vec()));
    assert!(!has_marker(format!(
        "{:?}",
        [find(&limited, "pump").await.unwrap(), find(&limited, "blank").await.unwrap()]
    )));
    assert_eq!(refusal(find(&limited, &hidden).await), "UNKNOWN_ID reference");
    assert_eq!(refusal(board(&limited, "p-1").await), "UNKNOWN_ID plant_id");
    assert_eq!(
        refusal(limited.get_own_draft(v1::GetOwnDraftRequest { draft_id: whole.id }).await),
        "UNKNOWN_ID draft_id"
    );
    for change in [
        adding([there("new")]),
        adding([here("x")]),
        adding([after("x", here("new"))]),
        removing("x"),
        pinning("x", "mill-2", 0),
        v1::OwnChange { finish: vec!["x".into()], ..Default::default() },
        v1::OwnChange { machines: vec![machine("mill-1", "p-1")], ..Default::default() },
    ] {
        assert_eq!(refusal(plan(&limited, change).await), "NOT_ALLOWED");
    }
    for change in [removing("blank"), adding([after("pump", here("blank"))])] {
        assert_eq!(plan(&limited, change).await.unwrap().refusal.unwrap().reason, "NOT_ALLOWED");
    }

    // With a third mill, a plan of the whole company would move work at the other plant.
    shop.api.put_machine(put_machine(mill("mill-4", "p-1"))).await.unwrap();
    shop.api.create_offer(create_offer(offer("o", "mill-4", minutes(0), minutes(9000)))).await.unwrap();
    assert!(plan(&shop.api, adding([])).await.unwrap().moves.iter().any(|it| it.to_machine_id == "mill-4"));
    let draft = commit(&limited, adding([v1::OwnOrder { quantity: 20, ..chain[3].clone() }])).await;
    assert_eq!((draft.after.unwrap().late, draft.orders_updated, draft.demand.len()), (2, 1, 1));
    assert_eq!(board(&shop.api, "p-1").await.unwrap().machines[2].bars, []);
}

#[tokio::test(start_paused = true)]
async fn a_layout_belongs_to_its_plant() {
    let shop = Shop::simulated(1).await;
    let limited = second_plant(&shop).await;
    let service = |token: &str| ImportMappingServiceClient::new(shop.cluster.client(0, token).line());
    let put = async |token: &str, plant: &str, text: &str| {
        let request = v1::PutImportMappingRequest {
            request_id: fresh(),
            kind: "own".into(),
            company_id: "acme".into(),
            plant_id: plant.into(),
            mapping_json: text.into(),
        };
        service(token).put_import_mapping(request).await.map(drop).map_err(|status| said(&status).reason)
    };
    let get = async |token: &str, plant: &str| {
        let request = v1::GetImportMappingRequest {
            kind: "own".into(),
            company_id: "acme".into(),
            plant_id: plant.into(),
            consistency: None,
        };
        let response = service(token).get_import_mapping(request).await;
        response.map(|it| it.into_inner().mapping_json).map_err(|status| said(&status).reason)
    };

    put("member:acme", "", "default").await.unwrap();
    put("member:acme", "p-1", "minutes").await.unwrap();
    assert_eq!(get(&limited, "").await.unwrap(), "default");
    put(&limited, "", "seconds").await.unwrap();

    for (token, plant, reason) in [
        (limited.as_str(), "p-1", "NOT_ALLOWED"),
        ("operator", "", "NOT_ALLOWED"),
        ("operator", "p-1", "NOT_ALLOWED"),
        ("member:acme", "p-2", "UNKNOWN_ID"),
    ] {
        assert_eq!(get(token, plant).await.unwrap_err(), reason);
        assert_eq!(put(token, plant, "hours").await.unwrap_err(), reason);
    }
    for (plant, text) in [("", "default"), ("p-1", "minutes"), ("p-3", "seconds")] {
        assert_eq!(get("member:acme", plant).await.unwrap(), text);
    }
}
