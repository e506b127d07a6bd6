//! The authority's advice on when to renew (ARI, RFC 9773). It moves forward if a certificate is revoked.

use http_body_util::{BodyExt as _, Limited};
use instant_acme::CertificateIdentifier;
use jiff::Timestamp;
use serde_json::Value;
use std::ops::Range;
use x509_cert::Certificate;
use x509_cert::der::Decode as _;
use x509_cert::ext::pkix::AuthorityKeyIdentifier;

const RESPONSE_BYTES_MAX: usize = 64 << 10;

/// The name of a certificate in a request for advice, and in the order that replaces it.
pub(super) fn identifier(der: &[u8]) -> Option<CertificateIdentifier<'static>> {
    let certificate = Certificate::from_der(der).ok()?;
    let fields = certificate.tbs_certificate();

    let (_, authority) = fields.get_extension::<AuthorityKeyIdentifier>().ok()??;
    let key = authority.key_identifier?;
    Some(CertificateIdentifier::new(key.as_bytes().into(), fields.serial_number().as_bytes().into()))
}

/// The suggested time, seconds since the Unix epoch; None without usable advice. It needs no account.
pub(super) async fn window(
    client: &reqwest::Client,
    directory: &str,
    id: &CertificateIdentifier<'_>,
) -> Option<Range<u64>> {
    let directory = get(client, directory).await?;
    let advice = get(client, &format!("{}/{id}", directory["renewalInfo"].as_str()?)).await?;

    let time = |name: &str| {
        let time: Timestamp = advice["suggestedWindow"][name].as_str()?.parse().ok()?;
        u64::try_from(time.as_second()).ok()
    };
    Some(time("start")?..time("end")?).filter(|window| !window.is_empty())
}

async fn get(client: &reqwest::Client, url: &str) -> Option<Value> {
    let response = client.get(url).send().await.ok()?.error_for_status().ok()?;
    let body = Limited::new(reqwest::Body::from(response), RESPONSE_BYTES_MAX).collect().await.ok()?;
    serde_json::from_slice(&body.to_bytes()).ok()
}
