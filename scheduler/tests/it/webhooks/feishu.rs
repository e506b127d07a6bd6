//! Feishu robots, against a mock on loopback that checks the form and the signature.

use super::companies::{cancelled_order, found, shows_error};
use super::*;

const PATH: &str = "/open-apis/bot/v2/hook/";

/// Feishu's response. The robot named `signed` requires a signature.
fn verdict(path: &str, body: &Value) -> Value {
    let timestamp = body["timestamp"].as_str().unwrap_or_default();
    let key = hmac::Key::new(hmac::HMAC_SHA256, format!("{timestamp}\n{KEY}").as_bytes());
    let is_signed = body["sign"] == BASE64_STANDARD.encode(hmac::sign(&key, b""))
        && timestamp.parse().is_ok_and(|at: i64| at.abs_diff(now_s()) < 3600);
    if body["msg_type"] != "text" || !body["content"]["text"].is_string() {
        json!({ "code": 19002, "msg": "params error, msg_type need" })
    } else if path.ends_with("/signed") && !is_signed {
        json!({ "code": 19021, "msg": "sign match fail or timestamp is not within one hour from current time" })
    } else {
        json!({ "code": 0, "data": {}, "msg": "success" })
    }
}

/// A new mock, which keeps the requests that it accepts, and its host and port.
async fn robots() -> (Arc<Receiver>, String) {
    let (receiver, listener) =
        (Arc::<Receiver>::default(), tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap());
    let (host, shared) = (listener.local_addr().unwrap().to_string(), receiver.clone());
    let app = axum::Router::new().fallback(move |uri: Uri, headers: HeaderMap, body: String| async move {
        let verdict = verdict(uri.path(), &serde_json::from_str(&body).unwrap());
        if verdict["code"] == 0 {
            shared.requests.lock().unwrap().push((uri, headers, body));
        }
        verdict.to_string()
    });
    tokio::spawn(axum::serve(listener, app).into_future());
    (receiver, host)
}

async fn company(buyer: &Http) -> Value {
    buyer.rpc("FulfilmentService/GetCompany", json!({})).await.ok()["company"].take()
}

async fn put(buyer: &Http, company: &Value) -> crate::http::Reply {
    buyer.rpc("FulfilmentService/PutCompany", json!({ "requestId": fresh(), "company": company })).await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_operators_file_recognises_a_robot_by_its_path() {
    let ((receiver, host), file) = (robots().await, tempfile::NamedTempFile::new().unwrap());
    let entry = |name, more: &str| {
        format!("[[webhook]]\nname = '{name}'\nurl = 'http://{host}{PATH}{name}'\n{more}\n")
    };
    let entries = entry("open", "format = 'feishu'") + &entry("signed", &format!("secret = '{KEY}'"));
    std::fs::write(&file, entries).unwrap();
    let cluster =
        Cluster::with(1, &[("webhook-hosts", &host), ("webhooks-file", file.path().to_str().unwrap())]).await;
    found_alliance(&cluster.operator(0)).await;
    eventually("the webhooks", async || (cluster.meter(0, "millpool_webhooks").await != "0").then_some(()))
        .await;
    cluster.client(0, "buyer:bo").book(order(vec![operation("a", 60)])).await;
    assert!(!receiver.gets(&format!("{PATH}open"), "订单已确认 b000001").await.2.contains("sign"));
    receiver.gets(&format!("{PATH}signed"), "订单已确认 b000001").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_company_sees_an_error_code_and_loses_nothing() {
    let ((receiver, host), cluster) = (robots().await, Cluster::start(1).await);
    let url = |name| format!("http://{host}{PATH}{name}");
    let channels = json!([
        { "name": "飞书", "kind": "CHANNEL_KIND_FEISHU", "target": url("signed"), "secret": "wrong" },
        { "name": "earlier", "kind": "CHANNEL_KIND_SIGNED", "target": url("open"), "secret": "any" },
    ]);
    let (_, buyer) = found(&cluster, &[format!("http://{host}")], channels).await;
    cancelled_order(&cluster, "buyer:bo", "<at user_id=\"all\">").await;
    shows_error(&buyer, 0, "code 19021").await;
    receiver.gets(&format!("{PATH}open"), "＜at user_id").await;

    let mut settings = company(&buyer).await;
    for channel in settings["channels"].as_array().unwrap() {
        assert_eq!(channel["kind"], "CHANNEL_KIND_FEISHU");
    }
    settings["channels"][0]["secret"] = KEY.into();
    put(&buyer, &settings).await.ok();
    receiver.gets(&format!("{PATH}signed"), "＜at user_id").await;

    let mut settings = company(&buyer).await;
    settings["channels"][1]["target"] = format!("http://{host}/HIDDEN").into();
    let refused = put(&buyer, &settings).await;
    assert_eq!(refused.refusal(), "400 INVALID_FIELD company.channels[1].target");
    let text = refused.json().to_string();
    assert!(text.contains(PATH) && !text.contains("HIDDEN"), "{text}");
}
