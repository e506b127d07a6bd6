//! One signed request to a receiver.

use super::file::{Format, Webhook};
use super::message::Message;
use anyhow::{Context as _, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use jiff::Timestamp;
use reqwest::{Client, Error, RequestBuilder, Response, StatusCode};
use ring::hmac;
use serde_json::Value;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(30);
/// The longest `Retry-After` that is obeyed.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3600);
/// How long DingTalk blocks a robot that has sent too much.
const DINGTALK_BLOCK: Duration = Duration::from_secs(600);
/// Feishu counts messages by the minute.
const FEISHU_BLOCK: Duration = Duration::from_secs(60);
const RESPONSE_BYTES_MAX: usize = 4096;

/// A client that reaches only the host in the URL: it uses no proxy and follows no redirect.
pub(super) fn client() -> Result<Client> {
    millpool_tls::install_provider();
    Ok(Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none()).timeout(TIMEOUT).build()?)
}

/// A request that did not deliver its message.
pub(super) struct Failure {
    pub(super) kind: Kind,
    pub(super) cause: String,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Kind {
    /// The same request may succeed later, after at least this pause.
    Temporary(Duration),
    /// The robot will never accept this text, but may accept others.
    Content,
    /// The receiver wants no more requests.
    Gone,
}

pub(super) async fn send(client: &Client, webhook: &Webhook, message: &Message) -> Result<(), Failure> {
    let temporary =
        |error: anyhow::Error| Failure { kind: Kind::Temporary(Duration::ZERO), cause: format!("{error:#}") };
    let response = signed(client, webhook, message)
        .send()
        .await
        .map_err(|error| temporary(error.without_url().into()))?;
    let status = response.status();
    // Feishu also explains a 400 in its body, and it need not be about the text.
    let is_explained = webhook.format == Format::Feishu && status == StatusCode::BAD_REQUEST;
    if !status.is_success() && !is_explained {
        let header = response.headers().get("retry-after").and_then(|value| value.to_str().ok());
        let pause = header.and_then(|text| retry_after(text, Timestamp::now())).unwrap_or_default();
        let kind = classify_status(webhook.format, status).unwrap_or(Kind::Temporary(pause));
        return Err(Failure { kind, cause: format!("the receiver responded with {status}") });
    }
    if webhook.format == Format::Json {
        return Ok(());
    }
    // The chat services report errors with status 200.
    let verdict = read_verdict(response).await.map_err(temporary)?;
    let (code_key, text_key) =
        if webhook.format == Format::Feishu { ("code", "msg") } else { ("errcode", "errmsg") };
    let (code, text) = (&verdict[code_key], &verdict[text_key]);
    if *code == 0 {
        return Ok(());
    }
    let kind = classify(webhook.format, code.as_i64().unwrap_or(-1), text.as_str().unwrap_or_default());
    Err(Failure { kind, cause: format!("the robot responded with {code_key} {code}: {text}") })
}

/// The kind of an HTTP error that a retry cannot cure.
fn classify_status(format: Format, status: StatusCode) -> Option<Kind> {
    match status.as_u16() {
        410 => Some(Kind::Gone),
        400 | 413 | 422 if format != Format::Json => Some(Kind::Content),
        _ => None,
    }
}

/// Other codes, such as a wrong key or an exhausted quota, affect every message, so events wait for the remedy.
fn classify(format: Format, code: i64, text: &str) -> Kind {
    match (format, code) {
        // An unsafe link or unsuitable content; a text that is too long.
        (Format::Dingtalk, 430_101..=430_104) | (Format::Wecom, 45_002) => Kind::Content,
        // A missing keyword shares its code with a wrong signature or source address.
        (Format::Dingtalk, 310_000) if text.contains("keywords") || text.contains("关键词") => {
            Kind::Content
        }
        (Format::Dingtalk, 130_101 | 410_100) => Kind::Temporary(DINGTALK_BLOCK),
        // A missing keyword.
        (Format::Feishu, 19_024) => Kind::Content,
        (Format::Feishu, 11_232) => Kind::Temporary(FEISHU_BLOCK),
        _ => Kind::Temporary(Duration::ZERO),
    }
}

/// Reads seconds or an HTTP date.
fn retry_after(text: &str, now: Timestamp) -> Option<Duration> {
    Some(crate::retry_after::parse(text, now)?.min(RETRY_AFTER_MAX))
}

fn sign(key: &[u8], content: &[u8]) -> String {
    BASE64_STANDARD.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), content))
}

