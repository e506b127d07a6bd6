//! `AgentService`: one stream per plant's agent. Events go to the log in order, each once; the plant's
//! dispatch list comes back whenever it changes. A slow line skips the lists that it has no time for.

use super::access::Standing;
use super::agent_connections::AgentConnection;
use super::offline::is_lent;
use super::status::{DOMAIN, failed_with, failure, interrupted, reasons, refused};
use super::stream::{self, Answers, Delivery, Gone, Writer};
use super::{Core, agent_reports, operator, own_job};
use crate::planner::Failure;
use crate::wire::remote;
use futures::FutureExt as _;
use millpool_alliance::command::Caller;
use millpool_alliance::progress::EVENTS_MAX;
use millpool_alliance::registry::Role;
use millpool_alliance::state::Agent;
use millpool_alliance::{Command, MachineId, PlantId, Refusal, Reply};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{self, agent_event, agent_message, coordinator_message};
use std::collections::{BTreeMap, HashMap};
use std::time::Duration;
use tokio::time::Instant;
use tonic::{Code, Status, Streaming};
use tonic_types::{ErrorDetails, StatusExt as _};

/// A sign of life at least this often.
const HEARTBEAT: Duration = Duration::from_secs(5);
/// The same while somebody operates a machine of the plant: its agent takes a permission to start back once the line is
/// silent for some seconds.
const HEARTBEAT_REMOTE: Duration = Duration::from_secs(1);
/// An agent that has been silent for this long is gone.
const SILENCE_MAX: Duration = Duration::from_secs(15);
/// What only shows how things go may wait for so long, and then shares an entry of the log: a second's view is fresh enough,
/// and what each entry costs is the same for one change and for a hundred.
const REPORTS_APART: Duration = Duration::from_millis(400);
/// How far an agent's clock may be off, ms of the alliance's clock at normal speed.
const CLOCK_SKEW_MAX: Duration = Duration::from_secs(60);

pub(super) async fn attach(
    core: Core,
    caller: Caller,
    incoming: Streaming<v1::AgentMessage>,
) -> Result<Answers<v1::CoordinatorMessage>, Status> {
    core.seat(caller, incoming).await
}

impl Core {
    /// Begins an agent's session, if it may have one.
    async fn seat(
        &self,
        caller: Caller,
        mut incoming: Streaming<v1::AgentMessage>,
    ) -> Result<Answers<v1::CoordinatorMessage>, Status> {
        let begun = Instant::now();
        let standing = self.standing(&caller);
        if self.is_drill() {
            return Err(wrong_cluster(msg!(
                "agent-drill",
                "this coordinator is a drill copy, which accepts no agent; remove its address from the agent's configuration"
            )));
        }
        self.must_lead()?;
        let hello = hello(&mut incoming).await?;
        let (found, expected) = (self.consensus.cluster_id(), &hello.cluster_id);
        if !expected.is_empty() && expected != found {
            return Err(wrong_cluster(msg!(
                "agent-other-cluster",
                "this coordinator belongs to cluster {found}, not to the one that the agent expects; to move the agent, edit its configured addresses",
                found
            )));
        }
        let plant = PlantId::parse(&hello.plant_id).map_err(|r| refused(&r))?;
        if caller.role == Role::Agent && caller.id.as_str() != plant.as_str() {
            return Err(refused(&Refusal::unknown("plant_id", &plant)));
        }
        if self.consensus.with_view(|view| view.state.0.plants().get(&plant).is_none()) {
            return Err(refused(&Refusal::unknown("plant_id", &plant)));
        }
        let note = |status: &Status| self.agent_contacts.refused(&plant, status);
        self.check_hello(&plant, &hello).inspect_err(note)?;
        let last = self.consensus.with_view(|view| view.state.0.agents().get(&plant).cloned());
        let seat = self.seats.enter(&plant, &hello, last.as_deref());
        let seat =
            seat.map_err(|refusal| turned_away(&refusal, &hello, last.as_deref())).inspect_err(note)?;
        let attach = Command::AttachAgent {
            plant: plant.clone(),
            agent: hello.agent_id.clone(),
            outbox: hello.outbox_id.clone(),
        };
        let outcome = self.planner.execute(operator(), None, attach).await.map_err(failure)?;
        let Ok(Reply::Applied(applied_seq, _)) = outcome.result else {
            return Err(Status::internal("unexpected reply to an agent's command"));
        };
        let backlog = hello.last_seq.saturating_sub(applied_seq);
        let v1::Hello { agent_id, version, .. } = &hello;
        tracing::info!(%plant, agent = agent_id, applied_seq, backlog, version, "agent attached");
        self.agent_contacts.admitted(&plant, version, self.clock.now_s());
        let (writer, answers) = stream::channel(self.held.of(&caller));
        let session = Session {
            core: self.clone(),
            standing,
            caller,
            plant,
            outbox: hello.outbox_id,
            applied_seq,
            unkept: None,
            list_delivery: None,
            list_is_deferred: false,
            first_list_s: 0,
            list_holds_s: 0,
            echo_ms: hello.clock_ms,
            coordinators: hello.wants_coordinators.then(Vec::new),
            remote: Remote::default(),
            reported: begun,
            seat,
        };
        tokio::spawn(session.run(Incoming { stream: incoming, ahead: None }, writer));
        Ok(answers)
    }
}

