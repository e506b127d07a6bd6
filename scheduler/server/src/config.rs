//! Settings: a TOML file, then the environment, then flags; the later wins. Every setting has the same name
//! in all three (`public_listen`, `MILLPOOL_PUBLIC_LISTEN`, `--public-listen`).

mod acme;
mod backups;
mod flags;
mod web;
mod web_options;

pub(crate) use acme::AcmeSettings;
pub(crate) use backups::Backups;
pub(crate) use flags::Settings;
pub use flags::{Act, Flags};
pub(crate) use web::{Drawings, Web};

use crate::consensus::{self, Addresses, StartError};
use crate::invitation::Invitation;
use millpool_metrics::otlp;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Exit codes, as `--help` lists them.
pub mod exit {
    /// Stopped in good order.
    pub const OK: u8 = 0;
    /// The node stopped by itself: its disk failed, for one.
    pub const FAILED: u8 = 1;
    /// A setting is wrong.
    pub const CONFIG: u8 = 2;
    /// The data folder is damaged, or another node's or user's, or has an entry that this version cannot apply, or a state
    /// that is not that of the other nodes.
    pub const DATA: u8 = 3;
    /// A listener's address is taken, not allowed, or not there yet.
    pub const LISTEN: u8 = 4;
}

/// The operator's token of a single node that was given none, in its data folder.
const OPERATOR_TOKEN_FILE: &str = "operator.token";

/// A member of the first cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FirstMember {
    /// Its id.
    pub node_id: u64,
    /// Its peers' address.
    pub peer_address: String,
    /// Its public address.
    pub public_address: String,
}

impl FirstMember {
    /// Where others reach it.
    pub fn addresses(&self) -> Addresses {
        Addresses { peers: self.peer_address.clone(), public: self.public_address.clone() }
    }
}

/// How the public and the peers' listeners prove who they are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tls {
    /// Certificate chain, PEM.
    pub(crate) cert: PathBuf,
    /// Private key, PEM.
    pub(crate) key: PathBuf,
    /// The peers' authority, PEM.
    pub(crate) peer_ca: Option<PathBuf>,
}

/// The settings in force.
#[derive(Clone, Debug)]
pub struct Config {
    /// This node's id.
    pub(crate) node_id: u64,
    /// The cluster's name.
    pub(crate) cluster_id: String,
    /// Where log and snapshots are kept.
    pub(crate) data_dir: PathBuf,
    /// A cluster of one.
    pub(crate) single: bool,
    /// The first members, this node among them.
    pub(crate) initial_cluster: Vec<FirstMember>,
    /// For clients and agents.
    pub(crate) public_listen: SocketAddr,
    /// For other coordinators.
    pub(crate) peer_listen: SocketAddr,
    /// For metrics and health.
    pub(crate) metrics_listen: SocketAddr,
    /// The web listener, if it is on.
    pub(crate) web: Option<Web>,
    /// Where the web certificate comes from, if not from a file.
    pub(crate) acme: Option<AcmeSettings>,
    /// Where drawings are kept.
    pub(crate) drawings: Drawings,
    /// Scheduled backups, if they are on.
    pub(crate) backups: Option<Backups>,
    /// The stores for which a flag or the environment replaces the place in the file.
    pub(crate) overridden_stores: Vec<&'static str>,
    /// The file of webhooks.
    pub(crate) webhooks_file: Option<PathBuf>,
    /// The hosts that they may reach, separated by commas.
    pub(crate) webhook_hosts: String,
    /// The file that names the mail server.
    pub(crate) smtp_file: Option<PathBuf>,
    /// The first operator's invitation.
    pub(crate) operator_invitation: Option<Invitation>,
    /// Where clients reach this node.
    pub(crate) public_address: String,
    /// Where other coordinators reach this node.
    pub(crate) peer_address: String,
    /// Development.
    pub(crate) insecure_dev: bool,
    /// Certificates; None only in development.
    pub(crate) tls: Option<Tls>,
    /// The first operator's token.
    pub(crate) operator_token_file: Option<PathBuf>,
    /// Pause between optimisations, ms.
    pub(crate) optimise_every_ms: u64,
    /// Time for one, ms.
    pub(crate) optimise_for_ms: u64,
    /// Solver threads.
    pub(crate) solver_threads: usize,
    /// Whether the solver's threads use only free cores.
    pub(crate) solver_is_idle: bool,
    /// How long an agent is away before its plant counts as silent, s.
    pub(crate) silent_after_s: u64,
    /// Log entries between snapshots.
    pub(crate) snapshot_every: u64,
    /// Where meters are sent.
    pub(crate) otlp: Option<otlp::Settings>,
    /// How fast the clock runs.
    pub(crate) clock_scale: i64,
    /// Since when, ms since the Unix epoch.
    pub(crate) clock_epoch_ms: i64,
    /// Log filter.
    pub log: String,
    /// Log as JSON lines.
    pub log_json: bool,
}

