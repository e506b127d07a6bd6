//! OPC UA endpoint selection and connection error diagnosis.

use crate::error::AdapterError;
use crate::options::{Policy, Security, Server};
use crate::pki::Pki;
use millpool_agent_core::address::HostPort;
use millpool_agent_core::identity::Identity;
use millpool_messages::{Message, msg};
use opcua_crypto::{CertificateStore, SecurityPolicy, X509};
use opcua_types::{EndpointDescription, MessageSecurityMode, UserTokenPolicy, UserTokenType};
use std::time::Duration;
use url::Url;

/// Validation errors of a trusted certificate, by status code.
fn certificate_errors() -> [(&'static str, Message); 3] {
    [
        ("BadCertificateHostNameInvalid", msg!("agent-certificate-host", "is not valid for this address")),
        ("BadCertificateTimeInvalid", msg!("agent-certificate-dates", "has expired or is not valid yet")),
        ("BadCertificateUriInvalid", msg!("agent-certificate-uri", "has a different application URI")),
    ]
}

/// The acceptable policies, best first, and the mode.
fn wanted(security: Security) -> (&'static [SecurityPolicy], MessageSecurityMode) {
    use SecurityPolicy::{Aes128Sha256RsaOaep, Aes256Sha256RsaPss, Basic256Sha256};
    let (policy, sign_only) = match security {
        Security::None => return (&[SecurityPolicy::None], MessageSecurityMode::None),
        Security::Basic256Sha256 { .. } => (Policy::Any, false),
        Security::Chosen { policy, sign_only, .. } => (policy, sign_only),
    };
    let policies: &[_] = match policy {
        Policy::Any => &[Basic256Sha256, Aes256Sha256RsaPss, Aes128Sha256RsaOaep],
        Policy::Aes128 => &[Aes128Sha256RsaOaep],
        Policy::Aes256 => &[Aes256Sha256RsaPss],
    };
    (policies, if sign_only { MessageSecurityMode::Sign } else { MessageSecurityMode::SignAndEncrypt })
}

/// Whether a password would cross the network encrypted, by the channel or by the token's own policy.
fn hides_password(token: &UserTokenPolicy, mode: MessageSecurityMode) -> bool {
    match token.security_policy_uri.as_ref() {
        "" => mode != MessageSecurityMode::None,
        uri => match SecurityPolicy::from_uri(uri) {
            SecurityPolicy::Unknown => false,
            SecurityPolicy::None => mode == MessageSecurityMode::SignAndEncrypt,
            _ => true,
        },
    }
}

/// The best endpoint for the configured security and identity, with only the token policy to use. It gets the configured
/// URL, because servers announce host names that others cannot resolve.
pub(super) fn choose(
    offered: &[EndpointDescription],
    server: &Server,
) -> Result<EndpointDescription, AdapterError> {
    let (policies, mode) = wanted(server.security);
    let with = |policy: &SecurityPolicy| {
        let uri = policy.to_uri();
        offered
            .iter()
            .filter(move |offer| offer.security_policy_uri.as_ref() == uri && offer.security_mode == mode)
    };
    let deprecated = [SecurityPolicy::Basic256, SecurityPolicy::Basic128Rsa15];
    let fitting: Vec<_> =
        policies.iter().chain(deprecated.iter().filter(|_| server.allow_deprecated)).flat_map(with).collect();
    if fitting.is_empty() {
        return Err(AdapterError::Endpoint {
            wanted: format!("{} {mode:?}", policies[0]),
            there: list(offered),
        });
    }
    let is_anonymous = server.identity == Identity::Anonymous && server.user_certificate.is_none();
    let usable = |token: &&UserTokenPolicy| match token.token_type {
        UserTokenType::Anonymous => is_anonymous,
        UserTokenType::Certificate => server.user_certificate.is_some(),
        UserTokenType::UserName => server.identity != Identity::Anonymous && hides_password(token, mode),
        _ => false,
    };
    for offer in &fitting {
        let token = offer.user_identity_tokens.iter().flatten().find(usable);
        if token.is_some() || (is_anonymous && offer.user_identity_tokens.is_none()) {
            let user_identity_tokens = token.map(|token| vec![token.clone()]);
            return Ok(EndpointDescription {
                endpoint_url: server.url.as_str().into(),
                user_identity_tokens,
                ..(*offer).clone()
            });
        }
    }
    let tokens = fitting.iter().flat_map(|offer| offer.user_identity_tokens.iter().flatten());
    let accepts = |kind| tokens.clone().any(|token| token.token_type == kind);
    let why = match (is_anonymous, accepts(UserTokenType::UserName)) {
        _ if server.user_certificate.is_some() => msg!(
            "agent-no-user-certificates",
            "the server does not accept user certificates on this endpoint"
        ),
        (_, false) if accepts(UserTokenType::Certificate) => {
            msg!("agent-needs-user-certificate", "the server requires a user certificate")
        }
        (true, true) => {
            msg!("agent-needs-password", "the server requires a user and a password")
        }
        (false, true) => msg!(
            "agent-password-unencrypted",
            "the server would receive the password unencrypted, so it was not sent; use an \
             encrypted endpoint"
        ),
        (false, false) => {
            msg!("agent-no-user-names", "the server does not accept user names on this endpoint")
        }
        (true, false) => msg!(
            "agent-no-identity",
            "the server accepts neither anonymous sessions nor user names on this endpoint"
        ),
    };
    Err(AdapterError::Denied(why))
}

fn list(endpoints: &[EndpointDescription]) -> String {
    let describe = |endpoint: &EndpointDescription| {
        let policy = endpoint.security_policy_uri.as_ref();
        format!("{} {:?}", policy.rsplit_once('#').map_or(policy, |(_, name)| name), endpoint.security_mode)
    };
    let each: Vec<_> = endpoints.iter().map(describe).collect();
    if each.is_empty() { "none".to_owned() } else { each.join(", ") }
}

/// The library reports every failure to connect alike, so the operating system is asked for the cause.
pub(super) async fn unreachable(url: &str, error: opcua_types::Error) -> AdapterError {
    let Some(address) = Url::parse(url).ok().as_ref().and_then(HostPort::within) else { return error.into() };

    match tokio::time::timeout(Duration::from_secs(1), tokio::net::TcpStream::connect(address.to_string()))
        .await
    {
        Ok(Err(cause)) => AdapterError::Refused(msg!(
            "agent-connect",
            "cannot connect to {address}: {cause}",
            address,
            cause
        )),
        _ => error.into(),
    }
}

/// Names the cause behind a status code with which opening a session failed.
pub(super) fn explain(trouble: AdapterError, endpoint: &EndpointDescription, pki: &Pki) -> AdapterError {
    let why = trouble.to_string();
    let show = |path: std::path::PathBuf| path.display().to_string();
    let certificate = X509::from_byte_string(&endpoint.server_certificate).ok();
    let is_rejected =
        certificate.is_some_and(|own| pki.rejected().join(CertificateStore::cert_file_name(&own)).exists());
    if is_rejected && endpoint.security_mode != MessageSecurityMode::None {
        return AdapterError::Untrusted { why, rejected: show(pki.rejected()), trusted: show(pki.trusted()) };
    }
    if let Some((_, why)) = certificate_errors().into_iter().find(|(code, _)| why.contains(code)) {
        return AdapterError::Certificate { why };
    }
    if why.contains("BadSecurityChecksFailed") || why.contains("BadCertificateUntrusted") {
        return AdapterError::NotTrustedThere { why, certificate: show(pki.certificate()) };
    }
    if why.contains("BadUserAccessDenied") || why.contains("BadIdentityToken") {
        return AdapterError::Denied(msg!(
            "agent-password-rejected",
            "the server rejected the user or the password ({why})",
            why
        ));
    }
    trouble
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::CHANNEL_LIFETIME;
    use millpool_agent_core::identity::Password;

    use MessageSecurityMode::{Sign, SignAndEncrypt};
    use SecurityPolicy::{Aes128Sha256RsaOaep as Aes128, Basic256Sha256};

    fn offer(
        policy: SecurityPolicy,
        security_mode: MessageSecurityMode,
        tokens: &[&str],
    ) -> EndpointDescription {
        let token = |uri: &&str| UserTokenPolicy {
            token_type: UserTokenType::UserName,
            security_policy_uri: (*uri).into(),
            ..Default::default()
        };
        let user_identity_tokens = Some(tokens.iter().map(token).collect());
        EndpointDescription {
            security_policy_uri: policy.to_uri().into(),
            security_mode,
            user_identity_tokens,
            ..Default::default()
        }
    }

    fn server(security: Security) -> Server {
        let identity = Identity::User { name: "op".into(), password: Password::new("trial") };
        Server {
            url: String::new(),
            security,
            identity,
            interval: Duration::ZERO,
            channel_lifetime: CHANNEL_LIFETIME,
            allow_deprecated: false,
            user_certificate: None,
        }
    }

    #[test]
    fn the_default_takes_an_aes_policy_but_never_sign_mode() {
        let offered = [offer(Basic256Sha256, Sign, &[""]), offer(Aes128, SignAndEncrypt, &[""])];
        let default = server(Security::Basic256Sha256 { pinned: false });
        assert_eq!(choose(&offered, &default).unwrap().security_policy_uri.as_ref(), Aes128.to_uri());
        assert!(matches!(choose(&offered[..1], &default), Err(AdapterError::Endpoint { .. })));
        let signing = server(Security::Chosen { policy: Policy::Any, sign_only: true, pinned: false });
        assert_eq!(choose(&offered, &signing).unwrap().security_mode, Sign);
        let anonymous = Server { identity: Identity::Anonymous, ..default };
        assert!(choose(&offered, &anonymous).unwrap_err().to_string().contains("requires a user"));
    }

    #[test]
    fn a_password_is_sent_on_an_unsecured_channel_only_if_its_token_policy_encrypts_it() {
        let chosen = |tokens: &[&str]| {
            choose(&[offer(SecurityPolicy::None, MessageSecurityMode::None, tokens)], &server(Security::None))
        };
        let plain = SecurityPolicy::None.to_uri();
        assert!(matches!(chosen(&["", plain, "urn:unknown"]), Err(AdapterError::Denied(_))));
        let tokens = chosen(&[plain, Basic256Sha256.to_uri()]).unwrap().user_identity_tokens.unwrap();
        assert_eq!(
            tokens.iter().map(|token| token.security_policy_uri.as_ref()).collect::<Vec<_>>(),
            [Basic256Sha256.to_uri()]
        );
    }
}