/// UNAVAILABLE without RetryInfo, on which agents of every release back off briefly and try their next address.
fn wrong_cluster(message: Message) -> Status {
    let metadata: HashMap<String, String> = message.to_metadata().into_iter().collect();
    let details = ErrorDetails::with_error_info(reasons::WRONG_CLUSTER, DOMAIN, metadata);
    Status::with_error_details(Code::Unavailable, message.english(), details)
}

/// Refuses an agent whose plant has another, and says so here, too: whoever forgot to stop it does not read its log.
fn turned_away(refusal: &Refusal, hello: &v1::Hello, last: Option<&Agent>) -> Status {
    metrics::counter!("millpool_refusals_total", "reason" => refusal.reason.code()).increment(1);
    let (last_agent, last_outbox) = last.map(|last| (&*last.agent, &*last.outbox)).unwrap_or_default();
    let v1::Hello { plant_id, agent_id, outbox_id, .. } = hello;
    tracing::warn!(
        plant = plant_id,
        agent = agent_id,
        outbox = outbox_id,
        last_agent,
        last_outbox,
        "agent refused: its plant already has one"
    );
    refused(refusal)
}

/// Whether reports may wait for a moment: no plan changes by them, and they are no backlog.
fn may_wait(events: &[v1::AgentEvent]) -> bool {
    use agent_event::What::{EvidenceGap, StateChanged};
    let shows = |event: &v1::AgentEvent| matches!(event.what, Some(StateChanged(_) | EvidenceGap(_)));
    events.len() < EVENTS_MAX / 2 && events.iter().all(shows)
}

async fn hello(incoming: &mut Streaming<v1::AgentMessage>) -> Result<v1::Hello, Status> {
    let first = tokio::time::timeout(SILENCE_MAX, incoming.message()).await;
    match first
        .map_err(|_| interrupted(Code::DeadlineExceeded, msg!("agent-hello-timeout", "no Hello in time")))??
    {
        Some(v1::AgentMessage { body: Some(agent_message::Body::Hello(hello)) }) => Ok(hello),
        _ => Err(failed_with(
            Code::InvalidArgument,
            reasons::OUT_OF_ORDER,
            msg!("agent-hello-first", "the first message must be Hello"),
            &[],
        )),
    }
}

impl Core {
    pub(super) fn must_lead(&self) -> Result<(), Status> {
        let leadership = self.consensus.leadership();
        if leadership.is_ready {
            return Ok(());
        }
        Err(failure(Failure::NotLeader { leader: leadership.leader }))
    }

    /// Refuses a clock that is wrong. A machine that the plant does not have keeps no other
    /// from reporting: what is told of it is refused, event by event. Nor does one that the agent leaves out.
    fn check_hello(&self, plant: &PlantId, hello: &v1::Hello) -> Result<(), Status> {
        let state = self.applied();
        let mut unknown = Vec::new();
        for machine in &hello.machines {
            let id = MachineId::parse(&machine.machine_id).map_err(|r| refused(&r))?;
            if state.stations().get(&id).is_none_or(|s| s.machine.plant != *plant) {
                unknown.push(id);
            }
        }
        self.check_clock(plant, hello.clock_ms)?;
        if !unknown.is_empty() {
            metrics::counter!("millpool_machines_unknown_total").increment(unknown.len() as u64);
            tracing::warn!(%plant, agent = hello.agent_id, machines = ?unknown,
                "the plant has no such machines, so reports on them are refused; register them, or correct their ids in the \
                 agent's settings");
        }
        let is_named = |id: &MachineId| hello.machines.iter().any(|named| named.machine_id == id.as_str());
        let lent = state.stations().values().filter(|s| s.machine.plant == *plant && is_lent(s, state.now()));
        let unnamed: Vec<_> = lent.map(|s| s.id()).filter(|id| !is_named(id)).collect();
        if !unnamed.is_empty() {
            tracing::warn!(%plant, agent = hello.agent_id, machines = ?unnamed,
                "the plant lends machines that its agent does not list, so their work is not reported; add them to the \
                 agent's settings, or withdraw their offers");
        }
        Ok(())
    }

