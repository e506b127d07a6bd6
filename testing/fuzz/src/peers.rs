//! Fuzz targets for the peer protocol, on a joining node and on a leader.
//!
//! An input is calls, one after the other, to a node of its own. Coordinators believe one another: a leader whose log has a
//! hole stops whoever follows it. So that much is made true of whatever comes, as checksums are elsewhere.

use crate::node::{SILENCE, ask, each_call, is_accident, leader, live, messages};
use crate::put_bytes;
use crate::sample::sample;
use crate::store::{CLUSTER, TERM, taken};
use bytes::Bytes;
use millpool_alliance::command::Caller;
use millpool_alliance::registry::Role;
use millpool_alliance::{Format, PrincipalId};
use millpool_proto::log::v1::{self as log, entry::Payload};
use millpool_proto::v1::{self, forward_response, peer_snapshot_chunk::Part};
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::{self as consensus, Handle, Offload, Options, Transport};
use millpool_scheduler_service::api::{Forwarded, TABLE};
use millpool_scheduler_store::replica::Replica;
use millpool_scheduler_store::wire::{command, registry};
use prost::Message;
use std::sync::Arc;
use tonic::service::Routes;
use tonic::{Code, Request};

/// What the consensus room answers. Clients' requests have a target of their own.
const RPCS: [&str; 8] = [
    "Identify",
    "AppendStream",
    "Vote",
    "PreVote",
    "InstallSnapshot",
    "TransferLeader",
    "ReadIndex",
    "StateHash",
];
/// The node that is brought up.
const NEWCOMER: u64 = 2;
/// The store of every node here.
const STORE: u64 = 7;
/// Who leads, in the only term that somebody leads in.
const LEADER: log::Vote = log::Vote { term: TERM, node_id: 3, committed: true };

/// Calls a node that has just been started for the first time.
pub fn call(input: &[u8]) {
    live(brought_up(input));
}

async fn brought_up(input: &[u8]) -> Handle<Replica> {
    let options = Options { format_max: Format::NEWEST.number(), ..Options::new(CLUSTER, NEWCOMER, STORE) };
    let storage = MemoryDisk::new().storage(Offload::Inline);
    let nowhere = Transport::new("http", Arc::new(|_| Err("nobody is there".into())));
    let forward = Arc::new(Forwarded::default());
    let started = consensus::start(options, Replica::default(), storage, nowhere, forward).await;
    let node = started.expect("a new node starts");
    for (number, said) in each_call(input, |parts| (parts.byte(), messages(parts))) {
        let rpc = RPCS[usize::from(number) % RPCS.len()];
        let believed = said.into_iter().map(|message| believable(rpc, message)).collect();
        say(&node, rpc, believed).await;
    }
    // What is committed is applied a moment after the answer.
    tokio::time::sleep(SILENCE).await;
    node
}

async fn say(node: &Handle<Replica>, rpc: &str, messages: Vec<Bytes>) -> Vec<Bytes> {
    let path = format!("/millpool.v1.PeerService/{rpc}");
    ask(Routes::new(node.peer_service()), &path, Request::new(tokio_stream::iter(messages))).await
}

/// The message, as somebody may say it who leads, or stands for election, and whose log has no holes.
fn believable(rpc: &str, message: Bytes) -> Bytes {
    match rpc {
        "AppendStream" => changed(message, |append: &mut v1::PeerAppendRequest| {
            append.vote = append.vote.map(|_| LEADER);
            append.previous = append.previous.map(|id| at(id.index));
            append.committed = append.committed.map(|id| at(id.index));
            let mut index = append.previous.map_or(0, |id| id.index.wrapping_add(1));
            for id in append.entries.iter_mut().filter_map(|entry| entry.log_id.as_mut()) {
                *id = at(index);
                index = index.wrapping_add(1);
            }
        }),
        "Vote" => changed(message, |asked: &mut v1::PeerVoteRequest| {
            asked.vote = asked.vote.map(|vote| log::Vote { term: vote.term, committed: false, ..LEADER });
        }),
        "InstallSnapshot" => changed(message, |chunk: &mut v1::PeerSnapshotChunk| {
            if let Some(Part::Start(start)) = &mut chunk.part {
                start.vote = start.vote.map(|_| LEADER);
                if let Some(header) = &mut start.header {
                    header.last_log_id = header.last_log_id.map(|id| at(id.index));
                }
            }
        }),
        _ => message,
    }
}

/// The message after a change; as it is, where it is none.
fn changed<M: Message + Default>(message: Bytes, change: impl FnOnce(&mut M)) -> Bytes {
    let Ok(mut read) = M::decode(message.clone()) else { return message };
    change(&mut read);
    read.encode_to_vec().into()
}

fn at(index: u64) -> log::LogId {
    log::LogId { term: TERM, index }
}

fn to(node_id: u64) -> Option<v1::PeerAddress> {
    let cluster_id = CLUSTER.to_owned();
    Some(v1::PeerAddress {
        cluster_id,
        from_node_id: LEADER.node_id,
        to_node_id: node_id,
        to_store_id: STORE,
    })
}

