//! `RemoteService`: sessions and their commands.
//!
//! A command is put on record like every write; the session of the plant's agent ([`super::agent`]) passes it on, and
//! what came of it comes back as one of the agent's events. So whoever asks waits for nothing but the state.

use super::path;
use super::status::refused;
use super::{Core, key, page_of};
use crate::wire::remote as wire;
use millpool_alliance::command::Caller;
use millpool_alliance::remote::{Asked, Session, Verb};
use millpool_alliance::{BookingId, Command, MachineId, Outcome, Reason, Refusal, Reply, SessionId};
use millpool_messages::msg;
use millpool_proto::v1;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;

/// A command is good for so long if nothing else is asked, seconds.
const VALID_DEFAULT_S: u32 = 5;
/// An outcome is waited for so long beyond the command's time: the machine may be slow to answer.
const ANSWER_GRACE: Duration = Duration::from_secs(3);

/// The session in an outcome, and the number of the command that was put on record. An answer may be remembered for longer
/// than its session, which is forgotten with its booking: what was asked was done all the same.
fn told(core: &Core, outcome: &Outcome) -> Result<(v1::Header, Option<Arc<Session>>, u32), Status> {
    match &outcome.result {
        Ok(Reply::Remote(id, nonce)) => {
            let session = core.consensus.with_view(|view| view.state.0.sessions().get(id).cloned());
            Ok((core.header(outcome.revision), session, *nonce))
        }
        _ => Err(Status::internal("unexpected reply to a session command")),
    }
}

pub(super) async fn open(
    core: Core,
    caller: Caller,
    request: v1::OpenSessionRequest,
) -> Result<v1::OpenSessionResponse, Status> {
    let body = v1::OpenSessionRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::OpenSession, &request.request_id, &body)?;
    let booking = BookingId::parse(&request.booking_id).map_err(|refusal| refused(&refusal))?;
    let command = Command::OpenSession { booking, operation: request.operation };
    let (header, session, _) = told(&core, &*core.execute(caller, key, command).await?)?;
    Ok(v1::OpenSessionResponse { header: Some(header), session: session.as_deref().map(wire::session) })
}

pub(super) async fn close(
    core: Core,
    caller: Caller,
    request: v1::CloseSessionRequest,
) -> Result<v1::CloseSessionResponse, Status> {
    let body = v1::CloseSessionRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::CloseSession, &request.request_id, &body)?;
    let command = Command::CloseSession { session: read_id(&request.session_id)?, because: request.because };
    let (header, session, _) = told(&core, &*core.execute(caller, key, command).await?)?;
    Ok(v1::CloseSessionResponse { header: Some(header), session: session.as_deref().map(wire::session) })
}

pub(super) async fn operate(
    core: Core,
    caller: Caller,
    request: v1::OperateRequest,
) -> Result<v1::OperateResponse, Status> {
    if core.is_drill() {
        let message = msg!("drill-no-commands", "this is a drill copy, which sends no command to a machine");
        return Err(refused(&Refusal::new(Reason::WrongStatus, message)));
    }
    let body = v1::OperateRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::Operate, &request.request_id, &body)?;
    let valid_s = if request.valid_s == 0 { VALID_DEFAULT_S } else { request.valid_s };
    let asked = wire::read_asked(v1::OperateRequest { valid_s, ..request });
    let asked: Asked = asked.map_err(|refusal| refused(&refusal))?;
    let may_be_asked = must_have_program(&core, &asked);
    let patience = Duration::from_secs(valid_s.into()) + ANSWER_GRACE;
    let outcome = core.execute_if(caller, key, may_be_asked.map(|()| Command::Operate(asked))).await?;
    let (mut header, session, nonce) = told(&core, &outcome)?;
    let Some(mut session) = session else {
        return Ok(v1::OperateResponse { header: Some(header), command: None });
    };
    let deadline = Instant::now() + patience;
    loop {
        let command = session.command(nonce);
        let answered = command.is_some_and(|command| command.outcome.is_some());
        let seen = core.history.newest();
        if answered || Instant::now() >= deadline {
            let command = command.map(|command| wire::command(command, nonce));
            return Ok(v1::OperateResponse { header: Some(header), command });
        }
        // What comes between the look below and the wait is a newer revision than was seen.
        let (revision, found) = core
            .consensus
            .with_view(|view| (view.revision, view.state.0.sessions().get(&session.id).cloned()));
        session = found.unwrap_or(session);
        if session.command(nonce).is_some_and(|command| command.outcome.is_some()) {
            header = core.header(revision);
            continue;
        }
        let waited = tokio::time::timeout_at(deadline, core.history.wait_after(seen)).await;
        if waited == Ok(false) {
            return Err(super::status::failure(crate::planner::Failure::Unknown));
        }
    }
}

/// What is put into quarantine has to be here for the agent to fetch.
fn must_have_program(core: &Core, asked: &Asked) -> Result<(), Refusal> {
    match asked.sha256.filter(|_| asked.verb == Verb::Put) {
        Some(sha256) if !core.programs.has(&asked.session, &sha256, asked.bytes) => {
            let accepted = msg!(
                "accepted-uploaded-program",
                "the SHA-256 of a program of this length that was completely uploaded in this session"
            );
            Err(Refusal::of_field(Reason::WrongStatus, "program_sha256", sha256, accepted))
        }
        _ => Ok(()),
    }
}

fn read_id(id: &str) -> Result<SessionId, Status> {
    SessionId::parse(id).map_err(|refusal| refused(&refusal))
}

pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetSessionRequest,
) -> Result<v1::GetSessionResponse, Status> {
    let view = core.read(request.consistency).await?;
    let id = read_id(&request.session_id)?;
    let session = view.state.0.visible_session(&caller, &id).map_err(|refusal| refused(&refusal))?;
    Ok(v1::GetSessionResponse {
        header: Some(core.header(view.revision)),
        session: Some(wire::session(session)),
        view: wire::view(&view.state.0, session),
    })
}

pub(super) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListSessionsRequest,
) -> Result<v1::ListSessionsResponse, Status> {
    let booking = optional(&request.booking_id, BookingId::parse)?;
    let machine = optional(&request.machine_id, MachineId::parse)?;
    let before = match request.page.as_ref().map_or("", |page| &page.token) {
        "" => None,
        token => Some(SessionId::parse(token).map_err(|_| {
            let accepted = msg!("accepted-page-token", "the next_page_token of an earlier response");
            refused(&Refusal::of_field(Reason::InvalidField, "page.token", token, accepted))
        })?),
    };
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    let wanted = |session: &&Arc<Session>| {
        before.is_none_or(|before| session.id < before)
            && booking.is_none_or(|id| session.booking == id)
            && machine.as_ref().is_none_or(|id| session.machine == *id)
            && (!request.open_only || session.is_open())
            && state.visible_session(&caller, &session.id).is_ok()
    };
    let latest_first = state.sessions().values().rev().filter(wanted);
    let (shown, next_page_token) = page_of(latest_first, &request.page, |session| session.id.to_string())?;
    Ok(v1::ListSessionsResponse {
        header: Some(core.header(view.revision)),
        sessions: shown.into_iter().map(|session| wire::session_alone(session)).collect(),
        next_page_token,
    })
}

fn optional<Id>(text: &str, parse: impl Fn(&str) -> Result<Id, Refusal>) -> Result<Option<Id>, Status> {
    if text.is_empty() {
        return Ok(None);
    }
    parse(text).map(Some).map_err(|refusal| refused(&refusal))
}