    fn check_clock(&self, plant: &PlantId, clock_ms: i64) -> Result<(), Status> {
        let now_ms = self.clock.now_ms();
        let off_ms = clock_ms.saturating_sub(now_ms);
        let most_ms = self.clock.stretch_s(CLOCK_SKEW_MAX) * 1000;
        let is_right = off_ms.unsigned_abs() <= most_ms.unsigned_abs();
        self.note_clock(plant, if is_right { 0 } else { off_ms });
        if !is_right {
            return Err(failed_with(
                Code::FailedPrecondition,
                reasons::CLOCK_SKEW,
                msg!(
                    "agent-clock-skew",
                    "the agent's clock differs from the coordinator's by {skew_s} s; correct it, e.g. with NTP",
                    skew_s = off_ms / 1000
                ),
                &[
                    ("field", "clock_ms".into()),
                    ("value", clock_ms.to_string()),
                    ("accepted", format!("within {most_ms} ms of {now_ms}")),
                ],
            ));
        }
        Ok(())
    }
}

/// The events that a message adds to so many that wait, if it says nothing else and all have room in one entry.
fn joining(message: v1::AgentMessage, waiting: usize) -> Result<Vec<v1::AgentEvent>, Box<v1::AgentMessage>> {
    match message.body {
        Some(agent_message::Body::Events(more)) if waiting + more.events.len() <= EVENTS_MAX => {
            Ok(more.events)
        }
        body => Err(Box::new(v1::AgentMessage { body })),
    }
}

/// Waits until a message has gone, if there is one.
async fn delivered(delivery: Option<&mut Delivery>) {
    if let Some(delivery) = delivery {
        delivery.completed().await;
    }
}

/// What an agent says.
struct Incoming {
    stream: Streaming<v1::AgentMessage>,
    /// Taken from the stream and not yet given.
    ahead: Option<Result<Option<v1::AgentMessage>, Status>>,
}

impl Incoming {
    async fn next(&mut self) -> Result<Option<v1::AgentMessage>, Status> {
        match self.ahead.take() {
            Some(message) => message,
            None => self.stream.message().await,
        }
    }

    /// Adds the events that are here already, so that one entry of the log takes them all: an agent that reports
    /// while its last report is on its way does not queue up behind it, message after message.
    fn gather(&mut self, events: &mut Vec<v1::AgentEvent>) {
        while self.ahead.is_none() {
            match self.stream.message().now_or_never() {
                Some(Ok(Some(message))) => match joining(message, events.len()) {
                    Ok(more) => events.extend(more),
                    Err(other) => self.ahead = Some(Ok(Some(*other))),
                },
                Some(other) => self.ahead = Some(other),
                None => return,
            }
        }
    }
}

struct Session {
    core: Core,
    caller: Caller,
    standing: Standing,
    plant: PlantId,
    outbox: String,
    applied_seq: u64,
    /// The list that was sent last, while the agent has not said that it is kept.
    unkept: Option<Unkept>,
    /// The delivery of the list that was sent last.
    list_delivery: Option<Delivery>,
    /// The list may have changed during that delivery, and is compared again after it.
    list_is_deferred: bool,
    /// When the first list was made that was sent on this connection, seconds of the alliance's clock.
    first_list_s: i64,
    /// When the list that was sent last was what the plant has to do, as it was last looked at; on the same clock.
    list_holds_s: i64,
    /// The agent's clock as it was last heard, ms since the Unix epoch.
    echo_ms: i64,
    /// The addresses that were sent last; None if the agent wants none.
    coordinators: Option<Vec<String>>,
    remote: Remote,
    /// When the last report went to the log.
    reported: Instant,
    seat: AgentConnection,
}

