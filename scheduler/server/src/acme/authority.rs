//! The conversation with an ACME authority (RFC 8555).

use super::renewal;
use crate::config::AcmeSettings;
use crate::failed::{Failed, unread};
use crate::tls::new_key;
use anyhow::{Context as _, anyhow};
use axum::http::{Request, Response};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt as _, Limited};
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, CertificateIdentifier, ChallengeType, Error,
    HttpClient, Identifier, Key, NewOrder, Order, OrderStatus, RetryPolicy,
};
use rcgen::{CertificateParams, DistinguishedName, KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::pki_types::PrivatePkcs8KeyDer;
use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
const USER_AGENT: &str = concat!("millpool/", env!("CARGO_PKG_VERSION"));
const RESPONSE_BYTES_MAX: usize = 1 << 20;
const POLLING: RetryPolicy = RetryPolicy::new().backoff(1.5).timeout(Duration::from_secs(120));

/// Why an order gave no certificate.
#[derive(Debug, thiserror::Error)]
pub(super) enum Refused {
    /// The authority did not find the challenge's response at the name.
    #[error("{0}")]
    Validation(String),
    /// The authority refuses the request, or the conversation breaks off.
    #[error("{0:#}")]
    Request(#[from] anyhow::Error),
    /// The authority asks for a pause.
    #[error("{cause}")]
    Limited { cause: String, retry_after_s: u64 },
}

/// An authority, and this alliance's account there.
pub(super) struct Authority {
    directory: String,
    account_key: KeyPair,
    client: reqwest::Client,
}

impl Authority {
    /// Reads the files, and contacts nobody.
    pub(super) fn of(settings: &AcmeSettings) -> Result<Self, Failed> {
        let account_key = millpool_files::text(&settings.key_file)
            .and_then(|pem| {
                let key =
                    KeyPair::from_pem(&pem).ok().filter(|key| key.is_compatible(&PKCS_ECDSA_P256_SHA256));
                key.ok_or_else(|| io::Error::other("accepted: a P-256 private key in PKCS #8, PEM"))
            })
            .map_err(|source| unread("acme_key_file", &settings.key_file, source))?;
        millpool_tls::install_provider();
        let mut client = reqwest::Client::builder()
            .user_agent(USER_AGENT)
            .no_proxy()
            .https_only(true)
            .timeout(REQUEST_TIMEOUT);
        if let Some(file) = &settings.ca {
            let roots = millpool_files::read(file).and_then(|pem| {
                let roots =
                    reqwest::Certificate::from_pem_bundle(&pem).ok().filter(|roots| !roots.is_empty());
                roots.ok_or_else(|| io::Error::other("accepted: a CA's certificate, PEM"))
            });
            client = client.tls_certs_only(roots.map_err(|source| unread("acme_ca", file, source))?);
        }
        let client = client.build().map_err(|e| Failed::Tls(format!("acme: {:#}", anyhow!(e))))?;
        Ok(Authority { directory: settings.directory.clone(), account_key, client })
    }

    /// The account key's thumbprint (RFC 7638). The library computes it only after it has contacted the authority.
    pub(super) fn thumbprint(&self) -> String {
        // An uncompressed point: a tag, then both coordinates.
        let (x, y) = self.account_key.public_key_raw()[1..].split_at(32);
        let [x, y] = [x, y].map(|coordinate| BASE64_URL_SAFE_NO_PAD.encode(coordinate));
        let jwk = format!(r#"{{"crv":"P-256","kty":"EC","x":"{x}","y":"{y}"}}"#);
        BASE64_URL_SAFE_NO_PAD.encode(ring::digest::digest(&ring::digest::SHA256, jwk.as_bytes()))
    }

    /// Fails unless the directory responds. No limit on orders counts this.
    pub(super) async fn reach(&self) -> anyhow::Result<()> {
        self.client.get(&self.directory).send().await.map(drop).with_context(|| self.directory.clone())
    }

    pub(super) async fn renewal_window(&self, id: &CertificateIdentifier<'_>) -> Option<Range<u64>> {
        renewal::window(&self.client, &self.directory, id).await
    }

    /// Orders a certificate for a new key. Returns the key and the chain, PEM.
    pub(super) async fn order(
        &self,
        name: &str,
        replaces: Option<CertificateIdentifier<'_>>,
    ) -> Result<String, Refused> {
        let client = Client { http: self.client.clone(), retry_after_s: Arc::default() };
        let ordered = self.order_with(&client, name, replaces).await;

        ordered.map_err(|refused| match client.retry_after_s() {
            0 => refused,
            retry_after_s => Refused::Limited { cause: refused.to_string(), retry_after_s },
        })
    }

    async fn order_with(
        &self,
        client: &Client,
        name: &str,
        replaces: Option<CertificateIdentifier<'_>>,
    ) -> Result<String, Refused> {
        let mut order = self.begin(client, name, replaces).await.with_context(|| self.directory.clone())?;
        match order.poll_ready(&POLLING).await {
            Ok(OrderStatus::Ready) => Ok(finish(order, name).await?),
            Ok(_) => Err(Refused::Validation(challenge_error(order).await.unwrap_or("no cause".into()))),
            Err(Error::Api(problem)) => Err(Refused::Validation(problem.to_string())),
            Err(error) => Err(anyhow!(error).into()),
        }
    }

    async fn begin(
        &self,
        client: &Client,
        name: &str,
        replaces: Option<CertificateIdentifier<'_>>,
    ) -> anyhow::Result<Order> {
        let der = PrivatePkcs8KeyDer::from(self.account_key.serialize_der());
        let key = Key::from_pkcs8_der(der.clone_key())?;
        // The authority returns the key's account if it exists, so nothing but the key is stored.
        let (account, _) = Account::builder_with_http(Box::new(client.clone()))
            .create_from_key((key, der.into()), self.directory.clone())
            .await?;

        let mut order = new_order(&account, client, name, replaces).await?;
        let mut authorizations = order.authorizations();
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = authorization?;
            if authorization.status == AuthorizationStatus::Pending {
                let challenge = authorization.challenge(ChallengeType::Http01);
                challenge.context("the authority offers no http-01 challenge")?.set_ready().await?;
            }
        }
        Ok(order)
    }
}

/// A replacement is exempt from Let's Encrypt's limits. An authority that does not accept it as one gets a plain order.
async fn new_order(
    account: &Account,
    client: &Client,
    name: &str,
    replaces: Option<CertificateIdentifier<'_>>,
) -> Result<Order, Error> {
    let names = [Identifier::Dns(name.to_owned())];
    if let Some(id) = replaces {
        let replacement = account.new_order(&NewOrder::new(&names).replaces(id)).await;
        if replacement.is_ok() || client.retry_after_s() > 0 {
            return replacement;
        }
    }

    account.new_order(&NewOrder::new(&names)).await
}

async fn finish(mut order: Order, name: &str) -> anyhow::Result<String> {
    let (mut params, key) = (CertificateParams::new([name.to_owned()])?, new_key()?);
    params.distinguished_name = DistinguishedName::new();
    order.finalize_csr(params.serialize_request(&key)?.der()).await?;
    let chain = order.poll_certificate(&POLLING).await?;
    Ok(key.serialize_pem() + &chain)
}

async fn challenge_error(mut order: Order) -> Option<String> {
    let mut authorizations = order.authorizations();
    let mut authorization = authorizations.next().await?.ok()?;
    let state = authorization.refresh().await.ok()?;
    state.challenges.iter().find_map(|challenge| challenge.error.as_ref().map(ToString::to_string))
}

/// The library's requests, sent with the HTTP client that the coordinator already has.
#[derive(Clone)]
struct Client {
    http: reqwest::Client,
    /// The longest `Retry-After` of a refusal, which the library does not pass on.
    retry_after_s: Arc<AtomicU64>,
}

impl Client {
    fn retry_after_s(&self) -> u64 {
        self.retry_after_s.load(Ordering::Relaxed)
    }
}

fn asked_pause(response: &reqwest::Response) -> Option<Duration> {
    let header = response.headers().get("retry-after").filter(|_| !response.status().is_success())?;
    crate::retry_after::parse(header.to_str().ok()?, jiff::Timestamp::now())
}

impl HttpClient for Client {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let (parts, body) = request.into_parts();
        let request = self.http.request(parts.method, parts.uri.to_string()).headers(parts.headers);
        let retry_after_s = self.retry_after_s.clone();
        Box::pin(async move {
            let Ok(body) = body.collect().await;
            let response = request.body(body.to_bytes()).send().await.map_err(|e| Error::Other(e.into()))?;
            retry_after_s.fetch_max(asked_pause(&response).unwrap_or_default().as_secs(), Ordering::Relaxed);

            let response = Response::<reqwest::Body>::from(response);
            Ok(response.map(|body| Limited::new(body, RESPONSE_BYTES_MAX)).into())
        })
    }
}

#[cfg(test)]
mod tests;
