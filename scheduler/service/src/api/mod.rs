//! The public services. [`OPERATIONS`] lists them, and each has a file of handlers.
//!
//! Writes and quotes run on the leader; another node authenticates the caller and forwards the request. Every node serves
//! reads, linearizably by default.

mod access;
mod admin;
mod admission;
mod agent;
mod agent_connections;
mod agent_contacts;
mod agent_faults;
mod agent_reports;
mod amendment;
mod answer_drafts;
mod answer_times;
mod arrivals;
mod background;
mod billing;
mod booked_times;
mod booking;
mod booking_watch;
mod call;
mod capacity;
mod catalogue;
mod clocks;
mod compacted;
mod companies;
mod connection;
mod consequences;
mod diagnostics;
mod dispatch;
mod drawing_readers;
mod drawings;
mod enquiry_todos;
mod enquiry_view;
mod events;
mod exchange;
mod forward;
mod fulfilment;
mod holidays;
mod impact;
mod import_mapping;
mod indication;
mod indicators;
mod insights;
mod instance;
mod join;
mod last_disturbance;
mod learning;
mod list_length;
mod list_limits;
mod note_numbers;
mod offline;
mod operations;
mod order;
mod order_list;
mod overload;
mod overtime;
mod own_job;
mod own_work;
mod parts;
mod password;
mod people;
mod plan;
mod plant;
mod plant_limit;
mod plant_profile;
mod policy;
mod price_lists;
mod programs;
mod proofs;
mod purchases;
mod quota;
mod quotations;
mod quote;
mod remote;
mod results;
mod routing;
mod row;
mod shop_floor;
mod sign_in;
mod slots;
mod stream;
mod tokens;
mod totp;
mod transport;
mod upgrade;

pub use crate::status::{DOMAIN, failed, failed_with, reason, reasons, refused};
pub use access::{Access, SIDE, hash as token_hash};
pub use connection::API_DOWNLOAD;
pub use events::{event_of_alert, event_of_notification};
pub use exchange::Exchange;
pub use forward::Forwarded;
pub use list_length::{SCHEMA, check_lists};
pub use millpool_proto::path;
pub use millpool_scheduler_store::operator;
pub use offline::plants_silent;
pub use operations::{OPERATIONS, TABLE, add_services};
pub use people::ALLIANCE;
pub use quota::{HELD_MAX, MemoryQuotas};
pub use row::Operation;
pub use sign_in::{NewSession, ResetMail};

use crate::checks::Checks;
use crate::clock::Clock;
use crate::consensus::{self, View};
use crate::drawings::DrawingStore;
use crate::injected::{Bug, planted};
use crate::planner::{self, Quotes};
use crate::records::Records;
use crate::replica::Replica;
use crate::status;
use crate::watch::History;
use millpool_alliance::command::{Caller, Request as RequestKey};
use millpool_alliance::encoding::checksum;
use millpool_alliance::refusal::text;
use millpool_alliance::{Command, Outcome, Refusal, State};
use millpool_proto::v1;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::{Mutex, Semaphore};
use tokio::time::Instant;
use tonic::{Code, Status};

/// The header by which a client says that an earlier try of the same request may have been done, or may still be on its way.
pub const IN_DOUBT: &str = "millpool-in-doubt";
/// How long a request waits for a leader before it is refused.
pub const LEADER_WAIT: Duration = Duration::from_secs(5);
/// Largest message that a client may send, bytes.
pub(crate) const MESSAGE_BYTES_MAX: usize = 1024 * 1024;
/// Largest order list, bytes. It must fit a message between nodes.
const ORDER_LIST_BYTES_MAX: usize = 3 * MESSAGE_BYTES_MAX;
/// Largest change to own work, bytes. It must fit a forwarded request.
const OWN_CHANGE_BYTES_MAX: usize = 8 * MESSAGE_BYTES_MAX;
/// Messages up to here are read, to be refused with all that a refusal says; larger ones are cut off, bytes.
pub const MESSAGE_BYTES_READ_MAX: usize = 4 * MESSAGE_BYTES_MAX;
/// Largest page of a list.
pub(crate) const PAGE_MAX: u32 = 1000;
/// Page of a list if none is asked for.
pub(crate) const PAGE_DEFAULT: u32 = 100;
/// Longest request id, characters. This is the limit that clients meet: the state machine's own is wider.
const REQUEST_ID_LENGTH_MAX: usize = 64;
/// Longest page token, characters.
const PAGE_TOKEN_LENGTH_MAX: usize = 80;
/// Backups on their way at once.
pub(crate) const BACKUPS_MAX: usize = 1;
/// Empty messages on a watch at least this often.
pub(crate) const WATCH_PROGRESS: Duration = Duration::from_secs(10);

/// [`MESSAGE_BYTES_READ_MAX`] for one RPC. A change to own work is up to three times as large in JSON.
pub fn bytes_read_max(rpc: &str) -> usize {
    if rpc == path::PlanOwnWork { 3 * OWN_CHANGE_BYTES_MAX } else { MESSAGE_BYTES_READ_MAX }
}