/// Feishu takes the time and the signature in the body. Its HMAC has both time and secret as the key, and no content.
fn with_feishu_signature(body: &str, secret: &[u8], now_s: i64) -> String {
    let mut fields: serde_json::Map<String, Value> = serde_json::from_str(body).unwrap_or_default();
    let timestamp = now_s.to_string();
    fields.insert("sign".into(), sign(&[timestamp.as_bytes(), b"\n", secret].concat(), b"").into());
    fields.insert("timestamp".into(), timestamp.into());
    Value::Object(fields).to_string()
}

fn signed(client: &Client, webhook: &Webhook, message: &Message) -> RequestBuilder {
    let (id, mut body) = (&message.id, message.body.clone());
    let (now, mut url) = (Timestamp::now(), webhook.url.clone());
    let request = match webhook.format {
        Format::Json => {
            let content = format!("{id}.{}.{body}", now.as_second());
            let keys = std::iter::once(&webhook.key).chain(&webhook.previous_key);
            let signatures: Vec<_> =
                keys.map(|key| format!("v1,{}", sign(key, content.as_bytes()))).collect();
            client
                .post(url)
                .header("webhook-id", id)
                .header("webhook-timestamp", now.as_second())
                .header("webhook-signature", signatures.join(" "))
        }
        Format::Dingtalk if !webhook.key.is_empty() => {
            let ms = now.as_millisecond().to_string();
            let signature = sign(&webhook.key, &[ms.as_bytes(), b"\n", &webhook.key].concat());
            url.query_pairs_mut().append_pair("timestamp", &ms).append_pair("sign", &signature);
            client.post(url)
        }
        Format::Feishu if !webhook.key.is_empty() => {
            body = with_feishu_signature(&body, &webhook.key, now.as_second());
            client.post(url)
        }
        Format::Wecom | Format::Dingtalk | Format::Feishu => client.post(url),
    };
    request.header("content-type", "application/json; charset=utf-8").body(body)
}

async fn read_verdict(mut response: Response) -> Result<Value> {
    let mut bytes = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(Error::without_url)? {
        bytes.extend(chunk);
        ensure!(
            bytes.len() <= RESPONSE_BYTES_MAX,
            "the response is too long for a chat robot's; check url and format"
        );
    }
    serde_json::from_slice(&bytes).context("the response is not a chat robot's; check url and format")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_is_seconds_or_a_date() {
        let now = "2027-01-04T02:00:00Z".parse().unwrap();
        let texts =
            ["120", "Mon, 04 Jan 2027 02:01:30 GMT", "99999999999", "Sun, 03 Jan 2027 02:00:00 GMT", "-1"];
        let seconds = texts.map(|text| retry_after(text, now).map(|pause| pause.as_secs()));
        assert_eq!(seconds, [Some(120), Some(90), Some(3600), None, None]);
    }

    #[test]
    fn only_a_refusal_of_the_text_is_final() {
        assert_eq!(classify_status(Format::Wecom, StatusCode::PAYLOAD_TOO_LARGE), Some(Kind::Content));
        assert_eq!(classify_status(Format::Wecom, StatusCode::BAD_GATEWAY), None);
        for (code, text, kind) in [
            (430_102, "", Kind::Content),
            (310_000, "keywords not in content", Kind::Content),
            (310_000, "sign not match", Kind::Temporary(Duration::ZERO)),
            (90_030, "", Kind::Temporary(Duration::ZERO)),
            (410_100, "", Kind::Temporary(DINGTALK_BLOCK)),
        ] {
            assert_eq!(classify(Format::Dingtalk, code, text), kind, "{code}");
        }
        assert_eq!(
            [19_024, 19_021, 11_232].map(|code| classify(Format::Feishu, code, "")),
            [Kind::Content, Kind::Temporary(Duration::ZERO), Kind::Temporary(FEISHU_BLOCK)]
        );
    }
}
