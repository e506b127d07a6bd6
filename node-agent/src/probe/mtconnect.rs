//! Probes an MTConnect agent: its devices, and the current value of each signal.

use super::{Flags, Report};
use crate::adapter::mapping::state_name;
use crate::adapter::mtconnect::document::{self, Document};
use crate::adapter::mtconnect::endpoint::{Endpoint, encode};
use crate::adapter::mtconnect::signals::{self, Signals};
use crate::adapter::mtconnect::{Access, Signal};
use std::collections::BTreeMap;

pub(super) async fn probe(flags: &Flags, report: &mut Report) -> Result<(), String> {
    let url = flags.url.trim_end_matches('/').trim_end_matches("/probe").trim_end_matches("/current");
    let access = Access { ca_pem: flags.authority()?, identity: flags.identity()? };
    let endpoint = Endpoint::new(url, &access).map_err(|error| format!("--ca-file: {error}"))?;
    let text = endpoint.get("probe").await.map_err(|trouble| trouble.fault().to_string())?;
    let devices = document::devices(&text).map_err(|error| error.to_string())?;
    report.note(format!("MTConnect agent at {url}; devices: {}", devices.len()));
    for device in &devices {
        report.line("");
        report.note(format!("{} {}", device.label(), device.description));
        let mapping = match signals::resolve(device, &BTreeMap::new(), None) {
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
        let mut values = Signals::new(&mapping);
        match current.and_then(|text| {
            document::streams(&text, |id| mapping.wants(id)).map_err(|error| error.to_string())
        }) {
            Ok(Document::Streams(_, seen)) => drop(values.take_current(&mapping, &seen)),
            Ok(Document::Error { code, text }) => report.note(format!("no current values: {code} {text}")),
            Err(why) => report.note(format!("no current values: {why}")),
        }
        report.note(format!("  state: {}", state_name(values.state())));
        for (signal, name) in Signal::NAMED {
            if let Some(item) = mapping.item(signal) {
                report.note(format!("  {name} ({item}): {}", values.value(signal).unwrap_or("UNAVAILABLE")));
            }
        }
        for fault in values.diagnose(&mapping).into_iter().chain(values.why_unknown()) {
            report.note(format!("  {fault}"));
        }
        report.machine(device.label(), "mtconnect", flags);
        report.set("url", url);
        report.set("device", device.label());
    }
    Ok(())
}