/// A setting that cannot be.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{setting} is {value:?}; accepted: {accepted}")]
pub struct BadSetting {
    setting: String,
    value: String,
    accepted: String,
}

fn bad(setting: &str, value: impl ToString, accepted: impl Into<String>) -> BadSetting {
    BadSetting { setting: setting.into(), value: value.to_string(), accepted: accepted.into() }
}

impl BadSetting {
    /// What is wrong with where meters are sent.
    pub(crate) fn otlp(otlp: &otlp::Settings, wrong: otlp::Wrong) -> Self {
        match wrong.setting {
            otlp::Setting::Endpoint => bad("otlp_endpoint", &otlp.endpoint, wrong.accepted),
            otlp::Setting::EveryS => bad("otlp_every_s", otlp.every_s, wrong.accepted),
            otlp::Setting::CaFile => {
                let file = otlp.ca_file.as_ref().map(|file| file.display().to_string());
                bad("otlp_ca", file.unwrap_or_default(), wrong.accepted)
            }
        }
    }
}

impl Flags {
    /// The settings of the flags and the environment, over those of the file.
    pub(crate) fn merged(self) -> Result<Settings, BadSetting> {
        let file = self.file()?;
        Ok(self.settings.or(file))
    }

    fn file(&self) -> Result<Settings, BadSetting> {
        Ok(match &self.config {
            None => Settings::default(),
            Some(path) => {
                let text = millpool_files::text(path)
                    .map_err(|e| bad("config", path.display(), format!("a readable file ({e})")))?;
                toml::from_str(&text)
                    .map_err(|e| bad("config", path.display(), format!("known settings in TOML; {e}")))?
            }
        })
    }
}

impl Config {
    /// Puts file, environment and flags together, and checks the whole.
    pub fn load(flags: Flags) -> Result<Self, BadSetting> {
        let only_uses_stores = flags.check_stores || matches!(flags.act, Some(Act::FetchBackup { .. }));
        let file = flags.file()?;
        let mut settings = flags.settings.or(file.clone());
        let overridden_stores =
            [("drawings", file.drawings, &settings.drawings), ("backups", file.backups, &settings.backups)]
                .into_iter()
                .filter_map(|(name, in_file, in_force)| {
                    (in_file.is_some() && in_file != *in_force).then_some(name)
                })
                .collect();
        if only_uses_stores && settings.initial_cluster.is_none() && settings.tls_cert.is_none() {
            // It opens no listener, and must work when the nodes' certificates are lost.
            settings.single = Some(true);
        }
        Ok(Config { overridden_stores, ..Config::of(settings)? })
    }

    /// How this node takes part in its cluster.
    pub(crate) fn consensus_options(&self) -> Result<consensus::Options, StartError> {
        let mut random = [0_u8; 8];
        getrandom::fill(&mut random).map_err(|e| StartError::Core(format!("no randomness: {e}")))?;
        let fresh_store_id = u64::from_le_bytes(random) | 1;
        let mut options = consensus::Options::new(&self.cluster_id, self.node_id, fresh_store_id);
        options.snapshot_every_entries = self.snapshot_every;
        Ok(options)
    }

