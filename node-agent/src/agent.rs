//! Agent lifecycle for one plant: opens its storage, starts the adapters and the session, and stops them in order.
//!
//! Stopping: first remote operation, which takes back what machines were allowed and have not used, while somebody can
//! still ask them; then the adapters, so that nothing new happens; then the session is given a moment to send
//! what is in the outbox; then the outbox is closed. What was not sent is on disk, and is sent next time.

use crate::adapter::manual_report::Said;
use crate::adapter::opcua::pki::{Pki, PkiError};
use crate::adapter::{Shop, manual, mtconnect, opcua, simulated, sparkplug};
use crate::checkpoint;
use crate::clock::Clock;
use crate::dispatch::{Dispatch, DispatchError, Kept};
use crate::environment::Environment;
use crate::fault::Fault;
use crate::health::{Health, Line};
use crate::outbox::{self, LogError, Outbox, OutboxError};
use crate::remote::consent::Rule;
use crate::remote::quarantine::{Quarantine, Supply};
use crate::remote::run::{Hand, Told};
use crate::remote::{self, MachineCommand};
use crate::samples::Samples;
use crate::session::{self, Session, Timing, Tls, Token};
use futures::future::BoxFuture;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// How long a stopping agent tries to get its last events applied.
pub const FLUSH_MAX: Duration = Duration::from_secs(3);
/// How long remote operation may take to take back what machines were allowed.
const REMOTE_MAX: Duration = Duration::from_secs(9);
/// How long its adapters may take to end.
const ADAPTERS_MAX: Duration = Duration::from_secs(5);

/// Waits for tasks that were told to stop, and cuts off whoever takes too long. One whose event waits for room in a full outbox
/// would wait until the line is up again; nothing of it is written by then, nor that its machine was heard so far.
async fn end<T: 'static>(tasks: &mut JoinSet<T>, most: Duration) {
    let all_ended = async { while tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(most, all_ended).await.is_err() {
        tasks.shutdown().await;
    }
}

/// What an agent is made with.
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

/// One machine.
#[derive(Clone, Debug)]
pub struct Machine {
    /// Its id in the registry.
    pub id: String,
    /// What stands before it.
    pub adapter: Adapter,
    /// What the plant allows of remote operation; none where it allows nothing.
    pub remote: Option<Rule>,
}

/// What stands before a machine.
#[derive(Clone, Debug)]
pub enum Adapter {
    /// It follows its dispatch list.
    Simulated(simulated::Options),
    /// It is read through MTConnect.
    Mtconnect(Box<mtconnect::Options>),
    /// It is read through MTConnect, over HTTPS or with a password.
    SecuredMtconnect(Box<mtconnect::Options>, mtconnect::Access),
    /// It is read through OPC UA.
    Opcua(Box<opcua::Options>),
    /// It is read through MQTT.
    Sparkplug(Box<sparkplug::Options>),
    /// It is read from plain MQTT topics, with a silence timeout or retained values.
    Gateway(Box<sparkplug::Options>, sparkplug::Gateway),
    /// It reports nothing; people tell what it does.
    Manual(manual::Options),
}

impl Adapter {
    /// Its name in the config.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Simulated(_) => "simulated",
            Self::Mtconnect(_) | Self::SecuredMtconnect(..) => "mtconnect",
            Self::Opcua(_) => "opcua",
            Self::Sparkplug(_) | Self::Gateway(..) => "sparkplug",
            Self::Manual(_) => "manual",
        }
    }
}

