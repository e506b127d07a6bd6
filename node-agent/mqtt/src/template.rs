//! Sparkplug template expansion: the member `State` of the instance `Cnc` becomes the metric `Cnc/State`.

use crate::payload::{METRICS_MAX, Metric, Payload};
use bytes::Bytes;
use prost::Message;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Deepest nesting of templates.
const DEPTH_MAX: usize = 8;
/// Longest name of an instance whose members are read, bytes.
const NAME_BYTES_MAX: usize = 512;

#[derive(Clone, PartialEq, Message)]
struct Template {
    #[prost(bytes = "bytes", repeated, tag = "2")]
    metrics: Vec<Bytes>,
    #[prost(bool, optional, tag = "5")]
    is_definition: Option<bool>,
}

/// The names of a birth's template instances by alias.
pub fn names(birth: &Payload) -> BTreeMap<u64, String> {
    let instances = birth.metrics.iter().filter(|metric| metric.template.is_some());
    instances.filter_map(|metric| Some((metric.alias?, metric.name.clone()?))).collect()
}

/// A payload with the members of its instances added. `names` are those of instances that come by alias alone.
pub(crate) fn expand<'a>(payload: &'a Payload, names: &BTreeMap<u64, String>) -> Cow<'a, Payload> {
    let mut members = Vec::new();
    for metric in &payload.metrics {
        if let Some(name) = metric.name.as_ref().or_else(|| names.get(&metric.alias?)) {
            add_members(metric, name, 0, &mut members);
        }
    }
    if members.is_empty() {
        return Cow::Borrowed(payload);
    }
    let mut expanded = payload.clone();
    expanded.metrics.append(&mut members);
    Cow::Owned(expanded)
}

fn add_members(instance: &Metric, name: &str, depth: usize, members: &mut Vec<Metric>) {
    let bytes = instance.template.clone().filter(|_| depth < DEPTH_MAX && name.len() <= NAME_BYTES_MAX);
    let template = bytes.and_then(|bytes| Template::decode(bytes).ok());
    let Some(template) = template.filter(|template| template.is_definition != Some(true)) else { return };
    for mut member in template.metrics.into_iter().filter_map(|bytes| Metric::decode(bytes).ok()) {
        let Some(own) = member.name.take().filter(|_| members.len() < METRICS_MAX) else { continue };
        let path = format!("{name}/{own}");
        member.timestamp = member.timestamp.or(instance.timestamp);
        member.is_historical = member.is_historical.max(instance.is_historical);
        add_members(&member, &path, depth + 1, members);
        // Members are addressed by name; their aliases need not be unique in the node.
        members.push(Metric { name: Some(path), alias: None, ..member });
    }
}

#[cfg(test)]
mod tests {
    use super::super::host::{Node, Place, Topic, What};
    use super::super::payload::Content;
    use super::super::signals::{Signal, Value};
    use super::*;
    use millpool_agent_core::mapping::SignalFile;

    fn instance(name: Option<&str>, member: &Metric) -> Metric {
        let template = Template { metrics: vec![member.encode_to_vec().into()], is_definition: Some(false) };
        Metric {
            name: name.map(str::to_owned),
            alias: Some(4),
            template: Some(template.encode_to_vec().into()),
            ..Metric::default()
        }
    }

    #[test]
    fn nested_members_are_read_from_births_and_from_data_by_alias() {
        let wanted = vec![(Signal::State, SignalFile::Source("Cnc/Status/State".into()).into())];
        let mut node = Node::new(vec![Place::new(0, None, wanted)]);
        for (seq, topic, name, state) in
            [(0, "spBv1.0/g/NBIRTH/n", Some("Cnc"), 1), (1, "spBv1.0/g/NDATA/n", None, 2)]
        {
            let status = instance(Some("Status"), &Metric::named("State", 3, Content::Int(state)));
            let payload =
                Payload { seq: Some(seq), metrics: vec![instance(name, &status)], ..Payload::default() };
            let news = node.take(&Topic::parse(topic).unwrap(), &payload);
            let (What::Born(seen) | What::Said(seen)) = &news[0].what else { panic!("{news:?}") };
            assert_eq!(seen[0].value, Value::Number(state.into()));
        }
    }
}