    pub(crate) fn of(s: Settings) -> Result<Config, BadSetting> {
        let acme = AcmeSettings::of(&s)?;
        let (web, drawings, backups) = (Web::of(&s)?, Drawings::of(&s)?, Backups::of(&s)?);
        let invitation = |text: String| {
            Invitation::parse(&text)
                .ok_or_else(|| bad("operator_invitation", text, "the value that init wrote, or none"))
        };
        let listen = |given: Option<SocketAddr>, port: u16| {
            given.unwrap_or_else(|| SocketAddr::from(([127, 0, 0, 1], port)))
        };
        let (public_listen, peer_listen) = (listen(s.public_listen, 7400), listen(s.peer_listen, 7401));
        let public_address = s.public_address.unwrap_or_else(|| public_listen.to_string());
        let peer_address = s.peer_address.unwrap_or_else(|| peer_listen.to_string());
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let node_id = s.node_id.unwrap_or(1);
        let single = s.single.unwrap_or(false);
        let me = FirstMember {
            node_id,
            peer_address: peer_address.clone(),
            public_address: public_address.clone(),
        };
        let initial_cluster = match s.initial_cluster.as_deref() {
            None | Some("") if single => vec![me],
            None | Some("") => Vec::new(),
            Some(list) => first_members(list)?,
        };
        let data_dir = s.data_dir.unwrap_or_else(|| "millpool-data".into());
        let insecure_dev = s.insecure_dev.unwrap_or(false);
        let own_token = (single && !insecure_dev).then(|| data_dir.join(OPERATOR_TOKEN_FILE));
        let log_json = match s.log_format.as_deref().unwrap_or("text") {
            "text" => false,
            "json" => true,
            other => return Err(bad("log_format", other, "text or json")),
        };
        let solver_is_idle = match s.solver_priority.as_deref().unwrap_or("idle") {
            "idle" => true,
            "normal" => false,
            other => return Err(bad("solver_priority", other, "idle or normal")),
        };

        let config = Config {
            node_id,
            cluster_id: s.cluster_id.unwrap_or_else(|| "millpool".into()),
            data_dir,
            single,
            initial_cluster,
            public_listen,
            peer_listen,
            metrics_listen: listen(s.metrics_listen, 7402),
            web,
            acme,
            drawings,
            backups,
            overridden_stores: Vec::new(),
            webhooks_file: s.webhooks_file,
            webhook_hosts: s.webhook_hosts.unwrap_or_default(),
            smtp_file: s.smtp_file,
            operator_invitation: s.operator_invitation.map(invitation).transpose()?,
            public_address,
            peer_address,
            insecure_dev,
            tls: tls(s.tls_cert, s.tls_key, s.peer_ca)?,
            operator_token_file: s.operator_token_file.or(own_token),
            optimise_every_ms: s.optimise_every_ms.unwrap_or(5000),
            optimise_for_ms: s.optimise_for_ms.unwrap_or(5000),
            solver_threads: s.solver_threads.unwrap_or(cores.saturating_sub(1).max(cores.min(2))),
            solver_is_idle,
            silent_after_s: s.silent_after_s.unwrap_or(60),
            snapshot_every: s.snapshot_every.unwrap_or(consensus::limits::SNAPSHOT_EVERY_ENTRIES),
            otlp: otlp::Settings::given(s.otlp_endpoint, s.otlp_every_s, s.otlp_ca),
            clock_scale: s.clock_scale.unwrap_or(1),
            clock_epoch_ms: s.clock_epoch_ms.unwrap_or(0),
            log: s.log.unwrap_or_else(|| consensus::LOG_DEFAULT.into()),
            log_json,
        };
        config.check().map(|()| config)
    }

