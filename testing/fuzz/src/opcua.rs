//! Fuzz target for OPC UA publish responses, from bytes to events.

use crate::machine::{in_order, jobs, remembers};
use crate::plant::ARRIVAL_MS;
use crate::{Parts, put_bytes};
use millpool_agent_core::context::Watched as _;
use millpool_agent_core::event::Time;
use millpool_agent_core::history::Rules;
use millpool_agent_opcua::discover::{Capability, Variable};
use millpool_agent_opcua::jobs::JOB_CONTROL;
use millpool_agent_opcua::opcua_types::type_loader::ByteStringBody;
use millpool_agent_opcua::opcua_types::{
    BinaryDecodable as _, BinaryEncodable as _, ByteString, ContextOwned, DataChangeNotification, DataValue,
    DateTime, ExtensionObject, MonitoredItemNotification, NodeId, Variant, VariantScalarTypeId,
};
use millpool_agent_opcua::seen;
use millpool_agent_opcua::signals::{Facet, MACHINE_TOOL, MACHINERY, Signal};
use millpool_agent_opcua::watch::Watch;
use millpool_proto::v1::DispatchItem;
use std::collections::BTreeMap;

/// The server's namespaces, by index.
const NAMESPACES: [&str; 4] = ["http://opcfoundation.org/UA/", MACHINERY, MACHINE_TOOL, JOB_CONTROL];

/// Responses of a server: no time that is told goes back, and the machine is remembered as it is.
pub fn responses(input: &[u8]) {
    remembers(&watched(input), |memory| Watch::new(Rules::default(), memory));
}

/// What the first response has is true when it comes. Then things happen, and after a long pause the line has been cut.
pub(crate) fn watched(input: &[u8]) -> Watch {
    let (owned, namespaces) = (ContextOwned::default(), NAMESPACES.map(str::to_owned));
    let mut watch = Watch::new(Rules::default(), None);
    watch.begin(Capability::default(), variables(), &BTreeMap::new(), Time::Source);
    let (start_s, end_s) = (ARRIVAL_MS / 1000, ARRIVAL_MS / 1000 + 3600);
    let booking_id = "b000042".to_owned();
    let item =
        DispatchItem { booking_id, start_s, end_s, run_s: 3600, quantity: 3, ..DispatchItem::default() };
    watch.history_mut().set_items(vec![item]);
    let (mut parts, mut now_ms, mut told_ms) = (Parts(input), ARRIVAL_MS, 0);
    while !parts.is_over() {
        let pause_s = parts.byte();
        now_ms += i64::from(pause_s) * 1000;
        if pause_s == u8::MAX {
            watch.history_mut().lose();
        }
        let Ok(told) = DataChangeNotification::decode(&mut parts.bytes(), &owned.context()) else { continue };
        let values = told.monitored_items.into_iter().flatten();
        let values = values.map(|item| seen(item.client_handle as usize, item.value, &namespaces)).collect();
        let happened = if watch.history().begun() {
            watch.record(values, now_ms)
        } else {
            watch.gather(values);
            watch.settle(now_ms, "")
        };
        told_ms = in_order(&happened, told_ms, now_ms);
    }
    watch
}

/// Every signal, in each way that a server may have to tell it.
fn variables() -> Vec<Variable> {
    let node = NodeId::null();
    let variable = |signal, facet| Variable { node: node.clone(), signal, facet, scale: 1.0 };
    let facets = [Facet::Id, Facet::Value, Facet::Text];
    Signal::NAMED.iter().flat_map(|(signal, _)| facets.map(|facet| variable(*signal, facet))).collect()
}

/// What has changed after so many seconds, as a server publishes it.
fn published<const N: usize>(pause_s: u8, changes: [(Signal, Facet, Variant); N]) -> Vec<u8> {
    let variables = variables();
    let source_timestamp = DateTime::parse_from_rfc3339("2020-01-01T00:01:30Z").ok();
    let item = |(signal, facet, value): (Signal, Facet, Variant)| {
        let is_meant = |own: &Variable| (own.signal, own.facet) == (signal, facet);
        let client_handle = variables.iter().position(is_meant).expect("one of the variables") as u32;
        let value = DataValue { value: Some(value), source_timestamp, ..DataValue::null() };
        MonitoredItemNotification { client_handle, value }
    };
    let monitored_items = Some(changes.map(item).into());
    let told = DataChangeNotification { monitored_items, diagnostic_infos: None };
    let mut input = vec![pause_s];
    put_bytes(&mut input, &told.encode_to_vec(&ContextOwned::default().context()));
    input
}

/// A machine takes up its job, and counts a piece.
pub fn lives() -> Vec<Vec<u8>> {
    let state = |number: u32| (Signal::ItemState, Facet::Id, Variant::from(NodeId::new(1, number)));
    let number = |signal, value: f64| (signal, Facet::Value, Variant::from(value));
    // A job's structure, with its state, has this number in the namespace of job control.
    let list = |job: &[u8]| {
        let body = ByteStringBody::new(ByteString::from(job.to_vec()), NodeId::new(3, 5032u32));
        let jobs = vec![Variant::from(ExtensionObject::new(body))];
        (Signal::Jobs, Facet::Value, Variant::from((VariantScalarTypeId::ExtensionObject, jobs)))
    };
    let jobs = jobs();
    let life = [
        published(0, [state(5007), number(Signal::PartCount, 3.0), list(&jobs[4])]),
        published(60, [state(5006), number(Signal::Power, 4200.5), list(&jobs[6])]),
        published(60, [number(Signal::PartCount, 4.0), number(Signal::Energy, 95.0)]),
    ];
    vec![life.concat()]
}

#[test]
fn the_seeds_machine_is_at_work_in_the_end() {
    let state = watched(&lives()[0]).history().state();
    assert_eq!(state, millpool_proto::v1::MachineState::Producing);
}
