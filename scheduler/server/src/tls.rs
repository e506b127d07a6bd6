//! TLS for all listeners and for calls to peers, with certificates that are reloaded when their files change.

use crate::certificate;
use crate::config::Config;
use crate::connections::Connection;
use crate::consensus::{Transport, limits};
use crate::failed::{Failed, unread};
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _};
use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::server::{ClientHello, ResolvesServerCert, WebPkiClientVerifier};
use rustls::sign::CertifiedKey;
use rustls::{RootCertStore, ServerConfig};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use tonic::transport::{Certificate, ClientTlsConfig, Identity};
use x509_cert::der::Decode as _;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
const RELOAD_EVERY: Duration = Duration::from_secs(2);

/// A certificate and its key, as last loaded.
#[derive(Debug)]
pub(crate) struct Renewable {
    /// The settings that name the certificate and the key, and their files.
    files: [(&'static str, PathBuf); 2],
    current: watch::Sender<Arc<CertifiedKey>>,
}

impl ResolvesServerCert for Renewable {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.current.borrow().clone())
    }
}

impl Renewable {
    pub(crate) fn open(files: [(&'static str, PathBuf); 2]) -> Result<(Arc<Self>, Identity), Failed> {
        let (key, identity) = load(&files)?;
        Ok((Arc::new(Renewable { files, current: watch::Sender::new(key) }), identity))
    }

    /// When the first certificate of the chain in use expires, seconds since the Unix epoch.
    pub(crate) fn expires_at(&self) -> Option<u64> {
        self.current.borrow().cert.iter().filter_map(expiry).min()
    }

    /// A listener's configuration. With `client_ca`, only holders of its certificates can connect.
    pub(crate) fn server(
        self: &Arc<Self>,
        protocols: &[&str],
        client_ca: Option<&[u8]>,
    ) -> Result<Arc<ServerConfig>, Failed> {
        let provider = Arc::new(millpool_tls::provider());
        let verifier = match client_ca {
            None => WebPkiClientVerifier::no_client_auth(),
            Some(pem) => {
                let mut roots = RootCertStore::empty();
                roots.add_parsable_certificates(CertificateDer::pem_slice_iter(pem).flatten());
                let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone());
                verifier.build().map_err(|e| Failed::Tls(format!("peer_ca: {e}")))?
            }
        };
        let mut config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .map_err(|e| Failed::Tls(e.to_string()))?
            .with_client_cert_verifier(verifier)
            .with_cert_resolver(self.clone());
        config.alpn_protocols = protocols.iter().map(|name| name.as_bytes().to_vec()).collect();
        Ok(Arc::new(config))
    }

    /// Reloads the files when they change. A new certificate is used only if it fits its key, has
    /// not expired, and `adopt` accepts it.
    pub(crate) async fn reload_on_change(self: Arc<Self>, adopt: impl Fn(Identity) -> Result<(), String>) {
        let (setting, mut reported) = (self.files[0].0, None);
        loop {
            let current = self.current.borrow().clone();
            report_expiry(setting, self.expires_at());
            tokio::time::sleep(RELOAD_EVERY).await;
            let reloaded = load(&self.files).map_err(|e| e.to_string()).and_then(|(key, identity)| {
                if key.cert != current.cert {
                    if key.cert.first().and_then(expiry).is_some_and(|at| at < UnixTime::now().as_secs()) {
                        return Err(format!("the new {setting} has expired"));
                    }
                    adopt(identity)?;
                    self.current.send_replace(key);
                    tracing::info!("reloaded {setting}");
                }
                Ok(())
            });
            let failure = reloaded.err();
            if let (Some(why), None) = (&failure, &reported) {
                tracing::error!("the previous certificate stays in use: {why}");
            }
            reported = failure;
        }
    }
}

fn read(setting: &'static str, file: &Path) -> Result<Vec<u8>, Failed> {
    millpool_files::read(file).map_err(|source| unread(setting, file, source))
}

fn load([cert, key]: &[(&'static str, PathBuf); 2]) -> Result<(Arc<CertifiedKey>, Identity), Failed> {
    let (cert_pem, key_pem) = (read(cert.0, &cert.1)?, read(key.0, &key.1)?);
    let parsed = certified_key(&cert_pem, &key_pem).map_err(|e| {
        Failed::Tls(format!("{} {} and {} {}: {e}", cert.0, cert.1.display(), key.0, key.1.display()))
    })?;
    Ok((Arc::new(parsed), Identity::from_pem(cert_pem, key_pem)))
}

/// A chain with its key. It fails if they do not belong together.
pub(crate) fn certified_key(chain_pem: &[u8], key_pem: &[u8]) -> anyhow::Result<CertifiedKey> {
    let chain = CertificateDer::pem_slice_iter(chain_pem).collect::<Result<_, _>>()?;
    Ok(CertifiedKey::from_der(chain, PrivateKeyDer::from_pem_slice(key_pem)?, &millpool_tls::provider())?)
}

/// A new private key. The curve is named because an ACME account needs P-256, which is not the library's default.
pub(crate) fn new_key() -> Result<KeyPair, rcgen::Error> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)
}

/// When a certificate becomes valid and when it expires, seconds since the Unix epoch.
pub(crate) fn validity(der: &CertificateDer<'_>) -> Option<(u64, u64)> {
    let certificate = x509_cert::Certificate::from_der(der).ok()?;
    let validity = certificate.tbs_certificate().validity();
    Some((validity.not_before.to_unix_duration().as_secs(), validity.not_after.to_unix_duration().as_secs()))
}

fn expiry(der: &CertificateDer<'_>) -> Option<u64> {
    validity(der).map(|(_, expires_at)| expires_at)
}

fn report_expiry(setting: &'static str, at: Option<u64>) {
    if let Some(at) = at {
        metrics::gauge!("millpool_certificate_expiry_timestamp_seconds", "setting" => setting).set(at as f64);
    }
}

/// TLS of the public and the peer listener, and of calls to peers.
pub(crate) struct NodeTls {
    pub(crate) public: Arc<ServerConfig>,
    pub(crate) peers: Arc<ServerConfig>,
    pub(crate) own: Arc<Renewable>,
    identity: Identity,
    ca: Vec<u8>,
}

impl NodeTls {
    /// None if the node has no certificate.
    pub(crate) fn of(config: &Config) -> Result<Option<Self>, Failed> {
        let Some(tls) = &config.tls else { return Ok(None) };
        let (own, identity) =
            Renewable::open([("tls_cert", tls.cert.clone()), ("tls_key", tls.key.clone())])?;
        let ca = tls.peer_ca.as_ref().map(|file| read("peer_ca", file)).transpose()?;
        let (public, peers) = (own.server(&["h2"], None)?, own.server(&["h2"], ca.as_deref())?);
        Ok(Some(NodeTls { public, peers, own, identity, ca: ca.unwrap_or_default() }))
    }