    fn check(&self) -> Result<(), BadSetting> {
        if self.node_id == 0 {
            return Err(bad("node_id", 0, "1 or more"));
        }
        if self.cluster_id.is_empty() || self.cluster_id.len() > 64 {
            return Err(bad("cluster_id", &self.cluster_id, "1 to 64 characters"));
        }
        if !(1..=100_000).contains(&self.clock_scale) {
            return Err(bad("clock_scale", self.clock_scale, "1 to 100000"));
        }
        if self.clock_scale > 1 && !self.insecure_dev {
            return Err(bad(
                "clock_scale",
                self.clock_scale,
                "1; only demonstrations with insecure_dev run faster",
            ));
        }
        if !(1..=1024).contains(&self.solver_threads) {
            return Err(bad("solver_threads", self.solver_threads, "1 to 1024"));
        }
        if !(1..=86_400).contains(&self.silent_after_s) {
            return Err(bad("silent_after_s", self.silent_after_s, "1 to 86400"));
        }
        if self.snapshot_every < 100 {
            return Err(bad("snapshot_every", self.snapshot_every, "100 or more"));
        }
        if let Some(otlp) = &self.otlp {
            otlp.check().map_err(|wrong| BadSetting::otlp(otlp, wrong))?;
        }
        if self.single && self.initial_cluster.len() > 1 {
            let nodes = format!("{} nodes", self.initial_cluster.len());
            return Err(bad("initial_cluster", nodes, "nothing, or this node alone, with single"));
        }
        let member = self.initial_cluster.iter().any(|m| m.node_id == self.node_id);
        if !self.initial_cluster.is_empty() && !member {
            let accepted = "an id that initial_cluster names; or no initial_cluster, if an existing cluster is to add this node";
            return Err(bad("node_id", self.node_id, accepted));
        }
        self.check_security()
    }

    /// Without certificates only this machine may speak to a node, and a node only to itself.
    fn check_security(&self) -> Result<(), BadSetting> {
        match &self.tls {
            Some(tls) if tls.peer_ca.is_none() && !self.single => Err(bad(
                "peer_ca",
                "",
                "the certificate authority (CA) that signs the coordinators' certificates",
            )),
            Some(_) if !self.insecure_dev => Ok(()),
            None if !self.insecure_dev && !self.single => Err(bad(
                "tls_cert",
                "",
                "a certificate (with tls_key); or, on loopback, single or insecure_dev",
            )),
            _ => self.check_loopback(),
        }
    }

    fn check_loopback(&self) -> Result<(), BadSetting> {
        let listeners = [("public_listen", self.public_listen), ("peer_listen", self.peer_listen)];
        match listeners.into_iter().find(|(_, address)| !address.ip().is_loopback()) {
            Some((setting, address)) if self.insecure_dev => {
                Err(bad(setting, address, "a loopback address, because insecure_dev is on"))
            }
            Some((setting, address)) => {
                Err(bad(setting, address, "a loopback address, because there is no certificate (tls_cert)"))
            }
            None => Ok(()),
        }
    }
}

fn tls(
    cert: Option<PathBuf>,
    key: Option<PathBuf>,
    peer_ca: Option<PathBuf>,
) -> Result<Option<Tls>, BadSetting> {
    match (cert, key) {
        (Some(cert), Some(key)) => Ok(Some(Tls { cert, key, peer_ca })),
        (None, None) => Ok(None),
        (Some(_), None) => Err(bad("tls_key", "", "the key of tls_cert")),
        (None, Some(_)) => Err(bad("tls_cert", "", "the certificate of tls_key")),
    }
}

fn first_members(list: &str) -> Result<Vec<FirstMember>, BadSetting> {
    let member = |entry: &str| {
        let (id, addresses) = entry.trim().split_once('=')?;
        let (peer, public) = addresses.split_once('/')?;
        let node_id = id.parse().ok().filter(|id| *id > 0)?;
        let fine = peer.contains(':') && public.contains(':');
        fine.then(|| FirstMember { node_id, peer_address: peer.into(), public_address: public.into() })
    };
    let accepted = "ID=PEER_HOST:PORT/PUBLIC_HOST:PORT, separated by commas, each id once";
    let mut members = Vec::new();
    for entry in list.split(',') {
        let found = member(entry).ok_or_else(|| bad("initial_cluster", entry, accepted))?;
        if members.iter().any(|m: &FirstMember| m.node_id == found.node_id) {
            return Err(bad("initial_cluster", entry, accepted));
        }
        members.push(found);
    }
    Ok(members)
}

#[cfg(test)]
mod tests;
