//! MTConnect XML parser, with limits: Devices (probe), Streams (current, sample) and Error documents.
//!
//! Names are compared without their namespace prefix, so all versions and vendor extensions are read alike. Unknown
//! content is skipped. Malformed, too deep or too large documents are rejected, and none causes a panic.

use millpool_agent_core::text::cut;
use millpool_messages::{Message, msg};
use quick_xml::XmlVersion;
use quick_xml::events::{BytesStart, Event};
use quick_xml::reader::Reader;
use std::borrow::Cow;

/// Largest document that is read, bytes.
pub(crate) const DOCUMENT_BYTES_MAX: usize = 16 << 20;
/// Deepest nesting of elements.
pub(crate) const DEPTH_MAX: usize = 64;
/// Most data items of a device.
pub const ITEMS_MAX: usize = 20_000;
/// Most observations taken from one document.
pub(crate) const OBSERVATIONS_MAX: usize = 500_000;
/// An observation's value is cut off here, bytes.
pub(crate) const VALUE_BYTES_MAX: usize = 4096;

/// Why a document cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum DocumentError {
    /// Not XML, or not MTConnect.
    Malformed(Message),
    /// Over a limit.
    TooLarge(Message),
}

impl DocumentError {
    /// What is wrong, in a form that can be translated.
    pub fn message(&self) -> Message {
        match self {
            Self::Malformed(cause) => {
                msg!("agent-xml-malformed", "malformed MTConnect document: {cause}", cause)
            }
            Self::TooLarge(cause) => {
                msg!("agent-xml-limit", "MTConnect document exceeds a limit: {cause}", cause)
            }
        }
    }
}

/// A machine as the probe describes it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Device {
    /// Its name.
    pub name: String,
    /// Its universal identity.
    pub uuid: String,
    /// Its id in the document.
    pub id: String,
    /// Manufacturer, model and serial number, as far as they are given.
    pub description: String,
    /// Its data items.
    pub items: Vec<DataItem>,
}

impl Device {
    /// How requests name it: by name, else uuid, else id.
    pub fn label(&self) -> &str {
        [&self.name, &self.uuid].into_iter().find(|name| !name.is_empty()).unwrap_or(&self.id)
    }
}

/// A data item.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DataItem {
    /// Its id, which observations refer to.
    pub id: String,
    /// Its name, if it has one.
    pub name: Option<String>,
    /// `SAMPLE`, `EVENT` or `CONDITION`.
    pub category: String,
    /// E.g. `EXECUTION`.
    pub kind: String,
    /// E.g. `ACTUAL`.
    pub sub_type: Option<String>,
    /// E.g. `PERCENT`.
    pub units: Option<String>,
    /// The component that has it, e.g. `Path`.
    pub component: String,
    /// That component's id.
    pub component_id: String,
    /// That component's name or id.
    pub component_name: String,
    /// That component's place in the document, which tells components apart that have no id.
    pub component_at: usize,
    /// The component is, or belongs to, an axis or auxiliary equipment: its state is not the machine's.
    pub is_peripheral: bool,
    /// `VALUE` if empty; else `TIME_SERIES`, `DISCRETE`, `DATA_SET` or `TABLE`.
    pub representation: String,
    /// Each observation is an occurrence of its own, even if its value repeats.
    pub discrete: bool,
}

/// Components that report on themselves and not on the machine, with everything inside them.
const PERIPHERALS: [&str; 18] = [
    "Axes",
    "Linear",
    "Rotary",
    "Spindle",
    "Auxiliaries",
    "BarFeeder",
    "Loader",
    "WasteDisposal",
    "ToolingDelivery",
    "Feeder",
    "Coolant",
    "Cooling",
    "Hydraulic",
    "Pneumatic",
    "Lubrication",
    "Door",
    "Interfaces",
    "Adapters",
];

/// The head of a Streams document.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Header {
    /// Changes when the MTConnect agent restarts.
    pub instance_id: u64,
    /// First number in its buffer.
    pub first_seq: u64,
    /// The server's buffer size, if reported. It also limits the observations in one response.
    pub buffer_size: Option<u64>,
    /// Where to go on reading.
    pub next_seq: u64,
    /// The last sequence number in the buffer, if reported. More is waiting unless the next number is beyond it.
    pub last_seq: Option<u64>,
    /// How many observations the document has, wanted or not, and the highest number among them.
    pub told: (u64, u64),
    /// The MTConnect agent's clock, if reported, ms since the Unix epoch.
    pub created_ms: Option<i64>,
}