/// A call as an input has it.
fn written(rpc: &str, messages: &[Vec<u8>]) -> Vec<u8> {
    let number = RPCS.iter().position(|known| *known == rpc).expect("an RPC of the service");
    let mut input = vec![number as u8, messages.len().saturating_sub(1) as u8];
    messages.iter().for_each(|message| put_bytes(&mut input, message));
    input
}

/// Every RPC with an address alone; the sample's log, and its state; and an election after the log.
pub fn calls() -> Vec<Vec<u8>> {
    // Every request begins like this one, but for a snapshot's.
    let addressed = v1::PeerReadIndexRequest { address: to(NEWCOMER) }.encode_to_vec();
    let mut seeds: Vec<_> = RPCS.iter().map(|rpc| written(rpc, std::slice::from_ref(&addressed))).collect();
    let last = at(sample().state.revision());
    let order = v1::PeerTransferLeaderRequest {
        address: to(NEWCOMER),
        from_leader: Some(LEADER),
        to_node_id: NEWCOMER,
        last_log_id: Some(last),
    };
    let candidate = v1::PeerVoteRequest {
        address: to(NEWCOMER),
        vote: Some(log::Vote { term: TERM + 2, committed: false, ..LEADER }),
        last_log_id: Some(last),
        leadership_transfer: true,
    };
    let election =
        [written("TransferLeader", &[order.encode_to_vec()]), written("Vote", &[candidate.encode_to_vec()])];
    seeds.extend([log_sent(), state_sent(), [log_sent(), election.concat()].concat()]);
    seeds
}

/// The leader votes, and the newcomer learns.
fn members() -> log::Membership {
    let member = |node_id| log::Member { node_id, store_id: STORE, ..log::Member::default() };
    log::Membership {
        voters: vec![log::VoterSet { node_ids: vec![LEADER.node_id] }],
        members: [NEWCOMER, LEADER.node_id].map(member).into(),
    }
}

/// The sample's entries, after the one that founds a cluster.
fn log_sent() -> Vec<u8> {
    let commands = sample().entries.iter().map(|entry| command::encode(entry, Format::NEWEST).into());
    let payloads = std::iter::once(Payload::Membership(members())).chain(commands.map(Payload::Command));
    let entry = |(index, payload)| log::Entry { format: 1, log_id: Some(at(index)), payload: Some(payload) };
    let entries: Vec<_> = (0..).zip(payloads).map(entry).collect();
    let committed = entries.last().and_then(|entry| entry.log_id);
    let append = v1::PeerAppendRequest {
        address: to(NEWCOMER),
        vote: Some(LEADER),
        previous: None,
        entries,
        committed,
    };
    written("AppendStream", &[append.encode_to_vec()])
}

/// The sample's state, as a snapshot.
fn state_sent() -> Vec<u8> {
    let [begin, state] = consensus::backup_file(&taken());
    // Before the header stand 12 bytes, and behind it its checksum.
    let header = log::SnapshotHeader::decode(&begin[12..begin.len() - 4]).expect("a backup's header");
    let header =
        log::SnapshotHeader { membership: Some(members()), membership_log_id: Some(at(0)), ..header };
    let start = v1::PeerSnapshotStart { address: to(NEWCOMER), vote: Some(LEADER), header: Some(header) };
    let chunk = |part| v1::PeerSnapshotChunk { part: Some(part) }.encode_to_vec();
    written("InstallSnapshot", &[Part::Start(start), Part::Body(state)].map(chunk))
}

/// Clients' requests, as a node passes them on to the one that leads: each is answered, or refused.
pub fn forward(input: &[u8]) {
    live(async {
        let core = leader().await;
        for request in each_call(input, |parts| Bytes::copy_from_slice(parts.bytes())) {
            for answer in say(&core.consensus, "Forward", vec![request]).await {
                let answer = v1::ForwardResponse::decode(answer).expect("an answer is one");
                if let Some(forward_response::Result::Error(error)) = answer.result {
                    assert!(!is_accident(Code::from(error.code)), "{error:?}");
                }
            }
        }
        core.consensus
    });
}

/// Every RPC of the public API with nothing in it, and a booking.
pub fn requests() -> Vec<Vec<u8>> {
    let passed_on = |path: &str, role, id, message: Vec<u8>| {
        let caller = Caller { role, id: PrincipalId::trusted(id) };
        let request = v1::ForwardRequest {
            address: to(1),
            principal: registry::caller(&caller).encode_to_vec().into(),
            method: path.to_owned(),
            request: message.into(),
            ..v1::ForwardRequest::default()
        };
        let mut input = Vec::new();
        put_bytes(&mut input, &request.encode_to_vec());
        input
    };
    let empty = |(path, _): &(&str, _)| passed_on(path, Role::Operator, "operator", Vec::new());
    let mut seeds: Vec<_> = TABLE.iter().map(empty).collect();
    let book = v1::BookRequest { request_id: "again-1".to_owned(), ..sample().requests[0].clone() };
    seeds.push(passed_on("/millpool.v1.BookingService/Book", Role::Buyer, "ada", book.encode_to_vec()));
    seeds
}

#[test]
fn a_node_has_the_samples_state_after_its_log_and_after_its_snapshot() {
    for seed in [log_sent(), state_sent()] {
        live(async {
            let node = brought_up(&seed).await;
            assert_eq!(node.state().state.0.hash(), sample().state.hash());
            node
        });
    }
}
