//! Requests to the provider: discovery, the code exchange and UserInfo.

use super::failure::Failure;
use super::logins::Logins;
use super::settings::OidcSettings;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use openidconnect::core::{
    CoreAuthenticationFlow, CoreClient, CoreClientAuthMethod, CoreGenderClaim, CoreIdToken,
    CoreIdTokenClaims, CoreProviderMetadata,
};
use openidconnect::{
    AccessToken, AdditionalClaims, AuthType, AuthorizationCode, ClaimsVerificationError, ClientId,
    ClientSecret, CsrfToken, EndpointMaybeSet, EndpointNotSet, EndpointSet, HttpRequest, HttpResponse,
    IssuerUrl, Nonce, OAuth2TokenResponse as _, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl, Scope,
    SubjectIdentifier, TokenResponse as _, UserInfoClaims,
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::time::{Duration, Instant};
use tokio::sync::Mutex;

/// How long the provider's endpoints and keys are cached.
const DISCOVERY_LIFETIME: Duration = Duration::from_secs(60);
const PROVIDER_TIMEOUT: Duration = Duration::from_secs(10);

type Client = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

/// The secrets of one sign-in, and the page that follows it.
#[derive(Serialize, Deserialize)]
pub(super) struct Flow {
    pub(super) state: String,
    nonce: String,
    verifier: String,
    pub(super) next: String,
}

/// Who has signed in at the provider.
pub(super) struct Identity {
    /// The issuer and its subject.
    pub(super) subject: String,
    pub(super) logins: Logins,
    /// UserInfo was needed and could not be read. A subject that is already bound signs in without it.
    pub(super) user_info_failed: bool,
}

#[derive(Debug, Serialize, Deserialize)]
struct CustomClaims {
    #[serde(flatten)]
    all: Map<String, Value>,
}

impl AdditionalClaims for CustomClaims {}

pub(crate) struct Provider {
    pub(crate) settings: OidcSettings,
    /// The last discovery, and when it ended.
    discovery: Mutex<Option<(Instant, Result<Client, Failure>)>>,
}

impl Provider {
    pub(crate) fn new(settings: OidcSettings) -> Self {
        Provider { settings, discovery: Mutex::default() }
    }

    /// The URL of the provider's sign-in page.
    pub(super) async fn start(&self, next: String) -> Result<(String, Flow), Failure> {
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let (url, state, nonce) = self
            .client(DISCOVERY_LIFETIME)
            .await?
            .authorize_url(
                CoreAuthenticationFlow::AuthorizationCode,
                CsrfToken::new_random,
                Nonce::new_random,
            )
            .add_scopes(self.settings.options.scopes.iter().cloned().map(Scope::new))
            .set_pkce_challenge(challenge)
            .url();
        let (state, nonce, verifier) = (state.into_secret(), nonce.secret().clone(), verifier.into_secret());
        Ok((url.into(), Flow { state, nonce, verifier, next }))
    }

    pub(super) async fn identify(&self, flow: &Flow, code: &str) -> Result<Identity, Failure> {
        let mut client = self.client(DISCOVERY_LIFETIME).await?;
        let secret = self.settings.client_secret.as_deref().unwrap_or_default();
        let tokens = client
            .exchange_code(AuthorizationCode::new(code.to_owned()))?
            .set_pkce_verifier(PkceCodeVerifier::new(flow.verifier.clone()))
            .request_async(&send)
            .await
            .map_err(|error| Failure::from(error).without(secret).without(code))?;
        let id_token = tokens.id_token().ok_or_else(|| Failure::new("the provider gave no ID token"))?;
        let claims = match self.verify(&client, id_token, flow) {
            // The provider may have rotated its keys (OpenID Connect Core, 10.1.1).
            Err(ClaimsVerificationError::SignatureVerification(_)) => {
                client = self.client(Duration::ZERO).await?;
                self.verify(&client, id_token, flow)?
            }
            verified => verified?,
        };
        let all_claims = payload(id_token)?;
        let mut identity = Identity {
            subject: format!("{} {}", claims.issuer().as_str(), claims.subject().as_str()),
            logins: Logins::of(&self.settings.options, &all_claims, &Value::Null),
            user_info_failed: false,
        };
        if !identity.logins.is_complete && client.user_info_url().is_some() {
            match user_info(&client, tokens.access_token(), claims.subject()).await {
                Ok(info) => identity.logins = Logins::of(&self.settings.options, &all_claims, &info),
                Err(failure) => {
                    failure.log();
                    identity.user_info_failed = true;
                }
            }
        }
        Ok(identity)
    }

    fn verify<'a>(
        &self,
        client: &Client,
        id_token: &'a CoreIdToken,
        flow: &Flow,
    ) -> Result<&'a CoreIdTokenClaims, ClaimsVerificationError> {
        let verifier = client.id_token_verifier().set_other_audience_verifier_fn(|audience| {
            self.settings.options.trusted_audiences.contains(audience)
        });
        let claims = id_token.claims(&verifier, &Nonce::new(flow.nonce.clone()))?;
        match claims.authorized_party() {
            Some(party) if claims.audiences().len() > 1 && **party != self.settings.client_id => Err(
                ClaimsVerificationError::InvalidAudience(format!("the token was issued to `{}`", **party)),
            ),
            _ => Ok(claims),
        }
    }

    /// Callers that wait during a discovery share its outcome, even a failure.
    async fn client(&self, age_max: Duration) -> Result<Client, Failure> {
        let asked = Instant::now();
        let mut last = self.discovery.lock().await;
        match &*last {
            Some((ended, outcome)) if *ended >= asked || outcome.is_ok() && ended.elapsed() < age_max => {
                outcome.clone()
            }
            _ => {
                let outcome = self.discover().await;
                last.insert((Instant::now(), outcome)).1.clone()
            }
        }
    }

    async fn discover(&self) -> Result<Client, Failure> {
        let settings = &self.settings;
        let metadata =
            CoreProviderMetadata::discover_async(IssuerUrl::new(settings.issuer.clone())?, &send).await?;
        let only_post = metadata.token_endpoint_auth_methods_supported().is_some_and(|methods| {
            methods.contains(&CoreClientAuthMethod::ClientSecretPost)
                && !methods.contains(&CoreClientAuthMethod::ClientSecretBasic)
        });
        let in_body = settings.options.secret_in_body.unwrap_or(only_post);
        let (id, secret) = (
            ClientId::new(settings.client_id.clone()),
            settings.client_secret.clone().map(ClientSecret::new),
        );
        Ok(CoreClient::from_provider_metadata(metadata, id, secret)
            .set_auth_type(if in_body { AuthType::RequestBody } else { AuthType::BasicAuth })
            .set_redirect_uri(RedirectUrl::new(format!("{}/auth/oidc/callback", settings.web_url))?))
    }
}

