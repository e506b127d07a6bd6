//! OPC UA settings and startup.

use crate::client::run;
use crate::options::{CHANNEL_LIFETIME, MachineOptions, Options, Policy, Security, Server};
use crate::pki::Pki;
use crate::preset;
use crate::signals::{DOORS, Signal};
use crate::user_certificate::UserCertificate;
use millpool_agent_core::address::HostPort;
use millpool_agent_core::context::AdapterContext;
use millpool_agent_core::event::Power;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::mapping::{SignalFile, SignalTable};
use millpool_agent_core::preset::Sources;
use millpool_agent_core::probe::{Report, Request};
use millpool_agent_core::protocol::{Host, Protocol, StartError, by_connection, ids};
use millpool_agent_core::replay::Player;
use millpool_agent_core::settings::{Problems, identity, ignored, rules, signals, states, time};
use millpool_agent_core::state_rules::{RuleSetting, StateRules};
use millpool_agent_core::versioned::Unreadable;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;
use url::Url;

/// `[agent.machine.opcua]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The server, e.g. `opc.tcp://10.1.2.3:4840`.
    pub url: String,
    /// Ready-made signals and rules: `sinumerik`.
    pub preset: Option<String>,
    /// The machine's browse name among the server's machines, or its node as `nsu=URI;...`; may be left out
    /// where there is but one.
    pub machine: Option<String>,
    /// `basic256sha256`, `aes128sha256rsaoaep`, `aes256sha256rsapss`, or `none` for a control that can do nothing else.
    pub security: Option<String>,
    /// `sign_and_encrypt`, or `sign`.
    pub security_mode: Option<String>,
    /// A server's certificate among the trusted ones is enough; its names and dates are not looked at. For a
    /// control whose certificate names another address.
    pub pinned_certificate: Option<bool>,
    /// The user name; anonymous by default.
    pub user: Option<String>,
    /// A file with the user's password.
    pub password_file: Option<PathBuf>,
    /// The user's X.509 certificate, DER or PEM, in place of `user`.
    pub user_cert_file: Option<PathBuf>,
    /// Its RSA key, PEM.
    pub user_key_file: Option<PathBuf>,
    /// Accept Basic256 and Basic128Rsa15 if the server offers nothing better. The machine is then read-only.
    pub allow_deprecated_security: bool,
    /// Values are sampled and sent this often, ms.
    pub interval_ms: Option<u64>,
    /// `source`: events carry the data's own time stamps. `arrival`: the time at which the agent saw them.
    pub time: Option<String>,
    /// Node of each signal that the machine-tool model does not have, or that is elsewhere.
    pub signals: BTreeMap<String, SignalFile>,
    /// The source of each input of `rules`.
    pub inputs: BTreeMap<String, SignalFile>,
    /// Ordered rules that give the state.
    pub rules: Vec<RuleSetting>,
    /// How long an input still counts as on after it goes off, ms.
    pub hold_ms: u32,
    /// Whether the machine's activity is bound to the dispatch list.
    pub follow_dispatch: Option<bool>,
    /// Interval between progress events, s.
    pub progress_s: Option<u32>,
    /// How long a machine is blocked before it is reported down, s.
    pub down_after_s: Option<u32>,
}

impl Protocol for Options {
    type Settings = Settings;
    const REQUIRED: Option<&'static str> = Some("`url`");
    const SCHEMES: &'static [(&'static str, Option<u16>)] = &[("opc.tcp", Some(4840))];

    fn configure(
        field: &str,
        own: &Self::Settings,
        _plant: &str,
        power: Option<Power>,
        problems: &mut Problems,
    ) -> Option<Self> {
        let own = &with_preset(field, own.clone(), problems)?;
        options(field, own, power, problems)
    }

    fn start(machines: Vec<(String, Self)>, host: &mut dyn Host) -> Result<(), StartError> {
        let (plant, _) = host.plant();
        let pki = Pki::open(&host.certificates(), plant)?;
        let machines = machines.into_iter().map(|(id, own)| (own.server, (id, own.machine)));
        for (server, machines) in by_connection(machines) {
            let context = host.context(&ids(&machines), true);
            host.spawn(run(server, machines, pki.clone(), context, host.stop()));
        }
        Ok(())
    }

    fn ignored_settings(&self) -> Vec<Fault> {
        // Every number that is read is scaled.
        let each = self.machine.signals.iter().flat_map(|(signal, table)| {
            ignored(signal.name(), table, [matches!(signal, Signal::State | Signal::Door), true, true])
        });
        each.chain(self.machine.state_rules.polarity_warning()).collect()
    }

    fn check_checkpoint(checkpoint: &[u8]) -> Result<(), Unreadable> {
        crate::watch::check(checkpoint)
    }

    async fn replay(self, context: AdapterContext, player: &mut Player) -> Result<(), StartError> {
        crate::replay::replay(self.machine, context, player).await
    }

    async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
        crate::probe::probe(request, report).await
    }
}

