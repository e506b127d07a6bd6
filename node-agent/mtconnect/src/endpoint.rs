//! HTTP requests to an MTConnect agent, with TLS and basic authentication where it needs them.

use crate::document::DOCUMENT_BYTES_MAX;
use crate::error::AdapterError;
use millpool_agent_core::identity::Identity;
use millpool_agent_core::text::cut;
use millpool_agent_core::{recording, tls};
use millpool_messages::{Message, msg};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::{Certificate, Client, Response, StatusCode};
use std::time::Duration;

/// Connection timeout.
pub(crate) const CONNECT_MAX: Duration = Duration::from_secs(5);

/// A document that is not streamed must be here whole within this.
pub(crate) const DOCUMENT_MAX: Duration = Duration::from_secs(20);

/// What an MTConnect agent needs beside its address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// The authorities that may have signed its certificate, PEM; for https.
    pub ca_pem: Option<Vec<u8>>,
    /// The user for basic authentication.
    pub identity: Identity,
}

/// An MTConnect agent.
#[derive(Clone, Debug)]
pub struct Endpoint {
    url: String,
    client: Client,
    identity: Identity,
}

/// A client that trusts only the given authorities, and uses no proxy and follows no redirect.
pub(super) fn client(ca_pem: Option<&[u8]>) -> Result<Client, reqwest::Error> {
    millpool_tls::install_provider();
    let builder = match ca_pem.and_then(|ca_pem| tls::config(ca_pem, None)) {
        Some(config) => Client::builder().tls_backend_preconfigured(config),
        // Trusts nobody, or reports what is wrong with the file.
        None => Client::builder()
            .tls_certs_only(ca_pem.map(Certificate::from_pem_bundle).transpose()?.unwrap_or_default()),
    };
    builder
        .no_proxy()
        .redirect(reqwest::redirect::Policy::none())
        .connect_timeout(CONNECT_MAX)
        .tcp_nodelay(true)
        .build()
}

/// Whether PEM text holds certificates that a client can trust.
pub(crate) fn is_authority(ca_pem: &[u8]) -> bool {
    Certificate::from_pem_bundle(ca_pem).is_ok_and(|all| !all.is_empty()) && client(Some(ca_pem)).is_ok()
}

impl Endpoint {
    /// The agent at `url`. `client` must trust the authority in `access`.
    pub fn new(url: &str, client: Client, access: Option<&Access>) -> Self {
        let identity = access.map_or(Identity::Anonymous, |access| access.identity.clone());
        Self { url: url.to_owned(), client, identity }
    }

    /// Requests a whole document.
    pub(crate) async fn get(&self, path: &str) -> Result<String, AdapterError> {
        let text = whole(self.ask(path, DOCUMENT_MAX).await?).await?;
        recording::reply(path, text.as_bytes());
        Ok(text)
    }

    pub(super) async fn ask(&self, path: &str, within: Duration) -> Result<Response, AdapterError> {
        let mut request = self.client.get(format!("{}/{path}", self.url));
        if let Identity::User { name, password } = &self.identity {
            request = request.basic_auth(name, Some(password.as_str()));
        }
        let sent = tokio::time::timeout(within, request.send()).await;
        let response = sent.map_err(|_| AdapterError::TooLate(within))?.map_err(|error| http(&error))?;
        match response.status() {
            status @ (StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) => Err(AdapterError::Denied(status)),
            _ => Ok(response),
        }
    }
}

/// The whole of an answer, up to the limit. Refusals come as documents too, whatever the status.
pub(super) async fn whole(mut response: Response) -> Result<String, AdapterError> {
    let status = response.status();
    let read = async {
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(|error| http(&error))? {
            if body.len() + chunk.len() > DOCUMENT_BYTES_MAX {
                return Err(AdapterError::TooLarge);
            }
            body.extend_from_slice(&chunk);
        }
        Ok(body)
    };
    let body =
        tokio::time::timeout(DOCUMENT_MAX, read).await.map_err(|_| AdapterError::TooLate(DOCUMENT_MAX))??;
    let text = text(&body);
    if !status.is_success() && !text.contains("MTConnectError") {
        return Err(AdapterError::Http(msg!("agent-http-status", "HTTP status {status}", status)));
    }
    Ok(text)
}

/// Decodes a document. Invalid bytes, such as a GBK alarm text, are replaced and spoil only their own value.
pub(super) fn text(bytes: &[u8]) -> String {
    encoding_rs::UTF_8.decode(bytes).0.into_owned()
}

pub(super) fn http(error: &reqwest::Error) -> AdapterError {
    let mut words = error.to_string();
    let mut source = std::error::Error::source(error);
    while let Some(cause) = source {
        words = format!("{words}: {cause}");
        source = cause.source();
    }
    let words = cut(&words, 500).to_owned();
    if words.contains("peer certificate") {
        AdapterError::Certificate(words)
    } else {
        AdapterError::Http(Message::verbatim(words))
    }
}

/// A device's name in a URL.
pub(crate) fn encode(name: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

    utf8_percent_encode(name, ESCAPED).to_string()
}