/// What every service needs. Cheap to clone.
#[derive(Clone)]
pub struct Core {
    /// The log.
    pub consensus: consensus::Handle<Replica>,
    /// The planner.
    pub planner: planner::Handle,
    /// Recent changes.
    pub history: History,
    /// The alliance's clock.
    pub clock: Clock,
    /// Who may call.
    pub access: Access,
    /// Agents connected here.
    pub seats: Arc<agent_connections::AgentConnections>,
    /// The plants' clocks beside this node's.
    clocks: Arc<clocks::Clocks>,
    /// Programs on their way to plants.
    programs: Arc<programs::Programs>,
    /// Quotes on what this node has applied.
    pub quotes: Quotes,
    /// Backups that may be on their way at once: each holds the state's bytes.
    backups: Arc<Semaphore>,
    /// What callers make this node hold.
    pub held: MemoryQuotas,
    /// The content of drawings; set once at start-up.
    pub drawings: Arc<OnceLock<DrawingStore>>,
    /// The hash of the first operator's token; set once at start-up.
    pub first_token: Arc<OnceLock<[u8; 32]>>,
    /// The CA certificates for join tokens, PEM; set once at start-up.
    pub ca_pem: Arc<OnceLock<String>>,
    /// What the node's parts report about themselves.
    pub checks: Checks,
    /// The commit that the program was built from; set once at start-up.
    pub commit: Arc<OnceLock<&'static str>>,
    /// Whether the data was restored for a drill; set once at start-up.
    pub drill: Arc<OnceLock<bool>>,
    records: Records,
    agent_contacts: Arc<agent_contacts::AgentContacts>,
    agent_faults: Arc<agent_faults::AgentFaults>,
    exchanges: Arc<exchange::Exchanges>,
    refusals: Arc<overload::Refusals>,
    feed_readers: Arc<events::Readers>,
    insights: Arc<insights::Insights>,
    order_lists: Arc<order_list::Registry>,
    own_drafts: Arc<own_work::Registry>,
    quotation_locks: Arc<quotations::Locks>,
    /// Serialises the leader's writes of people.
    people_writes: Arc<Mutex<()>>,
    /// Who is behind this request; None for the node's own work.
    grant: Option<Arc<access::Grant>>,
}

impl Core {
    /// The parts, put together.
    pub fn new(
        consensus: consensus::Handle<Replica>,
        planner: planner::Handle,
        clock: Clock,
        access: Access,
        silent_after: Duration,
    ) -> Self {
        let history = History::start(&consensus);
        let backups = Arc::new(Semaphore::new(BACKUPS_MAX));
        let (clocks, programs, quotes) = (Arc::default(), Arc::default(), planner.quotes_here());
        let seats = Arc::new(agent_connections::AgentConnections::new(silent_after));
        let core = Core {
            records: Records::new(consensus.archive().clone()),
            consensus,
            planner,
            history,
            clock,
            access,
            seats,
            clocks,
            programs,
            quotes,
            backups,
            held: MemoryQuotas::default(),
            drawings: Arc::default(),
            agent_contacts: Arc::default(),
            agent_faults: Arc::default(),
            insights: Arc::new(insights::Insights::new(clock.now_s())),
            exchanges: Arc::default(),
            refusals: Arc::default(),
            feed_readers: Arc::default(),
            order_lists: Arc::default(),
            own_drafts: Arc::default(),
            quotation_locks: Arc::default(),
            first_token: Arc::default(),
            ca_pem: Arc::default(),
            checks: Checks::default(),
            commit: Arc::default(),
            drill: Arc::default(),
            people_writes: Arc::default(),
            grant: None,
        };
        core.attend_agents(silent_after);
        tokio::spawn(core.clone().forget_programs());
        tokio::spawn(core.clone().roll_standing_offers());
        tokio::spawn(core.clone().keep_reporting_demand());
        background::spawn(&core, events::wake_readers(core.clone()));
        order_list::maintain(core.clone());
        own_work::drafts::maintain(core.clone());
        quotations::maintain(core.clone());
        core
    }

    /// Whether this node is a drill copy, which sends no webhook, mail or remote command.
    pub fn is_drill(&self) -> bool {
        self.drill.get() == Some(&true)
    }

    /// The commit for responses. It is never empty.
    fn built_from(&self) -> String {
        self.commit.get().copied().unwrap_or("unknown").to_owned()
    }

    /// A state as fresh as asked.
    async fn read(&self, consistency: Option<v1::Consistency>) -> Result<Arc<View<Replica>>, Status> {
        let asked = consistency.unwrap_or_default();
        if asked.serializable {
            self.consensus
                .wait_applied(asked.min_revision, LEADER_WAIT)
                .await
                .map_err(|e| failed(Code::Unavailable, reasons::NO_LEADER, e.to_string(), &[]))?;
        } else if !planted(Bug::ReadsStale) {
            self.linearize().await?;
        }
        Ok(self.callers_view())
    }

