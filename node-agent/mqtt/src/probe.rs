//! Probes an MQTT broker by listening. It publishes nothing, not even a rebirth request.

use crate::broker::{KEEP_ALIVE_S, Opening};
use crate::host::{Kind, Topic};
use crate::options::is_sparkplug;
use crate::payload::Payload;
use crate::reader::{self, Message};
use crate::signals::Value;
use crate::{Broker, Tls, json, template};
use millpool_agent_core::address::HostPort;
use millpool_agent_core::mapping::state_named;
use millpool_agent_core::probe::{Report, Request, quoted};
use millpool_agent_core::text::cut;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use url::Url;

/// Sources, fields of a source and values of a field that are shown.
const SHOWN_MAX: usize = 50;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    Topic(String),
    /// Group, edge node and device.
    Sparkplug(String, String, Option<String>),
}

/// The values seen, by field or metric; a plain payload has the empty name.
type Fields = BTreeMap<String, BTreeSet<String>>;

pub(super) async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
    let address = Url::parse(&request.url).ok().as_ref().and_then(HostPort::of);
    let HostPort { host, port } =
        address.ok_or(format!("URL = {:?}: expected mqtt://HOST:PORT", request.url))?;
    let broker = Broker {
        host,
        port,
        tls: request.authority()?.map(|ca_pem| Tls { ca_pem, identity_pem: None }),
        identity: request.identity()?,
        client_id: format!("millpool-probe-{}", std::process::id()),
        keep_alive_s: request.keep_alive_s.unwrap_or(KEEP_ALIVE_S),
    };
    let filters = BTreeSet::from([request.topic.clone().unwrap_or_else(|| "#".to_owned())]);
    let opening = Opening { filters: filters.clone(), unsent_max: 0, will: None };
    let (_requests, mut events) =
        reader::connect(&broker, opening, &filters).await.map_err(|trouble| trouble.fault().to_string())?;
    let until = tokio::time::Instant::now() + Duration::from_secs(request.seconds);
    let mut sources: BTreeMap<Source, (Fields, bool)> = BTreeMap::new();
    while let Ok(next) = tokio::time::timeout_at(until, events.next(&broker)).await {
        let Some(message) = next.map_err(|trouble| trouble.fault().to_string())? else { continue };
        let Some((source, values)) =
            read(&message).filter(|(source, _)| sources.len() < SHOWN_MAX || sources.contains_key(source))
        else {
            continue;
        };
        let (fields, retained) = sources.entry(source).or_default();
        *retained |= message.retained;
        for (name, value) in values {
            if fields.len() < SHOWN_MAX || fields.contains_key(&name) {
                let seen = fields.entry(name).or_default();
                seen.extend((seen.len() < SHOWN_MAX).then(|| cut(&value, 100).to_owned()));
            }
        }
    }
    report.note(format!(
        "MQTT broker at {}; sources that published within {} s: {}",
        request.url,
        request.seconds,
        sources.len()
    ));
    if sources.is_empty() {
        report.note("Listen for longer with --seconds, or set --topic if this user may not subscribe to #.");
    }
    for (source, (fields, retained)) in &sources {
        describe(source, fields, *retained, request, report);
    }
    Ok(())
}

fn read(message: &Message) -> Option<(Source, Vec<(String, String)>)> {
    if !is_sparkplug(&message.topic) {
        let values = match json::parse(&message.payload) {
            Ok(document) if document.is_object() || document.is_array() => json::fields(&document, SHOWN_MAX),
            _ => vec![(String::new(), String::from_utf8_lossy(&message.payload).trim().to_owned())],
        };
        return Some((Source::Topic(message.topic.clone()), values));
    }
    let topic =
        Topic::parse(&message.topic).filter(|topic| matches!(topic.kind, Kind::Birth | Kind::Data))?;
    let payload = Payload::read(message.payload.clone()).ok()?;
    let expanded = template::expand(&payload, &BTreeMap::new());
    let values = expanded.metrics.iter().filter_map(|metric| match Value::of(metric, metric.datatype) {
        Value::Bad => None,
        Value::Number(number) => Some((metric.name.clone()?, number.to_string())),
        Value::Text(text) => Some((metric.name.clone()?, text)),
    });
    Some((
        Source::Sparkplug(topic.group.to_owned(), topic.node.to_owned(), topic.device.map(str::to_owned)),
        values.collect(),
    ))
}

fn describe(source: &Source, fields: &Fields, retained: bool, request: &Request, report: &mut Report) {
    let label = match source {
        Source::Topic(topic) => topic.clone(),
        Source::Sparkplug(group, node, device) => {
            format!("{group}/{node}/{}", device.as_deref().unwrap_or_default())
        }
    };
    report.line("");
    report.note(&label);
    for (name, values) in fields {
        report.note(format!("  {name}: {}", values.iter().cloned().collect::<Vec<_>>().join(", ")));
    }
    if fields.is_empty() {
        report.note(
            "  only aliases were received; restart the edge node while the probe listens, so that it sends \
             its birth message",
        );
    }
    let named_like = |words: &[&str]| {
        fields.iter().find(|(name, _)| {
            let name = if name.is_empty() { &label } else { *name }.to_lowercase();
            words.iter().any(|word| name.contains(word))
        })
    };
    let Some((state, values)) = named_like(&["state", "status", "execution", "run", "状态"]) else {
        report.note(
            "  no name here suggests a machine state; if one of these is the state, map signals.state to it",
        );
        return;
    };
    report.machine(&label, "sparkplug", request);
    report.set("broker", &request.url);
    if let Some(seconds) = request.keep_alive_s {
        report.line(format!("keep_alive_s = {seconds}"));
    }
    if let Source::Sparkplug(group, node, device) = source {
        report.set("group", group);
        report.set("node", node);
        device.iter().for_each(|device| report.set("device", device));
    } else if retained {
        report.line("retained = true");
    }
    let place = |name: &str| match source {
        Source::Sparkplug(..) => format!("metric = {}", quoted(name)),
        Source::Topic(topic) if name.is_empty() => format!("metric = {}", quoted(&format!("topic:{topic}"))),
        Source::Topic(topic) => {
            format!("metric = {}, field = {}", quoted(&format!("topic:{topic}")), quoted(name))
        }
    };
    let entry = |value: &String| {
        let own = value.to_lowercase();
        format!(
            "{} = \"{}\"",
            quoted(value),
            if state_named(&own).is_some() { own.as_str() } else { "unknown" }
        )
    };
    report.note(
        "The signals were chosen by name. Check them, and replace each \"unknown\" with the state that the \
         value means.",
    );
    report.line(format!(
        "signals.state = {{ {}, values = {{ {} }} }}",
        place(state),
        values.iter().map(entry).collect::<Vec<_>>().join(", ")
    ));
    if let Some((count, _)) = named_like(&["part", "count", "产量"]).filter(|(name, _)| *name != state) {
        report.line(format!("signals.part_count = {{ {} }}", place(count)));
    }
}
