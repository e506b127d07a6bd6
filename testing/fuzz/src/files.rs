//! Fuzz target for small files. The input's first byte selects the reader.

use crate::console::{MACHINE, program, put};
use crate::{Parts, folder, machine, opcua, plant, put_bytes, seal};
use millpool_agent_core::context::Watched;
use millpool_agent_core::history::Rules;
use millpool_agent_core::manual;
use millpool_agent_mqtt as sparkplug;
use millpool_agent_mtconnect as mtconnect;
use millpool_agent_mtconnect::replay::{self, Replay};
use millpool_agent_remote::quarantine::Quarantine;
use millpool_agent_runtime::console::show;
use millpool_agent_simulator as simulated;
use millpool_cli::connection::{ConnectionArgs, Environment};
use millpool_messages::Message;
use millpool_scheduler_consensus::disk::Storage;
use prost::Message as _;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// What reads a file, and files as they are meant.
type Reader = (fn(&[u8]), fn() -> Vec<Vec<u8>>);

const READERS: [Reader; 5] = [
    (settings, all_settings),
    (notes, all_notes),
    (memory, memories),
    (recording, recordings),
    (mark, marks),
];

/// One of them.
pub fn read(input: &[u8]) {
    let mut parts = Parts(input);
    if let Some((read, _)) = READERS.get(usize::from(parts.byte())) {
        read(parts.0);
    }
}

/// Some of each.
pub fn all() -> Vec<Vec<u8>> {
    let of = |(number, (_, files)): (u8, Reader)| {
        files().into_iter().map(move |file| [vec![number], file].concat())
    };
    (0..).zip(READERS).flat_map(of).collect()
}

/// The command's settings: a client is made of them, or it is told what is wrong.
fn settings(input: &[u8]) {
    let folder = folder();
    let file = folder.path().join("config.toml");
    std::fs::write(&file, input).expect("a file in a folder of our own");
    let flags = ConnectionArgs { config: Some(file), ..ConnectionArgs::default() };
    crate::on_simulated_time(async { drop(flags.client(&Environment::default())) });
}

fn all_settings() -> Vec<Vec<u8>> {
    let plain = "endpoints = ['127.0.0.1:7400', 'http://[::1]:7400/']\ntimeout = '1m30s'\n";
    let secret = "endpoints = ['https://c1:7400']\nca = '/dev/null'\ntls_server_name = 'c'\ntoken_file = '/dev/null'\n";
    [plain, secret].map(Into::into).into()
}

/// The note on a program that waits, and that on those which were let out: the quarantine goes on with them, or says why not.
fn notes(input: &[u8]) {
    let (folder, mut parts) = (folder(), Parts(input));
    let notes = [parts.bytes(), parts.0];
    crate::on_simulated_time(async {
        let (quarantine, files) = in_use(folder.path()).await;
        for (file, note) in files.iter().zip(notes) {
            std::fs::write(file, note).expect("a file in a folder of our own");
        }
        drop(show::programs(&quarantine.list(), &jiff::tz::TimeZone::UTC));
        drop(put(&quarantine, "third.nc").await);
        drop(release(&quarantine, "second.nc", folder.path()).await);
        drop(quarantine.discard(MACHINE, &program("second.nc"), Some("bo".to_owned())).await);
    });
}

fn all_notes() -> Vec<Vec<u8>> {
    let folder = folder();
    let (_, files) = crate::on_simulated_time(in_use(folder.path()));
    let [waiting, released] =
        files.map(|file| std::fs::read(file).expect("a note that the quarantine wrote"));
    let mut input = Vec::new();
    put_bytes(&mut input, &waiting);
    vec![[input, released].concat()]
}

/// A quarantine in which a program waits, and from which one was let out; and the notes on them.
async fn in_use(dir: &Path) -> (Quarantine, [PathBuf; 2]) {
    let quarantine = Quarantine::open(dir, &plant::environment());
    for name in ["first.nc", "second.nc"] {
        put(&quarantine, name).await.expect("room in quarantine");
    }
    release(&quarantine, "first.nc", dir).await.expect("a program that waits");
    let names = [format!("{}-second.nc.json", program("second.nc").sha256), "released.json".to_owned()];
    (quarantine, names.map(|name| dir.join("quarantine").join(MACHINE).join(name)))
}

async fn release(quarantine: &Quarantine, name: &str, to: &Path) -> Result<Message, Message> {
    let leaving = quarantine.begin_release(MACHINE, &program(name))?;
    quarantine.release(leaving, to, vec![MACHINE.to_owned()], || None).await
}

/// What an adapter remembers, read by each of them: whatever it has made of it, it remembers through another restart.
fn memory(input: &[u8]) {
    fn stays<W: Watched>(input: &[u8], watch: impl Fn(Option<&[u8]>) -> W) {
        machine::remembers(&watch(Some(input)), watch);
    }
    stays(input, |memory| manual::Watch::new(&manual::Options { progress_s: 900, power: None }, memory));
    stays(input, |memory| mtconnect::watch::Watch::new(machine::options(), memory));
    stays(input, |memory| millpool_agent_opcua::watch::Watch::new(Rules::default(), memory));
    stays(input, |memory| sparkplug::watch::Watch::new(Rules::default(), &BTreeMap::new(), memory));
    drop(simulated::Memory::decode(input));
}

fn memories() -> Vec<Vec<u8>> {
    vec![machine::watched(&machine::documents()[0]).memory(), opcua::watched(&opcua::lives()[0]).memory()]
}

/// A recording of a machine, to be played at its own times and at ours.
fn recording(input: &[u8]) {
    for start_at_ms in [None, Some(plant::ARRIVAL_MS)] {
        drop(Replay::new(
            machine::DEVICES,
            &String::from_utf8_lossy(input),
            replay::Options { start_at_ms, ..replay::Options::new("Mill") },
        ));
    }
}

fn recordings() -> Vec<Vec<u8>> {
    let lines = b"2020-01-01T00:00:01.5Z|exec|ACTIVE|count|4\n2020-01-01T00:00:30Z|system|FAULT|70|||FEED\n";
    vec![lines.to_vec()]
}

/// The mark beside an empty log, with a checksum that fits or as it is: the node starts, unless the mark can be read and
/// says that the log had more.
fn mark(input: &[u8]) {
    let (folder, mut parts) = (folder(), Parts(input));
    let mark = if parts.byte() == 0 { seal::mark(parts.0) } else { parts.0.to_vec() };
    std::fs::write(folder.path().join("log.mark"), &mark).expect("a file in a folder of our own");
    let empty = &marks()[0][1..];
    let is_whole =
        mark.len() == empty.len() + 4 && mark[..8] == empty[..8] && mark == seal::mark(&mark[..empty.len()]);
    let had_more = is_whole && mark != seal::mark(empty);
    let refused = Storage::open(folder.path()).err().map(|error| error.kind());
    assert_eq!(refused, had_more.then_some(std::io::ErrorKind::InvalidData));
}

/// Of an empty log, and of one with entries and a vote.
fn marks() -> Vec<Vec<u8>> {
    let mark =
        |numbers: [u64; 3]| [b"\0MPMARK\x00\x01", numbers.map(u64::to_le_bytes).as_flattened()].concat();
    vec![mark([0, 0, 0]), mark([9, 2, 1])]
}