/// Why an agent does not run.
#[derive(Debug, thiserror::Error)]
pub enum AgentError {
    /// Its outbox cannot be opened.
    #[error("plant {plant}: {source}")]
    Log {
        /// Which.
        plant: String,
        /// Why.
        source: LogError,
    },
    /// Its dispatch list cannot be read.
    #[error("plant {plant}: {source}")]
    Dispatch {
        /// Which.
        plant: String,
        /// Why.
        source: DispatchError,
    },
    /// Its outbox has stopped.
    #[error("plant {plant}: {source}")]
    Outbox {
        /// Which.
        plant: String,
        /// Why.
        source: OutboxError,
    },
    /// There are no certificates for OPC UA.
    #[error("plant {plant}: {source}")]
    Pki {
        /// Which.
        plant: String,
        /// Why.
        source: PkiError,
    },
    /// An HTTP client for MTConnect cannot be made.
    #[error("plant {plant}: cannot create the HTTP client: {why}")]
    Http {
        /// Which.
        plant: String,
        /// Why.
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
    ears: Ears,
    /// The way to remote operation, and its end.
    remote: (mpsc::Sender<Told>, mpsc::Receiver<Told>),
    /// Programs from afar that the plant has not looked at.
    quarantine: Quarantine,
    /// Certificates for OPC UA, where a machine needs them.
    pki: Option<Pki>,
    /// Where raw samples go.
    samples: Samples,
    /// Machines whose checkpoints cannot be used.
    held: BTreeMap<String, Fault>,
}

/// What runs beside the session.
type Adapters = JoinSet<Result<(), OutboxError>>;
/// The way to each machine that can be commanded.
type Bids = BTreeMap<String, mpsc::Sender<MachineCommand>>;

/// The way to each machine's adapter, for what people say. Cheap to clone; a machine whose adapter does not run
/// has none.
#[derive(Clone, Default)]
pub struct Ears(Arc<Mutex<BTreeMap<String, mpsc::Sender<Said>>>>);

impl Ears {
    /// These machines' adapter hears through this.
    pub fn add(&self, machines: &[&str], words: &mpsc::Sender<Said>) {
        let mut ears = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        ears.extend(machines.iter().map(|id| ((*id).to_owned(), words.clone())));
    }

