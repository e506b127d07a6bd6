//! Probes an OPC UA server: its standard machines with their values or, if it has none, its variables.

use crate::error::AdapterError;
use crate::options::{CHANNEL_LIFETIME, MachineOptions, Policy, Security, Server};
use crate::pki::Pki;
use crate::preset::{PRESETS, SINUMERIK, SINUMERIK_NAMESPACE, TOTAL_PARTS, read_right_remedy};
use crate::session::Open;
use crate::signals::{Facet, MACHINERY, Signals};
use crate::space::{self, Space};
use crate::user_certificate::UserCertificate;
use crate::{Signal, discover};
use millpool_agent_core::event::Time;
use millpool_agent_core::history::Rules;
use millpool_agent_core::mapping::{SignalTable, state_name};
use millpool_agent_core::preset::Sources;
use millpool_agent_core::probe::{CERTIFICATES, Report, Request, quoted};
use millpool_agent_core::settings::Problems;
use millpool_agent_core::state_rules::StateRules;
use opcua_types::{DataValue, NodeClass, NodeId, Variant};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::PathBuf;
use std::time::Duration;

/// Variables that are listed, and folders that are opened, on a server without standard machines.
const LISTED_MAX: usize = 200;

/// Security settings, strongest first, each with its line of configuration. A weaker one is tried only if the server
/// offers no stronger one.
const SECURITIES: [(Security, &str); 3] = [
    (Security::Basic256Sha256 { pinned: false }, "security = \"basic256sha256\""),
    (Security::Chosen { policy: Policy::Any, sign_only: true, pinned: false }, "security_mode = \"sign\""),
    (Security::None, "security = \"none\""),
];

pub(super) async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
    let folders = &request.folders;
    let (user_certificate, access_settings) = access(request)?;
    let named: Vec<_> = folders
        .iter()
        .filter(|(plant, _)| request.plant.as_ref().is_none_or(|wanted| wanted == plant))
        .collect();
    let pki = match (&named[..], &request.plant) {
        ([(plant, folder)], _) => Pki::open(&folder.join("opcua"), plant),
        ([], None) => {
            report.note(
                "No configuration was read, so the probe uses its own certificates. You will have to set up \
                 trust again for the agent.",
            );
            Pki::open(&PathBuf::from(CERTIFICATES), "probe")
        }
        _ => return Err("--plant: expected one of the plants in the configuration".to_owned()),
    };
    let (pki, identity) = (pki.map_err(|error| error.to_string())?, request.identity()?);
    let mut last = String::new();
    for (security, setting) in SECURITIES {
        let interval = Duration::from_millis(200);
        let server = Server {
            url: request.url.clone(),
            security,
            allow_deprecated: request.allow_deprecated_security,
            identity: identity.clone(),
            user_certificate: user_certificate.clone(),
            interval,
            channel_lifetime: CHANNEL_LIFETIME,
        };
        match Open::connect(&server, &pki).await {
            Ok(open) => {
                let read = read(&open, request, &format!("{setting}{access_settings}"), report).await;
                open.close().await;
                return read.map_err(|trouble| trouble.fault().to_string());
            }
            Err(trouble @ AdapterError::Endpoint { .. }) => last = trouble.fault().to_string(),
            Err(trouble) => return Err(trouble.fault().to_string()),
        }
    }
    Err(last)
}

/// The user certificate, if any, and the settings that repeat the opt-in flags.
fn access(request: &Request) -> Result<(Option<UserCertificate>, String), String> {
    let mut user = None;
    let mut settings =
        if request.allow_deprecated_security { "\nallow_deprecated_security = true" } else { "" }.to_owned();
    let mut problems = Problems::default();
    if let (Some(certificate), Some(key)) = (&request.user_cert_file, &request.user_key_file) {
        user = UserCertificate::read("opcua", certificate, key, &mut problems);
        for (name, path) in [("user_cert_file", certificate), ("user_key_file", key)] {
            let path = std::path::absolute(path).unwrap_or_else(|_| path.clone());
            settings += &format!("\n{name} = {}", quoted(&path.to_string_lossy()));
        }
    }
    problems.0.first().map_or(Ok((user, settings)), |problem| Err(problem.to_string()))
}

