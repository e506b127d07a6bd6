//! One signed request to a receiver.

use super::file::{Format, Webhook};
use super::message::Message;
use anyhow::{Context as _, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use reqwest::{Client, Error};
use ring::hmac;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(10);
const RESPONSE_BYTES_MAX: usize = 4096;

/// A client that reaches only the host in the URL: it uses no proxy and follows no redirect.
pub(super) fn client() -> Result<Client> {
    // It fails only if a provider is installed already.
    let _ = rustls::crypto::ring::default_provider().install_default();
    Ok(Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none()).timeout(TIMEOUT).build()?)
}

pub(super) async fn send(client: &Client, webhook: &Webhook, message: &Message) -> Result<()> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &webhook.key);
    let sign = |content: &[u8]| BASE64_STANDARD.encode(hmac::sign(&key, content));
    let (Message { id, body, .. }, now, mut url) = (message, jiff::Timestamp::now(), webhook.url.clone());
    let request = match webhook.format {
        Format::Json => {
            client.post(url).header("webhook-id", id).header("webhook-timestamp", now.as_second()).header(
                "webhook-signature",
                format!("v1,{}", sign(format!("{id}.{}.{body}", now.as_second()).as_bytes())),
            )
        }
        Format::Dingtalk => {
            let ms = now.as_millisecond().to_string();
            let signature = sign(&[ms.as_bytes(), b"\n", &webhook.key].concat());
            url.query_pairs_mut().append_pair("timestamp", &ms).append_pair("sign", &signature);
            client.post(url)
        }
        Format::Wecom => client.post(url),
    };
    let request = request.header("content-type", "application/json; charset=utf-8").body(body.clone());
    let mut response = request.send().await.map_err(Error::without_url)?;
    ensure!(response.status().is_success(), "the receiver responded with {}", response.status());
    if webhook.format == Format::Json {
        return Ok(());
    }
    // Both chat services report errors with status 200.
    let mut bytes = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(Error::without_url)? {
        bytes.extend(chunk);
        ensure!(
            bytes.len() <= RESPONSE_BYTES_MAX,
            "the response is too long for a chat robot's; check url and format"
        );
    }
    let verdict: serde_json::Value =
        serde_json::from_slice(&bytes).context("the response is not a chat robot's; check url and format")?;
    ensure!(
        verdict["errcode"] == 0,
        "the robot responded with errcode {}: {}",
        verdict["errcode"],
        verdict["errmsg"]
    );
    Ok(())
}