/// The observed value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// Its number.
    pub seq: u64,
    /// Which data item.
    pub item_id: String,
    /// When, ms since the Unix epoch.
    pub at_ms: i64,
    /// What.
    pub seen: Seen,
}

/// The observed value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Seen {
    /// A sample's or event's value.
    Value(String),
    /// The entries of a data set that changed.
    Entries {
        /// The set was emptied first.
        reset: bool,
        /// Keys and values; no value for an entry that was removed.
        entries: Vec<(String, Option<String>)>,
    },
    /// A condition's level.
    Condition {
        /// E.g. `Fault`.
        level: Level,
        /// The controller's own code; empty where there is none.
        native_code: String,
        /// Identifies one activation, from version 2.3; empty where there is none.
        condition_id: String,
        /// A description.
        text: String,
    },
}

/// A condition's level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// The condition is unknown.
    Unavailable,
    /// All is well.
    Normal,
    /// The component needs attention.
    Warning,
    /// The component cannot operate.
    Fault,
}

/// A document that a current or sample is answered with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Document {
    /// Observations of the wanted items, in the order of their numbers.
    Streams(Header, Vec<Observation>),
    /// A refusal.
    Error {
        /// E.g. `OUT_OF_RANGE`.
        code: String,
        /// A description.
        text: String,
    },
}

/// An event of [`walk`].
enum Node<'a, 'b> {
    Open(Tag<'a, 'b>),
    Text(Cow<'a, str>),
    Close,
}

struct Tag<'a, 'b>(&'a BytesStart<'b>);

impl Tag<'_, '_> {
    fn name(&self) -> &str {
        let whole = self.0.name().0;
        whole.rsplit_once(':').map_or(whole, |(_, local)| local)
    }

    fn get(&self, name: &str) -> Result<Option<String>, DocumentError> {
        let found = self.0.try_get_attribute(name).map_err(|error| malformed(&error))?;
        // A vendor's stray `&` in one attribute must not cost the document.
        Ok(found.map(|attribute| {
            let value = attribute.normalized_value(XmlVersion::Implicit1_0);
            value.map_or_else(|_| attribute.value.to_string(), Cow::into_owned)
        }))
    }

    fn need(&self, name: &str) -> Result<String, DocumentError> {
        let missing = || {
            DocumentError::Malformed(msg!(
                "agent-xml-attribute",
                "<{element}> has no {name} attribute",
                element = self.name(),
                name
            ))
        };
        self.get(name)?.ok_or_else(missing)
    }

