//! Reading a booking's fulfilment, and taking a step.

use super::view;
use crate::api::booking::read_id;
use crate::api::path;
use crate::api::status::{failure, refused};
use crate::api::{Core, consequences, key};
use crate::planner::fulfilment as planner;
use crate::wire::{Mapped, required};
use millpool_alliance::command::Request as RequestKey;
use millpool_alliance::details::Drawing;
use millpool_alliance::fulfilment::{Act, Action};
use millpool_alliance::people::Duties;
use millpool_alliance::registry::Role;
use millpool_alliance::{BookingId, Caller, Command, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::mem::take;
use tonic::Status;

pub(crate) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetFulfilmentRequest,
) -> Result<v1::GetFulfilmentResponse, Status> {
    let id = read_id(&request.booking_id)?;
    let read = core.read(request.consistency).await?;
    let state = read.state.0.as_of(core.clock.now_s());
    let fulfilment = view::fulfilment(&state, &caller, id);
    let fulfilment = fulfilment.ok_or_else(|| refused(&Refusal::unknown_booking(&id)))?;
    let mut consequences = Vec::new();
    if request.preview_cancellation {
        if !matches!(caller.role, Role::Buyer | Role::Operator) {
            let message = msg!("step-other-party", "this step is another party's to take");
            return Err(refused(&Refusal::new(Reason::NotAllowed, message)));
        }
        let cancel = Command::Cancel { booking: id, reason: String::new() };
        let change = move |state: &State, caller: &Caller| planner::after(state, caller, cancel);
        consequences = consequences::preview(&core, &caller, id, change).await?.1;
    }
    Ok(v1::GetFulfilmentResponse {
        purchase: if request.with_purchase { view::purchase(&state, &caller, id) } else { Vec::new() },
        header: Some(core.header(read.revision)),
        fulfilment: Some(fulfilment),
        consequences,
    })
}

fn read_act(request: v1::ActRequest) -> Result<Act, Refusal> {
    let booking = BookingId::parse(&request.booking_id)?;
    let action = required("action", Action::read(request.action).ok())?;

    let act = Act {
        booking,
        action,
        subject: request.subject_id,
        text: request.text,
        files: Mapped::read(request.files)?,
        pieces: request.pieces,
        amount_fen: request.amount_fen,
        times: Mapped::read(request.times)?,
        promised_by: request.promised_by_s,
        drawing_revision: request.drawing_revision,
        job: request.job_id,
        carrier: request.carrier,
        tracking_number: request.tracking_number,
        arranged_by: Mapped::read(request.arranged_by)?,
        entry: None,
        count: request.count.or((request.pieces > 0).then_some(request.pieces)),
        liable: Mapped::read(request.liable)?,
        processor: Mapped::read(request.processor)?,
        damages_fen: if action == Action::ClaimDamages {
            Some(request.amount_fen)
        } else {
            request.award_fen
        },
        sent_at: request.sent_at_s,
        wanted: Mapped::read(request.wanted_remedy)?,
        fen_per_piece: request.fen_per_piece,
    };
    act.check().map(|()| act)
}

/// Refuses a step that is not the caller's duty, or whose files it has not uploaded.
async fn admit(core: &Core, caller: &Caller, duties: Duties, files: &[Drawing]) -> Result<(), Status> {
    core.require(duties)?;
    core.missing_file(&caller.id, "files", files).await?.map_or(Ok(()), |missing| Err(refused(&missing)))
}

/// A step that is ready to be taken.
enum Step {
    Plain(Command),
    /// Its lots are planned on the state that it is applied to.
    Remake(Act),
}

async fn read_step(core: &Core, caller: &Caller, request: v1::ActRequest) -> Result<Step, Status> {
    let is_confirmed = request.confirmed || request.preview;
    let mut act = read_act(request).map_err(|r| refused(&r))?;
    let own_files = if act.action == Action::OpenDrawing { &[][..] } else { &act.files };
    admit(core, caller, act.action.duties(), own_files).await?;
    if matches!(act.action, Action::Object | Action::Remake) {
        core.linearize().await?;
    }
    if act.action == Action::Object
        && let Some(entry) = core.applied().contested_entry(act.booking, act.subject)
    {
        act.entry = core.ledger_entry(caller.clone(), entry).await?;
    }
    if act.action == Action::Remake {
        return Ok(Step::Remake(act));
    }

    if let Some(by_use_fen) = piece_by_use_fen(core, caller, &act).filter(|_| !is_confirmed) {
        State::question_piece_price(act.fen_per_piece, by_use_fen).map_err(|r| refused(&r))?;
    }
    Ok(Step::Plain(Command::act(act)))
}

