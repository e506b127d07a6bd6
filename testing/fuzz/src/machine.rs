//! Fuzz targets for machine protocols: MTConnect documents and streams, Sparkplug messages and ISA-95 jobs.

use crate::plant::{ARRIVAL_MS, CONFIG};
use crate::{Parts, put_bytes};
use bytes::Bytes;
use millpool_agent_core::context::Watched;
use millpool_agent_core::event::{MachineEvent, Time};
use millpool_agent_mqtt::host::{Node, Place, Topic, What as Said};
use millpool_agent_mqtt::payload::{Content, Metric, Payload, UINT64};
use millpool_agent_mqtt::watch::Watch as SparkplugWatch;
use millpool_agent_mtconnect::document::{self, Document};
use millpool_agent_mtconnect::multipart::Multipart;
use millpool_agent_mtconnect::watch::Watch;
use millpool_agent_mtconnect::{Options, signals};
use millpool_agent_opcua::jobs::{self, Order};
use millpool_agent_runtime::config::{File, Overrides, resolve};
use millpool_agent_runtime::protocols::Adapter;
use millpool_proto::v1::agent_event::What;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// A machine's model.
pub(crate) const DEVICES: &str = r#"<?xml version="1.0"?>
<MTConnectDevices xmlns="urn:mtconnect.org:MTConnectDevices:1.3"><Header instanceId="7"/><Devices>
<Device id="d1" name="Mill" uuid="u-1"><Description manufacturer="M" model="X"/><DataItems>
<DataItem id="avail" type="AVAILABILITY" category="EVENT"/></DataItems><Components><Controller id="c1"><DataItems>
<DataItem id="exec" type="EXECUTION" category="EVENT"/><DataItem id="mode" type="CONTROLLER_MODE" category="EVENT"/>
<DataItem id="prog" type="PROGRAM" category="EVENT"/><DataItem id="count" type="PART_COUNT" category="EVENT"/>
<DataItem id="w" type="WATTAGE" category="SAMPLE" units="WATT"/>
<DataItem id="sys" name="system" type="SYSTEM" category="CONDITION"/></DataItems></Controller></Components></Device>
</Devices></MTConnectDevices>"#;

/// What it tells first.
const CURRENT: &str = r#"<MTConnectStreams>
<Header instanceId="7" firstSequence="1" nextSequence="9" creationTime="2020-01-01T00:00:00Z"/><Streams>
<Availability dataItemId="avail" timestamp="2020-01-01T00:00:00Z" sequence="1">AVAILABLE</Availability>
<Execution dataItemId="exec" timestamp="2020-01-01T00:00:01.5Z" sequence="4">READY</Execution>
<ControllerMode dataItemId="mode" timestamp="2020-01-01T00:00:01Z" sequence="5">AUTOMATIC</ControllerMode>
<PartCount dataItemId="count" timestamp="2020-01-01T00:00:01Z" sequence="6">3</PartCount>
<Wattage dataItemId="w" timestamp="2020-01-01T00:00:01Z" sequence="7">4200.5</Wattage>
</Streams></MTConnectStreams>"#;

/// What it tells then.
const SAMPLE: &str = r#"<MTConnectStreams>
<Header instanceId="7" firstSequence="1" nextSequence="14" creationTime="2020-01-01T00:01:00Z"/><Streams>
<Execution dataItemId="exec" timestamp="2020-01-01T00:00:20Z" sequence="9">ACTIVE</Execution>
<Program dataItemId="prog" timestamp="2020-01-01T00:00:20Z" sequence="10">O1 &amp; O2</Program>
<Fault dataItemId="sys" timestamp="2020-01-01T00:00:30Z" sequence="11" nativeCode="70"><![CDATA[FEED < 0]]></Fault>
<PartCount dataItemId="count" timestamp="2020-01-01T00:00:40Z" sequence="12">4</PartCount>
<Execution dataItemId="exec" timestamp="2020-01-01T00:00:50Z" sequence="13">UNAVAILABLE</Execution>
</Streams></MTConnectStreams>"#;

/// How the agent reads the machine of the configuration above, with signals as the model has them.
pub(crate) fn options() -> Options {
    static OPTIONS: LazyLock<Options> = LazyLock::new(configured);
    OPTIONS.clone()
}

fn configured() -> Options {
    let file = toml::from_str::<File>(CONFIG).expect("a configuration");
    let config = resolve(file, &Overrides::default()).expect("one that can be used");
    let machines = config.agents.into_iter().flat_map(|agent| agent.machines);
    let read = machines.into_iter().find_map(|machine| match machine.adapter {
        Adapter::Mtconnect(options) => Some(Options { signals: BTreeMap::new(), ..*options }),
        _ => None,
    });
    read.expect("a machine that is read by MTConnect")
}

/// A model, what the machine tells first, and what it tells then: a watch takes all of it, and remembers it.
pub fn mtconnect(input: &[u8]) {
    remembers(&watched(input), |memory| Watch::new(options(), memory));
}