    /// The CA file, unless it also holds a key.
    pub(crate) fn public_ca(&self) -> Option<String> {
        String::from_utf8(self.ca.clone()).ok().filter(|pem| !pem.contains("PRIVATE KEY"))
    }

    /// When the first of the CAs expires, seconds since the Unix epoch.
    pub(crate) fn ca_expires_at(&self) -> Option<u64> {
        CertificateDer::pem_slice_iter(&self.ca).flatten().filter_map(|ca| expiry(&ca)).min()
    }

    /// Starts following the files, and returns the transport to peers.
    pub(crate) fn start(&self, config: Config) -> Transport {
        report_expiry("peer_ca", self.ca_expires_at());
        // A frozen host accepts the connection and never responds.
        let base = ClientTlsConfig::new()
            .ca_certificate(Certificate::from_pem(&self.ca))
            .timeout(limits::CONNECT_DEADLINE);
        let (renewed, client) = watch::channel(base.clone().identity(self.identity.clone()));
        tokio::spawn(self.own.clone().reload_on_change(move |identity| {
            certificate::check(&config)?;
            renewed.send_replace(base.clone().identity(identity));
            Ok(())
        }));
        Transport::tls(client)
    }
}

/// The connections that complete a handshake. The listener's connection limit bounds the handshakes in progress.
pub(crate) fn accept(
    incoming: impl Stream<Item = io::Result<Connection>> + Send + 'static,
    config: Arc<ServerConfig>,
) -> BoxStream<'static, io::Result<TlsStream<Connection>>> {
    let handshakes = incoming.map(move |connection| {
        let acceptor = TlsAcceptor::from(config.clone());
        tokio::spawn(
            async move { tokio::time::timeout(HANDSHAKE_TIMEOUT, acceptor.accept(connection?)).await? },
        )
    });
    let secured = handshakes.buffer_unordered(usize::MAX).filter_map(|done| async {
        done.ok()?.inspect_err(|error| tracing::debug!(%error, "a TLS handshake failed")).ok()
    });
    secured.map(Ok).boxed()
}
