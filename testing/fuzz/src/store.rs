//! Fuzz targets for coordinator storage: log entries, states, backups and whole stores.

use crate::sample::{Sample, sample};
use crate::{Parts, put_bytes, seal};
use bytes::Bytes;
use millpool_alliance::ledger::{Key, Segment};
use millpool_alliance::{Entry, Format, State, invariants};
use millpool_proto::log::v1 as log;
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::disk::{LogDisk, Slot, SnapshotDisk, Write};
use millpool_scheduler_consensus::{
    self as consensus, ExportedState, Offload, StartError, StateMachine as _, archive,
};
use millpool_scheduler_store::records::segment;
use millpool_scheduler_store::replica::Replica;
use millpool_scheduler_store::wire;
use prost::Message as _;

/// The cluster that the seeds' stores belong to.
pub(crate) const CLUSTER: &str = "fuzz";
/// The term of their entries.
pub(crate) const TERM: u64 = 3;
/// What a store's parts are told apart by: the four slots, an entry, a snapshot, one whose checksums are as they are.
const SLOTS: [Slot; 4] = [Slot::Identity, Slot::Vote, Slot::Committed, Slot::Purged];
const ENTRY: u8 = 4;
const SNAPSHOT: u8 = 5;
const DAMAGED: u8 = 6;

/// Entry after entry: what can be read is written the same again, and whatever it asks for, the state keeps its rules.
pub fn entry(input: &[u8]) {
    let mut state = sample().state.clone();
    let mut parts = Parts(input);
    while !parts.is_over() {
        let Ok(entry) = wire::command::decode(parts.bytes(), Format::NEWEST) else { continue };
        let again = wire::command::decode(&wire::command::encode(&entry, state.format()), Format::NEWEST);
        assert_eq!(again.as_ref(), Ok(&entry), "an entry is another one after it was written and read");
        // What is known under its request id is answered, and not done: it is asked without one, too.
        for entry in [Entry { request: None, ..entry.clone() }, entry] {
            let revision = state.revision() + 1;
            state.apply(revision, &entry);
            let broken = invariants::violations(&state);
            assert!(broken.is_empty(), "after {entry:?}: {broken:?}");
        }
    }
}

/// The sample's entries: each alone, some together.
pub fn entries() -> Vec<Vec<u8>> {
    let Sample { entries, .. } = sample();
    let written = |entry| {
        let mut input = Vec::new();
        put_bytes(&mut input, &wire::command::encode(entry, Format::NEWEST));
        input
    };
    let mut seeds: Vec<Vec<u8>> = entries.iter().map(written).collect();
    let last = &seeds[seeds.len().saturating_sub(8)..];
    seeds.push(last.concat());
    seeds
}

/// A snapshot's state: what can be read is the same state after it was written and read again.
pub fn state(input: &[u8]) {
    let Ok(read) = Replica::default().decode(input) else { return };
    let again =
        Replica::default().decode(&read.encode()).expect("what was read is written so that it can be read");
    assert_eq!(again.hash(), read.hash(), "a state is another one after it was written and read");
}

/// The sample's state, and an empty one.
pub fn states() -> Vec<Vec<u8>> {
    [State::default(), sample().state.clone()].map(|state| Replica(state, Format::NEWEST).encode()).into()
}

/// The sample's state, as it is taken from a cluster.
pub(crate) fn taken() -> ExportedState<Replica> {
    let state = sample().state.clone();
    let revision = state.revision();
    ExportedState {
        cluster_id: CLUSTER.to_owned(),
        revision,
        term: TERM,
        state: Replica(state, Format::NEWEST),
    }
}

/// A backup's file, as it is, and with checksums that fit.
pub fn backup(input: &[u8]) {
    let sealed = seal::snapshot(input);
    for file in [Some(input.to_vec()), sealed].into_iter().flatten() {
        let Ok(read) = consensus::read_backup(file.into(), &Replica::default()) else { continue };
        let again = consensus::backup_file(&read).concat();
        let again =
            consensus::read_backup(again.into(), &Replica::default()).expect("what was read can be written");
        assert_eq!((again.revision, again.term), (read.revision, read.term));
        assert_eq!(again.state.hash(), read.state.hash());
    }
}

/// The sample's backup.
pub fn backups() -> Vec<Vec<u8>> {
    vec![consensus::backup_file(&taken()).concat()]
}

