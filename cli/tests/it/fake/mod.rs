//! A fake cluster: in-process gRPC servers over one shared state, with injectable faults. It implements the API's rules
//! for request ids and revisions, and no others.

#![allow(dead_code, clippy::unwrap_used)]

mod access;
mod amendment;
mod calls;
mod catalogue;
mod diagnostics;
pub mod drawings;
mod fulfilment;
mod import_mappings;
mod overtime;
mod people;
pub mod pool;
mod profiles;
pub mod sample;

use millpool_proto::v1::access_service_server::AccessServiceServer;
use millpool_proto::v1::admin_service_server::AdminServiceServer;
use millpool_proto::v1::amendment_service_server::AmendmentServiceServer;
use millpool_proto::v1::booking_service_server::BookingServiceServer;
use millpool_proto::v1::capacity_service_server::CapacityServiceServer;
use millpool_proto::v1::catalogue_service_server::CatalogueServiceServer;
use millpool_proto::v1::diagnostics_service_server::DiagnosticsServiceServer;
use millpool_proto::v1::drawing_service_server::DrawingServiceServer;
use millpool_proto::v1::fulfilment_service_server::FulfilmentServiceServer;
use millpool_proto::v1::import_mapping_service_server::ImportMappingServiceServer;
use millpool_proto::v1::inbox_service_server::InboxServiceServer;
use millpool_proto::v1::overtime_service_server::OvertimeServiceServer;
use millpool_proto::v1::people_service_server::PeopleServiceServer;
use millpool_proto::v1::plan_service_server::PlanServiceServer;
use millpool_proto::v1::plant_profile_service_server::PlantProfileServiceServer;
use millpool_proto::v1::remote_service_server::RemoteServiceServer;
use millpool_proto::v1::shop_floor_service_server::ShopFloorServiceServer;
use millpool_proto::v1::*;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::net::TcpSocket;
use tokio::sync::broadcast;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::service::InterceptorLayer;
use tonic::transport::ServerTlsConfig;
use tonic::{Code, Request, Response, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

/// What shall go wrong with the next call of a node.
#[derive(Clone, Debug)]
pub enum Fault {
    /// "I am not the leader."
    Unavailable,
    /// "Writes wait until every node is upgraded."
    Upgrading,
    /// The call is carried out, and its answer lost: the caller hears that nobody knows.
    AnswerLost,
    /// The call is carried out, and the answer never comes.
    Silence,
    /// Like `Silence`, for the next call that is not a read.
    SilentWrite,
    /// "Ask again after so many milliseconds."
    Overloaded(u64),
    /// A plain refusal with details.
    Refused,
}

/// What the cluster knows, whichever node is asked.
#[derive(Default)]
pub struct State {
    pub revision: u64,
    pub compacted_revision: u64,
    pub bookings: BTreeMap<String, Booking>,
    /// Bookings as they were after each revision.
    pub history: Vec<(u64, Booking)>,
    pub answers: BTreeMap<String, BookResponse>,
    /// The requests that were done, by their ids.
    pub done: BTreeMap<String, Vec<u8>>,
    /// The next backup ends in its middle.
    pub cut_backup: bool,
    /// Every request id of a write, in the order in which nodes heard them.
    pub request_ids_heard: Vec<String>,
    pub options: Vec<Choice>,
    pub obstacles: Vec<Obstacle>,
    pub notes: Vec<Note>,
    pub members: Vec<Member>,
    pub plants: Vec<Plant>,
    pub profile: PlantProfile,
    pub price_list: PriceList,
    pub machines: Vec<Machine>,
    pub offers: Vec<Offer>,
    pub overtime: Vec<Overtime>,
    pub plan: GetPlanResponse,
    pub indicators: Vec<Indicators>,
    pub policy: Policy,
    pub catalogue: Catalogue,
    /// A program that is put is still on its way to the plant, and nobody can be asked how far it is.
    pub fetching: bool,
    /// What was uploaded last.
    pub uploaded: Vec<u8>,
    /// One session of remote operation.
    pub session: Session,
    pub principals: Vec<Principal>,
    pub nodes: Vec<Node>,
    pub nodes_added: u32,
    /// Node 1 has led and is cut off from the others, which have elected node 2. Clients reach them all.
    pub leader_cut_off: bool,
    /// The next watch of the present is cut off after its first booking.
    pub cut_present: bool,
    pub drawings: Vec<drawings::Stored>,
    /// The sizes of the last upload's parts.
    pub upload_parts: Vec<usize>,
    /// The next stream of drawings fails at its end.
    pub cut_drawings: bool,
    /// GetBooking is denied.
    pub caller_is_member: bool,
    /// What every booking's fulfilment and the to-do list show.
    pub fulfilment: Fulfilment,
    /// What every preview shows.
    pub consequences: Vec<Consequence>,
    pub acts: Vec<ActRequest>,
    /// The reports that were applied.
    pub reports: Vec<ReportWorkRequest>,
    pub people: BTreeMap<String, Person>,
    pub person_updates: Vec<UpdatePersonRequest>,
    pub person_removals: Vec<RemovePersonRequest>,
    /// The bearer token that callers have to show, where they have to.
    pub token: std::option::Option<String>,
}

// The contract's option, whose name is taken by Rust's own.
pub use millpool_proto::v1::Option as Choice;

/// A cluster.
#[derive(Clone)]
pub struct Cluster {
    pub state: Arc<Mutex<State>>,
    changed: broadcast::Sender<u64>,
}

/// A node of it.
pub struct FakeNode {
    pub address: String,
    faults: Arc<Mutex<VecDeque<Fault>>>,
    calls: Arc<Mutex<Vec<&'static str>>>,
    runtime: std::option::Option<tokio::runtime::Runtime>,
    /// Keeps the port after a kill, so that another test's node cannot answer there.
    _reserved: TcpSocket,
}

/// A bound socket that refuses connections until a listener shares its port.
fn reserve_port() -> TcpSocket {
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_reuseaddr(true).unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    socket
}

impl Cluster {
    pub fn new(state: State) -> Self {
        Self { state: Arc::new(Mutex::new(state)), changed: broadcast::channel(64).0 }
    }

    /// Starts a node in a runtime of its own, so that killing it cuts its connections.
    pub fn start(&self, id: u64) -> FakeNode {
        self.start_secured(id, None)
    }

    /// The same with TLS.
    pub fn start_secured(&self, id: u64, tls: std::option::Option<ServerTlsConfig>) -> FakeNode {
        let runtime =
            tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let reserved = reserve_port();
        let listener = std::net::TcpListener::bind(reserved.local_addr().unwrap()).unwrap();
        listener.set_nonblocking(true).unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let (faults, calls) = (Arc::default(), Arc::default());
        let service =
            Service { cluster: self.clone(), id, faults: Arc::clone(&faults), calls: Arc::clone(&calls) };
        let token = self.state.lock().unwrap().token.clone();
        let admit = move |request: Request<()>| {
            let shown = request.metadata().get("authorization").and_then(|value| value.to_str().ok());
            match &token {
                Some(token) if shown != Some(&format!("Bearer {token}")) => {
                    Err(reason(Code::Unauthenticated, "TOKEN_UNKNOWN", "no such token"))
                }
                _ => Ok(request),
            }
        };
        runtime.spawn(async move {
            let incoming = TcpListenerStream::new(tokio::net::TcpListener::from_std(listener).unwrap());
            let mut server = tonic::transport::Server::builder();
            if let Some(tls) = tls {
                server = server.tls_config(tls).unwrap();
            }
            server
                .layer(InterceptorLayer::new(admit))
                .add_service(BookingServiceServer::new(service.clone()))
                .add_service(AccessServiceServer::new(service.clone()))
                .add_service(DiagnosticsServiceServer::new(service.clone()))
                .add_service(ImportMappingServiceServer::new(service.clone()))
                .add_service(AmendmentServiceServer::new(service.clone()))
                .add_service(CapacityServiceServer::new(service.clone()))
                .add_service(CatalogueServiceServer::new(service.clone()))
                .add_service(DrawingServiceServer::new(service.clone()))
                .add_service(FulfilmentServiceServer::new(service.clone()))
                .add_service(InboxServiceServer::new(service.clone()))
                .add_service(PlantProfileServiceServer::new(service.clone()))
                .add_service(OvertimeServiceServer::new(service.clone()))
                .add_service(PeopleServiceServer::new(service.clone()))
                .add_service(ShopFloorServiceServer::new(service.clone()))
                .add_service(PlanServiceServer::new(service.clone()))
                .add_service(RemoteServiceServer::new(service.clone()))
                .add_service(AdminServiceServer::new(service))
                .serve_with_incoming(incoming)
                .await
                .unwrap();
        });
        self.state.lock().unwrap().nodes.push(Node {
            id,
            peer_address: format!("10.0.0.{id}:7401"),
            public_address: address.clone(),
            voter: true,
            matched_index: 0,
        });
        FakeNode { address, faults, calls, runtime: Some(runtime), _reserved: reserved }
    }

    /// Changes a booking and wakes the watches.
    pub fn change(&self, booking: Booking) -> u64 {
        let revision = self.state.lock().unwrap().change(booking);
        let _nobody_watches = self.changed.send(revision);
        revision
    }
}

impl State {
    /// Whether this very request was done before. Another one with its id is refused.
    fn was_done(&mut self, id: &str, request: &impl prost::Message) -> Result<bool, Status> {
        let body = request.encode_to_vec();
        match self.done.insert(id.to_owned(), body.clone()) {
            None => Ok(false),
            Some(first) if first == body => Ok(true),
            Some(first) => {
                self.done.insert(id.to_owned(), first);
                Err(reason(Code::InvalidArgument, "REQUEST_ID_REUSED", "accepted: a new request id"))
            }
        }
    }

    fn change(&mut self, mut booking: Booking) -> u64 {
        self.revision += 1;
        booking.revision = self.revision;
        self.history.push((self.revision, booking.clone()));
        self.bookings.insert(booking.id.clone(), booking);
        self.revision
    }
}

impl FakeNode {
    pub fn fail_next(&self, faults: impl IntoIterator<Item = Fault>) {
        self.faults.lock().unwrap().extend(faults);
    }

    /// The RPCs that this node has heard.
    pub fn calls(&self) -> Vec<&'static str> {
        self.calls.lock().unwrap().clone()
    }

    /// Ends it, with every connection.
    pub fn kill(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            // In a thread of its own: a runtime may not be waited for inside another.
            let ended = std::thread::spawn(move || runtime.shutdown_timeout(Duration::from_secs(1)));
            ended.join().unwrap();
        }
    }
}

