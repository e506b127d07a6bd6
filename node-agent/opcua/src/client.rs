//! The connection loop: reads, reconnects, and passes values to each machine's watch.

use crate::discover::{self, Found};
use crate::error::AdapterError;
use crate::jobs::JobControl;
use crate::operate;
use crate::options::{MachineOptions, Server};
use crate::pki::Pki;
use crate::session::{News, Open};
use crate::space::Space;
use crate::value::{millis, seen};
use crate::watch::{Seen, Watch};
use millpool_agent_core::command::{Answer, CommandOutcome, MachineCommand};
use millpool_agent_core::context::{AdapterContext, Call, Monitor, Running, Visibility, Watched};
use millpool_agent_core::event::{MachineEvent, Time};
use millpool_agent_core::manual_report::ReportRequest;
use millpool_agent_core::outbox::OutboxError;
use millpool_agent_core::recording::{self, Entry};
use millpool_agent_core::rng::{Backoff, Rng};
use millpool_agent_core::verb::Verb;
use millpool_messages::{Message, msg};
use opcua_types::{AttributeId, DataValue, ReadValueId, VariableId, Variant};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// First and longest delay between attempts.
const RETRY: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(10));
/// Delay after what a retry does not cure soon: certificates, a machine or node that is not there.
const RETRY_SLOW: Duration = Duration::from_secs(30);
/// Timeout for a variable's initial value.
const FIRST_VALUES_MAX: Duration = Duration::from_secs(5);
/// Time passes at least this often: progress, downtime.
const TICK: Duration = Duration::from_secs(1);
/// Maximum clock offset at which source timestamps are used, ms.
const CLOCK_OFF_MAX_MS: i64 = 60_000;
/// Minimum silence before a connection counts as lost.
const SILENCE_LEAST: Duration = Duration::from_secs(6);

/// Watches the machines behind one server until `stop`.
pub fn run(
    server: Server,
    machines: Vec<(String, MachineOptions)>,
    pki: Pki,
    context: AdapterContext,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        let now = Instant::now();
        let machines = machines.into_iter().map(|(id, options)| {
            let memory = context.outbox.mark(&id);
            let mut monitor = Monitor::new(id, Watch::new(options.rules, memory.as_deref()));
            monitor.watch.state_rules = options.state_rules.clone();
            Machine { monitor, options, control: None, variables: 0..0, phase: Phase::Missing { again: now } }
        });
        let mut client = Client {
            server,
            pki,
            machines: machines.collect(),
            context,
            namespaces: Vec::new(),
            next_handle: 1,
            last_received: now,
            silence: SILENCE_LEAST,
        };
        let mut backoff = Backoff::new(RETRY.0, RETRY.1, Rng::from_system());
        // A restart is a time in which nothing was seen.
        client.lose("the agent was started").await?;
        loop {
            let error = client.run_session(&stop, &mut backoff).await;
            if stop.is_cancelled() {
                return Ok(());
            }
            let delay = match &error {
                AdapterError::Outbox(error) => return Err(error.clone()),
                error if error.is_slow() => backoff.jittered(RETRY_SLOW),
                _ => backoff.delay(),
            };
            client.report_failure(&error);
            tokio::select! {
                () = stop.cancelled() => return Ok(()),
                lost = client.wait(delay) => lost?,
            }
        }
    })
}

/// How far a machine's reading is.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Phase {
    /// The machine was not found; discovery is retried at this time.
    Missing { again: Instant },
    /// Its variables' first values come in; those that have not come by then do not.
    Gathering { until: Instant },
    /// Values are being received.
    Watching,
}

/// One machine on the connection.
struct Machine {
    monitor: Monitor<Watch>,
    options: MachineOptions,
    /// Its job control, where it has one of version 2.
    control: Option<JobControl>,
    /// The handles of its variables.
    variables: std::ops::Range<u32>,
    phase: Phase,
}

/// The connection to one server.
struct Client {
    server: Server,
    pki: Pki,
    machines: Vec<Machine>,
    context: AdapterContext,
    /// The server's namespaces, by index.
    namespaces: Vec<String>,
    /// The next variable's handle; none is given twice.
    next_handle: u32,
    /// When the server last published.
    last_received: Instant,
    /// After what silence it is lost.
    silence: Duration,
}