async fn read(
    open: &Open,
    request: &Request,
    setting: &str,
    report: &mut Report,
) -> Result<(), AdapterError> {
    let mut space = Space::open(&open.session).await?;
    report.note(format!("OPC UA server at {}", request.url));
    let machines = match space.numbered(MACHINERY, discover::MACHINES) {
        Some(folder) => space.children(&folder).await?.to_vec(),
        None => Vec::new(),
    };
    for machine in machines.iter().filter(|child| child.class == NodeClass::Object) {
        let options = MachineOptions {
            machine: Some(machine.name.clone()),
            time: Time::Source,
            signals: BTreeMap::new(),
            rules: Rules::default(),
            state_rules: StateRules::default(),
        };
        report.line("");
        let found = match discover::find(&mut space, &options).await {
            Ok((found, _)) => found,
            Err(trouble) => {
                report.note(format!("{}: {trouble}", machine.name));
                continue;
            }
        };
        report.note(format!("{}: {}", machine.name, found.capability.describe()));
        let nodes: Vec<_> = found.variables.iter().map(|variable| variable.node.clone()).collect();
        let mut signals =
            Signals::new(found.variables.iter().map(|variable| (variable.signal, variable.facet)), None);
        for (variable, value) in found.variables.iter().zip(space.read_all(&nodes).await?) {
            if variable.facet != Facet::Id && variable.signal != Signal::Jobs {
                report.note(format!(
                    "  {}: {}",
                    variable.signal.name(),
                    value.as_ref().map_or("no value".to_owned(), space::words)
                ));
            }
            let seen = crate::value::seen(0, DataValue { value, ..DataValue::null() }, space.namespaces());
            signals.take(variable.signal, variable.facet, seen.value);
        }
        report.note(format!("  state: {}", state_name(signals.state())));
        report.machine(&machine.name, "opcua", request);
        report.set("url", &request.url);
        report.line(setting);
        report.set("machine", &machine.name);
    }
    if report.machines == 0 && space.index(SINUMERIK_NAMESPACE).is_some() {
        describe_sinumerik(&mut space, report).await?;
        let total = show_variable(&mut space, TOTAL_PARTS, report).await?;
        report.note(
            "MD27880 turns on each counter separately. Prefer totalParts, if it rises with each piece.",
        );

        report.machine("machine", "opcua", request);
        report.set("url", &request.url);
        report.line(setting);
        report.set("preset", SINUMERIK);
        if total.and_then(|total| total.as_f64()).is_some_and(|total| total > 0.0) {
            report.set("signals.part_count", TOTAL_PARTS);
        }
    } else if report.machines == 0 {
        list_variables(&mut space, request, setting, report).await?;
    }
    Ok(())
}

async fn describe_sinumerik(space: &mut Space<'_>, report: &mut Report) -> Result<(), AdapterError> {
    report.note("It is a SINUMERIK control. The preset's variables:");
    let preset = Sources::default().with_preset("opcua", Some(SINUMERIK), &PRESETS, &mut Problems::default());
    let Sources { signals, inputs, .. } = preset.unwrap_or_default();

    let mut lacks_values = false;
    for signal in inputs.into_values().chain(signals.into_values()) {
        let source = SignalTable::from(signal).source;
        lacks_values |= show_variable(space, &source, report).await?.is_none();
    }
    if lacks_values {
        report.note(format!("For the variables without a value, {}.", read_right_remedy()));
    }
    Ok(())
}

async fn show_variable(
    space: &mut Space<'_>,
    source: &str,
    report: &mut Report,
) -> Result<Option<Variant>, AdapterError> {
    let value = match space.named(&space::objects(), source).await? {
        Some(node) => space.read(&node).await?,
        None => None,
    };
    report.note(format!("  {source}: {}", value.as_ref().map_or("no value".to_owned(), space::words)));
    Ok(value)
}

async fn list_variables(
    space: &mut Space<'_>,
    request: &Request,
    setting: &str,
    report: &mut Report,
) -> Result<(), AdapterError> {
    let name = |space: &Space<'_>, id: &NodeId| format!("nsu={};{}", space.uri(id.namespace), id.identifier);
    let (mut open, mut visited, mut variables) =
        (VecDeque::from([space::objects()]), BTreeSet::new(), Vec::new());
    let mut root = None;
    while let Some(folder) =
        open.pop_front().filter(|_| visited.len() < LISTED_MAX && variables.len() < LISTED_MAX)
    {
        if !visited.insert(folder.to_string()) {
            continue;
        }
        for child in space.children(&folder).await?.iter().filter(|child| child.id.namespace != 0) {
            match child.class {
                NodeClass::Object => {
                    root.get_or_insert_with(|| child.id.clone());
                    open.push_back(child.id.clone());
                }
                NodeClass::Variable if variables.len() < LISTED_MAX => variables.push(child.id.clone()),
                _ => {}
            }
        }
    }
    report.note(format!(
        "No machine follows the standard model. The server's variables (at most {LISTED_MAX}):"
    ));
    for some in variables.chunks(20) {
        for (id, value) in some.iter().zip(space.read_all(some).await?) {
            report.note(format!(
                "  {}: {}",
                name(space, id),
                value.as_ref().map_or("no value".to_owned(), space::words)
            ));
        }
    }
    report.machine("machine", "opcua", request);
    report.set("url", &request.url);
    report.line(setting);
    report.set("machine", &name(space, &root.unwrap_or_else(space::objects)));
    report.note("Set the variable that holds the state, and the state that each of its values means:");
    let example = variables.first().map(|id| name(space, id)).unwrap_or_default();
    report.note(format!(
        "signals.state = {{ node = {}, values = {{ \"0\" = \"unknown\" }} }}",
        quoted(&example)
    ));
    Ok(())
}
