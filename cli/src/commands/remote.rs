//! `millpool remote`: remote operation of a machine, and its audit trail.

use super::Context;
use super::pages::{LimitArgs, gather, notice_rest};
use super::repeat::RepeatArgs;
use crate::client::drawings::sha256;
use crate::client::{Client, ErrorKind, REQUEST_ID_REUSED};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, Subcommand};
use millpool_locales::{Locale, Translator, dated};
use millpool_proto::v1::{
    CloseSessionRequest, GetBookingRequest, GetSessionRequest, ListSessionsRequest, ListSessionsResponse,
    MachineState, OpenSessionRequest, OpenSessionResponse, OperateRequest, OperateResponse, OperationState,
    RemoteCommand as Asked, RemoteVerb, RemoteVerdict, Session, SessionView, UploadProgramRequest,
};
use millpool_tables::values::{self, flag};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Longest program, bytes.
const PROGRAM_BYTES_MAX: usize = 32 << 20;
/// A program is handed over in parts of so many bytes.
const PART_BYTES: usize = 256 << 10;
/// How often an upload is begun anew, where the coordinator that had it leads no more.
const UPLOADS_MAX: usize = 3;
/// An answer comes within this after the time for which a command is good.
const ANSWER_GRACE: Duration = Duration::from_secs(4);
/// A plant that fetches a program is asked how far it is this often,
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// and for so long.
const LOOKS_MAX: usize = 600;
/// Most operations that the contract lets a route have.
const ROUTE_MAX: u32 = 16;
/// Why the answer to a request that is repeated late lacks its session.
const FORGOTTEN: &str = "The session has ended and was purged with its booking.";

/// Remote operation: sessions, commands and their audit trail.
#[derive(Subcommand, Debug)]
#[command(after_help = "\
A session grants the right to operate the machine of one operation during the booking's time on it. Commands that \
make the machine move (start, resume) need the plant's consent and pass an interlock check. Start only grants \
permission; the machine decides when it moves. Pause and stop need neither, but they do need an open session and a \
connection to the plant; without those, only someone at the machine can stop it. Safety functions remain in the \
machine.

An uploaded program stays in the plant's quarantine until the plant releases it. A job that uses it starts only if \
the file is unchanged since its release. A plant can restrict consent and release to its own console; those commands \
are then refused here.

Examples:
  millpool remote open b000042
  millpool remote put s000007 bracket.nc
  millpool remote store s000007 --program bracket.nc --file bracket.nc
  millpool remote start s000007
  millpool remote pause s000007
  millpool remote show s000007")]
