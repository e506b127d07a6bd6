//! Probes a PLC: finds the preset that fits, or shows the values at given addresses.

use crate::address::{Address, FORM};
use crate::connection::{Connection, Endpoint, Query};
use crate::frame::ConnectionType;
use crate::options::{PRESETS, Settings};
use millpool_agent_core::polling::Device as _;
use millpool_agent_core::probe::{Report, Request, quoted};
use millpool_agent_core::settings::Problems;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(5);
/// The wait for each access point that is tried.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// The usual slots of a CPU, the default first.
const SLOTS: [u8; 3] = [2, 1, 0];

pub(crate) async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
    if request.user.is_some() || request.ca_file.is_some() {
        return Err("S7 has no users or certificates; leave out --user and --ca-file".to_owned());
    }
    let endpoint = Problems::checked(|problems| Settings::for_probe(request, None).endpoint("s7", problems))?;
    let (endpoint, mut connection) = find_access_point(endpoint, request.slot).await;
    report.note(format!("S7 PLC at {}", request.url));
    if !connection.reports_mode(TIMEOUT).await {
        report.note("It does not report RUN or STOP. If the PLC stops, the machine keeps its last state.");
    }
    if !request.address.is_empty() {
        show_addresses(&mut connection, &request.address, report).await?;
    }
    let mapping = match (find_preset(&mut connection, request, report).await, request.address.first()) {
        (Ok(preset), _) => format!("preset = {}", quoted(preset)),
        (Err(_), Some(address)) if request.preset.is_none() => {
            report.note("Set the address that holds the state, and the state that each of its values means.");
            format!("signals.state = {{ address = {}, values = {{ 0 = \"unknown\" }} }}", quoted(address))
        }
        (Err(why), _) => return Err(why),
    };
    report.machine("machine", "s7", request);
    report.set("url", &request.url);
    report.set("connection_type", endpoint.connection_type.name());
    report.line(format!("rack = {}\nslot = {}\n{mapping}", endpoint.rack, endpoint.slot));
    Ok(())
}

/// The first slot and connection type that the PLC accepts. Without one, `default` shows the fault.
async fn find_access_point(default: Endpoint, slot: Option<u8>) -> (Endpoint, Connection) {
    for slot in slot.map_or(SLOTS.to_vec(), |slot| vec![slot]) {
        for connection_type in [ConnectionType::Pg, ConnectionType::Op, ConnectionType::Basic] {
            let endpoint = Endpoint { slot, connection_type, ..default.clone() };
            let mut connection = Connection::new(endpoint.clone());
            if connection.is_accepted(CONNECT_TIMEOUT).await {
                return (endpoint, connection);
            }
        }
    }
    (default.clone(), Connection::new(default))
}

async fn show_addresses(
    connection: &mut Connection,
    texts: &[String],
    report: &mut Report,
) -> Result<(), String> {
    let addresses =
        texts.iter().map(|text| Address::parse(text).ok_or(format!("--address = {text:?}: expected {FORM}")));
    let mut query = Query { addresses: addresses.collect::<Result<_, _>>()?, timeout: TIMEOUT };
    let sample = connection.poll(&mut query).await.map_err(|fault| fault.to_string())?;
    for (text, value) in texts.iter().zip(sample.values) {
        report.note(format!("  {text}: {}", value.as_deref().unwrap_or("no value")));
    }
    sample.faults.iter().for_each(|fault| report.note(format!("  {fault}")));
    Ok(())
}

/// The first preset whose addresses all exist.
async fn find_preset<'a>(
    connection: &mut Connection,
    request: &'a Request,
    report: &mut Report,
) -> Result<&'a str, String> {
    let names = request.preset.as_deref().map_or(PRESETS.map(|(name, _)| name).to_vec(), |name| vec![name]);
    let mut reasons = String::new();
    for name in names {
        let mut machine = Problems::checked(|problems| {
            Settings::for_probe(request, Some(name)).resolve("s7", None, problems)
        })?;
        machine.query.timeout = TIMEOUT;
        let sample = connection.poll(&mut machine.query).await.map_err(|fault| fault.to_string())?;
        let Some(fault) = sample.faults.first() else {
            report.note(format!(
                "It has the data blocks of {name}. Compare this state with the control's display:"
            ));
            sample.describe(&machine.mapping, report);
            return Ok(name);
        };
        reasons += &format!("{name}: {}. ", fault.message);
    }
    Err(format!("no preset fits. {reasons}Use --address to read other values"))
}
