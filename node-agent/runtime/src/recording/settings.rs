//! The settings of a recorded machine: its `[[agent.machine]]` table.

use crate::protocols::{Adapter, MachineSection};
use anyhow::{Context as _, anyhow};
use millpool_agent_core::probe::Request;
use millpool_agent_core::settings::Problems;
use toml::{Table, Value};
use url::Url;

/// The machine that `--machine` names in the configuration, if it is there.
pub(super) fn configured(request: &Request) -> Option<Table> {
    let id = request.machine.as_deref()?;
    let file: Table = millpool_files::text(&request.config_file).ok()?.parse().ok()?;
    let plants = file.get("agent")?.as_array()?.iter();
    plants
        .filter(|plant| matches(plant, "plant", request.plant.as_deref()))
        .find_map(|plant| find(plant, Some(id)))
}

/// The wanted machine in a probe's report.
pub(super) fn probed(report: &str, id: Option<&str>) -> anyhow::Result<Table> {
    let report: Table = report.parse()?;
    report.get("agent").and_then(|plant| find(plant, id)).with_context(|| match id {
        Some(id) => {
            format!("--machine = {id:?}: expected an id in the configuration or in the probe's output")
        }
        None => "the probe found no machine; configure one, and name it with --machine".to_owned(),
    })
}

fn find(plant: &Value, id: Option<&str>) -> Option<Table> {
    let mut machines = plant.get("machine")?.as_array()?.iter();
    machines.find(|machine| matches(machine, "id", id))?.as_table().cloned()
}

fn matches(table: &Value, key: &str, wanted: Option<&str>) -> bool {
    wanted.is_none() || table.get(key).and_then(Value::as_str) == wanted
}

/// A text setting of the machine's adapter.
pub(super) fn text<'a>(machine: &'a Table, key: &str) -> Option<&'a str> {
    machine.get(machine.get("adapter")?.as_str()?)?.get(key)?.as_str()
}

/// The adapter's settings alone, without credentials, files and the server's address.
pub(super) fn shareable(machine: &Table) -> Table {
    let adapter = machine.get("adapter").and_then(Value::as_str).unwrap_or_default();
    let mut table = machine.get(adapter).and_then(Value::as_table).cloned().unwrap_or_default();
    table.retain(|key, _| !key.ends_with("_file") && !["user", "client_id"].contains(&key));

    for key in ["url", "broker"] {
        table.remove(key);
        if let Some(url) = text(machine, key).and_then(|url| Url::parse(url).ok()) {
            // TLS would need the files.
            let scheme = url.scheme().replace("https", "http").replace("mqtts", "mqtt");
            table.insert(key.to_owned(), format!("{scheme}://control.invalid:1").into());
        }
    }
    Table::from_iter([("adapter".to_owned(), adapter.into()), (adapter.to_owned(), table.into())])
}

/// Validates the settings.
pub(super) fn adapter(machine: Table) -> anyhow::Result<Adapter> {
    let mut section: MachineSection = machine.try_into()?;
    if let Some(mqtt) = &mut section.sparkplug {
        // With the same id, the broker would disconnect the running agent.
        mqtt.client_id = Some(format!("millpool-rec-{}", std::process::id()));
    }
    Problems::checked(|problems| Adapter::configure("machine", &section, "probe", None, problems))
        .map_err(|why| anyhow!(why))
}
