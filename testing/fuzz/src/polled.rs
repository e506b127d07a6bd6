//! The responses of polled controls: S7, and JSON with a selector.

use millpool_agent_mqtt::json;

const ADDRESSES: [&str; 3] = ["DB21.DBX35.0", "DB21.DBW40:int", "DB22.DBD0:real"];

/// Accepted responses give each address a finite number or no value.
pub(crate) fn s7(responses: &[u8]) {
    let Some(sample) = futures::executor::block_on(millpool_agent_s7::replay(&ADDRESSES, responses)) else {
        return;
    };
    assert_eq!(sample.values.len(), ADDRESSES.len());
    assert!(sample.values.iter().flatten().all(|value| value.parse().is_ok_and(f64::is_finite)));
    assert!(sample.values[0].is_some() || !sample.faults.is_empty());
}

pub(crate) fn s7_sessions() -> Vec<Vec<u8>> {
    let connected = [3, 0, 0, 11, 6, 0xd0, 0, 1, 0, 1, 0];
    let set_up =
        [3, 0, 0, 27, 2, 0xf0, 0x80, 0x32, 3, 0, 0, 0, 1, 0, 8, 0, 0, 0, 0, 0xf0, 0, 0, 1, 0, 1, 0, 240];
    let read = [3, 0, 0, 39, 2, 0xf0, 0x80, 0x32, 3, 0, 0, 0, 2, 0, 2, 0, 18, 0, 0, 4, 3];
    let items = [0xff, 4, 0, 8, 1, 0, 5, 0, 0, 0, 0xff, 4, 0, 32, 0x3f, 0xc0, 0, 0];
    let status = [3, 0, 0, 45, 2, 0xf0, 0x80, 0x32, 7, 0, 0, 0, 3, 0, 12, 0, 16];
    let parameters = [0, 1, 0x12, 8, 0x12, 0x84, 1, 0, 0, 0, 0, 0];
    let running = [0xff, 9, 0, 12, 4, 0x24, 0, 0, 0, 4, 0, 1, 0x51, 0x44, 0xff, 8];
    let session = [&connected[..], &set_up, &read, &items, &status, &parameters, &running].concat();
    assert!(futures::executor::block_on(millpool_agent_s7::replay(&ADDRESSES, &session)).is_some());
    vec![session]
}

/// The first line is a selector and an S7 address, and the rest a document.
pub(crate) fn selector(input: &[u8]) {
    let text = String::from_utf8_lossy(input);
    let Some((source, document)) = text.split_once('\n') else { return };
    assert!(futures::executor::block_on(millpool_agent_s7::replay(&[source], &[])).is_none());
    let Ok(document) = json::parse(document.as_bytes()) else { return };
    assert!(json::select(&document, source).is_none() || !json::values(&document, source).is_empty());
    assert!(json::fields(&document, 12).len() <= 12);
}

pub(crate) fn selections() -> Vec<Vec<u8>> {
    let document = r#"{"run-status":2,"tags":[{"id":"a","v":1,"q":true}],"values":{},"errors":{"run":3}}"#;
    let sources = ["run-status", "tags[id=a].v", "/values/run"].into_iter().chain(ADDRESSES);
    sources.map(|source| format!("{source}\n{document}").into_bytes()).collect()
}