/// A segment's file, and its content whatever the checksum says: records that can be read are written the same again.
pub fn segment(input: &[u8]) {
    let input = Bytes::copy_from_slice(input);
    let _ = (archive::split(input.clone(), 1), segment::summary(&input));
    let read = |content: &Bytes| {
        segment::rows(content).ok()?.into_iter().map(|row| segment::record(row).ok()).collect()
    };
    let Some(records) = read(&input) else { return };
    let sealed = Segment { number: 0, key: Key([7; 32]), records };
    assert_eq!(read(&segment::encode(&sealed).into()), Some(sealed.records));
}

/// The sample's records as a segment's content and file.
pub fn segments() -> Vec<Vec<u8>> {
    let records = sample().state.ledger().tail().values().cloned().collect();
    let content = segment::encode(&Segment { number: 0, key: Key([7; 32]), records });
    vec![archive::file_of(0, &content).to_vec(), content]
}

/// A store whose every part is taken from the input: it is put together, or it is told what is wrong with it.
pub fn salvage(input: &[u8]) {
    if let Ok(taken) = salvaged(input) {
        assert!(taken.state.0.revision() <= taken.revision, "it knows of more than it was given");
    }
}

fn salvaged(input: &[u8]) -> Result<ExportedState<Replica>, StartError> {
    let disk = MemoryDisk::new();
    let mut parts = Parts(input);
    while !parts.is_over() {
        let (kind, number, bytes) = (parts.byte(), parts.byte(), Bytes::copy_from_slice(parts.bytes()));
        let write = match kind {
            SNAPSHOT | DAMAGED => {
                let name = format!("{number:020}-{TERM:020}.snapshot");
                let sealed = seal::snapshot(&bytes).filter(|_| kind == SNAPSHOT).map(Bytes::from);
                drop(SnapshotDisk::write(&disk, &name, &[sealed.unwrap_or(bytes)]));
                continue;
            }
            ENTRY => Write::Entry(number.into(), bytes),
            kind => Write::Slot(SLOTS[usize::from(kind) % SLOTS.len()], bytes),
        };
        drop(LogDisk::write(&disk, vec![write]));
    }
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
    let found = runtime.block_on(consensus::salvage(&disk.storage(Offload::Inline), Replica::default()))?;
    Ok(found.taken)
}

/// A store as a node leaves it that had the sample's entries: all of them, and the last ones with a snapshot before.
pub fn disks() -> Vec<Vec<u8>> {
    let mut seeds = Vec::new();
    let Sample { entries, .. } = sample();
    let identity = log::StoreIdentity { format: 1, cluster_id: CLUSTER.to_owned(), node_id: 1, store_id: 7 };
    let vote = log::Vote { term: TERM, node_id: 1, committed: true };
    for snapshot_at in [0, entries.len() as u64 / 2] {
        let mut input = Vec::new();
        let mut part = |kind: u8, number: u64, bytes: &[u8]| {
            input.extend([kind, number as u8]);
            put_bytes(&mut input, bytes);
        };
        let place = |index: u64| log::LogId { term: TERM, index }.encode_to_vec();
        let entry = |index: u64, payload| {
            let log_id = Some(log::LogId { term: TERM, index });
            log::Entry { format: 1, log_id, payload: Some(payload) }.encode_to_vec()
        };
        part(0, 0, &identity.encode_to_vec());
        part(1, 0, &vote.encode_to_vec());
        part(2, 0, &place(entries.len() as u64));
        if snapshot_at == 0 {
            part(ENTRY, 0, &entry(0, log::entry::Payload::Blank(log::Blank {})));
        }
        let mut state = Replica(State::default(), Format::NEWEST);
        for (index, written) in (1..).zip(entries) {
            let command = Bytes::from(wire::command::encode(written, Format::NEWEST));
            state.apply(index, &command).expect("the sample's entries apply");
            if index == snapshot_at {
                let (cluster_id, state) = (CLUSTER.to_owned(), state.clone());
                let taken = ExportedState { cluster_id, revision: index, term: TERM, state };
                part(3, 0, &place(index));
                part(SNAPSHOT, index, &consensus::backup_file(&taken).concat());
            }
            if index > snapshot_at {
                part(ENTRY, index, &entry(index, log::entry::Payload::Command(command)));
            }
        }
        seeds.push(input);
    }
    seeds
}

#[test]
fn the_seeds_of_stores_are_whole() {
    for disk in disks() {
        let taken = salvaged(&disk).expect("a store as a node leaves it");
        assert_eq!(taken.state.0.hash(), sample().state.hash());
    }
}
