//! Agent lifecycle for one plant: opens its storage, starts the adapters and the session, and stops them in order.
//!
//! Shutdown order: remote operation, which needs the adapters to revoke unused start permissions; the adapters, so that
//! no new events arise; the session, after a short flush; the outbox. Unsent events are sent after the next start.

use crate::checkpoint;
use crate::protocols::{self, Adapter, Machine};
use crate::session::{self, Session, Timing, Tls, Token};
use futures::future::BoxFuture;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::command::MachineCommand;
use millpool_agent_core::context::{AdapterContext, Running};
use millpool_agent_core::dispatch::{Dispatch, DispatchError, StoredList};
use millpool_agent_core::environment::Environment;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::health::{Health, Line};
use millpool_agent_core::manual_report::ReportRequest;
use millpool_agent_core::outbox::{self, LogError, Outbox, OutboxError};
use millpool_agent_core::protocol::Host;
use millpool_agent_core::samples::Samples;
use millpool_agent_opcua::pki::{Pki, PkiError};
use millpool_agent_remote as remote;
use millpool_agent_remote::consent::Rule;
use millpool_agent_remote::quarantine::{Quarantine, Supply};
use millpool_agent_remote::run::{Input, MachineHandle};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// How long a stopping agent tries to get its last events applied.
pub(crate) const FLUSH_MAX: Duration = Duration::from_secs(3);
/// How long remote operation may take to take back what machines were allowed.
const REMOTE_MAX: Duration = Duration::from_secs(9);
/// How long its adapters may take to end.
const ADAPTERS_MAX: Duration = Duration::from_secs(5);

/// Waits for cancelled tasks, and aborts those that take too long. A task that is blocked on a full outbox would wait for
/// a reconnection; aborting it is safe, because neither its events nor its checkpoint have been written.
async fn end<T: 'static>(tasks: &mut JoinSet<T>, most: Duration) {
    let all_ended = async { while tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(most, all_ended).await.is_err() {
        tasks.shutdown().await;
    }
}

/// An agent's options.
#[derive(Clone, Debug)]
pub struct Options {
    /// The plant.
    pub plant_id: String,
    /// The agent's name.
    pub agent_id: String,
    /// Its folder.
    pub data_dir: PathBuf,
    /// Size limit of the outbox.
    pub outbox_bytes_max: u64,
    /// `host:port` of each coordinator.
    pub coordinators: Vec<String>,
    /// The bearer token.
    pub token: Token,
    /// Certificates; plain text without.
    pub tls: Option<Tls>,
    /// The session's deadlines and delays.
    pub timing: Timing,
    /// The machines.
    pub machines: Vec<Machine>,
}

/// Why an agent does not run.
#[derive(Debug, thiserror::Error)]
pub enum AgentError {
    /// Its outbox cannot be opened.
    #[error("plant {plant}: {source}")]
    Log {
        /// The plant.
        plant: String,
        /// The cause.
        source: LogError,
    },
    /// Its dispatch list cannot be read.
    #[error("plant {plant}: {source}")]
    Dispatch {
        /// The plant.
        plant: String,
        /// The cause.
        source: DispatchError,
    },
    /// Its outbox has stopped.
    #[error("plant {plant}: {source}")]
    Outbox {
        /// The plant.
        plant: String,
        /// The cause.
        source: OutboxError,
    },
    /// There are no certificates for OPC UA.
    #[error("plant {plant}: {source}")]
    Pki {
        /// The plant.
        plant: String,
        /// The cause.
        source: PkiError,
    },
    /// An HTTP client for MTConnect cannot be made.
    #[error("plant {plant}: cannot create the HTTP client: {why}")]
    Http {
        /// The plant.
        plant: String,
        /// The cause.
        why: String,
    },
}