fn with_preset(field: &str, own: Settings, problems: &mut Problems) -> Option<Settings> {
    let sources = Sources { signals: own.signals, inputs: own.inputs, rules: own.rules };
    let Sources { signals, inputs, rules } =
        sources.with_preset(field, own.preset.as_deref(), &preset::PRESETS, problems)?;
    let machine = own.machine.or(own.preset.as_ref().map(|_| preset::MACHINE.to_owned()));
    Some(Settings { machine, signals, inputs, rules, ..own })
}

fn options(field: &str, own: &Settings, power: Option<Power>, problems: &mut Problems) -> Option<Options> {
    let url = Url::parse(&own.url).ok().filter(|url| url.scheme() == "opc.tcp");
    if url.as_ref().and_then(HostPort::within).is_none() {
        return problems.wrong(
            &format!("{field}.url"),
            &own.url,
            "opc.tcp://host:port, followed by the server's path if it has one",
        );
    }
    let security = security(field, own, problems)?;
    // Whether the password is encrypted depends on the server's token policy, which is checked on connecting.
    let identity = identity(field, own.user.as_deref(), own.password_file.as_deref(), None, problems)?;
    let interval_ms =
        problems.within(&format!("{field}.interval_ms"), own.interval_ms.unwrap_or(200), 10, 60_000);
    let rules = rules(field, [own.progress_s, own.down_after_s], own.follow_dispatch, power, problems);
    let signals = signals(field, &own.signals, &Signal::NAMED, problems);
    states(field, signals.get(&Signal::State), problems);
    doors(field, signals.get(&Signal::Door), problems);
    let time = time(field, own.time.as_deref(), problems)?;
    let state_rules =
        StateRules::configure(field, (&own.inputs, &own.rules, own.hold_ms), &own.signals, problems)?;

    Some(Options {
        server: Server {
            url: own.url.clone(),
            security,
            allow_deprecated: own.allow_deprecated_security,
            identity,
            user_certificate: user_certificate(field, own, security, problems)?,
            interval: Duration::from_millis(interval_ms),
            channel_lifetime: CHANNEL_LIFETIME,
        },
        machine: MachineOptions { machine: own.machine.clone(), time, signals, rules, state_rules },
        programs_only: false,
    })
}

fn user_certificate(
    field: &str,
    own: &Settings,
    security: Security,
    problems: &mut Problems,
) -> Option<Option<UserCertificate>> {
    let user = match (&own.user_cert_file, &own.user_key_file) {
        (None, None) => None,
        (Some(certificate), Some(key)) if own.user.is_none() && security != Security::None => {
            Some(UserCertificate::read(field, certificate, key, problems)?)
        }
        (certificate, _) => {
            let accepted =
                "both user_cert_file and user_key_file, without user and without security = \"none\"";
            problems.wrong(&format!("{field}.user_cert_file"), certificate, accepted)?
        }
    };
    Some(user)
}

fn security(field: &str, own: &Settings, problems: &mut Problems) -> Option<Security> {
    // Controls write these names with capitals, dashes and underscores.
    let plain = |name: &String| name.to_lowercase().replace(['_', '-'], "");
    let mode_field = format!("{field}.security_mode");
    let sign_only = match own.security_mode.as_ref().map(plain).as_deref() {
        None | Some("signandencrypt") => false,
        Some("sign") => true,
        Some(other) => problems.wrong(&mode_field, other, "sign_and_encrypt or sign")?,
    };
    let pinned = own.pinned_certificate.unwrap_or(false);
    let policy = match own.security.as_ref().map(plain).as_deref() {
        Some("none") if own.security_mode.is_some() => {
            problems.wrong(&mode_field, &own.security_mode, "no security_mode with security = \"none\"")?
        }
        Some("none") => return Some(Security::None),
        None | Some("basic256sha256") if !sign_only => return Some(Security::Basic256Sha256 { pinned }),
        None | Some("basic256sha256") => Policy::Any,
        Some("aes128sha256rsaoaep") => Policy::Aes128,
        Some("aes256sha256rsapss") => Policy::Aes256,
        Some(other) => problems.wrong(
            &format!("{field}.security"),
            other,
            "basic256sha256, aes128sha256rsaoaep, aes256sha256rsapss or none",
        )?,
    };
    Some(Security::Chosen { policy, sign_only, pinned })
}

/// A mapped door needs a meaning for each of its values.
fn doors(field: &str, door: Option<&SignalTable>, problems: &mut Problems) {
    let Some(table) = door else { return };
    let field = format!("{field}.signals.door.values");
    let accepted = "closed or open for each value of the source, e.g. { \"1\" = \"closed\" }";
    let means = |meant: &str| table.values.values().any(|own| own == meant);
    if !means(DOORS[0]) || table.values.values().any(|own| !DOORS.contains(&own.as_str())) {
        problems.wrong::<()>(&field, &table.values, accepted);
    }
}
