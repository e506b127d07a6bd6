//! Companies' own channels, against a receiver and an SMTP server on loopback.

use super::*;

async fn allow(operator: &Http, origins: &[String]) {
    let mut policy = operator.rpc("AdminService/GetPolicy", json!({})).await.ok()["policy"].clone();
    policy["fulfilment"]["webhookOrigins"] = json!(origins);
    let request = json!({ "requestId": fresh(), "expectedRevision": policy["revision"], "policy": policy });
    operator.rpc("AdminService/PutPolicy", request).await.ok();
}

/// An alliance whose buyer `bo` has these channels. Returns clients of the operator and the buyer.
pub(super) async fn found(cluster: &Cluster, origins: &[String], channels: Value) -> (Http, Http) {
    found_alliance(&cluster.operator(0)).await;
    let (operator, buyer) = (Http::of(cluster, 0).token("operator"), Http::of(cluster, 0).token("buyer:bo"));
    operator
        .rpc("FulfilmentService/ApplyPreset", json!({ "requestId": fresh(), "name": "recommended" }))
        .await
        .ok();
    allow(&operator, origins).await;
    buyer
        .rpc(
            "FulfilmentService/PutCompany",
            json!({ "requestId": fresh(), "company": { "channels": channels } }),
        )
        .await
        .ok();
    (operator, buyer)
}

/// Books an order and has the operator cancel it, of which its buyer is told.
pub(super) async fn cancelled_order(cluster: &Cluster, buyer: &str, reference: &str) {
    let order = v1::Order { reference: reference.into(), ..order(vec![operation("a", 60)]) };
    let booking = cluster.client(0, buyer).book(order).await;
    let request = json!({ "requestId": fresh(), "bookingId": booking.id });
    Http::of(cluster, 0).token("operator").rpc("BookingService/CancelBooking", request).await.ok();
}

pub(super) async fn shows_error(buyer: &Http, channel: usize, text: &str) {
    eventually(text, async || {
        let settings = buyer.rpc("FulfilmentService/GetCompany", json!({})).await.ok();
        settings["company"]["channels"][channel]["lastError"].as_str()?.contains(text).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_company_gets_its_own_events_at_allowed_hosts() {
    let (receiver, host) = listen().await;
    let cluster = Cluster::with(1, &[("optimise-for-ms", "0")]).await;
    let secret = format!("whsec_{}", BASE64_STANDARD.encode(KEY));
    let channels = json!([
        { "name": "erp", "kind": "CHANNEL_KIND_SIGNED", "target": format!("http://{host}/erp"), "secret": secret },
        { "name": "群", "kind": "CHANNEL_KIND_WECOM", "target": format!("http://{host}/wecom?key=1") },
        { "name": "mail", "kind": "CHANNEL_KIND_EMAIL", "target": "buying@bo.invalid" },
    ]);
    receiver.is_down.store(true, SeqCst);
    let (operator, buyer) = found(&cluster, &[format!("http://{host}")], channels).await;
    shows_error(&buyer, 0, "503").await;
    shows_error(&buyer, 2, "邮件服务器").await;
    cancelled_order(&cluster, "buyer:other", "FOREIGN").await;
    cancelled_order(&cluster, "buyer:bo", "法兰<@all>").await;
    receiver.is_down.store(false, SeqCst);

    receiver.gets("/wecom", "法兰＜＠all＞").await;
    let (_, headers, body) = receiver.gets("/erp", "法兰<@all>").await;
    let [id, at, signed] =
        ["webhook-id", "webhook-timestamp", "webhook-signature"].map(|name| headers[name].to_str().unwrap());
    assert_eq!(signed, format!("v1,{}", signature(format!("{id}.{at}.{body}"))));

    let event = &serde_json::from_str::<Value>(&body).unwrap()["event"];
    let feed = buyer.rpc("EventService/ListEvents", json!({})).await.ok();
    assert_eq!(event["kind"], "EVENT_KIND_BOOKED");
    assert!(feed["events"].as_array().unwrap().contains(event), "{event}");

    allow(&operator, &[]).await;
    cancelled_order(&cluster, "buyer:bo", "LATER").await;
    shows_error(&buyer, 0, "不允许").await;
    assert!(
        receiver.at("/erp").iter().all(|(_, _, body)| !body.contains("FOREIGN") && !body.contains("LATER"))
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn email_reaches_a_real_smtp_server() {
    let smtp = crate::smtp::Smtp::start().await;
    let cluster = Cluster::with(1, &[("optimise-for-ms", "0"), ("smtp-file", &smtp.settings)]).await;
    let channel = json!({ "name": "mail", "kind": "CHANNEL_KIND_EMAIL", "target": "buying@bo.invalid", "language": "en" });
    found(&cluster, &[], json!([channel])).await;
    cancelled_order(&cluster, "buyer:bo", "Bcc: PO-7").await;

    let mail = smtp.mail_with("Reference: Bcc: PO-7").await;
    assert!(mail.lines().any(|line| line == "X-RcptTo: buying@bo.invalid"), "{mail}");
    assert!(mail.contains("Subject: [Millpool] ") && !mail.contains("\nBcc:"), "{mail}");
}
