//! MTConnect recordings for the replay server: our own fixture, and public data for the conformance tests.

use super::counterpart::free_port;
use flate2::read::GzDecoder;
use millpool_agent_core::clock::{Clock, SCALE_MAX};
use millpool_agent_mtconnect::replay;
use millpool_agent_mtconnect::replay::Replay;
use std::io::Read as _;
use std::net::SocketAddr;
use std::path::Path;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

/// Our own device file.
pub const SHOP: &str = include_str!("../../data/mtconnect/shop-1.3.xml");

/// A recorded day of one device.
pub struct Day {
    pub devices: String,
    pub shdr: String,
    pub device: &'static str,
    /// A time shortly after the recording.
    pub after: &'static str,
    /// Names of the device's conditions, as far as a test needs them.
    pub conditions: &'static [&'static str],
}

/// A replay server on a port of its own.
pub struct Served {
    pub replay: Replay,
    pub address: SocketAddr,
    pub serving: JoinHandle<()>,
}

/// The text of a file below `shopfloor/mtconnect` of the public data, unpacked if its name ends in `.gz`.
pub fn public(name: &str) -> String {
    let folder = std::env::var_os("MILLPOOL_DATA").filter(|folder| !folder.is_empty());
    let folder = folder
        .expect("MILLPOOL_DATA is not set: run `make conformance DATA=DIR`; see node-agent/data/README.md");
    // A relative path starts at the workspace, where make runs.
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let path = workspace.join(folder).join("shopfloor/mtconnect").join(name);
    let bytes = std::fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    if !name.ends_with(".gz") {
        return String::from_utf8(bytes).unwrap();
    }
    let mut text = String::new();
    GzDecoder::new(bytes.as_slice()).read_to_string(&mut text).unwrap();
    text
}

/// Milliseconds since the Unix epoch of an RFC 3339 time.
pub fn ms(stamp: &str) -> i64 {
    stamp.parse::<jiff::Timestamp>().unwrap().as_millisecond()
}

impl Day {
    /// An invented shift: 28 pieces of 15 minutes from 06:30, with holds, drop-outs, alarms and an emergency stop.
    pub fn own() -> Self {
        let shdr = include_str!("../../data/mtconnect/mill-day.shdr").to_owned();
        Self {
            devices: SHOP.to_owned(),
            shdr,
            device: "mill",
            after: "2026-11-25T00:00:00Z",
            conditions: &["system"],
        }
    }

    /// NIST's five-axis centre, with some eighty drop-outs.
    pub fn gf_agie01() -> Self {
        let conditions =
            &["system", "servo", "comms", "pneumatic", "hydraulic", "logic", "motion", "cnc_temp", "none"];
        Self { conditions, ..Self::nist("GFAgie01", "20161006-20161007", "2016-10-09T00:00:00Z") }
    }

    /// NIST's turning centre.
    pub fn mazak03() -> Self {
        Self::nist("Mazak03", "20161220-20161221", "2016-12-23T00:00:00Z")
    }

    /// NIST's mill-turn centre, whose availability is never updated.
    pub fn mazak01() -> Self {
        Self::nist("Mazak01", "20190606", "2019-06-08T00:00:00Z")
    }

    fn nist(device: &'static str, dates: &str, after: &'static str) -> Self {
        let shdr = public(&format!("nist/{device}-{dates}.shdr.txt.gz"));
        Self { devices: public("nist/smstestbed_Devices.xml"), shdr, device, after, conditions: &[] }
    }

    /// A plant clock that starts after the recording. It runs so fast that the difference is within the tolerance for a
    /// machine's clock, so events carry the recorded times.
    pub fn clock(&self) -> Clock {
        Clock::new(Clock::default().now_ms(), ms(self.after), SCALE_MAX)
    }

    /// Starts a replay server, which plays nothing until it is fed.
    pub async fn serve(&self, adjust: impl FnOnce(&mut replay::Options)) -> Served {
        let mut options = replay::Options::new(self.device);
        adjust(&mut options);
        let replay = Replay::new(&self.devices, &self.shdr, options).unwrap();
        // A reserved port, because a test may stop the server and listen there again.
        let listener = TcpListener::bind(("127.0.0.1", free_port())).await.unwrap();
        let address = listener.local_addr().unwrap();
        let router = replay.router();
        let serving = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Served { replay, address, serving }
    }
}
