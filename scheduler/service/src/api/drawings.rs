//! `DrawingService`, and who may read a drawing.

use super::booking::read_id;
use super::call::boxed;
use super::drawing_readers::{NOTE_READER, note_reader};
use super::enquiry_view;
use super::shop_floor::assigned_steps;
use super::status::{failed_with, reasons, refused};
use super::stream::Answers;
use super::{Core, MESSAGE_BYTES_MAX};
use crate::consensus::progress::Progress;
use crate::drawings::{Content, DrawingStore, UPLOAD_PATIENCE, in_time, referenced};
use crate::wire::{Mapped as _, booking as wire};
use bytes::Bytes;
use futures::{Stream, StreamExt as _, TryStreamExt as _, stream};
use millpool_alliance::details::Drawing;
use millpool_alliance::fulfilment::{Act, Action};
use millpool_alliance::program::Sha256;
use millpool_alliance::refusal::within;
use millpool_alliance::registry::Role;
use millpool_alliance::{BookingId, Caller, Order, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::{state::v1 as stored, v1};
use std::time::Duration;
use tonic::{Code, Status, Streaming};

/// How long the removal of a node waits for the nodes' lists of drawings.
const LISTING_TIMEOUT: Duration = Duration::from_secs(8);

impl Core {
    fn drawing_store(&self) -> Result<&DrawingStore, Status> {
        let none = || {
            failed_with(
                Code::Unavailable,
                reasons::STORAGE_UNAVAILABLE,
                msg!("drawing-store-absent", "this node has no store for drawings"),
                &[],
            )
        };
        self.drawings.get().ok_or_else(none)
    }

    /// Refuses to remove a running node that has the only copy of a drawing.
    pub(super) async fn check_drawings_survive(&self, node: u64) -> Result<(), Status> {
        let Some(store) = self.drawings.get() else { return Ok(()) };
        // A node whose disk hangs or fails must still be removable.
        let Ok(Ok(count @ 1..)) = tokio::time::timeout(LISTING_TIMEOUT, store.only_on(node)).await else {
            return Ok(());
        };
        let message = msg!(
            "node-has-only-copies",
            "node {node} has the only copy of {count} drawings; wait until the other nodes have copied them, or stop it first to give them up",
            node,
            count
        );
        Err(refused(&Refusal::new(Reason::WrongStatus, message)))
    }

    /// Stores a file for the caller, who has been admitted to `UploadDrawing`.
    pub async fn upload_drawing(
        &self,
        caller: &Caller,
        name: &str,
        parts: impl Stream<Item = Result<Bytes, Status>> + Unpin,
    ) -> Result<v1::Drawing, Status> {
        millpool_alliance::details::check_drawing_name("name", name).map_err(|r| refused(&r))?;
        Ok(wire::drawing(&self.drawing_store()?.put(&caller.id, name, parts).await?))
    }

    /// A drawing of a booking, an enquiry or a library, if the caller is its buyer or has work on it. For anyone else it does not exist.
    pub async fn read_drawing(
        &self,
        caller: &Caller,
        booking: &str,
        sha256: &str,
    ) -> Result<(v1::Drawing, Content), Status> {
        let id = (!enquiry_view::is_file_source(booking)).then(|| read_id(booking)).transpose()?;
        let sha256 = Sha256::parse("sha256", sha256).map_err(|r| refused(&r))?;
        self.linearize().await?;
        let found = match id {
            Some(id) => readable(&self.applied(), caller, id, sha256),
            None => enquiry_view::file(&self.applied().as_of(self.clock.now_s()), caller, booking, sha256)
                .map(|(owner, drawing)| Readable { owner, drawing, first_opened_by: None }),
        };
        let Readable { owner, drawing, first_opened_by } = &found.map_err(|r| refused(&r))?;
        if let (Some(id), Some(job)) = (id, first_opened_by) {
            // The buyer learns of every reader, so the download waits for its record.
            let act: stored::Act =
                Act { files: vec![drawing.clone()], ..Act::new(id, Action::OpenDrawing, *job) }.wire();
            Box::pin(self.on_leader(NOTE_READER, caller, act, boxed!(note_reader))).await?;
        }
        let content = self.drawing_store()?.get(owner, drawing).await?.ok_or_else(|| {
            let message = msg!("drawing-missing", "the store lacks {name:?}; ask the operator to run `millpool doctor` and restore the file, or the buyer to upload it again", name = drawing.name);
            failed_with(Code::Unavailable, reasons::STORAGE_UNAVAILABLE, message, &[])
        })?;
        Ok((wire::drawing(drawing), content))
    }

    /// A file that the caller has uploaded itself.
    pub async fn read_own_drawing(&self, caller: &Caller, file: &v1::Drawing) -> Result<Content, Status> {
        let sha256 = Sha256::parse("sha256", &file.sha256).map_err(|r| refused(&r))?;
        millpool_alliance::details::check_drawing_name("name", &file.name).map_err(|r| refused(&r))?;
        let drawing = Drawing { sha256, name: file.name.clone(), bytes: file.bytes };
        let content = self.drawing_store()?.get(&caller.id, &drawing).await?;
        content.ok_or_else(|| refused(&Refusal::unknown("sha256", sha256)))
    }

    /// Copies the drawings that an operator or a linked member has uploaded for an order to its buyer, who owns a booking's files.
    pub(super) async fn hand_over_drawings(
        &self,
        caller: &Caller,
        buyer: &PrincipalId,
        order: &Order,
    ) -> Result<(), Status> {
        if caller.role == Role::Buyer
            || order.details.as_ref().is_some_and(|details| details.check().is_err())
        {
            return Ok(());
        }
        for drawing in drawings_of(order) {
            let store = self.drawing_store()?;
            if !store.has(buyer, drawing).await? && store.has(&caller.id, drawing).await? {
                store.copy(&caller.id, buyer, drawing).await?;
            }
        }
        Ok(())
    }

    /// The refusal of an order with a drawing that `buyer` has not uploaded. Knowing a hash gives no access to a file.
    pub(super) async fn missing_drawing(
        &self,
        buyer: &PrincipalId,
        order: &Order,
    ) -> Result<Option<Refusal>, Status> {
        if let Some(Err(invalid)) = order.details.as_ref().map(|details| details.check()) {
            return Ok(Some(invalid));
        }
        self.missing_file(buyer, "order.details.drawings", drawings_of(order)).await
    }

    /// The refusal of the first of these files that `owner` has not uploaded.
    pub(super) async fn missing_file(
        &self,
        owner: &PrincipalId,
        field: &str,
        files: &[Drawing],
    ) -> Result<Option<Refusal>, Status> {
        for (k, drawing) in files.iter().enumerate() {
            if !self.drawing_store()?.has(owner, drawing).await? {
                let field = format!("{field}[{k}]");
                let accepted = msg!(
                    "accepted-drawing-uploaded",
                    "a file that you have uploaded; upload it again (in a cluster, all nodes need the same `drawings` setting)"
                );
                return Ok(Some(Refusal::of_field(Reason::InvalidField, &field, &drawing.name, accepted)));
            }
        }
        Ok(None)
    }
}

/// A file that a caller may read.
struct Readable {
    owner: PrincipalId,
    drawing: Drawing,
    /// The job of a plant that has not opened it before.
    first_opened_by: Option<u32>,
}

fn readable(state: &State, caller: &Caller, id: BookingId, sha256: Sha256) -> Result<Readable, Refusal> {
    let (lots, unknown) = (state.lots(&id.whole()), || Refusal::unknown_booking(&id));
    let first = lots.first().filter(|_| caller.role != Role::Auditor).ok_or_else(unknown)?;
    let find = |owner: &PrincipalId, files: &[Drawing], first_opened_by| {
        let drawing = files.iter().find(|file| file.sha256 == sha256)?.clone();
        Some(Readable { owner: owner.clone(), drawing, first_opened_by })
    };
    let found = if let Some(traveller) = state.traveller(id) {
        let party = state.party(caller, traveller).ok_or_else(unknown)?;
        let job = party.job_with_drawings(traveller);
        let new_reader = job.filter(|job| {
            !traveller
                .readers
                .iter()
                .any(|reader| reader.plant == job.plant && reader.drawing.sha256 == sha256)
        });
        let mut revisions =
            traveller.revisions.iter().rev().filter(|_| party.account.is_buyer() || job.is_some());
        let mut events = traveller.timeline.iter().filter(|event| {
            caller.role != Role::Agent && party.sees_event(event) && party.covers(traveller, event.subject)
        });
        revisions
            .find_map(|revision| find(&first.buyer, &revision.drawings, new_reader.map(|job| job.id)))
            .or_else(|| events.find_map(|event| find(event.uploader.as_ref()?, &event.files, None)))
    } else {
        let may_read = match caller.role {
            // An operator reads only the drawings of orders that it has placed itself.
            Role::Buyer | Role::Operator => first.buyer == caller.id,
            _ => lots.iter().any(|lot| assigned_steps(state, caller, lot).next().is_some()),
        };
        may_read.then(|| find(&first.buyer, drawings_of(&first.order), None)).ok_or_else(unknown)?
    };
    found.ok_or_else(|| Refusal::unknown("sha256", sha256))
}

fn drawings_of(order: &Order) -> &[Drawing] {
    order.details.as_ref().map_or(&[], |details| &details.drawings)
}

pub(super) async fn upload(
    core: Core,
    caller: Caller,
    mut requests: Streaming<v1::UploadDrawingRequest>,
) -> Result<v1::UploadDrawingResponse, Status> {
    let progress = Progress::new(UPLOAD_PATIENCE);
    let first = in_time(&progress, requests.message()).await??.unwrap_or_default();
    let parts = stream::iter([Ok(first.part)]).chain(requests.map_ok(|request| request.part)).map(|part| {
        let part = part?;
        within("part (bytes)", part.len() as i64, 0, MESSAGE_BYTES_MAX as i64).map_err(|r| refused(&r))?;
        Ok(part)
    });
    let parts: Content = Box::pin(parts);
    Ok(v1::UploadDrawingResponse { drawing: Some(core.upload_drawing(&caller, &first.name, parts).await?) })
}

pub(super) async fn download(
    core: Core,
    caller: Caller,
    request: v1::DownloadDrawingRequest,
) -> Result<Answers<v1::DownloadDrawingResponse>, Status> {
    let (drawing, content) = core.read_drawing(&caller, &request.booking_id, &request.sha256).await?;
    let first = v1::DownloadDrawingResponse { drawing: Some(drawing), part: Bytes::new() };
    Ok(Box::pin(
        stream::iter([Ok(first)])
            .chain(content.map_ok(|part| v1::DownloadDrawingResponse { drawing: None, part })),
    ))
}

pub(super) async fn backup(
    core: Core,
    _caller: Caller,
    _request: v1::BackupDrawingsRequest,
) -> Result<Answers<v1::BackupDrawingsResponse>, Status> {
    core.linearize().await?;
    let files = stream::iter(referenced(&core.applied()))
        .then(move |(owner, drawing)| backup_one(core.clone(), owner, drawing));
    Ok(Box::pin(files.try_flatten()))
}

async fn backup_one(
    core: Core,
    owner: PrincipalId,
    drawing: Drawing,
) -> Result<Answers<v1::BackupDrawingsResponse>, Status> {
    let content = core.drawing_store()?.get(&owner, &drawing).await?;
    let first = v1::BackupDrawingsResponse {
        owner: owner.to_string(),
        drawing: Some(wire::drawing(&drawing)),
        part: Bytes::new(),
        missing: content.is_none(),
    };
    let parts = stream::iter(content)
        .flatten()
        .map_ok(|part| v1::BackupDrawingsResponse { part, ..Default::default() });
    Ok(Box::pin(stream::iter([Ok(first)]).chain(parts)))
}