pub(crate) enum RemoteCommand {
    /// Open a session; this closes any earlier session on the machine
    Open {
        /// The booking, e.g. b000042
        booking: String,
        /// Operation number, from 0 [default: the one in progress, or else the next]
        #[arg(long, value_name = "N")]
        operation: Option<u32>,
        /// Whether it is repeated
        #[command(flatten)]
        repeat: RepeatArgs,
    },
    /// Close a session. An unused start permission is revoked; a running cut continues
    Close {
        /// The session, e.g. s000007
        session: String,
        /// Reason for closing
        #[arg(long, value_name = "TEXT", default_value = "")]
        because: String,
        /// Whether it is repeated
        #[command(flatten)]
        repeat: RepeatArgs,
    },
    /// List sessions, newest first
    List {
        /// Only sessions of this booking
        #[arg(long, value_name = "BOOKING", default_value = "")]
        booking: String,
        /// Only sessions on this machine
        #[arg(long, value_name = "MACHINE", default_value = "")]
        machine: String,
        /// Only open sessions
        #[arg(long)]
        open: bool,
        /// How many.
        #[command(flatten)]
        limit: LimitArgs,
    },
    /// Show a session with its commands and their outcomes
    Show {
        /// The session, e.g. s000007
        session: String,
    },
    /// Add the operation's job to the machine's job list
    Store(ProgramArgs),
    /// Replace the job before it is allowed to start
    Update(ProgramArgs),
    /// Remove a job that has not started from the list
    Cancel(AskArgs),
    /// Remove a finished job from the list
    Clear(AskArgs),
    /// Allow the job to start; needs the plant's consent
    Start(AskArgs),
    /// Resume the paused job; needs the plant's consent
    Resume(AskArgs),
    /// Pause the job
    Pause(AskArgs),
    /// Revoke the permission to start
    RevokeStart(AskArgs),
    /// Stop the job in a controlled way
    Stop(AskArgs),
    /// Abort the job immediately (the plant's member only)
    Abort(AskArgs),
    /// Upload a program to the plant's quarantine
    Put {
        /// The session, with what every command takes
        #[command(flatten)]
        ask: AskArgs,
        /// The program file, at most 32 MiB
        file: PathBuf,
        /// Program name at the plant [default: the file name]
        #[arg(long, value_name = "NAME")]
        name: Option<String>,
    },
    /// Release a program from quarantine to the machine's program folder (the plant's member only)
    Release(SealedArgs),
    /// Delete a program from quarantine
    Discard(SealedArgs),
    /// Consent to machine motion for the session's operation (the plant's member only)
    Consent {
        /// The session, with what every command takes
        #[command(flatten)]
        ask: AskArgs,
        /// How long the consent lasts, at most 8h
        #[arg(long = "for", value_name = "DURATION", value_parser = flag(values::duration_s), default_value = "10m")]
        span: u32,
    },
    /// Withdraw consent (the plant's member only)
    Withdraw(AskArgs),
}

