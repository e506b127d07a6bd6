//! `millpool-node-agent probe URL`: reads one endpoint and prints a configuration block for each machine there.
//!
//! The output is TOML whose comments hold the findings, so all of it can be pasted. Nothing is written to the endpoint.

use crate::address::is_loopback;
use crate::fault::printable;
use crate::identity::{Identity, Password};
use std::path::{Path, PathBuf};
use url::Url;

/// The folder of the OPC UA certificates of a probe without a configuration.
pub const CERTIFICATES: &str = "millpool-probe-certificates";

/// The arguments of `probe`.
#[derive(Clone, Debug, Default, clap::Args)]
pub struct Request {
    /// http(s)://HOST:PORT for MTConnect, opc.tcp://HOST:PORT for OPC UA, mqtt(s)://HOST:PORT for an MQTT broker,
    /// modbus://HOST:PORT for Modbus TCP, modbus+rtu://HOST:PORT for Modbus RTU over TCP, s7://HOST:PORT for Siemens S7,
    /// or json+http(s)://HOST:PORT/PATH for JSON over HTTP.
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
    /// MQTT, Modbus and --record: how many seconds to listen.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    pub seconds: u64,
    /// MQTT: the keep-alive interval, for a broker that rejects the default of 4 s.
    #[arg(long, value_name = "S", value_parser = clap::value_parser!(u16).range(1..=1200))]
    pub keep_alive_s: Option<u16>,
    /// OPC UA: also accept the deprecated policies Basic256 and Basic128Rsa15.
    #[arg(long)]
    pub allow_deprecated_security: bool,
    /// OPC UA: the user's X.509 certificate, DER or PEM.
    #[arg(long, value_name = "FILE", requires = "user_key_file", conflicts_with = "user")]
    pub user_cert_file: Option<PathBuf>,
    /// OPC UA: the RSA key of that certificate, PEM.
    #[arg(long, value_name = "FILE", requires = "user_cert_file")]
    pub user_key_file: Option<PathBuf>,
    /// Modbus: the unit id [default: 1].
    #[arg(long, value_name = "ID")]
    pub unit_id: Option<u8>,
    /// Modbus: a value to read, e.g. holding:100:u32; repeatable [default: addresses 0 to 15 of each table].
    #[arg(long, value_name = "SOURCE")]
    pub register: Vec<String>,
    /// S7 and JSON over HTTP: the preset to try, e.g. sinumerik-828d or knd [default: each in turn].
    #[arg(long, value_name = "NAME")]
    pub preset: Option<String>,
    /// S7: a value to read, e.g. DB10.DBW4; repeatable.
    #[arg(long, value_name = "ADDRESS")]
    pub address: Vec<String>,
    /// S7: the PLC's rack [default: 0].
    #[arg(long, value_name = "N")]
    pub rack: Option<u8>,
    /// S7: the PLC's slot [default: 2, 1 and 0 in turn].
    #[arg(long, value_name = "N")]
    pub slot: Option<u8>,
    /// Save what the control sends during --seconds to a new file of at most 64 MiB, for `replay`.
    #[arg(long, value_name = "FILE")]
    pub record: Option<PathBuf>,
    /// The machine to record, by its id in the configuration or in the output [default: the first found].
    #[arg(long, value_name = "ID", requires = "record")]
    pub machine: Option<String>,
    /// The configuration file.
    #[arg(skip)]
    pub config_file: PathBuf,
    /// The configured plants with their folders.
    #[arg(skip)]
    pub folders: Vec<(String, PathBuf)>,
}

/// Reads the file that a flag names.
pub fn read(path: &Path) -> Result<Vec<u8>, String> {
    millpool_files::read(path).map_err(|error| format!("{}: {error}", path.display()))
}

impl Request {
    /// The user and password, if given.
    pub fn identity(&self) -> Result<Identity, String> {
        let (Some(name), Some(path)) = (&self.user, &self.password_file) else {
            return Ok(Identity::Anonymous);
        };
        Ok(Identity::User {
            name: name.clone(),
            password: Password::new(String::from_utf8_lossy(&read(path)?).trim()),
        })
    }

    /// The authority for a TLS scheme. Without TLS, refuses to send a password to another host.
    pub fn authority(&self) -> Result<Option<Vec<u8>>, String> {
        let url = Url::parse(&self.url).map_err(|error| format!("URL = {:?}: {error}", self.url))?;
        let scheme = url.scheme();

        if scheme.ends_with('s') {
            return read(self.ca_file.as_ref().ok_or(format!("{scheme}:// needs --ca-file"))?).map(Some);
        }
        if self.ca_file.is_some() {
            return Err(format!("--ca-file needs {scheme}s://"));
        }
        if self.user.is_some() && !is_loopback(&url) {
            return Err(format!(
                "a password over {scheme}:// would cross the network unencrypted; use {scheme}s://"
            ));
        }
        Ok(None)
    }
}

/// TOML with findings as comments.
#[derive(Default)]
pub struct Report {
    /// The output so far.
    pub text: String,
    /// The number of machine blocks in it.
    pub machines: usize,
}

/// A TOML string on one line.
pub fn quoted(text: &str) -> String {
    let escaped = |character: char| match character {
        '"' | '\\' => format!("\\{character}"),
        _ if character.is_control() => format!("\\u{:04X}", u32::from(character)),
        _ => character.to_string(),
    };
    format!("\"{}\"", text.chars().map(escaped).collect::<String>())
}

impl Report {
    /// Adds a comment.
    pub fn note(&mut self, note: impl AsRef<str>) {
        self.line(format!("# {}", printable(crate::text::cut(note.as_ref(), 2_000))));
    }

    /// Adds a line of TOML.
    pub fn line(&mut self, line: impl AsRef<str>) {
        self.text.push_str(line.as_ref());
        self.text.push('\n');
    }

    /// Adds a string setting.
    pub fn set(&mut self, key: &str, value: &str) {
        self.line(format!("{key} = {}", quoted(value)));
    }

    /// Opens a machine's block, with the access settings of the command line.
    pub fn machine(&mut self, name: &str, adapter: &str, request: &Request) {
        self.machines += 1;
        let name = name.to_lowercase();
        let words: Vec<_> =
            name.split(|one: char| !one.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
        let mut id = crate::text::cut(&words.join("-"), 32).to_owned();
        if id.is_empty() || self.text.contains(&format!("\nid = \"{id}\"")) {
            id = format!("machine-{}", self.machines);
        }
        self.line(format!(
            "[[agent.machine]]\nid = \"{id}\"  # change this to the machine's id in the registry"
        ));
        self.line(format!("adapter = \"{adapter}\"\n[agent.machine.{adapter}]"));
        if let Some(user) = &request.user {
            self.set("user", user);
        }
        let ca_file = request.ca_file.as_ref().filter(|_| adapter != "opcua");
        for (key, path) in [("password_file", request.password_file.as_ref()), ("ca_file", ca_file)] {
            if let Some(path) = path {
                self.set(key, &std::path::absolute(path).unwrap_or_else(|_| path.clone()).to_string_lossy());
            }
        }
    }
}