/// What of remote operation was sent on this connection.
#[derive(Default)]
struct Remote {
    /// None before the first.
    sessions: Option<Vec<v1::RemoteSession>>,
    /// Of each session that is open, the highest number that was asked.
    asked: BTreeMap<u64, u32>,
}

/// A list that is not yet said to be on the agent's disk.
struct Unkept {
    revision: u64,
    /// When the plant began to work from an older one.
    since: Instant,
    /// The operator knows.
    told: bool,
}

impl Session {
    async fn run(mut self, mut incoming: Incoming, writer: Writer<v1::CoordinatorMessage>) {
        if let Err(Some(status)) = self.serve(&mut incoming, &writer).await {
            tracing::info!(plant = %self.plant, caller = %self.caller.id, %status, "agent disconnected");
            writer.end(status);
        }
    }

    /// Until the agent goes (None) or has to be told to (a status).
    async fn serve(
        &mut self,
        incoming: &mut Incoming,
        writer: &Writer<v1::CoordinatorMessage>,
    ) -> Result<(), Option<Status>> {
        let refusals = agent_reports::recent_refusals(&self.core.applied(), &self.plant, &self.outbox);
        let welcome = v1::Welcome {
            cluster_id: self.core.consensus.cluster_id().to_owned(),
            applied_seq: self.applied_seq,
            lists_refused: true,
            refused: refusals,
        };
        self.send(writer, coordinator_message::Body::Welcome(welcome)).await?;
        self.send_coordinators(writer).await?;
        let mut listed = self.send_list(writer, None).await?;
        self.first_list_s = self.list_holds_s;
        self.send_remote(writer).await?;
        let mut last_beat = None;
        // Events that wait for their turn.
        let mut events = Vec::new();
        loop {
            let apart = if may_wait(&events) { REPORTS_APART } else { Duration::ZERO };
            let due = self.reported + apart;
            let beat_due = last_beat.map_or_else(Instant::now, |last: Instant| last + self.beats_apart());
            tokio::select! {
                // What is for the plant goes first: a remote command has little time.
                biased;
                rung = self.seat.rung() => {
                    rung.map_err(|lost| Some(failure(lost)))?;
                    listed = self.send_list(writer, listed).await?;
                    self.send_remote(writer).await?;
                    self.send_coordinators(writer).await?;
                }
                () = delivered(self.list_delivery.as_mut()), if self.list_is_deferred => {
                    listed = self.send_list(writer, listed).await?;
                }
                () = tokio::time::sleep_until(beat_due) => {
                    last_beat = Some(Instant::now());
                    // One who is cut off does not know that another leads, and that what it lets stand was taken back.
                    self.core.linearize().await?;
                    self.core.must_lead()?;
                    self.core.still_admits(&self.standing)?;
                    if self.seat.silence() > SILENCE_MAX {
                        return Err(Some(interrupted(Code::DeadlineExceeded, msg!("agent-heartbeat-missing", "no heartbeat from the agent"))));
                    }
                    self.tell_unkept();
                    let beat =
                        v1::Heartbeat { clock_ms: self.core.clock.now_ms(), echo_ms: self.echo_ms };
                    self.send(writer, coordinator_message::Body::Heartbeat(beat)).await?;
                    // What time alone changes: work freezes, a session's window ends.
                    listed = self.send_list(writer, listed).await?;
                    self.send_remote(writer).await?;
                    self.send_coordinators(writer).await?;
                }
                () = tokio::time::sleep_until(due), if !events.is_empty() => {
                    self.core.still_admits(&self.standing)?;
                    incoming.gather(&mut events);
                    self.reported = Instant::now();
                    self.report(std::mem::take(&mut events), writer).await?;
                }
                // While none of them presses, more may come.
                message = incoming.next(), if may_wait(&events) => {
                    let Ok(Some(message)) = message else { return Err(None) };
                    self.hear();
                    match joining(message, events.len()) {
                        Ok(more) => events.extend(more),
                        Err(message) => {
                            // What was said before goes before.
                            if !events.is_empty() {
                                self.report(std::mem::take(&mut events), writer).await?;
                            }
                            events = self.receive(*message)?;
                        }
                    }
                }
            }
        }
    }

    fn beats_apart(&self) -> Duration {
        let is_operated = self.remote.sessions.as_ref().is_some_and(|open| !open.is_empty());
        if is_operated { HEARTBEAT_REMOTE } else { HEARTBEAT }
    }

