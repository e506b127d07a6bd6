//! The file of webhooks. Its URLs and secrets never reach the replicated log or a message.

use anyhow::{Context as _, Result, anyhow, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use millpool_alliance::fulfilment::{Channel, ChannelKind};
use millpool_alliance::ledger::Account;
use millpool_alliance::notifications::{Notification, Topic, WEBHOOKS_MAX};
use millpool_alliance::refusal::{text, within};
use millpool_alliance::{MemberId, PrincipalId};
use millpool_scheduler_http::is_loopback;
use reqwest::Url;
use serde::Deserialize;

const TOPICS: [Topic; 4] = [Topic::Booked, Topic::AtRisk, Topic::Completed, Topic::StatementReady];

pub(super) fn topic_name(topic: Topic) -> &'static str {
    match topic {
        Topic::Booked => "booking.booked",
        Topic::AtRisk => "booking.at_risk",
        Topic::Completed => "booking.completed",
        Topic::StatementReady => "statement.ready",
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    webhook: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    name: String,
    url: String,
    format: Option<Format>,
    language: Option<Language>,
    secret: Option<String>,
    previous_secret: Option<String>,
    events: Option<Vec<String>>,
    buyer: Option<String>,
    member: Option<String>,
    attempts: Option<u32>,
}

#[derive(Clone, Copy, Deserialize, PartialEq)]
#[serde(rename_all = "lowercase")]
pub(super) enum Format {
    Json,
    Wecom,
    Dingtalk,
    Feishu,
}

impl Format {
    /// None for email.
    pub(super) fn of_channel(channel: &Channel) -> Option<Self> {
        match channel.kind {
            ChannelKind::Email => None,
            ChannelKind::Feishu => Some(Format::Feishu),
            ChannelKind::Wecom => Some(Format::Wecom),
            ChannelKind::Dingtalk => Some(Format::Dingtalk),
            ChannelKind::Signed => Some(Format::Json),
        }
    }
}

#[derive(Clone, Copy, Deserialize, PartialEq)]
#[serde(rename_all = "lowercase")]
pub(super) enum Language {
    Zh,
    En,
}

pub(super) struct Webhook {
    pub(super) name: String,
    pub(super) url: Url,
    pub(super) format: Format,
    pub(super) language: Language,
    /// The signing key; empty for a robot whose URL is its only credential.
    pub(super) key: Vec<u8>,
    /// A second key that signs JSON while the receiver changes over.
    pub(super) previous_key: Option<Vec<u8>>,
    pub(super) attempts: u32,
    events: Vec<String>,
    /// Empty for all companies.
    accounts: Vec<Account>,
}

/// Reads the file's text. `hosts` is the setting `webhook_hosts`.
pub(super) fn read(text: &str, hosts: &str) -> Result<Vec<Webhook>> {
    // The parser's own message would quote the line, which may hold a secret.
    let file: File = toml::from_str(text).map_err(|error: toml::de::Error| {
        let before = text.bytes().take(error.span().map_or(0, |span| span.start));
        anyhow!("line {}: {}", before.filter(|byte| *byte == b'\n').count() + 1, error.message())
    })?;
    within("the number of webhooks", file.webhook.len() as i64, 0, WEBHOOKS_MAX as i64)?;
    let mut all: Vec<Webhook> = Vec::new();
    for entry in file.webhook {
        let name = entry.name.clone();
        ensure!(all.iter().all(|other| other.name != name), "two webhooks are named {name:?}; rename one");
        all.push(Webhook::of(entry, hosts).with_context(|| format!("webhook {name:?}"))?);
    }
    Ok(all)
}

fn allowed_url(text: &str, hosts: &str) -> Result<Url> {
    let url = Url::parse(text).context("url must be a full https:// URL")?;
    let host = url.host_str().unwrap_or_default();
    ensure!(
        url.scheme() == "https" || url.scheme() == "http" && is_loopback(host),
        "url must begin with https://, or with http:// on loopback"
    );
    let target = url.port().map_or(host.to_owned(), |port| format!("{host}:{port}"));
    let with_port = format!("{host}:{}", url.port_or_known_default().unwrap_or_default());
    let mut allowed = hosts.split([',', '，']).map(|host| host.trim().to_ascii_lowercase());
    ensure!(
        allowed.any(|host| host == target || host == with_port),
        "{target} is not allowed; add it to the setting webhook_hosts"
    );
    Ok(url)
}

fn signing_key(name: &str, secret: &str) -> Result<Vec<u8>> {
    let key = BASE64_STANDARD.decode(secret.trim().trim_start_matches("whsec_")).ok();
    let remedy = "create one with: head -c 32 /dev/urandom | base64";
    key.filter(|key| key.len() >= 24)
        .with_context(|| format!("{name} must be at least 24 random bytes in Base64; {remedy}"))
}

impl Webhook {
    fn of(entry: Entry, hosts: &str) -> Result<Self> {
        text("name", &entry.name, 1, 40)?;
        let url = allowed_url(&entry.url, hosts)?;
        let format = entry.format.unwrap_or(match url.host_str() {
            Some("qyapi.weixin.qq.com") => Format::Wecom,
            Some("oapi.dingtalk.com") => Format::Dingtalk,
            _ if url.path().starts_with(Channel::FEISHU_PATH) => Format::Feishu,
            _ => Format::Json,
        });
        let secret = entry.secret.as_deref().unwrap_or_default().trim();
        let key = match format {
            Format::Json => signing_key("secret", secret)?,
            Format::Dingtalk => secret
                .starts_with("SEC")
                .then(|| secret.into())
                .context("secret must be the robot's signing key (加签), which begins with SEC")?,
            Format::Feishu => secret.into(),
            Format::Wecom => {
                secret.is_empty().then(Vec::new).context("WeCom has no signatures; remove secret")?
            }
        };
        ensure!(
            format == Format::Json || entry.previous_secret.is_none(),
            "a chat robot has only one key; remove previous_secret"
        );
        let previous_key =
            entry.previous_secret.map(|secret| signing_key("previous_secret", &secret)).transpose()?;
        let known = TOPICS.map(|topic| topic_name(topic).to_owned());
        let events = entry.events.unwrap_or_else(|| known.to_vec());
        ensure!(
            !events.is_empty() && events.iter().all(|event| known.contains(event)),
            "events is {events:?}; accepted: one or more of {known:?}"
        );
        let attempts = entry.attempts.unwrap_or(150);
        within("attempts", attempts.into(), 1, 1000)?;
        let buyer = entry.buyer.as_deref().map(PrincipalId::parse).transpose().context("buyer")?;
        let member = entry.member.as_deref().map(MemberId::parse).transpose().context("member")?;
        ensure!(
            member.is_none() || events.iter().any(|event| event == topic_name(Topic::StatementReady)),
            "a member receives only statement.ready; add it to events, or remove member"
        );
        let accounts = buyer.map(Account::Buyer).into_iter().chain(member.map(Account::Member)).collect();
        Ok(Webhook {
            name: entry.name,
            url,
            format,
            language: entry.language.unwrap_or(Language::Zh),
            key,
            previous_key,
            attempts,
            events,
            accounts,
        })
    }

    /// The receiver of a company's channel. It takes none of the operator's events.
    pub(super) fn of_channel(channel: &Channel) -> Option<Self> {
        let format = Format::of_channel(channel)?;
        let decoded = channel.secret.strip_prefix("whsec_").and_then(|key| BASE64_STANDARD.decode(key).ok());
        Some(Webhook {
            name: channel.name.clone(),
            url: channel.target.parse().ok()?,
            format,
            language: if channel.language == "en" { Language::En } else { Language::Zh },
            key: decoded.unwrap_or_else(|| channel.secret.clone().into_bytes()),
            previous_key: None,
            attempts: 1,
            events: Vec::new(),
            accounts: Vec::new(),
        })
    }

    pub(super) fn wants(&self, event: &Notification) -> bool {
        self.events.iter().any(|name| name == topic_name(event.topic))
            && (self.accounts.is_empty() || self.accounts.contains(&event.account))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_named_and_no_secret_is_shown() {
        for (lines, remedy) in [
            ("url = 'https://a.invalid.b.invalid/HIDDEN'", "webhook_hosts"),
            ("url = 'https://a.invalid@b.invalid/HIDDEN'", "b.invalid is not allowed"),
            ("url = 'https://a.invalid:8443/HIDDEN'", "a.invalid:8443 is not allowed"),
            ("url = 'http://a.invalid/HIDDEN'", "https://"),
            ("url = “https://a.invalid/HIDDEN”", "line 3"),
            ("url = 'https://a.invalid'\nsecret = 'HIDDEN'", "24 random bytes"),
            (
                "url = 'https://a.invalid'\nformat = 'wecom'\nmember = 'a'\nevents = ['booking.booked']",
                "only statement.ready",
            ),
            (
                "url = 'https://a.invalid'\nformat = 'wecom'\nprevious_secret = 'HIDDEN'",
                "remove previous_secret",
            ),
            ("url = 'https://a.invalid'\nformat = 'dingtalk'", "SEC"),
            ("url = 'https://a.invalid'\nformat = 'wecom'\nevents = ['late']", "booking.at_risk"),
            ("url = 'https://a.invalid'\nformat = 'wecom'\nattempts = 0", "attempts"),
        ] {
            let error =
                read(&format!("\u{feff}[[webhook]]\r\nname = '调度群'\r\n{lines}"), "c.invalid, A.invalid")
                    .err()
                    .unwrap();
            let error = format!("{error:#}");
            assert!(error.contains(remedy) && !error.contains("HIDDEN"), "{lines}: {error}");
        }
    }
}