/// None unless the step is a counter with a price, which the caller may make.
fn piece_by_use_fen(core: &Core, caller: &Caller, act: &Act) -> Option<i64> {
    if act.action != Action::Counter || act.fen_per_piece == 0 {
        return None;
    }

    let state = core.applied().as_of(core.clock.now_s());
    let after = planner::after(&state, caller, Command::act(act.clone())).ok()?;
    after.piece_by_use_fen(after.traveller(act.booking)?.job(act.subject)?)
}

/// The refusal of a step without a subject. None if the caller has no such booking, which is the first fault to name.
fn missing_subject(state: &State, caller: &Caller, booking: BookingId) -> Option<Refusal> {
    state.party(caller, state.traveller(booking)?)?;

    let accepted = msg!(
        "accepted-step-subject",
        "the subject_id of a to-do line (ListTodos), or the id of a job, transfer or lot (GetFulfilment)"
    );
    Some(Refusal::of_field(Reason::UnknownId, "subject_id", 0, accepted))
}

/// Says why a booking that the caller may see has no steps. The state machine calls it unknown.
fn explain_unknown(core: &Core, caller: &Caller, id: BookingId, status: Status) -> Status {
    if status.code() != tonic::Code::NotFound {
        return status;
    }

    untracked_refusal(&core.applied(), caller, id).map_or(status, |refusal| refused(&refusal))
}

/// None if the booking has steps or has come to nothing, or if the caller must not learn that it exists.
fn untracked_refusal(state: &State, caller: &Caller, id: BookingId) -> Option<Refusal> {
    let booking = view::fulfilment(state, caller, id)?;
    let is_void = matches!(booking.status(), v1::BookingStatus::Expired | v1::BookingStatus::Cancelled);
    if is_void || state.traveller(id).is_some() {
        return None;
    }

    let accepted = if booking.status() == v1::BookingStatus::Held {
        msg!(
            "accepted-confirmed-for-steps",
            "a confirmed booking; this one is only held, so its buyer must confirm it first"
        )
    } else {
        msg!(
            "accepted-tracked-booking",
            "a booking that has steps; this one is closed, and has no record of steps or messages"
        )
    };
    Some(Refusal::of_field(Reason::UnknownId, "booking_id", id, accepted))
}

pub(crate) async fn act(
    core: Core,
    caller: Caller,
    mut request: v1::ActRequest,
) -> Result<v1::ActResponse, Status> {
    let request_id = take(&mut request.request_id);
    let key = (!request.preview).then(|| key(path::Act, &request_id, &request)).transpose()?;
    let id = BookingId::parse(&request.booking_id).map_err(|r| refused(&r))?;

    let response = take_step(core.clone(), caller.clone(), id, key, request).await;
    response.map_err(|status| explain_unknown(&core, &caller, id, status))
}

/// Without a key, the step is only previewed.
async fn take_step(
    core: Core,
    caller: Caller,
    id: BookingId,
    key: Option<RequestKey>,
    request: v1::ActRequest,
) -> Result<v1::ActResponse, Status> {
    let lacks_subject = request.subject_id == 0;
    let step = read_step(&core, &caller, request).await?;
    if lacks_subject && let Some(refusal) = missing_subject(&core.applied(), &caller, id) {
        return Err(refused(&refusal));
    }

    let actor = caller.clone();
    let current = || (core.applied().as_of(core.clock.now_s()), Vec::new());
    let (revision, (state, consequences)) = match (key, step) {
        (None, step) => {
            let change = move |state: &State, caller: &Caller| match step {
                Step::Plain(command) => Ok(planner::repaired(planner::after(state, caller, command)?, id)),
                Step::Remake(act) => planner::preview(state, caller, &act),
            };
            let previewed = consequences::preview(&core, &caller, id, change).await?;
            (core.consensus.revision(), previewed)
        }
        (Some(key), Step::Remake(act)) => {
            let propose = move |state: &State, caller: &Caller| planner::propose(state, caller, &act);
            (core.planner.commit(actor, key, propose).await.map_err(failure)?.revision, current())
        }
        (Some(key), Step::Plain(command)) => (core.execute(actor, key, command).await?.revision, current()),
    };
    let fulfilment = view::fulfilment(&state, &caller, id);
    Ok(v1::ActResponse { header: Some(core.header(revision)), fulfilment, consequences })
}
