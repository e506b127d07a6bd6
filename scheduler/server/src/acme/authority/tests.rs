//! Renewal advice and rate limits, against a mock authority.

use super::*;
use crate::acme::issued::Issued;
use axum::http::{StatusCode, Uri};
use serde_json::{Value, json};
use std::sync::Mutex;

type Orders = Arc<Mutex<Vec<Value>>>;

/// 2020-01-01, the start of the mock's renewal window.
const WINDOW_START: u64 = 1_577_836_800;
const CERTIFICATE_ID: &str = "AQID.AIdlQyE";

fn issued(days: u8) -> Issued {
    let key = new_key().unwrap();
    let mut params = CertificateParams::new(["pool.test".to_owned()]).unwrap();
    params.not_before = rcgen::date_time_ymd(2030, 1, 1);
    params.not_after = rcgen::date_time_ymd(2030, 1, 1 + days);
    params.serial_number = Some(vec![0x87, 0x65, 0x43, 0x21].into());
    params.key_identifier_method = rcgen::KeyIdMethod::PreSpecified(vec![1, 2, 3]);
    params.use_authority_key_identifier_extension = true;

    Issued::parse(key.serialize_pem() + &params.self_signed(&key).unwrap().pem()).unwrap()
}

/// Refuses a replacement as already made, and a plain order with a rate limit.
fn respond(base: &str, path: &str, body: &str, orders: &Orders) -> (StatusCode, Value) {
    if path == format!("/advice/{CERTIFICATE_ID}") {
        let window = json!({ "start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z" });
        return (StatusCode::OK, json!({ "suggestedWindow": window }));
    }
    if path != "/order" {
        let directory = json!({
            "newNonce": base, "newAccount": base,
            "newOrder": format!("{base}/order"), "renewalInfo": format!("{base}/advice"),
        });
        return (StatusCode::OK, directory);
    }

    let signed: Value = serde_json::from_str(body).unwrap();
    let payload = BASE64_URL_SAFE_NO_PAD.decode(signed["payload"].as_str().unwrap()).unwrap();
    let replaces = serde_json::from_slice::<Value>(&payload).unwrap()["replaces"].clone();
    let status = if replaces.is_null() { StatusCode::TOO_MANY_REQUESTS } else { StatusCode::CONFLICT };
    orders.lock().unwrap().push(replaces);
    (status, json!({ "detail": "refused" }))
}

async fn mock(orders: Orders) -> Authority {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let directory = format!("http://{}", listener.local_addr().unwrap());

    let base = directory.clone();
    let app = axum::Router::new().fallback(move |uri: Uri, body: String| async move {
        let (status, body) = respond(&base, uri.path(), &body, &orders);
        let pause_s = if status == StatusCode::TOO_MANY_REQUESTS { "122400" } else { "0" };
        (status, [("replay-nonce", "n"), ("location", "/me"), ("retry-after", pause_s)], body.to_string())
    });
    tokio::spawn(axum::serve(listener, app).into_future());

    millpool_tls::install_provider();
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    Authority { directory, account_key: new_key().unwrap(), client }
}

#[tokio::test]
async fn a_renewal_follows_the_lifetime_until_the_authority_advises_another_time() {
    let authority = mock(Orders::default()).await;
    for (days, days_left) in [(6, 3), (30, 10)] {
        let mut issued = issued(days);
        assert_eq!(issued.expires_at - issued.renew_at, days_left * 86_400);

        let window = authority.renewal_window(&issued.identifier().unwrap()).await.unwrap();
        issued.apply_renewal_advice(window, 7);
        assert_eq!(issued.renew_at, WINDOW_START + 7);
    }
}

#[tokio::test]
async fn a_refused_replacement_is_ordered_plainly_and_a_limit_gives_its_pause() {
    let orders = Orders::default();
    let authority = mock(orders.clone()).await;

    let refused = authority.order("pool.test", issued(30).identifier()).await.unwrap_err();
    assert!(matches!(refused, Refused::Limited { retry_after_s: 122_400, .. }), "{refused}");
    assert_eq!(*orders.lock().unwrap(), [json!(CERTIFICATE_ID), Value::Null]);
}