    fn number(&self, name: &str) -> Result<u64, DocumentError> {
        let text = self.need(name)?;
        let not_a_number = || {
            DocumentError::Malformed(msg!(
                "agent-xml-number",
                "<{element}> {name}={text:?} is not a number",
                element = self.name(),
                name,
                text
            ))
        };
        text.trim().parse().map_err(|_| not_a_number())
    }
}

fn malformed(error: &dyn std::fmt::Display) -> DocumentError {
    DocumentError::Malformed(Message::verbatim(cut(&error.to_string(), 300)))
}

/// Visits every element and text. `visit` also learns how many elements are open.
fn walk(
    document: &str,
    mut visit: impl FnMut(Node<'_, '_>, usize) -> Result<(), DocumentError>,
) -> Result<(), DocumentError> {
    if document.len() > DOCUMENT_BYTES_MAX {
        return Err(DocumentError::TooLarge(msg!(
            "agent-xml-bytes",
            "{bytes} bytes; the limit is {document_bytes_max}",
            bytes = document.len(),
            document_bytes_max = DOCUMENT_BYTES_MAX
        )));
    }
    let mut reader = Reader::from_str(document);
    reader.config_mut().allow_dangling_amp = true;
    let mut depth = 0;
    loop {
        match reader.read_event().map_err(|error| malformed(&error))? {
            Event::Start(start) => {
                depth += 1;
                if depth > DEPTH_MAX {
                    return Err(DocumentError::TooLarge(msg!(
                        "agent-xml-depth",
                        "elements are nested more than {depth_max} deep",
                        depth_max = DEPTH_MAX
                    )));
                }
                visit(Node::Open(Tag(&start)), depth)?;
            }
            Event::Empty(start) => {
                visit(Node::Open(Tag(&start)), depth + 1)?;
                visit(Node::Close, depth)?;
            }
            Event::End(_) => {
                depth = depth.saturating_sub(1);
                visit(Node::Close, depth)?;
            }
            Event::Text(text) => visit(Node::Text(text.xml_content(XmlVersion::Implicit1_0)), depth)?,
            Event::CData(text) => visit(Node::Text(Cow::Borrowed(&*text)), depth)?,
            Event::GeneralRef(reference) => {
                let text = match reference.resolve_char_ref().ok().flatten() {
                    Some(character) => Cow::Owned(character.to_string()),
                    None => Cow::Borrowed(
                        quick_xml::escape::resolve_predefined_entity(&reference).unwrap_or("\u{fffd}"),
                    ),
                };
                visit(Node::Text(text), depth)?;
            }
            Event::Eof if depth > 0 => {
                return Err(DocumentError::Malformed(msg!("agent-xml-truncated", "it is truncated")));
            }
            Event::Eof => return Ok(()),
            Event::Decl(_) | Event::PI(_) | Event::DocType(_) | Event::Comment(_) => {}
        }
    }
}

/// An open element of a Devices document.
#[derive(Clone, Default)]
struct Element {
    name: String,
    id: String,
    /// Its `name` attribute, or else its id.
    label: String,
    /// Its position in the document.
    at: usize,
    /// Index of the innermost device that it is or belongs to.
    device_at: Option<usize>,
}

/// Reads a Devices document.
pub fn devices(document: &str) -> Result<Vec<Device>, DocumentError> {
    let mut devices: Vec<Device> = Vec::new();
    let mut open: Vec<Element> = Vec::new();
    let mut elements = 0;
    let mut recognised = false;
    walk(document, |node, _| {
        match node {
            Node::Open(tag) => {
                let name = tag.name().to_owned();
                // A device may be a component of another one, whose own components can follow it.
                let mut device_at = open.last().and_then(|parent| parent.device_at);
                match name.as_str() {
                    "MTConnectDevices" => recognised = true,
                    "Device" => {
                        device_at = Some(devices.len());
                        devices.push(device(&tag)?);
                    }
                    "Description" if open.last().is_some_and(|parent| parent.name == "Device") => {
                        let words = [tag.get("manufacturer")?, tag.get("model")?, tag.get("serialNumber")?];
                        let words: Vec<_> = words.into_iter().flatten().collect();
                        if let Some(device) = device_at.and_then(|at| devices.get_mut(at)) {
                            device.description = words.join(" ");
                        }
                    }
                    // From version 1.7 the agent describes itself beside the devices. It is no machine.
                    "DataItem" if open.iter().any(|parent| parent.name == "Agent") => {}
                    "DataItem" => {
                        let outside = || {
                            DocumentError::Malformed(msg!(
                                "agent-xml-stray-item",
                                "a DataItem is outside any Device"
                            ))
                        };
                        let device = device_at.and_then(|at| devices.get_mut(at)).ok_or_else(outside)?;
                        if device.items.len() >= ITEMS_MAX {
                            return Err(DocumentError::TooLarge(msg!(
                                "agent-xml-items",
                                "more than {items_max} data items",
                                items_max = ITEMS_MAX
                            )));
                        }
                        device.items.push(data_item(&tag, &open)?);
                    }
                    _ => {}
                }
                let id = tag.get("id")?.unwrap_or_default();
                let label = tag.get("name")?.unwrap_or_else(|| id.clone());
                elements += 1;
                open.push(Element { name, id, label, at: elements, device_at });
            }
            Node::Text(_) => {}
            Node::Close => {
                open.pop();
            }
        }
        Ok(())
    })?;
    if !recognised {
        return Err(DocumentError::Malformed(msg!(
            "agent-xml-not-devices",
            "it is not an MTConnectDevices document"
        )));
    }
    Ok(devices)
}

fn device(tag: &Tag<'_, '_>) -> Result<Device, DocumentError> {
    Ok(Device {
        name: tag.get("name")?.unwrap_or_default(),
        uuid: tag.get("uuid")?.unwrap_or_default(),
        id: tag.get("id")?.unwrap_or_default(),
        ..Device::default()
    })
}

fn data_item(tag: &Tag<'_, '_>, open: &[Element]) -> Result<DataItem, DocumentError> {
    let holder = open.iter().rev().find(|element| element.name != "DataItems").cloned().unwrap_or_default();
    let representation = tag.get("representation")?.unwrap_or_default();
    Ok(DataItem {
        id: tag.need("id")?,
        name: tag.get("name")?,
        category: tag.need("category")?,
        kind: tag.need("type")?,
        sub_type: tag.get("subType")?,
        units: tag.get("units")?,
        component: holder.name,
        component_id: holder.id,
        component_name: holder.label,
        component_at: holder.at,
        is_peripheral: open.iter().any(|element| PERIPHERALS.contains(&element.name.as_str())),
        discrete: representation == "DISCRETE"
            || matches!(tag.get("discrete")?.as_deref(), Some("true" | "1")),
        representation,
    })
}

/// Reads a Streams or Error document, and keeps the observations of the items that are `wanted`.
pub fn streams(document: &str, wanted: impl Fn(&str) -> bool) -> Result<Document, DocumentError> {
    let mut reading = Reading::default();
    walk(document, |node, depth| reading.visit(node, depth, &wanted))?;
    reading.finish()
}

/// A Streams or Error document, half read.
#[derive(Default)]
struct Reading {
    header: Option<Header>,
    error: Option<(String, String)>,
    is_streams: bool,
    is_refusal: bool,
    observations: Vec<Observation>,
    /// All of them, wanted or not: how many, and the highest number.
    told: (u64, u64),
    /// The observation whose text is read, and the depth of its element.
    open: Option<(Observation, usize)>,
    /// The following text is an error message.
    in_error: bool,
}

impl Reading {
    fn visit(
        &mut self,
        node: Node<'_, '_>,
        depth: usize,
        wanted: &impl Fn(&str) -> bool,
    ) -> Result<(), DocumentError> {
        match node {
            Node::Open(tag) => self.open(&tag, depth, wanted),
            Node::Text(text) => {
                self.text(&text, depth);
                Ok(())
            }
            Node::Close => {
                self.in_error = false;
                if self.open.as_ref().is_some_and(|(_, opened)| depth < *opened) {
                    self.observations.extend(self.open.take().map(|(observation, _)| observation));
                }
                Ok(())
            }
        }
    }

