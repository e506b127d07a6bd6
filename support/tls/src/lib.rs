//! The cryptography behind Millpool's TLS connections. This crate is internal.

use rustls::crypto::CryptoProvider;
use workspace_hack as _;

/// The cipher suites and key exchanges, from `ring`.
#[expect(deprecated, reason = "ring has no post-quantum key exchange; see Dependencies in ARCHITECTURE.md")]
pub fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Makes [`provider`] the process's default, unless it has one. `reqwest` needs a default to build a client.
pub fn install_provider() {
    let _ = provider().install_default();
}
