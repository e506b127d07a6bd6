//! `millpool-node-agent probe URL`: reads one endpoint and prints a configuration block for each machine there.
//!
//! The output is TOML whose comments hold the findings, so all of it can be pasted. Nothing is written to the endpoint.

mod mqtt;
mod mtconnect;
mod opcua;

use crate::adapter::{Identity, Password};
use crate::fault::printable;
use std::path::{Path, PathBuf};

/// Exit code when the endpoint cannot be read.
const EXIT_UNAVAILABLE: u8 = 69;

/// The arguments of `probe`.
#[derive(Clone, Debug, Default, clap::Args)]
pub struct Flags {
    /// http(s)://HOST:PORT for MTConnect, opc.tcp://HOST:PORT for OPC UA, or mqtt(s)://HOST:PORT for an MQTT broker.
    pub url: String,
    /// The user to log in as.
    #[arg(long, requires = "password_file")]
    pub user: Option<String>,
    /// A file with the user's password.
    #[arg(long, value_name = "FILE", requires = "user")]
    pub password_file: Option<PathBuf>,
    /// PEM file with the server's CA certificate, for https and mqtts.
    #[arg(long, value_name = "FILE")]
    pub ca_file: Option<PathBuf>,
    /// OPC UA: the plant whose certificates are used, if the configuration has several.
    #[arg(long)]
    pub plant: Option<String>,
    /// MQTT: the topic filter to listen to [default: #].
    #[arg(long, value_name = "FILTER")]
    pub topic: Option<String>,
    /// MQTT: how many seconds to listen.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=3600))]
    pub seconds: u64,
}

/// Runs the command and returns its exit code. `folders` are the configured plants with their folders.
pub fn run(flags: &Flags, folders: &[(String, PathBuf)]) -> u8 {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    match runtime
        .map_err(|error| error.to_string())
        .and_then(|runtime| runtime.block_on(probe(flags, folders)))
    {
        Ok(report) => {
            // A reader that has gone needs no more.
            let _ = std::io::Write::write_all(&mut std::io::stdout(), report.as_bytes());
            0
        }
        Err(why) => {
            eprintln!("millpool-node-agent probe: {}", printable(&why));
            EXIT_UNAVAILABLE
        }
    }
}

/// Reads the endpoint and returns the report, or why it cannot be read.
pub async fn probe(flags: &Flags, folders: &[(String, PathBuf)]) -> Result<String, String> {
    let flags = &Flags { url: with_default_port(&flags.url), ..flags.clone() };
    let mut report = Report::default();
    match flags.url.split_once("://").map(|(scheme, _)| scheme) {
        Some("http" | "https") => mtconnect::probe(flags, &mut report).await?,
        Some("opc.tcp") => opcua::probe(flags, folders, &mut report).await?,
        Some("mqtt" | "mqtts") => mqtt::probe(flags, &mut report).await?,
        _ => {
            return Err(format!(
                "URL = {:?}: expected http://, https://, opc.tcp://, mqtt:// or mqtts://",
                flags.url
            ));
        }
    }
    Ok(report.text)
}

/// Adds the protocol's standard port if the URL has none, because the configuration requires one.
fn with_default_port(url: &str) -> String {
    let (scheme, rest) = url.split_once("://").unwrap_or_default();
    let port = match scheme {
        "opc.tcp" => 4840,
        "mqtt" => 1883,
        "mqtts" => 8883,
        _ => return url.to_owned(),
    };
    let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    let path = if scheme == "opc.tcp" { path } else { path.trim_end_matches('/') };
    let has_port = host.contains(':') && !host.ends_with(']');
    if has_port { format!("{scheme}://{host}{path}") } else { format!("{scheme}://{host}:{port}{path}") }
}

fn read(path: &Path) -> Result<Vec<u8>, String> {
    millpool_files::read(path).map_err(|error| format!("{}: {error}", path.display()))
}

impl Flags {
    fn identity(&self) -> Result<Identity, String> {
        let (Some(name), Some(path)) = (&self.user, &self.password_file) else {
            return Ok(Identity::Anonymous);
        };
        Ok(Identity::User {
            name: name.clone(),
            password: Password::new(String::from_utf8_lossy(&read(path)?).trim()),
        })
    }

    /// The authority for a TLS scheme. Without TLS, refuses to send a password to another host.
    fn authority(&self) -> Result<Option<Vec<u8>>, String> {
        let (scheme, rest) = self.url.split_once("://").unwrap_or_default();
        if scheme.ends_with('s') {
            return read(self.ca_file.as_ref().ok_or(format!("{scheme}:// needs --ca-file"))?).map(Some);
        }
        if self.ca_file.is_some() {
            return Err(format!("--ca-file needs {scheme}s://"));
        }
        if self.user.is_some() && !rest.split('/').next().is_some_and(crate::config::is_loopback) {
            return Err(format!(
                "a password over {scheme}:// would cross the network unencrypted; use {scheme}s://"
            ));
        }
        Ok(None)
    }
}

/// TOML with findings as comments.
#[derive(Default)]
struct Report {
    text: String,
    machines: usize,
}

/// A TOML string on one line.
fn quoted(text: &str) -> String {
    let escaped = |character: char| match character {
        '"' | '\\' => format!("\\{character}"),
        _ if character.is_control() => format!("\\u{:04X}", u32::from(character)),
        _ => character.to_string(),
    };
    format!("\"{}\"", text.chars().map(escaped).collect::<String>())
}

impl Report {
    fn note(&mut self, note: impl AsRef<str>) {
        self.line(format!("# {}", printable(crate::adapter::cut(note.as_ref(), 2_000))));
    }

    fn line(&mut self, line: impl AsRef<str>) {
        self.text.push_str(line.as_ref());
        self.text.push('\n');
    }

    fn set(&mut self, key: &str, value: &str) {
        self.line(format!("{key} = {}", quoted(value)));
    }

    /// Opens a machine's block, with the access settings of the command line.
    fn machine(&mut self, name: &str, adapter: &str, flags: &Flags) {
        self.machines += 1;
        let name = name.to_lowercase();
        let words: Vec<_> =
            name.split(|one: char| !one.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
        let mut id = crate::adapter::cut(&words.join("-"), 32).to_owned();
        if id.is_empty() || self.text.contains(&format!("\nid = \"{id}\"")) {
            id = format!("machine-{}", self.machines);
        }
        self.line(format!(
            "[[agent.machine]]\nid = \"{id}\"  # change this to the machine's id in the registry"
        ));
        self.line(format!("adapter = \"{adapter}\"\n[agent.machine.{adapter}]"));
        if let Some(user) = &flags.user {
            self.set("user", user);
        }
        let ca_file = flags.ca_file.as_ref().filter(|_| adapter != "opcua");
        for (key, path) in [("password_file", flags.password_file.as_ref()), ("ca_file", ca_file)] {
            if let Some(path) = path {
                self.set(key, &std::path::absolute(path).unwrap_or_else(|_| path.clone()).to_string_lossy());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::with_default_port;

    #[test]
    fn a_missing_port_is_the_standard_one() {
        for (given, used) in [
            ("opc.tcp://cnc/ua", "opc.tcp://cnc:4840/ua"),
            ("opc.tcp://cnc:4841/ua/", "opc.tcp://cnc:4841/ua/"),
            ("mqtt://[::1]/", "mqtt://[::1]:1883"),
            ("mqtts://broker", "mqtts://broker:8883"),
            ("http://cnc", "http://cnc"),
            ("cnc", "cnc"),
        ] {
            assert_eq!(with_default_port(given), used);
        }
    }
}