impl Client {
    /// Opens a session and reads until something goes wrong, or `stop`.
    async fn run_session(&mut self, stop: &CancellationToken, backoff: &mut Backoff) -> AdapterError {
        let opened = tokio::select! {
            () = stop.cancelled() => return AdapterError::Refused(Message::verbatim("stopped")),
            opened = Open::connect(&self.server, &self.pki) => opened,
        };
        let mut open = match opened {
            Ok(open) => open,
            Err(error) => return error,
        };
        let error = tokio::select! {
            () = stop.cancelled() => AdapterError::Refused(Message::verbatim("stopped")),
            error = self.read(&mut open, backoff) => error,
        };
        if let AdapterError::Outbox(_) = error {
            self.serve_revocations(&open, stop).await;
        }
        open.close().await;
        error
    }

    async fn read(&mut self, open: &mut Open, backoff: &mut Backoff) -> AdapterError {
        match self.try_read(open, backoff).await {
            Err(error) => error,
            Ok(never) => match never {},
        }
    }

    async fn try_read(
        &mut self,
        open: &mut Open,
        backoff: &mut Backoff,
    ) -> Result<std::convert::Infallible, AdapterError> {
        let now = Instant::now();
        for machine in &mut self.machines {
            machine.phase = Phase::Missing { again: now };
        }
        self.find_missing(open).await?;
        backoff.reset();
        self.last_received = Instant::now();
        let mut tick = tokio::time::interval(TICK);
        loop {
            let silent_at = self.last_received + self.silence;
            tokio::select! {
                // Commands come first, so that a stop never waits for telemetry. Values that arrived during a slow call
                // are applied before the silence timeout is checked.
                biased;
                call = self.context.call() => match call {
                    Call::Said(request) => self.apply_report(request).await?,
                    Call::Bid(command) => self.operate(command, open).await,
                },
                news = open.next() => match news {
                    News::Values(values) => {
                        self.last_received = Instant::now();
                        self.take(values).await?;
                    }
                    News::Published => self.last_received = Instant::now(),
                    News::Back => tracing::info!(url = self.server.url, "reconnected to the OPC UA server"),
                    News::Over(why) => return Err(AdapterError::Refused(why)),
                },
                _ = tick.tick() => {
                    self.pass_time().await?;
                    self.find_missing(open).await?;
                }
                () = tokio::time::sleep_until(silent_at) => return Err(AdapterError::Silent(self.silence)),
            }
        }
    }

    /// Looks for the machines that are not found yet, and subscribes to their variables. One that cannot be
    /// found is shown and looked for again later; the others are watched.
    async fn find_missing(&mut self, open: &Open) -> Result<(), AdapterError> {
        let now = Instant::now();
        let due = |machine: &Machine| matches!(machine.phase, Phase::Missing { again } if again <= now);
        if !self.machines.iter().any(due) {
            return Ok(());
        }
        let mut space = Space::open(&open.session).await?;
        self.namespaces = space.namespaces().to_vec();
        let is_clock_usable = self.is_clock_usable(&space, open).await?;
        // Discovery finishes before any subscription, because notifications are not consumed during discovery.
        let (mut there, mut last) = (Vec::new(), None);
        for at in 0..self.machines.len() {
            if !due(&self.machines[at]) {
                continue;
            }
            match discover::find(&mut space, &self.machines[at].options).await {
                Ok(found) => there.push((at, found)),
                Err(error) if error.is_slow() => {
                    let machine = &mut self.machines[at];
                    machine.phase = Phase::Missing { again: now + RETRY_SLOW };
                    // The machine may have been present before the connection failed.
                    machine.monitor.lose("the machine or a mapped node was not found", &self.context).await?;
                    machine.monitor.show_fault(error.fault(), &self.context);
                    last = Some(error);
                }
                Err(error) => return Err(error),
            }
        }
        for (at, found) in there {
            self.begin(at, found, is_clock_usable, open).await?;
        }
        let nothing_left = self.machines.iter().all(|machine| matches!(machine.phase, Phase::Missing { .. }));
        last.filter(|_| nothing_left).map_or(Ok(()), Err)
    }

    /// A machine was found: its variables are subscribed to.
    async fn begin(
        &mut self,
        at: usize,
        (found, inputs): (Found, Vec<opcua_types::NodeId>),
        is_clock_usable: bool,
        open: &Open,
    ) -> Result<(), AdapterError> {
        let machine = &mut self.machines[at];
        let first = self.next_handle;
        let nodes = found.variables.iter().map(|variable| variable.node.clone()).chain(inputs);
        let variables = nodes.map(|node_id| ReadValueId {
            node_id,
            attribute_id: AttributeId::Value as u32,
            ..ReadValueId::default()
        });
        let wanted: Vec<_> = (first..).zip(variables).collect();
        self.next_handle = first + wanted.len() as u32;
        machine.variables = first..self.next_handle;
        machine.begin(found, is_clock_usable, &self.context);
        let (silence, refused) = open.subscribe(self.server.interval, wanted).await?;
        self.silence = silence.max(SILENCE_LEAST);
        for (handle, code) in refused {
            let variable = (handle - first) as usize;
            tracing::warn!(machine = machine.monitor.id, variable, %code, "the server does not watch a variable: it rejected the monitored item");
            machine.monitor.watch.give_up_on(variable);
        }
        machine.phase = Phase::Gathering { until: Instant::now() + FIRST_VALUES_MAX };
        Ok(())
    }

