//! Comparison with the listings of format 18 and later, which were recorded partly over HTTP.

use super::{Site, difference, gunzip, output, words};
use serde_json::Value;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;

/// Restores the site's backup and serves it.
pub fn restore(site: &mut Site) {
    output(&mut site.scheduler(&words("restore pool.backup --reason test --cluster-id restored"))).unwrap();
    serve(site, "restored");
}

pub fn serve(site: &mut Site, cluster: &str) {
    let flags = format!("--cluster-id {cluster} --silent-after-s 86400 --web-listen {}", site.addresses[3]);
    site.start(site.scheduler(&words(&flags)));
    site.wait_until_none(|| site.listing().err());
}

/// Calls an RPC over HTTP, whose JSON the recorded listing has.
pub fn call(site: &Site, token: &str, rpc: &str, request: &Value) -> Value {
    let address = &site.addresses[3];
    let body = request.to_string();
    let head = format!(
        "POST /millpool.v1.{rpc} HTTP/1.0\r\nhost: {address}\r\nauthorization: Bearer {token}\r\n\
         content-type: application/json\r\ncontent-length: {}\r\n\r\n",
        body.len()
    );

    let mut stream = TcpStream::connect(address).unwrap();
    stream.write_all((head + &body).as_bytes()).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();

    assert_eq!(words(&response)[1], "200", "{rpc}: {response}");
    serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap()
}

/// One field of each item.
pub fn column(items: &Value, field: &str) -> Value {
    items.as_array().unwrap().iter().map(|item| item[field].clone()).collect()
}

pub fn read_listing(fixture: &str) -> Value {
    serde_json::from_slice(&gunzip(fixture)).unwrap()
}

/// Compares each part of a recorded listing with `current(site, name, recorded part)`.
pub fn assert_listing(site: &Site, recorded: &Value, current: fn(&Site, &str, &Value) -> Value) {
    for (part, old) in ["passing", "lasting"].iter().flat_map(|kind| recorded[kind].as_object().unwrap()) {
        assert_eq!(difference(old, &current(site, part, old)), None, "{part}");
    }
}