/// An agent, opened and not yet running.
pub struct Agent {
    options: Options,
    clock: Clock,
    environment: Environment,
    outbox: Outbox,
    dispatch: Dispatch,
    health: Health,
    ears: ReportRouter,
    /// Both ends of the channel to remote operation.
    remote: (mpsc::Sender<Input>, mpsc::Receiver<Input>),
    /// Uploaded programs that await the plant's review.
    quarantine: Quarantine,
    /// Where raw samples go.
    samples: Samples,
    /// Machines whose checkpoints cannot be used.
    held: BTreeMap<String, Fault>,
}

/// The adapters' tasks.
type Adapters = JoinSet<Result<(), OutboxError>>;
/// The command channel of each machine that can be operated.
type CommandSenders = BTreeMap<String, mpsc::Sender<MachineCommand>>;

/// Routes manual reports to each machine's running adapter. Cheap to clone.
#[derive(Clone, Default)]
pub struct ReportRouter(Arc<Mutex<BTreeMap<String, mpsc::Sender<ReportRequest>>>>);

impl ReportRouter {
    /// Registers an adapter's channel for these machines.
    pub fn add(&self, machines: &[&str], words: &mpsc::Sender<ReportRequest>) {
        let mut ears = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        ears.extend(machines.iter().map(|id| ((*id).to_owned(), words.clone())));
    }

    /// The channel to a machine's adapter.
    pub fn of(&self, machine_id: &str) -> Option<mpsc::Sender<ReportRequest>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(machine_id).cloned()
    }
}

impl Agent {
    /// Opens what is on disk.
    pub fn open(options: Options, clock: Clock, environment: Environment) -> Result<Self, AgentError> {
        let plant = options.plant_id.clone();
        let health = Health::new(&options.plant_id, &options.agent_id);
        let at =
            outbox::Options { dir: options.data_dir.join("outbox"), bytes_max: options.outbox_bytes_max };
        let outbox = outbox::open(&at, &environment)
            .map_err(|source| AgentError::Log { plant: plant.clone(), source })?;
        let dispatch = Dispatch::open(&options.data_dir, &plant, &environment);
        let dispatch = dispatch.map_err(|source| AgentError::Dispatch { plant: plant.clone(), source })?;
        // An unusable certificate folder fails the start, like any other stored data.
        let opcua = options.machines.iter().any(|machine| matches!(machine.adapter, Adapter::Opcua(_)));
        let pki = opcua.then(|| Pki::open(&options.data_dir.join("opcua"), &options.plant_id)).transpose();
        pki.map_err(|source| AgentError::Pki { plant, source })?;
        let mut held = BTreeMap::new();
        for machine in &options.machines {
            let mark = outbox.mark(&machine.id);
            let fault = mark.and_then(|mark| checkpoint::inspect(&options.data_dir, machine, &mark));
            if let Some(folder) = machine.remote.as_ref().and_then(Rule::missing_folder) {
                tracing::warn!(
                    machine = machine.id,
                    folder = %folder.display(),
                    "the program folder does not exist; until it does, no program can be released and no \
                     job that needs one can start"
                );
            }
            health.machine(&machine.id, |report| {
                report.adapter = machine.adapter.name();
                report.adapter_state = if fault.is_some() { "held" } else { "starting" }.to_owned();
                report.machine_state = "unknown".to_owned();
                report.config_faults = machine.adapter.ignored_settings();
                report.set_faults(&machine.id, fault.iter().cloned().collect());
            });
            held.extend(fault.map(|fault| (machine.id.clone(), fault)));
        }
        health.set_dispatch(&dispatch.watch().borrow(), None);
        let (ears, remote) = (ReportRouter::default(), mpsc::channel(remote::run::WAITING_MAX));
        let quarantine = Quarantine::open(&options.data_dir, &environment);
        dispatch.fault().into_iter().chain(quarantine.faults()).for_each(|fault| health.add_fault(fault));
        Ok(Self {
            options,
            clock,
            environment,
            outbox,
            dispatch,
            health,
            ears,
            remote,
            quarantine,
            samples: Samples::default(),
            held,
        })
    }

    /// Keeps its machines' raw samples there.
    pub(crate) fn keep_samples(&mut self, samples: Samples) {
        self.samples = samples;
    }