/// A watch that is restarted remembers what it remembered.
pub(crate) fn remembers<W: Watched>(watch: &W, restarted: impl Fn(Option<&[u8]>) -> W) {
    let memory = watch.memory();
    assert_eq!(restarted(Some(&memory)).memory(), memory, "a watch remembers what it remembered");
}

pub(crate) fn watched(input: &[u8]) -> Watch {
    let mut parts = Parts(input);
    let mut next = || String::from_utf8_lossy(parts.bytes()).into_owned();
    let devices = document::devices(&next()).unwrap_or_default();
    let mapped = devices.iter().find_map(|device| signals::resolve(device, &BTreeMap::new(), None).ok());
    let mapping = mapped.unwrap_or_default();
    let mut watch = Watch::new(options(), None);
    watch.set_mapping(mapping.clone());
    if let Ok(Document::Streams(header, seen)) = document::streams(&next(), |id| mapping.wants(id)) {
        watch.current(header, &seen, ARRIVAL_MS, "it was asked anew");
    }
    for arrival_ms in [ARRIVAL_MS, ARRIVAL_MS + 60_000] {
        if let Ok(Document::Streams(header, seen)) = document::streams(&next(), |id| mapping.wants(id)) {
            watch.sample(header, &seen, arrival_ms);
        }
        watch.history_mut().lose();
    }
    watch
}

/// A machine's documents.
pub fn documents() -> Vec<Vec<u8>> {
    let seed = |all: &[&str]| {
        let mut input = Vec::new();
        all.iter().for_each(|document| put_bytes(&mut input, document.as_bytes()));
        input
    };
    let error =
        "<MTConnectError><Errors><Error errorCode=\"OUT_OF_RANGE\">gone</Error></Errors></MTConnectError>";
    vec![
        seed(&[DEVICES, CURRENT, SAMPLE, SAMPLE]),
        seed(&[DEVICES, CURRENT, error]),
        seed(&[DEVICES, SAMPLE]),
    ]
}

/// A content type and a stream, in chunks: the parts are the same however the stream was cut.
pub fn multipart(input: &[u8]) {
    let mut parts = Parts(input);
    let content_type = String::from_utf8_lossy(parts.bytes()).into_owned();
    let step = usize::from(parts.byte()) + 1;
    let Ok(whole) = Multipart::new(&content_type) else { return };
    let stream = parts.0;
    let read = |mut reader: Multipart, step: usize| {
        let mut found: Vec<Bytes> = Vec::new();
        for chunk in stream.chunks(step) {
            reader.feed(chunk);
            loop {
                match reader.part() {
                    Ok(Some(part)) => found.push(part),
                    Ok(None) => break,
                    Err(_) => return None,
                }
            }
        }
        Some(found)
    };
    let at_once = read(whole, stream.len().max(1));
    let in_steps = read(Multipart::new(&content_type).expect("it was one before"), step);
    // In small steps a limit may be passed that was not passed at once, as more was there to be searched.
    if let (Some(at_once), Some(in_steps)) = (at_once, in_steps) {
        assert_eq!(at_once, in_steps, "the parts depend on how the stream was cut");
    }
}

/// Streams as agents send them.
pub fn streams() -> Vec<Vec<u8>> {
    let seed = |content_type: &str, step: u8, stream: &str| {
        let mut input = Vec::new();
        put_bytes(&mut input, content_type.as_bytes());
        input.push(step);
        input.extend(stream.as_bytes());
        input
    };
    let sized = "--b\r\nContent-type: text/xml\r\nContent-length: 5\r\n\r\nhello\r\n--b\r\nContent-length: 2\r\n\r\nyo\r\n";
    let unsized_ = "--b\r\nContent-type: text/xml\r\n\r\nhello\r\n--b\r\n\r\nagain\r\n--b--\r\n";
    vec![
        seed("multipart/x-mixed-replace;boundary=b", 3, sized),
        seed("multipart/x-mixed-replace; boundary=\"b\"", 0, unsized_),
        seed("text/xml", 9, sized),
    ]
}

