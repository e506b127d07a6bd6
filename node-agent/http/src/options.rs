//! HTTP settings and their validation.

use crate::client::{Endpoint, Field};
use millpool_agent_core::address::is_loopback;
use millpool_agent_core::event::Power;
use millpool_agent_core::mapping::SignalFile;
use millpool_agent_core::polling::{self, Mapping};
use millpool_agent_core::preset::Sources;
use millpool_agent_core::probe::Request;
use millpool_agent_core::settings::{self, Problems};
use millpool_agent_core::state_rules::RuleSetting;
use millpool_agent_core::tls;
use reqwest::Url;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::PathBuf;

const PRESETS: [(&str, &str); 1] = [("knd", include_str!("../presets/knd.toml"))];

/// `[agent.machine.http]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    url: String,
    ca_file: Option<PathBuf>,
    user: Option<String>,
    password_file: Option<PathBuf>,
    preset: Option<String>,
    interval_ms: Option<u64>,
    timeout_ms: Option<u64>,
    count_wraps_at: Option<u32>,
    signals: BTreeMap<String, SignalFile>,
    inputs: BTreeMap<String, SignalFile>,
    rules: Vec<RuleSetting>,
    hold_ms: u32,
    blink_ms: Option<u64>,
    follow_dispatch: Option<bool>,
    progress_s: Option<u32>,
    down_after_s: Option<u32>,
}

/// A machine that is read as JSON over HTTP.
#[derive(Clone, Debug)]
pub struct Http {
    pub(crate) endpoint: Endpoint,
    pub(crate) mapping: Mapping,
    pub(crate) fields: Vec<Field>,
}

impl Settings {
    pub(crate) fn for_probe(request: &Request, url: &str, preset: Option<&str>) -> Self {
        let Request { ca_file, user, password_file, .. } = request.clone();
        Self {
            url: url.to_owned(),
            preset: preset.map(str::to_owned),
            ca_file,
            user,
            password_file,
            ..Self::default()
        }
    }

    pub(crate) fn resolve(&self, field: &str, power: Option<Power>, problems: &mut Problems) -> Option<Http> {
        let (endpoint, mut mapping) =
            self.endpoint(field, problems).zip(self.mapping(field, power, problems))?;
        mapping.counter_identity = endpoint.url.clone().into_bytes();
        let fields = mapping.sources().into_iter().map(|(setting, source)| {
            let (path, selector) = source.split_once('#').unwrap_or((&source, ""));
            if !path.starts_with('/') {
                let accepted =
                    "a path that starts with a slash, as in { path = \"/status\", field = \"run\" }";
                return problems.wrong(&format!("{field}.{setting}"), path, accepted);
            }
            let decides_state = setting == "signals.state" || setting.starts_with("inputs.");
            Some(Field {
                path: path.to_owned(),
                selector: selector.to_owned(),
                decides_state,
                is_optional: mapping.is_optional(&setting),
            })
        });
        Some(Http { fields: fields.collect::<Option<_>>()?, endpoint, mapping })
    }

    pub(crate) fn endpoint(&self, field: &str, problems: &mut Problems) -> Option<Endpoint> {
        let url = Url::parse(&self.url)
            .ok()
            .filter(|url| ["http", "https"].contains(&url.scheme()) && !self.url.contains(['@', '?', '#']));
        let Some(url) = url else {
            let shown = if self.url.contains('@') { "(hidden)" } else { &self.url };
            let accepted =
                "http://host:port or https://host:port, with an optional path but no user or query";
            return problems.wrong(&format!("{field}.url"), shown, accepted);
        };
        let ca_field = format!("{field}.ca_file");
        let ca_pem = match (url.scheme(), &self.ca_file) {
            ("http", None) => None,
            ("https", Some(path)) => Some(problems.file(&ca_field, path)?),
            (_, path) => problems.wrong(&ca_field, path, "a ca_file with https://, and none with http://")?,
        };
        if ca_pem.as_ref().is_some_and(|ca_pem| tls::config(ca_pem, None).is_none()) {
            return problems.wrong(&ca_field, &self.ca_file, "a PEM file with the server's CA certificate");
        }
        let readable = (ca_pem.is_none() && !is_loopback(&url)).then_some("http://");
        let identity = settings::identity(
            field,
            self.user.as_deref(),
            self.password_file.as_deref(),
            readable,
            problems,
        )?;
        Some(Endpoint { url: url.as_str().trim_end_matches('/').to_owned(), ca_pem, identity })
    }

    fn mapping(&self, field: &str, power: Option<Power>, problems: &mut Problems) -> Option<Mapping> {
        let own =
            Sources { signals: self.signals.clone(), inputs: self.inputs.clone(), rules: self.rules.clone() };
        let shared = polling::Settings {
            sources: own.with_preset(field, self.preset.as_deref(), &PRESETS, problems)?,
            hold_ms: self.hold_ms,
            blink_ms: self.blink_ms,
            interval_ms: self.interval_ms.unwrap_or(400),
            timeout_ms: self.timeout_ms.unwrap_or(2_000),
            count_wraps_at: self.count_wraps_at,
            rules: settings::rules(
                field,
                [self.progress_s, self.down_after_s],
                self.follow_dispatch,
                power,
                problems,
            ),
        };
        Mapping::configure(field, &shared, problems)
    }
}
