//! Probes a server: tries a preset, or lists the fields of one document.

use crate::client::Client;
use crate::options::Settings;
use millpool_agent_core::json;
use millpool_agent_core::polling::Device as _;
use millpool_agent_core::probe::{Report, Request, quoted};
use millpool_agent_core::settings::Problems;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(5);
const FIELDS_MAX: usize = 200;
/// Where KND controls may have their resources, if not at the root.
const KND_PREFIX: &str = "/api/v1.2";

pub(crate) async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
    let (request, preset) = (request, request.preset.as_deref().unwrap_or("knd"));
    let url = request.url.trim_start_matches("json+");
    let Err(why) = try_preset(request, url, preset, report).await else { return Ok(()) };
    let prefixed = format!("{}{KND_PREFIX}", url.trim_end_matches('/'));
    match try_preset(request, &prefixed, preset, report).await {
        Ok(()) => Ok(()),
        Err(_) if request.preset.is_some() => Err(why),
        Err(_) => list_fields(request, url, report).await,
    }
}

async fn try_preset(request: &Request, url: &str, preset: &str, report: &mut Report) -> Result<(), String> {
    let mut machine = Problems::checked(|problems| {
        Settings::for_probe(request, url, Some(preset)).resolve("http", None, problems)
    })?;
    let mut client = Client::new(machine.endpoint, TIMEOUT).map_err(|error| error.to_string())?;
    let sample = client.poll(&mut machine.fields).await.map_err(|fault| fault.to_string())?;
    let lacks_state = machine
        .fields
        .iter()
        .zip(&sample.values)
        .any(|(field, value)| field.decides_state && !field.is_optional && value.is_none());
    if let Some(fault) = sample.faults.first().filter(|_| lacks_state) {
        return Err(fault.to_string());
    }
    report.note(format!("{url} has the fields of {preset}. Compare this state with the control's display:"));
    sample.describe(&machine.mapping, report);
    report.machine("machine", "http", request);
    report.set("url", url);
    report.set("preset", preset);
    Ok(())
}

async fn list_fields(request: &Request, url: &str, report: &mut Report) -> Result<(), String> {
    let (origin, path) = url.match_indices('/').nth(2).map_or((url, "/"), |(at, _)| url.split_at(at));
    let endpoint =
        Problems::checked(|problems| Settings::for_probe(request, origin, None).endpoint("http", problems))?;
    let client = Client::new(endpoint, TIMEOUT).map_err(|error| error.to_string())?;
    let fields = json::fields(&client.get(path).await.map_err(|fault| fault.to_string())?, FIELDS_MAX);
    report.note(format!("The fields of {url} (at most {FIELDS_MAX}):"));
    fields.iter().for_each(|(name, value)| report.note(format!("  {name}: {value}")));
    report.machine("machine", "http", request);
    report.set("url", origin);
    report.note("Set the field that holds the state, and the state that each of its values means.");
    let (path, field) = (quoted(path), quoted(fields.first().map_or("", |(name, _)| name)));
    report.line(format!(
        "signals.state = {{ path = {path}, field = {field}, values = {{ 0 = \"unknown\" }} }}"
    ));
    Ok(())
}