    fn open(
        &mut self,
        tag: &Tag<'_, '_>,
        depth: usize,
        wanted: &impl Fn(&str) -> bool,
    ) -> Result<(), DocumentError> {
        if let Some((observation, opened)) = &mut self.open {
            if let Seen::Entries { entries, .. } = &mut observation.seen
                && depth == *opened + 1
                && entries.len() < ITEMS_MAX
            {
                let is_removed = matches!(tag.get("removed")?.as_deref(), Some("true" | "1"));
                entries.push((tag.get("key")?.unwrap_or_default(), (!is_removed).then(String::new)));
            }
            return Ok(());
        }
        match tag.name() {
            "MTConnectStreams" => self.is_streams = true,
            "MTConnectError" => self.is_refusal = true,
            "Header" if self.is_streams => self.header = Some(header(tag)?),
            // Up to version 2.5 it is an `Error` with its reason as text. From then on each code has an element of its own,
            // and the reason is in another one within it.
            name if self.is_refusal => {
                let code = tag.get("errorCode")?;
                self.in_error = code.is_some() || name == "ErrorMessage";
                self.error = code.map(|code| (code, String::new())).or(self.error.take());
            }
            name => {
                let item_id = tag.get("dataItemId")?;
                if item_id.is_some() {
                    let (count, highest) = self.told;
                    self.told = (count + 1, highest.max(tag.number("sequence").unwrap_or(0)));
                }
                if let Some(item_id) = item_id.filter(|item_id| wanted(item_id)) {
                    if self.observations.len() >= OBSERVATIONS_MAX {
                        let what = msg!(
                            "agent-xml-observations",
                            "more than {observations_max} observations",
                            observations_max = OBSERVATIONS_MAX
                        );
                        return Err(DocumentError::TooLarge(what));
                    }
                    self.open = Some((observation(tag, name, item_id, self.header)?, depth));
                }
            }
        }
        Ok(())
    }

    fn text(&mut self, more: &str, depth: usize) {
        let into = match (&mut self.open, &mut self.error) {
            (Some((observation, opened)), _) => match (&mut observation.seen, depth.checked_sub(*opened)) {
                (Seen::Value(text) | Seen::Condition { text, .. }, Some(0)) => text,
                (Seen::Entries { entries, .. }, Some(1)) => match entries.last_mut() {
                    Some((_, Some(value))) => value,
                    _ => return,
                },
                (seen, Some(0)) if more.trim() == "UNAVAILABLE" => {
                    return *seen = Seen::Value(more.to_owned());
                }
                _ => return,
            },
            (None, Some((_, text))) if self.in_error => text,
            _ => return,
        };
        let room = VALUE_BYTES_MAX.saturating_sub(into.len());
        into.push_str(cut(more, room));
    }