    /// The way to a machine's adapter.
    pub fn of(&self, machine_id: &str) -> Option<mpsc::Sender<Said>> {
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
        let opcua = options.machines.iter().any(|machine| matches!(machine.adapter, Adapter::Opcua(_)));
        let pki = opcua.then(|| Pki::open(&options.data_dir.join("opcua"), &options.plant_id)).transpose();
        let pki = pki.map_err(|source| AgentError::Pki { plant, source })?;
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
                report.config_faults = crate::config::ignored::settings(machine);
                report.set_faults(&machine.id, fault.iter().cloned().collect());
            });
            held.extend(fault.map(|fault| (machine.id.clone(), fault)));
        }
        health.set_dispatch(&dispatch.watch().borrow(), None);
        let (ears, remote) = (Ears::default(), mpsc::channel(remote::run::WAITING_MAX));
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
            pki,
            samples: Samples::default(),
            held,
        })
    }

    /// Keeps its machines' raw samples there.
    pub fn keep_samples(&mut self, samples: Samples) {
        self.samples = samples;
    }

    /// Its machines' raw samples.
    pub fn samples(&self) -> Samples {
        self.samples.clone()
    }

    /// What it says about itself.
    pub fn health(&self) -> Health {
        self.health.clone()
    }

    /// Its dispatch list as it is on disk, and a wake-up when another is.
    pub fn kept(&self) -> watch::Receiver<Arc<Kept>> {
        self.dispatch.watch()
    }

    /// Its folder.
    pub fn data_dir(&self) -> &Path {
        &self.options.data_dir
    }

    /// The way to its machines' adapters.
    pub fn ears(&self) -> Ears {
        self.ears.clone()
    }

    /// The way to remote operation.
    pub fn remote(&self) -> mpsc::Sender<Told> {
        self.remote.0.clone()
    }

    /// Programs from afar that wait for the plant.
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
            let mut session =
                tokio::spawn(self.session(line_sender, supply_sender).run(session_stop.clone()));
            let told = std::mem::replace(&mut self.remote.1, mpsc::channel(1).1);
            let options = self.remote_options(line, supply, ways);
            let mut remote = JoinSet::new();
            remote.spawn(remote::run::run(options, told, remote_stop.clone()));
            let outcome = loop {
                tokio::select! {
                    () = stop.cancelled() => break Ok(()),
                    // Told before whoever writes there gives up: permissions to start are taken back over their lines.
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
                // Asked to stop; how it ends tells nothing more.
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
        ways: Bids,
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
            ground: self.environment.clone(),
            #[cfg(test)]
            omitted: None,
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
        Session { options, clock, ground: environment, outbox, dispatch, health, line, supply, remote }
    }

    fn start_adapters(&self, stop: &CancellationToken) -> Result<(Adapters, Bids), AgentError> {
        let mut adapters = JoinSet::new();
        let mut ways = BTreeMap::new();
        let no_client = |error: reqwest::Error| AgentError::Http {
            plant: self.options.plant_id.clone(),
            why: error.to_string(),
        };
        let client = mtconnect::client().map_err(no_client)?;
        let shop = |machines: &[&str]| {
            let (mut shop, ways) =
                Shop::open(self.clock, self.outbox.clone(), self.dispatch.watch(), self.health.clone());
            shop.samples = self.samples.clone();
            self.ears.add(machines, &ways.words);
            (shop, ways.bids)
        };
        // Machines behind one server, or one broker, share a line.
        let mut servers = Vec::new();
        let mut brokers = Vec::new();
        for machine in &self.options.machines {
            let (id, stop) = (machine.id.clone(), stop.clone());
            if let Some(fault) = self.held.get(&id) {
                let (shop, _) = shop(&[&id]);
                adapters.spawn(checkpoint::hold(id, fault.clone(), shop, stop));
                continue;
            }
            match &machine.adapter {
                Adapter::Simulated(options) => {
                    let (shop, _) = shop(&[&id]);
                    adapters.spawn(simulated::run(id, options.clone(), shop, stop));
                }
                Adapter::Mtconnect(options) => {
                    let (shop, _) = shop(&[&id]);
                    adapters.spawn(mtconnect::run(id, *options.clone(), client.clone(), shop, stop));
                }
                Adapter::SecuredMtconnect(options, access) => {
                    let endpoint =
                        mtconnect::endpoint::Endpoint::new(&options.url, access).map_err(no_client)?;
                    let (shop, _) = shop(&[&id]);
                    adapters.spawn(mtconnect::run_at(id, *options.clone(), endpoint, shop, stop));
                }
                Adapter::Opcua(options) => {
                    let opcua::Options { server, machine } = *options.clone();
                    join(&mut servers, server, (id, machine));
                }
                Adapter::Sparkplug(options) => {
                    let sparkplug::Options { broker, machine } = *options.clone();
                    join(&mut brokers, broker, (id, (machine, sparkplug::Gateway::default())));
                }
                Adapter::Gateway(options, gateway) => {
                    let sparkplug::Options { broker, machine } = *options.clone();
                    join(&mut brokers, broker, (id, (machine, *gateway)));
                }
                Adapter::Manual(options) => {
                    let (shop, _) = shop(&[&id]);
                    adapters.spawn(manual::run(id, options.clone(), shop, stop));
                }
            }
        }
        for (server, machines) in servers {
            if let Some(pki) = self.pki.clone() {
                let (shop, bids) = shop(&ids(&machines));
                ways.extend(machines.iter().map(|(id, _)| (id.clone(), bids.clone())));
                adapters.spawn(opcua::run(server, machines, pki, shop, stop.clone()));
            }
        }
        for (broker, machines) in brokers {
            let (shop, _) = shop(&ids(&machines));
            adapters.spawn(sparkplug::run_with_gateways(broker, machines, shop, stop.clone()));
        }
        Ok((adapters, ways))
    }

    /// The machines that the plant allows to be operated from afar.
    fn hands(&self, ways: &Bids) -> BTreeMap<String, Hand> {
        let hand = |machine: &Machine| {
            let (bids, rule) = (ways.get(&machine.id)?.clone(), machine.remote.clone()?);
            Some((machine.id.clone(), Hand { bids, rule }))
        };
        self.options.machines.iter().filter_map(hand).collect()
    }

    /// Waits a moment for the coordinator to apply what is left, if there is a line to it.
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

fn ids<Options>(machines: &[(String, Options)]) -> Vec<&str> {
    machines.iter().map(|(id, _)| id.as_str()).collect()
}

/// Puts a machine to the others on its line.
fn join<Line: PartialEq, Machine>(lines: &mut Vec<(Line, Vec<Machine>)>, line: Line, machine: Machine) {
    match lines.iter_mut().find(|(known, _)| *known == line) {
        Some((_, machines)) => machines.push(machine),
        None => lines.push((line, vec![machine])),
    }
}

fn died_of(who: &str, died: &tokio::task::JoinError) -> OutboxError {
    OutboxError::Stopped(format!("{who} panicked: {died}"))
}