impl Drop for FakeNode {
    fn drop(&mut self) {
        self.kill();
    }
}

#[derive(Clone)]
struct Service {
    cluster: Cluster,
    id: u64,
    faults: Arc<Mutex<VecDeque<Fault>>>,
    calls: Arc<Mutex<Vec<&'static str>>>,
}

/// A refusal with every kind of detail that the contract knows.
pub fn refusal() -> Status {
    let mut details = ErrorDetails::new();
    details.set_error_info(
        "BUDGET_EXCEEDED",
        "millpool",
        [("field", "order.budget_fen"), ("value", "50000"), ("accepted", "at least 61200")]
            .map(|(key, value)| (key.to_owned(), value.to_owned())),
    );
    details.add_bad_request_violation("order.due_s", "lies in the past");
    details.add_precondition_failure_violation("CAPACITY", "machine dmu50-1", "taken by another booking");
    let said = "order.budget_fen is \"50000\"; accepted: at least 61200";
    Status::with_error_details(Code::FailedPrecondition, said, details)
}

fn reason(code: Code, reason: &str, message: &str) -> Status {
    let mut details = ErrorDetails::new();
    details.set_error_info(reason, "millpool", []);
    Status::with_error_details(code, message, details)
}

impl Service {
    fn header(&self) -> std::option::Option<Header> {
        let revision = self.cluster.state.lock().unwrap().revision;
        Some(Header { cluster_id: "test-pool".to_owned(), node_id: self.id, term: 3, revision })
    }