    /// Applies the values of one response.
    async fn take(&mut self, values: Vec<(u32, DataValue)>) -> Result<(), OutboxError> {
        self.take_list();
        let mut each: BTreeMap<usize, Vec<Seen>> = BTreeMap::new();
        for (handle, value) in values {
            recording::note(|| Entry::reply(format_args!("item {handle}"), format!("{value:?}").as_bytes()));
            let owner = self.machines.iter().position(|machine| machine.variables.contains(&handle));
            if let Some(at) = owner {
                let variable = (handle - self.machines[at].variables.start) as usize;
                each.entry(at).or_default().push(seen(variable, value, &self.namespaces));
            }
        }
        let now_ms = self.context.clock.now_ms();
        for (at, seen) in each {
            let machine = &mut self.machines[at];
            metrics::counter!("millpool_agent_observations_total", "machine" => machine.monitor.id.clone())
                .increment(seen.len() as u64);
            match machine.phase {
                Phase::Missing { .. } => {}
                Phase::Gathering { .. } => {
                    machine.monitor.watch.gather(seen);
                    if !machine.monitor.watch.awaits() {
                        self.settle(at).await?;
                    }
                }
                Phase::Watching => {
                    let events = machine.monitor.watch.record(seen, now_ms);
                    self.record(at, events).await?;
                }
            }
        }
        Ok(())
    }

