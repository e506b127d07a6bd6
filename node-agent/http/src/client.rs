//! Requests JSON documents, and selects a machine's values from them.

use millpool_agent_core::fault::Fault;
use millpool_agent_core::identity::Identity;
use millpool_agent_core::polling::{Device, Sample};
use millpool_agent_core::text::cut;
use millpool_agent_core::{json, recording, tls};
use millpool_messages::{Message, msg};
use reqwest::{RequestBuilder, StatusCode};
use serde_json::Value as Json;
use std::collections::BTreeSet;
use std::error::Error;
use std::time::Duration;

/// The largest response.
const BODY_BYTES_MAX: usize = 1 << 20;
/// A longer value is unreadable.
const VALUE_BYTES_MAX: usize = 1_000;

#[derive(Clone, Debug)]
pub(crate) struct Endpoint {
    /// The start of every request's URL, without a final slash.
    pub url: String,
    pub ca_pem: Option<Vec<u8>>,
    pub identity: Identity,
}

/// One value in one document.
#[derive(Clone, Debug)]
pub(crate) struct Field {
    pub path: String,
    pub selector: String,
    pub decides_state: bool,
    /// The control may lack it.
    pub is_optional: bool,
}

impl Field {
    fn select(&self, document: &Json) -> Result<Option<String>, Fault> {
        let value = json::values(document, &self.selector).pop().ok_or_else(|| {
            let names: Vec<_> = json::fields(document, 12).into_iter().map(|(name, _)| name).collect();
            let (field, fields) = (&self.selector, cut(&names.join(", "), 300).to_owned());
            fault(
                "missing_field",
                &self.path,
                msg!(
                    "agent-http-no-field",
                    "it has no field {field}; its fields include {fields}",
                    field,
                    fields
                ),
            )
        })?;
        Ok(value.map(|text| text.trim().to_owned()).filter(|text| text.len() <= VALUE_BYTES_MAX))
    }
}

fn fault(code: &str, path: &str, cause: Message) -> Fault {
    let remedy = match code {
        "access_denied" => msg!(
            "agent-http-denied-remedy",
            "set user and password_file to an account that the server accepts"
        ),
        "certificate" => msg!(
            "agent-http-certificate-remedy",
            "set ca_file to the server's CA, and use a host name that its certificate has"
        ),
        _ => {
            msg!("agent-http-remedy", "check the control, url, timeout_ms, and each signal's path and field")
        }
    };
    Fault::new(code, msg!("agent-http-failed", "GET {path}: {cause}", path, cause), remedy)
}

pub(crate) struct Client {
    endpoint: Endpoint,
    http: reqwest::Client,
}

impl Client {
    pub fn new(endpoint: Endpoint, timeout: Duration) -> reqwest::Result<Self> {
        millpool_tls::install_provider();
        let builder = reqwest::Client::builder()
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .timeout(timeout);
        let builder = match endpoint.ca_pem.as_ref().and_then(|ca_pem| tls::config(ca_pem, None)) {
            Some(config) => builder.tls_backend_preconfigured(config),
            None => builder.tls_certs_only([]),
        };
        Ok(Self { endpoint, http: builder.build()? })
    }

    pub async fn get(&self, path: &str) -> Result<Json, Fault> {
        let sent = match self.request(path).send().await {
            // The server may have closed an idle connection.
            Err(error) if !error.is_timeout() && !error.is_connect() => self.request(path).send().await,
            sent => sent,
        };
        let mut response = sent.map_err(|error| self.transport_fault(path, &error))?;
        let status = response.status();
        if !status.is_success() {
            let is_denied = matches!(status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN);
            let code = if is_denied { "access_denied" } else { "bad_response" };
            return Err(fault(code, path, msg!("agent-http-status", "HTTP status {status}", status)));
        }
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(|error| self.transport_fault(path, &error))? {
            if body.len() + chunk.len() > BODY_BYTES_MAX {
                let cause = msg!(
                    "agent-http-too-large",
                    "the response exceeds {bytes} bytes",
                    bytes = BODY_BYTES_MAX
                );
                return Err(fault("bad_response", path, cause));
            }
            body.extend_from_slice(&chunk);
        }
        recording::reply(path, &body);

        json::parse(&body).map_err(|error| {
            fault(
                "bad_response",
                path,
                msg!("agent-http-not-json", "the response is not JSON ({error})", error),
            )
        })
    }

    fn request(&self, path: &str) -> RequestBuilder {
        let request = self.http.get(format!("{}{path}", self.endpoint.url));
        let request = request.header("accept", "application/json").header("cache-control", "no-cache");
        match &self.endpoint.identity {
            Identity::User { name, password } => request.basic_auth(name, Some(password.as_str())),
            Identity::Anonymous => request,
        }
    }

    fn transport_fault(&self, path: &str, error: &reqwest::Error) -> Fault {
        let cause = std::iter::successors(error.source(), |&cause| cause.source())
            .last()
            .unwrap_or(error)
            .to_string();
        if error.is_timeout() {
            fault("no_connection", path, msg!("agent-http-late", "no complete response within timeout_ms"))
        } else if cause.contains("peer certificate") {
            fault("certificate", path, Message::verbatim(cause))
        } else if error.is_connect() {
            Fault::cannot_connect(&self.endpoint.url, &cause)
        } else {
            fault("bad_response", path, Message::verbatim(cause))
        }
    }
}

impl Device for Client {
    type Query = Vec<Field>;

    /// Requests each path once. The poll fails only if the state depends on a failed request.
    async fn poll(&mut self, fields: &mut Vec<Field>) -> Result<Sample, Fault> {
        let mut sample = Sample { values: vec![None; fields.len()], faults: Vec::new() };
        let paths: BTreeSet<_> = fields.iter().map(|field| field.path.as_str()).collect();
        for path in paths {
            let document = self.get(path).await;
            for (field, value) in
                fields.iter().zip(&mut sample.values).filter(|(field, _)| field.path == path)
            {
                match document.as_ref().map_err(Fault::clone).and_then(|document| field.select(document)) {
                    Ok(selected) => *value = selected,
                    Err(_) if field.is_optional => {}
                    Err(fault) if field.decides_state && document.is_err() => return Err(fault),
                    Err(fault) => sample.faults.push(fault),
                }
            }
        }
        sample.faults.dedup();
        Ok(sample)
    }
}