/// What every command of a session takes.
#[derive(Args, Debug)]
pub(crate) struct AskArgs {
    /// The session, e.g. s000007
    session: String,
    /// How long the command is valid, at most 30s; after that it is not sent to the machine
    #[arg(long, value_name = "DURATION", value_parser = flag(values::duration_s), default_value = "5s")]
    valid: u32,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// And what puts a job on the list.
#[derive(Args, Debug)]
pub(crate) struct ProgramArgs {
    #[command(flatten)]
    ask: AskArgs,
    /// Program name, as the machine knows it
    #[arg(long, value_name = "NAME", default_value = "")]
    program: String,
    /// SHA-256 of the program; refused unless exactly this content was released
    #[arg(long, value_name = "HEX", default_value = "", requires = "program")]
    sha256: String,
    /// Local copy of the program, instead of --sha256
    #[arg(long, value_name = "FILE", conflicts_with = "sha256", requires = "program")]
    file: Option<PathBuf>,
}

/// And what is about a program in quarantine.
#[derive(Args, Debug)]
pub(crate) struct SealedArgs {
    #[command(flatten)]
    ask: AskArgs,
    /// The program's name
    name: String,
    /// SHA-256 of the program, as reported when it was uploaded
    sha256: String,
}

/// Runs `remote`.
pub(crate) async fn run(command: &RemoteCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    use RemoteVerb as Verb;
    match command {
        RemoteCommand::Open { booking, operation, repeat } => {
            let answer = open(booking, *operation, repeat, context).await?;
            context
                .output
                .answer("OpenSessionResponse", &answer, |output| print(answer.session.as_ref(), None, output))
        }
        RemoteCommand::Close { session, because, repeat } => {
            let (request_id, _) = context.request(repeat);
            let request =
                CloseSessionRequest { request_id, session_id: session.clone(), because: because.clone() };
            let answer = context.client()?.close_session(request).await?;
            context.output.answer("CloseSessionResponse", &answer, |output| {
                print(answer.session.as_ref(), None, output)
            })
        }
        RemoteCommand::Show { session } => {
            let request = GetSessionRequest { session_id: session.clone(), consistency: None };
            let answer = context.client()?.get_session(request).await?;
            context.output.answer("GetSessionResponse", &answer, |output| {
                print(answer.session.as_ref(), answer.view.as_ref(), output)
            })
        }
        RemoteCommand::List { booking, machine, open, limit } => {
            let asked = ListSessionsRequest {
                booking_id: booking.clone(),
                machine_id: super::machine_names::id(&context.client()?, machine, "").await?,
                open_only: *open,
                ..ListSessionsRequest::default()
            };
            list(asked, *limit, context).await
        }
        RemoteCommand::Store(args) => ask(args.request(Verb::Store, context)?, context).await,
        RemoteCommand::Update(args) => ask(args.request(Verb::Update, context)?, context).await,
        RemoteCommand::Cancel(args) => ask(args.request(Verb::Cancel, context), context).await,
        RemoteCommand::Clear(args) => ask(args.request(Verb::Clear, context), context).await,
        RemoteCommand::Start(args) => ask(args.request(Verb::Start, context), context).await,
        RemoteCommand::Resume(args) => ask(args.request(Verb::Resume, context), context).await,
        RemoteCommand::Pause(args) => ask(args.request(Verb::Pause, context), context).await,
        RemoteCommand::RevokeStart(args) => ask(args.request(Verb::RevokeStart, context), context).await,
        RemoteCommand::Stop(args) => ask(args.request(Verb::Stop, context), context).await,
        RemoteCommand::Abort(args) => ask(args.request(Verb::Abort, context), context).await,
        RemoteCommand::Put { ask, file, name } => put(ask, file, name.as_deref(), context).await,
        RemoteCommand::Release(args) => ask(args.request(Verb::Release, context), context).await,
        RemoteCommand::Discard(args) => ask(args.request(Verb::Discard, context), context).await,
        RemoteCommand::Consent { ask: args, span } => {
            ask(OperateRequest { consent_s: *span, ..args.request(Verb::Consent, context) }, context).await
        }
        RemoteCommand::Withdraw(args) => ask(args.request(Verb::Withdraw, context), context).await,
    }
}

impl AskArgs {
    fn request(&self, verb: RemoteVerb, context: &Context) -> OperateRequest {
        let (request_id, _) = context.request(&self.repeat);
        OperateRequest {
            request_id,
            session_id: self.session.clone(),
            verb: verb.into(),
            valid_s: self.valid,
            ..OperateRequest::default()
        }
    }
}

impl ProgramArgs {
    fn request(&self, verb: RemoteVerb, context: &Context) -> Result<OperateRequest, Failure> {
        let program_sha256 = match &self.file {
            Some(file) => sha256(&read(file)?),
            None => self.sha256.clone(),
        };
        Ok(OperateRequest {
            program: self.program.clone(),
            program_sha256,
            ..self.ask.request(verb, context)
        })
    }
}

impl SealedArgs {
    fn request(&self, verb: RemoteVerb, context: &Context) -> OperateRequest {
        let (program, program_sha256) = (self.name.clone(), self.sha256.clone());
        OperateRequest { program, program_sha256, ..self.ask.request(verb, context) }
    }
}

/// A program's content.
fn read(file: &Path) -> Result<Vec<u8>, Failure> {
    let unreadable = |why: String| Failure::Usage(format!("{}: {why}", file.display()));
    let length = std::fs::metadata(file).map_err(|error| unreadable(error.to_string()))?.len();
    if !(1..=PROGRAM_BYTES_MAX as u64).contains(&length) {
        return Err(unreadable(format!(
            "{length} bytes; a program must have 1 to {PROGRAM_BYTES_MAX} bytes"
        )));
    }
    std::fs::read(file).map_err(|error| unreadable(error.to_string()))
}

/// Hands a program over, has it put into quarantine, and waits until the plant has fetched it.
async fn put(
    args: &AskArgs,
    file: &Path,
    name: Option<&str>,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let content = read(file)?;
    let own = file.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    let request = OperateRequest {
        program: name.map_or(own, str::to_owned),
        program_sha256: sha256(&content),
        program_bytes: content.len() as u64,
        ..args.request(RemoteVerb::Put, context)
    };
    let client = context.client()?;
    let mut answer = match upload(&request, &content, context).await {
        Ok(()) => client.operate(request).await?,
        // The session may have ended since the earlier try, which has its answer all the same.
        Err(Failure::Client(why)) if args.repeat.is_repeated() && why.kind == ErrorKind::Refused => {
            let first = client.operate(request).await;
            first.map_err(|error| if error.kind == ErrorKind::Refused { why } else { error })?
        }
        Err(failure) => return Err(failure),
    };
    let nonce = answer.command.as_ref().map(|command| command.nonce).unwrap_or_default();
    for look in 0..LOOKS_MAX {
        if answer.command.as_ref().is_none_or(|command| command.outcome.is_some()) {
            break;
        }
        if look == 0 {
            let told = "The plant is downloading the program. It continues if you press Ctrl-C; 'millpool remote \
             show' has the result.";
            writeln!(context.output.notices, "{told}").map_err(Failure::Output)?;
        }
        tokio::time::sleep(LOOK_EVERY).await;
        let request = GetSessionRequest { session_id: args.session.clone(), consistency: None };
        match client.get_session(request).await {
            Ok(seen) => {
                let session = seen.session.unwrap_or_default();
                answer.command = session.commands.into_iter().find(|command| command.nonce == nonce);
            }
            // What was asked stays asked.
            Err(error) => {
                context.output.notice(error.to_string())?;
                break;
            }
        }
    }
    told(&args.session, &answer, context)
}

/// Hands a program's content over, part by part; anew where another coordinator leads.
async fn upload(request: &OperateRequest, content: &[u8], context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    for attempt in 1.. {
        let mut offset = 0;
        let trouble = loop {
            let Some(rest) = content.get(offset..).filter(|rest| !rest.is_empty()) else { return Ok(()) };
            let part = UploadProgramRequest {
                session_id: request.session_id.clone(),
                program: request.program.clone(),
                program_sha256: request.program_sha256.clone(),
                program_bytes: request.program_bytes,
                offset: offset as u64,
                part: rest[..rest.len().min(PART_BYTES)].to_vec().into(),
            };
            match client.upload_program(part).await {
                Ok(answer) => offset = usize::try_from(answer.received_bytes).unwrap_or(usize::MAX),
                Err(error) => break error,
            }
        };
        if offset == 0 || attempt == UPLOADS_MAX {
            return Err(trouble.into());
        }
    }
    Ok(())
}

async fn ask(request: OperateRequest, context: &mut Context<'_>) -> Result<(), Failure> {
    let session_id = request.session_id.clone();
    // How long it is valid counts from when a coordinator hears of it: it is not to be repeated for longer than that.
    let longest = Duration::from_secs(u64::from(request.valid_s)) + ANSWER_GRACE;
    let answer = context.client()?.within(longest).operate(request).await?;
    told(&session_id, &answer, context)
}

/// Says what came of a command.
fn told(session_id: &str, answer: &OperateResponse, context: &mut Context<'_>) -> Result<(), Failure> {
    let Some(asked) = &answer.command else {
        let words = format!("The command was sent, but its outcome is no longer available. {FORGOTTEN}");
        context.output.answer("OperateResponse", answer, |output| Ok(output.line(words)?))?;
        return Err(Failure::InDoubt);
    };
    let (tone, words) = in_words(asked);
    context.output.answer("OperateResponse", answer, |output| {
        let (name, told) = (name(asked.verb()), output.paint(tone, &words));
        Ok(output.line(format!("{session_id} {} {name}: {told}", asked.nonce))?)
    })?;
    match asked.outcome.as_ref().map(|outcome| outcome.verdict()) {
        Some(RemoteVerdict::Done) => Ok(()),
        Some(RemoteVerdict::Refused | RemoteVerdict::Rejected) => Err(Failure::Refused),
        _ => {
            let look = format!("See 'millpool remote show {session_id}' before you repeat it.");
            context.output.notice(look)?;
            Err(Failure::InDoubt)
        }
    }
}

/// What came of a command, in words, and the tone that it calls for.
fn in_words(asked: &Asked) -> (Tone, String) {
    let Some(outcome) = &asked.outcome else {
        return (Tone::Warn, "no response from the plant".to_owned());
    };
    let words = match &asked.taken_back {
        Some(back) => format!("{}; revoked by the agent: {}", outcome.words, back.words),
        None => outcome.words.clone(),
    };
    match outcome.verdict() {
        RemoteVerdict::Done => (Tone::Good, words),
        RemoteVerdict::Refused => (Tone::Bad, format!("not sent: {words}")),
        RemoteVerdict::Rejected => (Tone::Bad, format!("rejected by the machine: {words}")),
        _ => (Tone::Warn, format!("outcome unknown: {words}")),
    }
}

/// A verb as it is typed.
fn name(verb: RemoteVerb) -> String {
    verb.as_str_name().trim_start_matches("REMOTE_VERB_").to_lowercase().replace('_', "-")
}

async fn list(
    asked: ListSessionsRequest,
    limit: LimitArgs,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let client = context.client()?;
    let (header, sessions, next_page_token) = gather(limit, async |page| {
        let answer = client.list_sessions(ListSessionsRequest { page: Some(page), ..asked.clone() }).await?;
        Ok((answer.header, answer.sessions, answer.next_page_token))
    })
    .await?;
    let all = ListSessionsResponse { header, sessions, next_page_token };
    context.output.answer("ListSessionsResponse", &all, |output| {
        let sheet = sheet(&all.sessions, &output.clock);
        Ok(output.sheet(&sheet)?)
    })?;
    notice_rest(all.sessions.len(), &all.next_page_token, &mut context.output)
}

/// Why a session ended. The stored text has its times in seconds, so one with times is taken from the catalogue.
fn closed_because(session: &Session, clock: &values::Clock) -> String {
    let (stored, typed) = (&session.closed_because, session.typed_closed_because.as_ref());
    match typed.and_then(|typed| typed.to_message()).map(|message| message.worded(stored)) {
        Some(message) if dated(&message) != *stored => {
            Translator::new(Locale::English, clock.zone.clone()).text(&message)
        }
        _ => stored.clone(),
    }
}

fn sheet(sessions: &[Session], clock: &values::Clock) -> Sheet {
    let mut sheet =
        Sheet::new(&["SESSION", "BOOKING", ">OP", "MACHINE", "HOLDER", "OPENED", "UNTIL", "ENDED"]);
    for session in sessions {
        let at = |s: i64| display::time(s, clock);
        let over = if session.closed_at_s == 0 { String::new() } else { closed_because(session, clock) };
        sheet.toned(vec![
            (if session.closed_at_s == 0 { Tone::Good } else { Tone::Faint }, session.id.clone()),
            (Tone::Plain, session.booking_id.clone()),
            (Tone::Plain, session.operation.to_string()),
            (Tone::Plain, session.machine_id.clone()),
            (Tone::Plain, session.holder.clone()),
            (Tone::Plain, at(session.opened_at_s)),
            (Tone::Plain, at(session.closes_at_s)),
            (Tone::Faint, over),
        ]);
    }
    sheet
}

/// Begins a session for the operation that is named, or the one at hand.
async fn open(
    booking: &str,
    named: Option<u32>,
    repeat: &RepeatArgs,
    context: &Context<'_>,
) -> Result<OpenSessionResponse, Failure> {
    let ((request_id, _), client) = (context.request(repeat), context.client()?);
    let ask = async |operation| {
        let (request_id, booking_id) = (request_id.clone(), booking.to_owned());
        client.open_session(OpenSessionRequest { request_id, booking_id, operation }).await
    };
    if let Some(named) = named {
        return Ok(ask(named).await?);
    }
    let mut answer = match at_hand(&client, booking).await {
        Err(Failure::Client(why)) if repeat.is_repeated() && why.kind == ErrorKind::Refused => ask(0).await,
        at_hand => ask(at_hand?).await,
    };
    // Since the earlier try the route may have gone on, or been forgotten. Its id is taken: nothing but its answer comes of this.
    for operation in 0..ROUTE_MAX {
        if answer.as_ref().is_err_and(|error| error.reason() == REQUEST_ID_REUSED) {
            answer = ask(operation).await;
        }
    }
    Ok(answer?)
}

/// The operation of a booking that is in work, or else the next; the first where none is to be done.
async fn at_hand(client: &Client, booking: &str) -> Result<u32, Failure> {
    let request = GetBookingRequest { booking_id: booking.to_owned(), consistency: None };
    let places = client.get_booking(request).await?.booking.unwrap_or_default().assignments;
    let first = |states: &[OperationState]| places.iter().find(|place| states.contains(&place.state()));
    let at_hand = first(&[OperationState::Running]).or_else(|| first(&[OperationState::Planned]));
    Ok(at_hand.map_or(0, |place| place.operation))
}

/// What the machine is at, and how far the session's operation is, in words.
fn in_view(view: &SessionView, clock: &values::Clock) -> (String, String) {
    let state = view.machine_state().as_str_name().trim_start_matches("MACHINE_STATE_").to_lowercase();
    let since = match view.machine_state() {
        MachineState::Unknown => String::new(),
        _ => format!(" since {}", display::time(view.machine_state_since_s, clock)),
    };
    let down = if view.machine_down { ", down" } else { "" };
    let goes = match view.started {
        true => {
            format!(
                "{} good, expected to end {}",
                view.pieces_good,
                display::time(view.expected_end_s, clock)
            )
        }
        false => "not started".to_owned(),
    };
    (format!("{state}{since}{down}"), goes)
}

/// Prints a session for people.
fn print(session: Option<&Session>, view: Option<&SessionView>, output: &mut Output) -> Result<(), Failure> {
    let Some(session) = session else {
        return Ok(output.line(format!("The request was already applied. {FORGOTTEN}"))?);
    };
    let clock = output.clock.clone();
    let at = |s: i64| format!("{} ({})", display::time(s, &clock), display::relative(s, &clock));
    let open = session.closed_at_s == 0;
    let (tone, words) = if open { (Tone::Good, "open") } else { (Tone::Faint, "closed") };
    let heading = format!("{}  {}", output.paint(Tone::Strong, &session.id), output.paint(tone, words));
    output.line(heading)?;
    let (state, pieces) = view.map(|view| in_view(view, &clock)).unwrap_or_default();
    let ended = if open {
        String::new()
    } else {
        format!("{}: {}", display::past_time(session.closed_at_s, &clock), closed_because(session, &clock))
    };
    output.particulars(&[
        ("booking", format!("{}, operation {}", session.booking_id, session.operation)),
        ("machine", format!("{} in {}", session.machine_id, session.plant_id)),
        ("holder", session.holder.clone()),
        ("opened", display::past_time(session.opened_at_s, &clock)),
        ("until", at(session.closes_at_s)),
        ("ended", ended),
        ("state", state),
        ("pieces", pieces),
    ])?;
    if session.commands.is_empty() {
        return Ok(());
    }
    output.line("")?;
    let mut sheet = Sheet::new(&[">#", "TIME", "BY", "COMMAND", "CONSENT", "OUTCOME"]);
    for asked in &session.commands {
        let outcome = asked.outcome.clone().unwrap_or_default();
        let (tone, words) = in_words(asked);
        sheet.toned(vec![
            (Tone::Plain, asked.nonce.to_string()),
            (Tone::Plain, display::time(asked.asked_at_s, &clock)),
            (Tone::Plain, asked.by.clone()),
            (Tone::Plain, format!("{} {}", name(asked.verb()), asked.program).trim_end().to_owned()),
            (Tone::Plain, outcome.consent),
            (tone, words),
        ]);
    }
    output.sheet(&sheet)?;
    Ok(())
}
