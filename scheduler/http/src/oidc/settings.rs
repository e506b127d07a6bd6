//! Settings of OpenID Connect.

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
    /// How the provider differs from the defaults.
    pub options: OidcOptions,
}

/// Adjustments for providers that differ from the defaults.
#[derive(Clone, Debug)]
pub struct OidcOptions {
    /// The claims that may hold a person's login, in order of preference.
    pub login_claims: Vec<String>,
    /// Accept a login that the provider does not mark as verified.
    pub trust_logins: bool,
    /// The scopes requested besides `openid`.
    pub scopes: Vec<String>,
    /// Audiences that an ID token may name besides the client.
    pub trusted_audiences: Vec<String>,
    /// Whether the client secret goes into the request's body instead of a Basic header; None follows discovery.
    pub secret_in_body: Option<bool>,
}

impl Default for OidcOptions {
    fn default() -> Self {
        OidcOptions {
            login_claims: vec!["email".to_owned()],
            trust_logins: false,
            scopes: vec!["email".to_owned()],
            trusted_audiences: Vec::new(),
            secret_in_body: None,
        }
    }
}
