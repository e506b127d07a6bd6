//! Reading a booking's fulfilment, and taking a step.

use super::view;
use crate::api::booking::read_id;
use crate::api::path;
use crate::api::status::{failure, refused};
use crate::api::{Core, key};
use crate::planner::{Work, fulfilment as planner};
use crate::wire::{Mapped, required};
use millpool_alliance::arrange::Layout;
use millpool_alliance::fulfilment::{Act, Action, Fulfil};
use millpool_alliance::{BookingId, Caller, Command, Refusal, State};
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
    let fulfilment = view::fulfilment(&read.state.0.as_of(core.clock.now_s()), &caller, id);
    let fulfilment = fulfilment.ok_or_else(|| refused(&Refusal::unknown_booking(&id)))?;
    Ok(v1::GetFulfilmentResponse {
        header: Some(core.header(read.revision)),
        fulfilment: Some(fulfilment),
        ..Default::default()
    })
}

fn read_act(request: v1::ActRequest) -> Result<Act, Refusal> {
    let act = Act {
        booking: BookingId::parse(&request.booking_id)?,
        action: required("action", Action::read(request.action).ok())?,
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
    };
    act.check().map(|()| act)
}

pub(crate) async fn act(
    core: Core,
    caller: Caller,
    mut request: v1::ActRequest,
) -> Result<v1::ActResponse, Status> {
    let request_id = take(&mut request.request_id);
    let key = (!request.preview).then(|| key(path::Act, &request_id, &request)).transpose()?;
    let mut act = read_act(request).map_err(|r| refused(&r))?;
    core.require(act.action.duties())?;
    let (id, actor) = (act.booking, caller.clone());
    let own_files = if act.action == Action::OpenDrawing { &[][..] } else { &act.files };
    if let Some(missing) = core.missing_file(&caller.id, "files", own_files).await? {
        return Err(refused(&missing));
    }
    if key.is_none() || matches!(act.action, Action::Object | Action::Remake) {
        core.linearize().await?;
    }
    if act.action == Action::Object
        && let Some(entry) = core.applied().contested_entry(id, act.subject)
    {
        act.entry = core.ledger_entry(caller.clone(), entry).await?;
    }
    let current = || core.applied().as_of(core.clock.now_s());
    let (revision, state) = match key {
        None => {
            let state = current();
            let preview = core
                .planner
                .turns
                .run(Work::LongQuote, caller.clone(), move || planner::preview(&state, &actor, &act));
            (core.consensus.revision(), preview.await.map_err(failure)?.map_err(|r| refused(&r))?)
        }
        Some(key) if act.action == Action::Remake => {
            let propose = move |state: &State, caller: &Caller| planner::propose(state, caller, &act);
            (core.planner.commit(actor, key, propose).await.map_err(failure)?.revision, current())
        }
        Some(key) => {
            let command = Command::Fulfil(Box::new(Fulfil::Act(act, Layout::default())));
            (core.execute(actor, key, command).await?.revision, current())
        }
    };
    Ok(v1::ActResponse {
        header: Some(core.header(revision)),
        fulfilment: view::fulfilment(&state, &caller, id),
        ..Default::default()
    })
}