    fn finish(mut self) -> Result<Document, DocumentError> {
        if let Some((code, text)) = self.error {
            return Ok(Document::Error { code, text: text.trim().to_owned() });
        }
        let header = self.header.filter(|_| self.is_streams);
        let header = header.ok_or_else(|| {
            DocumentError::Malformed(msg!("agent-xml-not-streams", "it is not an MTConnectStreams document"))
        })?;
        self.observations.sort_by_key(|observation| observation.seq);
        Ok(Document::Streams(Header { told: self.told, ..header }, self.observations))
    }
}

fn header(tag: &Tag<'_, '_>) -> Result<Header, DocumentError> {
    Ok(Header {
        instance_id: tag.number("instanceId")?,
        first_seq: tag.number("firstSequence")?,
        buffer_size: tag.number("bufferSize").ok().filter(|size| *size > 0),
        next_seq: tag.number("nextSequence")?,
        last_seq: tag.number("lastSequence").ok(),
        told: (0, 0),
        created_ms: tag.get("creationTime")?.and_then(|text| instant_ms(&text)),
    })
}

fn observation(
    tag: &Tag<'_, '_>,
    name: &str,
    item_id: String,
    header: Option<Header>,
) -> Result<Observation, DocumentError> {
    let stamp = tag.need("timestamp")?;
    let not_a_time =
        || DocumentError::Malformed(msg!("agent-xml-timestamp", "invalid timestamp {stamp:?}", stamp));
    let level = match name {
        "Unavailable" => Some(Level::Unavailable),
        "Normal" => Some(Level::Normal),
        "Warning" => Some(Level::Warning),
        "Fault" => Some(Level::Fault),
        _ => None,
    };
    let seen = match level {
        Some(level) => {
            let native_code = tag.get("nativeCode")?.unwrap_or_default();
            // The data item's own id names no activation.
            let condition_id = tag.get("conditionId")?.filter(|id| *id != item_id).unwrap_or_default();
            Seen::Condition { level, native_code, condition_id, text: String::new() }
        }
        None if name.ends_with("DataSet") => {
            Seen::Entries { reset: tag.get("resetTriggered")?.is_some(), entries: Vec::new() }
        }
        None => Seen::Value(String::new()),
    };
    Ok(Observation {
        seq: tag.number("sequence")?,
        item_id,
        at_ms: instant_ms(&stamp).or(header.and_then(|header| header.created_ms)).ok_or_else(not_a_time)?,
        seen,
    })
}

/// A time stamp; one without a zone counts as UTC, as MTConnect has it.
pub fn instant_ms(text: &str) -> Option<i64> {
    let text = text.trim();
    let zoned = text.parse::<jiff::Timestamp>();
    let stamp = zoned.or_else(|_| format!("{text}Z").parse::<jiff::Timestamp>());
    stamp.ok().map(jiff::Timestamp::as_millisecond)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: &str = r#"<Header creationTime="2020-01-01T00:00:00Z" instanceId="7" firstSequence="1"
        nextSequence="9" lastSequence="8" bufferSize="100"/>"#;

    fn read(body: &str) -> Result<Document, DocumentError> {
        let document = format!(
            r#"<?xml version="1.0"?><m:MTConnectStreams xmlns:m="urn:x">{HEADER}<Streams>{body}</Streams></m:MTConnectStreams>"#
        );
        streams(&document, |id| id != "unwanted")
    }

    #[test]
    fn observations_come_in_the_order_of_their_numbers() {
        let document = read(
            r#"<Events><Program dataItemId="p" timestamp="2020-01-01T00:00:01.5" sequence="5">A &amp; B&#33;</Program>
            <x:Move xmlns:x="urn:y" dataItemId="unwanted" timestamp="?" sequence="?"/></Events>
            <Condition><Fault dataItemId="c" timestamp="2020-01-01T00:00:00.25Z" sequence="3" nativeCode="70"><![CDATA[FEED < 0]]></Fault></Condition>"#,
        );
        let Ok(Document::Streams(header, seen)) = document else { panic!("{document:?}") };
        assert_eq!((header.instance_id, header.next_seq), (7, 9));
        let fault = Seen::Condition {
            level: Level::Fault,
            native_code: "70".into(),
            condition_id: String::new(),
            text: "FEED < 0".into(),
        };
        assert_eq!(seen[0].seen, fault);
        assert_eq!(seen[1].seen, Seen::Value("A & B!".into()));
        assert_eq!(seen[1].at_ms - seen[0].at_ms, 1250);
    }

    #[test]
    fn a_refusal_is_read_with_its_code() {
        let error = Document::Error { code: "OUT_OF_RANGE".into(), text: "from".into() };
        for errors in [
            r#"<Error errorCode="OUT_OF_RANGE">from</Error>"#,
            r#"<OutOfRange errorCode="OUT_OF_RANGE"><URI>http://x</URI><ErrorMessage>from</ErrorMessage>
                <QueryParameter name="from"><Value>7</Value></QueryParameter></OutOfRange>"#,
        ] {
            let document = format!(
                r#"<MTConnectError><Header instanceId="1"/><Errors>{errors}</Errors></MTConnectError>"#
            );
            assert_eq!(streams(&document, |_| true), Ok(error.clone()), "{errors}");
        }
    }

    #[test]
    fn the_agent_element_is_no_device_wherever_it_stands() {
        let items = |id| {
            format!(r#"<DataItems><DataItem id="{id}" type="AVAILABILITY" category="EVENT"/></DataItems>"#)
        };
        let agent = format!(r#"<Agent id="a" name="Agent" uuid="u0">{}</Agent>"#, items("of-agent"));
        let device = format!(r#"<Device id="d" name="lathe" uuid="u1">{}</Device>"#, items("of-lathe"));
        for body in [format!("{agent}{device}"), format!("{device}{agent}")] {
            let found =
                devices(&format!("<MTConnectDevices><Devices>{body}</Devices></MTConnectDevices>")).unwrap();
            let ids: Vec<_> =
                found.iter().flat_map(|device| &device.items).map(|item| item.id.as_str()).collect();
            assert_eq!((found.len(), ids), (1, vec!["of-lathe"]));
        }
    }

    #[test]
    fn items_after_a_nested_device_belong_to_the_outer_one() {
        let items =
            |id| format!(r#"<DataItems><DataItem id="{id}" type="EXECUTION" category="EVENT"/></DataItems>"#);
        let (robot, cell) = (items("of-robot"), items("of-cell"));
        let found = devices(&format!(
            r#"<MTConnectDevices><Device id="cell"><Components><Device id="robot">{robot}</Device>
            <Controller id="c">{cell}</Controller></Components></Device></MTConnectDevices>"#
        ));
        let found = found.unwrap();
        let owners: Vec<_> =
            found.iter().map(|device| (device.label(), device.items[0].id.as_str())).collect();
        assert_eq!(owners, [("cell", "of-cell"), ("robot", "of-robot")]);
    }

    #[test]
    fn nesting_has_a_limit() {
        let deep = format!("{}{}", "<a>".repeat(DEPTH_MAX + 1), "</a>".repeat(DEPTH_MAX + 1));
        assert!(matches!(read(&deep), Err(DocumentError::TooLarge(_))));
    }

    #[test]
    fn what_is_not_mtconnect_is_refused() {
        for text in [
            "",
            "hello",
            "<html></html>",
            "<MTConnectStreams>",
            "<a b=c>",
            "<MTConnectStreams><Header/>",
            "&x;",
        ] {
            assert!(matches!(streams(text, |_| true), Err(DocumentError::Malformed(_))), "{text}");
            assert!(devices(text).is_err(), "{text}");
        }
    }

    proptest::proptest! {
        #[test]
        fn no_text_makes_the_reader_panic(text in "\\PC{0,400}") {
            let _ = streams(&text, |_| true);
            let _ = devices(&text);
        }

        #[test]
        fn no_damaged_document_makes_the_reader_panic(at in 0_usize..600, byte in 0_u8..128) {
            let mut text = format!(
                r#"<MTConnectStreams>{HEADER}<Streams><Events><Execution dataItemId="e" timestamp="2020-01-01T00:00:01Z" sequence="5">ACTIVE</Execution></Events></Streams></MTConnectStreams>"#
            ).into_bytes();
            let at = at % text.len();
            text[at] = byte;
            let _ = streams(&String::from_utf8_lossy(&text), |_| true);
        }
    }
}
