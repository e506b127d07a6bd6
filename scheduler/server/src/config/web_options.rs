//! Settings for reverse proxies, and for the differences between identity providers.

use super::{BadSetting, Settings, bad};
use millpool_scheduler_http::{OidcOptions, TrustedProxies};

pub(super) fn trusted_proxies(s: &Settings) -> Result<TrustedProxies, BadSetting> {
    let Some(list) = &s.web_trusted_proxies else { return Ok(TrustedProxies::default()) };

    let accepted = "IP addresses or networks, separated by commas, such as 10.0.0.9,10.1.0.0/24";
    list.parse().map_err(|entry: String| bad("web_trusted_proxies", entry, accepted))
}

pub(super) fn is_demo(s: &Settings) -> Result<bool, BadSetting> {
    let is_demo = s.demo == Some(true);
    if is_demo && s.insecure_dev != Some(true) {
        return Err(bad("demo", true, "false; only demonstrations with insecure_dev show the banner"));
    }
    Ok(is_demo)
}

pub(super) fn oidc(s: &Settings) -> Result<OidcOptions, BadSetting> {
    let mut oidc =
        OidcOptions { trust_logins: s.oidc_trust_logins.unwrap_or(false), ..OidcOptions::default() };
    if let Some(list) = &s.oidc_login_claims {
        oidc.login_claims = words(list);
        let is_usable = |claim: &String| oidc.trust_logins || claim == "email" || claim == "phone_number";
        if oidc.login_claims.is_empty() || !oidc.login_claims.iter().all(is_usable) {
            let accepted = "email, phone_number or both; other claims are never marked as verified, so they need oidc_trust_logins";
            return Err(bad("oidc_login_claims", list, accepted));
        }
    }
    let scope = |claim: &String| match claim.as_str() {
        "email" => "email",
        "phone_number" => "phone",
        _ => "profile",
    };
    oidc.scopes = match &s.oidc_scopes {
        Some(list) => words(list).into_iter().filter(|scope| scope != "openid").collect(),
        None => oidc.login_claims.iter().map(scope).map(str::to_owned).collect(),
    };
    oidc.scopes.sort();
    oidc.scopes.dedup();
    oidc.trusted_audiences = words(s.oidc_trusted_audiences.as_deref().unwrap_or_default());
    oidc.secret_in_body = match s.oidc_client_auth.as_deref().unwrap_or("auto") {
        "auto" => None,
        "client_secret_basic" => Some(false),
        "client_secret_post" => Some(true),
        other => {
            return Err(bad("oidc_client_auth", other, "auto, client_secret_basic or client_secret_post"));
        }
    };
    Ok(oidc)
}

fn words(list: &str) -> Vec<String> {
    list.split([',', '，', ' ']).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}
