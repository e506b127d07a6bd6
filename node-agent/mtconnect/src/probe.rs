//! Probes an MTConnect agent: its devices, and the current value of each signal.

use crate::document::{self, Device, Document, Observation, Seen};
use crate::endpoint::{self, Endpoint, encode};
use crate::signals::{self, Signals};
use crate::{Access, Signal};
use millpool_agent_core::mapping::{SignalFile, state_name};
use millpool_agent_core::probe::{Report, Request};
use std::collections::BTreeMap;

pub(super) async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
    let mut url = request.url.trim_end_matches('/').trim_end_matches("/probe").trim_end_matches("/current");
    let access = Access { ca_pem: request.authority()?, identity: request.identity()? };
    let client = endpoint::client(access.ca_pem.as_deref()).map_err(|error| format!("--ca-file: {error}"))?;
    let open = |url: &str| Endpoint::new(url, client.clone(), Some(&access));
    let mut endpoint = open(url);
    let text = endpoint.get("probe").await.map_err(|trouble| trouble.fault().to_string())?;
    let devices = document::devices(&text).map_err(|error| error.to_string())?;
    // The adapter appends the device's name itself, so a device's own URL would not work in the configuration.
    if let Some(base) = without_device(url, &devices) {
        let at_base = open(base);
        if at_base.get("probe").await.is_ok_and(|text| document::devices(&text).is_ok()) {
            (url, endpoint) = (base, at_base);
        }
    }
    report.note(format!("MTConnect agent at {url}; devices: {}", devices.len()));
    for device in &devices {
        report.line("");
        report.note(format!("{} {}", device.label(), device.description));
        let counter = vendor_counter(device);
        let mapped = counter.map(|item| (Signal::PartCount, SignalFile::Source(item.to_owned()).into()));
        let mapping = match signals::resolve(device, &BTreeMap::from_iter(mapped), None) {
            Ok(mapping) => mapping,
            Err(error) => {
                report.note(error.to_string());
                continue;
            }
        };
        let current = endpoint
            .get(&format!("{}/current", encode(device.label())))
            .await
            .map_err(|trouble| trouble.to_string());
        let others = signals::other_counters(device, &mapping);
        let is_wanted = |id: &str| mapping.wants(id) || others.contains(&id);
        let document =
            current.and_then(|text| document::streams(&text, is_wanted).map_err(|error| error.to_string()));

        let mut seen = Vec::new();
        match document {
            Ok(Document::Streams(_, observations)) => seen = observations,
            Ok(Document::Error { code, text }) => report.note(format!("no current values: {code} {text}")),
            Err(why) => report.note(format!("no current values: {why}")),
        }

        let mut values = Signals::new(&mapping);
        values.take_current(&mapping, &seen);
        report.note(format!("  state: {}", state_name(values.state())));
        for (signal, name) in Signal::NAMED {
            if let Some(item) = mapping.item(signal) {
                report.note(format!("  {name} ({item}): {}", values.value(signal).unwrap_or("UNAVAILABLE")));
            }
        }
        note_other_counters(&others, &seen, report);
        note_faulting_items(&values, report);
        for fault in values.diagnose(&mapping).into_iter().chain(values.why_unknown()) {
            report.note(format!("  {fault}"));
        }
        report.machine(device.label(), "mtconnect", request);
        report.set("url", url);
        report.set("device", device.label());
        if let Some(item) = counter {
            report.note("This item counts program ends (M30). Set a scale if a program does not make exactly one piece.");
            report.set("signals.part_count", item);
        }
    }
    Ok(())
}

fn note_other_counters(items: &[&str], seen: &[Observation], report: &mut Report) {
    for item in items {
        let value = seen.iter().rev().find_map(|observation| match &observation.seen {
            Seen::Value(value) if observation.item_id == *item => Some(value.trim()),
            _ => None,
        });
        report.note(format!("  another counter ({item}): {}", value.unwrap_or("UNAVAILABLE")));
    }

    if let Some(item) = items.first() {
        report.note(format!(
            "  Make one piece. If only another counter rises, map it: signals.part_count = {item:?}"
        ));
    }
}

fn note_faulting_items(values: &Signals, report: &mut Report) {
    let items = Vec::from_iter(values.faulting_items());
    if !items.is_empty() {
        report.note(format!("  conditions at FAULT: {}", items.join(", ")));
        report.note("  If one of them does not stop the machine, list only those that do in `conditions`.");
    }
}

/// The MESSAGE item in which a Haas control counts parts, if the device has no standard counter.
fn vendor_counter(device: &Device) -> Option<&str> {
    let mut names = device.items.iter().flat_map(|item| item.name.iter().chain([&item.id]));
    let name = names.find(|name| name.eq_ignore_ascii_case("M30Counter1"))?;
    device.items.iter().all(|item| item.kind != "PART_COUNT").then_some(name.as_str())
}

/// The URL without its last path segment, if that names one of the devices.
fn without_device<'a>(url: &'a str, devices: &[Device]) -> Option<&'a str> {
    let (base, last) = url.rsplit_once('/').filter(|(base, _)| !base.ends_with(":/"))?;
    devices.iter().any(|device| last == encode(&device.name) || last == encode(&device.uuid)).then_some(base)
}
