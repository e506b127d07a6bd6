//! Checks of our MTConnect device files and the replay server's documents against the standard's schemas (`mtconnect/schema`,
//! versions 1.3 and 2.5): required attributes, element order and unique ids. Value types are not checked.

use crate::support::day::{Day, SHOP};
use millpool_agent_mtconnect as mtconnect;
use quick_xml::Reader;
use quick_xml::events::Event;
use std::collections::{BTreeMap, BTreeSet};

const LATHE: &str = include_str!("../data/mtconnect/lathe-2.5.xml");
const COMPONENT: &str = "Description? Configuration? DataItems? Components?";

#[derive(Default)]
struct Element {
    name: String,
    attributes: BTreeMap<String, String>,
    children: Vec<Element>,
}

fn parse(xml: &str) -> Element {
    let (mut reader, mut open) = (Reader::from_str(xml), vec![Element::default()]);
    loop {
        let event = reader.read_event().unwrap();
        if let Event::Start(tag) | Event::Empty(tag) = &event {
            let attributes = tag.attributes().map(Result::unwrap);
            let attributes = attributes.map(|one| (one.key.0.to_owned(), one.value.into_owned())).collect();
            open.push(Element { name: tag.name().0.to_owned(), attributes, children: Vec::new() });
        }
        match event {
            Event::End(_) | Event::Empty(_) => {
                let closed = open.pop().unwrap();
                open.last_mut().unwrap().children.push(closed);
            }
            Event::Eof => return open.remove(0).children.remove(0),
            _ => {}
        }
    }
}

/// An element's required attributes, and its children in order: `A` once, `A?` at most once, `A+` at least once, `A*` any
/// number of times. `_` matches any name.
fn rule(root: &Element, parent: &str, name: &str) -> (String, &'static str) {
    let is_2 = root.attributes["xmlns"].contains(":2.");
    let (attributes, children) = match (parent, name) {
        (_, "Header") => {
            let own = match parent {
                "MTConnectDevices" => "assetBufferSize assetCount",
                "MTConnectStreams" => "firstSequence lastSequence nextSequence",
                _ => "",
            };
            let later = if is_2 { "deviceModelChangeTime" } else { "" };
            return (format!("version creationTime instanceId sender bufferSize {own} {later}"), "");
        }
        ("", "MTConnectDevices") => ("", "Header Devices"),
        (_, "Devices") => ("", if is_2 { "Agent? Device+" } else { "Device+" }),
        (_, "Agent" | "Device") => ("id name uuid", COMPONENT),
        ("Components", _) => ("id", COMPONENT),
        (_, "Description") => ("", ""),
        (_, "DataItems") => ("", "DataItem+"),
        (_, "DataItem") => ("id type category", ""),
        ("", "MTConnectStreams") => ("", "Header Streams"),
        (_, "Streams") => ("", "DeviceStream+"),
        (_, "DeviceStream") => ("name uuid", "ComponentStream*"),
        (_, "ComponentStream") => ("component componentId", "Samples? Events? Condition?"),
        (_, "Components" | "Samples" | "Events" | "Condition") => ("", "_+"),
        ("Samples" | "Events", _) => ("dataItemId sequence timestamp", ""),
        ("Condition", "Normal" | "Warning" | "Fault" | "Unavailable") => {
            ("dataItemId sequence timestamp type", "")
        }
        ("", "MTConnectError") => ("", "Header Errors"),
        (_, "Errors") => ("", "Error+"),
        (_, "Error") => ("errorCode", ""),
        _ => panic!("no rule for <{name}> in <{parent}>"),
    };
    (attributes.to_owned(), children)
}

fn has_order(mut children: &[Element], order: &str) -> bool {
    for part in order.split_whitespace() {
        let name = part.trim_end_matches(['?', '+', '*']);
        let count = children.iter().take_while(|child| name == "_" || child.name == name).count();
        if (count == 0 && !part.ends_with(['?', '*'])) || (count > 1 && !part.ends_with(['+', '*'])) {
            return false;
        }
        children = &children[count..];
    }
    children.is_empty()
}

/// The document's violations, and its ids.
fn check(xml: &str) -> (Vec<String>, BTreeSet<String>) {
    let root = parse(xml);
    let (mut violations, mut ids, mut open) = (Vec::new(), BTreeSet::new(), vec![("", &root)]);
    while let Some((parent, Element { name, attributes, children })) = open.pop() {
        let (required, order) = rule(&root, parent, name);
        let missing = required.split_whitespace().filter(|attribute| !attributes.contains_key(*attribute));
        violations.extend(missing.map(|attribute| format!("<{name}> lacks {attribute}")));
        if !has_order(children, order) {
            violations.push(format!("<{name}> must contain {order}"));
        }
        if let Some(id) = attributes.get("id").or(attributes.get("componentId"))
            && !ids.insert(id.clone())
        {
            violations.push(format!("the id {id} is repeated"));
        }
        open.extend(children.iter().map(|child| (name.as_str(), child)));
    }
    (violations, ids)
}

#[test]
fn our_device_files_have_the_required_attributes_and_order() {
    for xml in [SHOP, LATHE] {
        assert_eq!(check(xml).0, Vec::<String>::new());
    }
}

#[test]
fn the_check_finds_each_kind_of_violation() {
    for (from, to, violation) in [
        (r#" uuid="lathe-1""#, "", "<Device> lacks uuid"),
        (r#"id="run2""#, r#"id="run""#, "the id run is repeated"),
        (
            "<Devices>",
            r#"<Devices><Device id="x" name="x" uuid="x"/>"#,
            "<Devices> must contain Agent? Device+",
        ),
    ] {
        assert_eq!(check(&LATHE.replace(from, to)).0, [violation]);
    }
}

#[tokio::test]
async fn the_replay_servers_documents_have_the_required_attributes_and_order() {
    let served = Day::own().serve(|replay| replay.speed = 1e9).await;
    served.replay.feed().await;
    let (client, (_, model_ids)) = (mtconnect::client().unwrap(), check(SHOP));
    for (path, element) in
        [("current", "<Condition>"), ("sample?count=1000", "<Fault "), ("sample?from=99999", "<Error ")]
    {
        let response = client.get(format!("http://{}/mill/{path}", served.address)).send().await.unwrap();
        let xml = response.text().await.unwrap();
        let (violations, ids) = check(&xml);
        assert!(xml.contains(element) && violations.is_empty(), "{path}: {violations:?}\n{xml}");
        assert!(ids.is_subset(&model_ids), "{ids:?}");
    }
}
