//! Fuzz target for the public API, with a fresh node for every input.
//!
//! An input is calls, one after the other: which RPC, who calls, how many messages, and the messages. The node runs on
//! simulated time and disks, and begins with the sample alliance, so that an input does the same every time.

use crate::node::{ask, each_call, leader, live, messages};
use crate::put_bytes;
use crate::sample::{START_S, sample};
use millpool_alliance::line::Station;
use millpool_proto::v1;
use millpool_scheduler_server::serve;
use millpool_scheduler_service::api::TABLE;
use millpool_scheduler_store::wire;
use prost::Message;
use std::sync::Arc;
use tonic::Request;

/// Of whom the agent's calls are, below.
const AGENT: u8 = 4;

/// Who calls.
fn token(number: u8) -> String {
    let plant = sample().state.plants().values().next().expect("a plant of the sample's");
    match number % 8 {
        0 => "operator:operator".to_owned(),
        1 => "buyer:ada".to_owned(),
        2 => "buyer:ben".to_owned(),
        3 => format!("member:{}", plant.member),
        AGENT => format!("agent:{}", plant.id),
        5 => "auditor:eve".to_owned(),
        6 => "nobody".to_owned(),
        _ => "buyer:A space".to_owned(),
    }
}

/// Calls a node.
pub fn call(input: &[u8]) {
    live(async {
        let core = leader().await;
        for (rpc, caller, said) in each_call(input, |parts| (parts.byte(), parts.byte(), messages(parts))) {
            let path = TABLE[usize::from(rpc) % TABLE.len()].0;
            let header = format!("Bearer {}", token(caller)).parse().expect("a header");
            let mut request = Request::new(tokio_stream::iter(said));
            request.metadata_mut().insert("authorization", header);
            ask(serve::services(&core), path, request).await;
        }
        core.consensus
    });
}

/// A call as an input has it.
fn written(path: &str, token: u8, messages: &[Vec<u8>]) -> Vec<u8> {
    let rpc = TABLE.iter().position(|(known, _)| known.ends_with(path)).expect("an RPC of the table");
    let mut input = vec![rpc as u8, token, messages.len().saturating_sub(1) as u8];
    messages.iter().for_each(|message| put_bytes(&mut input, message));
    input
}

/// Every RPC with nothing in it; those that change something as they are meant; and a booking's life.
pub fn calls() -> Vec<Vec<u8>> {
    let mut seeds: Vec<Vec<u8>> = TABLE.iter().map(|(path, _)| written(path, 0, &[Vec::new()])).collect();
    let request = sample().requests[0].clone();
    let state = &sample().state;
    let one = |path, token, message: &dyn Fn() -> Vec<u8>| written(path, token, &[message()]);
    let id = |text: &str| text.to_owned();
    let quote = v1::QuoteRequest { order: request.order.clone(), consistency: None };
    let hold = v1::BookRequest { request_id: id("again-1"), hold_s: 300, ..request };
    let booking_id = state.bookings().values().next().map(|b| b.id.to_string()).unwrap_or_default();
    let cancel = v1::CancelBookingRequest {
        request_id: id("c-1"),
        booking_id: booking_id.clone(),
        ..Default::default()
    };
    let confirm = v1::ConfirmBookingRequest { request_id: id("d-1"), booking_id: booking_id.clone() };
    let policy = v1::PutPolicyRequest {
        request_id: id("p-1"),
        policy: Some(wire::registry::policy(state.policy())),
        expected_revision: state.policy().revision,
    };
    let of_machine = state.stations().values().next().map(|s| wire::registry::machine(&s.machine));
    let machine = v1::PutMachineRequest {
        request_id: id("m-1"),
        expected_revision: of_machine.as_ref().map_or(0, |m| m.revision),
        machine: of_machine,
        confirmed: false,
    };
    let life = [
        one("/Quote", 1, &|| quote.encode_to_vec()),
        one("/Book", 1, &|| hold.encode_to_vec()),
        one("/ConfirmBooking", 1, &|| confirm.encode_to_vec()),
        one("/CancelBooking", 1, &|| cancel.encode_to_vec()),
    ];
    seeds.push(life.concat());
    seeds.extend(life);
    let say = |body| v1::AgentMessage { body: Some(body) }.encode_to_vec();
    let agent = state.agents().values().next().expect("the sample's agent");
    let hello = v1::Hello {
        plant_id: agent.plant.to_string(),
        agent_id: agent.agent.clone(),
        outbox_id: agent.outbox.clone(),
        clock_ms: START_S * 1000,
        last_seq: 2,
        ..v1::Hello::default()
    };
    let own = |s: &&Arc<Station>| s.machine.plant == agent.plant;
    let machine_id = state.stations().values().find(own).map(|s| s.id().to_string()).unwrap_or_default();
    let fault = v1::StateChanged { state: v1::MachineState::Blocked.into() };
    let what = Some(v1::agent_event::What::StateChanged(fault));
    let event = v1::AgentEvent { seq: 2, at_ms: START_S * 1000, machine_id, what };
    let session = [
        say(v1::agent_message::Body::Hello(hello)),
        say(v1::agent_message::Body::Events(v1::AgentEvents { events: vec![event] })),
        say(v1::agent_message::Body::DispatchKept(v1::DispatchKept::default())),
    ];
    seeds.push(written("/Attach", AGENT, &session));
    seeds.push(one("/PutPolicy", 0, &|| policy.encode_to_vec()));
    seeds.push(one("/PutMachine", 0, &|| machine.encode_to_vec()));
    seeds
}

const _: () = assert!(TABLE.len() < 256, "an RPC is one byte");
