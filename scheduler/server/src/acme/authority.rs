//! The conversation with an ACME authority (RFC 8555).

use crate::config::AcmeSettings;
use crate::failed::{Failed, unread};
use anyhow::{Context as _, anyhow};
use axum::http::{Request, Response};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt as _, Limited};
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, ChallengeType, Error, HttpClient, Identifier,
    Key, NewOrder, Order, OrderStatus, RetryPolicy,
};
use rcgen::{CertificateParams, DistinguishedName, KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::pki_types::PrivatePkcs8KeyDer;
use std::io;
use std::time::Duration;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
const RESPONSE_BYTES_MAX: usize = 1 << 20;
const POLLING: RetryPolicy = RetryPolicy::new().backoff(1.5).timeout(Duration::from_secs(120));

/// Why an order gave no certificate.
#[derive(Debug, thiserror::Error)]
pub(super) enum Refused {
    /// The authority did not find the challenge's response at the name.
    #[error("{0}")]
    Validation(String),
    /// The authority cannot be reached, or refuses the request.
    #[error("{0:#}")]
    Request(#[from] anyhow::Error),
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
        // It fails only if a provider is installed already.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let mut client = reqwest::Client::builder().no_proxy().https_only(true).timeout(REQUEST_TIMEOUT);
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

    /// Orders a certificate for a new key. Returns the key and the chain, PEM.
    pub(super) async fn order(&self, name: &str) -> Result<String, Refused> {
        let mut order = self.begin(name).await.with_context(|| self.directory.clone())?;
        match order.poll_ready(&POLLING).await {
            Ok(OrderStatus::Ready) => Ok(finish(order, name).await?),
            Ok(_) => Err(Refused::Validation(challenge_error(order).await.unwrap_or("no cause".into()))),
            Err(Error::Api(problem)) => Err(Refused::Validation(problem.to_string())),
            Err(error) => Err(anyhow!(error).into()),
        }
    }

    async fn begin(&self, name: &str) -> anyhow::Result<Order> {
        let der = PrivatePkcs8KeyDer::from(self.account_key.serialize_der());
        let key = Key::from_pkcs8_der(der.clone_key())?;
        // The authority returns the key's account if it exists, so nothing but the key is stored.
        let (account, _) = Account::builder_with_http(Box::new(Client(self.client.clone())))
            .create_from_key((key, der.into()), self.directory.clone())
            .await?;
        let mut order = account.new_order(&NewOrder::new(&[Identifier::Dns(name.to_owned())])).await?;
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

async fn finish(mut order: Order, name: &str) -> anyhow::Result<String> {
    let (mut params, key) = (CertificateParams::new([name.to_owned()])?, KeyPair::generate()?);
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
struct Client(reqwest::Client);

impl HttpClient for Client {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let (parts, body) = request.into_parts();
        let request = self.0.request(parts.method, parts.uri.to_string()).headers(parts.headers);
        Box::pin(async move {
            let Ok(body) = body.collect().await;
            let response = request.body(body.to_bytes()).send().await.map_err(|e| Error::Other(e.into()))?;
            let response = Response::<reqwest::Body>::from(response);
            Ok(response.map(|body| Limited::new(body, RESPONSE_BYTES_MAX)).into())
        })
    }
}
