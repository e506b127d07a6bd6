//! Sign-in with OpenID Connect: the authorization code flow with PKCE.
//!
//! The flow's secrets travel in a short-lived cookie, so the callback works on any node.

use crate::guard::{SESSION, cookie, set_cookie};
use crate::listener::Client;
use crate::throttle::Counter;
use crate::{App, Shared};
use axum::Extension;
use axum::extract::Query;
use axum::http::HeaderMap;
use axum::response::{IntoResponse as _, Redirect, Response};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use millpool_scheduler_service::api::{VerifiedIdentity, reason};
use openidconnect::core::{CoreAuthenticationFlow, CoreClient, CoreProviderMetadata, CoreUserInfoClaims};
use openidconnect::{
    AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointMaybeSet, EndpointNotSet, EndpointSet,
    HttpRequest, HttpResponse, IssuerUrl, Nonce, OAuth2TokenResponse as _, PkceCodeChallenge,
    PkceCodeVerifier, RedirectUrl, Scope, TokenResponse as _,
};
use serde::{Deserialize, Serialize};
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use tonic::Status;

const FLOW: &str = "millpool_oidc";
const FLOW_LIFETIME: Duration = Duration::from_secs(600);
/// How long the provider's endpoints and keys are cached.
const DISCOVERY_LIFETIME: Duration = Duration::from_secs(60);
const PROVIDER_TIMEOUT: Duration = Duration::from_secs(10);
/// What the sign-in page is told when the exchange with the provider fails; the cause is in the log.
const PROVIDER_FAILED: &str = "PROVIDER_FAILED";

type Failure = Box<dyn std::error::Error + Send + Sync>;
type Provider = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

/// An OpenID Connect provider.
pub struct OidcSettings {
    /// Its name on the sign-in page.
    pub name: String,
    /// Its issuer URL.
    pub issuer: String,
    /// Millpool's client id there.
    pub client_id: String,
    /// The client's secret; None for a public client.
    pub client_secret: Option<String>,
    /// The URL at which browsers reach Millpool.
    pub web_url: String,
}

#[derive(Default)]
pub(crate) struct Discovery(Mutex<Option<(Instant, CoreProviderMetadata)>>);

#[derive(Serialize, Deserialize)]
struct Flow {
    state: String,
    nonce: String,
    verifier: String,
    next: String,
}

#[derive(Deserialize)]
pub(crate) struct Start {
    next: Option<String>,
}

#[derive(Deserialize)]
pub(crate) struct Callback {
    code: Option<String>,
    state: Option<String>,
    error: Option<String>,
}

/// `GET /auth/oidc/start?next=PATH`: on to the provider.
pub(crate) async fn start(app: Shared, Query(query): Query<Start>) -> Response {
    let provider = match provider(&app).await {
        Ok(provider) => provider,
        Err(cause) => return provider_failed(&cause),
    };
    let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
    let (url, state, nonce) = provider
        .authorize_url(CoreAuthenticationFlow::AuthorizationCode, CsrfToken::new_random, Nonce::new_random)
        .add_scope(Scope::new("email".to_owned()))
        .set_pkce_challenge(challenge)
        .url();
    let next = query.next.unwrap_or_default().chars().take(500).collect();
    let flow = Flow {
        state: state.into_secret(),
        nonce: nonce.secret().clone(),
        verifier: verifier.into_secret(),
        next,
    };
    let mut response = Redirect::to(url.as_str()).into_response();
    let flow = URL_SAFE_NO_PAD.encode(serde_json::to_vec(&flow).unwrap_or_default());
    set_cookie(&app, &mut response, (FLOW, &flow), FLOW_LIFETIME);
    response
}

/// `GET /auth/oidc/callback`: back from the provider.
pub(crate) async fn callback(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    Query(query): Query<Callback>,
) -> Response {
    let flow = cookie(&app, &headers, FLOW).and_then(|flow| URL_SAFE_NO_PAD.decode(flow).ok());
    let flow = flow.and_then(|flow| serde_json::from_slice::<Flow>(&flow).ok());
    let Some(flow) = flow.filter(|flow| query.state.as_ref() == Some(&flow.state)) else {
        return back_to_sign_in(PROVIDER_FAILED);
    };
    let signed_in = app
        .throttle
        .guess(std::slice::from_ref(&Counter::Address(client.0)), async {
            let identity = identify(&app, &flow, query).await.map_err(|cause| {
                tracing::warn!(cause = ?cause, "sign-in with OpenID Connect failed");
                Status::unauthenticated(PROVIDER_FAILED)
            })?;
            app.core.sign_in_verified(&identity, app.settings.session_lifetime).await
        })
        .await;
    let mut response = match signed_in {
        Ok(session) => {
            let mut response = Redirect::to(local_path(&flow.next)).into_response();
            set_cookie(&app, &mut response, (SESSION, &session.token), app.settings.session_lifetime);
            response
        }
        Err(status) => back_to_sign_in(reason(&status).as_deref().unwrap_or(PROVIDER_FAILED)),
    };
    set_cookie(&app, &mut response, (FLOW, ""), Duration::ZERO);
    response
}

