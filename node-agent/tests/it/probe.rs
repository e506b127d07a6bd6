//! Tests that `probe` prints live values and a valid configuration block.

use crate::gateways::machines;
use crate::support::counterpart::{Counterpart, free_port};
use crate::support::day::Day;
use crate::support::mosquitto::{Edge, Mosquitto, options};
use axum::http::{HeaderMap, StatusCode};
use millpool_agent_core::probe::Request;
use millpool_agent_runtime::probe::probe;
use millpool_agent_runtime::protocols::Adapter;

#[tokio::test]
async fn an_mtconnect_agent_with_a_password() {
    const CURRENT: &str = r#"<MTConnectStreams><Header instanceId="7" firstSequence="1" nextSequence="2"/>
        <Execution dataItemId="run" sequence="1" timestamp="2027-01-04T08:00:00Z">READY</Execution></MTConnectStreams>"#;
    let guarded = |body: &'static str| {
        axum::routing::get(move |headers: HeaderMap| async move {
            let is_known = headers.get("authorization").is_some_and(|value| value == "Basic b3A6dHJpYWw=");
            if is_known { Ok(body) } else { Err(StatusCode::UNAUTHORIZED) }
        })
    };
    let router = axum::Router::new()
        .route("/probe", guarded(include_str!("../data/mtconnect/lathe-2.5.xml")))
        .route("/lathe/current", guarded(CURRENT));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let anonymous =
        Request { url: format!("http://{}", listener.local_addr().unwrap()), ..Request::default() };
    tokio::spawn(async move { axum::serve(listener, router).await });
    assert!(probe(anonymous.clone()).await.unwrap_err().starts_with("access_denied"));
    let password = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&password, "trial\n").unwrap();
    let request =
        Request { user: Some("op".into()), password_file: Some(password.path().into()), ..anonymous };
    let report = probe(request).await.unwrap();
    assert!(report.contains("state: idle"), "{report}");

    let [only] = &machines(&report).unwrap()[..] else { panic!("{report}") };
    assert!(matches!(&only.adapter, Adapter::Mtconnect(options) if options.access.is_some()));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opc_ua_machine_tool_with_its_standard_counter() {
    let (port, dir) = (free_port(), tempfile::tempdir().unwrap());
    let _control = Counterpart::start("opcua_machine_tool.py", &["--port", &port.to_string()]).await;
    let request = Request { url: format!("opc.tcp://127.0.0.1:{port}/millpool"), ..Request::default() };
    let report =
        probe(Request { folders: vec![("p".to_owned(), dir.path().to_owned())], ..request }).await.unwrap();
    assert!(report.contains("state: idle") && report.contains("part_count: 0"), "{report}");
    assert_eq!(machines(&report).unwrap()[0].id, "5ax-01");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_json_gateway() {
    let mosquitto = Mosquitto::open().await;
    let gateway = Edge::start("gateway", options("gateway", mosquitto.port), None).await;
    let payload = br#"{"state":"Idle","parts":17,"note":"a\nb"}"#.to_vec();
    gateway
        .client
        .publish("/hall/cnc1", payload, rumqttc::PublishOptions::at_least_once().retain(true))
        .await
        .unwrap();
    let request =
        Request { url: format!("mqtt://127.0.0.1:{}", mosquitto.port), seconds: 3, ..Request::default() };
    let report = probe(request).await.unwrap();
    assert!(
        report.contains(r#"field = "state", values = { "Idle" = "idle" }"#) && report.contains("parts: 17"),
        "{report}"
    );
    assert_eq!(machines(&report).unwrap()[0].id, "hall-cnc1");
}

/// A self-signed certificate. `openssl req -x509` marks its certificates as a CA.
pub fn self_signed(host: &str, is_ca: bool, last_year: i32) -> (rcgen::Certificate, rcgen::KeyPair) {
    let mut params = rcgen::CertificateParams::new([host.to_owned()]).unwrap();
    params.not_after = rcgen::date_time_ymd(last_year, 12, 31);
    if is_ca {
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    }
    let key = rcgen::KeyPair::generate().unwrap();
    (params.self_signed(&key).unwrap(), key)
}

/// Probes an HTTPS server that has this certificate and key, with `trusted` as the CA file.
async fn probe_https(
    (certificate, key): &(rcgen::Certificate, rcgen::KeyPair),
    trusted: &rcgen::Certificate,
) -> Result<String, String> {
    use std::io::{Read as _, Write as _};
    let key = rustls::pki_types::PrivatePkcs8KeyDer::from(key.serialize_der());
    let config = rustls::ServerConfig::builder_with_provider(millpool_tls::provider().into());
    let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let config =
        std::sync::Arc::new(config.with_single_cert(vec![certificate.der().clone()], key.into()).unwrap());
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("https://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for socket in listener.incoming().flatten() {
            let mut tls =
                rustls::StreamOwned::new(rustls::ServerConnection::new(config.clone()).unwrap(), socket);
            let body = include_str!("../data/mtconnect/lathe-2.5.xml");
            if tls.read(&mut [0; 4_096]).is_ok() {
                let _ = write!(
                    tls,
                    "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
                    body.len()
                );
                let _ = tls.flush();
            }
        }
    });
    // Kept, because the printed configuration names it.
    let (_, ca) = tempfile::NamedTempFile::new_in(env!("CARGO_TARGET_TMPDIR")).unwrap().keep().unwrap();
    std::fs::write(&ca, trusted.pem()).unwrap();
    probe(Request { url, ca_file: Some(ca), ..Request::default() }).await
}

#[tokio::test]
async fn an_mtconnect_agent_over_https_is_read_only_with_a_trusted_and_valid_certificate() {
    for is_ca in [false, true] {
        let [own, other] = [(); 2].map(|()| self_signed("127.0.0.1", is_ca, 2200));
        assert_eq!(machines(&probe_https(&own, &own.0).await.unwrap()).unwrap()[0].id, "lathe");
        let (misnamed, expired) =
            (self_signed("lathe.example", is_ca, 2200), self_signed("127.0.0.1", is_ca, 2001));
        for (server, trusted) in [(&own, &other), (&misnamed, &misnamed), (&expired, &expired)] {
            let refused = probe_https(server, &trusted.0).await.unwrap_err();
            assert!(refused.starts_with("certificate"), "{refused}");
        }
    }
}

#[tokio::test]
async fn a_url_that_ends_with_the_device_gives_a_block_with_the_base_url() {
    let served = Day::own().serve(|_| {}).await;
    let request = Request { url: format!("http://{}/mill/current", served.address), ..Request::default() };
    let report = probe(request).await.unwrap();
    let found = machines(&report).unwrap();
    let Adapter::Mtconnect(options) = &found[0].adapter else { panic!("{report}") };
    assert_eq!(
        (&options.url, options.device.as_deref()),
        (&format!("http://{}", served.address), Some("mill"))
    );
}