    /// Waits until this node has applied every write acknowledged before now; patient through an election.
    async fn linearize(&self) -> Result<(), Status> {
        let begun = Instant::now();
        loop {
            match self.consensus.linearize().await {
                Ok(_) => return Ok(()),
                Err(_) if begun.elapsed() < LEADER_WAIT => {
                    tokio::time::sleep(Duration::from_millis(50)).await;
                }
                Err(e) => return Err(failed(Code::Unavailable, reasons::NO_LEADER, e.to_string(), &[])),
            }
        }
    }

    /// Waits, for at most [`LEADER_WAIT`], for a step that a new leader takes by itself.
    async fn wait_while(&self, is_starting: impl Fn() -> bool) {
        let begun = Instant::now();
        while begun.elapsed() < LEADER_WAIT && is_starting() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    fn header(&self, revision: u64) -> v1::Header {
        v1::Header {
            cluster_id: self.consensus.cluster_id().to_owned(),
            node_id: self.consensus.node_id(),
            term: self.consensus.leadership().term,
            revision,
        }
    }

    /// Does a command of a client's, once.
    async fn execute(
        &self,
        caller: Caller,
        request: RequestKey,
        command: Command,
    ) -> Result<Arc<Outcome>, Status> {
        self.execute_if(caller, request, Ok(command)).await
    }

    /// The same where the state that this node knows may have refused it already.
    async fn execute_if(
        &self,
        caller: Caller,
        request: RequestKey,
        command: Result<Command, Refusal>,
    ) -> Result<Arc<Outcome>, Status> {
        match command {
            Ok(command) => {
                self.planner.execute(caller, Some(request), command).await.map_err(status::failure)
            }
            Err(refusal) => self.refuse(caller, request, refusal).await,
        }
    }

    /// Refuses a request by what is so now, unless it was done before: then that is its answer.
    async fn refuse(
        &self,
        caller: Caller,
        request: RequestKey,
        refusal: Refusal,
    ) -> Result<Arc<Outcome>, Status> {
        let is_known =
            self.consensus.with_view(|view| view.state.0.answered(&caller, Some(&request)).is_some());
        let planner = self.planner.with_doubt(self.planner.in_doubt() || is_known);
        planner.refuse(caller, request, refusal).await.map_err(status::failure)
    }

    fn applied(&self) -> State {
        seen(&self.consensus.state()).seen_with(&self.rights())
    }
}

/// The state at the revision that its node has applied: entries of the consensus' own leave no trace in it.
fn seen(view: &View<Replica>) -> State {
    view.state.0.seen_at(view.revision)
}

/// The key under which a request's answer is remembered. `body` is the message without its request id.
fn key(path: &'static str, id: &str, body: &impl prost::Message) -> Result<RequestKey, Status> {
    text("request_id", id, 1, REQUEST_ID_LENGTH_MAX).map_err(|refusal| refused(&refusal))?;
    Ok(RequestKey {
        id: id.to_owned(),
        method: path.to_owned(),
        fingerprint: checksum(&body.encode_to_vec()),
    })
}

/// Checks a page and gives its size.
fn page_size(page: &Option<v1::Page>) -> Result<usize, Refusal> {
    match page.as_ref().map_or(0, |p| p.size) {
        0 => Ok(PAGE_DEFAULT as usize),
        size if size <= PAGE_MAX => Ok(size as usize),
        size => Err(Refusal::of_field(
            millpool_alliance::Reason::InvalidField,
            "page.size",
            size,
            millpool_messages::msg!(
                "accepted-page-size",
                "1 to {most}, or 0 for {usual}",
                most = PAGE_MAX,
                usual = PAGE_DEFAULT
            ),
        )),
    }
}

/// A page of `items`, which are sorted by `id`, after the token; and the next token.
fn paged<T>(
    items: impl Iterator<Item = T>,
    page: &Option<v1::Page>,
    id: impl Fn(&T) -> String,
) -> Result<(Vec<T>, String), Status> {
    let after = page.as_ref().map_or("", |p| &p.token);
    text("page.token", after, 0, PAGE_TOKEN_LENGTH_MAX).map_err(|refusal| refused(&refusal))?;
    page_of(items.filter(|item| after.is_empty() || id(item).as_str() > after), page, &id)
}

/// A page of `rest`, which is what comes after the token; and the next token.
fn page_of<T>(
    mut rest: impl Iterator<Item = T>,
    page: &Option<v1::Page>,
    id: impl Fn(&T) -> String,
) -> Result<(Vec<T>, String), Status> {
    let size = page_size(page).map_err(|refusal| refused(&refusal))?;
    let shown: Vec<T> = rest.by_ref().take(size).collect();
    let token = match (rest.next(), shown.last()) {
        (Some(_), Some(last)) => id(last),
        _ => String::new(),
    };
    Ok((shown, token))
}