async fn identify(app: &App, flow: &Flow, callback: Callback) -> Result<VerifiedIdentity, Failure> {
    let code = callback.code.ok_or_else(|| format!("the provider gave no code: {:?}", callback.error))?;
    let provider = provider(app).await?;
    let exchange = provider.exchange_code(AuthorizationCode::new(code))?;
    let tokens =
        exchange.set_pkce_verifier(PkceCodeVerifier::new(flow.verifier.clone())).request_async(&send).await?;
    let id_token = tokens.id_token().ok_or("the provider gave no ID token")?;
    let claims = id_token.claims(&provider.id_token_verifier(), &Nonce::new(flow.nonce.clone()))?;
    let (mut email, mut is_verified) = (claims.email().cloned(), claims.email_verified());
    if email.is_none() {
        let request = provider.user_info(tokens.access_token().clone(), Some(claims.subject().clone()))?;
        let info: CoreUserInfoClaims = request.request_async(&send).await?;
        (email, is_verified) = (info.email().cloned(), info.email_verified());
    }
    let email =
        email.filter(|_| is_verified == Some(true)).ok_or("the provider gave no verified email address")?;
    let subject = format!("{} {}", claims.issuer().as_str(), claims.subject().as_str());
    Ok(VerifiedIdentity { email: email.as_str().to_owned(), subject })
}

async fn provider(app: &App) -> Result<Provider, Failure> {
    let settings = app.settings.oidc.as_ref().ok_or("oidc_issuer is not set")?;
    let mut cached = app.discovery.0.lock().await;
    let metadata = match cached.as_ref().filter(|(at, _)| at.elapsed() < DISCOVERY_LIFETIME) {
        Some((_, metadata)) => metadata.clone(),
        None => {
            let metadata =
                CoreProviderMetadata::discover_async(IssuerUrl::new(settings.issuer.clone())?, &send).await?;
            cached.insert((Instant::now(), metadata)).1.clone()
        }
    };
    let (id, secret) =
        (ClientId::new(settings.client_id.clone()), settings.client_secret.clone().map(ClientSecret::new));
    let redirect = RedirectUrl::new(format!("{}/auth/oidc/callback", settings.web_url))?;
    Ok(CoreClient::from_provider_metadata(metadata, id, secret).set_redirect_uri(redirect))
}

/// One request to the provider. Redirects are not followed.
async fn send(request: HttpRequest) -> Result<HttpResponse, reqwest::Error> {
    // It fails only if a provider is installed already.
    let _ = rustls::crypto::ring::default_provider().install_default();
    let client = reqwest::Client::builder()
        .redirect(reqwest::redirect::Policy::none())
        .timeout(PROVIDER_TIMEOUT)
        .build()?;
    let received = client.execute(request.try_into()?).await?;
    let mut response = HttpResponse::default();
    (*response.status_mut(), *response.headers_mut()) = (received.status(), received.headers().clone());
    *response.body_mut() = received.bytes().await?.into();
    Ok(response)
}

fn provider_failed(cause: &Failure) -> Response {
    tracing::warn!(cause = ?cause, "the OpenID Connect provider cannot be used");
    back_to_sign_in(PROVIDER_FAILED)
}

fn back_to_sign_in(reason: &str) -> Response {
    Redirect::to(&format!("/sign-in?error={reason}")).into_response()
}

/// `next` if it is a path on this site, else the start page.
fn local_path(next: &str) -> &str {
    let is_plain = next.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    if is_plain && next.starts_with('/') && !next.starts_with("//") { next } else { "/" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sign_in_never_leads_to_another_site() {
        assert_eq!(local_path("/orders/b000001?tab=why"), "/orders/b000001?tab=why");
        for elsewhere in ["", "https://example.com", "//example.com", "/\\example.com", "/\t/example.com"] {
            assert_eq!(local_path(elsewhere), "/");
        }
    }
}