/// Every claim of a token that has been verified. The library keeps only the standard ones.
fn payload(id_token: &CoreIdToken) -> Result<Value, Failure> {
    let json = URL_SAFE_NO_PAD.decode(id_token.to_string().split('.').nth(1).unwrap_or_default())?;
    Ok(serde_json::from_slice(&json)?)
}

async fn user_info(
    client: &Client,
    token: &AccessToken,
    subject: &SubjectIdentifier,
) -> Result<Value, Failure> {
    let request = client.user_info(token.clone(), Some(subject.clone()))?;
    let claims: UserInfoClaims<CustomClaims, CoreGenderClaim> = request.request_async(&send).await?;
    Ok(serde_json::to_value(claims)?)
}

/// One request to the provider. Redirects are not followed.
async fn send(request: HttpRequest) -> Result<HttpResponse, reqwest::Error> {
    millpool_tls::install_provider();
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

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

    #[tokio::test]
    async fn waiting_users_share_one_failed_discovery() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let requests = Arc::new(AtomicUsize::new(0));
        let counter = requests.clone();
        let app =
            axum::Router::new().fallback(move || async move { counter.fetch_add(1, SeqCst).to_string() });
        tokio::spawn(axum::serve(listener, app).into_future());
        let settings = OidcSettings {
            name: "SSO".into(),
            web_url: issuer.clone(),
            issuer,
            client_id: "millpool".into(),
            client_secret: None,
            options: Default::default(),
        };
        let provider = Provider::new(settings);
        for round in 1..=2 {
            let outcomes = futures::future::join_all([(); 3].map(|()| provider.start(String::new()))).await;
            assert!(outcomes.iter().all(Result::is_err));
            assert_eq!(requests.load(SeqCst), round);
        }
    }
}