    async fn send(
        &self,
        writer: &Writer<v1::CoordinatorMessage>,
        body: coordinator_message::Body,
    ) -> Result<(), Option<Status>> {
        let message = v1::CoordinatorMessage { body: Some(body) };
        writer.send(message, 0).await.map_err(|Gone| None)
    }

    /// Sends the members' addresses if they differ from those sent last.
    async fn send_coordinators(
        &mut self,
        writer: &Writer<v1::CoordinatorMessage>,
    ) -> Result<(), Option<Status>> {
        let Some(sent) = &mut self.coordinators else { return Ok(()) };
        let members = self.core.consensus.status().members;
        let addresses: Vec<String> = members.into_iter().map(|member| member.addresses.public).collect();
        if *sent == addresses {
            return Ok(());
        }
        sent.clone_from(&addresses);
        self.send(writer, coordinator_message::Body::Coordinators(v1::Coordinators { addresses })).await
    }

    /// Sends the plant's dispatch list if it differs from the one sent last, but not before that one has gone.
    /// The connection decides when that is: an agent that cannot store a list never acknowledges it.
    async fn send_list(
        &mut self,
        writer: &Writer<v1::CoordinatorMessage>,
        last: Option<v1::DispatchList>,
    ) -> Result<Option<v1::DispatchList>, Option<Status>> {
        self.list_is_deferred = self.list_delivery.as_ref().is_some_and(|delivery| !delivery.is_complete());
        if self.list_is_deferred {
            return Ok(last);
        }

        let list = {
            let state = self.core.applied().as_of(self.core.clock.now_s());
            self.list_holds_s = state.now();
            own_job::dispatch_list(&state, &self.caller, &self.plant)
        };
        let work =
            |list: &v1::DispatchList| (list.items.clone(), list.overtaken.clone(), list.changeovers.clone());
        if last.as_ref().map(work) == Some(work(&list)) {
            return Ok(last);
        }
        let (since, told) =
            self.unkept.take().map_or((Instant::now(), false), |older| (older.since, older.told));
        self.unkept = Some(Unkept { revision: list.revision, since, told });

        let body = Some(coordinator_message::Body::DispatchList(list.clone()));
        let sent = writer.send_tracked(v1::CoordinatorMessage { body }, 0).await;
        self.list_delivery = Some(sent.map_err(|Gone| None)?);
        Ok(Some(list))
    }

    /// Sends the plant's open sessions if they differ from those sent last, and what is asked in them. What is not
    /// sent before its time is up is sent to nobody; nor is what should have set a machine in motion before this agent came,
    /// whatever the clocks say: the alliance's stands still after one that was ahead.
    async fn send_remote(&mut self, writer: &Writer<v1::CoordinatorMessage>) -> Result<(), Option<Status>> {
        let (now, open) = {
            let state = self.core.applied().as_of(self.core.clock.now_s());
            let open = state.open_sessions_of(&self.plant).filter(|s| s.closes_at > state.now());
            (state.now(), open.cloned().collect::<Vec<_>>())
        };
        let sessions: Vec<_> = open.iter().map(|session| remote::agents_session(session)).collect();
        let comes_anew = self.remote.sessions.is_none();
        if self.remote.sessions.as_ref() != Some(&sessions) {
            self.remote.sessions = Some(sessions.clone());
            self.remote.asked.retain(|epoch, _| sessions.iter().any(|session| session.epoch == *epoch));
            let body = coordinator_message::Body::RemoteSessions(v1::RemoteSessions { sessions });
            self.send(writer, body).await?;
        }
        // Validity is real time, also where a demonstration runs the clock faster.
        let scale = self.core.clock.stretch_s(Duration::from_secs(1));
        let age_s = |asked_at: i64| (now - asked_at) / scale;
        for session in &open {
            let asked = self.remote.asked.entry(session.id.number()).or_default();
            let before = std::mem::replace(asked, session.commands.len() as u32);
            let new = session.commands.iter().zip(1..).skip(before as usize);
            let fresh = new
                .filter(|(c, _)| c.outcome.is_none() && age_s(c.asked_at) <= c.valid_s)
                .filter(|(c, _)| !(comes_anew && c.verb.sets_in_motion()));
            for (command, nonce) in fresh {
                // What has gone by since it was asked is gone: the agent counts from when it hears of it.
                let valid_s = (command.valid_s - age_s(command.asked_at)).max(1) as u32;
                let command = v1::RemoteCommand { valid_s, ..remote::command(command, nonce) };
                let asked = v1::RemoteAsked {
                    session: Some(remote::agents_session(session)),
                    command: Some(command),
                    echo_ms: self.echo_ms,
                };
                self.send(writer, coordinator_message::Body::RemoteAsked(asked)).await?;
            }
        }
        Ok(())
    }

