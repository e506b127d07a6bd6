//! MQTT broker settings: address, certificates and password.

use crate::broker::KEEP_ALIVE_S;
use crate::{Broker, Tls};
use millpool_agent_core::address::HostPort;
use millpool_agent_core::settings::{Problems, identity};
use std::path::{Path, PathBuf};
use url::Url;

/// The broker settings that reading and publishing share.
#[derive(Clone, Copy, Debug)]
pub struct BrokerFile<'a> {
    /// `mqtts://host:port` or `mqtt://host:port`.
    pub broker: &'a str,
    /// The user name; anonymous by default.
    pub user: Option<&'a str>,
    /// A file with the user's password.
    pub password_file: Option<&'a Path>,
    /// PEM file of the authority that signed the broker's certificate.
    pub ca_file: Option<&'a PathBuf>,
    /// PEM file of the agent's certificate.
    pub cert_file: Option<&'a PathBuf>,
    /// PEM file of the agent's key.
    pub key_file: Option<&'a PathBuf>,
    /// The agent's name on the broker.
    pub client_id: Option<&'a str>,
}

/// Checks a broker's settings. `client_id` is its name on the broker, where it is given none.
pub fn resolve(field: &str, own: BrokerFile<'_>, client_id: &str, problems: &mut Problems) -> Option<Broker> {
    let url = Url::parse(own.broker).ok().filter(|url| ["mqtt", "mqtts"].contains(&url.scheme()));
    let Some(address) = url.as_ref().and_then(HostPort::of) else {
        let accepted = "mqtts://host:port or mqtt://host:port";
        return problems.wrong(&format!("{field}.broker"), own.broker, accepted);
    };

    let encrypted = url.is_some_and(|url| url.scheme() == "mqtts");
    let readable = (!encrypted && !address.is_loopback()).then_some("mqtt:// to another host");
    let identity = identity(field, own.user, own.password_file, readable, problems)?;
    Some(Broker {
        host: address.host,
        port: address.port,
        tls: tls(field, own, encrypted, problems)?,
        identity,
        client_id: own.client_id.unwrap_or(client_id).to_owned(),
        keep_alive_s: KEEP_ALIVE_S,
    })
}

fn tls(field: &str, own: BrokerFile<'_>, encrypted: bool, problems: &mut Problems) -> Option<Option<Tls>> {
    let mut file = |name: &str, path: &Path| problems.file(&format!("{field}.{name}"), path);
    match (encrypted, own.ca_file, own.cert_file, own.key_file) {
        (false, None, None, None) => Some(None),
        (true, Some(ca), None, None) => Some(Some(Tls { ca_pem: file("ca_file", ca)?, identity_pem: None })),
        (true, Some(ca), Some(cert), Some(key)) => Some(Some(Tls {
            ca_pem: file("ca_file", ca)?,
            identity_pem: Some((file("cert_file", cert)?, file("key_file", key)?)),
        })),
        (false, ..) => {
            problems.wrong(&format!("{field}.broker"), own.broker, "mqtts:// when certificate files are set")
        }
        (true, None, ..) => problems.wrong(
            &format!("{field}.ca_file"),
            "none",
            "a PEM file with the broker's CA certificate, which mqtts:// requires",
        ),
        (true, Some(_), cert, key) => problems.wrong(
            &format!("{field}.cert_file"),
            (cert, key),
            "both cert_file and key_file, or neither",
        ),
    }
}

/// A part of a Sparkplug topic: a group, an edge node or a device.
pub fn topic_part(field: &str, value: Option<&String>, problems: &mut Problems) -> Option<String> {
    let value = value.cloned().unwrap_or_default();
    let good = (1..=256).contains(&value.len()) && !value.contains(['/', '+', '#']);
    if good { Some(value) } else { problems.wrong(field, value, "1 to 256 bytes without /, + or #") }
}
