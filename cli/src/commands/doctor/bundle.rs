//! The support archive. It has findings, versions and counts. It never has logs or settings, and free text that people or
//! agents wrote is left out, because any of them may quote a secret or an order.

use crate::commands::json_of;
use crate::commands::status::{Asked, node_json};
use crate::failure::Failure;
use millpool_proto::v1::{AgentFault, DiagnoseResponse, PlantAgent};
use millpool_tables::values::Clock;
use serde_json::{Value, json};
use std::io::{Cursor, Write as _};
use std::path::Path;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

pub(super) fn write(
    file: &Path,
    report: &DiagnoseResponse,
    nodes: Vec<Asked>,
    agents: Result<Vec<PlantAgent>, String>,
    clock: &Clock,
) -> Result<(), Failure> {
    let client = json!({
        "version": env!("CARGO_PKG_VERSION"),
        "commit": env!("MILLPOOL_COMMIT"),
        "created": clock.now.to_string(),
    });
    let agents = match agents {
        Ok(agents) => json!({ "agents": agents.into_iter().map(agent).collect::<Result<Value, _>>()? }),
        Err(error) => json!({ "error": error }),
    };
    let entries = [
        ("client.json", client),
        ("doctor.json", json_of("DiagnoseResponse", report)?),
        ("nodes.json", nodes.into_iter().map(node).collect::<Result<Value, _>>()?),
        ("agents.json", agents),
    ];
    let written = archive(&entries).and_then(|bytes| std::fs::write(file, bytes));
    Ok(written.map_err(|error| format!("--bundle {}: {error}", file.display()))?)
}

/// A node's status, without the reasons for restores.
fn node(mut asked: Asked) -> Result<Value, Failure> {
    let restorations = asked.answer.iter_mut().flat_map(|status| &mut status.restorations);
    restorations.for_each(|restoration| restoration.reason.clear());
    node_json(&asked)
}

/// An agent, with only the machine and code of each fault.
fn agent(mut agent: PlantAgent) -> Result<Value, Failure> {
    let bare = |AgentFault { machine_id, code, .. }| AgentFault { machine_id, code, ..AgentFault::default() };
    agent.faults = agent.faults.into_iter().map(bare).collect();
    json_of("PlantAgent", &agent)
}

fn archive(entries: &[(&str, Value)]) -> std::io::Result<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, value) in entries {
        zip.start_file(*name, SimpleFileOptions::default())?;
        writeln!(zip, "{value:#}")?;
    }
    Ok(zip.finish()?.into_inner())
}
