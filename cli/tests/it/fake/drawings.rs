//! The fake cluster's drawings, and the job through which a plant lists them.

use super::{Service, State};
use millpool_cli::client::drawings::sha256;
use millpool_proto::v1::drawing_service_server::DrawingService;
use millpool_proto::v1::shop_floor_service_server::ShopFloorService;
use millpool_proto::v1::*;
use tonic::{Request, Response, Status, Streaming};

type Stream<T> = tokio_stream::Iter<std::vec::IntoIter<Result<T, Status>>>;

/// A drawing in the object store.
#[derive(Clone)]
pub struct Stored {
    pub owner: String,
    pub drawing: Drawing,
    /// `None` if the store has lost it.
    pub content: std::option::Option<Vec<u8>>,
}

impl Stored {
    pub fn new(owner: &str, name: &str, content: &[u8]) -> Self {
        let drawing = Drawing { sha256: sha256(content), name: name.to_owned(), bytes: content.len() as u64 };
        Self { owner: owner.to_owned(), drawing, content: Some(content.to_vec()) }
    }

    fn parts(&self) -> impl Iterator<Item = prost::bytes::Bytes> {
        self.content.as_deref().unwrap_or_default().chunks(4).map(|part| part.to_vec().into())
    }
}

/// The messages as a stream, which fails instead of its last message if the test asked for that.
fn stream<T>(state: &mut State, messages: Vec<T>) -> Stream<T> {
    let mut messages: Vec<_> = messages.into_iter().map(Ok).collect();
    if std::mem::take(&mut state.cut_drawings) {
        *messages.last_mut().unwrap() = Err(Status::unavailable("the node is stopping"));
    }
    tokio_stream::iter(messages)
}

#[tonic::async_trait]
impl DrawingService for Service {
    type DownloadDrawingStream = Stream<DownloadDrawingResponse>;
    type BackupDrawingsStream = Stream<BackupDrawingsResponse>;

    async fn upload_drawing(
        &self,
        request: Request<Streaming<UploadDrawingRequest>>,
    ) -> Result<Response<UploadDrawingResponse>, Status> {
        let (mut stream, mut parts) = (request.into_inner(), Vec::new());
        while let Some(part) = stream.message().await? {
            parts.push(part);
        }
        self.serve("UploadDrawing", |state| {
            let content: Vec<u8> = parts.iter().flat_map(|part| part.part.to_vec()).collect();
            let stored = Stored::new("acme", &parts[0].name, &content);
            state.upload_parts = parts.iter().map(|part| part.part.len()).collect();
            state.drawings.retain(|known| known.drawing.sha256 != stored.drawing.sha256);
            state.drawings.push(stored.clone());
            Ok(UploadDrawingResponse { drawing: Some(stored.drawing) })
        })
        .await
    }

    async fn download_drawing(
        &self,
        request: Request<DownloadDrawingRequest>,
    ) -> Result<Response<Self::DownloadDrawingStream>, Status> {
        let request = request.into_inner();
        self.serve("DownloadDrawing", |state| {
            let stored = state.drawings.iter().find(|stored| stored.drawing.sha256 == request.sha256);
            let stored = stored.filter(|_| state.bookings.contains_key(&request.booking_id));
            let stored = stored.ok_or_else(|| Status::not_found("no such drawing"))?;
            let mut messages: Vec<_> =
                stored.parts().map(|part| DownloadDrawingResponse { drawing: None, part }).collect();
            messages[0].drawing = Some(stored.drawing.clone());
            Ok(stream(state, messages))
        })
        .await
    }

    async fn backup_drawings(
        &self,
        _: Request<BackupDrawingsRequest>,
    ) -> Result<Response<Self::BackupDrawingsStream>, Status> {
        self.serve("BackupDrawings", |state| {
            let mut messages = Vec::new();
            for stored in &state.drawings {
                messages.push(BackupDrawingsResponse {
                    owner: stored.owner.clone(),
                    drawing: Some(stored.drawing.clone()),
                    missing: stored.content.is_none(),
                    ..Default::default()
                });
                messages
                    .extend(stored.parts().map(|part| BackupDrawingsResponse { part, ..Default::default() }));
            }
            Ok(stream(state, messages))
        })
        .await
    }
}

#[tonic::async_trait]
impl ShopFloorService for Service {
    async fn get_job(&self, request: Request<GetJobRequest>) -> Result<Response<GetJobResponse>, Status> {
        let (header, booking_id) = (self.header(), request.into_inner().booking_id);
        self.serve("GetJob", |state| {
            let order = state.bookings[booking_id.split('-').next().unwrap()].order.clone();
            Ok(GetJobResponse { header, job: Some(Job { booking_id, order, ..Job::default() }) })
        })
        .await
    }

    async fn get_dispatch_list(
        &self,
        _: Request<GetDispatchListRequest>,
    ) -> Result<Response<GetDispatchListResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn report_work(
        &self,
        request: Request<ReportWorkRequest>,
    ) -> Result<Response<ReportWorkResponse>, Status> {
        let header = self.header();
        self.serve("ReportWork", |state| {
            let request = request.into_inner();
            let is_finish = matches!(request.report, Some(report_work_request::Report::Finished(_)));
            let worked_s = if request.preview && is_finish { 9_000 } else { 0 };

            Ok(ReportWorkResponse { header, consequences: state.report(request)?, worked_s })
        })
        .await
    }

    async fn report_agent_faults(
        &self,
        _: Request<ReportAgentFaultsRequest>,
    ) -> Result<Response<ReportAgentFaultsResponse>, Status> {
        Err(Status::unimplemented("the command does not call this"))
    }

    async fn get_agent_status(
        &self,
        _: Request<GetAgentStatusRequest>,
    ) -> Result<Response<GetAgentStatusResponse>, Status> {
        Err(Status::unimplemented("the command does not call this"))
    }
}