    /// Notes a call, carries it out as the next fault allows, and answers.
    async fn serve<T>(
        &self,
        rpc: &'static str,
        carry_out: impl FnOnce(&mut State) -> Result<T, Status>,
    ) -> Result<Response<T>, Status> {
        let (fault, answer) = {
            // Held throughout, so that a test sees the call only after it has taken its fault and read the state.
            let mut calls = self.calls.lock().unwrap();
            calls.push(rpc);
            let is_read = rpc.starts_with("List") || rpc.starts_with("Get");
            let fault = {
                let mut faults = self.faults.lock().unwrap();
                let is_for_later = is_read && matches!(faults.front(), Some(Fault::SilentWrite));
                if is_for_later { None } else { faults.pop_front() }
            };
            match fault {
                Some(Fault::Unavailable) => {
                    return Err(reason(Code::Unavailable, "NOT_LEADER", "this node does not lead"));
                }
                Some(Fault::Upgrading) => {
                    return Err(reason(Code::Unavailable, "UPGRADING", "upgrade the remaining nodes"));
                }
                Some(Fault::Overloaded(ms)) => {
                    let mut details = ErrorDetails::new();
                    details.set_error_info("OVERLOADED", "millpool", []);
                    details.set_retry_info(Some(Duration::from_millis(ms)));
                    return Err(Status::with_error_details(
                        Code::ResourceExhausted,
                        "too much at once",
                        details,
                    ));
                }
                Some(Fault::Refused) => return Err(refusal()),
                Some(Fault::AnswerLost | Fault::Silence | Fault::SilentWrite) | None => {}
            }
            let answer = carry_out(&mut self.cluster.state.lock().unwrap());
            (fault, answer)
        };
        match fault {
            Some(Fault::AnswerLost) => {
                Err(reason(Code::DeadlineExceeded, "OUTCOME_UNKNOWN", "the write may still be applied"))
            }
            Some(Fault::Silence | Fault::SilentWrite) => {
                tokio::time::sleep(Duration::from_secs(3600)).await;
                answer.map(Response::new)
            }
            _ => answer.map(Response::new),
        }
    }
}