/// Topics and payloads of an edge node, in some order: nothing is said of a machine before it was born, its time
/// never goes back, and it is remembered as it is.
pub fn sparkplug(input: &[u8]) {
    let config = resolve(toml::from_str(CONFIG).expect("a configuration"), &Overrides::default());
    let machines = config.expect("one that can be used").agents.into_iter().flat_map(|agent| agent.machines);
    let read = machines.filter_map(|machine| match machine.adapter {
        Adapter::Mqtt(options) => Some(options.machine),
        _ => None,
    });
    let options = read.into_iter().next().expect("a machine that is read by Sparkplug");
    let address = options.address.expect("a device");
    let place = Place::new(0, address.device, options.signals.clone().into_iter().collect());
    let mut node = Node::new(vec![place]);
    let mut watch = SparkplugWatch::new(options.rules, &options.signals, None);
    let (mut born, mut now_ms, mut told_ms) = (false, ARRIVAL_MS, 0);
    let mut parts = Parts(input);
    while !parts.is_over() {
        now_ms += i64::from(parts.byte()) * 100;
        let topic = String::from_utf8_lossy(parts.bytes()).into_owned();
        let (Some(topic), Ok(payload)) = (Topic::parse(&topic), Payload::read(parts.bytes().to_vec().into()))
        else {
            continue;
        };
        for news in node.take(&topic, &payload) {
            let happened: Vec<MachineEvent> = match news.what {
                Said::Born(seen) => {
                    born = true;
                    watch.born(seen, now_ms, Some("fuzz"), Time::Source)
                }
                Said::Said(seen) => {
                    assert!(born, "data of what was not born");
                    watch.record(seen, now_ms)
                }
                Said::Died(_) | Said::Lacks(_) => {
                    born = false;
                    watch.history_mut().lose()
                }
                Said::Doubted(_) => {
                    born = false;
                    Vec::new()
                }
            };
            told_ms = in_order(&happened, told_ms, now_ms);
        }
    }
    remembers(&watch, |memory| SparkplugWatch::new(options.rules, &options.signals, memory));
}

/// When the last state was told: none before the one before it, or later than now.
pub(crate) fn in_order(happened: &[MachineEvent], mut told_ms: i64, now_ms: i64) -> i64 {
    for state in happened.iter().filter(|happened| matches!(happened.what, What::StateChanged(_))) {
        assert!((told_ms..=now_ms).contains(&state.at_ms), "{state:?} after {told_ms}, at {now_ms}");
        told_ms = state.at_ms;
    }
    told_ms
}

/// An edge node's life: births, data by alias, deaths.
pub fn messages() -> Vec<Vec<u8>> {
    let metric = |name: Option<&str>, alias: u64, content: Content| Metric {
        name: name.map(str::to_owned),
        alias: Some(alias),
        timestamp: Some(ARRIVAL_MS as u64 + 50),
        content: Some(content),
        ..Metric::default()
    };
    let message = |kind: &str, seq: u64, metrics: Vec<Metric>| {
        let mut input = vec![1];
        put_bytes(&mut input, format!("spBv1.0/shop/{kind}").as_bytes());
        let payload = Payload { timestamp_ms: Some(ARRIVAL_MS as u64), seq: Some(seq), metrics };
        put_bytes(&mut input, &payload.write());
        input
    };
    let session = |number| vec![Metric::named("bdSeq", UINT64, Content::Long(number))];
    let birth = vec![metric(Some("State"), 1, Content::Int(1)), metric(Some("Parts"), 2, Content::Long(7))];
    let life = [
        message("NBIRTH/line1", 0, session(1)),
        message("DBIRTH/line1/mill", 1, birth.clone()),
        message("DDATA/line1/mill", 2, vec![metric(None, 1, Content::Int(2))]),
        message("DDATA/line1/mill", 3, vec![metric(None, 2, Content::Double(8.0))]),
        message("DDEATH/line1/mill", 4, Vec::new()),
        message("DBIRTH/line1/mill", 5, birth.clone()),
        message("NDEATH/line1", 0, session(0)),
        message("DDATA/line1/mill", 6, vec![metric(None, 1, Content::Text("2".to_owned()))]),
        message("NDEATH/line1", 0, session(1)),
    ];
    let lossy = [
        message("DDATA/line1/mill", 9, vec![metric(None, 1, Content::Int(2))]),
        message("NBIRTH/line1", 0, session(2)),
        message("DBIRTH/line1/mill", 1, birth),
        message("DDATA/line1/mill", 3, vec![metric(None, 1, Content::Int(2))]),
        message("NBIRTH/line1", 0, session(2)),
    ];
    vec![life.concat(), lossy.concat()]
}

/// A job of a machine's own list.
pub fn job(input: &[u8]) {
    if let Some(job) = jobs::read(input) {
        assert!(job.id.len() <= input.len(), "more than came: {job:?}");
    }
}

/// Jobs in every state, plain and with all that may go with them.
pub fn jobs() -> Vec<Vec<u8>> {
    let (start_ms, end_ms) = (Some(ARRIVAL_MS), Some(ARRIVAL_MS + 3_600_000));
    let full = Order {
        id: "b000042/0".to_owned(),
        description: "a bracket".to_owned(),
        program: "P4711".to_owned(),
        start_ms,
        end_ms,
    };
    let bare = Order {
        id: "x".to_owned(),
        description: String::new(),
        program: String::new(),
        start_ms: None,
        end_ms: None,
    };
    let state = |order: &Order, state: u8| {
        let mut body = order.encode();
        // One state: a path of no elements, an empty text, the number.
        body.extend([1, 0, 0, 0, 255, 255, 255, 255, 0, state, 0, 0, 0]);
        body
    };
    (0..8).flat_map(|number| [state(&full, number), state(&bare, number)]).collect()
}
