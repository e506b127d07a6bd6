//! The API as JSON on the web listener.

mod connecting;
mod imports;
mod references;

use crate::harness::*;
use crate::http::*;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_books_by_json_once_and_streams_the_booking() {
    let mut cluster = Cluster::start(3).await;
    found_alliance(&cluster.operator(0)).await;
    let follower = (cluster.leader().await + 1) % 3;
    let buyer = Http::of(&cluster, follower).token("buyer:bo");
    let quote = buyer.rpc("BookingService/Quote", json!({ "order": order_json() })).await.ok();
    assert_eq!(
        quote["options"][0]["price"]["totalFen"], "45000",
        "an hour at 360 and half an hour at 180 CNY"
    );

    let envelope = [&[0, 0, 0, 0, 2][..], b"{}"].concat();
    let watch = buyer.request(Method::POST, "/millpool.v1.BookingService/WatchBookings");
    let mut watch =
        watch.header("content-type", "application/connect+json").body(envelope).send().await.unwrap();
    let request = json!({ "requestId": "one", "order": order_json(), "option": quote["options"][0] });
    let first = buyer.rpc("BookingService/Book", request.clone()).await.ok();
    assert_eq!(buyer.rpc("BookingService/Book", request).await.ok()["booking"], first["booking"]);
    let mut seen = String::new();
    while !seen.contains("BOOKING_STATUS_CONFIRMED") {
        seen += &String::from_utf8_lossy(&watch.chunk().await.unwrap().unwrap());
    }

    let count = |list: Value| list["bookings"].as_array().map_or(0, Vec::len);
    let operator = buyer.token("operator:bo-admin");
    assert_eq!(count(operator.rpc("BookingService/ListBookings", json!({})).await.ok()), 1);
    assert_eq!(count(operator.rpc("BookingService/ListBookings", json!({ "ownOnly": true })).await.ok()), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn bad_requests_get_connect_errors_that_name_the_field() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let nobody = Http::of(&cluster, 0);
    let buyer = nobody.token("buyer:bo");
    let quote = "/millpool.v1.BookingService/Quote";
    let mut none = order_json();
    none["quantity"] = 0.into();
    for (reply, expected) in [
        (nobody.rpc("AdminService/GetStatus", json!({})).await, "401 UNAUTHENTICATED"),
        (buyer.rpc("AdminService/ListPrincipals", json!({})).await, "403 NOT_ALLOWED authorization"),
        (
            buyer.rpc("BookingService/Quote", json!({ "order": none })).await,
            "400 INVALID_FIELD order.quantity",
        ),
        (
            buyer.rpc("BookingService/Quote", json!({ "order": { "dueS": "soon" } })).await,
            "400 INVALID_FIELD order.dueS",
        ),
        (
            buyer.rpc("BookingService/GetBooking", json!({ "bookingId": "b000009" })).await,
            "404 UNKNOWN_ID booking_id",
        ),
        (buyer.rpc("PeerService/Forward", json!({})).await, "404"),
        (buyer.post(quote, "text/plain", "{}").await, "415 INVALID_FIELD content-type"),
        (
            buyer.with("host", "pool.example").rpc("AdminService/GetStatus", json!({})).await,
            "403 NOT_ALLOWED host",
        ),
    ] {
        assert_eq!(reply.refusal(), expected);
        assert!(reply.header("content-security-policy").contains("script-src 'self';"));
    }
    let mut laser = order_json();
    laser["route"][0]["className"] = "线切割".into();
    for typed in [1, 10] {
        laser["quantity"] = typed.into();
        assert!(buyer.rpc("BookingService/Quote", json!({ "order": laser })).await.ok()["options"].is_null());
    }
    let refused =
        &nobody.token("operator").rpc("InsightService/GetInsights", json!({})).await.ok()["refused"];
    assert_eq!(refused.as_array().unwrap().len(), 1, "an invalid order is no demand: {refused}");
    assert_eq!(
        [&refused[0]["className"], &refused[0]["reason"], &refused[0]["requests"], &refused[0]["workS"]],
        ["wire-edm", "NO_ELIGIBLE_MACHINE", "1", "3600"]
    );
    assert_eq!(nobody.get("/openapi.json").await.ok()["paths"][quote]["post"]["operationId"], "Quote");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_oversized_body_is_refused_before_it_is_sent() {
    let cluster = Cluster::start(1).await;
    for path in
        ["/millpool.v1.BookingService/Quote", "/drawings?name=a.pdf", "/tables/orders", "/auth/sign-in"]
    {
        let mut socket = tokio::net::TcpStream::connect(("127.0.0.1", cluster.web_port(0))).await.unwrap();
        let head = format!(
            "POST {path} HTTP/1.1\r\nhost: localhost\r\nauthorization: Bearer buyer:bo\r\n\
             content-type: application/json\r\ncontent-length: 104857601\r\n\r\n"
        );
        socket.write_all(head.as_bytes()).await.unwrap();
        let mut status = [0; 12];
        tokio::time::timeout(PATIENCE, socket.read_exact(&mut status)).await.unwrap().unwrap();
        assert_eq!(String::from_utf8_lossy(&status), "HTTP/1.1 413", "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn tls_serves_http_1_and_2_and_makes_the_cookie_secure() {
    let folder = tempfile::tempdir().unwrap();
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let [cert, key] =
        [("web.pem", made.cert.pem()), ("web.key", made.signing_key.serialize_pem())].map(|(name, pem)| {
            std::fs::write(folder.path().join(name), pem).unwrap();
            folder.path().join(name).display().to_string()
        });
    let cluster = Cluster::with(1, &[("web-tls-cert", &cert), ("web-tls-key", &key)]).await;
    let trusting = || client().tls_certs_only([reqwest::Certificate::from_der(made.cert.der()).unwrap()]);
    for (client, version) in
        [(trusting().http1_only(), reqwest::Version::HTTP_11), (trusting(), reqwest::Version::HTTP_2)]
    {
        let request =
            client.build().unwrap().post(format!("https://127.0.0.1:{}/auth/sign-out", cluster.web_port(0)));
        let response = request.header("x-requested-with", "test").send().await.unwrap();
        assert_eq!((response.status().as_u16(), response.version()), (200, version));
        let cookie = response.headers()["set-cookie"].to_str().unwrap();
        assert!(cookie.starts_with("__Host-millpool_session=") && cookie.contains("Secure"), "{cookie}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn templates_preview_without_problems_and_a_bad_cell_is_located() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let member = Http::of(&cluster, 0).token("member:acme");
    for (table, caller, rows) in [
        ("machines", "member:acme", "machines"),
        ("calendar", "member:acme", "calendar"),
        ("orders", "buyer:bo", "orders"),
    ] {
        let template = member.get(&format!("/tables/templates/{table}.xlsx?lang=zh")).await.bytes;
        let preview =
            member.token(caller).post(&format!("/tables/{table}?plant=p-1"), "", template).await.ok();
        assert!(preview["problems"].is_null() && !preview[rows].is_null(), "{preview}");
    }
    let exported =
        String::from_utf8(member.get("/tables/export/machines.csv?plant=p-1").await.bytes.into()).unwrap();
    assert_eq!(exported.lines().count(), 3, "a preview stores nothing: {exported}");
    let wrong = exported.replacen("500x500x500", "large", 1);
    let problem = &member.post("/tables/machines?plant=p-1", "", wrong.clone()).await.ok()["problems"][0];
    assert!(problem["row"] == 2 && problem["header"].as_str().unwrap().starts_with("envelope"), "{problem}");
    assert_eq!(
        member.post("/tables/machines?plant=p-2", "", wrong).await.refusal(),
        "404 UNKNOWN_ID plant_id"
    );
}