    /// Its machines' raw samples.
    pub fn samples(&self) -> Samples {
        self.samples.clone()
    }

    /// The health report.
    pub fn health(&self) -> Health {
        self.health.clone()
    }

    /// Its dispatch list as it is on disk, and a wake-up when another is.
    pub fn kept(&self) -> watch::Receiver<Arc<StoredList>> {
        self.dispatch.watch()
    }

    /// Its folder.
    pub fn data_dir(&self) -> &Path {
        &self.options.data_dir
    }

    /// The router for manual reports.
    pub fn ears(&self) -> ReportRouter {
        self.ears.clone()
    }

    /// The channel to remote operation.
    pub fn remote(&self) -> mpsc::Sender<Input> {
        self.remote.0.clone()
    }

    /// Uploaded programs that await the plant's review.
    pub fn quarantine(&self) -> Quarantine {
        self.quarantine.clone()
    }

    /// Its outbox.
    pub fn outbox(&self) -> Outbox {
        self.outbox.clone()
    }

    /// Runs until `stop`, or until the outbox fails.
    pub fn run(mut self, stop: CancellationToken) -> BoxFuture<'static, Result<(), AgentError>> {
        Box::pin(async move {
            let plant = self.options.plant_id.clone();
            let failed = |source| AgentError::Outbox { plant: plant.clone(), source };
            let (adapters_stop, session_stop) = (CancellationToken::new(), CancellationToken::new());
            let remote_stop = stop.child_token();
            let (mut adapters, ways) = self.start_adapters(&adapters_stop)?;
            let (line_sender, line) = watch::channel(remote::Line::default());
            let (supply_sender, supply) = watch::channel(None);
            let session = self.session(line_sender, supply_sender);
            let mut session = tokio::spawn(session.run(Some(self.data_dir()), session_stop.clone()));
            let incoming = std::mem::replace(&mut self.remote.1, mpsc::channel(1).1);
            let options = self.remote_options(line, supply, ways);
            let mut remote = JoinSet::new();
            remote.spawn(remote::run::run(options, incoming, remote_stop.clone()));
            let outcome = loop {
                tokio::select! {
                    () = stop.cancelled() => break Ok(()),
                    // Noticed before the adapters fail, because revoking start permissions needs their connections.
                    stopped = self.outbox.ended() => break Err(stopped),
                    ended = &mut session => break ended.unwrap_or_else(|died| Err(died_of("the session", &died))),
                    Some(ended) = remote.join_next() => {
                        break ended.unwrap_or_else(|died| Err(died_of("remote operation", &died)));
                    }
                    Some(ended) = adapters.join_next() => match ended {
                        Ok(Ok(())) => {}
                        Ok(Err(stopped)) => break Err(stopped),
                        Err(died) => break Err(died_of("an adapter", &died)),
                    }
                }
            };
            remote_stop.cancel();
            end(&mut remote, REMOTE_MAX).await;
            adapters_stop.cancel();
            end(&mut adapters, ADAPTERS_MAX).await;
            if !session.is_finished() {
                self.flush().await;
                session_stop.cancel();
                // The session was cancelled, so its result does not matter.
                let _ = session.await;
            }
            self.samples.close().await;
            self.outbox.close().await;
            outcome.map_err(failed)
        })
    }

    fn remote_options(
        &self,
        line: watch::Receiver<remote::Line>,
        supply: watch::Receiver<Option<Arc<dyn Supply>>>,
        ways: CommandSenders,
    ) -> remote::run::Options {
        remote::run::Options {
            plant_id: self.options.plant_id.clone(),
            clock: self.clock,
            outbox: self.outbox.clone(),
            kept: self.dispatch.watch(),
            line,
            hands: self.hands(&ways),
            ways,
            quarantine: self.quarantine.clone(),
            supply,
            health: self.health.clone(),
            environment: self.environment.clone(),
        }
    }

    fn session(
        &self,
        line: watch::Sender<remote::Line>,
        supply: watch::Sender<Option<Arc<dyn Supply>>>,
    ) -> Session {
        let options = session::Options {
            plant_id: self.options.plant_id.clone(),
            agent_id: self.options.agent_id.clone(),
            coordinators: self.options.coordinators.clone(),
            token: self.options.token.clone(),
            tls: self.options.tls.clone(),
            timing: self.options.timing.clone(),
        };
        let (outbox, dispatch) = (self.outbox.clone(), self.dispatch.clone());
        let (clock, environment, health) = (self.clock, self.environment.clone(), self.health.clone());
        let remote = self.remote.0.clone();
        Session { options, clock, environment, outbox, dispatch, health, line, supply, remote }
    }

    fn start_adapters(&self, stop: &CancellationToken) -> Result<(Adapters, CommandSenders), AgentError> {
        let mut host = Launcher { agent: self, stop, adapters: JoinSet::new(), commands: BTreeMap::new() };
        for (id, fault) in &self.held {
            let context = host.context(&[id], false);
            host.spawn(checkpoint::hold(id.clone(), fault.clone(), context, stop.clone()));
        }
        let machines: Vec<_> =
            self.options.machines.iter().filter(|machine| !self.held.contains_key(&machine.id)).collect();
        let plant = self.options.plant_id.clone();
        protocols::start(&machines, &mut host).map_err(|error| match error.downcast() {
            Ok(source) => AgentError::Pki { plant, source: *source },
            Err(other) => AgentError::Http { plant, why: other.to_string() },
        })?;
        Ok((host.adapters, host.commands))
    }

    /// The machines for which the plant allows remote operation or programs. The latter get a closed channel.
    fn hands(&self, ways: &CommandSenders) -> BTreeMap<String, MachineHandle> {
        let hand = |machine: &Machine| {
            let rule = machine.remote.clone()?;
            let bids = if machine.adapter.takes_commands() {
                ways.get(&machine.id)?.clone()
            } else {
                mpsc::channel(1).0
            };
            Some((machine.id.clone(), MachineHandle { bids, rule }))
        };
        self.options.machines.iter().filter_map(hand).collect()
    }

    /// If connected, waits briefly for the coordinator to apply the remaining events.
    async fn flush(&self) {
        if !matches!(self.health.report().line, Line::Connected { .. }) {
            return;
        }
        let mut status = self.outbox.status();
        let applied =
            status.wait_for(|status| status.acked_seq >= status.last_seq || status.failed.is_some());
        if tokio::time::timeout(FLUSH_MAX, applied).await.is_err() {
            let status = self.outbox.status().borrow().clone();
            tracing::info!(
                plant = self.options.plant_id,
                unsent = status.last_seq - status.acked_seq,
                "stopping with unacknowledged events; they stay on disk and are sent after the next start"
            );
        }
    }
}

/// Collects the adapters that protocols start.
struct Launcher<'a> {
    agent: &'a Agent,
    stop: &'a CancellationToken,
    adapters: Adapters,
    commands: CommandSenders,
}

impl Host for Launcher<'_> {
    fn plant(&self) -> (&str, &Path) {
        (&self.agent.options.plant_id, self.agent.data_dir())
    }

    fn context(&mut self, machine_ids: &[&str], commands: bool) -> AdapterContext {
        let agent = self.agent;
        let (mut context, senders) =
            AdapterContext::open(agent.clock, agent.outbox(), agent.kept(), agent.health());
        context.samples = agent.samples();
        agent.ears.add(machine_ids, &senders.words);
        if commands {
            self.commands.extend(machine_ids.iter().map(|id| ((*id).to_owned(), senders.bids.clone())));
        }
        context
    }

    fn stop(&self) -> CancellationToken {
        self.stop.clone()
    }

    fn spawn(&mut self, adapter: Running) {
        self.adapters.spawn(adapter);
    }
}

fn died_of(who: &str, died: &tokio::task::JoinError) -> OutboxError {
    OutboxError::Stopped(format!("{who} panicked: {died}"))
}