    /// A second has passed.
    async fn pass_time(&mut self) -> Result<(), OutboxError> {
        self.take_list();
        let now_ms = self.context.clock.now_ms();
        for at in 0..self.machines.len() {
            let machine = &mut self.machines[at];
            match machine.phase {
                Phase::Gathering { until } if until <= Instant::now() => self.settle(at).await?,
                // Time counts as observed only while the connection is known to be alive.
                Phase::Watching if self.last_received.elapsed() < self.silence / 2 => {
                    let events = machine.monitor.watch.record(Vec::new(), now_ms);
                    self.record(at, events).await?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// A machine's first values are there.
    async fn settle(&mut self, at: usize) -> Result<(), OutboxError> {
        let why = "no connection to the OPC UA server, or the server restarted";
        let machine = &mut self.machines[at];
        machine.phase = Phase::Watching;
        let events = machine.monitor.watch.settle(self.context.clock.now_ms(), why);
        self.record(at, events).await
    }

    fn take_list(&mut self) {
        if let Some(kept) = self.context.new_list() {
            self.machines.iter_mut().for_each(|machine| machine.monitor.take_list(&kept));
        }
    }

    /// Applies a manual report.
    async fn apply_report(&mut self, request: ReportRequest) -> Result<(), OutboxError> {
        self.take_list();
        let Some(at) = self.machines.iter().position(|machine| machine.monitor.id == request.machine_id)
        else {
            return Ok(());
        };
        let sight = self.sight(at);
        self.machines[at].monitor.apply_report(request, sight, &self.context).await
    }

    /// Executes a remote command, if the machine is connected.
    async fn operate(&mut self, command: MachineCommand, open: &Open) {
        let machine = self.machines.iter_mut().find(|machine| machine.monitor.id == command.machine_id);
        let watched = machine.filter(|machine| machine.phase == Phase::Watching);
        let Some(machine) = watched else {
            return refuse(command, msg!("agent-machine-disconnected", "the machine is not connected"));
        };
        let Some(control) = &machine.control else {
            return refuse(
                command,
                msg!("agent-no-job-control", "the machine has no ISA-95 job control version 2"),
            );
        };
        let answer =
            operate::carry_out(&open.session, control, &machine.monitor.watch, &self.namespaces, &command)
                .await;
        if command.verb == Verb::Stop
            && matches!(
                answer.came,
                CommandOutcome::Answered { done: true, .. } | CommandOutcome::NoAnswer(_)
            )
        {
            machine.monitor.watch.history_mut().break_off(&command.job);
        }
        // The requester may have timed out.
        let _ = command.answer.send(answer);
    }

    /// After an outbox failure, serves only revocations of start permissions until the agent stops.
    async fn serve_revocations(&mut self, open: &Open, stop: &CancellationToken) {
        loop {
            let call = tokio::select! {
                () = stop.cancelled() => return,
                call = self.context.call() => call,
            };
            match call {
                Call::Bid(command) if command.verb == Verb::RevokeStart => self.operate(command, open).await,
                Call::Bid(command) => refuse(
                    command,
                    msg!("agent-stopping", "the agent is stopping because it cannot write to its disk"),
                ),
                Call::Said(_) => {}
            }
        }
    }

    /// Puts what happened into the outbox, and shows it.
    async fn record(&mut self, at: usize, events: Vec<MachineEvent>) -> Result<(), OutboxError> {
        let sight = self.sight(at);
        self.machines[at].monitor.record(events, sight, &self.context).await
    }

    fn sight(&self, at: usize) -> Visibility {
        let found = !matches!(self.machines[at].phase, Phase::Missing { .. });
        if found && self.last_received.elapsed() < self.silence { Visibility::Seen } else { Visibility::Lost }
    }

    /// Whether the server's clock is near enough to the agent's for its time stamps to be used.
    async fn is_clock_usable(&self, space: &Space<'_>, open: &Open) -> Result<bool, AdapterError> {
        let server_time = space.read(&VariableId::Server_ServerStatus_CurrentTime.into()).await?;
        let Some(Variant::DateTime(server_time)) = server_time else { return Ok(false) };
        // The library sets such times right by what it has found the clock to be off, and the time stamps of values not.
        let set_right_ms = open.session.encoding_context().read().options().client_offset.num_milliseconds();
        let ahead_ms = (millis(&server_time) + set_right_ms).saturating_sub(self.context.clock.now_ms());
        metrics::gauge!("millpool_agent_server_clock_ahead_ms", "url" => self.server.url.clone())
            .set(ahead_ms as f64);
        let near = ahead_ms.saturating_abs() <= CLOCK_OFF_MAX_MS;
        if !near && self.machines.iter().any(|machine| machine.options.time == Time::Source) {
            tracing::error!(
                url = self.server.url,
                ahead_ms,
                "the OPC UA server's clock is wrong; using arrival times for events"
            );
        }
        Ok(near)
    }

    fn report_failure(&self, error: &AdapterError) {
        tracing::warn!(url = self.server.url, "no connection to the OPC UA server");
        self.machines.iter().for_each(|machine| machine.monitor.show_fault(error.fault(), &self.context));
    }

    /// Waits before the next attempt, and marks machines as lost when their timeout expires.
    async fn wait(&mut self, delay: Duration) -> Result<(), OutboxError> {
        let until = Instant::now() + delay;
        let lost_at = self.last_received + self.silence;
        if lost_at <= until {
            self.rest(lost_at).await?;
            self.lose("no connection to the OPC UA server").await?;
        }
        self.rest(until).await
    }

    /// Waits, while serving requests.
    async fn rest(&mut self, until: Instant) -> Result<(), OutboxError> {
        loop {
            tokio::select! {
                () = tokio::time::sleep_until(until) => return Ok(()),
                call = self.context.call() => match call {
                    Call::Said(request) => self.apply_report(request).await?,
                    Call::Bid(command) => {
                        let why = msg!("agent-control-disconnected", "no connection to the machine's control");
                        refuse(command, why);
                    }
                },
            }
        }
    }

    /// The machines are not seen any more.
    async fn lose(&mut self, why: &str) -> Result<(), OutboxError> {
        for machine in &mut self.machines {
            machine.monitor.lose(why, &self.context).await?;
        }
        Ok(())
    }
}

impl Machine {
    /// Starts watching a discovered machine. Changed capabilities are logged, because programs and mappings may depend on
    /// them.
    fn begin(&mut self, found: Found, is_clock_usable: bool, context: &AdapterContext) {
        let capability = found.capability;
        match self.monitor.watch.capability() {
            Some(known) if *known != capability => {
                metrics::counter!("millpool_agent_capability_changes_total", "machine" => self.monitor.id.clone())
                    .increment(1);
                tracing::warn!(
                    machine = self.monitor.id,
                    was = known.describe(),
                    is = capability.describe(),
                    "the machine's capabilities changed"
                );
            }
            Some(_) => {}
            None => tracing::info!(
                machine = self.monitor.id,
                capability = capability.describe(),
                "found the machine"
            ),
        }
        let words = capability.describe();
        context.health.machine(&self.monitor.id, |report| report.capability = words);

        let time = if is_clock_usable { self.options.time } else { Time::Arrival };
        self.control = found.job_control;
        self.monitor.watch.begin(capability, found.variables, &self.options.signals, time);
    }
}

fn refuse(command: MachineCommand, why: Message) {
    // The requester may have timed out.
    let _ = command.answer.send(Answer::not_asked(why));
}