    /// A plant that cannot keep its list works on from an older one, and cannot be told otherwise: somebody
    /// should look.
    fn tell_unkept(&mut self) {
        let Some(unkept) = self.unkept.as_mut().filter(|u| !u.told && u.since.elapsed() > SILENCE_MAX) else {
            return;
        };
        unkept.told = true;
        metrics::counter!("millpool_lists_unkept_total").increment(1);
        tracing::warn!(plant = %self.plant, revision = unkept.revision,
            "the agent has not stored its dispatch list; the plant is working from an older one");
    }

    /// A list is kept. Where it is not the newest, the plant does keep lists, and has a while for the next.
    fn kept(&mut self, revision: u64) {
        self.seat.works_from_its_list(self.first_list_s);
        match &mut self.unkept {
            Some(unkept) if revision < unkept.revision => unkept.since = Instant::now(),
            _ => self.unkept = None,
        }
        self.hear();
    }

    /// The agent says something.
    fn hear(&self) {
        self.seat.hear(self.unkept.is_none().then_some(self.list_holds_s));
        self.core.agent_contacts.heard(&self.plant, self.core.clock.now_s());
    }

    /// Takes a message in; answers with the events that are to be reported.
    fn receive(&mut self, message: v1::AgentMessage) -> Result<Vec<v1::AgentEvent>, Option<Status>> {
        match message.body {
            Some(agent_message::Body::Events(v1::AgentEvents { events })) => Ok(events),
            Some(agent_message::Body::DispatchKept(kept)) => {
                self.kept(kept.revision);
                Ok(Vec::new())
            }
            Some(agent_message::Body::Heartbeat(beat)) => {
                self.echo_ms = beat.clock_ms;
                self.core.check_clock(&self.plant, beat.clock_ms).map_err(Some)?;
                Ok(Vec::new())
            }
            Some(agent_message::Body::Hello(_)) | None => Err(Some(failed_with(
                Code::InvalidArgument,
                reasons::OUT_OF_ORDER,
                msg!("agent-unexpected-message", "only events, DispatchKept and heartbeats may follow Hello"),
                &[],
            ))),
        }
    }

    /// Holes in the evidence are for people: no plan depends on them.
    fn tell_gaps(&self, events: &[v1::AgentEvent]) {
        for event in events.iter().filter(|event| event.seq > self.applied_seq) {
            let Some(agent_event::What::EvidenceGap(gap)) = &event.what else { continue };
            metrics::counter!("millpool_evidence_gaps_total").increment(1);
            tracing::warn!(plant = %self.plant, machine = event.machine_id, from_ms = gap.from_ms,
                until_ms = gap.until_ms, reason = gap.reason, "the agent reported a gap in a machine's telemetry");
        }
    }

    /// Puts events into the log and acknowledges them.
    async fn report(
        &mut self,
        events: Vec<v1::AgentEvent>,
        writer: &Writer<v1::CoordinatorMessage>,
    ) -> Result<(), Option<Status>> {
        if events.len() <= EVENTS_MAX {
            self.tell_gaps(&events);
        }

        let count = events.len() as u64;
        let command = agent_reports::command(self.plant.clone(), self.outbox.clone(), events)
            .map_err(|refusal| Some(refused(&refusal)))?;
        let outcome =
            self.core.planner.execute(operator(), None, command).await.map_err(|f| Some(failure(f)))?;
        let Ok(Reply::Applied(seq, refused)) = &outcome.result else {
            return Err(Some(Status::internal("unexpected reply to a report")));
        };
        self.applied_seq = *seq;
        metrics::counter!("millpool_agent_events_total").increment(count);
        let refused =
            refused.iter().map(|event| agent_reports::refused_event(event.seq, &event.reason)).collect();
        let applied = v1::EventsApplied { seq: *seq, refused };
        self.send(writer, coordinator_message::Body::EventsApplied(applied)).await
    }
}
