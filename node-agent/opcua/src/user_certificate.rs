//! X.509 user identities.

use millpool_agent_core::settings::Problems;
use opcua_client::IdentityToken;
use opcua_crypto::{PrivateKey, X509};
use std::path::Path;

/// An X.509 user identity.
#[derive(Clone, PartialEq, Eq)]
pub struct UserCertificate {
    certificate: Vec<u8>,
    key_pem: Vec<u8>,
}

impl std::fmt::Debug for UserCertificate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("UserCertificate").finish_non_exhaustive()
    }
}

impl UserCertificate {
    /// Reads and checks `user_cert_file` and `user_key_file`.
    pub(crate) fn read(field: &str, certificate: &Path, key: &Path, problems: &mut Problems) -> Option<Self> {
        let (certificate_field, key_field) =
            (format!("{field}.user_cert_file"), format!("{field}.user_key_file"));
        let user = Self {
            certificate: problems.file(&certificate_field, certificate)?,
            key_pem: problems.file(&key_field, key)?,
        };
        if PrivateKey::from_pem(&user.key_pem).is_err() {
            return problems.wrong(&key_field, key, "an RSA private key in PEM, without a passphrase");
        }
        user.token().or_else(|| {
            problems.wrong(&certificate_field, certificate, "an X.509 certificate in DER or PEM")
        })?;
        Some(user)
    }

    pub(crate) fn token(&self) -> Option<IdentityToken> {
        let certificate = X509::from_der(&self.certificate).or_else(|_| X509::from_pem(&self.certificate));
        Some(IdentityToken::new_x509(certificate.ok()?, PrivateKey::from_pem(&self.key_pem).ok()?))
    }
}
