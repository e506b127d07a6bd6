//! Test coordinator on simulated time and disks, called with raw bytes.

use crate::Parts;
use crate::sample::{START_S, sample};
use bytes::{Buf as _, BufMut as _, Bytes};
use futures::Stream;
use millpool_alliance::{Format, invariants};
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::{
    self as consensus, Addresses, ExportedState, Handle, Offload, Options, Transport, seed_this_thread,
};
use millpool_scheduler_planner::Schedule;
use millpool_scheduler_server::serve::{self, Environment};
use millpool_scheduler_service::api::{Access, Core};
use millpool_scheduler_store::clock::Clock;
use millpool_scheduler_store::replica::Replica;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::service::Routes;
use tonic::transport::Endpoint;
use tonic::{Code, Request, Status};

/// Most calls of an input.
const CALLS_MAX: usize = 8;
/// Most messages of an answer that are waited for.
const ANSWERS_MAX: usize = 4;
/// How long an answer may take, of simulated time.
const PATIENCE: Duration = Duration::from_secs(30);
/// How long a stream may be silent before it is left.
pub(crate) const SILENCE: Duration = Duration::from_millis(300);

/// An input's calls, as `read` takes each from the front; what comes after [`CALLS_MAX`] is not read.
pub(crate) fn each_call<'a, T>(
    input: &'a [u8],
    mut read: impl FnMut(&mut Parts<'a>) -> T,
) -> impl Iterator<Item = T> {
    let mut parts = Parts(input);
    std::iter::from_fn(move || (!parts.is_over()).then(|| read(&mut parts))).take(CALLS_MAX)
}

/// A call's messages: their number, and each.
pub(crate) fn messages(parts: &mut Parts) -> Vec<Bytes> {
    (0..parts.byte() % 4 + 1).map(|_| Bytes::copy_from_slice(parts.bytes())).collect()
}

/// Lets a node live on simulated time, and holds its state against the rules before it ends.
pub(crate) fn live(life: impl Future<Output = Handle<Replica>>) {
    crate::on_simulated_time(async {
        seed_this_thread(1);
        let node = life.await;
        let broken = invariants::violations(&node.state().state.0);
        assert!(broken.is_empty(), "{broken:?}");
        node.shutdown().await;
        // Whoever waits for the end lets go of the node.
        tokio::time::sleep(SILENCE).await;
    });
}

/// A node that leads, with the sample alliance.
pub(crate) async fn leader() -> Core {
    let disk = MemoryDisk::new();
    let state = sample().state.clone();
    let taken = ExportedState {
        cluster_id: "fuzz".to_owned(),
        revision: state.revision(),
        term: 1,
        state: Replica(state, Format::NEWEST),
    };
    let addresses = Addresses { peers: "fuzz:7401".to_owned(), public: "fuzz:7400".to_owned() };
    let options = Options { format_max: Format::NEWEST.number(), ..Options::new("fuzz", 1, 7) };
    let storage = disk.storage(Offload::Inline);
    consensus::restore(&storage, &options, addresses, &taken, Vec::new())
        .await
        .expect("an empty disk takes a state");
    // Whoever is added as a node is not there.
    static CLOSED: LazyLock<u16> = LazyLock::new(|| millpool_demo::ports::free_ports(1).expect("a port")[0]);
    let nowhere = |_| Ok(Endpoint::from_shared(format!("http://127.0.0.1:{}", *CLOSED))?.connect_lazy());
    let never = Schedule { every: PATIENCE, time_limit: Duration::ZERO, threads: 1, tries: None };
    let environment = Environment {
        options,
        storage,
        transport: Transport::new("http", Arc::new(nowhere)),
        clock: Clock::wall().read_by(|| START_S * 1000),
        schedule: never,
        silent_after: PATIENCE,
        reads: Format::NEWEST,
    };
    let core = serve::assemble(environment, Access { insecure_dev: true }).await.expect("the node starts");
    while !core.consensus.leadership().is_ready {
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    core
}

/// How tonic refuses a request before any handler sees it. gRPC prescribes the code `Internal` for these.
const UNREAD_REQUESTS: [&str; 3] = ["failed to decode", "Missing", "More than one request message"];

/// One call, and its first answers. Whatever was sent, it does not end by accident.
pub(crate) async fn ask(
    services: Routes,
    path: &str,
    request: Request<impl Stream<Item = Bytes> + Send + 'static>,
) -> Vec<Bytes> {
    let mut client = tonic::client::Grpc::new(services);
    client.ready().await.expect("the services are ready");
    let mut heard = Vec::new();
    let answered = async {
        let mut answers = client.streaming(request, path.parse().expect("a path"), Raw).await?.into_inner();
        while heard.len() < ANSWERS_MAX {
            let Ok(answer) = tokio::time::timeout(SILENCE, answers.message()).await else { break };
            let Some(answer) = answer? else { break };
            heard.push(answer);
        }
        Ok::<(), Status>(())
    };
    let answered = tokio::time::timeout(PATIENCE, answered).await;
    let answered = answered.unwrap_or_else(|_| panic!("{path} has not answered within {PATIENCE:?}"));
    if let Err(status) = answered {
        let not_read = UNREAD_REQUESTS.iter().any(|start| status.message().starts_with(start));
        assert!(!is_accident(status.code()) || not_read, "{path}: {status:?}");
    }
    heard
}

/// Whether this is no answer to anything that was sent.
pub(crate) fn is_accident(code: Code) -> bool {
    matches!(code, Code::Internal | Code::Unknown | Code::DataLoss)
}

/// Messages as bytes.
#[derive(Clone, Copy)]
struct Raw;

impl Codec for Raw {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Raw;
    type Decoder = Raw;

    fn encoder(&mut self) -> Raw {
        Raw
    }

    fn decoder(&mut self) -> Raw {
        Raw
    }
}

impl Encoder for Raw {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, to: &mut EncodeBuf<'_>) -> Result<(), Status> {
        to.put(message);
        Ok(())
    }
}

impl Decoder for Raw {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(from.copy_to_bytes(from.remaining())))
    }
}
